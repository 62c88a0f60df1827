//! Records a student's commands on a node with `labkit node`. A command becomes a step when it ends. The step gets the
//! time of the command's last input, or of its start if there was no input, so that the replay changes the cluster at
//! the same time. In a terminal, each Enter key records a step.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use labkit_cluster::client::{Input, Output, ServerSession, Session};
use labkit_sim::RecordId;

use super::{Recorder, whole_millis};
use crate::duration::{LAB_DURATION_MAX, LabDuration};
use crate::run::Run;
use crate::steps::{NodeCommand, Step};

/// Maximum size of the input that a step contains, in bytes.
const INPUT_MAX: usize = 64 * 1024;

/// Keys that make a shell process its input: Ctrl-C, Ctrl-D, and Enter.
const FINAL_KEYS: [u8; 4] = [0x03, 0x04, b'\n', b'\r'];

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
    let (client, served) = Session::pair();
    let recorded = NodeSession {
        run: run.clone(),
        recorder: recorder.clone(),
        command,
        moment: moment(run),
        input: Vec::new(),
    };
    run.component().spawn(forward(recorded, served, process));
    client
}

async fn forward(recorded: NodeSession, client: ServerSession, process: Session) {
    let recorded = Mutex::new(recorded);
    let locked = || recorded.lock().expect("the lock is not poisoned");
    let (mut typed, mut printed) = (client.input, process.output);
    let receiving = async {
        while let Some(input) = typed.recv().await {
            locked().receive(&input);
            if process.input.send(input).await.is_err() {
                // The process has ended, and its output follows.
                std::future::pending::<()>().await;
            }
        }
    };
    let sending = async {
        while let Some(output) = printed.recv().await {
            let is_end = matches!(output, Output::End(_));
            if is_end {
                locked().end(false);
            }
            if client.output.send(output).await.is_err() || is_end {
                return is_end;
            }
        }
        false
    };
    let has_ended = tokio::select! {
        biased;
        has_ended = sending => has_ended,
        () = receiving => false,
    };
    if !has_ended {
        locked().end(true);
    }
}

/// The current time and the latest trace record.
fn moment(run: &Run) -> (Duration, RecordId) {
    (run.now(), run.cluster.world().trace().last_id())
}

impl NodeSession {
    fn receive(&mut self, input: &Input) {
        match input {
            Input::Resize { .. } => return,
            Input::StdinEnd => {}
            Input::Stdin(bytes) => self.input.extend_from_slice(bytes),
        }
        self.moment = moment(&self.run);
        if self.command.terminal.is_some() && self.input.iter().any(|key| FINAL_KEYS.contains(key)) {
            self.record(self.command.clone());
        }
    }

    /// Records the rest of the session. `is_interrupted` is set if the client left before the process ended.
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
            self.moment = moment(&self.run);
            self.record(self.command.clone());
        }
    }

    /// Records a step with the input so far.
    fn record(&mut self, command: NodeCommand) {
        let input = std::mem::take(&mut self.input);
        let text = String::from_utf8(input).ok().filter(|text| text.len() <= INPUT_MAX);
        let Some(text) = text else {
            let what = format!("labkit node {} with a large or binary input", command.name);
            return self.recorder.record_unsupported(what);
        };
        // The Enter key sends a carriage return.
        let text = if command.terminal.is_some() { text.replace('\r', "\n") } else { text };
        let command = NodeCommand { stdin: Some(text).filter(|text| !text.is_empty()), ..command };
        let (at, after) = self.moment;
        self.recorder.record_step(at, after, Step { node: Some(command), ..Step::default() });
    }
}
