//! SubjectAccessReviews: whether a user may do something. Counterpart:
//! `pkg/registry/authorization/subjectaccessreview`.

use k8s_openapi::api::authorization::v1::SubjectAccessReview;

use crate::kind::{Kind, Source, Strategy};

pub static KIND: Kind =
    Kind { source: Source::Review, ..Kind::defaults_for::<SubjectAccessReview>(&SubjectAccessReviews) };

struct SubjectAccessReviews;

impl Strategy for SubjectAccessReviews {}
