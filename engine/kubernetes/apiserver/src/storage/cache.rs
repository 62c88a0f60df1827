//! The watch cache of one kind: the current objects and a window of recent changes, updated by one etcd watch.
//! Counterpart: `k8s.io/apiserver/pkg/storage/cacher`.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, VecDeque, btree_map};
use std::ops::Bound;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use labkit_api::{Object, Status};
use labkit_etcd::{Code, EtcdError, EventKind, KeyValue, RangeRequest, WatchRequest, WatchResponse};
use labkit_sim::Clock;
use labkit_sim::LookupMap;
use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::metrics::etcd::EtcdRequests;
use crate::storage::change_window::{Change, ChangeWindow, Expired};
use crate::storage::subscriptions::{Subscription, Subscriptions, Topic};
use crate::storage::{Entry, Store, error};

/// How long a request waits for a revision that the cache has not reached.
const FUTURE_TIMEOUT: Duration = Duration::from_secs(3);

/// Pause after a failed watch, before the cache lists the objects again.
const RELIST_PAUSE: Duration = Duration::from_secs(1);

/// Maximum number of objects kept decoded: the most recently written ones. In a collection of up to half this size, all
/// current objects stay decoded.
const DECODED_MAX: usize = 256;

/// The prefix of the only kind whose objects are indexed by node.
const PODS: &str = "/registry/pods/";

#[derive(Debug)]
pub(crate) struct Cache {
    /// Key prefix in etcd, such as `/registry/pods/`.
    prefix: String,
    clock: Clock,
    state: Mutex<State>,
    /// Whether the cache was started.
    is_running: AtomicBool,
    /// Notifies waiting readers of every change.
    changed: Notify,
    /// Stops [`Cache::run`].
    closing: Notify,
    /// Number of events from etcd.
    event_count: AtomicU64,
    /// The requests to etcd for this kind, also while the cache does not run.
    pub etcd_requests: EtcdRequests,
}

#[derive(Debug)]
struct State {
    /// Number of lists so far; 0 before the first. Each new list ends the watches that began before it.
    list_count: u64,
    objects: BTreeMap<Arc<str>, Arc<Entry>>,
    /// The keys of the pods on each node.
    by_node: BTreeMap<Box<str>, BTreeSet<Arc<str>>>,
    subscriptions: Subscriptions,
    /// Decoded entries, oldest first.
    decoded: VecDeque<Arc<Entry>>,
    window: ChangeWindow,
    /// The cache has all changes up to this revision.
    revision: i64,
    /// Pending writes of this server, by key. A write is removed when etcd responds or the watch reports it.
    pending_writes: LookupMap<String, Box<PendingWrite>>,
    /// Successful writes of this server, by revision, until the watch reports them. They are not decoded again.
    finished_writes: BTreeMap<i64, Arc<Entry>>,
}

/// A write whose revision is not known yet.
#[derive(Debug)]
struct PendingWrite {
    value: Bytes,
    object: Object,
}

/// A position in the change window, valid until the next list.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Cursor {
    list_count: u64,
    change_number: u64,
}

impl State {
    fn after_list(list_count: u64, objects: BTreeMap<Arc<str>, Arc<Entry>>, revision: i64) -> State {
        let window = ChangeWindow::since(revision);
        let decoded = objects.values().take(DECODED_MAX).cloned().collect();
        let (pending_writes, finished_writes) = Default::default();
        let (by_node, subscriptions) = Default::default();
        State {
            list_count,
            objects,
            by_node,
            subscriptions,
            decoded,
            window,
            revision,
            pending_writes,
            finished_writes,
        }
    }

    /// Moves a pod in the index. An empty name stands for no node.
    fn move_pod(&mut self, key: &Arc<str>, from: &str, to: &str) {
        if self.by_node.get_mut(from).is_some_and(|keys| keys.remove(key) && keys.is_empty()) {
            self.by_node.remove(from);
        }
        if !to.is_empty() {
            self.by_node.entry(to.into()).or_default().insert(key.clone());
        }
    }

    /// Keeps an entry decoded. If there are too many, the oldest one is dropped to its encoded form.
    fn keep_decoded(&mut self, entry: Arc<Entry>) {
        self.decoded.push_back(entry);
        let keeps_present = self.objects.len() <= DECODED_MAX / 2;
        while self.decoded.len() > DECODED_MAX {
            let oldest = self.decoded.pop_front().expect("it is not empty");
            if keeps_present && !oldest.is_superseded() {
                self.decoded.push_back(oldest);
            } else {
                oldest.drop_decoded();
            }
        }
    }

