//! SelfSubjectAccessReviews: whether the requesting user may do something.
//! Counterpart: `pkg/registry/authorization/selfsubjectaccessreview`.

use k8s_openapi::api::authorization::v1::SelfSubjectAccessReview;

use crate::kind::{Kind, Source, Strategy};

pub static KIND: Kind = Kind {
    source: Source::Review,
    ..Kind::defaults_for::<SelfSubjectAccessReview>(&SelfSubjectAccessReviews)
};

struct SelfSubjectAccessReviews;

impl Strategy for SelfSubjectAccessReviews {}
