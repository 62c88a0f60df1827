//! Runs a lab for one page on a host without storage, such as a web worker. The page stores the work.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_course::{LabFolder, Mode};
use labkit_live::protocol::ErrorReply;
use labkit_live::protocol::replies::damaged_records;
use labkit_live::session::{Session, TaskPace};
use labkit_live::{Computer, LiveLab, LiveOptions, Machine, Restart, StartPoint, Termination};
use labkit_notation::FILE_BYTES_MAX;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_screen::Failure;
use labkit_screen::layout::millis;
use labkit_sim::{Pace, World, watch};
use labkit_text::{Text, text};

use super::Channel;
use super::connection::serve;
use super::messages::{Outbox, Start, ToPage, malformed};
use super::playground::PROVISIONER_FLAG;
use super::storage::{PageStorage, PageWork};

const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);

/// Real time between two saves in the background.
const SAVE_PAUSE: Duration = Duration::from_millis(300);

/// Lab time after which the work is saved without a change, to record the lab's age.
const SAVE_INTERVAL_MAX: Duration = Duration::from_secs(30);

/// The part of a lab that outlives its worlds. Each move in the history needs a new world.
pub struct Standalone {
    pub(super) host: PageStorage,
    channel: Channel,
    /// The state that the next world begins with.
    pub(super) restart: Restart,
    secret: u64,
    /// The latest attempt, so that a reset gains no time in an exam.
    pub(super) exam: Option<ExamAttempt>,
    /// Whether the next world must not begin an attempt, because a part of the work cannot be read.
    is_damaged: bool,
    /// Messages for the next `started`.
    pub(super) notes: Vec<Text>,
}

impl Standalone {
    /// Loads the page's work into a lab. If the lab cannot start, sends the reason to the page and returns `None`.
    /// `secret` is a random number, which is used unless the work has one.
    pub fn new(
        start: &Start,
        lab: LabFolder,
        machine: Arc<dyn Machine>,
        channel: Channel,
        secret: u64,
    ) -> Option<Standalone> {
        let outbox = Outbox { sender: channel.to_page.clone(), language: start.language };
        let mut options = LiveOptions::new(lab, start.student.clone(), start.language);
        options.pace = TaskPace::Student;
        options.is_in_class = start.is_in_class;
        let host = PageStorage { options, machine, outbox, saves: watch::Sender::new(0) };
        let mut lab = Standalone {
            host,
            channel,
            restart: Restart::default(),
            secret,
            exam: None,
            is_damaged: false,
            notes: Vec::new(),
        };
        // A page that was opened before an upgrade would misread `saved`, and overwrite its work.
        if start.computer.is_empty() {
            return lab.stop(Some(&malformed("the page is from an earlier release")));
        }
        if let Err(failure) = lab.open_work(start) {
            let error = ErrorReply::of(&Failure { next: None, ..failure }, start.language);
            lab.host.outbox.send(&ToPage::Stopped { error: Some(error), work_rejected: true });
            return None;
        }
        let options = &lab.host.options;
        match LiveOptions::require_student(&options.lab, options.student().as_deref()) {
            Ok(()) => Some(lab),
            Err(failure) => lab.stop(Some(&failure)),
        }
    }

