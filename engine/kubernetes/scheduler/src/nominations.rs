//! Pods that wait for a node on which their victims are being terminated. Other pods must leave this room free. Counterpart:
//! `backend/queue/nominator.go`.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_api::ObjectKey;

use crate::cache::{NodeInfo, PodInfo};

#[derive(Debug, Default)]
pub(crate) struct Nominations {
    pods: BTreeMap<ObjectKey, (String, Arc<PodInfo>)>,
}

impl Nominations {
    pub fn set(&mut self, pod: Arc<PodInfo>, node: &str) {
        self.pods.insert(pod.key.clone(), (node.to_owned(), pod));
    }

    pub fn remove(&mut self, pod: &ObjectKey) {
        self.pods.remove(pod);
    }

    /// Returns the node that the pod waits for.
    pub fn node_of(&self, pod: &ObjectKey) -> Option<&str> {
        self.pods.get(pod).map(|(node, _)| node.as_str())
    }

    /// Returns the pods for which `pod` must leave room on this node: those with the same or a higher priority.
    pub fn ahead_of(&self, pod: &PodInfo, node: &NodeInfo) -> Vec<Arc<PodInfo>> {
        self.waiting_for(&node.name)
            .filter(|other| other.priority() >= pod.priority() && other.key != pod.key)
            .cloned()
            .collect()
    }

    /// Returns the pods with a lower priority that wait for this node.
    pub fn behind(&self, pod: &PodInfo, node: &str) -> Vec<Arc<PodInfo>> {
        self.waiting_for(node).filter(|other| other.priority() < pod.priority()).cloned().collect()
    }

    fn waiting_for(&self, node: &str) -> impl Iterator<Item = &Arc<PodInfo>> {
        self.pods.values().filter(move |(wanted, _)| wanted == node).map(|(_, pod)| pod)
    }
}
