//! Ends a program that hangs. The engine counts steps, but one call of a built-in function can take minutes.
//!
//! Natively, JavaScript runs on a second thread while the simulation waits, and a thread that does not return is
//! suspended. A browser has to end the whole worker, so its page does that, with [`on_enter`] and [`forbid`].

#[cfg(not(target_family = "wasm"))]
mod thread;

use std::collections::BTreeSet;
use std::sync::OnceLock;

use parking_lot::{Mutex, MutexGuard};

#[cfg(not(target_family = "wasm"))]
pub use thread::end_thread;

/// The ids of the sources that have hung in this process.
static FORBIDDEN: Mutex<BTreeSet<u64>> = Mutex::new(BTreeSet::new());

static ON_ENTER: OnceLock<fn(u64)> = OnceLock::new();
static ON_LEAVE: OnceLock<fn()> = OnceLock::new();

/// From now on, the source with this id fails at once, as if it had hung.
pub fn forbid(id: u64) {
    forbidden().insert(id);
}

/// Whether any source has hung in this process.
pub fn has_hung() -> bool {
    !forbidden().is_empty()
}

/// Sets a function that gets the id of the source whenever JavaScript begins to run.
pub fn on_enter(hook: fn(u64)) {
    ON_ENTER.get_or_init(|| hook);
}

/// Sets a function that is called whenever JavaScript has returned.
pub fn on_leave(hook: fn()) {
    ON_LEAVE.get_or_init(|| hook);
}

fn forbidden() -> MutexGuard<'static, BTreeSet<u64>> {
    FORBIDDEN.lock()
}

/// Runs JavaScript of a source. Returns `None` if it hangs.
pub(crate) fn guard<T: Send + 'static>(id: u64, work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    if forbidden().contains(&id) {
        return None;
    }
    ON_ENTER.get().inspect(|hook| hook(id));
    #[cfg(target_family = "wasm")]
    let output = Some(work());
    #[cfg(not(target_family = "wasm"))]
    let output = thread::run(work);
    ON_LEAVE.get().inspect(|hook| hook());
    if output.is_none() {
        forbid(id);
    }
    output
}

/// Called on behalf of a program that ignores its interruption. Natively, it never returns, and uses no processor.
pub(crate) fn give_up() {
    #[cfg(not(target_family = "wasm"))]
    loop {
        std::thread::park();
    }
}
