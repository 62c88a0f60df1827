//! The form of a typed question. It reads what a student has typed as one of the question's candidates, or refuses it.
//!
//! A form does not know the correct answer. A refusal therefore reveals nothing, and an exam handout can include the form.

mod components;
mod description;
mod names;
mod objects;
mod shapes;
#[cfg(test)]
mod tests;
mod units;
mod validation;

use std::collections::BTreeMap;

use labkit_notation::keyboard::in_latin_layout;
use labkit_notation::one_line::one_line;
use labkit_notation::template::plain_text;
use labkit_run::normalized;
use labkit_run::state::Run;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::reading;
use shapes::AnswerShape;
use units::AnswerUnit;

pub use description::QuestionForm;

/// Maximum length of an answer that is not a written one, in bytes.
const ANSWER_MAX: usize = 1000;

/// The type of a question.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum AnswerType {
    Choice,
    Component,
    Object,
    Number,
    List,
    Text,
    Written,
}

/// The question's type and its candidates, as in `form: {type: number}`. Any other answer is refused, and costs no try.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct AnswerForm {
    /// The type of a question.
    #[serde(rename = "type")]
    pub answer_type: AnswerType,
    /// The type of a list's items. The fields of that type apply to each item.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub of: Option<AnswerType>,
    /// The candidates of a choice or a component, in the order in which students see them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<String>,
    /// Other names of the options, by option. A final * matches any ending.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub aliases: BTreeMap<String, Vec<String>>,
    /// The resource of an object, such as pods, or databases.shop.example for a custom one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<String>,
    /// The namespace. By default, all namespaces are included.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace: Option<String>,
    /// The unit of a number. An answer in another unit of time is converted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<AnswerUnit>,
    /// The shape of a text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shape: Option<AnswerShape>,
    /// A regular expression that the whole text must match in lower case. If it has a group, only that part is compared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pattern: Option<String>,
    /// The number of items in a list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 100))]
    pub length: Option<usize>,
    /// The list has one item for each of these names, in this order. Students may also write NAME=ITEM.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub for_each: Vec<String>,
    /// A sentence that tells students what to type. It replaces labkit's own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expects: Option<Text>,
}

/// The reason why an answer is not a candidate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Refusal {
    /// The answer, or the item of a list, that could not be read.
    Unreadable(String),
    /// The number of items that the list has.
    WrongLength(usize),
}

impl Refusal {
    /// Suggests one of the options, which the student can see anyway.
    pub fn describe(&self, options: &[String]) -> Text {
        match self {
            Refusal::WrongLength(count) => {
                let count = *count;
                text!("your list has {count} item." | "your list has {count} items.")
            }
            Refusal::Unreadable(typed) => {
                let typed = one_line(typed.as_str());
                match names::nearest(&typed, options) {
                    Some(near) => text!("`{typed}` is not a possible answer. Did you mean `{near}`?"),
                    None => text!("`{typed}` is not a possible answer."),
                }
            }
        }
    }
}

/// An answer as a student would type it.
pub fn as_text_list(answer: &Value) -> String {
    match answer {
        Value::Array(items) => items.iter().map(plain_text).collect::<Vec<_>>().join(", "),
        other => plain_text(other),
    }
}

impl AnswerForm {
    /// The type of the answer, or of its items if it is a list.
    pub fn item_type(&self) -> AnswerType {
        self.of.unwrap_or(self.answer_type)
    }

    /// The names from which a student chooses. Numbers and texts have none.
    pub fn candidates(&self, run: &Run) -> Vec<String> {
        match self.key_prefix() {
            Some(prefix) => run.object_names.with_prefix(&prefix),
            None => self.fixed_candidates(),
        }
    }

    /// Adds the other names that the options have in this cluster: etcdctl shows a member by its ID.
    pub fn with_names_in(&self, run: &Run) -> AnswerForm {
        let mut form = self.clone();
        let Some(cluster) = run.cluster.simulation() else { return form };
        for member in cluster.etcd().members() {
            if self.options.contains(&member.name) {
                form.aliases.entry(member.name).or_default().push(format!("{:x}", member.id));
            }
        }
        form
    }

    fn fixed_candidates(&self) -> Vec<String> {
        if self.item_type() == AnswerType::Component && self.options.is_empty() {
            return components::default_options();
        }
        self.options.clone()
    }

