//! JSON Schemas of the files, generated from the Rust types. Editors, the loader's messages and the book use them.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde_json::{Map, Value, json};

use crate::course::Course;
use crate::drills::{Cause, DrillExam};
use crate::facts::Facts;
use crate::lab::Lab;
use crate::policy::GradingPolicy;
use crate::submission::Submission;

/// The fields of a condition that a check may have beside `cel`. The loader moves them into it.
pub(crate) const BESIDE_CEL: [&str; 2] = ["objects", "history"];

/// All schemas, by file name under `schemas/`.
pub fn schemas() -> BTreeMap<&'static str, Value> {
    BTreeMap::from([
        ("cause.schema.json", cause()),
        ("course.schema.json", course()),
        ("grading.schema.json", policy()),
        ("lab.schema.json", lab_as_written()),
        ("submission.schema.json", submission()),
    ])
}

/// Text of a schema file.
pub fn schema_text(schema: &Value) -> String {
    let mut text = serde_json::to_string_pretty(schema).expect("a schema is plain data");
    text.push('\n');
    text
}

pub(crate) fn cause() -> Value {
    of::<Cause>("cause")
}

pub(crate) fn course() -> Value {
    of::<Course>("course")
}

pub(crate) fn drill_exam() -> Value {
    of::<DrillExam>("drill-exam")
}

pub(crate) fn facts() -> Value {
    of::<Facts>("facts")
}

pub(crate) fn images() -> Value {
    of::<labkit_cluster::node::Catalogue>("images")
}

pub fn lab() -> Value {
    of::<Lab>("lab")
}

/// The schema for editors, which see a lab before the loader has moved any fields.
fn lab_as_written() -> Value {
    let mut schema = lab();
    for name in BESIDE_CEL {
        let field = schema["$defs"]["WithObjects"]["properties"][name].clone();
        schema["$defs"]["Check"]["properties"][name] = field;
    }
    let apply = &mut schema["$defs"]["Step"]["properties"]["apply"];
    let path = json!({
        "type": "string",
        "description": "A file in the lab's folder. Its objects count as if they were written here, as the `manifest`.",
    });
    *apply = json!({"description": apply["description"], "anyOf": [{"$ref": apply["$ref"]}, path]});
    schema
}

pub(crate) fn policy() -> Value {
    of::<GradingPolicy>("grading")
}

pub fn submission() -> Value {
    of::<Submission>("submission")
}

fn of<T: JsonSchema>(name: &str) -> Value {
    let mut schema = schemars::schema_for!(T).to_value();
    without_null(&mut schema);
    let fields = schema.as_object_mut().expect("a struct's schema is an object");
    fields.insert("$id".to_owned(), Value::from(format!("https://labkit.dev/schemas/{name}.schema.json")));
    schema
}

/// Removes null from the types of optional fields, because lab files leave out such a field instead of writing null.
fn without_null(schema: &mut Value) {
    match schema {
        Value::Object(fields) => {
            fields.values_mut().for_each(without_null);
            if let Some(Value::Array(types)) = fields.get_mut("type") {
                types.retain(|kind| kind != "null");
                if let [only] = types.as_slice() {
                    let only = only.clone();
                    fields.insert("type".to_owned(), only);
                }
            }
            if let Some(Value::Array(branches)) = fields.get("anyOf")
                && let [one, null] = branches.as_slice()
                && null["type"] == "null"
            {
                let one = one.as_object().cloned().unwrap_or_default();
                replace_any_of(fields, one);
            }
        }
        Value::Array(items) => items.iter_mut().for_each(without_null),
        _ => {}
    }
}

/// Replaces `anyOf` by its only remaining branch. The field's own description stays.
fn replace_any_of(fields: &mut Map<String, Value>, branch: Map<String, Value>) {
    fields.shift_remove("anyOf");
    for (name, value) in branch {
        fields.entry(name).or_insert(value);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_schemas_in_the_repository_are_up_to_date() {
        for (name, schema) in schemas() {
            labkit_test_host::check_golden(
                format!("{}/../../../schemas/{name}", env!("CARGO_MANIFEST_DIR")),
                &schema_text(&schema),
            );
        }
    }

    #[test]
    fn the_schema_for_editors_accepts_the_path_of_a_manifest() {
        let lab = json!({
            "apiVersion": "labkit.dev/v1", "kind": "Lab", "metadata": {"name": "web"}, "title": "Web", "minutes": 1,
            "cluster": "basic", "setup": [{"apply": "setup/web.yaml"}],
            "tasks": [{"id": "a", "checks": [{"id": "b", "points": 1, "has": "pods"}]}],
        });
        assert!(jsonschema::is_valid(&lab_as_written(), &lab));
    }

    #[test]
    fn errors_list_all_verbs_and_fields_of_a_type() {
        for (name, definition) in lab()["$defs"].as_object().unwrap() {
            let fields: Vec<&String> =
                definition["properties"].as_object().into_iter().flat_map(Map::keys).collect();
            let listed = labkit_notation::document::list_of(fields.iter().map(|field| field.as_str())).en;
            assert_eq!(listed.matches('`').count(), 2 * fields.len(), "{name}: {listed}");
        }
    }

    #[test]
    fn the_schemas_mean_the_same_in_draft_7() {
        fn check(schema: &Value) {
            const NEWER: [&str; 5] =
                ["prefixItems", "unevaluated", "dependent", "minContains", "maxContains"];
            for (keyword, value) in schema.as_object().into_iter().flatten() {
                assert!(!NEWER.iter().any(|newer| keyword.starts_with(newer)), "{keyword}");
                // Draft 7 ignores the siblings of a reference.
                assert!(
                    schema.get("$ref").is_none() || ["$ref", "default", "description"].contains(&&**keyword),
                    "{schema}"
                );
                check(value);
            }
            schema.as_array().into_iter().flatten().for_each(check);
        }
        for schema in schemas().into_values().chain([images()]) {
            assert!(jsonschema::meta::is_valid(&schema));
            check(&schema);
        }
    }
}
