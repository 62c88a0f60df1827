//! RuntimeClasses. Counterpart: `pkg/registry/node/runtimeclass`.

use jiff::Timestamp;
use k8s_openapi::api::node::v1::RuntimeClass;
use labkit_api::validation::is_dns1123_label;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::pod_spec::warnings::deprecated_label;
use crate::table;
use crate::validation::field;

pub static KIND: Kind = Kind {
    columns: &[Column::text("Handler", "The name of the handler in the container runtime."), AGE],
    allows_unconditional_update: false,
    allows_create_on_update: true,
    ..Kind::defaults_for::<RuntimeClass>(&RuntimeClasses)
};

struct RuntimeClasses;

impl Strategy for RuntimeClasses {
    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        match object.str_at(&["handler"]).unwrap_or_default() {
            "" => vec![field::required("handler", "")],
            handler => field::invalid_all("handler", handler, is_dns1123_label(handler)),
        }
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let handler = |object: &Object| object.rest.get("handler").unwrap_or(&Value::Null).clone();
        field::validate_immutable_field("handler", &handler(object), &handler(old)).into_iter().collect()
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![json!(object.str_at(&["handler"]).unwrap_or_default()), table::age(object, now)]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings(object)
    }
}

fn warnings(class: &Object) -> Vec<String> {
    let mut warnings = Vec::new();
    let selector = class.at(&["scheduling", "nodeSelector"]).and_then(Value::as_object);
    let why = selector.into_iter().flatten().filter_map(|(label, _)| deprecated_label(label));
    warnings.extend(why.map(|why| format!("scheduling.nodeSelector: {why}")));
    warnings
}
