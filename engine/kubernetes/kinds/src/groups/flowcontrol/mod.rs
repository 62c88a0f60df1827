//! The API group `flowcontrol.apiserver.k8s.io`.

pub mod flow_schemas;
pub mod priority_level_configurations;
