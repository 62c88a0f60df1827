//! SelfSubjectReviews: the user that a request is authenticated as.
//! Counterpart: `pkg/registry/authentication/selfsubjectreview`.

use std::future::ready;

use futures::FutureExt;
use futures::future::BoxFuture;
use labkit_api::{Object, Status, Time};
use serde_json::json;

use crate::endpoints::resource_request::ResourceRequest;

pub(super) fn answer(request: &ResourceRequest, mut review: Object) -> BoxFuture<'_, Result<Object, Status>> {
    review.metadata.creation_timestamp = Some(Time(request.registry().world.clock().now()));
    review.set_at(&["status"], json!({"userInfo": crate::auth::user_info::to_json(&request.user)}));
    ready(Ok(review)).boxed()
}
