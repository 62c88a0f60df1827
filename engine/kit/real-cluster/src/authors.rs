//! Tells from `managedFields` whether a person has made a change, because a real cluster does not show its requests. A field
//! manager that writes the status of any object is a component.

use std::collections::BTreeSet;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ManagedFieldsEntry, ObjectMeta};

use crate::api::FIELD_MANAGER;

/// The field managers that are known to be components.
#[derive(Debug)]
pub(crate) struct Components(BTreeSet<String>);

impl Default for Components {
    fn default() -> Components {
        Components(BTreeSet::from([FIELD_MANAGER.to_owned()]))
    }
}

impl Components {
    /// Notes the managers of an object's status as components.
    pub fn learn_from(&mut self, metadata: &ObjectMeta) {
        let of_status =
            entries(metadata).iter().filter(|entry| entry.subresource.as_deref() == Some("status"));
        self.0.extend(of_status.filter_map(|entry| entry.manager.clone()));
    }

    pub fn contains(&self, manager: &str) -> bool {
        self.0.contains(manager)
    }

    /// Whether a person has made a change. A deletion leaves no trace of its author, so it counts as a person's if the
    /// object is.
    pub fn is_by_person(&self, before: Option<&ObjectMeta>, after: Option<&ObjectMeta>) -> bool {
        let is_leaving = |metadata: &ObjectMeta| metadata.deletion_timestamp.is_some();
        match (before, after) {
            (Some(before), _) if is_leaving(before) => false,
            (Some(before), None) => self.is_persons_object(before),
            (Some(before), Some(after)) if is_leaving(after) => self.is_persons_object(before),
            (Some(before), Some(after)) => self.has_person(writers(entries(before), entries(after))),
            (None, Some(after)) => self.is_persons_object(after),
            (None, None) => false,
        }
    }

    fn is_persons_object(&self, metadata: &ObjectMeta) -> bool {
        metadata.owner_references.is_none() && self.has_person(entries(metadata))
    }

    fn has_person<'a>(&self, entries: impl IntoIterator<Item = &'a ManagedFieldsEntry>) -> bool {
        entries.into_iter().filter_map(|entry| entry.manager.as_ref()).any(|manager| !self.contains(manager))
    }
}

/// Returns the entries of the managers that have written a change.
///
/// A writer gets a new time, unless it only removes fields. The managers from which it takes fields keep theirs.
fn writers<'a>(
    before: &'a [ManagedFieldsEntry],
    after: &'a [ManagedFieldsEntry],
) -> Vec<&'a ManagedFieldsEntry> {
    let is_renewed = |entry: &&ManagedFieldsEntry| {
        !before.iter().any(|earlier| earlier.manager == entry.manager && earlier.time == entry.time)
    };
    let renewed: Vec<&ManagedFieldsEntry> = after.iter().filter(is_renewed).collect();
    if renewed.is_empty() { before.iter().filter(|entry| !after.contains(entry)).collect() } else { renewed }
}

fn entries(metadata: &ObjectMeta) -> &[ManagedFieldsEntry] {
    metadata.managed_fields.as_deref().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn entry(manager: &str, second: u32, field: &str) -> Value {
        json!({"manager": manager, "time": format!("2030-01-01T00:00:0{second}Z"), "fieldsV1": {field: {}}})
    }

    #[track_caller]
    fn check(before: &[Value], after: &[Value], expected: bool) {
        let metadata = |entries: &[Value]| serde_json::from_value(json!({"managedFields": entries})).unwrap();
        let mut components = Components::default();
        components.learn_from(&metadata(&[json!({"manager": "k3s", "subresource": "status"})]));
        assert_eq!(components.is_by_person(Some(&metadata(before)), Some(&metadata(after))), expected);
    }

    #[test]
    fn the_manager_with_a_new_time_has_written() {
        check(&[entry("helm", 1, "a")], &[entry("helm", 2, "a")], true);
        check(&[entry("helm", 1, "a")], &[entry("helm", 1, "b"), entry("k3s", 2, "a")], false);
    }

    #[test]
    fn a_removed_field_was_removed_by_its_owner() {
        check(&[entry("helm", 1, "a")], &[entry("helm", 1, "b")], true);
        check(&[entry("helm", 1, "a"), entry("k3s", 1, "b")], &[entry("helm", 1, "a")], false);
    }

    #[test]
    fn a_binding_has_no_manager() {
        check(&[entry("helm", 1, "a")], &[entry("helm", 1, "a")], false);
    }
}
