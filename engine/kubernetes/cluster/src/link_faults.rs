//! The active faults of the links to the API servers, and the requests and watch events that each of them selects.

use std::collections::BTreeMap;
use std::time::Duration;

use http::Method;
use labkit_api::resource_path::{self, ResourcePath};
use labkit_client::{Caller, Disturbance, Request, RequestFaults};
use labkit_sim::Rng;
use labkit_text::Text;
use parking_lot::Mutex;
use rand::Rng as _;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::target::Target;

/// What happens to a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum WriteEffect {
    /// The write is stored. The component is killed before it gets the response, and restarts after a second.
    Crash,
    /// The write is stored, but the connection breaks before the response arrives.
    LostReply,
    /// The connection breaks before the write reaches the API server.
    LostRequest,
    /// Somebody else annotates the object first, so that an update fails with 409. Other writes are not affected.
    Conflict,
    /// The write is refused with 500.
    ServerError,
    /// The write is refused with 429.
    TooManyRequests,
    /// The component is paused just before it sends the write, by default for 30 seconds.
    Pause,
    /// The write is sent late, by default after 5 seconds.
    Delay,
}

/// Selects writes of a component, and says what happens to them.
#[derive(Debug, Clone, PartialEq)]
pub struct WriteFault {
    pub target: String,
    pub effect: WriteEffect,
    /// A plural name. Without it, all resources, except for the Events and Leases of built-in components and outside clients.
    pub resource: Option<String>,
    /// Only this one of the selected writes, counted from 1.
    pub number: Option<u32>,
    pub probability: Option<f64>,
    pub by: Option<Duration>,
}

/// A write that a fault has selected.
pub(crate) struct Hit<'a> {
    pub fault: &'a WriteFault,
    pub writer: &'a Target,
    /// Of a program: among all writes since it was loaded. Otherwise, among the writes that the fault selects.
    pub number: u32,
    pub request: &'a Request,
    pub path: &'a ResourcePath<'a>,
}

/// Returns what happens to a write, and a sentence about it.
pub(crate) type Strike = Box<dyn Fn(Hit<'_>) -> Option<(Disturbance, Text)> + Send>;

pub(crate) enum Action {
    Writes { fault: WriteFault, seen: u32, rng: Box<Rng>, strike: Strike },
    Events { resource: Option<String>, by: Duration },
}

#[derive(Default)]
pub(crate) struct LinkFaults(Mutex<State>);

#[derive(Default)]
struct State {
    last_id: u64,
    rules: BTreeMap<u64, (Vec<Target>, Action)>,
    /// A sentence for each numbered write that was hit.
    sentences: Vec<Text>,
    /// The number of writes of programs since one was last loaded.
    program_writes: Option<u32>,
}

impl std::fmt::Debug for LinkFaults {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries(self.0.lock().rules.keys()).finish()
    }
}

impl LinkFaults {
    /// Returns the id for [`LinkFaults::remove`].
    pub fn add(&self, targets: Vec<Target>, action: Action) -> u64 {
        let State { last_id, rules, .. } = &mut *self.0.lock();
        *last_id += 1;
        rules.insert(*last_id, (targets, action));
        *last_id
    }

    pub fn remove(&self, id: u64) {
        self.0.lock().rules.remove(&id);
    }

    pub fn count_program_writes(&self) {
        self.0.lock().program_writes = Some(0);
    }

    /// Whether there is nothing to disturb or to count.
    pub fn is_idle(&self) -> bool {
        let state = self.0.lock();
        state.rules.is_empty() && state.program_writes.is_none()
    }

    pub fn has_rules(&self) -> bool {
        !self.0.lock().rules.is_empty()
    }

    pub fn sentences(&self) -> Vec<Text> {
        self.0.lock().sentences.clone()
    }
}

impl RequestFaults for LinkFaults {
    fn disturb(&self, from: &str, request: &Request) -> Option<Disturbance> {
        let segments = Vec::from_iter(resource_path::segments(request.uri().path()));
        let path = ResourcePath::parse(&segments).filter(|_| request.method() != Method::GET)?;
        let State { rules, sentences, program_writes, .. } = &mut *self.0.lock();
        let is_program = from.starts_with("program/");
        let is_routine = match request.extensions().get::<Caller>() {
            Some(_) => is_housekeeping(path.resource),
            None => !is_program && ["events", "leases"].contains(&path.resource),
        };
        let of_program = program_writes.as_mut().filter(|_| is_program && !is_routine).map(|count| {
            *count += 1;
            *count
        });
        let mut disturbance = None;
        // Every rule counts the write, also if an earlier one has hit it.
        for (targets, action) in rules.values_mut() {
            let Action::Writes { fault, seen, rng, strike } = action else { continue };
            let Some(writer) = targets.iter().find(|target| target.component() == from) else { continue };

            if fault.resource.as_ref().map_or(is_routine, |own| !is_resource(own, path.resource)) {
                continue;
            }
            *seen += 1;
            if disturbance.is_none()
                && fault.number.is_none_or(|number| number == *seen)
                && (fault.effect != WriteEffect::Conflict || request.method() == Method::PUT)
                && fault.probability.is_none_or(|probability| rng.gen_bool(probability))
            {
                let number = of_program.unwrap_or(*seen);
                let (effect, sentence) = strike(Hit { fault, writer, number, request, path: &path })?;
                sentences.extend(fault.number.map(|_| sentence));
                disturbance = Some(effect);
            }
        }
        disturbance
    }

    fn watch_delay(&self, from: &str, resource: &str) -> Duration {
        let of_rule = |(targets, action): &(Vec<Target>, Action)| match action {
            Action::Events { resource: own, by }
                if targets.iter().any(|target| target.component() == from)
                    && own.as_ref().is_none_or(|own| is_resource(own, resource)) =>
            {
                *by
            }
            _ => Duration::ZERO,
        };
        self.0.lock().rules.values().map(of_rule).sum()
    }
}

/// Whether the libraries of operators write this resource by themselves, beside the operator's own work.
pub fn is_housekeeping(plural: &str) -> bool {
    ["events", "leases"].contains(&plural)
        || plural.ends_with("reviews") && plural.contains("subject")
        || plural == "tokenreviews"
}

/// Compares plural names, with or without their groups.
fn is_resource(one: &str, other: &str) -> bool {
    one.split('.').next() == other.split('.').next()
}
