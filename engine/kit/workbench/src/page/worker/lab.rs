//! A lab in a worker. In each turn it receives the page's messages, and advances by the real time since the last turn.

use std::sync::Arc;
use std::time::Duration;

use labkit_course::LabFolder;
use labkit_live::Machine;
use labkit_live::session::WorkPosition;
use labkit_screen::layout::millis;
use labkit_sim::watch;
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};

use super::grading::Graded;
use super::handover::Handover;
use super::machine::WorkerMachine;
use super::schedule::{Schedule, is_command};
use super::world::{End, LabWorld};
use super::{Platform, ToWorker};
use crate::page::Channel;
use crate::page::messages::Start;
use crate::page::standalone::Standalone;

/// The most time that passes in one turn. After a longer pause, for example in a sleeping tab, the lab continues where it
/// was.
const STEP_MAX: Duration = Duration::from_secs(1);

/// The resolution of Tokio's timers.
const STEP_MIN: Duration = Duration::from_millis(1);

/// Limits of the pause between two turns. It is short after a message from the page, so that commands respond quickly,
/// and long in an idle lab, because waking up costs more than the work of a turn.
const PAUSE_MIN: Duration = Duration::from_millis(4);
const PAUSE_MAX: Duration = Duration::from_millis(500);

/// Real time after which a fast-forward lets the worker receive messages.
const BUSY_MAX: Duration = Duration::from_millis(50);

/// Whether a lab needs its next turn at once.
enum Activity {
    Busy,
    Idle,
}

/// A lab that runs only while its worker calls [`WorkerLab::turn`].
pub struct WorkerLab {
    /// The page's first message, without its work.
    start: Start,
    folder: LabFolder,
    machine: Arc<WorkerMachine>,
    to_lab: UnboundedSender<String>,
    saves: watch::Receiver<u64>,
    world: Option<LabWorld>,
    /// The lab for which the next turn starts a new world.
    next_lab: Option<Standalone>,
    schedule: Schedule,
    /// Set while the worker takes a checkpoint, with the messages that wait for it.
    held_messages: Option<Vec<String>>,
    /// The uptime up to which the lab has advanced.
    advanced_until: Duration,
    /// The uptime at the page's last message.
    last_message: Duration,
}

impl WorkerLab {
    /// Creates the lab. `output` gets the messages for the page and for the worker. If the lab cannot start, sends
    /// the reason to the page and returns `None`.
    pub fn new(
        start: Start,
        folder: LabFolder,
        platform: Arc<dyn Platform>,
        output: UnboundedSender<String>,
    ) -> Option<WorkerLab> {
        let (to_lab, from_page) = unbounded_channel();
        let channel = Channel { from_page, to_page: output.clone() };
        let machine = Arc::new(WorkerMachine::new(platform, output, start.forbidden.clone()));
        let lab =
            Standalone::new(&start, folder.clone(), machine.clone(), channel, machine.platform.random())?;
        let now = machine.uptime();
        Some(WorkerLab {
            start: Start { work: None, ..start },
            folder,
            machine,
            to_lab,
            saves: lab.host.saves.subscribe(),
            world: None,
            next_lab: Some(lab),
            schedule: Schedule::default(),
            held_messages: None,
            advanced_until: now,
            last_message: now,
        })
    }

    /// Continues a restored checkpoint with a new `output`. `input` is the `start` of a new page, or comes from
    /// [`WorkerLab::hand_over`]. Returns `None` if the checkpoint does not fit. Its output must then be ignored.
    pub fn resume(self, input: &str, output: UnboundedSender<String>) -> Option<WorkerLab> {
        let handover = serde_json::from_str::<Handover>(input).ok();
        let start = match &handover {
            Some(handover) => handover.start(&self.start),
            None => Start::parse(input).ok()?,
        };
        if start.lab != self.start.lab
            || start.shape != self.start.shape
            || start.practice != self.start.practice
            || start.forbidden != self.start.forbidden
        {
            return None;
        }
        let mut resumed = WorkerLab::new(start, self.folder, self.machine.platform.clone(), output)?;
        let mut lab = resumed.next_lab.take()?;
        match handover {
            Some(handover) => handover.apply(&mut lab).ok()?,
            None => resumed.schedule = self.schedule.after_reload(),
        }
        self.machine.release_tasks();
        let world = self.world?;
        if !world.resume(lab) {
            return None;
        }
        Some(WorkerLab { world: Some(world), ..resumed })
    }

