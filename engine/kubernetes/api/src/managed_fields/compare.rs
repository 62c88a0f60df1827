//! Computes the changed fields between two states of an object, and the fields that a configuration sets. Counterpart:
//! `typed/compare.go`, `typed/tofieldset.go` of structured-merge-diff.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

use super::schema::Shape;
use super::set::{Element, FieldSet};
use crate::json::{Fields, equal};

/// The fields that differ between two states.
#[derive(Debug, Default)]
pub(super) struct Comparison {
    /// Added fields and fields with a new value.
    pub changed: FieldSet,
    pub removed: FieldSet,
}

impl Comparison {
    pub fn is_same(&self) -> bool {
        self.changed.is_empty() && self.removed.is_empty()
    }

    /// Combines the comparisons of the elements of an object or a list. `is_added` and `is_removed` mean that the
    /// object or list itself was added or removed.
    pub fn node(is_added: bool, is_removed: bool, inner: Vec<(Element, Comparison)>) -> Comparison {
        let (mut changed, mut removed) = (Vec::with_capacity(inner.len()), Vec::new());
        for (element, comparison) in inner {
            if !comparison.removed.is_empty() {
                removed.push((element.clone(), comparison.removed));
            }
            if !comparison.changed.is_empty() {
                changed.push((element, comparison.changed));
            }
        }
        Comparison {
            changed: FieldSet::node(is_added, changed),
            removed: FieldSet::node(is_removed, removed),
        }
    }
}

/// Compares the old and the new value of a field.
pub(super) fn compare(shape: Shape, old: Option<&Value>, new: Option<&Value>) -> Comparison {
    if equal(old, new) {
        return Comparison::default();
    }
    let is_nothing = |side: Option<&Value>| side.is_none_or(is_empty);
    let inner = match shape {
        _ if is_nothing(old) && is_nothing(new) => None,
        Shape::Leaf => None,
        Shape::Struct(_) | Shape::Map | Shape::MapOf(_) | Shape::Unknown => compare_fields(shape, old, new),
        Shape::Set | Shape::List(..) => compare_items(shape, old, new),
    };
    match inner {
        Some(inner) => Comparison::node(old.is_none(), new.is_none(), inner),
        None => {
            let leaf = |holds| if holds { FieldSet::leaf() } else { FieldSet::default() };
            Comparison { changed: leaf(new.is_some()), removed: leaf(new.is_none()) }
        }
    }
}

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Object(fields) => fields.is_empty(),
        Value::Array(items) => items.is_empty(),
        _ => false,
    }
}

type Inner = Vec<(Element, Comparison)>;

/// Compares two objects. Returns `None` if either value is not an object.
fn compare_fields(shape: Shape, old: Option<&Value>, new: Option<&Value>) -> Option<Inner> {
    let fields = |side: Option<&'_ Value>| side.is_none_or(|value| shape.fields_of(value).is_some());
    if !fields(old) || !fields(new) {
        return None;
    }
    let (old, new) = (old.and_then(Value::as_object), new.and_then(Value::as_object));
    let mut inner = Vec::with_capacity(new.map_or(0, Map::len));
    let mut visit = |name: &str, before: Option<&Value>, after: Option<&Value>| {
        if before.is_some() && equal(before, after) {
            return;
        }
        let inner_shape = shape.field(name);
        let stands_in = shape.struct_type().is_some_and(|of| of.is_always_present(name)).then(|| {
            if matches!(inner_shape, Shape::List(..)) {
                Value::Array(Vec::new())
            } else {
                Value::Object(Map::new())
            }
        });
        let stands_in = stands_in.as_ref();
        let comparison = compare(inner_shape, old.and(before.or(stands_in)), new.and(after.or(stands_in)));
        if !comparison.is_same() {
            inner.push((shape.field_element(name), comparison));
        }
    };
    for (name, value) in new.into_iter().flatten() {
        visit(name, old.and_then(|old| old.field(name)), Some(value));
    }
    for (name, value) in old.into_iter().flatten() {
        if new.and_then(|new| new.field(name)).is_none() {
            visit(name, Some(value), None);
        }
    }
    if let Some((written, of)) = old.xor(new).zip(shape.struct_type()) {
        of.always_present()
            .filter(|name| written.field(name).is_none())
            .for_each(|name| visit(name, None, None));
    }
    Some(inner)
}

