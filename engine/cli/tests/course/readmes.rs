//! Runs the commands in the README of each lab: in a shell with the real clients, in `labkit shell` on a computer without
//! them, and on the workstation. A student who follows the page and answers correctly must get full marks, in the running
//! lab and in grading. The student with the built-in clients works in Korean.

use std::fs::File;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use labkit_course::page::{Directive, Page, answer_command, by_task};
use labkit_test_host::{has, isolated, reserve_port};
use serde_json::Value;

use crate::cases::{Cases, Kind};
use crate::files::{course_folder, in_repository, lab_folders, lab_name};
use crate::home::{CommandOutput, Home, wait_for};

/// Commands that do not end by themselves, and therefore run in the background.
const LONG_RUNNING: [&str; 3] = ["--watch", "etcdctl watch", "sh controller.sh"];
/// The student who has the real clients. The one with the built-in clients gets other variants.
const STUDENT: &str = "kim";
/// File with the output of the last such command.
const OUTPUT_FILE: &str = "shown";

/// The programs that a page may use besides labkit: a shell, standard tools, and curl and openssl, which two labs teach.
const TOOLS: [&str; 18] = [
    "bash", "sh", "awk", "base64", "cat", "curl", "cut", "date", "diff", "env", "grep", "head", "openssl",
    "sed", "seq", "sleep", "tail", "tr",
];

/// The kubectl and etcdctl that the student uses.
#[derive(Clone, Copy, PartialEq)]
pub enum Clients {
    Real,
    BuiltIn,
    Workstation,
}

/// Each kind of clients, with the name of its tests.
pub const CLIENTS: [(&str, Clients); 3] = [
    ("real_clients", Clients::Real),
    ("built_in_clients", Clients::BuiltIn),
    ("workstation", Clients::Workstation),
];

impl Clients {
    /// The programs that must be installed.
    fn programs(self) -> &'static [&'static str] {
        match self {
            Clients::Real => &["kubectl", "etcdctl"],
            Clients::BuiltIn => &TOOLS,
            Clients::Workstation => &[],
        }
    }
}

struct Walkthrough {
    home: Home,
    clients: Clients,
    /// The English page, on one line.
    prose: String,
    /// The variables of the student's terminal.
    env: Vec<(String, String)>,
    /// The folder of the reference solution.
    solution: PathBuf,
    /// Its answers. They are used for questions whose answer is constant.
    answers: Value,
    /// The address for `labkit etcd`. An etcd on this computer may have taken the default one, which the page names.
    etcd_url: String,
    watching: Vec<Child>,
    /// Whether a command of the page has ended with `&`.
    has_job: bool,
}

impl Walkthrough {
    fn shell(&self, script: &str) -> Command {
        if self.clients == Clients::Workstation {
            return self.home.command(&["node", "workstation", "--", script]);
        }
        let script = script.replace("http://127.0.0.1:2379", &self.etcd_url);
        let mut shell = isolated("bash");
        shell.args(["-c", &script]).current_dir(self.home.path()).stdin(Stdio::null());
        shell.envs(
            ["ETCD_LISTEN_CLIENT_URLS", "ETCD_ADVERTISE_CLIENT_URLS"].map(|name| (name, &self.etcd_url)),
        );
        shell.env("ETCD_LISTEN_PEER_URLS", "http://127.0.0.1:0");
        // The student is behind a proxy that never answers.
        shell.envs(["http_proxy", "HTTPS_PROXY", "ALL_PROXY"].map(|name| (name, "http://127.0.0.1:0")));
        shell.env("HOME", self.home.path()).envs(self.env.iter().cloned());
        shell
    }

    fn run_block(&mut self, block: &str) {
        let lines = block.replace("|\n", "| ").replace("\\\n", " ");
        if LONG_RUNNING.iter().any(|watch| block.contains(watch)) {
            for line in lines.lines() {
                let shown = File::create(self.home.path().join(OUTPUT_FILE)).unwrap();
                let mut shell = self.shell(&format!("exec 2>/dev/null; {line}"));
                self.watching.push(shell.stdout(shown).process_group(0).spawn().unwrap());
            }
            return;
        }
        let lines: Vec<String> = commands(&lines).iter().map(|line| self.with_answer(line)).collect();
        for line in lines {
            // These commands may fail, because the labs stop components on purpose. `labkit check` fails until the lab
            // is complete.
            let may_fail = ["kubectl create deployment without-", "etcdctl endpoint status", "labkit check"];
            if may_fail.iter().any(|known| line.starts_with(known)) {
                self.shell(&line).output().unwrap();
            } else {
                self.run(&line, || self.shell(&line));
            }
            if line.ends_with('&') {
                self.has_job = true;
                self.wait_for_held_request();
            }
        }
    }

