//! TaintNodesByCondition: taints new nodes as not ready, so that no pod is scheduled to them too early. The node life
//! cycle controller removes the taint when the node is ready. Counterpart: `plugin/pkg/admission/nodetaint`.

use labkit_api::json::items_of;
use labkit_api::{Object, Status};
use labkit_kinds::groups::core::nodes;
use serde_json::{Value, json};

use super::plugin::{Attributes, Plugin};

#[derive(Debug)]
pub(super) struct TaintNodesByCondition;

#[async_trait::async_trait]
impl Plugin for TaintNodesByCondition {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.creates(&nodes::KIND)
    }

    async fn admit(&self, _attributes: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        let Some(node) = object else { return Ok(()) };
        let taint = json!({"key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"});
        let mut taints = items_of(node.at(&["spec", "taints"])).to_vec();
        if !taints.iter().any(|own| own["key"] == taint["key"] && own["effect"] == taint["effect"]) {
            taints.push(taint);
            node.set_at(&["spec", "taints"], Value::Array(taints));
        }
        Ok(())
    }
}
