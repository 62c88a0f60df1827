//! The scheduling queue: the pods that wait for a node. Counterpart: `backend/queue`.
//!
//! The scheduler takes active pods by priority, then by waiting time. A pod that fits no node is unschedulable until an
//! event may make it fit. It then becomes active again when its back-off has ended.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use labkit_api::ObjectKey;
use labkit_client::Metrics;
use labkit_sim::RecordId;
use tokio::time::Instant;

use crate::cache::PodInfo;
use crate::framework::ClusterEvent;
use crate::metrics::{INCOMING_PODS, PENDING_PODS, event_label};
use crate::plugins::{self, FILTERS};

const BACKOFF_FIRST: Duration = Duration::from_secs(1);
const BACKOFF_MAX: Duration = Duration::from_secs(10);
/// Time after which an unschedulable pod is retried without any event.
const UNSCHEDULABLE_MAX: Duration = Duration::from_secs(5 * 60);

/// A pod with its state in the queue.
#[derive(Debug, Clone)]
pub(crate) struct QueuedPod {
    pub info: Arc<PodInfo>,
    /// The trace record that put the pod into the queue.
    pub cause: Option<RecordId>,
    pub attempts: u32,
    /// When the first attempt began, if there are metrics.
    pub first_attempt: Option<Instant>,
    /// Filter plugins that rejected a node in the last attempt. Empty after an error.
    pub rejected_by: BTreeSet<&'static str>,
    since: Instant,
    sequence: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    Active,
    /// Waits until this time.
    BackingOff(Instant),
    /// Waits until this time, or until an event may make the pod schedulable.
    Unschedulable(Instant),
    Gated,
}

impl State {
    /// Returns the name of the queue in the metrics.
    fn label(self) -> &'static str {
        match self {
            State::Active => "active",
            State::BackingOff(_) => "backoff",
            State::Unschedulable(_) => "unschedulable",
            State::Gated => "gated",
        }
    }
}

type ActiveKey = (Reverse<i32>, Instant, u64, ObjectKey);

#[derive(Debug, Default)]
pub(crate) struct Queue {
    pods: BTreeMap<ObjectKey, (QueuedPod, State)>,
    active: BTreeSet<ActiveKey>,
    backing_off: BTreeSet<(Instant, ObjectKey)>,
    unschedulable: BTreeSet<(Instant, ObjectKey)>,
    sequence: u64,
    metrics: Metrics,
}

/// The metrics outlive the queue if the scheduler loses the leadership.
impl Drop for Queue {
    fn drop(&mut self) {
        self.pods.values().for_each(|(_, state)| self.metrics.add(&PENDING_PODS, &[state.label()], -1.0));
    }
}

impl Queue {
    pub fn new(metrics: &Metrics) -> Queue {
        let mut queue = Queue::default();
        queue.metrics = metrics.clone();
        queue
    }

    /// Adds a new pod, or updates a pod in the queue.
    pub fn add_or_update(&mut self, info: Arc<PodInfo>, cause: Option<RecordId>, now: Instant) {
        let key = info.key.clone();
        let Some((mut queued, state)) = self.take(&key) else { return self.add_new(info, cause, now) };
        if queued.info.pod.metadata.uid != info.pod.metadata.uid {
            return self.add_new(info, cause, now);
        }
        let event = ClusterEvent::PodUpdated { old: queued.info.pod.clone(), new: info.pod.clone() };
        let gated = plugins::is_gated(&info.pod);
        queued.info = info;
        let next = match state {
            _ if gated => State::Gated,
            State::Gated => State::Active,
            State::Unschedulable(_) if is_worth_requeuing(&queued, &event) => {
                queued.cause = cause.or(queued.cause);
                queued.after_backoff(now)
            }
            state => state,
        };
        if next == state {
            self.insert(queued, state);
        } else {
            self.enter(queued, next, event_label(&event));
        }
    }

    fn add_new(&mut self, info: Arc<PodInfo>, cause: Option<RecordId>, now: Instant) {
        self.sequence += 1;
        let state = if plugins::is_gated(&info.pod) { State::Gated } else { State::Active };
        let sequence = self.sequence;
        let queued = QueuedPod {
            info,
            cause,
            attempts: 0,
            first_attempt: None,
            rejected_by: BTreeSet::new(),
            since: now,
            sequence,
        };
        self.enter(queued, state, "UnschedulablePodAdd");
    }

    pub fn remove(&mut self, key: &ObjectKey) {
        self.take(key);
    }

