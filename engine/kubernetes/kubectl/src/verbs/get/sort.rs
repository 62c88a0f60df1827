//! `--sort-by`. Unlike upstream's sort, this one is stable: equal values keep the order of the server.

use labkit_api::Quantity;
use labkit_api::canonical::go_text;
use labkit_api::json_path::{JsonPath, MissingKeys};
use serde_json::Value;

use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::output::complete_path;

/// Sorts the entries by a field of their objects. Entries without the field come first.
pub(super) fn sort(kubectl: &Kubectl, entries: &mut Vec<Value>, object_of: fn(&Value) -> &Value) -> Result {
    let field = kubectl.flags.string("sort-by");
    if field.is_empty() || entries.is_empty() {
        return Ok(());
    }
    let field = complete_path(field)?;
    let path = JsonPath::parse(&field)?;
    let mut keys = Vec::new();
    for entry in entries.iter() {
        let found = path.find(object_of(entry), MissingKeys::Allow)?;
        keys.push(found.first().and_then(|values| values.first().copied()));
    }
    if keys.iter().all(Option::is_none) {
        return Err(error!("couldn't find any field with path {field:?} in the list of objects"));
    }
    let mut texts = Vec::new();
    for key in keys {
        texts.push(match key {
            None | Some(Value::Null) => None,
            Some(Value::Bool(_) | Value::Array(_) | Value::Object(_)) if entries.len() > 1 => {
                return Err(error!("Field {field} is an unsortable type: it must be a number or a string"));
            }
            Some(key) => Some(go_text(key)),
        });
    }
    let are_amounts = texts.iter().flatten().all(|text| Quantity::parse(text).is_ok());
    let mut pairs: Vec<_> = texts.into_iter().zip(entries.drain(..)).collect();
    if are_amounts {
        pairs.sort_by_cached_key(|(text, _)| text.as_deref().and_then(|text| Quantity::parse(text).ok()));
    } else {
        pairs.sort_by(|(left, _), (right, _)| left.cmp(right));
    }
    // As upstream, the entries without the field are reversed.
    let missing = pairs.partition_point(|(text, _)| text.is_none());
    pairs[..missing].reverse();
    entries.extend(pairs.into_iter().map(|(_, entry)| entry));
    Ok(())
}
