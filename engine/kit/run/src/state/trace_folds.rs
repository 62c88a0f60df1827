//! Values that checks compute from the messages of the current task. Each message is read once, so an evaluation takes
//! no longer after a long pause, and a message still counts after the trace has dropped it.

use std::any::Any;
use std::collections::BTreeMap;
use std::fmt::Debug;

use labkit_sim::{Record, RecordId, Trace};
use parking_lot::Mutex;

/// Identifies the value of a check. Equal checks share one.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FoldKey(String);

/// The point after which a check begins to read.
#[derive(Debug, Clone, Copy)]
pub struct FoldStart {
    /// The last record that the check ignores.
    pub record: RecordId,
    /// The number of the task's writes that the check ignores.
    pub writes: usize,
}

/// The value that each check of a task has accumulated from the trace so far.
#[derive(Debug)]
pub struct TraceFolds {
    trace: Trace,
    start: FoldStart,
    /// The starts of the checks that begin later than their task.
    late_starts: Mutex<BTreeMap<FoldKey, FoldStart>>,
    folds: Mutex<BTreeMap<FoldKey, Box<dyn Any + Send>>>,
}

impl FoldKey {
    /// Derives the key from the check's `Debug` output, which must therefore show all fields that affect the value.
    pub fn of(check: &impl Debug) -> FoldKey {
        FoldKey(format!("{check:?}"))
    }
}

impl TraceFolds {
    /// Starts after the latest record.
    pub fn start(trace: &Trace) -> TraceFolds {
        let start = FoldStart { record: trace.last_id(), writes: 0 };
        TraceFolds { trace: trace.clone(), start, late_starts: Mutex::default(), folds: Mutex::default() }
    }

    /// Lets a check that has not been evaluated start after the latest record, and after this many writes.
    pub fn start_late(&self, key: FoldKey, writes: usize) {
        self.late_starts.lock().insert(key, FoldStart { record: self.trace.last_id(), writes });
    }

    /// Passes the records that are new since the last call for this check to `add`, and then reads the value.
    pub fn fold<T: Default + Send + 'static, R>(
        &self,
        check: &impl Debug,
        add: impl Fn(&mut T, &Record),
        read: impl FnOnce(&T) -> R,
    ) -> R {
        self.update(check, |(seen, value): &mut (Option<RecordId>, T), start| {
            for record in self.trace.since(seen.unwrap_or(start.record)) {
                *seen = Some(record.id);
                add(value, &record);
            }
            read(value)
        })
    }

    /// Gives access to the value that a check keeps during the task.
    pub fn update<T: Default + Send + 'static, R>(
        &self,
        check: &impl Debug,
        update: impl FnOnce(&mut T, FoldStart) -> R,
    ) -> R {
        let key = FoldKey::of(check);
        let start = self.late_starts.lock().get(&key).copied().unwrap_or(self.start);
        let mut folds = self.folds.lock();
        let value = folds.entry(key).or_insert_with(|| Box::new(T::default()));
        update(value.downcast_mut().expect("a check always keeps the same type"), start)
    }
}
