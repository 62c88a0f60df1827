//! `exec`: runs a command in a copy of a container or a node, and checks its exit code and output.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::{CommandOutput, PreviewHost};
use labkit_run::state::Run;
use labkit_run::words::{Words, sentences};
use labkit_run::{CheckResult, Secrets, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::pod_or_node::PodOrNode;
use super::text_match::TextMatch;
use crate::check_verb::{CheckVerb, Input};

/// The variable, and the field of the evidence, with the output of the command.
pub(crate) const OUTPUT: &str = "output";

/// `exec: {in: {pod: web}, command: cat /etc/app/mode, output: {equals: fast}}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct ExecCheck {
    /// Where the command runs. With a selector, the check must hold in every running pod, and there must be one.
    #[serde(rename = "in")]
    pub place: PodOrNode,
    /// The shell command. It runs in a copy of the container or the node, so its changes are discarded.
    #[schemars(length(min = 1))]
    pub command: String,
    /// The exit code that the command must have. The default is 0.
    #[serde(default)]
    pub exit_code: u8,
    /// Conditions on the standard output.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<TextMatch>,
}

impl CheckVerb for ExecCheck {
    fn selectors(&self) -> Vec<labkit_notation::objects::ObjectRef> {
        vec![self.place.selector()]
    }

    fn place_in(&self, manifest: &serde_json::Value) -> Option<String> {
        self.place.selector().names(manifest).then(String::new)
    }

    fn input(&self) -> Input {
        Input::Containers
    }

    fn is_state(&self) -> bool {
        true
    }

    fn expects_code(&self) -> bool {
        true
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        let preview = move |host: &PreviewHost| {
            run.cluster.preview_command(host, ["sh", "-c", self.command.as_str()].map(str::to_owned).to_vec())
        };
        let words = run.words(secrets);
        let judge = move |output: CommandOutput, place: &Text| self.judge(&output, place, words);
        Box::pin(self.place.judge_each(run, words, self.expected(words), preview, judge))
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        self.place.validate(&format!("{at}/in"), validator);
        if let Some(output) = &self.output {
            output.validate(&format!("{at}/output"), validator);
        }
    }
}

impl ExecCheck {
    fn expected(&self, words: Words<'_>) -> Text {
        let (place, command, code) = (self.place.description(words), self.command.trim(), self.exit_code);
        let ends = text!("{place}: `{command}` exits with code {code}");
        let output = self.output.as_ref().map(|output| output.expected(&text!("its output")));
        sentences([ends].into_iter().chain(output))
    }

    fn judge(
        &self,
        CommandOutput { code, stdout, stderr }: &CommandOutput,
        place: &Text,
        words: Words<'_>,
    ) -> CheckResult {
        let (conditions, is_code_right) =
            (self.output.clone().unwrap_or_default(), *code == i32::from(self.exit_code));
        let actual = if is_code_right && self.output.is_some() && stderr.is_empty() {
            conditions.found(&text!("the output of labkit's test in {place}"), stdout, words)
        } else {
            let error = stderr.trim().lines().last().map(|line| words.quoted(line));
            let parts = [
                Some(text!("labkit's test in {place} ends with the exit code {code}")),
                (!stdout.is_empty()).then(|| conditions.found(&text!("its output"), stdout, words)),
                error.map(|error| text!("it reports the error {error}")),
            ];
            sentences(parts.into_iter().flatten())
        };
        CheckResult::one(is_code_right && conditions.holds(stdout), Text::default(), actual)
            .with_evidence(json!({OUTPUT: stdout.trim()}))
    }
}
