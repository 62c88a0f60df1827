//! Runs `labkit` in a temporary home folder.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use labkit_test_host::{find_program, isolated};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::Value;

pub const SAMPLES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/samples");
/// labkit's data folder, in a home folder.
pub const DATA: &str = ".local/share/labkit";

/// A temporary home folder. Dropping it stops the labs that still run.
pub struct Home {
    pub folder: tempfile::TempDir,
}

/// Exit code and output of `labkit`.
#[derive(Debug)]
pub struct CommandOutput {
    pub code: Option<i32>,
    pub out: String,
    pub err: String,
}

impl Home {
    pub fn new() -> Home {
        Home { folder: tempfile::tempdir().expect("a temporary folder") }
    }

    /// Returns a home folder with a copy of a folder of `samples/`. Its `data` is labkit's data folder.
    pub fn with_samples(folder: &str) -> Home {
        let (home, samples) = (Home::new(), format!("{SAMPLES}/{folder}/."));
        assert!(isolated("cp").args(["-R", &samples]).arg(home.path()).status().unwrap().success());
        if home.path().join("data").exists() {
            std::fs::create_dir_all(home.path().join(".local/share")).unwrap();
            std::fs::rename(home.path().join("data"), home.path().join(DATA)).unwrap();
        }
        home
    }

    pub fn path(&self) -> &Path {
        self.folder.path()
    }

    /// Returns a `labkit` command without a terminal.
    pub fn command(&self, words: &[&str]) -> Command {
        let mut command = isolated(env!("CARGO_BIN_EXE_labkit"));
        command.args(words).current_dir(self.path()).env("HOME", self.path()).stdin(Stdio::null());
        command
    }

    pub fn run(&self, words: &[&str]) -> CommandOutput {
        CommandOutput::of(self.command(words).output().expect("labkit starts"))
    }

    /// Runs a command with an environment variable.
    pub fn run_with(&self, name: &str, value: impl AsRef<OsStr>, words: &[&str]) -> CommandOutput {
        CommandOutput::of(self.command(words).env(name, value).output().expect("labkit starts"))
    }

    /// Runs a command in a folder below the home folder.
    pub fn run_in(&self, folder: &str, words: &[&str]) -> CommandOutput {
        let output = self.command(words).current_dir(self.path().join(folder)).output();
        CommandOutput::of(output.expect("labkit starts"))
    }

    /// Runs a command under a limit of `ulimit`, such as `-f 8`.
    pub fn run_limited(&self, limit: &str, words: &str) -> CommandOutput {
        let line = format!(" ulimit {limit}; exec \"$0\" {words}");
        let mut shell = isolated("sh");
        shell.args(["-c", &line, env!("CARGO_BIN_EXE_labkit")]).current_dir(self.path());
        CommandOutput::of(shell.output().expect("sh starts"))
    }

    /// Runs a command with `--json` and parses its output.
    #[track_caller]
    pub fn json(&self, words: &[&str]) -> Value {
        let ran = self.run(&[words, &["--json"]].concat());
        serde_json::from_str(&ran.out).unwrap_or_else(|error| panic!("{error}: {ran:?}"))
    }

    /// Returns the report of a student's submission. It needs no bubblewrap, and has time enough for a debug build.
    #[track_caller]
    pub fn replay(&self, lab: &str, submission: &str, student: &str) -> Value {
        let flags = ["--unsandboxed-programs", "--time-limit", "600"];
        self.json(&[&["run", lab, "--submission", submission, "--student", student], &flags[..]].concat())
    }

