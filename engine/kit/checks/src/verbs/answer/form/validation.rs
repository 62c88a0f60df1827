//! Finds the mistakes in a form that would keep students from answering.

use labkit_notation::template::escaped;
use labkit_run::Validator;
use labkit_text::text;

use super::{AnswerForm, AnswerType, shapes};

impl AnswerForm {
    pub fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        if let Some(field) = self.missing_field() {
            let message = match field {
                "shape" => text!("this form needs a `shape` such as `shape: word`, or a `pattern`"),
                _ => text!("this form needs `{field}`"),
            };
            validator.report(at, message);
        }
        for field in self.surplus_fields() {
            validator.report(&format!("{at}/{field}"), text!("`{field}` does not fit the rest of this form"));
        }
        let options = self.fixed_candidates();
        for option in self.aliases.keys() {
            let at = format!("{at}/aliases/{}", escaped(option));
            validator.one_of(&at, &text!("answer"), option, &options);
        }
        if let Some(resource) = &self.resource
            && self.key_prefix().is_none()
        {
            let message =
                text!("`{resource}` is not a built-in resource; write a custom one as PLURAL.GROUP");
            validator.report(&format!("{at}/resource"), message);
        }
        if let Some(Err(error)) = self.pattern.as_deref().map(shapes::compile) {
            validator.report(&format!("{at}/pattern"), error.to_string());
        }
    }

    fn missing_field(&self) -> Option<&'static str> {
        match self.item_type() {
            AnswerType::List if self.of.is_none() => Some("of"),
            AnswerType::Choice if self.options.is_empty() => Some("options"),
            AnswerType::Object if self.resource.is_none() => Some("resource"),
            AnswerType::Text if self.shape.is_none() && self.pattern.is_none() => Some("shape"),
            AnswerType::Text if self.pattern.is_some() && self.expects.is_none() => Some("expects"),
            _ => None,
        }
    }

    fn surplus_fields(&self) -> Vec<&'static str> {
        let item = self.item_type();
        let is_list = self.answer_type == AnswerType::List;
        let has_options = matches!(item, AnswerType::Choice | AnswerType::Component);
        let mut surplus = Vec::new();
        if self.of.is_some() && (!is_list || matches!(item, AnswerType::List | AnswerType::Written)) {
            surplus.push("of");
        }
        if !self.options.is_empty() && !has_options {
            surplus.push("options");
        }
        if !self.aliases.is_empty() && !has_options {
            surplus.push("aliases");
        }
        if self.resource.is_some() && item != AnswerType::Object {
            surplus.push("resource");
        }
        if self.namespace.is_some() && item != AnswerType::Object {
            surplus.push("namespace");
        }
        if self.unit.is_some() && item != AnswerType::Number {
            surplus.push("unit");
        }
        if self.shape.is_some() && item != AnswerType::Text {
            surplus.push("shape");
        }
        if self.pattern.is_some() && (item != AnswerType::Text || self.shape.is_some()) {
            surplus.push("pattern");
        }
        if self.length.is_some() && (!is_list || !self.for_each.is_empty()) {
            surplus.push("length");
        }
        if !self.for_each.is_empty() && !is_list {
            surplus.push("forEach");
        }
        surplus
    }
}
