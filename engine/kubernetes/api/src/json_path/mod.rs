//! JSONPath in the dialect of kubectl and of printer columns, with upstream's messages.
//! Counterpart: `client-go/util/jsonpath`.
//!
//! A template is text with actions in braces: `{range .items[*]}{.metadata.name}{"\n"}{end}`.

mod find;
mod parse;
#[cfg(test)]
mod tests;

use serde_json::Value;

pub use parse::unquote;

/// A parsed template: one list of steps for each action and for each text between actions.
#[derive(Debug, Clone, Default)]
pub struct JsonPath(Vec<Vec<Step>>);

/// The result of a field name that no value has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MissingKeys {
    /// No values.
    Allow,
    /// The error `NAME is not found`.
    Refuse,
}

#[derive(Debug, Clone)]
enum Step {
    Text(Value),
    /// A number or a boolean.
    Constant(Value),
    /// `range`, `end`, or a mistake, which is reported when the template runs.
    Word(String),
    Field(String),
    /// `.*`
    Children,
    /// `..`
    Descendants,
    Index(i64),
    Slice {
        start: Option<i64>,
        end: Option<i64>,
        step: Option<i64>,
    },
    Union(Vec<Vec<Step>>),
    /// `[?(@.name)]`
    Having(Vec<Step>),
    /// `[?(@.name=="web")]`
    Where {
        left: Vec<Step>,
        operator: String,
        right: Vec<Step>,
    },
}

impl JsonPath {
    pub fn parse(template: &str) -> Result<JsonPath, String> {
        parse::template(template).map(JsonPath)
    }

    /// Returns the values of each action and each text, in the order of output.
    pub fn find<'a>(&'a self, root: &'a Value, missing: MissingKeys) -> Result<Vec<Vec<&'a Value>>, String> {
        let mut found = Vec::new();
        find::block(&self.0, root, missing, 0, &mut found)?;
        Ok(found)
    }

    /// Returns the first value of the first action, or nothing if the search fails.
    pub fn first<'a>(&'a self, root: &'a Value) -> Option<&'a Value> {
        self.find(root, MissingKeys::Allow).ok()?.first()?.first().copied()
    }
}
