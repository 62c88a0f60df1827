//! Parses the managers of a stored object. The versions of an object, and the pods of a workload, have the same sets of
//! fields, so each set is parsed once.

use std::cell::RefCell;
use std::sync::Arc;

use labkit_sim::LookupMap;
use serde::Deserialize;
use serde_json::value::RawValue;

use super::{Entry, FieldSet, FieldsType, ManagedFields, Operation};
use crate::json_text;
use crate::meta::Time;

/// Limits of the number of remembered sets, and of the JSON of each.
const SETS_MAX: usize = 128;
const SET_BYTES_MAX: usize = 8192;

thread_local! {
    static SETS: RefCell<LookupMap<String, Arc<FieldSet>>> = RefCell::default();
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct StoredEntry<'a> {
    manager: String,
    operation: Operation,
    api_version: String,
    time: Option<Time>,
    fields_type: FieldsType,
    #[serde(borrow)]
    fields_v1: &'a RawValue,
    #[serde(default)]
    subresource: String,
}

impl ManagedFields {
    /// Gives the same result as deserializing the JSON.
    pub fn from_json(json: &[u8]) -> serde_json::Result<ManagedFields> {
        let stored: Option<Vec<StoredEntry<'_>>> = json_text::parse(json).ok();
        match stored.and_then(|stored| stored.into_iter().map(entry).collect()) {
            Some(entries) => Ok(ManagedFields(Some(entries))),
            None => json_text::parse(json),
        }
    }
}

fn entry(stored: StoredEntry<'_>) -> Option<Entry> {
    let StoredEntry { manager, operation, api_version, time, fields_type, fields_v1, subresource } = stored;
    let fields = set(fields_v1.get()).filter(|_| !api_version.is_empty())?;
    Some(Entry { manager, operation, api_version, time, fields_type, fields, subresource })
}

fn set(json: &str) -> Option<Arc<FieldSet>> {
    SETS.with_borrow_mut(|sets| {
        if let Some(known) = sets.get(json) {
            return Some(known.clone());
        }
        let set = Arc::new(FieldSet::parse(&serde_json::from_str(json).ok()?)?);
        if sets.len() == SETS_MAX {
            sets.clear();
        }
        if json.len() <= SET_BYTES_MAX {
            sets.insert(json.to_owned(), set.clone());
        }
        Some(set)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn valid_and_invalid_managers_are_parsed_as_in_a_request() {
        let valid = r#"[{"manager":"m","operation":"Apply","apiVersion":"v1","fieldsType":"FieldsV1","fieldsV1":{"f:a":{}}}]"#;
        for (from, to) in [
            ("", ""),
            ("f:a", "a"),
            ("\"v1", "\""),
            ("manager", "x"),
            ("Apply", "x"),
            (valid, "[]"),
            (valid, "[{}]"),
            (valid, "1"),
        ] {
            let json = valid.replace(from, to);
            assert_eq!(
                ManagedFields::from_json(json.as_bytes()).ok(),
                serde_json::from_str(&json).ok(),
                "{json}"
            );
        }
    }
}
