//! Tells a student, and the page, which answers a question takes.

use labkit_notation::objects::built_in_kind;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{AnswerForm, AnswerShape, AnswerType, AnswerUnit};

/// The answers that a typed question takes.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct QuestionForm {
    #[serde(rename = "type")]
    pub answer_type: AnswerType,
    /// The candidates, or those for each item of a list, if naming them reveals nothing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<String>,
    /// The symbol of a number's unit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// Whether the order of a list matters. An item may then occur more than once.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_ordered: bool,
    /// Says what to type.
    pub expects: Text,
}

impl QuestionForm {
    pub fn written() -> QuestionForm {
        QuestionForm {
            answer_type: AnswerType::Written,
            options: Vec::new(),
            unit: None,
            is_ordered: false,
            expects: text!("Answer in your own words."),
        }
    }
}

impl AnswerForm {
    pub fn describe(&self, options: Vec<String>, ignores_order: bool) -> QuestionForm {
        let is_ordered = self.answer_type == AnswerType::List && !ignores_order;
        QuestionForm {
            answer_type: self.answer_type,
            options,
            unit: self.unit.map(|unit| unit.symbol().to_owned()),
            is_ordered,
            expects: self.expects.clone().unwrap_or_else(|| self.sentence(is_ordered)),
        }
    }

    fn sentence(&self, is_ordered: bool) -> Text {
        let item = self.describe_item();
        if self.answer_type != AnswerType::List {
            return text!("The answer is {item}.");
        }
        let names = self.for_each.join(", ");
        let list = match self.length {
            Some(count) => text!("Give {count} item." | "Give {count} items, separated by commas."),
            None if names.is_empty() => text!("Separate the items with commas."),
            None => text!("Give one item for each of {names}, separated by commas."),
        };
        let mut sentences = vec![list, text!("Each is {item}.")];
        if is_ordered {
            sentences.push(text!("Their order matters."));
        }
        Text::joined(&sentences, " ")
    }

    fn describe_item(&self) -> Text {
        match self.item_type() {
            AnswerType::Choice | AnswerType::Component => {
                text!("one of these: {options}", options = self.fixed_candidates().join(", "))
            }
            AnswerType::Object => {
                let resource = self.resource.as_deref().unwrap_or_default();
                let kind = built_in_kind(resource).map_or(resource, |kind| kind.kind);
                match &self.namespace {
                    Some(namespace) => text!("the name of one {kind} in the namespace {namespace}"),
                    None => text!("the name of one {kind}"),
                }
            }
            AnswerType::Number => match self.unit {
                Some(AnswerUnit::Milliseconds) => text!("a time in milliseconds"),
                Some(AnswerUnit::Seconds) => text!("a time in seconds"),
                Some(AnswerUnit::Minutes) => text!("a time in minutes"),
                Some(AnswerUnit::Percent) => text!("a percentage"),
                None => text!("a number"),
            },
            AnswerType::Text | AnswerType::List | AnswerType::Written => match self.shape {
                Some(AnswerShape::Word) => text!("one word, in Latin characters"),
                Some(AnswerShape::Name) => text!("one name, as the cluster shows it"),
                Some(AnswerShape::Ip) => text!("an IP address, such as 192.0.2.7"),
                Some(AnswerShape::Cidr) => text!("an address range, such as 192.0.2.0/24"),
                Some(AnswerShape::Key | AnswerShape::StoredKey) => {
                    text!("a whole etcd key, with its slashes")
                }
                None => text!("a text in your own words"),
            },
        }
    }
}
