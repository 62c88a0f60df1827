//! The end-to-end tests, with one module per subject. They share one binary because each would link the whole control
//! plane.

mod architecture;
mod catalogues;
mod etcdctl;
mod fuzz_corpora;
mod hostile;
mod import_circles;
mod invariant_acknowledged_writes_survive;
mod invariant_histories_are_linearizable;
mod invariant_replicas_lose_nothing;
mod invariant_revisions_only_grow;
mod invariant_the_cluster_heals;
mod invariant_watchers_miss_nothing;
mod korean_terms;
mod kube_client;
mod kubectl;
mod kubectl_table;
mod python_client;
mod replicas_live;
mod short_runs;
mod stores;
mod support;
mod timed_out_write;

use labkit_test_translations as _;
