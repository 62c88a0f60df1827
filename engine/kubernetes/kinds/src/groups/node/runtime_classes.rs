//! RuntimeClasses. Counterpart: `pkg/registry/node/runtimeclass`.

use jiff::Timestamp;
use k8s_openapi::api::node::v1::{self, RuntimeClass};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::pod_spec::placement;
use crate::pod_spec::warnings::deprecated_label;
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object};
use crate::validation::metadata::check_labels;
use crate::validation::resources;
use labkit_api::validation::is_dns1123_label;
use std::collections::BTreeSet;

pub static KIND: Kind = Kind {
    columns: &[Column::text("Handler", "The name of the handler in the container runtime."), AGE],
    allows_unconditional_update: false,
    allows_create_on_update: true,
    ..Kind::defaults_for::<RuntimeClass>(&RuntimeClasses)
};

struct RuntimeClasses;

impl Strategy for RuntimeClasses {
    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<RuntimeClass>(object, old, |new, old| at!(new.handler).immutable(at!(old.handler)))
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

fn validate(class: Field<RuntimeClass>) {
    fields!(class: RuntimeClass { handler, overhead, scheduling; metadata });
    handler.require().check(is_dns1123_label);
    fields!(overhead: v1::Overhead { pod_fixed });
    resources::overhead(pod_fixed, &overhead);
    fields!(scheduling: v1::Scheduling { node_selector, tolerations });
    check_labels(node_selector);
    tolerations.each(placement::toleration);
    let mut seen = BTreeSet::new();
    for own in tolerations.items() {
        own.duplicate_if(
            !seen.insert([at!(own.key), at!(own.operator), at!(own.value), at!(own.effect)].map(Field::text)),
        );
    }
}
