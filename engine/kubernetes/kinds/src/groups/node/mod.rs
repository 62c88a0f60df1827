//! The API group `node.k8s.io`.

pub mod runtime_classes;
