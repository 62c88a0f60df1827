//! Rejects nodes by required terms: those of the pod, and the anti-affinity of pods that already run.

use std::sync::Arc;

use super::{Domains, InterPodAffinity, NAME};
use crate::affinity_terms::AffinityTerm;
use crate::cache::{NodeInfo, PodInfo};
use crate::framework::{Cluster, ClusterEvent, FilterPlugin, NodeFilter, Prepared, Rejection};
use crate::objects::Objects;
use crate::reason::Reason;

impl FilterPlugin for InterPodAffinity {
    fn name(&self) -> &'static str {
        NAME
    }

    fn prepare<'a>(&'a self, pod: &'a PodInfo, cluster: &'a Cluster<'a>) -> Prepared<'a> {
        let mut state = Affinity {
            pod,
            objects: cluster.objects,
            near: Domains::default(),
            apart: Domains::default(),
            refused: Domains::default(),
        };
        let has_terms = state.has_terms();
        for node in cluster.nodes_for_affinity(has_terms) {
            // Other pods matter only if this pod or they themselves have terms.
            let pods = if has_terms { &node.pods } else { &node.pods_with_affinity };
            pods.values().for_each(|other| state.update(other, node, 1));
        }
        let has_nothing_to_do = !has_terms && state.refused.is_empty();
        Ok((!has_nothing_to_do).then(|| Box::new(state) as Box<dyn NodeFilter>))
    }

    fn queueing_hint(&self, pod: &PodInfo, event: &ClusterEvent) -> bool {
        let terms = &pod.affinity;
        let topology_keys =
            || terms.required.iter().chain(&terms.required_anti).map(|term| &term.topology_key);
        match event {
            ClusterEvent::NodeAdded(node) => {
                let node = NodeInfo::without_pods(Arc::clone(node));
                terms.required.iter().all(|term| node.label(&term.topology_key).is_some())
            }
            ClusterEvent::NodeUpdated { old, new } => {
                let label = |node: &Arc<k8s_openapi::api::core::v1::Node>, key: &String| {
                    node.metadata.labels.as_ref().and_then(|labels| labels.get(key)).cloned()
                };
                // An existing pod's anti-affinity can have any topology key.
                topology_keys().next().is_none()
                    || topology_keys().any(|key| label(old, key) != label(new, key))
            }
            ClusterEvent::AssignedPodChanged(_) => !terms.required.is_empty(),
            ClusterEvent::AssignedPodDeleted(_) => true,
            ClusterEvent::AssignedPodScaledDown => false,
            ClusterEvent::PodUpdated { old, new } => old.metadata.labels != new.metadata.labels,
            ClusterEvent::ObjectChanged { kind, .. } => *kind == "Namespace",
        }
    }
}

struct Affinity<'a> {
    pod: &'a PodInfo,
    objects: &'a Objects,
    /// Pods that match all affinity terms of this pod.
    near: Domains,
    /// Pods that match an anti-affinity term of this pod.
    apart: Domains,
    /// Anti-affinity terms of other pods that match this pod.
    refused: Domains,
}

impl Affinity<'_> {
    fn has_terms(&self) -> bool {
        !self.pod.affinity.required.is_empty() || !self.pod.affinity.required_anti.is_empty()
    }

    fn update(&mut self, other: &PodInfo, node: &NodeInfo, difference: i64) {
        let own = &self.pod.affinity;
        if matches_all(&own.required, other, self.objects) {
            own.required.iter().for_each(|term| self.near.add(&term.topology_key, node, difference));
        }
        for term in own.required_anti.iter().filter(|term| term.matches(other, self.objects)) {
            self.apart.add(&term.topology_key, node, difference);
        }
        for term in other.affinity.required_anti.iter().filter(|term| term.matches(self.pod, self.objects)) {
            self.refused.add(&term.topology_key, node, difference);
        }
    }

    fn is_near(&self, node: &NodeInfo) -> bool {
        let required = &self.pod.affinity.required;
        if required.iter().any(|term| node.label(&term.topology_key).is_none()) {
            return false;
        }
        // The first pod of a group with affinity to itself can run anywhere. Otherwise none could start.
        required.iter().all(|term| self.near.of(&term.topology_key, node) > 0)
            || (self.near.is_empty() && matches_all(required, self.pod, self.objects))
    }
}

fn matches_all(terms: &[AffinityTerm], pod: &PodInfo, objects: &Objects) -> bool {
    !terms.is_empty() && terms.iter().all(|term| term.matches(pod, objects))
}

impl NodeFilter for Affinity<'_> {
    fn filter(&self, node: &NodeInfo) -> Result<(), Rejection> {
        if !self.is_near(node) {
            return Err(Rejection::unresolvable(Reason::PodAffinity));
        }
        let mut anti_affinity = self.pod.affinity.required_anti.iter();
        if let Some(term) = anti_affinity.find(|term| self.apart.of(&term.topology_key, node) > 0) {
            let topology_key = term.topology_key.to_string();
            return Err(Rejection::resolvable(Reason::PodAntiAffinity { topology_key }));
        }
        if let Some(key) = self.refused.amounts.keys().find(|key| self.refused.of(key, node) > 0) {
            return Err(Rejection::resolvable(Reason::AntiAffinityOfOthers {
                topology_key: key.to_string(),
            }));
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
