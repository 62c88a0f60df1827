//! `requests`: counts the API requests that match a filter.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_sim::{Record, RecordId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::count::{expected, within};
use super::request_info::{METHODS, RequestInfo, VERBS};
use crate::clients::GRADER;
use crate::objects::RbacTarget;
use crate::run::Run;
use crate::text::{Text, text};
use crate::verbs::{CheckResult, CheckVerb, Validator};

/// `requests: {by: bob, verb: delete, resource: pods, code: 403}`: counts the requests since the start of the task that
/// match all fields.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("minProperties" = 1))]
pub struct RequestsCheck {
    /// The sender: a user, such as bob or system:serviceaccount:shop:robot, or a program, such as kubectl. If omitted,
    /// all requests are counted except those from the control plane and its nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// The verb: get, list, watch, create, update, patch, delete or deletecollection; or the HTTP method, such as GET.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verb: Option<String>,
    /// The resource, such as pods, deployments.apps or pods/eviction; as in RBAC, pods does not include pods/log. It
    /// can also be a path, such as /healthz; /api/* matches all paths that begin with /api/.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<String>,
    /// The namespace in the request path.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The name in the request path. A create request has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The status code of the response, such as 201, 403 or 409.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 100, max = 599))]
    pub code: Option<u16>,
    /// The exact number. If none of `is`, `atLeast` and `atMost` is set, at least one request must match.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub is: Option<u64>,
    /// The minimum number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_least: Option<u64>,
    /// The maximum number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_most: Option<u64>,
}

/// A request from the trace, with the status code of its response.
#[derive(Debug)]
struct Exchange {
    method: String,
    target: String,
    user: String,
    user_agent: String,
    code: u16,
}

/// Maximum number of requests in the evidence.
const SHOWN_MAX: usize = 5;

impl CheckVerb for RequestsCheck {
    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let records = run.cluster.world().trace().since(run.task_start().record);
            let matching: Vec<Exchange> = exchanges(&records)
                .into_values()
                .filter(|sent| {
                    self.matches(&sent.method, &sent.target, &sent.user, &sent.user_agent, sent.code)
                })
                .collect();
            let count = matching.len() as u64;
            let is_any = self.is.is_none() && self.at_least.is_none() && self.at_most.is_none();
            let at_least = if is_any { Some(1) } else { self.at_least };
            let description = expected(self.is, at_least, self.at_most, &self.description());
            let holds = within(count, self.is, at_least, self.at_most);
            let shown = matching.iter().take(SHOWN_MAX).map(|sent| {
                let Exchange { method, target, user, user_agent, code } = sent;
                json!({"method": method, "target": target, "user": user, "userAgent": user_agent, "code": code})
            });
            let evidence = json!({"requests": shown.collect::<Vec<_>>()});
            CheckResult::one(holds, description, count.to_string()).with_evidence(evidence)
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.api_server(at);
        if let Some(verb) = &self.verb {
            validator.one_of(&format!("{at}/verb"), "verb", verb, &[VERBS, METHODS].concat());
        }
        if let Some(resource) = &self.resource {
            validator.resource(&format!("{at}/resource"), resource);
        }
    }
}

impl RequestsCheck {
    /// Whether the check counts a request. `target` is its path and query, `code` the status of the response. The trace
    /// has no responses to successful reads, so their code is assumed to be 200.
    pub(crate) fn matches(
        &self,
        method: &str,
        target: &str,
        user: &str,
        user_agent: &str,
        code: u16,
    ) -> bool {
        let request = RequestInfo::of(method, target);
        let is_theirs = match &self.by {
            Some(by) => by == user || by == user_agent,
            None => is_external_user(user),
        };
        is_theirs
            && user_agent != GRADER
            && self.verb.as_ref().is_none_or(|verb| verb == request.verb || verb == method)
            && self.resource.as_ref().is_none_or(|resource| request.matches(RbacTarget::of(resource)))
            && self.namespace.as_ref().is_none_or(|namespace| namespace == request.namespace)
            && self.name.as_ref().is_none_or(|name| name == request.name)
            && self.code.is_none_or(|expected| expected == code)
    }

    /// For example `requests (by=bob, verb=delete)`.
    fn description(&self) -> Text {
        let code = self.code.map(|code| code.to_string());
        let fields = [
            ("by", &self.by),
            ("verb", &self.verb),
            ("resource", &self.resource),
            ("namespace", &self.namespace),
            ("name", &self.name),
            ("code", &code),
        ];
        let fields: Vec<String> =
            fields.iter().filter_map(|(name, value)| Some(format!("{name}={}", value.as_ref()?))).collect();
        let fields = if fields.is_empty() { String::new() } else { format!(" ({})", fields.join(", ")) };
        text!("requests{fields}", "요청{fields}")
    }
}

/// Whether a user is not a component, node or service account of the control plane.
fn is_external_user(user: &str) -> bool {
    const OWN: [&str; 4] =
        ["system:kube-", "system:node:", "system:apiserver", "system:serviceaccount:kube-system:"];
    !OWN.iter().any(|own| user.starts_with(own))
}

/// All requests to API servers, with the status codes of their responses.
fn exchanges(records: &[Record]) -> BTreeMap<RecordId, Exchange> {
    let mut exchanges: BTreeMap<RecordId, Exchange> = BTreeMap::new();
    for record in records {
        let kind = record.payload.kind();
        if record.to.starts_with("apiServer/") && METHODS.contains(&kind) {
            let fields = record.payload.fields();
            let text = |name: &str| fields[name].as_str().unwrap_or_default().to_owned();
            let exchange = Exchange {
                method: kind.to_owned(),
                target: text("target"),
                user: text("user"),
                user_agent: text("userAgent"),
                code: if kind == "GET" { 200 } else { 0 },
            };
            exchanges.insert(record.id, exchange);
        } else if let Some(sent) = record.cause.and_then(|cause| exchanges.get_mut(&cause))
            && let Some(code) = kind.split(' ').next().and_then(|code| code.parse().ok())
        {
            sent.code = code;
        }
    }
    exchanges
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_of_the_control_plane_do_not_count_by_default() {
        let any: RequestsCheck = serde_yaml::from_str("{resource: pods}").unwrap();
        let counts = |user: &str, agent: &str| any.matches("GET", "/api/v1/pods", user, agent, 200);
        assert!(counts("kubernetes-admin", "kubectl") && counts("system:serviceaccount:shop:robot", "curl"));
        assert!(counts("system:anonymous", "curl"));
        for user in ["system:kube-scheduler", "system:node:worker1", "system:serviceaccount:kube-system:job"]
        {
            assert!(!counts(user, "x"), "{user}");
        }
        assert!(!counts("kubernetes-admin", "grader"));
        let scheduler: RequestsCheck = serde_yaml::from_str("{by: system:kube-scheduler}").unwrap();
        assert!(scheduler.matches("GET", "/api/v1/pods", "system:kube-scheduler", "scheduler", 200));
    }
}
