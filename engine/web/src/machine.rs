//! Real time and grading for a lab in a worker. There is only one thread, so both are served between the lab's steps.

use std::time::{Duration, Instant};

use async_trait::async_trait;
use labkit_lab::{GradeOptions, LabFolder, Report, Submission, grade};
use labkit_live::{Failure, Machine};
use parking_lot::Mutex;
use tokio::sync::oneshot;

pub(crate) struct Worker {
    started: Instant,
    waiting: Mutex<Waiting>,
}

#[derive(Default)]
struct Waiting {
    /// Sleeping tasks, with the uptime at which they wake. Dropping the sender wakes the task.
    sleepers: Vec<(Duration, oneshot::Sender<()>)>,
    gradings: Vec<Box<dyn FnOnce() + Send>>,
}

impl Worker {
    #[expect(clippy::disallowed_methods, reason = "the host measures real time")]
    pub(crate) fn new() -> Worker {
        Worker { started: Instant::now(), waiting: Mutex::default() }
    }

    /// Wakes the tasks whose time has come, and returns the time until the next one wakes.
    pub(crate) fn wake_sleepers(&self) -> Duration {
        let (now, sleepers) = (self.uptime(), &mut self.waiting.lock().sleepers);
        let count = sleepers.len();
        sleepers.retain(|(due, task)| *due > now && !task.is_closed());
        if sleepers.len() < count {
            return Duration::ZERO;
        }
        sleepers.iter().map(|(due, _)| *due - now).min().unwrap_or(Duration::MAX)
    }

    /// Grades the submissions that tasks are waiting for. Returns whether there were any.
    pub(crate) fn run_gradings(&self) -> bool {
        let gradings = std::mem::take(&mut self.waiting.lock().gradings);
        let has_any = !gradings.is_empty();
        gradings.into_iter().for_each(|grading| grading());
        has_any
    }
}

#[async_trait]
impl Machine for Worker {
    async fn grade(
        &self,
        lab: LabFolder,
        submission: Submission,
        options: GradeOptions,
    ) -> Result<Report, Failure> {
        let (sender, report) = oneshot::channel();
        let grading = move || drop(sender.send(grade(&lab, &submission, &options)));
        self.waiting.lock().gradings.push(Box::new(grading));
        Ok(report.await.expect("every grading runs"))
    }

    fn uptime(&self) -> Duration {
        self.started.elapsed()
    }

    async fn sleep(&self, duration: Duration) {
        let (sender, woken) = oneshot::channel();
        self.waiting.lock().sleepers.push((self.uptime().saturating_add(duration), sender));
        let _ = woken.await;
    }

    #[expect(clippy::disallowed_methods, reason = "the host knows the real date")]
    fn calendar(&self) -> fn() -> jiff::Timestamp {
        jiff::Timestamp::now
    }
}
