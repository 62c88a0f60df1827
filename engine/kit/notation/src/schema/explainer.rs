//! Turns the errors of the schema library into messages for the author of a file.

use std::collections::BTreeSet;

use jsonschema::error::{TypeKind, ValidationErrorKind};
use jsonschema::{ValidationError, Validator};
use labkit_text::{Text, text};
use serde_json::Value;

use super::one_of_fields::{ONE_OF_FIELDS, OneOfFields};
use super::{FORMATS, options};
use crate::diagnostic::Diagnostic;
use crate::document::{Document, PROBLEMS_MAX, Part, did_you_mean, list_of};
use crate::template::escaped;

/// Maximum number of characters of a wrong field name or notation that a message repeats.
const QUOTED_MAX: usize = 200;

/// Maximum number of characters of a wrong string that a message repeats.
const QUOTED_VALUE_MAX: usize = 40;
/// A message lists the fields of an expected mapping only if there are at most this many.
const LISTED_FIELDS_MAX: usize = 8;
/// Beside an example, a longer list of fields would hide it.
const FIELDS_BESIDE_EXAMPLE_MAX: usize = 24;

/// A known field that an unknown one is probably a misspelling of.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct IntendedField<'a> {
    /// The JSON pointer of the mapping.
    mapping: &'a str,
    name: &'a str,
}

/// A fully compiled schema that describes why a document is invalid.
pub(super) struct Explainer {
    schema: Value,
    validator: Validator,
}

impl Explainer {
    pub(super) fn new(schema: Value) -> Explainer {
        let validator = options().build(&schema).expect("the schemas are generated from the Rust types");
        Explainer { schema, validator }
    }

    /// Returns the violations of the schema, in the order of the file.
    pub(super) fn problems(&self, document: &Document, value: &Value) -> Vec<Diagnostic> {
        let mut problems = Vec::new();
        let errors: Vec<ValidationError<'_>> = self.validator.iter_errors(value).take(PROBLEMS_MAX).collect();
        let intended: BTreeSet<_> = errors.iter().flat_map(|error| self.intended_fields(error)).collect();
        for error in &errors {
            // A misspelt field is reported as unknown, and not also as missing.
            if let ValidationErrorKind::Required { property } = error.kind()
                && let Some(name) = property.as_str()
                && intended.contains(&IntendedField { mapping: error.instance_path().as_str(), name })
            {
                continue;
            }
            self.explain(document, error, &mut problems);
        }
        problems.sort_by_key(|problem| problem.span.start);
        // A field can match both `properties` and `patternProperties`.
        problems.dedup_by(|a, b| a.span == b.span && a.message == b.message);
        problems
    }

    fn explain(&self, document: &Document, error: &ValidationError<'_>, problems: &mut Vec<Diagnostic>) {
        match error.kind() {
            ValidationErrorKind::AnyOf { context } | ValidationErrorKind::OneOfNotValid { context } => {
                self.explain_branches(document, error, context, problems);
            }
            ValidationErrorKind::AdditionalProperties { unexpected } => {
                problems.extend(unexpected.iter().map(|field| self.unknown_field(document, error, field)));
            }
            // The type of the value is wrong, too, and is reported.
            ValidationErrorKind::Enum { .. }
                if !error.instance().is_string()
                    && self.sibling(error, &["type"]).is_some_and(|kind| kind == "string") => {}
            _ => problems.push(self.problem(document, error)),
        }
    }

