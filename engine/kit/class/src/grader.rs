//! The state of the gradebook: its latest overview, and the changes that still wait for a run of the grader.

use std::sync::Arc;
use std::time::Duration;

use labkit_gradebook::Overview;
use labkit_text::{Language, Text};
use parking_lot::{Condvar, Mutex};

use crate::folder::Folder;

pub(crate) struct Grader {
    state: Mutex<State>,
    changed: Condvar,
}

struct State {
    /// The number of changes so far, and of those that the last run has seen.
    changes: u64,
    graded: u64,
    is_urgent: bool,
    language: Language,
    overview: Arc<Overview>,
    /// Why the last run has failed.
    failure: Option<Text>,
}

/// How far the gradebook has followed the changes.
pub(crate) struct Progress {
    /// A number that changes with each run.
    pub revision: u64,
    /// Whether nothing has changed since the last run began.
    pub is_current: bool,
}

/// A run of the grader that is due.
pub(crate) struct Turn {
    /// The number of changes that the run sees.
    changes: u64,
    pub language: Language,
}

impl Grader {
    pub fn new(folder: &Folder, language: Language) -> Grader {
        // The first run replaces an overview that cannot be read.
        let overview = Arc::new(Overview::read(&folder.gradebook()).unwrap_or_default());
        let state = State { changes: 1, graded: 0, is_urgent: true, language, overview, failure: None };
        Grader { state: Mutex::new(state), changed: Condvar::new() }
    }

    /// Notes a change that can wait for the pause between two runs.
    pub fn grade_soon(&self) {
        self.state.lock().changes += 1;
        self.changed.notify_all();
    }

    /// Notes a change that ends the pause.
    pub fn grade_now(&self) {
        let mut state = self.state.lock();
        state.changes += 1;
        state.is_urgent = true;
        self.changed.notify_all();
    }

    pub fn overview(&self) -> Arc<Overview> {
        Arc::clone(&self.state.lock().overview)
    }

    /// The language of the gradebook's files.
    pub fn language(&self) -> Language {
        self.state.lock().language
    }

    pub fn progress(&self) -> Progress {
        let state = self.state.lock();
        Progress { revision: state.graded, is_current: state.graded == state.changes }
    }

    /// Waits until the gradebook's files have everything up to now, in this language.
    pub fn catch_up(&self, language: Language) -> Result<(), Text> {
        let mut state = self.state.lock();
        state.language = language;
        state.changes += 1;
        state.is_urgent = true;
        let wanted = state.changes;
        self.changed.notify_all();
        self.changed.wait_while(&mut state, |state| state.graded < wanted);
        state.failure.clone().map_or(Ok(()), Err)
    }

    /// Waits until there is something to grade. Only an urgent change ends the pause early. A failed run is repeated.
    pub fn wait_for_turn(&self, pause: Duration) -> Turn {
        let mut state = self.state.lock();
        self.changed.wait_while_for(&mut state, |state| !state.is_urgent, pause);
        if state.failure.is_some() {
            state.changes += 1;
        }
        self.changed.wait_while(&mut state, |state| state.graded == state.changes);
        state.is_urgent = false;
        Turn { changes: state.changes, language: state.language }
    }

    /// Stores the result of a run, and wakes those who wait for it.
    pub fn finish_turn(&self, turn: Turn, result: Result<Overview, Text>) {
        let mut state = self.state.lock();
        state.graded = turn.changes;
        match result {
            Ok(overview) => {
                state.overview = Arc::new(overview);
                state.failure = None;
            }
            Err(failure) => state.failure = Some(failure),
        }
        self.changed.notify_all();
    }
}
