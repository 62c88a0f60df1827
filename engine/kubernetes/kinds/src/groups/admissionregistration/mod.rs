//! The API group `admissionregistration.k8s.io`.

pub mod mutating_admission_policies;
pub mod mutating_admission_policy_bindings;
pub mod mutating_webhook_configurations;
pub mod validating_admission_policies;
pub mod validating_admission_policy_bindings;
pub mod validating_webhook_configurations;
