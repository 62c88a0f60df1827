//! The API group `authentication.k8s.io`.

pub mod self_subject_reviews;
pub mod token_reviews;
