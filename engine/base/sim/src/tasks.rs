//! Components and their tasks. A component is a simulated process, which a fault can kill or pause. All tasks that it
//! spawns inherit its scope: its name, its random stream and the current cause in the trace.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::future::Future;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Waker};

use futures::future::BoxFuture;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::task::{AbortHandle, JoinHandle};

use crate::effects::{self, Effects};
use crate::inherited;
use crate::log::LogSink;
use crate::seed::Rng;
use crate::trace::RecordId;
use crate::world::World;

/// State of a component.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ComponentState {
    Running,
    /// Paused, as with SIGSTOP: its tasks are not polled, and messages to it wait.
    Paused,
    /// Killed. It refuses connections.
    Killed,
}

/// One run of a component, from its start to its end. Clones share it.
#[derive(Debug, Clone)]
pub struct Component {
    inner: Arc<Inner>,
}

#[derive(Debug)]
struct Inner {
    name: Arc<str>,
    world: World,
    log: Option<LogSink>,
    rng: Mutex<Rng>,
    state: Mutex<State>,
    /// Whether the component was ever paused. Until then, a poll does not need the lock.
    was_paused: AtomicBool,
    ended: Notify,
}

#[derive(Debug)]
struct State {
    now: ComponentState,
    next_task: u64,
    tasks: BTreeMap<u64, Option<AbortHandle>>,
    /// Wakers of tasks that were polled while the component was paused. They are woken on resume.
    held: Vec<Waker>,
}

// The scope of the task that is being polled.
thread_local! {
    static COMPONENT: RefCell<Option<Component>> = const { RefCell::new(None) };
    static CAUSE: Cell<Option<RecordId>> = const { Cell::new(None) };
}

/// Spawns a task in the current component's scope. A kill of the component drops the task. Panics outside a scope.
pub fn spawn<F>(future: F) -> JoinHandle<F::Output>
where
    F: Future + Send + 'static,
    F::Output: Send + 'static,
{
    current_component().expect("sim::spawn is called within a component's scope").spawn(future)
}

/// Returns the component in whose scope the caller runs.
pub fn current_component() -> Option<Component> {
    COMPONENT.with_borrow(Clone::clone)
}

/// Returns the trace record that caused the current task's work.
pub fn current_cause() -> Option<RecordId> {
    CAUSE.get().filter(|id| *id != 0)
}

/// Runs `future` with `cause` as the cause of all its trace records. `None` keeps the current cause.
pub fn caused_by<F: Future>(cause: Option<RecordId>, future: F) -> impl Future<Output = F::Output> {
    CausedBy { cause, future }
}

pin_project_lite::pin_project! {
    /// An `async fn` would have room for `future` twice, and these calls are nested in every request.
    struct CausedBy<F> {
        cause: Option<RecordId>,
        #[pin]
        future: F,
    }
}

impl<F: Future> Future for CausedBy<F> {
    type Output = F::Output;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<F::Output> {
        let this = self.project();
        let before = set_cause(*this.cause);
        let polled = this.future.poll(context);
        restore_cause(before);
        polled
    }
}

/// Sets the current task's cause, unless `cause` is `None`. Returns the previous one.
fn set_cause(cause: Option<RecordId>) -> Option<RecordId> {
    CAUSE.replace(cause.or(CAUSE.get()))
}

fn restore_cause(cause: Option<RecordId>) {
    CAUSE.set(cause);
}

impl Component {
    pub(crate) fn new(name: Arc<str>, world: World, rng: Rng, log: Option<LogSink>) -> Component {
        let state =
            State { now: ComponentState::Running, next_task: 0, tasks: BTreeMap::new(), held: Vec::new() };
        let inner = Inner {
            name,
            world,
            log,
            rng: Mutex::new(rng),
            state: Mutex::new(state),
            was_paused: AtomicBool::new(false),
            ended: Notify::new(),
        };
        Component { inner: Arc::new(inner) }
    }

    pub fn name(&self) -> &str {
        &self.inner.name
    }

    pub fn world(&self) -> &World {
        &self.inner.world
    }

    pub(crate) fn log_sink(&self) -> Option<&LogSink> {
        self.inner.log.as_ref()
    }

