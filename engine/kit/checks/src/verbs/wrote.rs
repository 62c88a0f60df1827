//! `wrote`: counts the API writes of a component.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_cluster::client::HttpResponse;
use labkit_notation::objects::ObjectRef;
use labkit_reports::report::FaultReport;
use labkit_reports::request_info::RequestInfo;
use labkit_run::findings::bounds::{missing_number, wanted, within};
use labkit_run::findings::{Datum, Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator};
use labkit_sim::Record;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::check_verb::{CheckVerb, Input, Sort};

/// `wrote: {by: scheduler/0, since: faults.crash, is: 0}`: counts the writes that the API server accepted. Leases,
/// which leaders and nodes renew continuously, and reviews, such as SubjectAccessReview, are not counted.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct WroteCheck {
    /// The component, such as controllerManager/0, scheduler/1 or kubelet/worker1. faults.ID refers to the target of
    /// that fault.
    #[schemars(length(min = 1))]
    pub by: String,
    /// The start of the period: task is the start of the task; faults.ID is the moment when the fault was injected;
    /// faults.ID.healedAt is the moment when it was healed.
    #[serde(default = "task", skip_serializing_if = "is_task")]
    pub since: String,
    /// The exact number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub is: Option<u64>,
    /// The minimum number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_least: Option<u64>,
    /// The maximum number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at_most: Option<u64>,
}

const TASK: &str = "task";
/// `faults.ID` names a fault, and `faults.ID.healedAt` the end of it.
const FAULT_PREFIX: &str = "faults.";
const HEALED_SUFFIX: &str = ".healedAt";

fn task() -> String {
    TASK.to_owned()
}

fn is_task(since: &String) -> bool {
    since == TASK
}

/// The meaning of `since`. A fault is named by its id.
enum PeriodStart<'a> {
    Task,
    Injection(&'a str),
    Healing(&'a str),
}

/// A write that the API server accepted.
#[derive(Debug)]
struct Write {
    at: Duration,
    writer: Arc<str>,
    /// For example `POST /api/v1/namespaces/default/pods/web/binding`.
    request: String,
}

/// The API groups of Leases and of reviews.
const UNCOUNTED_GROUPS: [&str; 3] = ["coordination.k8s.io", "authorization.k8s.io", "authentication.k8s.io"];

/// Maximum number of writes in the evidence.
const SHOWN_MAX: usize = 5;

impl CheckVerb for WroteCheck {
    fn input(&self) -> Input {
        Input::ComponentMessages
    }

    fn sort(&self) -> Sort {
        Sort::of_count(self.is, self.at_most)
    }

    fn needed(&self) -> Vec<ObjectRef> {
        Vec::new()
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            // The writer and the period may depend on a fault that has not been injected yet, so all writes are kept.
            let add = |writes: &mut Vec<Write>, record: &Record| writes.extend(accepted_write(record));
            let writes = match run.trace_folds().fold(self, add, |writes| self.select(run, writes)) {
                Ok(writes) => writes,
                Err(error) => return CheckResult::failed(error),
            };
            let count = writes.len() as u64;
            let holds = within(count, self.is, self.at_least, self.at_most);
            let evidence = json!({"writes": writes.iter().take(SHOWN_MAX).collect::<Vec<_>>()});
            let bounds = wanted(self.is, self.at_least, self.at_most);
            let mut facts = vec![Fact::new(self.label(), writes.len()).wanting(bounds)];
            facts.extend(writes.last().map(|write| Fact::new(text!("the last one"), Datum::plain(write))));
            let writer = self.writer(run).unwrap_or_else(|_| self.by.clone());
            CheckResult::one(holds, Finding::about(writer, facts)).with_evidence(evidence)
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.api_server(at);
        if self.is.is_none() && self.at_least.is_none() && self.at_most.is_none() {
            validator.report(at, missing_number());
        }
        let faults: Vec<String> =
            validator.names.faults.iter().map(|id| format!("{FAULT_PREFIX}{id}")).collect();
        let mut known: Vec<String> = validator.writers.clone();
        known.extend(faults.iter().cloned());

        validator.one_of(&format!("{at}/by"), &text!("component"), &self.by, &known);
        let healed: Vec<String> = faults.iter().map(|fault| format!("{fault}{HEALED_SUFFIX}")).collect();
        let moments: Vec<&str> =
            [TASK].into_iter().chain(faults.iter().chain(&healed).map(String::as_str)).collect();
        validator.one_of(&format!("{at}/since"), &text!("start time"), &self.since, &moments);
    }
}

impl WroteCheck {
    fn period_start(&self) -> PeriodStart<'_> {
        let Some(fault) = self.since.strip_prefix(FAULT_PREFIX) else { return PeriodStart::Task };
        match fault.strip_suffix(HEALED_SUFFIX) {
            Some(id) => PeriodStart::Healing(id),
            None => PeriodStart::Injection(fault),
        }
    }

    /// The label of the count in a finding.
    fn label(&self) -> Text {
        match self.period_start() {
            PeriodStart::Task => text!("API writes in this task"),
            PeriodStart::Healing(id) => text!("API writes since the fault {id} was healed"),
            PeriodStart::Injection(id) => text!("API writes since the fault {id} was injected"),
        }
    }

    /// Returns the requests of the writes that the check counts.
    fn select(&self, run: &Run, writes: &[Write]) -> Result<Vec<String>, Text> {
        let writer = self.writer(run)?;
        let since = self.start_time(run)?;
        let counted = writes.iter().filter(|write| write.at >= since && *write.writer == *writer);
        Ok(counted.map(|write| write.request.clone()).collect())
    }

    /// The component's name in the trace.
    fn writer(&self, run: &Run) -> Result<String, Text> {
        match self.by.strip_prefix(FAULT_PREFIX) {
            Some(id) => injected_fault(run, id).map(|fault| fault.target),
            None => Ok(self.by.clone()),
        }
    }

    /// The time from which writes count. Fails if it has not come yet.
    fn start_time(&self, run: &Run) -> Result<Duration, Text> {
        match self.period_start() {
            PeriodStart::Task => Ok(run.task_start().at),
            PeriodStart::Injection(id) => Ok(Duration::from_millis(injected_fault(run, id)?.at_ms)),
            PeriodStart::Healing(id) => match injected_fault(run, id)?.healed_ms {
                Some(healed_ms) => Ok(Duration::from_millis(healed_ms)),
                None => Err(text!("the fault {id} has not been healed")),
            },
        }
    }
}

fn injected_fault(run: &Run, id: &str) -> Result<FaultReport, Text> {
    let found = run.fault_reports().into_iter().find(|fault| fault.id == id && fault.error.is_none());
    found.ok_or_else(|| text!("the fault {id} has not been injected"))
}

/// Returns the write that a successful response confirms.
fn accepted_write(record: &Record) -> Option<Write> {
    let response =
        record.payload_as::<HttpResponse>().filter(|response| (200..300).contains(&response.code))?;
    let method = response.method.as_str();
    let request = RequestInfo::of(method, &response.target);
    if method == "GET" || UNCOUNTED_GROUPS.contains(&request.group) {
        return None;
    }
    Some(Write { at: record.at, writer: record.to.clone(), request: format!("{method} {}", request.path) })
}
