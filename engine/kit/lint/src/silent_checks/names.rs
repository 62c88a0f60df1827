//! Finds misspelled names in checks: a name that occurs nowhere else, while a similar one does.

use std::cell::OnceCell;
use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_checks::Check;
use labkit_course::LabFolder;
use labkit_notation::document::did_you_mean;
use labkit_replay::Observation;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use crate::effect::kind_of;

/// The fields of checks that name an object, a user or a component.
const NAME_FIELDS: [&str; 5] = ["name", "namespace", "as", "by", "pod"];

/// The fields of checks that name keys in etcd.
const KEY_FIELDS: [&str; 2] = ["key", "prefix"];

/// The fields of checks that may rule out a text of several words.
const TEXT_FIELDS: [&str; 2] = ["host", "excludes"];

/// A shorter word is similar to too many others.
const WORD_LETTERS_MIN: usize = 6;

/// The fields of checks that act, and so may create what the check names.
const ACTIONS: [&str; 2] = ["setup", "steps"];

/// The fields of checks that have patterns, in which a name can belong to anything.
const PATTERNS: [&str; 3] = ["fields", "container", "object"];

/// The words that occur in a lab, with which the names in its checks are compared.
pub(super) struct Names<'a> {
    /// The lab's page, and all its steps.
    written: String,
    solved: &'a Observation,
    /// The words of `written` and of the solution's run. Few checks need them.
    words: OnceCell<BTreeSet<String>>,
}

impl<'a> Names<'a> {
    pub fn new(lab: &LabFolder, solved: &'a Observation) -> Names<'a> {
        let setup: Vec<_> = lab.lab.setup_steps().collect();
        let trials: Vec<_> =
            lab.lab.checks().flat_map(Check::trials).map(|trial| [&trial.setup, &trial.steps]).collect();
        let others: Vec<_> = lab.right.values().chain(lab.wrong.values()).collect();
        let steps = json!([setup, trials, lab.solution, others, lab.lab.cluster]);
        let mut written = steps.to_string().replace("\\n", " ");
        for page in lab.readme.values() {
            written += page;
        }
        Names { written, solved, words: OnceCell::new() }
    }

    /// Describes the first name in a check that seems misspelled.
    pub fn misspelled_in(&self, check: &Check) -> Option<Text> {
        self.find(&json!(check))
    }

    fn find(&self, value: &Value) -> Option<Text> {
        let in_fields = value.entries().into_iter().find_map(|(key, field)| self.find_in_field(key, field));
        in_fields.or_else(|| value.items().iter().find_map(|item| self.find(item)))
    }

    fn find_in_field(&self, key: &str, field: &Value) -> Option<Text> {
        if ACTIONS.contains(&key) || PATTERNS.contains(&key) {
            return None;
        }
        let Some(text) = field.as_str() else { return self.find(field) };
        if key == "as" {
            if let Some(missing) = self.missing_account(text) {
                return Some(missing);
            }
            // A check may make up a user, but not the domain.
            if let Some((_, domain)) = text.split_once('@') {
                return self.misspelled_word(domain);
            }
        }
        if NAME_FIELDS.contains(&key) {
            self.misspelled_name(text.rsplit(':').next()?)
        } else if KEY_FIELDS.contains(&key) {
            self.misspelled_key(text)
        } else if TEXT_FIELDS.contains(&key) {
            self.misspelled_word(text)
        } else {
            None
        }
    }

    /// Reports a ServiceAccount that exists only in another namespace, which is probably the one that was meant.
    fn missing_account(&self, user: &str) -> Option<Text> {
        let (namespace, name) = user.strip_prefix("system:serviceaccount:")?.split_once(':')?;
        let mut accounts = self.solved.objects();
        accounts.retain(|object| {
            kind_of(object) == "ServiceAccount" && object.name() == name && name != "default"
        });
        if accounts.iter().any(|account| account.namespace() == namespace) {
            return None;
        }
        let other = accounts.first()?;
        Some(text!(
            "there is no ServiceAccount {name} in the namespace {namespace}, but one in {other}",
            other = other.namespace()
        ))
    }

    fn misspelled_word(&self, text: &str) -> Option<Text> {
        words(text).filter(|word| word.len() >= WORD_LETTERS_MIN).find_map(|word| self.misspelled_name(word))
    }

    fn misspelled_name(&self, name: &str) -> Option<Text> {
        if words(name).count() != 1 || words(&self.written).any(|word| word == name) {
            return None;
        }
        let known = self
            .words
            .get_or_init(|| words(&(self.solved.text() + &self.written)).map(str::to_owned).collect());
        let letters = |word: &str| word.replace(char::is_numeric, "");
        // A check may rule out the next name of a series, such as web-3.
        let similar = did_you_mean(name, known.iter().map(String::as_str))
            .filter(|similar| letters(similar) != letters(name))?;
        (!known.contains(name)).then(|| misspelled(name, similar))
    }

    /// Reports a key of etcd that the lab only mentions with, or only without, a leading slash.
    fn misspelled_key(&self, key: &str) -> Option<Text> {
        let other = key.strip_prefix('/').map_or_else(|| format!("/{key}"), str::to_owned);
        let is_known = |key: &str| {
            [' ', '"', '`', '\''].iter().any(|before| self.written.contains(&format!("{before}{key}")))
        };
        (key.len() > 1 && !key.starts_with("/registry") && !is_known(key) && is_known(&other))
            .then(|| misspelled(key, &other))
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '-')
        .filter(|word| !word.is_empty())
}

fn misspelled(name: &str, similar: &str) -> Text {
    text!("`{name}` occurs nowhere else, but `{similar}` does")
}
