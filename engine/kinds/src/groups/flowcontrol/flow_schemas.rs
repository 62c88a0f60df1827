//! FlowSchemas. Counterpart: `pkg/registry/flowcontrol/flowschema`, `pkg/apis/flowcontrol/validation`.

use jiff::Timestamp;
use k8s_openapi::api::flowcontrol::v1::FlowSchema;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::flow_control::defaults;
use crate::json::{items_of, list, spec_of};
use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::table::{self, or_none};
use crate::validation::webhooks::supported;
use crate::validation::{field, flow_schema_rules};

pub static KIND: Kind = Kind {
    columns: &[
        Column::text("PriorityLevel", "The priority level of the matching requests."),
        Column::number(
            "MatchingPrecedence",
            "If several flow schemas match a request, the one with the lowest number applies.",
        ),
        Column::text("DistinguisherMethod", "How requests are divided into flows."),
        AGE,
        Column::text("MissingPL", "Whether the priority level does not exist."),
    ],
    subresources: &[Subresource::Status],
    ..Kind::defaults_for::<FlowSchema>(&FlowSchemas)
};

const PRECEDENCE_MAX: i64 = 10_000;

struct FlowSchemas;

impl Strategy for FlowSchemas {
    fn set_defaults(&self, object: &mut Object) {
        kind::set_missing_numbers(object, &["spec"], json!({"matchingPrecedence": 1000}));
    }

    fn new_status(&self) -> Option<Value> {
        Some(json!({}))
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let mut errors = Vec::new();
        let (name, spec) = (&object.metadata.name, spec_of(object));
        let precedence = object.i64_at(&["spec", "matchingPrecedence"]).unwrap_or_default();
        if precedence <= 0 {
            errors.push(field::invalid("spec.matchingPrecedence", precedence, "must be a positive value"));
        } else if precedence > PRECEDENCE_MAX {
            let why = format!("must not be greater than {PRECEDENCE_MAX}");
            errors.push(field::invalid("spec.matchingPrecedence", precedence, &why));
        } else if precedence == 1 && name != defaults::EXEMPT {
            let why = "only the schema named 'exempt' may have matchingPrecedence 1";
            errors.push(field::invalid("spec.matchingPrecedence", precedence, why));
        }
        if object.str_at(&["spec", "priorityLevelConfiguration", "name"]).unwrap_or_default().is_empty() {
            let why = "must reference a priority level";
            errors.push(field::required("spec.priorityLevelConfiguration.name", why));
        }
        let method = object.str_at(&["spec", "distinguisherMethod", "type"]).unwrap_or_default();
        errors.extend(supported("spec.distinguisherMethod".to_owned(), method, &["ByNamespace", "ByUser"]));
        for (index, rule) in list(spec, "rules").iter().enumerate() {
            flow_schema_rules::validate(rule, &format!("spec.rules[{index}]"), &mut errors);
        }
        if defaults::changes_mandatory(defaults::schemas, name, spec) {
            errors.push(field::invalid(
                "spec",
                spec,
                &format!("spec of '{name}' must equal the fixed value"),
            ));
        }
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let conditions = items_of(object.at(&["status", "conditions"])).to_vec();
        let dangling = conditions.iter().find(|condition| condition["type"] == "Dangling");
        let missing = dangling.and_then(|condition| condition["status"].as_str()).unwrap_or("?");
        vec![
            json!(object.str_at(&["spec", "priorityLevelConfiguration", "name"]).unwrap_or_default()),
            json!(object.i64_at(&["spec", "matchingPrecedence"]).unwrap_or_default()),
            or_none(object.str_at(&["spec", "distinguisherMethod", "type"]).unwrap_or_default()),
            table::age(object, now),
            json!(missing),
        ]
    }
}