    /// Loads the work that the page has sent, and selects the state that the first world begins with.
    fn open_work(&mut self, start: &Start) -> Result<(), Failure> {
        let options = &self.host.options;
        let now = self.host.machine.calendar()();
        let saved = PageWork::of(start, options.lab.name())?;
        self.secret = saved.secret(&start.computer).unwrap_or(self.secret);
        let starts_over = start.starts_over || saved.has_only_files();
        let PageWork { work, lost, converted } = saved;
        // A class can use one lab for practice and as an exam, and the page stores both under one key.
        let work = work.part(options.lab.lab.mode().has_time_limit());
        let is_other_student = start.student.is_some() && start.student.as_deref() != work.student();
        let computer = Computer {
            id: start.computer.clone(),
            secret: Some(self.secret),
            lab_argument: options.lab.name().to_owned(),
        };
        options.open_work(work, computer, now);

        if options.lab.lab.mode().has_time_limit() {
            self.exam = options.recorded_attempt();
            // A page starts over only if it has work.
            self.is_damaged = lost > 0 || (starts_over && self.exam.is_none());
        }
        if starts_over {
            self.restart = Restart { moved: None, ..options.begin(StartPoint::Fresh, now)? };
        } else {
            self.restart = options.begin(StartPoint::Latest, now)?;
        }

        if lost > 0 {
            self.notes.push(damaged_records(lost));
        }
        if let Some(snapshot) = &self.restart.snapshot {
            if start.storage_key.is_some() && !snapshot.steps().is_empty() {
                self.notes.push(text!("Resuming where you left off."));
            }
            if is_other_student {
                let advice =
                    LiveOptions::student_advice(&options.lab, start.student.as_deref(), snapshot.seed);
                self.notes.extend(advice);
            }
        }
        if !converted.is_empty() {
            self.host.send(converted);
        }
        Ok(())
    }

    /// Returns the seed that the next world must have in order to repeat saved work.
    pub fn seed(&self) -> Option<u64> {
        Some(self.restart.snapshot.as_ref()?.chance)
    }

    /// Returns the seed of the keys for a new attempt, and for work that has recorded none.
    pub fn secret(&self) -> u64 {
        self.secret
    }

