//! NodeResourcesBalancedAllocation: prefers nodes whose CPU and memory would be used to the same degree. Counterpart:
//! `plugins/noderesources/balanced_allocation.go`.

use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, MAX_NODE_SCORE, ScorePlugin, Scores};
use crate::requests::CpuMemory;

pub(super) struct NodeResourcesBalancedAllocation;

impl ScorePlugin for NodeResourcesBalancedAllocation {
    fn name(&self) -> &'static str {
        "NodeResourcesBalancedAllocation"
    }

    /// A pod without requests is not scored. Such pods do not change a node's balance, so they would all go to the most
    /// balanced node.
    fn score(&self, pod: &PodInfo, feasible: &[&NodeInfo], _cluster: &Cluster<'_>) -> Option<Scores> {
        let wanted = pod.requests.cpu_memory();
        (wanted != CpuMemory::default())
            .then(|| Scores::normal(feasible.iter().map(|node| balance(node, wanted))))
    }
}

fn balance(node: &NodeInfo, wanted: CpuMemory) -> i64 {
    let taken = node.requested.cpu_memory();
    let cpu = fraction(taken.milli_cpu + wanted.milli_cpu, node.allocatable.milli_cpu);
    let memory = fraction(taken.memory + wanted.memory, node.allocatable.memory);
    // The same float64 operations as upstream, so that scores are rounded alike.
    let deviation = match (cpu, memory) {
        (Some(cpu), Some(memory)) => ((cpu - memory) / 2.0).abs(),
        _ => 0.0,
    };
    ((1.0 - deviation) * MAX_NODE_SCORE as f64) as i64
}

fn fraction(requested: i64, allocatable: i64) -> Option<f64> {
    (allocatable != 0).then(|| (requested as f64 / allocatable as f64).min(1.0))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{node, node_info, pod_requesting, scores};
    use serde_json::json;
    use std::sync::Arc;

    #[track_caller]
    fn check(there: (&str, &str), wanted: (&str, &str), expected: i64) {
        let node = node_info(node("n1", json!({})), &[pod_requesting("there", there.0, there.1)]);
        let info = PodInfo::new(Arc::new(pod_requesting("a", wanted.0, wanted.1)));
        assert_eq!(scores(&NodeResourcesBalancedAllocation, &info, [node]), [expected]);
    }

    #[test]
    fn the_worked_example_scores_96() {
        check(("1", "2Gi"), ("500m", "512Mi"), 96);
    }

    #[test]
    fn equal_usage_of_cpu_and_memory_scores_100() {
        check(("1", "2Gi"), ("1", "2Gi"), 100);
        check(("0", "0"), ("4", "0"), 50);
    }
}
