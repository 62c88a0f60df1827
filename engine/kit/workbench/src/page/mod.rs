//! The protocol between a lab's page and the lab. It is the same for a lab in a web worker and behind `labkit book serve`.
//!
//! - `messages`: the JSON messages. `connection`: answers them in a running lab.
//! - `terminal`: a shell on the workstation. `editor`: the page's editor, for `vi` and `kubectl edit`.
//! - `playground`: the lab without tasks, and its shapes.
//! - `stateless`: merges and exports work for a page without a running lab. `question`: grades such work for a
//!   practice exam. `practice_exam`: draws such an exam, and scores it.
//! - `today`: the review and the topics, from the student's record.
//! - `typescript`: a test that generates the types of the page's scripts.
//! - `standalone`: runs a lab on a host without storage, so that the page stores the work (`storage`).
//! - `worker`: runs such a lab in a web worker, with checkpoints.
//!
//! Invariants: a page reaches only the simulated workstation, never the host's files or shell. A terminal sends output
//! only as fast as the page acknowledges it.

mod connection;
mod editor;
mod messages;
pub mod playground;
mod practice_exam;
mod question;
mod standalone;
mod stateless;
mod storage;
mod terminal;
mod today;
#[cfg(test)]
pub(crate) mod typescript;
mod worker;

use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

pub use connection::serve;
pub use messages::{Start, ended, restarting, stopped};
pub use playground::{Shape, playground};
pub use practice_exam::{ExamMessage, answer_practice_exam};
pub use question::grade_question;
pub use standalone::Standalone;
pub use stateless::{answer, is_question};
pub use today::{ProgressOnDisk, ScoreOnDisk, TodayRequest, answer_today};
pub use worker::{GradingJob, Platform, WorkerLab};

/// The lab's end of a connection. Each message is a JSON text.
#[derive(Debug)]
pub struct Channel {
    pub from_page: UnboundedReceiver<String>,
    pub to_page: UnboundedSender<String>,
}

impl Channel {
    /// Returns a new channel, with the sender and the receiver of the page.
    pub fn open() -> (Channel, UnboundedSender<String>, UnboundedReceiver<String>) {
        let (to_lab, from_page) = unbounded_channel();
        let (to_page, from_lab) = unbounded_channel();
        (Channel { from_page, to_page }, to_lab, from_lab)
    }
}
