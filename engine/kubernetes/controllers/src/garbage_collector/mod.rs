//! garbage-collector-controller: deletes objects whose owners no longer exist, and carries out foreground and orphan
//! deletion. Counterpart: `pkg/controller/garbagecollector`.
//!
//! - `graph`: the graph of owners and dependents, and the tasks that follow from a change.
//! - `monitor`: watches objects for the graph.
//! - `custom`: watches custom resources as long as their definitions exist.

mod custom;
mod graph;
mod monitor;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::future::join_all;
use k8s_openapi::api::core::v1::ObjectReference;
use labkit_api::{GroupVersionKind, Object, ObjectKey, OwnerReference, Resource, Scope};
use labkit_client::{DeleteOptions, EventType, PatchKind, WorkQueue};
use labkit_sim::RecordId;
use parking_lot::Mutex;
use serde_json::{Value, json};

use self::graph::{FOREGROUND, Graph, Node, ORPHAN, ObjectInfo, Task};
use self::monitor::{GraphEvent, Monitor};
use crate::context::Context;
use crate::discovery;
use crate::worker::{ReconcileError, ignore_not_found, run_workers};

/// Interval between attempts to discover the kinds while the API server does not respond.
const DISCOVERY_RETRY: Duration = Duration::from_secs(1);

pub(crate) async fn run(context: Context) {
    let kinds = built_in_kinds(&context).await;
    let mut monitors: Vec<Box<dyn Monitor>> =
        kinds.iter().map(|kind| monitor::monitor(&context, kind)).collect();
    join_all(monitors.iter().map(|monitor| monitor.synced())).await;
    let resources = kinds.into_iter().map(|resource| (resource.gvk.clone(), resource)).collect();
    let (graph, queue) = (Mutex::default(), context.queue("garbage_collector_attempt_to_delete"));
    let collector =
        Collector { graph, resources: Mutex::new(resources), custom_kinds: Mutex::default(), queue, context };
    // Builds the whole graph before the first decision.
    for monitor in &mut monitors {
        while let Some(event) = monitor.try_next() {
            collector.apply(event);
        }
    }
    let process_events = monitors.iter_mut().map(|monitor| async {
        while let Some(event) = monitor.next().await {
            collector.apply(event);
        }
    });
    let workers = collector.context.config.concurrent_gc_syncs;
    futures::future::join3(
        join_all(process_events),
        custom::watch_definitions(&collector),
        run_workers(&collector.queue, workers, |task| collector.execute(task)),
    )
    .await;
}

/// Returns the kinds that the API server serves and that can be deleted. Custom kinds are watched as long as their
/// definitions exist. Events have no owners.
async fn built_in_kinds(context: &Context) -> Vec<Resource> {
    let served = loop {
        match discovery::discover(&context.client).await {
            Ok(discovered) => break discovered.kinds,
            Err(_) => tokio::time::sleep(DISCOVERY_RETRY).await,
        }
    };
    let definitions = context.informers.dynamic(&custom::definitions());
    definitions.synced().await;
    let definitions = definitions.store();
    let is_custom =
        |resource: &Resource| definitions.get(&ObjectKey::new("", &resource.qualified())).is_some();
    let deletable = served.into_iter().filter(|kind| kind.supports(&["delete", "list", "watch"]));
    let resources = deletable.map(|kind| kind.resource);
    resources.filter(|resource| resource.gvk.kind != "Event" && !is_custom(resource)).collect()
}

struct Collector {
    context: Context,
    graph: Mutex<Graph>,
    resources: Mutex<BTreeMap<GroupVersionKind, Resource>>,
    /// The members of `resources` that do not support strategic merge patches.
    custom_kinds: Mutex<BTreeSet<GroupVersionKind>>,
    queue: WorkQueue<Task>,
}

/// An object's owners, classified by their state.
#[derive(Debug, Default)]
struct Owners {
    /// Number of owners that exist and are not waiting for their dependents.
    solid: usize,
    dangling: Vec<String>,
    /// Owners that are being deleted in the foreground and wait for their dependents.
    waiting: Vec<String>,
}

impl Collector {
    fn apply(&self, (event, cause): GraphEvent) {
        let tasks = match event {
            Ok(item) => self.graph.lock().upsert(item),
            Err(uid) => self.graph.lock().remove(&uid),
        };
        self.enqueue(tasks, cause);
    }

    fn enqueue(&self, tasks: Vec<Task>, cause: Option<RecordId>) {
        for task in tasks {
            self.queue.add(task, cause);
        }
    }

    async fn execute(&self, task: Task) -> Result<(), ReconcileError> {
        match task {
            Task::Delete(uid) => self.attempt_to_delete(&uid).await,
            Task::Orphan(uid) => self.orphan(&uid).await,
            Task::Report { dependent, owner } => {
                self.report(&dependent, &owner);
                Ok(())
            }
        }
    }

