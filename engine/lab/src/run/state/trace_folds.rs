//! Values that checks compute from the messages of the current task. Each message is read once, so an evaluation takes
//! no longer after a long pause, and a message still counts after the trace has dropped it.

use std::any::Any;
use std::collections::BTreeMap;
use std::fmt::Debug;

use labkit_sim::{Record, RecordId, Trace};
use parking_lot::Mutex;

/// The value of each check.
type Folds = BTreeMap<String, Box<dyn Any + Send>>;

/// The folds of a task.
#[derive(Debug)]
pub(crate) struct TraceFolds {
    trace: Trace,
    /// The last record before the task.
    start: RecordId,
    folds: Mutex<Folds>,
}

impl TraceFolds {
    /// Starts after the latest record.
    pub fn start(trace: &Trace) -> TraceFolds {
        TraceFolds { trace: trace.clone(), start: trace.last_id(), folds: Mutex::default() }
    }

    /// Passes the records that are new since the last call for this check to `add`, and then reads the value.
    pub fn fold<T: Default + Send + 'static, R>(
        &self,
        check: &impl Debug,
        add: impl Fn(&mut T, &Record),
        read: impl FnOnce(&T) -> R,
    ) -> R {
        self.update(check, |(seen, value): &mut (Option<RecordId>, T)| {
            for record in self.trace.since(seen.unwrap_or(self.start)) {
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
        update: impl FnOnce(&mut T) -> R,
    ) -> R {
        let mut folds = self.folds.lock();
        let value = folds.entry(format!("{check:?}")).or_insert_with(|| Box::new(T::default()));
        update(value.downcast_mut().expect("a check always keeps the same type"))
    }
}
