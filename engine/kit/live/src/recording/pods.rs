//! Records sessions with containers, which `kubectl exec`, `attach`, `cp` and `debug` open. A session becomes an `exec`
//! step, and its input becomes `input` steps at the times when the process received it.

use std::sync::{Arc, Weak};

use labkit_cluster::client::{HttpRequest, Input, Session};
use labkit_cluster::shell::TypedInput;
use labkit_cluster::{SessionObserver, SessionRequest};
use labkit_reports::report::StepOutcome;
use labkit_run::Content;
use labkit_run::state::{Moment, Run};
use labkit_steps::{ExecStep, InputStep, SessionPart, Step};
use parking_lot::Mutex;

use super::running::{SessionCommands, SessionId};
use super::streams::{InputRecorder, has_final_key, record_input, with_line_feeds};
use super::{Command, Recorder, requests};

/// Size in bytes at which input is recorded even though more has arrived.
const STEP_INPUT_MAX: usize = 256 * 1024;

/// Records all sessions of external clients.
#[derive(Debug)]
pub(super) struct PodSessions {
    /// A weak reference, because the run owns the cluster that owns this value.
    run: Weak<Run>,
    recorder: Recorder,
}

impl PodSessions {
    pub fn new(run: &Arc<Run>, recorder: Recorder) -> PodSessions {
        PodSessions { run: Arc::downgrade(run), recorder }
    }

    /// Records the step that opens a session, if the current request is that of an external client.
    fn begin(&self, request: &SessionRequest) -> Option<RecordedSession> {
        let run = self.run.upgrade()?;
        let id = labkit_sim::current_cause()?;
        if run.is_of_setup(id) || self.recorder.is_repeated(id) {
            return None;
        }
        let record = run.cluster.world().trace().since(id - 1).into_iter().next()?;
        let sent = record.payload_as::<HttpRequest>().filter(|sent| sent.full_request.is_some())?;
        let identity = requests::identity(sent);
        let number = self.recorder.next_session();
        let exec = ExecStep {
            pod: request.pod.clone(),
            namespace: Some(request.namespace.clone()).filter(|namespace| namespace != "default"),
            container: Some(request.container.clone()),
            command: request.command.clone().unwrap_or_default(),
            stdin: request.stdin.then(Content::default),
            tty: request.tty,
            session: Some(number),
        };
        let mut commands =
            SessionCommands::new(&self.recorder, SessionId::Container(number), sent.effects()?);
        if !exec.command.is_empty() {
            let description = format!("kubectl exec {} -- {}", exec.pod, exec.command.join(" "));
            commands.begin(record.at, Command::of_client(sent, &description));
        }
        self.recorder.record_step(
            Moment { at: record.at, after: id - 1 },
            Step { exec: Some(exec), identity, outcome: Some(StepOutcome::Accepted), ..Step::default() },
        );
        let moment = run.moment();
        Some(RecordedSession {
            run,
            recorder: self.recorder.clone(),
            number,
            tty: request.tty,
            moment,
            input: Vec::new(),
            pod: request.pod.clone(),
            commands,
        })
    }
}

impl SessionObserver for PodSessions {
    fn observe(&self, request: &SessionRequest, session: Session, typed: &TypedInput) -> Session {
        let Some(recorded) = self.begin(request) else { return session };
        let component = recorded.run.component().clone();
        record_input(&component, Arc::new(Mutex::new(recorded)), request.tty.then_some(typed), session)
    }
}

struct RecordedSession {
    run: Arc<Run>,
    recorder: Recorder,
    number: u32,
    tty: bool,
    /// The moment of the next step.
    moment: Moment,
    /// Input that has not been recorded in a step yet.
    input: Vec<u8>,
    pod: String,
    commands: SessionCommands,
}

impl InputRecorder for RecordedSession {
    fn receive(&mut self, input: &Input, has_more: bool) {
        // A terminal passes on a line at its end. Other input takes effect from its first byte.
        if self.tty || self.input.is_empty() {
            self.moment = self.run.moment();
        }
        let bytes: &[u8] = match input {
            Input::StdinEnd => return self.record(Some(SessionPart::Stdin)),
            Input::Resize { .. } => &[],
            Input::Stdin(bytes) => bytes,
        };
        self.input.extend_from_slice(bytes);
        let is_complete = if self.tty { has_final_key(bytes) } else { !has_more };
        if is_complete || self.input.len() >= STEP_INPUT_MAX {
            self.record(None);
        }
    }

    fn end(&mut self, outcome: Option<StepOutcome>) {
        self.record(None);
        self.commands.end();
        if outcome.is_none() {
            self.moment = self.run.moment();
            self.record(Some(SessionPart::Connection));
        }
    }
}

impl RecordedSession {
    /// Records a step with the input so far, unless it would do nothing.
    fn record(&mut self, close: Option<SessionPart>) {
        let input = std::mem::take(&mut self.input);
        self.commands.add_input(self.moment.at, &self.pod, &input);
        let stdin =
            (!input.is_empty()).then(|| Content(if self.tty { with_line_feeds(input) } else { input }));
        if stdin.is_some() || close.is_some() {
            let input = InputStep { session: self.number, stdin, close };
            self.recorder.record_step(self.moment, Step { input: Some(input), ..Step::default() });
        }
    }
}
