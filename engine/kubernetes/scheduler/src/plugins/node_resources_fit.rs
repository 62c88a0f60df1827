//! NodeResourcesFit: the node must have enough unrequested resources for the pod. Nodes with more of them score higher
//! (LeastAllocated), or nodes with fewer (MostAllocated), with equal weights for CPU and memory. Counterparts:
//! `plugins/noderesources/fit.go`, `least_allocated.go` and `most_allocated.go`.

use std::sync::Arc;

use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, ClusterEvent, MAX_NODE_SCORE, Rejection, ScorePlugin, Scores, SimpleFilter};
use crate::reason::{Reason, Shortage};
use crate::requests::Resources;

pub(super) struct NodeResourcesFit;

impl SimpleFilter for NodeResourcesFit {
    fn name(&self) -> &'static str {
        "NodeResourcesFit"
    }

    fn filter(&self, pod: &PodInfo, node: &NodeInfo) -> Result<(), Rejection> {
        let mut reasons = Vec::new();
        if node.pods.len() as i64 + 1 > node.allowed_pods {
            reasons.push(Reason::TooManyPods);
        }
        let shortages = shortages(&pod.requests, &node.requested, &node.allocatable);
        let resolvable = !shortages.iter().any(Shortage::exceeds_node);
        reasons.extend(shortages.into_iter().map(Reason::Insufficient));
        if reasons.is_empty() { Ok(()) } else { Err(Rejection { reasons, resolvable }) }
    }

    fn queueing_hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        let alone = |node: &Arc<_>| self.filter(pod, &NodeInfo::without_pods(Arc::clone(node))).is_ok();
        match event {
            ClusterEvent::NodeAdded(node) => alone(node),
            ClusterEvent::NodeUpdated { old, new } => alone(new) && has_grown(old, new, &pod.requests),
            ClusterEvent::AssignedPodDeleted(_) | ClusterEvent::AssignedPodScaledDown => true,
            ClusterEvent::AssignedPodChanged(_) | ClusterEvent::ObjectChanged { .. } => false,
            ClusterEvent::PodUpdated { old, new } => {
                crate::requests::pod_requests(old) != crate::requests::pod_requests(new)
            }
        }
    }
}

/// Returns each resource of which the pod requests more than is free.
fn shortages(wanted: &Resources, requested: &Resources, allocatable: &Resources) -> Vec<Shortage> {
    let mut shortages = Vec::new();
    let mut compare = |resource: &str, wanted: i64, requested: i64, allocatable: i64| {
        if wanted > 0 && wanted > allocatable - requested {
            shortages.push(Shortage { resource: resource.to_owned(), wanted, requested, allocatable });
        }
    };
    compare("cpu", wanted.milli_cpu, requested.milli_cpu, allocatable.milli_cpu);
    compare("memory", wanted.memory, requested.memory, allocatable.memory);
    compare(
        "ephemeral-storage",
        wanted.ephemeral_storage,
        requested.ephemeral_storage,
        allocatable.ephemeral_storage,
    );
    let of = |resources: &Resources, name: &str| resources.scalar.get(name).copied().unwrap_or_default();
    for (name, amount) in &wanted.scalar {
        compare(name, *amount, of(requested, name), of(allocatable, name));
    }
    shortages
}

/// Whether the node has more of a requested resource than before, or accepts more pods.
fn has_grown(
    old: &Arc<k8s_openapi::api::core::v1::Node>,
    new: &Arc<k8s_openapi::api::core::v1::Node>,
    wanted: &Resources,
) -> bool {
    let (old, new) = (NodeInfo::without_pods(old.clone()), NodeInfo::without_pods(new.clone()));
    if new.allowed_pods > old.allowed_pods {
        return true;
    }
    let (a, b) = (&old.allocatable, &new.allocatable);
    (wanted.milli_cpu > 0 && b.milli_cpu > a.milli_cpu)
        || (wanted.memory > 0 && b.memory > a.memory)
        || (wanted.ephemeral_storage > 0 && b.ephemeral_storage > a.ephemeral_storage)
        || wanted.scalar.keys().any(|name| b.scalar.get(name) > a.scalar.get(name))
}

