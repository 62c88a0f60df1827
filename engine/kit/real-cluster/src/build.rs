//! Runs the instructor's command that builds a submission's image and makes it available to a cluster.
//!
//! Invariants: the command gets its inputs in variables, so nothing that a student has named is part of a command line. It
//! gets only the listed variables of the instructor, because a student's build can read them and print them into the report.

use std::env;
use std::io::{self, Read};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread;
use std::time::Duration;

use labkit_text::{Text, text};
use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use parking_lot::Mutex;

use crate::guard::BuiltImage;

/// The default time limit of one build.
pub const BUILD_SECONDS: u64 = 600;

/// The variables that every build gets. They say where programs, their settings and the container engine are.
const INHERITED: [&str; 12] = [
    "PATH",
    "HOME",
    "USER",
    "LANG",
    "TMPDIR",
    "XDG_RUNTIME_DIR",
    "KUBECONFIG",
    "DOCKER_HOST",
    "DOCKER_CONTEXT",
    "DOCKER_CONFIG",
    "DOCKER_CERT_PATH",
    "DOCKER_TLS_VERIFY",
];

const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The time between SIGTERM and SIGKILL.
const GRACE_PERIOD: Duration = Duration::from_secs(3);
/// The longest wait for the end of the output, which a process in the background can keep open.
const OUTPUT_WAIT_MAX: Duration = Duration::from_secs(1);
/// How much of the end of the output a report quotes.
const OUTPUT_BYTES_MAX: usize = 4096;
const OUTPUT_LINES_MAX: usize = 15;

#[derive(Debug, Clone)]
pub struct BuildCommand {
    /// A command line for `sh -c`.
    pub line: String,
    pub time_max: Duration,
    /// The names of further variables that the instructor passes on.
    pub variables: Vec<String>,
}

#[derive(Debug, Clone)]
pub enum BuildError {
    NotStarted(Text),
    Failed { status: ExitStatus, output: String },
    TimedOut { seconds: u64, output: String },
    Interrupted,
}

impl BuildError {
    /// One line, followed by the last lines of the output.
    pub(crate) fn message(&self) -> Text {
        let (summary, output) = match self {
            BuildError::NotStarted(why) => (text!("the build did not start: {why}"), ""),
            BuildError::Failed { status, output } => {
                (text!("the build has failed ({status})", status = status.to_string()), output.as_str())
            }
            BuildError::TimedOut { seconds, output } => {
                (text!("the build took more than {seconds} s", seconds = *seconds), output.as_str())
            }
            BuildError::Interrupted => (text!("the build was interrupted"), ""),
        };
        summary.map(|summary| format!("{summary}\n{output}").trim_end().to_owned())
    }
}

impl BuildCommand {
    /// Builds the files in `program` as the image `name`, with a new tag, for the cluster of a context.
    pub(crate) fn run(
        &self,
        name: &str,
        program: &Path,
        context: &str,
        interrupted: &AtomicBool,
    ) -> Result<BuiltImage, BuildError> {
        let not_started = |error: io::Error| BuildError::NotStarted(Text::of_io_error(&error));
        let built = format!("{name}:{}", unique_tag());
        let (reader, writer) = io::pipe().map_err(not_started)?;
        let names = INHERITED.into_iter().chain(self.variables.iter().map(String::as_str));
        let variables = names.filter_map(|name| Some((name, env::var_os(name)?)));
        let mut child = Command::new("sh")
            .args(["-c", &self.line])
            .env_clear()
            .envs(variables)
            .env("LABKIT_SUBMISSION", program)
            .env("LABKIT_IMAGE", &built)
            .env("LABKIT_CLUSTER", context)
            .stdin(Stdio::null())
            .stdout(writer.try_clone().map_err(not_started)?)
            .stderr(writer)
            .process_group(0)
            .spawn()
            .map_err(not_started)?;
        let output = Output::read(reader);
        wait_until(self.time_max, || has_ended(&mut child) || interrupted.load(Ordering::Relaxed));
        // If the status cannot be read, the command is stopped like one that is still running.
        let status = child.try_wait().ok().flatten();
        if status.is_none() {
            stop(&mut child);
        }
        if interrupted.load(Ordering::Relaxed) {
            return Err(BuildError::Interrupted);
        }
        match status {
            Some(status) if status.success() => Ok(BuiltImage { name: name.to_owned(), built: Some(built) }),
            Some(status) => Err(BuildError::Failed { status, output: output.last_lines() }),
            None => {
                Err(BuildError::TimedOut { seconds: self.time_max.as_secs(), output: output.last_lines() })
            }
        }
    }
}

