//! Follows the commands in a terminal on a node, or in a session with a container. Their steps are recorded as they are
//! typed, before their effects are known. Undo learns of such a command when it has changed something.

use std::sync::Arc;
use std::time::Duration;

use labkit_sim::Effects;
use labkit_steps::Step;

use super::{Command, RecordedStep, Recorder};

/// A session, with the number that its steps have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SessionId {
    Terminal(u32),
    Container(u32),
}

impl SessionId {
    fn of(step: &Step) -> Option<SessionId> {
        let terminal = step.node.as_ref().and_then(|node| node.terminal);
        let opened = step.exec.as_ref().and_then(|exec| exec.session);
        let continued = step.input.as_ref().map(|input| input.session);
        terminal.map(SessionId::Terminal).or(opened.or(continued).map(SessionId::Container))
    }
}

/// The steps of the last command in a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct CommandSteps {
    session: SessionId,
    /// The number of the session's steps before the command.
    earlier: usize,
}

impl CommandSteps {
    pub fn remove_from(self, steps: &mut Vec<RecordedStep>) {
        // Keeps the steps of other sessions, and the first `earlier` ones of this session.
        let mut seen = 0;
        steps.retain(|recorded| {
            if SessionId::of(&recorded.step) != Some(self.session) {
                return true;
            }
            seen += 1;
            seen <= self.earlier
        });
    }
}

/// A command that has not changed anything yet.
#[derive(Debug)]
pub(super) struct RunningCommand {
    session: SessionId,
    began: Duration,
    command: Command,
    effects: Arc<Effects>,
}

/// Divides the input of a session into commands. All input up to the shell's next prompt belongs to the same command,
/// such as the lines of a loop or of a here-document.
pub(super) struct SessionCommands {
    recorder: Recorder,
    session: SessionId,
    effects: Arc<Effects>,
    has_begun: bool,
}

impl SessionCommands {
    /// `effects` are those of the session's processes.
    pub fn new(recorder: &Recorder, session: SessionId, effects: Arc<Effects>) -> SessionCommands {
        let listener = recorder.clone();
        effects.on_prompt(move || listener.note_running_commands());
        SessionCommands { recorder: recorder.clone(), session, effects, has_begun: false }
    }

    /// Starts to follow a command. This must precede the recording of its first step.
    pub fn begin(&mut self, began: Duration, command: Command) {
        let session = self.session;
        let is_of_session = |recorded: &&RecordedStep| SessionId::of(&recorded.step) == Some(session);
        let earlier = self.recorder.recording.lock().steps.iter().filter(is_of_session).count();
        let command = Command { recorded: Some(CommandSteps { session, earlier }), ..command };
        let effects = self.effects.clone();
        self.recorder.running.lock().push(RunningCommand { session, began, command, effects });
        self.has_begun = true;
    }

    /// Begins a new command if the shell is at its prompt. This must precede the recording of the input. `host` is
    /// the node or the pod.
    pub fn add_input(&mut self, at: Duration, host: &str, input: &[u8]) {
        if input.is_empty() || (self.has_begun && !self.effects.is_at_prompt()) {
            return;
        }
        self.end();
        self.effects.begin_command();
        self.begin(at, Command::typed(host, input));
    }

    /// Ends the current command.
    pub fn end(&self) {
        self.recorder.note_running_commands();
        self.forget();
    }

    fn forget(&self) {
        self.recorder.running.lock().retain(|running| running.session != self.session);
    }
}

impl Drop for SessionCommands {
    /// The recorder and the effects of a running command refer to each other.
    fn drop(&mut self) {
        self.forget();
    }
}

impl Recorder {
    /// Reports the running commands that have changed something by now, oldest first.
    pub fn note_running_commands(&self) {
        let changing: Vec<RunningCommand> =
            self.running.lock().extract_if(.., |running| running.effects.has_changes()).collect();
        for running in changing {
            self.report_command(running.began, running.command);
            self.changed();
        }
    }
}
