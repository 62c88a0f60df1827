//! One scheduling decision: filters the nodes, scores the rest and selects the best. Pure. Counterpart: `schedule_one.go`.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::cache::{NodeInfo, PodInfo};
use crate::filters::{Filters, Rejected};
use crate::framework::{Cluster, Rejection, Scores};
use crate::profile::Plugins;

/// The search ends early only after this many feasible nodes.
const FEASIBLE_MIN: usize = 100;

/// The result of a scheduling decision.
#[derive(Debug, Default)]
pub(crate) struct Outcome {
    /// The examined nodes, sorted by name, with the plugin that rejected each. If none was chosen, these are all nodes.
    pub nodes: Vec<(Arc<str>, Option<Box<Rejected>>)>,
    /// Name, weight and scores of each plugin, for the feasible nodes in their order.
    pub scores: Vec<(&'static str, i64, Scores)>,
    pub chosen: Option<String>,
    /// Set if a plugin rejected all nodes at once.
    pub rejects_all: bool,
}

/// Selects the best node. The search starts at the node with the index `start`, so that all nodes of a large cluster get
/// their turn. `pick` chooses one of several nodes with the same highest score: it gets their number and returns an index.
pub(crate) fn decide(
    plugins: &Plugins<'_>,
    pod: &PodInfo,
    cluster: &Cluster<'_>,
    start: usize,
    pick: impl FnOnce(usize) -> usize,
) -> Outcome {
    let mut filters = Filters::prepare(&plugins.filters, pod, cluster);
    let mut outcome = Outcome { rejects_all: filters.is_err(), ..Outcome::default() };
    let mut filter = |node: &NodeInfo| match &mut filters {
        Ok(filters) => filters.filter_with_nominated_pods(node, &cluster.nominations.ahead_of(pod, node)),
        Err(rejected) => Err(rejected.clone()),
    };
    // If the pod fits its nominated node, where it has preempted other pods, choose that node without scoring.
    let nominated = cluster.nominations.node_of(&pod.key).and_then(|name| cluster.node(name));
    if let Some(node) = nominated.filter(|node| filter(node).is_ok()) {
        outcome.nodes.push((node.name.clone(), None));
        outcome.chosen = Some(node.name.to_string());
        return outcome;
    }
    let count = cluster.nodes.len();
    let mut missing = nodes_to_find(count, plugins.percentage_of_nodes_to_score);
    let mut examined = Vec::new();
    for index in (0..count).map(|step| (start + step) % count) {
        if missing == 0 {
            break;
        }
        let rejected = filter(&cluster.nodes[index]).err().map(Box::new);
        missing -= usize::from(rejected.is_none());
        examined.push((index, rejected));
    }
    examined.sort_by_key(|(index, _)| *index);
    let passed = examined.iter().filter(|(_, rejected)| rejected.is_none());
    let feasible: Vec<&NodeInfo> = passed.map(|(index, _)| &cluster.nodes[*index]).collect();
    outcome.nodes =
        examined.into_iter().map(|(index, why)| (cluster.nodes[index].name.clone(), why)).collect();
    for (plugin, weight) in plugins.scores.iter().filter(|_| feasible.len() > 1) {
        outcome
            .scores
            .extend(plugin.score(pod, &feasible, cluster).map(|scores| (plugin.name(), *weight, scores)));
    }
    let totals: Vec<i64> = (0..feasible.len()).map(|index| outcome.total(index)).collect();
    let best = totals.iter().max();
    let tied: Vec<_> = feasible.iter().zip(&totals).filter(|(_, total)| Some(*total) == best).collect();
    outcome.chosen = match tied.as_slice() {
        [] => None,
        [(only, _)] => Some(only.name.to_string()),
        several => Some(several[pick(several.len())].0.name.to_string()),
    };
    outcome
}

/// Returns the number of feasible nodes that ends the search. Without a percentage, the share falls from half of the
/// nodes to a twentieth as the cluster grows. Counterpart: `numFeasibleNodesToFind`.
fn nodes_to_find(nodes: usize, percentage: usize) -> usize {
    let percentage = if percentage == 0 { 50_usize.saturating_sub(nodes / 125).max(5) } else { percentage };
    (nodes * percentage / 100).max(FEASIBLE_MIN)
}

impl Outcome {
    /// Returns the weighted sum of the scores of a feasible node.
    pub fn total(&self, index: usize) -> i64 {
        self.scores.iter().map(|(_, weight, scores)| weight * scores.normalized[index]).sum()
    }

    /// Returns why the nodes were rejected. If none was chosen, this covers all nodes in their order.
    pub fn rejections(&self) -> impl Iterator<Item = &Rejection> {
        self.rejected().map(|(_, rejection)| rejection)
    }

