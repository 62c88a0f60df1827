//! Commands on the machine itself, as over SSH.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_client::{Input, Output, Session};
use labkit_shell::{Call, Editor, Files, PATH_DEFAULT, ProcessContext, StreamError, lazy_files};
use labkit_sim::{Component, ComponentState, watch};

use super::super::Machine;
use super::super::session::{Place, SessionOptions};
use super::programs::HostRuntime;

/// The home directory of root, the only user of a machine.
pub const HOME: &str = "/root";

impl SessionOptions {
    /// Options of a session on a machine, where a shell starts the command. A single word is the text of a shell
    /// command. Without a command, the shell reads commands from stdin.
    pub fn on_machine(command: Vec<String>, tty: bool) -> SessionOptions {
        let shell: &[&str] = match command.len() {
            0 => &["sh"],
            1 => &["sh", "-c"],
            _ => &["sh", "-c", "\"$@\"", "sh"],
        };
        let command = Some(shell.iter().map(|word| (*word).to_owned()).chain(command).collect());
        SessionOptions { command, stdin: true, stdout: true, stderr: true, tty, ..SessionOptions::default() }
    }
}

impl Machine {
    /// Opens a session on the machine. Without a command, it runs a shell. Returns `None` if the machine is off.
    pub fn open_host_session(&self, options: SessionOptions) -> Option<Session> {
        let component = self.inner.state.lock().component.clone();
        if component.state() == ComponentState::Killed {
            return None;
        }
        let (machine, is_terminal, editor) = (self.clone(), options.tty, options.editor.clone());
        let place = Place {
            component,
            ended: watch::channel(false).1,
            history: self.inner.history.clone(),
            context: Box::new(move |interrupts| {
                let context = machine.host_context(machine.files_of_sessions(), is_terminal, editor);
                Some(ProcessContext { interrupts, ..context })
            }),
        };
        Some(place.open(options))
    }

    pub(in crate::machine) fn host_context(
        &self,
        files: Files,
        is_terminal: bool,
        editor: Option<Arc<dyn Editor>>,
    ) -> ProcessContext {
        let component = self.inner.state.lock().component.clone();
        ProcessContext {
            files: lazy_files(move || files),
            processes: self.inner.host_processes.clone(),
            sockets: Arc::new(self.host_sockets()),
            runtime: Arc::new(HostRuntime { machine: self.clone(), container: None, editor }),
            ..login_context(&component, &self.config().name, is_terminal)
        }
    }
}

/// Connects the streams of a program to a session on another machine. Returns how the session has ended, or `None` if
/// the connection broke.
pub async fn relay(
    call: &Call<'_>,
    session: Session,
    tty: bool,
) -> Result<Option<Result<i32, String>>, StreamError> {
    let (Session { input, mut output }, io) = (session, &call.io);
    let _raw = io.stdin.raw().filter(|_| tty);
    // The command may have closed its stdin.
    let send = async |message| drop(input.send(message).await);
    let resize = async || {
        if let Some((width, height)) = io.stdin.size().filter(|_| tty) {
            send(Input::Resize { width, height }).await;
        }
    };
    let sending = async {
        resize().await;
        while let Some(bytes) = io.stdin.chunk().await {
            resize().await;
            send(Input::Stdin(bytes)).await;
        }
        send(Input::StdinEnd).await;
        std::future::pending().await
    };
    let receiving = async {
        loop {
            match output.recv().await {
                Some(Output::Stdout(bytes)) => io.stdout.write(bytes).await?,
                Some(Output::Stderr(bytes)) => io.stderr.write(bytes).await?,
                Some(Output::End(end)) => return Ok(Some(end)),
                None => return Ok(None),
            }
        }
    };
    tokio::select! {
        biased;
        end = receiving => end,
        never = sending => never,
    }
}

/// Returns a context with the variables and the directory of root after a login.
pub(super) fn login_context(component: &Component, host_name: &str, is_terminal: bool) -> ProcessContext {
    let mut environment =
        BTreeMap::from([("HOME", HOME), ("HOSTNAME", host_name), ("PATH", PATH_DEFAULT), ("USER", "root")]);
    if is_terminal {
        environment.insert("TERM", "xterm");
    }
    let environment = environment.into_iter().map(|(name, value)| (name.to_owned(), value.to_owned()));
    ProcessContext {
        environment: Arc::new(environment.collect()),
        working_directory: HOME.to_owned(),
        is_terminal,
        ..ProcessContext::new(component)
    }
}