    /// Removes and returns the pending write of the key, if it has this value.
    fn take_pending_write(&mut self, key: &str, value: &Bytes) -> Option<Object> {
        self.pending_writes.get(key).filter(|writing| writing.value == *value)?;
        self.pending_writes.swap_remove(key).map(|writing| writing.object)
    }

    /// Returns the entry of a watch event if this server wrote it. Entries of older revisions are dropped, because
    /// events arrive in order.
    fn take_own_write(&mut self, key: &str, kv: &KeyValue) -> Option<Arc<Entry>> {
        while let Some(older) =
            self.finished_writes.first_entry().filter(|first| *first.key() < kv.mod_revision)
        {
            older.remove();
        }
        self.finished_writes.remove(&kv.mod_revision).or_else(|| {
            let object = self.take_pending_write(key, &kv.value)?;
            Some(Arc::new(Entry::of(object, kv.value.clone(), kv.mod_revision)))
        })
    }
}

impl Cache {
    pub fn new(prefix: String, clock: Clock) -> Cache {
        let state = State::after_list(0, BTreeMap::new(), 0);
        Cache {
            prefix,
            clock,
            state: Mutex::new(state),
            is_running: AtomicBool::new(false),
            changed: Notify::new(),
            closing: Notify::new(),
            event_count: AtomicU64::new(0),
            etcd_requests: EtcdRequests::default(),
        }
    }

    /// Returns true for the first caller, which must then call [`Cache::run`].
    pub fn try_start(&self) -> bool {
        !self.is_running.swap(true, Ordering::Relaxed)
    }

    /// Whether the cache was started.
    pub fn is_running(&self) -> bool {
        self.is_running.load(Ordering::Relaxed)
    }

    /// Stops the cache and ends its watches.
    pub fn close(&self) {
        self.state.lock().list_count += 1;
        self.state.lock().subscriptions.wake_all();
        self.changed.notify_waiters();
        self.closing.notify_one();
    }

    /// Keeps the cache up to date until it is closed.
    pub async fn run(&self, store: Store) {
        tokio::select! {
            biased;
            () = self.closing.notified() => {}
            () = self.run_watch(store) => {}
        }
    }

    async fn run_watch(&self, store: Store) {
        loop {
            let ended = self.list_and_watch(&store).await;
            debug_assert!(ended.is_err(), "a watch ends with an error");
            tokio::time::sleep(RELIST_PAUSE).await;
        }
    }

    async fn list_and_watch(&self, store: &Store) -> Result<(), EtcdError> {
        let list = store.read(self, RangeRequest::prefix(self.prefix.clone())).await?;
        let mut objects: BTreeMap<Arc<str>, Arc<Entry>> = BTreeMap::new();
        let mut nodes = Vec::new();
        for kv in &list.kvs {
            let Ok(entry) = Entry::decode(kv) else { continue };
            let key = self.relative_key(kv);
            nodes.push((key.clone(), self.node_of(&entry).to_owned()));
            if objects.len() >= DECODED_MAX {
                entry.drop_decoded();
            }
            objects.insert(key, entry);
        }
        let revision = list.header.revision;
        {
            let mut state = self.state.lock();
            state.subscriptions.wake_all();
            *state = State::after_list(state.list_count + 1, objects, revision);
            nodes.iter().for_each(|(key, node)| state.move_pod(key, "", node));
        }
        self.changed.notify_waiters();
        let request = WatchRequest {
            start_revision: revision + 1,
            progress_notify: true,
            ..WatchRequest::prefix(self.prefix.clone())
        };
        let mut watcher = store.etcd().watch(request).await?;
        while let Some(response) = watcher.next().await {
            let response = response?;
            if response.canceled {
                return Err(EtcdError::Compacted);
            }
            self.apply(&response);
        }
        Err(EtcdError::ConnectionLost)
    }

    fn apply(&self, response: &WatchResponse) {
        self.event_count.fetch_add(response.events.len() as u64, Ordering::Relaxed);
        {
            let mut state = self.state.lock();
            for event in &response.events {
                let key = self.relative_key(&event.kv);
                let previous = state.objects.get(&key).cloned();
                let entry = match event.kind {
                    EventKind::Put => {
                        state.take_own_write(&key, &event.kv).or_else(|| Entry::decode(&event.kv).ok())
                    }
                    EventKind::Delete => {
                        previous.as_ref().map(|last| Arc::new(last.with_revision(event.kv.mod_revision)))
                    }
                };
                state.revision = state.revision.max(event.kv.mod_revision);
                let Some(entry) = entry else { continue };
                let is_deletion = event.kind == EventKind::Delete;
                if is_deletion {
                    entry.set_superseded();
                    state.objects.remove(&key)
                } else {
                    state.objects.insert(key.clone(), entry.clone())
                };
                if let Some(previous) = &previous {
                    previous.set_superseded();
                }
                let from = previous.as_ref().map_or("", |previous| self.node_of(previous));
                let to = if is_deletion { "" } else { self.node_of(&entry) };
                let nodes = if from == to { &[to][..] } else { &[from, to] };
                if from != to {
                    state.move_pod(&key, from, to);
                }
                state.subscriptions.publish(&key, nodes, state.window.end(), state.window.first());
                state.keep_decoded(entry.clone());
                let at = self.clock.elapsed();
                state.window.push(Change::new(key, entry, is_deletion, previous, event.cause, at));
            }
            if response.events.is_empty() && !response.created {
                state.revision = state.revision.max(response.header.revision);
            }
        }
        self.changed.notify_waiters();
    }

