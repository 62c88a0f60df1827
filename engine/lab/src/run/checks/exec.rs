//! `exec`: runs a command in a copy of a container or a node, and checks its exit code and output.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::{CommandOutput, PreviewHost};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::pod_or_node::PodOrNode;
use super::text_match::{TextMatch, excerpt};
use crate::files::variants::Secrets;
use crate::run::state::Run;
use crate::run::verbs::{CheckResult, CheckVerb, Input, Validator};
use crate::text::{Text, text};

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
    fn input(&self) -> Input {
        Input::Containers
    }

    fn expects_code(&self) -> bool {
        true
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, secrets: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        let preview = move |host: &PreviewHost| {
            run.cluster.preview_command(host, ["sh", "-c", self.command.as_str()].map(str::to_owned).to_vec())
        };
        Box::pin(
            self.place
                .judge_each(run, secrets, self.expected(), preview, |output| self.judge(&output, secrets)),
        )
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        self.place.validate(&format!("{at}/in"), validator);
        if let Some(output) = &self.output {
            output.validate(&format!("{at}/output"), validator);
        }
    }
}

impl ExecCheck {
    fn expected(&self) -> Text {
        let (place, command, code) = (self.place.description(), self.command.trim(), self.exit_code);
        let ends = text!("{place}: `{command}` exits with code {code}");
        match self.output.as_ref().map(TextMatch::description) {
            Some(output) => text!("{ends}, and its output {output}"),
            None => ends,
        }
    }

    fn judge(
        &self,
        CommandOutput { code, stdout, stderr }: &CommandOutput,
        secrets: &Secrets,
    ) -> (bool, Text) {
        let holds = *code == i32::from(self.exit_code)
            && self.output.as_ref().is_none_or(|output| output.holds(stdout));
        let output = self.output.as_ref().map_or(stdout.as_str(), |output| output.relevant(stdout));
        let (output, error) = (excerpt(&secrets.found(output)), excerpt(&secrets.found(stderr)));
        let parts = [
            Some(text!("exit code {code}")),
            (self.output.is_some() || !stdout.is_empty()).then(|| text!("output: {output}")),
            (!stderr.is_empty()).then(|| text!("error: {error}")),
        ];
        (holds, Text::joined(parts.iter().flatten(), "; "))
    }
}
