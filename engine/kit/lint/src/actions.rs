//! Classifies steps by their effect, and builds new ones.

use labkit_api::json::Json;
use labkit_steps::{Apply, Etcdctl, Kubectl, Manifest, RequestMethod, Step, documents};
use serde_json::Value;

/// kubectl commands that change an existing object.
const EDITING: [&str; 7] = ["annotate", "label", "patch", "replace", "rollout", "scale", "set"];

/// kubectl commands that write no object, although they may change something.
const WITHOUT_OBJECT: [&str; 4] = ["attach", "config", "cp", "exec"];

/// Builds a step from its form in a file, for verbs whose types are private to `labkit_steps`.
///
/// Panics if it is not a valid step.
pub(crate) fn step(value: Value) -> Step {
    serde_json::from_value(value).expect("the step is valid")
}

pub(crate) fn kubectl_step(arguments: String) -> Step {
    Step { kubectl: Some(Kubectl(arguments)), ..Step::default() }
}

pub(crate) fn etcdctl_step(arguments: String) -> Step {
    Step { etcdctl: Some(Etcdctl(arguments)), ..Step::default() }
}

pub(crate) fn apply_step(object: Value) -> Step {
    Step { apply: Some(Apply(Manifest { manifest: Some(object), ..Manifest::default() })), ..Step::default() }
}

/// Whether a step runs one of these kubectl commands.
pub(crate) fn runs_kubectl(step: &Step, commands: &[&str]) -> bool {
    let words = step.kubectl.as_ref().map(|kubectl| kubectl.words_from_command()).unwrap_or_default();
    words.first().is_some_and(|command| commands.contains(&command.as_str()))
}

/// Whether a step creates an object from flags, as `kubectl run` does, and leaves its node and its addresses to the
/// cluster.
pub(crate) fn is_generator(step: &Step) -> bool {
    let has_flag = |flag: &str| step.kubectl.as_ref().is_some_and(|kubectl| kubectl.0.contains(flag));
    runs_kubectl(step, &["autoscale", "create", "expose", "run"])
        && ![" -f", "--filename", "--raw", "--overrides", "--cluster-ip"].into_iter().any(has_flag)
}

pub(crate) fn writes_to_api(step: &Step) -> bool {
    matches!(step.verb_name(), "apply" | "create" | "replace" | "patch" | "delete" | "scale")
        || step.request.as_ref().is_some_and(|request| request.method != RequestMethod::Get)
        || (step.kubectl.is_some() && !step.effects.are_none() && !runs_kubectl(step, &WITHOUT_OBJECT))
}

/// Whether a step may write to the API. A command on a node or in a container can run kubectl, too.
pub(crate) fn may_write(step: &Step) -> bool {
    writes_to_api(step) || ((step.node.is_some() || step.exec.is_some()) && !step.effects.are_none())
}

/// Whether a step acts on objects that a controller manages, so that no manifest can stand for it.
pub(crate) fn acts_on_managed_objects(step: &Step) -> bool {
    let words = step.kubectl.as_ref().map(|kubectl| kubectl.words_from_command()).unwrap_or_default();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match words[..] {
        ["drain" | "certificate", ..] | ["rollout", "restart", ..] => true,
        ["delete", kind, ..] => kind.starts_with("pod"),
        ["create", "job", ref rest @ ..] => rest.iter().any(|word| word.starts_with("--from")),
        _ => false,
    }
}

/// Whether a step changes an existing object through the API.
pub(crate) fn edits(step: &Step) -> bool {
    let method = step.request.as_ref().map(|request| request.method);
    matches!(step.verb_name(), "replace" | "patch" | "scale")
        || matches!(method, Some(RequestMethod::Put | RequestMethod::Patch))
        || (runs_kubectl(step, &EDITING) && !step.effects.are_none())
}

/// Whether a name is in the command or the path of a write, or is the name of its object.
pub(crate) fn mentions(write: &Step, name: &str) -> bool {
    write.kubectl.as_ref().is_some_and(|kubectl| kubectl.0.contains(name))
        || write.request.as_ref().is_some_and(|request| request.path.contains(name))
        || write.patch.as_ref().is_some_and(|patch| patch.name == name)
        || write.scale.as_ref().is_some_and(|scale| scale.name == name)
        || write.delete.as_ref().is_some_and(|delete| delete.name.as_deref() == Some(name))
        || manifests(write).iter().any(|object| object.name() == name)
}

/// Whether a step acts on etcd or on a component.
pub(crate) fn acts_on_cluster(step: &Step) -> bool {
    matches!(step.verb_name(), "etcdctl" | "fault" | "heal" | "stop" | "start" | "raft")
        && !step.effects.are_none()
}

/// Whether a step loads a program, or runs a command on a node or in a container. It may act, or only look.
pub(crate) fn runs_program(step: &Step) -> bool {
    step.program.is_some() || step.node.is_some() || step.exec.is_some()
}

pub(crate) fn only_waits(step: &Step) -> bool {
    step.wait.is_some() || step.fast_forward.is_some()
}

pub(crate) fn waits_or_answers(step: &Step) -> bool {
    only_waits(step) || step.answer.is_some()
}

/// Returns the objects that a step creates or applies. A manifest that does not parse has none.
pub fn manifests(step: &Step) -> Vec<Value> {
    let manifest = step.create.as_ref().map(|create| &create.0).or(step.apply.as_ref().map(|apply| &apply.0));
    manifest.and_then(|manifest| documents(manifest.manifest.as_ref()?).ok()).unwrap_or_default()
}

/// Gives a step the time and the user of the step that it replaces.
pub(crate) fn in_place_of(replaced: &Step, step: Step) -> Step {
    Step { identity: replaced.identity.clone(), at: replaced.at, ..step }
}
