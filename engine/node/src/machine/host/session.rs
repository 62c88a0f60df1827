//! Commands on the machine itself, as over SSH.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_client::Session;
use labkit_sim::{ComponentState, watch};

use super::super::Machine;
use super::super::session::{Place, SessionOptions, exec};
use super::programs::HostRuntime;
use labkit_shell::{Files, PATH_DEFAULT, ProcessContext, lazy_files};

const HOME: &str = "/root";

impl SessionOptions {
    /// Options of a session on a machine. A single word is the text of a shell command. Without a command, the session is
    /// a shell.
    pub fn on_machine(command: Vec<String>, tty: bool) -> SessionOptions {
        let command = match command.as_slice() {
            [] => None,
            [text] => Some(["sh", "-c", text].map(str::to_owned).to_vec()),
            _ => Some(command),
        };
        SessionOptions { command, stdin: true, stdout: true, stderr: true, tty }
    }
}

impl Machine {
    /// Opens a session on the machine. Without a command, it runs a shell. Returns `None` if the machine is off.
    pub fn open_host_session(&self, options: SessionOptions) -> Option<Session> {
        let component = self.locked().component.clone();
        if component.state() == ComponentState::Killed {
            return None;
        }
        let (session, served) = Session::pair();
        let command = options.command.clone().unwrap_or_else(|| vec!["sh".to_owned()]);
        let (machine, is_terminal) = (self.clone(), options.tty);
        let place = Place {
            component: component.clone(),
            ended: watch::channel(false).1,
            context: Box::new(move |interrupts| {
                let context = machine.host_context(machine.files_of_sessions(), is_terminal);
                Some(ProcessContext { interrupts, ..context })
            }),
        };
        component.spawn(exec(place, command, options, served));
        Some(session)
    }

    pub(in crate::machine) fn host_context(&self, files: Files, is_terminal: bool) -> ProcessContext {
        let name = self.config().name.as_str();
        let mut environment =
            BTreeMap::from([("HOME", HOME), ("HOSTNAME", name), ("PATH", PATH_DEFAULT), ("USER", "root")]);
        if is_terminal {
            environment.insert("TERM", "xterm");
        }
        let environment = environment.into_iter().map(|(name, value)| (name.to_owned(), value.to_owned()));
        let component = self.locked().component.clone();
        ProcessContext {
            files: lazy_files(move || files),
            environment: Arc::new(environment.collect()),
            working_directory: HOME.to_owned(),
            is_terminal,
            processes: self.inner.host_processes.clone(),
            sockets: Arc::new(self.host_sockets()),
            runtime: Arc::new(HostRuntime { machine: self.clone(), container: None }),
            ..ProcessContext::new(&component)
        }
    }
}
