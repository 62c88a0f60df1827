//! The step of the request chain between authentication and authorization: a request gets a seat, or 429.
//! Counterparts: `server/filters/priority-and-fairness.go`, `maxinflight.go`.

use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use http::{HeaderName, HeaderValue, StatusCode, header};
use labkit_api::duration::parse_duration;
use labkit_client::{Metric, Metrics, Response};
use labkit_kinds::flow_control::defaults;
use labkit_kinds::flow_control::level::LevelSpec;
use labkit_kinds::flow_control::schema::{RequestDigest, SchemaSpec};
use labkit_sim::Clock;
use parking_lot::{Mutex, MutexGuard};

use super::dispatcher::{Arrival, Dispatcher, Named, Outcome};
use super::options::FlowControlOptions;
use super::statistics::{REASONS, Rejection};
use crate::audit::{Audit, Classification};
use crate::codec::respond;
use crate::endpoints::query::Query;

/// A request waits for a quarter of its timeout at most. This is a quarter of `--request-timeout`.
const WAIT_MAX: Duration = Duration::from_secs(15);

static UID_HEADERS: [HeaderName; 2] = [
    HeaderName::from_static("x-kubernetes-pf-flowschema-uid"),
    HeaderName::from_static("x-kubernetes-pf-prioritylevel-uid"),
];

static IN_QUEUE: Metric =
    Metric::gauge("apiserver_current_inqueue_requests", &["request_kind"], "Requests that wait for a seat.");

/// The flow control of one server.
#[derive(Debug)]
pub(crate) struct FlowControl {
    pub options: FlowControlOptions,
    pub(super) clock: Clock,
    dispatcher: Mutex<Dispatcher>,
    /// Without priority and fairness: the number of read-only and of mutating requests in flight.
    in_flight: [AtomicU32; 2],
}

/// A request's seat or its place in a queue, until it is dropped.
#[derive(Debug)]
pub(crate) enum Seat<'a> {
    NotNeeded,
    Ticket(&'a FlowControl, usize),
    InFlight(&'a AtomicU32),
}

impl Drop for Seat<'_> {
    fn drop(&mut self) {
        match self {
            Seat::NotNeeded => {}
            Seat::Ticket(flow_control, id) => {
                flow_control.locked().release(*id, flow_control.clock.elapsed())
            }
            Seat::InFlight(count) => {
                count.fetch_sub(1, Ordering::Relaxed);
            }
        }
    }
}

/// The uids of the flow schema and the priority level of a request, once it is classified.
#[derive(Debug, Default)]
pub(crate) struct UidHeaders(Option<[HeaderValue; 2]>);

impl UidHeaders {
    pub fn add_to(self, mut response: Response) -> Response {
        for (name, uid) in UID_HEADERS.iter().zip(self.0.into_iter().flatten()) {
            response.headers_mut().insert(name, uid);
        }
        response
    }
}

/// A request got no seat. Its client should try again after these seconds.
#[derive(Debug, Clone, Copy)]
pub(crate) struct TooManyRequests(u64);

impl TooManyRequests {
    /// As upstream, the body is text and not a Status.
    pub fn response(self) -> Response {
        let mut response =
            respond::text(StatusCode::TOO_MANY_REQUESTS, "Too many requests, please try again later.\n");
        response.headers_mut().insert(header::RETRY_AFTER, self.0.into());
        response
    }
}

impl FlowControl {
    /// Call [`FlowControl::configure`] before the first request.
    pub(super) fn new(options: FlowControlOptions, clock: Clock) -> FlowControl {
        FlowControl { options, clock, dispatcher: Mutex::default(), in_flight: Default::default() }
    }

    /// Applies a configuration. Schemas without a level are ignored. Mandatory objects apply even if they are missing.
    pub(super) fn configure(&self, mut schemas: Vec<Named<SchemaSpec>>, mut levels: Vec<Named<LevelSpec>>) {
        add_mandatory(&mut levels, defaults::levels, LevelSpec::parse);
        schemas.retain(|(.., schema)| levels.iter().any(|(name, ..)| *name == schema.level));
        add_mandatory(&mut schemas, defaults::schemas, SchemaSpec::parse);
        let mut dispatcher = self.locked();
        dispatcher.configure(self.options.seats(), schemas, &levels);
        dispatcher.dispatch(self.clock.elapsed());
    }

