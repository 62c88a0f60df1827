//! Decides when a checkpoint is worth its cost: a copy of the memory, and for a reload a write to the disk.

use std::time::Duration;

use labkit_live::protocol::{Property, Request};
use labkit_live::session::WorkPosition;

use crate::page::messages::FromPage;

/// Lab time after which an unchanged state gets a new checkpoint, in memory and in the storage. A restored lab has to
/// catch up with this much.
const KEPT_AGE_MS_MAX: u64 = 20_000;
const STORED_AGE_MS_MAX: u64 = 15 * 60_000;

/// Real time from a save to its checkpoint, in which most commands end.
const STORE_DELAY: Duration = Duration::from_secs(1);

/// Real time between two stored checkpoints.
const STORE_INTERVAL: Duration = Duration::from_secs(10);

/// The positions of the latest checkpoint in memory (`kept`) and in the browser's storage (`stored`).
#[derive(Debug, Default)]
pub(super) struct Schedule {
    kept: Option<WorkPosition>,
    stored: Option<WorkPosition>,
    /// The number of saves when the stored checkpoint was last compared with the lab.
    saves: u64,
    /// The uptime of the next comparison, and its lower limit.
    due: Option<Duration>,
    earliest: Duration,
}

impl Schedule {
    /// Returns the schedule for a new worker that has started from the stored checkpoint.
    pub fn after_reload(&self) -> Schedule {
        Schedule { stored: self.stored.clone(), ..Schedule::default() }
    }

    /// Whether a command at this position needs a new checkpoint in memory.
    pub fn needs_kept(&self, position: &WorkPosition) -> bool {
        !is_recent(self.kept.as_ref(), position, KEPT_AGE_MS_MAX)
    }

    pub fn note_kept(&mut self, position: &WorkPosition) {
        self.kept = Some(position.clone());
    }

    /// Schedules a comparison of the stored checkpoint with the lab, if the number of saves has changed.
    pub fn note_saves(&mut self, saves: u64, now: Duration) {
        if saves != self.saves {
            self.saves = saves;
            self.due.get_or_insert(self.earliest.max(now + STORE_DELAY));
        }
    }

    /// Removes the scheduled comparison if its time has come, and returns that time.
    pub fn take_due_store(&mut self, now: Duration) -> Option<Duration> {
        self.due.take_if(|due| *due <= now)
    }

    /// Whether the stored checkpoint has to be replaced.
    pub fn needs_stored(&self, position: &WorkPosition) -> bool {
        !is_recent(self.stored.as_ref(), position, STORED_AGE_MS_MAX)
    }

    /// Notes a stored checkpoint. The worker keeps it in memory, too.
    pub fn note_stored(&mut self, position: &WorkPosition, now: Duration) {
        self.stored = Some(position.clone());
        self.note_kept(position);
        self.earliest = now + STORE_INTERVAL;
    }
}

/// Whether a checkpoint has the same work as `position`, and is less than `age_ms_max` behind it.
fn is_recent(checkpoint: Option<&WorkPosition>, position: &WorkPosition, age_ms_max: u64) -> bool {
    let Some(checkpoint) = checkpoint else { return false };
    let recent_times = checkpoint.at_ms..checkpoint.at_ms + age_ms_max;
    checkpoint.state == position.state && recent_times.contains(&position.at_ms)
}

/// Whether a message of the page may begin something that the student can undo.
pub(super) fn is_command(message: &str) -> bool {
    match FromPage::parse(message) {
        Ok(FromPage::Input { text, .. }) => text.contains(['\r', '\n']),
        Ok(FromPage::Edited { text, .. }) => text.is_some(),
        Ok(FromPage::Request { request, .. }) => {
            serde_json::from_value(request).is_ok_and(|request| may_change_work(&request))
        }
        _ => false,
    }
}

fn may_change_work(request: &Request) -> bool {
    match request {
        Request::Clock(clock) => clock.forward_ms > 0,
        Request::Raft(raft) => raft.raft.is_some(),
        Request::Answer(_)
        | Request::Next(_)
        | Request::OpenNext(_)
        | Request::Fault(_)
        | Request::Heal(_)
        | Request::StopComponent(_)
        | Request::StartComponent(_)
        | Request::Pause(_)
        | Request::Load(_)
        | Request::WriteFile(_) => true,
        _ => request.has(Property::Moves),
    }
}
