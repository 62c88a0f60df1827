//! Sessions with a running container: `exec` runs a new command, `attach` connects to the first process. Counterpart:
//! the CRI's streaming server, `ExecSync`.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use labkit_client::{Input, Output, ServerSession, Session};
use labkit_gaps::Gaps;
use labkit_images::Caller;
use labkit_shell::{Editor, History, Io, ProcessContext, Sink, Stdin, StdinClient, TypedInput};
use labkit_sim::{Component, watch};
use labkit_text::Language;
use tokio::sync::mpsc;

use super::InterventionTarget;
use super::container::{ContainerHandle, ContainerRuntime};
use super::process::KILLED;
use super::runtime::{Container, ContainerState};
use super::{Machine, hex_id};

/// Parameters of a session. Counterpart: `PodExecOptions`, `PodAttachOptions`.
#[derive(Debug, Clone, Default)]
pub struct SessionOptions {
    /// The command to run. `None` attaches to the container's first process.
    pub command: Option<Vec<String>>,
    pub stdin: bool,
    pub stdout: bool,
    pub stderr: bool,
    pub tty: bool,
    /// Receives the input of the terminal when it takes effect.
    pub typed: TypedInput,
    /// The editor for `vi` on a machine.
    pub editor: Option<Arc<dyn Editor>>,
    /// The collector of the client, if it has one. By default, it is that of the code that opens the session.
    pub gaps: Option<Arc<Gaps>>,
    /// The language of the gaps, if the client has no collector.
    pub language: Language,
}

/// The reason why a session cannot be opened. The messages are upstream's.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SessionError {
    #[error("pod does not exist")]
    NoPod,
    #[error("container not found ({0:?})")]
    NoContainer(String),
    #[error("pod not found ({0:?})")]
    NoSandbox(String),
}

/// Why a command of a probe or a hook has no exit code.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ExecError {
    #[error("container not running")]
    NotRunning,
    #[error("failed to exec in container: {0}")]
    CannotStart(String),
    #[error("command timed out after {}s", .0.as_secs())]
    TimedOut(Duration),
}

impl SessionError {
    /// HTTP status code of the kubelet's response.
    pub fn code(&self) -> u16 {
        if *self == SessionError::NoPod { 404 } else { 500 }
    }
}

impl Machine {
    /// Opens a session with a running container.
    pub fn open_session(
        &self,
        namespace: &str,
        pod: &str,
        container: &str,
        options: SessionOptions,
    ) -> Result<Session, SessionError> {
        let (target, ended) = self.target(namespace, pod, container)?;
        let verb = if options.command.is_some() { "Exec" } else { "Attach" };
        self.record(verb, &format!("{namespace}/{pod}"), container, "");
        let (component, tty) = (self.inner.state.lock().component.clone(), options.tty);
        if let Some(command) = &options.command {
            self.note_intervention(command.join(" "), InterventionTarget::Inside(target.id.to_string()));
            let context = Box::new(move |interrupts| target.command_context(tty, interrupts));
            return Ok(Place { component, ended, history: History::default(), context }.open(options));
        }
        let (session, served) = Session::pair();
        component.spawn(attach(target, options, served));
        Ok(session)
    }

