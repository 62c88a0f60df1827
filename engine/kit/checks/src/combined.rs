//! `all` and `any`: one check from several.

use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_notation::objects::ObjectRef;
use labkit_run::state::Run;
use labkit_run::words::{Words, sentences};
use labkit_run::{CheckResult, Secrets};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::check::Check;
use crate::check_verb::{CheckVerb, Input};

macro_rules! combination {
    ($Name:ident, $evaluate:ident, $join:expr) => {
        #[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
        #[schemars(inline)]
        pub struct $Name(#[schemars(length(min = 1))] pub Vec<Check>);

        impl CheckVerb for $Name {
            /// The loader refuses parts that read the history of a task.
            fn input(&self) -> Input {
                let inputs = Vec::from_iter(self.0.iter().map(|part| part.verb().1.input()));
                [Input::Clock, Input::Containers]
                    .into_iter()
                    .find(|input| inputs.contains(input))
                    .unwrap_or(Input::State)
            }

            fn is_state(&self) -> bool {
                let mut conditions = self.0.iter().filter(|part| !part.has_trial()).peekable();
                conditions.peek().is_some() && conditions.all(Check::must_last)
            }

            fn is_outcome(&self) -> bool {
                true
            }

            fn objects(&self) -> Vec<&ObjectRef> {
                self.0.iter().flat_map(Check::objects).collect()
            }

            fn selectors(&self) -> Vec<ObjectRef> {
                self.0.iter().flat_map(Check::selectors).collect()
            }

            fn place_in(&self, manifest: &serde_json::Value) -> Option<String> {
                self.0.iter().filter_map(|part| part.verb().1.place_in(manifest)).max_by_key(String::len)
            }

            fn goal(&self, words: Words<'_>) -> Option<Text> {
                let goals: Option<Vec<Text>> = self.0.iter().map(|part| part.goal(words)).collect();
                goals?.into_iter().reduce($join)
            }

            fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
                Box::pin($evaluate(&self.0, run, secrets))
            }

            fn deciding_state(&self, run: &Run) -> Option<Vec<Bytes>> {
                let states: Option<Vec<_>> =
                    self.0.iter().map(|part| part.verb().1.deciding_state(run)).collect();
                Some(states?.concat())
            }
        }
    };
}

combination!(All, all, |sentence, next| text!("{sentence}; {next}"));
combination!(Any, any, |sentence, next| text!("{sentence}, or {next}"));

/// Stops at the first failure, so a trial runs only if the parts before it hold.
async fn all(parts: &[Check], run: &Arc<Run>, secrets: &Secrets) -> CheckResult {
    for part in parts {
        let result = evaluate_part(part, run, secrets).await;
        if !result.holds() {
            return result;
        }
    }
    CheckResult::of_outcome(Ok(None))
}

async fn any(parts: &[Check], run: &Arc<Run>, secrets: &Secrets) -> CheckResult {
    let mut failures = Vec::new();
    for part in parts {
        let result = evaluate_part(part, run, secrets).await;
        if result.holds() {
            return result;
        }
        failures.push(result);
    }
    let error = failures.iter().find_map(|failure| failure.error.clone());
    CheckResult {
        error,
        ..CheckResult::one(false, "", sentences(failures.into_iter().map(|failure| failure.actual)))
    }
}

async fn evaluate_part(part: &Check, run: &Arc<Run>, secrets: &Secrets) -> CheckResult {
    let (_, verb) = part.verb();
    let result = verb.evaluate(run, secrets).await;
    if result.holds() {
        return CheckResult::one(true, "", result.actual);
    }
    let sentence = part.sentence(run, &result).await;
    match sentence.or_else(|| verb.explain(&result, run.words(secrets))) {
        Some(explanation) => CheckResult::one(false, "", explanation),
        None => CheckResult { error: result.error, ..CheckResult::one(false, "", result.actual) },
    }
}
