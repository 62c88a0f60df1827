//! The log of the writes to objects, with their authors. etcd's own history has no authors, and ends at a compaction.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use labkit_cluster::Cluster;
use labkit_cluster::client::HttpRequest;
use labkit_cluster::etcd::KeyWrite;
use labkit_cluster::image::is_routine_key;
use labkit_cluster::timeline::request_of_write;
use labkit_objects::Object;
use labkit_objects::kinds::Pod;
use labkit_sim::{Record, RecordId};
use parking_lot::Mutex;
use serde_json::Value;

use crate::answer::FieldChange;
use crate::fields::{changed_fields, has_part, mask_values};

/// The size of the stored objects above which the oldest writes are forgotten.
const BYTES_MAX: usize = 24 << 20;

/// Nobody can delete this object, so its uid identifies the data of a cluster.
const SYSTEM_NAMESPACE: &str = "/registry/namespaces/kube-system";

/// Collects the writes of a cluster. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct ChangeLog(Arc<Mutex<LogState>>);

#[derive(Debug, Default)]
struct LogState {
    writes: VecDeque<Arc<Write>>,
    bytes: usize,
    has_dropped_writes: bool,
    started: Duration,
    /// Also counts heartbeats, which the log leaves out.
    last_write: Duration,
    /// The identity of etcd's data when the log began.
    identity: Option<String>,
}

/// One committed write to an object in etcd.
#[derive(Debug)]
pub(crate) struct Write {
    pub at: Duration,
    /// The last trace record before the commit.
    pub record: RecordId,
    /// A deletion has none.
    pub revision: Option<i64>,
    pub key: String,
    pub author: Author,
    pub before: Option<Bytes>,
    pub after: Option<Bytes>,
    /// The request went to the subresource `eviction`.
    pub is_eviction: bool,
}

/// Who has made a write.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Author {
    /// A user of the API, and the product in the user agent, such as `kubectl`.
    User { name: Arc<str>, client: Arc<str> },
    /// A client that wrote to etcd directly.
    EtcdClient,
    /// A student's program, or a pod by its service account.
    Program(String),
    /// A program on a node that sent a token. The trace does not have its user.
    OnNode(String),
    /// A controller, such as `replicaset-controller`, or a process, such as `kubelet/worker1`.
    Component(String),
}

/// The log at one moment.
#[derive(Debug)]
pub(crate) struct Changes {
    /// Oldest first.
    writes: Vec<Change>,
    pub has_dropped_writes: bool,
    /// When the log began.
    pub started: Duration,
    pub last_write: Duration,
    identity: Option<String>,
}

/// A write, whose objects are decoded when they are first needed.
#[derive(Debug)]
pub(crate) struct Change {
    write: Arc<Write>,
    position: usize,
    earlier: OnceLock<Option<Object>>,
    object: OnceLock<Object>,
    fields: OnceLock<Vec<FieldChange>>,
}

#[derive(Debug)]
pub struct Deletion {
    /// The last trace record before the commit.
    pub record: RecordId,
    pub at: Duration,
    pub object: Value,
}

impl ChangeLog {
    /// A log for a question about the present alone.
    pub(crate) fn without_past(cluster: &Cluster) -> ChangeLog {
        let now = cluster.world().clock().elapsed();
        ChangeLog(Arc::new(Mutex::new(LogState { started: now, last_write: now, ..LogState::default() })))
    }

    /// Collects the writes from now on. The cluster must have its own etcd.
    pub fn follow(cluster: &Cluster) -> ChangeLog {
        let trace = cluster.world().trace().clone();
        let clock = cluster.world().clock().clone();
        let log = ChangeLog::without_past(cluster);
        log.0.lock().identity = identity_of(cluster);
        let shared = log.clone();
        cluster.etcd().observe_writes("why", move |KeyWrite { before, after, cause }| {
            let mut state = shared.0.lock();
            state.last_write = clock.elapsed();
            let key = after.as_ref().or(before.as_ref()).map(|kv| kv.key.clone()).unwrap_or_default();
            if is_routine_key(&key) || !key.starts_with(b"/registry/") {
                return;
            }
            let request = cause.and_then(|cause| request_of_write(&trace, cause));
            let author = match &request {
                Some(record) => Author::of(record),
                // Without a request, the API server has written on its own.
                None => Author::Component("apiServer".to_owned()),
            };
            let http_request = request.as_ref().and_then(|record| record.payload_as::<HttpRequest>());
            state.add(Write {
                at: clock.elapsed(),
                record: trace.last_id(),
                revision: after.as_ref().map(|kv| kv.mod_revision),
                key: String::from_utf8_lossy(&key).into_owned(),
                author,
                before: before.map(|kv| kv.value),
                after: after.map(|kv| kv.value),
                is_eviction: http_request.is_some_and(|request| request.target.contains("/eviction")),
            });
        });
        log
    }