    pub fn state(&self) -> ComponentState {
        self.inner.state.lock().now
    }

    /// Calls `draw` with the component's random stream.
    pub fn random<T>(&self, draw: impl FnOnce(&mut Rng) -> T) -> T {
        draw(&mut self.inner.rng.lock())
    }

    /// Spawns a task in this component. If the component was killed, the task is dropped without being polled.
    pub fn spawn<F>(&self, future: F) -> JoinHandle<F::Output>
    where
        F: Future + Send + 'static,
        F::Output: Send + 'static,
    {
        // A boxed future gives all tasks with the same output one type, which saves compile time in Tokio's generic
        // code.
        let future: BoxFuture<'static, F::Output> = Box::pin(future);
        let id = self.add_task();
        #[expect(clippy::disallowed_methods, reason = "the one place that spawns: the scope is put on here")]
        let handle = tokio::spawn(Scoped { scope: self.scope(Some(id)), future: Some(future) });
        self.set_abort_handle(id, handle.abort_handle());
        handle
    }

    fn add_task(&self) -> u64 {
        let mut state = self.inner.state.lock();
        state.next_task += 1;
        let id = state.next_task;
        state.tasks.insert(id, None);
        id
    }

    fn set_abort_handle(&self, id: u64, handle: AbortHandle) {
        let mut state = self.inner.state.lock();
        if state.now == ComponentState::Killed {
            handle.abort();
        } else if let Some(slot) = state.tasks.get_mut(&id) {
            *slot = Some(handle);
        }
    }

    /// Runs a future in this component's scope, within the caller's task.
    pub async fn run<F: Future>(&self, future: F) -> F::Output {
        Scoped { scope: self.scope(None), future: Some(Box::pin(future)) }.await
    }

    /// Drops all tasks of the component, like SIGKILL, and waits until this is done. Must not be called from one of the
    /// component's own tasks.
    pub async fn kill(&self) {
        let tasks: Vec<AbortHandle> = {
            let mut state = self.inner.state.lock();
            state.now = ComponentState::Killed;
            for waker in state.held.drain(..) {
                waker.wake();
            }
            state.tasks.values().flatten().cloned().collect()
        };
        for task in tasks {
            task.abort();
        }
        loop {
            let ended = self.inner.ended.notified();
            if self.inner.state.lock().tasks.is_empty() {
                return;
            }
            ended.await;
        }
    }

    /// Waits until the component is killed.
    pub async fn killed(&self) {
        loop {
            let ended = self.inner.ended.notified();
            if self.state() == ComponentState::Killed {
                return;
            }
            ended.await;
        }
    }

    /// Stops polling the component's tasks until [`Component::resume`]. Its timers keep running.
    pub fn pause(&self) {
        let mut state = self.inner.state.lock();
        if state.now == ComponentState::Running {
            state.now = ComponentState::Paused;
            self.inner.was_paused.store(true, Ordering::Relaxed);
        }
    }

    pub fn resume(&self) {
        let mut state = self.inner.state.lock();
        if state.now == ComponentState::Paused {
            state.now = ComponentState::Running;
            for waker in state.held.drain(..) {
                waker.wake();
            }
        }
    }

    fn scope(&self, task: Option<u64>) -> Scope {
        Scope {
            component: Some(self.clone()),
            cause: current_cause(),
            inherited: inherited::current(),
            effects: effects::inherited(),
            task,
        }
    }
}

/// A future that is polled within its component's scope.
struct Scoped<F> {
    scope: Scope,
    future: Option<F>,
}

impl<F: Future + Unpin> Future for Scoped<F> {
    type Output = F::Output;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<F::Output> {
        let Scoped { scope, future } = &mut *self;
        let mut future = Pin::new(future.as_mut().expect("a finished task is not polled"));
        let mut polled = Poll::Pending;
        if scope.begin_poll(context.waker()) {
            scope.enter(&mut || polled = future.as_mut().poll(context));
        }
        polled
    }
}

impl<F> Drop for Scoped<F> {
    fn drop(&mut self) {
        // Destructors of the future may use the scope.
        self.scope.enter(&mut || self.future = None);
    }
}