    async fn attempt_to_delete(&self, uid: &str) -> Result<(), ReconcileError> {
        let Some(node) = self.node(uid) else { return Ok(()) };
        if node.item.is_being_deleted && !node.is_deleting_dependents {
            return Ok(());
        }
        let Some(live) = self.live(&node.item).await? else {
            let tasks = self.graph.lock().remove(uid);
            self.enqueue(tasks, labkit_sim::current_cause());
            return Ok(());
        };
        if node.is_deleting_dependents {
            return self.wait_for_dependents(&node.item).await;
        }
        if node.is_virtual || live.metadata.owner_references.is_empty() {
            return Ok(());
        }
        let owners = self.classify(&node.item, &live.metadata.owner_references).await?;
        if owners.solid > 0 {
            let gone: Vec<String> = owners.dangling.into_iter().chain(owners.waiting).collect();
            return if gone.is_empty() {
                Ok(())
            } else {
                self.remove_owner_references(&node.item, &gone).await
            };
        }
        if !owners.waiting.is_empty() && !node.dependents.is_empty() {
            self.break_cycle(&node.item).await?;
            return self.delete(&node.item, &live, "Foreground").await;
        }
        let policy = match &node.item {
            item if item.has_finalizer(ORPHAN) => "Orphan",
            item if item.has_finalizer(FOREGROUND) => "Foreground",
            _ => "Background",
        };
        self.delete(&node.item, &live, policy).await
    }

