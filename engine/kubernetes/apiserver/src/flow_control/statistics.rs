//! The metrics `apiserver_flowcontrol_*`. Counterpart: `util/flowcontrol/metrics`.

use labkit_client::{Metric, Metrics, Observations};
use labkit_kinds::flow_control::level::Limits;

use crate::metrics::histogram;

const LEVEL: &[&str] = &["priority_level"];
const SCHEMA: &[&str] = &["flow_schema", "priority_level"];
const SECONDS: &[f64] = &[0.0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 15.0, 30.0];

static DISPATCHED: Metric =
    Metric::counter("apiserver_flowcontrol_dispatched_requests_total", SCHEMA, "Requests that got a seat.");
static REJECTED: Metric = Metric::counter(
    "apiserver_flowcontrol_rejected_requests_total",
    &["flow_schema", "priority_level", "reason"],
    "Requests that got no seat.",
);
static WAITING: [Metric; 2] = [
    Metric::gauge("apiserver_flowcontrol_current_inqueue_requests", SCHEMA, "Requests that wait in a queue."),
    Metric::gauge("apiserver_flowcontrol_current_inqueue_seats", SCHEMA, "Seats that waiting requests need."),
];
static EXECUTING: [Metric; 2] = [
    Metric::gauge("apiserver_flowcontrol_current_executing_requests", SCHEMA, "Requests that have a seat."),
    Metric::gauge("apiserver_flowcontrol_current_executing_seats", SCHEMA, "Seats that are taken."),
];
pub(super) static QUEUE_LENGTH: Metric = histogram(
    "apiserver_flowcontrol_request_queue_length_after_enqueue",
    SCHEMA,
    &[0.0, 10.0, 25.0, 50.0, 100.0, 250.0, 500.0, 1000.0],
    "The length of a queue, with the request that joined it.",
);
pub(super) static WAIT: Metric = histogram(
    "apiserver_flowcontrol_request_wait_duration_seconds",
    &["execute", "flow_schema", "priority_level"],
    SECONDS,
    "How long requests waited for a seat.",
);
pub(super) static EXECUTION: Metric = histogram(
    "apiserver_flowcontrol_request_execution_seconds",
    &["flow_schema", "priority_level", "type"],
    SECONDS,
    "How long requests held their seat.",
);
static LIMITS: [Metric; 4] = [
    Metric::gauge(
        "apiserver_flowcontrol_nominal_limit_seats",
        LEVEL,
        "The seats that a level has by its shares.",
    ),
    Metric::gauge("apiserver_flowcontrol_lower_limit_seats", LEVEL, "The seats that a level never lends."),
    Metric::gauge(
        "apiserver_flowcontrol_upper_limit_seats",
        LEVEL,
        "The most seats that a level can have by borrowing.",
    ),
    Metric::gauge(
        "apiserver_flowcontrol_current_limit_seats",
        LEVEL,
        "The seats of a level after lending and borrowing.",
    ),
];

/// Why a request got no seat.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Rejection {
    /// The level has no queues.
    ConcurrencyLimit,
    QueueFull,
    TimeOut,
    /// The client stopped waiting.
    Cancelled,
}

/// The name of each [`Rejection`], in its order.
pub(super) const REASONS: [&str; 4] = ["concurrency-limit", "queue-full", "time-out", "cancelled"];

/// The requests of one flow schema in one priority level.
#[derive(Debug, Default)]
pub(super) struct Statistics {
    pub schema: String,
    pub level: String,
    pub waiting: u64,
    pub executing: u64,
    pub dispatched: u64,
    /// By [`Rejection`].
    pub rejected: [u64; 4],
    pub queue_lengths: Observations,
    /// Of rejected and of executed requests.
    pub waits: [Observations; 2],
    /// Of regular requests and of watches.
    pub executions: [Observations; 2],
}

impl Statistics {
    /// Writes the series of a schema that has matched a request.
    pub fn write(&self, metrics: &Metrics) {
        let (schema, level) = (self.schema.as_str(), self.level.as_str());
        if self.dispatched + self.waiting + self.rejected.iter().sum::<u64>() == 0 {
            return;
        }
        metrics.set(&DISPATCHED, &[schema, level], self.dispatched as f64);
        for (gauges, value) in [(&WAITING, self.waiting), (&EXECUTING, self.executing)] {
            gauges.iter().for_each(|gauge| metrics.set(gauge, &[schema, level], value as f64));
        }
        for (reason, count) in REASONS.into_iter().zip(self.rejected).filter(|(_, count)| *count > 0) {
            metrics.set(&REJECTED, &[schema, level, reason], count as f64);
        }
        metrics.add_observations(&QUEUE_LENGTH, &[schema, level], &self.queue_lengths);
        for (execute, waits) in ["false", "true"].into_iter().zip(&self.waits) {
            metrics.add_observations(&WAIT, &[execute, schema, level], waits);
        }
        for (kind, executions) in ["regular", "watch"].into_iter().zip(&self.executions) {
            metrics.add_observations(&EXECUTION, &[schema, level, kind], executions);
        }
    }
}

pub(super) fn write_limits(metrics: &Metrics, level: &str, limits: Limits, current: u64) {
    let values = [limits.nominal, limits.nominal - limits.lendable, limits.upper, current];
    LIMITS.iter().zip(values).for_each(|(gauge, seats)| metrics.set(gauge, &[level], seats as f64));
}
