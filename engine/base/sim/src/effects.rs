//! Observes whether a command has changed anything. Code that changes the store, a file or a process reports it here.
//! The report reaches the [`Effects`] of the command whose work is running, because each task inherits them from the task
//! that spawns it. The cluster's own tasks have none.
//!
//! Invariant: observing spawns no task, sets no timer and draws no random number, so it cannot change a run.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt;
use std::pin::Pin;
use std::sync::{Arc, OnceLock};
use std::task::{Context, Poll};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

/// A file that gets its old content back within this time has not changed. `echo a > file` empties the file first.
const REWRITE_TIME_MAX: Duration = Duration::from_millis(100);

thread_local! {
    static CURRENT: RefCell<Option<Arc<Effects>>> = const { RefCell::new(None) };
}

/// The effects of a command, or of the current command of a terminal.
#[derive(Default)]
pub struct Effects {
    state: Mutex<State>,
    prompt_listener: OnceLock<Box<dyn Fn() + Send + Sync>>,
}

#[derive(Default)]
struct State {
    has_changes: bool,
    /// The files that were written since the last comparison, by volume and path.
    written: BTreeMap<(usize, String), FileComparison>,
    first_write: Option<Instant>,
    is_at_prompt: bool,
    /// Receives the reports instead.
    target: Option<Arc<Effects>>,
}

/// Returns whether a file differs from its state before the first write.
pub type FileComparison = Box<dyn FnOnce() -> bool + Send>;

impl Effects {
    /// Returns the effects that the current work reports to, if it is observed.
    pub fn current() -> Option<Arc<Effects>> {
        std::iter::successors(inherited(), |effects| effects.state.lock().target.clone()).last()
    }

    /// Attributes all further reports to the current work, as when a client attaches to a running process.
    pub fn redirect_to_current(self: &Arc<Effects>) {
        let target = Effects::current().filter(|current| !Arc::ptr_eq(current, self));
        self.state.lock().target = target;
    }

    pub fn note_change(&self) {
        self.state.lock().has_changes = true;
    }

    /// Announces a write. `remember` is called only before the first write to the file. The caller must not hold the
    /// lock of any volume.
    pub fn before_write(&self, volume: usize, path: &str, remember: impl FnOnce() -> FileComparison) {
        let now = Instant::now();
        if self.state.lock().first_write.is_some_and(|first| first + REWRITE_TIME_MAX < now) {
            self.compare_files();
        }
        let mut state = self.state.lock();
        if !state.has_changes {
            state.first_write.get_or_insert(now);
            state.written.entry((volume, path.to_owned())).or_insert_with(remember);
        }
    }

    /// Whether the command has changed anything so far.
    pub fn has_changes(&self) -> bool {
        self.compare_files();
        self.state.lock().has_changes
    }

    /// Decides now whether the writes so far have changed their files.
    pub fn compare_files(&self) {
        let mut state = self.state.lock();
        state.first_write = None;
        let written = std::mem::take(&mut state.written);
        state.has_changes |= written.into_values().any(|differs| differs());
    }

    /// Forgets the previous command of a terminal.
    pub fn begin_command(&self) {
        *self.state.lock() = State::default();
    }

    /// Whether an interactive shell has finished the command, and waits for the next one.
    pub fn is_at_prompt(&self) -> bool {
        self.state.lock().is_at_prompt
    }

    /// Sets the function that [`note_prompt`] calls. Only the first call has an effect.
    pub fn on_prompt(&self, listener: impl Fn() + Send + Sync + 'static) {
        let _ = self.prompt_listener.set(Box::new(listener));
    }
}

impl fmt::Debug for Effects {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Effects")
    }
}

/// Reports that the current work has changed something.
pub fn note_change() {
    if let Some(effects) = Effects::current() {
        effects.note_change();
    }
}

/// Reports that an interactive shell waits for its next command.
pub fn note_prompt() {
    let Some(effects) = Effects::current() else { return };
    effects.state.lock().is_at_prompt = true;
    if let Some(listener) = effects.prompt_listener.get() {
        listener();
    }
}

/// Runs a future whose work reports to `effects`.
pub fn observed<F: Future>(effects: Option<Arc<Effects>>, future: F) -> impl Future<Output = F::Output> {
    Observed { effects, future }
}

/// Runs work of the cluster that a command only triggers, such as a controller that starts at the first request.
pub fn unobserved<F: Future>(future: F) -> impl Future<Output = F::Output> {
    observed(None, future)
}

/// Like [`observed`], for a function.
pub fn observe<T>(mut effects: Option<Arc<Effects>>, work: impl FnOnce() -> T) -> T {
    enter(&mut effects, work)
}

/// Like [`unobserved`], for a function, such as one that writes a log or creates files at their first use.
pub fn ignore<T>(work: impl FnOnce() -> T) -> T {
    observe(None, work)
}

fn enter<T>(effects: &mut Option<Arc<Effects>>, work: impl FnOnce() -> T) -> T {
    swap(effects);
    let result = work();
    swap(effects);
    result
}

pub(crate) fn inherited() -> Option<Arc<Effects>> {
    CURRENT.try_with(|current| current.borrow().clone()).ok().flatten()
}

/// Exchanges the thread's effects with these.
pub(crate) fn swap(effects: &mut Option<Arc<Effects>>) {
    // This fails if a task is dropped while its thread exits.
    let _ = CURRENT.try_with(|current| std::mem::swap(&mut *current.borrow_mut(), effects));
}

pin_project_lite::pin_project! {
    struct Observed<F> {
        effects: Option<Arc<Effects>>,
        #[pin]
        future: F,
    }
}

impl<F: Future> Future for Observed<F> {
    type Output = F::Output;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<F::Output> {
        let this = self.project();
        enter(this.effects, || this.future.poll(context))
    }
}
