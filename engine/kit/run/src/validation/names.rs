//! Names that are available in a lab's expressions, and validation of expressions against them.

use labkit_notation::cel::{Cel, VARIABLES};
use labkit_notation::document::{did_you_mean, suggestion};
use labkit_text::{Text, text};

/// Names that are available in a lab's expressions.
pub struct KnownNames {
    pub faults: Vec<String>,
    /// The kinds of faults, such as `pause`.
    pub fault_kinds: &'static [&'static str],
    /// Faults that an earlier version of the lab injected. Submissions for that version may refer to them.
    pub earlier_faults: Vec<String>,
    pub loads: Vec<String>,
    pub answers: Vec<String>,
    pub variants: Vec<String>,
}

impl KnownNames {
    /// Returns the problem of an expression that does not compile or uses an unknown name.
    pub fn check_expression(&self, source: &str, bound: &[&String], more_faults: &[String]) -> Option<Text> {
        let cel = match Cel::compile(source) {
            Ok(cel) => cel,
            Err(error) => return Some(Text::plain(error.to_string())),
        };
        let known = || VARIABLES.iter().copied().chain(bound.iter().map(|name| name.as_str()));
        for name in cel.expression().variables() {
            if !known().any(|known| known == name) {
                if self.variants.iter().any(|variant| variant == name) {
                    return Some(variant_message(name));
                }
                if source.trim() == name && did_you_mean(name, known()).is_none() {
                    return Some(text!("unknown variable `{name}`; for the word itself, write \"'{name}'\""));
                }
                let known: Vec<&str> = known().chain(self.variants.iter().map(String::as_str)).collect();
                let help = suggestion(name, known.iter().copied());
                return Some(text!("unknown variable `{name}`; {help}"));
            }
        }
        let faults = [&self.faults[..], &self.earlier_faults[..], more_faults].concat();
        for (of, known) in [("faults", &faults), ("load", &self.loads), ("answers", &self.answers)] {
            let fields = cel.expression().fields(of);
            if let Some(name) = fields.into_iter().find(|name| known.iter().all(|known| known != name)) {
                let help = suggestion(name, known.iter().map(String::as_str));
                return Some(text!("`{of}.{name}` is not defined; {help}"));
            }
        }
        None
    }
}

/// Message for a variant that is used as a variable. Variants are filled in before an expression is evaluated.
fn variant_message(name: &str) -> Text {
    text!("`{name}` is a variant, not a variable; write it as a template of its own: ${{{name}}}")
}
