//! IngressClasses. Counterpart: `pkg/registry/networking/ingressclass`.

use jiff::Timestamp;
use k8s_openapi::api::networking::v1::IngressClass;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::text;
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table::{self, or_none};
use crate::validation::field;

pub static KIND: Kind = Kind {
    columns: &[
        Column::text("Controller", "The controller that serves this class."),
        Column::text("Parameters", "The object that configures the controller."),
        AGE,
    ],
    ..Kind::defaults_for::<IngressClass>(&IngressClasses)
};

/// Annotation of the default class, for ingresses that name none.
const IS_DEFAULT_ANNOTATION: &str = "ingressclass.kubernetes.io/is-default-class";

struct IngressClasses;

/// Whether ingresses that name no class get this one.
pub fn is_default(class: &Object) -> bool {
    class.metadata.annotations.get(IS_DEFAULT_ANNOTATION).is_some_and(|value| value == "true")
}

impl Strategy for IngressClasses {
    fn set_defaults(&self, object: &mut Object) {
        crate::kind::set_missing_fields(object, &["spec", "parameters"], json!({"scope": "Cluster"}));
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        match object.str_at(&["spec", "controller"]).unwrap_or_default() {
            "" => vec![field::required("spec.controller", "")],
            name if name
                .split_once('/')
                .is_some_and(|(domain, path)| !domain.is_empty() && !path.is_empty()) =>
            {
                Vec::new()
            }
            name => {
                let detail = "must be a domain-prefixed path (such as \"acme.io/foo\")";
                vec![field::invalid("spec.controller", name, detail)]
            }
        }
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let controller = |object: &Object| object.at(&["spec", "controller"]).unwrap_or(&Value::Null).clone();
        field::validate_immutable_field("spec.controller", &controller(object), &controller(old))
            .into_iter()
            .collect()
    }

    fn name_cell(&self, object: &Object) -> String {
        let name = object.metadata.name.clone();
        if is_default(object) { name + " (default)" } else { name }
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let parameters = object.at(&["spec", "parameters"]).map(|reference| {
            let group = text(reference, "apiGroup");
            let kind = text(reference, "kind");
            let kind = if group.is_empty() { kind.to_owned() } else { format!("{kind}.{group}") };
            format!("{kind}/{}", text(reference, "name"))
        });
        vec![
            json!(object.str_at(&["spec", "controller"]).unwrap_or_default()),
            or_none(&parameters.unwrap_or_default()),
            table::age(object, now),
        ]
    }
}
