//! A local cache of a resource, which a list and a watch keep up to date. Counterpart: client-go's reflector and shared
//! informer.

use std::any::TypeId;
use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::sync::Arc;
use std::time::Duration;

use labkit_api::{GroupVersionKind, Object, ObjectKey, Resource};
use labkit_sim::watch;
use labkit_sim::{RecordId, log_error};
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::value::RawValue;
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TryRecvError;

use crate::client::{Client, Error, ListMeta, ListParams, parse};
use crate::decoded::{AnyObject, Decoder};
use crate::typed::{Decode, Kind};
use crate::watch::{WatchEventKind, WatchStream};

/// Minimum and maximum back-off after a failed list or watch, as in client-go's reflector. Its jitter is omitted,
/// because a simulated cluster has few clients.
const BACKOFF_FIRST: Duration = Duration::from_millis(800);
const BACKOFF_MAX: Duration = Duration::from_secs(30);

/// A change of one object. `old` is `None` for a new object, `new` for a deleted one.
#[derive(Debug)]
pub struct Change<K: ?Sized> {
    pub key: ObjectKey,
    pub old: Option<Arc<K>>,
    pub new: Option<Arc<K>>,
    /// The trace record of the message that reported the change.
    pub cause: Option<RecordId>,
}

impl<K: ?Sized> Clone for Change<K> {
    fn clone(&self) -> Change<K> {
        Change { key: self.key.clone(), old: self.old.clone(), new: self.new.clone(), cause: self.cause }
    }
}

/// The changes that a subscriber receives.
#[derive(Debug)]
pub struct Changes<K> {
    receiver: mpsc::UnboundedReceiver<Arc<Change<AnyObject>>>,
    kind: PhantomData<fn() -> K>,
}

impl<K: Send + Sync + 'static> Changes<K> {
    pub async fn recv(&mut self) -> Option<Change<K>> {
        self.receiver.recv().await.map(Change::typed)
    }

    /// Returns the next change if there is one already.
    pub fn try_recv(&mut self) -> Result<Change<K>, TryRecvError> {
        self.receiver.try_recv().map(Change::typed)
    }
}

impl Change<AnyObject> {
    fn typed<K: Send + Sync + 'static>(self: Arc<Self>) -> Change<K> {
        let Change { key, old, new, cause } = Arc::unwrap_or_clone(self);
        Change { key, old: old.map(typed), new: new.map(typed), cause }
    }
}

fn typed<K: Send + Sync + 'static>(object: Arc<AnyObject>) -> Arc<K> {
    object.downcast().expect("an informer decodes one type")
}

/// A read-only handle to an informer's cache. The cache lags behind the API server.
#[derive(Debug)]
pub struct Store<K> {
    shared: Arc<Shared>,
    kind: PhantomData<fn() -> K>,
}

impl<K> Clone for Store<K> {
    fn clone(&self) -> Store<K> {
        Store { shared: self.shared.clone(), kind: PhantomData }
    }
}

/// An informer, with its task, cache and subscribers. Clones share them. When no handle and no subscriber is left, the
/// task ends at the next change.
#[derive(Debug)]
pub struct Informer<K> {
    shared: Arc<Shared>,
    kind: PhantomData<fn() -> K>,
}

impl<K> Clone for Informer<K> {
    fn clone(&self) -> Informer<K> {
        Informer { shared: self.shared.clone(), kind: PhantomData }
    }
}

/// The state of an informer. It is not generic, so that it is compiled once and not for each kind.
#[derive(Debug)]
struct Shared {
    state: Mutex<State>,
    synced: watch::Sender<bool>,
}

#[derive(Debug)]
struct State {
    objects: BTreeMap<ObjectKey, Entry>,
    subscribers: Vec<mpsc::UnboundedSender<Arc<Change<AnyObject>>>>,
    /// Each index is built at its first use.
    indexes: BTreeMap<&'static str, Index>,
}

/// A way to look up objects. Counterpart: client-go's `IndexFunc`.
pub struct IndexBy<K> {
    pub name: &'static str,
    pub value: fn(&K) -> String,
}

type IndexValue = Box<dyn Fn(&AnyObject) -> String + Send>;

/// The keys of the objects with each value.
struct Index {
    value: IndexValue,
    keys: BTreeMap<String, BTreeSet<ObjectKey>>,
}

