//! `requests`: counts the API requests that match a filter.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_cluster::client::{HttpRequest, HttpResponse};
use labkit_notation::objects::RbacTarget;
use labkit_reports::clients::{GRADER, is_external_user};
use labkit_reports::request_info::{METHODS, RequestInfo, VERBS, is_client, is_dry_run};
use labkit_run::state::{FoldKey, Run};
use labkit_run::words::Words;
use labkit_run::words::bounds::{there_are, within};
use labkit_run::{CheckResult, Secrets, Validator};
use labkit_sim::{Record, RecordId};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::during::During;
use crate::check_verb::{CheckVerb, Input};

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
    code: u16,
}

/// The requests of a task that a check counts or may count.
#[derive(Debug, Default)]
struct Exchanges {
    counted: Vec<Exchange>,
    /// Requests whose user and status code may not be known yet.
    recent: BTreeMap<RecordId, Exchange>,
}

/// Time after which a request gets no response any more. The API server's own timeout is one minute.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(120);

/// Maximum number of requests in the evidence.
const SHOWN_MAX: usize = 5;

impl CheckVerb for RequestsCheck {
    fn input(&self) -> Input {
        Input::AllMessages
    }

    /// The trace has no responses to successful reads, so their code is assumed to be 200.
    fn counts(&self, request: &HttpRequest, code: u16) -> bool {
        self.selects(request) && self.accepts(request, code)
    }

    fn deed(&self) -> Option<FoldKey> {
        (self.is.is_none() && self.at_most.is_none()).then(|| FoldKey::of(self))
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let add = |exchanges: &mut Exchanges, record: &Record| self.add(run, exchanges, record);
            let (count, shown) = run.trace_folds().fold(self, add, |exchanges| self.count(exchanges));
            let is_any = self.is.is_none() && self.at_least.is_none() && self.at_most.is_none();
            let at_least = if is_any { Some(1) } else { self.at_least };
            let what = |is_plural: bool| self.description(run.words(secrets), is_plural);
            let description = there_are(self.is, at_least, self.at_most, what);
            let holds = within(count, self.is, at_least, self.at_most);
            let evidence = json!({"requests": shown});
            CheckResult::one(holds, description, there_are(Some(count), None, None, what))
                .with_evidence(evidence)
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
        let is_theirs = match self.by.as_deref() {
            Some(by) => by == request.user_name() || by == &*request.user_agent,
            None => is_external_user(request.user_name()),
        };
        is_theirs && self.code.is_none_or(|expected| expected == code)
    }

    fn add(&self, run: &Run, exchanges: &mut Exchanges, record: &Record) {
        let Exchanges { counted, recent } = exchanges;
        if let Some(request) = record.payload_as::<HttpRequest>() {
            if &*record.from != GRADER
                && self.selects(request)
                && self.during.as_ref().is_none_or(|during| during.held_at(run, record.id))
            {
                let code = if request.method == http::Method::GET { 200 } else { 0 };
                recent.insert(record.id, Exchange { at: record.at, request: request.clone(), code });
            }
        } else if let Some(response) = record.payload_as::<HttpResponse>()
            && let Some(sent) = record.cause.and_then(|cause| recent.get_mut(&cause))
        {
            sent.code = response.code;
        }
        while let Some(oldest) =
            recent.first_entry().filter(|old| old.get().at + RESPONSE_TIMEOUT < record.at)
        {
            counted.extend(Some(oldest.remove()).filter(|sent| self.accepts(&sent.request, sent.code)));
        }
    }

    /// Returns the number of matching requests, and the first of them as evidence.
    fn count(&self, exchanges: &Exchanges) -> (u64, Vec<Value>) {
        let recent = exchanges.recent.values().filter(|sent| self.accepts(&sent.request, sent.code));
        let count = exchanges.counted.len() + recent.clone().count();
        let shown = exchanges.counted.iter().chain(recent).take(SHOWN_MAX).map(|Exchange { request, code, .. }| {
            let (method, target, user) = (request.method.as_str(), &*request.target, request.user_name());
            json!({"method": method, "target": target, "user": user, "userAgent": *request.user_agent, "code": code})
        });
        (count as u64, shown.collect())
    }

    /// For example `delete requests for pods from bob since the task began`.
    fn description(&self, words: Words<'_>, is_plural: bool) -> Text {
        let written = |field: &Option<String>| field.as_deref().map(|text| words.written(text));
        let mut message = match (written(&self.verb), is_plural) {
            (Some(verb), true) => text!("{verb} requests"),
            (Some(verb), false) => text!("{verb} request"),
            (None, true) => text!("API requests"),
            (None, false) => text!("API request"),
        };
        let mut target = match (written(&self.resource), written(&self.name)) {
            (Some(resource), Some(name)) => Some(text!("{resource} named {name}")),
            (resource, name) => resource.or(name),
        };
        if let Some(namespace) = written(&self.namespace) {
            let objects = target.unwrap_or_else(|| text!("objects", context = "target of a request"));
            target = Some(text!("{objects} in the namespace {namespace}"));
        }
        if let Some(target) = target {
            message = text!("{message} for {target}");
        }
        if let Some(from) = written(&self.by) {
            message = text!("{message} from {from}");
        }
        if let Some(client) = written(&self.client) {
            message = text!("{message} sent with {client}");
        }
        if let Some(code) = self.code.and_then(|code| http::StatusCode::from_u16(code).ok()) {
            message = text!("{message} with the response {code}");
        }
        match &self.during {
            Some(during) => during.limit(message),
            None => text!("{things} since the task began", things = message),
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