/// Prefers nodes with many free resources.
pub(super) struct LeastAllocated;

/// Prefers nodes with few free resources, so that some nodes stay empty.
pub(super) struct MostAllocated;

impl ScorePlugin for LeastAllocated {
    fn name(&self) -> &'static str {
        "NodeResourcesFit"
    }

    fn score(&self, pod: &PodInfo, feasible: &[&NodeInfo], _cluster: &Cluster<'_>) -> Option<Scores> {
        let free = |capacity: i64, requested: i64| (capacity - requested).max(0) * MAX_NODE_SCORE / capacity;
        Some(Scores::normal(feasible.iter().map(|node| average(pod, node, free))))
    }
}

impl ScorePlugin for MostAllocated {
    fn name(&self) -> &'static str {
        "NodeResourcesFit"
    }

    fn score(&self, pod: &PodInfo, feasible: &[&NodeInfo], _cluster: &Cluster<'_>) -> Option<Scores> {
        let used = |capacity: i64, requested: i64| requested.min(capacity) * MAX_NODE_SCORE / capacity;
        Some(Scores::normal(feasible.iter().map(|node| average(pod, node, used))))
    }
}

/// Rates CPU and memory by their capacity and the requests including those of the pod.
fn average(pod: &PodInfo, node: &NodeInfo, rate: impl Fn(i64, i64) -> i64) -> i64 {
    let (taken, wanted) = (node.requested_for_scores, pod.requests_for_scores);
    let of_each = [
        (node.allocatable.milli_cpu, taken.milli_cpu + wanted.milli_cpu),
        (node.allocatable.memory, taken.memory + wanted.memory),
    ];
    let offered = of_each.into_iter().filter(|(capacity, _)| *capacity > 0);
    let sum: i64 = offered.clone().map(|(capacity, requested)| rate(capacity, requested)).sum();
    sum / (offered.count() as i64).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{node, node_info, pod, pod_requesting, scores};
    use serde_json::json;

    #[test]
    fn the_worked_example_scores_65_or_34() {
        let node = node_info(node("n1", json!({})), &[pod_requesting("there", "1", "2Gi")]);
        let info = PodInfo::new(Arc::new(pod_requesting("a", "500m", "512Mi")));
        assert_eq!(scores(&LeastAllocated, &info, [node.clone()]), [65]);
        assert_eq!(scores(&MostAllocated, &info, [node]), [34], "(37 + 31) / 2");
    }

    #[test]
    fn each_insufficient_resource_is_a_reason() {
        let node = node_info(
            node("n1", json!({"status": {"allocatable": {"pods": "1"}}})),
            &[pod_requesting("b", "3", "1Gi")],
        );
        let spec = json!({"containers": [{"name": "c", "resources": {"requests": {
            "cpu": "1500m", "memory": "8Gi", "nvidia.com/gpu": "1"}}}]});
        let refused = NodeResourcesFit.filter(&PodInfo::new(Arc::new(pod("a", spec))), &node).unwrap_err();
        let expected =
            ["Too many pods", "Insufficient cpu", "Insufficient memory", "Insufficient nvidia.com/gpu"];
        assert_eq!(refused.messages(), expected);
    }

    #[test]
    fn preemption_does_not_help_a_pod_that_is_larger_than_the_node() {
        let node = node_info(node("n1", json!({})), &[pod_requesting("b", "3", "1Gi")]);
        let is_resolvable = |cpu| {
            let pod = PodInfo::new(Arc::new(pod_requesting("a", cpu, "1Gi")));
            NodeResourcesFit.filter(&pod, &node).unwrap_err().resolvable
        };
        assert!(is_resolvable("4"));
        assert!(!is_resolvable("5"));
    }

    #[test]
    fn a_pod_without_requests_fits_a_full_node() {
        let full = node_info(node("n1", json!({})), &[pod_requesting("b", "4", "8Gi")]);
        let info = PodInfo::new(Arc::new(pod("a", json!({"containers": [{"name": "c"}]}))));
        assert!(NodeResourcesFit.filter(&info, &full).is_ok());
        assert_eq!(scores(&LeastAllocated, &info, [full]), [0]);
    }
}
