//! node-lifecycle-controller: marks nodes without heartbeats as Unknown, taints them, and marks their pods as not
//! ready. Counterpart: `pkg/controller/nodelifecycle`.
//!
//! - `conditions`: computes the NoSchedule taints from a node's conditions.
//! - `health`: evaluates leases and node statuses.
//! - `zones`: limits the rate of NoExecute taints per zone.

mod conditions;
mod health;
mod zones;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use k8s_openapi::api::coordination::v1::Lease;
use k8s_openapi::api::core::v1::{Node, ObjectReference, Pod, PodCondition, Taint};
use labkit_api::ObjectKey;
use labkit_client::{Change, EventType, Store, WorkQueue, reference};
use parking_lot::Mutex;
use tokio::sync::Notify;

use self::health::{GracePeriods, HealthCheck, Moment, NodeHealth};
use self::zones::{Disruption, Zones};
use crate::context::Context;
use crate::objects::{key, name, uid};
use crate::pods::{BY_NODE, condition, condition_patch, node_name};
use crate::taints::{self, NO_EXECUTE, NOT_READY, UNREACHABLE, taint};
use crate::worker::{ReconcileError, for_each_change, run_workers};

const UPDATE_WORKERS: usize = 8;
const STATUS_TRIES: usize = 5;
/// Interval at which the controller processes the queue of NoExecute taints.
const TAINT_PERIOD: Duration = Duration::from_millis(100);

pub(crate) async fn run(context: Context) {
    let context = context.with_event_source("node-controller");
    let (nodes, pods) = (context.informers.nodes().clone(), context.informers.pods().clone());
    let leases = context.informers.leases().clone();
    let controller = NodeLifecycle {
        nodes: nodes.store(),
        pods: pods.store(),
        leases: leases.store(),
        state: Mutex::default(),
        taint_queued: Notify::new(),
        condition_taints: context.queue("node_lifecycle_controller"),
        assigned_pods: context.queue("node_lifecycle_controller_pods"),
        context,
    };
    let node_changes = for_each_change(nodes.subscribe(), |change| {
        controller.condition_taints.add(change.key.name, change.cause)
    });
    let pod_changes = for_each_change(pods.subscribe(), |change| controller.pod_changed(&change));
    let passes = async {
        nodes.synced().await;
        pods.synced().await;
        leases.synced().await;
        futures::future::join4(
            controller.monitor(),
            controller.taint_no_execute(),
            run_workers(&controller.condition_taints, UPDATE_WORKERS, |node| {
                controller.taint_no_schedule(node)
            }),
            run_workers(&controller.assigned_pods, UPDATE_WORKERS, |pod| controller.pod_assigned(pod)),
        )
        .await
    };
    futures::join!(node_changes, pod_changes, passes);
}

struct NodeLifecycle {
    context: Context,
    nodes: Store<Node>,
    pods: Store<Pod>,
    leases: Store<Lease>,
    state: Mutex<State>,
    taint_queued: Notify,
    /// Nodes whose NoSchedule taints may not match their conditions.
    condition_taints: WorkQueue<String>,
    /// Pods that were assigned to a node.
    assigned_pods: WorkQueue<ObjectKey>,
}

#[derive(Default)]
struct State {
    /// The uids of the known nodes, by name.
    known: BTreeMap<String, String>,
    health: BTreeMap<String, NodeHealth>,
    /// Nodes with pods that could not be marked as not ready.
    retry: BTreeSet<String>,
    zones: Zones,
}

impl NodeLifecycle {
    fn pod_changed(&self, change: &Change<Pod>) {
        let Some(new) = &change.new else { return };
        let before = change.old.as_deref().map_or("", node_name);
        if !node_name(new).is_empty() && before != node_name(new) {
            self.assigned_pods.add(change.key.clone(), change.cause);
        }
    }

    async fn monitor(&self) {
        loop {
            self.check_all_nodes().await;
            tokio::time::sleep(self.context.config.node_monitor_period).await;
        }
    }

    async fn check_all_nodes(&self) {
        let nodes = self.nodes.list();
        for node in self.newly_registered(&nodes) {
            self.node_event(
                &node,
                "RegisteredNode",
                format!("Registered Node {} in Controller", name(&*node)),
            );
            // If this fails, the next health check tries again.
            let _ = self.mark_reachable(&node).await;
        }
        let checks = join_all(nodes.iter().map(|node| self.check_node(node))).await;
        let mut counts: BTreeMap<String, (usize, usize)> = BTreeMap::new();
        for (node, ready) in nodes.iter().zip(checks).filter_map(|(node, ready)| Some((node, ready?))) {
            if counts_for_disruption(node) {
                let (up, down) = counts.entry(zones::key(node)).or_default();
                *(if ready { up } else { down }) += 1;
            }
        }
        self.handle_disruption(&nodes, &counts).await;
    }

