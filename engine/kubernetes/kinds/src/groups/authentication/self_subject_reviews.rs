//! SelfSubjectReviews: the user that a request is authenticated as.
//! Counterpart: `pkg/registry/authentication/selfsubjectreview`.

use k8s_openapi::api::authentication::v1::SelfSubjectReview;

use crate::kind::{Kind, Source, Strategy};

pub static KIND: Kind =
    Kind { source: Source::Review, ..Kind::defaults_for::<SelfSubjectReview>(&SelfSubjectReviews) };

struct SelfSubjectReviews;

impl Strategy for SelfSubjectReviews {}
