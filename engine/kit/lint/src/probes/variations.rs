//! Probes that get the same objects as the solution in another way. That must cost no points.

use labkit_api::json::Json;
use labkit_objects::Object;
use labkit_reports::report::{CheckReport, Verdict};
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde_json::Value;

use crate::actions::{in_place_of, is_generator, kubectl_step, mentions, writes_to_api};
use crate::effect::{is_same, kind_of};
use crate::subject::inventory::{creation, listed};
use crate::subject::{Outcome, Subject};

/// Another way to do the work. Each function that builds one returns `None` if it does not apply to the task.
struct Variation {
    /// The subject of the finding, such as `a rolling restart of Deployment web`.
    action: Text,
    /// These replace the solution's steps.
    steps: Vec<Step>,
}

pub(super) fn probe(subject: &Subject<'_>) {
    for (probe, variation) in [("yaml", manifests_for_commands(subject)), ("restart", restart(subject))] {
        if let Some(Variation { action, steps }) = variation
            && let Some(outcome) = subject.attempt(steps)
        {
            subject.report(probe, lost_checks(subject, &outcome), |checks| text!("{action} fails {checks}"));
        }
    }
}

/// Returns the checks that pass with the solution, but fail with a variation.
fn lost_checks<'a>(subject: &Subject<'_>, outcome: &'a Outcome) -> Vec<&'a CheckReport> {
    // A student would have noticed a step that failed.
    if outcome.errors > subject.solved.errors || outcome.points() >= subject.solved.points() {
        return Vec::new();
    }
    // Questions are left out: this student might have given other answers.
    let checks = subject.task.checks.iter().zip(&subject.solved.checks).zip(&outcome.checks);
    let lost = checks.filter(|((check, solved), varied)| {
        check.answer.is_none() && solved.verdict.is_good() && varied.verdict == Verdict::Failed
    });
    lost.map(|(_, varied)| varied).collect()
}

/// Replaces commands such as `kubectl create deployment` by the objects that they create.
fn manifests_for_commands(subject: &Subject<'_>) -> Option<Variation> {
    let writes = subject.steps_where(writes_to_api);
    // If a later step changes the object, its final state is not what the command creates.
    let is_written_once =
        |object: &Value| writes.iter().filter(|write| mentions(write, object.name())).count() == 1;
    let replacement = |command: &Step| {
        if !is_generator(command) {
            return None;
        }
        let words = command.kubectl.as_ref()?.words_from_command();
        let mut named =
            subject.changes.created.iter().filter(|object| words.iter().any(|word| word == object.name()));
        let object = named.next().filter(|object| is_written_once(object))?;
        named.next().is_none().then(|| in_place_of(command, creation(object)))
    };
    let steps: Vec<Step> =
        subject.steps.iter().map(|step| replacement(step).unwrap_or_else(|| step.clone())).collect();
    (steps != subject.steps)
        .then(|| Variation { action: text!("applying a manifest instead of running a command"), steps })
}

/// Restarts a Deployment that gets new pods anyway, after the last write.
fn restart(subject: &Subject<'_>) -> Option<Variation> {
    let is_new = |object: &&Value| !subject.skipped.inventory.iter().any(|earlier| is_same(earlier, object));
    let new_objects = subject.solved.inventory.iter().filter(is_new);
    let new_sets: Vec<Object> =
        new_objects.filter(|object| kind_of(object) == "ReplicaSet").cloned().map(Object::of_json).collect();
    let has_new_pods = |object: &&Value| {
        let owner = Object::of_json(Value::clone(object));
        owner.id.kind == "Deployment" && new_sets.iter().any(|set| set.is_owned_by(&owner))
    };
    let deployment = subject.changes.all().find(has_new_pods)?;
    let target = format!("deployment {} --namespace={}", deployment.name(), deployment.namespace());
    let wait = kubectl_step(format!("rollout status {target} --timeout=3m"));
    let (before, after) = subject.steps.split_at(subject.steps.iter().rposition(writes_to_api)? + 1);
    let restart = [wait.clone(), kubectl_step(format!("rollout restart {target}")), wait];
    let object = listed([deployment]);
    let steps = [before, &restart[..], after].concat();
    Some(Variation { action: text!("a rolling restart of {object}"), steps })
}
