//! Checks a JSON object against the schema of its kind. Counterpart: strict decoding in
//! `k8s.io/apimachinery/pkg/runtime/serializer/json`.

use std::collections::BTreeSet;
use std::fmt;

use serde_json::{Map, Value};

use super::schema::{Cardinality, Element, Field, Struct};
use super::texts;
use crate::resource::GroupVersionKind;

/// Maximum number of unknown fields in an error message.
const REPORTED_FIELDS_MAX: usize = 100;

/// A type error, with the messages of both decoders that upstream uses.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TypeError {
    /// Message of `encoding/json`.
    pub json: String,
    /// Upstream's message for this error if it occurs in the result of a strategic merge patch.
    pub converted: String,
}

impl From<String> for TypeError {
    fn from(text: String) -> TypeError {
        TypeError { converted: text.clone(), json: text }
    }
}

impl From<TypeError> for String {
    fn from(error: TypeError) -> String {
        error.json
    }
}

impl fmt::Display for TypeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.json)
    }
}

/// Removes unknown fields and returns an error for each: `unknown field "spec.foo"`. Also removes empty fields that Go
/// omits, such as `hostNetwork: false`. Fails with Go's message if a field has the wrong type. Kinds that are not in
/// `proto/` are not changed.
pub fn prune_unknown(gvk: &GroupVersionKind, object: &mut Value) -> Result<Vec<String>, TypeError> {
    let Some(kind) = Struct::of_kind(gvk) else { return Ok(Vec::new()) };
    let mut unknown = Vec::new();
    let Value::Object(fields) = object else {
        let error = format!("json: cannot unmarshal {} into Go value of type {}", go_name(object), gvk.kind);
        return Err(error.into());
    };
    let pruned = prune(kind, fields, &Path::ROOT, &mut unknown);
    if fields.keys().take(2).ne(["apiVersion", "kind"]) {
        let meta = ["apiVersion", "kind"].map(|name| (name, fields.shift_remove(name)));
        for (index, (name, value)) in meta.into_iter().enumerate() {
            if let Some(value) = value {
                fields.shift_insert(index.min(fields.len()), name.to_owned(), value);
            }
        }
    }
    pruned.map(|()| unknown)
}

/// A path within an object, linked from the innermost step outwards. It is formatted only for error messages.
struct Path<'a> {
    outer: Option<&'a Path<'a>>,
    step: Step<'a>,
}

#[derive(Clone, Copy)]
enum Step<'a> {
    Root,
    Field(&'a str),
    /// A key of a map.
    Key(&'a str),
    /// An index of a list.
    Index(usize),
}

impl<'a> Path<'a> {
    const ROOT: Path<'static> = Path { outer: None, step: Step::Root };

    fn then(&'a self, step: Step<'a>) -> Path<'a> {
        Path { outer: Some(self), step }
    }

    /// Formats the path with indices and map keys, as in the errors of strict decoding.
    fn full(&self) -> String {
        let outer = self.outer.map(Path::full).unwrap_or_default();
        match self.step {
            Step::Root => outer,
            Step::Index(index) => format!("{outer}[{index}]"),
            Step::Field(name) | Step::Key(name) if outer.is_empty() => name.to_owned(),
            Step::Field(name) | Step::Key(name) => format!("{outer}.{name}"),
        }
    }

    /// Formats the path without indices and map keys, as in Go's errors.
    fn plain(&self) -> String {
        let outer = self.outer.map(Path::plain).unwrap_or_default();
        match self.step {
            Step::Root | Step::Index(_) | Step::Key(_) => outer,
            Step::Field(name) if outer.is_empty() => name.to_owned(),
            Step::Field(name) => format!("{outer}.{name}"),
        }
    }
}

