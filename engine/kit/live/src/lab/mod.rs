//! A running lab. It executes requests on a session, and keeps the student's work up to date.

mod announcements;
mod answers;
mod check_views;
mod checks;
mod dashboard;
mod exam;
mod exam_recovery;
mod faults;
mod files;
mod history;
mod in_place;
mod inspection;
mod moves;
mod open_work;
mod options;
mod programs;
pub(crate) mod refusals;
mod replay;
mod reset;
mod saving;
mod student;
mod submit;
mod targets;
mod tasks;
mod termination;
mod trials;
mod verbs;
mod without_tasks;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use async_trait::async_trait;
use futures::future::BoxFuture;
use labkit_cluster::RealSleep;
use labkit_cluster::node::Workstation;
use labkit_cluster::shell::Files;
use labkit_screen::Failure;
use labkit_sim::{Clock, watch};
use labkit_text::{Text, text};
use parking_lot::{Mutex, MutexGuard};
use serde_json::Value;

use crate::home;
use crate::host::Host;
use crate::protocol::{Client, Property, Reply, Request};
use crate::session::{Session, TaskPace};

pub use moves::StartPoint;
pub use open_work::Computer;
pub use options::LiveOptions;
pub use termination::Termination;
pub use trials::trial_view;

/// Real time after which a request fails while the lab's time is paused.
const PAUSED_TIMEOUT: Duration = Duration::from_secs(4);

/// A running lab. It serves any number of requests at once.
pub struct LiveLab {
    session: Session,
    options: LiveOptions,
    host: Arc<dyn Host>,
    state: Mutex<State>,
    /// Held while the host stores records.
    storing: tokio::sync::Mutex<()>,
    /// The simulated computer of the student. It starts when somebody opens it.
    workstation: OnceLock<Workstation>,
    /// The workstation's files, and their changes since the work was last recorded.
    files: Files,
    unsaved_files: Mutex<watch::Receiver<()>>,
    termination: watch::Sender<Option<Termination>>,
    /// Number of faults that requests have injected. It is locked during an injection, so that their ids are unique.
    faults_injected: tokio::sync::Mutex<u32>,
}

#[derive(Debug, Default)]
struct State {
    /// Points at the last check.
    points: Option<u32>,
    /// The points that the host has recorded last.
    recorded_points: Option<u32>,
    /// The task whose text was shown last.
    shown_task: usize,
    /// The position at the last announcement.
    announced: announcements::Position,
    /// The numbers of the quizzes that the student has answered.
    answered_quizzes: std::collections::BTreeSet<usize>,
    /// Whether the closing section was shown after the student had earned it.
    has_shown_lesson: bool,
    /// The session's count of changes and its points when the work was last recorded.
    recorded_changes: Option<u64>,
    claimed_points: Option<u32>,
    /// Whether a move has been recorded, after which this world only waits for its end.
    has_moved: bool,
    /// The last warning about a file that the journal leaves out.
    files_warning: Option<Text>,
    /// Points that a replay has confirmed.
    replayed_points: u32,
    /// Number of the session's omissions that the student has been warned about.
    reported_omissions: usize,
    /// In an exam, the verbs that the lab does not allow and that the student has been warned about.
    reported_verbs: Vec<String>,
    /// In an exam, whether the student has been warned about a command that names a revision of etcd.
    has_reported_revision: bool,
}

/// Receives the replies that precede the result of a request.
type Events<'a> = &'a (dyn Fn(Reply) + Sync);

impl LiveLab {
    /// Number of trace records to keep in a lab without tasks. No check needs them, so a few minutes are enough.
    pub const RECORDS_WITHOUT_TASKS: usize = 20_000;