    /// Explains an error that stands for exactly one problem.
    fn problem(&self, document: &Document, error: &ValidationError<'_>) -> Diagnostic {
        let pointer = error.instance_path().as_str();
        let name = field_prefix(pointer);
        let found = describe_value(error.instance());
        let at_key = |message: Text| document.problem(pointer, Part::Key, message);
        let at_value = |message: Text| document.problem(pointer, Part::Value, message);
        match error.kind() {
            ValidationErrorKind::Required { property } => {
                self.missing_field(document, error, property.as_str().unwrap_or_default())
            }
            ValidationErrorKind::Type { kind } => {
                let problem = at_value(mismatch(&name, self.expected_type(error, kind), found));
                Diagnostic {
                    help: quoting_help(error.instance(), kind).or_else(|| self.example(error)),
                    ..problem
                }
            }
            ValidationErrorKind::Constant { expected_value } => {
                at_value(mismatch(&name, describe_value(expected_value), found))
            }
            ValidationErrorKind::Enum { options } => {
                match options.as_array().map_or(&[][..], Vec::as_slice) {
                    [only] => at_value(mismatch(&name, describe_value(only), found)),
                    options => {
                        invalid_option(document, error, options.iter().filter_map(Value::as_str).collect())
                    }
                }
            }
            ValidationErrorKind::Format { format } => {
                let why = format_mistake(error.instance(), format);
                at_value(text!("{name}{why}"))
            }
            ValidationErrorKind::Pattern { .. } => {
                let hint = self.sibling(error, &["description"]).and_then(Value::as_str).unwrap_or_default();
                let problem = at_value(text!("{name}{found} does not match the required format"));
                if hint.is_empty() { problem } else { problem.with_help(translated(hint)) }
            }
            ValidationErrorKind::MinItems { limit: 1 } => at_key(text!("{name}the list must not be empty")),
            ValidationErrorKind::MinItems { limit } => at_key(text!("{name}the list needs {limit} items")),
            ValidationErrorKind::MaxItems { limit } => {
                at_key(text!("{name}the list has more than {limit} items"))
            }
            ValidationErrorKind::MaxLength { limit } => {
                at_value(text!("{name}{found} is longer than {limit} characters"))
            }
            ValidationErrorKind::MinProperties { .. } => {
                let fields = list_of(self.known_fields(error));
                at_value(text!("{name}no field is set; add at least one of {fields}"))
            }
            ValidationErrorKind::Minimum { limit } => {
                let value = error.instance();
                at_value(text!("{name}{value} is less than the minimum of {limit}"))
            }
            ValidationErrorKind::Maximum { limit } => {
                let value = error.instance();
                at_value(text!("{name}{value} is greater than the maximum of {limit}"))
            }
            ValidationErrorKind::MinLength { .. } => at_value(text!("{name}the string must not be empty")),
            ValidationErrorKind::Custom { message, .. } => {
                at_key(self.one_of_fields_problem(error).unwrap_or_else(|| Text::plain(message.clone())))
            }
            // The library's own message contains the whole value, which can have megabytes.
            _ => at_value(Text::plain(format!("{name}{}", error.masked_with(found.en)))),
        }
    }

    fn missing_field(&self, document: &Document, error: &ValidationError<'_>, property: &str) -> Diagnostic {
        let pointer = error.instance_path().as_str();
        let problem = document.problem(pointer, Part::Key, text!("`{property}` is missing"));
        let description = self.sibling(error, &["properties", property, "description"]);
        match description.and_then(Value::as_str).map(translated) {
            Some(words) => problem.with_help(text!("`{property}`: {words}")),
            None => problem,
        }
    }

    /// Evaluates the custom keyword again, because the library's error has only the English message.
    fn one_of_fields_problem(&self, error: &ValidationError<'_>) -> Option<Text> {
        let parent = self.sibling(error, &[])?.as_object()?;
        OneOfFields::new(parent, parent.get(ONE_OF_FIELDS)?).problem(error.instance())
    }

    /// Explains why no branch of `anyOf` or `oneOf` matches. Picks the branch that matches the value's type.
    fn explain_branches(
        &self,
        document: &Document,
        error: &ValidationError<'_>,
        branches: &[Vec<ValidationError<'static>>],
        problems: &mut Vec<Diagnostic>,
    ) {
        let here = error.instance_path().as_str();
        let constants: Option<Vec<&str>> = branches.iter().map(|branch| constant(branch)).collect();
        if let Some(constants) = constants
            && constants.len() > 1
        {
            problems.push(invalid_option(document, error, constants));
            return;
        }

        let is_wrong_type = |error: &ValidationError<'_>| {
            error.instance_path().as_str() == here && matches!(error.kind(), ValidationErrorKind::Type { .. })
        };
        let of_same_type = branches.iter().filter(|branch| !branch.iter().any(is_wrong_type));
        if let Some(intended) = of_same_type.min_by_key(|branch| branch.len()) {
            for error in intended {
                self.explain(document, error, problems);
            }
            return;
        }

        let mut types = Vec::new();
        for error in branches.iter().flatten().filter(|error| is_wrong_type(error)) {
            if let ValidationErrorKind::Type { kind } = error.kind() {
                types.push(self.expected_type(error, kind));
            }
        }
        types.dedup();
        let message = mismatch(&field_prefix(here), join_with_or(&types), describe_value(error.instance()));
        let problem = document.problem(here, Part::Value, message);
        let help = branches.iter().flatten().find_map(|branch| match branch.kind() {
            ValidationErrorKind::Type { kind } => {
                quoting_help(error.instance(), kind).or_else(|| self.example(branch))
            }
            _ => None,
        });
        problems.push(Diagnostic { help, ..problem });
    }

