//! Decides whether a value is valid, and compiles only those definitions of the schema that the value uses.
//!
//! A lab uses a few of its schema's hundred definitions. Compiling all of them would take a fifth of a short run.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock, Weak};

use jsonschema::{Keyword, ValidationError, Validator};
use serde_json::Value;

use super::options;

/// Replaces `$ref`, which `jsonschema` would follow while it compiles.
const LAZY_REF: &str = "x-lazy-ref";
/// The reference to the schema itself.
const ROOT: &str = "#";

/// The parts of a schema by their reference.
pub(super) struct LazySchema(BTreeMap<String, Part>);

struct Part {
    schema: Value,
    /// Compiled on first use.
    validator: OnceLock<Validator>,
}

impl LazySchema {
    pub fn new(mut schema: Value) -> Arc<LazySchema> {
        rename_references(&mut schema);
        let definitions = match schema.as_object_mut().and_then(|fields| fields.shift_remove("$defs")) {
            Some(Value::Object(definitions)) => definitions,
            _ => Default::default(),
        };
        let mut parts = BTreeMap::new();
        for (name, schema) in definitions {
            parts.insert(format!("#/$defs/{name}"), Part { schema, validator: OnceLock::new() });
        }
        parts.insert(ROOT.to_owned(), Part { schema, validator: OnceLock::new() });
        Arc::new(LazySchema(parts))
    }

    pub fn is_valid(self: &Arc<Self>, value: &Value) -> bool {
        self.validator(ROOT).is_valid(value)
    }

    fn validator(self: &Arc<Self>, reference: &str) -> &Validator {
        let part = &self.0[reference];
        part.validator.get_or_init(|| {
            let schema = Arc::downgrade(self);
            let options = options().with_keyword(LAZY_REF, move |_parent, target, _path| {
                let target = target.as_str().unwrap_or_default().to_owned();
                Ok(Box::new(Reference { schema: schema.clone(), target }))
            });
            options.build(&part.schema).expect("the schemas are generated from the Rust types")
        })
    }
}

fn rename_references(schema: &mut Value) {
    match schema {
        Value::Object(fields) => {
            fields.values_mut().for_each(rename_references);
            if let Some(target) = fields.shift_remove("$ref") {
                fields.insert(LAZY_REF.to_owned(), target);
            }
        }
        Value::Array(items) => items.iter_mut().for_each(rename_references),
        _ => {}
    }
}

/// Validates a value against another part of the schema.
struct Reference {
    /// Weak, because the schema owns its validators.
    schema: Weak<LazySchema>,
    target: String,
}

impl<'i> Keyword<'i> for Reference {
    fn validate(&self, instance: &'i Value) -> Result<(), ValidationError<'i>> {
        if self.is_valid(instance) { Ok(()) } else { Err(ValidationError::custom(&self.target)) }
    }

    fn is_valid(&self, instance: &'i Value) -> bool {
        self.schema.upgrade().is_some_and(|schema| schema.validator(&self.target).is_valid(instance))
    }
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

    use serde_json::json;

    use super::*;
    use crate::document::Document;
    use crate::template::escaped;

    #[test]
    fn only_the_definitions_in_use_are_compiled() {
        let schema = LazySchema::new(json!({
            "properties": {"size": {"$ref": "#/$defs/Size"}, "name": {"$ref": "#/$defs/Name"}, "next": {"$ref": "#"}},
            "$defs": {"Size": {"minimum": 1}, "Name": {"type": "string"}},
        }));
        assert!(schema.is_valid(&json!({"size": 1, "next": {"size": 2}})));
        assert!(!schema.is_valid(&json!({"size": 1, "next": {"size": 0}})));
        assert!(schema.0["#/$defs/Name"].validator.get().is_none());
    }

    fn published(name: &str) -> Value {
        let path = format!("{}/../../../schemas/{name}.schema.json", env!("CARGO_MANIFEST_DIR"));
        serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap()
    }

    /// The value, and each variation of it in which one part is replaced.
    fn variations(value: &Value) -> Vec<Value> {
        let parts: Vec<String> = match value {
            Value::Object(fields) => fields.keys().map(|name| format!("/{}", escaped(name))).collect(),
            Value::Array(items) => (0..items.len()).map(|index| format!("/{index}")).collect(),
            _ => Vec::new(),
        };
        let mut all = vec![value.clone(), json!(null), json!(-1), json!(""), json!({}), json!({"x": 1})];
        for pointer in parts {
            for part in variations(value.pointer(&pointer).unwrap()).into_iter().skip(1) {
                let mut varied = value.clone();
                *varied.pointer_mut(&pointer).unwrap() = part;
                all.push(varied);
            }
        }
        all
    }

    #[test]
    fn the_test_data_gets_the_same_verdicts_as_from_the_whole_schema() {
        let testdata = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/kit/testdata");
        let read =
            |path: PathBuf| Some(Document::parse("", &std::fs::read_to_string(path).ok()?).ok()?.value());
        let bad = std::fs::read_dir(testdata.join("bad")).unwrap().map(|entry| entry.unwrap().path());
        let mut values: Vec<Value> =
            bad.filter(|path| path.extension().unwrap() == "yaml").filter_map(read).collect();
        for good in ["good/lab.yaml", "good/solution/submission.yaml", "good/wrong/one/submission.yaml"] {
            values.extend(variations(&read(testdata.join(good)).unwrap()));
        }
        for schema in ["lab", "submission"].map(published) {
            let whole = options().build(&schema).unwrap();
            let lazy = LazySchema::new(schema);
            for value in &values {
                assert_eq!(lazy.is_valid(value), whole.is_valid(value), "{value}");
            }
            assert!((1..values.len()).contains(&values.iter().filter(|value| whole.is_valid(value)).count()));
        }
    }

    #[test]
    fn every_reference_of_the_real_schemas_has_a_definition_that_compiles() {
        let target = regex::Regex::new(r#""\$ref":"([^"]*)""#).unwrap();
        for schema in ["cause", "course", "grading", "lab", "submission"].map(published) {
            let text = schema.to_string();
            let lazy = LazySchema::new(schema);
            for found in target.captures_iter(&text) {
                lazy.validator(&found[1]);
            }
        }
    }
}
