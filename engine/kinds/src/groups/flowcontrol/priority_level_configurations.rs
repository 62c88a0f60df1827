//! PriorityLevelConfigurations. Counterpart: `pkg/registry/flowcontrol/prioritylevelconfiguration`.

use jiff::Timestamp;
use k8s_openapi::api::flowcontrol::v1::PriorityLevelConfiguration;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::flow_control::defaults;
use crate::json::spec_of;
use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::table::{self, number_or};
use crate::validation::field;

pub static KIND: Kind = Kind {
    columns: &[
        Column::text("Type", "Whether the requests are limited or exempt."),
        Column::text("NominalConcurrencyShares", "The share of the server's concurrency limit."),
        Column::text("Queues", "The number of queues."),
        Column::text("HandSize", "The number of queues that a flow can use."),
        Column::text("QueueLengthLimit", "The maximum number of requests in a queue."),
        AGE,
    ],
    subresources: &[Subresource::Status],
    ..Kind::defaults_for::<PriorityLevelConfiguration>(&PriorityLevelConfigurations)
};

const QUEUES_MAX: i64 = 10_000_000;
/// The bits of a flow's hash that upstream has for selecting its queues.
const HASH_BITS: f64 = 60.0;

struct PriorityLevelConfigurations;

impl Strategy for PriorityLevelConfigurations {
    fn set_defaults(&self, object: &mut Object) {
        kind::set_missing_fields(
            object,
            &["spec", "limited"],
            json!({"nominalConcurrencyShares": 30, "lendablePercent": 0}),
        );
        kind::set_missing_fields(
            object,
            &["spec", "exempt"],
            json!({"nominalConcurrencyShares": 0, "lendablePercent": 0}),
        );
        let queuing = json!({"queues": 64, "handSize": 8, "queueLengthLimit": 50});
        kind::set_missing_numbers(object, &["spec", "limited", "limitResponse", "queuing"], queuing);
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
        if (name == defaults::EXEMPT) != (spec["type"] == "Exempt") {
            let why = "must be 'Exempt' if and only if `name` is 'exempt'";
            errors.push(field::invalid("spec.type", spec["type"].as_str().unwrap_or_default(), why));
        }
        let has = |field: &str| object.at(&["spec", field]).is_some();
        match object.str_at(&["spec", "type"]).unwrap_or_default() {
            "Limited" => {
                if !has("limited") {
                    errors.push(field::required("spec.limited", "must not be empty when type is Limited"));
                }
                if has("exempt") {
                    errors.push(field::forbidden("spec.exempt", "must be nil if the type is Limited"));
                }
                if has("limited") {
                    validate_response(&spec["limited"]["limitResponse"], &mut errors);
                }
            }
            "Exempt" if has("limited") => {
                errors.push(field::forbidden("spec.limited", "must be nil if the type is not Limited"));
            }
            "Exempt" => {}
            other => errors.push(field::not_supported("spec.type", other, &["Exempt", "Limited"])),
        }
        for part in ["limited", "exempt"] {
            validate_shares(&spec[part], part, &mut errors);
        }
        if defaults::changes_mandatory(defaults::levels, name, spec) {
            let except = if name == defaults::EXEMPT { " except the 'spec.exempt' field" } else { "" };
            errors.push(field::invalid(
                "spec",
                spec,
                &format!("spec of '{name}'{except} must equal the fixed value"),
            ));
        }
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let kind = object.str_at(&["spec", "type"]).unwrap_or_default();
        let part = if kind == "Exempt" { "exempt" } else { "limited" };
        let queuing = |name: &str| {
            json!(number_or(object.at(&["spec", "limited", "limitResponse", "queuing", name]), "<none>"))
        };
        vec![
            json!(kind),
            json!(number_or(object.at(&["spec", part, "nominalConcurrencyShares"]), "<none>")),
            queuing("queues"),
            queuing("handSize"),
            queuing("queueLengthLimit"),
            table::age(object, now),
        ]
    }
}

fn validate_shares(settings: &Value, part: &str, errors: &mut Vec<StatusCause>) {
    for (name, max, why) in [
        ("nominalConcurrencyShares", i64::MAX, "must be a non-negative integer"),
        ("lendablePercent", 100, "must be between 0 and 100, inclusive"),
        ("borrowingLimitPercent", i64::MAX, "if specified, must be a non-negative integer"),
    ] {
        let invalid = settings[name].as_i64().filter(|value| !(0..=max).contains(value));
        errors.extend(invalid.map(|value| field::invalid(format!("spec.{part}.{name}"), value, why)));
    }
}

/// Upstream's messages name the type `Limited` where they mean `Queue`.
fn validate_response(response: &Value, errors: &mut Vec<StatusCause>) {
    let (path, queuing) = ("spec.limited.limitResponse.queuing", &response["queuing"]);
    match (response["type"].as_str().unwrap_or_default(), queuing.is_null()) {
        ("Reject", true) => {}
        ("Reject", false) => {
            errors.push(field::forbidden(path, "must be nil if limited.limitResponse.type is not Limited"));
        }
        ("Queue", true) => {
            errors.push(field::required(path, "must not be empty if limited.limitResponse.type is Limited"));
        }
        ("Queue", false) => {
            let number = |name: &str| queuing[name].as_i64().unwrap_or_default();
            let (queues, hand) = (number("queues"), number("handSize"));
            for name in ["queueLengthLimit", "queues", "handSize"] {
                let why = match name {
                    _ if number(name) <= 0 => "must be positive".to_owned(),
                    "queues" if queues > QUEUES_MAX => format!("must not be greater than {QUEUES_MAX}"),
                    "handSize" if hand > queues => format!("should not be greater than queues ({queues})"),
                    "handSize" if (queues as f64).log2() * hand as f64 > HASH_BITS => format!(
                        "required entropy bits of deckSize {queues} and handSize {hand} should not be greater than \
                         {HASH_BITS}"
                    ),
                    _ => continue,
                };
                errors.push(field::invalid(format!("{path}.{name}"), number(name), &why));
            }
        }
        (other, _) => {
            errors.push(field::not_supported("spec.limited.limitResponse.type", other, &["Queue", "Reject"]));
        }
    }
}
