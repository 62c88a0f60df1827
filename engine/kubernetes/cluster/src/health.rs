//! When a workload works: its rollout has finished, and its pods are ready and run, without a break for [`STEADY_PERIOD`].
//! Checks look that far ahead, and `labkit why` looks that far back.

use std::time::Duration;

use labkit_api::ObjectKey;

use crate::cluster::Cluster;

/// It covers a liveness probe with the defaults, an initial delay of a minute, and the grace period.
pub const STEADY_PERIOD: Duration = Duration::from_mins(2);

impl Cluster {
    /// Whether a container of a pod runs. The pod's status is out of date while its kubelet is silent.
    pub fn runs_pod_on(&self, node: &str, pod: &ObjectKey) -> bool {
        self.machine(node).is_some_and(|machine| machine.runs_pod(pod))
    }
}
