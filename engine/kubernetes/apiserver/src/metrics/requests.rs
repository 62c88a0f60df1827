//! Metrics of requests and their responses. Counterpart: `k8s.io/apiserver/pkg/endpoints/metrics`. Requests that are
//! not for a resource of this server are counted only if flow control rejects them.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;

use futures::StreamExt;
use http::{HeaderMap, Method};
use jiff::Timestamp;
use labkit_api::Verb;
use labkit_client::{Body, Metric, Metrics, Observations, Response};
use labkit_kinds::kind::Subresource;
use parking_lot::{Mutex, MutexGuard};

use super::{REQUEST_SECONDS, histogram};
use crate::codec::decode;
use crate::endpoints::query::Query;
use crate::endpoints::request_info::RequestInfo;

const LABELS: &[&str] = &["component", "group", "resource", "scope", "subresource", "verb", "version"];

static TOTAL: Metric = Metric::counter(
    "apiserver_request_total",
    &["code", "component", "dry_run", "group", "resource", "scope", "subresource", "verb", "version"],
    "Requests by the code of their answer.",
);
static DURATION: Metric = histogram(
    "apiserver_request_duration_seconds",
    &["component", "dry_run", "group", "resource", "scope", "subresource", "verb", "version"],
    REQUEST_SECONDS,
    "How long requests took, until their answer began.",
);
static OWN_DURATION: Metric = histogram(
    "apiserver_request_sli_duration_seconds",
    LABELS,
    REQUEST_SECONDS.split_at(2).1,
    "How long requests took, without the time in queues and admission webhooks.",
);
static SIZES: Metric = histogram(
    "apiserver_response_sizes",
    LABELS,
    &[1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9],
    "The bytes of responses to reads, before compression.",
);
static TERMINATIONS: Metric = Metric::counter(
    "apiserver_request_terminations_total",
    &["code", "component", "group", "resource", "scope", "subresource", "verb", "version"],
    "Requests that the server ended because of overload or a timeout.",
);
static LONG_RUNNING: Metric =
    Metric::gauge("apiserver_longrunning_requests", LABELS, "Open watches and streams of logs.");
static WATCH_EVENTS: Metric = Metric::counter(
    "apiserver_watch_events_total",
    &["group", "resource", "version"],
    "Events that watches have sent.",
);
static DEPRECATED: Metric = Metric::gauge(
    "apiserver_requested_deprecated_apis",
    &["group", "removed_release", "resource", "subresource", "version"],
    "1 for each deprecated API that a client has used.",
);
static IN_FLIGHT: Metric =
    Metric::gauge("apiserver_current_inflight_requests", &["request_kind"], "Requests under way.");
static USERS: Metric = Metric::counter(
    "authenticated_user_requests",
    &["username"],
    "Authenticated requests by the class of their user.",
);
static HANDSHAKE_ERRORS: Metric =
    Metric::counter("apiserver_tls_handshake_errors_total", &[], "Connections whose TLS handshake failed.");
static FEATURES: Metric = Metric::gauge(
    "kubernetes_feature_enabled",
    &["name", "stage"],
    "labkit: every feature gate has its default value, and only AllAlpha is listed.",
);
static START_TIME: Metric =
    Metric::gauge("process_start_time_seconds", &[], "When the server started, in seconds since 1970.");

/// The values of the label `username`. As upstream, only the first five users have a series of their own.
const USER_CLASSES: [&str; 7] = [
    "admin",
    "client",
    "kube_proxy",
    "kubelet",
    "system:serviceaccount:kube-system:default",
    "email_id",
    "other",
];

/// Request extension. The request stands for a connection whose TLS handshake failed, and is only counted.
#[derive(Debug, Clone, Copy)]
pub(crate) struct FailedHandshake;

/// The requests of one server.
#[derive(Debug, Default)]
pub(crate) struct RequestMetrics {
    started: Timestamp,
    requests: Mutex<BTreeMap<RequestLabels, Requests>>,
    /// Number of read-only and of mutating requests in flight.
    in_flight: [AtomicUsize; 2],
    users: [AtomicU64; USER_CLASSES.len()],
    handshake_errors: AtomicU64,
}

/// Labels of a request, apart from the status code.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RequestLabels {
    resource: &'static str,
    verb: &'static str,
    subresource: &'static str,
    scope: &'static str,
    group: &'static str,
    version: &'static str,
    is_dry_run: bool,
    is_deprecated: bool,
}

