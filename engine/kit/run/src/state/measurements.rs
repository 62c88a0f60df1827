//! The values that the expressions of questions have had during their tasks.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use serde_json::Value;

/// Maximum number of values of one expression. Later ones are correct only while they last.
const VALUES_MAX: usize = 1000;

#[derive(Debug, Default)]
pub struct Measurements {
    /// From the moments that `measuredWhen` selects.
    selected: Values,
    /// From the moments at which the present answers were given.
    when_answered: Values,
}

/// By question and expression, because several checks can use one question.
#[derive(Debug, Default)]
struct Values(Mutex<BTreeMap<(String, String), Vec<Value>>>);

impl Measurements {
    pub fn note(&self, question: &str, expression: &str, value: Value) {
        self.selected.add(question, expression, value);
    }

    /// Oldest first.
    pub fn values(&self, question: &str, expression: &str) -> Vec<Value> {
        self.selected.get(question, expression)
    }

    pub fn note_when_answered(&self, question: &str, expression: &str, value: Value) {
        self.when_answered.add(question, expression, value);
    }

    pub fn values_when_answered(&self, question: &str, expression: &str) -> Vec<Value> {
        self.when_answered.get(question, expression)
    }

    /// Drops the values of an answer that another one replaces.
    pub(super) fn forget_answer(&self, question: &str) {
        self.when_answered.0.lock().retain(|(id, _), _| id != question);
    }
}

impl Values {
    fn add(&self, question: &str, expression: &str, value: Value) {
        let mut all = self.0.lock();
        let values = all.entry((question.to_owned(), expression.to_owned())).or_default();
        if values.len() < VALUES_MAX && !values.contains(&value) {
            values.push(value);
        }
    }

    fn get(&self, question: &str, expression: &str) -> Vec<Value> {
        self.0.lock().get(&(question.to_owned(), expression.to_owned())).cloned().unwrap_or_default()
    }
}
