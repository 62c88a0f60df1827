//! `etcdctl`: runs an etcdctl command, with the implementation from the etcd crate.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::etcd::ctl::{self, CtlOutput, Terminal};
use labkit_notation::shell_words;
use labkit_run::state::Run;
use labkit_run::{StepFailure, StepResult, Validator, text_verb};
use labkit_text::{Text, text};

use super::lock_and_elect::{self, files};
use crate::step_verb::{RequestTarget, StepContext, StepVerb};

text_verb! {
    /// `etcdctl: put foo bar`
    Etcdctl, {"type": "string", "format": "command"}
}

impl Etcdctl {
    /// Splits the step into arguments and standard input. Only `txn` reads standard input, which follows on the lines
    /// after the command.
    fn parts(&self) -> Result<(Vec<String>, String), Text> {
        let (first, rest) = self.0.trim_start().split_once('\n').unwrap_or((&self.0, ""));
        if let Ok(words) = shell_words::split(first)
            && words.iter().any(|word| word == "txn")
        {
            return Ok((words, rest.to_owned()));
        }
        Ok((shell_words::split(&self.0)?, String::new()))
    }
}

impl StepVerb for Etcdctl {
    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let (words, input) = self.parts()?;
            let words: Vec<&str> = words.iter().map(String::as_str).collect();
            if ctl::is_lock_or_elect(&words) {
                return result_of(lock_and_elect::start(run, step.id, &words).await?);
            }
            let terminal = Terminal { input: input.into(), files: files(run), ..Terminal::default() };
            result_of(ctl::run_in_terminal(&terminal, &run.etcdctl(), &words).await)
        })
    }

    fn command(&self) -> String {
        format!("etcdctl {}", self.0)
    }

    fn validate(&self, at: &str, step: StepContext<'_>, validator: &mut Validator<'_>) {
        let words = self.parts().map(|(words, _)| words).unwrap_or_default();
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        if ctl::is_lock_or_elect(&words) && step.id.is_none() {
            let message = text!(
                "this command runs in the background; give the step an `id` so that `stop: etcdctl/ID` can stop it"
            );
            validator.report(at, message);
        }
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::Etcd
    }
}

/// Converts the output of etcdctl to the result of a step.
fn result_of(output: CtlOutput) -> StepResult {
    match output.code {
        0 => Ok(output.text().trim_end().to_owned()),
        _ => Err(StepFailure {
            output: output.text().trim_end().to_owned(),
            error: output.stderr.trim_end().into(),
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(command: &str, words: &[&str], input: &str) {
        let expected = (words.iter().map(|word| (*word).to_owned()).collect(), input.to_owned());
        assert_eq!(Etcdctl(command.to_owned()).parts(), Ok(expected));
    }

    #[test]
    fn only_txn_reads_further_lines_as_input() {
        check("txn\nmod(\"a\") = \"0\"\n\nput a b\n", &["txn"], "mod(\"a\") = \"0\"\n\nput a b\n");
        check("put a \"x\ny\"\n", &["put", "a", "x\ny"], "");
        check("put\n  a\n  b", &["put", "a", "b"], "");
    }
}