    /// Records a write before it is sent to etcd.
    pub fn begin_write(&self, key: &str, value: Bytes, object: Object) {
        self.state.lock().pending_writes.insert(key.to_owned(), Box::new(PendingWrite { value, object }));
    }

    /// Records a successful write and returns its entry. A revision writes at most one object of a kind.
    pub fn finish_write(&self, key: &str, value: &Bytes, revision: i64) -> Result<Arc<Entry>, Status> {
        let mut state = self.state.lock();
        if let Some(object) = state.take_pending_write(key, value) {
            let entry = Arc::new(Entry::of(object, value.clone(), revision));
            if state.list_count > 0 && revision > state.revision {
                state.finished_writes.insert(revision, entry.clone());
            }
            return Ok(entry);
        }
        let known = state.objects.get(key).filter(|entry| entry.revision == revision);
        known.map_or_else(|| Entry::read(key, value, revision), |entry| Ok(entry.clone()))
    }

    /// Drops a pending write that failed.
    pub fn abort_write(&self, key: &str, value: &Bytes) {
        self.state.lock().take_pending_write(key, value);
    }

    /// Returns the full key in etcd, such as `/registry/pods/default/web`.
    pub fn full_key(&self, key: &str) -> Bytes {
        Bytes::from([&self.prefix, key].concat())
    }

    /// Waits for the first list.
    pub async fn wait_for_sync(&self) {
        self.wait_until(|state| state.list_count > 0).await;
    }

    async fn wait_until(&self, is_there: impl Fn(&State) -> bool) {
        loop {
            let moved = self.changed.notified();
            if is_there(&self.state.lock()) {
                return;
            }
            moved.await;
        }
    }

    /// Waits up to 3 s for a revision, then fails with 504.
    pub async fn wait_for_revision(&self, revision: i64) -> Result<(), Status> {
        let arrived =
            tokio::time::timeout(FUTURE_TIMEOUT, self.wait_until(|state| state.revision >= revision)).await;
        arrived.map_err(|_| error::too_large_resource_version(revision, self.revision()))
    }

    /// The cache has all changes up to this revision.
    pub fn revision(&self) -> i64 {
        self.state.lock().revision
    }

    /// Number of objects in the cache.
    pub fn len(&self) -> usize {
        self.state.lock().objects.len()
    }

    /// Number of changes that the window can keep at present.
    pub fn capacity(&self) -> usize {
        self.state.lock().window.capacity()
    }

    /// Number of events that etcd has sent.
    pub fn event_count(&self) -> u64 {
        self.event_count.load(Ordering::Relaxed)
    }

    /// Whether the cache is running and either has objects or has not finished its first list.
    pub fn may_have_objects(&self) -> bool {
        let has_objects = |state: &State| state.list_count == 0 || !state.objects.is_empty();
        self.is_running() && has_objects(&self.state.lock())
    }

    pub fn get(&self, key: &str) -> Option<Arc<Entry>> {
        self.state.lock().objects.get(key).cloned()
    }

    /// Returns the objects whose keys start with `prefix` (a namespace and a slash, or nothing) in the order of their
    /// keys, the cache's revision, and the cursor for later changes.
    pub fn snapshot(&self, prefix: &str) -> (Vec<Arc<Entry>>, i64, Cursor) {
        let state = self.state.lock();
        let from = (Bound::Included(prefix), Bound::Unbounded);
        let objects = state.objects.range::<str, _>(from).take_while(|(key, _)| key.starts_with(prefix));
        let objects = objects.map(|(_, entry)| entry.clone()).collect();
        let cursor = Cursor { list_count: state.list_count, change_number: state.window.end() };
        (objects, state.revision, cursor)
    }

    /// Returns the pods on a node whose keys start with `prefix`.
    pub fn on_node(&self, node: &str, prefix: &str) -> Vec<Arc<Entry>> {
        let state = self.state.lock();
        let keys = state.by_node.get(node).into_iter().flatten().filter(|key| key.starts_with(prefix));
        keys.map(|key| state.objects[key].clone()).collect()
    }