    /// Returns the known fields that resemble the unknown ones of an error.
    fn intended_fields<'a>(&'a self, error: &'a ValidationError<'_>) -> Vec<IntendedField<'a>> {
        let ValidationErrorKind::AdditionalProperties { unexpected } = error.kind() else {
            return Vec::new();
        };
        let known = self.known_fields(error);
        let intended = unexpected.iter().filter_map(|field| did_you_mean(field, known.iter().copied()));
        intended.map(|name| IntendedField { mapping: error.instance_path().as_str(), name }).collect()
    }

    fn known_fields(&self, error: &ValidationError<'_>) -> Vec<&str> {
        let known = self.sibling(error, &["properties"]).and_then(Value::as_object);
        known.into_iter().flat_map(|known| known.keys()).map(String::as_str).collect()
    }

    fn unknown_field(&self, document: &Document, error: &ValidationError<'_>, field: &str) -> Diagnostic {
        let known = self.known_fields(error);
        let help = match did_you_mean(field, known.iter().copied()) {
            Some(near) => text!("did you mean `{near}`?"),
            None => {
                let is_short = known.len() <= FIELDS_BESIDE_EXAMPLE_MAX;
                let known = list_of(known);
                let fields = text!("valid fields: {known}");
                match self.example(error) {
                    Some(example) if is_short => Text::joined([&example, &fields], "\n"),
                    Some(example) => example,
                    None => fields,
                }
            }
        };
        let pointer = format!("{}/{}", error.instance_path().as_str(), escaped(field));
        let message = text!("unknown field `{field}`", field = shortened(field, QUOTED_MAX));
        document.problem(&pointer, Part::Key, message).with_help(help)
    }

    /// Returns the description of a mapping if it shows a line to write, such as `runs: deployment/web`.
    fn example(&self, error: &ValidationError<'_>) -> Option<Text> {
        let description = self.sibling(error, &["description"])?.as_str()?;
        let mut code_spans = description.split('`').skip(1).step_by(2);
        code_spans.any(|code| code.contains(": ")).then(|| translated(description))
    }

    /// Describes the types that the schema allows, such as "a string or a list".
    fn expected_type(&self, error: &ValidationError<'_>, kind: &TypeKind) -> Text {
        let descriptions: Vec<Text> = match kind {
            TypeKind::Single(kind) => vec![self.describe_type(error, &kind.to_string())],
            TypeKind::Multiple(kinds) => {
                kinds.iter().map(|kind| self.describe_type(error, &kind.to_string())).collect()
            }
        };
        join_with_or(&descriptions)
    }

    fn describe_type(&self, error: &ValidationError<'_>, json_type: &str) -> Text {
        match json_type {
            "object" => match self.sibling(error, &["properties"]).and_then(Value::as_object) {
                Some(fields) if fields.len() <= LISTED_FIELDS_MAX => {
                    let fields = list_of(fields.keys().map(String::as_str));
                    text!("a mapping with {fields}")
                }
                _ => text!("a mapping"),
            },
            "array" => text!("a list"),
            "string" => text!("a string"),
            "integer" => text!("an integer"),
            "number" => text!("a number"),
            "boolean" => text!("true or false"),
            other => Text::plain(other),
        }
    }

    /// Looks up a keyword next to the one that failed.
    fn sibling(&self, error: &ValidationError<'_>, path: &[&str]) -> Option<&Value> {
        let (parent, _keyword) = error.schema_path().as_str().rsplit_once('/')?;
        path.iter().try_fold(self.schema.pointer(parent)?, |value, field| value.get(field))
    }
}

/// Suggests adding or removing quotes, if that would give a value its expected type.
fn quoting_help(value: &Value, expected: &TypeKind) -> Option<Text> {
    let expects_string = matches!(expected, TypeKind::Single(kind) if kind.to_string() == "string");
    match value {
        // YAML reads True, without quotes, as a boolean.
        Value::Bool(_) if expects_string => Some(text!("put it in quotes")),
        Value::Number(number) if expects_string => Some(text!("put it in quotes: \"{number}\"")),
        Value::String(text) if text.parse::<f64>().is_ok_and(f64::is_finite) => {
            Some(text!("a number in quotes is text; remove the quotes"))
        }
        _ => None,
    }
}

