//! `requests`: counts the API requests that match a filter.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use http::{Method, StatusCode};
use labkit_cluster::client::{HttpRequest, HttpResponse};
use labkit_notation::objects::{ObjectRef, RbacTarget};
use labkit_reports::clients::{GRADER, is_external_user};
use labkit_reports::request_info::{METHODS, RequestInfo, VERBS, is_client, is_dry_run};
use labkit_run::findings::bounds::{like, wanted, within};
use labkit_run::findings::{Datum, Fact, Finding};
use labkit_run::state::{FoldKey, Run};
use labkit_run::{CheckResult, Validator};
use labkit_sim::{Record, RecordId};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::during::{During, limited};
use crate::check_verb::{CheckVerb, Input, Sort};

/// `requests: {by: bob, verb: delete, resource: pods, code: 403}`: counts the requests since the start of the task that
/// match all fields. Dry runs are not counted.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("minProperties" = 1))]
pub struct RequestsCheck {
    /// The sender: a user, such as bob or system:serviceaccount:shop:robot, or a program, such as kubectl. If omitted,
    /// all requests are counted except those from the control plane and its nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// The beginning of the request's User-Agent, in any letter case, such as curl.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// Counts only the requests that are sent in this situation.
    #[serde(default, rename = "while", skip_serializing_if = "Option::is_none")]
    pub during: Option<During>,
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
    at: Duration,
    request: HttpRequest,
    /// Until a response is seen, it is 200 for a read, whose success the trace omits, and else [`NO_RESPONSE`].
    code: u16,
}

/// The status code that a report has for a write without a response.
const NO_RESPONSE: u16 = 0;

/// A request in the evidence of the check.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct RequestEvidence<'a> {
    method: &'a str,
    target: &'a str,
    user: &'a str,
    user_agent: &'a str,
    code: u16,
}

/// The requests of a task that a check counts or may count.
#[derive(Debug, Default)]
struct Exchanges {
    counted: Vec<Exchange>,
    /// Requests whose user and status code may not be known yet.
    recent: BTreeMap<RecordId, Exchange>,
    /// The student's last request that would count, but for its user or its status code.
    nearest: Option<Exchange>,
}

/// Time after which a request gets no response any more. The API server's own timeout is one minute.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(120);

/// Maximum number of requests in the evidence.
const SHOWN_MAX: usize = 5;

impl CheckVerb for RequestsCheck {
    fn input(&self) -> Input {
        Input::AllMessages
    }

    fn sort(&self) -> Sort {
        Sort::of_count(self.is, self.at_most)
    }

    fn needed(&self) -> Vec<ObjectRef> {
        Vec::new()
    }

    /// The trace has no responses to successful reads, so their code is assumed to be 200.
    fn counts(&self, request: &HttpRequest, code: u16) -> bool {
        self.selects(request) && self.accepts(request, code)
    }

    fn occurrence_key(&self) -> Option<FoldKey> {
        (self.is.is_none() && self.at_most.is_none()).then(|| FoldKey::of(self))
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let add = |exchanges: &mut Exchanges, record: &Record| self.add(run, exchanges, record);
            run.trace_folds().fold(self, add, |exchanges| self.judge(exchanges))
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.api_server(at);
        if let Some(verb) = &self.verb {
            validator.one_of(&format!("{at}/verb"), &text!("verb"), verb, &[VERBS, METHODS].concat());
        }
        if let Some(during) = &self.during {
            during.validate(&format!("{at}/while"), validator);
        }
        if let Some(resource) = &self.resource {
            validator.resource(&format!("{at}/resource"), resource);
        }
    }
}

impl RequestsCheck {
    /// Compares the fields that are known when the request is sent.
    fn selects(&self, sent: &HttpRequest) -> bool {
        let method = sent.method.as_str();
        let request = RequestInfo::of(method, &sent.target);
        METHODS.contains(&method)
            && self.verb.as_ref().is_none_or(|verb| verb == request.verb || verb == method)
            && self.resource.as_ref().is_none_or(|resource| request.matches(RbacTarget::of(resource)))
            && self.namespace.as_ref().is_none_or(|namespace| namespace == request.namespace)
            && self.name.as_ref().is_none_or(|name| name == request.name)
            && self.client.as_ref().is_none_or(|client| is_client(&sent.user_agent, client))
            && !is_dry_run(sent)
    }

    /// Compares the user and the status code, which the server determines.
    fn accepts(&self, request: &HttpRequest, code: u16) -> bool {
        let is_from_sender = match self.by.as_deref() {
            Some(by) => by == request.user_name() || by == &*request.user_agent,
            None => is_external_user(request.user_name()),
        };
        is_from_sender && self.code.is_none_or(|expected| expected == code)
    }

