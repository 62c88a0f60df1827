//! Runs a lab for one page on a host without storage, such as a web worker. The page stores the journal.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use futures::future::BoxFuture;
use labkit_cluster::Cluster;
use labkit_lab::{ExamAttempt, LabFolder, Snapshot, Text, text};
use labkit_sim::World;
use parking_lot::Mutex;

use super::connection::serve;
use super::messages::{Outbox, Start, ToPage};
use super::{Channel, PROVISIONER_FLAG};
use crate::failure::Failure;
use crate::host::{BestScore, Host, Machine};
use crate::journal::{Journal, Work};
use crate::lab::{Ending, LiveLab, LiveOptions};
use crate::layout::millis;
use crate::protocol::ErrorReply;

const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);

/// Real time between two saves in the background.
const SAVE_PAUSE: Duration = Duration::from_millis(300);

/// Lab time after which the journal is saved without a change, to record the lab's age.
const SAVE_INTERVAL_MAX: Duration = Duration::from_secs(30);

/// The part of a lab that outlives its worlds. Each reset needs a new world.
pub struct Standalone {
    options: LiveOptions,
    machine: Arc<dyn Machine>,
    channel: Channel,
    outbox: Outbox,
    /// The state that the next world begins with.
    snapshot: Option<Snapshot>,
    secret: Option<u64>,
    /// The latest attempt, so that a reset gains no time in an exam.
    exam: Option<ExamAttempt>,
    /// Messages for the next `started`.
    notes: Vec<Text>,
}

impl Standalone {
    /// Returns `None` if the lab cannot start. The page has got the reason then.
    pub fn new(
        start: Start,
        lab: LabFolder,
        machine: Arc<dyn Machine>,
        channel: Channel,
    ) -> Option<Standalone> {
        let outbox = Outbox { sender: channel.to_page.clone(), language: start.language };
        let options = LiveOptions::new(lab, start.student, start.language);
        let mut lab = Standalone {
            options,
            machine,
            channel,
            outbox,
            snapshot: None,
            secret: None,
            exam: None,
            notes: Vec::new(),
        };
        if let Some(work) = start.work
            && let Err(failure) = lab.resume(&work)
        {
            return lab.stop(Some(&Failure { next: None, ..failure }), true);
        }
        match LiveOptions::require_student(&lab.options.lab, lab.options.student().as_deref()) {
            Ok(()) => Some(lab),
            Err(failure) => lab.stop(Some(&failure), false),
        }
    }

    fn resume(&mut self, work: &str) -> Result<(), Failure> {
        let LiveOptions { lab, language, .. } = &self.options;
        let name = text!("the saved work");
        let work = Work::parse(name.for_language(*language), work.as_bytes(), lab)?;
        if !lab.lab.mode().records_work() {
            self.notes.push(text!(
                "This is a new cluster. The playground keeps only the files in your home folder."
            ));
        } else if !work.snapshot.steps().is_empty() {
            self.notes.push(text!("Resuming where you left off."));
        }
        if let Some(student) = self.options.student().filter(|id| Some(id) != work.student.as_ref()) {
            self.notes.extend(LiveOptions::student_advice(lab, Some(&student), work.snapshot.seed));
        }
        self.secret = work.secret;
        self.begin_with(Some(work));
        Ok(())
    }

    fn begin_with(&mut self, work: Option<Work>) {
        let records_work = self.options.lab.lab.mode().records_work();
        self.snapshot =
            work.map(|work| self.options.adopt(work, self.machine.calendar()())).filter(|_| records_work);
    }

    /// Returns the seed that the next world must have in order to repeat saved work.
    pub fn seed(&self) -> Option<u64> {
        self.snapshot.as_ref()?.chance
    }

    /// Returns the secret that the next world must have, so that the student's certificates stay valid. A new lab takes
    /// the random one.
    pub fn secret(&mut self, random: u64) -> u64 {
        *self.secret.get_or_insert(random)
    }