impl std::fmt::Debug for Index {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.keys.fmt(f)
    }
}

impl Index {
    fn update(&mut self, key: &ObjectKey, old: Option<&AnyObject>, new: Option<&AnyObject>) {
        let (old, new) = (old.map(&self.value), new.map(&self.value));
        if old == new {
            return;
        }
        if let Some(old) = old
            && self.keys.get_mut(&old).is_some_and(|keys| keys.remove(key) && keys.is_empty())
        {
            self.keys.remove(&old);
        }
        if let Some(new) = new {
            self.keys.entry(new).or_default().insert(key.clone());
        }
    }
}

#[derive(Debug)]
struct Entry {
    object: Arc<AnyObject>,
    resource_version: String,
}

/// The fields of an object that the informer itself needs.
#[derive(Deserialize)]
struct Head {
    metadata: HeadMeta,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct HeadMeta {
    #[serde(default)]
    name: String,
    #[serde(default)]
    namespace: String,
    #[serde(default)]
    resource_version: String,
}

impl<K: Kind> Informer<K> {
    /// Starts an informer in the caller's component.
    pub fn start(client: &Client, params: ListParams) -> Informer<K> {
        Informer::start_as(client, K::resource(), params)
    }
}

impl Informer<Object> {
    /// Starts an informer in the caller's component. The kind needs no Rust type.
    pub fn start_dynamic(client: &Client, resource: Resource, params: ListParams) -> Informer<Object> {
        Informer::start_as(client, resource, params)
    }
}

impl<K: Decode> Informer<K> {
    fn start_as(client: &Client, resource: Resource, params: ListParams) -> Informer<K> {
        let state = State { objects: BTreeMap::new(), subscribers: Vec::new(), indexes: BTreeMap::new() };
        let shared = Arc::new(Shared { state: Mutex::new(state), synced: watch::Sender::new(false) });
        let decode = |json: &[u8]| K::decode(json).map(|object| Arc::new(object) as Arc<AnyObject>);
        let decoder =
            Decoder { type_id: TypeId::of::<K>(), uid: |object| K::uid_of(object.downcast_ref()?), decode };
        let reflector =
            Reflector { client: client.clone(), resource, params, shared: shared.clone(), decoder };
        labkit_sim::spawn(reflector.run());
        Informer { shared, kind: PhantomData }
    }

    pub fn store(&self) -> Store<K> {
        Store { shared: self.shared.clone(), kind: PhantomData }
    }

    /// Subscribes to all further changes. The subscriber first receives an addition for each cached object.
    pub fn subscribe(&self) -> Changes<K> {
        Changes { receiver: self.shared.subscribe(), kind: PhantomData }
    }

    /// Waits until the cache contains the first list.
    pub async fn synced(&self) {
        let mut synced = self.shared.synced.subscribe();
        synced.wait_for(|synced| *synced).await.expect("the informer holds the sender");
    }
}

impl<K: Send + Sync + 'static> Store<K> {
    pub fn get(&self, key: &ObjectKey) -> Option<Arc<K>> {
        self.shared.get(key).map(typed)
    }

    /// Returns all objects, sorted by namespace and name.
    pub fn list(&self) -> Vec<Arc<K>> {
        self.shared.list(None).into_iter().map(typed).collect()
    }

    /// Returns the objects of one namespace, sorted by name.
    pub fn list_in(&self, namespace: &str) -> Vec<Arc<K>> {
        self.shared.list(Some(namespace)).into_iter().map(typed).collect()
    }

    /// Returns the objects with one of these values in an index, sorted by namespace and name.
    pub fn list_by(&self, index: &IndexBy<K>, values: &[&str]) -> Vec<Arc<K>> {
        let value = index.value;
        let value =
            move |object: &AnyObject| value(object.downcast_ref().expect("an informer decodes one type"));
        self.shared.list_by(index.name, Box::new(value), values).into_iter().map(typed).collect()
    }

