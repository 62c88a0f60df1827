//! Runs a script with one of the two programs, and records its calls of kubectl. `bin/kubectl` reports each call.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use jiff::Timestamp;
use labkit_cluster::client::HttpResponse;
use labkit_sim::duration::parse_duration;
use labkit_sim::{Pace, RecordId, World};
use labkit_test_host::isolated;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, Command};

use super::cluster::SteppedCluster;
use super::{data, requests};

/// The real time between two looks at a running kubectl.
const TICK: Duration = Duration::from_millis(25);
/// The number of consecutive ticks without any activity after which kubectl is considered to wait.
const QUIET_TICKS: u32 = 3;
/// The number of ticks without activity after which kubectl is stopped, because it would wait forever.
const QUIET_TICKS_MAX: u32 = 600;
const WAIT: Duration = Duration::from_secs(60);
const SESSION: Duration = Duration::from_secs(5);

#[derive(Clone, Copy)]
pub struct Side<'a> {
    /// The path of the real kubectl.
    pub installed: &'a Path,
    pub is_real: bool,
    pub minor: u32,
}

/// One call of kubectl.
#[derive(Debug, Default)]
pub struct Call {
    pub arguments: String,
    /// Its prefixes, such as `waiting`.
    modes: String,
    pub stdout: String,
    pub stderr: String,
    pub code: String,
    pub requests: Vec<String>,
    /// The output of other programs until the next call.
    pub afterwards: String,
}

impl Call {
    pub fn has(&self, mode: &str) -> bool {
        self.modes.split(' ').any(|other| other == mode)
    }

    pub fn lines_followed(&self) -> Option<usize> {
        self.modes.split(' ').find_map(|mode| mode.strip_prefix("following=")?.parse().ok())
    }

    /// The minor version of the oldest kubectl that the call is compared with.
    pub fn since(&self) -> u32 {
        self.modes.split(' ').find_map(|mode| mode.strip_prefix("since=")?.parse().ok()).unwrap_or(0)
    }
}

/// A kubectl that has not exited yet.
struct Running {
    call: Call,
    pid: i32,
    files: PathBuf,
    needs_wait: bool,
    traffic: usize,
    /// The ticks without activity: those since the last activity, and all of them.
    quiet: (u32, u32),
}

struct Runner {
    cluster: SteppedCluster,
    folder: PathBuf,
    calls: Vec<Call>,
    /// More than one if an editor calls kubectl.
    running: Vec<Running>,
    /// The last trace records that were searched for requests and for sessions.
    requests_seen: RecordId,
    sessions_seen: RecordId,
}

pub fn run(script: &str, side: Side<'_>, start: Timestamp) -> Vec<Call> {
    let folder = tempfile::tempdir().unwrap();
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().start_paused(true).build().unwrap();
    runtime.block_on(async {
        let world = World::new(Pace::Virtual, 1);
        let work = async {
            let cluster = SteppedCluster::boot(world.clone(), script, start).await;
            let (folder, calls, running) = (folder.path().canonicalize().unwrap(), Vec::new(), Vec::new());
            let seen = world.trace().last_id();
            let runner = Runner { cluster, folder, calls, running, requests_seen: seen, sessions_seen: seen };
            let shell = runner.start_shell(script, side);
            runner.follow(shell).await
        };
        world.component("driver").run(Box::pin(work)).await
    })
}

