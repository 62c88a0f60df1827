//! FlowSchemas. Counterpart: `pkg/registry/flowcontrol/flowschema`, `pkg/apis/flowcontrol/validation`.

use jiff::Timestamp;
use k8s_openapi::api::flowcontrol::v1::{self, FlowSchema};
use labkit_api::json::items_of;
use labkit_api::validation::is_dns1123_subdomain;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::flow_control::defaults;
use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::table::{self, or_none};
use crate::validation::cursor::{Field, at, fields, validate_object};
use crate::validation::flow_schema_rules;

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
        validate_object(object, |schema| validate(schema, &object.metadata.name))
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

fn validate(schema: Field<FlowSchema>, own_name: &str) {
    let spec = at!(schema.spec);
    fields!(spec: v1::FlowSchemaSpec {
        matching_precedence, distinguisher_method, priority_level_configuration, rules
    });
    matching_precedence.or_zero().within(1.., "must be a positive value");
    matching_precedence.within(..=10_000, "must not be greater than 10000");
    matching_precedence.invalid_if(
        matching_precedence.number() == Some(1) && own_name != defaults::EXEMPT,
        "only the schema named 'exempt' may have matchingPrecedence 1",
    );
    fields!(distinguisher_method: v1::FlowDistinguisherMethod { type_ });
    let methods = ["ByNamespace", "ByUser"];
    if distinguisher_method.is_set() && !methods.contains(&type_.text()) {
        distinguisher_method.reported_at(&type_).unsupported(&methods);
    }
    fields!(priority_level_configuration: v1::PriorityLevelConfigurationReference { name });
    name.require_with("must reference a priority level").check(is_dns1123_subdomain);
    rules.each(flow_schema_rules::validate);
    spec.invalid_if(
        defaults::changes_mandatory(defaults::schemas, own_name, spec.value),
        &format!("spec of '{own_name}' must equal the fixed value"),
    );
}
