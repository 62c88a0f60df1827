//! Conditions on a log, on the output of a command, or on the body of a response.

use regex::{Regex, RegexBuilder};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::run::verbs::Validator;
use crate::syntax::template::plain_text;
use crate::text::{Text, text};

/// Maximum length of a text in a report, in characters.
const SHOWN_MAX: usize = 200;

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

    /// For example `contains "started", does not contain "error"`.
    pub(super) fn description(&self) -> Text {
        let quote = |value: &Option<Value>| value.as_ref().map(|value| Value::from(plain_text(value)));
        let conditions = [
            quote(&self.equals).map(|whole| text!("is {whole}")),
            quote(&self.contains).map(|part| text!("contains {part}")),
            quote(&self.excludes).map(|part| text!("does not contain {part}")),
            self.matches.as_ref().map(|pattern| text!("matches {pattern}")),
        ];
        Text::joined(conditions.iter().flatten(), ", ")
    }

    /// The part of a text that a report shows: a line that is not allowed, or else the whole text.
    pub(super) fn relevant<'a>(&self, found: &'a str) -> &'a str {
        let excluded = self.excludes.as_ref().map(plain_text);
        excluded.and_then(|part| found.lines().find(|line| line.contains(&part))).unwrap_or(found)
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

/// Quotes a text on one line, with its control characters escaped. Of a long text, only both ends are kept.
pub(super) fn excerpt(text: &str) -> Text {
    let text = text.trim();
    if text.is_empty() {
        return text!("empty");
    }
    let head = text.char_indices().nth(SHOWN_MAX / 2).map(|(end, _)| end);
    let tail = text.char_indices().nth_back(SHOWN_MAX / 2).map(|(start, _)| start);
    Text::plain(match head.zip(tail).filter(|(head, tail)| head < tail) {
        Some((head, tail)) => format!("{:?} … {:?}", &text[..head], &text[tail..]),
        None => format!("{text:?}"),
    })
}

#[cfg(test)]
mod tests {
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
    fn an_excerpt_is_one_short_line_without_control_characters() {
        assert_eq!(excerpt("a\n\u{1b}[2J가\n").en, r#""a\n\u{1b}[2J가""#);
        assert_eq!(excerpt(" \n").en, "empty");
        let long = excerpt(&format!("first{}last", "가".repeat(5000))).en;
        assert!(
            long.starts_with("\"first") && long.ends_with("last\"") && long.chars().count() < 220,
            "{long}"
        );
    }
}
