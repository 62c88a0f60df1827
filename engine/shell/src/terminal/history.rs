//! The commands that were entered earlier.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard};

const ENTRIES_MAX: usize = 500;
/// Length in bytes above which a command is not kept.
const ENTRY_BYTES_MAX: usize = 16 * 1024;

/// The commands that were entered on some terminals, oldest first. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct History(Arc<Mutex<VecDeque<Arc<str>>>>);

impl History {
    /// Adds a command, unless it is blank or repeats the last one.
    pub(crate) fn add(&self, command: &str) {
        let (mut entries, command) = (self.locked(), command.trim_end_matches('\n'));
        let is_repeated = entries.back().is_some_and(|last| **last == *command);
        if is_repeated || command.trim().is_empty() || command.len() > ENTRY_BYTES_MAX {
            return;
        }
        if entries.len() == ENTRIES_MAX {
            entries.pop_front();
        }
        entries.push_back(command.into());
    }

    pub(crate) fn entries(&self) -> Vec<Arc<str>> {
        self.locked().iter().cloned().collect()
    }

    fn locked(&self) -> MutexGuard<'_, VecDeque<Arc<str>>> {
        self.0.lock().expect("no panic happens under this lock")
    }
}
