//! A student's computer, which runs scripts in a lab. Every world starts from the stored records.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_cluster::client::{Input, Output};
use labkit_cluster::shell::Editor;
use labkit_course::LabFolder;
use labkit_live::protocol::replies::HistoryView;
use labkit_live::protocol::requests;
use labkit_live::session::TaskPace;
use labkit_live::{Computer, LiveLab, LiveOptions, StartPoint, Termination};
use labkit_sim::Pace;
use labkit_text::Language;
use labkit_work::Work;

use crate::student::{MemoryHost, tiny_lab};

const NOW: Timestamp = Timestamp::UNIX_EPOCH;

/// Writes `edited` into any file.
#[derive(Debug)]
struct FixedEditor;

impl Editor for FixedEditor {
    fn edit<'a>(&'a self, _: &str, _: &'a str, _: &'a [u8]) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        Box::pin(async { Ok(b"edited\n".to_vec()) })
    }
}

pub struct Laptop {
    pub lab: LabFolder,
    pub pace: TaskPace,
    pub host: MemoryHost,
    /// A full reset is not stored until its world has started.
    pub next: StartPoint,
}

impl Laptop {
    pub fn new(body: &str) -> Laptop {
        Laptop {
            lab: tiny_lab(body),
            pace: TaskPace::Auto,
            host: MemoryHost::default(),
            next: StartPoint::Latest,
        }
    }

    pub fn work(&self) -> Work {
        self.host.0.lock().work()
    }

    pub fn history(&self) -> HistoryView {
        HistoryView::of(&self.work(), &self.lab.lab, None)
    }

    /// The labels of all entries after the start.
    pub fn labels(&self) -> Vec<String> {
        let entries = self.history().attempts.into_iter().flat_map(|attempt| attempt.entries);
        entries.skip(1).map(|entry| entry.label.en.to_string()).collect()
    }

    pub fn in_world<T>(&mut self, work: impl AsyncFnOnce(&Arc<LiveLab>) -> T) -> T {
        let mut options = LiveOptions::new(self.lab.clone(), None, Language::En);
        options.pace = self.pace;
        options.open_work(self.work(), Computer::default(), NOW);
        let point = std::mem::replace(&mut self.next, StartPoint::Latest);
        let snapshot = options.begin(point, NOW).unwrap().snapshot;
        labkit_sim::run(Pace::Virtual, 1, |world| async move {
            let cluster = options.boot_cluster(&world, snapshot.as_ref()).await.unwrap();
            let (session, trouble) = options.start_session(cluster, snapshot.as_ref()).await;
            assert_eq!(trouble, [""; 0]);
            LiveOptions::limit_time(&session, snapshot.as_ref(), None, || NOW);
            let lab = Arc::new(LiveLab::new(session, options, self.host.clone()));
            lab.save(None).await.unwrap();
            let result = work(&lab).await;
            lab.save(None).await.unwrap();
            if let Some(Termination::Restart(restart)) = lab.termination().now_or_never()
                && restart.snapshot.is_none()
            {
                self.next = StartPoint::Fresh;
            }
            assert_eq!(world.bugs(), [""; 0]);
            result
        })
    }

    /// Runs a script in a new world, and checks that it prints each of the texts.
    #[track_caller]
    pub fn check(&mut self, script: &str, texts: &[&str]) {
        let printed = self.in_world(async |lab| run(lab, script, None).await);
        assert!(texts.iter().all(|text| printed.contains(text)), "{texts:?} are not all in:\n{printed}");
    }
}

/// Returns the output on one line. With `keys`, the script has a terminal.
pub async fn run(lab: &Arc<LiveLab>, script: &str, keys: Option<&'static str>) -> String {
    let request = requests::Node {
        node: "workstation".to_owned(),
        command: vec![script.to_owned()],
        tty: keys.is_some(),
    };
    let mut session = labkit_workbench::open_session(lab, request, Arc::new(FixedEditor)).unwrap();
    session.input.send(keys.map_or(Input::StdinEnd, |keys| Input::Stdin(keys.into()))).await.unwrap();
    let mut printed = Vec::new();
    while let Some(Output::Stdout(bytes) | Output::Stderr(bytes)) = session.output.recv().await {
        printed.extend_from_slice(&bytes);
    }
    tokio::time::sleep(Duration::from_millis(100)).await;
    String::from_utf8(printed).unwrap().split_whitespace().collect::<Vec<_>>().join(" ")
}
