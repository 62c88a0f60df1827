//! Converts API requests to steps.

use http::Method;
use labkit_api::protobuf;
use labkit_cluster::client::{FullRequest, HttpRequest};
use serde_json::Value;

use crate::checks::RequestsCheck;
use crate::lab::Lab;
use crate::steps::{CURRENT, Identity, Request, RequestMethod, RequestPatch, STALE, Step};

/// The student's default user.
const ADMIN: &str = "kubernetes-admin";

/// Subresources for container access and tokens. They change no objects.
const CONNECT_SUBRESOURCES: [&str; 6] = ["attach", "exec", "log", "portforward", "proxy", "token"];

/// Review resources. They are requested with POST but change no objects.
const REVIEWS: [&str; 5] = [
    "localsubjectaccessreviews",
    "selfsubjectaccessreviews",
    "selfsubjectreviews",
    "selfsubjectrulesreviews",
    "subjectaccessreviews",
];

/// A request that may have changed an object, or that a check of the lab may count.
pub(super) struct ApiRequest {
    method: Method,
    target: String,
    user: String,
    user_agent: String,
    whole: std::sync::Arc<FullRequest>,
}

impl ApiRequest {
    pub fn of(checks: &[RequestsCheck], request: &HttpRequest) -> Option<ApiRequest> {
        let sent = ApiRequest {
            method: request.method.clone(),
            target: request.target.to_string(),
            user: request.user_name().to_owned(),
            user_agent: request.user_agent.to_string(),
            whole: request.full_request.clone()?,
        };
        (sent.changes() || !checks.is_empty()).then_some(sent)
    }

    /// The trace contains no response to a successful read.
    pub fn is_read(&self) -> bool {
        self.method == Method::GET
    }

    fn changes(&self) -> bool {
        let (path, query) = self.target.split_once('?').unwrap_or((&self.target, ""));
        let segments: Vec<&str> = path.trim_matches('/').split('/').collect();
        let last = segments.last().copied().unwrap_or_default();
        !self.is_read()
            && !query.contains("dryRun=")
            && !CONNECT_SUBRESOURCES.contains(&last)
            && !REVIEWS.contains(&last)
    }

    /// Whether a check of the lab counts the request, given the status code of its response.
    pub fn counts(&self, checks: &[RequestsCheck], code: u16) -> bool {
        let ApiRequest { method, target, user, user_agent, .. } = self;
        checks.iter().any(|check| check.matches(method.as_str(), target, user, user_agent, code))
    }

    /// The identity of the sender, unless it is the lab's administrator.
    fn identity(&self) -> Option<Identity> {
        let named = |header: &'static str| {
            let sent = self.whole.impersonation.iter();
            let sent = sent.filter(move |(name, _)| name.eq_ignore_ascii_case(header));
            sent.map(|(_, value)| value.clone())
        };
        if let Some(user) = named("impersonate-user").next() {
            return Some(Identity { user, groups: named("impersonate-group").collect() });
        }
        match &self.whole.user {
            Some(user) if user.name == ADMIN => None,
            Some(user) => Some(Identity { user: user.name.clone(), groups: user.groups.clone() }),
            None => Some(Identity { user: self.user.clone(), groups: Vec::new() }),
        }
    }
}

/// Checks of the lab that count requests.
pub(crate) fn request_checks(lab: &Lab) -> Vec<RequestsCheck> {
    if lab.exam.as_ref().is_some_and(|exam| exam.records_all_requests) {
        // A handout must not reveal which requests count. The empty filter matches all of the student's requests.
        return vec![RequestsCheck::default()];
    }
    let checks = lab.tasks.iter().flat_map(|task| &task.checks);
    checks.filter_map(|check| check.requests.clone()).collect()
}

/// Converts a request to a step if it succeeded or a check counts it. `Err` describes a request that cannot be
/// expressed as a step.
pub(super) fn step_of(checks: &[RequestsCheck], sent: ApiRequest, code: u16) -> Result<Option<Step>, String> {
    let was_done = sent.changes() && (200..300).contains(&code);
    if !was_done && !sent.counts(checks, code) {
        return Ok(None);
    }
    let identity = sent.identity();
    let cannot = || format!("{} {}", sent.method, sent.target.split('?').next().unwrap_or_default());
    let method = RequestMethod::of(&sent.method).ok_or_else(cannot)?;
    let patch_type = match method {
        RequestMethod::Patch => Some(RequestPatch::of(&sent.whole.content_type).ok_or_else(cannot)?),
        _ => None,
    };
    let mut body = body_of(&sent.whole).ok_or_else(cannot)?;
    if let Some(body) = &mut body {
        prepare_for_replay(body, if code == 409 { STALE } else { CURRENT });
    }
    let request = Request { method, path: sent.target, patch_type, body };
    Ok(Some(Step { request: Some(request), identity, ..Step::default() }))
}

/// Parses a body in JSON, YAML or protobuf. Returns `Some(None)` for an empty body and `None` for one that cannot be
/// parsed.
fn body_of(whole: &FullRequest) -> Option<Option<Value>> {
    if whole.body.is_empty() {
        return Some(None);
    }
    if protobuf::is_envelope(&whole.body) {
        return protobuf::decode(&whole.body).ok().map(Some);
    }
    match serde_json::from_slice(&whole.body) {
        Ok(value) => Some(Some(value)),
        Err(_) => serde_yaml::from_slice(&whole.body).ok().map(Some),
    }
}

/// Replaces resource versions, which are different in the replay, and removes managedFields, which the API server
/// maintains itself.
fn prepare_for_replay(body: &mut Value, version: &str) {
    for place in ["/metadata/resourceVersion", "/preconditions/resourceVersion"] {
        if let Some(found) =
            body.pointer_mut(place).filter(|found| found.as_str().is_some_and(|v| !v.is_empty()))
        {
            *found = Value::from(version);
        }
    }
    if let Some(metadata) = body.get_mut("metadata").and_then(Value::as_object_mut) {
        metadata.shift_remove("managedFields");
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn bodies_are_parsed_and_resource_versions_replaced() {
        let whole = |content_type: &str, body: &str| FullRequest {
            content_type: content_type.to_owned(),
            body: body.to_owned().into(),
            user: None,
            impersonation: Vec::new(),
        };
        let json = r#"{"metadata": {"name": "a", "resourceVersion": "7", "managedFields": []}}"#;
        let mut body = body_of(&whole("application/json", json)).unwrap().unwrap();
        prepare_for_replay(&mut body, CURRENT);
        assert_eq!(body, json!({"metadata": {"name": "a", "resourceVersion": "current"}}));
        let yaml = body_of(&whole("application/apply-patch+yaml", "metadata:\n  name: a\n")).unwrap();
        assert_eq!(yaml, Some(json!({"metadata": {"name": "a"}})));
        assert_eq!(body_of(&whole("", "")), Some(None));
    }
}
