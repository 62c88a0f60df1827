//! PodTopologyLabels: copies the region and zone labels of a node to a pod when the pod is bound, or created with a
//! node name. Counterpart: `plugin/pkg/admission/podtopologylabels`.

use labkit_api::{Object, Status};
use labkit_kinds::groups::core::{nodes, pods};
use labkit_kinds::kind::Subresource;

use super::plugin::{Attributes, Plugin};
use crate::registry::Registry;
use crate::storage::relative_key;

const LABELS: [&str; 2] = ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"];

#[derive(Debug)]
pub(super) struct PodTopologyLabels;

#[async_trait::async_trait]
impl Plugin for PodTopologyLabels {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.creates(&pods::KIND) || attributes.subresource == Some(Subresource::Binding)
    }

    async fn admit(&self, attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        let Some(object) = object else { return Ok(()) };
        let is_binding = attributes.subresource == Some(Subresource::Binding);
        let node = if is_binding {
            object.str_at(&["target", "name"]).filter(|_| object.str_at(&["target", "kind"]) == Some("Node"))
        } else {
            object.str_at(&["spec", "nodeName"])
        };
        let labels = labels_of(attributes.registry(), node.unwrap_or_default());
        object.metadata.labels.extend(labels);
        Ok(())
    }
}

/// Returns the topology labels of the node, or none if the node does not exist.
fn labels_of(registry: &Registry, node: &str) -> Vec<(String, String)> {
    let Some(node) = registry.cache(&nodes::KIND).get(&relative_key(&nodes::KIND, "", node)) else {
        return Vec::new();
    };
    let own = &node.object().metadata.labels;
    LABELS.iter().filter_map(|label| own.get_key_value(*label)).map(|(k, v)| (k.clone(), v.clone())).collect()
}
