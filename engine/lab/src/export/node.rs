//! Records a student's commands on a node with `labkit node`. A command becomes a step when it ends. The step gets the
//! time of the command's last input, or of its start if there was no input, so that the replay changes the cluster at
//! the same time. In a terminal, each Enter key records a step.

use std::sync::Arc;
use std::time::Duration;

use labkit_cluster::client::{Input, Session};
use labkit_sim::RecordId;

use super::streams::{InputRecorder, has_final_key, record_input, with_line_feeds};
use super::{Recorder, whole_millis};
use crate::duration::{LAB_DURATION_MAX, LabDuration};
use crate::files::FILE_BYTES_MAX;
use crate::run::Run;
use crate::steps::{Content, NodeCommand, Step};

/// A session on a node that is being recorded.
struct NodeSession {
    run: Arc<Run>,
    recorder: Recorder,
    /// The step without its input.
    command: NodeCommand,
    /// Time of the last input, and the trace record before it.
    moment: (Duration, RecordId),
    /// Input that has not been recorded in a step yet.
    input: Vec<u8>,
}

/// Forwards the messages between a client and a process on a node, and records the client's input. `command` has no
/// input yet. Returns the client's end.
pub(crate) fn record_session(
    run: &Arc<Run>,
    recorder: &Recorder,
    command: NodeCommand,
    process: Session,
) -> Session {
    let (recorder, moment) = (recorder.clone(), run.moment());
    let recorded = NodeSession { run: run.clone(), recorder, command, moment, input: Vec::new() };
    record_input(run.component(), Box::new(recorded), process)
}

impl InputRecorder for NodeSession {
    fn receive(&mut self, input: &Input, _: bool) {
        let bytes: &[u8] = match input {
            Input::Resize { .. } => return,
            Input::StdinEnd => &[],
            Input::Stdin(bytes) => bytes,
        };
        // With more input, the step would be too large for a submission anyway.
        if self.input.len() <= FILE_BYTES_MAX {
            self.input.extend_from_slice(bytes);
        }
        self.moment = self.run.moment();
        if self.command.terminal.is_some() && has_final_key(bytes) {
            self.record(self.command.clone());
        }
    }

    fn end(&mut self, is_interrupted: bool) {
        if self.command.terminal.is_none() {
            let lasted = whole_millis(self.run.now().saturating_sub(self.moment.0)).min(LAB_DURATION_MAX);
            let interrupt_after = is_interrupted.then_some(LabDuration(lasted));
            self.record(NodeCommand { interrupt_after, ..self.command.clone() });
            return;
        }
        if !self.input.is_empty() {
            self.record(self.command.clone());
        }
        if is_interrupted {
            self.moment = self.run.moment();
            self.record(self.command.clone());
        }
    }
}

impl NodeSession {
    /// Records a step with the input so far.
    fn record(&mut self, command: NodeCommand) {
        let input = std::mem::take(&mut self.input);
        let input = if command.terminal.is_some() { with_line_feeds(input) } else { input };
        let command = NodeCommand { stdin: (!input.is_empty()).then_some(Content(input)), ..command };
        let (at, after) = self.moment;
        self.recorder.record_step(at, after, Step { node: Some(command), ..Step::default() });
    }
}
