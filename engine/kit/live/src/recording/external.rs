//! Finds the requests of external clients in the trace, to the API server and to etcd, and records the steps that repeat
//! them. A request is recorded if it may have changed something, or if a check of the lab can see it or one of its effects.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use futures::future::OptionFuture;
use futures::stream::FuturesUnordered;
use labkit_checks::{AnswerCheck, Check, MessagePattern};
use labkit_cluster::client::{HttpRequest, HttpResponse};
use labkit_cluster::etcd::{Change, Request, request_of};
use labkit_course::Lab;
use labkit_reports::clients::ETCDCTL;
use labkit_reports::request_info::{RequestInfo, is_dry_run};
use labkit_run::state::{Moment, Run};
use labkit_sim::{Record, RecordId};
use labkit_steps::Step;

use super::requests::Unsupported;
use super::{Command, Recorder, etcd, requests};

/// How long to wait for a response. etcd members answer even if the client has disconnected.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(60);

/// A write that etcd has not answered in this time is recorded without an outcome. It can still be committed after its
/// client has given up, or after the lab has been saved.
const WRITE_TIMEOUT: Duration = Duration::from_millis(500);

/// Reads the trace of a live lab.
pub(super) struct Follower {
    run: Arc<Run>,
    recorder: Recorder,
    /// The checks that may see external requests.
    checks: Vec<Check>,
    /// The messages that these checks look for.
    patterns: Vec<MessagePattern>,
    /// An exam handout must not reveal which requests its checks look for.
    records_all: bool,
    /// An audit ID depends on the earlier requests with the same method and path. If a question can ask for one, a replay
    /// must also repeat the dry runs and the refused changes.
    keeps_audit_ids: bool,
    /// Requests that have not been recorded, and whose outcome may still change that.
    pending: BTreeMap<RecordId, Pending>,
    /// The pending requests that have sent a write to etcd, with the time at which each is overdue.
    writes: BTreeMap<RecordId, Duration>,
    /// For each pending request and its effects, the id of the request.
    origins: BTreeMap<RecordId, RecordId>,
    /// The paths of the reads that were recorded because they store default objects.
    default_paths: BTreeSet<String>,
    /// The revision of etcd after the lab's setup.
    first_revision: i64,
}

/// The step that repeats a request, or `None` if the request needs no step.
type Conversion = Result<Option<Step>, Unsupported>;

struct Pending {
    request: Record,
    /// Whether the request must be repeated even if it changes nothing.
    is_needed: bool,
}

impl Follower {
    pub fn new(run: Arc<Run>, recorder: Recorder, lab: &Lab) -> Follower {
        let checks = lab.checks().filter(|check| check.expects_messages()).cloned().collect();
        let patterns = lab.checks().flat_map(|check| check.as_verb().patterns()).cloned().collect();
        let records_all = lab.exam.as_ref().is_some_and(|exam| exam.records_all_requests);
        let keeps_audit_ids = lab.checks().flat_map(|check| &check.answer).any(AnswerCheck::reads_requests);
        Follower {
            first_revision: run.cluster.revision(),
            run,
            recorder,
            checks,
            patterns,
            records_all,
            keeps_audit_ids,
            pending: BTreeMap::new(),
            writes: BTreeMap::new(),
            origins: BTreeMap::new(),
            default_paths: BTreeSet::new(),
        }
    }

    /// Records the requests after the trace record `seen`, until the lab ends.
    pub async fn follow(mut self, mut seen: RecordId) {
        let trace = self.run.cluster.world().trace().clone();
        // No record follows a successful read, so it is decided when the server knows its user.
        let mut authenticating = FuturesUnordered::new();
        loop {
            // Skip repeated work, because its records matter only as effects of an earlier request.
            if self.pending.is_empty() {
                seen = self.recorder.skip_repetition(seen).await;
            }
            let until_overdue = self.writes.values().min().map(|due| due.saturating_sub(self.run.now()));
            let overdue = OptionFuture::from(until_overdue.map(tokio::time::sleep));
            tokio::select! {
                biased;
                Some(id) = authenticating.next() => self.decide_read(id),
                _ = trace.after(seen) => {}
                Some(()) = overdue => {}
            }
            for record in trace.since(seen) {
                seen = record.id;
                self.add(&record);
                if self.pending.contains_key(&record.id)
                    && let Some(sent) = record.payload_as::<HttpRequest>()
                    && requests::has_no_response(sent)
                    && sent.acting_user().is_none()
                {
                    let id = record.id;
                    let sent = sent.clone();
                    authenticating.push(async move {
                        // After a timeout the read stays pending, until it is forgotten.
                        let _ = tokio::time::timeout(RESPONSE_TIMEOUT, sent.wait_for_acting_user()).await;
                        id
                    });
                }
            }
            self.record_overdue_writes();
            self.forget_unanswered();
        }
    }

