//! The scheduler's metrics. Counterpart: `pkg/scheduler/metrics`.

use labkit_client::{Metric, MetricKind, Metrics};
use tokio::time::Instant;

use crate::framework::ClusterEvent;

const fn doubling(first: f64, buckets: usize) -> MetricKind {
    MetricKind::Histogram { first, factor: 2.0, buckets }
}

pub(crate) static PENDING_PODS: Metric =
    Metric::gauge("scheduler_pending_pods", &["queue"], "Pods that wait for a node, by queue.");
pub(crate) static INCOMING_PODS: Metric = Metric::counter(
    "scheduler_queue_incoming_pods_total",
    &["event", "queue"],
    "Pods that entered a queue, by the event that moved them.",
);
static ATTEMPTS: Metric = Metric::counter(
    "scheduler_schedule_attempts_total",
    &["profile", "result"],
    "Attempts to schedule a pod, by their result.",
);
static ATTEMPT_DURATION: Metric = Metric {
    name: "scheduler_scheduling_attempt_duration_seconds",
    help: "How long an attempt took, with its binding.",
    kind: doubling(0.001, 15),
    labels: &["profile", "result"],
};
static POD_ATTEMPTS: Metric = Metric {
    name: "scheduler_pod_scheduling_attempts",
    help: "How many attempts a pod needed.",
    kind: doubling(1.0, 5),
    labels: &[],
};
static POD_DURATION: Metric = Metric {
    name: "scheduler_pod_scheduling_sli_duration_seconds",
    help: "How long a pod waited for its node, over all attempts.",
    kind: doubling(0.01, 20),
    labels: &["attempts"],
};
static EXTENSION_POINT_DURATION: Metric = Metric {
    name: "scheduler_framework_extension_point_duration_seconds",
    help: "How long all plugins of an extension point took.",
    kind: doubling(0.0001, 12),
    labels: &["extension_point", "profile", "status"],
};
static PREEMPTION_ATTEMPTS: Metric =
    Metric::counter("scheduler_preemption_attempts_total", &[], "Searches for pods to preempt.");
static PREEMPTION_VICTIMS: Metric = Metric {
    name: "scheduler_preemption_victims",
    help: "How many pods a preemption chose.",
    kind: doubling(1.0, 7),
    labels: &[],
};

/// Makes the series appear that a scheduler has before its first pod.
pub(crate) fn register(metrics: &Metrics) {
    for queue in ["active", "backoff", "gated", "unschedulable"] {
        metrics.add(&PENDING_PODS, &[queue], 0.0);
    }
    for metric in [&POD_ATTEMPTS, &PREEMPTION_ATTEMPTS, &PREEMPTION_VICTIMS] {
        metrics.add(metric, &[], 0.0);
    }
}

/// Returns the label of an event that moves pods to another queue.
pub(crate) fn event_label(event: &ClusterEvent) -> &'static str {
    match event {
        ClusterEvent::NodeAdded(_) => "NodeAdd",
        ClusterEvent::NodeUpdated { .. } => "NodeUpdate",
        ClusterEvent::AssignedPodChanged(_) => "AssignedPodUpdate",
        ClusterEvent::AssignedPodScaledDown => "AssignedPodUpdatePodScaleDown",
        ClusterEvent::AssignedPodDeleted(_) => "AssignedPodDelete",
        ClusterEvent::PodUpdated { .. } => "UnschedulablePodUpdate",
        ClusterEvent::ObjectChanged { kind, .. } => kind,
    }
}

/// Counts one attempt to schedule a pod.
pub(crate) struct Attempt {
    metrics: Metrics,
    /// Empty if nothing is counted.
    profile: String,
    began: Option<Instant>,
    /// When the last step ended.
    step: Option<Instant>,
}

impl Attempt {
    pub fn begin(metrics: &Metrics, profile: &str) -> Attempt {
        let began = metrics.now();
        let profile = began.map(|_| profile.to_owned()).unwrap_or_default();
        Attempt { metrics: metrics.clone(), profile, began, step: began }
    }

    /// Starts the time of an extension point.
    pub fn begin_step(&mut self) {
        self.step = self.metrics.now();
    }

    /// Counts the search for victims. `victims` is `None` if no preemption helps.
    pub fn preempted(&self, victims: Option<usize>) {
        self.metrics.add(&PREEMPTION_ATTEMPTS, &[], 1.0);
        if let Some(victims) = victims {
            self.metrics.observe(&PREEMPTION_VICTIMS, &[], victims as f64);
        }
        self.end_step("PostFilter", if victims.is_some() { "Success" } else { "Unschedulable" });
    }

    pub fn unschedulable(self) {
        self.end("unschedulable");
    }

    pub fn binding_failed(self) {
        self.end_step("Bind", "Error");
        self.end("error");
    }

    /// Counts a pod that is bound after this many attempts. `first_attempt` is when the first of them began.
    pub fn bound(self, attempts: u32, first_attempt: Option<Instant>) {
        if self.began.is_none() {
            return;
        }
        self.end_step("Bind", "Success");
        self.metrics.observe(&POD_ATTEMPTS, &[], attempts.into());
        let label = if attempts >= 15 { "15+".to_owned() } else { attempts.to_string() };
        self.metrics.observe_since(&POD_DURATION, &[&label], first_attempt);
        self.end("scheduled");
    }

    fn end_step(&self, point: &str, status: &str) {
        self.metrics.observe_since(&EXTENSION_POINT_DURATION, &[point, &self.profile, status], self.step);
    }

    fn end(self, result: &str) {
        self.metrics.add(&ATTEMPTS, &[&self.profile, result], 1.0);
        self.metrics.observe_since(&ATTEMPT_DURATION, &[&self.profile, result], self.began);
    }
}