#[derive(Debug, Default)]
struct Requests {
    /// Number of requests by status code.
    codes: BTreeMap<u16, u64>,
    /// Number of requests that flow control rejected.
    rejected: u64,
    durations: Observations,
    own_durations: Observations,
    bodies: Arc<Bodies>,
}

/// What is counted while responses are sent.
#[derive(Debug, Default)]
struct Bodies {
    open_streams: AtomicU64,
    chunks: AtomicU64,
    sizes: Mutex<Observations>,
}

/// A body that is sent in parts. Its size is recorded when it is dropped.
struct OpenBody {
    bodies: Arc<Bodies>,
    is_stream: bool,
    bytes: usize,
}

impl Bodies {
    fn sizes(&self) -> MutexGuard<'_, Observations> {
        self.sizes.lock()
    }
}

impl OpenBody {
    fn new(bodies: &Arc<Bodies>, is_stream: bool) -> OpenBody {
        bodies.open_streams.fetch_add(is_stream.into(), Ordering::Relaxed);
        OpenBody { bodies: bodies.clone(), is_stream, bytes: 0 }
    }

    fn add(&mut self, part: &[u8]) {
        self.bytes += part.len();
        self.bodies.chunks.fetch_add(1, Ordering::Relaxed);
    }
}

impl Drop for OpenBody {
    fn drop(&mut self) {
        self.bodies.open_streams.fetch_sub(self.is_stream.into(), Ordering::Relaxed);
        self.bodies.sizes().add(&SIZES, self.bytes as f64);
    }
}

/// Counts a request as in flight until it is dropped.
pub(crate) struct InFlightRequest<'a>(&'a AtomicUsize);

impl Drop for InFlightRequest<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl RequestLabels {
    pub fn from_request(info: &RequestInfo, headers: &HeaderMap, query: &Query) -> RequestLabels {
        let scope = match (info.verb, info.name.as_str(), info.namespace.as_str()) {
            (Verb::Create, ..) => "resource",
            (_, "", "") => "cluster",
            (_, "", _) => "namespace",
            _ => "resource",
        };
        RequestLabels {
            resource: info.kind.plural,
            verb: verb(info, headers),
            subresource: info.subresource.map_or("", Subresource::name),
            scope,
            group: info.kind.group,
            version: info.kind.version,
            is_dry_run: query.has("dryRun"),
            is_deprecated: info.kind.deprecation.is_some(),
        }
    }

    /// The labels of a request that is not for a resource of this server.
    pub fn from_method(method: &Method) -> RequestLabels {
        let known =
            ["GET", "POST", "PUT", "PATCH", "DELETE"].into_iter().find(|known| *known == method.as_str());
        RequestLabels { verb: known.unwrap_or("other"), ..RequestLabels::default() }
    }

    fn is_long_running(&self) -> bool {
        matches!(self.verb, "WATCH" | "CONNECT")
    }
}

fn verb(info: &RequestInfo, headers: &HeaderMap) -> &'static str {
    if matches!(
        info.subresource,
        Some(
            Subresource::Exec
                | Subresource::Attach
                | Subresource::Log
                | Subresource::PortForward
                | Subresource::Proxy
        )
    ) {
        return "CONNECT";
    }
    match info.verb {
        Verb::Get => "GET",
        Verb::List => "LIST",
        Verb::Watch => "WATCH",
        Verb::Create => "POST",
        Verb::Update => "PUT",
        Verb::Patch if decode::content_type(headers) == "application/apply-patch+yaml" => "APPLY",
        Verb::Patch => "PATCH",
        Verb::Delete => "DELETE",
        Verb::DeleteCollection => "DELETECOLLECTION",
    }
}

impl RequestMetrics {
    pub fn new(started: Timestamp) -> RequestMetrics {
        RequestMetrics { started, ..RequestMetrics::default() }
    }

