//! The cache of nodes and their pods. The scheduler adds a pod to its node as soon as it has decided, before the
//! binding finishes, so that the next decision accounts for it. Counterpart: `backend/cache`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use k8s_openapi::api::core::v1::{Node, Pod, Taint, Toleration};
use labkit_api::ObjectKey;
use labkit_api::pod_resources::Amounts;
use labkit_client::{HostPort, volume_matching};
use labkit_sim::LookupMap;

use crate::affinity_terms::AffinityTerms;
use crate::requests::{self, CpuMemory, Resources};

/// A pod with precomputed values that every decision needs.
#[derive(Debug)]
pub(crate) struct PodInfo {
    pub pod: Arc<Pod>,
    pub key: ObjectKey,
    pub requests: Resources,
    pub requests_for_scores: CpuMemory,
    pub host_ports: BTreeSet<HostPort>,
    pub affinity: AffinityTerms,
    /// The names of the claims that the pod uses.
    pub claims: BTreeSet<String>,
}

type Labels = BTreeMap<String, String>;

/// Numbers of pods by the name of their node. Nodes without such pods are missing.
pub(crate) type PodCounts = LookupMap<Arc<str>, i64>;

pub(crate) const HOSTNAME: &str = "kubernetes.io/hostname";
pub(crate) const ZONE: &str = "topology.kubernetes.io/zone";

/// A node and its pods. `node` is `None` if pods refer to a node that does not exist.
#[derive(Debug, Clone, Default)]
pub(crate) struct NodeInfo {
    pub node: Option<Arc<Node>>,
    pub name: Arc<str>,
    pub pods: BTreeMap<ObjectKey, Arc<PodInfo>>,
    /// The pods with affinity or anti-affinity terms, which may concern other pods.
    pub pods_with_affinity: BTreeMap<ObjectKey, Arc<PodInfo>>,
    /// Copies of the fields that most decisions read from every node.
    is_unschedulable: bool,
    taints: Vec<Taint>,
    hostname: Option<String>,
    zone: Option<String>,
    pub requested: Resources,
    pub requested_for_scores: CpuMemory,
    pub allocatable: Resources,
    pub allowed_pods: i64,
    /// Image sizes in bytes, by each name of the image.
    pub images: BTreeMap<String, i64>,
}

/// Counts over all nodes, so that a decision does not visit each of them.
#[derive(Debug, Default)]
pub(crate) struct Totals {
    /// Number of nodes that have each image.
    pub image_holders: BTreeMap<String, usize>,
    pub pods_with_affinity: usize,
    /// The pods with each namespace and set of labels, without those that are being deleted.
    label_counts: BTreeMap<String, BTreeMap<Labels, PodCounts>>,
}

#[derive(Debug, Default)]
pub(crate) struct Cache {
    pub totals: Totals,
    /// Sorted by name.
    nodes: Vec<NodeInfo>,
    /// The nodes that have pods but do not exist.
    missing: BTreeMap<Arc<str>, NodeInfo>,
    /// The node name of each pod.
    node_names: BTreeMap<ObjectKey, Arc<str>>,
    /// Pods that the scheduler has placed but whose binding the API server has not confirmed.
    assumed: BTreeSet<ObjectKey>,
}

impl PodInfo {
    pub fn new(pod: Arc<Pod>) -> PodInfo {
        let key = key_of(&pod);
        let requests = requests::pod_requests(&pod);
        let requests_for_scores = requests::pod_requests_for_scores(&pod);
        let host_ports = HostPort::of_pod(&pod);
        let affinity = AffinityTerms::of(&pod);
        let claims = volume_matching::claims(&pod).collect();
        PodInfo { pod, key, requests, requests_for_scores, host_ports, affinity, claims }
    }

    pub fn labels(&self) -> &BTreeMap<String, String> {
        static NONE: BTreeMap<String, String> = BTreeMap::new();
        self.pod.metadata.labels.as_ref().unwrap_or(&NONE)
    }

    pub fn uses_claim(&self, claim: &ObjectKey) -> bool {
        claim.namespace == self.key.namespace && self.claims.contains(&claim.name)
    }

    pub fn is_terminating(&self) -> bool {
        self.pod.metadata.deletion_timestamp.is_some()
    }

    pub fn tolerations(&self) -> &[Toleration] {
        self.pod.spec.as_ref().and_then(|spec| spec.tolerations.as_deref()).unwrap_or_default()
    }

    pub fn priority(&self) -> i32 {
        self.pod.spec.as_ref().and_then(|spec| spec.priority).unwrap_or_default()
    }
}

pub(crate) fn key_of(pod: &Pod) -> ObjectKey {
    let metadata = &pod.metadata;
    ObjectKey::new(
        metadata.namespace.as_deref().unwrap_or_default(),
        metadata.name.as_deref().unwrap_or_default(),
    )
}

impl NodeInfo {
    /// Returns a node without pods.
    pub fn without_pods(node: Arc<Node>) -> NodeInfo {
        let mut info = NodeInfo {
            name: node.metadata.name.as_deref().unwrap_or_default().into(),
            ..NodeInfo::default()
        };
        info.set(node);
        info
    }

