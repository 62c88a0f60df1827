//! The plugins of the workers: which of them a spec names, and the object of the volume driver.

use std::collections::BTreeSet;

use labkit_node::{CSI_DRIVER, Plugin};
use labkit_text::text;
use serde_json::{Value, json};

use crate::layout::control_plane_nodes;
use crate::spec::{ClusterSpec, NodesSpec, SpecProblem};
use crate::target::Target;

pub(crate) fn plugins(nodes: &NodesSpec) -> BTreeSet<Plugin> {
    nodes.plugins.iter().filter_map(|name| Plugin::parse(name)).collect()
}

/// Returns the plugins of a node as components. The nodes of the control plane have none.
pub(crate) fn targets(spec: &ClusterSpec, node: &str) -> Vec<Target> {
    let nodes = spec.nodes.iter().filter(|_| !control_plane_nodes(spec).iter().any(|name| name == node));
    nodes.flat_map(plugins).map(|plugin| Target::Plugin(plugin, node.to_owned())).collect()
}

pub(crate) fn problems(spec: &ClusterSpec) -> impl Iterator<Item = SpecProblem> {
    let names = spec.nodes.iter().flat_map(|nodes| &nodes.plugins);
    names.filter(|name| Plugin::parse(name).is_none()).map(|name| {
        let known = Plugin::ALL.map(Plugin::name).join(", ");
        SpecProblem::new("/nodes/plugins", text!("there is no node plugin `{name}`; available: {known}"))
    })
}

/// Returns the CSIDriver, if the workers have its plugin. Its volumes need no attachment.
pub(crate) fn csi_driver(spec: &ClusterSpec) -> Option<Value> {
    plugins(spec.nodes.as_ref()?).contains(&Plugin::Csi).then(|| {
        json!({
            "apiVersion": "storage.k8s.io/v1",
            "kind": "CSIDriver",
            "metadata": {"name": CSI_DRIVER},
            "spec": {"attachRequired": false, "volumeLifecycleModes": ["Persistent", "Ephemeral"]},
        })
    })
}
