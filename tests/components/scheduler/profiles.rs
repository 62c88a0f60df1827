//! One scheduler with several profiles.

use std::time::Duration;

use labkit_scheduler::SchedulerConfig;
use serde_json::json;

use crate::scheduler::test_cluster::{self, TestCluster};

const CONFIG: &str = "
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: default-scheduler
  - schedulerName: binpack
    pluginConfig:
      - {name: NodeResourcesFit, args: {scoringStrategy: {type: MostAllocated}}}
";

#[test]
fn the_scheduler_name_selects_the_profile() {
    test_cluster::run(1, |cluster: TestCluster| async move {
        let flags =
            [("config".to_owned(), CONFIG.to_owned()), ("leader-elect".to_owned(), "false".to_owned())];
        cluster.scheduler(0, SchedulerConfig::from_flags(&flags.into()).unwrap());
        cluster.node("n1", json!({})).await;
        cluster.node("n2", json!({})).await;
        let container =
            json!({"name": "c", "image": "nginx", "resources": {"requests": {"cpu": "1", "memory": "2Gi"}}});
        let spec = |scheduler: &str| json!({"containers": [container], "schedulerName": scheduler});
        cluster.pod("first", spec("default-scheduler")).await;
        cluster.until_bound("first").await;
        cluster.pod("packed", spec("binpack")).await;
        cluster.pod("spread", spec("default-scheduler")).await;
        cluster.pod("foreign", spec("other")).await;
        cluster.until_bound("spread").await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        let first = cluster.bound_to("first").await;
        assert_eq!(cluster.bound_to("packed").await, first);
        assert_ne!(cluster.bound_to("spread").await, first);
        assert_eq!((cluster.bound_to("foreign").await, cluster.events("foreign").await), (None, vec![]));
    });
}
