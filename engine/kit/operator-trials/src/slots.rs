//! Limits the number of runs at once. A run mostly waits, so many can go on, but only as many may be starting as there
//! are processors.

use parking_lot::{Condvar, Mutex};

#[derive(Debug)]
pub(crate) struct Slots {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Debug)]
struct State {
    running: usize,
    running_max: usize,
    starting: usize,
    starting_max: usize,
}

/// The permission for one run.
pub(crate) struct Slot<'a> {
    slots: &'a Slots,
    is_starting: bool,
    /// Whether other runs were allowed beside this one.
    pub is_shared: bool,
}

impl Slots {
    pub fn new(running_max: usize) -> Slots {
        let starting_max = std::thread::available_parallelism().map_or(1, usize::from);
        Slots {
            state: Mutex::new(State { running: 0, running_max, starting: 0, starting_max }),
            changed: Condvar::new(),
        }
    }

    /// Blocks until another run may start.
    pub fn acquire(&self) -> Slot<'_> {
        let mut state = self.state.lock();
        self.changed.wait_while(&mut state, |state| {
            state.running >= state.running_max || state.starting >= state.starting_max
        });
        state.running += 1;
        state.starting += 1;
        Slot { slots: self, is_starting: true, is_shared: state.running_max > 1 }
    }

    /// Lowers the limit of runs at once, and returns whether it was higher.
    pub fn allow_at_most(&self, runs: usize) -> bool {
        let mut state = self.state.lock();
        let is_fewer = runs < state.running_max;
        state.running_max = runs.min(state.running_max);
        is_fewer
    }
}

impl Slot<'_> {
    /// Notes that the run has started, so that the next one may.
    pub fn note_started(&mut self) {
        if std::mem::take(&mut self.is_starting) {
            self.slots.state.lock().starting -= 1;
            self.slots.changed.notify_all();
        }
    }
}

impl Drop for Slot<'_> {
    fn drop(&mut self) {
        self.note_started();
        self.slots.state.lock().running -= 1;
        self.slots.changed.notify_all();
    }
}
