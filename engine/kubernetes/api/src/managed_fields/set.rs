//! Sets of fields in the format of `fieldsV1`. Counterpart: `structured-merge-diff/fieldpath`.

use std::borrow::Cow;
use std::fmt::Write;

use serde::ser::SerializeMap;
use serde::{Serialize, Serializer};
use serde_json::Value;

/// A path element. Those of built-in fields are borrowed from the schema.
pub(super) type Element = Cow<'static, str>;

/// A set of fields: a tree of path elements. Each node can itself be a member of the set.
///
/// Path elements have the format of `fieldsV1`: `f:NAME` is a field, `k:{"name":"c"}` a list element with these keys,
/// `v:"x"` an element of a list of scalars. `{"f:labels":{".":{},"f:app":{}}}` contains `labels` and `labels.app`.
/// Without the dot it contains only `labels.app`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FieldSet {
    pub(super) member: bool,
    /// Child nodes, sorted by path element. None is empty.
    children: Vec<(Element, FieldSet)>,
}

impl FieldSet {
    /// Returns the set that contains only this node.
    pub(super) fn leaf() -> FieldSet {
        FieldSet { member: true, children: Vec::new() }
    }

    /// Creates a node. Empty children are omitted.
    pub(super) fn node(member: bool, mut children: Vec<(Element, FieldSet)>) -> FieldSet {
        children.retain(|(_, child)| !child.is_empty());
        children.sort_unstable_by(|left, right| left.0.cmp(&right.0));
        children.dedup_by(|later, first| {
            later.0 == first.0 && {
                first.1.add(&later.1);
                true
            }
        });
        FieldSet { member, children }
    }

    pub fn is_empty(&self) -> bool {
        !self.member && self.children.is_empty()
    }

    pub(super) fn children(&self) -> impl Iterator<Item = (&str, &FieldSet)> {
        self.children.iter().map(|(element, child)| (&**element, child))
    }

    pub(super) fn child(&self, element: &str) -> Option<&FieldSet> {
        let found = self.children.binary_search_by(|(name, _)| (**name).cmp(element)).ok()?;
        Some(&self.children[found].1)
    }

    pub(super) fn union(&self, other: &FieldSet) -> FieldSet {
        let mut both = self.clone();
        both.add(other);
        both
    }

    fn add(&mut self, other: &FieldSet) {
        self.member |= other.member;
        for (element, theirs) in &other.children {
            match self.children.binary_search_by(|(name, _)| name.cmp(element)) {
                Ok(at) => self.children[at].1.add(theirs),
                Err(at) => self.children.insert(at, (element.clone(), theirs.clone())),
            }
        }
    }

    pub(super) fn is_subset(&self, other: &FieldSet) -> bool {
        let is_within = |(element, own): &(Element, FieldSet)| {
            other.child(element).is_some_and(|their| own.is_subset(their))
        };
        (other.member || !self.member) && self.children.iter().all(is_within)
    }

    pub(super) fn difference(&self, other: &FieldSet) -> FieldSet {
        let left = |(element, own): &(Element, FieldSet)| {
            let left = other.child(element).map_or_else(|| own.clone(), |theirs| own.difference(theirs));
            (!left.is_empty()).then(|| (element.clone(), left))
        };
        let children = self.children.iter().filter_map(left).collect();
        FieldSet { member: self.member && !other.member, children }
    }

    pub(super) fn intersection(&self, other: &FieldSet) -> FieldSet {
        let both = |(element, own): &(Element, FieldSet)| {
            let both = own.intersection(other.child(element)?);
            (!both.is_empty()).then(|| (element.clone(), both))
        };
        let children = self.children.iter().filter_map(both).collect();
        FieldSet { member: self.member && other.member, children }
    }

    /// Whether [`FieldSet::intersection`] is not empty.
    pub(super) fn intersects(&self, other: &FieldSet) -> bool {
        self.member && other.member
            || self
                .children
                .iter()
                .any(|(element, own)| other.child(element).is_some_and(|their| own.intersects(their)))
    }

    /// Returns the set without these top-level path elements and everything below them.
    pub(super) fn without(mut self, mut drops: impl FnMut(&str) -> bool) -> FieldSet {
        self.children.retain(|(element, _)| !drops(element));
        self
    }