    /// Waits for a seat. A watch drops its seat when its stream begins.
    pub async fn admit(
        &self,
        request: &RequestDigest<'_>,
        query: &Query,
        audit: &Audit,
        headers: &mut UidHeaders,
    ) -> Result<Seat<'_>, TooManyRequests> {
        if request.is_stream() {
            return Ok(Seat::NotNeeded);
        }
        if !self.options.has_priority_and_fairness {
            return self.admit_in_flight(request);
        }
        let arrived = self.clock.elapsed();
        let Arrival { statistics, uids, outcome } = self.locked().arrive(request, arrived);
        headers.0 = Some(uids);
        let mut waited = Duration::ZERO;
        let result = match outcome {
            Outcome::Seated(id) => Ok(Seat::Ticket(self, id)),
            Outcome::Rejected(rejection, seconds) => Err((rejection, seconds)),
            Outcome::Queued(id, woken) => {
                let seat = Seat::Ticket(self, id);
                let timeout = parse_duration(query.get("timeout")).ok().filter(|timeout| !timeout.is_zero());
                let wait_max = timeout.map_or(WAIT_MAX, |timeout| WAIT_MAX.min(timeout / 4));
                // Boxed, so that the future of every request stays small.
                let _ = Box::pin(tokio::time::timeout(wait_max, woken)).await;
                waited = self.clock.elapsed().saturating_sub(arrived);
                let timed_out = self.locked().time_out(id, arrived + waited);
                timed_out.map_or(Ok(seat), |seconds| Err((Rejection::TimeOut, seconds)))
            }
        };
        let rejection = result.as_ref().err().map(|(rejection, _)| *rejection);
        audit.set_classification(&|| {
            let statistics = &self.locked().statistics[statistics];
            Classification {
                flow_schema: statistics.schema.clone(),
                priority_level: statistics.level.clone(),
                waited_milliseconds: u64::try_from(waited.as_millis()).unwrap_or(u64::MAX),
                rejection: rejection.map(|rejection| REASONS[rejection as usize].to_owned()),
            }
        });
        result.map_err(|(_, seconds)| TooManyRequests(seconds))
    }

    /// Applies the two plain limits. Watches do not count, and administrators are never rejected.
    fn admit_in_flight(&self, request: &RequestDigest<'_>) -> Result<Seat<'_>, TooManyRequests> {
        let (count, limit) = if request.is_mutating() {
            (&self.in_flight[1], self.options.mutating_max)
        } else {
            (&self.in_flight[0], self.options.read_only_max)
        };
        if limit == 0 || request.is_watch() {
            return Ok(Seat::NotNeeded);
        }
        if count.load(Ordering::Relaxed) < limit {
            count.fetch_add(1, Ordering::Relaxed);
            return Ok(Seat::InFlight(count));
        }
        let is_master = request.user.groups.iter().any(|group| group == "system:masters");
        if is_master { Ok(Seat::NotNeeded) } else { Err(TooManyRequests(1)) }
    }

    pub fn write_metrics(&self, metrics: &Metrics) {
        if self.options.has_priority_and_fairness {
            let dispatcher = self.locked();
            dispatcher.write_metrics(metrics);
            for (kind, waiting) in ["readOnly", "mutating"].into_iter().zip(dispatcher.waiting) {
                metrics.set(&IN_QUEUE, &[kind], waiting as f64);
            }
        }
    }

    pub(super) fn locked(&self) -> MutexGuard<'_, Dispatcher> {
        self.dispatcher.lock()
    }
}

fn add_mandatory<Spec>(
    objects: &mut Vec<Named<Spec>>,
    all_defaults: fn() -> defaults::Defaults,
    parse: fn(&serde_json::Value) -> Spec,
) {
    for name in [defaults::EXEMPT, defaults::CATCH_ALL] {
        if objects.iter().all(|object| object.0 != name) {
            let default = all_defaults().into_iter().find(|default| default.0 == name);
            objects.extend(default.map(|(_, spec)| (name.to_owned(), String::new(), parse(&spec))));
        }
    }
}
