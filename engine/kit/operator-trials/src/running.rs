//! A process that has started: reads its output, measures it, and kills it with all its children.

use std::ffi::OsString;
use std::io::{self, BufRead, BufReader, PipeReader, Read};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::Duration;

use labkit_cluster::{Launched, Process, ProcessState};
use labkit_text::text;
use nix::sys::signal::{Signal, kill, killpg};
use nix::unistd::Pid;
use tempfile::TempDir;
use tokio::sync::mpsc::{Sender, channel};

use crate::process_tree::{Activity, Usage, with_variable};

const PROCESSES_MAX: usize = 256;
const LINE_BYTES_MAX: u64 = 16 << 10;
const UNREAD_LINES_MAX: usize = 256;

/// By this variable, labkit finds the children that have left the process group.
const MARK: &str = "LABKIT_TRIAL_FOLDER";

/// A shell script that runs its arguments, and kills its process group when its standard input closes. That happens
/// when labkit ends in any way.
const LIFELINE: &str =
    r#"exec 3<&0 </dev/null; { read -r _ <&3; kill -KILL 0; } >/dev/null 2>&1 & exec "$@" 3<&-"#;

/// The temporary folder and the memory limit of a process.
#[derive(Debug)]
pub struct Surroundings {
    /// It is deleted when the process has ended.
    pub folder: TempDir,
    pub memory_mib: Option<u64>,
}

struct Running {
    child: Child,
    surroundings: Surroundings,
    /// How long the processes had waited for a processor at the last inspection.
    waited: Duration,
}

/// Starts the program of `command` with its arguments, its folder, and the changes to its environment.
pub fn start(command: &Command, surroundings: Surroundings) -> io::Result<Launched> {
    let (reader, writer) = io::pipe()?;
    let mut shell = Command::new("sh");
    shell.args(["-c", LIFELINE, "sh"]).arg(command.get_program()).args(command.get_args());
    for (name, value) in command.get_envs() {
        match value {
            Some(value) => shell.env(name, value),
            None => shell.env_remove(name),
        };
    }
    shell
        .current_dir(command.get_current_dir().unwrap_or(".".as_ref()))
        .env(MARK, surroundings.folder.path());
    let child =
        shell.stdin(Stdio::piped()).stdout(writer.try_clone()?).stderr(writer).process_group(0).spawn()?;
    let process = Box::new(Running { child, surroundings, waited: Duration::ZERO });
    let (sender, output) = channel(UNREAD_LINES_MAX);
    thread::Builder::new().spawn(move || read_lines(reader, &sender))?;
    Ok(Launched { process, output })
}

/// Forwards the output line by line, until the pipe ends or fails, or nobody receives it any more.
fn read_lines(pipe: PipeReader, lines: &Sender<String>) {
    let mut pipe = BufReader::new(pipe);
    let mut line = Vec::new();
    while let Ok(1..) = pipe.by_ref().take(LINE_BYTES_MAX).read_until(b'\n', &mut line) {
        if lines.blocking_send(String::from_utf8_lossy(&line).trim_end().to_owned()).is_err() {
            return;
        }
        line.clear();
    }
}

impl Process for Running {
    fn inspect(&mut self) -> ProcessState {
        if let Ok(Some(status)) = self.child.try_wait() {
            return ProcessState::Exited(match status.code() {
                Some(code) => text!("exited with code {code}"),
                None => text!("was killed by signal {signal}", signal = status.signal().unwrap_or_default()),
            });
        }
        let usage = Usage::of_tree(self.child.id(), PROCESSES_MAX);
        if usage.processes > PROCESSES_MAX {
            return ProcessState::OverLimit(text!(
                "the command ran more than {PROCESSES_MAX} processes at the same time"
            ));
        }
        if let Some(mib) = self.surroundings.memory_mib.filter(|mib| usage.kib > mib << 10) {
            return ProcessState::OverLimit(text!("the command used more than {mib} MiB of memory"));
        }
        let Activity { is_busy, waited } = Activity::of_tree(self.child.id(), PROCESSES_MAX);
        let newly_waited = waited.saturating_sub(self.waited);
        self.waited = waited;
        ProcessState::Running { is_busy, waited: newly_waited }
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let pid = |id: u32| Pid::from_raw(id.cast_signed());
        // Errors are ignored, because they mean that a process has already ended.
        let _ = killpg(pid(self.child.id()), Signal::SIGKILL);
        let _ = self.child.kill();
        let _ = self.child.wait();
        let mut mark = OsString::from(format!("{MARK}="));
        mark.push(self.surroundings.folder.path());
        for child in with_variable(mark.as_bytes()) {
            let _ = kill(pid(child), Signal::SIGKILL);
        }
    }
}
