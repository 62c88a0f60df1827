//! Tables, the format that `kubectl get` requests. Counterpart: `pkg/printers/internalversion`.

use std::time::Duration;

use jiff::Timestamp;
use labkit_api::duration::human_duration;
use labkit_api::json::string_map;
use labkit_api::{Object, Time};
use serde_json::{Value, json};

use crate::kind::Kind;

/// `includeObject`: the form of the object that a row contains besides its cells.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IncludeObject {
    Metadata,
    Object,
    None,
}

/// Returns the `columnDefinitions` of a kind.
pub fn column_definitions(kind: &Kind) -> Value {
    let name = json!({
        "name": "Name", "type": "string", "format": "name",
        "description": "Name must be unique within a namespace. Is required when creating resources, although some \
                        resources may allow a client to request the generation of an appropriate name \
                        automatically.",
        "priority": 0,
    });
    if let Some(custom) = kind.custom {
        let own = custom.columns.iter().cloned();
        return Value::Array([name].into_iter().chain(own).collect());
    }
    let others = kind.columns.iter().map(|column| {
        json!({
            "name": column.name, "type": column.format, "format": "", "description": column.description,
            "priority": column.priority,
        })
    });
    let name = has_leading_name_column(kind).then_some(name);
    Value::Array(name.into_iter().chain(others).collect())
}

/// Whether NAME is the first column. This is true for all kinds except events.
fn has_leading_name_column(kind: &Kind) -> bool {
    kind.columns.iter().all(|column| column.name != "Name")
}

/// Returns the table row of an object.
pub fn row(kind: &Kind, object: &Object, include: IncludeObject, now: Timestamp) -> Value {
    let mut cells = kind.strategy.cells(object, now);
    let columns = kind.custom.map_or(kind.columns.len(), |custom| custom.columns.len());
    debug_assert_eq!(cells.len(), columns, "{} has a cell for each column", kind.plural);
    if has_leading_name_column(kind) {
        cells.insert(0, json!(kind.strategy.name_cell(object)));
    }
    match include {
        IncludeObject::None => json!({"cells": cells}),
        IncludeObject::Object => json!({"cells": cells, "object": object.to_value()}),
        IncludeObject::Metadata => json!({"cells": cells, "object": partial_object(object)}),
    }
}

/// Converts an object to `PartialObjectMetadata`.
pub fn partial_object(object: &Object) -> Value {
    json!({"kind": "PartialObjectMetadata", "apiVersion": "meta.k8s.io/v1", "metadata": object.metadata})
}

/// Returns the cell AGE.
pub fn age(object: &Object, now: Timestamp) -> Value {
    Value::String(since(object.metadata.creation_timestamp, now))
}

/// Returns the time since `time`, such as `5m`.
pub(crate) fn since(time: Option<Time>, now: Timestamp) -> String {
    let Some(Time(time)) = time else { return "<unknown>".to_owned() };
    let seconds = now.as_second() - time.as_second();
    if seconds < -1 {
        return "<invalid>".to_owned();
    }
    human_duration(Duration::from_secs(u64::try_from(seconds).unwrap_or_default()))
}

/// Parses a timestamp.
pub(crate) fn time(value: Option<&Value>) -> Option<Time> {
    value.and_then(Value::as_str).and_then(|text| text.parse().ok()).map(Time)
}

/// Returns the text, or `<none>` if it is empty.
pub(crate) fn or_none(text: &str) -> Value {
    Value::String(if text.is_empty() { "<none>".to_owned() } else { text.to_owned() })
}

/// Formats a number or percentage; `missing` if there is none.
pub(crate) fn number_or(value: Option<&Value>, missing: &str) -> String {
    match value {
        None => missing.to_owned(),
        Some(Value::String(text)) => text.clone(),
        Some(other) => other.to_string(),
    }
}

/// Formats labels as `a=b,c=d`, or `<none>`.
pub(crate) fn labels(value: Option<&Value>) -> Value {
    let pairs: Vec<String> = string_map(value).iter().map(|(key, value)| format!("{key}={value}")).collect();
    or_none(&pairs.join(","))
}
