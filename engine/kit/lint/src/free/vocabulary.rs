//! The keys and values in the checks of a task. They predict which edits cost points, so that these do not spoil a batch.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_checks::Check;
use labkit_notation::template::plain_text;
use serde_json::Value;

use crate::silent_checks::condition_of;

/// The keys with which a check can accept a range of numbers.
const BOUNDS: [&str; 6] = ["atLeast", "atMost", "$atLeast", "$atMost", "$not", "cel"];

#[derive(Debug, Default)]
pub(super) struct Vocabulary {
    words: BTreeSet<String>,
    /// Each value with its key. An item of a list has the key of the list.
    pairs: BTreeSet<(String, String)>,
}

impl Vocabulary {
    pub fn of(checks: &[Check]) -> Vocabulary {
        let mut vocabulary = Vocabulary::default();
        for check in checks {
            vocabulary.add("", &condition_of(check));
        }
        vocabulary
    }

    fn add(&mut self, key: &str, value: &Value) {
        self.words.insert(key.to_owned());
        match value {
            Value::Object(fields) => fields.iter().for_each(|(key, field)| self.add(key, field)),
            Value::Array(items) => items.iter().for_each(|item| self.add(key, item)),
            scalar => {
                self.words.insert(plain_text(scalar));
                self.pairs.insert((key.to_owned(), plain_text(scalar)));
            }
        }
    }

    pub fn has_bounds(&self) -> bool {
        BOUNDS.iter().any(|key| self.words.contains(*key))
    }

    /// Whether a check has a field with the same value, or one of the fields inside it. The names of objects do not count.
    pub fn states(&self, key: &str, value: &Value) -> bool {
        has_leaf(key, value, &|key, leaf| {
            key != "name" && self.pairs.contains(&(key.to_owned(), plain_text(leaf)))
        })
    }

    /// Whether a check has the key, or one of the values inside, in any role.
    pub fn mentions(&self, key: &str, value: &Value) -> bool {
        (key != "name" && self.words.contains(key))
            || has_leaf(key, value, &|_, leaf| self.words.contains(&plain_text(leaf)))
    }
}

fn has_leaf(key: &str, value: &Value, is_wanted: &dyn Fn(&str, &Value) -> bool) -> bool {
    match value {
        Value::Object(fields) => fields.iter().any(|(key, field)| has_leaf(key, field, is_wanted)),
        Value::Array(_) => value.items().iter().any(|item| has_leaf(key, item, is_wanted)),
        leaf => is_wanted(key, leaf),
    }
}