    pub fn has_active(&self) -> bool {
        !self.active.is_empty()
    }

    /// Removes and returns the next active pod. [`Queue::put_back`] returns it to the queue.
    pub fn pop(&mut self) -> Option<QueuedPod> {
        let (.., key) = self.active.first()?.clone();
        let (mut queued, _) = self.take(&key)?;
        queued.attempts += 1;
        queued.first_attempt = queued.first_attempt.or_else(|| self.metrics.now());
        Some(queued)
    }

    /// Returns a pod to the queue after a failed attempt. If no plugin rejected it, the attempt ended with an error,
    /// and the pod is retried after its back-off.
    pub fn put_back(&mut self, mut queued: QueuedPod, rejected_by: BTreeSet<&'static str>, now: Instant) {
        queued.since = now;
        queued.rejected_by = rejected_by;
        let state = if queued.rejected_by.is_empty() {
            State::BackingOff(now + queued.backoff())
        } else {
            State::Unschedulable(now + UNSCHEDULABLE_MAX)
        };
        self.enter(queued, state, "ScheduleAttemptFailure");
    }

    /// Reactivates the unschedulable pods that this event may make schedulable.
    pub fn handle_event(&mut self, event: &ClusterEvent, cause: Option<RecordId>, now: Instant) {
        let is_candidate = |(_, key): &&(Instant, ObjectKey)| is_worth_requeuing(&self.pods[key].0, event);
        let keys: Vec<ObjectKey> =
            self.unschedulable.iter().filter(is_candidate).map(|(_, key)| key.clone()).collect();
        for key in keys {
            let Some((mut queued, _)) = self.take(&key) else { continue };
            queued.cause = cause.or(queued.cause);
            let state = queued.after_backoff(now);
            self.enter(queued, state, event_label(event));
        }
    }

    /// Activates the pods whose waiting time has ended.
    pub fn flush(&mut self, now: Instant) {
        while let Some((at, key)) = self.unschedulable.first().cloned().filter(|(at, _)| *at <= now) {
            let Some((queued, _)) = self.take(&key) else { unreachable!("{key} waits until {at:?}") };
            let state = queued.after_backoff(now);
            self.enter(queued, state, "UnschedulableTimeout");
        }
        while let Some((at, key)) = self.backing_off.first().cloned().filter(|(at, _)| *at <= now) {
            let Some((queued, _)) = self.take(&key) else { unreachable!("{key} backs off until {at:?}") };
            self.enter(queued, State::Active, "BackoffComplete");
        }
    }

    /// Returns the next time at which [`Queue::flush`] must run.
    pub fn deadline(&self) -> Option<Instant> {
        let first = |set: &BTreeSet<(Instant, ObjectKey)>| set.first().map(|(at, _)| *at);
        [first(&self.backing_off), first(&self.unschedulable)].into_iter().flatten().min()
    }

    /// Inserts a pod that `event` has moved to another state.
    fn enter(&mut self, queued: QueuedPod, state: State, event: &str) {
        // Upstream keeps gated pods among the unschedulable ones.
        let queue = if state == State::Gated { "unschedulable" } else { state.label() };
        self.metrics.add(&INCOMING_PODS, &[event, queue], 1.0);
        self.insert(queued, state);
    }

    fn insert(&mut self, queued: QueuedPod, state: State) {
        self.metrics.add(&PENDING_PODS, &[state.label()], 1.0);
        let key = queued.info.key.clone();
        match state {
            State::Active => drop(self.active.insert(queued.active_key())),
            State::BackingOff(until) => drop(self.backing_off.insert((until, key.clone()))),
            State::Unschedulable(until) => drop(self.unschedulable.insert((until, key.clone()))),
            State::Gated => {}
        }
        if let Some((_, replaced)) = self.pods.insert(key, (queued, state)) {
            self.metrics.add(&PENDING_PODS, &[replaced.label()], -1.0);
        }
    }

    fn take(&mut self, key: &ObjectKey) -> Option<(QueuedPod, State)> {
        let (queued, state) = self.pods.remove(key)?;
        self.metrics.add(&PENDING_PODS, &[state.label()], -1.0);
        match state {
            State::Active => drop(self.active.remove(&queued.active_key())),
            State::BackingOff(until) => drop(self.backing_off.remove(&(until, key.clone()))),
            State::Unschedulable(until) => drop(self.unschedulable.remove(&(until, key.clone()))),
            State::Gated => {}
        }
        Some((queued, state))
    }
}

