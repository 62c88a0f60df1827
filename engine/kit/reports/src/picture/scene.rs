//! Follows the state of a cluster. Raft roles and terms come from the messages between the members, and the holders of
//! Leases from their renewals. Pods and nodes come from the store's history. For revisions that etcd has compacted, the
//! kubelets' calls to their runtimes show where a pod is and whether it runs.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use labkit_cluster::StateChange;
use labkit_cluster::etcd::records::{replication_term, watch_events};
use labkit_objects::kinds::Pod;
use labkit_objects::{Id, Object};
use labkit_sim::{ComponentState, Record};

use super::label::cut;
use super::{Part, is_etcd, is_plugin};
use crate::message_fields::MessageFields;
use crate::store_history::StoreHistory;

const PODS: &str = "/registry/pods/";
const NODES: &str = "/registry/minions/";

/// Further nodes and pods are only counted.
const NODES_MAX: usize = 12;
const PODS_MAX: usize = 200;

/// Whether the picture needs the history of a key.
pub fn is_pictured_key(key: &[u8]) -> bool {
    key.starts_with(PODS.as_bytes()) || key.starts_with(NODES.as_bytes())
}

/// The state of a cluster at the record that was read last.
#[derive(Debug, Default)]
pub(super) struct Scene {
    /// Whether the student must find out which components run.
    pub hides_states: bool,
    /// The changes that the caller has not taken yet.
    pub changed: BTreeMap<String, Option<Part>>,
    parts: BTreeMap<String, Part>,
    /// Whether one etcd member has sent a message to another. A single member has no election to show.
    has_etcd_peers: bool,
    nodes: BTreeSet<String>,
    pod_count: usize,
    /// The ids of the nodes and of the pods that are only counted.
    counted_nodes: BTreeSet<String>,
    counted_pods: BTreeSet<String>,
    /// Writes that the trace has not reached yet.
    writes: VecDeque<StoredPart>,
    /// The history covers the revisions after this one, up to `known_until`.
    known_after: i64,
    known_until: i64,
    /// Pods whose latest revision is missing in the history.
    inferred: BTreeSet<String>,
}

/// A pod or a node at one revision.
#[derive(Debug)]
struct StoredPart {
    revision: i64,
    id: String,
    /// `None` if the object was deleted.
    part: Option<Part>,
}

impl Scene {
    /// Queues the writes to pods and nodes that are new in the history.
    pub fn add_history(&mut self, history: &StoreHistory) {
        for (revision, key, value) in history.writes().filter(|(revision, ..)| *revision > self.known_until) {
            let Some(id) = id_of(key) else { continue };
            let part = value.map(|value| parse_part(key, value));
            self.writes.push_back(StoredPart { revision, id, part });
        }
        self.known_after = history.oldest;
        self.known_until = history.present;
    }

    pub fn has_started(&self, component: &str) -> bool {
        self.parts.get(component).is_some_and(|part| part.state.is_some())
    }

    pub fn change_state(&mut self, change: &StateChange) {
        let state = match change.state {
            _ if self.hides_states => "hidden",
            ComponentState::Running => "running",
            ComponentState::Paused => "paused",
            ComponentState::Killed => "down",
        };
        self.set_state(&change.component, state);
    }

    /// Updates the scene with the next record of the trace.
    pub fn read(&mut self, record: &Record) {
        let from = &*record.from;
        let to = &*record.to;
        let kind = record.payload.kind();
        if is_etcd(from) && is_etcd(to) {
            self.read_raft(record);
        } else if kind == "WatchResponse" && to.starts_with("apiServer/") {
            self.read_revisions(record);
        } else if kind.starts_with("20") && record.payload.is_routine() {
            self.read_lease_renewal(record);
        } else if !self.inferred.is_empty()
            && (from.starts_with("node/") || to.starts_with("node/") || to.starts_with("cri/"))
        {
            self.infer_pod(record);
        }
    }