    /// Returns the node of a pod. It is empty for other kinds.
    fn node_of<'a>(&self, entry: &'a Entry) -> &'a str {
        if self.prefix == PODS { &entry.selectable().node } else { "" }
    }

    /// Subscribes to the further changes of a topic. `None` if the cache has no index for it.
    pub fn subscribe(&self, topic: Topic) -> Option<Arc<Subscription>> {
        let mut state = self.state.lock();
        let since = state.window.end();
        (self.prefix == PODS || matches!(topic, Topic::Key(_))).then(|| state.subscriptions.add(topic, since))
    }

    /// A value that differs after every change of the objects.
    pub fn generation(&self) -> (u64, u64) {
        let state = self.state.lock();
        (state.list_count, state.window.end())
    }

    /// Returns the cursor for changes after `revision`; 410 Expired if the window does not reach back that far.
    pub fn cursor_after(&self, revision: i64) -> Result<Cursor, Status> {
        let state = self.state.lock();
        match state.window.cursor_after(revision) {
            Ok(change_number) => Ok(Cursor { list_count: state.list_count, change_number }),
            Err(oldest) => Err(error::too_old_resource_version(revision, oldest)),
        }
    }

    /// Returns the change at the cursor and advances it; `None` if there is no further change yet. Fails with `Expired`
    /// if the change left the window or the objects were listed again. With a subscription, the changes of other topics are skipped.
    pub fn next(
        &self,
        cursor: &mut Cursor,
        subscription: Option<&Subscription>,
    ) -> Result<Option<Arc<Change>>, Expired> {
        let state = self.state.lock();
        if state.list_count != cursor.list_count {
            return Err(Expired);
        }
        if let Some(subscription) = subscription.filter(|own| cursor.change_number >= own.since) {
            return subscription.pop().map_or(Ok(None), |number| state.window.get(number));
        }
        let change = state.window.get(cursor.change_number)?;
        cursor.change_number += u64::from(change.is_some());
        Ok(change)
    }

    /// Waits for the next change. Callers create the future before they read the cache, so that they miss nothing.
    pub fn changed(&self) -> tokio::sync::futures::Notified<'_> {
        self.changed.notified()
    }

    /// Decodes a key-value pair, or returns the cached entry if it has the same revision.
    pub fn decode(&self, kv: &KeyValue) -> Result<Arc<Entry>, Status> {
        let known = self.get(&self.key_text(kv)).filter(|entry| entry.revision == kv.mod_revision);
        known.map_or_else(|| Entry::decode(kv), Ok)
    }

    /// The same as [`Cache::decode`] for many pairs, with one lock.
    pub fn decode_all(&self, kvs: &[KeyValue]) -> Result<Vec<Arc<Entry>>, Status> {
        let known: Vec<Option<Arc<Entry>>> = {
            let state = self.state.lock();
            // Both lists are sorted by key, so the next cached object is usually the wanted one.
            let mut following = btree_map::Range::<Arc<str>, Arc<Entry>>::default();
            let find = |kv: &KeyValue| {
                let is_wanted =
                    |(key, _): &(&Arc<str>, _)| kv.key.get(self.prefix.len()..) == Some(key.as_bytes());
                let (_, entry) = following.next().filter(is_wanted).or_else(|| {
                    following = state
                        .objects
                        .range::<str, _>((Bound::Included(&*self.key_text(kv)), Bound::Unbounded));
                    following.next().filter(is_wanted)
                })?;
                (entry.revision == kv.mod_revision).then(|| entry.clone())
            };
            kvs.iter().map(find).collect()
        };
        let mut warm = DECODED_MAX;
        let decode = |(known, kv): (Option<Arc<Entry>>, &KeyValue)| {
            known.map_or_else(
                || {
                    let entry = Entry::decode(kv)?;
                    match warm.checked_sub(1) {
                        Some(left) => warm = left,
                        None => entry.drop_decoded(),
                    }
                    Ok(entry)
                },
                Ok,
            )
        };
        known.into_iter().zip(kvs).map(decode).collect()
    }

    fn relative_key(&self, kv: &KeyValue) -> Arc<str> {
        self.key_text(kv).into()
    }

    fn key_text<'a>(&self, kv: &'a KeyValue) -> Cow<'a, str> {
        let key = &kv.key[self.prefix.len().min(kv.key.len())..];
        str::from_utf8(key).map_or_else(|_| String::from_utf8_lossy(key), Cow::Borrowed)
    }
}

/// Whether a list failed because its revision was compacted.
pub(crate) fn is_compacted(error: &EtcdError) -> bool {
    error.code() == Code::OutOfRange && *error == EtcdError::Compacted
}
