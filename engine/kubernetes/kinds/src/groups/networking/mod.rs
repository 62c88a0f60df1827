//! The API group `networking.k8s.io`.

pub mod ingress_classes;
pub mod ingresses;
pub mod ip_addresses;
pub(crate) mod network_policies;
pub mod service_cidrs;
