//! The main loop. One task owns the cache and the queue. It applies watch events and schedules the next pod. Bindings
//! run in separate tasks, so that the next decision does not wait for them. Counterpart: `scheduler.go`,
//! `eventhandlers.go`, `schedule_one.go`.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::{Node, Pod};
use labkit_api::ObjectKey;
use labkit_client::leader_election::{Elector, LeaderElection};
use labkit_client::pods::has_ended;
use labkit_client::{Change, Changes, Client, EventRecorder, EventType, Informer, ListParams, reference};
use labkit_sim::seed::index_below;
use labkit_sim::{RecordId, caused_by, current_component};
use rand::Rng as _;
use serde_json::Value;
use tokio::sync::mpsc;
use tokio::time::Instant;

use crate::algorithm::{Outcome, decide};
use crate::binding::bind;
use crate::cache::{Cache, PodInfo, key_of};
use crate::config::SchedulerConfig;
use crate::decisions::{Decisions, StoredDecision};
use crate::extension::{self, Extension, ExtensionPlugin};
use crate::failure::{Failure, Nomination};
use crate::framework::{Cluster, ClusterEvent};
use crate::metrics::{self, Attempt};
use crate::nominations::Nominations;
use crate::objects::{Informers, ObjectChanges, Objects};
use crate::plugins::volume_binding::{self, Plan, VolumeStores};
use crate::preemption::{Candidate, evict, preempt};
use crate::profile::{Plugins, Profile};
use crate::queue::{Queue, QueuedPod};

/// Runs a scheduler in the caller's component. Never returns. Upstream's process exits when it loses its lease. This
/// one discards its state and takes part in the election again, like a restarted process.
pub fn run(
    client: Client,
    config: SchedulerConfig,
    decisions: Decisions,
    extension: Option<Arc<dyn Extension>>,
) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        metrics::register(client.metrics());
        let alive = "status.phase!=Succeeded,status.phase!=Failed".to_owned();
        let pods =
            Informer::<Pod>::start(&client, ListParams { field_selector: alive, ..ListParams::default() });
        let nodes = Informer::<Node>::start(&client, ListParams::default());
        let objects = Informers::start(&client);
        pods.synced().await;
        nodes.synced().await;
        let stores = VolumeStores {
            pods: pods.store(),
            claims: objects.persistent_volume_claims.store(),
            volumes: objects.persistent_volumes.store(),
        };
        let lead = async || {
            objects.synced().await;
            let scheduler =
                Scheduler::new(client.clone(), &config, decisions.clone(), stores.clone(), extension.clone());
            scheduler.run(pods.subscribe(), nodes.subscribe(), objects.subscribe()).await;
        };
        if !config.leader_elect {
            return lead().await;
        }
        let identity = if config.identity.is_empty() { random_identity() } else { config.identity.clone() };
        let election = LeaderElection::new("kube-system", "kube-scheduler", &identity);
        let mut elector = Elector::new(&client, &config.profiles[0].scheduler_name, election);
        loop {
            elector.acquire().await;
            tokio::select! {
                biased;
                () = elector.hold() => {}
                () = lead() => {}
            }
        }
    })
}

