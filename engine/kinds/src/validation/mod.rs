//! Validation and defaults that several kinds share, or that are too long for the file of their kind.
//!
//! - `field`: errors with upstream's messages. `metadata`, `selectors`, `ip`: values that any kind may have.
//! - `workload`: selector, template and replicas.
//! - `webhooks`, `client_config`, `admission_policies`, `admission_expressions`: the configuration of admission.
//! - `flow_schema_rules`, `job_policies`, `quota`, `service_type`: parts of a single kind.

pub mod admission_expressions;
pub(crate) mod admission_policies;
pub mod client_config;
pub mod field;
pub(crate) mod flow_schema_rules;
pub(crate) mod ip;
pub(crate) mod job_policies;
pub mod metadata;
pub(crate) mod quota;
pub(crate) mod selectors;
pub mod service_type;
pub(crate) mod webhooks;
pub mod workload;