/// Returns the message of the format's parser.
fn format_mistake(value: &Value, format: &str) -> Text {
    let text = value.as_str().unwrap_or_default();
    let parser = FORMATS.iter().find(|(name, _)| *name == format);
    let mistake = match parser.map(|(_, check)| check(text)) {
        Some(Err(mistake)) => mistake,
        _ => text!("{found} is not a valid {format}", found = describe_value(value)),
    };
    mistake.map(|mistake| mistake.replace(text, &shortened(text, QUOTED_MAX)))
}

/// The constant that a branch expects, if the branch is a string constant.
fn constant<'a>(branch: &'a [ValidationError<'static>]) -> Option<&'a str> {
    let [error] = branch else { return None };
    match error.kind() {
        ValidationErrorKind::Constant { expected_value } => expected_value.as_str(),
        _ => None,
    }
}

/// Reports a value that is not one of the allowed options.
fn invalid_option(document: &Document, error: &ValidationError<'_>, options: Vec<&str>) -> Diagnostic {
    let pointer = error.instance_path().as_str();
    let name = field_prefix(pointer);
    let found = describe_value(error.instance());
    let known = list_of(options.clone());
    let message = text!("{name}found {found}; expected one of {known}");
    let problem = document.problem(pointer, Part::Value, message);
    match error.instance().as_str().and_then(|text| did_you_mean(text, options)) {
        Some(near) => problem.with_help(text!("did you mean `{near}`?")),
        None => problem,
    }
}

/// Name of the field for the start of a message, such as "`points`: ". For a list item it is the list's name and the
/// index.
fn field_prefix(pointer: &str) -> String {
    let mut segments = pointer.rsplit('/').filter(|segment| !segment.is_empty());
    match (segments.next(), segments.next()) {
        (None, _) => String::new(),
        (Some(index), Some(list)) if index.parse::<usize>().is_ok() => format!("`{list}[{index}]`: "),
        (Some(name), _) => format!("`{name}`: "),
    }
}

fn mismatch(name: &str, expected: Text, found: Text) -> Text {
    text!("{name}expected {expected}, found {found}")
}

fn join_with_or(texts: &[Text]) -> Text {
    Text::joined(texts, text!(" or "))
}

fn describe_value(value: &Value) -> Text {
    match value {
        Value::Null => text!("an empty value"),
        Value::Bool(value) => Text::plain(format!("`{value}`")),
        Value::Number(number) => text!("the number {number}"),
        Value::String(text) => Text::plain(format!("`{}`", shortened(text, QUOTED_VALUE_MAX))),
        Value::Array(_) => text!("a list"),
        Value::Object(_) => text!("a mapping"),
    }
}

fn shortened(text: &str, length_max: usize) -> String {
    text.char_indices()
        .nth(length_max)
        .map_or_else(|| text.to_owned(), |(end, _)| format!("{}…", &text[..end]))
}

/// A schema description on one line, with its translations.
fn translated(description: &str) -> Text {
    let line = description.split_whitespace().collect::<Vec<_>>().join(" ");
    Text::translated(&line)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[track_caller]
    fn check(schema: Value, value: Value, expected: &str) {
        let document = Document::parse("a.yaml", "a: 1").unwrap();
        let problems = Explainer::new(schema).problems(&document, &value);
        let message = &problems[0].message.en;
        assert!(message.contains(expected) && message.len() < 400, "{message}");
    }

    #[test]
    fn a_refusal_names_the_limit_and_does_not_repeat_a_large_value() {
        let list = json!(vec!["step"; 10_001]);
        let long = "x".repeat(10_000);
        check(json!({"maxItems": 10_000}), list.clone(), "more than 10000 items");
        check(json!({"uniqueItems": true}), list, "a list has non-unique elements");
        check(json!({"maxLength": 63}), json!(long), "longer than 63 characters");
        check(json!({"maxProperties": 1}), json!({"a": long, "b": 1}), "a mapping has more than 1");
        check(json!({"format": "duration"}), json!(long), "is not a duration");
        let closed = json!({"properties": {"a": {}}, "additionalProperties": false});
        check(closed, Value::from_iter([(long, 1)]), "unknown field");
    }
}
