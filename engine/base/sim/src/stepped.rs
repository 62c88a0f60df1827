//! A live world whose host lets time pass in steps, for example from the event loop of a browser. It needs no threads and
//! never sleeps.

use std::cell::RefCell;
use std::time::Duration;

use futures::future::BoxFuture;
use tokio::runtime::Runtime;

use crate::aside::Aside;
use crate::clock::Pace;
use crate::world::{self, World};

/// A world in [`Pace::Stepped`] with its runtime. Dropping it kills all components.
pub struct Stepped {
    world: World,
    runtime: Runtime,
    asides: RefCell<Vec<Aside>>,
}

impl Stepped {
    /// Creates a world whose component `driver` starts with the task that `body` returns.
    pub fn new(seed: u64, secret: u64, body: impl FnOnce(World) -> BoxFuture<'static, ()>) -> Stepped {
        Stepped::in_pace(Pace::Stepped, seed, secret, body)
    }

    pub(crate) fn in_pace(
        pace: Pace,
        seed: u64,
        secret: u64,
        body: impl FnOnce(World) -> BoxFuture<'static, ()>,
    ) -> Stepped {
        let runtime = world::runtime(pace);
        let in_runtime = runtime.enter();
        let world = World::with_secret(pace, seed, secret);
        world.component("driver").spawn(body(world.clone()));
        drop(in_runtime);
        Stepped { world, runtime, asides: RefCell::default() }
    }

    /// Lets `by` pass unless the clock is frozen, and returns when no task can run.
    ///
    /// Returns true while a fast-forward, accelerated work or work in a second world is in progress. The host should
    /// then take the next step at once. Each such step adds at most one second, so that the host stays responsive.
    pub fn step(&self, by: Duration) -> bool {
        let (mut asides, clock) = (self.asides.borrow_mut(), self.world.clock());
        asides.retain_mut(Aside::advance);
        self.runtime.block_on(self.world.wait_until_idle(0));
        asides.extend(self.world.jobs().begin());
        // Time that nobody waits for in reality stands still while a second world works.
        let waits_for_asides = clock.is_skipping() || clock.pace() == Pace::Virtual;
        if asides.is_empty() || !waits_for_asides {
            self.runtime.block_on(async {
                tokio::select! {
                    biased;
                    () = self.world.jobs().added(), if waits_for_asides => {}
                    () = clock.step(by) => {}
                }
                self.world.wait_until_idle(0).await;
            });
        }
        asides.extend(self.world.jobs().begin());
        clock.is_skipping() || !asides.is_empty()
    }
}

impl Drop for Stepped {
    fn drop(&mut self) {
        self.runtime.block_on(self.world.end());
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use futures::FutureExt;

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    /// Returns a world that runs `body`, and the seconds at which the body has called its second argument.
    fn start<F>(body: impl FnOnce(World, Box<dyn Fn() + Send>) -> F) -> (Stepped, mpsc::Receiver<u64>)
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let (sender, marks) = mpsc::channel();
        let stepped = Stepped::new(1, 1, |world| {
            let clock = world.clock().clone();
            body(world, Box::new(move || sender.send(clock.elapsed().as_secs()).unwrap())).boxed()
        });
        (stepped, marks)
    }

    #[test]
    fn time_passes_only_in_steps() {
        let (stepped, marks) = start(|_, mark| async move {
            loop {
                mark();
                tokio::time::sleep(10 * SECOND).await;
            }
        });
        assert!(!stepped.step(Duration::ZERO));
        assert_eq!(Vec::from_iter(marks.try_iter()), [0]);
        assert!(!stepped.step(25 * SECOND));
        assert_eq!(Vec::from_iter(marks.try_iter()), [10, 20]);
    }

    #[test]
    fn a_fast_forward_takes_several_steps_and_ends_on_time() {
        let (stepped, marks) = start(|world, mark| async move {
            let clock = world.clock();
            clock.run_accelerated(clock.fast_forward(30 * SECOND)).await;
            clock.fast_forward(60 * SECOND).await;
            assert_eq!(clock.ahead_of_host().as_secs(), 90);
            mark();
            tokio::time::sleep(SECOND).await;
            mark();
        });
        let steps = std::iter::repeat_with(|| stepped.step(Duration::ZERO)).take_while(|more| *more).count();
        assert_eq!((steps, Vec::from_iter(marks.try_iter())), (89, vec![90]));
    }

    #[test]
    fn a_frozen_clock_ignores_steps_and_can_be_advanced() {
        let (stepped, marks) = start(|world, mark| async move {
            assert!(world.clock().freeze().await);
            world.clock().fast_forward(3 * SECOND).await;
            mark();
            tokio::time::sleep(SECOND).await;
            mark();
        });
        while stepped.step(Duration::ZERO) {}
        stepped.step(60 * SECOND);
        assert_eq!(Vec::from_iter(marks.try_iter()), [3]);
        assert!(stepped.runtime.block_on(stepped.world.clock().thaw()));
        stepped.step(SECOND);
        assert_eq!(Vec::from_iter(marks.try_iter()), [4]);
    }
}
