//! Computes the patch of kubectl's client-side apply. Counterparts: `CreateThreeWayMergePatch` of
//! `k8s.io/apimachinery/pkg/util/strategicpatch`, `util.GetModifiedConfiguration` of kubectl.

use serde_json::{Map, Value, json};

use super::keys::{Schema, Strategy};
use super::list::{holds_objects, identity, sort_by_order, without_duplicates};
use super::strategic::{DELETE_FROM_LIST, Mode, PATCH, RETAIN_KEYS, SET_ORDER, merge_map};
use crate::canonical::{escape_html, go_text, sorted};
use crate::resource::GroupVersionKind;
use crate::status::Status;

/// The annotation with the last applied configuration.
pub const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// Adds the annotation [`LAST_APPLIED`], which contains the object itself, as kubectl does.
pub fn with_last_applied(object: &Value) -> Value {
    let mut annotated = object.clone();
    if !annotated["metadata"]["annotations"].is_object() {
        annotated["metadata"]["annotations"] = json!({});
    }
    let annotations =
        annotated["metadata"]["annotations"].as_object_mut().expect("made an object just above");
    annotations.shift_remove(LAST_APPLIED);
    let text = escape_html(&sorted(&annotated).to_string());
    annotated["metadata"]["annotations"][LAST_APPLIED] = json!(format!("{text}\n"));
    annotated
}

/// Returns the last applied configuration of a live object, if it has one.
pub fn last_applied(live: &Value) -> Option<Value> {
    serde_json::from_str(live.get("metadata")?.get("annotations")?.get(LAST_APPLIED)?.as_str()?).ok()
}

/// Returns the strategic merge patch that changes `live` to the values in `modified`, and deletes fields that are in
/// `last_applied` but not in `modified`. `last_applied` is null for an object that was never applied.
///
/// If a list element has no merge key, kubectl fails. This function returns all of `modified` instead, so that the
/// server reports the error.
pub fn apply_patch(gvk: &GroupVersionKind, last_applied: &Value, modified: &Value, live: &Value) -> Value {
    let fields = |value: &Value| value.as_object().cloned().unwrap_or_default();
    let (last_applied, wanted, live) = (fields(last_applied), fields(modified), fields(live));
    let schema = Schema::of(gvk);
    let patch = || -> Result<Map<String, Value>, Status> {
        let changes = diff_maps(&live, &wanted, schema, false, DiffKind::ChangesAndAdditions)?;
        let mut patch = diff_maps(&last_applied, &wanted, schema, false, DiffKind::Deletions)?;
        merge_map(&mut patch, &changes, schema, Mode::Patch)?;
        Ok(patch)
    };
    patch().map_or_else(|_| modified.clone(), |patch| sorted(&Value::Object(patch)))
}

/// The kind of differences that a diff contains.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DiffKind {
    ChangesAndAdditions,
    Deletions,
}

use DiffKind::{ChangesAndAdditions, Deletions};

/// Returns the patch from `original` to `modified`. It is empty if there are no differences of the requested kind.
fn diff_maps(
    original: &Map<String, Value>,
    modified: &Map<String, Value>,
    schema: Schema,
    retain_keys: bool,
    wanted: DiffKind,
) -> Result<Map<String, Value>, Status> {
    let mut patch = Map::new();
    for (name, new) in modified {
        let (inner, strategy) = schema.field(name);
        match (original.get(name), new) {
            // The field is replaced as a whole, so it is always sent.
            (Some(Value::Object(_)), Value::Object(_)) if strategy.replaces() => {
                if wanted == ChangesAndAdditions {
                    patch.insert(name.clone(), new.clone());
                }
            }
            (Some(Value::Object(old)), Value::Object(new)) => {
                let changes = diff_maps(old, new, inner, strategy.retains_keys(), wanted)?;
                if !changes.is_empty() {
                    patch.insert(name.clone(), Value::Object(changes));
                }
            }
            (Some(Value::Array(old)), Value::Array(new)) if strategy.merges_lists() => {
                let diff = diff_lists(old, new, inner, strategy, wanted)?;
                let directive = |prefix: &str| format!("{prefix}/{name}");
                let entries = [
                    (name.clone(), diff.changes),
                    (directive(DELETE_FROM_LIST), diff.deletions),
                    (directive(SET_ORDER), diff.order),
                ];
                let entries = entries.into_iter().filter(|(_, list)| !list.is_empty());
                patch.extend(entries.map(|(name, list)| (name, Value::Array(list))));
            }
            (old, new) => {
                if wanted == ChangesAndAdditions && old != Some(new) {
                    patch.insert(name.clone(), new.clone());
                }
            }
        }
    }
    let mut gone = original.iter().filter(|(name, _)| !modified.contains_key(*name));
    let loses_a_value = gone.clone().any(|(_, value)| !value.is_null());
    if wanted == Deletions {
        patch.extend(gone.by_ref().map(|(name, _)| (name.clone(), Value::Null)));
    }
    if retain_keys && (!patch.is_empty() || loses_a_value) {
        let mut names: Vec<&String> =
            modified.iter().filter(|(_, value)| !value.is_null()).map(|(name, _)| name).collect();
        names.sort();
        if !names.is_empty() {
            patch.insert(RETAIN_KEYS.to_owned(), json!(names));
        }
    }
    Ok(patch)
}

