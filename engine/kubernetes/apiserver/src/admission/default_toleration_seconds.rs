//! DefaultTolerationSeconds: pods tolerate a node that is not ready or unreachable for five minutes.

use labkit_api::{Object, Status};
use labkit_kinds::groups::core::pods;
use serde_json::{Value, json};

use super::plugin::{Attributes, Plugin};

/// Default of `--default-not-ready-toleration-seconds` and `--default-unreachable-toleration-seconds`.
const SECONDS: i64 = 300;

#[derive(Debug)]
pub(super) struct DefaultTolerationSeconds;

#[async_trait::async_trait]
impl Plugin for DefaultTolerationSeconds {
    fn handles(&self, attributes: &Attributes<'_>) -> bool {
        attributes.writes(&pods::KIND)
    }

    async fn admit(&self, _request: &Attributes<'_>, object: Option<&mut Object>) -> Result<(), Status> {
        if let Some(pod) = object {
            add_defaults(pod);
        }
        Ok(())
    }
}

fn add_defaults(pod: &mut Object) {
    let Some(spec) = pod.rest.get_mut("spec").and_then(Value::as_object_mut) else { return };
    let tolerations = spec.entry("tolerations").or_insert_with(|| json!([]));
    let Some(tolerations) = tolerations.as_array_mut() else { return };
    for key in ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"] {
        let text = |toleration: &Value, field: &str| {
            toleration.get(field).and_then(Value::as_str).unwrap_or_default().to_owned()
        };
        let tolerates = |toleration: &Value| {
            let (own, effect) = (text(toleration, "key"), text(toleration, "effect"));
            (own == key || own.is_empty()) && (effect == "NoExecute" || effect.is_empty())
        };
        if !tolerations.iter().any(tolerates) {
            tolerations.push(json!({
                "key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": SECONDS,
            }));
        }
    }
}
