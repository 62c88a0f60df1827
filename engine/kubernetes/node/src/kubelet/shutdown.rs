//! Ends the pods before the machine shuts down: first the ordinary ones, then the critical ones. Static pods run until
//! the power is off. Counterpart: `pkg/kubelet/nodeshutdown`.

use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use labkit_client::pods::has_ended;
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::eviction_policy::{Eviction, TERMINATED, is_critical};
use super::mirror_pods::is_mirror;
use super::node_status::TAINT_DELAY;
use crate::machine::Machine;

/// Time for all pods, and the part of it for the critical ones. Upstream has no defaults: these are the values of its
/// documentation for `shutdownGracePeriod` and `shutdownGracePeriodCriticalPods`.
pub(super) const GRACE: Duration = Duration::from_secs(30);
pub(super) const GRACE_CRITICAL: Duration = Duration::from_secs(10);
/// Interval at which the ending pods are checked. The last one gives the status manager time to report them.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
const MESSAGE: &str = "Pod was terminated in response to imminent node shutdown.";

/// Returns when the pods have ended or their time is over.
pub(super) async fn end_pods(
    machine: &Machine,
    pods: &[Arc<Pod>],
    evict: &mpsc::UnboundedSender<(String, Eviction)>,
) {
    let is_active = |pod: &Pod| !is_mirror(pod) && !has_ended(pod);
    tokio::time::sleep(TAINT_DELAY).await;
    for (are_critical, grace_max) in [(false, GRACE - GRACE_CRITICAL), (true, GRACE_CRITICAL)] {
        let group = pods.iter().filter(|pod| is_active(pod) && is_critical(pod) == are_critical);
        let uids: Vec<String> = group.filter_map(|pod| pod.metadata.uid.clone()).collect();
        for uid in &uids {
            let eviction = Eviction { reason: TERMINATED, message: MESSAGE.to_owned(), grace_max };
            let _ = evict.send((uid.clone(), eviction));
        }
        let until = Instant::now() + grace_max;
        while Instant::now() < until && uids.iter().any(|uid| machine.pod(uid).sandbox.is_some()) {
            tokio::time::sleep(CHECK_INTERVAL).await;
        }
    }
    tokio::time::sleep(CHECK_INTERVAL).await;
}