    /// Returns the plugins that rejected a node.
    pub fn rejected_by(&self) -> BTreeSet<&'static str> {
        self.rejected().map(|(plugin, _)| *plugin).collect()
    }

    fn rejected(&self) -> impl Iterator<Item = &Rejected> {
        self.nodes.iter().filter_map(|(_, rejected)| rejected.as_deref())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{State, node, node_info, plugins, pod, pod_requesting};
    use serde_json::json;

    fn info(pod: k8s_openapi::api::core::v1::Pod) -> PodInfo {
        PodInfo::new(Arc::new(pod))
    }

    #[test]
    fn the_emptier_node_wins_and_every_score_is_recorded() {
        let nodes = [
            node_info(node("n1", json!({})), &[pod_requesting("b", "1", "2Gi")]),
            node_info(node("n2", json!({})), &[]),
        ];
        let state = State::of(nodes);
        let cluster = state.cluster();
        let outcome = decide(&plugins(), &info(pod_requesting("a", "500m", "512Mi")), &cluster, 0, |_| {
            unreachable!("no tie")
        });
        assert_eq!(outcome.chosen.as_deref(), Some("n2"));
        let scores: Vec<_> = outcome
            .scores
            .iter()
            .map(|(name, weight, scores)| (*name, scores.normalized[0], *weight))
            .collect();
        let expected = [
            ("TaintToleration", 100, 3),
            ("NodeResourcesFit", 65, 1),
            ("NodeResourcesBalancedAllocation", 96, 1),
            ("ImageLocality", 0, 1),
        ];
        assert_eq!(scores, expected);
        assert_eq!(outcome.total(0), 461);
    }

    #[test]
    fn a_large_cluster_is_searched_in_turns() {
        assert_eq!(
            [3, 100, 500, 5000, 10_000].map(|nodes| nodes_to_find(nodes, 0)),
            [100, 100, 230, 500, 500]
        );
        assert_eq!([10, 100].map(|percentage| nodes_to_find(5000, percentage)), [500, 5000]);
        let named = |number| node_info(node(&format!("n{number:03}"), json!({})), &[]);
        let state = State::of((0..150).map(named).collect::<Vec<_>>());
        let outcome =
            decide(&plugins(), &info(pod_requesting("a", "1", "1Gi")), &state.cluster(), 100, |_| 0);
        let examined: Vec<&str> = outcome.nodes.iter().map(|(name, _)| &**name).collect();
        assert_eq!((examined.len(), &examined[49..51]), (100, &["n049", "n100"][..]));
    }

    #[test]
    fn a_tie_is_broken_at_random() {
        let nodes: Vec<NodeInfo> =
            ["n1", "n2", "n3"].iter().map(|name| node_info(node(name, json!({})), &[])).collect();
        let state = State::of(nodes);
        let cluster = state.cluster();
        let outcome =
            decide(&plugins(), &info(pod("a", json!({"containers": []}))), &cluster, 0, |tied| tied - 1);
        assert_eq!(outcome.chosen.as_deref(), Some("n3"));
    }

    #[test]
    fn only_the_named_node_is_filtered() {
        let cordoned = json!({"spec": {"unschedulable": true}});
        let nodes = [node_info(node("n1", cordoned.clone()), &[]), node_info(node("n2", cordoned), &[])];
        let field = json!({"key": "metadata.name", "operator": "In", "values": ["n1"]});
        let daemon = json!({"containers": [], "affinity": {"nodeAffinity": {
            "requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [{"matchFields": [field]}]}}}});
        let outcome = decide(&plugins(), &info(pod("a", daemon)), &State::of(nodes).cluster(), 0, |_| 0);
        let message = "0/2 nodes are available: 1 node(s) didn't satisfy plugin(s) [NodeAffinity], \
                       1 node(s) were unschedulable.";
        assert_eq!(crate::diagnosis::message(&outcome, None), message);
    }

    #[test]
    fn the_first_rejecting_filter_gives_the_reason() {
        let cordoned =
            json!({"spec": {"unschedulable": true, "taints": [{"key": "k", "effect": "NoSchedule"}]}});
        let nodes = [node_info(node("n1", cordoned), &[])];
        let state = State::of(nodes);
        let cluster = state.cluster();
        let outcome = decide(&plugins(), &info(pod_requesting("a", "9", "1Gi")), &cluster, 0, |_| 0);
        assert_eq!(outcome.chosen, None);
        let (plugin, rejection) = outcome.nodes[0].1.as_deref().unwrap();
        let expected = ("NodeUnschedulable", "node(s) were unschedulable");
        assert_eq!((*plugin, rejection.messages()[0].as_str()), expected);
    }
}
