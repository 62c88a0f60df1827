//! Prepares a container's first process: finds its program, as the OCI runtime does, and connects its streams.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use labkit_sim::watch;

use super::Machine;
use super::process::run_image_program;
use super::runtime::Settings;
use labkit_images::catalogue::OnSigterm;
use labkit_images::entrypoint::{FOREVER, OtherProgram, Program};
use labkit_shell::{Io, ProcessContext, Sink, Stdin};

/// What a container's first process runs.
pub(super) enum FirstProcess {
    /// The image's own program.
    Image,
    /// A program that is not simulated, and how long it takes.
    Tool { name: String, takes: Duration },
    /// A command of the simulated shell.
    Command { words: Vec<String>, at: Box<ProcessContext>, io: Io },
}

impl Machine {
    /// Prepares a created container's first process. Returns containerd's error message if there is no such program.
    pub(super) fn first_process(&self, uid: &str, id: &str) -> Result<FirstProcess, String> {
        let gone = || "container not found".to_owned();
        let (program, settings, stdin, interrupts) = {
            let mut state = self.locked();
            let container = state.container(uid, id).ok_or_else(gone)?;
            let stdin = container.console.stdin_receiver.take();
            let interrupts = container.console.interrupts.subscribe();
            (container.program.clone(), container.settings.clone(), stdin, interrupts)
        };
        let Some(name) = program.command.first() else { return Ok(FirstProcess::Image) };
        let at = self.process_context(uid, id, &settings, settings.tty, interrupts).ok_or_else(gone)?;
        let mut words = program.command.clone();
        if let Err(why) = labkit_shell::find_program(&words, &at) {
            match program.image.find(name) {
                Some(OtherProgram::OfImage) => return Ok(FirstProcess::Image),
                Some(OtherProgram::Tool(takes)) => {
                    return Ok(FirstProcess::Tool { name: name.clone(), takes });
                }
                None if program.replaces_entrypoint => return Err(start_failed(&why)),
                None if name.starts_with('-') => return Ok(FirstProcess::Image),
                // The entrypoint of a server's image is a script that runs its arguments as a command.
                None => {
                    let entrypoint = ["sh", "-c", "exec \"$@\"", "/docker-entrypoint.sh"].map(str::to_owned);
                    words = entrypoint.into_iter().chain(words).collect();
                }
            }
        }
        let output = self.output(uid, id);
        let stdin = stdin.map_or_else(|| Stdin::from_bytes(b""), |pieces| Stdin::new(pieces, settings.tty));
        let at = Box::new(self.with_other_programs(at, uid, id, program));
        Ok(FirstProcess::Command { words, at, io: Io { stdin, stdout: output.clone(), stderr: output } })
    }

    /// Lets the shell of the first process start the image's own program and usual tools that are not simulated.
    fn with_other_programs(
        &self,
        at: ProcessContext,
        uid: &str,
        id: &str,
        program: Program,
    ) -> ProcessContext {
        let (machine, uid, id) = (self.clone(), uid.to_owned(), id.to_owned());
        let program = Arc::new(program);
        let find: labkit_shell::OtherPrograms = Arc::new(move |name: &str| {
            let (machine, uid, id, program) = (machine.clone(), uid.clone(), id.clone(), program.clone());
            let exits_on_sigterm = program.image.on_sigterm == OnSigterm::Exits;
            match program.image.find(name)? {
                OtherProgram::Tool(takes) => {
                    let name = name.to_owned();
                    let running = async move { run_tool(&machine, &uid, &id, &name, takes).await }.boxed();
                    Some(labkit_shell::OtherProgram { running, exits_on_sigterm: false })
                }
                OtherProgram::OfImage => {
                    let running = async move {
                        machine.open_services(&uid, &id);
                        run_image_program(&machine, &uid, &id, &program).await
                    };
                    Some(labkit_shell::OtherProgram { running: running.boxed(), exits_on_sigterm })
                }
            }
        });
        ProcessContext { other_programs: Some(find), ..at }
    }

    /// Opens the ports of the image's program.
    pub(super) fn open_services(&self, uid: &str, id: &str) {
        let now = self.world().clock().now();
        if let Some(container) = self.locked().container(uid, id) {
            container.serves_since.get_or_insert(now);
        }
    }

    /// Returns the sink for the first process's output, which is the container's log.
    pub(super) fn output(&self, uid: &str, id: &str) -> Sink {
        let (machine, uid, id) = (self.clone(), uid.to_owned(), id.to_owned());
        Sink::Log(Arc::new(move |bytes| {
            let now = machine.world().clock().now();
            if let Some(container) = machine.locked().container(&uid, &id) {
                container.log.write(now, bytes);
            }
        }))
    }

    /// Returns the environment of a process in this container.
    pub(super) fn process_context(
        &self,
        uid: &str,
        id: &str,
        settings: &Settings,
        is_terminal: bool,
        interrupts: watch::Receiver<()>,
    ) -> Option<ProcessContext> {
        let mut environment = settings.environment.clone();
        if is_terminal {
            environment.insert("TERM".to_owned(), "xterm".to_owned());
        }
        let files = self.files(uid, id)?;
        let processes = self.locked().container(uid, id)?.processes.clone();
        Some(ProcessContext {
            world: self.world().clone(),
            files,
            environment,
            working_directory: settings.working_directory.clone(),
            ids: settings.ids,
            is_terminal,
            interrupts,
            processes,
            main_output: self.output(uid, id),
            sockets: self.sockets(uid),
            other_programs: None,
            more_programs: self.more_programs(uid, id),
        })
    }
}

/// Runs a program that is not simulated. It says so and succeeds.
pub(super) async fn run_tool(machine: &Machine, uid: &str, id: &str, name: &str, takes: Duration) -> i32 {
    machine.print(uid, id, &format!("{name}: labkit does not simulate this program"));
    if takes == FOREVER {
        return std::future::pending().await;
    }
    tokio::time::sleep(takes).await;
    0
}

fn start_failed(why: &str) -> String {
    format!(
        "failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: \
         unable to start container process: error during container init: {why}"
    )
}