    /// The prefix of the etcd keys that the form has to know.
    pub fn followed_prefix(&self) -> Option<String> {
        if self.shape == Some(AnswerShape::StoredKey) { Some("/".to_owned()) } else { self.key_prefix() }
    }

    /// The etcd prefix of the objects that are candidates.
    fn key_prefix(&self) -> Option<String> {
        objects::key_prefix(self.resource.as_deref()?, self.namespace.as_deref())
    }

    /// Returns the answer in the spelling that is recorded. Reading the result again does not change it.
    pub fn read(&self, answer: &Value, candidates: &[String]) -> Result<Value, Refusal> {
        let typed = as_text_list(answer);
        match self.answer_type {
            AnswerType::Written => Ok(answer.clone()),
            _ if typed.len() > ANSWER_MAX => Err(Refusal::Unreadable(typed)),
            AnswerType::List => self.read_list(&typed, candidates).map(Value::Array),
            _ => self.read_item(&typed, candidates),
        }
    }

    /// Returns the value to compare for an answer or for a correct value, or `None` if it is not a candidate. An object
    /// only has to be recognized as `right`, so a verdict does not depend on the other objects.
    pub(super) fn comparable(&self, value: &Value, right: &Value) -> Option<Value> {
        let candidates = match (self.item_type(), right) {
            (AnswerType::Object, Value::Array(names)) => names.iter().map(plain_text).collect(),
            (AnswerType::Object, name) => vec![plain_text(name)],
            _ => self.fixed_candidates(),
        };
        let significant = |item: Value| self.significant_part(&plain_text(&item)).map_or(item, Value::from);
        match self.read(value, &candidates).ok()? {
            Value::Array(items) => Some(items.into_iter().map(significant).collect()),
            item => Some(significant(item)),
        }
    }

    /// The form of one item of this list.
    pub(super) fn item_form(&self) -> AnswerForm {
        AnswerForm { answer_type: self.item_type(), of: None, ..self.clone() }
    }

    /// Reads one value. If it is no candidate, it may have been typed in the Korean keyboard layout.
    fn read_item(&self, typed: &str, candidates: &[String]) -> Result<Value, Refusal> {
        let read = |text: &str| match self.item_type() {
            AnswerType::Number => units::read(text, self.unit),
            _ => self.find_name(text, candidates).map(Value::from),
        };
        let found = if self.item_type() == AnswerType::Text {
            // A Korean word would become a valid text in the Latin layout, and cost a try.
            self.read_text(typed).map(Value::from)
        } else {
            read(typed).or_else(|| read(&in_latin_layout(typed)))
        };
        found.ok_or_else(|| Refusal::Unreadable(typed.to_owned()))
    }

    /// Reads a list whose items are separated by punctuation, or else by spaces.
    fn read_list(&self, typed: &str, candidates: &[String]) -> Result<Vec<Value>, Refusal> {
        let read_all = |items: Vec<&str>| {
            let items = self.in_order(items).into_iter().map(|item| self.read_item(item, candidates));
            let items = items.collect::<Result<Vec<Value>, Refusal>>()?;
            if items.is_empty() || self.list_length().is_some_and(|length| length != items.len()) {
                return Err(Refusal::WrongLength(items.len()));
            }
            Ok(items)
        };
        let parts = reading::at_separators(reading::without_brackets(typed));
        let words: Vec<&str> = parts.iter().flat_map(|part| part.split_whitespace()).collect();
        // `403 422` would also be one number with a separator of thousands.
        if self.item_type() == AnswerType::Number
            && let Ok(numbers) = read_all(words.clone())
        {
            return Ok(numbers);
        }
        let has_separators = parts.len() > 1;
        match read_all(parts) {
            Err(refusal) if has_separators => read_all(words).or(Err(refusal)),
            Err(_) => read_all(words),
            items => items,
        }
    }

    fn list_length(&self) -> Option<usize> {
        if self.for_each.is_empty() { self.length } else { Some(self.for_each.len()) }
    }

    /// Sorts items such as `worker2=csi` and `cri/worker1` by `for_each`, if they all say where they belong.
    fn in_order<'a>(&self, mut items: Vec<&'a str>) -> Vec<&'a str> {
        let position = |item: &&str| {
            let item = normalized(item);
            let mut words = item.split(['=', ':', '/', ' ']);
            words.find_map(|word| self.for_each.iter().position(|name| name.eq_ignore_ascii_case(word)))
        };
        if items.iter().all(|item| position(item).is_some()) {
            items.sort_by_key(position);
        }
        items
    }
}
