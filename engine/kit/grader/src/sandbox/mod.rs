//! Runs the scripts of submissions with bubblewrap. The lab runs inside the sandbox, together with the script and the
//! real clients. The sandbox has no network except its own loopback, so that a script cannot reach this machine. The
//! result is a submission as `labkit submit` writes it, which is then graded like any other. A script that manipulates
//! the result gains nothing: it could have submitted the same file.
//!
//! A script's output reaches the student's report. So the sandbox has only a copy of the files that the student has
//! anyway, and none of the instructor's folders.
//!
//! A submission with a program is replayed by a worker in the same kind of sandbox, because the JavaScript engine is
//! written in C. That worker has a copy of the lab without the solutions.
//!
//! - [`error`]: explains why a sandbox cannot be created.
//! - [`command`]: runs a controller in another language, which reaches only its cluster.

pub mod command;
mod error;

use std::ffi::OsString;
use std::io::{self, Read, Write};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use std::{fs, thread};

use labkit_course::MemoryFiles;
use labkit_operator_trials::process_tree::Usage;
use labkit_reports::report::Outcome;
use labkit_text::{Text, text};
use tempfile::{NamedTempFile, TempDir};

use crate::limits::Limits;

pub use error::SandboxError;

/// How often to check the limits, and for an interruption.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Maximum size of the submission that a script produces, in bytes.
const SUBMISSION_BYTES_MAX: u64 = labkit_notation::FILE_BYTES_MAX as u64;

/// Maximum size of the sandbox's error output that is read, in bytes.
const STDERR_BYTES_MAX: u64 = 4096;

/// A script may take this many times its limit of CPU time in real time.
const REAL_TIME_FACTOR: u64 = 4;

/// Maximum number of processes in a sandbox. A script and its lab normally need about ten.
const PROCESSES_MAX: usize = 256;

/// The processes in the sandbox of a worker: two of bubblewrap, and the worker.
const WORKER_PROCESSES_MAX: usize = 3;

/// Memory for the lab and the clients, in MiB, in addition to the script's limit.
const LAB_MEMORY_MIB: u64 = 256;

/// Size of /dev/shm, in bytes. It is kept in memory.
const SHM_SIZE: &str = "67108864";

/// System folders that a shell and its programs need. They are mounted read-only; missing ones are skipped.
const SYSTEM_FOLDERS: [&str; 6] = ["/usr", "/bin", "/sbin", "/lib", "/lib64", "/etc/alternatives"];

/// Path of this program in the sandbox.
const LABKIT: &str = "/opt/labkit/labkit";

/// Exit codes of [`RUN_SCRIPT`] if the script could not be started.
const NO_FOLDER: i32 = 90;
const NO_LAB: i32 = 91;
/// Exit code of [`RUN_SCRIPT`] if the script has received SIGXCPU.
const NO_CPU_TIME: i32 = 93;
/// Exit code of bubblewrap if it cannot set up the sandbox.
const NO_SANDBOX: i32 = 1;

