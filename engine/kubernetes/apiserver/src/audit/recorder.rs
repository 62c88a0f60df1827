//! Records one request: its events and its report. Counterparts: `k8s.io/apiserver/pkg/audit/context.go`, `request.go`,
//! `pkg/endpoints/filters/audit.go`.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use futures::StreamExt;
use http::HeaderMap;
use labkit_api::{ManagedFields, Object, Status, UserInfo};
use labkit_client::{Body, ReadInServer, Request, Response};
use labkit_sim::{Component, ComponentState, World, log_error, log_info};
use parking_lot::Mutex;
use serde_json::{Value, json};

use super::event::Event;
use super::log_file::LogFile;
use super::policy::{AuditPolicy, Level, Rule, Stage};
use super::report::{
    self, Authorization, Classification, CommittedWrite, Phase, RequestReport, RequestReports,
};
use super::target::Target;
use super::webhook::{Mode, Receipts, WebhookBackend, WebhookOptions};
use super::{AuditConfig, id, origin};
use crate::auth::authz::Decision;
use crate::codec::decode;
use crate::endpoints::query::Query;
use crate::metrics::counters::{Count, Counters};
use crate::registry::Registry;
use crate::registry::write::Committed;
use crate::storage::prefix;

/// Records the requests of one server.
#[derive(Debug)]
pub(crate) struct Auditor {
    world: World,
    component: Component,
    policy: Option<Arc<AuditPolicy>>,
    log: Option<LogFile>,
    webhook_options: WebhookOptions,
    webhook: OnceLock<WebhookBackend>,
    reports: RequestReports,
    pub counters: Arc<Counters>,
}

/// Records one request, if the policy selects it. The last event is written when the last clone is dropped: a stream or a
/// session keeps one.
#[derive(Debug, Clone, Default)]
pub(crate) struct Audit(Option<Arc<Recorder>>);

#[derive(Debug)]
struct Recorder {
    auditor: Arc<Auditor>,
    rule: Arc<Rule>,
    is_authenticated: bool,
    is_long_running: bool,
    keeps_report: bool,
    receipts: Receipts,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    event: Event,
    report: RequestReport,
    has_response: bool,
}

impl Auditor {
    /// Errors are those of the log file.
    pub fn new(component: &Component, config: AuditConfig) -> Result<Arc<Auditor>, String> {
        let AuditConfig { options, files, reports } = config;
        let has_log = !options.log.path.is_empty();
        let log = match &options.policy {
            None if has_log => {
                log_info(2, || {
                    "No audit policy file provided, no events will be recorded for log backend".to_owned()
                });
                None
            }
            None => None,
            Some(policy) => {
                if !policy.warnings.is_empty() {
                    let errors = format!("strict decoding error: {}", policy.warnings.join(", "));
                    log_error(|| {
                        format!("Audit policy contains errors, falling back to lenient decoding: {errors}")
                    });
                }
                files.filter(|_| has_log).map(|files| LogFile::open(options.log, files)).transpose()?
            }
        };
        let (world, component) = (component.world().clone(), component.clone());
        Ok(Arc::new(Auditor {
            world,
            component,
            policy: options.policy,
            log,
            webhook_options: options.webhook,
            webhook: OnceLock::new(),
            reports,
            counters: Arc::default(),
        }))
    }

    /// Starts sending events to the webhook, if the server has one and a policy.
    pub fn start_webhook(&self, registry: &Arc<Registry>) {
        let start = |_| WebhookBackend::start(&self.webhook_options, registry, &self.counters);
        if let Some(backend) = self.policy.as_ref().and_then(start) {
            self.webhook.set(backend).expect("a server starts once");
        }
    }

