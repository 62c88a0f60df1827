//! Rejects a node if the pod would make its domain exceed the smallest one by more than `maxSkew`.

use std::collections::BTreeMap;

use super::constraints::{Constraint, has_all_labels, own};
use super::{NAME, PodTopologySpread};
use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, ClusterEvent, FilterPlugin, NodeFilter, Prepared, Rejection};
use crate::reason::Reason;

impl FilterPlugin for PodTopologySpread {
    fn name(&self) -> &'static str {
        NAME
    }

    fn prepare<'a>(&'a self, pod: &'a PodInfo, cluster: &'a Cluster<'a>) -> Prepared<'a> {
        let constraints = own(pod, "DoNotSchedule");
        if constraints.is_empty() {
            return Ok(None);
        }
        let domains = constraints.iter().map(|constraint| {
            let (mut domains, counts) = (Domains::default(), constraint.count(cluster.totals, pod));
            for node in cluster.nodes.iter().filter(|node| has_all_labels(node, &constraints)) {
                if let Some(domain) = domain_of(constraint, node, pod) {
                    *domains.pods.entry(domain.to_owned()).or_default() +=
                        counts.get(&node.name).unwrap_or(&0);
                }
            }
            domains.find_smallest(constraint);
            domains
        });
        let domains = domains.collect();
        Ok(Some(Box::new(Spread { pod, constraints, domains })))
    }

    fn queueing_hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        let constraints = own(pod, "DoNotSchedule");
        let matches = |other: &std::sync::Arc<_>| {
            let other = PodInfo::new(std::sync::Arc::clone(other));
            other.key.namespace == pod.key.namespace && constraints.iter().any(|one| one.matches(&other))
        };
        let has_labels = |node: &std::sync::Arc<_>| {
            has_all_labels(&NodeInfo::without_pods(std::sync::Arc::clone(node)), &constraints)
        };
        match event {
            ClusterEvent::NodeAdded(node) => has_labels(node),
            ClusterEvent::NodeUpdated { old, new } => has_labels(old) || has_labels(new),
            ClusterEvent::AssignedPodChanged(other) | ClusterEvent::AssignedPodDeleted(other) => {
                matches(other)
            }
            ClusterEvent::PodUpdated { old, new } => old.metadata.labels != new.metadata.labels,
            ClusterEvent::ObjectChanged { .. } | ClusterEvent::AssignedPodScaledDown => false,
        }
    }
}

struct Spread<'a> {
    pod: &'a PodInfo,
    constraints: Vec<Constraint>,
    /// The domains of each constraint.
    domains: Vec<Domains>,
}

/// The domains of one constraint.
#[derive(Default)]
struct Domains {
    /// The number of matching pods in each domain.
    pods: BTreeMap<String, i64>,
    smallest: i64,
}

impl Domains {
    fn find_smallest(&mut self, constraint: &Constraint) {
        let has_enough = self.pods.len() >= constraint.min_domains;
        // A missing domain counts as an empty one.
        self.smallest = if has_enough { self.pods.values().copied().min().unwrap_or(0) } else { 0 };
    }
}

/// Returns the node's domain if its pods are counted.
fn domain_of<'a>(constraint: &Constraint, node: &'a NodeInfo, pod: &PodInfo) -> Option<&'a str> {
    node.label(&constraint.topology_key).filter(|_| constraint.includes(node, pod))
}

impl NodeFilter for Spread<'_> {
    fn filter(&self, node: &NodeInfo) -> Result<(), Rejection> {
        for (constraint, domains) in self.constraints.iter().zip(&self.domains) {
            let Some(domain) = node.label(&constraint.topology_key) else {
                let topology_key = constraint.topology_key.to_string();
                return Err(Rejection::unresolvable(Reason::NoTopologyLabel { topology_key }));
            };
            let present = domains.pods.get(domain).copied().unwrap_or(0);
            let own = i64::from(constraint.matches(self.pod));
            if present + own - domains.smallest > constraint.max_skew {
                let topology_key = constraint.topology_key.to_string();
                return Err(Rejection::resolvable(Reason::Skew {
                    topology_key,
                    max_skew: constraint.max_skew,
                }));
            }
        }
        Ok(())
    }

    fn add_pod(&mut self, pod: &PodInfo, node: &NodeInfo) {
        self.update(pod, node, 1);
    }

    fn remove_pod(&mut self, pod: &PodInfo, node: &NodeInfo) {
        self.update(pod, node, -1);
    }
}

impl Spread<'_> {
    fn update(&mut self, other: &PodInfo, node: &NodeInfo, difference: i64) {
        if !has_all_labels(node, &self.constraints) {
            return;
        }
        for (constraint, domains) in self.constraints.iter().zip(&mut self.domains) {
            if let Some(domain) = domain_of(constraint, node, self.pod)
                && constraint.counts(other, self.pod)
            {
                *domains.pods.entry(domain.to_owned()).or_default() += difference;
                domains.find_smallest(constraint);
            }
        }
    }
}