fn prune(
    of: &'static Struct,
    fields: &mut Map<String, Value>,
    path: &Path<'_>,
    unknown: &mut Vec<String>,
) -> Result<(), TypeError> {
    let known = of.fields();
    let mut drop = BTreeSet::new();
    for (name, value) in fields.iter_mut() {
        let at = path.then(Step::Field(name));
        match known.get(name.as_str()) {
            Some(field) => {
                check(of, field, value, &at, unknown)?;
                if field.is_omitted && is_empty(value) {
                    drop.insert(name.clone());
                }
            }
            // An object within an object, such as a volume claim template, may have these fields.
            None if matches!(name.as_str(), "apiVersion" | "kind")
                && (path.outer.is_none() || of.is_kind()) => {}
            None => {
                if unknown.len() < REPORTED_FIELDS_MAX {
                    unknown.push(format!("unknown field {:?}", at.full()));
                }
                drop.insert(name.clone());
            }
        }
    }
    if !drop.is_empty() {
        fields.retain(|name, _| !drop.contains(name));
    }
    Ok(())
}

/// Whether the value is Go's zero value. An object with fields is never a zero value.
fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Bool(flag) => !flag,
        Value::Number(number) => number.as_f64() == Some(0.0),
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty(),
    }
}

fn check(
    of: &Struct,
    field: &Field,
    value: &mut Value,
    path: &Path<'_>,
    unknown: &mut Vec<String>,
) -> Result<(), TypeError> {
    let go = &field.go;
    let refuse = |value: &Value, at: &Path<'_>, go: &str| {
        // The converter goes by the underlying type.
        let plain = match field.cardinality {
            _ if go != field.options.go_type => go,
            Cardinality::Map => "map[",
            _ => "string",
        };
        let (found, of, at) = (go_name(value), of.short_name(), at.plain());
        Err(TypeError {
            json: format!("json: cannot unmarshal {found} into Go struct field {of}.{at} of type {go}"),
            converted: unconvertible(value, plain),
        })
    };
    let mut single = |value: &mut Value, at: &Path<'_>| {
        let fits = match (&field.element, &mut *value) {
            (Element::Struct(inner), Value::Object(fields)) => return prune(inner, fields, at, unknown),
            (Element::Struct(_), _) => false,
            (Element::Bool, value) => value.is_boolean(),
            (Element::Integer, value) => value.is_i64(),
            (Element::Text, value) => value.is_string(),
            (Element::Bytes, Value::String(text)) => return Ok(texts::normalize_base64(text)?),
            (Element::Time, Value::String(text)) => return Ok(texts::check_time(text)?),
            (Element::Bytes | Element::Time, _) => false,
            (Element::Quantity, value) => return Ok(texts::normalize_quantity(value)?),
            (Element::TextOrNumber, value) => value.is_string() || value.is_number(),
            (Element::Texts, Value::Array(items)) => items.iter().all(Value::is_string),
            (Element::Texts, _) => false,
            (Element::Number, value) => value.is_number(),
            (Element::SchemaOr(schema), Value::Object(fields)) => {
                return prune(schema, fields, at, &mut Vec::new());
            }
            (Element::SchemaOr(schema), Value::Array(items)) => {
                let mut schemas = items.iter_mut().filter_map(Value::as_object_mut);
                return schemas.try_for_each(|fields| prune(schema, fields, at, &mut Vec::new()));
            }
            (Element::SchemaOr(_), _) => true,
            (Element::Any, _) => true,
        };
        if fits { Ok(()) } else { refuse(value, at, go) }
    };
    match (field.cardinality, value) {
        (_, Value::Null) => Ok(()),
        (Cardinality::Map, Value::Object(entries)) => entries
            .iter_mut()
            .filter(|(_, entry)| !entry.is_null())
            .try_for_each(|(key, entry)| single(entry, &path.then(Step::Key(key)))),
        (Cardinality::Map, value) if !field.options.go_type.is_empty() => {
            refuse(value, path, &field.options.go_type)
        }
        (Cardinality::Map, value) => refuse(value, path, &format!("map[string]{go}")),
        (Cardinality::List, Value::Array(items)) => items
            .iter_mut()
            .enumerate()
            .try_for_each(|(index, item)| single(item, &path.then(Step::Index(index)))),
        (Cardinality::List, value) => refuse(value, path, &format!("[]{go}")),
        (Cardinality::One, value) => single(value, path),
    }
}

