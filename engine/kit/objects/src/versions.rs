//! Compares two versions of an object.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value};

use crate::path::FieldPath;

/// The fields that identify an item of a list, in the order in which they are tried.
const IDENTIFIERS: [&str; 3] = ["name", "type", "key"];

/// The value at one place in two versions of an object. It is null in a version that lacks it.
#[derive(Debug, Clone)]
pub struct Versions<'a> {
    pub path: FieldPath,
    pub before: &'a Value,
    pub after: &'a Value,
}

/// How a comparison matches the items of two lists.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pairing {
    /// Mappings are matched by their `name`, `type` or `key`. A list of other values differs as a whole.
    ByIdentifier,
    /// A list whose length has changed differs as a whole.
    ByPosition,
}

impl<'a> Versions<'a> {
    pub fn new(before: &'a Value, after: &'a Value) -> Versions<'a> {
        Versions { path: FieldPath::default(), before, after }
    }

    /// Returns the fields of `after` in their order, and then those that only `before` has.
    pub fn fields(&self) -> Vec<Versions<'a>> {
        let keys_of = |value: &'a Value| value.as_object().into_iter().flat_map(Map::keys);
        let removed = keys_of(self.before).filter(|key| self.after.get(key.as_str()).is_none());
        let field = |key: &String| Versions {
            path: self.path.field(key),
            before: &self.before[key],
            after: &self.after[key],
        };
        keys_of(self.after).chain(removed).map(field).collect()
    }

    /// Returns the innermost values that differ, with the keys in alphabetical order.
    pub fn differences(self, pairing: Pairing) -> Vec<Versions<'a>> {
        if self.before == self.after {
            return Vec::new();
        }
        match self.parts(pairing) {
            Some(parts) => parts.into_iter().flat_map(|part| part.differences(pairing)).collect(),
            None => vec![self],
        }
    }

    /// Returns `None` if the values can only be compared as a whole.
    fn parts(&self, pairing: Pairing) -> Option<Vec<Versions<'a>>> {
        let is_mapping = |value: &Value| value.is_object() || value.is_null();
        if is_mapping(self.before) && is_mapping(self.after) {
            let mut fields = self.fields();
            fields.sort_by(|one, other| one.path.cmp(&other.path));
            return Some(fields);
        }
        match pairing {
            Pairing::ByIdentifier => self.items_by_identifier(),
            Pairing::ByPosition => self.items_by_position(),
        }
    }

    fn items_by_position(&self) -> Option<Vec<Versions<'a>>> {
        let before = self.before.as_array()?;
        let after = self.after.as_array().filter(|after| after.len() == before.len())?;
        let pair = |(index, (before, after))| Versions { path: self.path.item(index, before), before, after };
        Some(before.iter().zip(after).enumerate().map(pair).collect())
    }

    fn items_by_identifier(&self) -> Option<Vec<Versions<'a>>> {
        let mut pairs = BTreeMap::new();
        for (index, label) in labels_of(self.before)?.into_iter().enumerate() {
            let path = self.path.labelled_item(index, &label);
            pairs.insert(label, Versions { path, before: &self.before[index], after: &Value::Null });
        }
        for (index, label) in labels_of(self.after)?.into_iter().enumerate() {
            let path = self.path.labelled_item(index, &label);
            let before = pairs.get(&label).map_or(&Value::Null, |pair| pair.before);
            pairs.insert(label, Versions { path, before, after: &self.after[index] });
        }
        Some(pairs.into_values().collect())
    }
}

/// Labels each mapping in a list as `name=web`, or by its position if that would be ambiguous. Null is an empty list.
fn labels_of(list: &Value) -> Option<Vec<String>> {
    let items = if list.is_null() { &[] } else { list.as_array()?.as_slice() };
    let mut labels = Vec::new();
    for (index, item) in items.iter().enumerate() {
        let fields = item.as_object()?;
        let label = IDENTIFIERS.iter().find_map(|key| Some(format!("{key}={}", fields.get(*key)?.as_str()?)));
        labels.push(label.unwrap_or_else(|| index.to_string()));
    }
    if BTreeSet::from_iter(&labels).len() < labels.len() {
        return Some((0..labels.len()).map(|index| index.to_string()).collect());
    }
    Some(labels)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(pairing: Pairing, before: Value, after: Value, expected: &[&str]) {
        let differences = Versions::new(&before, &after).differences(pairing);
        let show = |Versions { path, before, after }| format!("{path}: {before} > {after}");
        assert_eq!(Vec::from_iter(differences.into_iter().map(show)), expected);
    }

    #[test]
    fn fields_keep_their_order() {
        let before = json!({"data": 1, "spec": 1});
        let after = json!({"spec": 2, "metadata": 2});
        let fields = Versions::new(&before, &after).fields();
        assert_eq!(Vec::from_iter(fields.iter().map(|field| field.path.key())), ["spec", "metadata", "data"]);
    }

    #[test]
    fn a_missing_mapping_is_an_empty_one() {
        check(
            Pairing::ByPosition,
            json!({}),
            json!({"labels": {"b": 1, "a": 2}}),
            &["labels.a: null > 2", "labels.b: null > 1"],
        );
        check(Pairing::ByPosition, json!({"labels": {}}), json!({}), &[]);
    }

    #[test]
    fn items_are_matched_by_their_identifier() {
        let check = |before: Value, after: Value, expected: &[&str]| {
            check(Pairing::ByIdentifier, json!({"a": before}), json!({"a": after}), expected);
        };
        check(
            json!([{"type": "x", "b": 1}]),
            json!([{"type": "y"}, {"type": "x", "b": 2}]),
            &["a[type=x].b: 1 > 2", r#"a[type=y].type: null > "y""#],
        );
        check(
            json!([{"key": "x"}, {"key": "x", "b": 1}]),
            json!([{"key": "x"}, {"key": "x"}]),
            &["a[1].b: 1 > null"],
        );
        check(json!([1]), json!([2]), &["a: [1] > [2]"]);
    }

    #[test]
    fn items_are_matched_by_position_while_their_number_stays() {
        let object = |items| json!({"a": [{"name": "x", "b": items}]});
        check(Pairing::ByPosition, object(json!([1])), object(json!([2])), &["a[name=x].b[0]: 1 > 2"]);
        check(Pairing::ByPosition, object(json!([1])), object(json!([1, 2])), &["a[name=x].b: [1] > [1,2]"]);
    }
}
