//! LocalSubjectAccessReviews: whether a user may do something in a namespace.
//! Counterpart: `pkg/registry/authorization/localsubjectaccessreview`.

use k8s_openapi::api::authorization::v1::LocalSubjectAccessReview;

use crate::kind::{Kind, Source, Strategy};

pub static KIND: Kind = Kind {
    source: Source::Review,
    ..Kind::defaults_for::<LocalSubjectAccessReview>(&LocalSubjectAccessReviews)
};

struct LocalSubjectAccessReviews;

impl Strategy for LocalSubjectAccessReviews {}
