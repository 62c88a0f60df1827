//! The API group `discovery.k8s.io`.

pub mod endpoint_slices;
