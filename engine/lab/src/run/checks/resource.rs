//! `resource`: checks the fields of an object, or that the object does not exist.

use std::sync::Arc;

use futures::future::BoxFuture;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::compare::{Difference, compare, summary};
use crate::files::variants::Secrets;
use crate::run::state::Run;
use crate::run::verbs::{CheckResult, CheckVerb, Input, Validator, exclusive_fields};
use crate::syntax::objects::ObjectRef;
use crate::text::{Text, text};

/// `resource: {of: {kind: Deployment, name: web}, object: {status: {readyReplicas: 3}}}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ResourceCheck {
    /// The object, by kind and name.
    pub of: ObjectRef,
    /// The fields that the object must have. Other fields are ignored. null means that the field must be absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "std::collections::BTreeMap<String, Value>")]
    pub object: Option<Value>,
    /// The object must not exist.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub absent: bool,
}

impl CheckVerb for ResourceCheck {
    fn input(&self) -> Input {
        Input::State
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let description = secrets.written(&self.of.description());
            let expected = match (&self.object, self.absent) {
                (_, true) => text!("no {description}"),
                (None, _) => Text::plain(description.clone()),
                (Some(object), _) => with(&description, &summary(object)),
            };
            match run.read(&self.of).await.as_deref() {
                Err(error) => CheckResult::failed(expected, error.clone()),
                Ok(Value::Null) => CheckResult::one(self.absent, expected, absent_text(&description)),
                Ok(_) if self.absent => CheckResult::one(false, expected, present_text(&description)),
                Ok(actual) => compare_object(&description, self.object.as_ref(), actual, secrets),
            }
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        let of = format!("{at}/of");
        if self.of.name.is_none() {
            let message = text!("the object name is missing; add `name`");
            validator.report(&of, message);
        }
        if self.absent && self.object.is_some() {
            validator.report(at, exclusive_fields("absent", "object"));
        }
        validator.object(&of, &self.of);
    }
}

fn with(description: &str, what: &str) -> Text {
    Text::plain(format!("{description}: {what}"))
}

fn absent_text(description: &str) -> Text {
    text!("{description} does not exist")
}

fn present_text(description: &str) -> Text {
    text!("{description} exists")
}

fn compare_object(
    description: &str,
    expected: Option<&Value>,
    actual: &Value,
    secrets: &Secrets,
) -> CheckResult {
    let Some(expected) = expected else {
        return CheckResult::one(true, description, present_text(description));
    };
    let (differences, leaves) = compare(expected, actual);
    let side = |value: fn(&Difference) -> Text| {
        let shown = |difference: &Difference| {
            let path = secrets.written(&difference.path);
            value(difference).map(|value| format!("{path}: {}", secrets.found(value)))
        };
        Text::joined(&differences.iter().map(shown).collect::<Vec<_>>(), "; ")
    };
    let evidence = json!({"differences": differences.iter().map(|difference| {
        json!({"path": difference.path, "expected": difference.expected, "actual": difference.actual.en})
    }).collect::<Vec<_>>()});
    let (expected, actual) = if differences.is_empty() {
        (with(description, &summary(expected)), text!("as expected"))
    } else {
        (with(description, &side(|d| d.expected.as_str().into()).en), side(|d| d.actual.clone()))
    };
    let total = leaves.max(1);
    let held = total - u32::try_from(differences.len()).unwrap_or(total).min(total);
    CheckResult { held, total, expected, actual, error: None, evidence: evidence.into() }
}