    /// Runs a command and returns its exit code and output.
    pub(crate) async fn exec_sync(
        &self,
        (uid, id): (&str, &str),
        command: &[String],
        timeout: Duration,
    ) -> Result<(i32, String), ExecError> {
        let not_running = || ExecError::NotRunning;
        let (container, component) =
            (ContainerHandle::new(self, uid, id), self.inner.state.lock().component.clone());
        let mut ended = container.with(|container| container.ended.subscribe()).ok_or_else(not_running)?;
        let (output, captured) = Sink::captured();
        let io = Io { stdin: Stdin::from_bytes(b""), stdout: output.clone(), stderr: output };
        let gaps = container.gaps().ok_or_else(not_running)?;
        let mut at = container.command_context(false, watch::channel(()).1).ok_or_else(not_running)?;
        at.runtime = Arc::new(ContainerRuntime { container, caller: Caller::Probe });
        let command = command.to_vec();
        let exec_id = hex_id(&component);
        let running = component.spawn(async move {
            tokio::select! {
                biased;
                Ok(_) = ended.wait_for(|ended| *ended) => Ok(Ok(KILLED)),
                end = tokio::time::timeout(timeout, gaps.collect(labkit_shell::run(&command, at, io))) => end,
            }
        });
        match running.await {
            Ok(Ok(Ok(code))) => {
                let captured = captured.lock();
                Ok((code, String::from_utf8_lossy(&captured).into_owned()))
            }
            Ok(Ok(Err(why))) => Err(ExecError::CannotStart(start_failed(&exec_id, &why))),
            Ok(Err(_)) => Err(ExecError::TimedOut(timeout)),
            Err(_) => Err(not_running()),
        }
    }

    /// Returns a running container, and whether it has ended.
    pub(super) fn target(
        &self,
        namespace: &str,
        pod: &str,
        container: &str,
    ) -> Result<(ContainerHandle, watch::Receiver<bool>), SessionError> {
        let state = self.inner.state.lock();
        let named = |key: &labkit_api::ObjectKey| key.namespace == namespace && key.name == pod;
        let mut pods = state.pods.iter().filter(|(_, known)| named(&known.id.key)).peekable();
        if pods.peek().is_none() && !state.reported.values().any(|(key, _)| named(key)) {
            return Err(SessionError::NoPod);
        }
        let runs =
            |run: &&Container| run.name == container && matches!(run.state, ContainerState::Running { .. });
        let found = pods.find_map(|(uid, pod)| Some((uid, pod.containers.iter().find(runs)?)));
        let (uid, run) = found.ok_or_else(|| SessionError::NoContainer(container.to_owned()))?;
        Ok((ContainerHandle::new(self, uid, &run.id), run.ended.subscribe()))
    }
}

fn start_failed(exec_id: &str, why: &str) -> String {
    format!("failed to start exec {exec_id:?}: {why}")
}

/// Where a command runs: a container, or the machine itself.
pub(super) struct Place {
    pub component: Component,
    /// Whether the container has ended.
    pub ended: watch::Receiver<bool>,
    pub history: History,
    /// Returns the environment of the command, whose interrupts the channel signals.
    pub context: Box<dyn FnOnce(watch::Receiver<()>) -> Option<ProcessContext> + Send>,
}

impl Place {
    /// Starts the command of a session. The default is a shell.
    pub fn open(self, options: SessionOptions) -> Session {
        let (session, served) = Session::pair();
        self.component.clone().spawn(exec(self, options, served));
        session
    }
}

/// Forwards what a client types until it closes its stdin, and discards the rest. Never returns.
async fn forward_input(
    input: &mut mpsc::Receiver<Input>,
    mut stdin: Option<StdinClient>,
    on_close: impl FnOnce(),
) {
    if let Some(stdin) = &mut stdin {
        loop {
            match input.recv().await {
                Some(Input::Stdin(bytes)) => stdin.write(bytes).await,
                Some(Input::Resize { width, height }) => stdin.resize(width, height),
                Some(Input::StdinEnd) | None => break,
            }
        }
        stdin.close();
        on_close();
    }
    while input.recv().await.is_some() {}
    std::future::pending().await
}

fn session_sink(output: &mpsc::Sender<Output>, stream: fn(Bytes) -> Output, is_terminal: bool) -> Sink {
    let output = output.clone();
    Sink::Session {
        send: Arc::new(move |bytes| {
            let output = output.clone();
            Box::pin(async move { output.send(stream(bytes)).await.is_ok() })
        }),
        is_terminal,
        is_data: !is_terminal && matches!(stream(Bytes::new()), Output::Stdout(_)),
    }
}

