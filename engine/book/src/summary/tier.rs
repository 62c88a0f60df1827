//! Ranks the messages of a run by relevance. Tier 0 is always shown, and [`LAST`] contains internal messages.
//!
//! Messages that were caused by a user's action are relevant. So are messages about the same objects from a component
//! that restarts and lists them again. Other messages from components are routine, unless they are about the target of
//! a fault.

use std::collections::{BTreeMap, BTreeSet};

use super::{MessageType, message_type};
use crate::page::{Message, RunPage};

/// Tier of internal messages.
pub const LAST: u8 = 6;

/// Time after a fault or a step during which etcd's own messages are relevant.
const AFTERMATH_MS: u64 = 60_000;

/// Information about the run that the ranking depends on.
struct RunContext<'a> {
    change_times: &'a [u64],
    /// Id of the first message from a client. Earlier messages belong to the boot.
    first_client_message: u64,
    /// Messages that a client caused, directly or through an object that it wrote.
    caused_by_client: BTreeSet<u64>,
    /// Messages about Kubernetes Events, and messages caused by them.
    about_events: BTreeSet<u64>,
    /// Last part of each fault's target: `worker2`.
    fault_targets: BTreeSet<&'a str>,
    /// Whether there is an API server. Messages between it and etcd are less relevant.
    has_api: bool,
}

/// Returns the tier of each message by id. Heartbeats are left out.
pub(super) fn tiers(run: &RunPage, change_times: &[u64]) -> BTreeMap<u64, u8> {
    let run_context = run_context(run, change_times);
    let relevant = || run.messages.iter().filter(|message| !message.noise && !is_internal(message));
    let mut tiers: BTreeMap<u64, u8> =
        relevant().map(|message| (message.id, run_context.tier(message))).collect();
    // A watch event is as relevant as the messages that it caused.
    let effect_tiers: BTreeMap<u64, u8> = relevant().fold(BTreeMap::new(), |mut effect_tiers, message| {
        if let (Some(cause), Some(tier)) = (message.cause, tiers.get(&message.id)) {
            let best = effect_tiers.entry(cause).or_insert(*tier);
            *best = (*best).min(*tier);
        }
        effect_tiers
    });
    for notice in relevant().filter(|message| message_type(message) == MessageType::Notice) {
        if effect_tiers.get(&notice.id).is_some_and(|tier| *tier <= 1) {
            tiers.insert(notice.id, 2);
        }
    }
    tiers
}

fn run_context<'a>(run: &'a RunPage, change_times: &'a [u64]) -> RunContext<'a> {
    let about_events = with_effects(run, |message| message.text.contains("/events"));
    let caused_by_client = with_effects(run, |message| is_client(&message.from));
    let written = |message: &&Message| message.kind == "Txn" && !about_events.contains(&message.id);
    let names: BTreeSet<&str> = run
        .messages
        .iter()
        .filter(written)
        .filter(|message| caused_by_client.contains(&message.id))
        .filter_map(written_name)
        .collect();
    let is_known_object = |name: &str| {
        names.iter().any(|known| {
            name.strip_prefix(known).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
        })
    };
    let continued: BTreeSet<u64> = run
        .messages
        .iter()
        .filter(written)
        .filter(|message| written_name(message).is_some_and(is_known_object))
        .filter_map(|message| message.cause)
        .collect();
    RunContext {
        change_times,
        first_client_message: run
            .messages
            .iter()
            .find(|message| is_client(&message.from))
            .map_or(0, |message| message.id),
        caused_by_client: with_effects(run, |message| {
            let pod =
                message.fields.get("pod").and_then(|pod| pod.as_str()).and_then(|pod| pod.rsplit('/').next());
            is_client(&message.from) || continued.contains(&message.id) || pod.is_some_and(is_known_object)
        }),
        about_events,
        fault_targets: run.faults.iter().filter_map(|fault| fault.target.rsplit('/').next()).collect(),
        has_api: run.messages.iter().any(|message| message.to.starts_with("apiServer")),
    }
}

