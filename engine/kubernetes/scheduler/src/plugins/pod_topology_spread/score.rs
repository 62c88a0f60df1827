//! Prefers nodes whose domains have few matching pods.

use std::collections::BTreeMap;

use super::constraints::{Constraint, defaults, has_all_labels, has_constraints, own};
use super::{NAME, PodTopologySpread};
use crate::cache::{HOSTNAME, NodeInfo, PodCounts, PodInfo};
use crate::framework::{Cluster, MAX_NODE_SCORE, ScorePlugin, Scores};

impl ScorePlugin for PodTopologySpread {
    fn name(&self) -> &'static str {
        NAME
    }

    fn score(&self, pod: &PodInfo, feasible: &[&NodeInfo], cluster: &Cluster<'_>) -> Option<Scores> {
        let is_default = !has_constraints(pod);
        let constraints =
            if is_default { defaults(pod, cluster.objects) } else { own(pod, "ScheduleAnyway") };
        if constraints.is_empty() {
            return None;
        }
        // The defaults also spread pods over nodes without a zone.
        let is_scored = |node: &NodeInfo| is_default || has_all_labels(node, &constraints);
        let scored: Vec<&NodeInfo> = feasible.iter().copied().filter(|node| is_scored(node)).collect();
        let topology = |constraint| Topology::new(constraint, pod, &scored, cluster, is_scored);
        let topologies: Vec<Topology<'_>> = constraints.iter().filter_map(topology).collect();
        let score = |node: &&NodeInfo| {
            let parts = topologies.iter().filter_map(|topology| topology.score(node));
            is_scored(node).then(|| parts.sum::<f64>().round() as i64)
        };
        Some(normalized(feasible.iter().map(score).collect()))
    }
}

/// A constraint and its domains.
struct Topology<'a> {
    constraint: &'a Constraint,
    /// The number of matching pods in each domain with a feasible node. Empty for host names, whose domains are the nodes.
    domains: BTreeMap<&'a str, i64>,
    on_nodes: PodCounts,
    /// Grows with the number of domains. Otherwise a topology with a few large domains would dominate the score.
    weight: f64,
}

impl<'a> Topology<'a> {
    /// Returns `None` if no scored node belongs to a domain.
    fn new(
        constraint: &'a Constraint,
        pod: &PodInfo,
        scored: &[&'a NodeInfo],
        cluster: &'a Cluster<'_>,
        is_counted: impl Fn(&NodeInfo) -> bool,
    ) -> Option<Topology<'a>> {
        scored.iter().find_map(|node| node.label(&constraint.topology_key))?;
        let weight = |domains: usize| ((domains + 2) as f64).ln();
        let on_nodes = constraint.count(cluster.totals, pod);
        if constraint.topology_key == HOSTNAME {
            return Some(Topology {
                constraint,
                on_nodes,
                domains: BTreeMap::new(),
                weight: weight(scored.len()),
            });
        }
        let domain = |node: &'a NodeInfo| node.label(&constraint.topology_key).unwrap_or_default();
        let mut domains: BTreeMap<&str, i64> = scored.iter().map(|node| (domain(node), 0)).collect();
        for (name, count) in &on_nodes {
            if let Some(node) = cluster.node(name).filter(|node| is_counted(node))
                && let Some(present) = domains.get_mut(domain(node))
                && constraint.includes(node, pod)
            {
                *present += count;
            }
        }
        Some(Topology { constraint, on_nodes, weight: weight(domains.len()), domains })
    }

    /// Returns `None` if the node belongs to no domain.
    fn score(&self, node: &NodeInfo) -> Option<f64> {
        let domain = node.label(&self.constraint.topology_key)?;
        let present = match self.constraint.topology_key.as_str() {
            HOSTNAME => self.on_nodes.get(&node.name).copied().unwrap_or(0),
            _ => self.domains.get(domain).copied().unwrap_or(0),
        };
        Some(present as f64 * self.weight + (self.constraint.max_skew - 1) as f64)
    }
}

/// The fewest pods give the highest score. Nodes without a score get 0.
fn normalized(raw: Vec<Option<i64>>) -> Scores {
    let scored = || raw.iter().flatten().copied();
    let (min, max) = (scored().min().unwrap_or(0), scored().max().unwrap_or(0));
    let normalize = |score: &Option<i64>| match score {
        None => 0,
        Some(_) if max == 0 => MAX_NODE_SCORE,
        Some(score) => MAX_NODE_SCORE * (max + min - score) / max,
    };
    Scores {
        normalized: raw.iter().map(normalize).collect(),
        raw: raw.iter().map(|score| score.unwrap_or(0)).collect(),
    }
}