    /// Updates the list of known nodes. Returns the new nodes, and records an event for each removed one.
    fn newly_registered(&self, nodes: &[Arc<Node>]) -> Vec<Arc<Node>> {
        let mut state = self.state();
        let present: BTreeSet<&str> = nodes.iter().map(|node| name(&**node)).collect();
        let gone: Vec<(String, String)> = state
            .known
            .iter()
            .filter(|(known, _)| !present.contains(known.as_str()))
            .map(|(name, uid)| (name.clone(), uid.clone()))
            .collect();
        for (gone, uid) in gone {
            state.known.remove(&gone);
            state.health.remove(&gone);
            state.zones.remove(&gone);
            self.node_event_by_name(
                &gone,
                &uid,
                "RemovingNode",
                format!("Removing Node {gone} from Controller"),
            );
        }
        let mut added = Vec::new();
        for node in nodes {
            if state.known.insert(name(&**node).to_owned(), uid(&**node).to_owned()).is_none() {
                added.push(node.clone());
            }
        }
        added
    }

    /// Checks a node. Returns whether it is ready, or `None` if its status could not be written.
    async fn check_node(&self, node: &Arc<Node>) -> Option<bool> {
        let (node, check) = self.update_health(node).await?;
        let current = check.current?;
        self.taint_for_eviction(&node, &current).await;
        let needs_retry = self.state().retry.contains(name(&*node));
        let became_not_ready = current != "True" && check.observed == "True";
        if became_not_ready {
            self.node_event(
                &node,
                "NodeNotReady",
                format!("Node {} status is now: NodeNotReady", name(&*node)),
            );
        }
        if became_not_ready || needs_retry && check.observed != "True" {
            let pods = self.pods.list_by(&BY_NODE, &[name(&*node)]).into_iter();
            let marked = join_all(pods.map(|pod| self.mark_not_ready(pod))).await;
            if marked.iter().any(Result::is_err) {
                self.state().retry.insert(name(&*node).to_owned());
                return Some(false);
            }
        }
        self.state().retry.remove(name(&*node));
        Some(current == "True")
    }

    async fn update_health(&self, node: &Arc<Node>) -> Option<(Arc<Node>, HealthCheck)> {
        let mut node = node.clone();
        for _ in 0..STATUS_TRIES {
            let check = self.check(&node);
            let Some(conditions) = check.conditions.clone() else {
                self.state().health.insert(name(&*node).to_owned(), check.health.clone());
                return Some((node, check));
            };
            let mut updated = Node::clone(&node);
            updated.status.get_or_insert_default().conditions = Some(conditions);
            let api = self.context.client.api::<Node>();
            if let Ok(written) = api.replace_status(&updated).await {
                self.state().health.insert(name(&*node).to_owned(), check.health.clone());
                return Some((Arc::new(written), check));
            }
            node = api.get("", name(&*node)).await.ok()?.into();
        }
        None
    }

    fn check(&self, node: &Node) -> HealthCheck {
        let config = &self.context.config;
        let grace = GracePeriods {
            monitor: config.node_monitor_grace_period,
            startup: config.node_startup_grace_period,
        };
        let lease = self.leases.get(&ObjectKey::new("kube-node-lease", name(node)));
        let stored = lease.and_then(|lease| Some(lease.spec.as_ref()?.renew_time.as_ref()?.0));
        let renewals = self.context.client.world().sleep().renewals();
        let skipped = renewals.last_skipped(&["kube-node-lease/", name(node)].concat());
        let known = self.state().health.get(name(node)).cloned();
        health::check(node, stored.max(skipped), known.as_ref(), self.moment(), grace)
    }

    /// Queues the NoExecute taint that matches the node's state, or removes the taints of a ready node.
    async fn taint_for_eviction(&self, node: &Node, current: &str) {
        let (wanted, other) = match current {
            "True" => return drop(self.mark_reachable(node).await),
            "False" => (NOT_READY, UNREACHABLE),
            _ => (UNREACHABLE, NOT_READY),
        };
        if taints::has(node, other, NO_EXECUTE) {
            // If this fails, the next health check tries again.
            let _ = self.swap(name(node), &[taint(wanted, NO_EXECUTE)], &[taint(other, NO_EXECUTE)]).await;
        } else if !taints::has(node, wanted, NO_EXECUTE) {
            self.state().zones.add(zones::key(node), name(node), &self.context.config);
            self.taint_queued.notify_one();
        }
    }

    async fn mark_reachable(&self, node: &Node) -> Result<(), ReconcileError> {
        self.state().zones.remove(name(node));
        let both = [taint(UNREACHABLE, NO_EXECUTE), taint(NOT_READY, NO_EXECUTE)];
        if both.iter().any(|taint| taints::has(node, &taint.key, NO_EXECUTE)) {
            self.swap(name(node), &[], &both).await?;
        }
        Ok(())
    }

