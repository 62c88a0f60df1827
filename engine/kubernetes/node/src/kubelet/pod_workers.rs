//! Starts a worker for each pod and sends it the changes to its pod. Counterpart: `podWorkers`.

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::core::v1::Pod;
use labkit_api::ObjectKey;
use labkit_client::pods::has_ended;
use labkit_client::{Change, Changes, Informer};
use labkit_sim::{RecordId, caused_by, log_info};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use super::Kubelet;
use super::admission::{self, Share};
use super::eviction_policy::Eviction;
use super::failure::Failure;
use super::mirror_pods::{MirrorPods, is_mirror};
use super::pod_worker::{PodWorker, WorkerEvent};
use super::resize::{self, Allocation};
use super::static_pods::Manifests;
use super::sysctls;
use crate::machine::{PodId, RuntimeEvent};

/// The workers of a node's pods, by the pods' uids.
pub(super) struct PodWorkers {
    kubelet: Kubelet,
    workers: BTreeMap<String, WorkerHandle>,
    manifests: Manifests,
    static_pods: BTreeMap<ObjectKey, Arc<Pod>>,
    mirrors: MirrorPods,
}

struct WorkerHandle {
    inbox: mpsc::UnboundedSender<(WorkerEvent, Option<RecordId>)>,
    /// The resources that the pod uses on the node. `None` if it does not fit or has ended.
    share: Option<Share>,
    allocation: Allocation,
    /// The pod with a pending resize, and the reason why the node cannot grant it now.
    pending: Option<(Arc<Pod>, Failure)>,
    task: JoinHandle<()>,
}

impl PodWorkers {
    pub fn new(kubelet: Kubelet) -> PodWorkers {
        let mirrors = MirrorPods::new(&kubelet.client, kubelet.node_name());
        let manifests = Manifests::new(&kubelet.machine);
        PodWorkers { kubelet, workers: BTreeMap::new(), manifests, static_pods: BTreeMap::new(), mirrors }
    }

    pub fn has(&self, uid: &str) -> bool {
        self.workers.contains_key(uid)
    }

    /// Runs static pods until the API server has sent the node's other pods.
    pub async fn run_until_synced(
        &mut self,
        pods: &Informer<Pod>,
        runtime: &mut mpsc::UnboundedReceiver<RuntimeEvent>,
    ) {
        self.read_manifests();
        let synced = pods.synced();
        let mut synced = std::pin::pin!(synced);
        loop {
            tokio::select! {
                biased;
                () = &mut synced => return,
                () = self.manifests.changed() => self.read_manifests(),
                Some(event) = runtime.recv(), if !self.workers.is_empty() => self.containers_changed(event),
            }
        }
    }

    pub async fn run(
        mut self,
        mut pods: Changes<Pod>,
        mut runtime: mpsc::UnboundedReceiver<RuntimeEvent>,
        mut evictions: mpsc::UnboundedReceiver<(String, Eviction)>,
    ) {
        loop {
            tokio::select! {
                biased;
                Some(change) = pods.recv() => {
                    let cause = change.cause;
                    caused_by(cause, async { self.pod_changed(change) }).await;
                }
                Some((uid, why)) = evictions.recv() => self.send(&uid, WorkerEvent::Evicted(why.into()), None),
                Some(event) = runtime.recv() => self.containers_changed(event),
                () = self.manifests.changed() => self.read_manifests(),
            }
        }
    }

    fn send(&self, uid: &str, event: WorkerEvent, cause: Option<RecordId>) {
        if let Some(worker) = self.workers.get(uid) {
            let _ = worker.inbox.send((event, cause));
        }
    }

    fn containers_changed(&self, event: RuntimeEvent) {
        self.send(&event.uid, WorkerEvent::ContainersChanged, event.cause);
    }

    /// Starts the pods of new manifests, and ends those whose manifest is gone.
    fn read_manifests(&mut self) {
        let pods = self.manifests.read();
        let before = std::mem::replace(&mut self.static_pods, pods.clone());
        let uid_of = |pod: &Arc<Pod>| pod.metadata.uid.clone().unwrap_or_default();
        let mut ending = BTreeMap::new();
        for (key, old) in &before {
            if pods.get(key).map(uid_of) != Some(uid_of(old)) {
                log_sync("REMOVE", true, key);
                ending.extend(self.remove(&uid_of(old), None).map(|task| (key.clone(), task)));
                self.mirrors.set_static(key, None);
            }
        }
        for (key, pod) in pods {
            if !self.has(&uid_of(&pod)) {
                self.mirrors.set_static(&key, Some(pod.clone()));
                self.start(&pod, &key, ending.remove(&key));
            }
        }
    }

    fn pod_changed(&mut self, change: Change<Pod>) {
        if change.new.as_ref().or(change.old.as_ref()).is_some_and(|pod| is_mirror(pod)) {
            return self.mirror_changed(change);
        }
        let uid_of = |pod: &Arc<Pod>| pod.metadata.uid.clone().unwrap_or_default();
        let (old, new) = (change.old.as_ref().map(uid_of), change.new.as_ref().map(uid_of));
        if let Some(old) = old.filter(|old| Some(old) != new.as_ref()) {
            log_sync("REMOVE", false, &change.key);
            self.remove(&old, change.cause);
        }
        let (Some(pod), Some(uid)) = (change.new, new) else { return };
        let is_being_deleted = |pod: &Arc<Pod>| pod.metadata.deletion_timestamp.is_some();
        if is_being_deleted(&pod) && !change.old.as_ref().is_some_and(is_being_deleted) {
            log_sync("DELETE", false, &change.key);
        }
        let has_ended = has_ended(&pod);
        if !self.has(&uid) {
            self.start(&pod, &change.key, None);
        }
        let (pod, frees) = self.allocate(&uid, pod, change.cause);
        let Some(worker) = self.workers.get_mut(&uid) else { return };
        let had_share = worker.share.is_some();
        if has_ended {
            worker.share = None;
        }
        let _ = worker.inbox.send((WorkerEvent::PodChanged(pod), change.cause));
        if frees || has_ended && had_share {
            self.retry_resizes(change.cause);
        }
    }

