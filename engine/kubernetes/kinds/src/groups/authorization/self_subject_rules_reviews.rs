//! SelfSubjectRulesReviews: what the requesting user may do in a namespace.
//! Counterpart: `pkg/registry/authorization/selfsubjectrulesreview`.

use k8s_openapi::api::authorization::v1::SelfSubjectRulesReview;

use crate::kind::{Kind, Source, Strategy};

pub static KIND: Kind =
    Kind { source: Source::Review, ..Kind::defaults_for::<SelfSubjectRulesReview>(&SelfSubjectRulesReviews) };

struct SelfSubjectRulesReviews;

impl Strategy for SelfSubjectRulesReviews {}
