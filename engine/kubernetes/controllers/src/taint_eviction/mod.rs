//! taint-eviction-controller: deletes pods from nodes with NoExecute taints when the pods' tolerations end.
//! Counterpart: `pkg/controller/tainteviction`.

mod schedule;

use std::collections::BTreeMap;
use std::convert::Infallible;

use k8s_openapi::api::core::v1::{Node, ObjectReference, Pod, PodCondition, Taint};
use labkit_api::ObjectKey;
use labkit_client::{Change, DeleteOptions, EventType, Store, WorkQueue};
use labkit_sim::RecordId;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;

use self::schedule::{Schedule, TolerationTime, toleration_time};
use crate::context::Context;
use crate::pods::{BY_NODE, condition_patch, node_name};
use crate::taints::{self, NO_EXECUTE};
use crate::worker::{ReconcileError, for_each_change, ignore_not_found, run_workers};

/// Maximum number of concurrent deletions.
const WORKERS: usize = 8;

pub(crate) async fn run(context: Context) {
    let (nodes, pods) = (context.informers.nodes().clone(), context.informers.pods().clone());
    let controller = TaintEviction {
        pods: pods.store(),
        state: Mutex::default(),
        scheduled: Notify::new(),
        due: context.queue("noexec_taint_pod"),
        context,
    };
    let (node_changes, pod_changes) = (nodes.subscribe(), pods.subscribe());
    nodes.synced().await;
    pods.synced().await;
    let node_changes = for_each_change(node_changes, |change| controller.node_changed(&change));
    let pod_changes = for_each_change(pod_changes, |change| controller.pod_changed(&change));
    let deletions = run_workers(&controller.due, WORKERS, |pod| controller.delete(pod));
    futures::future::join4(node_changes, pod_changes, controller.queue_due_pods(), deletions).await;
}

struct TaintEviction {
    context: Context,
    pods: Store<Pod>,
    state: Mutex<State>,
    scheduled: Notify,
    due: WorkQueue<ObjectKey>,
}

#[derive(Default)]
struct State {
    /// NoExecute taints by node. Nodes without such taints are omitted.
    tainted: BTreeMap<String, Vec<Taint>>,
    schedule: Schedule,
}

impl TaintEviction {
    fn node_changed(&self, change: &Change<Node>) {
        let node = &change.key.name;
        let no_execute = |node: &Node| -> Vec<Taint> {
            taints::of(node).iter().filter(|taint| taint.effect == NO_EXECUTE).cloned().collect()
        };
        let before = change.old.as_deref().map(no_execute).unwrap_or_default();
        let taints = change.new.as_deref().map(no_execute).unwrap_or_default();
        if before == taints {
            return;
        }
        if taints.is_empty() {
            self.state.lock().tainted.remove(node);
        } else {
            self.state.lock().tainted.insert(node.clone(), taints.clone());
        }
        for pod in &self.pods.list_by(&BY_NODE, &[node]) {
            self.update(pod, &taints, change.cause);
        }
    }

    fn pod_changed(&self, change: &Change<Pod>) {
        let Some(pod) = &change.new else {
            if self.state.lock().schedule.cancel(&change.key) {
                self.cancelled(&change.key);
            }
            return;
        };
        let placement = |pod: &Pod| (node_name(pod).to_owned(), tolerations(pod).to_vec());
        if node_name(pod).is_empty()
            || change.old.as_deref().is_some_and(|old| placement(old) == placement(pod))
        {
            return;
        }
        let taints = self.state.lock().tainted.get(node_name(pod)).cloned();
        if let Some(taints) = taints {
            self.update(pod, &taints, change.cause);
        }
    }

    fn update(&self, pod: &Pod, taints: &[Taint], cause: Option<RecordId>) {
        let key = crate::objects::key(pod);
        let toleration_time = if taints.is_empty() {
            TolerationTime::Forever
        } else {
            toleration_time(taints, tolerations(pod))
        };
        let cancelled = self.state.lock().schedule.update(&key, toleration_time, Instant::now(), cause);
        if cancelled {
            self.cancelled(&key);
        }
        self.scheduled.notify_one();
    }

    fn cancelled(&self, pod: &ObjectKey) {
        self.event(pod, format!("Cancelling deletion of Pod {pod}"));
    }

    fn event(&self, pod: &ObjectKey, message: String) {
        let about = ObjectReference {
            api_version: Some("v1".to_owned()),
            kind: Some("Pod".to_owned()),
            name: Some(pod.name.clone()),
            namespace: Some(pod.namespace.clone()),
            ..Default::default()
        };
        self.context.event(about, EventType::Normal, "TaintManagerEviction", message);
    }

    /// Moves pods to the queue when their deletion is due.
    async fn queue_due_pods(&self) -> Infallible {
        loop {
            let next = {
                let mut state = self.state.lock();
                for (pod, cause) in state.schedule.take(Instant::now()) {
                    self.due.add(pod, cause);
                }
                state.schedule.next()
            };
            match next {
                None => self.scheduled.notified().await,
                Some(at) => tokio::select! {
                    biased;
                    () = self.scheduled.notified() => {}
                    () = tokio::time::sleep_until(at) => {}
                },
            }
        }
    }

    async fn delete(&self, key: ObjectKey) -> Result<(), ReconcileError> {
        if self.due.failures(&key) == 0 {
            self.event(&key, format!("Marking for deletion Pod {key}"));
        }
        ignore_not_found(self.mark_and_delete(&key).await)
    }

    async fn mark_and_delete(&self, key: &ObjectKey) -> Result<(), labkit_client::Error> {
        let api = self.context.client.api::<Pod>();
        let pod = api.get(&key.namespace, &key.name).await?;
        let target = PodCondition {
            type_: "DisruptionTarget".to_owned(),
            status: "True".to_owned(),
            reason: Some("DeletionByTaintManager".to_owned()),
            message: Some("Taint manager: deleting due to NoExecute taint".to_owned()),
            observed_generation: pod.metadata.generation,
            ..Default::default()
        };
        if let Some(patch) = condition_patch(&pod, target, self.context.now()) {
            api.patch(&key.namespace, &key.name, Some("status"), patch).await?;
        }
        api.delete(&key.namespace, &key.name, &DeleteOptions::default()).await
    }
}

fn tolerations(pod: &Pod) -> &[k8s_openapi::api::core::v1::Toleration] {
    pod.spec.as_ref().and_then(|spec| spec.tolerations.as_deref()).unwrap_or_default()
}