    /// Allocates the resources that a pod asks for, if the node has them. Returns the pod with its allocated resources,
    /// and whether it now takes other resources from the node.
    fn allocate(&mut self, uid: &str, pod: Arc<Pod>, cause: Option<RecordId>) -> (Arc<Pod>, bool) {
        let Some(worker) = self.workers.get(uid) else { return (pod, false) };
        let (is_running, is_allocated) =
            (worker.share.is_some(), resize::is_allocated(&pod, &worker.allocation));
        if !is_running || is_allocated && worker.pending.is_none() {
            return (pod, false);
        }
        let share = Share::of(&pod);
        let others = self.workers.iter().filter(|(other, _)| *other != uid);
        let others = others.filter_map(|(_, worker)| worker.share.as_ref());
        let refusal = if is_allocated {
            None
        } else {
            admission::resize_refusal(&self.kubelet.allocatable, &share, others)
        };
        let worker = self.workers.get_mut(uid).expect("it was found above");
        if worker.pending.as_ref().map(|(_, why)| why) != refusal.as_ref() {
            let _ = worker.inbox.send((WorkerEvent::ResizePending(refusal.clone().into()), cause));
        }
        worker.pending = refusal.map(|why| (pod.clone(), why));
        if worker.pending.is_some() {
            return (resize::with_allocation(&pod, &worker.allocation), false);
        }
        worker.share = Some(share);
        worker.allocation = resize::requested(&pod);
        (pod, !is_allocated)
    }

    /// Tries the pending resizes again, after another pod released resources.
    fn retry_resizes(&mut self, cause: Option<RecordId>) {
        let pending =
            |(uid, worker): (&String, &WorkerHandle)| Some((uid.clone(), worker.pending.as_ref()?.0.clone()));
        let pending: Vec<(String, Arc<Pod>)> = self.workers.iter().filter_map(pending).collect();
        for (uid, pod) in pending {
            if let (pod, true) = self.allocate(&uid, pod, cause) {
                self.send(&uid, WorkerEvent::PodChanged(pod), cause);
            }
        }
    }

    fn mirror_changed(&mut self, change: Change<Pod>) {
        if let Some(pod) = &change.new {
            let is_new = change.old.is_none_or(|old| old.metadata.uid != pod.metadata.uid);
            if is_new {
                self.kubelet.statuses.write_to_mirror(&change.key, change.cause)
            } else {
                self.kubelet.statuses.observe(&change.key, pod, change.cause)
            }
        }
        self.mirrors.set_mirror(&change.key, change.new);
    }

    /// Starts the worker of a pod, once the previous static pod of the same name has ended.
    fn start(&mut self, pod: &Arc<Pod>, key: &ObjectKey, previous: Option<JoinHandle<()>>) {
        let is_static = self.static_pods.contains_key(key);
        log_sync("ADD", is_static, key);
        let allocation = resize::initial(pod);
        let own = resize::with_allocation(pod, &allocation);
        let share = Share::of(&own);
        let others = self.workers.values().filter_map(|worker| worker.share.as_ref());
        let refusal = admission::refusal(&self.kubelet.allocatable, &share, others);
        let refusal = refusal.or_else(|| sysctls::refusal(pod.spec.as_ref()?));
        let share = refusal.is_none().then_some(share);
        let (inbox, events) = mpsc::unbounded_channel();
        let id = pod_id(pod, key, is_static);
        let uid = id.uid.clone();
        let worker = Box::new(PodWorker::new(self.kubelet.clone(), own, id, refusal)).run(events);
        // The task is spawned with the present change as its cause in the trace.
        let task = match previous {
            None => labkit_sim::spawn(worker),
            Some(previous) => labkit_sim::spawn(async move {
                let _ = previous.await;
                worker.await;
            }),
        };
        self.workers.insert(uid, WorkerHandle { inbox, share, allocation, pending: None, task });
    }

    /// Ends the worker of a removed pod. Returns the worker's task, which stops the containers.
    fn remove(&mut self, uid: &str, cause: Option<RecordId>) -> Option<JoinHandle<()>> {
        let worker = self.workers.remove(uid)?;
        let _ = worker.inbox.send((WorkerEvent::PodRemoved, cause));
        self.retry_resizes(cause);
        Some(worker.task)
    }
}

fn log_sync(operation: &str, is_static: bool, key: &ObjectKey) {
    let source = if is_static { "file" } else { "api" };
    log_info(2, || format!("\"SyncLoop {operation}\" source={source:?} pods=[\"{key}\"]"));
}

fn pod_id(pod: &Pod, key: &ObjectKey, is_static: bool) -> PodId {
    let host_network = pod.spec.as_ref().and_then(|spec| spec.host_network).unwrap_or_default();
    let uid = pod.metadata.uid.clone().unwrap_or_default();
    PodId { uid, key: key.clone(), host_network, is_static }
}
