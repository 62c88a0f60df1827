//! Ranks the messages of a run by relevance.
//!
//! | tier | messages |
//! |---|---|
//! | 0 | the writes of clients and their errors; events inside etcd members; the faults of programs |
//! | 1 | the writes of components; votes; containers that start or end; the errors of programs |
//! | 2 | the watch events that caused these; the reads of clients; the status of pods; calls to a node's plugins; replication, if etcd runs alone; the logs of programs; the responses of webhook programs |
//! | 3 | the status of other objects; requests between pods; the calls of a program's functions, and its reads of single objects |
//! | 4 | the API server's writes to etcd; the preparation of containers |
//! | 5 | all other requests, responses and watch events |
//! | 6 | the boot, Events, and the requests of labkit itself |

use std::collections::BTreeMap;

use labkit_cluster::TimelineEntry;
use labkit_sim::RecordId;

use super::summary::kind_of;
use super::{FrameKind, is_etcd, is_plugin, is_program};
use crate::message_fields::MessageFields;

/// The last tier that pictures and diagrams show.
pub(super) const PICTURED: u8 = 4;
const DETAIL: u8 = 5;
pub(super) const LAST: u8 = 6;

/// Returns the tier of each message by id. The messages up to `start` belong to the boot.
pub(super) fn tiers(messages: &[&TimelineEntry], start: RecordId, has_api: bool) -> BTreeMap<RecordId, u8> {
    let mut tiers: BTreeMap<RecordId, u8> = BTreeMap::new();
    for message in messages {
        let is_internal =
            [&message.from, &message.to].into_iter().any(|name| name == "cluster" || name == "lab");
        let is_about_events = message.text.contains("/events") || message.text.contains(" events ");
        let cause = message.cause.and_then(|cause| tiers.get(&cause).copied());
        let tier = match kind_of(message) {
            FrameKind::Event if message.id > start && is_program(&message.from) => of_program_event(message),
            _ if message.id <= start || is_internal || is_about_events => LAST,
            kind if has_api && (is_etcd(&message.from) || is_etcd(&message.to)) => {
                behind_api_server(message, kind, cause)
            }
            FrameKind::Event if message.from.starts_with("node/") => 3,
            FrameKind::Event if is_etcd(&message.from) => 0,
            FrameKind::Event => 1,
            FrameKind::Request => of_request(message),
            FrameKind::Notice => of_response(message, FrameKind::Notice),
            // A response is never more relevant than its request.
            kind => of_response(message, kind).max(cause.unwrap_or(0)),
        };
        tiers.insert(message.id, tier);
    }
    // A watch event is almost as relevant as the messages that it caused.
    let is_notice = |id: &RecordId| {
        let index = messages.binary_search_by_key(id, |message| message.id);
        *id > start && index.is_ok_and(|index| messages[index].fields.resource().is_some())
    };
    for message in messages {
        if let Some(notice) = message.cause.filter(is_notice) {
            tiers.insert(notice, tiers[&notice].min(tiers[&message.id].max(2)));
        }
    }
    tiers
}

fn of_program_event(message: &TimelineEntry) -> u8 {
    match message.kind.as_str() {
        "Fault" => 0,
        "Error" => 1,
        "Log" => 2,
        _ => 3,
    }
}

/// Tier of a message to or from etcd, in a cluster with an API server.
fn behind_api_server(message: &TimelineEntry, kind: FrameKind, cause: Option<u8>) -> u8 {
    match message.kind.as_str() {
        _ if kind == FrameKind::Event => 0,
        _ if is_client(&message.from) => of_request(message),
        _ if is_client(&message.to) => of_response(message, kind),
        "PreVote" | "Vote" => 1,
        "Txn" => cause.map_or(DETAIL, |cause| cause.max(PICTURED)),
        _ => DETAIL,
    }
}

