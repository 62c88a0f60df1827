//! `gone`: objects no longer exist.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::json::is_terminating;
use labkit_notation::objects::ObjectRef;
use labkit_run::state::{Run, objects_of};
use labkit_run::words::Words;
use labkit_run::{CheckResult, Secrets, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::check_verb::{CheckVerb, Input};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(transparent)]
pub struct Gone(pub ObjectRef);

impl CheckVerb for Gone {
    fn input(&self) -> Input {
        Input::State
    }

    fn is_state(&self) -> bool {
        true
    }

    fn is_outcome(&self) -> bool {
        true
    }

    fn objects(&self) -> Vec<&ObjectRef> {
        vec![&self.0]
    }

    fn goal(&self, words: Words<'_>) -> Option<Text> {
        Some(match self.0.name {
            Some(_) => text!("{owner} is gone", owner = words.selection(&self.0, false)),
            None => words.census(&self.0, &[]),
        })
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let remains = |object: &Value| {
                let owner = run.words(secrets).object(object);
                if is_terminating(object) {
                    text!("{owner} is being deleted, but still exists")
                } else {
                    text!("{owner} still exists")
                }
            };
            CheckResult::of_outcome(
                run.read(&self.0).await.map(|found| objects_of(&found).first().map(remains)),
            )
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.object(at, &self.0);
    }
}
