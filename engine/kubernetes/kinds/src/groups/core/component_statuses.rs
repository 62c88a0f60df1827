//! ComponentStatuses: the health of the control plane's components, checked on each request.
//! Counterpart: `pkg/registry/core/componentstatus`.

use jiff::Timestamp;
use k8s_openapi::api::core::v1::ComponentStatus;
use labkit_api::Object;
use serde_json::{Value, json};

use crate::kind::{Column, Kind, Source, Strategy};

pub static KIND: Kind = Kind {
    short_names: &["cs"],
    columns: &[
        Column::text("Status", "Status of the component conditions"),
        Column::text("Message", "Message of the component conditions"),
        Column::text("Error", "Error of the component conditions"),
    ],
    source: Source::Computed,
    deprecation: Some("v1 ComponentStatus is deprecated in v1.19+"),
    ..Kind::defaults_for::<ComponentStatus>(&ComponentStatuses)
};

struct ComponentStatuses;

impl Strategy for ComponentStatuses {
    fn cells(&self, object: &Object, _now: Timestamp) -> Vec<Value> {
        let condition = object.at(&["conditions"]).and_then(|conditions| conditions.get(0));
        let text = |name: &str| condition.and_then(|own| own[name].as_str()).unwrap_or_default();
        let status = if text("status") == "True" { "Healthy" } else { "Unhealthy" };
        vec![json!(status), json!(text("message")), json!(text("error"))]
    }
}
