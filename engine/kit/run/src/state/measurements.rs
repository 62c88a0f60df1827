//! The values that the expressions of questions have had during their tasks.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use serde_json::Value;

/// Maximum number of values of one expression. Later ones are correct only while they last.
const VALUES_MAX: usize = 1000;

/// By question and expression, because several checks can use one question.
#[derive(Debug, Default)]
pub struct Measurements(Mutex<BTreeMap<(String, String), Vec<Value>>>);

impl Measurements {
    pub fn note(&self, question: &str, expression: &str, value: Value) {
        let mut measurements = self.0.lock();
        let values = measurements.entry((question.to_owned(), expression.to_owned())).or_default();
        if values.len() < VALUES_MAX && !values.contains(&value) {
            values.push(value);
        }
    }

    /// Oldest first.
    pub fn values(&self, question: &str, expression: &str) -> Vec<Value> {
        self.0.lock().get(&(question.to_owned(), expression.to_owned())).cloned().unwrap_or_default()
    }
}
