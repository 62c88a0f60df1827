//! Ranks the messages of a run by relevance.
//!
//! | tier | messages |
//! |---|---|
//! | `Cause` | the writes of clients and their errors; events inside etcd members; the faults of programs |
//! | `Reaction` | the writes of components; votes; containers that start or end; the errors of programs |
//! | `Context` | the watch events that caused these; the reads of clients; the status of pods; calls to a node's plugins; replication, if etcd runs alone; the logs of programs; the responses of webhook programs |
//! | `Status` | the status of other objects; requests between pods; the calls of a program's functions, and its reads of single objects |
//! | `Internals` | the API server's writes to etcd; the preparation of containers |
//! | `Detail` | all other requests, responses and watch events |
//! | `Background` | the boot, Events, and the requests of labkit itself |

use std::collections::BTreeMap;

use labkit_cluster::TimelineEntry;
use labkit_sim::RecordId;

use super::summary::kind_of;
use super::{FrameKind, is_etcd, is_plugin, is_program};
use crate::message_fields::MessageFields;

/// The relevance of a message. The variants are ordered from the most relevant to the least.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Tier {
    Cause,
    Reaction,
    Context,
    Status,
    Internals,
    Detail,
    Background,
}

impl Tier {
    pub const ALL: [Tier; 7] = [
        Tier::Cause,
        Tier::Reaction,
        Tier::Context,
        Tier::Status,
        Tier::Internals,
        Tier::Detail,
        Tier::Background,
    ];

    /// The last tier that pictures and diagrams show.
    pub const LAST_PICTURED: Tier = Tier::Internals;
}

/// Returns the tier of each message by id. The messages up to `start` belong to the boot.
pub(super) fn tiers(messages: &[&TimelineEntry], start: RecordId, has_api: bool) -> BTreeMap<RecordId, Tier> {
    let mut tiers: BTreeMap<RecordId, Tier> = BTreeMap::new();
    for message in messages {
        let kind = kind_of(message);
        let is_of_boot = message.id <= start;
        let cause = message.cause.and_then(|cause| tiers.get(&cause).copied());
        let tier = if kind == FrameKind::Event && !is_of_boot && is_program(&message.from) {
            of_program_event(message)
        } else if is_of_boot || is_background(message) {
            Tier::Background
        } else if has_api && (is_etcd(&message.from) || is_etcd(&message.to)) {
            behind_api_server(message, kind, cause)
        } else {
            of_message(message, kind, cause)
        };
        tiers.insert(message.id, tier);
    }
    promote_watch_events(&mut tiers, messages, start);
    tiers
}

/// Makes each watch event almost as relevant as the messages that it has caused.
fn promote_watch_events(tiers: &mut BTreeMap<RecordId, Tier>, messages: &[&TimelineEntry], start: RecordId) {
    let is_watch_event = |id: &RecordId| {
        let index = messages.binary_search_by_key(id, |message| message.id);
        *id > start && index.is_ok_and(|index| messages[index].fields.resource().is_some())
    };
    for message in messages {
        if let Some(event) = message.cause.filter(is_watch_event) {
            let promoted = tiers[&message.id].max(Tier::Context);
            tiers.insert(event, tiers[&event].min(promoted));
        }
    }
}

/// Whether a message is one of labkit's own, or is about Event objects.
fn is_background(message: &TimelineEntry) -> bool {
    let is_about_events = message.text.contains("/events") || message.text.contains(" events ");
    is_labkit(&message.from) || is_labkit(&message.to) || is_about_events
}

fn of_message(message: &TimelineEntry, kind: FrameKind, cause: Option<Tier>) -> Tier {
    match kind {
        FrameKind::Event if message.from.starts_with("node/") => Tier::Status,
        FrameKind::Event if is_etcd(&message.from) => Tier::Cause,
        FrameKind::Event => Tier::Reaction,
        FrameKind::Request => of_request(message),
        FrameKind::Notice => of_response(message, kind),
        // A response is never more relevant than its request.
        _ => of_response(message, kind).max(cause.unwrap_or(Tier::Cause)),
    }
}

fn of_program_event(message: &TimelineEntry) -> Tier {
    match message.kind.as_str() {
        "Fault" => Tier::Cause,
        "Error" => Tier::Reaction,
        "Log" => Tier::Context,
        _ => Tier::Status,
    }
}

/// Tier of a message to or from etcd, in a cluster with an API server.
fn behind_api_server(message: &TimelineEntry, kind: FrameKind, cause: Option<Tier>) -> Tier {
    match message.kind.as_str() {
        _ if kind == FrameKind::Event => Tier::Cause,
        _ if is_client(&message.from) => of_request(message),
        _ if is_client(&message.to) => of_response(message, kind),
        "PreVote" | "Vote" => Tier::Reaction,
        "Txn" => cause.map_or(Tier::Detail, |cause| cause.max(Tier::Internals)),
        _ => Tier::Detail,
    }
}