    #[track_caller]
    pub fn read(&self, path: &str) -> String {
        std::fs::read_to_string(self.path().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
    }

    pub fn write(&self, path: &str, text: impl AsRef<[u8]>) -> PathBuf {
        let path = self.path().join(path);
        std::fs::create_dir_all(path.parent().expect("a file has a folder")).expect("the folder is made");
        std::fs::write(&path, text).expect("the file is written");
        path
    }

    /// Writes a lab whose start and solution are empty, in a folder of its name. `body` is the end of its lab.yaml.
    pub fn write_lab(&self, name: &str, body: &str) {
        let head = "apiVersion: labkit.dev/v1\n";
        let tasks = body.lines().filter_map(|line| line.strip_prefix("  - id: "));
        let tasks: String = tasks.map(|id| ["\n{{task ", id, "}}\n"].concat()).collect();
        let metadata = format!("kind: Lab\nmetadata: {{name: {name}}}\ntitle: {{en: {name}}}\nminutes: 1\n");
        self.write(&format!("{name}/lab.yaml"), [head, &metadata, body].concat());
        self.write(&format!("{name}/README.md"), format!("# {name}\n{tasks}"));
        for folder in ["start", "solution"] {
            self.write(
                &format!("{name}/{folder}/submission.yaml"),
                format!("{head}kind: Submission\nlab: {name}\n"),
            );
        }
    }

    /// Returns a folder for `PATH` that has only these of the installed programs.
    pub fn path_with_only(&self, programs: &[&str]) -> PathBuf {
        let folder = self.path().join("bin");
        std::fs::create_dir_all(&folder).expect("the folder is made");
        for program in programs {
            let installed = find_program(program).unwrap_or_else(|| panic!("{program} is not installed"));
            std::os::unix::fs::symlink(installed, folder.join(program)).expect("the link is made");
        }
        folder
    }

    /// The folder with the files of running labs.
    pub fn state(&self) -> PathBuf {
        self.path().join(".local/state/labkit")
    }
}

impl Drop for Home {
    fn drop(&mut self) {
        let _ = self.command(&["stop", "--all"]).output();
    }
}

impl CommandOutput {
    pub fn of(output: Output) -> CommandOutput {
        let text = |bytes: Vec<u8>| String::from_utf8(bytes).expect("labkit prints UTF-8");
        CommandOutput { code: output.status.code(), out: text(output.stdout), err: text(output.stderr) }
    }

    #[track_caller]
    pub fn exits_with(self, code: i32) -> CommandOutput {
        assert_eq!(self.code, Some(code), "stdout:\n{}\nstderr:\n{}", self.out, self.err);
        self
    }

    #[track_caller]
    pub fn out_has(self, texts: &[&str]) -> CommandOutput {
        check_contains(&self.out, texts);
        self
    }

    #[track_caller]
    pub fn err_has(self, texts: &[&str]) -> CommandOutput {
        check_contains(&self.err, texts);
        self
    }
}

/// Checks that an output contains each of the texts, even if its lines are wrapped.
#[track_caller]
fn check_contains(output: &str, texts: &[&str]) {
    let joined = output.split_whitespace().collect::<Vec<_>>().join(" ");
    for &text in texts {
        assert!(output.contains(text) || joined.contains(text), "{text:?} is not in:\n{output}");
    }
}

fn pid_of(pid: u64) -> Pid {
    Pid::from_raw(i32::try_from(pid).expect("it is a process id"))
}

pub fn send_signal(pid: impl Into<u64>, signal: Signal) {
    kill(pid_of(pid.into()), signal).expect("the process exists");
}

/// Sends Ctrl-C to a child process, and returns its exit code.
pub fn interrupt(child: &mut Child) -> Option<i32> {
    send_signal(child.id(), Signal::SIGINT);
    child.wait().expect("the process was started").code()
}

/// Whether a process is running. The system reaps a daemon that has ended.
#[cfg(not(target_os = "linux"))]
pub fn is_alive(pid: u64) -> bool {
    kill(pid_of(pid), None).is_ok()
}

/// Whether a process is running.
#[cfg(target_os = "linux")]
pub fn is_alive(pid: u64) -> bool {
    let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
    // The main thread may end before the others.
    if std::fs::read_dir(format!("/proc/{pid}/task")).is_ok_and(|threads| threads.count() > 1) {
        return true;
    }
    // A zombie has ended, and only waits for its parent to read its status.
    !stat.is_empty() && !stat.rsplit(')').next().is_some_and(|rest| rest.trim_start().starts_with('Z'))
}

#[expect(clippy::disallowed_methods, reason = "processes run on the host's clock")]
pub fn now() -> Instant {
    Instant::now()
}

/// Waits for a condition. The timeout is long, because the machine may be busy.
#[track_caller]
pub fn wait_for(what: &str, mut holds: impl FnMut() -> bool) {
    let began = now();
    while !holds() {
        assert!(began.elapsed() < Duration::from_secs(60), "{what}: not within a minute");
        std::thread::sleep(Duration::from_millis(5));
    }
}
