//! Components and their tasks. A component is a simulated process, which a fault can kill or pause. All tasks that it
//! spawns inherit its scope: its name, its random stream and the current cause in the trace.

use std::collections::BTreeMap;
use std::future::Future;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::Pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Waker};

use futures::future::BoxFuture;
use tokio::sync::Notify;
use tokio::task::{AbortHandle, JoinHandle};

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

#[derive(Clone)]
struct TaskContext {
    component: Component,
    cause: Arc<AtomicU64>,
}

tokio::task_local! {
    static CONTEXT: TaskContext;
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
    CONTEXT.try_with(|context| context.component.clone()).ok()
}

/// Returns the trace record that caused the current task's work.
pub fn current_cause() -> Option<RecordId> {
    CONTEXT.try_with(|context| context.cause.load(Ordering::Relaxed)).ok().filter(|id| *id != 0)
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
        let before = this.cause.and_then(swap_cause);
        let polled = this.future.poll(context);
        if let Some(before) = before {
            swap_cause(before);
        }
        polled
    }
}

/// Sets the current task's cause and returns the previous one. Does nothing outside a scope.
fn swap_cause(cause: RecordId) -> Option<RecordId> {
    CONTEXT.try_with(|task| task.cause.swap(cause, Ordering::Relaxed)).ok()
}

impl Component {
    pub(crate) fn new(name: Arc<str>, world: World, rng: Rng, log: Option<LogSink>) -> Component {
        let state =
            State { now: ComponentState::Running, next_task: 0, tasks: BTreeMap::new(), held: Vec::new() };
        let inner =
            Inner { name, world, log, rng: Mutex::new(rng), state: Mutex::new(state), ended: Notify::new() };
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
        self.locked().now
    }

    /// Calls `draw` with the component's random stream.
    pub fn random<T>(&self, draw: impl FnOnce(&mut Rng) -> T) -> T {
        draw(&mut self.inner.rng.lock().expect("a draw does not panic"))
    }

    /// Spawns a task in this component. If the component was killed, the task is dropped without being polled.
    pub fn spawn<F>(&self, future: F) -> JoinHandle<F::Output>
    where
        F: Future + Send + 'static,
        F::Output: Send + 'static,
    {
        let id = {
            let mut state = self.locked();
            state.next_task += 1;
            let id = state.next_task;
            state.tasks.insert(id, None);
            id
        };
        // A boxed future gives all tasks with the same output one type, which saves compile time in Tokio's generic
        // code.
        let future: BoxFuture<'static, F::Output> = Box::pin(future);
        let task = self.scoped(future, Some(id));
        #[expect(clippy::disallowed_methods, reason = "the one place that spawns: the scope is put on here")]
        let handle = tokio::spawn(task);
        let mut state = self.locked();
        if state.now == ComponentState::Killed {
            handle.abort();
        } else if let Some(slot) = state.tasks.get_mut(&id) {
            *slot = Some(handle.abort_handle());
        }
        drop(state);
        handle
    }

    /// Runs a future in this component's scope, within the caller's task.
    pub async fn run<F: Future>(&self, future: F) -> F::Output {
        self.scoped(Box::pin(future), None).await
    }

    /// Drops all tasks of the component, like SIGKILL, and waits until this is done. Must not be called from one of the
    /// component's own tasks.
    pub async fn kill(&self) {
        let tasks: Vec<AbortHandle> = {
            let mut state = self.locked();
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
            if self.locked().tasks.is_empty() {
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
        let mut state = self.locked();
        if state.now == ComponentState::Running {
            state.now = ComponentState::Paused;
        }
    }

    pub fn resume(&self) {
        let mut state = self.locked();
        if state.now == ComponentState::Paused {
            state.now = ComponentState::Running;
            for waker in state.held.drain(..) {
                waker.wake();
            }
        }
    }

    fn scoped<F>(&self, future: F, task: Option<u64>) -> Scoped<F> {
        let context = TaskContext {
            component: self.clone(),
            cause: Arc::new(AtomicU64::new(current_cause().unwrap_or_default())),
        };
        Scoped { context, task, future: Some(future) }
    }

    fn locked(&self) -> std::sync::MutexGuard<'_, State> {
        self.inner.state.lock().expect("no panic happens under this lock")
    }
}

/// A future that is polled within its component's scope.
struct Scoped<F> {
    context: TaskContext,
    task: Option<u64>,
    future: Option<F>,
}

impl<F: Future + Unpin> Future for Scoped<F> {
    type Output = F::Output;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<F::Output> {
        let this = &mut *self;
        {
            let mut state = this.context.component.locked();
            if state.now == ComponentState::Paused && this.task.is_some() {
                state.held.push(context.waker().clone());
                return Poll::Pending;
            }
        }
        this.context.component.world().count_poll();
        let task = this.context.clone();
        let future = this.future.as_mut().expect("a finished task is not polled");
        let polled =
            CONTEXT.sync_scope(task, || catch_unwind(AssertUnwindSafe(|| Pin::new(future).poll(context))));
        match polled {
            Ok(polled) => polled,
            Err(panic) => {
                let component = &this.context.component;
                component.world().report_bug(component.name(), &*panic);
                resume_unwind(panic)
            }
        }
    }
}

impl<F> Drop for Scoped<F> {
    fn drop(&mut self) {
        // Destructors of the future may use the scope.
        let future = self.future.take();
        CONTEXT.sync_scope(self.context.clone(), || drop(future));
        if let Some(task) = self.task {
            let component = &self.context.component;
            let mut state = component.locked();
            state.tasks.remove(&task);
            if state.tasks.is_empty() {
                component.inner.ended.notify_waiters();
            }
        }
    }
}

#[cfg(test)]
mod tests {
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