/// The shell script that runs in the sandbox. It starts the lab, runs the submission's script, and prints the resulting
/// submission on stdout. If the script fails, its steps until then still count, and its exit code and last output go to
/// stderr. Only the script has a CPU limit, because a lab that a limit has killed looks like one that the script has stopped.
const RUN_SCRIPT: &str = r#"
mkdir -p /tmp/home && cd /tmp/work || exit 90
labkit start "$LAB" --student "$STUDENT" >/tmp/start.log 2>&1 || { tail -n 3 /tmp/start.log >&2; exit 91; }
. /tmp/home/.local/state/labkit/*/env
(ulimit -t $((CPU_SECONDS + 1)); ulimit -S -t "$CPU_SECONDS"; exec sh /opt/labkit/script) </dev/null >/tmp/script.log 2>&1
code=$?
[ "$code" -ne 152 ] || exit 93
last=$(tail -c 2000 /tmp/script.log | tail -n 3)
: >/tmp/script.log
labkit submit --out /tmp/out >/tmp/submit.log 2>&1 || { tail -n 3 /tmp/submit.log >&2; exit 92; }
[ "$code" -eq 0 ] || printf '%s\n%s\n' "$code" "$last" >&2
cat /tmp/out/submission.yaml
"#;

/// The result of a script.
#[derive(Debug)]
pub struct ScriptResult {
    /// The content of a submission.yaml.
    pub submission: String,
    /// The error, if the script failed.
    pub problem: Option<Text>,
}

enum SandboxExit {
    Exited(ExitStatus),
    Interrupted,
    /// The script exceeded a limit, with the message.
    LimitExceeded(Text),
}

/// The options for running scripts or programs.
#[derive(Debug)]
pub struct Sandbox {
    /// The labkit executable.
    program: PathBuf,
    /// The path of the lab in the sandbox.
    lab: String,
    /// The files and folders of the script's working directory.
    handout: TempDir,
    /// The instructor's files and folders. They may lie in one of the [`SYSTEM_FOLDERS`], as in `/usr/src/app`.
    pub(crate) private: Vec<PathBuf>,
    limits: Limits,
}

/// Isolates the sandbox: no network, no view of other processes or users, and no nested user namespaces.
const ISOLATION: [&str; 15] = [
    "--unshare-user",
    "--disable-userns",
    "--unshare-ipc",
    "--unshare-pid",
    "--unshare-net",
    "--unshare-uts",
    "--unshare-cgroup-try",
    "--uid",
    "1000",
    "--gid",
    "1000",
    "--cap-drop",
    "ALL",
    "--die-with-parent",
    "--new-session",
];

/// Returns the command for an isolated sandbox that has only the system's folders.
fn bubblewrap() -> Command {
    let mut command = Command::new("bwrap");
    // The sandbox can read the environment of bubblewrap itself in /proc.
    command.env_clear().envs(std::env::var_os("PATH").map(|path| ("PATH", path)));
    command.args(ISOLATION).args(SYSTEM_FOLDERS.iter().flat_map(|folder| ["--ro-bind-try", folder, folder]));
    command.args(["--clearenv", "--proc", "/proc"]);
    command.args(["--dev", "/dev", "--size", SHM_SIZE, "--tmpfs", "/dev/shm", "--remount-ro", "/dev"]);
    command
}

/// Covers each path with an empty folder or file.
fn hide(command: &mut Command, paths: &[PathBuf]) {
    for path in paths {
        if path.is_dir() {
            command.arg("--tmpfs").arg(path).arg("--remount-ro").arg(path);
        } else {
            command.args(["--ro-bind", "/dev/null"]).arg(path);
        }
    }
}

/// Whether the sandbox of a worker has more processes than the worker and bubblewrap need.
pub(crate) fn has_extra_processes(sandbox: &Child) -> bool {
    Usage::of_tree(sandbox.id(), WORKER_PROCESSES_MAX).processes > WORKER_PROCESSES_MAX
}

/// Writes files into a new temporary folder.
pub(crate) fn write_copy(files: &MemoryFiles) -> io::Result<TempDir> {
    let folder = TempDir::new()?;
    for (path, bytes) in &files.0 {
        let path = folder.path().join(path);
        fs::create_dir_all(path.parent().unwrap_or(folder.path()))?;
        fs::write(path, bytes)?;
    }
    Ok(folder)
}

/// Returns the outermost of the paths that a sandbox with the system's folders and with `tools` would show.
fn shown(paths: &[PathBuf], tools: &[PathBuf]) -> Vec<PathBuf> {
    let folders = || SYSTEM_FOLDERS.iter().map(Path::new).chain(tools.iter().map(PathBuf::as_path));
    let mut paths = paths.to_vec();
    paths.retain(|path| folders().any(|folder| path.starts_with(folder)));
    paths.sort();
    paths.dedup_by(|inner, outer| inner.starts_with(outer));
    paths
}

impl Sandbox {
    /// Creates a sandbox in which `program` starts `lab` from the files of `handout`. Scripts cannot read the `private`
    /// paths. Fails with the reason if bubblewrap does not work on this machine.
    pub fn new(
        program: &Path,
        lab: &str,
        handout: &MemoryFiles,
        private: &[&Path],
        limits: Limits,
    ) -> Result<Sandbox, SandboxError> {
        let probe = bubblewrap().args(["--", "true"]).output();
        let probe = probe.map_err(|error| SandboxError::not_started(&error))?;
        if !probe.status.success() {
            return Err(SandboxError::failed(&probe));
        }
        let handout = write_copy(handout).map_err(|error| SandboxError::not_copied(&error))?;
        // A path that does not exist needs no hiding.
        let private = private.iter().filter_map(|path| path.canonicalize().ok()).collect();
        Ok(Sandbox { program: program.to_owned(), lab: lab.to_owned(), handout, private, limits })
    }

    /// Runs a script and returns the resulting submission, or the reason if there is none. Returns `None` when
    /// interrupted.
    pub(crate) fn run(
        &self,
        script: &str,
        student: &str,
        interrupted: &AtomicBool,
    ) -> Option<Result<ScriptResult, (Outcome, Text)>> {
        // The script's file is mounted, so it must exist until the sandbox ends.
        let (mut child, _script) = match self.start(script, student) {
            Ok(started) => started,
            Err(error) => {
                return Some(Err((Outcome::NoSandbox, text!("the sandbox did not start: {error}"))));
            }
        };
        let stdout = child.stdout.take().expect("it is piped").take(SUBMISSION_BYTES_MAX + 1);
        let stderr = child.stderr.take().expect("it is piped").take(STDERR_BYTES_MAX);
        let (ended, out, err) = thread::scope(|scope| {
            let out = scope.spawn(|| read_pipe(stdout));
            let err = scope.spawn(|| read_pipe(stderr));
            let ended = self.wait(&mut child, interrupted);
            (ended, out.join().unwrap_or_default(), err.join().unwrap_or_default())
        });
        let status = match ended {
            SandboxExit::Exited(status) => status,
            SandboxExit::Interrupted => return None,
            SandboxExit::LimitExceeded(message) => return Some(Err((Outcome::OverLimit, message))),
        };
        Some(self.interpret_exit(status, out, String::from_utf8_lossy(&err).trim().to_owned()))
    }

    /// Turns the exit status and the output of [`RUN_SCRIPT`] into the result of the script.
    fn interpret_exit(
        &self,
        status: ExitStatus,
        out: Vec<u8>,
        err: String,
    ) -> Result<ScriptResult, (Outcome, Text)> {
        match (status.code(), String::from_utf8(out)) {
            (Some(0), Ok(submission)) if submission.len() as u64 <= SUBMISSION_BYTES_MAX => {
                Ok(ScriptResult { submission, problem: script_error(&err) })
            }
            (Some(0), _) => {
                Err((Outcome::Refused, text!("the script produced a submission larger than 8 MiB")))
            }
            (Some(NO_FOLDER | NO_LAB), _) => {
                Err((Outcome::EngineBug, text!("the lab did not start in the sandbox: {err}")))
            }
            (Some(NO_SANDBOX), _) => {
                Err((Outcome::NoSandbox, text!("the sandbox did not start: {error}", error = err)))
            }
            (Some(NO_CPU_TIME), _) => {
                let seconds = self.limits.cpu_seconds;
                Err((Outcome::OverLimit, text!("the submission used more than {seconds} s of CPU time")))
            }
            // A script cannot send a signal to bubblewrap.
            (None, _) => Err((
                Outcome::OverLimit,
                text!("the system killed the grading process; the machine may be out of memory"),
            )),
            _ => Err((
                Outcome::Refused,
                text!("the script stopped the lab or damaged its files ({status}): {err}"),
            )),
        }
    }

    /// Waits until the sandbox ends. Kills it if it exceeds a limit or grading is interrupted.
    fn wait(&self, child: &mut Child, interrupted: &AtomicBool) -> SandboxExit {
        let mut waited = Duration::ZERO;
        let ended = loop {
            match child.try_wait() {
                Ok(Some(status)) => return SandboxExit::Exited(status),
                Ok(None) if interrupted.load(Ordering::Relaxed) => break SandboxExit::Interrupted,
                Ok(None) => {}
                Err(error) => break SandboxExit::LimitExceeded(error.to_string().into()),
            }
            if let Some(message) = self.limit_exceeded(waited, Usage::of_tree(child.id(), PROCESSES_MAX)) {
                break SandboxExit::LimitExceeded(message);
            }
            thread::sleep(POLL_INTERVAL);
            waited += POLL_INTERVAL;
        };
        // Killing the first process ends the whole PID namespace. It fails only if that has ended already.
        let _ = child.kill();
        let _ = child.wait();
        ended
    }

    /// Returns a message if the script exceeds a limit.
    fn limit_exceeded(&self, waited: Duration, used: Usage) -> Option<Text> {
        let seconds = self.time_limit().as_secs();
        let mib = self.limits.memory_mib + LAB_MEMORY_MIB;
        if waited >= self.time_limit() {
            return Some(text!("the script did not finish within {seconds} s"));
        }
        if used.processes > PROCESSES_MAX {
            return Some(text!("the script ran more than {PROCESSES_MAX} processes at the same time"));
        }
        (used.kib > mib << 10)
            .then(|| text!("the script and the lab used more than {mib} MiB of memory in total"))
    }

    /// Returns the limit of real time.
    fn time_limit(&self) -> Duration {
        Duration::from_secs(self.limits.cpu_seconds.saturating_mul(REAL_TIME_FACTOR))
    }

    /// Returns the command for a sandbox with labkit and the lab.
    fn command(&self) -> io::Result<Command> {
        let mut command = bubblewrap();
        // /tmp is kept in memory, so it may use at most half of the limit.
        let tmp_bytes = (self.limits.memory_mib << 20) / 2;
        command.args(["--size", &tmp_bytes.to_string(), "--tmpfs", "/tmp"]);
        command.arg("--ro-bind").arg(&self.program).arg(LABKIT);
        command.args(["--dir", "/tmp/work"]);
        for entry in fs::read_dir(&self.handout)? {
            let entry = entry?;
            command.arg("--ro-bind").arg(entry.path()).arg(Path::new("/tmp/work").join(entry.file_name()));
        }
        hide(&mut command, &shown(&self.private, &[]));
        Ok(command)
    }

    /// Returns the command that runs labkit with these arguments, followed by the lab.
    pub(crate) fn worker(&self, arguments: &[OsString], variables: &[(&str, &str)]) -> io::Result<Command> {
        let mut command = self.command()?;
        command.args(["--remount-ro", "/", "--remount-ro", "/tmp", "--chdir", "/tmp/work"]);
        for &(name, value) in variables {
            command.args(["--setenv", name, value]);
        }
        command.args(["--", LABKIT]).args(arguments).arg(&self.lab);
        Ok(command)
    }

    fn start(&self, script: &str, student: &str) -> io::Result<(Child, NamedTempFile)> {
        let mut file = NamedTempFile::new()?;
        file.write_all(script.as_bytes())?;
        let mut command = self.command()?;
        command.arg("--ro-bind").arg(file.path()).arg("/opt/labkit/script");
        command.args(["--remount-ro", "/"]);
        for (name, value) in [
            ("HOME", "/tmp/home"),
            ("PATH", "/opt/labkit:/usr/local/bin:/usr/bin:/bin"),
            ("LANG", "C.UTF-8"),
            ("LAB", &self.lab),
            ("STUDENT", student),
        ] {
            command.args(["--setenv", name, value]);
        }
        let seconds = self.limits.cpu_seconds;
        let kib = self.limits.memory_mib << 10;
        let limits = format!("ulimit -c 0; ulimit -d {kib}; CPU_SECONDS={seconds}; {RUN_SCRIPT}");
        command.args(["--", "sh", "-c", &limits]);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).process_group(0);
        Ok((command.spawn()?, file))
    }
}

/// Reads a pipe until it is closed or fails.
fn read_pipe(mut pipe: impl Read) -> Vec<u8> {
    let mut bytes = Vec::new();
    // The exit status tells what went wrong, and the output so far may explain it.
    let _ = pipe.read_to_end(&mut bytes);
    bytes
}

/// Parses the script's stderr. Its first line is the exit code, and the rest is the last output.
fn script_error(stderr: &str) -> Option<Text> {
    let (code, last) = stderr.split_once('\n').unwrap_or((stderr, ""));
    let code: u8 = code.parse().ok()?;
    let last: String =
        last.chars().map(|c| if c.is_control() && c != '\n' { '\u{fffd}' } else { c }).collect();
    Some(text!("the script failed with exit code {code}: {last}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_course_in_a_system_folder_is_hidden() {
        let paths = ["/usr/src/app/labs/class", "/home/me/class", "/usr/src/roster.csv", "/usr/src/app/labs"];
        let hidden = shown(&paths.map(PathBuf::from), &[]);
        assert_eq!(hidden, ["/usr/src/app/labs", "/usr/src/roster.csv"].map(PathBuf::from));
        let solutions = [PathBuf::from("/srv/tools/solutions")];
        assert_eq!(shown(&solutions, &["/srv/tools".into()]), solutions);
    }
}