    /// Derives the role and the term of an etcd member from a message that it has sent.
    fn read_raft(&mut self, record: &Record) {
        if self.hides_states {
            return;
        }
        let member = &*record.from;
        // Most messages change nothing, so their fields are not built until they are needed.
        let fields = || record.payload.fields();
        let role = match record.payload.kind() {
            "AppendEntries" | "BecomeLeader" => "leader",
            "AppendEntriesResponse" => "follower",
            "VoteResponse" if fields().grants_vote() => "follower",
            "PreVote" => "preCandidate",
            "Vote" => "candidate",
            "Exit" => return self.set_state(member, "down"),
            _ => return,
        };
        self.has_etcd_peers |= record.from != record.to;
        if !self.has_etcd_peers {
            return;
        }
        let is_known = |part: &Part| {
            let has_term = replication_term(record).is_some_and(|term| part.term == Some(term));
            part.role.as_deref() == Some(role) && (has_term || record.payload.is_routine())
        };
        if self.parts.get(member).is_some_and(is_known) {
            return;
        }
        // A leader also responds to its predecessor, with a refusal.
        if role == "follower" && fields().refuses_entries() {
            return;
        }
        // A pre-vote names the next term, which the member has not entered yet.
        let terms_ahead = u64::from(role == "preCandidate");
        let term = fields().term().map(|term| term.saturating_sub(terms_ahead));
        self.update(member, |part| {
            part.role = Some(role.into());
            part.term = term;
        });
    }

    /// Derives the leader of a scheduler or a controller manager. The replica that has renewed its Lease last is the
    /// leader.
    fn read_lease_renewal(&mut self, record: &Record) {
        let Some((program @ ("controllerManager" | "scheduler"), _)) = record.to.split_once('/') else {
            return;
        };
        let is_leader = self.parts.get(&*record.to).is_some_and(|part| part.role.is_some());
        if is_leader || self.hides_states || !self.parts.contains_key(&format!("{program}/1")) {
            return;
        }
        if record.payload.fields().target().is_some_and(|path| path.contains("/kube-system/leases")) {
            for replica in self.ids(|id| id.starts_with(program)) {
                self.update(&replica, |part| part.role = (replica == *record.to).then(|| "leader".into()));
            }
        }
    }

    /// Applies the writes up to the revision that an API server has seen.
    fn read_revisions(&mut self, response: &Record) {
        for &(kind, ref key, revision) in watch_events(response) {
            let is_in_history = self.known_after < revision && revision <= self.known_until;
            let pod_key = str::from_utf8(key).ok().filter(|key| key.starts_with(PODS));
            if !is_in_history && let Some(id) = pod_key.and_then(id_of) {
                if kind == "DELETE" {
                    self.apply_write(id, None);
                } else {
                    self.begin_inferring(id);
                }
            }
            while let Some(write) = self.writes.pop_front_if(|write| write.revision <= revision) {
                self.apply_write(write.id, write.part);
            }
        }
    }

    /// Begins to follow a pod by the calls of its kubelet, because the history lacks its revision.
    fn begin_inferring(&mut self, id: String) {
        if !self.parts.contains_key(&id) {
            self.set(&id, Some(Part { status: "Pending".to_owned(), ..Part::default() }));
        }
        self.inferred.insert(id);
    }

    /// Shows a pod or a node as etcd has stored it. `None` is a deletion.
    fn apply_write(&mut self, id: String, stored: Option<Part>) {
        self.inferred.remove(&id);
        if id.starts_with("pod/") {
            self.set(&id, stored);
        } else {
            self.update(&id, |part| part.status = stored.unwrap_or_default().status);
        }
    }

    /// Derives the node and the status of a pod from a call to a container runtime.
    fn infer_pod(&mut self, record: &Record) {
        let fields = record.payload.fields();
        let status = match record.payload.kind() {
            "RunPodSandbox" => "ContainerCreating",
            "StartContainer" => "Running",
            "StopContainer" => "Terminating",
            "ContainerDied" if fields.exit_code() == Some(0) => "Completed",
            "ContainerDied" => "Error",
            _ => return,
        };
        let id = format!("pod/{}", fields.pod().unwrap_or_default());
        if self.inferred.contains(&id)
            && let Some((_, node)) = record.from.split_once('/')
        {
            self.set(&id, Some(Part { status: status.to_owned(), on: node.to_owned(), ..Part::default() }));
        }
    }

