//! Metrics of admission plugins and webhooks. Counterpart: `k8s.io/apiserver/pkg/admission/metrics`.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use labkit_client::{Metric, Metrics, Observations};
use labkit_sim::LookupMap;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::histogram;

const SECONDS: &[f64] = &[0.005, 0.025, 0.1, 0.5, 1.0, 2.5];
const NAMED: &[&str] = &["name", "operation", "rejected", "type"];

static STEP: Metric = histogram(
    "apiserver_admission_step_admission_duration_seconds",
    &["operation", "rejected", "type"],
    SECONDS,
    "How long a phase of admission took.",
);
static PLUGIN: Metric = histogram(
    "apiserver_admission_controller_admission_duration_seconds",
    NAMED,
    SECONDS,
    "How long an admission plugin took.",
);
static WEBHOOK: Metric = histogram(
    "apiserver_admission_webhook_admission_duration_seconds",
    NAMED,
    &[0.005, 0.025, 0.1, 0.5, 1.0, 2.5, 10.0, 25.0],
    "How long an admission webhook took.",
);
static WEBHOOK_REQUESTS: Metric = Metric::counter(
    "apiserver_admission_webhook_request_total",
    &["code", "name", "operation", "rejected", "type"],
    "Calls to an admission webhook.",
);
static WEBHOOK_REJECTIONS: Metric = Metric::counter(
    "apiserver_admission_webhook_rejection_count",
    &["error_type", "name", "operation", "rejection_code", "type"],
    "Requests that a webhook refused, or that failed because it could not be called.",
);
static WEBHOOK_FAILS_OPEN: Metric = Metric::counter(
    "apiserver_admission_webhook_fail_open_count",
    &["name", "type"],
    "Failed calls to a webhook that its failure policy ignored.",
);

/// How long one request has waited for admission webhooks. Clones share it.
#[derive(Debug, Clone, Default)]
pub(crate) struct WebhookTime(Arc<AtomicU64>);

impl WebhookTime {
    pub fn get(&self) -> Duration {
        Duration::from_nanos(self.0.load(Ordering::Relaxed))
    }
}

/// The admission metrics of one server.
#[derive(Debug)]
pub(crate) struct AdmissionMetrics {
    durations: Mutex<LookupMap<Series, Durations>>,
    webhooks: Metrics,
}

/// The index of the plugin or `None` for the whole phase, the operation's number, whether it is the first phase, and
/// whether the request was refused.
type Series = (Option<usize>, u8, bool, bool);

/// The names of plugin and operation, and what was observed.
type Durations = (&'static str, &'static str, Observations);

/// Measures one phase of one request.
#[derive(Debug)]
pub(crate) struct PhaseTimer<'a> {
    metrics: &'a AdmissionMetrics,
    webhook_time: &'a WebhookTime,
    operation: (u8, &'static str),
    is_mutating: bool,
    began: Instant,
    plugin_began: Instant,
}

/// How a call to a webhook ended.
#[derive(Debug, Clone, Copy)]
pub(crate) enum WebhookResult {
    Allowed,
    /// With this status code.
    Refused(u16),
    Failed {
        is_ignored: bool,
    },
}

fn phase_name(is_mutating: bool) -> &'static str {
    if is_mutating { "admit" } else { "validate" }
}

impl Default for AdmissionMetrics {
    fn default() -> AdmissionMetrics {
        AdmissionMetrics { durations: Mutex::default(), webhooks: Metrics::enabled() }
    }
}

impl AdmissionMetrics {
    /// `operation` is its number and its name.
    pub fn begin<'a>(
        &'a self,
        operation: (u8, &'static str),
        is_mutating: bool,
        webhook_time: &'a WebhookTime,
    ) -> PhaseTimer<'a> {
        let began = Instant::now();
        PhaseTimer { metrics: self, webhook_time, operation, is_mutating, began, plugin_began: began }
    }

    pub fn record_webhook(
        &self,
        name: &str,
        operation: &str,
        is_mutating: bool,
        began: Instant,
        result: WebhookResult,
    ) {
        // Upstream names the second phase differently for webhooks.
        let (metrics, phase) = (&self.webhooks, if is_mutating { "admit" } else { "validating" });
        let (code, rejection) = match result {
            WebhookResult::Allowed => (200, None),
            WebhookResult::Refused(code) => (code.min(600), Some(("no_error", code.min(600)))),
            WebhookResult::Failed { is_ignored: false } => (503, Some(("calling_webhook_error", 503))),
            WebhookResult::Failed { is_ignored: true } => {
                metrics.add(&WEBHOOK_FAILS_OPEN, &[name, phase], 1.0);
                (503, None)
            }
        };
        let rejected = rejection.is_some().to_string();
        metrics.observe_since(&WEBHOOK, &[name, operation, &rejected, phase], Some(began));
        metrics.add(&WEBHOOK_REQUESTS, &[&code.to_string(), name, operation, &rejected, phase], 1.0);
        if let Some((error, code)) = rejection {
            metrics.add(&WEBHOOK_REJECTIONS, &[error, name, operation, &code.to_string(), phase], 1.0);
        }
    }

    /// Returns the metrics in Prometheus' text format.
    pub fn text(&self) -> String {
        let metrics = Metrics::enabled();
        for ((plugin, _, is_mutating, is_refused), (name, operation, durations)) in
            self.durations.lock().iter()
        {
            let labels =
                [*name, *operation, if *is_refused { "true" } else { "false" }, phase_name(*is_mutating)];
            match plugin {
                Some(_) => metrics.add_observations(&PLUGIN, &labels, durations),
                None => metrics.add_observations(&STEP, &labels[1..], durations),
            }
        }
        metrics.text() + &self.webhooks.text()
    }
}

impl PhaseTimer<'_> {
    /// Records a plugin, which ran since the previous one ended. A refusal also ends the phase.
    pub fn end_plugin(&mut self, index: usize, name: &'static str, is_refused: bool) {
        let now = Instant::now();
        let took = now - std::mem::replace(&mut self.plugin_began, now);
        if name.ends_with("AdmissionWebhook") {
            self.webhook_time.0.fetch_add(u64::try_from(took.as_nanos()).unwrap_or(0), Ordering::Relaxed);
        }
        self.record(Some(index), name, is_refused, took);
        if is_refused {
            self.record(None, "", true, now - self.began);
        }
    }

    /// Records a phase in which no plugin refused the request.
    pub fn end(self) {
        self.record(None, "", false, self.plugin_began - self.began);
    }

    fn record(&self, plugin: Option<usize>, name: &'static str, is_refused: bool, took: Duration) {
        let mut all = self.metrics.durations.lock();
        let series = all.entry((plugin, self.operation.0, self.is_mutating, is_refused));
        let (.., durations) = series.or_insert_with(|| (name, self.operation.1, Observations::default()));
        durations.add(if plugin.is_some() { &PLUGIN } else { &STEP }, took.as_secs_f64());
    }
}
