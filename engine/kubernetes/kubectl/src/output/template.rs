//! The output formats with a template: JSONPath and Go templates.

use labkit_api::canonical::{go_text, sorted};
use labkit_api::json::Json;
use labkit_api::json_path::{JsonPath, MissingKeys};
use serde_json::Value;

use super::go_template::GoTemplate;
use super::{go_json, indented_json};
use crate::context::Kubectl;
use crate::error::{Result, error};

const FORMATS: &[&str] = &[
    "go-template",
    "go-template-file",
    "jsonpath",
    "jsonpath-as-json",
    "jsonpath-file",
    "template",
    "templatefile",
];

pub(super) struct Template {
    source: String,
    language: Language,
    missing: MissingKeys,
}

enum Language {
    JsonPath { path: JsonPath, is_json: bool },
    Go(GoTemplate),
}

impl Template {
    /// Parses a value of `--output` such as `jsonpath={.kind}`. Returns `None` if it is not a format with a template.
    pub fn new(kubectl: &Kubectl, output: &str) -> Result<Option<Template>> {
        let (format, argument) = split_format(kubectl, output);
        if !FORMATS.contains(&format) {
            return Ok(None);
        }
        let source = match argument {
            "" => return Err(error!("template format specified but no template given")),
            path if format.ends_with("file") => {
                let read = kubectl.read_file(path);
                let bytes = read.map_err(|cause| error!("error reading --template {path}, {cause}"))?;
                String::from_utf8_lossy(&bytes).into_owned()
            }
            text => text.to_owned(),
        };
        let language = if format.starts_with("jsonpath") {
            let path = JsonPath::parse(&source)
                .map_err(|cause| error!("error parsing jsonpath {source}, {cause}"))?;
            Language::JsonPath { path, is_json: format == "jsonpath-as-json" }
        } else {
            let parsed = GoTemplate::parse(&source);
            Language::Go(parsed.map_err(|cause| error!("error parsing template {source}, {cause}"))?)
        };
        let allows_missing = kubectl.flags.bool("allow-missing-template-keys");
        let missing = if allows_missing { MissingKeys::Allow } else { MissingKeys::Refuse };
        Ok(Some(Template { source, language, missing }))
    }

    /// Appends the output to `out`. A Go template that fails leaves its partial output and a report there.
    pub fn render(&self, object: &Value, out: &mut Vec<u8>) -> Result {
        let source = &self.source;
        let report = |cause: &str| {
            format!(
                "Error executing template: {cause}. Printing more information for debugging the template:\n\
                 \ttemplate was:\n\t\t{source}\n"
            )
        };
        match &self.language {
            Language::JsonPath { path, is_json } => {
                let found = path.find(object, self.missing).map_err(|cause| {
                    let given = format!("\tobject given to jsonpath engine was:\n\t\t{}", go_syntax(object));
                    error!("error executing jsonpath {source:?}: {}{given}\n\n\n", report(&cause))
                })?;
                out.extend(found.into_iter().flat_map(|values| results(values, *is_json).into_bytes()));
                Ok(())
            }
            Language::Go(template) => template.run(object, self.missing, out).map_err(|cause| {
                let (raw, given) = (go_json(&sorted(object)), go_text(object));
                let data = format!(
                    "\traw data was:\n\t\t{raw}\n\tobject given to template engine was:\n\t\t{given}"
                );
                out.extend(format!("{}{data}\n\n", report(&cause)).bytes());
                error!("error executing template {source:?}: {cause}")
            }),
        }
    }
}

/// Returns the name of a format and its argument, which follows `=` or is the value of `--template`.
pub(crate) fn split_format<'a>(kubectl: &'a Kubectl, output: &'a str) -> (&'a str, &'a str) {
    match kubectl.flags.string("template") {
        "" => output.split_once('=').unwrap_or((output, "")),
        template => (output, template),
    }
}

/// Completes a path whose braces and leading dot are optional: `metadata.name` becomes `{.metadata.name}`.
pub(crate) fn complete_path(path: &str) -> Result<String> {
    let inner = path.strip_prefix('{').and_then(|rest| rest.strip_suffix('}')).unwrap_or(path);
    if path.is_empty() {
        Ok(String::new())
    } else if inner.is_empty() || inner.contains(['{', '}']) {
        Err("unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or \
             '{.name1.name2}'"
            .into())
    } else {
        Ok(format!("{{.{}}}", inner.strip_prefix('.').filter(|rest| !rest.is_empty()).unwrap_or(inner)))
    }
}

/// Formats the values of one JSONPath action.
fn results(values: Vec<&Value>, is_json: bool) -> String {
    if is_json {
        return indented_json(&values.into_iter().map(sorted).collect(), 4) + "\n";
    }
    let text = |value: &Value| value.as_str().map_or_else(|| go_json(&sorted(value)), str::to_owned);
    values.into_iter().map(text).collect::<Vec<_>>().join(" ")
}

/// Formats a value like Go's `%#v`.
fn go_syntax(value: &Value) -> String {
    match value {
        Value::Null => "interface {}(nil)".to_owned(),
        Value::String(text) => format!("{text:?}"),
        Value::Array(items) => {
            format!("[]interface {{}}{{{}}}", items.iter().map(go_syntax).collect::<Vec<_>>().join(", "))
        }
        Value::Object(_) => {
            let fields =
                value.entries().into_iter().map(|(name, field)| format!("{name:?}:{}", go_syntax(field)));
            format!("map[string]interface {{}}{{{}}}", fields.collect::<Vec<_>>().join(", "))
        }
        scalar => go_text(scalar),
    }
}
