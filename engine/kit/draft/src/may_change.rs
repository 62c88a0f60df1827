//! The objects of the lab that a task lets a student change.

use labkit_lint::effect::{Effect, is_same, kubectl_name};
use serde_json::Value;

use crate::goals::{routes_to, uses};
use crate::objects::{Object, Origin};

/// Returns `mayChange` of a task, or `None` if the lab has no objects to protect. It lists the objects that the
/// solution changes and those linked to them, because a problem can often be repaired at either end of a link.
pub(crate) fn of(effect: &Effect, objects: &[Object]) -> Option<Vec<String>> {
    let changed = effect.changes.iter().filter(|change| !change.is_creation());
    let mut names: Vec<String> = changed.map(|change| kubectl_name(change.object())).collect();
    let given: Vec<&Object> = objects.iter().filter(|object| object.origin == Origin::Given).collect();
    if names.is_empty() && given.iter().all(|object| object.kind == "Namespace") {
        return None;
    }
    for object in given {
        let is_linked = |other: &Object| match other.origin {
            Origin::Given => false,
            Origin::Changed(_) => refers_to(object, other) || refers_to(other, object),
            // A workload has to be restarted to get a new value.
            Origin::Created => uses(object, other),
        };
        if objects.iter().any(is_linked) || was_changed_back(object, effect) {
            names.push(kubectl_name(&object.stored.json));
        }
    }
    Some(names)
}

/// After a rollback, an object has its old values, but a new generation.
fn was_changed_back(object: &Object, effect: &Effect) -> bool {
    let generation = |stored: &Value| stored.pointer("/metadata/generation").and_then(Value::as_i64);
    let before = effect.before.iter().find(|earlier| is_same(earlier, &object.stored.json));
    before.is_some_and(|before| generation(before) != generation(&object.stored.json))
}

fn refers_to(object: &Object, other: &Object) -> bool {
    object.stored.binding().is_some_and(|(role, _)| role.kind == other.kind && role.name == other.name)
        || object.selects(other)
        || routes_to(object, other)
        || uses(object, other)
}
