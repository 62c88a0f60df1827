//! Writes the journal of a running lab. A request of a terminal is answered only after the journal is on disk; changes
//! by kubectl and etcdctl are written soon after they happen. A separate thread does the writing, so that the lab does
//! not wait for the disk. It pauses after each write, so that writing takes a small share of the time however long the
//! session gets. A write error does not end the lab: the next command reports it.

use std::convert::Infallible;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::Duration;

use labkit_lab::text;
use labkit_live::journal::Journal;
use labkit_live::{Failure, LiveLab};
use tokio::sync::{Notify, oneshot};

use crate::files::is_disk_full;
use crate::journal::Journals;
use crate::real_time;

/// After a write, the thread pauses for this many times as long as the write took.
const PAUSE_PER_WRITE: u32 = 20;

/// Minimum pause between two writes.
const PAUSE_MIN: Duration = Duration::from_millis(100);

/// Pause after a failed write.
const PAUSE_AFTER_ERROR: Duration = Duration::from_secs(5);

/// How often the journal is written without a change, to record the lab's age.
const WRITE_INTERVAL_MAX: Duration = Duration::from_secs(60);

/// Sends journals to the writing thread, which ends when all clones are dropped.
#[derive(Clone)]
pub(super) struct JournalWriter {
    requests: Sender<WriteRequest>,
    /// Notified when the thread may write again, and when the next write without a change is due.
    wake: Arc<Notify>,
    is_disk_full: Arc<AtomicBool>,
}

struct WriteRequest {
    journal: Journal,
    written: oneshot::Sender<io::Result<()>>,
}

impl JournalWriter {
    pub fn start(journals: Journals) -> JournalWriter {
        let ((requests, received), wake) = (channel(), Arc::new(Notify::new()));
        let writer = JournalWriter { requests, wake: wake.clone(), is_disk_full: Arc::default() };
        #[expect(clippy::disallowed_methods, reason = "a blocking task of Tokio would delay a fast-forward")]
        std::thread::spawn(move || write_all(&journals, &received, &wake));
        writer
    }

    /// Returns when the journal is on disk.
    pub async fn write(&self, journal: Journal) -> io::Result<()> {
        let (written, outcome) = oneshot::channel();
        // If the thread has ended, `written` is dropped.
        let _ = self.requests.send(WriteRequest { journal, written });
        let outcome = outcome.await.unwrap_or_else(|_| Err(io::Error::other("the writer thread has ended")));
        self.is_disk_full.store(outcome.as_ref().is_err_and(is_disk_full), Ordering::Relaxed);
        outcome
    }

    /// Fails if the last write has failed because the disk is full, which the student can correct.
    pub fn permit_loss(&self) -> Result<(), Failure> {
        if !self.is_disk_full.load(Ordering::Relaxed) {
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
                () = self.wake.notified() => {}
            }
            // After an error, the next request tries again and reports it.
            let _ = lab.save(None).await;
            self.wake.notified().await;
        }
    }
}

fn write_all(journals: &Journals, requests: &Receiver<WriteRequest>, wake: &Notify) {
    let mut next = WRITE_INTERVAL_MAX;
    loop {
        next = match requests.recv_timeout(next) {
            Ok(WriteRequest { journal, written }) => {
                let began = real_time::now();
                let outcome = journals.write(&journal);
                let rest = if outcome.is_ok() { PAUSE_MIN } else { PAUSE_AFTER_ERROR };
                // The receiver may have been dropped.
                let _ = written.send(outcome);
                rest.max(began.elapsed() * PAUSE_PER_WRITE)
            }
            Err(RecvTimeoutError::Timeout) => {
                wake.notify_one();
                WRITE_INTERVAL_MAX
            }
            Err(RecvTimeoutError::Disconnected) => return,
        }
    }
}