impl Runner {
    fn start_shell(&self, script: &str, side: Side<'_>) -> Child {
        let path = |name: &str| self.folder.join(name);
        ["calls", "work", "tmp"].iter().for_each(|name| fs::create_dir(path(name)).unwrap());
        fs::write(path("kubeconfig"), &self.cluster.kubeconfig).unwrap();
        fs::write(path("script"), script).unwrap();
        let mut shell = Command::from(isolated("sh"));
        shell.args(["-c", r#"exec 8<&0 9>&1 </dev/null >>"$CALLS/rest" 2>&1; . "$0""#]).arg(path("script"));
        shell.current_dir(path("work")).stdin(Stdio::piped()).stdout(Stdio::piped());
        shell.env("PATH", format!("{}:{}", data("bin").display(), std::env::var("PATH").unwrap()));
        shell.env("HOME", &self.folder).env("KUBECONFIG", path("kubeconfig")).env("TMPDIR", path("tmp"));
        shell.env("CALLS", path("calls")).env("LABKIT", env!("CARGO_BIN_EXE_labkit")).env("TZ", "UTC");
        shell.env("REAL_KUBECTL", if side.is_real { side.installed } else { Path::new("") });
        shell.env("INSTALLED_KUBECTL", side.installed).env("MINOR", side.minor.to_string());
        shell.env("THOROUGH", labkit_test_host::is_thorough().to_string());
        shell.kill_on_drop(true).spawn().unwrap()
    }

    async fn follow(mut self, mut shell: Child) -> Vec<Call> {
        let mut answers = shell.stdin.take().unwrap();
        let mut reports = BufReader::new(shell.stdout.take().unwrap()).lines();
        loop {
            let report = tokio::select! {
                biased;
                report = reports.next_line() => report.unwrap(),
                _ = tokio::task::spawn_blocking(|| std::thread::sleep(TICK)) => {
                    self.observe().await;
                    continue;
                }
            };
            let Some(report) = report else { break };
            match report.split(' ').collect::<Vec<_>>().as_slice() {
                ["start", name, pid] => {
                    self.start(name, pid.parse().unwrap());
                    continue;
                }
                ["end", code] => self.end(code).await,
                ["advance", duration] => self.cluster.advance(duration_of(duration)).await,
                ["fault", verb, target @ ..] => self.cluster.fault(verb, &target.join(" ")).await,
                _ => panic!("unknown report: {report}"),
            }
            answers.write_all(b"\n").await.unwrap();
        }
        self.collect_other_output();
        assert_eq!(self.cluster.world.bugs(), [""; 0]);
        self.calls
    }

    /// Reads a file, and replaces the text that is specific to this run.
    fn read(&self, path: &Path) -> String {
        self.generalize(&String::from_utf8_lossy(&fs::read(path).unwrap_or_default()))
    }

    fn generalize(&self, text: &str) -> String {
        text.replace(self.folder.to_str().unwrap(), "HOME")
            .replace(&format!(":{}", self.cluster.port), ":PORT")
    }

    fn collect_other_output(&mut self) {
        let path = self.folder.join("calls/rest");
        let text = self.read(&path);
        if let Some(last) = self.calls.last_mut() {
            last.afterwards += &text;
            fs::write(path, "").unwrap();
        }
    }

    fn start(&mut self, name: &str, pid: i32) {
        self.collect_other_output();
        let files = self.folder.join("calls").join(name);
        let text = self.read(&files.with_extension("arguments"));
        let (modes, arguments) = text.trim_end().split_once('\n').unwrap_or_default();
        let call = Call { arguments: arguments.to_owned(), modes: modes.to_owned(), ..Call::default() };
        self.running.push(Running {
            needs_wait: call.has("waiting"),
            call,
            pid,
            files,
            traffic: 0,
            quiet: (0, 0),
        });
    }

    async fn end(&mut self, code: &str) {
        let Running { call, files, needs_wait, .. } = self.running.pop().unwrap();
        // The same time passes whether or not the command has waited.
        let sessions = self.new_sessions();
        self.cluster.advance(SESSION * sessions + if needs_wait { WAIT } else { Duration::ZERO }).await;
        let trace = self.cluster.world.trace();
        let requests = requests::as_text(&trace.since(self.requests_seen));
        self.requests_seen = trace.last_id();
        self.calls.push(Call {
            stdout: self.read(&files.with_extension("out")),
            stderr: self.read(&files.with_extension("err")),
            code: code.to_owned(),
            requests: requests.iter().map(|request| self.generalize(request)).collect(),
            ..call
        });
    }

    fn new_sessions(&mut self) -> u32 {
        let trace = self.cluster.world.trace();
        let records = trace.since(std::mem::replace(&mut self.sessions_seen, trace.last_id()));
        let responses = records.iter().filter_map(|record| record.payload_as::<HttpResponse>());
        responses.map(|response| u32::from(response.code == 101 && &*response.user_agent == "kubectl")).sum()
    }

    /// Lets time pass if kubectl waits for it, and stops a kubectl that will not end.
    async fn observe(&mut self) {
        let Some(running) = self.running.last_mut() else { return };
        let traffic = self.cluster.traffic().await;
        let is_quiet =
            std::mem::replace(&mut running.traffic, traffic) == traffic && is_sleeping(running.pid);
        running.quiet =
            if is_quiet { (running.quiet.0 + 1, running.quiet.1 + 1) } else { (0, running.quiet.1) };
        if running.quiet.0 < QUIET_TICKS {
            return;
        }
        running.quiet.0 = 0;
        let sessions = self.new_sessions();
        let running = self.running.last_mut().unwrap();
        let printed = || {
            fs::read(running.files.with_extension("out"))
                .unwrap()
                .iter()
                .filter(|byte| **byte == b'\n')
                .count()
        };
        if sessions > 0 {
            self.cluster.advance(SESSION * sessions).await;
        } else if running.quiet.1 > QUIET_TICKS_MAX
            || running.call.lines_followed().is_some_and(|lines| printed() >= lines)
        {
            // The process may have exited just now.
            let _ = kill(Pid::from_raw(running.pid), Signal::SIGKILL);
        } else if running.needs_wait && self.has_requests() {
            self.running.last_mut().unwrap().needs_wait = false;
            self.cluster.advance(WAIT).await;
        }
    }

    fn has_requests(&self) -> bool {
        !requests::as_text(&self.cluster.world.trace().since(self.requests_seen)).is_empty()
    }
}

/// Parses a duration in Go's format, or a number of days.
fn duration_of(text: &str) -> Duration {
    match text.strip_suffix('d') {
        Some(days) => Duration::from_secs(days.parse::<u64>().unwrap() * 24 * 3600),
        None => parse_duration(text).unwrap(),
    }
}

/// Whether all threads of a process are blocked. A thread that only waits for a processor is not.
fn is_sleeping(pid: i32) -> bool {
    let is_blocked = |stat: String| stat.rsplit_once(") ").is_some_and(|(_, state)| state.starts_with('S'));
    fs::read_dir(format!("/proc/{pid}/task")).is_ok_and(|threads| {
        threads.flatten().all(|thread| fs::read_to_string(thread.path().join("stat")).is_ok_and(is_blocked))
    })
}