    /// Returns the members as paths in upstream's order: the members of one level come before those further down.
    pub(super) fn paths(&self) -> Vec<String> {
        let mut paths = Vec::new();
        self.collect_paths("", &mut paths);
        paths
    }

    fn collect_paths(&self, at: &str, paths: &mut Vec<String>) {
        for (element, child) in self.children().filter(|(_, child)| child.member) {
            debug_assert!(child.member);
            paths.push(format!("{at}{}", format_element(element)));
        }
        for (element, child) in self.children() {
            child.collect_paths(&format!("{at}{}", format_element(element)), paths);
        }
    }

    /// Parses `fieldsV1`. Returns `None` if it is invalid.
    pub(super) fn parse(value: &Value) -> Option<FieldSet> {
        let fields = value.as_object()?;
        let mut member = false;
        let mut children = Vec::with_capacity(fields.len());
        for (element, inner) in fields {
            if element == "." {
                member = true;
                continue;
            }
            if !matches!(element.get(..2), Some("f:" | "k:" | "v:" | "i:")) {
                return None;
            }
            let inner = FieldSet::parse(inner)?;
            children.push((element.clone().into(), if inner.is_empty() { FieldSet::leaf() } else { inner }));
        }
        Some(FieldSet::node(member, children))
    }
}

/// Formats a path element: `.spec`, `[name="c"]`, `[="x"]`.
pub(super) fn format_element(element: &str) -> String {
    let (kind, text) = element.split_at(2);
    match kind {
        "f:" => format!(".{text}"),
        "k:" => {
            let mut text_of_keys = String::new();
            let keys: Value = serde_json::from_str(text).unwrap_or_default();
            for (name, value) in keys.as_object().into_iter().flatten() {
                let comma = if text_of_keys.is_empty() { "" } else { "," };
                write!(text_of_keys, "{comma}{name}={value}").expect("a string takes all");
            }
            format!("[{text_of_keys}]")
        }
        "v:" => format!("[={text}]"),
        _ => format!("[{text}]"),
    }
}

impl Serialize for FieldSet {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let with_dot = self.member && !self.children.is_empty();
        let mut map = serializer.serialize_map(Some(self.children.len() + usize::from(with_dot)))?;
        if with_dot {
            map.serialize_entry(".", &FieldSet::default())?;
        }
        for (element, child) in &self.children {
            map.serialize_entry(element, child)?;
        }
        map.end()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn set(value: Value) -> FieldSet {
        FieldSet::parse(&value).unwrap()
    }

    #[test]
    fn sets_are_parsed_and_serialized_as_fields_v1() {
        let value = json!({"f:metadata": {"f:labels": {".": {}, "f:app": {}}}, "f:spec": {"f:containers": {
            "k:{\"name\":\"c\"}": {".": {}, "f:image": {}}}, "f:finalizers": {"v:\"x\"": {}}}});
        assert_eq!(serde_json::to_value(set(value.clone())).unwrap(), value);
        let paths = [
            ".metadata.labels",
            ".metadata.labels.app",
            ".spec.containers[name=\"c\"]",
            ".spec.containers[name=\"c\"].image",
            ".spec.finalizers[=\"x\"]",
        ];
        assert_eq!(set(value).paths(), paths);
        assert_eq!(FieldSet::parse(&json!({"spec": {}})), None);
    }

    #[test]
    fn set_operations_work_on_members() {
        let (a, b) =
            (json!({"f:a": {".": {}, "f:x": {}}, "f:b": {}}), json!({"f:a": {"f:x": {}}, "f:c": {}}));
        let (a, b) = (set(a), set(b));
        assert_eq!(a.difference(&b), set(json!({"f:a": {}, "f:b": {}})));
        assert_eq!(a.intersection(&b), set(json!({"f:a": {"f:x": {}}})));
        assert_eq!(b.union(&a), set(json!({"f:a": {".": {}, "f:x": {}}, "f:b": {}, "f:c": {}})));
        assert!(a.intersects(&b) && !a.intersects(&set(json!({"f:a": {"f:y": {}}}))));
    }
}
