//! The API group `scheduling.k8s.io`.

pub mod priority_classes;