    /// Reads the object from the API server. Returns `None` if it does not exist or another object has its name.
    async fn live(&self, item: &ObjectInfo) -> Result<Option<Object>, ReconcileError> {
        let resource = self.resource(&item.api_version, &item.kind).await?;
        let namespace = if resource.scope == Scope::Cluster { "" } else { &item.key.namespace };
        match self.context.client.get(&resource, namespace, &item.key.name).await {
            Ok(object) if object.metadata.uid == item.uid => Ok(Some(object)),
            Ok(_) => Ok(None),
            Err(error) if error.is_not_found() => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    async fn classify(
        &self,
        item: &ObjectInfo,
        references: &[OwnerReference],
    ) -> Result<Owners, ReconcileError> {
        let mut owners = Owners::default();
        self.graph.lock().note_present(&item.uid);
        for reference in references {
            if self.graph.lock().is_absent(&reference.uid) {
                owners.dangling.push(reference.uid.clone());
                continue;
            }
            let named = ObjectInfo {
                api_version: reference.api_version.clone(),
                kind: reference.kind.clone(),
                key: ObjectKey::new(&item.key.namespace, &reference.name),
                uid: reference.uid.clone(),
                ..Default::default()
            };
            match self.live(&named).await? {
                None => {
                    self.graph.lock().remember_absent(&reference.uid);
                    owners.dangling.push(reference.uid.clone());
                }
                Some(owner) if owner.metadata.is_being_deleted() && has(&owner, FOREGROUND) => {
                    owners.waiting.push(reference.uid.clone());
                }
                Some(_) => owners.solid += 1,
            }
        }
        Ok(owners)
    }

    /// Continues a foreground deletion. The owner is deleted when no dependent blocks it.
    async fn wait_for_dependents(&self, item: &ObjectInfo) -> Result<(), ReconcileError> {
        let blocking: Vec<(String, bool)> = {
            let graph = self.graph.lock();
            let blocking = graph.blocking_dependents(&item.uid).into_iter();
            blocking.map(|dependent| (dependent.item.uid.clone(), dependent.is_deleting_dependents)).collect()
        };
        if !blocking.is_empty() {
            let others = blocking.into_iter().filter(|(_, deleting)| !deleting);
            self.enqueue(others.map(|(uid, _)| Task::Delete(uid)).collect(), labkit_sim::current_cause());
            return Ok(());
        }
        self.remove_finalizer(item, FOREGROUND).await
    }

    /// Resolves a cycle: two objects that own each other and are both deleted in the foreground would wait forever.
    async fn break_cycle(&self, item: &ObjectInfo) -> Result<(), ReconcileError> {
        let has_cycle =
            self.graph.lock().dependents(&item.uid).any(|dependent| dependent.is_deleting_dependents);
        if !has_cycle {
            return Ok(());
        }
        if self.is_custom(item) {
            let unblock = |owners: &mut Vec<OwnerReference>| {
                owners.iter_mut().for_each(|owner| owner.block_owner_deletion = Some(false));
            };
            return self.set_owners(item, unblock).await;
        }
        let unblocked: Vec<Value> =
            item.owners.iter().map(|owner| json!({"uid": owner.uid, "blockOwnerDeletion": false})).collect();
        let patch = json!({"metadata": {"uid": item.uid, "ownerReferences": unblocked}});
        self.patch(item, PatchKind::Strategic, patch).await
    }

    async fn remove_owner_references(
        &self,
        item: &ObjectInfo,
        owners: &[String],
    ) -> Result<(), ReconcileError> {
        if self.is_custom(item) {
            return self.set_owners(item, |all| all.retain(|owner| !owners.contains(&owner.uid))).await;
        }
        let gone: Vec<Value> = owners.iter().map(|uid| json!({"$patch": "delete", "uid": uid})).collect();
        let patch = json!({"metadata": {"uid": item.uid, "ownerReferences": gone}});
        self.patch(item, PatchKind::Strategic, patch).await
    }

    async fn delete(&self, item: &ObjectInfo, live: &Object, policy: &str) -> Result<(), ReconcileError> {
        let resource = self.resource(&item.api_version, &item.kind).await?;
        let options = DeleteOptions {
            propagation_policy: Some(policy.to_owned()),
            uid: Some(item.uid.clone()),
            resource_version: Some(live.metadata.resource_version.clone()),
            ..Default::default()
        };
        ignore_not_found(
            self.context.client.delete(&resource, &item.key.namespace, &item.key.name, &options).await,
        )
    }

    async fn orphan(&self, uid: &str) -> Result<(), ReconcileError> {
        let Some(node) = self.node(uid) else { return Ok(()) };
        let dependents: Vec<ObjectInfo> =
            self.graph.lock().dependents(uid).map(|dependent| dependent.item.clone()).collect();
        let gone = [uid.to_owned()];
        let released =
            join_all(dependents.iter().map(|dependent| self.remove_owner_references(dependent, &gone))).await;
        released.into_iter().collect::<Result<(), ReconcileError>>()?;
        self.remove_finalizer(&node.item, ORPHAN).await
    }

    async fn remove_finalizer(&self, item: &ObjectInfo, finalizer: &str) -> Result<(), ReconcileError> {
        let Some(live) = self.live(item).await? else { return Ok(()) };
        if !has(&live, finalizer) {
            return Ok(());
        }
        let left: Vec<&String> = live.metadata.finalizers.iter().filter(|own| *own != finalizer).collect();
        let metadata = json!({"resourceVersion": live.metadata.resource_version, "finalizers": left});
        let patch = json!({"metadata": metadata});
        self.patch(item, PatchKind::Merge, patch).await
    }

    async fn patch(&self, item: &ObjectInfo, kind: PatchKind, patch: Value) -> Result<(), ReconcileError> {
        let resource = self.resource(&item.api_version, &item.kind).await?;
        let (namespace, name) = (&item.key.namespace, &item.key.name);
        ignore_not_found(self.context.client.patch(&resource, namespace, name, None, kind, patch).await)
    }

    /// Changes the owner references of a custom object. A patch must contain the whole list.
    async fn set_owners(
        &self,
        item: &ObjectInfo,
        change: impl FnOnce(&mut Vec<OwnerReference>),
    ) -> Result<(), ReconcileError> {
        let Some(live) = self.live(item).await? else { return Ok(()) };
        let mut owners = live.metadata.owner_references;
        change(&mut owners);
        let metadata = json!({"resourceVersion": live.metadata.resource_version, "ownerReferences": owners});
        self.patch(item, PatchKind::Merge, json!({"metadata": metadata})).await
    }

    fn is_custom(&self, item: &ObjectInfo) -> bool {
        let gvk = GroupVersionKind::parse(&item.api_version, &item.kind);
        self.custom_kinds().contains(&gvk)
    }

    fn custom_kinds(&self) -> parking_lot::MutexGuard<'_, BTreeSet<GroupVersionKind>> {
        self.custom_kinds.lock()
    }

    fn report(&self, dependent: &str, owner: &str) {
        let Some(dependent) = self.node(dependent).map(|node| node.item) else { return };
        let Some(owner) = dependent.owners.iter().find(|reference| reference.uid == owner) else { return };
        let namespace = &dependent.key.namespace;
        let OwnerReference { api_version, kind, name, uid, .. } = owner;
        let message = format!(
            "ownerRef [{api_version}/{kind}, namespace: {namespace}, name: {name}, uid: {uid}] \
             does not exist in namespace \"{namespace}\""
        );
        let about = ObjectReference {
            api_version: Some(dependent.api_version.clone()),
            kind: Some(dependent.kind.clone()),
            namespace: Some(namespace.clone()),
            name: Some(dependent.key.name.clone()),
            uid: Some(dependent.uid.clone()),
            ..Default::default()
        };
        self.context.event(about, EventType::Warning, "OwnerRefInvalidNamespace", message);
    }

    /// Returns the resource of a kind. An owner reference may name another version than the watched one.
    async fn resource(&self, api_version: &str, kind: &str) -> Result<Resource, ReconcileError> {
        let gvk = GroupVersionKind::parse(api_version, kind);
        if let Some(resource) = self.resources().get(&gvk) {
            return Ok(resource.clone());
        }
        let Some((resource, _)) = discovery::find_kind(&self.context.client, api_version, kind).await? else {
            let message = format!("no matches for kind \"{kind}\" in version \"{api_version}\"");
            return Err(ReconcileError::Message(message));
        };
        self.resources().insert(gvk, resource.clone());
        Ok(resource)
    }

    fn resources(&self) -> parking_lot::MutexGuard<'_, BTreeMap<GroupVersionKind, Resource>> {
        self.resources.lock()
    }

    fn node(&self, uid: &str) -> Option<Node> {
        self.graph.lock().get(uid).cloned()
    }
}

fn has(object: &Object, finalizer: &str) -> bool {
    object.metadata.finalizers.iter().any(|own| own == finalizer)
}
