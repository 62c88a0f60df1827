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

    /// Returns whether a command at this position needs a new checkpoint, which then counts as taken.
    pub fn keep(&mut self, position: &WorkPosition) -> bool {
        renew(&mut self.kept, position, KEPT_AGE_MS_MAX)
    }

    /// Whether it is time to call [`Schedule::store`].
    pub fn is_store_due(&mut self, saves: u64, now: Duration) -> bool {
        if saves != self.saves {
            self.saves = saves;
            self.due.get_or_insert(self.earliest.max(now + STORE_DELAY));
        }
        self.due.take_if(|due| *due <= now).is_some()
    }

    /// Returns whether the stored checkpoint has to be replaced, which then counts as done.
    pub fn store(&mut self, position: &WorkPosition, now: Duration) -> bool {
        if !renew(&mut self.stored, position, STORED_AGE_MS_MAX) {
            return false;
        }
        self.kept = Some(position.clone());
        self.earliest = now + STORE_INTERVAL;
        true
    }
}

fn renew(last: &mut Option<WorkPosition>, position: &WorkPosition, age_ms_max: u64) -> bool {
    let is_current = last.as_ref().is_some_and(|last| {
        last.state == position.state && (last.at_ms..last.at_ms + age_ms_max).contains(&position.at_ms)
    });
    if !is_current {
        *last = Some(position.clone());
    }
    !is_current
}

/// Whether a message of the page may begin something that the student can undo.
pub(super) fn is_command(message: &str) -> bool {
    match FromPage::parse(message) {
        Ok(FromPage::Input { text, .. }) => text.contains(['\r', '\n']),
        Ok(FromPage::Edited { text, .. }) => text.is_some(),
        Ok(FromPage::Request { request, .. }) => {
            serde_json::from_value(request).is_ok_and(|request| acts(&request))
        }
        _ => false,
    }
}

fn acts(request: &Request) -> bool {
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
