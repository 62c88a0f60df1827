//! Work in a second world, in virtual time, which does not affect the first one.
//!
//! Runtimes cannot nest. So a world in wall pace uses another thread, and the others leave their runtime for the work: a
//! virtual world until the work is done, and a stepped world for a moment in each step.

use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};

use crate::clock::Pace;
use crate::stepped::Stepped;
use crate::world::World;

/// How far the second world advances at a time. It is the same in every pace, so that the result is the same, too.
const SLICE: Duration = Duration::from_millis(500);

/// Work that has not begun.
struct Job {
    seed: u64,
    secret: u64,
    body: Box<dyn FnOnce(World) -> BoxFuture<'static, ()> + Send>,
}

/// The work that waits until its world leaves the runtime.
#[derive(Default)]
pub(crate) struct Jobs {
    waiting: Mutex<Vec<Job>>,
    added: Notify,
}

/// Work in progress.
pub(crate) struct Aside {
    stepped: Stepped,
    ended: oneshot::Receiver<()>,
}

impl World {
    /// Runs `body` in a new world with this seed, and with the secret of this world. Returns `None` if it panics.
    /// Dropping the future ends the work.
    pub async fn aside<T: Send + 'static>(
        &self,
        seed: u64,
        body: impl FnOnce(World) -> BoxFuture<'static, T> + Send + 'static,
    ) -> Option<T> {
        let (mut sender, output) = oneshot::channel();
        let work = move |world: World| async move {
            tokio::select! {
                biased;
                () = sender.closed() => {}
                output = body(world) => drop(sender.send(output)),
            }
        };
        let body = Box::new(|world| work(world).boxed());
        let job = Job { seed, secret: self.secret().0, body };
        if self.clock().pace() == Pace::Wall {
            // A fast-forward waits for a blocking task.
            drop(tokio::task::spawn_blocking(|| Aside::begin(job).finish()));
        } else {
            self.jobs().waiting.lock().push(job);
            self.jobs().added.notify_one();
        }
        output.await.ok()
    }
}

impl Jobs {
    /// Waits until there may be new work.
    pub async fn added(&self) {
        self.added.notified().await;
    }

    /// Begins the waiting work. Must be called outside of any runtime.
    pub fn begin(&self) -> Vec<Aside> {
        let waiting = std::mem::take(&mut *self.waiting.lock());
        waiting.into_iter().map(Aside::begin).collect()
    }
}

impl std::fmt::Debug for Jobs {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Jobs").finish_non_exhaustive()
    }
}

impl Aside {
    fn begin(Job { seed, secret, body }: Job) -> Aside {
        let (running, ended) = oneshot::channel();
        let body = |world| body(world).map(|()| drop(running)).boxed();
        Aside { stepped: Stepped::in_pace(Pace::Virtual, seed, secret, body), ended }
    }

    /// Does some of the work. Returns whether more is left.
    pub fn advance(&mut self) -> bool {
        self.stepped.step(SLICE);
        self.ended.try_recv() == Err(oneshot::error::TryRecvError::Empty)
    }

    pub fn finish(mut self) {
        while self.advance() {}
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use super::*;

    /// Sleeps for an hour in a second world. Returns the seconds that have passed there and here.
    async fn sleep_aside(world: World) -> (Option<u64>, u64) {
        let sleep = |other: World| {
            async move {
                tokio::time::sleep(Duration::from_secs(3600)).await;
                other.clock().elapsed().as_secs()
            }
            .boxed()
        };
        (world.aside(2, sleep).await, world.clock().elapsed().as_secs() / 600)
    }

    #[test]
    fn time_passes_only_in_the_second_world() {
        for pace in [Pace::Virtual, Pace::Wall] {
            assert_eq!(crate::run(pace, 1, sleep_aside), (Some(3600), 0), "{pace:?}");
        }
    }

    #[test]
    fn a_stepped_world_does_the_work_in_many_steps_and_skips_no_time_meanwhile() {
        let (sender, result) = mpsc::channel();
        let stepped = Stepped::new(1, 1, |world| {
            async move { sender.send(world.clock().run_accelerated(sleep_aside(world.clone())).await).unwrap() }
                .boxed()
        });
        let steps = std::iter::repeat_with(|| stepped.step(Duration::ZERO)).take_while(|more| *more).count();
        assert!(steps > 1000, "{steps}");
        assert_eq!(result.try_recv(), Ok((Some(3600), 0)));
    }

    #[test]
    fn a_second_world_stands_still_while_a_third_one_works() {
        let nested = |second: World| {
            async move {
                tokio::time::sleep(Duration::from_millis(30)).await;
                (sleep_aside(second.clone()).await.0, second.clock().elapsed().as_millis())
            }
            .boxed()
        };
        let result = crate::run(Pace::Virtual, 1, async |world| world.aside(2, nested).await);
        assert_eq!(result, Some((Some(3600), 30)));
    }

    #[test]
    fn work_ends_when_nobody_waits_for_it() {
        let (sender, dropped) = mpsc::channel::<()>();
        let endless = |_| std::future::pending().map(|()| drop(sender)).boxed();
        crate::run(Pace::Wall, 1, async |world| world.aside(2, endless).now_or_never());
        assert_eq!(dropped.try_recv(), Err(mpsc::TryRecvError::Disconnected));
    }

    #[test]
    fn a_panic_gives_no_result() {
        let panics = |_| async { panic!("a bug") }.boxed();
        assert_eq!(crate::run(Pace::Virtual, 1, async |world| world.aside::<()>(2, panics).await), None);
    }
}