fn of_request(message: &TimelineEntry) -> u8 {
    let path = message.fields.path();
    let resource = path.map(super::label::short_path).unwrap_or_default();
    let by_client = is_client(&message.from);
    let by_kubelet = message.from.starts_with("kubelet/");
    let is_system = path.is_some_and(|path| path.contains("/namespaces/kube-"));
    match message.kind.as_str() {
        // Discovery and OpenAPI.
        "GET" if resource.starts_with("/api") || resource.starts_with("/openapi") => DETAIL,
        "GET" | "Range" | "Watch" if by_client => 2,
        "GET" if is_program(&message.from) && resource.contains('/') => 3,
        "LeaseKeepAlive" | "LeaseTimeToLive" => 3,
        "GET" | "Range" | "Watch" | "ReadIndex" | "Status" | "MemberList" => DETAIL,
        _ if by_client => 0,
        _ if is_program(&message.from) => 1,
        // The controllers fill the system's namespaces shortly after the boot.
        "POST" if is_system && ["serviceaccounts", "configmaps"].contains(&resource.as_str()) => LAST,
        "AppendEntries" | "Propose" | "InstallSnapshot" => 2,
        "HTTP" | "DNS" | "Connect" | "Datagram" => 3,
        "StartContainer" | "StopContainer" | "ContainerDied" => 1,
        _ if is_plugin(&message.to) || is_plugin(&message.from) => 2,
        _ if message.to.starts_with("node/") => PICTURED,
        _ if resource.ends_with("/token") || resource.ends_with("reviews") => DETAIL,
        _ if resource.ends_with("/status") => match resource.split('/').next() {
            Some("nodes") if by_kubelet => DETAIL,
            Some("nodes") => 1,
            Some("pods") => 2,
            _ => 3,
        },
        _ => 1,
    }
}

fn of_response(message: &TimelineEntry, kind: FrameKind) -> u8 {
    match kind {
        FrameKind::Failure if is_client(&message.to) => 0,
        FrameKind::Failure if is_program(&message.to) => 1,
        _ if is_client(&message.to) || is_etcd(&message.to) => 2,
        _ if is_plugin(&message.from) || is_program(&message.from) => 2,
        _ => DETAIL,
    }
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
        || name == "cluster"
        || name == "lab"
        || COMPONENTS.iter().any(|kind| name.starts_with(kind)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::picture::summary::message;

    #[test]
    fn writes_and_their_watch_events_are_more_relevant_than_routine_messages() {
        let cases = [
            ("kubelet/worker1", "apiServer/0", "POST /api/v1/nodes", None, LAST),
            ("kubectl", "apiServer/0", "POST /api/v1/pods", None, 0),
            ("apiServer/0", "etcd1", "Txn /registry/pods/web", Some(2), 4),
            ("apiServer/0", "scheduler/0", "ADDED pods web", Some(3), 2),
            ("apiServer/0", "kubelet/worker1", "ADDED pods web", Some(3), 5),
            ("scheduler/0", "apiServer/0", "POST /api/v1/pods/web/binding", Some(4), 1),
            ("kubelet/worker1", "apiServer/0", "PATCH /api/v1/nodes/worker1/status", None, 5),
            ("controllerManager/0", "apiServer/0", "PUT /api/v1/nodes/worker2/status", None, 1),
            ("scheduler/0", "apiServer/0", "POST /api/v1/events", Some(4), LAST),
            ("kubectl", "apiServer/0", "GET /apis", None, 5),
            ("cri/worker1", "cni/worker1", "ADD", None, 2),
            ("cni/worker1", "cri/worker1", "ADDResponse", None, 2),
            ("program/sites", "apiServer/0", "PUT /api/v1/pods/web/status", None, 1),
            ("program/sites", "apiServer/0", "GET /api/v1/pods", None, 5),
            ("program/sites-0", "program/sites-0", "Fault", None, 0),
            ("program/sites", "program/sites", "Error no events yet", None, 1),
            ("program/sites", "program/sites", "Call", None, 3),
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
