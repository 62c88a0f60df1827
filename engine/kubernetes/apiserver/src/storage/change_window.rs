//! The window of recent changes that watches read. Counterpart: `storage/cacher/watch_cache.go`.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use labkit_client::WatchEventInfo;
use labkit_sim::RecordId;
use parking_lot::{Mutex, MutexGuard};

use crate::storage::Entry;

/// Minimum and maximum capacity of the window.
const CAPACITY_MIN: usize = 100;
const CAPACITY_MAX: usize = 102_400;

/// A full window grows if its oldest change is younger than this.
const EVENT_FRESH_DURATION: Duration = Duration::from_secs(75);

/// Number of recent changes whose encoded events are kept. A watch that lags further behind encodes its events again.
const ENCODED_MAX: usize = 256;

/// Number of recent changes whose previous object stays decoded, for the selectors of watches.
const PREVIOUS_DECODED_MAX: usize = 8;

/// A write or deletion of an object.
#[derive(Debug)]
pub(crate) struct Change {
    /// Key below the kind's prefix.
    pub key: Arc<str>,
    /// The object after the change. For a deletion, its last state with the revision of the deletion.
    pub entry: Arc<Entry>,
    pub is_deletion: bool,
    /// The object before the change.
    pub previous: Option<Arc<Entry>>,
    pub cause: Option<RecordId>,
    /// When the cache received the change, on the lab's clock.
    pub time: Duration,
    encoded: Mutex<Option<Box<EncodedEvent>>>,
}

/// The encoded event and the trace note of a change, shared by all watches.
#[derive(Debug, Default)]
struct EncodedEvent {
    /// JSON events without and with managedFields.
    lines: [Option<Bytes>; 2],
    note: Option<Arc<WatchEventInfo>>,
}

impl Change {
    pub fn new(
        key: Arc<str>,
        entry: Arc<Entry>,
        is_deletion: bool,
        previous: Option<Arc<Entry>>,
        cause: Option<RecordId>,
        time: Duration,
    ) -> Change {
        Change { key, entry, is_deletion, previous, cause, time, encoded: Mutex::default() }
    }

    /// Event type for a watch without selectors.
    pub fn kind(&self) -> &'static str {
        match (&self.previous, self.is_deletion) {
            (_, true) => "DELETED",
            (Some(_), false) => "MODIFIED",
            (None, false) => "ADDED",
        }
    }

    /// Returns the JSON event of this change; `encode` runs at the first call.
    pub fn line(&self, managed_fields: bool, encode: impl FnOnce() -> Bytes) -> Bytes {
        let mut event = self.encoded();
        event.get_or_insert_default().lines[usize::from(managed_fields)].get_or_insert_with(encode).clone()
    }

    /// Returns the trace note of this change; `create` runs at the first call.
    pub fn note(&self, create: impl FnOnce() -> WatchEventInfo) -> Arc<WatchEventInfo> {
        let mut event = self.encoded();
        event.get_or_insert_default().note.get_or_insert_with(|| Arc::new(create())).clone()
    }

    fn encoded(&self) -> MutexGuard<'_, Option<Box<EncodedEvent>>> {
        self.encoded.lock()
    }
}

/// A ring buffer of changes with consecutive numbers.
#[derive(Debug)]
pub(crate) struct ChangeWindow {
    changes: VecDeque<Arc<Change>>,
    /// Number of the oldest change in the buffer.
    first: u64,
    capacity: usize,
    /// The window has all changes after this revision.
    complete_after: i64,
}

impl ChangeWindow {
    /// An empty window for objects listed at `revision`.
    pub fn since(revision: i64) -> ChangeWindow {
        ChangeWindow { changes: VecDeque::new(), first: 0, capacity: CAPACITY_MIN, complete_after: revision }
    }

    pub fn capacity(&self) -> usize {
        self.capacity
    }

