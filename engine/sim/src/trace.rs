//! The ordered record of all messages between components. Diagrams, timelines and checks use it, and nothing parses log
//! text.

use std::any::Any;
use std::collections::{BTreeSet, VecDeque};
use std::fmt::Debug;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use crate::watch;
use serde_json::Value;

use crate::clock::Clock;

/// Number of a record. The first is 1, and there are no gaps.
pub type RecordId = u64;

/// Default number of records that the trace keeps. Further records replace the oldest. A graded lab has a few thousand.
const KEPT_MAX: usize = 200_000;

/// The content of a message. Each crate defines the payloads that it sends. They are formatted only when somebody reads
/// the trace.
pub trait Payload: Any + Debug + Send + Sync {
    /// Type of the message in its protocol: `AppendEntries`, `POST`, `Bind`.
    fn kind(&self) -> &str;
    /// The fields as a JSON object.
    fn fields(&self) -> Value;
    /// Whether the message is sent periodically, such as a heartbeat or a lease renewal.
    fn is_routine(&self) -> bool {
        false
    }
}

/// A message, or an event within a component. For an event, `from` equals `to`.
#[derive(Debug, Clone)]
pub struct Record {
    pub id: RecordId,
    /// Time since the start of the world.
    pub at: Duration,
    pub from: Arc<str>,
    pub to: Arc<str>,
    /// The record that caused this one.
    pub cause: Option<RecordId>,
    pub payload: Arc<dyn Payload>,
}

/// A handle to the world's trace. Clones share it.
#[derive(Debug, Clone)]
pub struct Trace {
    inner: Arc<Inner>,
}

#[derive(Debug)]
struct Inner {
    clock: Clock,
    records: Mutex<VecDeque<Record>>,
    names: Mutex<Names>,
    last: watch::Sender<RecordId>,
    kept_max: AtomicUsize,
    with_bodies: AtomicBool,
}

/// Interned component names, which records share.
#[derive(Debug, Default)]
struct Names(BTreeSet<Arc<str>>);

impl Names {
    /// Maximum number of interned names. External clients can choose any name, so the set must be bounded.
    const MAX: usize = 20_000;

    fn intern(&mut self, name: &str) -> Arc<str> {
        if let Some(known) = self.0.get(name) {
            return known.clone();
        }
        if self.0.len() >= Names::MAX {
            self.0.clear();
        }
        let name: Arc<str> = name.into();
        self.0.insert(name.clone());
        name
    }
}

impl Record {
    /// Returns the payload if it has type `T`.
    pub fn payload_as<T: Payload>(&self) -> Option<&T> {
        let payload: &dyn Any = &*self.payload;
        payload.downcast_ref()
    }
}

impl Trace {
    pub(crate) fn new(clock: Clock) -> Trace {
        let (records, names) = (Mutex::default(), Mutex::default());
        let (last, kept_max) = (watch::Sender::new(0), AtomicUsize::new(KEPT_MAX));
        let with_bodies = AtomicBool::new(false);
        Trace { inner: Arc::new(Inner { clock, records, names, last, kept_max, with_bodies }) }
    }

    /// Clears the trace, and sets the number of records that it keeps. With 0, it keeps none, but messages still get
    /// record ids.
    pub fn keep(&self, kept_max: usize) {
        self.inner.kept_max.store(kept_max, Ordering::Relaxed);
        self.inner.records.lock().expect("the trace is never poisoned").clear();
    }

    /// Keeps the full content of external requests from this point on, so that they can be sent again.
    pub fn keep_bodies(&self) {
        self.inner.with_bodies.store(true, Ordering::Relaxed);
    }

    pub fn keeps_bodies(&self) -> bool {
        self.inner.with_bodies.load(Ordering::Relaxed)
    }

    /// Adds a record. Its cause is that of the current task (see [`crate::caused_by`]).
    pub fn record(&self, from: &str, to: &str, payload: impl Payload) -> RecordId {
        self.record_caused(from, to, crate::tasks::current_cause(), payload)
    }

    /// Adds a record with an explicit cause.
    pub fn record_caused(
        &self,
        from: &str,
        to: &str,
        cause: Option<RecordId>,
        payload: impl Payload,
    ) -> RecordId {
        let at = self.inner.clock.elapsed();
        let id = {
            let mut records = self.inner.records.lock().expect("the trace is never poisoned");
            let id = *self.inner.last.borrow() + 1;
            let kept_max = self.inner.kept_max.load(Ordering::Relaxed);
            if records.len() >= kept_max {
                records.pop_front();
            }
            if kept_max > 0 {
                let mut names = self.inner.names.lock().expect("the trace is never poisoned");
                let (from, to) = (names.intern(from), names.intern(to));
                records.push_back(Record { id, at, from, to, cause, payload: Arc::new(payload) });
            }
            id
        };
        self.inner.last.send_replace(id);
        id
    }

    /// Returns the id of the latest record, or 0 if there is none.
    pub fn last_id(&self) -> RecordId {
        *self.inner.last.borrow()
    }

    /// Returns the records after `id`, oldest first.
    pub fn since(&self, id: RecordId) -> Vec<Record> {
        let records = self.inner.records.lock().expect("the trace is never poisoned");
        let first = records.front().map_or(1, |record| record.id);
        records
            .iter()
            .skip(usize::try_from((id + 1).saturating_sub(first)).unwrap_or(usize::MAX))
            .cloned()
            .collect()
    }

    /// Returns all records that the trace still has, oldest first.
    pub fn records(&self) -> Vec<Record> {
        self.since(0)
    }

    /// Waits for a record after `id`. Returns the id of the latest record.
    pub async fn after(&self, id: RecordId) -> RecordId {
        let mut last = self.inner.last.subscribe();
        *last.wait_for(|newest| *newest > id).await.expect("the trace outlives its watchers")
    }
}
