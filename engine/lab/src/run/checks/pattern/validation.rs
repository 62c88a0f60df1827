//! Finds the mistakes in a pattern when its lab is loaded.

use labkit_api::json::Json;
use labkit_syntax::document::Part;
use labkit_syntax::template::escaped;
use serde_json::Value;

use super::operators::{OPERATORS, Operator};
use crate::run::verbs::Validator;
use crate::text::text;

/// The fields of schemas and patches that look like operators.
const FIELDS: [&str; 7] = ["$ref", "$schema", "$id", "$defs", "$comment", "$patch", "$retainKeys"];

impl Validator<'_> {
    /// Reports unknown operators and wrong operands.
    pub(crate) fn pattern(&mut self, at: &str, pattern: &Value) {
        for (index, item) in pattern.items().iter().enumerate() {
            self.pattern(&format!("{at}/{index}"), item);
        }
        for (name, value) in pattern.entries() {
            let at = format!("{at}/{}", escaped(name));
            match Operator::named(name) {
                Some(operator) => {
                    operator.mistake(value).into_iter().for_each(|mistake| self.report(&at, mistake))
                }
                None if name.starts_with('$') && !name.starts_with("${") && !FIELDS.contains(&name) => {
                    self.report_unknown(
                        &at,
                        Part::Key,
                        &text!("operator"),
                        name,
                        &OPERATORS.map(|(name, _)| name),
                    );
                }
                None => {}
            }
            self.pattern(&at, value);
        }
    }
}
