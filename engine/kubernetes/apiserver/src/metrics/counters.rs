//! Counters of the steps before a request's handler: authentication, authorization and the audit log. Counterparts:
//! `k8s.io/apiserver/pkg/endpoints/filters/metrics.go`, `pkg/audit/metrics.go`.

use std::sync::atomic::{AtomicU64, Ordering};

use labkit_client::{Metric, Metrics};

static AUTHENTICATIONS: Metric = Metric::counter(
    "authentication_attempts",
    &["result"],
    "Requests by the result of their authentication.",
);
static AUTHORIZATIONS: Metric = Metric::counter(
    "authorization_attempts_total",
    &["result"],
    "Requests by the result of their authorization.",
);
static AUDIT_LEVELS: Metric = Metric::counter(
    "apiserver_audit_level_total",
    &["level"],
    "Requests by the level that the audit policy gave them.",
);
static AUDIT_EVENTS: Metric =
    Metric::counter("apiserver_audit_event_total", &[], "Events for the audit log.");
static AUDIT_ERRORS: Metric =
    Metric::counter("apiserver_audit_error_total", &["plugin"], "Audit events that could not be written.");
static AUDIT_REJECTIONS: Metric = Metric::counter(
    "apiserver_audit_requests_rejected_total",
    &[],
    "Requests that failed because their audit event could not be written.",
);

/// What is counted.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Count {
    Authenticated,
    /// The request has no credentials.
    AuthenticationFailed,
    /// The request has credentials that are not valid.
    AuthenticationError,
    Allowed,
    Denied,
    NoOpinion,
    AuthorizationError,
    LevelNone,
    LevelMetadata,
    LevelRequest,
    LevelRequestResponse,
    AuditEvent,
    AuditError,
    AuditWebhookError,
    AuditBufferError,
    AuditRejection,
}

/// The series of each [`Count`], in its order.
static SERIES: [(&Metric, &[&str]); 16] = [
    (&AUTHENTICATIONS, &["success"]),
    (&AUTHENTICATIONS, &["failure"]),
    (&AUTHENTICATIONS, &["error"]),
    (&AUTHORIZATIONS, &["allowed"]),
    (&AUTHORIZATIONS, &["denied"]),
    (&AUTHORIZATIONS, &["no-opinion"]),
    (&AUTHORIZATIONS, &["error"]),
    (&AUDIT_LEVELS, &["None"]),
    (&AUDIT_LEVELS, &["Metadata"]),
    (&AUDIT_LEVELS, &["Request"]),
    (&AUDIT_LEVELS, &["RequestResponse"]),
    (&AUDIT_EVENTS, &[]),
    (&AUDIT_ERRORS, &["log"]),
    (&AUDIT_ERRORS, &["webhook"]),
    (&AUDIT_ERRORS, &["buffered"]),
    (&AUDIT_REJECTIONS, &[]),
];

/// The counters of one server. Every request passes them, so they need no lock and no search.
#[derive(Debug, Default)]
pub(crate) struct Counters([AtomicU64; 16]);

impl Counters {
    pub fn add(&self, count: Count) {
        self.0[count as usize].fetch_add(1, Ordering::Relaxed);
    }

    /// Returns the counters in Prometheus' text format. A series with labels appears with its first count.
    pub fn text(&self) -> String {
        let metrics = Metrics::enabled();
        for ((metric, labels), count) in SERIES.iter().zip(&self.0) {
            let count = count.load(Ordering::Relaxed);
            if count > 0 || labels.is_empty() {
                metrics.set(metric, labels, count as f64);
            }
        }
        metrics.text()
    }
}
