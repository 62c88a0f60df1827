//! A student does the same work in another way, which the task's text allows. That must cost no points.

use labkit_api::json::Json;
use labkit_checks::Check;
use labkit_reports::report::Verdict;
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::dry_run::writes;
use super::instructions::Instructions;
use crate::actions::{
    in_place_of, is_generator, manifests, mentions, runs_kubectl, step, with_manifests, writes_to_api,
};
use crate::demands::ORDER_WORDS;
use crate::effect::is_same;
use crate::subject::inventory::{Changes, creation, kind, listed};
use crate::subject::{Outcome, Subject};

/// A description and the steps of a variation, if it applies to the task.
type Variation = Option<(Text, Vec<Step>)>;

/// The prefix that turns a name or a label into another one.
const PREFIX: &str = "my-";

/// The fields that hold labels.
const LABEL_FIELDS: [&str; 3] = ["labels", "matchLabels", "selector"];

pub(super) fn probe(subject: &Subject<'_>) {
    if !subject.steps.iter().any(writes_to_api) {
        return;
    }
    let instructions = Instructions::of(subject);
    // The later variations edit manifests, so they build on this one if it works.
    let declarative = manifests_for_commands(subject);
    let steps = match &declarative {
        Some((_, steps)) if attempt(subject, "yaml", declarative.clone()) => steps,
        _ => &subject.steps,
    };
    attempt(subject, "labels", other_labels(subject, &instructions, steps));
    attempt(subject, "names", other_names(subject, &instructions, steps));
    attempt(subject, "replicas", more_replicas(subject, &instructions, steps));
    attempt(subject, "restart", restart(subject));
    attempt(subject, "client", other_client(subject, &instructions));
    if let Some(steps) = reversed(subject, &instructions)
        && let Some(outcome) = subject.attempt(steps)
        // Otherwise the writes depend on each other.
        && Changes::between(&subject.solved.inventory, &outcome.inventory).is_empty()
        && Changes::between(&outcome.inventory, &subject.solved.inventory).is_empty()
    {
        judge(subject, "order", &text!("making the same changes in reverse order"), &outcome);
    }
}

/// Returns whether a variation applies and keeps all points.
fn attempt(subject: &Subject<'_>, probe: &str, variation: Variation) -> bool {
    let Some((action, steps)) = variation else { return false };
    subject.attempt(steps).is_some_and(|outcome| judge(subject, probe, &action, &outcome))
}

fn judge(subject: &Subject<'_>, probe: &str, action: &Text, outcome: &Outcome) -> bool {
    // A student would have noticed a step that failed.
    if outcome.errors > subject.solved.errors {
        return false;
    }
    let keeps_points = outcome.points() >= subject.solved.points();
    // Questions are left out: this student might have given other answers.
    let checks = subject.task.checks.iter().zip(&subject.solved.checks).zip(&outcome.checks);
    let lost = checks.filter(|((check, solved), own)| {
        !keeps_points && check.answer.is_none() && solved.verdict.is_good() && own.verdict == Verdict::Failed
    });
    subject.report(probe, lost.map(|(_, own)| own), |checks| text!("{action} fails {checks}"));
    keeps_points
}

/// Replaces commands such as `kubectl create deployment` by the objects that they create.
fn manifests_for_commands(subject: &Subject<'_>) -> Variation {
    let writes = subject.steps_where(writes_to_api);
    // If a later step changes the object, its final state is not what the command creates.
    let is_written_once =
        |object: &Value| writes.iter().filter(|write| mentions(write, object.name())).count() == 1;
    let replacement = |command: &Step| {
        let words = command.kubectl.as_ref().filter(|_| is_generator(command))?.words_from_command();
        let mut named =
            subject.changes.created.iter().filter(|object| words.iter().any(|word| word == object.name()));
        let object = named.next().filter(|object| is_written_once(object))?;
        named.next().is_none().then(|| in_place_of(command, creation(object)))
    };
    let steps: Vec<Step> =
        subject.steps.iter().map(|step| replacement(step).unwrap_or_else(|| step.clone())).collect();
    (steps != subject.steps).then(|| (text!("applying a manifest instead of running a command"), steps))
}

/// The manifests of the objects that the steps create.
fn new_objects(subject: &Subject<'_>, steps: &[Step]) -> Vec<Value> {
    steps.iter().flat_map(manifests).filter(|object| subject.changes.creates(object)).collect()
}

/// Whether a command that is left among the steps refers to a name, and so depends on the object as it is.
fn is_in_command(steps: &[Step], name: &str) -> bool {
    steps.iter().any(|step| is_generator(step) && mentions(step, name))
}

/// Adds the prefix to the texts for which `applies` holds. It gets the name of the mapping, the key and the text.
fn add_prefix(value: &mut Value, parent: &str, applies: &dyn Fn(&str, &str, &str) -> bool) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| add_prefix(item, parent, applies)),
        Value::Object(fields) => {
            for (key, field) in fields.iter_mut() {
                if let Value::String(text) = field
                    && applies(parent, key, text)
                {
                    text.insert_str(0, PREFIX);
                }
                add_prefix(field, key, applies);
            }
        }
        _ => {}
    }
}