    /// Reads the next record of the trace.
    fn add(&self, run: &Run, exchanges: &mut Exchanges, record: &Record) {
        if let Some(request) = record.payload_as::<HttpRequest>() {
            if &*record.from != GRADER
                && self.selects(request)
                && self.during.as_ref().is_none_or(|during| during.held_at(run, record.id))
            {
                let code = if request.method == Method::GET { StatusCode::OK.as_u16() } else { NO_RESPONSE };
                exchanges
                    .recent
                    .insert(record.id, Exchange { at: record.at, request: request.clone(), code });
            }
        } else if let Some(response) = record.payload_as::<HttpResponse>()
            && let Some(exchange) = record.cause.and_then(|cause| exchanges.recent.get_mut(&cause))
        {
            exchange.code = response.code;
        }
        self.classify_old_requests(exchanges, record.at);
    }

    /// Counts or drops the recent requests that can no longer get a response.
    fn classify_old_requests(&self, exchanges: &mut Exchanges, now: Duration) {
        while let Some(oldest) = exchanges.recent.first_entry()
            && oldest.get().at + RESPONSE_TIMEOUT < now
        {
            let exchange = oldest.remove();
            if self.accepts(&exchange.request, exchange.code) {
                exchanges.counted.push(exchange);
            } else if exchange.is_from_student() {
                exchanges.nearest = Some(exchange);
            }
        }
    }

    fn judge(&self, exchanges: &Exchanges) -> CheckResult {
        let (accepted, rejected): (Vec<_>, Vec<_>) =
            exchanges.recent.values().partition(|exchange| self.accepts(&exchange.request, exchange.code));
        let matching: Vec<&Exchange> = exchanges.counted.iter().chain(accepted).collect();
        let holds = within(matching.len() as u64, self.is, self.minimum(), self.at_most);

        let count = Fact::new(text!("matching requests"), matching.len());
        // A forbidden request is shown below, and says more than its pattern.
        let has_forbidden_request = !holds && self.is.or(self.at_most) == Some(0);
        let mut facts =
            vec![if has_forbidden_request { count.evidently_wanting(0) } else { count.wanting(self.goal()) }];
        let recent_miss = rejected.into_iter().rfind(|exchange| exchange.is_from_student());
        if let Some(last) = matching.last() {
            facts.push(Fact::new(text!("the last one"), last.describe()));
        } else if let Some(nearest) = recent_miss.or(exchanges.nearest.as_ref()) {
            facts.push(Fact::new(text!("the nearest one"), nearest.describe()));
        }

        let subject = limited(text!("API requests in this task"), self.during.as_ref());
        let evidence: Vec<_> = matching.iter().take(SHOWN_MAX).map(|exchange| exchange.evidence()).collect();
        CheckResult::one(holds, Finding::about(subject, facts)).with_evidence(json!({"requests": evidence}))
    }

    /// `atLeast`, which is 1 for a check without any bound.
    fn minimum(&self) -> Option<u64> {
        let has_bound = self.is.is_some() || self.at_least.is_some() || self.at_most.is_some();
        if has_bound { self.at_least } else { Some(1) }
    }

    /// Describes what the check asks for: `at least 1 like {verb: delete}`.
    fn goal(&self) -> Datum {
        let filter = RequestsCheck { during: None, is: None, at_least: None, at_most: None, ..self.clone() };
        like(&wanted(self.is, self.minimum(), self.at_most), &json!(filter))
    }
}

impl Exchange {
    fn describe(&self) -> Text {
        let Exchange { request, code, .. } = self;
        let path = request.target.split('?').next().unwrap_or(&request.target);
        text!(
            "{method} {path} by {user}, answered with {code}",
            method = request.method,
            user = request.user_name()
        )
    }

    fn is_from_student(&self) -> bool {
        is_external_user(self.request.user_name())
    }

    fn evidence(&self) -> RequestEvidence<'_> {
        RequestEvidence {
            method: self.request.method.as_str(),
            target: &self.request.target,
            user: self.request.user_name(),
            user_agent: &self.request.user_agent,
            code: self.code,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_of_the_control_plane_do_not_count_by_default() {
        let counts = |check: &str, user: &str| {
            let request = http::Request::get("/api/v1/pods").body(Default::default()).unwrap();
            serde_yaml::from_str::<RequestsCheck>(check)
                .unwrap()
                .counts(&HttpRequest::of(&request, user), 200)
        };
        for user in ["kubernetes-admin", "system:serviceaccount:shop:robot", "system:anonymous"] {
            assert!(counts("{resource: pods}", user), "{user}");
        }
        for user in ["system:kube-scheduler", "system:node:worker1", "system:serviceaccount:kube-system:job"]
        {
            assert!(!counts("{resource: pods}", user), "{user}");
        }
        assert!(counts("{by: system:kube-scheduler}", "system:kube-scheduler"));
    }
}
