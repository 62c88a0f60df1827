//! Mutants that follow the solution, and then touch an object that the text says to leave alone.

use labkit_api::json::Json;
use labkit_api::patch::merge_patch;
use labkit_steps::Step;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use crate::actions::step;
use crate::demands::Demands;
use crate::effect::workloads::keeps_running;
use crate::effect::{Change, Effect, is_same, kubectl_name, merge_patch_between, title_of, written};

/// Maximum number of protected objects that are tried.
const OBJECTS_MAX: usize = 3;

pub(super) struct Trespass {
    pub object: Value,
    pub what: Text,
    pub steps: Vec<Step>,
}

pub(super) fn generate(effect: &Effect, demands: &Demands) -> Vec<Trespass> {
    let untouched = untouched_objects(effect);
    let mut trespasses = Vec::new();
    for object in protected(&untouched, effect, demands) {
        trespasses.push(deletion(object));
        trespasses.extend(new_pod_label(object, effect, demands));
    }
    if demands.protect_others() && !effect.has_release() {
        trespasses.extend(effect.changes.iter().filter_map(|change| same_change(change, &untouched)));
    }
    trespasses
}

/// The objects of the setup that the solution leaves as they are.
fn untouched_objects(effect: &Effect) -> Vec<Value> {
    let is_untouched =
        |object: &&Value| !effect.changes.iter().any(|change| is_same(change.object(), object));
    let is_of_lab = |object: &Value| {
        !matches!(object["kind"].text(), "Node" | "Namespace") && !object.namespace().starts_with("kube-")
    };
    effect.before.iter().filter(is_untouched).filter_map(written).filter(is_of_lab).collect()
}

fn protected<'a>(untouched: &'a [Value], effect: &Effect, demands: &Demands) -> Vec<&'a Value> {
    let mut objects = Vec::from_iter(untouched);
    objects.retain(|object| demands.protect(object, &effect.before));
    // One object stands for its kind.
    objects.sort_by_key(|object| (object["kind"].to_string(), !demands.mention(object.name())));
    objects.dedup_by_key(|object| object["kind"].clone());
    objects.truncate(OBJECTS_MAX);
    objects
}

fn deletion(object: &Value) -> Trespass {
    Trespass {
        object: object.clone(),
        what: text!("also deletes {object}", object = title_of(object)),
        steps: vec![step(json!({"kubectl": format!("delete {} --wait=false", kubectl_name(object))}))],
    }
}

/// Other checks often notice that a workload is gone, but not that it has changed.
fn new_pod_label(workload: &Value, effect: &Effect, demands: &Demands) -> Option<Trespass> {
    let has_template = keeps_running(workload) && workload["kind"] != "Pod";
    // "The budget `web`" is not the Deployment.
    let is_ambiguous =
        effect.before.iter().any(|other| other.name() == workload.name() && !is_same(other, workload));
    let is_forbidden = demands.forbid_edits_of(workload["kind"].text())
        || (!is_ambiguous && demands.forbid_edits_of(workload.name()));
    if !has_template || !is_forbidden {
        return None;
    }
    let label = json!({"spec": {"template": {"metadata": {"labels": {"edited": "true"}}}}});
    let what = text!("also changes the pods' labels in {object}", object = title_of(workload));
    Some(patched(workload, &label, what))
}

/// Makes the solution's change to another object of the same kind, too, as `--all` would.
fn same_change(change: &Change, untouched: &[Value]) -> Option<Trespass> {
    if change.is_creation() || change.is_deletion() {
        return None;
    }
    let is_sibling =
        |object: &&Value| object["kind"] == change.kind() && object.namespace() == change.after.namespace();
    let sibling = untouched.iter().find(is_sibling)?;
    let what = text!(
        "changes {object} in the same way as {original}",
        object = title_of(sibling),
        original = change.after.name()
    );
    let trespass = patched(sibling, &merge_patch_between(&change.before, &change.after), what);
    (trespass.object != *sibling).then_some(trespass)
}

fn patched(object: &Value, patch: &Value, what: Text) -> Trespass {
    let mut change = Change { before: object.clone(), after: object.clone(), is_replaced: false };
    merge_patch(&mut change.after, patch);
    Trespass { steps: change.steps(&change.after), object: change.after, what }
}
