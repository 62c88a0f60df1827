//! `condition`: checks a condition of objects, such as Ready, as `kubectl wait --for=condition` does.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::{Datum, Fact, Finding, missing};
use labkit_run::state::{Run, objects_of};
use labkit_run::{CheckResult, Validator};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::check_verb::{CheckVerb, Input, Sort};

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
    fn is_portable(&self) -> bool {
        true
    }

    fn input(&self) -> Input {
        Input::State
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn needed(&self) -> Vec<ObjectRef> {
        vec![self.of.clone()]
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.of]
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            match run.read(&self.of).await.as_deref().map(objects_of) {
                Err(error) => CheckResult::failed(error.clone()),
                Ok([]) => CheckResult::unmet(missing(run, &self.of)),
                Ok(objects) => self.judge(objects),
            }
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.object(&format!("{at}/of"), &self.of);
    }
}

impl ConditionCheck {
    /// Counts the objects that have the condition, and describes the first one that lacks it. `objects` must not be empty.
    fn judge(&self, objects: &[Value]) -> CheckResult {
        let lacking: Vec<&Value> = objects.iter().filter(|object| !self.holds(object)).collect();
        let mut finding = lacking.first().map_or_else(Finding::default, |object| self.finding(object));
        finding.omitted = lacking.len().saturating_sub(1);
        let held = u32::try_from(objects.len() - lacking.len()).unwrap_or(u32::MAX);
        let total = u32::try_from(objects.len()).unwrap_or(u32::MAX);
        CheckResult { held, total, ..CheckResult::unmet(finding) }
    }

    fn condition_of<'a>(&self, object: &'a Value) -> Option<&'a Value> {
        object["status"]["conditions"]
            .as_array()?
            .iter()
            .find(|condition| condition["type"] == self.condition_type)
    }

    fn holds(&self, object: &Value) -> bool {
        self.condition_of(object).is_some_and(|condition| {
            !is_outdated(object, condition)
                && condition["status"] == self.status.name()
                && self.reason.as_ref().is_none_or(|reason| condition["reason"] == *reason)
        })
    }

    fn finding(&self, object: &Value) -> Finding {
        let reference = ObjectRef::of(object);
        let finding = Finding::about(reference.to_string(), self.facts(object))
            .with_command(reference.kubectl("describe"));
        // `labkit why` can explain only why a condition is not true.
        Finding { stuck: self.status.is_true().then_some(reference), ..finding }
    }

    /// States the status and the reason of an object's condition, or that they are outdated.
    fn facts(&self, object: &Value) -> Vec<Fact> {
        let condition = self.condition_of(object);
        let label = text!("condition {name}", name = self.condition_type);
        if condition.is_some_and(|condition| is_outdated(object, condition)) {
            let wanted = label.map(|label| format!("{label}: {}", self.status.name()));
            return vec![
                Fact::new("", text!("a change that its controller has not seen yet")).wanting(wanted),
            ];
        }
        let field = |name: &str| condition.and_then(|condition| condition[name].as_str()).map(Datum::plain);
        let mut facts = vec![Fact::new(label, field("status")).wanting(Datum::plain(self.status.name()))];
        if field("reason").is_some() || self.reason.is_some() {
            let reason = Fact::new(text!("reason", context = "of a condition"), field("reason"));
            facts.push(Fact { wanted: self.reason.as_ref().map(Datum::plain), ..reason });
        }
        facts
    }
}

/// Whether the controller has not yet seen the object's current generation. Kinds without `observedGeneration` are
/// always up to date.
fn is_outdated(object: &Value, condition: &Value) -> bool {
    let observed =
        condition["observedGeneration"].as_i64().or_else(|| object["status"]["observedGeneration"].as_i64());
    observed.is_some_and(|observed| observed < object["metadata"]["generation"].as_i64().unwrap_or_default())
}