fn of_request(message: &TimelineEntry) -> Tier {
    let path = message.fields.path();
    let resource = path.map(super::label::short_path).unwrap_or_default();
    let by_client = is_client(&message.from);
    let by_kubelet = message.from.starts_with("kubelet/");
    let is_system = path.is_some_and(|path| path.contains("/namespaces/kube-"));
    match message.kind.as_str() {
        // Discovery and OpenAPI.
        "GET" if resource.starts_with("/api") || resource.starts_with("/openapi") => Tier::Detail,
        "GET" | "Range" | "Watch" if by_client => Tier::Context,
        "GET" if is_program(&message.from) && resource.contains('/') => Tier::Status,
        "LeaseKeepAlive" | "LeaseTimeToLive" => Tier::Status,
        "GET" | "Range" | "Watch" | "ReadIndex" | "Status" | "MemberList" => Tier::Detail,
        _ if by_client => Tier::Cause,
        _ if is_program(&message.from) => Tier::Reaction,
        // The controllers fill the system's namespaces shortly after the boot.
        "POST" if is_system && ["serviceaccounts", "configmaps"].contains(&resource.as_str()) => {
            Tier::Background
        }
        "AppendEntries" | "Propose" | "InstallSnapshot" => Tier::Context,
        "HTTP" | "DNS" | "Connect" | "Datagram" => Tier::Status,
        "StartContainer" | "StopContainer" | "ContainerDied" => Tier::Reaction,
        _ if is_plugin(&message.to) || is_plugin(&message.from) => Tier::Context,
        _ if message.to.starts_with("node/") => Tier::Internals,
        _ if resource.ends_with("/token") || resource.ends_with("reviews") => Tier::Detail,
        _ if resource.ends_with("/status") => match resource.split('/').next() {
            Some("nodes") if by_kubelet => Tier::Detail,
            Some("nodes") => Tier::Reaction,
            Some("pods") => Tier::Context,
            _ => Tier::Status,
        },
        _ => Tier::Reaction,
    }
}

fn of_response(message: &TimelineEntry, kind: FrameKind) -> Tier {
    match kind {
        FrameKind::Failure if is_client(&message.to) => Tier::Cause,
        FrameKind::Failure if is_program(&message.to) => Tier::Reaction,
        _ if is_client(&message.to) || is_etcd(&message.to) => Tier::Context,
        _ if is_plugin(&message.from) || is_program(&message.from) => Tier::Context,
        _ => Tier::Detail,
    }
}

fn is_labkit(name: &str) -> bool {
    matches!(name, "cluster" | "lab")
}

/// Whether the name belongs to a client: kubectl, etcdctl or a load generator.
pub(super) fn is_client(name: &str) -> bool {
    const COMPONENTS: [&str; 8] = [
        "apiServer/",
        "cloud/",
        "cloudControllerManager/",
        "controllerManager/",
        "scheduler/",
        "kubelet/",
        "kubeProxy/",
        "node/",
    ];
    !(is_etcd(name)
        || is_plugin(name)
        || is_program(name)
        || is_labkit(name)
        || COMPONENTS.iter().any(|kind| name.starts_with(kind)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::picture::summary::message;

    #[test]
    fn writes_and_their_watch_events_are_more_relevant_than_routine_messages() {
        let cases = [
            ("kubelet/worker1", "apiServer/0", "POST /api/v1/nodes", None, Tier::Background),
            ("kubectl", "apiServer/0", "POST /api/v1/pods", None, Tier::Cause),
            ("apiServer/0", "etcd1", "Txn /registry/pods/web", Some(2), Tier::Internals),
            ("apiServer/0", "scheduler/0", "ADDED pods web", Some(3), Tier::Context),
            ("apiServer/0", "kubelet/worker1", "ADDED pods web", Some(3), Tier::Detail),
            ("scheduler/0", "apiServer/0", "POST /api/v1/pods/web/binding", Some(4), Tier::Reaction),
            ("kubelet/worker1", "apiServer/0", "PATCH /api/v1/nodes/worker1/status", None, Tier::Detail),
            ("controllerManager/0", "apiServer/0", "PUT /api/v1/nodes/worker2/status", None, Tier::Reaction),
            ("scheduler/0", "apiServer/0", "POST /api/v1/events", Some(4), Tier::Background),
            ("kubectl", "apiServer/0", "GET /apis", None, Tier::Detail),
            ("cri/worker1", "cni/worker1", "ADD", None, Tier::Context),
            ("cni/worker1", "cri/worker1", "ADDResponse", None, Tier::Context),
            ("program/sites", "apiServer/0", "PUT /api/v1/pods/web/status", None, Tier::Reaction),
            ("program/sites", "apiServer/0", "GET /api/v1/pods", None, Tier::Detail),
            ("program/sites-0", "program/sites-0", "Fault", None, Tier::Cause),
            ("program/sites", "program/sites", "Error no events yet", None, Tier::Reaction),
            ("program/sites", "program/sites", "Call", None, Tier::Status),
        ];
        let messages = (1..).zip(cases).map(|(id, (from, to, text, cause, _))| {
            let mut entry = TimelineEntry { cause, ..message(id, from, to, text) };
            entry.fields["resource"] = (entry.kind == "ADDED").then_some("pods").into();
            entry
        });
        let messages: Vec<TimelineEntry> = messages.collect();
        let tiers = tiers(&messages.iter().collect::<Vec<_>>(), 1, true);
        assert_eq!(tiers.into_values().collect::<Vec<_>>(), cases.map(|case| case.4));
    }
}
