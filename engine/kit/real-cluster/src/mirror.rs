//! All objects of a cluster, kept up to date by one watch for each kind. They have the keys that they would have in the
//! simulation's etcd, and revisions that count the changes in the order of their arrival.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt;
use futures::future::{join_all, try_join_all};
use http::StatusCode;
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ListMeta, ObjectMeta};
use kube::api::WatchEvent;
use labkit_cluster::etcd::{KeyValue, KeyWrite};
use labkit_cluster::image::is_routine_key;
use labkit_kinds::stored::StoredKind;
use labkit_run::cluster::{Author, Through, WriteObserver};
use labkit_sim::{Component, watch};
use labkit_text::text;
use parking_lot::Mutex;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::time::Instant;

use crate::api::{ApiServer, WATCH_TIME_MAX};
use crate::authors::Components;
use crate::error::ClusterError;
use crate::kinds::{Kind, discover, key_in};
use crate::lineage::Lineage;
use crate::outage::Outage;
use crate::reservation::NAMESPACE;

const RETRY_DELAY: Duration = Duration::from_secs(1);

/// The length of one wait for a changed CustomResourceDefinition. The wait is then repeated.
const DEFINITION_WAIT: Duration = Duration::from_secs(3600);
const DISCOVERY_ATTEMPTS: usize = 2;

/// An object of the cluster.
#[derive(Debug)]
pub(crate) struct Mirrored {
    pub key: String,
    pub kind: Arc<Kind>,
    pub metadata: ObjectMeta,
    pub stored: KeyValue,
}

pub(crate) struct Mirror {
    api: ApiServer,
    component: Component,
    outage: Outage,
    state: Mutex<State>,
    observers: Mutex<BTreeMap<&'static str, WriteObserver>>,
    revision: watch::Sender<i64>,
}

#[derive(Default)]
struct State {
    objects: BTreeMap<String, Arc<Mirrored>>,
    /// The kinds that are watched, by their folders.
    kinds: BTreeMap<String, Arc<Kind>>,
    components: Components,
    lineage: Lineage,
    /// The keys that steps are writing at this moment.
    written_by_steps: BTreeSet<String>,
    /// The revision of the last change that was not routine.
    last_activity: i64,
}

#[derive(Deserialize)]
struct List {
    metadata: ListMeta,
    items: Option<Vec<Value>>,
}

impl Mirrored {
    pub fn name(&self) -> &str {
        self.metadata.name.as_deref().unwrap_or_default()
    }

    pub fn namespace(&self) -> Option<&str> {
        self.metadata.namespace.as_deref()
    }

    pub fn uid(&self) -> &str {
        self.metadata.uid.as_deref().unwrap_or_default()
    }

    pub fn created_at(&self) -> Option<Timestamp> {
        self.metadata.creation_timestamp.as_ref().map(|time| time.0)
    }

    pub fn path(&self) -> String {
        self.kind.path(self.namespace(), self.name())
    }

    pub fn decode<T: DeserializeOwned>(&self) -> Option<T> {
        serde_json::from_slice(&self.stored.value).ok()
    }
}

impl std::fmt::Display for Mirrored {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}/{}", self.kind.gvk.kind.to_lowercase(), self.name())?;
        self.namespace().map_or(Ok(()), |namespace| write!(f, " -n {namespace}"))
    }
}

impl Mirror {
    /// Lists all kinds, and follows them in tasks of `component`.
    pub async fn start(
        api: ApiServer,
        component: Component,
        outage: Outage,
    ) -> Result<Arc<Mirror>, ClusterError> {
        let mirror = Arc::new(Mirror {
            api,
            component,
            outage,
            state: Mutex::default(),
            observers: Mutex::default(),
            revision: watch::Sender::new(0),
        });
        mirror.add_new_kinds().await?;
        mirror.component.spawn(mirror.clone().follow_definitions());
        Ok(mirror)
    }

    pub fn with_prefix(&self, prefix: &str) -> Vec<Arc<Mirrored>> {
        let state = self.state.lock();
        let from_prefix = state.objects.range(prefix.to_owned()..);
        from_prefix.take_while(|(key, _)| key.starts_with(prefix)).map(|(_, object)| object.clone()).collect()
    }

    pub fn get(&self, key: &str) -> Option<Arc<Mirrored>> {
        self.state.lock().objects.get(key).cloned()
    }

    /// Returns the objects that have one of these UIDs or descend from one, and then all others.
    pub fn partition_by_descent(&self, roots: &BTreeSet<String>) -> (Vec<Arc<Mirrored>>, Vec<Arc<Mirrored>>) {
        let state = self.state.lock();
        let uids = state.lineage.with_descendants(roots, &state.components);
        state.objects.values().cloned().partition(|object| uids.contains(object.uid()))
    }

    pub fn revision(&self) -> i64 {
        *self.revision.borrow()
    }

    /// The revision of the last change, apart from Events and Leases.
    pub fn last_activity(&self) -> i64 {
        self.state.lock().last_activity
    }

