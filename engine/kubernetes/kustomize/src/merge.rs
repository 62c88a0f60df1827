//! Kustomize's strategic merge patch. Counterpart: `kyaml/yaml/merge2`.
//!
//! It differs from the API server's in `labkit_api::patch`: the items of a patch come first in a merged list, ports are
//! also matched by protocol, `$patch` is the only directive, and the lists of custom resources are always replaced.

use labkit_api::GroupVersionKind;
use labkit_api::json::Json;
use labkit_api::patch::{PatchSchema, PatchStrategy};
use serde_json::{Map, Value};

use crate::error::{Error, Result, invalid};
use crate::limits::check_list;

const DIRECTIVE: &str = "$patch";

/// Returns the patched object, or `None` if the patch deletes it.
pub(crate) fn merge(object: Value, patch: &Value, gvk: &GroupVersionKind) -> Result<Option<Value>> {
    let schema = PatchSchema::of(gvk);
    let is_built_in = schema.name() != Some("meta.v1.AnyObject");
    let field = Field { name: "", schema: is_built_in.then_some(schema), strategy: PatchStrategy::default() };
    merge_value(object, patch, field)
}

#[derive(Clone, Copy)]
struct Field<'a> {
    name: &'a str,
    schema: Option<PatchSchema>,
    strategy: PatchStrategy,
}

impl Field<'_> {
    fn inner(self, name: &str) -> Field<'_> {
        let (schema, strategy) = self.schema.map(|schema| schema.field(name)).unzip();
        Field { name, schema, strategy: strategy.unwrap_or_default() }
    }
}

/// `old` is null for a new field.
fn merge_value(old: Value, patch: &Value, field: Field<'_>) -> Result<Option<Value>> {
    if !old.is_null() && !patch.is_null() && node_kind(&old) != node_kind(patch) {
        let name = field.name;
        return Err(invalid!(
            "wrong node kind: expected {} but got {} in {name}",
            node_kind(&old),
            node_kind(patch)
        ));
    }
    match patch {
        Value::Null => Ok(None),
        Value::Object(changes) => merge_map(old, changes, field),
        Value::Array(changes) if field.strategy.merges_lists() => merge_list(old, changes, field),
        _ => Ok(Some(patch.clone())),
    }
}

fn node_kind(value: &Value) -> &'static str {
    match value {
        Value::Object(_) => "MappingNode",
        Value::Array(_) => "SequenceNode",
        _ => "ScalarNode",
    }
}

/// Returns what remains of the old value under a directive, or `None` if the field is deleted.
fn remainder(old: Value, directive: Option<&Value>) -> Result<Option<Value>> {
    match directive.map(Json::text) {
        None | Some("merge") => Ok(Some(old)),
        Some("replace") => Ok(Some(Value::Null)),
        Some("delete") => Ok(None),
        Some(other) => Err(invalid!("unknown patch strategy '{other}'")),
    }
}

fn merge_map(old: Value, changes: &Map<String, Value>, field: Field<'_>) -> Result<Option<Value>> {
    let mut fields = match remainder(old, changes.get(DIRECTIVE))? {
        None => return Ok(None),
        Some(Value::Object(fields)) => fields,
        Some(_) => Map::new(),
    };
    for (name, change) in changes.iter().filter(|(name, _)| *name != DIRECTIVE) {
        let old = fields.get_mut(name).map_or(Value::Null, Value::take);
        match merge_value(old, change, field.inner(name))? {
            Some(value) => fields.insert(name.clone(), value),
            None => fields.swap_remove(name),
        };
    }
    Ok(Some(Value::Object(fields)))
}

fn merge_list(old: Value, changes: &[Value], field: Field<'_>) -> Result<Option<Value>> {
    let is_directive = |item: &&Value| item.get(DIRECTIVE).is_some() && item.entries().len() == 1;
    let directive = changes.iter().find(is_directive).map(|item| &item[DIRECTIVE]);
    let items = match remainder(old, directive)? {
        None => return Ok(None),
        Some(Value::Array(items)) => items,
        Some(_) => Vec::new(),
    };
    let changes: Vec<&Value> = changes.iter().filter(|item| !is_directive(item)).collect();
    check_list(items.len() + changes.len())?;
    let Some(key) = field.strategy.merge_key() else {
        let mut union = Vec::new();
        for item in changes.into_iter().chain(&items) {
            if !union.contains(item) {
                union.push(item.clone());
            }
        }
        return Ok(Some(Value::Array(union)));
    };
    merge_items(items, &changes, key, field).map(|items| Some(Value::Array(items)))
}

fn merge_items(mut items: Vec<Value>, changes: &[&Value], key: &str, field: Field<'_>) -> Result<Vec<Value>> {
    let second_key = match key {
        "port" | "containerPort" => "protocol",
        "topologyKey" => "whenUnsatisfiable",
        _ => key,
    };
    check_items(&items, changes, key, field.name)?;
    let has_second_key = |item: &Value| second_key != key && !item[second_key].is_null();
    let uses_second_key = items.iter().chain(changes.iter().copied()).any(has_second_key);
    let mut front = Vec::new();
    for change in changes {
        let is_same = |item: &Value| item[key] == change[key] && item[second_key] == change[second_key];
        let is_ambiguous =
            |item: &Value| item[key] == change[key] && has_second_key(item) != has_second_key(change);
        // Kustomize ignores the change of a port if only one side names the protocol.
        let is_vague_deletion = uses_second_key && !has_second_key(change) && change[DIRECTIVE] == "delete";
        if is_vague_deletion || items.iter().any(is_ambiguous) {
            continue;
        }
        let Some(index) = items.iter().position(is_same) else {
            front.extend(merge_value(Value::Null, change, field)?);
            continue;
        };
        let merged = merge_value(items.remove(index), change, field)?;
        match merged {
            Some(item) if uses_second_key => items.insert(index, item),
            item => front.extend(item),
        }
    }
    front.extend(items);
    Ok(front)
}

/// Refuses the lists from which Kustomize drops items or changes without a message.
fn check_items(items: &[Value], changes: &[&Value], key: &str, list: &str) -> Result {
    let is_repeated = |(index, item): (usize, &Value)| {
        items[..index].iter().any(|other| other[key] == item[key] && other["protocol"] == item["protocol"])
    };
    let problem = if items.iter().chain(changes.iter().copied()).any(|item| item[key].is_null()) {
        format!("an item without {key:?}")
    } else if key != "topologyKey" && items.iter().enumerate().any(is_repeated) {
        format!("two items with the same {key:?}")
    } else if changes.iter().any(|change| change[DIRECTIVE] == "replace") {
        "\"$patch: replace\" inside an item".to_owned()
    } else {
        return Ok(());
    };
    Err(Error::unsupported(format!("a Kustomize patch of the list {list:?} with {problem}")))
}
