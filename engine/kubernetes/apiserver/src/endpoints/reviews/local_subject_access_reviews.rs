//! LocalSubjectAccessReviews: whether a user may do something in a namespace.
//! Counterpart: `pkg/registry/authorization/localsubjectaccessreview`.

use std::future::ready;

use futures::FutureExt;
use futures::future::BoxFuture;
use labkit_api::{Object, Status};
use labkit_kinds::validation::field;

use super::subject_access_reviews::authorize_named_user;
use crate::endpoints::resource_request::ResourceRequest;

pub(super) fn answer(request: &ResourceRequest, review: Object) -> BoxFuture<'_, Result<Object, Status>> {
    let asked = review.str_at(&["spec", "resourceAttributes", "namespace"]).unwrap_or_default();
    let verdict = if review.at(&["spec", "nonResourceAttributes"]).is_some() {
        let why = "disallowed on this kind of request";
        let shown = field::FormattedValue::literal("null");
        let cause = field::invalid("spec.nonResourceAttributes", shown, why);
        Err(Status::invalid(&request.info.kind.gvk(), "", vec![cause]))
    } else if asked != request.info.namespace {
        let cause =
            field::invalid("spec.resourceAttributes.namespace", asked, "must match metadata.namespace");
        Err(Status::invalid(&request.info.kind.gvk(), "", vec![cause]))
    } else {
        return authorize_named_user(request, review).boxed();
    };
    ready(verdict).boxed()
}
