//! Kinds whose objects are never stored: a review is answered when it is created, and component statuses are computed
//! when they are read.

mod bindings;
mod component_statuses;
mod local_subject_access_reviews;
mod self_subject_access_reviews;
mod self_subject_reviews;
mod self_subject_rules_reviews;
mod subject_access_reviews;
mod token_reviews;

use futures::future::BoxFuture;
use labkit_api::{Object, Status};
use labkit_kinds::groups::{authentication, authorization, core};
use labkit_kinds::kind::Kind;

use super::resource_request::ResourceRequest;

/// Returns the posted object with its status filled in.
type ReviewHandler = for<'a> fn(&'a ResourceRequest, Object) -> BoxFuture<'a, Result<Object, Status>>;

static REVIEW_HANDLERS: &[(&Kind, ReviewHandler)] = &[
    (&core::bindings::KIND, bindings::answer),
    (&authorization::local_subject_access_reviews::KIND, local_subject_access_reviews::answer),
    (&authorization::self_subject_access_reviews::KIND, self_subject_access_reviews::answer),
    (&authentication::self_subject_reviews::KIND, self_subject_reviews::answer),
    (&authorization::self_subject_rules_reviews::KIND, self_subject_rules_reviews::answer),
    (&authorization::subject_access_reviews::KIND, subject_access_reviews::answer),
    (&authentication::token_reviews::KIND, token_reviews::answer),
];

/// Answers a review of a kind with [`Source::Review`](labkit_kinds::kind::Source).
pub(crate) async fn create_review(request: &ResourceRequest, review: Object) -> Result<Object, Status> {
    let handler = REVIEW_HANDLERS.iter().find(|(kind, _)| std::ptr::eq(*kind, request.info.kind));
    let (_, handler) = handler.expect("every kind of review has a handler");
    handler(request, review).await
}

/// Returns the objects of ComponentStatus, the only kind with [`Source::Computed`](labkit_kinds::kind::Source).
pub(crate) async fn computed(request: &ResourceRequest) -> Result<Vec<Object>, Status> {
    component_statuses::list(request).await
}
