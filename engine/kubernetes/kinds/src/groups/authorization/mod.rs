//! The API group `authorization.k8s.io`.

pub mod local_subject_access_reviews;
pub mod self_subject_access_reviews;
pub mod self_subject_rules_reviews;
pub mod subject_access_reviews;
