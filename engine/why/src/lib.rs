//! Answers `labkit why`: why an object is stuck, or why it was created, changed, restarted or deleted.
//!
//! - `answer`: [`Explanation`], a chain of [`Link`]s from the object to its cause.
//! - `objects`: the objects as etcd stores them. `lookup`: finds the one that a user names. `kind`: the names of kinds.
//! - `changes`: [`ChangeLog`], the writes to etcd with their authors. `fields`: what a write changed.
//! - `stuck`: walks down from an object to what it waits for, one file for each area.
//! - `past`: walks back from a write to a person, a fault or a timer. `triggers`: what made a component write.
//!   `owners`: the same for the controllers of workloads. `outside`: faults, and commands on nodes.
//!
//! Invariants: this crate knows Kubernetes, and nothing about labs or drills. It sends no request and takes no time, so
//! it works without an API server and changes no run. It never shows the value of a Secret.

mod answer;
mod changes;
mod fields;
mod kind;
mod lookup;
mod objects;
mod outside;
mod owners;
mod past;
mod stuck;
mod triggers;

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_cluster::{Cluster, ComponentInfo};
use labkit_sim::RecordId;
use labkit_text::text;
use parking_lot::Mutex;

pub use answer::{Explanation, FieldChange, Link, PastWrite, State};
pub use changes::{ChangeLog, Deletion};
pub use kind::Kind;
pub use lookup::NotFound;
use objects::Objects;

/// With the line for the command, an answer has at most eight lines.
const LINKS_MAX: usize = 7;

/// What the caller knows about the people and the faults in a cluster.
#[derive(Debug, Default)]
pub struct Circumstances {
    /// The faults that may be named, oldest first.
    pub faults: Vec<Fault>,
    /// The trace records during which the cluster was prepared. Commands in this time are not the student's.
    pub preparations: Vec<RangeInclusive<RecordId>>,
    /// The records whose writes must not be shown.
    pub hidden: Vec<RangeInclusive<RecordId>>,
}

/// A fault that was injected.
#[derive(Debug)]
pub struct Fault {
    /// Its kind, such as `powerOff`.
    pub verb: String,
    pub target: String,
    pub at: Duration,
    pub healed: Option<Duration>,
    pub is_students: bool,
}

/// What a user asks.
#[derive(Debug, Clone, Copy)]
pub struct Question<'a> {
    /// `KIND/NAME`, as kubectl takes it.
    pub object: &'a str,
    /// Without a namespace, the object is the one in `default`, or else the only one with its name.
    pub namespace: Option<&'a str>,
    /// Lists the writes to the object, instead of explaining it.
    pub history: bool,
}

/// The work on one question.
struct Inquiry<'a> {
    cluster: &'a Cluster,
    components: Vec<ComponentInfo>,
    objects: Objects,
    changes: changes::Changes,
    circumstances: &'a Circumstances,
    /// What was examined already. References between objects can form a circle.
    visited: Mutex<BTreeSet<String>>,
    /// Settings that work, but that may not do what their author meant.
    remarks: Mutex<Vec<Link>>,
}

/// Answers a question about the cluster as it is now.
pub fn why<'a>(
    cluster: &'a Cluster,
    log: &'a ChangeLog,
    circumstances: &'a Circumstances,
    question: Question<'a>,
) -> BoxFuture<'a, Result<Explanation, NotFound>> {
    Box::pin(async move { Inquiry::new(cluster, log, circumstances).answer(question).await })
}

/// Returns the symptom of each stuck object that no other object manages, with the question about it as its command.
pub fn stuck_objects<'a>(
    cluster: &'a Cluster,
    log: &'a ChangeLog,
    namespace: Option<&'a str>,
) -> BoxFuture<'a, Vec<Link>> {
    Box::pin(async move { Inquiry::new(cluster, log, &Circumstances::default()).survey(namespace).await })
}

