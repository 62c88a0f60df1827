//! PodDisruptionBudgets. Counterpart: `pkg/registry/policy/poddisruptionbudget`.

use jiff::Timestamp;
use k8s_openapi::api::policy::v1::{self, PodDisruptionBudget};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy, Subresource};
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_object};
use crate::validation::selectors::label_selector;
use crate::validation::workload;

pub static KIND: Kind = Kind {
    short_names: &["pdb"],
    columns: &[
        Column::text("Min Available", "The number of pods that must stay available."),
        Column::text("Max Unavailable", "The number of pods that may be unavailable."),
        Column::number("Allowed Disruptions", "The number of evictions that are currently allowed."),
        AGE,
    ],
    subresources: &[Subresource::Status],
    is_eager: true,
    allows_unconditional_update: false,
    ..Kind::defaults_for::<PodDisruptionBudget>(&PodDisruptionBudgets)
};

struct PodDisruptionBudgets;

impl Strategy for PodDisruptionBudgets {
    fn new_status(&self) -> Option<Value> {
        Some(json!({"currentHealthy": 0, "desiredHealthy": 0, "disruptionsAllowed": 0, "expectedPods": 0}))
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate_name(&self, name: &str) -> Vec<String> {
        labkit_api::validation::is_path_segment_name(name)
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        vec![
            json!(table::number_or(object.at(&["spec", "minAvailable"]), "N/A")),
            json!(table::number_or(object.at(&["spec", "maxUnavailable"]), "N/A")),
            json!(object.i64_at(&["status", "disruptionsAllowed"]).unwrap_or_default()),
            table::age(object, now),
        ]
    }
}

fn validate(budget: Field<PodDisruptionBudget>) {
    let spec = at!(budget.spec);
    fields!(spec: v1::PodDisruptionBudgetSpec {
        min_available, max_unavailable, selector, unhealthy_pod_eviction_policy
    });
    let has_both = min_available.is_set() && max_unavailable.is_set();
    spec.invalid_if(has_both, "minAvailable and maxUnavailable cannot be both set");
    for amount in [min_available, max_unavailable] {
        workload::count_or_percent(amount);
        workload::at_most_all(amount);
    }
    label_selector(selector);
    unhealthy_pod_eviction_policy.one_of(&["AlwaysAllow", "IfHealthyBudget"]);
}