    /// Returns the objects that a user has deleted and that are still missing.
    pub fn deleted_by_users(&self) -> Vec<Deletion> {
        let changes = self.read();
        // By key: a user's last write. It moves to `missing` when the object disappears, whoever has removed it.
        let mut last_of_user = BTreeMap::new();
        let mut missing = BTreeMap::new();
        for change in &changes.writes {
            if matches!(change.author, Author::User { .. }) {
                last_of_user.insert(&change.key, change);
            }
            if change.after.is_some() {
                missing.remove(&change.key);
            } else if let Some(users_change) = last_of_user.remove(&change.key) {
                missing.insert(&change.key, users_change);
            }
        }
        let mut deletions = Vec::new();
        for change in missing.into_values() {
            // The user's last write may have been an update, after which a controller deleted the object.
            if change.after.is_none() || change.object().is_terminating() {
                let object = change.earlier_object().map_or(Value::Null, |object| Value::clone(&object.json));
                deletions.push(Deletion { record: change.record, at: change.at, object });
            }
        }
        deletions
    }

    /// Takes a snapshot of the log.
    pub(crate) fn read(&self) -> Changes {
        let state = self.0.lock();
        let change = |(position, write): (_, &Arc<Write>)| Change {
            write: write.clone(),
            position,
            earlier: OnceLock::new(),
            object: OnceLock::new(),
            fields: OnceLock::new(),
        };
        let writes = state.writes.iter().enumerate().map(change).collect();
        Changes {
            writes,
            has_dropped_writes: state.has_dropped_writes,
            started: state.started,
            last_write: state.last_write,
            identity: state.identity.clone(),
        }
    }
}

/// Returns a value that changes if etcd starts with the data of another cluster, or with none.
fn identity_of(cluster: &Cluster) -> Option<String> {
    let stored =
        cluster.etcd().peek(SYSTEM_NAMESPACE)?.into_iter().find(|stored| stored.key == SYSTEM_NAMESPACE)?;
    Some(Object::decode(SYSTEM_NAMESPACE, None, stored.value, stored.mod_revision).metadata.uid)
}

impl LogState {
    fn add(&mut self, write: Write) {
        let size = |write: &Write| write.after.as_ref().or(write.before.as_ref()).map_or(0, Bytes::len);
        self.bytes += size(&write);
        self.writes.push_back(Arc::new(write));
        while self.bytes > BYTES_MAX
            && let Some(oldest) = self.writes.pop_front()
        {
            self.bytes -= size(&oldest);
            self.has_dropped_writes = true;
        }
    }
}

impl Author {
    pub fn is_kubelet(&self) -> bool {
        matches!(self, Author::Component(name) if name.starts_with("kubelet/"))
    }

    fn of(record: &Record) -> Author {
        let Some(request) = record.payload_as::<HttpRequest>() else { return Author::EtcdClient };
        let from = &*record.from;
        let user = request.user_name();
        match from.split('/').next().unwrap_or_default() {
            "controllerManager" => Author::Component(request.user_agent.to_string()),
            "apiServer" | "scheduler" | "cloudControllerManager" | "kubelet" => {
                Author::Component(from.to_owned())
            }
            "program" => Author::Program(request.user_agent.to_string()),
            "node" if user == "system:anonymous" => {
                Author::OnNode(from.trim_start_matches("node/").to_owned())
            }
            _ if user == "system:apiserver" => Author::Component("apiServer".to_owned()),
            _ => match user.strip_prefix("system:serviceaccount:") {
                Some(account) => Author::Program(account.replace(':', "/")),
                None => Author::User { name: user.into(), client: request.user_agent.clone() },
            },
        }
    }
}

