//! `says`: the author's own sentences about what a failed check has found.

use std::collections::BTreeMap;

use labkit_notation::cel::{Cel, Condition};
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::{Pass, Piece, escaped, pieces, plain_text, substitute};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator};
use labkit_text::{Language, Message, Text, from_string_or_mapping, with_languages};
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};

use crate::check::Check;
use crate::verbs::exec::OUTPUT;

/// A sentence about what a failed check has found, as a string or a mapping. Each `${...}` in it is a variant or a CEL
/// expression. Expressions can use the objects of the check, and in an `exec` check the variable `output`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = with_languages)]
pub struct Sentence {
    /// A CEL expression. The sentence is shown only if it is true.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub when: Option<Cel>,
    /// Further objects that the expressions of this sentence may use, by name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub objects: BTreeMap<String, ObjectRef>,
    #[serde(flatten)]
    #[schemars(skip)]
    texts: BTreeMap<Language, String>,
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Sentence>, D::Error> {
    Vec::deserialize(deserializer)?.into_iter().map(from_string_or_mapping).collect()
}

impl Check {
    /// Returns the first sentence of `says` that applies at this moment.
    pub(crate) async fn authors_message(&self, run: &Run, result: &CheckResult) -> Option<Text> {
        for sentence in &self.says {
            if let Some(text) = sentence.fill_in(run, self, result).await {
                return Some(text);
            }
        }
        None
    }

    /// Reports the mistakes in the sentences of `says`. `at` is the JSON pointer of the check.
    pub fn validate_says(&self, at: &str, validator: &mut Validator<'_>) {
        let conditions = self.conditions();
        let output = self.exec.as_ref().map(|_| OUTPUT.to_owned());
        for (index, sentence) in self.says.iter().enumerate() {
            let of_check = conditions.iter().flat_map(Condition::bound_names);
            let variables: Vec<&String> = of_check.chain(sentence.objects.keys()).chain(&output).collect();
            sentence.validate(&format!("{at}/says/{index}"), &variables, validator);
        }
    }

    /// The check's own expressions, whose objects its sentences can use.
    fn conditions(&self) -> Vec<Condition> {
        let answer = json!(self.answer);
        let of_answer = ["equals", "oneOf"].map(|field| Condition::from_answer(&answer[field]));
        self.cel.iter().map(|cel| cel.0.clone()).chain(of_answer.into_iter().flatten()).collect()
    }
}

impl Sentence {
    /// The sentence with its templates.
    pub fn text(&self) -> Text {
        Text::from_languages(self.texts.clone()).unwrap_or_default()
    }

    /// Reports unknown objects, and expressions that are invalid or use other names than `variables` and the global ones.
    fn validate(&self, at: &str, variables: &[&String], validator: &mut Validator<'_>) {
        for (name, object) in &self.objects {
            validator.object(&format!("{at}/objects/{}", escaped(name)), object);
        }
        if let Some(when) = &self.when
            && let Some(problem) = validator.names.check_expression(when.source(), variables, &[])
        {
            validator.report(&format!("{at}/when"), problem);
        }
        let sources = match self.expressions() {
            Ok(sources) => sources,
            Err(problem) => return validator.report(at, problem),
        };
        for source in sources {
            if let Some(problem) = validator.names.check_expression(&source, variables, &[]) {
                validator.report(at, problem);
            }
        }
    }

    /// The distinct expressions in all languages.
    fn expressions(&self) -> Result<Vec<String>, Text> {
        let mut sources = Vec::new();
        for text in self.texts.values() {
            for piece in pieces(text)? {
                if let Piece::Expression(source) = piece
                    && !sources.contains(&source)
                {
                    sources.push(source);
                }
            }
        }
        Ok(sources)
    }

    /// Returns the sentence with the values of its expressions. Returns `None` if it does not apply, or if an expression
    /// fails, as it does for an object that the student has not created. The loader has reported invalid expressions.
    async fn fill_in(&self, run: &Run, check: &Check, result: &CheckResult) -> Option<Text> {
        if let Some(when) = &self.when
            && self.evaluate(when.clone(), run, check, result).await? != true
        {
            return None;
        }
        let sources = self.expressions().ok()?;
        let mut values = BTreeMap::new();
        for source in sources {
            let cel = Cel::compile(&source).ok()?;
            let shown = match self.evaluate(cel, run, check, result).await? {
                Value::Array(items) => items.iter().map(plain_text).collect::<Vec<_>>().join(", "),
                value => plain_text(&value),
            };
            // The values come from the student, and are printed in a terminal.
            let shown = check.secrets.mask_cluster_text(&shown).replace(char::is_control, " ");
            values.insert(source, Value::from(shown.trim()));
        }
        let text = self.text();
        Some(Text::from_fn(text.languages().chain([Language::Ko]), |language| {
            let mut filled = Value::from(text.for_language(language));
            substitute(&mut filled, &values, Pass::Second);
            // As a message, the sentence gets the particles that fit its values.
            let template = plain_text(&filled).replace('{', "{{").replace('}', "}}");
            Message::new(&template).format(1, &[]).in_language(language)
        }))
    }

    /// Evaluates an expression with the objects of the sentence and of its check. An error and null are both no value.
    async fn evaluate(&self, cel: Cel, run: &Run, check: &Check, result: &CheckResult) -> Option<Value> {
        let mut condition = Condition::alone(cel);
        for of_check in check.conditions() {
            condition.objects.extend(of_check.objects);
            condition.history.extend(of_check.history);
        }
        condition.objects.extend(self.objects.clone());
        let mut variables = run.variables(&condition).await.ok()?.copied();
        if check.exec.is_some()
            && let Some(output) = result.evidence.get(OUTPUT)
        {
            variables.insert(OUTPUT.to_owned(), output.clone());
        }
        condition.cel.eval(&variables).ok().filter(|value| !value.is_null())
    }
}