async fn exec(mut place: Place, options: SessionOptions, served: ServerSession) {
    let ServerSession { mut input, output } = served;
    let sink = |wanted: bool, stream: fn(Bytes) -> Output| {
        if wanted { session_sink(&output, stream, options.tty) } else { Sink::Null }
    };
    let stdout = sink(options.stdout, Output::Stdout);
    let stderr = if options.tty { stdout.clone() } else { sink(options.stderr, Output::Stderr) };
    let (interrupt, interrupts) = watch::channel(());
    let (client, stdin) = if options.stdin {
        let (writer, stdin) = Stdin::for_clients(options.tty.then_some(place.history));
        (Some(writer.connect(stdout.clone(), options.typed, interrupt)), stdin)
    } else {
        (None, Stdin::from_bytes(b""))
    };
    let io = Io { stdin, stdout, stderr: stderr.clone() };
    let Some(at) = (place.context)(interrupts) else { return };
    let gaps = Gaps::of_session(options.gaps.or_else(Gaps::current), options.tty, options.language);
    let command = options.command.unwrap_or_else(|| vec!["sh".to_owned()]);
    let receiving = forward_input(&mut input, client, || ());
    let end = tokio::select! {
        biased;
        Ok(_) = place.ended.wait_for(|ended| *ended) => Ok(KILLED),
        ended = gaps.collect(labkit_shell::run(&command, at, io)) => ended,
        () = output.closed() => return,
        () = receiving => return,
        // On a terminal, the shell prints them before its prompt.
        () = print_gaps(&gaps, &stderr), if !options.tty => return,
    };
    let _ = stderr.write(gaps.end_command()).await;
    let end = end.map_err(|why| {
        let failed = start_failed(&hex_id(&place.component), &why);
        format!("error executing command in container: failed to exec in container: {failed}")
    });
    let _ = output.send(Output::End(end)).await;
}

/// Prints each gap at once. Returns when the client is gone.
async fn print_gaps(gaps: &Gaps, stderr: &Sink) {
    while stderr.write(gaps.take_lines()).await.is_ok() {
        gaps.added().await;
    }
}

async fn attach(target: ContainerHandle, options: SessionOptions, served: ServerSession) {
    let ServerSession { mut input, output } = served;
    let found = target.with(|Container { log, console, settings, .. }| {
        if let Some(effects) = &console.effects
            && options.stdin
        {
            effects.redirect_to_current();
        }
        (log.attach(), console.stdin.clone(), console.interrupts.clone(), settings.tty, settings.stdin_once)
    });
    let Some((mut output_receiver, stdin, interrupts, tty, stdin_once)) = found else { return };
    let close_stdin_once = || {
        if options.stdin && stdin_once {
            target.with(|container| container.console.stdin = None);
        }
    };
    let client = stdin.filter(|_| options.stdin);
    let client = client.map(|stdin| stdin.connect(target.output(), options.typed.clone(), interrupts));
    let receiving = forward_input(&mut input, client, close_stdin_once);
    let sending = async {
        while let Some(bytes) = output_receiver.recv().await {
            let bytes = if tty { labkit_shell::for_terminal(&bytes) } else { bytes };
            if options.stdout && output.send(Output::Stdout(bytes)).await.is_err() {
                break;
            }
        }
    };
    let has_ended = tokio::select! {
        biased;
        () = sending => true,
        () = output.closed() => false,
        () = receiving => false,
    };
    close_stdin_once();
    if has_ended {
        if !tty && options.stderr {
            let gaps = Gaps::of_session(options.gaps.clone(), false, options.language);
            target.gaps().iter().flat_map(|met| met.unprinted()).for_each(|gap| gaps.insert(&gap));
            let _ = session_sink(&output, Output::Stderr, false).write(gaps.take_lines()).await;
        }
        let _ = output.send(Output::End(Ok(0))).await;
    }
}