#[expect(clippy::disallowed_methods, reason = "a tag must differ from those of all earlier runs")]
fn unique_tag() -> String {
    static COUNT: AtomicU64 = AtomicU64::new(0);
    let count = COUNT.fetch_add(1, Ordering::Relaxed);
    let moment = format!("{} {} {count}", jiff::Timestamp::now(), std::process::id());
    format!("labkit-{:016x}", labkit_sim::seed::fnv1a(moment.as_bytes()))
}

/// Blocks the thread until a condition holds, or until the time is over.
pub(crate) fn wait_until(time_max: Duration, mut holds: impl FnMut() -> bool) {
    let mut waited = Duration::ZERO;
    while waited < time_max && !holds() {
        thread::sleep(POLL_INTERVAL);
        waited += POLL_INTERVAL;
    }
}

fn has_ended(child: &mut Child) -> bool {
    !matches!(child.try_wait(), Ok(None))
}

/// Ends the command and the processes that it has started.
fn stop(child: &mut Child) {
    let group = Pid::from_raw(child.id().cast_signed());
    // An error means that the processes have ended.
    let _ = killpg(group, Signal::SIGTERM);
    wait_until(GRACE_PERIOD, || has_ended(child));
    let _ = killpg(group, Signal::SIGKILL);
    let _ = child.wait();
}

/// The end of what a command prints.
struct Output {
    tail: Arc<Mutex<Vec<u8>>>,
    reader: thread::JoinHandle<()>,
}

impl Output {
    #[expect(clippy::disallowed_methods, reason = "a build runs outside any world")]
    fn read(mut pipe: io::PipeReader) -> Output {
        let tail = Arc::new(Mutex::new(Vec::new()));
        let shared = Arc::clone(&tail);
        let reader = thread::spawn(move || {
            let mut buffer = [0; OUTPUT_BYTES_MAX];
            while let Ok(count @ 1..) = pipe.read(&mut buffer) {
                let mut tail = shared.lock();
                tail.extend_from_slice(&buffer[..count]);
                let excess = tail.len().saturating_sub(OUTPUT_BYTES_MAX);
                tail.drain(..excess);
            }
        });
        Output { tail, reader }
    }

    fn last_lines(&self) -> String {
        wait_until(OUTPUT_WAIT_MAX, || self.reader.is_finished());
        let text = String::from_utf8_lossy(&self.tail.lock()).replace('\t', "    ");
        let lines = text.split(['\n', '\r']).filter(|line| !line.trim().is_empty());
        let lines: Vec<String> = lines.map(|line| line.replace(char::is_control, "\u{fffd}")).collect();
        lines[lines.len().saturating_sub(OUTPUT_LINES_MAX)..].join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn build(line: &str, time_max: Duration) -> Result<BuiltImage, BuildError> {
        let command = BuildCommand { line: line.to_owned(), time_max, variables: Vec::new() };
        command.run("counter", Path::new("/kim; exit 0"), "kind-a", &AtomicBool::new(false))
    }

    #[test]
    fn each_build_has_its_own_tag() {
        let [first, second] =
            [(); 2].map(|()| build("true", Duration::from_secs(60)).unwrap().built.unwrap());
        assert!(first.starts_with("counter:") && first != second, "{first} {second}");
    }

    #[test]
    fn a_failure_quotes_the_end_of_the_output() {
        let line = r#"seq 10000; echo "$LABKIT_SUBMISSION $LABKIT_CLUSTER" >&2; exit 3"#;
        let message = build(line, Duration::from_secs(60)).unwrap_err().message().en;
        assert!(message.ends_with("\n10000\n/kim; exit 0 kind-a"), "{message}");
        assert_eq!(message.lines().count(), 1 + OUTPUT_LINES_MAX);
    }

    #[test]
    fn a_build_ends_at_its_time_limit() {
        assert!(matches!(build("sleep 1000", POLL_INTERVAL), Err(BuildError::TimedOut { .. })));
    }
}