/// Returns the converter's message for a value that is not of Go's type `go`.
fn unconvertible(value: &Value, go: &str) -> String {
    let found = match value {
        Value::Null => "invalid",
        Value::Bool(_) => "bool",
        Value::Number(number) if number.is_f64() => "float64",
        Value::Number(_) => "int64",
        Value::String(_) => "string",
        Value::Array(_) => "slice",
        Value::Object(_) => "map",
    };
    match (found, go) {
        (found, go) if go.starts_with("map[") => format!("cannot restore map from {found}"),
        (found, go) if go.starts_with("[]") => format!("cannot restore slice from {found}"),
        ("int64", "string") | ("float64", "int32" | "int64") => format!("cannot convert {found} to {go}"),
        (_, "string" | "bool" | "int32" | "int64" | "float64") => format!("unrecognized type: {go}"),
        (found, _) => format!("cannot restore struct from: {found}"),
    }
}

/// Whether the kind has a protobuf encoding.
pub fn is_known(gvk: &GroupVersionKind) -> bool {
    Struct::of_kind(gvk).is_some()
}

/// Whether objects of the kind have a structured `spec`.
pub fn has_spec(gvk: &GroupVersionKind) -> bool {
    let Some(kind) = Struct::of_kind(gvk) else { return false };
    let spec = kind.fields().get("spec");
    spec.is_some_and(|spec| {
        spec.cardinality == Cardinality::One && matches!(spec.element, Element::Struct(_))
    })
}

