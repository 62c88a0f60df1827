//! One scheduling decision: filters the nodes, scores the rest and selects the best. Pure. Counterpart: `schedule_one.go`.

use std::collections::BTreeSet;

use crate::cache::{NodeInfo, PodInfo};
use crate::decisions::{FilteredBy, NodeResult, PluginScore};
use crate::filters::{Filters, Rejected};
use crate::framework::{Cluster, Rejection, ScorePlugin};
use crate::profile::Plugins;

/// The result of a scheduling decision.
#[derive(Debug, Default)]
pub(crate) struct Outcome {
    /// Results per node, sorted by node name.
    pub nodes: Vec<NodeResult>,
    pub chosen: Option<String>,
    /// Why the nodes were rejected. If none was chosen, this covers all nodes in their order.
    pub rejections: Vec<Rejection>,
    /// Set if a plugin rejected all nodes at once.
    pub rejects_all: bool,
    pub rejected_by: BTreeSet<&'static str>,
}

/// Selects the best node. `pick` chooses one of several nodes with the same highest score: it gets their number and
/// returns an index.
pub(crate) fn decide(
    plugins: &Plugins,
    pod: &PodInfo,
    cluster: &Cluster<'_>,
    pick: impl FnOnce(usize) -> usize,
) -> Outcome {
    let mut filters = Filters::prepare(&plugins.filters, pod, cluster);
    let mut outcome = Outcome { rejects_all: filters.is_err(), ..Outcome::default() };
    let mut filter = |node: &NodeInfo| match &mut filters {
        Ok(filters) => filters.filter_with_nominated_pods(node, &cluster.nominations.ahead_of(pod, node)),
        Err(rejected) => Err(rejected.clone()),
    };
    // If the pod fits its nominated node, where it has preempted other pods, choose that node without scoring.
    let nominated = cluster.nominations.node_of(&pod.key);
    let nominated = cluster.nodes.iter().find(|node| Some(node.name.as_str()) == nominated);
    if let Some(node) = nominated.filter(|node| filter(node).is_ok()) {
        outcome.nodes.push(NodeResult::feasible(&node.name));
        outcome.chosen = Some(node.name.clone());
        return outcome;
    }
    let mut feasible = Vec::new();
    for node in &cluster.nodes {
        match filter(node) {
            Ok(()) => {
                feasible.push((outcome.nodes.len(), *node));
                outcome.nodes.push(NodeResult::feasible(&node.name));
            }
            Err(rejected) => outcome.reject(node, rejected),
        }
    }
    if feasible.len() > 1 {
        score(&plugins.scores, pod, &feasible, cluster, &mut outcome.nodes);
    }
    let best = feasible.iter().map(|(index, _)| outcome.nodes[*index].total).max();
    let tied: Vec<_> =
        feasible.iter().filter(|(index, _)| Some(outcome.nodes[*index].total) == best).collect();
    outcome.chosen = match tied.as_slice() {
        [] => None,
        [(_, only)] => Some(only.name.clone()),
        several => Some(several[pick(several.len())].1.name.clone()),
    };
    outcome
}

impl Outcome {
    fn reject(&mut self, node: &NodeInfo, (plugin, rejection): Rejected) {
        self.nodes.push(NodeResult {
            filtered_by: Some(FilteredBy { plugin: plugin.to_owned(), reason: rejection.reasons.join(", ") }),
            ..NodeResult::feasible(&node.name)
        });
        self.rejected_by.insert(plugin);
        self.rejections.push(rejection);
    }
}

fn score(
    plugins: &[(&dyn ScorePlugin, i64)],
    pod: &PodInfo,
    feasible: &[(usize, &NodeInfo)],
    cluster: &Cluster<'_>,
    results: &mut [NodeResult],
) {
    let nodes: Vec<&NodeInfo> = feasible.iter().map(|(_, node)| *node).collect();
    for (plugin, weight) in plugins {
        let Some(scores) = plugin.score(pod, &nodes, cluster) else { continue };
        for ((index, _), (raw, normalized)) in
            feasible.iter().zip(scores.raw.into_iter().zip(scores.normalized))
        {
            let score = PluginScore { plugin: plugin.name().to_owned(), raw, normalized, weight: *weight };
            results[*index].total += score.normalized * score.weight;
            results[*index].scores.push(score);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{State, node, node_info, plugins, pod, pod_requesting};
    use serde_json::json;
    use std::sync::Arc;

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
        let outcome = decide(&plugins(), &info(pod_requesting("a", "500m", "512Mi")), &cluster, |_| {
            unreachable!("no tie")
        });
        assert_eq!(outcome.chosen.as_deref(), Some("n2"));
        let scores: Vec<_> =
            outcome.nodes[0].scores.iter().map(|s| (s.plugin.as_str(), s.normalized, s.weight)).collect();
        let expected = [
            ("TaintToleration", 100, 3),
            ("NodeResourcesFit", 65, 1),
            ("NodeResourcesBalancedAllocation", 96, 1),
            ("ImageLocality", 0, 1),
        ];
        assert_eq!(scores, expected);
        assert_eq!(outcome.nodes[0].total, 461);
    }

    #[test]
    fn a_tie_is_broken_at_random() {
        let nodes: Vec<NodeInfo> =
            ["n1", "n2", "n3"].iter().map(|name| node_info(node(name, json!({})), &[])).collect();
        let state = State::of(nodes);
        let cluster = state.cluster();
        let outcome =
            decide(&plugins(), &info(pod("a", json!({"containers": []}))), &cluster, |tied| tied - 1);
        assert_eq!(outcome.chosen.as_deref(), Some("n3"));
    }

    #[test]
    fn only_the_named_node_is_filtered() {
        let cordoned = json!({"spec": {"unschedulable": true}});
        let nodes = [node_info(node("n1", cordoned.clone()), &[]), node_info(node("n2", cordoned), &[])];
        let field = json!({"key": "metadata.name", "operator": "In", "values": ["n1"]});
        let daemon = json!({"containers": [], "affinity": {"nodeAffinity": {
            "requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [{"matchFields": [field]}]}}}});
        let outcome = decide(&plugins(), &info(pod("a", daemon)), &State::of(nodes).cluster(), |_| 0);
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
        let outcome = decide(&plugins(), &info(pod_requesting("a", "9", "1Gi")), &cluster, |_| 0);
        assert_eq!(outcome.chosen, None);
        let filter = outcome.nodes[0].filtered_by.as_ref().unwrap();
        let expected = ("NodeUnschedulable", "node(s) were unschedulable");
        assert_eq!((filter.plugin.as_str(), filter.reason.as_str()), expected);
    }
}
