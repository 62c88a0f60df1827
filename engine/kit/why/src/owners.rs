//! Why an owner's controller created, changed or deleted one of its objects.
//!
//! A controller acts on the state that it sees, not on one event. So the cause is the latest earlier write to one of the
//! fields that it reads for this decision. No other write is ever blamed: the creation of an owner explains no deletion.

use std::time::Duration;

use labkit_cluster::controllers::exclusion;
use labkit_objects::kinds::{DaemonSet, Job, Node};
use labkit_objects::{Id, Object, OrEmpty, node_affinity};
use labkit_text::{Text, text};

use crate::Inquiry;
use crate::answer::quote;
use crate::changes::Change;
use crate::triggers::{PROMPT, Trigger};

/// A controller that acts after a longer silence has waited for something else.
const SILENCE_MAX: Duration = Duration::from_secs(20);

/// A write by a controller to an object that has an owner.
struct OwnedWrite<'a> {
    change: &'a Change,
    id: &'a Id,
    owner: Id,
    owner_uid: &'a str,
    /// The owner as it is now, if it is a DaemonSet.
    daemon_set: Option<&'a DaemonSet>,
}

impl Inquiry<'_> {
    /// Finds what made the controller of an owner write to one of its objects.
    pub(crate) fn reconciliation(&self, change: &Change, id: &Id) -> Option<Trigger<'_>> {
        let reference = change.object().metadata.controller()?;
        let owner = self.owner_id(id, reference);
        let daemon_set = self.objects.get_typed(&owner);
        let write = OwnedWrite { change, id, owner, owner_uid: &reference.uid, daemon_set };
        if let Some(reason) = self.owners_own_reason(&write) {
            return Some(Trigger::Other(reason, Vec::new()));
        }
        let found = self.changes.before(change).find_map(|earlier| Some((write.reason(earlier)?, earlier)));
        let Some((reason, cause)) = found else {
            let is_due = write.owner.kind == "CronJob" && change.is_creation();
            return is_due.then(|| Trigger::Other(text!("The CronJob's schedule was due."), Vec::new()));
        };
        let is_related = |earlier: &&Change| earlier.key == write.owner.key || write.is_sibling(earlier);
        let last = self.changes.before(change).take_while(|earlier| earlier.at > cause.at).find(is_related);
        // A Job waits longer after each failure.
        if change.at.saturating_sub(last.unwrap_or(cause).at) <= SILENCE_MAX || cause.ends_in("Failed") {
            return Some(Trigger::Write(reason, cause));
        }
        let seconds = change.at.saturating_sub(cause.at).as_secs();
        let late = text!("labkit does not know why that took {seconds} s.");
        let reason = if reason.en.is_empty() { late } else { Text::joined([&reason, &late], " ") };
        Some(Trigger::Write(reason, cause))
    }

    /// Returns a reason for a deletion that is in the owner's rules, and not in a write.
    fn owners_own_reason(&self, OwnedWrite { change, id, owner, .. }: &OwnedWrite<'_>) -> Option<Text> {
        if !change.is_deletion() {
            return None;
        }
        match (owner.kind.as_str(), id.kind.as_str()) {
            ("CronJob", _) if change.object().typed().is_some_and(Job::has_ended) => {
                Some(text!("The CronJob keeps only its latest Jobs."))
            }
            ("CronJob", _) => Some(text!("The next Job was due, and the concurrencyPolicy is Replace.")),
            ("Deployment", _) | (_, "ControllerRevision") => Some(text!(
                "The {owner} keeps only as many old revisions as its revisionHistoryLimit allows."
            )),
            ("Job", _) => {
                let ends = ["FailureTarget", "Failed", "SuccessCriteriaMet"];
                let writes = self.changes.around(change, PROMPT).filter(|write| write.key == owner.key);
                let mut conditions = writes.flat_map(|write| &write.object().conditions);
                let end = conditions
                    .find(|condition| condition.is_true() && ends.contains(&condition.name.as_str()))?;
                Some(text!("The {owner} had ended: \"{message}\"", message = quote(&end.message)))
            }
            _ => None,
        }
    }
}