    pub fn len(&self) -> usize {
        self.shared.state.lock().objects.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

impl Shared {
    fn get(&self, key: &ObjectKey) -> Option<Arc<AnyObject>> {
        self.state.lock().objects.get(key).map(|entry| entry.object.clone())
    }

    fn list(&self, namespace: Option<&str>) -> Vec<Arc<AnyObject>> {
        let state = self.state.lock();
        let Some(namespace) = namespace else {
            return state.objects.values().map(|entry| entry.object.clone()).collect();
        };
        let from = ObjectKey::new(namespace, "");
        let of_namespace = state.objects.range(from..).take_while(|(key, _)| key.namespace == namespace);
        of_namespace.map(|(_, entry)| entry.object.clone()).collect()
    }

    fn list_by(&self, name: &'static str, value: IndexValue, values: &[&str]) -> Vec<Arc<AnyObject>> {
        let State { objects, indexes, .. } = &mut *self.state.lock();
        let index = indexes.entry(name).or_insert_with(|| {
            let mut index = Index { value, keys: BTreeMap::new() };
            objects.iter().for_each(|(key, entry)| index.update(key, None, Some(&*entry.object)));
            index
        });
        let mut keys: Vec<&ObjectKey> =
            values.iter().filter_map(|value| index.keys.get(*value)).flatten().collect();
        keys.sort();
        keys.into_iter().map(|key| objects[key].object.clone()).collect()
    }

    fn subscribe(&self) -> mpsc::UnboundedReceiver<Arc<Change<AnyObject>>> {
        let (sender, receiver) = mpsc::unbounded_channel();
        let mut state = self.state.lock();
        for (key, entry) in &state.objects {
            let new = Some(entry.object.clone());
            let _ = sender.send(Arc::new(Change { key: key.clone(), old: None, new, cause: None }));
        }
        // An object that never changes would keep the subscribers of all pods that have used it.
        state.subscribers.retain(|subscriber| !subscriber.is_closed());
        state.subscribers.push(sender);
        receiver
    }
}

impl State {
    fn put(
        &mut self,
        key: ObjectKey,
        new: Arc<AnyObject>,
        resource_version: String,
        cause: Option<RecordId>,
    ) {
        let entry = Entry { object: new.clone(), resource_version };
        let old = self.objects.insert(key.clone(), entry).map(|entry| entry.object);
        self.notify(Change { key, old, new: Some(new), cause });
    }

    fn remove(&mut self, key: ObjectKey, cause: Option<RecordId>) {
        if let Some(entry) = self.objects.remove(&key) {
            self.notify(Change { key, old: Some(entry.object), new: None, cause });
        }
    }

    fn notify(&mut self, change: Change<AnyObject>) {
        for index in self.indexes.values_mut() {
            index.update(&change.key, change.old.as_deref(), change.new.as_deref());
        }
        let change = Arc::new(change);
        self.subscribers.retain(|subscriber| subscriber.send(change.clone()).is_ok());
    }
}

struct Reflector {
    client: Client,
    resource: Resource,
    params: ListParams,
    shared: Arc<Shared>,
    decoder: Decoder,
}

impl Reflector {
    async fn run(self) {
        let mut backoff = BACKOFF_FIRST;
        let mut version: Option<String> = None;
        while !self.is_abandoned() {
            let attempt = self.attempt(&mut version).await;
            match attempt {
                // The server closed the watch normally. The next watch continues from the last version.
                Ok(()) => backoff = BACKOFF_FIRST,
                Err(error) => {
                    if error.is_expired() {
                        version = None;
                    }
                    tokio::time::sleep(backoff).await;
                    backoff = (backoff * 2).min(BACKOFF_MAX);
                }
            }
        }
    }

    fn is_abandoned(&self) -> bool {
        Arc::strong_count(&self.shared) == 1
            && self.shared.state.lock().subscribers.iter().all(|one| one.is_closed())
    }

    /// Lists the objects if there is no version to continue from, then watches until the stream ends.
    async fn attempt(&self, version: &mut Option<String>) -> Result<(), Error> {
        let from = match version.clone() {
            Some(from) => from,
            None => self.relist().await.inspect_err(|error| self.log("list", error))?,
        };
        *version = Some(from.clone());
        let stream = self.client.watch(&self.resource, &self.params, &from).await;
        let mut stream = stream.inspect_err(|error| self.log("watch", error))?;
        let progressed = self.apply_events(&mut stream, version).await?;
        if progressed {
            return Ok(());
        }
        Err(Error::Unreachable("the watch ended without an event".to_owned()))
    }

    fn log(&self, verb: &str, error: &Error) {
        if !error.is_expired() {
            log_error(|| {
                let GroupVersionKind { version, kind, .. } = &self.resource.gvk;
                let why = format!("failed to {verb} *{version}.{kind}: {error}");
                format!("\"Failed to watch\" err={why:?} type=\"*{version}.{kind}\"")
            });
        }
    }

    async fn relist(&self) -> Result<String, Error> {
        #[derive(Deserialize)]
        struct List<'a> {
            metadata: ListMeta,
            #[serde(default = "Vec::new", borrow)]
            items: Vec<&'a RawValue>,
        }
        let bytes = self.client.list_json(&self.resource, &self.params).await?;
        let list: List = parse(&bytes)?;
        let mut fresh = BTreeMap::new();
        for raw in list.items {
            let (key, version) = head(raw.get().as_bytes())?;
            fresh.insert(key, (version, (self.decoder.decode)(raw.get().as_bytes())?));
        }
        let mut state = self.shared.state.lock();
        // An object may have been deleted and created again. Reported as one update, its deletion would go unnoticed.
        let uid = self.decoder.uid;
        let is_gone = |(key, old): &(&ObjectKey, &Entry)| {
            fresh.get(*key).is_none_or(|(_, new)| uid(&**new) != uid(&*old.object))
        };
        let gone: Vec<ObjectKey> = state.objects.iter().filter(is_gone).map(|(key, _)| key.clone()).collect();
        for key in gone {
            state.remove(key, None);
        }
        for (key, (version, object)) in fresh {
            if state.objects.get(&key).is_none_or(|entry| entry.resource_version != version) {
                state.put(key, object, version, None);
            }
        }
        drop(state);
        self.shared.synced.send_replace(true);
        Ok(list.metadata.resource_version)
    }

    /// Applies the events of a watch. Returns whether there was at least one.
    async fn apply_events(
        &self,
        stream: &mut WatchStream,
        version: &mut Option<String>,
    ) -> Result<bool, Error> {
        let mut progressed = false;
        while let Some(event) = stream.next_raw().await
            && !self.is_abandoned()
        {
            let event = event?;
            progressed = true;
            let (key, at) = match &event.note {
                Some(note) => (ObjectKey::new(&note.namespace, &note.name), note.resource_version.clone()),
                None => head(&event.object)?,
            };
            *version = Some(at.clone());
            match event.kind {
                WatchEventKind::Bookmark => {}
                WatchEventKind::Deleted => self.shared.state.lock().remove(key, event.cause),
                WatchEventKind::Added | WatchEventKind::Modified => {
                    let object = self.decoder.shared(at.parse().unwrap_or_default(), event.object)?;
                    self.shared.state.lock().put(key, object, at, event.cause);
                }
            }
        }
        Ok(progressed)
    }
}

fn head(json: &[u8]) -> Result<(ObjectKey, String), Error> {
    let Head { metadata } = parse(json)?;
    Ok((ObjectKey { namespace: metadata.namespace, name: metadata.name }, metadata.resource_version))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_index_follows_the_changes_after_its_first_use() {
        let state = State { objects: BTreeMap::new(), subscribers: Vec::new(), indexes: BTreeMap::new() };
        let shared = Arc::new(Shared { state: Mutex::new(state), synced: watch::Sender::new(true) });
        let store: Store<(&str, &str)> = Store { shared: shared.clone(), kind: PhantomData };
        let put = |name: &'static str, node: &'static str| {
            shared.state.lock().put(ObjectKey::new("", name), Arc::new((name, node)), String::new(), None);
        };
        let by_node = IndexBy { name: "node", value: |(_, node): &(&str, &str)| (*node).to_owned() };
        let names =
            |nodes: &[&str]| store.list_by(&by_node, nodes).iter().map(|pod| pod.0).collect::<String>();
        put("c", "1");
        put("b", "2");
        assert_eq!(names(&["1"]), "c");
        put("a", "1");
        assert_eq!(names(&["1", "2", "3"]), "abc");
        put("c", "2");
        shared.state.lock().remove(ObjectKey::new("", "a"), None);
        assert_eq!((names(&["1"]), names(&["2"])), (String::new(), "bc".to_owned()));
        assert_eq!(shared.state.lock().indexes["node"].keys.len(), 1);
    }
}
