//! The objects of the lab that a task lets a student change.

use labkit_api::json::Json;
use labkit_lint::demands::Demands;
use labkit_lint::effect::workloads::{is_behind, pod_of, references};
use labkit_lint::effect::{Effect, kubectl_name, written};
use serde_json::Value;

/// Besides the objects that the solution changes, these are their neighbours, because a problem can often be repaired at
/// either end. Returns `None` if the lab has no objects to protect.
pub(crate) fn of(effect: &Effect, demands: &Demands) -> Option<Vec<String>> {
    let given = Vec::from_iter(effect.before.iter().filter_map(written));
    let changed = Vec::from_iter(effect.changes.iter().filter(|change| !change.is_creation()));
    let mut names = Vec::from_iter(changed.iter().map(|change| kubectl_name(change.object())));
    for object in &given {
        let name = kubectl_name(object);
        let is_neighbour = changed
            .iter()
            .any(|change| are_linked(object, change.object()) || are_linked(change.object(), object));
        // A workload has to be restarted to get a new value.
        let needs_restart = effect.changes.iter().any(|change| uses(object, change.object()));
        if (needs_restart || (is_neighbour && !demands.limit_changes())) && !names.contains(&name) {
            names.push(name);
        }
    }
    given.iter().any(|object| object["kind"] != "Namespace").then_some(names)
}

fn uses(workload: &Value, object: &Value) -> bool {
    let used = pod_of(workload).map(references).unwrap_or_default();
    workload.namespace() == object.namespace()
        && used.iter().any(|used| object["kind"] == used.kind && object.name() == used.name)
}

/// Whether the first object refers to the second.
fn are_linked(object: &Value, other: &Value) -> bool {
    match object["kind"].text() {
        "Service" => is_behind(other, object),
        "RoleBinding" | "ClusterRoleBinding" => {
            object["roleRef"]["kind"] == other["kind"] && object["roleRef"]["name"] == other.name()
        }
        "Ingress" => {
            other["kind"] == "Service"
                && object["spec"].to_string().contains(&format!("\"{}\"", other.name()))
        }
        _ => uses(object, other),
    }
}
