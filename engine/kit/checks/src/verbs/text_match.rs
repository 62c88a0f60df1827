//! Conditions on a log, on the output of a command, or on the body of a response.

use labkit_notation::template::plain_text;
use labkit_run::Validator;
use labkit_run::words::{Words, sentences};
use labkit_text::{Text, text};
use regex::{Regex, RegexBuilder};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// `{contains: started, excludes: error}`: all conditions must hold.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("minProperties" = 1))]
pub struct TextMatch {
    /// The whole text. Whitespace at its start and end is ignored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "text_or_integer")]
    pub equals: Option<Value>,
    /// Text that must occur.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "text_or_integer")]
    pub contains: Option<Value>,
    /// Text that must not occur.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "text_or_integer")]
    pub excludes: Option<Value>,
    /// A regular expression that must match a part of the text. ^ and $ match the start and end of each line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub matches: Option<String>,
}

/// A variant may be an integer. Other numbers need quotes, because YAML does not keep the spelling of 1.20.
fn text_or_integer(_: &mut SchemaGenerator) -> Schema {
    json_schema!({"type": ["string", "integer"]})
}

impl TextMatch {
    pub(super) fn holds(&self, found: &str) -> bool {
        let text = |value: &Option<Value>| value.as_ref().map(plain_text);
        text(&self.equals).is_none_or(|whole| whole.trim() == found.trim())
            && text(&self.contains).is_none_or(|part| found.contains(&part))
            && text(&self.excludes).is_none_or(|part| !found.contains(&part))
            && self
                .matches
                .as_ref()
                .is_none_or(|pattern| compile(pattern).is_ok_and(|regex| regex.is_match(found)))
    }

    /// For example `the log contains "started"`.
    pub(super) fn expected(&self, subject: &Text) -> Text {
        let quote = |value: &Option<Value>| value.as_ref().map(|value| Value::from(plain_text(value)));
        let conditions = [
            quote(&self.equals).map(|shown| text!("{subject} is {shown}")),
            quote(&self.contains).map(|shown| text!("{subject} contains {shown}")),
            quote(&self.excludes).map(|shown| text!("{subject} does not contain {shown}")),
            self.matches.as_ref().map(|pattern| text!("{subject} matches the regular expression {pattern}")),
        ];
        sentences(conditions.into_iter().flatten())
    }

    /// States what a text is like: a line that is not allowed, or its only line. A table or a longer text is not quoted.
    pub(super) fn found(&self, subject: &Text, found: &str, words: Words<'_>) -> Text {
        let lines = Vec::from_iter(found.trim().lines());
        let excluded = self.excludes.as_ref().map(plain_text);
        if let Some(line) = excluded.and_then(|part| lines.iter().find(|line| line.contains(&part))) {
            let line = Vec::from_iter(line.split_whitespace()).join(" ");
            return text!("{subject} contains {shown}", shown = words.quoted(&line));
        }
        match lines[..] {
            [] => text!("{subject} is empty"),
            [line] if !line.contains("   ") && !line.contains('\t') => {
                text!("{subject} is {shown}", shown = words.quoted(line))
            }
            _ if self.holds(found) => {
                text!("{subject} has {count} line" | "{subject} has {count} lines", count = lines.len())
            }
            _ => text!(
                "{subject} has {count} line, but not the expected text"
                    | "{subject} has {count} lines, but not the expected text",
                count = lines.len()
            ),
        }
    }

    pub(super) fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        if let Some(Err(error)) = self.matches.as_deref().map(compile) {
            // The lines before the last one repeat the pattern.
            let error = error.to_string();
            let why = error.lines().last().unwrap_or_default().trim_start_matches("error: ");
            let message = text!("invalid regular expression: {why}");
            validator.report(&format!("{at}/matches"), message);
        }
    }
}

fn compile(pattern: &str) -> Result<Regex, regex::Error> {
    RegexBuilder::new(pattern).multi_line(true).crlf(true).build()
}

#[cfg(test)]
mod tests {
    use labkit_run::Secrets;

    use super::*;

    #[track_caller]
    fn check(conditions: &str, found: &str, expected: bool) {
        let conditions: TextMatch = serde_yaml::from_str(conditions).unwrap();
        assert_eq!(conditions.holds(found), expected, "{conditions:?}");
    }

    #[test]
    fn all_conditions_must_hold() {
        check("{equals: fast}", " fast\r\n", true);
        check("{equals: 42}", "42\n", true);
        check("{equals: fast}", "faster", false);
        check("{contains: up, excludes: error}", "up\n", true);
        check("{contains: up, excludes: error}", "up\nerror\n", false);
        check("{matches: '^b+$'}", "a\r\nbb\r\nc", true);
        check("{matches: '^b+$'}", "abb", false);
    }

    #[test]
    fn a_table_is_not_quoted() {
        let conditions: TextMatch = serde_yaml::from_str("{contains: web, excludes: db}").unwrap();
        let secrets = Secrets::default();
        let found = |text: &str| conditions.found(&"it".into(), text, Words::without_run(&secrets)).en;
        assert_eq!(found("NAME    STATE\n"), "it has 1 line, but not the expected text");
        assert_eq!(found("NAME    STATE\ndb      Running\n"), r#"it contains "db Running""#);
        assert_eq!(found("none\n"), r#"it is "none""#);
        assert_eq!(found(" \n"), "it is empty");
    }
}