    /// Reads a record of the trace. It may be a new request, an effect of a pending one, or unrelated.
    fn add(&mut self, record: &Record) {
        let origin = if self.is_new_request(record) {
            self.begin_request(record);
            Some(record.id)
        } else {
            record.cause.and_then(|cause| self.origins.get(&cause).copied())
        };
        let Some(mut pending) = origin.and_then(|origin| self.pending.remove(&origin)) else { return };
        pending.is_needed |= self.patterns.iter().any(|pattern| pattern.matching_entry(record).is_some());
        if let Some(conversion) = self.convert(&pending, record) {
            return self.record_answered(&pending.request, record, conversion);
        }
        if is_write(&pending.request, record) {
            self.writes.entry(pending.request.id).or_insert(record.at + WRITE_TIMEOUT);
        }
        self.origins.insert(record.id, pending.request.id);
        self.pending.insert(pending.request.id, pending);
    }

    /// Whether a record is a request of the student, and not one of a setup or of repeated work.
    fn is_new_request(&self, record: &Record) -> bool {
        (is_external(record) || self.takes_audit_id(record))
            && !self.run.is_of_setup(record.id)
            && !self.recorder.is_repeated(record.id)
    }

    fn takes_audit_id(&self, record: &Record) -> bool {
        self.keeps_audit_ids && is_attempt_to_change(record)
    }

    /// Adds a request to the pending ones.
    fn begin_request(&mut self, request: &Record) {
        let mut is_needed = self.records_all || self.takes_audit_id(request) || self.is_watched(request);
        if !is_needed && let Some(path) = path_with_defaults(request) {
            // Only the first read stores the objects.
            is_needed = self.default_paths.insert(path);
        }
        // An open watch reconnects by itself.
        if request.payload_as::<HttpRequest>().is_none_or(|sent| !sent.target.contains("watch=")) {
            self.run.student_activity.notify_one();
        }
        self.pending.insert(request.id, Pending { request: request.clone(), is_needed });
    }

    /// Records a pending read whose user has become known, if a check can see it.
    fn decide_read(&mut self, id: RecordId) {
        let Some(pending) = self.pending.get(&id) else { return };
        let Some(conversion) = self.convert(pending, &pending.request) else { return };
        self.record_answered(&pending.request, &pending.request, conversion);
        self.pending.remove(&id);
    }

    /// Converts a request to a step. Returns `None` if the result depends on records after `latest`.
    fn convert(&self, pending: &Pending, latest: &Record) -> Option<Conversion> {
        match pending.request.payload_as::<HttpRequest>() {
            Some(sent) => self.convert_api_request(pending, sent, latest),
            None => self.convert_etcd_request(pending, latest),
        }
    }

    fn convert_api_request(
        &self,
        pending: &Pending,
        sent: &HttpRequest,
        latest: &Record,
    ) -> Option<Conversion> {
        const OK: u16 = http::StatusCode::OK.as_u16();
        let is_needed =
            |code| pending.is_needed || self.checks.iter().any(|check| check.as_verb().counts(sent, code));
        let code = match latest.payload_as::<HttpResponse>() {
            Some(response) if is_reply(latest, &pending.request) => response.code,
            _ if requests::has_no_response(sent) && sent.acting_user().is_some() && is_needed(OK) => OK,
            _ => return None,
        };
        // In a replay, a refused request must take its webhook's answer, or the next request would get it.
        let has_used_answer =
            requests::is_refusal(code) && self.recorder.has_called_webhook_since(pending.request.id);
        let mut conversion = requests::step_of(sent, code, is_needed(code) || has_used_answer);
        if let Ok(Some(Step { request: Some(request), .. })) = &mut conversion {
            request.keep_distance(self.run.cluster.revision(), self.first_revision);
        }
        Some(conversion)
    }

    fn convert_etcd_request(&self, pending: &Pending, latest: &Record) -> Option<Conversion> {
        let Pending { request, is_needed } = pending;
        let is_needed_watch = *is_needed && is_etcd_watch(request);
        if !is_reply(latest, request) && !is_needed_watch {
            return None;
        }
        let change = Change::of_response(latest);
        let mut step = etcd::step_of(&self.run, request, &latest.payload.fields(), change, *is_needed);
        if let Some(Step { etcd_request: Some(etcd_request), .. }) = &mut step {
            etcd_request.keep_distance(&self.run, self.first_revision);
        }
        Some(Ok(step))
    }

