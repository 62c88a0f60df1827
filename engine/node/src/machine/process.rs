//! A container's first process: a task on the machine that runs a command, or the image's own program, until it ends or
//! receives a signal.

use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use labkit_sim::RecordId;
use labkit_sim::watch;

use super::Machine;
use super::first_process::{FirstProcess, run_tool};
use super::payload::ContainerDied;
use super::runtime::{Container, ContainerState};
use super::system_process::system_program;
use crate::usage::Usage;
use labkit_images::catalogue::{Exits, GeneratedLog, OnSigterm, agnhost};
use labkit_images::entrypoint::Program;
use labkit_shell::{Disposition, Process, Signal};

/// Exit code after SIGKILL: 128 + 9.
pub(super) const KILLED: i32 = 137;
/// Exit code of a container whose process could not start.
const START_FAILED: i32 = 128;
/// Time in which a program allocates the memory that it uses.
const ALLOCATION: Duration = Duration::from_secs(1);
/// Maximum length of a termination message, and of one that comes from the log.
const MESSAGE_MAX: usize = 4096;
const LOG_MESSAGE_MAX: usize = 2048;
const LOG_MESSAGE_LINES_MAX: usize = 80;

/// The first process of a running container.
pub(super) struct MainProcess {
    kind: FirstProcess,
    program: Program,
    process: Arc<Process>,
    memory_limit: Option<i128>,
    killed: watch::Receiver<bool>,
}

impl MainProcess {
    /// Starts the process, so that it can receive signals. [`run`] runs its program.
    pub fn start(kind: FirstProcess, container: &Container, now: Timestamp) -> MainProcess {
        let program = container.program.clone();
        let user = container.settings.ids.0;
        let process = container
            .processes
            .start(container.command_line(), user, now)
            .expect("it is the container's only process");
        // The kernel ignores a signal without a handler for the first process of a container. The usual commands do not
        // handle SIGTERM, and a shell handles it only after `trap`.
        if matches!(kind, FirstProcess::Image) && program.image.on_sigterm == OnSigterm::Exits {
            process.set_disposition(Signal::TERMINATE, Disposition::Handle);
        }
        let (memory_limit, killed) = (container.memory_limit(), container.killed.subscribe());
        MainProcess { kind, program, process, memory_limit, killed }
    }
}

/// Runs a container's first process to its end. The caller spawns it in the machine's component.
pub(super) async fn run(machine: Machine, uid: String, id: String, main: MainProcess) {
    let MainProcess { kind, program, process, memory_limit, mut killed } = main;
    let exceeds_limit = memory_limit.is_some_and(|limit| program.uses.memory_bytes() > limit);
    let out_of_memory = async {
        match exceeds_limit {
            true => tokio::time::sleep(ALLOCATION).await,
            false => std::future::pending().await,
        }
    };
    let work = async {
        match kind {
            FirstProcess::Command { words, at, io } => labkit_shell::run_in(process, &words, *at, io).await,
            FirstProcess::Tool { name, takes } => run_tool(&machine, &uid, &id, &name, takes).await,
            FirstProcess::Image => {
                let running = async {
                    if let Some(system) = system_program(&program) {
                        return machine.run_system_program((&uid, &id), system, &program).await;
                    }
                    match machine.start_own_server(&uid, &id, &program) {
                        Some(server) => server.run(&machine, (&uid, &id), &program).await,
                        None => run_image_program(&machine, &uid, &id, &program).await,
                    }
                };
                tokio::select! {
                    biased;
                    _sigterm = process.handled_signal() => 0,
                    code = running => code,
                }
            }
        }
    };
    let (code, reason) = tokio::select! {
        biased;
        Ok(_) = killed.wait_for(|killed| *killed) => (KILLED, "Error"),
        () = out_of_memory => (KILLED, "OOMKilled"),
        code = work => (code, if code == 0 { "Completed" } else { "Error" }),
    };
    machine.stop_system_program(&program).await;
    machine.process_ended(&uid, &id, code, reason);
}

/// Runs the image's own program. A shell image has none: there, a command that is not simulated runs forever.
pub(super) async fn run_image_program(machine: &Machine, uid: &str, id: &str, program: &Program) -> i32 {
    for line in &program.image.logs {
        machine.print(uid, id, line);
    }
    if let Some(generated) = &program.image.generated_log {
        machine.generate_log(uid, id, generated).await;
        return 0;
    }
    if let Some(check) = &program.image.token_check {
        return Box::pin(machine.check_token(uid, id, check)).await;
    }
    if let Some(primary) = &program.image.replica_of
        && !Box::pin(machine.register_replica(uid, id, primary)).await
    {
        machine.print(uid, id, "Timed out while registering to primary.");
        return 1;
    }
    let is_shell = |exits: &Exits| *exits == Exits::default();
    match program.image.exits.as_ref().filter(|exits| program.command.is_empty() || !is_shell(exits)) {
        Some(exits) => {
            tokio::time::sleep(exits.after.0).await;
            exits.code
        }
        None => machine.requested_exit(uid, id).await,
    }
}

