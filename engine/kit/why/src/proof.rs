//! Tests a suspect: takes a change or an outage back in a copy of the cluster, and looks whether the symptom goes. The copy
//! runs in another world, so the cluster itself notices nothing.

use std::time::Duration;

use futures::FutureExt;
use http::Method;
use labkit_api::ObjectMeta;
use labkit_cluster::Cluster;
use labkit_cluster::health::STEADY_PERIOD;
use labkit_objects::kinds::Pod;
use labkit_objects::{Id, Object};
use labkit_text::{Text, text};
use serde_json::Value;

use crate::answer::{Link, Proof, Suspect, is_failure};
use crate::changes::{Author, Change, ChangeLog};
use crate::{Circumstances, Inquiry};

/// Larger clusters take too long to copy.
const NODES_MAX: usize = 8;
const PODS_MAX: usize = 60;
/// The time between two looks at the copy.
const INTERVAL: Duration = Duration::from_secs(12);
/// How long the copy has to show the symptom, and then to lose it.
const OBSERVATIONS_BEFORE: u32 = 5;
const OBSERVATIONS_AFTER: u32 = 8;
/// How old a change can be that is suspected only because it is the latest.
const RECENT: Duration = Duration::from_mins(15);

/// The kinds whose mere existence can break something else.
const RESTRICTING_KINDS: [&str; 7] = [
    "LimitRange",
    "MutatingWebhookConfiguration",
    "NetworkPolicy",
    "PodDisruptionBudget",
    "ResourceQuota",
    "ValidatingAdmissionPolicyBinding",
    "ValidatingWebhookConfiguration",
];

/// What a look at an object finds.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Observation {
    Healthy,
    /// It works at this moment, after a lapse within the period.
    Recovering,
    /// With the subject at the end of the chain.
    Stuck(String),
    /// A timer is running, or the object is idle.
    Undecided,
}

impl Suspect {
    /// Returns the suspect of a write by a user or a program.
    pub fn of(change: &Change, id: &Id) -> Option<Suspect> {
        let is_deliberate =
            matches!(change.author, Author::User { .. } | Author::Program(_) | Author::OnNode(_));
        // Deleting a new workload would end its symptom, but prove nothing. A pod that an owner has replaced is not missed.
        let is_reversible = if change.is_creation() {
            RESTRICTING_KINDS.contains(&id.kind.as_str())
        } else {
            change.object().metadata.owner_references.is_empty() || change.is_update()
        };
        (is_deliberate && is_reversible).then(|| Suspect::Write {
            id: id.clone(),
            at: change.at,
            before: change.before.clone(),
        })
    }

    /// Describes the cluster without the action.
    fn undone(&self) -> Text {
        match self {
            Suspect::Write { id, before: None, .. } => text!("without the {id}"),
            Suspect::Write { id, at, .. } => {
                let time = format!("{}:{:02}", at.as_secs() / 60, at.as_secs() % 60);
                text!("with the {id} as it was before {time}")
            }
            Suspect::Outage { target } => text!("with {target} running again"),
        }
    }
}

impl Inquiry<'_> {
    /// Tests the action that a chain ends at. If labkit knows no cause, it tries the latest change nearby.
    pub(crate) async fn prove(
        &self,
        object: &Object,
        links: &[Link],
        symptom: &Link,
    ) -> Option<(Proof, Link)> {
        // A copy has other pods, and a Job that has failed stays so.
        let subject = self.objects.workload_of(object);
        let has_ended = subject.typed().is_some_and(Pod::has_ended);
        let is_final = subject.is("Failed") || has_ended || subject.is_terminating();
        let is_large = self.cluster.node_names().len() > NODES_MAX || self.objects.count("Pod") > PODS_MAX;
        if is_final || is_large {
            return None;
        }
        let named = links.iter().rev().find_map(|link| link.suspect.clone());
        let is_guess = named.is_none();
        let suspect = named.or_else(|| if symptom.is_open { self.latest_change(subject) } else { None })?;
        if matches!(&suspect, Suspect::Write { id, before: None, .. } if *id == subject.id) {
            return None;
        }
        let proof = self.try_without(&suspect, &subject.id, &symptom.subject).await?;
        let id = &subject.id;
        let undone = suspect.undone();
        let text = match proof {
            Proof::Confirmed if !self.gaps().is_empty() => {
                text!("labkit has tested this in a copy of the cluster: {undone}, the {id} no longer fails.")
            }
            Proof::Confirmed => {
                text!("labkit has tested this in a copy of the cluster: {undone}, the {id} works.")
            }
            Proof::Insufficient if is_guess => return None,
            Proof::Insufficient => text!(
                "labkit has tested this in a copy of the cluster: {undone}, the {id} still does not work after {seconds} s.",
                seconds = (INTERVAL * OBSERVATIONS_AFTER).as_secs()
            ),
        };
        let subject = match &suspect {
            Suspect::Write { id, .. } => id.reference(),
            Suspect::Outage { target } => target.clone(),
        };
        Some((proof, Link::new(subject, text, "")))
    }

    /// Returns the latest deliberate change near an object, as a guess.
    fn latest_change(&self, object: &Object) -> Option<Suspect> {
        let recent = self.changes.all().take_while(|change| self.now().saturating_sub(change.at) < RECENT);
        recent.filter(|change| !self.is_hidden(change)).find_map(|change| {
            let id = self.objects.id_of(&change.key)?;
            let is_near = id.namespace.is_empty() || id.namespace == object.id.namespace;
            let has_intent = !change.is_update() || !change.settings().is_empty();
            if is_near && has_intent { Suspect::of(change, &id) } else { None }
        })
    }

    /// Reproduces the symptom in a copy of the cluster, takes the action back, and watches the object. Returns `None`
    /// if the copy does not show the symptom, or if the action cannot be taken back.
    async fn try_without(&self, suspect: &Suspect, id: &Id, cause: &str) -> Option<Proof> {
        let image = self.cluster.image()?;
        let suspect = suspect.clone();
        let id = id.clone();
        let symptom = Observation::Stuck(cause.to_owned());
        let world = self.cluster.world();
        let experiment = move |world| {
            async move {
                let copy = Cluster::boot_copy(&world, &image).await;
                let log = ChangeLog::follow(&copy);
                if !reproduces(&copy, &log, &id, &symptom).await {
                    return None;
                }
                undo(&copy, &log, &suspect).await?;
                recovery(&copy, &log, &id).await
            }
            .boxed()
        };
        // With the same seed, the copy would generate the names and uids that its objects already have.
        world.aside(world.seed().derive("why").0, experiment).await?
    }
}

