//! Runs a lab on a host that keeps everything in memory.

use std::cell::Cell;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use jiff::Timestamp;
use labkit_cluster::Cluster;
use labkit_cluster::etcd::PutRequest;
use labkit_commands::answer;
use labkit_course::{LabFolder, MemoryFiles, Submission, load_lab};
use labkit_live::protocol::{Client, Reply, Request, requests};
use labkit_live::session::Session;
use labkit_live::{BestScore, Host, LiveLab, LiveOptions, Machine, Snapshot};
use labkit_replay::{GradeOptions, grade};
use labkit_reports::report::Report;
use labkit_screen::{Exit, Failure, Outcome, Screen, Terminal};
use labkit_sim::Pace;
use labkit_text::{Language, Text};
use labkit_work::{Changes, Work};
use parking_lot::Mutex;
use serde_json::Value;

/// What a lab has printed and stored.
#[derive(Debug, Default)]
pub struct Memory {
    printed: String,
    records: Changes,
    pub score: Option<BestScore>,
    pub is_full: bool,
}

impl Memory {
    pub fn work(&self) -> Work {
        let mut work = Work::new("tiny");
        let merged = work.merge_lines(self.records.to_text().as_bytes()).unwrap();
        assert_eq!((merged.damaged, merged.orphans), (0, 0));
        work
    }

    /// The state from which the lab would continue.
    pub fn snapshot(&self) -> Option<Snapshot> {
        let work = self.work();
        Some(work.journal(work.latest()?).unwrap().snapshot)
    }
}

#[derive(Debug, Clone, Default)]
pub struct MemoryHost(pub Arc<Mutex<Memory>>);

impl Terminal for MemoryHost {
    fn write_output(&self, text: &str) {
        self.0.lock().printed.push_str(text);
    }

    fn write_error(&self, text: &str) {
        self.write_output(text);
    }
}

#[async_trait]
impl Host for MemoryHost {
    fn machine(&self) -> &dyn Machine {
        &VirtualMachine
    }

    async fn store(&self, changes: Changes) -> Result<(), Text> {
        let mut memory = self.0.lock();
        if memory.is_full {
            return Err("storage is full".into());
        }
        memory.records.extend(changes);
        Ok(())
    }

    fn record_score(&self, score: BestScore) -> Result<(), Text> {
        let mut memory = self.0.lock();
        if memory.is_full {
            return Err("no space for the score".into());
        }
        memory.score = Some(score);
        Ok(())
    }
}

thread_local! {
    /// The number of submissions that the labs of this test have graded.
    pub static GRADINGS: Cell<usize> = const { Cell::new(0) };
}

/// A machine whose real time is the lab's.
pub struct VirtualMachine;

#[async_trait]
impl Machine for VirtualMachine {
    async fn grade(
        &self,
        lab: LabFolder,
        submission: Submission,
        options: GradeOptions,
    ) -> Result<Report, Failure> {
        assert!(options.skips_timeline, "a lab only compares points");
        GRADINGS.set(GRADINGS.get() + 1);
        Ok(tokio::task::spawn_blocking(move || grade(&lab, &submission, &options)).await.unwrap())
    }

    fn uptime(&self) -> Duration {
        Duration::ZERO
    }

    async fn sleep(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }

    fn calendar(&self) -> fn() -> Timestamp {
        || Timestamp::UNIX_EPOCH
    }
}

pub struct Student {
    pub screen: Screen,
    pub lab: LiveLab,
    pub memory: Arc<Mutex<Memory>>,
}

/// Follows the text of the task `predict`.
const QUIZ_AND_LESSON: &str = "\n{{quiz}}\n\nWhich?\n\n- [ ] red\n- [x] blue\n\n> The sky.\n\n\
    {{quiz}}\n\nWhy?\n\n> Scattering.\n\n## What happened\n\n{{afterwards}}\n\nLight.\n";

/// Loads the lab `tiny`. `body` is the end of its lab.yaml.
pub fn tiny_lab(body: &str) -> LabFolder {
    // Only the earlier format has `allow`.
    let version = if body.contains("submission: {allow:") { "v1alpha1" } else { "v1" };
    let head = format!("apiVersion: labkit.dev/{version}\n");
    let tasks = body.lines().filter_map(|line| line.strip_prefix("  - id: "));
    let files = [
        (
            "lab.yaml",
            format!("{head}kind: Lab\nmetadata: {{name: tiny}}\ntitle: {{en: Tiny}}\nminutes: 1\n{body}"),
        ),
        (
            "README.md",
            tasks.fold("# Tiny\n\nWelcome.\n".to_owned(), |page, id| {
                let more = if id == "predict" { QUIZ_AND_LESSON } else { "" };
                page + &format!("\n{{{{task {id}}}}}\n\nDo {id}.\n{more}")
            }),
        ),
        ("start/submission.yaml", format!("{head}kind: Submission\nlab: tiny\n")),
    ];
    load_lab(&MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into_bytes())).into()), "").unwrap()
}

/// Starts [`tiny_lab`], from a snapshot if one is given, and runs `work` in it.
pub fn play<T>(body: &str, snapshot: Option<&Snapshot>, work: impl AsyncFnOnce(&Student) -> T) -> T {
    let lab = tiny_lab(body);
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let cluster = Cluster::boot(&world, &lab.lab.cluster).await.unwrap();
        let session = Session::start(lab.clone(), cluster, 1).await;
        if let Some(snapshot) = snapshot {
            assert_eq!(session.restore(snapshot).await, [""; 0]);
        }
        let host = MemoryHost::default();
        let language = Language::En;
        let lab = LiveLab::new(session, LiveOptions::new(lab, None, language), host.clone());
        work(&Student { screen: Screen::new(Arc::new(host.clone()), language), lab, memory: host.0 }).await
    })
}

impl Student {
    /// Runs a command, and checks its exit code and that it prints each of the texts. Returns its output on one line.
    pub async fn check(&self, command: impl Future<Output = Outcome>, exit: Exit, texts: &[&str]) -> String {
        let outcome = command.await.inspect_err(|failure| failure.report(&self.screen));
        let printed = std::mem::take(&mut self.memory.lock().printed);
        let line = printed.split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(outcome.unwrap_or_else(|failure| failure.exit), exit, "{printed}");
        assert!(texts.iter().all(|text| line.contains(text)), "{texts:?} are not all in:\n{printed}");
        line
    }

    pub async fn answer(&self, id: &str, value: &str) -> Outcome {
        answer::record_answer(&self.screen, &self.lab, id, &[value.to_owned()]).await
    }

    /// Returns the progress and the warnings that precede the result of a request.
    pub async fn events(&self, request: impl Into<Request>) -> Vec<Reply> {
        let events = Mutex::new(Vec::new());
        self.lab.execute(request.into(), &|event| events.lock().push(event)).await.unwrap();
        events.into_inner()
    }

    /// Writes a key, and lets the lab record it.
    pub async fn put(&self, key: &str, value: &[u8]) {
        let etcdctl = self.lab.session().cluster().etcd_client("etcdctl");
        etcdctl.put(PutRequest::new(key.to_owned(), value.to_vec())).await.unwrap();
        self.send(requests::Clock { forward_ms: 100 }).await;
    }

    pub async fn send(&self, request: impl Into<Request>) -> Value {
        self.lab.send(request.into()).await.unwrap()
    }
}
