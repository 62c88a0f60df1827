//! `cel`: evaluates a CEL expression, which must be true.
//!
//! - `reads`: finds the values that made an expression fail. `explanation`: turns them into facts.

mod explanation;
mod reads;

use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_notation::cel::{Condition, not_a_boolean};
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::Finding;
use labkit_run::state::{Run, Variables};
use labkit_run::{CheckResult, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::check_verb::{CheckVerb, Input, Sort};

/// `cel: "size(etcd.members) == 3"`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct CelCheck(pub Condition);

impl CheckVerb for CelCheck {
    fn is_portable(&self) -> bool {
        labkit_run::state::is_portable(&self.0)
    }

    fn input(&self) -> Input {
        if self.0.depends_on_time() { Input::Clock } else { Input::State }
    }

    fn sort(&self) -> Sort {
        // Any other variable is about the history of the task.
        let variables = self.0.cel.expression().variables();
        let reads_only_objects = variables.iter().all(|name| self.0.objects.contains_key(name));
        if reads_only_objects && !variables.is_empty() { Sort::State } else { Sort::Event }
    }

    fn needed(&self) -> Vec<ObjectRef> {
        self.0.objects.values().cloned().collect()
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        self.0.objects.values().collect()
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let variables = match run.variables(&self.0).await {
                Ok(variables) => variables,
                Err(error) => return CheckResult::failed(error),
            };
            run.cel_results.get_or_judge(self.0.cel.source(), variables, |variables| self.judge(variables))
        })
    }

    fn deciding_state(&self, run: &Run) -> Option<Vec<Bytes>> {
        run.deciding_state(&self.0)
    }

    fn explain(&self, result: &CheckResult) -> Option<Finding> {
        let variables = result.evidence.as_object()?.clone().into_iter().collect();
        let facts = explanation::explain(&self.0, &variables, !result.holds());
        Some(facts.unwrap_or_else(|| Finding::of_note(text!("the condition is not met"))))
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.condition(at, &self.0);
    }
}

impl CelCheck {
    fn judge(&self, variables: Variables) -> CheckResult {
        let (holds, error) = match self.0.cel.eval(&variables) {
            Ok(Value::Bool(holds)) => (holds, None),
            Ok(other) => return CheckResult::failed(not_a_boolean(&other)),
            Err(error) => (false, Some(Text::plain(error.to_string()))),
        };
        CheckResult { error, ..CheckResult::one(holds, Finding::default()) }
            .with_evidence(variables.into_iter().collect())
    }
}
