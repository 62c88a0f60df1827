//! `condition`: checks a condition of objects, such as Ready, as `kubectl wait --for=condition` does.

use std::sync::Arc;

use futures::future::BoxFuture;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::files::variants::Secrets;
use crate::run::state::{Run, objects_of};
use crate::run::verbs::{CheckResult, CheckVerb, Input, Validator};
use crate::syntax::objects::ObjectRef;
use crate::text::{Text, text};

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

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let found = run.read(&self.of).await;
            let description = secrets.written(&self.of.description());
            match found.as_deref().map(objects_of) {
                Err(error) => CheckResult::failed(self.expected(&description), error.clone()),
                Ok([]) => {
                    let actual = text!("no {description}");
                    CheckResult::one(false, self.expected(&description), actual)
                }
                Ok(objects) => {
                    CheckResult::all(objects.iter().map(|object| self.judge(object, secrets)).collect())
                }
            }
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.object(&format!("{at}/of"), &self.of);
    }
}

impl ConditionCheck {
    /// For example `Deployment web: Progressing: False (ProgressDeadlineExceeded)`.
    fn expected(&self, object: &str) -> Text {
        let reason = self.reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
        Text::plain(format!("{object}: {}: {}{reason}", self.condition_type, self.status.name()))
    }

    fn judge(&self, object: &Value, secrets: &Secrets) -> CheckResult {
        let name = secrets.found(object["metadata"]["name"].as_str().unwrap_or_default());
        let expected = self.expected(&format!("{} {name}", self.of.kind));
        let conditions = object["status"]["conditions"].as_array();
        let condition = conditions.into_iter().flatten().find(|one| one["type"] == self.condition_type);
        let Some(condition) = condition else {
            let of = secrets.written(&self.condition_type);
            return CheckResult::one(false, expected, text!("{name} has no condition {of}"));
        };
        let shown = super::cel::condition(&secrets.found_in(condition)).unwrap_or_default();
        if is_outdated(object, condition) {
            let actual = text!("{name}: {shown}, observed before the last spec change");
            return CheckResult::one(false, expected, actual);
        }
        let holds = condition["status"] == self.status.name()
            && self.reason.as_ref().is_none_or(|reason| condition["reason"] == *reason);
        CheckResult::one(holds, expected, format!("{name}: {shown}"))
    }
}

/// Whether the controller has not yet seen the object's current generation. Kinds without `observedGeneration` are
/// always up to date.
fn is_outdated(object: &Value, condition: &Value) -> bool {
    let observed =
        condition["observedGeneration"].as_i64().or_else(|| object["status"]["observedGeneration"].as_i64());
    observed.is_some_and(|observed| observed < object["metadata"]["generation"].as_i64().unwrap_or_default())
}
