//! The ordered record of all messages between components. Diagrams, timelines and checks use it, and nothing parses log
//! text.

use std::any::Any;
use std::collections::VecDeque;
use std::fmt::Debug;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use indexmap::Equivalent;
use parking_lot::Mutex;
use serde_json::Value;
use tokio::sync::Notify;

use crate::LookupMap;
use crate::clock::Clock;

/// Number of a record. The first is 1, and there are no gaps.
pub type RecordId = u64;

/// Default number of records that the trace keeps. Further records replace the oldest. A graded lab has a few thousand.
const KEPT_MAX: usize = 200_000;

/// Maximum number of records that [`Trace::thin_out`] keeps in addition.
const OLDER_MAX: usize = 60_000;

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
    state: Mutex<State>,
    recorded: Notify,
    with_bodies: AtomicBool,
}

#[derive(Debug, Default)]
struct State {
    records: VecDeque<Stored>,
    /// The records before `records` that [`Trace::thin_out`] has kept.
    older: VecDeque<(RecordId, Stored)>,
    /// The newest record that was dropped for lack of room.
    overflowed: RecordId,
    links: LookupMap<Arc<Link>, ()>,
    last_id: RecordId,
    kept_max: usize,
    /// Whether a task has begun to wait since the last record.
    is_awaited: bool,
}

/// A record in less than half the space. Its position gives its id.
#[derive(Debug)]
struct Stored {
    at_ns: u64,
    link: Arc<Link>,
    /// 0 for none.
    cause: RecordId,
    payload: Arc<dyn Payload>,
}

impl Stored {
    fn record(&self, id: RecordId) -> Record {
        Record {
            id,
            at: Duration::from_nanos(self.at_ns),
            from: self.link.0.clone(),
            to: self.link.1.clone(),
            cause: Some(self.cause).filter(|cause| *cause != 0),
            payload: self.payload.clone(),
        }
    }
}

/// Sender and receiver.
type Link = (Arc<str>, Arc<str>);

#[derive(Hash)]
struct BorrowedLink<'a>(&'a str, &'a str);

impl Equivalent<Arc<Link>> for BorrowedLink<'_> {
    fn equivalent(&self, link: &Arc<Link>) -> bool {
        *self.0 == *link.0 && *self.1 == *link.1
    }
}

impl State {
    /// Returns the copy of a link that records share.
    fn link(&mut self, from: &str, to: &str) -> Arc<Link> {
        /// External clients can choose any name, so the number must be bounded.
        const LINKS_MAX: usize = 50_000;
        if let Some((known, ())) = self.links.get_key_value(&BorrowedLink(from, to)) {
            return known.clone();
        }
        if self.links.len() >= LINKS_MAX {
            self.links.clear();
        }
        let link = Arc::new((from.into(), to.into()));
        self.links.insert(link.clone(), ());
        link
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
        let state = Mutex::new(State { kept_max: KEPT_MAX, ..State::default() });
        Trace {
            inner: Arc::new(Inner {
                clock,
                state,
                recorded: Notify::new(),
                with_bodies: AtomicBool::new(false),
            }),
        }
    }

    /// Clears the trace, and sets the number of records that it keeps. With 0, it keeps none, but messages still get
    /// record ids.
    pub fn keep(&self, kept_max: usize) {
        let mut state = self.inner.state.lock();
        state.kept_max = kept_max;
        state.records.clear();
        state.older.clear();
    }

    /// Drops the records from before `until` that `keeps` rejects. Its second argument says whether the record's cause was
    /// rejected.
    pub fn thin_out(&self, until: Duration, keeps: fn(&Record, bool) -> bool) {
        let State { records, older, overflowed, last_id, kept_max, .. } = &mut *self.inner.state.lock();
        while let Some(stored) = records.pop_front_if(|oldest| Duration::from_nanos(oldest.at_ns) < until) {
            let record = stored.record(*last_id - records.len() as u64);
            let is_rejected =
                |cause| cause > *overflowed && older.binary_search_by_key(&cause, |(id, _)| *id).is_err();
            if keeps(&record, record.cause.is_some_and(is_rejected)) {
                if older.len() >= OLDER_MAX.min(*kept_max) {
                    *overflowed = older.pop_front().map_or(0, |(id, _)| id).max(*overflowed);
                }
                older.push_back((record.id, stored));
            }
        }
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
        self.push(from, to, cause, Arc::new(payload))
    }

    pub(crate) fn push(
        &self,
        from: &str,
        to: &str,
        cause: Option<RecordId>,
        payload: Arc<dyn Payload>,
    ) -> RecordId {
        let mut state = self.inner.state.lock();
        if std::mem::take(&mut state.is_awaited) {
            self.inner.recorded.notify_waiters();
        }
        self.store(&mut state, (from, to), cause, payload)
    }

