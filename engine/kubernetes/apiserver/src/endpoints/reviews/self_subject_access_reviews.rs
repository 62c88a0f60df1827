//! SelfSubjectAccessReviews: whether the requesting user may do something.
//! Counterpart: `pkg/registry/authorization/selfsubjectaccessreview`.

use futures::FutureExt;
use futures::future::BoxFuture;
use labkit_api::json::spec_of;
use labkit_api::{Object, Status};

use super::subject_access_reviews::{authorize_review, validate};
use crate::endpoints::resource_request::ResourceRequest;

pub(super) fn answer(request: &ResourceRequest, review: Object) -> BoxFuture<'_, Result<Object, Status>> {
    let errors = validate(spec_of(&review));
    async move { authorize_review(request, review, errors, &request.user).await }.boxed()
}