/// Returns Go's name of a JSON value's type: `array`, `number 1.5`.
pub fn go_name(value: &Value) -> String {
    match value {
        Value::Null => "null".to_owned(),
        Value::Bool(_) => "bool".to_owned(),
        Value::Number(number) if number.is_i64() => "number".to_owned(),
        Value::Number(number) => format!("number {number}"),
        Value::String(_) => "string".to_owned(),
        Value::Array(_) => "array".to_owned(),
        Value::Object(_) => "object".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[track_caller]
    fn check(mut pod: Value, expected: Result<&[&str], &str>, left: Option<Value>) {
        let found = prune_unknown(&GroupVersionKind::new("", "v1", "Pod"), &mut pod);
        let expected = expected.map(|all| all.iter().map(|one| (*one).to_owned()).collect::<Vec<_>>());
        assert_eq!(found.map_err(String::from), expected.map_err(str::to_owned));
        if let Some(left) = left {
            assert_eq!(pod.to_string(), left.to_string());
        }
    }

    #[test]
    fn unknown_fields_are_reported_and_removed() {
        check(
            json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a", "labels": {"x": "y"}}, "spec": {
                "foo": 1, "containers": [{"name": "c", "image": "i", "imagee": "x", "readinessProbe": {"httpGet": {"port": "web"}}}],
                "volumes": [{"name": "v", "configMap": {"name": "m"}}, {"name": "w", "emptyDir": {}}]}}),
            Ok(&["unknown field \"spec.foo\"", "unknown field \"spec.containers[0].imagee\""]),
            Some(
                json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a", "labels": {"x": "y"}}, "spec": {
                "containers": [{"name": "c", "image": "i", "readinessProbe": {"httpGet": {"port": "web"}}}],
                "volumes": [{"name": "v", "configMap": {"name": "m"}}, {"name": "w", "emptyDir": {}}]}}),
            ),
        );
    }

    #[test]
    fn empty_fields_that_go_omits_are_removed() {
        check(
            json!({"spec": {"hostNetwork": false, "restartPolicy": "", "priority": 0, "nodeSelector": {}, "securityContext": {},
                "enableServiceLinks": false, "tolerations": [], "containers": [{"name": "", "args": [""], "resources": {}}]},
                "status": {"containerStatuses": [{"name": "c", "ready": false, "restartCount": 0}], "phase": ""}}),
            Ok(&[]),
            Some(json!({"spec": {"priority": 0, "securityContext": {}, "enableServiceLinks": false,
                "containers": [{"name": "", "args": [""], "resources": {}}]},
                "status": {"containerStatuses": [{"name": "c", "ready": false, "restartCount": 0}]}})),
        );
    }

    #[test]
    fn unknown_fields_of_a_definition_are_reported_except_below_a_schema_or() {
        let schema = json!({"type": "object", "typo": 1, "properties": {
            "a": {"type": "array", "items": {"type": "string", "lost": 1}, "minItem": 1}, "b": {"additionalProperties": true}}});
        let mut definition = json!({"metadata": {"name": "a"}, "spec": {"group": "a.b", "name": {}, "versions": [
            {"name": "v1", "schema": {"openAPIV3Schema": schema, "openAPIV3Scheme": {}}}]}});
        let gvk = GroupVersionKind::new("apiextensions.k8s.io", "v1", "CustomResourceDefinition");
        let expected = [
            "unknown field \"spec.name\"",
            "unknown field \"spec.versions[0].schema.openAPIV3Schema.typo\"",
            "unknown field \"spec.versions[0].schema.openAPIV3Schema.properties.a.minItem\"",
            "unknown field \"spec.versions[0].schema.openAPIV3Scheme\"",
        ];
        assert_eq!(prune_unknown(&gvk, &mut definition).unwrap(), expected);
        let schema = &definition["spec"]["versions"][0]["schema"]["openAPIV3Schema"];
        let properties =
            json!({"a": {"type": "array", "items": {"type": "string"}}, "b": {"additionalProperties": true}});
        assert_eq!(*schema, json!({"type": "object", "properties": properties}));
    }

    #[test]
    fn wrong_types_fail_with_gos_message() {
        let text = "json: cannot unmarshal string into Go struct field PodSpec.spec.terminationGracePeriodSeconds of type int64";
        check(json!({"spec": {"terminationGracePeriodSeconds": "30"}}), Err(text), None);
        let text = "json: cannot unmarshal object into Go struct field PodSpec.spec.containers of type []v1.Container";
        check(json!({"spec": {"containers": {"name": "c"}}}), Err(text), None);
        let text =
            "json: cannot unmarshal number into Go struct field ObjectMeta.metadata.labels of type string";
        check(json!({"metadata": {"labels": {"a": 1}}}), Err(text), None);
        let text = "json: cannot unmarshal bool into Go struct field EnvVar.spec.containers.env.value of type string";
        check(json!({"spec": {"containers": [{"env": [{"name": "A", "value": true}]}]}}), Err(text), None);
        let text =
            "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
        let of = |cpu: Value| json!({"spec": {"containers": [{"resources": {"limits": {"cpu": cpu}}}]}});
        check(of(json!("1x")), Err(text), None);
        check(of(json!(true)), Err(text), None);
        check(of(json!({})), Err(text), None);
        let text =
            "parsing time \"soon\" as \"2006-01-02T15:04:05Z07:00\": cannot parse \"soon\" as \"2006\"";
        check(json!({"metadata": {"creationTimestamp": "soon"}}), Err(text), None);
    }

    #[test]
    fn the_converter_of_strategic_patches_has_its_own_messages() {
        let check = |mut pod: Value, expected: &str| {
            let error = prune_unknown(&GroupVersionKind::new("", "v1", "Pod"), &mut pod).unwrap_err();
            assert_eq!(error.converted, expected);
        };
        check(json!({"metadata": {"labels": "invalid"}}), "cannot restore map from string");
        check(json!({"metadata": {"labels": {"a": 1}}}), "cannot convert int64 to string");
        check(json!({"spec": {"containers": {}}}), "cannot restore slice from map");
        check(json!({"spec": []}), "cannot restore struct from: slice");
        check(json!({"spec": {"priority": "1"}}), "unrecognized type: int32");
    }

    #[test]
    fn quantities_get_their_canonical_form() {
        let of = |cpu: Value, memory: &str| json!({"spec": {"containers": [{"resources": {"limits": {"cpu": cpu, "memory": memory}}}]}});
        check(of(json!(1), "1024Mi"), Ok(&[]), Some(of(json!("1"), "1Gi")));
        check(of(json!(0.1), "0.5Gi"), Ok(&[]), Some(of(json!("100m"), "512Mi")));
        check(of(json!("1000m"), " 1e3"), Ok(&[]), Some(of(json!("1"), "1e3")));
    }
}
