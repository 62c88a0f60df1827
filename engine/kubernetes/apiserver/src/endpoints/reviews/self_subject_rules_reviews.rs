//! SelfSubjectRulesReviews: what the requesting user may do in a namespace.
//! Counterpart: `pkg/registry/authorization/selfsubjectrulesreview`.

use std::future::ready;

use futures::FutureExt;
use futures::future::BoxFuture;
use labkit_api::json::list;
use labkit_api::{Object, Status};
use serde_json::{Value, json};

use crate::endpoints::resource_request::ResourceRequest;

pub(super) fn answer(request: &ResourceRequest, mut review: Object) -> BoxFuture<'_, Result<Object, Status>> {
    let namespace = review.str_at(&["spec", "namespace"]).unwrap_or_default();
    if namespace.is_empty() {
        return ready(Err(Status::bad_request("no namespace on request"))).boxed();
    }
    let (rules, errors) = request.server.access_control.rules_of(&request.user, namespace);
    let (paths, resources): (Vec<Value>, Vec<Value>) =
        rules.into_iter().partition(|rule| !list(rule, "nonResourceURLs").is_empty());
    let mut status =
        json!({"resourceRules": resources, "nonResourceRules": paths, "incomplete": !errors.is_empty()});
    if !errors.is_empty() {
        status["evaluationError"] = json!(errors.join(", "));
    }
    review.set_at(&["status"], status);
    ready(Ok(review)).boxed()
}
