//! Merges and orders the lists of a strategic merge patch.

use serde_json::{Map, Value};

use super::keys::{Schema, Strategy};
use super::strategic::{Mode, PATCH, bad_patch_type, merge_map, unexpected, without_directives};
use crate::canonical::go_text;
use crate::json::{Fields, equal};
use crate::status::Status;

/// Merges a patch's list into the original, by merge key or as a set.
pub(super) fn merge(
    mut original: Vec<Value>,
    patch: &[Value],
    inner: Schema,
    strategy: Strategy,
    mode: Mode,
) -> Result<Vec<Value>, Status> {
    let Some(of_objects) = holds_objects(&original, patch)? else { return Ok(original) };
    if !of_objects {
        let server_order = keys(&original, None);
        original.extend(patch.iter().cloned());
        return arrange(without_duplicates(original), patch, &server_order, None);
    }
    let Some(key) = strategy.merge_key() else {
        return Err(unexpected("cannot merge lists without merge key".to_owned()));
    };
    let changes = apply_element_directives(&mut original, patch, key, mode)?;
    let known = original.len();
    let mut merged = original;
    for change in &changes {
        let wanted = identity(change, Some(key))?;
        match merged.iter().position(|item| item.field(key) == Some(wanted)) {
            Some(index) => {
                let fields = merged[index].as_object_mut().expect("an element with a key is an object");
                merge_map(fields, object(change)?, inner, mode)?;
            }
            None => merged.extend(without_directives(change, mode)),
        }
    }
    let server_order = keys(&merged[..known], Some(key));
    arrange(merged, changes, &server_order, Some(key))
}

/// Applies the `$patch` directives of list elements. Returns the patch's other elements.
fn apply_element_directives<'a>(
    original: &mut Vec<Value>,
    patch: &'a [Value],
    key: &str,
    mode: Mode,
) -> Result<Vec<&'a Value>, Status> {
    let mut changes = Vec::new();
    let mut replace = false;
    for change in patch {
        let fields = object(change)?;
        let Some(directive) = fields.field(PATCH) else {
            changes.push(change);
            continue;
        };
        match directive.as_str() {
            Some("delete") => {
                let gone = identity(change, Some(key))?;
                original.retain(|item| item.field(key) != Some(gone));
            }
            Some("replace") => replace = true,
            Some("merge") => {
                return Err(unexpected("merging lists cannot yet be specified in the patch".to_owned()));
            }
            _ => return Err(bad_patch_type(directive, fields)),
        }
    }
    if replace {
        let elements = std::mem::take(&mut changes);
        *original = elements.iter().filter_map(|element| without_directives(element, mode)).collect();
    }
    Ok(changes)
}

/// Returns the `server_order` for [`arrange`]: the server's elements, followed by one new element of the patch for each
/// element that the patch deletes. Upstream reuses the positions of deleted elements in this way.
pub(super) fn known_order(server: &[Value], patch: &[Value], merge_key: Option<&str>) -> Vec<Option<Value>> {
    let (deletions, elements): (Vec<&Value>, Vec<&Value>) = patch.iter().partition(|item| is_deletion(item));
    let deleted = deletions.iter().filter(|item| index(server, item, merge_key).is_some()).count();
    let new = elements.into_iter().filter(|item| index(server, item, merge_key).is_none());
    keys(server.iter().chain(new.take(deleted)), merge_key)
}

/// Returns the [`identity`] of each element that has one.
fn keys<'a>(items: impl IntoIterator<Item = &'a Value>, merge_key: Option<&str>) -> Vec<Option<Value>> {
    items.into_iter().map(|item| identity(item, merge_key).ok().cloned()).collect()
}

