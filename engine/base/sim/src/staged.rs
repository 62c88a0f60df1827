//! A world that runs in stages. Between two stages, no task runs and no time passes.

use futures::FutureExt;
use futures::future::LocalBoxFuture;
use tokio::runtime::Runtime;

use crate::aside::Aside;
use crate::clock::Pace;
use crate::tasks::Component;
use crate::world::{self, World};

/// A world with its runtime. Dropping it kills all components.
pub struct Staged {
    world: World,
    driver: Component,
    runtime: Runtime,
}

impl Staged {
    /// `secret` is the seed for keys.
    pub fn new(pace: Pace, seed: u64, secret: u64) -> Staged {
        let runtime = world::runtime(pace);
        let in_runtime = runtime.enter();
        let world = World::with_secret(pace, seed, secret);
        let driver = world.component("driver");
        drop(in_runtime);
        Staged { world, driver, runtime }
    }

    pub fn world(&self) -> &World {
        &self.world
    }

    /// Runs a stage in the scope of a component named `driver`. Must be called outside of any runtime.
    pub fn run<T>(&self, stage: impl Future<Output = T>) -> T {
        let mut output = None;
        self.block_on(async { output = Some(stage.await) }.boxed_local());
        output.expect("the stage has ended")
    }

    /// The part of [`Staged::run`] that is not generic. Tokio's event loop is thus compiled once, and with the
    /// optimisation of this crate.
    fn block_on(&self, stage: LocalBoxFuture<'_, ()>) {
        let mut stage = std::pin::pin!(self.driver.run(stage));
        let mut is_interrupted = async || {
            tokio::select! {
                biased;
                () = &mut stage => false,
                () = self.world.jobs().added() => true,
            }
        };
        while self.runtime.block_on(is_interrupted()) {
            self.world.jobs().begin().into_iter().for_each(Aside::finish);
        }
    }
}

impl Drop for Staged {
    fn drop(&mut self) {
        // A second panic would abort the process.
        if !std::thread::panicking() {
            self.runtime.block_on(self.world.end());
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;
    use std::time::Duration;

    use super::*;

    #[test]
    fn nothing_runs_between_two_stages() {
        let staged = Staged::new(Pace::Virtual, 1, 1);
        let clock = staged.world().clock().clone();
        let (sender, marks) = mpsc::channel();
        let mark_each_second = async move {
            while sender.send(clock.elapsed().as_secs()).is_ok() {
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
        };
        staged.run(async { drop(crate::spawn(mark_each_second)) });
        assert_eq!(marks.try_iter().count(), 0);
        staged.run(async { tokio::time::sleep(Duration::from_millis(1500)).await });
        assert_eq!(Vec::from_iter(marks.try_iter()), [0, 1]);
        drop(staged);
        assert_eq!(marks.try_recv(), Err(mpsc::TryRecvError::Disconnected));
    }
}