/// Returns a host name with a random suffix, like upstream.
fn random_identity() -> String {
    let unique: u128 = current_component().map_or(0, |own| own.random(|rng| rng.r#gen()));
    format!("master_{unique:032x}")
}

struct Scheduler {
    client: Client,
    /// By `schedulerName`.
    profiles: BTreeMap<String, ActiveProfile>,
    extension: Option<ExtensionPlugin>,
    decisions: Decisions,
    /// The informers' caches. The pod is read again before it returns to the queue.
    stores: VolumeStores,
    cache: Cache,
    objects: Objects,
    nominations: Nominations,
    queue: Queue,
    /// Number of nodes examined so far. The next search starts after them.
    next_start: usize,
    failed: mpsc::UnboundedSender<FailedBinding>,
    failures: mpsc::UnboundedReceiver<FailedBinding>,
}

struct ActiveProfile {
    plugins: Plugins<'static>,
    /// Events name the profile as their source.
    recorder: EventRecorder,
}

/// What follows a decision.
enum Next {
    Bind {
        node: String,
        volumes: Option<Plan>,
    },
    /// The pod fits no node. If there is a candidate, its victims are preempted.
    Report {
        failure: Failure,
        candidate: Option<Candidate>,
    },
}

/// A pod that could not be bound to the chosen node.
struct FailedBinding {
    queued: QueuedPod,
    volumes: Option<Plan>,
    message: String,
}

impl Scheduler {
    fn new(
        client: Client,
        config: &SchedulerConfig,
        decisions: Decisions,
        stores: VolumeStores,
        extension: Option<Arc<dyn Extension>>,
    ) -> Scheduler {
        let (failed, failures) = mpsc::unbounded_channel();
        let active = |profile: &Profile| {
            let (name, plugins) = (profile.scheduler_name.clone(), profile.plugins());
            let recorder = EventRecorder::new(&client, &name, None);
            (name, ActiveProfile { plugins, recorder })
        };
        Scheduler {
            profiles: config.profiles.iter().map(active).collect(),
            queue: Queue::new(client.metrics()),
            client,
            extension: extension.map(ExtensionPlugin),
            decisions,
            stores,
            cache: Cache::default(),
            objects: Objects::default(),
            nominations: Nominations::default(),
            next_start: 0,
            failed,
            failures,
        }
    }

    async fn run(mut self, mut pods: Changes<Pod>, mut nodes: Changes<Node>, mut changes: ObjectChanges) {
        let mut extension_changes = self.extension.as_ref().map(|extension| extension.0.changes());
        loop {
            let deadline = self.queue.deadline();
            let has_active = self.queue.has_active();
            tokio::select! {
                biased;
                (event, cause) = changes.apply_next(&mut self.objects) => {
                    self.queue.handle_event(&event, cause, Instant::now());
                }
                Some(change) = nodes.recv() => self.node_changed(change),
                Some(change) = pods.recv() => self.pod_changed(change),
                Some(()) = async { extension_changes.as_mut()?.changed().await.ok() } => {
                    let event = ClusterEvent::ObjectChanged { kind: extension::NAME, key: ObjectKey::default() };
                    self.queue.handle_event(&event, None, Instant::now());
                }
                Some(failed) = self.failures.recv() => self.binding_failed(failed),
                () = tokio::time::sleep_until(deadline.unwrap_or_else(Instant::now)), if deadline.is_some() => {
                    self.queue.flush(Instant::now());
                }
                () = std::future::ready(()), if has_active => self.schedule_one().await,
            }
        }
    }

    fn node_changed(&mut self, change: Change<Node>) {
        let event = match (change.old, change.new) {
            (None, Some(new)) => {
                self.cache.set_node(new.clone());
                ClusterEvent::NodeAdded(new)
            }
            (Some(old), Some(new)) => {
                self.cache.set_node(new.clone());
                if !affects_scheduling(&old, &new) {
                    return;
                }
                ClusterEvent::NodeUpdated { old, new }
            }
            (_, None) => return self.cache.remove_node(&change.key.name),
        };
        self.queue.handle_event(&event, change.cause, Instant::now());
    }

    fn pod_changed(&mut self, change: Change<Pod>) {
        let now = Instant::now();
        let Some(new) = change.new.filter(|pod| !has_ended(pod)) else {
            // A nominated pod also reserves room on its node.
            let is_nominated = self.nominations.node_of(&change.key).is_some();
            self.queue.remove(&change.key);
            self.cache.remove(&change.key);
            self.nominations.remove(&change.key);
            if let Some(old) = change.old.filter(|pod| is_nominated || node_of(pod).is_some()) {
                self.queue.handle_event(&ClusterEvent::AssignedPodDeleted(old), change.cause, now);
            }
            return;
        };
        if let Some(node) = node_of(&new) {
            self.queue.remove(&change.key);
            self.nominations.remove(&change.key);
            let node = node.to_owned();
            let info = Arc::new(PodInfo::new(new.clone()));
            if change.old.as_deref().is_some_and(|old| has_scaled_down(old, &info)) {
                self.queue.handle_event(&ClusterEvent::AssignedPodScaledDown, change.cause, now);
            }
            self.cache.add(info, &node);
            if change
                .old
                .is_none_or(|old| node_of(&old).is_none() || old.metadata.labels != new.metadata.labels)
            {
                self.queue.handle_event(&ClusterEvent::AssignedPodChanged(new), change.cause, now);
            }
        } else if self.profile_of(&new).is_some() && !self.cache.is_assumed(&change.key) {
            let info = Arc::new(PodInfo::new(new));
            self.update_nomination(change.old.as_deref(), &info);
            self.queue.add_or_update(info, change.cause, now);
        }
    }

    /// Updates the nomination from `status.nominatedNodeName`. An empty field removes the nomination only if it was set
    /// before, because the scheduler's own patch may not have arrived yet.
    fn update_nomination(&mut self, old: Option<&Pod>, new: &Arc<PodInfo>) {
        match (old.and_then(nominated_node_of), nominated_node_of(&new.pod)) {
            (_, Some(node)) => self.nominations.set(new.clone(), node),
            (Some(_), None) => self.nominations.remove(&new.key),
            (None, None) => {}
        }
    }

    /// Returns the profile of a pod, or `None` if the pod is for another scheduler.
    fn profile_of(&self, pod: &Pod) -> Option<&ActiveProfile> {
        self.profiles.get(scheduler_name(pod))
    }

    /// Returns the profile of a pod from the queue.
    fn own_profile(&self, pod: &Pod) -> &ActiveProfile {
        self.profile_of(pod).expect("only pods with a profile are queued")
    }

    async fn schedule_one(&mut self) {
        let Some(queued) = self.queue.pop() else { return };
        let cause = queued.cause;
        caused_by(cause, self.schedule(queued)).await;
    }

    async fn schedule(&mut self, queued: QueuedPod) {
        if queued.info.pod.metadata.deletion_timestamp.is_some() {
            let message = format!("skip schedule deleting pod: {}", queued.info.key);
            return self.report_failure(&queued.info.pod, "FailedScheduling", message, None);
        }
        let mut attempt = Attempt::begin(self.client.metrics(), scheduler_name(&queued.info.pod));
        let (outcome, next) = self.decide(&queued.info, &mut attempt);
        self.next_start += outcome.nodes.len();
        let message = if let Next::Report { failure, .. } = &next { failure.message.as_str() } else { "" };
        let record = self.record(&queued, outcome, message);
        caused_by(Some(record), async {
            match next {
                Next::Bind { node, volumes } => {
                    self.cache.assume(queued.info.clone(), &node);
                    self.nominations.remove(&queued.info.key);
                    if let Some(volumes) = &volumes {
                        volumes.assume(&node, &mut self.objects);
                    }
                    self.spawn_binding(queued, node, volumes, attempt);
                }
                Next::Report { failure, candidate } => {
                    if let Some(candidate) = candidate {
                        self.spawn_eviction(queued.info.clone(), candidate);
                    }
                    attempt.unschedulable();
                    self.handle_failure(queued, failure);
                }
            }
        })
        .await;
    }

    fn decide(&self, pod: &PodInfo, attempt: &mut Attempt) -> (Outcome, Next) {
        let plugins = &self.own_profile(&pod.pod).plugins;
        let extended = self.extension.as_ref().and_then(|extension| extension.added_to(plugins));
        let plugins = extended.as_ref().unwrap_or(plugins);
        let cluster = Cluster {
            nodes: self.cache.nodes(),
            totals: &self.cache.totals,
            objects: &self.objects,
            nominations: &self.nominations,
        };
        // The random series depends on the pod's name. In a replayed run a pod gets the same random value, even if
        // other pods are scheduled in another order.
        let series = format!("schedule/{}", pod.key);
        let pick = |tied: usize| index_below(&mut self.client.world().draw(&series).rng, tied);
        let outcome = decide(plugins, pod, &cluster, self.next_start, pick);
        if let Some(node) = outcome.chosen.as_ref().and_then(|name| cluster.node(name)) {
            let volumes = volume_binding::plan(pod, node, &self.objects);
            return (outcome, Next::Bind { node: node.name.to_string(), volumes });
        }
        let may_preempt = plugins.preempts && !outcome.nodes.is_empty();
        attempt.begin_step();
        let preemption = may_preempt.then(|| preempt(&plugins.filters, pod, &cluster, &outcome));
        if let Some(found) = &preemption {
            attempt.preempted(found.as_ref().ok().map(|candidate| candidate.victims.len()));
        }
        let failure = Failure::unschedulable(&outcome, preemption.as_ref());
        (outcome, Next::Report { failure, candidate: preemption.and_then(Result::ok) })
    }

    /// Runs a task until this scheduler is dropped, so that nothing is written after the loss of the lease.
    fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) {
        let (channel, task) = (self.failed.clone(), Box::pin(task));
        labkit_sim::spawn(async move {
            tokio::select! {
                biased;
                () = channel.closed() => {}
                () = task => {}
            }
        });
    }

    /// Deletes the victims in the background. The pod stays nominated for the node meanwhile.
    fn spawn_eviction(&mut self, pod: Arc<PodInfo>, candidate: Candidate) {
        let behind = self.nominations.behind(&pod, &candidate.node);
        behind.iter().for_each(|other| self.nominations.remove(&other.key));
        let recorder = self.own_profile(&pod.pod).recorder.clone();
        self.spawn(evict(self.client.clone(), recorder, pod, candidate, behind));
    }

    fn record(&self, queued: &QueuedPod, outcome: Outcome, message: &str) -> RecordId {
        let world = self.client.world();
        let decision = StoredDecision {
            at_ms: world.clock().elapsed().as_millis() as u64,
            pod: queued.info.key.clone(),
            outcome: Arc::new(outcome),
            message: message.to_owned(),
        };
        self.decisions.store(decision.clone());
        world.trace().record(self.client.from(), self.client.from(), decision)
    }

    /// Binds the pod's volumes and then the pod, in the background.
    fn spawn_binding(&self, queued: QueuedPod, node: String, volumes: Option<Plan>, mut attempt: Attempt) {
        let (client, stores) = (self.client.clone(), self.stores.clone());
        let recorder = self.own_profile(&queued.info.pod).recorder.clone();
        let failed = self.failed.clone();
        self.spawn(async move {
            let pod = &queued.info;
            attempt.begin_step();
            match bind(&client, pod, &node, volumes.as_ref(), &stores).await {
                Ok(()) => {
                    attempt.bound(queued.attempts, queued.first_attempt);
                    labkit_sim::log_info(2, || {
                        let key = pod.key.to_string();
                        format!("\"Successfully bound pod to node\" pod={key:?} node={node:?}")
                    });
                    let message = format!("Successfully assigned {} to {node}", pod.key);
                    recorder.event(&reference(&*pod.pod), EventType::Normal, "Scheduled", &message).await;
                }
                Err(message) => {
                    attempt.binding_failed();
                    // The scheduler may be gone.
                    let _ = failed.send(FailedBinding { queued, volumes, message });
                }
            }
        });
    }

    fn binding_failed(&mut self, FailedBinding { queued, volumes, message }: FailedBinding) {
        self.cache.forget(&queued.info.key);
        if let Some(volumes) = volumes {
            volumes.forget(&self.stores, &mut self.objects);
        }
        self.handle_failure(queued, Failure::error(message));
    }

    /// Reports a failure, and returns the pod to the queue if it still exists and has no node.
    fn handle_failure(&mut self, queued: QueuedPod, failure: Failure) {
        let key = &queued.info.key;
        labkit_sim::log_info(2, || {
            let (key, why) = (key.to_string(), &failure.message);
            format!("\"Unable to schedule pod; no fit; waiting\" pod={key:?} err={why:?}")
        });
        let Some(current) = self.stores.pods.get(key) else { return };
        let same = current.metadata.uid == queued.info.pod.metadata.uid;
        let patch = same.then(|| failure.patch(&current, self.client.world().clock().now())).flatten();
        self.report_failure(&queued.info.pod, "FailedScheduling", failure.message.clone(), patch);
        if same && node_of(&current).is_none() {
            match &failure.nomination {
                Nomination::Keep => {}
                Nomination::Set(node) => self.nominations.set(queued.info.clone(), node),
                Nomination::Clear => self.nominations.remove(key),
            }
            let mut queued = queued;
            queued.info = Arc::new(PodInfo::new(current));
            self.queue.put_back(queued, failure.rejected_by, Instant::now());
        }
    }

    /// Writes a warning event about a pod, and patches its status.
    fn report_failure(&self, pod: &Arc<Pod>, reason: &'static str, message: String, patch: Option<Value>) {
        let (client, recorder, pod) =
            (self.client.clone(), self.own_profile(pod).recorder.clone(), pod.clone());
        self.spawn(async move {
            recorder.event(&reference(&*pod), EventType::Warning, reason, &message).await;
            let Some(patch) = patch else { return };
            let ObjectKey { namespace, name } = key_of(&pod);
            let _ = client.api::<Pod>().patch(&namespace, &name, Some("status"), patch).await;
        });
    }
}

fn scheduler_name(pod: &Pod) -> &str {
    let wanted = pod.spec.as_ref().and_then(|spec| spec.scheduler_name.as_deref());
    wanted.filter(|name| !name.is_empty()).unwrap_or("default-scheduler")
}

/// Whether an update has resized a pod to less CPU or memory.
fn has_scaled_down(old: &Pod, new: &PodInfo) -> bool {
    let before = crate::requests::pod_requests(old);
    new.requests.milli_cpu < before.milli_cpu || new.requests.memory < before.memory
}

fn node_of(pod: &Pod) -> Option<&str> {
    pod.spec.as_ref()?.node_name.as_deref().filter(|name| !name.is_empty())
}

fn nominated_node_of(pod: &Pod) -> Option<&str> {
    pod.status.as_ref()?.nominated_node_name.as_deref().filter(|name| !name.is_empty())
}

/// Whether a change of a node can affect the plugins. Heartbeats cannot.
fn affects_scheduling(old: &Node, new: &Node) -> bool {
    let allocatable = |node: &Node| node.status.as_ref().and_then(|status| status.allocatable.clone());
    old.spec != new.spec || old.metadata.labels != new.metadata.labels || allocatable(old) != allocatable(new)
}