impl Changes {
    /// Whether etcd no longer has the data with which the log began.
    pub fn is_of_other_data(&self, cluster: &Cluster) -> bool {
        self.identity.is_some() && self.identity != identity_of(cluster)
    }

    /// Returns all writes, newest first.
    pub fn all(&self) -> impl Iterator<Item = &Change> {
        self.writes.iter().rev()
    }

    /// Returns the writes to a key, newest first.
    pub fn of<'a>(&'a self, key: &str) -> impl Iterator<Item = &'a Change> {
        self.writes.iter().rev().filter(move |write| write.key == key)
    }

    /// Returns the writes before one, newest first.
    pub fn before(&self, change: &Change) -> impl Iterator<Item = &Change> {
        self.writes[..change.position].iter().rev()
    }

    /// Returns the writes shortly before and after one, oldest first.
    pub fn around(&self, change: &Change, span: Duration) -> impl Iterator<Item = &Change> {
        let at = change.at;
        self.writes.iter().filter(move |write| write.at.abs_diff(at) <= span)
    }

    /// Returns the last write to each key with a prefix.
    pub fn last_writes(&self, prefix: &str) -> impl Iterator<Item = &Change> {
        let writes = self.writes.iter().filter(|write| write.key.starts_with(prefix));
        let last: BTreeMap<&String, &Change> = writes.map(|write| (&write.key, write)).collect();
        last.into_values()
    }
}

impl std::ops::Deref for Change {
    type Target = Write;

    fn deref(&self) -> &Write {
        &self.write
    }
}

impl Change {
    fn decode(&self, bytes: &Bytes) -> Object {
        Object::decode(&self.key, None, bytes.clone(), self.revision.unwrap_or(0))
    }

    /// The object after the write, or before its deletion.
    pub fn object(&self) -> &Object {
        let bytes = self.after.as_ref().or(self.before.as_ref());
        self.object.get_or_init(|| self.decode(bytes.unwrap_or(&Bytes::new())))
    }

    /// The result of [`Change::object`], if it is a pod.
    pub fn pod(&self) -> Option<&Pod> {
        self.object().typed()
    }

    /// The object before the write. A creation has none.
    pub fn earlier_object(&self) -> Option<&Object> {
        self.earlier.get_or_init(|| self.before.as_ref().map(|bytes| self.decode(bytes))).as_ref()
    }

    pub fn is_creation(&self) -> bool {
        self.before.is_none()
    }

    /// Whether the write deletes the object, or sets its deletion timestamp. The later removal does not count.
    pub fn is_deletion(&self) -> bool {
        let was_intact = self.earlier_object().is_some_and(|before| !before.is_terminating());
        was_intact && (self.after.is_none() || self.object().is_terminating())
    }

    pub fn is_update(&self) -> bool {
        self.before.is_some() && self.after.is_some()
    }

    /// Whether the write changes a field outside of the status whose path has this part.
    pub fn sets(&self, part: &str) -> bool {
        self.fields().iter().any(|field| !field.path.starts_with("status") && has_part(&field.path, part))
    }

    /// Whether the write moves a pod to a phase.
    pub fn ends_in(&self, phase: &str) -> bool {
        let is_in_phase = |object: &Object| object.typed::<Pod>().is_some_and(|pod| pod.phase() == phase);
        self.is_update() && is_in_phase(self.object()) && !self.earlier_object().is_some_and(is_in_phase)
    }

    /// Returns the fields that the write has changed. There are none for a creation or a removal.
    pub fn fields(&self) -> &[FieldChange] {
        self.fields.get_or_init(|| self.fields_since(self))
    }

    /// Compares the result of this write with the object before an earlier one.
    pub fn fields_since(&self, first: &Change) -> Vec<FieldChange> {
        if !self.is_update() {
            return Vec::new();
        }
        let before = first.earlier_object().map_or(&Value::Null, |object| &*object.json);
        let mut fields = changed_fields(before, &self.object().json);
        if self.key.starts_with("/registry/secrets/") {
            mask_values(&mut fields);
        }
        fields
    }

    /// The fields that express somebody's intent, and not the status.
    pub fn settings(&self) -> Vec<FieldChange> {
        let mut fields = self.fields().to_vec();
        fields.retain(|field| {
            !["status", "metadata.annotations"].iter().any(|start| field.path.starts_with(start))
        });
        fields
    }
}