    async fn taint_no_execute(&self) {
        loop {
            let now = self.moment().elapsed;
            let (turn, next) = {
                let mut state = self.state();
                (state.zones.take(now), state.zones.next_turn())
            };
            for node in turn {
                let ready = self.nodes.get(&ObjectKey::new("", &node));
                let status = ready.as_deref().and_then(health::ready).map(|ready| ready.status.clone());
                let (wanted, other) = match status.as_deref() {
                    Some("False") => (NOT_READY, UNREACHABLE),
                    Some("Unknown") => (UNREACHABLE, NOT_READY),
                    _ => continue,
                };
                // If this fails, the next health check tries again.
                let _ = self.swap(&node, &[taint(wanted, NO_EXECUTE)], &[taint(other, NO_EXECUTE)]).await;
            }
            match next {
                None => self.taint_queued.notified().await,
                Some(next) => tokio::select! {
                    biased;
                    () = self.taint_queued.notified() => {}
                    () = tokio::time::sleep(next.saturating_sub(now)) => {}
                },
            }
            // Gives the informer time to receive a node that was just queued. A node that is not in the cache is
            // skipped until the next health check queues it again.
            tokio::time::sleep(TAINT_PERIOD).await;
        }
    }

    async fn taint_no_schedule(&self, node: String) -> Result<(), ReconcileError> {
        let Some(node) = self.nodes.get(&ObjectKey::new("", &node)) else { return Ok(()) };
        let (add, remove) = conditions::taint_changes(&node);
        if add.is_empty() && remove.is_empty() {
            return Ok(());
        }
        match self.swap(name(&*node), &add, &remove).await {
            Err(ReconcileError::Request(error)) if error.is_not_found() => Ok(()),
            other => other.map(drop),
        }
    }

    /// Marks a pod as not ready if it was assigned to a node that is not ready.
    async fn pod_assigned(&self, pod: ObjectKey) -> Result<(), ReconcileError> {
        let Some(pod) = self.pods.get(&pod) else { return Ok(()) };
        let Some(node) = self.nodes.get(&ObjectKey::new("", node_name(&pod))) else { return Ok(()) };
        if health::is_ready(&node) || health::ready(&node).is_none() {
            return Ok(());
        }
        self.mark_not_ready(pod).await
    }

    async fn mark_not_ready(&self, pod: Arc<Pod>) -> Result<(), ReconcileError> {
        let Some(ready) = condition(&pod, "Ready") else { return Ok(()) };
        let not_ready = PodCondition { status: "False".to_owned(), ..ready.clone() };
        let Some(patch) = condition_patch(&pod, not_ready, self.context.now()) else { return Ok(()) };
        let key = key(&*pod);
        match self.context.client.api::<Pod>().patch(&key.namespace, &key.name, Some("status"), patch).await {
            Ok(_) => {}
            Err(error) if error.is_not_found() => return Ok(()),
            Err(error) => return Err(error.into()),
        }
        self.context.event(
            reference(&*pod),
            EventType::Warning,
            "NodeNotReady",
            "Node is not ready".to_owned(),
        );
        Ok(())
    }

    async fn handle_disruption(&self, nodes: &[Arc<Node>], counts: &BTreeMap<String, (usize, usize)>) {
        let now = self.moment().elapsed;
        let disruption = self.state().zones.update_states(counts, &self.context.config, now);
        match disruption {
            Disruption::Unchanged => {}
            Disruption::Began => {
                for node in nodes {
                    let fresh = self.nodes.get(&key(&**node)).unwrap_or_else(|| node.clone());
                    // If this fails, the taints stay.
                    let _ = self.mark_reachable(&fresh).await;
                }
            }
            Disruption::Ended => {
                for health in self.state().health.values_mut() {
                    health.restart_grace_period(now);
                }
            }
        }
        self.taint_queued.notify_one();
    }

    async fn swap(&self, node: &str, add: &[Taint], remove: &[Taint]) -> Result<bool, ReconcileError> {
        taints::swap(&self.context.client, node, add, remove, self.context.now()).await
    }

    fn node_event(&self, node: &Node, reason: &'static str, what: String) {
        self.node_event_by_name(name(node), uid(node), reason, what);
    }

    fn node_event_by_name(&self, node: &str, uid: &str, reason: &'static str, what: String) {
        let about = ObjectReference {
            api_version: Some("v1".to_owned()),
            kind: Some("Node".to_owned()),
            name: Some(node.to_owned()),
            uid: Some(uid.to_owned()),
            ..Default::default()
        };
        // The message of NodeNotReady stays as it is. All others start with the node's name.
        let message = if reason == "NodeNotReady" { what } else { format!("Node {node} event: {what}") };
        self.context.event(about, EventType::Normal, reason, message);
    }

    fn moment(&self) -> Moment {
        let clock = self.context.client.world().clock();
        Moment { elapsed: clock.elapsed(), date: clock.now() }
    }

    fn state(&self) -> parking_lot::MutexGuard<'_, State> {
        self.state.lock()
    }
}

fn counts_for_disruption(node: &Node) -> bool {
    let excluded = "node.kubernetes.io/exclude-disruption";
    !node.metadata.labels.as_ref().is_some_and(|labels| labels.contains_key(excluded))
}