    /// Returns the first value of `find`, which is called after each change. Returns `None` after `at_most`.
    pub async fn wait_for<T>(&self, at_most: Duration, find: impl Fn() -> Option<T>) -> Option<T> {
        let search = async {
            loop {
                let seen = self.revision();
                if let Some(found) = find() {
                    return found;
                }
                let mut revisions = self.revision.subscribe();
                revisions
                    .wait_for(|revision| *revision > seen)
                    .await
                    .map(drop)
                    .expect("the mirror is the sender");
            }
        };
        tokio::time::timeout(at_most, search).await.ok()
    }

    pub fn observe(&self, name: &'static str, observer: WriteObserver) {
        self.observers.lock().insert(name, observer);
    }

    pub fn stop_observing(&self, name: &str) {
        self.observers.lock().remove(name);
    }

    /// Counts the first change of a key during `write` as a person's, whichever field manager the request names.
    pub async fn as_step<T>(&self, key: &str, write: impl Future<Output = T>) -> T {
        self.state.lock().written_by_steps.insert(key.to_owned());
        let result = write.await;
        self.state.lock().written_by_steps.remove(key);
        result
    }

    /// Lists all kinds again, so that no change is still on its way.
    pub async fn refresh(self: &Arc<Self>) -> Result<(), ClusterError> {
        let kinds: Vec<Arc<Kind>> = self.state.lock().kinds.values().cloned().collect();
        try_join_all(kinds.iter().map(|kind| self.list(kind))).await?;
        self.add_new_kinds().await
    }

    /// Lists and follows the kinds that the server has gained since the last call.
    async fn add_new_kinds(self: &Arc<Self>) -> Result<(), ClusterError> {
        let mut added = Vec::new();
        for kind in discover(&self.api).await?.into_iter().filter(|kind| kind.is_stored) {
            let mut state = self.state.lock();
            if !state.kinds.contains_key(&kind.folder) {
                let kind = Arc::new(kind);
                state.kinds.insert(kind.folder.clone(), kind.clone());
                added.push(kind);
            }
        }
        let start = async |kind: Arc<Kind>| {
            // The next call tries again.
            let forget = |_: &ClusterError| drop(self.state.lock().kinds.remove(&kind.folder));
            let version = self.list(&kind).await.inspect_err(forget)?;
            self.component.spawn(self.clone().follow(kind, version));
            Ok(())
        };
        join_all(added.into_iter().map(start)).await.into_iter().collect()
    }

    /// Looks for new kinds whenever a CustomResourceDefinition changes. It never returns.
    async fn follow_definitions(self: Arc<Self>) {
        let newest = || {
            let definitions = self.with_prefix(StoredKind::definitions_folder());
            definitions.iter().map(|definition| definition.stored.mod_revision).max()
        };
        let mut seen = newest();
        loop {
            let changed = self.wait_for(DEFINITION_WAIT, || newest().filter(|new| Some(*new) > seen));
            let Some(revision) = changed.await else { continue };
            seen = Some(revision);
            // Discovery lags behind the definition.
            for _ in 0..DISCOVERY_ATTEMPTS {
                if let Err(error) = self.add_new_kinds().await {
                    self.outage.report(error);
                }
                tokio::time::sleep(RETRY_DELAY).await;
            }
        }
    }

    /// Watches a kind, and lists it again whenever a watch has failed. Ends when the kind is no longer served.
    async fn follow(self: Arc<Self>, kind: Arc<Kind>, mut version: Option<String>) {
        while let Some(start) = &version {
            let began = Instant::now();
            let watched = tokio::time::timeout(WATCH_TIME_MAX, self.apply_events(&kind, start)).await;
            if let Ok(Some(last)) = &watched
                && began.elapsed() > RETRY_DELAY
            {
                version = Some(last.clone());
                continue;
            }
            tokio::time::sleep(RETRY_DELAY).await;
            let known = self.versions_of(&kind);
            match self.list(&kind).await {
                Ok(listed) => version = listed,
                Err(error) => self.outage.report(error),
            }
            if watched.is_err() && !is_routine_key(kind.folder.as_bytes()) && self.versions_of(&kind) != known
            {
                self.outage
                    .report(ClusterError::Unhealthy(text!("a watch has stopped delivering its changes")));
            }
        }
        self.state.lock().kinds.remove(&kind.folder);
    }

    fn versions_of(&self, kind: &Kind) -> Vec<i64> {
        self.with_prefix(&kind.folder).iter().map(|object| object.stored.mod_revision).collect()
    }