    pub fn new(session: Session, options: LiveOptions, host: impl Host + 'static) -> LiveLab {
        let now = session.world().clock().now();
        let files = options.disk.files(now);
        home::write_missing(&files, &home::starter_files(&options.lab), now);
        if session.records_work() {
            session.follow_work();
        }
        let last_fault = if session.is_simulated() { faults::last_number(&session) } else { 0 };
        LiveLab {
            host: Arc::new(host),
            state: Mutex::new(State {
                announced: announcements::Position::at_start(&session),
                // The student has read the task when opening it.
                shown_task: if options.pace() == TaskPace::Student { session.task_index() } else { 0 },
                ..State::default()
            }),
            storing: tokio::sync::Mutex::default(),
            workstation: OnceLock::new(),
            unsaved_files: Mutex::new(files.root().changes()),
            files,
            termination: watch::Sender::new(None),
            faults_injected: last_fault.into(),
            session,
            options,
        }
    }

    pub fn session(&self) -> &Session {
        &self.session
    }

    pub fn options(&self) -> &LiveOptions {
        &self.options
    }

    /// Returns the number of the current task, from 1.
    pub fn task_number(&self) -> usize {
        self.session.task_index() + 1
    }

    pub fn workstation(&self) -> &Workstation {
        self.workstation.get_or_init(|| {
            let host = self.host.clone();
            let sleep: RealSleep = Arc::new(move |duration| {
                let host = host.clone();
                Box::pin(async move { host.machine().sleep(duration).await })
            });
            let workstation = self.session.cluster().workstation(self.options.disk.clone(), sleep);
            if !self.session.mode().has_tasks() {
                self.session.cluster().add_kubeadm_names(&workstation.disk);
            }
            workstation
        })
    }

    /// Returns the files of the workstation.
    pub fn files(&self) -> &Files {
        &self.files
    }

    /// Tells the host that the student is using the lab.
    pub fn note_request(&self) {
        if let Some(warning) = self.host.note_request() {
            self.session.warn(warning);
        }
    }

    /// Executes a request, and returns its result once the work is stored. `events` receives progress and warnings.
    ///
    /// The host itself must act on the requests that need a stream (`Node`, `Page`) or a new world (see [`Termination`]).
    pub fn execute<'a>(
        &'a self,
        request: Request,
        events: Events<'a>,
    ) -> BoxFuture<'a, Result<Value, Failure>> {
        Box::pin(async move {
            let result = verbs::execute(self, &request, events).await;
            let mut warnings =
                if request.has(Property::ShowsWarnings) { self.session.take_warnings() } else { Vec::new() };
            if !request.has(Property::DefersSaving) && self.has_unsaved_work() {
                warnings.extend(self.save(None).await.err());
            }
            for warning in warnings {
                events(Reply::Warning(warning.for_language(self.options.language).to_owned()));
            }
            result
        })
    }

    /// Adds a timeout in real time while the lab's time is paused. A timeout in lab time would never fire. On a real cluster,
    /// the work fails with the cluster instead.
    async fn with_host_timeout<T>(&self, work: impl Future<Output = T>) -> Result<T, Failure> {
        if !self.session.is_simulated() {
            return self.session.unless_cluster_fails(work).await;
        }
        let timeout = async {
            self.clock().frozen().await;
            self.host.machine().sleep(PAUSED_TIMEOUT).await;
        };
        tokio::select! {
            biased;
            done = work => return Ok(done),
            () = timeout => {}
        }
        let failure = Failure::failed(text!("this request cannot complete while the lab's clock is paused"));
        Err(failure.next(if self.session.cluster().holds_messages() {
            text!("Raft messages are being held; run labkit raft release to deliver them")
        } else {
            text!("run labkit step to advance the clock by one second, or labkit resume to continue")
        }))
    }

    pub fn clock(&self) -> &Clock {
        self.session.world().clock()
    }

    /// Returns the date on the student's computer.
    fn date(&self) -> jiff::Timestamp {
        self.host.machine().calendar()()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }
}

/// A client in the lab's own process. It drops progress, and leaves warnings for the next client.
#[async_trait]
impl Client for LiveLab {
    async fn send(&self, request: Request) -> Result<Value, Failure> {
        let keep = |event| {
            if let Reply::Warning(warning) = event {
                self.session.warn(Text::plain(warning));
            }
        };
        self.execute(request, &keep).await
    }
}
