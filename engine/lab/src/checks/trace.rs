//! `trace`: checks that messages were sent in a given order.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures::future::BoxFuture;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use labkit_cluster::TimelineEntry;
use labkit_cluster::client::HttpRequest;
use labkit_cluster::timeline::timeline_of;
use labkit_sim::{Record, RecordId};

use super::compare::compare;
use super::request_info::is_dry_run;
use crate::run::Run;
use crate::text::{Text, text};
use crate::verbs::{CheckResult, CheckVerb};

/// `trace: {order: [{from: scheduler/0, kind: POST, text: /binding}, {to: kubelet/worker1, kind: MODIFIED}]}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct TraceCheck {
    /// The messages, in order. Other messages may come in between. Dry runs and their responses are ignored.
    #[schemars(length(min = 1))]
    pub order: Vec<MessagePattern>,
}

/// Matches a message. Omitted fields match anything.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("minProperties" = 1))]
pub struct MessagePattern {
    /// The sender, such as kubectl or etcd1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The receiver.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// The type of the message. For a request to an API server, it is the method: GET, POST, PUT, PATCH, DELETE. For a
    /// response, it is the status: 201 Created, 409 Conflict; the trace has no response to a successful read. Watch
    /// events: ADDED, MODIFIED, DELETED. Calls to etcd: Range, Put, DeleteRange, Txn, Compact, Watch, LeaseGrant,
    /// MemberAdd, MoveLeader, Snapshot. Responses end in Response: PutResponse. Messages between etcd members:
    /// AppendEntries, PreVote, Vote, InstallSnapshot, TimeoutNow, Propose, ReadIndex and their responses. Events inside
    /// a member: BecomeLeader, Exit, ClockDrift, Repair. Events inside the scheduler: Schedule. Calls from a kubelet to
    /// its runtime: RunPodSandbox, PullImage, CreateContainer, StartContainer, StopContainer, RemovePodSandbox, Exec.
    /// Events from the runtime: ContainerDied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<String>,
    /// Text that the message's line in the timeline must contain.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
    /// The fields that the message must have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "std::collections::BTreeMap<String, Value>")]
    pub fields: Option<Value>,
}

/// The search for the messages of a check.
#[derive(Debug, Default)]
struct Search {
    matched: Vec<TimelineEntry>,
    dry_runs: BTreeSet<RecordId>,
}

impl TraceCheck {
    fn add(&self, search: &mut Search, record: &Record) {
        let Some(next) = self.order.get(search.matched.len()) else { return };
        if record.payload_as::<HttpRequest>().is_some_and(is_dry_run) {
            search.dry_runs.insert(record.id);
        } else if record.cause.is_none_or(|cause| !search.dry_runs.contains(&cause)) {
            search.matched.extend(next.matching_entry(record));
        }
    }
}

impl CheckVerb for TraceCheck {
    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let add = |search: &mut Search, record: &Record| self.add(search, record);
            let matched = run.trace_folds().fold(self, add, |search| search.matched.clone());
            let total = u32::try_from(self.order.len()).unwrap_or(u32::MAX);
            let held = u32::try_from(matched.len()).unwrap_or(total);
            let line = |entry: &TimelineEntry| format!("{} → {}: {}", entry.from, entry.to, entry.text);
            let missing = self.order.get(matched.len()).map(MessagePattern::description);
            let order: Vec<Text> =
                self.order.iter().map(MessagePattern::description).map(Text::plain).collect();
            let expected = Text::joined(&order, " → ");
            let actual = match (missing, matched.last()) {
                (None, _) => Text::new("in that order", "그 순서대로임"),
                (Some(missing), None) => text!("no {missing}", "{missing} 없음"),
                (Some(missing), Some(last)) => Text::new(
                    &format!("no {missing} after {}", line(last)),
                    &format!("{} 다음에 {missing} 없음", line(last)),
                ),
            };
            let evidence = json!({"met": matched.iter().map(|entry| json!({"id": entry.id, "atMs": entry.at_ms, "line": line(entry)})).collect::<Vec<_>>()});
            CheckResult { held, total, expected, actual, error: None, evidence }
        })
    }
}

impl MessagePattern {
    /// Returns the record's entry in the timeline if it matches.
    pub(crate) fn matching_entry(&self, record: &Record) -> Option<TimelineEntry> {
        let is =
            |wanted: &Option<String>, actual: &str| wanted.as_deref().is_none_or(|wanted| wanted == actual);
        if !(is(&self.from, &record.from)
            && is(&self.to, &record.to)
            && is(&self.kind, record.payload.kind()))
        {
            return None;
        }
        timeline_of([record]).pop().filter(|entry| {
            self.text.as_ref().is_none_or(|text| entry.text.contains(text.as_str()))
                && self.fields.as_ref().is_none_or(|fields| compare(fields, &entry.fields).0.is_empty())
        })
    }

    /// Whether the pattern may match an event that a watch delivers to this client.
    pub(crate) fn expects_watch_events(&self, client: &str) -> bool {
        let is_event = |kind: &str| matches!(kind, "ADDED" | "MODIFIED" | "DELETED" | "WatchResponse");
        self.to.as_deref() == Some(client) && self.kind.as_deref().is_none_or(is_event)
    }

    fn description(&self) -> String {
        let mut text = self.kind.clone().unwrap_or_else(|| "message".to_owned());
        for (word, value) in [("from", &self.from), ("to", &self.to), ("with", &self.text)] {
            if let Some(value) = value {
                text.push_str(&format!(" {word} {value}"));
            }
        }
        if let Some(fields) = &self.fields {
            text.push_str(&format!(" {fields}"));
        }
        text
    }
}