    pub fn label(&self, name: &str) -> Option<&str> {
        match name {
            HOSTNAME => self.hostname.as_deref(),
            ZONE => self.zone.as_deref(),
            _ => self.node.as_ref()?.metadata.labels.as_ref()?.get(name).map(String::as_str),
        }
    }

    pub fn taints(&self) -> &[Taint] {
        &self.taints
    }

    pub fn is_unschedulable(&self) -> bool {
        self.is_unschedulable
    }

    fn set(&mut self, node: Arc<Node>) {
        let status = node.status.as_ref();
        let allocatable = status.and_then(|status| status.allocatable.clone()).unwrap_or_default();
        self.allocatable = Resources::of(&allocatable);
        let pods = allocatable.get("pods").and_then(|pods| labkit_api::Quantity::parse(&pods.0).ok());
        self.allowed_pods = pods.map_or(0, |pods| i64::try_from(pods.value()).unwrap_or(i64::MAX));
        let images = status.and_then(|status| status.images.as_deref()).unwrap_or_default();
        let sizes = images.iter().flat_map(|image| {
            let size = image.size_bytes.unwrap_or_default();
            image.names.iter().flatten().map(move |name| (name.clone(), size))
        });
        self.images = sizes.collect();
        [self.hostname, self.zone] =
            [HOSTNAME, ZONE].map(|name| node.metadata.labels.as_ref()?.get(name).cloned());
        self.is_unschedulable = node.spec.as_ref().is_some_and(|spec| spec.unschedulable == Some(true));
        self.taints = node.spec.as_ref().and_then(|spec| spec.taints.clone()).unwrap_or_default();
        self.node = Some(node);
    }

    pub fn add_pod(&mut self, pod: Arc<PodInfo>) {
        self.requested.add(&pod.requests);
        self.requested_for_scores.milli_cpu += pod.requests_for_scores.milli_cpu;
        self.requested_for_scores.memory += pod.requests_for_scores.memory;
        if !pod.affinity.is_empty() {
            self.pods_with_affinity.insert(pod.key.clone(), pod.clone());
        }
        self.pods.insert(pod.key.clone(), pod);
    }

    pub fn remove_pod(&mut self, key: &ObjectKey) {
        let Some(pod) = self.pods.remove(key) else { return };
        self.pods_with_affinity.remove(key);
        self.requested.subtract(&pod.requests);
        self.requested_for_scores.milli_cpu -= pod.requests_for_scores.milli_cpu;
        self.requested_for_scores.memory -= pod.requests_for_scores.memory;
    }
}

impl Totals {
    /// Counts the pods in a namespace whose labels match. Pods that are being deleted do not count.
    pub fn count_matching(&self, namespace: &str, matches: impl Fn(&Labels) -> bool) -> PodCounts {
        let all = self.label_counts.get(namespace).into_iter().flatten();
        let mut matching = all.filter(|(labels, _)| matches(labels)).map(|(_, counts)| counts);
        let mut sums = matching.next().cloned().unwrap_or_default();
        matching.flatten().for_each(|(node, count)| *sums.entry(node.clone()).or_default() += count);
        sums
    }

    pub fn add_pod(&mut self, pod: &PodInfo, node: &Arc<str>) {
        self.pods_with_affinity += usize::from(!pod.affinity.is_empty());
        if !pod.is_terminating() {
            let by_labels = self.label_counts.entry(pod.key.namespace.clone()).or_default();
            *by_labels.entry(pod.labels().clone()).or_default().entry(node.clone()).or_default() += 1;
        }
    }

    fn remove_pod(&mut self, pod: &PodInfo, node: &str) {
        self.pods_with_affinity -= usize::from(!pod.affinity.is_empty());
        if pod.is_terminating() {
            return;
        }
        let by_labels = self.label_counts.get_mut(&pod.key.namespace).expect("it was added");
        let counts = by_labels.get_mut(pod.labels()).expect("it was added");
        counts[node] -= 1;
        if counts[node] == 0 {
            counts.swap_remove(node);
        }
        if counts.is_empty() {
            by_labels.remove(pod.labels());
        }
        if by_labels.is_empty() {
            self.label_counts.remove(&pod.key.namespace);
        }
    }

    pub fn add_images(&mut self, node: &NodeInfo) {
        node.images.keys().for_each(|image| *self.image_holders.entry(image.clone()).or_default() += 1);
    }

    fn remove_images(&mut self, node: &NodeInfo) {
        for image in node.images.keys() {
            *self.image_holders.get_mut(image).expect("it was added") -= 1;
        }
        self.image_holders.retain(|_, holders| *holders > 0);
    }
}

impl Cache {
    /// Returns the existing nodes, sorted by name.
    pub fn nodes(&self) -> &[NodeInfo] {
        &self.nodes
    }

    fn position(&self, name: &str) -> Result<usize, usize> {
        self.nodes.binary_search_by(|info| (*info.name).cmp(name))
    }