    /// Applies the changes of a kind after a version, until the watch ends. Returns the version to go on from, unless the watch
    /// has failed. That is not reported, because the list that follows shows whether the cluster is down.
    async fn apply_events(&self, kind: &Arc<Kind>, version: &str) -> Option<String> {
        let mut events = self.api.watch(&kind.collection(), version).await.ok()?;
        let version_of = |object: &Value| object["metadata"]["resourceVersion"].as_str().map(str::to_owned);
        let mut last = version.to_owned();
        while let Some(event) = events.next().await {
            match event {
                WatchEvent::Added(object) | WatchEvent::Modified(object) => {
                    last = version_of(&object)?;
                    self.put(kind, object);
                }
                WatchEvent::Deleted(object) => {
                    self.remove_version(kind, &object);
                    last = version_of(&object)?;
                }
                WatchEvent::Bookmark(bookmark) => last = bookmark.metadata.resource_version,
                WatchEvent::Error(_) => return None,
            }
        }
        Some(last)
    }

    /// Replaces the objects of a kind with those on the server. Returns the version of the list, or `None` if the kind
    /// is no longer served.
    async fn list(&self, kind: &Arc<Kind>) -> Result<Option<String>, ClusterError> {
        let began = self.revision();
        let (version, items) = match self.api.get::<List>(&kind.collection()).await {
            Ok(list) => (list.metadata.resource_version, list.items),
            Err(error) if error.has_code(StatusCode::NOT_FOUND) => (None, None),
            Err(error) => return Err(error),
        };
        let mut listed = BTreeSet::new();
        for item in items.unwrap_or_default() {
            listed.extend(self.put(kind, item));
        }
        for object in self.with_prefix(&kind.folder) {
            // A watch may have delivered a newer object in the meantime.
            if !listed.contains(&object.key) && object.stored.mod_revision <= began {
                self.change(&object.key, None);
            }
        }
        Ok(version)
    }

    /// Stores an object, unless a newer version is known, and returns its key. labkit's own records and objects without
    /// valid metadata are skipped.
    fn put(&self, kind: &Arc<Kind>, mut object: Value) -> Option<String> {
        let metadata = ObjectMeta::deserialize(&object["metadata"]).ok()?;
        if metadata.namespace.as_deref() == Some(NAMESPACE) {
            return None;
        }
        let key = key_in(&kind.folder, metadata.namespace.as_deref(), metadata.name.as_ref()?);
        let earlier = self.get(&key);
        if earlier.as_ref().is_some_and(|earlier| !is_newer(&metadata, &earlier.metadata)) {
            return Some(key);
        }
        // The items of a list lack these.
        object["apiVersion"] = kind.gvk.api_version().into();
        object["kind"] = kind.gvk.kind.clone().into();
        let revision = self.revision() + 1;
        let same_object = earlier.filter(|earlier| earlier.metadata.uid == metadata.uid);
        let stored = KeyValue {
            key: key.clone().into(),
            create_revision: same_object.map_or(revision, |earlier| earlier.stored.create_revision),
            mod_revision: revision,
            value: object.to_string().into(),
            ..KeyValue::default()
        };
        self.change(&key, Some(Mirrored { key: key.clone(), kind: kind.clone(), metadata, stored }));
        Some(key)
    }

    /// Removes a deleted object, unless a new one has taken its name.
    fn remove_version(&self, kind: &Kind, object: &Value) {
        let Ok(metadata) = ObjectMeta::deserialize(&object["metadata"]) else { return };
        let key =
            key_in(&kind.folder, metadata.namespace.as_deref(), metadata.name.as_deref().unwrap_or_default());
        if self.get(&key).is_some_and(|known| known.metadata.uid == metadata.uid) {
            self.change(&key, None);
        }
    }

    /// Sets or removes the object with a key, advances the revision, and tells the observers.
    fn change(&self, key: &str, after: Option<Mirrored>) {
        let revision = self.revision() + 1;
        let after = after.map(Arc::new);
        let mut state = self.state.lock();
        let before = match &after {
            Some(object) => {
                state.components.learn_from(&object.metadata);
                state.lineage.learn_from(object);
                state.objects.insert(key.to_owned(), object.clone())
            }
            None => state.objects.remove(key),
        };
        if !is_routine_key(key.as_bytes()) {
            state.last_activity = revision;
        }
        let old = before.as_ref().map(|object| &object.metadata);
        let new = after.as_ref().map(|object| &object.metadata);
        let is_by_step = state.written_by_steps.remove(key);
        let is_person = is_by_step || state.components.is_by_person(old, new);
        drop(state);
        let through = if is_person { Through::Api } else { Through::Component };
        let author = || Author { is_person, ..Author::without_request(through) };
        let write = KeyWrite {
            before: before.map(|object| object.stored.clone()),
            after: after.map(|object| object.stored.clone()),
            cause: None,
        };
        for observer in self.observers.lock().values_mut() {
            observer(&write, &author);
        }
        self.revision.send_replace(revision);
    }
}

/// Whether an object is a later version than another one. The versions of one kind are decimal numbers.
pub(crate) fn is_newer(one: &ObjectMeta, other: &ObjectMeta) -> bool {
    let number = |metadata: &ObjectMeta| metadata.resource_version.as_ref()?.parse::<u128>().ok();
    match number(one).zip(number(other)) {
        Some((one, other)) => one > other,
        None => one.resource_version != other.resource_version,
    }
}