    /// After a move, selects the checkpoint that is closest to its destination, if any leads there.
    pub fn hand_over(&self, checkpoints: &[WorkPosition]) {
        let Some(lab) = &self.next_lab else { return };
        let Some(snapshot) = &lab.restart.snapshot else { return };
        // At the time of the destination itself, the command that is undone may already have been under way.
        let leads_there =
            |position: &WorkPosition| position.at_ms < snapshot.at_ms && snapshot.follows(position);
        let candidates = checkpoints.iter().enumerate().filter(|(_, position)| leads_there(position));
        if let Some((index, _)) = candidates.max_by_key(|(_, position)| position.at_ms) {
            let input = serde_json::to_string(&Handover::of(lab)).expect("a handover is plain data");
            ToWorker::Handover { index, input }.send(&self.machine.output);
        }
    }

    /// Delivers the page's messages and advances the lab. Returns the time until the next turn is due, or `None` if
    /// the lab has ended.
    pub fn turn(&mut self, mut messages: Vec<String>) -> Option<Duration> {
        let began = self.machine.uptime();
        if let Some(lab) = self.next_lab.take() {
            // The old world is freed first, because the memory of a module never shrinks.
            self.world = None;
            self.world = Some(LabWorld::new(lab, self.machine.platform.random()));
        }
        if let Some(held) = self.held_messages.take() {
            // A step with the time of the checkpoint could have been under way in it.
            self.world.as_ref()?.step(STEP_MIN);
            messages.splice(0..0, held);
        } else if messages.iter().any(|message| is_command(message)) {
            // An undo returns to the state before a command, so the command waits for the checkpoint.
            let is_requested = self.request_checkpoint();
            if is_requested {
                self.held_messages = Some(messages);
                return Some(Duration::ZERO);
            }
        }
        for message in messages {
            self.last_message = began;
            self.deliver(message);
        }
        match self.advance(began)? {
            Activity::Busy => {
                self.advanced_until = self.machine.uptime();
                return Some(Duration::ZERO);
            }
            Activity::Idle => {}
        }
        self.store_checkpoint(began);
        let pause = ((began - self.last_message) / 2).clamp(PAUSE_MIN, PAUSE_MAX);
        Some(pause.min(self.machine.wake_sleepers()))
    }

    fn deliver(&self, message: String) {
        match Graded::parse(&message) {
            Some(graded) => self.machine.finish_grading(graded),
            // The lab no longer receives if it has stopped.
            None => drop(self.to_lab.send(message)),
        }
    }

    /// Runs the world for the real time since the last turn. Returns `None` if the lab has ended.
    fn advance(&mut self, began: Duration) -> Option<Activity> {
        let due = Duration::from_millis(millis(began - self.advanced_until));
        self.advanced_until += due;
        let mut by = due.min(STEP_MAX);
        let world = self.world.as_mut()?;
        let next = loop {
            self.machine.wake_sleepers();
            let is_busy = world.step(std::mem::take(&mut by));
            match world.take_end() {
                None if is_busy && self.machine.uptime() - began < BUSY_MAX => {}
                None if is_busy => return Some(Activity::Busy),
                None => return Some(Activity::Idle),
                Some(End::Stopped) => return None,
                Some(End::Diverged(lab)) => break lab,
                Some(End::Moved(lab)) => {
                    ToWorker::Move.send(&self.machine.output);
                    break lab;
                }
            }
        };
        self.next_lab = Some(*next);
        self.schedule = Schedule::default();
        Some(Activity::Busy)
    }

    /// Asks the worker to keep a checkpoint in memory, unless it has a recent one. Returns whether it has asked.
    fn request_checkpoint(&mut self) -> bool {
        let Some(position) = self.world.as_ref().and_then(LabWorld::position) else { return false };
        if !self.schedule.needs_kept(&position) {
            return false;
        }
        self.schedule.note_kept(&position);
        ToWorker::Keep { position }.send(&self.machine.output);
        true
    }

    /// Asks the worker to store a checkpoint for a reload, if one is due and the stored one is out of date.
    fn store_checkpoint(&mut self, now: Duration) {
        if self.start.storage_key.is_none() {
            return;
        }
        self.schedule.note_saves(*self.saves.borrow(), now);
        if self.schedule.take_due_store(now).is_none() {
            return;
        }
        let Some(world) = &self.world else { return };
        let Some(position) = world.position() else { return };
        if !self.schedule.needs_stored(&position) {
            return;
        }
        self.schedule.note_stored(&position, now);
        world.save();
        ToWorker::Store { position }.send(&self.machine.output);
        self.held_messages = Some(Vec::new());
    }
}
