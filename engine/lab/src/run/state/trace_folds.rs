//! Values that checks compute from the messages of the current task. Each message is read once, so an evaluation takes
//! no longer after a long pause, and a message still counts after the trace has dropped it.

use std::any::Any;
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::Mutex;

use labkit_sim::{Record, RecordId, Trace};

/// The value of each check, and the last record that it includes.
type Folds = BTreeMap<String, (RecordId, Box<dyn Any + Send>)>;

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
        let mut folds = self.folds.lock().expect("the lock is not poisoned");
        let (seen, value) =
            folds.entry(format!("{check:?}")).or_insert_with(|| (self.start, Box::new(T::default())));
        let value: &mut T = value.downcast_mut().expect("a check always folds into the same type");
        for record in self.trace.since(*seen) {
            *seen = record.id;
            add(value, &record);
        }
        read(value)
    }
}
