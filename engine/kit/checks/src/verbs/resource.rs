//! `resource`: checks the fields of an object, or that the object does not exist.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::pattern::{Difference, compare};
use labkit_run::state::Run;
use labkit_run::words::{Words, first_facts};
use labkit_run::{CheckResult, Secrets, Validator, exclusive_fields};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::check_verb::{CheckVerb, Input};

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

    fn is_state(&self) -> bool {
        true
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let words = run.words(secrets);
            let owner = words.selection(&self.of, false);
            let exists =
                |does: bool| if does { text!("{owner} exists") } else { text!("{owner} does not exist") };
            let expected = match &self.object {
                Some(object) => first_facts(words.facts(&owner, "", object)),
                None => exists(!self.absent),
            };
            match (run.read(&self.of).await.as_deref(), &self.object) {
                (Err(error), _) => CheckResult::failed(expected, error.clone()),
                (Ok(Value::Null), _) => CheckResult::one(self.absent, expected, exists(false)),
                (Ok(actual), None) => {
                    let found =
                        words.trouble(actual).filter(|_| actual["metadata"]["deletionTimestamp"].is_string());
                    CheckResult::one(!self.absent, expected, found.unwrap_or_else(|| exists(true)))
                }
                (Ok(actual), Some(object)) => compare_object(words, &owner, (object, expected), actual),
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
        self.object.iter().for_each(|pattern| validator.pattern(&format!("{at}/object"), pattern));
    }
}

/// `whole` states all expected fields. If some differ, the result states only those.
fn compare_object(
    words: Words<'_>,
    owner: &Text,
    (object, whole): (&Value, Text),
    actual: &Value,
) -> CheckResult {
    let (differences, leaves) = compare(object, actual);
    let wanted = |difference: &Difference| match difference.list_path() {
        Some(list) => vec![words.fact(owner, list, Some(&json!([difference.expected])))],
        None => words.facts(owner, &difference.path, &difference.expected),
    };
    let evidence = json!({"differences": differences.iter().map(|difference| {
        json!({"path": difference.path, "expected": difference.expected.to_string(), "actual": difference.actual_text()})
    }).collect::<Vec<_>>()});
    let (expected, actual) = if differences.is_empty() {
        (whole, text!("{owner} is as expected"))
    } else {
        (
            first_facts(differences.iter().flat_map(wanted).collect()),
            words.differences(owner, actual, &differences),
        )
    };
    let total = leaves.max(1);
    let held = total - u32::try_from(differences.len()).unwrap_or(total).min(total);
    CheckResult { held, total, expected, actual, error: None, evidence: evidence.into() }
}
