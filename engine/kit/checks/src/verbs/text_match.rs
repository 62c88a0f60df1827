//! Conditions on a log, on the output of a command, or on the body of a response.

use labkit_notation::template::plain_text;
use labkit_run::Validator;
use labkit_run::findings::{Datum, Fact};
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

/// A way in which a text fails a condition, with the value of that condition.
enum Violation<'a> {
    DiffersFrom(String),
    Lacks(String),
    Contains(String),
    DoesNotMatch(&'a str),
}

impl TextMatch {
    pub(super) fn holds(&self, found: &str) -> bool {
        self.violations(found).is_empty()
    }

    /// Returns the conditions that a text does not meet.
    fn violations(&self, found: &str) -> Vec<Violation<'_>> {
        let mut violations = Vec::new();
        if let Some(whole) = self.equals.as_ref().map(plain_text)
            && whole.trim() != found.trim()
        {
            violations.push(Violation::DiffersFrom(whole));
        }
        if let Some(part) = self.contains.as_ref().map(plain_text)
            && !found.contains(&part)
        {
            violations.push(Violation::Lacks(part));
        }
        if let Some(part) = self.excludes.as_ref().map(plain_text)
            && found.contains(&part)
        {
            violations.push(Violation::Contains(part));
        }
        // The loader has reported a pattern that does not compile.
        if let Some(pattern) = &self.matches
            && !compile(pattern).is_ok_and(|regex| regex.is_match(found))
        {
            violations.push(Violation::DoesNotMatch(pattern));
        }
        violations
    }

    /// Returns a fact for each condition that a text does not meet. If it meets all, the only fact is the text.
    pub(super) fn facts(&self, label: &Text, found: &str) -> Vec<Fact> {
        let whole_text = || Fact::new(label.clone(), found.trim());
        let quoted = |part: &str| Datum::from(part).text();
        let fact_of = |violation: Violation<'_>| match violation {
            Violation::DiffersFrom(whole) => whole_text().wanting(whole.trim()),
            Violation::Lacks(part) => {
                whole_text().wanting(text!("a text with {shown}", shown = quoted(&part)))
            }
            Violation::Contains(part) => {
                let line = found.lines().find(|line| line.contains(&part)).unwrap_or(found);
                Fact::new(label.clone(), line).wanting(text!("a text without {shown}", shown = quoted(&part)))
            }
            Violation::DoesNotMatch(pattern) => whole_text().wanting(text!("a match of /{pattern}/")),
        };
        let facts: Vec<Fact> = self.violations(found).into_iter().map(fact_of).collect();
        if facts.is_empty() { vec![whole_text()] } else { facts }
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
    use labkit_run::findings::Finding;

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
    fn each_unmet_condition_is_a_fact() {
        let conditions: TextMatch = serde_yaml::from_str("{contains: web, excludes: db}").unwrap();
        let finding = Finding::about("pod/a", conditions.facts(&"log".into(), "start\ndb runs\n"));
        assert_eq!(
            finding.summary().en,
            r#"pod/a: log: "start\ndb runs" (wanted a text with "web"), log: "db runs" (wanted a text without "db")"#
        );
    }
}
