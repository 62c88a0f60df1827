//! Printer columns of custom resources, which read their cells by JSON paths.
//! Counterpart: `customresource/tableconvertor`.

use jiff::Timestamp;
use labkit_api::Time;
use labkit_api::json::{list, text};
use labkit_api::json_path::JsonPath;
use serde_json::{Value, json};

use crate::table;

const CREATED: &str = "CreationTimestamp is a timestamp representing the server time when this object was created. It is not guaranteed to \
     be set in happens-before order across separate operations. Clients may not set this value. It is represented in \
     RFC3339 form and is in UTC.\n\nPopulated by the system. Read-only. Null for lists. More info: \
     https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#metadata";

#[derive(Debug)]
pub(crate) struct CustomColumn {
    name: String,
    kind: String,
    format: String,
    description: String,
    priority: i64,
    path: JsonPath,
}

/// Parses `additionalPrinterColumns`. A version without any gets the column Age.
pub(crate) fn parse(version: &Value) -> Vec<CustomColumn> {
    let column = |column: &Value| {
        let path = text(column, "jsonPath");
        let said = text(column, "description");
        CustomColumn {
            name: text(column, "name").to_owned(),
            kind: text(column, "type").to_owned(),
            format: text(column, "format").to_owned(),
            description: match said {
                "" => format!("Custom resource definition column (in JSONPath format): {path}"),
                said => said.to_owned(),
            },
            priority: column.get("priority").and_then(Value::as_i64).unwrap_or_default(),
            path: JsonPath::parse(&format!("{{{path}}}")).unwrap_or_default(),
        }
    };
    let columns = list(version, "additionalPrinterColumns");
    if columns.is_empty() {
        let age = json!({"name": "Age", "type": "date", "jsonPath": ".metadata.creationTimestamp", "description": CREATED});
        return vec![column(&age)];
    }
    columns.iter().map(column).collect()
}

impl CustomColumn {
    pub fn definition(&self) -> Value {
        json!({
            "name": self.name, "type": self.kind, "format": self.format, "description": self.description,
            "priority": self.priority,
        })
    }

    pub fn cell(&self, object: &Value, now: Timestamp) -> Value {
        let Some(value) = self.path.first(object).filter(|value| !value.is_null()) else {
            return Value::Null;
        };
        match self.kind.as_str() {
            "string" if value.is_array() || value.is_object() => {
                json!(labkit_api::canonical::sorted(value).to_string())
            }
            "string" => json!(labkit_api::canonical::go_text(value)),
            "integer" => value.as_f64().map_or(Value::Null, |number| json!(number.trunc() as i64)),
            "number" => value.as_f64().map_or(Value::Null, |number| json!(number)),
            "boolean" => value.as_bool().map_or(Value::Null, Value::Bool),
            "date" => match value.as_str() {
                Some(text) => match text.parse::<Timestamp>() {
                    Ok(time) => json!(table::since(Some(Time(time)), now)),
                    Err(_) => json!("<invalid>"),
                },
                None => Value::Null,
            },
            _ => Value::Null,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(kind: &str, path: &str, expected: Value) {
        let object = json!({"metadata": {"creationTimestamp": "2026-01-01T00:00:00Z", "labels": {"a.b/c": "x"}},
            "spec": {"replicas": 3, "ratio": 1.5, "on": true, "parts": [{"name": "p"}, {"name": "q"}], "map": {"k": "v"}},
            "status": {"conditions": [{"type": "Ready", "status": "True"}, {"type": "Done", "status": "False"}]}});
        let now = "2026-01-01T00:05:00Z".parse().unwrap();
        let version = json!({"additionalPrinterColumns": [{"name": "X", "type": kind, "jsonPath": path}]});
        assert_eq!(parse(&version)[0].cell(&object, now), expected, "{path}");
    }

    #[test]
    fn cells_are_found_by_their_paths() {
        check("integer", ".spec.replicas", json!(3));
        check("string", ".spec.replicas", json!("3"));
        check("number", ".spec.ratio", json!(1.5));
        check("boolean", ".spec.on", json!(true));
        check("date", ".metadata.creationTimestamp", json!("5m"));
        check("string", ".spec.parts[1].name", json!("q"));
        check("string", ".spec.parts[-1].name", json!("q"));
        check("string", ".spec.parts[*].name", json!("p"));
        check("string", ".spec.map", json!(r#"{"k":"v"}"#));
        check("string", ".metadata.labels.a\\.b/c", json!("x"));
        check("string", ".metadata.labels['a\\.b/c']", json!("x"));
        check("string", ".status.conditions[?(@.type==\"Ready\")].status", json!("True"));
        check("string", ".status.conditions[?(@.type=='Done')].status", json!("False"));
    }

    #[test]
    fn missing_values_are_empty_cells() {
        for path in [
            ".spec.none",
            ".spec.parts[7].name",
            ".spec.replicas.x",
            ".spec.parts[?(@.name==1)]",
            ".x[",
            ".x[?(]",
        ] {
            check("string", path, Value::Null);
        }
        check("integer", ".spec.on", Value::Null);
    }
}
