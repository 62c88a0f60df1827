//! The pattern of a message in the trace. Checks look for such messages, and a live lab records the requests that cause
//! them.

use labkit_cluster::TimelineEntry;
use labkit_cluster::timeline::timeline_of;
use labkit_notation::template::plain_text;
use labkit_run::pattern::compare;
use labkit_run::words::Words;
use labkit_sim::Record;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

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

impl MessagePattern {
    /// Returns the record's entry in the timeline if it matches.
    pub fn matching_entry(&self, record: &Record) -> Option<TimelineEntry> {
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
    pub fn expects_watch_events(&self, client: &str) -> bool {
        let is_event = |kind: &str| matches!(kind, "ADDED" | "MODIFIED" | "DELETED" | "WatchResponse");
        self.to.as_deref() == Some(client) && self.kind.as_deref().is_none_or(is_event)
    }

    /// For example `POST request from scheduler/0 that mentions "/binding"`.
    pub(crate) fn description(&self, words: Words<'_>) -> Text {
        let written = |value: &Option<String>| value.as_deref().map(|value| words.written(value));
        let mut message = match self.kind.as_deref() {
            None => text!("message"),
            Some(verb @ ("GET" | "POST" | "PUT" | "PATCH" | "DELETE")) => text!("{verb} request"),
            Some(kind @ ("ADDED" | "MODIFIED" | "DELETED")) => text!("watch event {kind}"),
            Some(kind) => text!("message of the type {kind}", kind = words.written(kind)),
        };
        if let Some(from) = written(&self.from) {
            message = text!("{message} from {from}");
        }
        if let Some(to) = written(&self.to) {
            message = text!("{message} to {to}");
        }
        if let Some(part) = written(&self.text) {
            message = text!("{message} that mentions \"{part}\"");
        }
        for (field, value) in self.fields.iter().filter_map(Value::as_object).flatten() {
            let clauses = text!("whose {field} is {value}", value = words.written(&plain_text(value)));
            message = text!("{objects} {clauses}", objects = message);
        }
        message
    }
}