    fn set_state(&mut self, component: &str, state: &'static str) {
        self.update(component, |part| {
            part.state = Some(state.into());
            if state == "down" {
                part.role = None;
            }
        });
        if !is_etcd(component) {
            return;
        }
        // Members without a quorum send nothing, so the trace does not show that their leader steps down.
        let members = self.ids(is_etcd);
        let down =
            members.iter().filter(|member| self.parts[*member].state.as_deref() == Some("down")).count();
        if down * 2 >= members.len() {
            for member in &members {
                self.update(member, |part| part.role = None);
            }
        }
    }

    fn ids(&self, is_wanted: impl Fn(&str) -> bool) -> Vec<String> {
        self.parts.keys().filter(|id| is_wanted(id)).cloned().collect()
    }

    fn update(&mut self, id: &str, change: impl FnOnce(&mut Part)) {
        let mut part = self.parts.get(id).cloned().unwrap_or_default();
        change(&mut part);
        self.set(id, Some(part));
    }

    /// Adds, replaces or removes a part. A pod or a node that does not fit is counted instead.
    fn set(&mut self, id: &str, part: Option<Part>) {
        let (kind, name) = id.split_once('/').unwrap_or_default();
        let node = match (kind, &part) {
            ("node" | "kubelet" | "kubeProxy", _) => Some(name),
            ("pod", Some(pod)) if !pod.on.is_empty() => Some(pod.on.as_str()),
            _ => is_plugin(id).then_some(name),
        };
        if let Some(node) = node
            && self.nodes.len() < NODES_MAX
            && !self.nodes.contains(node)
        {
            self.nodes.insert(node.to_owned());
        }
        let is_new_pod = kind == "pod" && part.is_some() && !self.parts.contains_key(id);
        let exceeds_pods = is_new_pod && self.pod_count >= PODS_MAX;
        let fits = !exceeds_pods && node.is_none_or(|node| self.nodes.contains(node));

        let counted = match kind {
            "node" => Some(&mut self.counted_nodes),
            "pod" => Some(&mut self.counted_pods),
            _ => None,
        };
        if let Some(counted) = counted {
            let is_changed = if fits { counted.remove(id) } else { counted.insert(id.to_owned()) };
            if is_changed {
                let more = (!counted.is_empty()).then(|| Part { count: counted.len(), ..Part::default() });
                self.record_part(&format!("more/{kind}"), more);
            }
        }
        self.record_part(id, if fits { part } else { None });
    }

    /// Stores or removes a part, and notes the change for the next frame.
    fn record_part(&mut self, id: &str, part: Option<Part>) {
        let before = match &part {
            Some(part) => self.parts.insert(id.to_owned(), part.clone()),
            None => self.parts.remove(id),
        };
        if id.starts_with("pod/") {
            self.pod_count = self.pod_count + usize::from(part.is_some()) - usize::from(before.is_some());
        }
        if before != part {
            self.changed.insert(id.to_owned(), part);
        }
    }
}

/// Returns the id of the part that shows the object with an etcd key.
fn id_of(key: &str) -> Option<String> {
    let pod = key.strip_prefix(PODS).map(|name| format!("pod/{name}"));
    pod.or_else(|| key.strip_prefix(NODES).map(|name| format!("node/{name}")))
}

fn parse_part(key: &str, stored: &str) -> Part {
    // An object that is encrypted at rest is not JSON, and is drawn without details.
    let object = Object::decode(key, Id::of_built_in(key), stored.to_owned().into(), 0);
    if key.starts_with(PODS) {
        let pod = object.to_pod();
        Part { status: status_label(&pod), on: pod.node().to_owned(), ..Part::default() }
    } else {
        Part { status: object.status_cell(), ..Part::default() }
    }
}

/// Returns the status of a pod on one short line, because a student can write any reason into it.
pub fn status_label(pod: &Pod) -> String {
    cut(&pod.printed_status())
}