    /// Boots the lab and serves the page. Returns the lab if it has to restart in a new world.
    pub fn run(mut self, world: World) -> BoxFuture<'static, Option<Standalone>> {
        Box::pin(async move {
            let lab = match self.boot(&world).await {
                Ok(lab) => Arc::new(lab),
                Err(failure) => return self.stop(Some(&failure), false),
            };
            // These messages were meant for the previous world.
            while self.channel.from_page.try_recv().is_ok() {}
            let notes = std::mem::take(&mut self.notes);
            let ending = tokio::select! {
                biased;
                () = serve(lab.clone(), self.outbox.language, &notes, &mut self.channel) => Ending::Stop,
                ending = lab.ending() => ending,
                never = save_changes(&lab, &*self.machine) => never,
            };
            let Ending::Restart(work) = ending else { return self.stop(None, false) };
            self.outbox.send(&ToPage::Restarting);
            self.begin_with(work.map(|work| *work));
            Some(self)
        })
    }

    async fn boot(&mut self, world: &World) -> Result<LiveLab, Failure> {
        let lab = &self.options.lab.lab;
        if !lab.mode().has_tasks() {
            world.trace().keep(LiveLab::RECORDS_WITHOUT_TASKS);
        }
        let cluster = world.clock().run_accelerated(Cluster::boot(world, &lab.cluster)).await?;
        let flags = lab.cluster.controller_manager.as_ref().map(|spec| &spec.flags);
        if !lab.mode().has_tasks() && flags.is_some_and(|flags| flags.contains_key(PROVISIONER_FLAG)) {
            world.clock().run_accelerated(cluster.install_storage_class()).await?;
        }
        let (session, trouble) = tokio::select! {
        biased;
        started = self.options.start_session(cluster, self.snapshot.as_ref()) => started,
        never = report_replay(world, self.snapshot.as_ref(), &*self.machine, &self.outbox) => never,
        };
        self.notes.extend(trouble.iter().map(|step| LiveLab::different_result(step)));
        self.exam =
            LiveOptions::limit_time(&session, self.snapshot.as_ref(), self.exam, self.machine.calendar());
        let (machine, outbox, points_max) = (self.machine.clone(), self.outbox.clone(), lab.points_max());
        let host = PageStorage { machine, outbox, points: Mutex::default(), points_max, secret: self.secret };
        Ok(LiveLab::new(session, self.options.clone(), host))
    }

    fn stop(self, failure: Option<&Failure>, work_rejected: bool) -> Option<Standalone> {
        let error = failure.map(|failure| ErrorReply::of(failure, self.outbox.language));
        self.outbox.send(&ToPage::Stopped { error, work_rejected });
        None
    }
}

/// Tells the page how much of the saved work has been replayed. Never returns.
async fn report_replay<T>(
    world: &World,
    work: Option<&Snapshot>,
    machine: &dyn Machine,
    outbox: &Outbox,
) -> T {
    let Some(total) = work.map(|work| work.at_ms) else { return std::future::pending().await };
    let began = world.clock().elapsed();
    loop {
        machine.sleep(PROGRESS_INTERVAL).await;
        let done = total.min(millis(world.clock().elapsed() - began));
        outbox.send(&ToPage::Replaying { done, total });
    }
}

/// Saves the lab now, and after every change. Never returns.
async fn save_changes(lab: &LiveLab, machine: &dyn Machine) -> Ending {
    loop {
        // Sending a journal to the page cannot fail.
        let _ = lab.save(None).await;
        machine.sleep(SAVE_PAUSE).await;
        tokio::select! {
            biased;
            () = lab.wait_for_unsaved_work() => {}
            () = tokio::time::sleep(SAVE_INTERVAL_MAX), if lab.session().mode().records_work() => {}
        }
    }
}

struct PageStorage {
    machine: Arc<dyn Machine>,
    outbox: Outbox,
    points: Mutex<Option<u32>>,
    points_max: u32,
    secret: Option<u64>,
}

#[async_trait]
impl Host for PageStorage {
    fn machine(&self) -> &dyn Machine {
        &*self.machine
    }

    async fn write_journal(&self, mut journal: Journal) -> Result<(), Text> {
        journal.header.secret = self.secret;
        let points = *self.points.lock();
        self.outbox.send(&ToPage::Saved { work: journal.to_json(), points, points_max: self.points_max });
        Ok(())
    }

    fn record_score(&self, score: BestScore) -> Result<(), Text> {
        *self.points.lock() = Some(score.points);
        Ok(())
    }
}