    /// Begins the record of a request, whose audit ID is added if it is missing. Each request of a student has a report,
    /// even if the policy does not select it.
    pub fn begin(self: &Arc<Auditor>, request: &mut Request, user: &Result<UserInfo, Status>) -> Audit {
        let is_students =
            self.world.trace().keeps_bodies() && request.extensions().get::<ReadInServer>().is_some();
        if self.policy.is_none() && !is_students {
            return Audit::default();
        }
        let target = Target::of(request.method(), request.uri().path(), &Query::parse(request.uri().query()));
        let selected = self.policy.as_ref().and_then(|policy| policy.rule(user.as_ref().ok(), &target));
        if self.policy.is_some() {
            self.counters.add(match selected.map_or(Level::None, |rule| rule.level) {
                Level::None => Count::LevelNone,
                Level::Metadata => Count::LevelMetadata,
                Level::Request => Count::LevelRequest,
                Level::RequestResponse => Count::LevelRequestResponse,
            });
        }
        let rule = match selected {
            Some(rule) => rule.clone(),
            None if is_students => Arc::new(Rule::without_events()),
            None => return Audit::default(),
        };
        let keeps_report = is_students || target.is_change();
        let audit_id = String::from_utf8_lossy(id::ensure(&self.world, request).as_bytes()).into_owned();
        let (now, is_long_running) = (self.world.clock().now(), target.is_long_running());
        let event = Event {
            kind: "Event",
            api_version: "audit.k8s.io/v1",
            level: rule.level,
            audit_id: audit_id.clone(),
            stage: Stage::RequestReceived,
            request_uri: request.uri().to_string(),
            verb: target.verb.clone(),
            user: user.as_ref().cloned().unwrap_or_default(),
            impersonated_user: None,
            source_ips: origin::source_ips(request),
            user_agent: origin::user_agent(request.headers()),
            object_ref: target.object,
            response_status: None,
            request_object: None,
            response_object: None,
            request_received_timestamp: now,
            stage_timestamp: now,
            annotations: BTreeMap::new(),
        };
        let report = RequestReport {
            audit_id,
            received: now,
            verb: target.verb,
            request_uri: event.request_uri.clone(),
            user: event.user.name.clone(),
            groups: event.user.groups.clone(),
            ..RequestReport::default()
        };
        let state = Mutex::new(State { event, report, has_response: false });
        let (auditor, is_authenticated) = (self.clone(), user.is_ok());
        let receipts = Receipts::default();
        let recorder =
            Recorder { auditor, rule, is_authenticated, is_long_running, keeps_report, receipts, state };
        // As upstream, a request without a valid user has one event, when its response starts.
        if is_authenticated {
            recorder.write(Stage::RequestReceived);
        }
        Audit(Some(Arc::new(recorder)))
    }
}

impl Audit {
    pub fn records_response(&self) -> bool {
        self.0.as_ref().is_some_and(|recorder| recorder.rule.level == Level::RequestResponse)
    }

    /// Waits until a blocking webhook has the first event. Fails if it is lost in the mode `blocking-strict`.
    pub async fn wait_for_first_event(&self) -> Result<(), Status> {
        let Some(recorder) = &self.0 else { return Ok(()) };
        let auditor = &recorder.auditor;
        let is_strict = auditor.webhook.get().is_some_and(|webhook| webhook.mode == Mode::BlockingStrict);
        if !recorder.receipts.wait().await && is_strict {
            auditor.counters.add(Count::AuditRejection);
            return Err(Status::internal("failed to store audit event"));
        }
        Ok(())
    }

    /// Adds an annotation to the event, unless it has one with this key. `value` is called only if the request is
    /// recorded. Admission plugins use it for what they found.
    pub fn add_annotation(&self, key: &str, value: impl FnOnce() -> String) {
        self.add_annotation_at(Level::Metadata, key, value);
    }

    /// Like [`Audit::add_annotation`], but only if the request is audited at `level` or higher.
    pub fn add_annotation_at(&self, level: Level, key: &str, value: impl FnOnce() -> String) {
        let Some(recorder) = self.0.as_ref().filter(|recorder| recorder.rule.level >= level) else { return };
        let value = value();
        recorder.state.lock().event.annotations.entry(key.to_owned()).or_insert(value);
    }

    pub fn set_impersonated_user(&self, user: &UserInfo) {
        self.change(|state| {
            state.event.impersonated_user = Some(user.clone());
            state.report.impersonated_user = Some(user.name.clone());
        });
    }

    /// `classification` is called only if the request is recorded.
    pub fn set_classification(&self, classification: &dyn Fn() -> Classification) {
        self.change(|state| state.report.flow_control = Some(classification()));
    }

    pub fn set_authorization(&self, decision: &Decision) {
        let (allowed, reason) = match decision {
            Decision::Allow(reason) => (true, reason),
            Decision::NoOpinion(reason) | Decision::Deny(reason) => (false, reason),
            Decision::Error { message, .. } => (false, message),
        };
        let word = if allowed { "allow" } else { "forbid" };
        if matches!(decision, Decision::Error { .. }) {
            self.add_annotation("authorization.k8s.io/reason", || "internal error".to_owned());
        } else {
            self.add_annotation("authorization.k8s.io/decision", || word.to_owned());
            self.add_annotation("authorization.k8s.io/reason", || reason.clone());
        }
        self.change(|state| {
            state.report.authorization = Some(Authorization { allowed, reason: reason.clone() });
        });
    }

