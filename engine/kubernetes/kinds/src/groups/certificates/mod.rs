//! The API group `certificates.k8s.io`.

pub mod certificate_signing_requests;
