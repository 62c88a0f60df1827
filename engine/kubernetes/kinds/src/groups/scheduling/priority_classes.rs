//! PriorityClasses. Counterpart: `pkg/registry/scheduling/priorityclass`.

use jiff::Timestamp;
use k8s_openapi::api::scheduling::v1::PriorityClass;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::pod_spec::validate::PREEMPTION_POLICIES;
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object};

pub static KIND: Kind = Kind {
    short_names: &["pc"],
    columns: &[
        Column::number("Value", "The priority of pods of this class."),
        Column {
            format: "boolean",
            ..Column::text("Global-Default", "Whether pods without a priority class get this one.")
        },
        AGE,
        Column::text("PreemptionPolicy", "Whether pods of this class preempt other pods."),
    ],
    ..Kind::defaults_for::<PriorityClass>(&PriorityClasses)
};

/// Upstream's `scheduling.HighestUserDefinablePriority`.
const VALUE_MAX: i64 = 1_000_000_000;
const SYSTEM_PREFIX: &str = "system-";

/// Name, value and description of the classes that every cluster has.
const SYSTEM_CLASSES: [(&str, i64, &str); 2] = [
    ("system-node-critical", 2_000_001_000, "For system pods that their node cannot do without."),
    ("system-cluster-critical", 2_000_000_000, "For system pods that the cluster needs, on whichever node."),
];

/// Returns the value of a system class.
pub fn system_value(name: &str) -> Option<i64> {
    SYSTEM_CLASSES.iter().find(|class| class.0 == name).map(|class| class.1)
}

pub fn system_classes() -> [Value; 2] {
    SYSTEM_CLASSES
        .map(|(name, value, description)| json!({"metadata": {"name": name}, "value": value, "description": description}))
}

/// Returns why an object with the reserved prefix is no system class.
fn system_class_error(object: &Object) -> Option<String> {
    let name = &object.metadata.name;
    match system_value(name) {
        None => Some(format!("{name} is not a known system priority class")),
        Some(value) if object.i64_at(&["value"]) != Some(value) => {
            Some(format!("value of {name} PriorityClass must be {value}"))
        }
        Some(_) if object.at(&["globalDefault"]) == Some(&json!(true)) => {
            Some(format!("globalDefault of {name} PriorityClass must be false"))
        }
        Some(_) => None,
    }
}

struct PriorityClasses;

impl Strategy for PriorityClasses {
    fn set_defaults(&self, object: &mut Object) {
        object.rest.entry("preemptionPolicy").or_insert(json!("PreemptLowerPriority"));
        object.rest.entry("value").or_insert(json!(0));
    }

    fn prepare_for_create(&self, object: &mut Object) {
        object.metadata.generation = 1;
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, |class: Field<PriorityClass>| {
            fields!(class: PriorityClass { metadata, value, preemption_policy; description, global_default });
            if !object.metadata.name.starts_with(SYSTEM_PREFIX) {
                let detail = format!("maximum allowed value of a user defined priority is {VALUE_MAX}");
                value.forbidden_if(value.number() > Some(VALUE_MAX), &detail);
            } else if let Some(why) = system_class_error(object) {
                let detail = "priority class names with 'system-' prefix are reserved for system use only";
                at!(metadata.name).forbidden(&format!("{detail}. error: {why}"));
            }
            preemption_policy.require().one_of(PREEMPTION_POLICIES);
        })
    }

    fn validate_full_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<PriorityClass>(object, old, |new, old| {
            at!(new.value).forbidden_if(
                at!(new.value).value != at!(old.value).value,
                "may not be changed in an update.",
            );
            at!(new.preemption_policy).immutable(at!(old.preemption_policy));
        })
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![
            json!(object.i64_at(&["value"]).unwrap_or_default()),
            json!(object.at(&["globalDefault"]) == Some(&json!(true))),
            table::age(object, now),
            json!(object.str_at(&["preemptionPolicy"]).unwrap_or_default()),
        ]
    }
}