    fn record_answered(&self, request: &Record, response: &Record, conversion: Conversion) {
        match conversion {
            Ok(Some(step)) => self.record(request, Command::of_request(request, response, &step), step),
            Ok(None) => {}
            Err(Unsupported(action)) => self.recorder.record_unsupported(&action),
        }
    }

    /// Records the writes that etcd has not answered in time, without an outcome. While Raft messages are held, the
    /// clock is stopped and no write completes by itself, so all of them are overdue.
    fn record_overdue_writes(&mut self) {
        self.writes.retain(|id, _| self.pending.contains_key(id));
        if self.writes.is_empty() {
            return;
        }
        let now = if self.run.holds_messages() { Duration::MAX } else { self.run.now() };
        let overdue: Vec<_> = self.writes.extract_if(.., |_, due| *due <= now).collect();
        for (id, _) in overdue {
            let Some(Pending { request, .. }) = self.pending.remove(&id) else { continue };
            let step = match request.payload_as::<HttpRequest>() {
                Some(sent) => requests::step_without_response(sent),
                None => Ok(etcd::step_without_response(&self.run, &request)),
            };
            match step {
                Ok(Some(step)) => self.record(&request, Command::of_change(&request, &step), step),
                Ok(None) => {}
                Err(Unsupported(action)) => self.recorder.record_unsupported(&action),
            }
        }
    }

    fn record(&self, request: &Record, command: Option<Command>, step: Step) {
        if let Some(command) = command {
            self.recorder.note_command(request.at, command);
        }
        // The request directly follows this record in the trace.
        self.recorder.record_step(Moment { at: request.at, after: request.id - 1 }, step);
    }

    /// Whether the request opens a watch whose events a check looks for.
    fn is_watched(&self, record: &Record) -> bool {
        let is_watch = match record.payload_as::<HttpRequest>() {
            Some(sent) => RequestInfo::of(sent.method.as_str(), &sent.target).verb == "watch",
            None => is_etcd_watch(record),
        };
        is_watch && self.patterns.iter().any(|pattern| pattern.expects_watch_events(&record.from))
    }

    fn forget_unanswered(&mut self) {
        let now = self.run.now();
        while let Some(oldest) = self.pending.first_entry()
            && oldest.get().request.at + RESPONSE_TIMEOUT < now
        {
            oldest.remove();
        }
        let oldest = self.pending.keys().next().copied().unwrap_or(RecordId::MAX);
        self.origins = self.origins.split_off(&oldest);
    }
}

fn is_reply(record: &Record, request: &Record) -> bool {
    record.cause == Some(request.id) && record.to == request.from
}

/// Returns the path of a request that reads flow schemas, priority levels or priority classes. The API server stores
/// their default objects when they are first read.
fn path_with_defaults(record: &Record) -> Option<String> {
    let sent = record.payload_as::<HttpRequest>()?;
    let request = RequestInfo::of(sent.method.as_str(), &sent.target);
    let is_read = matches!(request.verb, "get" | "list" | "watch");
    let has_defaults =
        matches!(request.plural, "flowschemas" | "prioritylevelconfigurations" | "priorityclasses");
    (is_read && has_defaults).then(|| request.path.to_owned())
}

/// Whether a record is a request of an external client, other than a dry run. The trace keeps the bodies only of
/// external requests.
fn is_external(record: &Record) -> bool {
    match record.payload_as::<HttpRequest>() {
        Some(sent) => sent.full_request.is_some() && !is_dry_run(sent),
        None => &*record.from == ETCDCTL && (request_of(record).is_some() || is_etcd_watch(record)),
    }
}

/// Whether a record is an external client's request other than a read. It may be a dry run.
fn is_attempt_to_change(record: &Record) -> bool {
    record
        .payload_as::<HttpRequest>()
        .is_some_and(|sent| sent.full_request.is_some() && !sent.method.is_safe())
}

/// Whether `effect` is a write to etcd for an external request whose step does not depend on the response. That of a
/// transaction or of a new lease does.
fn is_write(request: &Record, effect: &Record) -> bool {
    match request.payload_as::<HttpRequest>() {
        Some(sent) => requests::is_change(sent) && effect.payload.kind() == "Txn",
        None => matches!(request_of(effect), Some(Request::Put(_) | Request::DeleteRange(_))),
    }
}

fn is_etcd_watch(record: &Record) -> bool {
    record.payload.kind() == "Watch"
}