    /// While Raft messages are held, a student sees those of a request appear before delivering them.
    fn wait_for_held_request(&self) {
        if self.home.json(&["clock"])["paused"] == true {
            wait_for("a Raft message", || self.home.json(&["raft"])["waiting"] != serde_json::json!([]));
        }
    }

    /// Runs a command that must succeed, and returns its output. If it may depend on a command in the background, which
    /// runs in real time, it is repeated until it succeeds.
    fn run(&self, what: &str, command: impl Fn() -> Command) -> String {
        let mut out = String::new();
        wait_for(what, || {
            let ran = CommandOutput::of(command().output().unwrap());
            let has_succeeded = ran.code == Some(0);
            if !has_succeeded {
                eprintln!("{what}\n{ran:?}");
                assert!(self.has_job || !self.watching.is_empty(), "{what} has failed");
            }
            for gap in ran.err.lines().filter_map(|line| line.strip_prefix("labkit: ")) {
                let is_explained = self.clients == Clients::BuiltIn || self.prose.contains(gap);
                assert!(is_explained, "{what} prints a gap that the page does not quote: {gap}");
            }
            out = ran.out;
            has_succeeded
        });
        out
    }

    /// Advances the lab's clock by the time that a student needs to read a paragraph.
    fn read_on(&self) {
        if self.home.json(&["clock"])["paused"] == false {
            self.home.run(&["clock", "+3s"]).exits_with(0);
        }
    }

    /// Inserts the right answer into a command of the page.
    fn with_answer(&self, line: &str) -> String {
        let Some(id) = line.strip_prefix("labkit answer ").and_then(|rest| rest.split(' ').next()) else {
            return line.to_owned();
        };
        let answer = match &self.answers[id] {
            Value::String(text) if !text.contains("${") => text.clone(),
            Value::Number(number) => number.to_string(),
            Value::Array(items) => {
                let text = |item: &Value| item.as_str().map_or_else(|| item.to_string(), str::to_owned);
                items.iter().map(text).collect::<Vec<_>>().join(",")
            }
            _ => self.find_answer(id),
        };
        format!("labkit answer {id} {answer}")
    }

    /// Finds an answer as a student would, with the clients: runs the lab's script `solution/find/ID.sh`.
    fn find_answer(&self, id: &str) -> String {
        let script = self.solution.join(format!("find/{id}.sh"));
        let find = || {
            if self.clients != Clients::Workstation {
                return self.shell(&format!("sh {}", script.display()));
            }
            let text = std::fs::read_to_string(&script).unwrap();
            let mut shell = self.shell(&format!("cat > {OUTPUT_FILE}\n{text}"));
            shell.stdin(File::open(self.home.path().join(OUTPUT_FILE)).map_or(Stdio::null(), Stdio::from));
            shell
        };
        let answer = self.run(&script.display().to_string(), find).trim().to_owned();
        assert!(!answer.is_empty(), "{} has found nothing", script.display());
        answer
    }

    /// Solves the tasks for which the page has no commands.
    fn take_turn(&self) {
        let files = std::fs::read_dir(&self.solution).unwrap().map(|entry| entry.unwrap().path());
        if let Some(program) = files.into_iter().find(|file| file.extension().is_some_and(|it| it == "js")) {
            let source = std::fs::read_to_string(program).unwrap();
            let script = format!("cat > mine.js <<'END'\n{source}END\nlabkit load mine.js");
            CommandOutput::of(self.shell(&script).output().unwrap()).exits_with(0);
            return;
        }
        self.wait_until(|live| {
            live["tasks"]
                .as_array()
                .unwrap()
                .iter()
                .all(|task| task["id"] != "your-turn" || task["begun"] == true)
        });
        let script = std::fs::read_to_string(self.solution.join("your-turn.sh")).unwrap();
        CommandOutput::of(self.shell(&script).output().unwrap()).exits_with(0);
    }

    /// Waits for the checks that become true some time after the last command.
    #[track_caller]
    fn wait_until(&self, is_reached: fn(&Value) -> bool) -> Value {
        let mut live = Value::Null;
        for _ in 0..60 {
            live = self.home.json(&["check"]);
            if is_reached(&live) {
                return live;
            }
            std::thread::sleep(Duration::from_millis(500));
        }
        panic!("not solved: {:#}", live["tasks"]);
    }

