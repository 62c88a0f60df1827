//! Translates JSON Schemas into the TypeScript declarations with which the book's scripts are checked.

use serde_json::Value;

/// The schema of a `Text` describes lab files, where a language may be missing.
const TEXT: &str = "export type Text = { en: string; ko: string; [language: string]: string };\n";

/// Declares a type for each pair of a name and a schema.
pub fn declare(types: &[(String, Value)]) -> String {
    let declaration = |(name, schema): &(String, Value)| match name.as_str() {
        "Text" => TEXT.to_owned(),
        _ => format!("{}export type {name} = {};\n", comment(schema), type_of(schema)),
    };
    Vec::from_iter(types.iter().map(declaration)).join("\n")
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
