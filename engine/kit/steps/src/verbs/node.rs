//! `node`: runs a command on a node, or types into a shell there, like `labkit node`.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::client::{Input, Output, Session};
use labkit_notation::duration::LabDuration;
use labkit_run::state::{Run, ScriptedEditor};
use labkit_run::{Content, FileEdit, StepFailure, StepResult, Validator, exclusive_fields};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::step_verb::{RequestTarget, StepContext, StepVerb};

/// Maximum size of the output in a report, in bytes.
const OUTPUT_MAX: usize = 64 * 1024;

/// A command on a node: {name: worker1, command: [systemctl, stop, kubelet]}.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct NodeCommand {
    /// The node's name.
    #[schemars(length(min = 1))]
    pub name: String,
    /// The command and its arguments. A single element is run as a shell command. If omitted, a shell reads commands
    /// from standard input.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub command: Vec<String>,
    /// The standard input.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stdin: Option<Content>,
    /// The changes to the files that the command opens with `vi` or `nano`, in order. In a terminal, they go to the
    /// editor that an earlier step has opened.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub edits: Vec<FileEdit>,
    /// The time after which the command is interrupted. In a terminal, each line of the input waits for a prompt, and
    /// each command gets this time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interrupt_after: Option<LabDuration>,
    /// The number of a terminal whose shell stays open for later steps. The step types its standard input into the
    /// terminal, or closes the terminal if it has no input.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub terminal: Option<u32>,
}

/// Output of a command.
#[derive(Debug, Default)]
struct Streams {
    stdout: Vec<u8>,
    stderr: Vec<u8>,
}

impl NodeCommand {
    /// Runs the command without a terminal, until it ends or is interrupted.
    async fn execute(&self, run: &Run) -> StepResult {
        let editor = ScriptedEditor::of(&self.edits);
        let Session { input, mut output } =
            run.open_on_node(&self.name, self.command.clone(), editor.clone())?;
        let stdin = self.stdin.clone().unwrap_or_default();
        for message in [Input::Stdin(stdin.0.into()), Input::StdinEnd] {
            // The command may have exited already.
            let _ = input.send(message).await;
        }
        let mut streams = Streams::default();
        let ending = async {
            while let Some(message) = output.recv().await {
                match message {
                    Output::Stdout(bytes) => append(&mut streams.stdout, &bytes),
                    Output::Stderr(bytes) => append(&mut streams.stderr, &bytes),
                    Output::End(end) => return end.map_err(Text::plain),
                }
            }
            Err(text!("the node {node} was powered off", node = self.name))
        };
        let end = match self.interrupt_after {
            // The step has asked for the interruption, so that counts as a success.
            Some(after) => tokio::time::timeout(after.0, ending).await.unwrap_or(Ok(0)),
            None => ending.await,
        };
        let output = as_text(&streams.stdout);
        let error = as_text(&streams.stderr);
        match editor.check().and(end) {
            Ok(0) => Ok(output),
            Ok(code) if error.is_empty() => Err(StepFailure { output, error: text!("exit code {code}") }),
            Ok(_) => Err(StepFailure { output, error: error.into() }),
            Err(error) => Err(StepFailure { output, error }),
        }
    }

    /// Types the step's input into a terminal, or closes the terminal if there is none.
    async fn use_terminal(&self, run: &Arc<Run>, terminal: u32) -> StepResult {
        if self.stdin.is_none() && self.edits.is_empty() {
            run.close_terminal(terminal);
            return Ok(String::new());
        }
        if let Some(timeout) = self.interrupt_after {
            let lines = self.stdin.as_ref().and_then(Content::text).unwrap_or_default();
            let output = run.enter_lines(&self.name, terminal, lines, timeout.0).await?;
            return Ok(as_text(&output.as_bytes()[..output.len().min(OUTPUT_MAX)]));
        }
        let keys = self.stdin.as_ref().map(|keys| keys.0.as_slice());
        Ok(run.type_into_terminal((&self.name, terminal), keys, &self.edits).await?)
    }
}

/// Appends to a stream, and drops what exceeds [`OUTPUT_MAX`].
fn append(text: &mut Vec<u8>, bytes: &[u8]) {
    let space = OUTPUT_MAX.saturating_sub(text.len());
    text.extend_from_slice(&bytes[..bytes.len().min(space)]);
}

fn as_text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).trim_end().to_owned()
}

impl StepVerb for NodeCommand {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            match self.terminal {
                Some(terminal) => self.use_terminal(run, terminal).await,
                None => self.execute(run).await,
            }
        })
    }

    fn command(&self) -> String {
        let name = &self.name;
        match (self.terminal, self.command.as_slice()) {
            (Some(_), _) if self.stdin.is_none() && !self.edits.is_empty() => {
                let files: Vec<&str> = self.edits.iter().map(|edit| edit.file.as_str()).collect();
                format!("{name}# (edit {})", files.join(", "))
            }
            (Some(_), _) => {
                format!("{name}# {}", self.stdin.as_ref().map_or("exit".to_owned(), Content::description))
            }
            (None, []) => format!("labkit node {name}"),
            (None, [text]) => format!("labkit node {name} -- '{text}'"),
            (None, words) => format!("labkit node {name} -- {}", words.join(" ")),
        }
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        validator.one_of(&format!("{at}/name"), &text!("node"), &self.name, &validator.node_names());
        if self.terminal.is_none() {
            return;
        }
        if !self.command.is_empty() {
            validator.report(at, exclusive_fields("terminal", "command"));
        }
        let has_lines = self.edits.is_empty() && self.stdin.as_ref().and_then(Content::text).is_some();
        if self.interrupt_after.is_some() && !has_lines {
            validator
                .report(at, text!("in a terminal, `interruptAfter` needs text in `stdin`, and no `edits`"));
        }
    }

    /// A lab that allows `stop` or `fault` also allows commands on nodes.
    fn is_equivalent_to(&self, verbs: &[&str]) -> bool {
        verbs.iter().any(|verb| ["stop", "fault"].contains(verb))
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::Node
    }
}