    /// Boots the lab and serves the page. Returns the lab if it has to restart in a new world.
    pub fn run(mut self, world: World) -> BoxFuture<'static, Option<Standalone>> {
        Box::pin(async move {
            let lab = self.boot(&world).await?;
            let termination = self.serve(&lab).await;
            self.end(termination)
        })
    }

    /// Starts the lab in a new world, and replays the work. Returns `None` if the lab has stopped instead.
    pub(super) async fn boot(&mut self, world: &World) -> Option<Arc<LiveLab>> {
        if let Some(total @ 1..) = self.restart.snapshot.as_ref().map(|snapshot| snapshot.at_ms) {
            self.host.outbox.send(&ToPage::Replaying { done: 0, total });
        }
        match self.start_session(world).await {
            Ok((session, differing_steps)) => {
                self.notes.extend(differing_steps.iter().map(|step| LiveLab::different_result(step)));
                Some(self.open(session))
            }
            Err(failure) => self.stop(Some(&failure)),
        }
    }

    /// Boots the cluster and replays the work. Also returns the steps that had another result this time.
    async fn start_session(&self, world: &World) -> Result<(Session, Vec<String>), Failure> {
        let lab = &self.host.options.lab.lab;
        let snapshot = self.restart.snapshot.as_ref();
        if !lab.mode().has_tasks() {
            world.trace().keep(LiveLab::RECORDS_WITHOUT_TASKS);
        }
        let cluster = self.host.options.boot_cluster(world, snapshot).await.map_err(Failure::of_boot)?;
        let flags = lab.cluster.controller_manager.as_ref().map(|spec| &spec.flags);
        if !lab.mode().has_tasks() && flags.is_some_and(|flags| flags.contains_key(PROVISIONER_FLAG)) {
            world.clock().run_accelerated(cluster.install_storage_class()).await.map_err(Failure::of_boot)?;
        }
        tokio::select! {
            biased;
            started = self.host.options.start_session(cluster, snapshot) => Ok(started),
            never = self.report_replay(world, 0) => never,
        }
    }

    /// Starts the lab from a session that is at an earlier position of the work. Returns `None` if that fails.
    pub(super) async fn catch_up(&mut self, session: &Session) -> Option<Arc<LiveLab>> {
        let snapshot = self.restart.snapshot.as_ref()?;
        let from_ms = session.snapshot_without_digest().at_ms;
        let has_arrived = tokio::select! {
            biased;
            has_arrived = session.catch_up(snapshot) => has_arrived,
            never = self.report_replay(session.cluster().world(), from_ms) => never,
        };
        has_arrived.then(|| self.open(session.clone()))
    }

    /// Tells the page how much of the saved work has been replayed. Never returns.
    async fn report_replay<T>(&self, world: &World, from_ms: u64) -> T {
        let Some(snapshot) = &self.restart.snapshot else { return std::future::pending().await };
        // In wall pace, time cannot skip while a task sleeps in real time, so the reports would stall the replay.
        if world.clock().pace() == Pace::Wall {
            return std::future::pending().await;
        }
        let total = snapshot.at_ms;
        let began = world.clock().elapsed();
        loop {
            self.host.machine.sleep(PROGRESS_INTERVAL).await;
            let done = total.min(from_ms + millis(world.clock().elapsed() - began));
            self.host.outbox.send(&ToPage::Replaying { done, total });
        }
    }

    /// Wraps a session whose replay has ended in a lab, and starts the time limit of an exam.
    fn open(&mut self, session: Session) -> Arc<LiveLab> {
        let snapshot = self.restart.snapshot.take();
        let calendar = self.host.machine.calendar();
        self.exam = if std::mem::take(&mut self.is_damaged) {
            let (attempt, advice) =
                self.host.options.limit_time_after_damage(&session, snapshot.as_ref(), self.exam, calendar);
            self.notes.extend(advice);
            attempt
        } else {
            LiveOptions::limit_time(&session, snapshot.as_ref(), self.exam, calendar)
        };
        Arc::new(LiveLab::new(session, self.host.options.clone(), self.host.clone()))
    }

    /// Serves the page, and saves the work, until the lab's world has to end.
    pub(super) async fn serve(&mut self, lab: &Arc<LiveLab>) -> Termination {
        // These messages were meant for the previous world.
        while self.channel.from_page.try_recv().is_ok() {}
        let notes = std::mem::take(&mut self.notes);
        let moved = self.restart.moved.take();
        let termination = tokio::select! {
            biased;
            () = serve(lab.clone(), self.host.outbox.language, &notes, moved, &mut self.channel) => Termination::Stop,
            termination = lab.termination() => termination,
            never = save_changes(lab, &self.host) => never,
        };
        // The class server may have moved the deadline.
        if let Some((current, _)) = lab.session().exam()
            && self.exam.is_some_and(|latest| latest.attempt == current.attempt)
        {
            self.exam = Some(current);
        }
        termination
    }

    /// Tells the page about the termination. Returns the lab if it has to restart.
    pub(super) fn end(self, termination: Termination) -> Option<Standalone> {
        let Termination::Restart(restart) = termination else { return self.stop(None) };
        self.host.outbox.send(&ToPage::Restarting);
        Some(Standalone { restart: *restart, ..self })
    }

    /// Tells the page that the lab has stopped. Always returns `None`, for the caller to return.
    fn stop<T>(&self, failure: Option<&Failure>) -> Option<T> {
        let error = failure.map(|failure| ErrorReply::of(failure, self.host.outbox.language));
        self.host.outbox.send(&ToPage::Stopped { error, work_rejected: false });
        None
    }
}

/// Saves the lab now, and after every change. Never returns.
async fn save_changes(lab: &LiveLab, host: &PageStorage) -> Termination {
    let mut reported = None;
    loop {
        let warning = lab.save(None).await.err().or_else(|| playground_limit(lab.session()));
        if warning != reported {
            if let Some(warning) = &warning {
                host.outbox.warn(warning);
            }
            reported = warning;
        }
        host.machine.sleep(SAVE_PAUSE).await;
        tokio::select! {
            biased;
            () = lab.wait_for_unsaved_work() => {}
            () = tokio::time::sleep(SAVE_INTERVAL_MAX) => {}
        }
    }
}

/// Returns a warning if the recording of a playground is full. A lab reports this limit with its checks, but the
/// playground has none.
fn playground_limit(session: &Session) -> Option<Text> {
    let is_full = session.omissions().iter().any(|omission| omission.is_too_large);
    (is_full && session.mode() == Mode::Playground).then(|| {
        text!(
            "The playground records at most {mib} MiB and 10,000 steps. A reload or an undo can lose the changes beyond that. To start over, run `labkit reset`.",
            mib = FILE_BYTES_MAX >> 20
        )
    })
}