/// Returns the messages that match, and all messages caused by them.
fn with_effects(run: &RunPage, matches: impl Fn(&Message) -> bool) -> BTreeSet<u64> {
    run.messages.iter().fold(BTreeSet::new(), |mut found, message| {
        if matches(message) || message.cause.is_some_and(|cause| found.contains(&cause)) {
            found.insert(message.id);
        }
        found
    })
}

/// Name of the object whose key a transaction writes.
fn written_name(message: &Message) -> Option<&str> {
    message.fields.get("key")?.as_str()?.rsplit('/').next()
}

impl RunContext<'_> {
    fn tier(&self, message: &Message) -> u8 {
        let is_boot = message.id < self.first_client_message
            && self.change_times.first().is_none_or(|change| message.at_ms <= *change);
        if is_boot {
            return if message.kind == "BecomeLeader" && !self.has_api { 1 } else { LAST };
        }
        if self.about_events.contains(&message.id) {
            return LAST;
        }
        let by_client = is_client(&message.from) || is_client(&message.to);
        let message_type = message_type(message);
        if self.has_api && (is_etcd(&message.from) || is_etcd(&message.to)) && !by_client {
            return self.etcd_tier(message, message_type);
        }
        let is_news =
            self.caused_by_client.contains(&message.id) || (!self.has_api && self.is_after_change(message));
        let of_read = message.fields.get("method").is_some_and(|method| method == "GET");
        let is_raft = message.kind.starts_with("AppendEntries") || message.kind == "Propose";
        match message_type {
            MessageType::Event => 0,
            MessageType::Failure if by_client && !of_read => 0,
            MessageType::Failure if by_client => 2,
            MessageType::Failure => 4,
            MessageType::Notice => 5,
            MessageType::Request | MessageType::Reply if message.kind.starts_with("Status") => 3,
            MessageType::Reply if by_client || !self.has_api => 2,
            MessageType::Reply => 4,
            MessageType::Request if is_read(message) && by_client => 2,
            MessageType::Request if is_read(message) => 5,
            MessageType::Request if by_client => 0,
            MessageType::Request if self.mentions_fault_target(message) => 1,
            MessageType::Request if is_status(message) && message.from.starts_with("kubelet") && is_news => 2,
            MessageType::Request if is_status(message) => 4,
            MessageType::Request if is_preparation(message) => 3,
            MessageType::Request if is_raft => 2,
            MessageType::Request if is_news => 1,
            MessageType::Request => 4,
        }
    }

    /// Tier of an etcd message if there is an API server. Writes that a client caused and leader elections are
    /// relevant.
    fn etcd_tier(&self, message: &Message, message_type: MessageType) -> u8 {
        let is_write = ["Txn", "Put", "DeleteRange"].contains(&message.kind.as_str());
        match message_type {
            MessageType::Event if self.is_after_change(message) => 0,
            MessageType::Request if is_write && self.caused_by_client.contains(&message.id) => 3,
            MessageType::Request if message.kind.ends_with("Vote") && self.is_after_change(message) => 1,
            MessageType::Failure if is_write => 2,
            _ => LAST,
        }
    }

    fn is_after_change(&self, message: &Message) -> bool {
        self.change_times
            .iter()
            .any(|change| message.at_ms.checked_sub(*change).is_some_and(|after| after <= AFTERMATH_MS))
    }

    fn mentions_fault_target(&self, message: &Message) -> bool {
        let words = || message.text.split(['/', ' ']);
        self.change_times.first().is_some_and(|first| message.at_ms >= *first)
            && words().any(|word| self.fault_targets.contains(word))
    }
}

/// Whether the name belongs to a client: kubectl, etcdctl or a load generator.
fn is_client(name: &str) -> bool {
    const COMPONENTS: [&str; 8] =
        ["apiServer", "controllerManager", "scheduler", "kubelet/", "kubeProxy/", "node/", "cluster", "lab"];
    !is_etcd(name) && !COMPONENTS.iter().any(|component| name.starts_with(component))
}

fn is_etcd(name: &str) -> bool {
    name.strip_prefix("etcd").is_some_and(|number| number.chars().all(|c| c.is_ascii_digit()))
}

/// Whether the message belongs to labkit itself, such as its readiness check of the nodes.
fn is_internal(message: &Message) -> bool {
    [&message.from, &message.to].into_iter().any(|name| name == "cluster" || name == "lab")
}