/// Orders a merged list. Elements of the patch follow `order`, and the others follow `server_order`. Of one element
/// from each group, the patch's comes first, unless `server_order` has both in the opposite order. Deletions come last.
pub(super) fn arrange<'a>(
    merged: Vec<Value>,
    order: impl IntoIterator<Item = &'a Value>,
    server_order: &[Option<Value>],
    merge_key: Option<&str>,
) -> Result<Vec<Value>, Status> {
    merged.iter().try_for_each(|item| identity(item, merge_key).map(drop))?;
    let order = order.into_iter().map(|item| identity(item, merge_key)).collect::<Result<Vec<_>, _>>()?;
    let mut arranged = Vec::with_capacity(merged.len());
    let (mut of_patch, mut of_server) = (Vec::new(), Vec::new());
    for item in merged {
        let key = identity(&item, merge_key)?;
        let in_patch = order.iter().position(|own| own.equals(key));
        let on_server = server_order.iter().position(|own| equal(own.as_ref(), Some(key)));
        let rank = (is_deletion(&item), in_patch.or(on_server).unwrap_or(usize::MAX));
        if in_patch.is_some() { &mut of_patch } else { &mut of_server }.push((rank, on_server, item));
    }
    let [mut of_patch, mut of_server] = [of_patch, of_server].map(|mut group| {
        group.sort_by_key(|(rank, ..)| *rank);
        group.into_iter().peekable()
    });
    while let (Some((_, server, _)), Some((_, patch, _))) = (of_server.peek(), of_patch.peek()) {
        let server_first = server.zip(*patch).is_some_and(|(server, patch)| server < patch);
        arranged.extend(if server_first { of_server.next() } else { of_patch.next() }.map(|(.., item)| item));
    }
    arranged.extend(of_patch.chain(of_server).map(|(.., item)| item));
    Ok(arranged)
}

/// Sorts elements by their position in `order`. Deletions come last.
pub(super) fn sort_by_order(mut items: Vec<Value>, order: &[Value], merge_key: Option<&str>) -> Vec<Value> {
    let place = |item: &Value| index(order, item, merge_key).unwrap_or(usize::MAX);
    items.sort_by_key(|item| (is_deletion(item), place(item)));
    items
}

fn is_deletion(item: &Value) -> bool {
    item.field(PATCH).and_then(Value::as_str) == Some("delete")
}

fn index(list: &[Value], wanted: &Value, merge_key: Option<&str>) -> Option<usize> {
    let same = |item: &Value| match merge_key {
        Some(key) => item.field(key) == wanted.field(key),
        None => item == wanted,
    };
    list.iter().position(same)
}

/// Returns the value that identifies a list element: its merge key or the element itself.
pub(super) fn identity<'a>(item: &'a Value, merge_key: Option<&str>) -> Result<&'a Value, Status> {
    let Some(key) = merge_key else { return Ok(item) };
    let fields = object(item)?;
    fields.field(key).ok_or_else(|| {
        unexpected(format!("map: {} does not contain declared merge key: {key}", go_text(item)))
    })
}

/// Whether both lists contain objects rather than scalars. Returns `None` if both are empty.
pub(super) fn holds_objects(left: &[Value], right: &[Value]) -> Result<Option<bool>, Status> {
    let mut items = left.iter().chain(right);
    let Some(first) = items.next() else { return Ok(None) };
    if first.is_array() {
        return Err(Status::failure(422, "", "lists of lists are not supported"));
    }
    if items.any(|item| std::mem::discriminant(item) != std::mem::discriminant(first)) {
        let lists = Value::from(vec![Value::from(left), Value::from(right)]);
        return Err(unexpected(format!("list element types are not identical: {}", go_text(&lists))));
    }
    Ok(Some(first.is_object()))
}

pub(super) fn without_duplicates(items: Vec<Value>) -> Vec<Value> {
    let mut unique: Vec<Value> = Vec::with_capacity(items.len());
    for item in items {
        if !unique.contains(&item) {
            unique.push(item);
        }
    }
    unique
}

fn object(value: &Value) -> Result<&Map<String, Value>, Status> {
    value.as_object().ok_or_else(|| not_a_map(value))
}

fn not_a_map(value: &Value) -> Status {
    unexpected(format!("expected a map, but received: {}", go_text(value)))
}
