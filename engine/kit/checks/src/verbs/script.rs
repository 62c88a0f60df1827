//! `script`: runs a shell script from the lab's folder, and shows its last line if it fails.
//!
//! Invariant: the check is always part of a trial, because a script can change the cluster.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::{CommandOutput, Gap, Gaps};
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::{Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator};
use labkit_steps::{Script, last_line};
use labkit_text::{Text, text};
use serde_json::json;

use crate::check_verb::{CheckVerb, Input, Sort};

/// The most gaps that a finding names.
const GAPS_MAX: usize = 2;

impl CheckVerb for Script {
    fn is_portable(&self) -> bool {
        self.runs_in_pod()
    }

    fn input(&self) -> Input {
        Input::Containers
    }

    fn sort(&self) -> Sort {
        Sort::State
    }

    fn needed(&self) -> Vec<ObjectRef> {
        Vec::new()
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move { CheckResult::of_outcome(Ok(problem_of(self, run).await)) })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        self.validate_fields(at, validator);
        if self.may_fail {
            validator.report(&format!("{at}/mayFail"), text!("only a step can have `mayFail`"));
        }
        if self.keeps_running {
            validator.report(&format!("{at}/keepsRunning"), text!("only a step can have `keepsRunning`"));
        }
    }
}

async fn problem_of(script: &Script, run: &Run) -> Option<Finding> {
    let gaps = Gaps::silent();
    let mut finding = match gaps.collect(script.execute(run)).await {
        Ok(output) if output.code == 0 => return None,
        Ok(output) => failure(script, &output),
        Err(why) => Finding::of_note(why),
    };
    // Scripts often discard the errors of their commands, and then blame the student.
    let met = gaps.met();
    let lacking = met.iter().filter(|gap| !gap.hides_failure()).take(GAPS_MAX).map(Gap::text);
    finding.notes.extend(lacking.map(|gap| text!("The script has met a limit of labkit: {gap}")));
    Some(finding)
}

fn failure(script: &Script, output: &CommandOutput) -> Finding {
    if let Some(line) = last_line(output) {
        return Finding::of_note(Text::plain(line));
    }
    let code = Fact::new(text!("exit code of labkit's test"), json!(output.code)).evidently_wanting(json!(0));
    Finding::about(script.file.clone(), vec![code])
}