impl OwnedWrite<'_> {
    /// Says how an earlier write leads to this one, if it does. The text is empty if that is obvious.
    fn reason(&self, earlier: &Change) -> Option<Text> {
        if earlier.key == self.owner.key {
            self.after_owner(earlier)
        } else if self.id.kind == "Pod" && earlier.key.starts_with("/registry/minions/") {
            self.after_node(earlier)
        } else if self.is_adoption() {
            let is_cause = earlier.key == self.change.key
                && (earlier.is_creation()
                    || earlier.sets("metadata.labels")
                    || earlier.sets("metadata.ownerReferences"));
            is_cause.then(Text::default)
        } else if self.is_sibling(earlier) {
            self.after_sibling(earlier)
        } else {
            None
        }
    }

    /// Says how an earlier write to the owner leads to this write, if it does.
    fn after_owner(&self, earlier: &Change) -> Option<Text> {
        let change = self.change;
        let kind = self.owner.kind.as_str();
        let is_prompt = change.at.saturating_sub(earlier.at) <= PROMPT;
        if earlier.is_creation() {
            let is_first = change.is_creation() || (self.is_adoption() && is_prompt);
            return (is_first && kind != "CronJob").then(Text::default);
        }
        let fields: &[&str] = match kind {
            "ReplicaSet" | "ReplicationController" => &["spec.replicas"],
            "Deployment" if change.is_creation() => &["spec.template", "spec.paused"],
            "Deployment" => &["spec.template", "spec.paused", "spec.replicas", "spec.strategy"],
            "StatefulSet" => &["spec.template", "spec.updateStrategy", "spec.replicas", "spec.ordinals"],
            "DaemonSet" => &["spec.template", "spec.updateStrategy"],
            "Job" => &["spec.suspend", "spec.parallelism", "spec.completions"],
            "CronJob" if is_prompt => &["spec.suspend", "spec.schedule", "spec.startingDeadlineSeconds"],
            _ if is_prompt && kind != "CronJob" => &["spec"],
            _ => &[],
        };
        let reason =
            || if kind == "CronJob" { text!("The CronJob's schedule was due.") } else { Text::default() };
        fields.iter().any(|field| earlier.sets(field)).then(reason)
    }

    /// Says how an earlier write to a node leads to this write, if it does. A DaemonSet reads the labels and the
    /// taints of the pod's node.
    fn after_node(&self, node: &Change) -> Option<Text> {
        let owner = &self.owner;
        if owner.kind != "DaemonSet" || node_of(self.change) != Some(&node.object().id.name) {
            return None;
        }
        let set = self.daemon_set?;
        let suits = |stored: &Object| {
            stored.typed::<Node>().is_some_and(|node| exclusion(&set.resource, &node.resource).is_none())
        };
        let suited = node.earlier_object().is_some_and(suits);
        let suits = node.after.is_some() && suits(node.object());
        if self.change.is_creation() {
            return (suits && !suited).then(|| text!("The {owner} runs a pod on each node that suits it."));
        }
        (suited && !suits).then(|| text!("Its node no longer suited the {owner}."))
    }

    /// Says how an earlier write to another object of the same owner leads to this write, if it does.
    fn after_sibling(&self, earlier: &Change) -> Option<Text> {
        let change = self.change;
        let owner = &self.owner;
        // A pod of these two has a fixed place, and is replaced only in it.
        let has_place = matches!(owner.kind.as_str(), "StatefulSet" | "DaemonSet");
        let is_same_place = match owner.kind.as_str() {
            "StatefulSet" => earlier.key == change.key,
            "DaemonSet" => node_of(earlier) == node_of(change),
            kind => kind != "CronJob",
        };
        if !is_same_place {
            return None;
        }
        let is_by_controller = earlier.author == change.author;
        let has_ended = |phase| earlier.ends_in(phase) && !earlier.object().is_terminating();
        if change.is_creation() {
            let is_deleted = earlier.is_deletion() && (has_place || !is_by_controller);
            let is_relabeled = self.id.kind == "Pod" && !is_by_controller && earlier.sets("metadata.labels");
            if is_deleted || is_relabeled || (has_ended("Failed") && !has_place) {
                return Some(text!("The {owner} needed a replacement."));
            }
            let is_completion = has_ended("Succeeded") && owner.kind == "Job";
            return is_completion.then(|| text!("The {owner} needed more completions."));
        }
        if !change.is_deletion() {
            let is_scaled_by_other =
                earlier.key == change.key && !is_by_controller && earlier.sets("spec.replicas");
            return is_scaled_by_other.then(|| text!("The {owner} decides this number."));
        }
        if has_place && (has_ended("Failed") || has_ended("Succeeded")) {
            return Some(text!("The {owner} replaces a pod that has ended."));
        }
        // Only the controller's own write adopts a pod.
        let is_adopted = is_by_controller && earlier.sets("metadata.ownerReferences");
        is_adopted.then(|| text!("The {owner} had adopted a pod, and so had too many."))
    }

    fn is_adoption(&self) -> bool {
        self.change.sets("metadata.ownerReferences")
    }

    fn is_sibling(&self, other: &Change) -> bool {
        self.change.key.strip_suffix(&self.id.name).is_some_and(|folder| other.key.starts_with(folder))
            && other.object().is_controlled_by(self.owner_uid)
    }
}

/// Returns the node of a DaemonSet's pod, which its affinity names from the start.
fn node_of(change: &Change) -> Option<&String> {
    let term = node_affinity(change.pod()?.spec()).first()?;
    term.match_fields.or_empty().first()?.values.or_empty().first()
}
