//! Generates the types of the page's scripts from the JSON Schemas of the messages. Only the tests compile this.

use std::marker::PhantomData;

use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::Value;

use super::messages::{FromPage, ToPage};
use crate::protocol::requests;

const HEAD: &str = "\
// The messages between a page and its lab, generated from the types in engine/live/src/protocol and engine/live/src/page.
// Do not edit. To update: LABKIT_BLESS=1 cargo test -p labkit-live typescript
";

/// The schema of a `Text` describes lab files, where a language may be missing.
const TEXT: &str = "export type Text = { en: string; ko: string; [language: string]: string };\n";

/// Finds the schema of a reply. An inherent function takes precedence over that of a trait, so [`WithoutSchema`] applies
/// only to the types that do not derive `JsonSchema`. These are `unknown` to the page.
pub(crate) struct ReplyType<T>(PhantomData<T>);

impl<T: JsonSchema> ReplyType<T> {
    pub fn schema(generator: &mut SchemaGenerator) -> Schema {
        generator.subschema_for::<T>()
    }
}

pub(crate) trait WithoutSchema {
    fn schema(_: &mut SchemaGenerator) -> Schema {
        true.into()
    }
}

impl<T> WithoutSchema for ReplyType<T> {}

fn declarations() -> String {
    let mut to_lab =
        SchemaSettings::default().with(|settings| settings.inline_subschemas = true).into_generator();
    let mut to_page = SchemaSettings::default().for_serialize().into_generator();
    let (fields, results) = requests::schemas(&mut to_lab, &mut to_page);
    let mut types = vec![("Requests".to_owned(), fields), ("Results".to_owned(), results)];
    types.push(("FromPage".to_owned(), to_lab.subschema_for::<FromPage>().into()));
    to_page.subschema_for::<ToPage>();
    types.extend(to_page.take_definitions(false));
    let declare = |(name, schema): &(String, Value)| match name.as_str() {
        "Text" => TEXT.to_owned(),
        _ => format!("{}export type {name} = {};\n", comment(schema), type_of(schema)),
    };
    format!("{HEAD}\n{}", Vec::from_iter(types.iter().map(declare)).join("\n"))
}

fn comment(schema: &Value) -> String {
    schema["description"]
        .as_str()
        .map(|text| format!("/** {} */\n", text.replace('\n', " ")))
        .unwrap_or_default()
}

fn type_of(schema: &Value) -> String {
    let join = |list: &Value, separator, each: &dyn Fn(&Value) -> String| {
        list.as_array().map(|list| Vec::from_iter(list.iter().map(each)).join(separator))
    };
    let of_kind = |kind: &Value| match kind.as_str() {
        Some("integer") => "number".to_owned(),
        Some("array") => match join(&schema["prefixItems"], ", ", &type_of) {
            Some(items) => format!("[{items}]"),
            None => format!("Array<{}>", type_of(&schema["items"])),
        },
        Some("object") => object(schema),
        kind => kind.unwrap_or("unknown").to_owned(),
    };
    let name = schema["$ref"].as_str().map(|path| path.trim_start_matches("#/$defs/").to_owned());
    name.or_else(|| schema.get("const").map(Value::to_string))
        .or_else(|| join(&schema["enum"], " | ", &Value::to_string))
        .or_else(|| join(schema.get("oneOf").unwrap_or(&schema["anyOf"]), " | ", &type_of))
        .or_else(|| join(&schema["type"], " | ", &of_kind))
        .unwrap_or_else(|| of_kind(&schema["type"]))
}

fn object(schema: &Value) -> String {
    if schema["additionalProperties"].is_object() {
        return format!("Record<string, {}>", type_of(&schema["additionalProperties"]));
    }
    let field = |(name, field): (&String, &Value)| {
        let is_required =
            schema["required"].as_array().is_some_and(|names| names.iter().any(|own| own == name));
        format!("{}{name}{}: {};", comment(field), if is_required { "" } else { "?" }, type_of(field))
    };
    let fields = Vec::from_iter(schema["properties"].as_object().into_iter().flatten().map(field));
    match fields.join(" ") {
        line if line.is_empty() => "{}".to_owned(),
        line if line.len() <= 90 && !line.contains('\n') => format!("{{ {} }}", line.trim_end_matches(';')),
        _ => format!("{{\n  {}\n}}", fields.join("\n").replace('\n', "\n  ")),
    }
}

#[test]
fn the_types_of_the_page_are_up_to_date() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../book/theme/lab/protocol.d.ts");
    labkit_test_host::check_golden(file, &declarations());
}