impl Machine {
    pub(super) fn print(&self, uid: &str, id: &str, line: &str) {
        let now = self.world().clock().now();
        if let Some(container) = self.locked().container(uid, id) {
            container.log.push(now, line.to_owned());
        }
    }

    async fn generate_log(&self, uid: &str, id: &str, generated: &GeneratedLog) {
        let component = self.locked().component.clone();
        for number in 0..generated.lines {
            let now = self.world().clock().now();
            self.print(uid, id, &component.random(|random| agnhost::generated_line(number, now, random)));
            tokio::time::sleep(generated.interval).await;
        }
    }

    /// Waits until a client requests that the program exits. Returns the requested code.
    async fn requested_exit(&self, uid: &str, id: &str) -> i32 {
        let requests = self.locked().container(uid, id).map(|own| own.requested_exit.subscribe());
        let Some(mut requests) = requests else { return std::future::pending().await };
        let requested = match requests.wait_for(Option::is_some).await {
            Ok(exits) => exits.clone(),
            Err(_) => None,
        };
        let Some(exits) = requested else { return std::future::pending().await };
        tokio::time::sleep(exits.after.0).await;
        exits.code
    }

    /// Marks a container as exited because its process could not start. The kubelet learns of this from the failed
    /// request.
    pub(super) fn start_failed(&self, uid: &str, id: &str, why: &str) {
        let finished = self.world().clock().now();
        let mut state = self.locked();
        let Some(container) = state.container(uid, id) else { return };
        container.state = ContainerState::Exited {
            started: Timestamp::UNIX_EPOCH,
            finished,
            code: START_FAILED,
            reason: "StartError",
        };
        container.message = Some(why.to_owned());
        container.log.end(finished);
        container.ended.send_replace(true);
    }

    /// Records that a container's process ended, in the trace and for the kubelet.
    fn process_ended(&self, uid: &str, id: &str, code: i32, reason: &'static str) {
        let now = self.world().clock().now();
        let mut state = self.locked();
        let Some(pod) = state.pods.get_mut(uid) else { return };
        let key = pod.id.key.to_string();
        let Some(container) = pod.containers.iter_mut().find(|container| container.id == id) else { return };
        let used = container.end(code, reason, now);
        let died = ContainerDied { pod: key, container: container.name.clone(), exit_code: code };
        state.ended_cpu_nanoseconds += used;
        let cause = Some(self.record_died(!state.subscribers.is_empty(), died));
        state.notify(uid, cause);
    }

    /// Records a container's exit. The recipient is the kubelet, or the machine itself if no kubelet runs.
    fn record_died(&self, has_kubelet: bool, died: ContainerDied) -> RecordId {
        let (machine, kubelet) = (self.config().machine_component(), self.config().kubelet_component());
        self.world().trace().record(&machine, if has_kubelet { &kubelet } else { &machine }, died)
    }
}

impl super::State {
    pub(super) fn container(&mut self, uid: &str, id: &str) -> Option<&mut Container> {
        self.pods.get_mut(uid)?.containers.iter_mut().find(|container| container.id == id)
    }
}

impl Container {
    /// Marks the container as exited. Returns its CPU time in nanoseconds.
    pub(super) fn end(&mut self, code: i32, reason: &'static str, now: Timestamp) -> i128 {
        let mut used = 0;
        if let ContainerState::Running { started } = self.state {
            self.state = ContainerState::Exited { started, finished: now, code, reason };
            used = Usage::of(&self.program.uses, started, now).cpu_nanoseconds;
        }
        self.own_server = None;
        self.processes.end();
        self.log.end(now);
        self.message = self.termination_message(code);
        self.ended.send_replace(true);
        used
    }

    /// Returns what the container wrote to its termination message file. With the policy `FallbackToLogsOnError`, the
    /// end of the log replaces an empty file of a failed container.
    fn termination_message(&self, code: i32) -> Option<String> {
        let path = self.settings.termination_message_path.as_str();
        let written = self.files.get().and_then(|files| files.read(path).ok()).unwrap_or_default();
        let message = match written.as_slice() {
            [] if code != 0 && self.settings.falls_back_to_log => {
                self.log.end_text(LOG_MESSAGE_LINES_MAX, LOG_MESSAGE_MAX)
            }
            written => String::from_utf8_lossy(&written[..written.len().min(MESSAGE_MAX)]).into_owned(),
        };
        Some(message).filter(|message| !message.is_empty())
    }
}
