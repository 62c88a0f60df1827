//! Real time and grading for a lab in a worker. There is only one thread, so both are served between the lab's steps.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use jiff::Timestamp;
use labkit_course::{LabFolder, Submission};
use labkit_live::Machine;
use labkit_replay::GradeOptions;
use labkit_reports::report::Report;
use labkit_screen::Failure;
use parking_lot::Mutex;
use tokio::sync::mpsc::UnboundedSender;
use tokio::sync::oneshot;

use super::grading::{Graded, GradingJob};
use super::{Platform, ToWorker};

pub(super) struct WorkerMachine {
    pub platform: Arc<dyn Platform>,
    pub output: UnboundedSender<String>,
    forbidden: Vec<String>,
    waiting: Mutex<Waiting>,
}

#[derive(Default)]
struct Waiting {
    /// Sleeping tasks, with the uptime at which they wake. Dropping the sender wakes the task.
    sleepers: Vec<(Duration, oneshot::Sender<()>)>,
    gradings: BTreeMap<u32, oneshot::Sender<Graded>>,
    last_grading: u32,
}

impl WorkerMachine {
    pub fn new(
        platform: Arc<dyn Platform>,
        output: UnboundedSender<String>,
        forbidden: Vec<String>,
    ) -> WorkerMachine {
        WorkerMachine { platform, output, forbidden, waiting: Mutex::default() }
    }

    /// Wakes the tasks whose time has come, and returns the time until the next one wakes.
    pub fn wake_sleepers(&self) -> Duration {
        let now = self.uptime();
        let sleepers = &mut self.waiting.lock().sleepers;
        let count = sleepers.len();
        sleepers.retain(|(due, task)| *due > now && !task.is_closed());
        if sleepers.len() < count {
            return Duration::ZERO;
        }
        sleepers.iter().map(|(due, _)| *due - now).min().unwrap_or(Duration::MAX)
    }

    /// Passes a result to the request that waits for it, unless that request has ended with its world.
    pub fn finish_grading(&self, graded: Graded) {
        if let Some(task) = self.waiting.lock().gradings.remove(&graded.id) {
            let _ = task.send(graded);
        }
    }

    /// Ends all waits, because another machine serves the lab from now on.
    pub fn release_tasks(&self) {
        *self.waiting.lock() = Waiting::default();
    }

    fn start_grading(&self, job: &GradingJob) -> oneshot::Receiver<Graded> {
        let (sender, result) = oneshot::channel();
        let mut waiting = self.waiting.lock();
        waiting.last_grading += 1;
        let id = waiting.last_grading;
        waiting.gradings.insert(id, sender);
        ToWorker::Grade { id, job: serde_json::to_string(job).expect("a job is plain data") }
            .send(&self.output);
        result
    }
}

#[async_trait]
impl Machine for WorkerMachine {
    async fn grade(
        &self,
        lab: LabFolder,
        submission: Submission,
        options: GradeOptions,
    ) -> Result<Report, Failure> {
        let result = self.start_grading(&GradingJob {
            lab: lab.name().to_owned(),
            forbidden: self.forbidden.clone(),
            submission: submission.to_yaml(),
            options,
        });
        result.await.map_err(|_| Failure::bug("the page of this request is gone"))?.into_report()
    }

    fn uptime(&self) -> Duration {
        self.platform.uptime()
    }

    async fn sleep(&self, duration: Duration) {
        let (sender, woken) = oneshot::channel();
        self.waiting.lock().sleepers.push((self.uptime().saturating_add(duration), sender));
        // Nothing is ever sent: dropping the sender wakes this task.
        let _ = woken.await;
    }

    fn calendar(&self) -> fn() -> Timestamp {
        self.platform.calendar()
    }
}