/// The difference between two lists that are merged.
#[derive(Default)]
struct ListDiff {
    /// Elements to merge, followed by deletions by key.
    changes: Vec<Value>,
    /// Scalars to delete.
    deletions: Vec<Value>,
    order: Vec<Value>,
}

fn diff_lists(
    original: &[Value],
    modified: &[Value],
    inner: Schema,
    strategy: Strategy,
    wanted: DiffKind,
) -> Result<ListDiff, Status> {
    if original.is_empty() {
        let changes = if wanted == ChangesAndAdditions { modified.to_vec() } else { Vec::new() };
        return Ok(ListDiff { changes, ..Default::default() });
    }
    if holds_objects(original, modified)? != Some(true) {
        return Ok(diff_scalars(original, modified, wanted));
    }
    let key = strategy.merge_key().unwrap_or_default();
    let mut diff = diff_objects(original, modified, inner, strategy, wanted)?;
    diff.changes = sort_by_order(diff.changes, modified, Some(key));
    let keys = |list: &[Value]| list.iter().map(|item| item.get(key).cloned()).collect::<Vec<_>>();
    let reordered = wanted == ChangesAndAdditions && keys(original) != keys(modified);
    if !diff.changes.is_empty() || reordered {
        let mut order = modified.iter().map(|item| json!({key: item[key]})).collect();
        diff.order.append(&mut order);
    }
    Ok(diff)
}

/// Compares elements with equal keys. If a key occurs more than once, its elements are paired in order.
fn diff_objects(
    original: &[Value],
    modified: &[Value],
    inner: Schema,
    strategy: Strategy,
    wanted: DiffKind,
) -> Result<ListDiff, Status> {
    let key = strategy.merge_key().unwrap_or_default();
    let mut changes = Vec::new();
    let mut unmatched: Vec<(String, &Value)> = Vec::with_capacity(original.len());
    for item in original {
        unmatched.push((go_text(identity(item, Some(key))?), item));
    }
    for new in modified {
        let new_key = identity(new, Some(key))?;
        let text = go_text(new_key);
        let matched = unmatched.iter().position(|(old_key, _)| *old_key == text);
        let Some(matched) = matched else {
            if wanted == ChangesAndAdditions {
                changes.push(new.clone());
            }
            continue;
        };
        let (_, old) = unmatched.remove(matched);
        let (Value::Object(old), Value::Object(new)) = (old, new) else { continue };
        let mut change = diff_maps(old, new, inner, strategy.retains_keys(), wanted)?;
        if !change.is_empty() {
            change.insert(key.to_owned(), new_key.clone());
            changes.push(Value::Object(change));
        }
    }
    if wanted == Deletions {
        unmatched.sort_by(|left, right| left.0.cmp(&right.0));
        changes.extend(unmatched.iter().map(|(_, item)| json!({key: item[key], PATCH: "delete"})));
    }
    Ok(ListDiff { changes, ..Default::default() })
}

/// Compares lists of scalars. Like kubectl, it sorts the original list first. So deletions are sorted, and an order
/// that is not alphabetical is sent even if it did not change.
fn diff_scalars(original: &[Value], modified: &[Value], wanted: DiffKind) -> ListDiff {
    let mut original = original.to_vec();
    original.sort_by_key(go_text);
    let reordered = wanted == ChangesAndAdditions && original != modified;
    let mut additions = Vec::new();
    for item in modified {
        match original.iter().position(|old| old == item) {
            Some(matched) => _ = original.remove(matched),
            None => additions.push(item.clone()),
        }
    }
    let (changes, deletions) = match wanted {
        ChangesAndAdditions => (additions, Vec::new()),
        Deletions => (Vec::new(), without_duplicates(original)),
    };
    let order = if reordered || !deletions.is_empty() { modified.to_vec() } else { Vec::new() };
    ListDiff { changes, deletions, order }
}