/// Compares two lists. Returns `None` if either value is not a list, or if its elements have no unique keys.
fn compare_items(shape: Shape, old: Option<&Value>, new: Option<&Value>) -> Option<Inner> {
    let mut items: BTreeMap<Element, [Option<&Value>; 2]> = BTreeMap::new();
    for (side, list) in [old, new].into_iter().enumerate() {
        let Some(list) = list else { continue };
        for item in list.as_array()? {
            items.entry(shape.element(item)?).or_default()[side] = Some(item);
        }
    }
    let mut inner = Vec::new();
    for (element, [old, new]) in items {
        let comparison = compare(shape.item(), old, new);
        if !comparison.is_same() {
            inner.push((element, comparison));
        }
    }
    Some(inner)
}

/// Returns the fields that a configuration sets.
pub(super) fn fields_in(shape: Shape, value: &Value) -> FieldSet {
    if let Some(fields) = shape.fields_of(value) {
        let is_struct = shape.struct_type().is_some();
        let inner = fields.iter().map(|(name, value)| {
            let mut set = fields_in(shape.field(name), value);
            set.member |= !is_struct || is_empty(value);
            (shape.field_element(name), set)
        });
        return FieldSet::node(false, inner.collect());
    }
    match shape.items_of(value) {
        Some(items) => {
            let inner = items.into_iter().map(|(element, item)| {
                let mut set = fields_in(shape.item(), item);
                set.member = true;
                (element, set)
            });
            FieldSet::node(false, inner.collect())
        }
        None => FieldSet::leaf(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::resource::GroupVersionKind;
    use serde_json::json;

    fn deployment() -> Shape {
        Shape::of(&GroupVersionKind::new("apps", "v1", "Deployment"))
    }

    #[track_caller]
    fn check(old: Value, new: Value, changed: Value, removed: Value) {
        let found = compare(deployment(), Some(&old), Some(&new));
        assert_eq!(serde_json::to_value(found.changed).unwrap(), changed);
        assert_eq!(serde_json::to_value(found.removed).unwrap(), removed);
    }

    #[test]
    fn a_new_object_owns_fields_that_go_may_omit() {
        check(
            json!({}),
            json!({"metadata": {"labels": {"app": "web"}}, "spec": {
                "replicas": 1, "selector": {"matchLabels": {"app": "web"}}, "strategy": {"rollingUpdate": {"maxSurge": 1}},
                "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"securityContext": {}, "containers": [
                    {"name": "c", "ports": [{"containerPort": 80, "protocol": "TCP"}]}]}}}}),
            json!({"f:metadata": {"f:labels": {".": {}, "f:app": {}}}, "f:spec": {
                "f:replicas": {}, "f:selector": {}, "f:strategy": {"f:rollingUpdate": {".": {}, "f:maxSurge": {}}},
                "f:template": {"f:metadata": {"f:labels": {".": {}, "f:app": {}}}, "f:spec": {"f:securityContext": {}, "f:containers": {
                    "k:{\"name\":\"c\"}": {".": {}, "f:name": {}, "f:resources": {}, "f:ports": {".": {},
                        "k:{\"containerPort\":80,\"protocol\":\"TCP\"}": {".": {}, "f:containerPort": {}, "f:protocol": {}}}}}}}}}),
            json!({}),
        );
    }

    #[test]
    fn changes_and_removals_are_distinguished() {
        check(
            json!({"spec": {"replicas": 1, "paused": true, "template": {"spec": {"containers": [{"name": "a", "image": "x"}, {"name": "b"}]}}}}),
            json!({"spec": {"replicas": 2, "template": {"spec": {"containers": [{"name": "a", "image": "y"}]}}}}),
            json!({"f:spec": {"f:replicas": {}, "f:template": {"f:spec": {"f:containers": {"k:{\"name\":\"a\"}": {"f:image": {}}}}}}}),
            json!({"f:spec": {"f:paused": {}, "f:template": {"f:spec": {"f:containers": {
                "k:{\"name\":\"b\"}": {".": {}, "f:name": {}, "f:resources": {}}}}}}}),
        );
    }

    #[test]
    fn a_configuration_owns_the_fields_that_it_sets() {
        let config = json!({"metadata": {"labels": {"app": "web"}, "finalizers": ["a/b"]}, "spec": {
            "selector": {"matchLabels": {"app": "web"}}, "template": {"spec": {"containers": [{"name": "c", "image": "i"}], "securityContext": {}}}}});
        let expected = json!({"f:metadata": {"f:labels": {"f:app": {}}, "f:finalizers": {"v:\"a/b\"": {}}}, "f:spec": {
            "f:selector": {}, "f:template": {"f:spec": {"f:containers": {"k:{\"name\":\"c\"}": {".": {}, "f:name": {}, "f:image": {}}}, "f:securityContext": {}}}}});
        assert_eq!(serde_json::to_value(fields_in(deployment(), &config)).unwrap(), expected);
    }
}
