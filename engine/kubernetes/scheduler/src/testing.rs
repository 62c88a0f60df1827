//! Pods, nodes and caches for the unit tests of this crate.

use std::sync::Arc;

use k8s_openapi::api::core::v1::{Node, Pod};
use labkit_client::Decode;
use serde_json::{Value, json};

use crate::cache::{Cache, NodeInfo, PodInfo, Totals};
use crate::framework::{Cluster, FilterPlugin, ScorePlugin, Scores};
use crate::nominations::Nominations;
use crate::objects::Objects;
use crate::profile::{Plugins, Profile};

/// Returns the pod `default/<name>` with this spec.
pub(crate) fn pod(name: &str, spec: Value) -> Pod {
    let pod = json!({"metadata": {"name": name, "namespace": "default", "uid": name}, "spec": spec});
    Decode::from_value(&pod).unwrap()
}

/// Returns a pod with one container that has these requests.
pub(crate) fn pod_requesting(name: &str, cpu: &str, memory: &str) -> Pod {
    pod(
        name,
        json!({"containers": [{"name": "c", "resources": {"requests": {"cpu": cpu, "memory": memory}}}]}),
    )
}

/// Returns a node with 4 CPUs, 8 GiB of memory and room for 110 pods. The JSON `overrides` is merged into it.
pub(crate) fn node(name: &str, overrides: Value) -> Node {
    let mut node = json!({
        "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
        "status": {"allocatable": {"cpu": "4", "memory": "8Gi", "pods": "110"}},
    });
    labkit_api::patch::merge_patch(&mut node, &overrides);
    Decode::from_value(&node).unwrap()
}

/// Returns the plugins of the default profile.
pub(crate) fn plugins() -> Plugins<'static> {
    Profile::new("default-scheduler").plugins()
}

/// What plugins see.
#[derive(Default)]
pub(crate) struct State {
    pub nodes: Vec<NodeInfo>,
    totals: Totals,
    pub objects: Objects,
    pub nominations: Nominations,
}

impl State {
    pub fn of(nodes: impl Into<Vec<NodeInfo>>) -> State {
        let mut state = State { nodes: nodes.into(), ..State::default() };
        for node in &state.nodes {
            state.totals.add_images(node);
            node.pods.values().for_each(|pod| state.totals.add_pod(pod, &node.name));
        }
        state
    }

    pub fn cluster(&self) -> Cluster<'_> {
        Cluster {
            nodes: &self.nodes,
            totals: &self.totals,
            objects: &self.objects,
            nominations: &self.nominations,
        }
    }

    /// Returns the plugin's scores of all nodes.
    pub fn scores(&self, plugin: &dyn ScorePlugin, pod: &PodInfo) -> Option<Scores> {
        let cluster = self.cluster();
        plugin.score(pod, &Vec::from_iter(cluster.nodes), &cluster)
    }

    /// Returns the names of the nodes that pass the filter, or the first reason against each other one.
    pub fn filter(&self, plugin: &dyn FilterPlugin, pod: &PodInfo) -> Vec<Result<String, String>> {
        let cluster = self.cluster();
        let filter = plugin.prepare(pod, &cluster).expect("the plugin does not reject all nodes");
        let verdict = |node: &NodeInfo| match filter.as_ref().map(|filter| filter.filter(node)) {
            Some(Err(rejection)) => Err(rejection.reasons[0].to_string()),
            _ => Ok(node.name.to_string()),
        };
        self.nodes.iter().map(verdict).collect()
    }
}

/// Returns the raw scores of these nodes, which are the whole cluster.
pub(crate) fn scores(plugin: &dyn ScorePlugin, pod: &PodInfo, nodes: impl Into<Vec<NodeInfo>>) -> Vec<i64> {
    State::of(nodes).scores(plugin, pod).expect("the plugin scores the pod").raw
}

/// Returns a node with these pods.
pub(crate) fn node_info(node: Node, pods: &[Pod]) -> NodeInfo {
    let name = node.metadata.name.clone().unwrap();
    let mut cache = Cache::default();
    cache.set_node(Arc::new(node));
    for pod in pods {
        cache.add(Arc::new(PodInfo::new(Arc::new(pod.clone()))), &name);
    }
    cache.nodes()[0].clone()
}