impl QueuedPod {
    fn active_key(&self) -> ActiveKey {
        (Reverse(self.info.priority()), self.since, self.sequence, self.info.key.clone())
    }

    /// Returns the back-off: 1 s after the first attempt, doubled with each attempt, up to 10 s.
    fn backoff(&self) -> Duration {
        let doublings = self.attempts.saturating_sub(1).min(10);
        (BACKOFF_FIRST * (1 << doublings)).min(BACKOFF_MAX)
    }

    fn after_backoff(&self, now: Instant) -> State {
        let until = self.since + self.backoff();
        if until > now { State::BackingOff(until) } else { State::Active }
    }
}

fn is_worth_requeuing(queued: &QueuedPod, event: &ClusterEvent) -> bool {
    let rejecting = FILTERS.iter().filter(|plugin| queued.rejected_by.contains(plugin.name()));
    queued.rejected_by.contains(crate::extension::NAME)
        || rejecting.into_iter().any(|plugin| plugin.queueing_hint(&queued.info, event))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{node, pod, pod_requesting};
    use serde_json::json;

    fn info(pod: k8s_openapi::api::core::v1::Pod) -> Arc<PodInfo> {
        Arc::new(PodInfo::new(Arc::new(pod)))
    }

    fn names(queue: &mut Queue) -> Vec<String> {
        std::iter::from_fn(|| queue.pop()).map(|queued| queued.info.key.name.clone()).collect()
    }

    #[tokio::test(start_paused = true)]
    async fn pods_are_ordered_by_priority_then_by_waiting_time() {
        let mut queue = Queue::default();
        let with_priority =
            |name, priority: i32| info(pod(name, json!({"containers": [], "priority": priority})));
        for pod in [with_priority("a", 0), with_priority("b", 1000), with_priority("c", 0)] {
            queue.add_or_update(pod, None, Instant::now());
        }
        assert_eq!(names(&mut queue), ["b", "a", "c"]);
    }

    #[tokio::test(start_paused = true)]
    async fn the_back_off_doubles_with_each_failure() {
        let mut queue = Queue::default();
        queue.add_or_update(info(pod_requesting("a", "1", "1Gi")), None, Instant::now());
        let mut waits = Vec::new();
        for _ in 0..6 {
            let queued = queue.pop().unwrap();
            queue.put_back(queued, BTreeSet::new(), Instant::now());
            let before = Instant::now();
            tokio::time::sleep_until(queue.deadline().unwrap()).await;
            queue.flush(Instant::now());
            waits.push(before.elapsed().as_secs());
        }
        assert_eq!(waits, [1, 2, 4, 8, 10, 10]);
    }

    #[tokio::test(start_paused = true)]
    async fn an_unschedulable_pod_waits_for_an_event_or_five_minutes() {
        let mut queue = Queue::default();
        queue.add_or_update(info(pod_requesting("a", "8", "1Gi")), None, Instant::now());
        let queued = queue.pop().unwrap();
        queue.put_back(queued, BTreeSet::from(["NodeResourcesFit"]), Instant::now());
        tokio::time::sleep(Duration::from_secs(2)).await;
        let added = |over| ClusterEvent::NodeAdded(Arc::new(node("n2", over)));
        queue.handle_event(&added(json!({})), None, Instant::now());
        assert!(!queue.has_active(), "another node of 4 CPUs does not help");
        queue.handle_event(&added(json!({"status": {"allocatable": {"cpu": "16"}}})), None, Instant::now());
        let queued = queue.pop().expect("the large node helps, and the back-off of 1 s is over");
        let before = Instant::now();
        queue.put_back(queued, BTreeSet::from(["NodeResourcesFit"]), Instant::now());
        tokio::time::sleep_until(queue.deadline().unwrap()).await;
        queue.flush(Instant::now());
        assert_eq!((before.elapsed().as_secs(), queue.has_active()), (300, true));
    }

    #[tokio::test(start_paused = true)]
    async fn a_gated_pod_waits_until_its_gates_are_removed() {
        let mut queue = Queue::default();
        let gates = json!({"containers": [], "schedulingGates": [{"name": "example.com/quota"}]});
        queue.add_or_update(info(pod("a", gates)), None, Instant::now());
        assert!(!queue.has_active());
        queue.add_or_update(info(pod("a", json!({"containers": []}))), None, Instant::now());
        assert!(queue.has_active());
    }
}
