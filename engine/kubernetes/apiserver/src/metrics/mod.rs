//! `/metrics`, with upstream's names, labels and buckets.
//!
//! - `requests`: requests for resources, and their responses. `admission`: plugins and webhooks.
//! - `etcd`: the server's requests to etcd. `storage`: objects and watch caches, read when the metrics are asked for.
//! - `counters`: authentication, authorization and the audit log.
//!
//! What every request passes is counted in plain numbers, and gets its labels only when the metrics are asked for.

pub(crate) mod admission;
pub(crate) mod counters;
pub(crate) mod etcd;
pub(crate) mod requests;
pub(crate) mod storage;

use labkit_client::{Metric, MetricKind};

/// Upper bounds for the durations of requests to the server and to etcd.
pub(crate) const REQUEST_SECONDS: &[f64] = &[
    0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1.0, 1.25, 1.5, 2.0, 3.0, 4.0, 5.0, 6.0, 8.0, 10.0, 15.0,
    20.0, 30.0, 45.0, 60.0,
];

pub(crate) const fn histogram(
    name: &'static str,
    labels: &'static [&'static str],
    bounds: &'static [f64],
    help: &'static str,
) -> Metric {
    Metric { name, help, kind: MetricKind::HistogramWithBounds(bounds), labels }
}