    /// Records the object of the request as the client sent it, before defaults and admission.
    pub fn set_request_object(&self, object: &Object) {
        let Some(recorder) = &self.0 else { return };
        let value = (recorder.rule.level >= Level::Request).then(|| recorder.shown_object(object));
        let mut state = recorder.state.lock();
        state.event.request_object = value;
        let reference = state.event.object_ref.get_or_insert_default();
        let metadata = &object.metadata;
        for (field, value) in [
            (&mut reference.namespace, &metadata.namespace),
            (&mut reference.name, &metadata.name),
            (&mut reference.uid, &metadata.uid),
            (&mut reference.resource_version, &metadata.resource_version),
        ] {
            if field.is_empty() {
                field.clone_from(value);
            }
        }
    }

    /// Records a patch.
    pub fn set_request_patch(&self, headers: &HeaderMap, body: &[u8]) {
        if let Some(recorder) = self.0.as_ref().filter(|recorder| recorder.rule.level >= Level::Request) {
            recorder.state.lock().event.request_object = decode_body(headers, body);
        }
    }

    /// Records DeleteOptions; `Null` if the request has none.
    pub fn set_delete_options(&self, options: &Value) {
        let Some(recorder) = self.0.as_ref().filter(|recorder| recorder.rule.level >= Level::Request) else {
            return;
        };
        if let Some(fields) = options.as_object() {
            let mut shown = json!({"kind": "DeleteOptions", "apiVersion": "meta.k8s.io/v1"});
            fields.iter().for_each(|(name, value)| shown[name] = value.clone());
            recorder.state.lock().event.request_object = Some(shown);
        }
    }

    /// Records a Status that the response contains.
    pub fn set_response_status(&self, status: &Status) {
        self.change(|state| state.event.response_status = Some(status.clone()));
    }

    /// Copies the object before an admission plugin sees it, if the request is recorded.
    pub fn object_before(&self, object: Option<&Object>) -> Option<Object> {
        self.0.as_ref().and(object).cloned()
    }

    /// Records what an admission plugin did. `before` is from [`Audit::object_before`].
    pub fn add_plugin(
        &self,
        phase: Phase,
        plugin: &str,
        objects: (Option<Object>, Option<&Object>),
        result: &Result<(), Status>,
    ) {
        self.change(|state| {
            let (before, after) = objects;
            let changed = before.zip(after).map(|(before, after)| report::changed_fields(&before, after));
            state.report.add_plugin(phase, plugin, changed.unwrap_or_default(), result);
        });
    }

    /// Records a write that etcd committed.
    pub fn add_write(&self, write: Committed<'_>) {
        self.change(|state| {
            let key = format!("{}{}", prefix(write.kind), write.key);
            state.report.writes.push(CommittedWrite { key, revision: write.revision });
        });
    }

    /// Records the response, and waits until a blocking webhook has the events. A stream keeps the record open.
    pub async fn end(self, response: Response) -> Response {
        let Some(receipts) = self.0.as_ref().map(|recorder| recorder.receipts.clone()) else {
            return response;
        };
        let response = self.record_response(response);
        receipts.wait().await;
        response
    }

    fn record_response(self, response: Response) -> Response {
        let Some(recorder) = self.0.clone() else { return response };
        let code = response.status().as_u16();
        let response = recorder.set_response(response);
        if recorder.is_long_running || !recorder.is_authenticated {
            recorder.write(Stage::ResponseStarted);
        }
        let report = {
            let mut state = recorder.state.lock();
            state.has_response = true;
            let status = state.event.response_status.as_ref();
            let message = status.filter(|_| code >= 400).map(|status| status.message.clone());
            let annotations = state.event.annotations.clone();
            let report = std::mem::take(&mut state.report);
            RequestReport { code, message: message.unwrap_or_default(), annotations, ..report }
        };
        if recorder.keeps_report {
            recorder.auditor.reports.add(report);
        }
        response.map(|body| match body {
            Body::Stream(chunks) => Body::Stream(Box::pin(chunks.inspect(move |_| {
                // The request stays open as long as its stream.
                let _guard = &self;
            }))),
            body => body,
        })
    }

