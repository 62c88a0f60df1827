//! The async runtime for openraft. A task belongs to the member that spawns it, and ends with that member.

use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

use openraft::{AsyncRuntime, OptionalSend, TokioRuntime};

#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct SimRuntime;

/// Random numbers from the stream of the current component.
pub(crate) struct ComponentRng;

impl rand::RngCore for ComponentRng {
    fn next_u32(&mut self) -> u32 {
        draw(rand::RngCore::next_u32)
    }

    fn next_u64(&mut self) -> u64 {
        draw(rand::RngCore::next_u64)
    }

    fn fill_bytes(&mut self, bytes: &mut [u8]) {
        draw(|rng| rng.fill_bytes(bytes));
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), rand::Error> {
        self.fill_bytes(bytes);
        Ok(())
    }
}

fn draw<T>(draw: impl FnOnce(&mut labkit_sim::Rng) -> T) -> T {
    labkit_sim::current_component().expect("Raft runs in a member's scope").random(draw)
}

type Tokio = TokioRuntime;

impl AsyncRuntime for SimRuntime {
    type JoinError = <Tokio as AsyncRuntime>::JoinError;
    type JoinHandle<T: OptionalSend + 'static> = <Tokio as AsyncRuntime>::JoinHandle<T>;
    type Sleep = Pin<Box<dyn Future<Output = ()> + Send + Sync>>;
    type Instant = <Tokio as AsyncRuntime>::Instant;
    type TimeoutError = <Tokio as AsyncRuntime>::TimeoutError;
    type Timeout<R, T: Future<Output = R> + OptionalSend> = <Tokio as AsyncRuntime>::Timeout<R, T>;
    type ThreadLocalRng = ComponentRng;
    type OneshotSender<T: OptionalSend> = <Tokio as AsyncRuntime>::OneshotSender<T>;
    type OneshotReceiver<T: OptionalSend> = <Tokio as AsyncRuntime>::OneshotReceiver<T>;
    type OneshotReceiverError = <Tokio as AsyncRuntime>::OneshotReceiverError;

    fn spawn<T>(future: T) -> Self::JoinHandle<T::Output>
    where
        T: Future + OptionalSend + 'static,
        T::Output: OptionalSend + 'static,
    {
        labkit_sim::spawn(future)
    }

    fn sleep(duration: Duration) -> Self::Sleep {
        Box::pin(Tokio::sleep(duration))
    }

    /// openraft waits for its ticks with this. They have no effect in a settled cluster.
    fn sleep_until(deadline: Self::Instant) -> Self::Sleep {
        let period = deadline.saturating_duration_since(tokio::time::Instant::now());
        Box::pin(async move {
            Tokio::sleep_until(deadline).await;
            if let Some(component) = labkit_sim::current_component() {
                component.world().sleep().skip_rounds(period, None).await;
            }
        })
    }

    fn timeout<R, F: Future<Output = R> + OptionalSend>(
        duration: Duration,
        future: F,
    ) -> Self::Timeout<R, F> {
        Tokio::timeout(duration, future)
    }

    fn timeout_at<R, F: Future<Output = R> + OptionalSend>(
        deadline: Self::Instant,
        future: F,
    ) -> Self::Timeout<R, F> {
        Tokio::timeout_at(deadline, future)
    }

    fn is_panic(join_error: &Self::JoinError) -> bool {
        Tokio::is_panic(join_error)
    }

    fn thread_rng() -> ComponentRng {
        ComponentRng
    }

    fn oneshot<T>() -> (Self::OneshotSender<T>, Self::OneshotReceiver<T>)
    where
        T: OptionalSend,
    {
        Tokio::oneshot()
    }
}