fn is_read(message: &Message) -> bool {
    ["GET", "Range", "Watch"].contains(&message.kind.as_str())
}

fn is_status(message: &Message) -> bool {
    let path = message.fields.get("target").and_then(|target| target.as_str()).unwrap_or_default();
    path.split('?').next().is_some_and(|path| path.ends_with("/status"))
}

/// Whether this is a call to the container runtime before a container starts.
fn is_preparation(message: &Message) -> bool {
    message.to.starts_with("node/")
        && !["StartContainer", "RemovePodSandbox"].contains(&message.kind.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Language;
    use crate::page::Fault;
    use crate::sample;

    /// Checks the tier of each message, given as sender, receiver, text and number of its cause.
    #[track_caller]
    fn check(faults: Vec<Fault>, messages: &[(&str, &str, &str, Option<u64>)], expected: &[u8]) {
        let messages = (1..).zip(messages).map(|(id, (from, to, text, cause))| Message {
            id,
            at_ms: id * 1_000,
            from: (*from).to_owned(),
            to: (*to).to_owned(),
            kind: text.split(' ').next().unwrap().to_owned(),
            text: (*text).to_owned(),
            cause: *cause,
            noise: false,
            fields: match text.split_once(' ') {
                Some(("Txn", key)) => serde_json::json!({"key": key}),
                split => serde_json::json!({"target": split.map(|(_, target)| target)}),
            },
        });
        let messages = messages.collect();
        let run = RunPage { faults, messages, ..sample::lab(Language::En).run.unwrap() };
        let tiers: Vec<u8> = tiers(&run, &super::super::change_times(&run)).into_values().collect();
        assert_eq!(tiers, expected);
    }

    #[test]
    fn effects_of_user_actions_are_more_relevant_than_routine_messages() {
        let messages = [
            ("kubelet/worker1", "apiServer/0", "POST /api/v1/nodes", None),
            ("kubectl", "apiServer/0", "POST /api/v1/pods", None),
            ("apiServer/0", "etcd1", "Txn /registry/pods/web", Some(2)),
            ("apiServer/0", "scheduler/0", "ADDED pods/web", Some(3)),
            ("apiServer/0", "kubelet/worker1", "ADDED pods/web", Some(3)),
            ("scheduler/0", "apiServer/0", "POST /api/v1/pods/web/binding", Some(4)),
            ("kubelet/worker1", "apiServer/0", "PATCH /api/v1/nodes/worker1/status", None),
            ("scheduler/0", "apiServer/0", "POST /api/v1/events", Some(4)),
        ];
        check(Vec::new(), &messages, &[LAST, 0, 3, 2, 5, 1, 4, LAST]);
    }

    #[test]
    fn messages_after_a_restart_about_the_same_objects_are_relevant() {
        let messages = [
            ("kubectl", "apiServer/0", "POST /api/v1/deployments", None),
            ("apiServer/0", "etcd1", "Txn /registry/deployments/default/web", Some(1)),
            ("controllerManager/0", "apiServer/0", "POST /api/v1/replicasets", None),
            ("apiServer/0", "etcd1", "Txn /registry/replicasets/default/web-1", Some(3)),
            ("controllerManager/0", "apiServer/0", "POST /api/v1/serviceaccounts", None),
            ("apiServer/0", "etcd1", "Txn /registry/serviceaccounts/default/default", Some(5)),
        ];
        check(Vec::new(), &messages, &[0, 3, 1, 3, 4, LAST]);
    }

    #[test]
    fn messages_about_the_target_of_a_fault_are_relevant() {
        let fault = |at_ms| Fault {
            id: "off".into(),
            target: "node/worker2".into(),
            at_ms,
            healed_ms: None,
            after: (0, 0),
        };
        let messages = [
            ("kubectl", "apiServer/0", "GET /api/v1/nodes", None),
            ("controllerManager/0", "apiServer/0", "PUT /api/v1/nodes/worker1/status", None),
            ("controllerManager/0", "apiServer/0", "PUT /api/v1/nodes/worker2/status", None),
        ];
        check(vec![fault(1_500)], &messages, &[2, 4, 1]);
        check(vec![fault(9_000)], &messages, &[2, 4, 4]);
    }
}
