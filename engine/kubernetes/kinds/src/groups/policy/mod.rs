//! The API group `policy`.

pub mod pod_disruption_budgets;
