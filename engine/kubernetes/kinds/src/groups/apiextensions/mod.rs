//! The API group `apiextensions.k8s.io`.

pub mod custom_resource_definitions;
