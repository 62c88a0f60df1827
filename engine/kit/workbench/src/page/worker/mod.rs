//! A lab in a web worker, which calls it turn by turn. The other half is `book/theme/engine/running-lab.js`.
//!
//! Between two turns, the worker can copy the lab's whole memory. Such a checkpoint replaces most of a replay after a
//! reload or an undo: the copy gets the current work, and catches up if that work has passed through its own state.
//!
//! - `lab`: the turns, and whether a checkpoint fits. `world`: the cluster that it steps. `machine`: real time.
//! - `schedule`: when checkpoints are taken. `handover`: the state that a move passes to a checkpoint.
//! - `grading`: the replay of a submission, in a second worker.
//!
//! Invariants: a checkpoint is only a cache. Nothing but the session continues from it; the work, the files, the tries and
//! the exam's clock come from outside. A lab that refuses to resume is discarded, and the work is replayed.

pub(crate) mod grading;
mod handover;
mod lab;
mod machine;
mod schedule;
mod world;

use std::time::Duration;

use jiff::Timestamp;
use labkit_live::session::WorkPosition;
use serde::Serialize;
use tokio::sync::mpsc::UnboundedSender;

pub use grading::GradingJob;
pub use lab::WorkerLab;

/// The clocks and the randomness of a worker.
pub trait Platform: Send + Sync {
    /// Returns the real time since a fixed moment. It continues in a restored checkpoint.
    fn uptime(&self) -> Duration;

    /// Returns a function that reads the real date.
    fn calendar(&self) -> fn() -> Timestamp;

    fn random(&self) -> u64;
}

/// A message for the worker itself. The worker acts on it before the next turn.
#[derive(Debug, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(tag = "worker", rename_all = "camelCase")]
pub(super) enum ToWorker {
    /// Take a checkpoint, and keep it in memory.
    Keep { position: WorkPosition },
    /// Also store it for a reload.
    Store { position: WorkPosition },
    /// The next turn begins a replay. Until then, the lab can hand over to a checkpoint.
    Move,
    /// Resume the checkpoint with this index among those that the worker has offered.
    Handover { index: usize, input: String },
    /// Have a second worker run this job. It is a text, because JavaScript would round its numbers.
    Grade { id: u32, job: String },
}

impl ToWorker {
    fn send(&self, output: &UnboundedSender<String>) {
        // The worker no longer listens to a lab that it has replaced.
        let _ = output.send(serde_json::to_string(self).expect("messages are plain data"));
    }
}