    fn change(&self, change: impl FnOnce(&mut State)) {
        if let Some(recorder) = &self.0 {
            change(&mut recorder.state.lock());
        }
    }
}

impl Recorder {
    /// Sets status and object of the response. An object is decoded from the body, which has the client's encoding.
    fn set_response(&self, response: Response) -> Response {
        let code = response.status().as_u16();
        let has_object = self.rule.level == Level::RequestResponse
            && !self.is_long_running
            && self.state.lock().event.object_ref.is_some();
        let response = if has_object { response.map(Body::into_full) } else { response };
        let object = match response.body() {
            Body::Full(body) if has_object => decode_body(response.headers(), body),
            _ => None,
        };
        let mut state = self.state.lock();
        state.event.response_object = object.map(|object| self.shown(object));
        let status = state.event.response_status.get_or_insert_with(empty_status);
        status.code = code;
        response
    }

    fn shown_object(&self, object: &Object) -> Value {
        if !self.rule.omits_managed_fields {
            return object.to_value();
        }
        let mut object = object.clone();
        object.metadata.managed_fields = ManagedFields::default();
        object.to_value()
    }

    /// Removes `managedFields` from an object, a list or a table, if the policy omits them.
    fn shown(&self, mut value: Value) -> Value {
        fn remove(object: &mut Value) {
            if let Some(metadata) = object.get_mut("metadata").and_then(Value::as_object_mut) {
                metadata.shift_remove("managedFields");
            }
        }
        if self.rule.omits_managed_fields {
            remove(&mut value);
            let items = value.get_mut("items").and_then(Value::as_array_mut);
            items.into_iter().flatten().for_each(remove);
            let rows = value.get_mut("rows").and_then(Value::as_array_mut);
            rows.into_iter().flatten().filter_map(|row| row.get_mut("object")).for_each(remove);
        }
        value
    }

    fn write(&self, stage: Stage) {
        if self.rule.omitted_stages.contains(&stage) {
            return;
        }
        let (log, webhook) = (self.auditor.log.as_ref(), self.auditor.webhook.get());
        if log.is_none() && webhook.is_none() {
            return;
        }
        let now = self.auditor.world.clock().now();
        let mut state = self.state.lock();
        let event = &mut state.event;
        event.stage = stage;
        event.stage_timestamp = now;
        let line = log.map(|log| if log.is_legacy() { event.to_legacy_line() } else { event.to_json_line() });
        let item = webhook.map(|_| event.to_list_item());
        drop(state);
        self.auditor.counters.add(Count::AuditEvent);
        if log.zip(line).is_some_and(|(log, line)| !log.write(&line, now)) {
            self.auditor.counters.add(Count::AuditError);
        }
        if let Some((webhook, item)) = webhook.zip(item) {
            webhook.add(item, &self.receipts);
        }
    }
}

/// Writes the last event.
impl Drop for Recorder {
    fn drop(&mut self) {
        if !self.is_authenticated || self.auditor.component.state() == ComponentState::Killed {
            return;
        }
        let is_early = !std::mem::replace(&mut self.state.lock().has_response, true);
        if is_early && std::thread::panicking() {
            let message = "APIServer panic'd: see the server's log";
            self.state.lock().event.response_status = Some(Status::failure(500, "InternalError", message));
            self.write(Stage::Panic);
            return;
        }
        if is_early {
            let closed = Status {
                status: "Success".to_owned(),
                message: "Connection closed early".to_owned(),
                code: 200,
                ..empty_status()
            };
            self.state.lock().event.response_status = Some(closed);
            if self.is_long_running {
                self.write(Stage::ResponseStarted);
            }
        }
        self.write(Stage::ResponseComplete);
    }
}

fn empty_status() -> Status {
    Status { status: String::new(), ..Status::failure(0, "", "") }
}

/// Decodes JSON, YAML or protobuf. Returns `None` for a list in protobuf, whose kind has no schema here.
fn decode_body(headers: &HeaderMap, body: &[u8]) -> Option<Value> {
    match decode::content_type(headers) {
        _ if body.is_empty() => None,
        name if name.ends_with("protobuf") => labkit_api::protobuf::decode(body).ok(),
        name if name.ends_with("yaml") => serde_yaml::from_slice(body).ok(),
        name if name.ends_with("json") => serde_json::from_slice(body).ok(),
        _ => None,
    }
}
