//! `answer`: answers a question of the lab.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_notation::template::plain_text;
use labkit_run::state::Run;
use labkit_run::{DocumentKind, StepResult, Validator, answer_key};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::step_verb::{StepContext, StepVerb};

/// `answer: {id: leader, value: etcd2}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct AnswerStep {
    /// The question's id, as in the lab's check.
    pub id: String,
    /// The answer.
    pub value: Value,
}

impl StepVerb for AnswerStep {
    fn is_portable(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            // An answer that a later step replaces counts as a wrong one.
            run.change_try_log(&self.id, |log| log.rejected.insert(answer_key(&self.value)));
            run.answer(&self.id, self.value.clone());
            Ok(String::new())
        })
    }

    fn command(&self) -> String {
        format!("labkit answer {} {}", self.id, plain_text(&self.value))
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        if validator.document_kind == DocumentKind::Submission {
            validator.one_of(
                &format!("{at}/id"),
                &text!("answer"),
                &self.id,
                &validator.names.answers.clone(),
            );
        }
    }
}
