//! The plugin traits. Counterpart: `k8s.io/kube-scheduler/framework`.
//!
//! A decision prepares each filter plugin once and then asks it about each node. A score plugin gets all feasible nodes at
//! once. So a plugin can count the pods of the cluster a single time per decision.

use std::collections::BTreeSet;
use std::sync::Arc;

use k8s_openapi::api::core::v1::{Node, Pod};
use labkit_api::ObjectKey;

use crate::cache::{NodeInfo, PodInfo, Totals};
use crate::nominations::Nominations;
use crate::objects::Objects;
use crate::reason::Reason;

/// The maximum normalized score.
pub(crate) const MAX_NODE_SCORE: i64 = 100;

/// The state of the cluster during one decision.
pub(crate) struct Cluster<'a> {
    /// All nodes, sorted by name.
    pub nodes: &'a [NodeInfo],
    pub totals: &'a Totals,
    pub objects: &'a Objects,
    pub nominations: &'a Nominations,
}

impl Cluster<'_> {
    pub fn node(&self, name: &str) -> Option<&NodeInfo> {
        Some(&self.nodes[self.nodes.binary_search_by(|node| (*node.name).cmp(name)).ok()?])
    }

    /// Returns the nodes whose pods matter for the affinity of a pod, which may have no terms of its own.
    pub fn nodes_for_affinity(&self, has_terms: bool) -> &[NodeInfo] {
        if has_terms || self.totals.pods_with_affinity > 0 { self.nodes } else { &[] }
    }
}

/// The reasons why a plugin rejects a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Rejection {
    /// The event reports the number of nodes for each message.
    pub reasons: Vec<Reason>,
    /// Whether the node could become feasible if other pods were removed. Upstream distinguishes `Unschedulable` and
    /// `UnschedulableAndUnresolvable`.
    pub resolvable: bool,
}

/// A change in the cluster that may make an unschedulable pod schedulable.
#[derive(Debug, Clone)]
pub(crate) enum ClusterEvent {
    NodeAdded(Arc<Node>),
    NodeUpdated {
        old: Arc<Node>,
        new: Arc<Node>,
    },
    /// A pod was assigned to a node, or the labels of such a pod changed.
    AssignedPodChanged(Arc<Pod>),
    /// A pod that was assigned to a node was deleted or has terminated.
    AssignedPodDeleted(Arc<Pod>),
    /// A pod on a node requests less than before.
    AssignedPodScaledDown,
    /// The unschedulable pod itself changed.
    PodUpdated {
        old: Arc<Pod>,
        new: Arc<Pod>,
    },
    /// An object of another kind was created, changed or deleted.
    ObjectChanged {
        kind: &'static str,
        key: ObjectKey,
    },
}

/// A filter that is ready for one pod. `None` if every node passes, which upstream calls `Skip`. An error rejects all
/// nodes.
pub(crate) type Prepared<'a> = Result<Option<Box<dyn NodeFilter + 'a>>, Rejection>;

/// A plugin that decides which nodes can run a pod.
pub(crate) trait FilterPlugin: Sync {
    fn name(&self) -> &'static str;

    /// Prepares the filter for a pod. Counterpart: `PreFilter`.
    fn prepare<'a>(&'a self, pod: &'a PodInfo, cluster: &'a Cluster<'a>) -> Prepared<'a>;

    /// Returns the names of the only eligible nodes, or `None` for all nodes. The others are rejected before any filter
    /// runs. Counterpart: `PreFilterResult`.
    fn node_names(&self, _pod: &PodInfo) -> Option<BTreeSet<String>> {
        None
    }

    /// Whether this event may make a pod schedulable that the plugin has rejected. Upstream calls this a queueing hint.
    fn queueing_hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool;
}

/// A filter that is ready for one pod.
pub(crate) trait NodeFilter {
    fn filter(&self, node: &NodeInfo) -> Result<(), Rejection>;

    /// Accounts for a pod that is added to a node for a trial. Counterpart: `PreFilterExtensions`.
    fn add_pod(&mut self, _pod: &PodInfo, _node: &NodeInfo) {}

    /// Accounts for a pod that is removed from a node for a trial.
    fn remove_pod(&mut self, _pod: &PodInfo, _node: &NodeInfo) {}
}

/// A filter plugin that needs only the pod and the node.
pub(crate) trait SimpleFilter: Sync {
    fn name(&self) -> &'static str;

    /// Whether the plugin may reject a node for this pod.
    fn applies(&self, _pod: &PodInfo) -> bool {
        true
    }

