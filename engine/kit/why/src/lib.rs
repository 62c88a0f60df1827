//! Answers `labkit why`: why an object is stuck, or why it was created, changed, restarted or deleted.
//!
//! - `answer`: [`Explanation`], a chain of [`Link`]s from the object to its cause.
//! - `lookup`: finds the object that a user names.
//! - `changes`: [`ChangeLog`], the writes to etcd with their authors. `fields`: what a write changed.
//! - `health`: observes whether pods work over a period. `notes`: doubts about an object that does not fail.
//! - `stuck`: walks down from an object that fails to what it waits for, one file for each area.
//! - `past`: walks back from a write to a person, a fault or a timer. `triggers`: what made a component write.
//!   `owners`: the same for the controllers of workloads. `outside`: faults, and commands on nodes.
//! - `proof`: takes an action back in a copy of the cluster. `time`: ages and timers.
//!
//! Invariants: this crate knows Kubernetes, and nothing about labs or drills. It sends the cluster no request, so it works
//! without an API server and changes no run. It states only what an object, a component or the machine confirms.
//! A rule explains a failure that was observed, and never establishes one. It never shows the value of a Secret.

mod answer;
mod changes;
mod fields;
mod health;
mod lookup;
mod notes;
mod outside;
mod owners;
mod past;
mod proof;
mod stuck;
mod time;
mod triggers;

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::ObjectKey;
use labkit_cluster::{Cluster, ComponentInfo};
use labkit_objects::{Id, Object, Objects};
use labkit_sim::RecordId;
use labkit_text::text;
use parking_lot::Mutex;

use answer::{Chain, Linked, chain, is_failure, is_intended, is_passing};
pub use answer::{Explanation, FieldChange, Link, PastWrite, Proof, State};
pub use changes::{ChangeLog, Deletion};
pub use lookup::NotFound;
use notes::Notes;

/// The most gaps that an answer lists.
const GAPS_MAX: usize = 3;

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

/// The state of answering one question: a snapshot of the cluster, and what has been examined so far.
struct Inquiry<'a> {
    cluster: &'a Cluster,
    components: Vec<ComponentInfo>,
    objects: Objects,
    changes: changes::Changes,
    circumstances: &'a Circumstances,
    /// What was examined already. References between objects can form a circle.
    visited: Mutex<BTreeSet<String>>,
    notes: Mutex<Notes>,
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

/// Returns the last links from an object to the reason why it is stuck. A sentence may refer to the one before it.
/// There are none for a state that a timer will end. It needs no log, and tries no proof.
pub fn cause<'a>(cluster: &'a Cluster, kind: &'a str, key: ObjectKey) -> BoxFuture<'a, Vec<Link>> {
    const LINKS_MAX: usize = 4;
    Box::pin(async move {
        let mut links = problem(cluster, kind, key).await;
        links.retain(|link| !link.is_open);
        let start = links.len().saturating_sub(LINKS_MAX);
        links.into_iter().skip(start).skip_while(|link| link.is_neutral).collect()
    })
}

