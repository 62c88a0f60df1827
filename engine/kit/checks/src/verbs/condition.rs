//! `condition`: checks a condition of objects, such as Ready, as `kubectl wait --for=condition` does.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::state::{Run, objects_of};
use labkit_run::words::{Words, broken_first, sentences};
use labkit_run::{CheckResult, Secrets, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::check_verb::{CheckVerb, Input};

/// `condition: {of: {kind: Deployment, name: web}, type: Available}`. A condition that a controller wrote before the
/// object's spec last changed does not count.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ConditionCheck {
    /// The object. If no name is given, all matching objects must have the condition, and there must be at least one.
    pub of: ObjectRef,
    /// The condition's type, such as Available, Ready or Progressing.
    #[serde(rename = "type")]
    #[schemars(length(min = 1))]
    pub condition_type: String,
    /// The status that the condition must have, in quotes. The default is "True".
    #[serde(default, skip_serializing_if = "ConditionStatus::is_true")]
    pub status: ConditionStatus,
    /// The reason that the condition must have, such as ProgressDeadlineExceeded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// The status of a condition.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ConditionStatus {
    #[default]
    True,
    False,
    Unknown,
}

impl ConditionStatus {
    fn is_true(&self) -> bool {
        *self == ConditionStatus::True
    }

    fn name(self) -> &'static str {
        match self {
            ConditionStatus::True => "True",
            ConditionStatus::False => "False",
            ConditionStatus::Unknown => "Unknown",
        }
    }
}

impl CheckVerb for ConditionCheck {
    fn input(&self) -> Input {
        Input::State
    }

    fn is_state(&self) -> bool {
        true
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn goal(&self, words: Words<'_>) -> Option<Text> {
        self.of.name.as_ref()?;
        let condition =
            serde_json::json!({"type": self.condition_type, "status": self.status, "reason": self.reason});
        Some(words.condition(&words.selection(&self.of, false), &condition))
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let words = run.words(secrets);
            let mut owner = words.selection(&self.of, false);
            if self.of.name.is_none() {
                owner = text!("each {owner}");
            }
            let wanted =
                json!({"type": self.condition_type, "status": self.status.name(), "reason": self.reason});
            let expected = words.condition(&owner, &wanted);
            match run.read(&self.of).await.as_deref().map(objects_of) {
                Err(error) => CheckResult::failed(expected, error.clone()),
                Ok([]) => CheckResult::one(false, expected, words.census(&self.of, &[])),
                Ok(objects) => self.judge(objects, expected, words),
            }
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.object(&format!("{at}/of"), &self.of);
    }
}

impl ConditionCheck {
    /// There must be at least one object.
    fn judge(&self, objects: &[Value], expected: Text, words: Words<'_>) -> CheckResult {
        let broken = objects.iter().filter(|object| !self.holds(object));
        let broken = Vec::from_iter(broken.map(|object| self.found(object, words)));
        let healthy = objects.len() - broken.len();
        let actual =
            if broken.is_empty() { self.found(&objects[0], words) } else { broken_first(broken, healthy) };
        let [held, total] = [healthy, objects.len()].map(|count| u32::try_from(count).unwrap_or(u32::MAX));
        CheckResult { held, total, ..CheckResult::one(false, expected, actual) }
    }

    fn condition_of<'a>(&self, object: &'a Value) -> Option<&'a Value> {
        object["status"]["conditions"].as_array()?.iter().find(|one| one["type"] == self.condition_type)
    }

    fn holds(&self, object: &Value) -> bool {
        self.condition_of(object).is_some_and(|condition| {
            !is_outdated(object, condition)
                && condition["status"] == self.status.name()
                && self.reason.as_ref().is_none_or(|reason| condition["reason"] == *reason)
        })
    }

    fn found(&self, object: &Value, words: Words<'_>) -> Text {
        let owner = words.object(object);
        let trouble = words.trouble(object).filter(|_| self.condition_type == "Ready");
        match (self.condition_of(object), trouble) {
            (Some(condition), _) if is_outdated(object, condition) => sentences([
                text!("the controller has not processed the last change to {owner}"),
                text!("before that change, {state}", state = words.condition(&owner, condition)),
            ]),
            (_, Some(trouble)) => trouble,
            (Some(condition), None) => words.condition(&owner, condition),
            (None, None) => {
                text!("{owner} has no condition {name}", name = words.written(&self.condition_type))
            }
        }
    }
}

/// Whether the controller has not yet seen the object's current generation. Kinds without `observedGeneration` are
/// always up to date.
fn is_outdated(object: &Value, condition: &Value) -> bool {
    let observed =
        condition["observedGeneration"].as_i64().or_else(|| object["status"]["observedGeneration"].as_i64());
    observed.is_some_and(|observed| observed < object["metadata"]["generation"].as_i64().unwrap_or_default())
}
