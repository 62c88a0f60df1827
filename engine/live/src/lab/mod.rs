//! A running lab. It executes requests on a session, and keeps the journal up to date.

mod checks;
mod exam;
mod faults;
mod inspection;
mod replay;
mod reset;
mod submit;
mod targets;
mod tasks;
mod verbs;
mod without_tasks;

use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use async_trait::async_trait;
use futures::future::BoxFuture;
use labkit_lab::{LabFolder, Language, Session, Text, text};
use labkit_sim::Clock;
use serde_json::Value;

use crate::failure::Failure;
use crate::host::Host;
use crate::journal::EndReason;
use crate::protocol::{Client, Reply, Request};

/// Real time after which a request fails while the lab's time is paused.
const PAUSED_TIMEOUT: Duration = Duration::from_secs(4);

/// The running lab and its student.
#[derive(Debug, Clone)]
pub struct LiveOptions {
    pub lab: LabFolder,
    /// Seed of the lab's variants.
    pub variants: u64,
    /// The student whose variants these are, if one was named.
    pub student: Option<String>,
    /// Language of the person who started the lab.
    pub language: Language,
}

/// A running lab. It serves any number of requests at once.
pub struct LiveLab {
    session: Session,
    options: LiveOptions,
    host: Box<dyn Host>,
    state: Mutex<State>,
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
    /// The session's count of changes at the last successful write of the journal.
    saved: Option<u64>,
    /// Points that a replay has confirmed.
    replayed_points: u32,
    /// Number of the session's omissions that the student has been warned about.
    reported_omissions: usize,
    /// In an exam, the verbs that the lab does not allow and that the student has been warned about.
    reported_verbs: Vec<String>,
}

/// Receives the replies that precede the result of a request.
type Events<'a> = &'a (dyn Fn(Reply) + Sync);

impl LiveLab {
    pub fn new(session: Session, options: LiveOptions, host: impl Host + 'static) -> LiveLab {
        let faults_injected = faults::last_number(&session).into();
        LiveLab { session, options, host: Box::new(host), state: Mutex::default(), faults_injected }
    }

    pub fn session(&self) -> &Session {
        &self.session
    }

    pub fn options(&self) -> &LiveOptions {
        &self.options
    }

    /// Executes a request, and returns its result once the journal is stored. `events` receives progress and warnings.
    ///
    /// The host itself must act on `Node`, `Restore`, `Reset`, `ResetTask` and `Stop`, because they need a stream or a new world.
    pub fn execute<'a>(
        &'a self,
        request: Request,
        events: Events<'a>,
    ) -> BoxFuture<'a, Result<Value, Failure>> {
        Box::pin(async move {
            let is_watching = matches!(request, Request::CheckOnChange { .. });
            // Other requests may come from a page or from `labkit watch`, which show no warnings.
            let shows_warnings = matches!(
                request,
                Request::Status {}
                    | Request::Check {}
                    | Request::Answer { .. }
                    | Request::Next {}
                    | Request::Submit {}
            );
            let result = verbs::execute(self, request, events).await;
            let mut warnings = if shows_warnings { self.session.take_warnings() } else { Vec::new() };
            if !is_watching && self.has_unsaved_work() {
                warnings.extend(self.save(None).await.err());
            }
            for warning in warnings {
                events(Reply::Warning(warning.for_language(self.options.language).to_owned()));
            }
            result
        })
    }

    pub fn has_unsaved_work(&self) -> bool {
        self.session.lab().has_tasks() && self.state().saved != Some(self.session.snapshot_changes())
    }

    /// Waits until the journal is out of date, for example after a request of kubectl.
    pub async fn wait_for_unsaved_work(&self) {
        let saved = self.state().saved.unwrap_or(0);
        self.session.wait_for_snapshot_change(saved).await;
    }

    /// Writes the journal. If the lab ends, this also records its points.
    pub fn save(&self, end: Option<EndReason>) -> BoxFuture<'_, Result<(), Text>> {
        Box::pin(async move {
            if end.is_some() {
                checks::points(self).await;
            }
            let changes = self.session.snapshot_changes();
            let written =
                self.host.write_journal(self.session.snapshot(self.options.lab.digest()), end).await;
            written.map_err(|error| {
                text!(
                    "your work is not being saved: {error}. The lab is still running, but if its process exits, it will resume from the last saved state",
                    "한 일을 저장하지 못하고 있습니다: {error}. 실습은 계속되지만, 프로세스가 끝나면 마지막으로 저장한 곳에서 다시 시작합니다",
                    error
                )
            })?;
            self.state().saved = Some(changes);
            Ok(())
        })
    }

    /// Adds a timeout in real time while the lab's time is paused. A timeout in lab time would never fire.
    async fn with_host_timeout<T>(&self, work: impl Future<Output = T>) -> Result<T, Failure> {
        let timeout = async {
            self.clock().frozen().await;
            self.host.sleep(PAUSED_TIMEOUT).await;
        };
        tokio::select! {
            biased;
            done = work => return Ok(done),
            () = timeout => {}
        }
        let failure = Failure::failed(text!(
            "this request cannot complete while the lab's clock is paused",
            "실습의 시간이 멈춰 있습니다. 시간이 흘러야 결과가 나옵니다"
        ));
        Err(failure.next(if self.session.cluster().holds_messages() {
            text!(
                "Raft messages are being held; run labkit raft release to deliver them",
                "Raft 메시지를 붙잡고 있습니다. 모두 보내기: labkit raft release"
            )
        } else {
            text!(
                "run labkit step to advance the clock by one second, or labkit resume to continue",
                "1초 보내기: labkit step. 다시 흐르게 하기: labkit resume"
            )
        }))
    }

    fn clock(&self) -> &Clock {
        self.session.cluster().world().clock()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic happens under this lock")
    }
}

/// A client in the lab's own process. It drops progress and warnings.
#[async_trait]
impl Client for LiveLab {
    async fn send(&self, request: Request) -> Result<Value, Failure> {
        self.execute(request, &|_| {}).await
    }
}
