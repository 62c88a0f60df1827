//! The core API group, at `/api/v1`.

pub mod bindings;
pub mod component_statuses;
pub mod config_maps;
pub mod endpoints;
pub mod events;
pub mod limit_ranges;
pub mod namespaces;
pub mod nodes;
pub mod persistent_volume_claims;
pub mod persistent_volumes;
pub(crate) mod pod_templates;
pub mod pods;
pub(crate) mod replication_controllers;
pub mod resource_quotas;
pub mod secrets;
pub mod service_accounts;
pub mod services;
