//! Stores the work of a running lab. A request of a terminal is answered only after its changes are on disk; changes by
//! kubectl and etcdctl are stored soon after they happen. A separate thread does the writing, so that the lab does not
//! wait for the disk. It pauses after each write, so that writing takes a small share of the time. A write error does not
//! end the lab: the next command reports it.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::Duration;

use labkit_live::LiveLab;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use labkit_work::{Changes, Work};
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};

use super::reserve::Reserve;
use crate::storage::{Copies, SavedWork, StoreError, real_time};

/// After a write, the thread pauses for this many times as long as the write took.
const PAUSE_PER_WRITE: u32 = 20;

/// Minimum pause between two writes.
const PAUSE_MIN: Duration = Duration::from_millis(100);

/// Pause after a failed write.
const PAUSE_AFTER_ERROR: Duration = Duration::from_secs(5);

/// How often the lab is saved without a change, to record the lab's age.
const WRITE_INTERVAL_MAX: Duration = Duration::from_secs(60);

/// Sends changes to the writing thread, which ends when all clones are dropped.
#[derive(Clone)]
pub(super) struct WorkWriter {
    messages: Sender<Message>,
    shared: Arc<Shared>,
}

#[derive(Default)]
struct Shared {
    /// Notified when the thread may write again, and when the next write without a change is due.
    wake: Notify,
    status: Mutex<DiskStatus>,
}

#[derive(Default)]
struct DiskStatus {
    /// Whether the last write has failed for lack of space.
    is_full: bool,
    warnings: Vec<Text>,
}

enum Message {
    Store { changes: Changes, stored: oneshot::Sender<Result<(), Text>> },
    Pause,
}

impl WorkWriter {
    /// Starts the writing thread. `work` is what the lab begins with.
    pub fn start(saved: SavedWork, work: Work) -> WorkWriter {
        let (messages, received) = channel();
        let shared = Arc::new(Shared::default());
        let writer = WorkWriter { messages, shared: shared.clone() };
        let reserve = Reserve::of(&saved);
        #[expect(clippy::disallowed_methods, reason = "a blocking task of Tokio would delay a fast-forward")]
        std::thread::spawn(move || write_all(Copies::new(saved, work), &reserve, &received, &shared));
        writer
    }

    /// Returns when the changes are on disk.
    pub async fn store(&self, changes: Changes) -> Result<(), Text> {
        let (stored, outcome) = oneshot::channel();
        // If the thread has ended, `stored` is dropped.
        let _ = self.messages.send(Message::Store { changes, stored });
        outcome.await.unwrap_or_else(|_| Err(Text::plain("the writer thread has ended")))
    }

    /// Returns a warning about a problem that has not made a write fail.
    pub fn take_warning(&self) -> Option<Text> {
        self.shared.status.lock().warnings.pop()
    }

    /// Fails if the last write has failed because the disk is full, which the student can correct.
    pub fn permit_loss(&self) -> Result<(), Failure> {
        if !self.shared.status.lock().is_full {
            return Ok(());
        }
        let message = text!("your latest work cannot be saved, because the disk is full");
        Err(Failure::usage(message).next(text!("free up space, then try again; or run labkit submit --out DIR with a folder on another disk, then labkit stop --force")))
    }

    /// Saves the lab after every change, until the future is dropped.
    pub async fn save_changes(&self, lab: &LiveLab) -> Infallible {
        loop {
            tokio::select! {
                biased;
                () = lab.wait_for_unsaved_work() => {}
                () = self.shared.wake.notified() => {}
            }
            // After an error, the next request tries again and reports it.
            let _ = lab.save(None).await;
            // A save without changes has not reached the thread.
            let _ = self.messages.send(Message::Pause);
            self.shared.wake.notified().await;
        }
    }
}

/// The loop of the writing thread. It wakes the lab when the pause after a write has passed.
fn write_all(mut copies: Copies, reserve: &Reserve, messages: &Receiver<Message>, shared: &Shared) {
    let mut pause = None;
    loop {
        match messages.recv_timeout(pause.unwrap_or(WRITE_INTERVAL_MAX)) {
            Ok(Message::Store { changes, stored }) => {
                let began = real_time::now();
                let outcome = write(&mut copies, reserve, &changes, &shared.status);
                let pause_min = if outcome.is_ok() { PAUSE_MIN } else { PAUSE_AFTER_ERROR };
                pause = Some(pause_min.max(began.elapsed() * PAUSE_PER_WRITE));
                // The receiver may have been dropped.
                let _ = stored.send(outcome.map_err(|error| error.failure.message));
            }
            Ok(Message::Pause) => pause = pause.or(Some(PAUSE_MIN)),
            Err(RecvTimeoutError::Timeout) => {
                shared.wake.notify_one();
                pause = None;
            }
            Err(RecvTimeoutError::Disconnected) => return,
        }
    }
}

/// Stores changes and updates `status`. If the disk is full, frees the reserve and tries again.
fn write(
    copies: &mut Copies,
    reserve: &Reserve,
    changes: &Changes,
    status: &Mutex<DiskStatus>,
) -> Result<(), StoreError> {
    let is_disk_full =
        |outcome: &Result<(), StoreError>| outcome.as_ref().is_err_and(|error| error.is_disk_full);
    let mut outcome = copies.store(changes);
    let uses_reserve = if is_disk_full(&outcome) { reserve.release() } else { false };
    if uses_reserve {
        outcome = copies.synchronize();
    }
    reserve.fill();
    let mut status = status.lock();
    status.is_full = is_disk_full(&outcome);
    status.warnings.extend(copies.take_warnings());
    if uses_reserve && outcome.is_ok() {
        status.warnings.push(text!(
            "the disk is full. Your work is still being saved in space that labkit has reserved; free up space before that runs out"
        ));
        status.warnings.dedup();
    }
    outcome
}