    /// Creates the submission, which grades it. Each check must have the same result as in the running lab.
    #[track_caller]
    fn submit_and_compare(&self, lab: &str, clients: Clients) {
        let live = self.wait_until(|live| live["points"] == live["pointsMax"]);
        let submitted = self.home.json(&["submit", "--out", "handin"]);
        assert_eq!(submitted["points"], live["pointsMax"], "{submitted:#}");
        self.home.run(&["stop"]).exits_with(0);
        if clients != Clients::Real {
            return;
        }
        let graded = self.home.replay(lab, "handin", STUDENT);
        let file = || self.home.read("handin/submission.yaml");
        assert_eq!(marks(&graded), marks(&live), "{}\n{}", graded["tasks"], file());
    }
}

impl Drop for Walkthrough {
    fn drop(&mut self) {
        for watch in &mut self.watching {
            let group = nix::unistd::Pid::from_raw(i32::try_from(watch.id()).unwrap());
            let _ = nix::sys::signal::killpg(group, nix::sys::signal::Signal::SIGKILL);
            let _ = watch.wait();
        }
    }
}

fn marks(report: &Value) -> Vec<(String, Value)> {
    let tasks = report["tasks"].as_array().unwrap().iter();
    let checks = tasks.flat_map(|task| task["checks"].as_array().unwrap());
    let marks: Vec<_> = checks.map(|check| (check["id"].to_string(), check["points"].clone())).collect();
    assert!(!marks.is_empty(), "{report}");
    marks
}

/// Returns the commands to type: the code blocks without a language, and a command for each question. `your-turn.sh`
/// answers the questions of its task, and those of a page without commands.
fn blocks(page: &str) -> Vec<String> {
    let page = Page::parse(page);
    let mut scripts: Vec<String> = Vec::new();
    for (task, blocks) in by_task(&page.blocks) {
        for block in blocks {
            if let Some(("", code)) = block.fenced_code() {
                scripts.push(code.trim_end().to_owned());
            } else if let Some(Directive::Question(id)) = block.directive()
                && task != Some("your-turn")
                && !scripts.is_empty()
            {
                scripts.push(answer_command(id));
            }
        }
    }
    scripts
}

/// Splits a block into commands. As in the book, a line that begins with a space or a quote continues the one before.
fn commands(block: &str) -> Vec<String> {
    let mut commands: Vec<String> = Vec::new();
    for line in block.lines() {
        match commands.last_mut() {
            Some(command) if line.starts_with([' ', '\'']) => command.extend(["\n", line]),
            _ => commands.push(line.to_owned()),
        }
    }
    commands
}

/// Starts a lab, and returns the variables of a terminal that is connected to it.
fn connect(home: &Home, lab: &str, clients: Clients) -> Vec<(String, String)> {
    if clients == Clients::BuiltIn {
        let mut shell = home.command(&["shell", lab, "--lang", "ko", "--", "env"]);
        let env = CommandOutput::of(shell.env("PATH", home.path_with_only(&TOOLS)).output().unwrap())
            .exits_with(0)
            .out;
        let variables = env.lines().filter_map(|line| line.split_once('='));
        return variables.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
    }
    let mut env: Vec<(String, String)> =
        serde_json::from_value(home.json(&["start", lab, "--student", STUDENT])["env"].take()).unwrap();
    let folder = Path::new(env!("CARGO_BIN_EXE_labkit")).parent().unwrap();
    env.push(("PATH".to_owned(), format!("{}:{}", folder.display(), std::env::var("PATH").unwrap())));
    env
}

fn follow_readme(lab: &Path, clients: Clients) {
    let read = |file: &str| std::fs::read_to_string(lab.join(file)).unwrap();
    let solution: Value = serde_yaml::from_str(&read("solution/submission.yaml")).unwrap();
    let name = lab.file_name().unwrap().to_str().unwrap();
    let home = Home::new();
    let env = connect(&home, name, clients);
    let answers = solution["answers"].clone();
    let etcd_url = format!("http://127.0.0.1:{}", reserve_port());
    let (solution, watching) = (lab.join("solution"), Vec::new());
    let prose = read("README.md").split_whitespace().collect::<Vec<_>>().join(" ");
    let mut play =
        Walkthrough { home, clients, prose, env, solution, answers, etcd_url, watching, has_job: false };
    for block in blocks(&read(if clients == Clients::BuiltIn { "README.ko.md" } else { "README.md" })) {
        play.run_block(&block);
        play.read_on();
    }
    play.take_turn();
    play.submit_and_compare(name, clients);
}

pub fn add_to(cases: &mut Cases) {
    for folder in lab_folders() {
        for (index, (label, clients)) in (0..).zip(CLIENTS) {
            let name = format!("readmes::{}::{label}", lab_name(folder));
            cases.thorough(name, Kind::Clients(index), &[in_repository(folder)], move || {
                if clients.programs().iter().all(|program| has(program)) {
                    follow_readme(&course_folder().join(folder), clients);
                }
            });
        }
    }
}
