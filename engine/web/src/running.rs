//! A lab in a worker. In each turn it receives the page's messages, and advances by the real time since the last turn.

use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use labkit_lab::LabFolder;
use labkit_live::Machine;
use labkit_live::page::{Channel, Standalone, Start};
use labkit_sim::Stepped;
use tokio::sync::{mpsc, oneshot};

use crate::machine::Worker;
use crate::output;

/// The most time that passes in one turn. After a longer pause, for example in a sleeping tab, the lab continues where it
/// was.
const STEP_MAX: Duration = Duration::from_secs(1);

/// Limits of the pause between two turns. It is short after a message from the page, so that commands respond quickly,
/// and long in an idle lab, because waking up costs more than the work of a turn.
const PAUSE_MIN: Duration = Duration::from_millis(4);
const PAUSE_MAX: Duration = Duration::from_millis(500);

/// Real time after which a fast-forward lets the worker receive messages.
const BUSY_MAX: Duration = Duration::from_millis(50);

pub(crate) struct RunningLab {
    worker: Arc<Worker>,
    to_lab: mpsc::UnboundedSender<String>,
    world: Option<LabWorld>,
    /// The uptime up to which the lab has advanced.
    advanced: Duration,
    /// The uptime at the page's last message.
    last_message: Duration,
}

/// A world that lasts until the lab stops or is reset.
struct LabWorld {
    stepped: Stepped,
    /// The lab that continues in a new world, if any.
    next: oneshot::Receiver<Option<Standalone>>,
}

impl LabWorld {
    fn new(mut lab: Standalone) -> LabWorld {
        let random = || RandomState::new().hash_one(());
        // JavaScript and YAML parsers keep only 53 bits of a number.
        let (seed, secret) = (lab.seed().unwrap_or(random() >> 12), lab.secret(random()));
        let (sender, next) = oneshot::channel();
        let run = |world| lab.run(world).map(|next| drop(sender.send(next))).boxed();
        LabWorld { stepped: Stepped::new(seed, secret, run), next }
    }
}

impl RunningLab {
    /// Returns `None` if the lab cannot start. The page has then been told why.
    pub(crate) fn new(start: Start, lab: LabFolder) -> Option<RunningLab> {
        let (channel, to_lab, from_lab) = Channel::open();
        output::connect(from_lab, &start.forbidden);
        let worker = Arc::new(Worker::new());
        let world = Standalone::new(start, lab, worker.clone(), channel).map(LabWorld::new);
        let now = worker.uptime();
        let running = RunningLab { worker, to_lab, world, advanced: now, last_message: now };
        output::flush();
        running.world.is_some().then_some(running)
    }

    /// Returns the time until the next turn is due, or `None` if the lab has ended.
    pub(crate) fn turn(&mut self, messages: Vec<String>) -> Option<Duration> {
        let began = self.worker.uptime();
        for message in messages {
            self.last_message = began;
            // The lab no longer receives if it has stopped.
            let _ = self.to_lab.send(message);
        }
        // Tokio's timers count whole milliseconds.
        let due = Duration::from_millis((began - self.advanced).as_millis() as u64);
        self.advanced += due;
        let mut is_busy = self.step(due.min(STEP_MAX))?;
        while is_busy && self.worker.uptime() - began < BUSY_MAX {
            is_busy = self.step(Duration::ZERO)?;
        }
        if is_busy {
            self.advanced = self.worker.uptime();
            return Some(Duration::ZERO);
        }
        let pause = ((began - self.last_message) / 2).clamp(PAUSE_MIN, PAUSE_MAX);
        Some(pause.min(self.worker.wake_sleepers()))
    }

    /// Returns whether the lab has more work at once, or `None` if it has ended.
    fn step(&mut self, by: Duration) -> Option<bool> {
        self.worker.wake_sleepers();
        let world = self.world.as_mut()?;
        let is_skipping = world.stepped.step(by);
        let ended = world.next.try_recv();
        output::flush();
        let Ok(next) = ended else { return Some(self.worker.run_gradings() || is_skipping) };
        // The old world is freed first, because the memory of a module never shrinks.
        self.world = None;
        self.world = Some(LabWorld::new(next?));
        Some(true)
    }
}