    /// Adds a record that nobody needs to react to. A task that waits in [`Trace::after`] finds it with the next one.
    pub fn record_quietly(
        &self,
        from: &str,
        to: &str,
        cause: Option<RecordId>,
        payload: Arc<dyn Payload>,
    ) -> RecordId {
        self.store(&mut self.inner.state.lock(), (from, to), cause, payload)
    }

    fn store(
        &self,
        state: &mut State,
        (from, to): (&str, &str),
        cause: Option<RecordId>,
        payload: Arc<dyn Payload>,
    ) -> RecordId {
        if state.records.len() >= state.kept_max {
            state.records.pop_front();
            state.overflowed = state.last_id - state.records.len() as u64;
        }
        if state.kept_max > 0 {
            let at_ns = u64::try_from(self.inner.clock.elapsed().as_nanos()).unwrap_or(u64::MAX);
            let link = state.link(from, to);
            state.records.push_back(Stored { at_ns, link, cause: cause.unwrap_or_default(), payload });
        }
        state.last_id += 1;
        state.last_id
    }

    /// Returns the id of the latest record, or 0 if there is none.
    pub fn last_id(&self) -> RecordId {
        self.inner.state.lock().last_id
    }

    /// Returns the records after `id`, oldest first.
    pub fn since(&self, id: RecordId) -> Vec<Record> {
        let State { records, older, last_id, .. } = &*self.inner.state.lock();
        let count = last_id.saturating_sub(id).min(records.len() as u64);
        let recent = records.range(records.len() - count as usize..).zip(last_id - count + 1..);
        let skipped = if count < records.len() as u64 {
            older.len()
        } else {
            older.partition_point(|(own, _)| *own <= id)
        };
        let older = older.range(skipped..).map(|(id, stored)| (stored, *id));
        older.chain(recent).map(|(stored, id)| stored.record(id)).collect()
    }

    /// Returns a record, unless it is old enough to be dropped or thinned out.
    pub fn recent(&self, id: RecordId) -> Option<Record> {
        let State { records, last_id, .. } = &*self.inner.state.lock();
        let later = usize::try_from(last_id.checked_sub(id)?).ok()?;
        records.iter().nth_back(later).map(|stored| stored.record(id))
    }

    /// Returns all records that the trace still has, oldest first.
    pub fn records(&self) -> Vec<Record> {
        self.since(0)
    }

    /// Waits for a record after `id`. Returns the id of the latest record.
    pub async fn after(&self, id: RecordId) -> RecordId {
        loop {
            let recorded = self.inner.recorded.notified();
            {
                let mut state = self.inner.state.lock();
                if state.last_id > id {
                    return state.last_id;
                }
                state.is_awaited = true;
            }
            recorded.await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug)]
    struct Note(&'static str);

    impl Payload for Note {
        fn kind(&self) -> &str {
            self.0
        }

        fn fields(&self) -> Value {
            Value::Null
        }
    }

    #[test]
    fn a_quiet_record_is_found_with_the_next_one() {
        crate::run(crate::Pace::Virtual, 1, async |world| {
            let (trace, awaited) = (world.trace(), world.trace().clone());
            let reader = crate::spawn(async move { awaited.after(0).await });
            world.settle().await;
            trace.record_quietly("a", "b", None, Arc::new(Note("beat")));
            world.settle().await;
            trace.record("a", "b", Note("put"));
            assert_eq!((reader.await.unwrap(), trace.since(0).len()), (2, 2));
        });
    }

    #[test]
    fn thinning_drops_old_records_with_their_consequences_and_keeps_all_ids() {
        crate::run(crate::Pace::Virtual, 1, async |world| {
            let trace = world.trace();
            let ids = |since| trace.since(since).iter().map(|record| record.id).collect::<Vec<_>>();
            let thin_out = |seconds| {
                trace.thin_out(Duration::from_secs(seconds), |record, is_consequence| {
                    !is_consequence && record.payload.kind() != "beat"
                })
            };
            trace.keep(6);
            for (cause, kind) in
                [(None, "put"), (None, "beat"), (Some(2), "answer"), (Some(1), "answer"), (None, "beat")]
            {
                trace.record_caused("a", "b", cause, Note(kind));
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
            thin_out(4);
            assert_eq!([0, 1, 4, 5, 9].map(ids), [vec![1, 4, 5], vec![4, 5], vec![5], vec![], vec![]]);

            // A cause that was dropped only for lack of room does not take its consequences with it.
            for _ in 0..10 {
                trace.record_caused("a", "b", Some(1), Note("answer"));
                thin_out(100);
            }
            assert_eq!(ids(0), [10, 11, 12, 13, 14, 15]);
        });
    }
}