    pub fn push(&mut self, change: Change) {
        if self.changes.len() >= self.capacity {
            let is_fresh =
                |index: usize| change.time.saturating_sub(self.changes[index].time) < EVENT_FRESH_DURATION;
            if is_fresh(0) && self.capacity < CAPACITY_MAX {
                self.capacity = (self.capacity * 2).min(CAPACITY_MAX);
            } else if !is_fresh(self.capacity - self.capacity / 4) && self.capacity > CAPACITY_MIN {
                self.capacity = (self.capacity / 2).max(CAPACITY_MIN);
            }
            while self.changes.len() >= self.capacity {
                let oldest = self.changes.pop_front().expect("it is full");
                self.complete_after = oldest.entry.revision;
                self.first += 1;
            }
        }
        self.changes.push_back(Arc::new(change));
        if let Some(previous) =
            self.changes.iter().nth_back(PREVIOUS_DECODED_MAX).and_then(|old| old.previous.as_ref())
        {
            previous.drop_decoded();
        }
        if let Some(index) = self.changes.len().checked_sub(ENCODED_MAX + 1) {
            *self.changes[index].encoded() = None;
        }
    }

    /// Returns the number of the first change after `revision`. Fails with the oldest possible revision if `revision`
    /// is older.
    pub fn cursor_after(&self, revision: i64) -> Result<u64, i64> {
        if revision < self.complete_after {
            return Err(self.complete_after);
        }
        let skipped = self.changes.partition_point(|change| change.entry.revision <= revision);
        Ok(self.first + skipped as u64)
    }

    /// The number of the oldest change.
    pub fn first(&self) -> u64 {
        self.first
    }

    /// The number that the next change will get.
    pub fn end(&self) -> u64 {
        self.first + self.changes.len() as u64
    }

    /// Returns the change with this number; `None` if it has not happened yet, `Expired` if it left the window.
    pub fn get(&self, number: u64) -> Result<Option<Arc<Change>>, Expired> {
        let index = number.checked_sub(self.first).ok_or(Expired)?;
        Ok(usize::try_from(index).ok().and_then(|index| self.changes.get(index)).cloned())
    }
}

/// The change left the window before it was read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Expired;

#[cfg(test)]
mod tests {
    use super::*;
    use labkit_api::Object;

    fn change(revision: i64, at: u64) -> Change {
        let entry = Arc::new(Entry::unstored(Object::default()).with_revision(revision));
        Change::new("x".into(), entry, false, None, None, Duration::from_secs(at))
    }

    #[test]
    fn a_cursor_starts_after_its_revision() {
        let mut window = ChangeWindow::since(10);
        window.push(change(12, 0));
        window.push(change(15, 0));
        assert_eq!(window.cursor_after(9), Err(10));
        assert_eq!(window.cursor_after(10), Ok(0));
        assert_eq!(window.cursor_after(12), Ok(1));
        assert_eq!(window.cursor_after(99), Ok(2));
        assert_eq!(window.get(1).unwrap().unwrap().entry.revision, 15);
        assert!(window.get(2).unwrap().is_none());
    }

    #[test]
    fn the_window_grows_while_its_changes_are_recent() {
        let mut window = ChangeWindow::since(0);
        for revision in 1..=150 {
            window.push(change(revision, 0));
        }
        assert_eq!(window.cursor_after(0), Ok(0));
        for revision in 151..=300 {
            window.push(change(revision, 100));
        }
        assert_eq!(window.cursor_after(0), Err(100));
        assert_eq!(window.get(0).err(), Some(Expired));
    }

    #[test]
    fn the_window_shrinks_when_its_changes_are_old() {
        let mut window = ChangeWindow::since(0);
        for revision in 1..=400 {
            window.push(change(revision, 0));
        }
        window.push(change(401, 100));
        assert_eq!(window.cursor_after(0), Err(201));
        window.push(change(402, 200));
        assert_eq!(window.cursor_after(0), Err(302));
    }
}