    /// Counts a request as in flight. Returns `None` for watches, which are not counted.
    pub fn track_in_flight(&self, verb: Verb) -> Option<InFlightRequest<'_>> {
        let in_flight = match verb {
            Verb::Watch => return None,
            Verb::Get | Verb::List => &self.in_flight[0],
            _ => &self.in_flight[1],
        };
        in_flight.fetch_add(1, Ordering::Relaxed);
        Some(InFlightRequest(in_flight))
    }

    pub fn record_user(&self, name: &str) {
        let own = USER_CLASSES[..5].iter().position(|class| *class == name);
        self.users[own.unwrap_or(if name.contains('@') { 5 } else { 6 })].fetch_add(1, Ordering::Relaxed);
    }

    pub fn record_failed_handshake(&self) {
        self.handshake_errors.fetch_add(1, Ordering::Relaxed);
    }

    /// Records a request that flow control rejected.
    pub fn record_rejection(&self, series: RequestLabels) {
        let mut requests = self.requests.lock();
        let requests = requests.entry(series).or_default();
        *requests.codes.entry(429).or_default() += 1;
        requests.rejected += 1;
    }

    /// Records a response, and returns it with a body that counts what is sent. `waited` is the part of `took` in which
    /// the request waited for a seat or for webhooks.
    pub fn record(
        &self,
        series: RequestLabels,
        response: Response,
        took: Duration,
        waited: Duration,
    ) -> Response {
        let mut requests = self.requests.lock();
        let requests = requests.entry(series).or_default();
        *requests.codes.entry(response.status().as_u16()).or_default() += 1;
        requests.durations.add(&DURATION, took.as_secs_f64());
        if !series.is_long_running() {
            requests.own_durations.add(&OWN_DURATION, took.saturating_sub(waited).as_secs_f64());
        }
        response.map(|body| match body {
            Body::Stream(chunks) => {
                let mut open = OpenBody::new(&requests.bodies, true);
                Body::Stream(Box::pin(chunks.inspect(move |chunk| open.add(&chunk.bytes))))
            }
            body if !matches!(series.verb, "GET" | "LIST") => body,
            Body::Pieces(pieces) => {
                let mut open = OpenBody::new(&requests.bodies, false);
                Body::Pieces(Box::new(pieces.inspect(move |piece| open.add(piece))))
            }
            Body::Full(bytes) => {
                requests.bodies.sizes().add(&SIZES, bytes.len() as f64);
                Body::Full(bytes)
            }
            body @ Body::Upgraded(_) => body,
        })
    }

    pub fn write(&self, metrics: &Metrics) {
        metrics.set(&START_TIME, &[], self.started.as_millisecond() as f64 / 1000.0);
        metrics.set(&FEATURES, &["AllAlpha", "ALPHA"], 0.0);
        metrics.set(&HANDSHAKE_ERRORS, &[], value(&self.handshake_errors));
        for (kind, number) in ["readOnly", "mutating"].into_iter().zip(&self.in_flight) {
            metrics.set(&IN_FLIGHT, &[kind], number.load(Ordering::Relaxed) as f64);
        }
        for (class, count) in
            USER_CLASSES.into_iter().zip(&self.users).filter(|(_, count)| value(count) > 0.0)
        {
            metrics.set(&USERS, &[class], value(count));
        }
        self.requests.lock().iter().for_each(|(series, requests)| requests.write(series, metrics));
    }
}

fn value(count: &AtomicU64) -> f64 {
    count.load(Ordering::Relaxed) as f64
}

impl Requests {
    fn write(&self, series: &RequestLabels, metrics: &Metrics) {
        let RequestLabels { resource, verb, subresource, scope, group, version, .. } = *series;
        let labels = ["apiserver", group, resource, scope, subresource, verb, version];
        let dry_run = if series.is_dry_run { "All" } else { "" };
        let with_dry_run = [&["apiserver", dry_run], &labels[1..]].concat();
        for (code, count) in &self.codes {
            let terminated = match code {
                429 => self.rejected,
                504 => *count,
                _ => 0,
            };
            let code = code.to_string();
            metrics.add(&TOTAL, &[&[code.as_str()], &with_dry_run[..]].concat(), *count as f64);
            if terminated > 0 {
                metrics.add(&TERMINATIONS, &[&[code.as_str()], &labels[..]].concat(), terminated as f64);
            }
        }
        metrics.add_observations(&DURATION, &with_dry_run, &self.durations);
        metrics.add_observations(&OWN_DURATION, &labels, &self.own_durations);
        metrics.add_observations(&SIZES, &labels, &self.bodies.sizes());
        if series.is_long_running() {
            metrics.add(&LONG_RUNNING, &labels, value(&self.bodies.open_streams));
        }
        if verb == "WATCH" {
            metrics.add(&WATCH_EVENTS, &[group, resource, version], value(&self.bodies.chunks));
        }
        if series.is_deprecated {
            metrics.set(&DEPRECATED, &[group, "", resource, subresource, version], 1.0);
        }
    }
}
