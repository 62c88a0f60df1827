//! Finds the place of a part in the content of `lab.yaml`, which has not been validated yet.

use serde_json::Value;

/// Adds a field after the last of the `earlier` ones, or else as the first. The lab's digests depend on the order.
pub(super) fn insert_after(owner: &mut Value, earlier: &[&str], name: &str, value: Value) {
    let Value::Object(fields) = owner else { return };
    let last = fields.keys().rposition(|field| earlier.contains(&field.as_str()));
    fields.shift_insert(last.map_or(0, |index| index + 1), name.to_owned(), value);
}

/// Returns the item of a list that has this id.
pub(super) fn item_by_id<'a>(owner: &'a mut Value, list: &str, id: &str) -> Option<&'a mut Value> {
    owner.get_mut(list)?.as_array_mut()?.iter_mut().find(|item| item["id"] == id)
}
