//! SubjectAccessReviews: whether a user may do something. Counterpart:
//! `pkg/registry/authorization/subjectaccessreview`.

use std::collections::BTreeMap;

use futures::FutureExt;
use futures::future::BoxFuture;
use labkit_api::json::{list, spec_of, text, texts};
use labkit_api::{Object, Status, StatusCause, UserInfo};
use labkit_kinds::validation::field::{self, FormattedValue};
use serde_json::{Value, json};

use crate::auth::authz::{Attributes, Decision, required_fields};
use crate::endpoints::resource_request::ResourceRequest;

pub(super) fn answer(request: &ResourceRequest, review: Object) -> BoxFuture<'_, Result<Object, Status>> {
    authorize_named_user(request, review).boxed()
}

/// Authorizes the request for the user in `spec.user`.
pub(crate) async fn authorize_named_user(
    request: &ResourceRequest,
    review: Object,
) -> Result<Object, Status> {
    let spec = spec_of(&review);
    let mut errors = validate(spec);
    let groups: Vec<&str> = texts(spec, "groups").collect();
    if text(spec, "user").is_empty() && groups.is_empty() {
        errors.push(field::required("spec.user", "at least one of user or group must be specified"));
    }
    let extra = spec.get("extra").and_then(Value::as_object).into_iter().flatten();
    let extra: BTreeMap<String, Vec<String>> = extra
        .map(|(key, values)| {
            let values = values.as_array().into_iter().flatten().filter_map(Value::as_str);
            (key.clone(), values.map(str::to_owned).collect())
        })
        .collect();
    let user =
        UserInfo { uid: text(spec, "uid").to_owned(), extra, ..UserInfo::new(text(spec, "user"), &groups) };
    authorize_review(request, review, errors, &user).await
}

/// Returns the review with the authorization decision for `user`.
pub(crate) async fn authorize_review(
    request: &ResourceRequest,
    mut review: Object,
    errors: Vec<StatusCause>,
    user: &UserInfo,
) -> Result<Object, Status> {
    if !errors.is_empty() {
        return Err(Status::invalid(&request.info.kind.gvk(), "", errors));
    }
    let attributes = attributes(spec_of(&review), user);
    let (mut status, reason) = match request.server.access_control.decide(&attributes).await {
        Decision::Allow(reason) => (json!({"allowed": true}), reason),
        Decision::NoOpinion(reason) => (json!({"allowed": false}), reason),
        Decision::Deny(reason) => (json!({"allowed": false, "denied": true}), reason),
        Decision::Error { message, is_denial } => {
            let mut status = json!({"allowed": false, "evaluationError": message});
            if is_denial {
                status["denied"] = json!(true);
            }
            (status, String::new())
        }
    };
    if !reason.is_empty() {
        status["reason"] = json!(reason);
    }
    review.set_at(&["status"], status);
    Ok(review)
}

/// Checks that exactly one of `resourceAttributes` and `nonResourceAttributes` is set.
pub(crate) fn validate(spec: &Value) -> Vec<StatusCause> {
    match (spec.get("resourceAttributes"), spec.get("nonResourceAttributes")) {
        (Some(_), Some(_)) => {
            let shown = FormattedValue::literal(spec["nonResourceAttributes"].to_string());
            let why = "cannot be specified in combination with resourceAttributes";
            vec![field::invalid("spec.nonResourceAttributes", shown, why)]
        }
        (None, None) => {
            let shown = FormattedValue::literal("null");
            let why = "exactly one of nonResourceAttributes or resourceAttributes must be specified";
            vec![field::invalid("spec.resourceAttributes", shown, why)]
        }
        _ => Vec::new(),
    }
}

fn attributes(spec: &Value, user: &UserInfo) -> Attributes {
    let path = spec.get("nonResourceAttributes");
    let of = path.or_else(|| spec.get("resourceAttributes")).unwrap_or(&Value::Null);
    let field = |name: &str| text(of, name).to_owned();
    Attributes {
        user: user.clone(),
        verb: field("verb"),
        group: field("group"),
        version: field("version"),
        resource: field("resource"),
        subresource: field("subresource"),
        namespace: field("namespace"),
        name: field("name"),
        field_requirements: field_requirements(of),
        path: path.map(|path| text(path, "path").to_owned()),
    }
}

/// Field requirements of the review's `fieldSelector` that name a single value.
fn field_requirements(of: &Value) -> Vec<(String, String)> {
    let Some(selector) = of.get("fieldSelector") else { return Vec::new() };
    let required = list(selector, "requirements").iter().filter_map(|one| match list(one, "values") {
        [value] if text(one, "operator") == "In" => {
            Some((text(one, "key").to_owned(), value.as_str()?.to_owned()))
        }
        _ => None,
    });
    required_fields(text(selector, "rawSelector")).into_iter().chain(required).collect()
}
