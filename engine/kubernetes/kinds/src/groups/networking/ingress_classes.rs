//! IngressClasses. Counterpart: `pkg/registry/networking/ingressclass`.

use jiff::Timestamp;
use k8s_openapi::api::networking::v1::{self, IngressClass};
use labkit_api::json::text;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use super::ingresses::validate_reference;
use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table::{self, or_none};
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object};
use crate::validation::metadata::check_domain_prefixed_path;
use labkit_api::validation::is_dns1123_label;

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
        validate_object(object, validate)
    }

    fn validate_full_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let controller = validate_change::<IngressClass>(object, old, |new, old| {
            at!(new.spec.controller).immutable(at!(old.spec.controller))
        });
        [controller, self.new_errors(object, old)].concat()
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

fn validate(class: Field<IngressClass>) {
    let spec = at!(class.spec);
    fields!(spec: v1::IngressClassSpec { controller, parameters });
    check_domain_prefixed_path(controller.at_most_bytes(250));
    fields!(parameters: v1::IngressClassParametersReference { scope, namespace; api_group, kind, name });
    parameters.cast().if_set(validate_reference);
    scope.one_of(&["Cluster", "Namespace"]);
    if scope.is("Namespace") {
        namespace
            .check(is_dns1123_label)
            .required_if(!namespace.is_set(), "`parameters.scope` is set to 'Namespace'");
    } else if scope.is("Cluster") {
        namespace.forbidden_if_set("`parameters.scope` is set to 'Cluster'");
    }
}
