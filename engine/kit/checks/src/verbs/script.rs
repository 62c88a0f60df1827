//! `script`: runs a shell script from the lab's folder, and shows its last line if it fails.
//!
//! Invariant: the check is always part of a trial, because a script can change the cluster.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_run::findings::{Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator};
use labkit_steps::{Script, last_line};
use labkit_text::{Text, text};
use serde_json::json;

use crate::check_verb::{CheckVerb, Input};

/// The pauses before a script that fails runs again. Together they are the time that an outcome gets to settle.
const PAUSES_SECONDS: [u64; 3] = [5, 15, 40];

impl CheckVerb for Script {
    fn input(&self) -> Input {
        Input::Containers
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let mut problem = problem_of(self, run).await;
            for seconds in PAUSES_SECONDS {
                if problem.is_none() {
                    break;
                }
                tokio::time::sleep(Duration::from_secs(seconds)).await;
                problem = problem_of(self, run).await;
            }
            CheckResult::of_outcome(Ok(problem))
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        self.validate_fields(at, validator);
    }
}

async fn problem_of(script: &Script, run: &Run) -> Option<Finding> {
    let output = match script.execute(run).await {
        Ok(output) if output.code == 0 => return None,
        Ok(output) => output,
        Err(why) => return Some(Finding::of_note(why)),
    };
    if let Some(line) = last_line(&output) {
        return Some(Finding::of_note(Text::plain(line)));
    }
    let code = Fact::new(text!("exit code of labkit's test"), json!(output.code)).evidently_wanting(json!(0));
    Some(Finding::about(script.file.clone(), vec![code]))
}
