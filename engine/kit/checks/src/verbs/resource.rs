//! `resource`: checks the fields of an object, or that the object does not exist.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::{Datum, Fact, Finding, about, differences, missing};
use labkit_run::pattern::{Difference, compare};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator, exclusive_fields};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::check_verb::{CheckVerb, Input, Sort};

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
            let found = match run.read(&self.of).await {
                Ok(found) => found,
                Err(error) => return CheckResult::failed(error),
            };
            match (&*found, &self.object) {
                (Value::Null, _) if self.absent => CheckResult::passed(),
                (Value::Null, _) => CheckResult::unmet(missing(run, &self.of)),
                (object, Some(pattern)) => compare_object(pattern, object),
                (object, None) if self.absent => CheckResult::unmet(about(
                    object,
                    vec![Fact::new("", text!("this object")).wanting(Datum::Nothing)],
                )),
                (_, None) => CheckResult::passed(),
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
        if let Some(pattern) = &self.object {
            validator.pattern(&format!("{at}/object"), pattern);
        }
    }
}

fn compare_object(pattern: &Value, object: &Value) -> CheckResult {
    let comparison = compare(pattern, object);
    let found = comparison.differences;
    let evidence = json!({"differences": found.iter().map(evidence_of).collect::<Vec<_>>()});
    let finding = if found.is_empty() { Finding::default() } else { differences(object, &found) };
    let total = comparison.value_count.max(1);
    let held = total - u32::try_from(found.len()).unwrap_or(total).min(total);
    CheckResult { unconfirmed: None, held, total, finding, error: None, evidence: evidence.into() }
}

fn evidence_of(difference: &Difference) -> Value {
    json!({
        "path": difference.path,
        "expected": difference.expected.to_string(),
        "actual": difference.actual_text(),
    })
}