    fn entry(&mut self, name: &str) -> &mut NodeInfo {
        match self.position(name) {
            Ok(at) => &mut self.nodes[at],
            Err(_) => self
                .missing
                .entry(name.into())
                .or_insert_with(|| NodeInfo { name: name.into(), ..NodeInfo::default() }),
        }
    }

    pub fn set_node(&mut self, node: Arc<Node>) {
        let name = node.metadata.name.as_deref().unwrap_or_default();
        let at = self.position(name).unwrap_or_else(|at| {
            let known = self.missing.remove(name).unwrap_or_default();
            self.nodes.insert(at, NodeInfo { name: name.into(), ..known });
            at
        });
        let info = &mut self.nodes[at];
        self.totals.remove_images(info);
        info.set(node);
        self.totals.add_images(info);
    }

    pub fn remove_node(&mut self, name: &str) {
        let Ok(at) = self.position(name) else { return };
        let info = self.nodes.remove(at);
        self.totals.remove_images(&info);
        if !info.pods.is_empty() {
            self.missing.insert(info.name.clone(), NodeInfo { node: None, images: BTreeMap::new(), ..info });
        }
    }

    /// Adds a pod that is bound to `node` in the API. Replaces an assumed pod.
    pub fn add(&mut self, pod: Arc<PodInfo>, node: &str) {
        self.remove(&pod.key);
        let info = self.entry(node);
        info.add_pod(pod.clone());
        let node = info.name.clone();
        self.totals.add_pod(&pod, &node);
        self.node_names.insert(pod.key.clone(), node);
    }

    /// Adds a pod to the node that the scheduler has just chosen.
    pub fn assume(&mut self, pod: Arc<PodInfo>, node: &str) {
        let key = pod.key.clone();
        self.add(pod, node);
        self.assumed.insert(key);
    }

    /// Removes an assumed pod after its binding failed.
    pub fn forget(&mut self, key: &ObjectKey) {
        if self.assumed.contains(key) {
            self.remove(key);
        }
    }

    pub fn is_assumed(&self, key: &ObjectKey) -> bool {
        self.assumed.contains(key)
    }

    pub fn remove(&mut self, key: &ObjectKey) {
        self.assumed.remove(key);
        let Some(name) = self.node_names.remove(key) else { return };
        let info = self.entry(&name);
        let pod = info.pods[key].clone();
        info.remove_pod(key);
        if info.pods.is_empty() {
            self.missing.remove(&name);
        }
        self.totals.remove_pod(&pod, &name);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{node, pod_requesting};
    use serde_json::json;

    fn info(name: &str) -> Arc<PodInfo> {
        Arc::new(PodInfo::new(Arc::new(pod_requesting(name, "1", "1Gi"))))
    }

    fn requested(cache: &Cache) -> i64 {
        cache.nodes().iter().map(|node| node.requested.milli_cpu).sum()
    }

    #[test]
    fn pods_are_counted_by_their_present_labels_until_their_deletion_begins() {
        let labelled = |name: &str, app: &str, is_terminating: bool| {
            let at = is_terminating.then_some("2026-01-01T00:00:00Z");
            let metadata = json!({"name": name, "labels": {"app": app}, "deletionTimestamp": at});
            Arc::new(PodInfo::new(Arc::new(serde_json::from_value(json!({"metadata": metadata})).unwrap())))
        };
        let mut cache = Cache::default();
        cache.set_node(Arc::new(node("n1", json!({}))));
        let mut check = |pod: Arc<PodInfo>, expected: i64| {
            cache.add(pod.clone(), "n1");
            let counts = cache.totals.count_matching("", |labels| labels["app"] == "web");
            assert_eq!(counts.get("n1").copied().unwrap_or(0), expected);
        };
        check(labelled("a", "web", false), 1);
        check(labelled("b", "web", false), 2);
        check(labelled("b", "web", false), 2);
        check(labelled("a", "db", false), 1);
        check(labelled("b", "web", true), 0);
        cache.remove(&labelled("a", "db", false).key);
        assert!(cache.totals.label_counts.is_empty());
    }

    #[test]
    fn an_assumed_pod_counts_until_it_is_forgotten_or_confirmed() {
        let mut cache = Cache::default();
        cache.set_node(Arc::new(node("n1", json!({}))));
        cache.assume(info("a"), "n1");
        assert_eq!(requested(&cache), 1000);
        cache.forget(&info("a").key);
        assert_eq!(requested(&cache), 0);
        cache.assume(info("a"), "n1");
        cache.add(info("a"), "n1");
        cache.forget(&info("a").key);
        assert_eq!(requested(&cache), 1000, "what the API server confirmed is not forgotten");
        cache.remove(&info("a").key);
        assert_eq!(requested(&cache), 0);
    }

    #[test]
    fn pods_can_exist_without_their_node() {
        let mut cache = Cache::default();
        cache.add(info("a"), "n1");
        assert_eq!(cache.nodes().len(), 0);
        cache.set_node(Arc::new(node("n1", json!({}))));
        assert_eq!(requested(&cache), 1000);
        cache.remove_node("n1");
        assert_eq!(cache.nodes().len(), 0);
        cache.set_node(Arc::new(node("n1", json!({}))));
        assert_eq!(requested(&cache), 1000);
    }
}
