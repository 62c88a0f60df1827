//! DefaultPreemption: makes room for a pod by deleting pods with lower priorities. Counterparts:
//! `plugins/defaultpreemption`, `framework/preemption`.
//!
//! - `victims`: the pods that one node would have to lose.
//! - `choice`: the node whose victims matter least.
//! - `eviction`: the requests that delete the victims.
//!
//! All nodes are examined. With more than 100, upstream examines only a sample.

mod choice;
mod eviction;
#[cfg(test)]
mod tests;
mod victims;

use std::sync::Arc;

use k8s_openapi::api::core::v1::Pod;

pub(crate) use self::eviction::evict;
use crate::algorithm::Outcome;
use crate::cache::PodInfo;
use crate::diagnosis;
use crate::filters::Filters;
use crate::framework::{Cluster, FilterPlugin};

pub(crate) const NAME: &str = "DefaultPreemption";

/// The condition of a pod that is terminated for another one.
const DISRUPTION_TARGET: &str = "DisruptionTarget";
const REASON: &str = "PreemptionByScheduler";

/// A node on which the pod fits without these pods.
#[derive(Debug)]
pub(crate) struct Candidate {
    pub node: String,
    /// The most important pod is first.
    pub victims: Vec<Arc<PodInfo>>,
    /// The number of victims whose disruption budget allows no disruption.
    violations: usize,
}

/// Why no pod is preempted.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Refusal {
    pub message: String,
    /// Whether the pod no longer waits for its nominated node.
    pub ends_nomination: bool,
}

/// Selects the node and the victims for a pod that fits nowhere.
pub(crate) fn preempt(
    plugins: &[&dyn FilterPlugin],
    pod: &PodInfo,
    cluster: &Cluster<'_>,
    outcome: &Outcome,
) -> Result<Candidate, Refusal> {
    check_eligibility(pod, cluster, outcome)
        .map_err(|message| Refusal { message: message.to_owned(), ends_nomination: false })?;
    let mut filters = Filters::prepare(plugins, pod, cluster).ok();
    let (mut candidates, mut reasons) = (Vec::new(), Vec::new());
    for (node, rejection) in cluster.nodes.iter().zip(outcome.rejections()) {
        let found = match &mut filters {
            Some(filters) if rejection.resolvable => victims::select(pod, node, filters, cluster),
            _ => Err(vec!["Preemption is not helpful for scheduling".to_owned()]),
        };
        match found {
            Ok(candidate) => candidates.push(candidate),
            Err(why) => reasons.extend(why),
        }
    }
    choice::best(candidates).ok_or_else(|| Refusal {
        message: diagnosis::unavailable(cluster.nodes.len(), reasons.iter().map(String::as_str)),
        ends_nomination: true,
    })
}

fn check_eligibility(pod: &PodInfo, cluster: &Cluster<'_>, outcome: &Outcome) -> Result<(), &'static str> {
    let policy = pod.pod.spec.as_ref().and_then(|spec| spec.preemption_policy.as_deref());
    if policy == Some("Never") {
        return Err("not eligible due to preemptionPolicy=Never.");
    }
    let Some(nominated) = cluster.nominations.node_of(&pod.key) else { return Ok(()) };
    let mut results = cluster.nodes.iter().zip(outcome.rejections());
    let Some((node, rejection)) = results.find(|(node, _)| &*node.name == nominated) else { return Ok(()) };
    let is_leaving = |other: &Arc<PodInfo>| other.priority() < pod.priority() && is_preempted(&other.pod);
    if rejection.resolvable && node.pods.values().any(is_leaving) {
        return Err("not eligible due to a terminating pod on the nominated node.");
    }
    Ok(())
}

/// Whether the pod is being terminated for another one.
fn is_preempted(pod: &Pod) -> bool {
    let mut conditions = pod.status.iter().flat_map(|status| status.conditions.iter().flatten());
    let condition = conditions.find(|condition| condition.type_ == DISRUPTION_TARGET);
    pod.metadata.deletion_timestamp.is_some()
        && condition.is_some_and(|one| one.status == "True" && one.reason.as_deref() == Some(REASON))
}