/// Like [`cause`], but returns all links, also those that leave open which of two objects is wrong.
pub fn problem<'a>(cluster: &'a Cluster, kind: &'a str, key: ObjectKey) -> BoxFuture<'a, Vec<Link>> {
    Box::pin(async move {
        let circumstances = Circumstances::default();
        let inquiry = Inquiry::new(cluster, &ChangeLog::without_past(cluster), &circumstances);
        let is_known = inquiry.objects.kinds.iter().any(|known| known.name == kind);
        let id = is_known.then(|| inquiry.objects.id(kind, &key.namespace, &key.name));
        let Some(object) = id.and_then(|id| inquiry.objects.get(&id)) else { return Vec::new() };
        let links = inquiry.symptoms(object).await;
        if is_passing(&links) { Vec::new() } else { links }
    })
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
            notes: Mutex::default(),
        }
    }

    /// Lists the problems of the control plane, and one symptom for each stuck object.
    async fn survey(&self, namespace: Option<&str>) -> Vec<Link> {
        // Without a control plane, no object is up to date.
        if let Some(mut outage) = self.control_plane_outage() {
            // The list has no line for an action, so the cause names it.
            if let Some(cause) = outage.pop() {
                let action = self.causes_of(&cause).into_iter().next();
                outage.push(cause.and_maybe(action.map(|action| action.text)));
            }
            return outage;
        }
        let mut found = self.control_plane_problems();
        // A budget matters only when it refuses an eviction, and then its pod is listed.
        let mut seen = BTreeSet::from(["Event", "PodDisruptionBudget"]);
        for kind in &self.objects.kinds {
            // A kind that is served in two versions has two entries.
            if !seen.insert(&*kind.name) {
                continue;
            }
            for object in self.objects.list_of_kind(&kind.name, namespace.unwrap_or_default()) {
                let is_managed = self.objects.workload_of(object).id != object.id;
                if !is_managed {
                    found.extend(self.survey_entry(object).await);
                }
            }
        }
        found
    }

    /// Returns the line of a stuck object in a survey.
    async fn survey_entry(&self, object: &Object) -> Option<Link> {
        let id = &object.id;
        self.visited.lock().clear();
        let links = self.examine(object).await?;
        if !is_failure(&links) {
            return None;
        }
        let symptom = links.iter().find(|link| !link.is_neutral).or(links.first())?;
        let command = format!("labkit why {}{}", id.reference(), id.namespace_flag());
        // The reader may have wanted this symptom, as after scaling to zero.
        let intent = links.last().filter(|last| last.is_intended).map(|last| last.text.clone());
        Some(Link::new(id.reference(), symptom.text.clone(), command).and_maybe(intent))
    }

    async fn answer(&self, question: Question<'_>) -> Result<Explanation, NotFound> {
        let id = match self.look_up(question) {
            Ok(id) => id,
            // Without etcd's data, nobody can tell which names exist.
            Err(NotFound::Name { .. }) if self.store_is_down() || self.store_is_empty() => {
                let mut links = self.control_plane_outage().unwrap_or_default();
                if let Some(last) = links.last() {
                    links.extend(self.causes_of(last));
                }
                return Ok(Explanation::new(question.object.to_owned(), State::Stuck, links));
            }
            Err(error) => return Err(error),
        };
        if question.history {
            let (history, note) = self.writes_to(&id);
            return Ok(Explanation { history, ..Explanation::new(id.reference(), State::Unexamined, note) });
        }
        let Some(object) = self.objects.get(&id) else { return Ok(self.absence(&id)) };
        let links = self.symptoms(object).await;
        let mut explanation = match links.last().cloned() {
            Some(_) if is_passing(&links) => Explanation::new(id.reference(), State::Progressing, links),
            Some(last) if is_intended(&links) => self.explain_intended(object, links, &last),
            Some(last) => self.explain_stuck(object, links, &last).await,
            None => self.explain_healthy(object).await,
        };
        explanation.links.extend(self.gaps());
        Ok(explanation)
    }

    /// Returns the links from an object to its cause. There are none if it works.
    async fn symptoms(&self, object: &Object) -> Chain {
        let id = &object.id;
        let links = self.examine(object).await;
        let Some(outage) = self.control_plane_outage() else { return links.unwrap_or_default() };
        let outdated = text!("The {id} was fine when etcd last stored it, but that may be out of date.");
        let mut links = links.unwrap_or_else(|| vec![id.link(outdated)]);
        // The outage replaces the links that left the cause open.
        while links.len() > 1 && links.last().is_some_and(|link| link.is_open) {
            links.pop();
        }
        links.extend(outage);
        links
    }

    /// Adds the actions behind a failure to its links, and tests the suspected one in a copy of the cluster.
    async fn explain_stuck(&self, object: &Object, mut links: Chain, last: &Link) -> Explanation {
        links.extend(self.causes_of(last));
        let proof = self.prove(object, &links, last).await;
        let mut explanation = Explanation::new(object.id.reference(), State::Stuck, links);
        if !last.is_open {
            explanation.cause = Some(last.subject.clone());
        }
        if let Some((proof, link)) = proof {
            if proof == Proof::Confirmed {
                explanation.cause.get_or_insert_with(|| link.subject.clone());
            }
            explanation.proof = Some(proof);
            explanation.links.push(link);
        }
        explanation
    }

    /// Explains an object that only does what its settings ask for, such as a Deployment with 0 replicas.
    fn explain_intended(&self, object: &Object, mut links: Chain, last: &Link) -> Explanation {
        let id = &object.id;
        links.extend(self.causes_of(last));
        links.extend(self.control_plane_problems());
        let first =
            id.link(text!("The {id} does what its settings ask for, but that may not be what you meant."));
        Explanation::new(id.reference(), State::Healthy, chain(first, links))
    }

    /// Says what was checked for an object without a failure, with any doubts and remarks.
    async fn explain_healthy(&self, object: &Object) -> Explanation {
        let id = &object.id;
        let mut remarks = self.notes.lock().remarks.clone();
        remarks.dedup_by(|one, other| one.subject == other.subject);
        let problems = self.control_plane_problems();
        self.try_ports(object).await;
        let doubts = self.doubtful_verdict(object, !self.gaps().is_empty());
        let links = if !problems.is_empty() {
            let text = text!(
                "labkit finds nothing wrong with the {id} itself, but the control plane has a problem."
            );
            chain(doubts.unwrap_or_else(|| id.link(text)), problems)
        } else if remarks.is_empty() {
            chain(doubts.unwrap_or_else(|| self.describe_checks(object)), self.latest_event(object).await)
        } else {
            let text = text!("The {id} works as it is set up, but that may not be what you meant.");
            chain(doubts.unwrap_or_else(|| id.link(text)), remarks)
        };
        Explanation::new(id.reference(), State::Healthy, links)
    }

    /// Explains an object that etcd no longer has.
    fn absence(&self, id: &Id) -> Explanation {
        let Some(mut links) = self.lost_object(id) else {
            let mut links = self.deletion(id);
            links.extend(self.control_plane_outage().unwrap_or_default());
            return Explanation::new(id.reference(), State::Deleted, links);
        };
        let last = links.last().cloned();
        links.extend(last.iter().flat_map(|last| self.causes_of(last)));
        Explanation {
            cause: last.map(|last| last.subject),
            ..Explanation::new(id.reference(), State::Stuck, links)
        }
    }

    /// Returns the gaps of the objects that were examined, on which the answer may rest.
    fn gaps(&self) -> Chain {
        let visited = self.visited.lock();
        let mut links = Vec::new();
        let mut listed = Vec::new();
        for found in self.cluster.gaps() {
            let id = self.objects.id(found.kind, &found.object.namespace, &found.object.name);
            if visited.contains(&id.key) && !listed.contains(&found.gap) && listed.len() < GAPS_MAX {
                let text = text!("A limit of the simulation in the {id}: {gap}.", gap = found.gap.text());
                links.push(Link::new(id.reference(), text, ""));
                listed.push(found.gap);
            }
        }
        links
    }

    /// Marks something as examined. Returns `false` if it already was, so that the walk does not go in a circle.
    fn visit(&self, name: String) -> bool {
        self.visited.lock().insert(name)
    }
}