struct Scope {
    /// Within [`Scope::enter`], this, `cause`, `inherited` and `effects` belong to the enclosing scope.
    component: Option<Component>,
    cause: Option<RecordId>,
    inherited: Option<inherited::Value>,
    effects: Option<Arc<Effects>>,
    task: Option<u64>,
}

impl Scope {
    fn component(&self) -> &Component {
        self.component.as_ref().expect("the scope is not entered")
    }

    /// Returns false if the component is paused. The task is then woken when it resumes.
    fn begin_poll(&self, waker: &Waker) -> bool {
        let component = self.component();
        if self.task.is_some() && component.inner.was_paused.load(Ordering::Relaxed) {
            let mut state = component.inner.state.lock();
            if state.now == ComponentState::Paused {
                state.held.push(waker.clone());
                return false;
            }
        }
        component.world().count_poll();
        true
    }

    fn enter(&mut self, work: &mut dyn FnMut()) {
        self.swap();
        let result = catch_unwind(AssertUnwindSafe(work));
        self.swap();
        if let Err(panic) = result {
            self.component().world().report_bug(self.component().name(), &*panic);
            resume_unwind(panic)
        }
    }

    fn swap(&mut self) {
        // This fails if a task is dropped while its thread exits.
        let _ = COMPONENT.try_with(|current| self.component = current.replace(self.component.take()));
        self.cause = CAUSE.replace(self.cause);
        inherited::swap(&mut self.inherited);
        effects::swap(&mut self.effects);
    }
}

impl Drop for Scope {
    fn drop(&mut self) {
        if let Some(task) = self.task {
            let component = self.component();
            let mut state = component.inner.state.lock();
            state.tasks.remove(&task);
            if state.tasks.is_empty() {
                component.inner.ended.notify_waiters();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicU64;
    use std::time::Duration;

    use super::*;
    use crate::{Pace, run};

    fn ticker(component: &Component) -> Arc<AtomicU64> {
        let ticks = Arc::new(AtomicU64::new(0));
        let counter = ticks.clone();
        component.spawn(async move {
            // A task that was spawned by another task also belongs to the component.
            spawn(async move {
                loop {
                    tokio::time::sleep(Duration::from_secs(1)).await;
                    counter.fetch_add(1, Ordering::Relaxed);
                }
            });
        });
        ticks
    }

    #[test]
    fn a_kill_ends_all_tasks_of_the_component() {
        run(Pace::Virtual, 1, |world| async move {
            let component = world.component("kubelet/worker1");
            let ticks = ticker(&component);
            tokio::time::sleep(Duration::from_millis(3500)).await;
            component.kill().await;
            tokio::time::sleep(Duration::from_secs(10)).await;
            assert_eq!(ticks.load(Ordering::Relaxed), 3);
            assert_eq!(component.state(), ComponentState::Killed);
        });
    }

    #[test]
    fn a_paused_component_does_not_run_until_it_is_resumed() {
        run(Pace::Virtual, 1, |world| async move {
            let component = world.component("etcd1");
            let ticks = ticker(&component);
            tokio::time::sleep(Duration::from_millis(2500)).await;
            component.pause();
            tokio::time::sleep(Duration::from_secs(60)).await;
            assert_eq!(ticks.load(Ordering::Relaxed), 2);
            component.resume();
            tokio::time::sleep(Duration::from_millis(1500)).await;
            assert_eq!(ticks.load(Ordering::Relaxed), 4, "the timer that ran out meanwhile, and one more");
        });
    }

    #[test]
    fn a_panic_is_reported_as_an_engine_bug() {
        run(Pace::Virtual, 1, |world| async move {
            let joined = world.component("scheduler").spawn(async { panic!("no node left") }).await;
            assert!(joined.unwrap_err().is_panic());
            assert_eq!(world.bugs(), ["scheduler: no node left"]);
        });
    }

    #[test]
    fn a_task_and_its_children_inherit_the_cause() {
        run(Pace::Virtual, 1, |world| async move {
            let cause = caused_by(Some(7), async { spawn(async { current_cause() }).await }).await;
            assert_eq!(cause.unwrap(), Some(7));
            assert_eq!(current_cause(), None);
            drop(world);
        });
    }
}