impl<'a> Inquiry<'a> {
    fn new(cluster: &'a Cluster, log: &ChangeLog, circumstances: &'a Circumstances) -> Inquiry<'a> {
        Inquiry {
            cluster,
            components: cluster.components(),
            objects: Objects::read(cluster),
            changes: log.read(),
            circumstances,
            visited: Mutex::default(),
            remarks: Mutex::default(),
        }
    }

    async fn survey(&self, namespace: Option<&str>) -> Vec<Link> {
        // Without a control plane, no object is up to date.
        if let Some(outage) = self.control_plane() {
            return outage;
        }
        let mut found = Vec::new();
        for kind in self.objects.kinds.iter().filter(|kind| kind.name != "Event") {
            for object in self.objects.list(&kind.name, namespace.unwrap_or_default()) {
                let id = &object.id;
                // These wait as they are meant to.
                let is_waiting = ["CronJob", "PodDisruptionBudget"].contains(&&*id.kind);
                if self.objects.workload_of(object).id != *id
                    || is_waiting && self.objects.owned("Job", object).is_empty()
                {
                    continue;
                }
                self.visited.lock().clear();
                let links = self.object(object).await.unwrap_or_default();
                let Some(symptom) = links.iter().find(|link| !link.is_neutral).or(links.first()) else {
                    continue;
                };
                let command = format!("labkit why {}{}", id.reference(), id.namespace_flag());
                found.push(Link::new(id.reference(), symptom.text.clone(), command));
            }
        }
        found
    }

    async fn answer(&self, question: Question<'_>) -> Result<Explanation, NotFound> {
        let id = match self.look_up(question) {
            Ok(id) => id,
            // While etcd is down, nobody can tell which names exist.
            Err(NotFound::Name { .. }) if self.objects.is_empty() && self.store_is_down() => {
                let links = self.control_plane().unwrap_or_default();
                return Ok(Explanation::new(question.object.to_owned(), State::Stuck, links));
            }
            Err(error) => return Err(error),
        };
        let (name, object) = (id.reference(), self.objects.get(&id));
        if question.history {
            let (history, note) = self.writes_to(&id);
            return Ok(Explanation { history, ..Explanation::new(name, State::Unexamined, note) });
        }
        let stuck = match object {
            Some(object) => self.object(object).await,
            None => self.lost(&id),
        };
        let outage = self.control_plane();
        let (state, mut links) = match (stuck, object) {
            (Some(chain), _) => (State::Stuck, chain),
            (None, None) => (State::Deleted, self.deletion(&id)),
            (None, Some(_)) if outage.is_some() => {
                let text = text!("The {id} was fine when etcd last stored it, but that may be out of date.");
                (State::Stuck, vec![id.link(text)])
            }
            (None, Some(_)) if !self.remarks.lock().is_empty() => {
                let fine =
                    id.link(text!("The {id} works as it is set up. Check whether this is what you meant:"));
                (State::Healthy, answer::chain(fine, self.remarks.lock().clone()))
            }
            (None, Some(object)) => {
                let fine = id.link(text!("labkit finds nothing wrong with the {id}."));
                (State::Healthy, answer::chain(fine, self.latest_event(object)))
            }
        };
        if let Some(outage) = outage {
            // It may be what labkit did not know.
            while links.len() > 1 && links.pop_if(|link| link.is_open).is_some() {}
            links.extend(outage);
        }
        let cause = links.last().filter(|_| state == State::Stuck).cloned();
        let past = cause.as_ref().map(|cause| self.behind(cause)).unwrap_or_default();
        links.extend(past);
        let cause = cause.filter(|cause| !cause.is_open).map(|cause| cause.subject);
        Ok(Explanation { cause, ..Explanation::new(name, state, links) })
    }

    /// Returns true only for the first call with this name.
    fn visit(&self, name: String) -> bool {
        self.visited.lock().insert(name)
    }

    fn now(&self) -> Duration {
        self.cluster.world().clock().elapsed()
    }
}
