//! TokenReviews: the user that a token belongs to. Counterpart: `pkg/registry/authentication/tokenreview`.

use futures::FutureExt;
use futures::future::BoxFuture;
use labkit_api::json::{spec_of, string_list};
use labkit_api::{Object, Status};
use serde_json::json;

use crate::auth::{authn, user_info};
use crate::endpoints::resource_request::ResourceRequest;

pub(super) fn answer(request: &ResourceRequest, mut review: Object) -> BoxFuture<'_, Result<Object, Status>> {
    async move {
        let token = review.str_at(&["spec", "token"]).unwrap_or_default().to_owned();
        if token.is_empty() {
            return Err(Status::bad_request("token is required for TokenReview in authentication"));
        }
        let spec = spec_of(&review);
        let audiences: Vec<String> = string_list(spec, "audiences");
        let status = match authn::authenticate_token(&request.server.access_control, &token, &audiences).await
        {
            Ok((user, audiences)) => {
                json!({"authenticated": true, "user": user_info::to_json(&user), "audiences": audiences})
            }
            Err(error) => json!({"user": {}, "error": error}),
        };
        review.set_at(&["status"], status);
        Ok(review)
    }
    .boxed()
}