    fn filter(&self, pod: &PodInfo, node: &NodeInfo) -> Result<(), Rejection>;

    /// See [`FilterPlugin::node_names`].
    fn node_names(&self, _pod: &PodInfo) -> Option<BTreeSet<String>> {
        None
    }

    /// See [`FilterPlugin::queueing_hint`]. By default, the event must add a node that passes the filter, or make an
    /// existing one pass it.
    fn queueing_hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        node_passes_now(self, pod, event)
    }
}

struct Simple<'a, P> {
    plugin: &'a P,
    pod: &'a PodInfo,
}

impl<P: SimpleFilter> NodeFilter for Simple<'_, P> {
    fn filter(&self, node: &NodeInfo) -> Result<(), Rejection> {
        self.plugin.filter(self.pod, node)
    }
}

impl<P: SimpleFilter> FilterPlugin for P {
    fn name(&self) -> &'static str {
        SimpleFilter::name(self)
    }

    fn prepare<'a>(&'a self, pod: &'a PodInfo, _cluster: &'a Cluster<'a>) -> Prepared<'a> {
        Ok(self.applies(pod).then(|| Box::new(Simple { plugin: self, pod }) as Box<dyn NodeFilter>))
    }

    fn node_names(&self, pod: &PodInfo) -> Option<BTreeSet<String>> {
        SimpleFilter::node_names(self, pod)
    }

    fn queueing_hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        SimpleFilter::queueing_hint(self, pod, event)
    }
}

/// Whether the event adds a node that passes the filter, or makes an existing one pass it.
pub(crate) fn node_passes_now<P: SimpleFilter + ?Sized>(
    plugin: &P,
    pod: &PodInfo,
    event: &ClusterEvent,
) -> bool {
    let passes = |node: &Arc<Node>| plugin.filter(pod, &NodeInfo::without_pods(node.clone())).is_ok();
    match event {
        ClusterEvent::NodeAdded(node) => passes(node),
        ClusterEvent::NodeUpdated { old, new } => passes(new) && !passes(old),
        _ => false,
    }
}

/// A plugin that rates how suitable the feasible nodes are for a pod.
pub(crate) trait ScorePlugin: Sync {
    fn name(&self) -> &'static str;

    /// Returns the scores of the feasible nodes in their order, or `None` if the plugin does not score this pod, which
    /// upstream calls `Skip`.
    fn score(&self, pod: &PodInfo, feasible: &[&NodeInfo], cluster: &Cluster<'_>) -> Option<Scores>;
}

/// The scores of one plugin.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Scores {
    pub raw: Vec<i64>,
    /// Scaled to the range from 0 to 100.
    pub normalized: Vec<i64>,
}

impl Scores {
    /// Returns scores that are in the range from 0 to 100 already.
    pub fn normal(scores: impl Iterator<Item = i64>) -> Scores {
        let raw: Vec<i64> = scores.collect();
        Scores { normalized: raw.clone(), raw }
    }

    /// Scales scores so that the highest becomes 100. With `reverse` the lowest scores become the highest. Counterpart:
    /// `DefaultNormalizeScore`.
    pub fn scaled(scores: impl Iterator<Item = i64>, reverse: bool) -> Scores {
        let raw: Vec<i64> = scores.collect();
        let max = raw.iter().copied().max().unwrap_or_default();
        let normalized = raw.iter().map(|score| {
            let scaled = if max == 0 { 0 } else { MAX_NODE_SCORE * score / max };
            if reverse { MAX_NODE_SCORE - scaled } else { scaled }
        });
        Scores { normalized: normalized.collect(), raw }
    }
}

impl Rejection {
    pub fn resolvable(reason: Reason) -> Rejection {
        Rejection { reasons: vec![reason], resolvable: true }
    }

    pub fn unresolvable(reason: Reason) -> Rejection {
        Rejection { reasons: vec![reason], resolvable: false }
    }

    pub fn messages(&self) -> Vec<String> {
        self.reasons.iter().map(Reason::to_string).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(scores: &[i64], reverse: bool, expected: &[i64]) {
        assert_eq!(Scores::scaled(scores.iter().copied(), reverse).normalized, expected);
    }

    #[test]
    fn scores_are_scaled_in_integers() {
        check(&[1, 2, 3], false, &[33, 66, 100]);
        check(&[1, 2, 3], true, &[67, 34, 0]);
        check(&[0, 0], false, &[0, 0]);
        check(&[0, 0], true, &[100, 100]);
    }
}
