//! The commands that were entered earlier.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::context::ProcessContext;

const ENTRIES_MAX: usize = 500;
/// Length in bytes above which a command is not kept.
const ENTRY_BYTES_MAX: usize = 16 * 1024;
/// Length in bytes above which a command is not written to the history file.
const LINE_BYTES_MAX: usize = 512;

/// The commands that were entered on some terminals, oldest first. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct History(Arc<Mutex<Entries>>);

/// Each command has a number, which stays the same when older ones are dropped.
type Entries = VecDeque<(usize, Arc<str>)>;

impl History {
    /// Adds a command, unless it is blank or repeats the last one.
    pub(crate) fn add(&self, command: &str) {
        let (mut entries, command) = (self.0.lock(), command.trim_end_matches('\n'));
        let is_repeated = entries.back().is_some_and(|(_, last)| **last == *command);
        if is_repeated || command.trim().is_empty() || command.len() > ENTRY_BYTES_MAX {
            return;
        }
        if entries.len() == ENTRIES_MAX {
            entries.pop_front();
        }
        let number = entries.back().map_or(1, |(last, _)| last + 1);
        entries.push_back((number, command.into()));
    }

    pub(crate) fn entries(&self) -> Vec<Arc<str>> {
        self.0.lock().iter().map(|(_, entry)| entry.clone()).collect()
    }

    pub(crate) fn numbered(&self) -> Vec<(usize, Arc<str>)> {
        self.0.lock().iter().cloned().collect()
    }

    pub(crate) fn clear(&self) {
        self.0.lock().clear();
    }

    /// Reads the file `$HISTFILE`, unless the history already has commands.
    pub(crate) fn load(&self, context: &ProcessContext) {
        let Some(path) = context.variable("HISTFILE").filter(|_| self.0.lock().is_empty()) else { return };
        let bytes = context.files.read(path).unwrap_or_default();
        String::from_utf8_lossy(&bytes).lines().for_each(|line| self.add(line));
    }

    /// Writes the commands that fit on one line to the file `$HISTFILE`.
    pub(crate) fn save(&self, context: &ProcessContext) {
        let Some(path) = context.variable("HISTFILE") else { return };
        let mut lines = self.entries();
        lines.retain(|line| line.len() <= LINE_BYTES_MAX && !line.contains('\n'));
        // The shell must still work on a full disk.
        let _ = context.files.write(path, (lines.join("\n") + "\n").as_bytes(), false, context.now());
    }
}
