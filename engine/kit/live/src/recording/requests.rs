//! Converts API requests to steps.

use http::Method;
use labkit_cluster::client::HttpRequest;
use labkit_notation::identity::Identity;
use labkit_reports::clients::KUBECTL;
use labkit_reports::report::StepOutcome;
use labkit_reports::request_info::{RequestInfo, is_dry_run, parse_body};
use labkit_steps::{Request, RequestMethod, RequestPatch, Step};
use serde_json::Value;

/// The student's default user, and the group that permits everything to it.
const ADMIN: &str = "kubernetes-admin";
const ADMIN_GROUP: &str = "system:masters";

/// Status code of a request that opens a stream.
const SWITCHING_PROTOCOLS: u16 = 101;

/// Review resources. They are requested with POST but change no objects.
const REVIEWS: [&str; 5] = [
    "localsubjectaccessreviews",
    "selfsubjectaccessreviews",
    "selfsubjectreviews",
    "selfsubjectrulesreviews",
    "subjectaccessreviews",
];

/// Describes an action that cannot be expressed as a step.
#[derive(Debug, PartialEq)]
pub(super) struct Unsupported(pub String);

/// Whether the trace has no response to this request if it succeeds.
pub(super) fn has_no_response(sent: &HttpRequest) -> bool {
    let subresource = RequestInfo::of(sent.method.as_str(), &sent.target).subresource;
    sent.method == Method::GET && !matches!(subresource, Some("attach" | "exec" | "portforward"))
}

/// Whether a status code says that the request was not executed.
pub(super) fn is_refusal(code: u16) -> bool {
    code >= http::StatusCode::MULTIPLE_CHOICES.as_u16()
}

/// Whether the request changes an object if it is accepted.
pub(super) fn is_change(sent: &HttpRequest) -> bool {
    let info = RequestInfo::of(sent.method.as_str(), &sent.target);
    !sent.method.is_safe()
        && !is_dry_run(sent)
        && info.subresource != Some("token")
        && !REVIEWS.contains(&info.plural)
}

/// Converts a request to a step if it changed an object, or if it `is_needed` for a check.
pub(super) fn step_of(sent: &HttpRequest, code: u16, is_needed: bool) -> Result<Option<Step>, Unsupported> {
    let Some(full_request) = &sent.full_request else { return Ok(None) };
    let info = RequestInfo::of(sent.method.as_str(), &sent.target);
    match (code, info.subresource) {
        // The session is recorded with its input.
        (SWITCHING_PROTOCOLS, Some("attach" | "exec")) => return Ok(None),
        (SWITCHING_PROTOCOLS, Some("portforward")) if !is_needed => {
            return Err(Unsupported(format!("kubectl port-forward {}", info.name)));
        }
        _ => {}
    }
    if !(is_needed || (is_change(sent) && (200..300).contains(&code))) {
        return Ok(None);
    }
    let unsupported = || Unsupported(format!("{} {}", sent.method, info.path));
    let method = RequestMethod::of(&sent.method).ok_or_else(unsupported)?;
    let patch_type = match method {
        RequestMethod::Patch => Some(RequestPatch::of(&full_request.content_type).ok_or_else(unsupported)?),
        _ => None,
    };
    let mut body = if full_request.body.is_empty() {
        None
    } else {
        Some(parse_body(&full_request.body).ok_or_else(unsupported)?)
    };
    // The API server maintains this field itself.
    if let Some(Value::Object(metadata)) = body.as_mut().and_then(|body| body.get_mut("metadata")) {
        metadata.shift_remove("managedFields");
    }
    let is_printable = |agent: &String| agent.bytes().all(|byte| matches!(byte, b' '..=b'~'));
    let user_agent =
        Some(sent.user_agent.to_string()).filter(|agent| agent != KUBECTL && is_printable(agent));
    let mut request = Request { method, path: sent.target.to_string(), patch_type, body, user_agent };
    request.replace_versions(code);
    let has_outcome = is_refusal(code) || (code != SWITCHING_PROTOCOLS && !has_no_response(sent));
    let outcome = has_outcome.then(|| StepOutcome::of_success(!is_refusal(code)));
    Ok(Some(Step { request: Some(request), identity: identity(sent), outcome, ..Step::default() }))
}

/// Converts a change whose outcome is not known yet.
pub(super) fn step_without_response(sent: &HttpRequest) -> Result<Option<Step>, Unsupported> {
    let step = step_of(sent, http::StatusCode::OK.as_u16(), false)?;
    Ok(step.map(|step| Step { outcome: None, ..step }))
}

/// The user that the server saw, however the client authenticated, unless it is the lab's administrator. If the server
/// rejected the credentials or the impersonation, the request is repeated without either.
pub(super) fn identity(sent: &HttpRequest) -> Option<Identity> {
    match sent.acting_user() {
        Some(user) if user.name == ADMIN && user.groups.iter().any(|group| group == ADMIN_GROUP) => None,
        Some(user) => {
            let mut identity = Identity::of(user);
            identity.0.impersonated_by =
                Some(sent.user_name().to_owned()).filter(|name| !name.is_empty() && *name != user.name);
            Some(identity)
        }
        None => Some(Identity::anonymous()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn recorded(method: &str, target: &str, body: &'static str) -> Result<Option<Request>, Unsupported> {
        let request = http::Request::builder().method(method).uri(target).body(body.into()).unwrap();
        let sent = HttpRequest::of(&request, ADMIN).with_full_request(&request);
        step_of(&sent, 200, false).map(|step| step?.request)
    }

    #[test]
    fn bodies_are_parsed_and_resource_versions_replaced() {
        let body = |body| recorded("PUT", "/api/v1/nodes/a", body).map(|request| request.unwrap().body);
        let json = r#"{"metadata": {"name": "a", "resourceVersion": "7", "managedFields": []}}"#;
        assert_eq!(body(json), Ok(Some(json!({"metadata": {"name": "a", "resourceVersion": "current"}}))));
        assert_eq!(body("metadata:\n  name: a\n"), Ok(Some(json!({"metadata": {"name": "a"}}))));
        assert_eq!(body(""), Ok(None));
        assert_eq!(body("hello"), Err(Unsupported("PUT /api/v1/nodes/a".to_owned())));
    }

    #[test]
    fn an_object_may_have_the_name_of_a_subresource() {
        let is_recorded = |method, path: &str| {
            recorded(method, &format!("/api/v1/namespaces/default/{path}"), "").unwrap().is_some()
        };
        assert!(is_recorded("DELETE", "secrets/token") && is_recorded("DELETE", "pods/proxy"));
        assert!(!is_recorded("POST", "serviceaccounts/robot/token"));
    }
}