fn other_labels(subject: &Subject<'_>, instructions: &Instructions, steps: &[Step]) -> Variation {
    let mut free: Vec<String> = Vec::new();
    for object in new_objects(subject, steps) {
        let labels = [&object["metadata"]["labels"], &object["spec"]["template"]["metadata"]["labels"]];
        for (key, value) in labels.into_iter().filter_map(Value::as_object).flatten() {
            let value = value.as_str()?;
            let label = format!("{key}={value}");
            let is_given = instructions.give_label(key, value)
                || (value != object.name() && instructions.give_name(value));
            if !is_given && !is_in_command(steps, value) && !free.contains(&label) {
                free.push(label);
            }
        }
    }
    let is_free = |parent: &str, key: &str, value: &str| {
        LABEL_FIELDS.contains(&parent) && free.contains(&format!("{key}={value}"))
    };
    let steps = with_manifests(steps, |object| add_prefix(object, "", &is_free))?;
    let labels = free.join(", ");
    Some((text!("using other labels than {labels}, which the text does not give,"), steps))
}

fn other_names(subject: &Subject<'_>, instructions: &Instructions, steps: &[Step]) -> Variation {
    let mut free = new_objects(subject, steps);
    free.retain(|object| !instructions.give_name(object.name()) && !is_in_command(steps, object.name()));
    // References have keys such as `name` and `secretName`.
    let is_free = |parent: &str, key: &str, value: &str| {
        !LABEL_FIELDS.contains(&parent)
            && (key == "name" || key.ends_with("Name"))
            && free.iter().any(|object| object.name() == value)
    };
    let steps = with_manifests(steps, |object| add_prefix(object, "", &is_free))?;
    let objects = listed(&free);
    Some((text!("renaming {objects}, which the text does not name,"), steps))
}

fn more_replicas(subject: &Subject<'_>, instructions: &Instructions, steps: &[Step]) -> Variation {
    if instructions.mention(&["replica", "replicas", "scale", "many", "레플리카", "개수"]) {
        return None;
    }
    let steps = with_manifests(steps, |object| {
        let replicas = object["spec"]["replicas"].as_u64().unwrap_or(1);
        if kind(object) == "Deployment"
            && subject.changes.creates(object)
            && !instructions.give_number(replicas)
        {
            object["spec"]["replicas"] = json!(replicas + 1);
        }
    })?;
    Some((text!("running one more replica, although the text gives no number,"), steps))
}

/// Restarts a Deployment that gets new pods anyway, after the last write.
fn restart(subject: &Subject<'_>) -> Variation {
    let is_new = |object: &Value| !subject.skipped.inventory.iter().any(|earlier| is_same(earlier, object));
    let has_new_replica_set = |deployment: &Value| {
        let mut objects = subject.solved.inventory.iter();
        objects.any(|object| {
            object["metadata"]["ownerReferences"][0]["uid"] == deployment["metadata"]["uid"] && is_new(object)
        })
    };
    let deployment =
        subject.changes.all().find(|object| kind(object) == "Deployment" && has_new_replica_set(object))?;
    let target = format!("deployment {} --namespace={}", deployment.name(), deployment.namespace());
    let wait = step(json!({"kubectl": format!("rollout status {target} --timeout=3m")}));
    let (before, after) = subject.steps.split_at(subject.steps.iter().rposition(writes_to_api)? + 1);
    let restart = [wait.clone(), step(json!({"kubectl": format!("rollout restart {target}")})), wait];
    let object = listed([deployment]);
    Some((text!("a rolling restart of {object}"), [before, &restart[..], after].concat()))
}

/// Sends the writes with another field manager and, unless the task asks for a client, with another user agent.
fn other_client(subject: &Subject<'_>, instructions: &Instructions) -> Variation {
    let sees_clients = subject.task.checks.iter().any(Check::sees_clients);
    if !sees_clients || instructions.mention(&["managedfields", "conflicts"]) {
        return None;
    }
    let names_client = subject
        .task
        .checks
        .iter()
        .any(|check| ["kubectl", "curl"].iter().any(|client| check.title.en.contains(*client)));
    let replacement = |write: &Step| -> Option<Vec<Step>> {
        if is_generator(write) || runs_kubectl(write, &["annotate", "label", "patch", "set"]) {
            let kubectl = Some(write.kubectl.as_ref()?.with_flag("--field-manager=mine")?);
            return Some(vec![Step { kubectl, ..write.clone() }]);
        }
        let mut requests = writes(write);
        // The requests of `apply`, of `delete` and for custom kinds are not known exactly.
        if requests.len() < manifests(write).len().max(1)
            || write.apply.is_some()
            || write.delete.is_some()
            || requests.iter().any(|request| request.path.contains("fieldManager="))
        {
            return None;
        }
        for request in &mut requests {
            request.path +=
                if request.path.contains('?') { "&fieldManager=mine" } else { "?fieldManager=mine" };
            if request.user_agent.is_none() && !names_client {
                request.user_agent = Some("python-requests/2.32.3".to_owned());
            }
        }
        Some(
            requests
                .into_iter()
                .map(|request| in_place_of(write, Step { request: Some(request), ..Step::default() }))
                .collect(),
        )
    };
    let steps: Vec<Step> = subject
        .steps
        .iter()
        .flat_map(|step| replacement(step).unwrap_or_else(|| vec![step.clone()]))
        .collect();
    (steps != subject.steps).then(|| (text!("using another client or field manager"), steps))
}

/// Reverses each sequence of writes, if each has its own object and the text prescribes no order.
fn reversed(subject: &Subject<'_>, instructions: &Instructions) -> Option<Vec<Step>> {
    if instructions.mention(&ORDER_WORDS)
        || subject.changes.all().count() < subject.steps_where(writes_to_api).len()
    {
        return None;
    }
    let mut steps = subject.steps.clone();
    steps.split_mut(|step| !writes_to_api(step)).for_each(|writes| writes.reverse());
    for (step, replaced) in steps.iter_mut().zip(&subject.steps) {
        step.at = replaced.at;
    }
    (steps != subject.steps).then_some(steps)
}
