//! The pattern of a message in the trace. Checks look for such messages, and a live lab records the requests that cause
//! them.

use labkit_cluster::TimelineEntry;
use labkit_cluster::timeline::timeline_of;
use labkit_run::pattern::compare;
use labkit_sim::Record;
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
        if !self.matches_envelope(record) {
            return None;
        }
        let entry = timeline_of([record]).pop()?;
        let matches = self.text.as_ref().is_none_or(|text| entry.text.contains(text.as_str()))
            && self.fields.as_ref().is_none_or(|fields| compare(fields, &entry.fields).is_match());
        matches.then_some(entry)
    }

    /// Whether a record has the sender, the receiver and the kind.
    pub(crate) fn matches_envelope(&self, record: &Record) -> bool {
        let is =
            |wanted: &Option<String>, actual: &str| wanted.as_deref().is_none_or(|wanted| wanted == actual);
        is(&self.from, &record.from) && is(&self.to, &record.to) && is(&self.kind, record.payload.kind())
    }

    /// Whether the pattern may match an event that a watch delivers to this client.
    pub fn expects_watch_events(&self, client: &str) -> bool {
        let is_event = |kind: &str| matches!(kind, "ADDED" | "MODIFIED" | "DELETED" | "WatchResponse");
        self.to.as_deref() == Some(client) && self.kind.as_deref().is_none_or(is_event)
    }
}
