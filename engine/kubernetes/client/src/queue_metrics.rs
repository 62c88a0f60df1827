//! The metrics of a work queue. Counterpart: `component-base/metrics/prometheus/workqueue`.

use tokio::time::Instant;

use crate::metrics::{Metric, MetricKind, Metrics};

const DURATIONS: MetricKind = MetricKind::Histogram { first: 1e-8, factor: 10.0, buckets: 10 };

const fn metric(name: &'static str, kind: MetricKind, help: &'static str) -> Metric {
    Metric { name, help, kind, labels: &["name"] }
}

static DEPTH: Metric = metric("workqueue_depth", MetricKind::Gauge, "Keys that wait in the queue.");
static ADDS: Metric = metric("workqueue_adds_total", MetricKind::Counter, "Keys that entered the queue.");
static RETRIES: Metric =
    metric("workqueue_retries_total", MetricKind::Counter, "Keys that were added with a delay.");
static WAITING: Metric = metric("workqueue_queue_duration_seconds", DURATIONS, "How long keys waited.");
static WORK: Metric =
    metric("workqueue_work_duration_seconds", DURATIONS, "How long the work on a key took.");
static UNFINISHED: Metric = metric(
    "workqueue_unfinished_work_seconds",
    MetricKind::TimersTotal,
    "Time that all workers have spent on their current keys.",
);
static LONGEST: Metric = metric(
    "workqueue_longest_running_processor_seconds",
    MetricKind::TimersMax,
    "Longest time that a worker has spent on its current key.",
);

/// Counts the steps of keys through one queue. The times are `None` if nothing is counted.
#[derive(Debug, Default)]
pub(crate) struct QueueMetrics {
    metrics: Metrics,
    name: [&'static str; 1],
}

impl QueueMetrics {
    pub fn new(metrics: &Metrics, name: &'static str) -> QueueMetrics {
        for metric in [&DEPTH, &ADDS, &RETRIES, &WAITING, &WORK, &UNFINISHED, &LONGEST] {
            metrics.add(metric, &[name], 0.0);
        }
        QueueMetrics { metrics: metrics.clone(), name: [name] }
    }

    /// Counts a key that begins to wait. Returns the time.
    pub fn added(&self) -> Option<Instant> {
        let now = self.metrics.now()?;
        self.metrics.add(&ADDS, &self.name, 1.0);
        self.metrics.add(&DEPTH, &self.name, 1.0);
        Some(now)
    }

    /// Counts a key that is added later. As upstream, each of them is a retry.
    pub fn delayed(&self) {
        self.metrics.add(&RETRIES, &self.name, 1.0);
    }

    /// Counts a key that a worker takes. Returns the time.
    pub fn taken(&self, added: Option<Instant>) -> Option<Instant> {
        let now = self.metrics.now()?;
        self.metrics.add(&DEPTH, &self.name, -1.0);
        self.metrics.observe_since(&WAITING, &self.name, added);
        self.metrics.start_timer(&UNFINISHED, &self.name, now);
        self.metrics.start_timer(&LONGEST, &self.name, now);
        Some(now)
    }

    pub fn done(&self, taken: Option<Instant>) {
        self.metrics.observe_since(&WORK, &self.name, taken);
        self.stop_timers(taken);
    }

    pub fn stop_timers(&self, taken: Option<Instant>) {
        let Some(taken) = taken else { return };
        self.metrics.stop_timer(&UNFINISHED, &self.name, taken);
        self.metrics.stop_timer(&LONGEST, &self.name, taken);
    }

    /// Counts keys that disappear with their queue.
    pub fn discarded(&self, keys: usize) {
        self.metrics.add(&DEPTH, &self.name, -(keys as f64));
    }
}
