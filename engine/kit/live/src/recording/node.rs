//! Records a student's commands on a node with `labkit node`. A command becomes a step when it ends. The step gets the
//! time of the command's last input, or of its start if there was no input, so that the replay changes the cluster at
//! the same time. In a terminal, each line and each edit records a step.

use std::fmt;
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::client::{Input, Session};
use labkit_cluster::node::SessionOptions;
use labkit_cluster::shell::Editor;
use labkit_notation::FILE_BYTES_MAX;
use labkit_notation::duration::{LAB_DURATION_MAX, LabDuration};
use labkit_reports::report::StepOutcome;
use labkit_run::state::{Moment, Run};
use labkit_run::{Content, FileEdit};
use labkit_sim::{Effects, effects};
use labkit_steps::{NodeCommand, Step};
use parking_lot::Mutex;

use super::running::{SessionCommands, SessionId};
use super::streams::{InputRecorder, has_final_key, record_input, with_line_feeds};
use super::{Command, Recorder, whole_millis};

/// The outcome of input to a terminal. The shell has taken it, but does not report exit codes.
const TYPED: Option<StepOutcome> = Some(StepOutcome::Accepted);

/// A session on a node that is being recorded.
struct NodeSession {
    run: Arc<Run>,
    recorder: Recorder,
    /// The step without its input.
    command: NodeCommand,
    /// The moment of the last input.
    moment: Moment,
    /// Input that has not been recorded in a step yet.
    input: Vec<u8>,
    effects: Arc<Effects>,
    /// `None` without a terminal, where the session is one command.
    commands: Option<SessionCommands>,
}

/// The editor of a client, whose results are recorded.
struct RecordedEditor {
    editor: Arc<dyn Editor>,
    session: Arc<Mutex<NodeSession>>,
}

/// Opens a session on a node, and records the client's input and edits. Returns `None` if the node is off or does not
/// exist.
pub(crate) fn record_session(
    run: &Arc<Run>,
    recorder: &Recorder,
    name: String,
    command: Vec<String>,
    options: SessionOptions,
) -> Option<Session> {
    let machine = run.simulation().machine(&name)?;
    let terminal = options.tty.then(|| run.next_terminal());
    let command = NodeCommand { name, command, terminal, ..NodeCommand::default() };
    let effects = Arc::new(Effects::default());
    let commands =
        terminal.map(|number| SessionCommands::new(recorder, SessionId::Terminal(number), effects.clone()));
    let session = Arc::new(Mutex::new(NodeSession {
        run: run.clone(),
        recorder: recorder.clone(),
        command,
        moment: run.moment(),
        input: Vec::new(),
        effects: effects.clone(),
        commands,
    }));
    let recorded =
        |editor| -> Arc<dyn Editor> { Arc::new(RecordedEditor { editor, session: session.clone() }) };
    let options = SessionOptions { editor: options.editor.map(recorded), ..options };
    let process = effects::observe(Some(effects), || machine.open_host_session(options.clone()))?;
    Some(record_input(run.component(), session, options.tty.then_some(&options.typed), process))
}

impl Editor for RecordedEditor {
    fn edit<'a>(
        &'a self,
        program: &str,
        file: &'a str,
        content: &'a [u8],
    ) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        let editing = self.editor.edit(program, file, content);
        Box::pin(async move {
            let edited = editing.await;
            let mut session = self.session.lock();
            // The node does not save a file that has changed in the meantime. In a replay, the edit takes no time.
            let saved = match &edited {
                Ok(edited) if !session.has_changed(file, content) => Some(edited.as_slice()),
                _ => None,
            };
            session.add_edit(FileEdit::between(file, content, saved));
            edited
        })
    }

    fn keep_copy(&self) {
        self.editor.keep_copy();
    }
}

impl fmt::Debug for RecordedEditor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.editor.fmt(f)
    }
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
            self.record(self.command.clone(), TYPED);
        }
    }

    fn end(&mut self, outcome: Option<StepOutcome>) {
        let is_interrupted = outcome.is_none();
        if self.command.terminal.is_none() {
            let lasted = whole_millis(self.run.now().saturating_sub(self.moment.at)).min(LAB_DURATION_MAX);
            let interrupt_after = is_interrupted.then_some(LabDuration(lasted));
            self.record(NodeCommand { interrupt_after, ..self.command.clone() }, outcome);
            return;
        }
        if !self.input.is_empty() {
            self.record(self.command.clone(), TYPED);
        }
        if let Some(commands) = &self.commands {
            commands.end();
        }
        if is_interrupted {
            self.moment = self.run.moment();
            self.record(self.command.clone(), TYPED);
        }
    }
}

impl NodeSession {
    fn has_changed(&self, file: &str, content: &[u8]) -> bool {
        let current =
            self.run.simulation().machine(&self.command.name).map(|machine| machine.read_file(file));
        matches!(current, Some(Ok(current)) if current != String::from_utf8_lossy(content))
    }

    fn add_edit(&mut self, edit: FileEdit) {
        self.moment = self.run.moment();
        match self.command.terminal {
            Some(_) => self.record(NodeCommand { edits: vec![edit], ..self.command.clone() }, TYPED),
            None => self.command.edits.push(edit),
        }
    }

    /// Tells undo of the command that the next step belongs to.
    fn note_command(&mut self, input: &[u8]) {
        let NodeCommand { name, command: words, .. } = &self.command;
        let at = self.moment.at;
        if let Some(commands) = &mut self.commands {
            commands.add_input(at, name, input);
        } else if self.effects.has_changes() {
            let command = if words.is_empty() {
                Command::typed(name, input)
            } else {
                Command::single(&format!("labkit node {name} -- {}", words.join(" ")))
            };
            self.recorder.note_command(at, command);
        }
    }

    /// Records a step with the input so far.
    fn record(&mut self, command: NodeCommand, outcome: Option<StepOutcome>) {
        let input = std::mem::take(&mut self.input);
        let input = if command.terminal.is_some() { with_line_feeds(input) } else { input };
        self.note_command(&input);
        let command = NodeCommand { stdin: (!input.is_empty()).then_some(Content(input)), ..command };
        self.recorder.record_step(self.moment, Step { node: Some(command), outcome, ..Step::default() });
    }
}