/// Whether two looks in a row find the symptom.
async fn reproduces(copy: &Cluster, log: &ChangeLog, id: &Id, symptom: &Observation) -> bool {
    let mut was_found = false;
    for _ in 0..OBSERVATIONS_BEFORE {
        tokio::time::sleep(INTERVAL).await;
        let is_found = observe(copy, log, id).await.as_ref() == Some(symptom);
        if is_found && was_found {
            return true;
        }
        was_found = is_found;
    }
    false
}

/// Waits for the object to work again. The object has to work at each look for a whole period. Returns `None` if it
/// neither does that nor fails.
async fn recovery(copy: &Cluster, log: &ChangeLog, id: &Id) -> Option<Proof> {
    let mut working_time: Option<Duration> = None;
    let observations_per_period = STEADY_PERIOD.div_duration_f32(INTERVAL) as u32;
    // A second period lets an object start over after a lapse.
    let observations_max = OBSERVATIONS_AFTER + 2 * observations_per_period;
    for number in 1..=observations_max {
        tokio::time::sleep(INTERVAL).await;
        let observation = observe(copy, log, id).await?;
        working_time = match observation {
            Observation::Healthy | Observation::Recovering => {
                Some(working_time.map_or(Duration::ZERO, |time| time + INTERVAL))
            }
            Observation::Stuck(_) if number >= OBSERVATIONS_AFTER => return Some(Proof::Insufficient),
            Observation::Stuck(_) | Observation::Undecided => None,
        };
        if observation == Observation::Healthy && working_time.is_some_and(|time| time >= STEADY_PERIOD) {
            return Some(Proof::Confirmed);
        }
    }
    None
}

/// Examines an object in the copy. Returns `None` if it does not exist.
async fn observe(copy: &Cluster, log: &ChangeLog, id: &Id) -> Option<Observation> {
    let circumstances = Circumstances::default();
    let inquiry = Inquiry::new(copy, log, &circumstances);
    let links = inquiry.symptoms(inquiry.objects.get(id)?).await;
    Some(match links.last() {
        Some(last) if is_failure(&links) => Observation::Stuck(last.subject.clone()),
        Some(_) => Observation::Undecided,
        None if inquiry.notes.lock().has_lapse => Observation::Recovering,
        None => Observation::Healthy,
    })
}

/// Takes an action back in the copy. Returns `None` if that fails; the answer then has no proof, so the error is not
/// needed.
async fn undo(copy: &Cluster, log: &ChangeLog, suspect: &Suspect) -> Option<()> {
    let (id, before) = match suspect {
        Suspect::Outage { target } => return copy.start(target).await.ok().map(drop),
        Suspect::Write { id, before, .. } => (id, before),
    };
    let circumstances = Circumstances::default();
    let inquiry = Inquiry::new(copy, log, &circumstances);
    let current = inquiry.objects.get(id);
    let earlier = before.clone().map(|bytes| Object::decode(&id.key, None, bytes, 0));
    let collection = inquiry.objects.collection_path(id, &earlier.as_ref().or(current)?.api_version)?;
    let path = format!("{collection}/{}", id.name);
    let (method, path, body) = match (earlier, current) {
        (None, _) => (Method::DELETE, path, None),
        (Some(earlier), Some(current)) => {
            (Method::PUT, path, Some(restored(&earlier, current.metadata.clone())?))
        }
        (Some(earlier), None) => {
            let metadata = ObjectMeta { name: id.name.clone(), ..ObjectMeta::default() };
            (Method::POST, collection, Some(restored(&earlier, metadata)?))
        }
    };
    let (code, _) = copy.client("labkit")?.raw(method, &path, body).await.ok()?;
    (code < 300).then_some(())
}

/// Returns an earlier version of an object as the body of a request. The server owns the rest of the metadata.
fn restored(earlier: &Object, metadata: ObjectMeta) -> Option<Value> {
    let mut object = earlier.untyped()?;
    let ObjectMeta { labels, annotations, .. } = object.metadata;
    object.metadata = ObjectMeta { labels, annotations, ..metadata };
    serde_json::to_value(object).ok()
}
