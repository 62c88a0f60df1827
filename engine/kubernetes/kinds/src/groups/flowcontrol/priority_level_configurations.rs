//! PriorityLevelConfigurations. Counterpart: `pkg/registry/flowcontrol/prioritylevelconfiguration`.

use jiff::Timestamp;
use k8s_openapi::api::flowcontrol::v1::{self, PriorityLevelConfiguration};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::flow_control::defaults;
use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::table::{self, number_or};
use crate::validation::cursor::{Field, at, fields, validate_object};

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
        validate_object(object, |level| validate(level, &object.metadata.name))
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

fn validate(level: Field<PriorityLevelConfiguration>, name: &str) {
    let (spec, is_exempt) = (at!(level.spec), name == defaults::EXEMPT);
    fields!(spec: v1::PriorityLevelConfigurationSpec { type_, exempt, limited });
    type_.invalid_if(is_exempt != type_.is("Exempt"), "must be 'Exempt' if and only if `name` is 'exempt'");
    match type_.text() {
        "Exempt" => {
            limited.forbidden_if_set("must be nil if the type is not Limited");
            fields!(exempt: v1::ExemptPriorityLevelConfiguration {
                nominal_concurrency_shares, lendable_percent
            });
            shares(nominal_concurrency_shares, lendable_percent);
        }
        "Limited" => {
            exempt.forbidden_if_set("must be nil if the type is Limited");
            limited.required_if(!limited.is_set(), "must not be empty when type is Limited");
            fields!(limited: v1::LimitedPriorityLevelConfiguration {
                nominal_concurrency_shares, lendable_percent, borrowing_limit_percent, limit_response
            });
            shares(nominal_concurrency_shares, lendable_percent);
            borrowing_limit_percent.within(0.., "if specified, must be a non-negative integer");
            limited.if_set(|_| response(limit_response));
        }
        _ => type_.unsupported(&["Exempt", "Limited"]),
    }
    if defaults::changes_mandatory(defaults::levels, name, spec.value) {
        let except = if is_exempt { " except the 'spec.exempt' field" } else { "" };
        spec.invalid(&format!("spec of '{name}'{except} must equal the fixed value"));
    }
}

fn shares(nominal: Field<i32>, lendable_percent: Field<i32>) {
    nominal.within(0.., "must be a non-negative integer");
    lendable_percent.between(0, 100);
}

/// Upstream's messages name the type `Limited` where they mean `Queue`.
fn response(response: Field<v1::LimitResponse>) {
    fields!(response: v1::LimitResponse { type_, queuing });
    match type_.text() {
        "Reject" => queuing.forbidden_if_set("must be nil if limited.limitResponse.type is not Limited"),
        "Queue" if !queuing.is_set() => {
            queuing.required("must not be empty if limited.limitResponse.type is Limited")
        }
        "Queue" => {
            fields!(queuing: v1::QueuingConfiguration { queue_length_limit, queues, hand_size });
            queue_length_limit.within(1.., "must be positive");
            queues.within(1.., "must be positive");
            queues.within(..=QUEUES_MAX, &format!("must not be greater than {QUEUES_MAX}"));
            let [deck, hand] = [queues, hand_size].map(|field| field.number().unwrap_or_default());
            if hand <= 0 {
                hand_size.invalid("must be positive");
            } else if hand > deck {
                hand_size.invalid(&format!("should not be greater than queues ({deck})"));
            } else if (deck as f64).log2() * hand as f64 > HASH_BITS {
                hand_size.invalid(&format!(
                    "required entropy bits of deckSize {deck} and handSize {hand} should not be greater than \
                     {HASH_BITS}"
                ));
            }
        }
        _ => type_.unsupported(&["Queue", "Reject"]),
    }
}
