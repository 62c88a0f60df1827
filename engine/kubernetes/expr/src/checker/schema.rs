//! The types and sizes of the values that an OpenAPI schema describes. Counterpart: `SchemaDeclType` in
//! `k8s.io/apiserver/pkg/cel/common`.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

use super::types::{CelType, Shape};

/// Without a limit in the schema, a value can fill a request of 3 MiB, apart from its quotes or brackets.
const CONTENT_BYTES_MAX: u64 = 3 * 1024 * 1024 - 2;

/// Words that CEL does not accept as identifiers.
pub const RESERVED: [&str; 21] = [
    "true",
    "false",
    "null",
    "in",
    "as",
    "break",
    "const",
    "continue",
    "else",
    "for",
    "function",
    "if",
    "import",
    "let",
    "loop",
    "package",
    "namespace",
    "return",
    "var",
    "void",
    "while",
];

/// Escapes a field name for CEL. Counterpart: `cel.Escape`.
pub fn escape_field_name(name: &str) -> String {
    if RESERVED.contains(&name) {
        return format!("__{name}__");
    }
    let name = name.replace("__", "__underscores__");
    name.replace('.', "__dot__").replace('-', "__dash__").replace('/', "__slash__")
}

impl Shape {
    /// Returns `None` if the schema has no type; expressions cannot use such values. `name` becomes the name of the type,
    /// a resource always has `apiVersion`, `kind` and `metadata`, and `components` has the targets of `$ref`.
    pub fn of_schema(
        schema: &Value,
        name: &str,
        is_resource: bool,
        components: &Map<String, Value>,
    ) -> Option<Shape> {
        Converter { components, entered: Vec::new() }.shape(schema, name, is_resource)
    }
}

struct Converter<'a> {
    components: &'a Map<String, Value>,
    /// The references that lead to the current schema.
    entered: Vec<&'a str>,
}

impl<'a> Converter<'a> {
    fn shape(&mut self, schema: &'a Value, name: &str, is_resource: bool) -> Option<Shape> {
        if let Some(reference) = schema["$ref"].as_str().or(schema["allOf"][0]["$ref"].as_str()) {
            return self.referenced(reference.rsplit('/').next()?, name);
        }
        let limit = |keyword: &str| schema[keyword].as_i64().map(|limit| limit.max(0).unsigned_abs());
        if schema["x-kubernetes-int-or-string"] == true || schema["format"] == "int-or-string" {
            return Some(Shape::new(CelType::Dyn, limit("maxLength").map_or(CONTENT_BYTES_MAX, bytes_of)));
        }
        let is_resource = is_resource || schema["x-kubernetes-embedded-resource"] == true;
        Some(match schema["type"].as_str()? {
            "boolean" => Shape { json_bytes_min: 4, ..Shape::new(CelType::BOOL, 0) },
            "integer" => Shape::new(CelType::INT, 0),
            "number" => Shape::new(CelType::Simple("double"), 0),
            "string" => string(schema, limit("maxLength")),
            "array" => {
                let item = self.shape(&schema["items"], &format!("{name}.@idx"), false)?;
                let fitting = CONTENT_BYTES_MAX / (item.json_bytes_min + ",".len() as u64);
                Shape::list(item, limit("maxItems").unwrap_or(fitting))
            }
            "object" if schema["additionalProperties"].is_object() => {
                let value = self.shape(&schema["additionalProperties"], &format!("{name}.@elem"), false)?;
                let fitting = CONTENT_BYTES_MAX / (value.json_bytes_min + r#""ab":,"#.len() as u64);
                Shape::map(value, limit("maxProperties").unwrap_or(fitting))
            }
            "object" => self.object(schema, name, is_resource),
            _ => return None,
        })
    }

    /// A quantity is a string or a number. It has the type `dyn`, like a schema inside itself.
    fn referenced(&mut self, component: &'a str, name: &str) -> Option<Shape> {
        if self.entered.contains(&component) || component.ends_with(".resource.Quantity") {
            return Some(Shape::new(CelType::Dyn, CONTENT_BYTES_MAX));
        }
        let schema = self.components.get(component)?;
        self.entered.push(component);
        let shape = self.shape(schema, name, false);
        self.entered.pop();
        shape
    }

    fn object(&mut self, schema: &'a Value, name: &str, is_resource: bool) -> Shape {
        let required = schema["required"].as_array().map_or(&[][..], Vec::as_slice);
        let (mut fields, mut json_bytes_min) = (BTreeMap::new(), 2);
        for (field, property) in schema["properties"].as_object().into_iter().flatten() {
            let escaped = escape_field_name(field);
            let Some(shape) = self.shape(property, &format!("{name}.{escaped}"), false) else { continue };
            // A request can omit a field with a default.
            if required.iter().any(|required| required == field) && property["default"].is_null() {
                json_bytes_min += (field.len() + r#""":,"#.len()) as u64 + shape.json_bytes_min;
            }
            fields.insert(escaped, shape);
        }
        if is_resource {
            add_resource_fields(&mut fields, name);
        }
        Shape { json_bytes_min, ..Shape::new(CelType::object(name, fields), 0) }
    }
}

/// Declares the fields of all resources, unless the schema declares each of them itself.
fn add_resource_fields(fields: &mut BTreeMap<String, Shape>, name: &str) {
    let (of_type, of_metadata) = (["apiVersion", "kind"], ["name", "generateName"]);
    let has_names = |metadata: &Shape| of_metadata.iter().all(|name| metadata.field(name).is_some());
    if of_type.iter().all(|name| fields.contains_key(*name)) && fields.get("metadata").is_some_and(has_names)
    {
        return;
    }
    let text = |name: &str| (name.to_owned(), Shape::new(CelType::STRING, CONTENT_BYTES_MAX));
    let metadata = CelType::object(&format!("{name}.metadata"), of_metadata.map(text).into());
    fields.extend(of_type.map(text));
    fields.insert("metadata".to_owned(), Shape::new(metadata, 0));
}

/// A character has up to four bytes.
fn bytes_of(characters: u64) -> u64 {
    characters.saturating_mul(4)
}

fn string(schema: &Value, length_max: Option<u64>) -> Shape {
    let (name, json_bytes_min, size_max) = match schema["format"].as_str().unwrap_or_default() {
        "byte" => ("bytes", 2, length_max),
        "date" => ("timestamp", 12, Some(12)),
        "date-time" => ("timestamp", 21, Some(32)),
        "duration" => ("duration", 3, Some(32)),
        _ => {
            let listed = schema["enum"].as_array().into_iter().flatten();
            let longest = listed.filter_map(Value::as_str).map(|value| value.len() as u64).max();
            ("string", 2, length_max.map(bytes_of).or(longest))
        }
    };
    Shape { json_bytes_min, ..Shape::new(CelType::Simple(name), size_max.unwrap_or(CONTENT_BYTES_MAX)) }
}
