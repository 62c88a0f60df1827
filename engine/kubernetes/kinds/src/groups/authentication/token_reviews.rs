//! TokenReviews: the user that a token belongs to. Counterpart: `pkg/registry/authentication/tokenreview`.

use k8s_openapi::api::authentication::v1::TokenReview;

use crate::kind::{Kind, Source, Strategy};

pub static KIND: Kind = Kind { source: Source::Review, ..Kind::defaults_for::<TokenReview>(&TokenReviews) };

struct TokenReviews;

impl Strategy for TokenReviews {}
