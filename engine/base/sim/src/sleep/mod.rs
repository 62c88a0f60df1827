//! The sleep of a settled world. Time passes and timers fire as usual, but components skip periodic work whose outcome is
//! known: heartbeats, health checks and the [renewals] of leases. The owner of the world decides when it sleeps.
//!
//! Invariant: skipped work keeps its schedule. So it does not matter when, or how often, a world wakes.

pub mod renewals;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures::future::BoxFuture;
use parking_lot::Mutex;

use crate::clock::Clock;
use crate::effects;
use crate::watch;
use renewals::Renewals;

/// Stores the skipped renewals.
type CatchUp = Box<dyn Fn() -> BoxFuture<'static, ()> + Send + Sync>;

/// Whether a world sleeps, and the work that it has skipped.
pub struct Sleep {
    clock: Clock,
    is_asleep: watch::Sender<bool>,
    state: Mutex<State>,
    /// Each [`KeepAwake`] holds a clone.
    guards: Arc<()>,
    renewals: Renewals,
    catch_up: OnceLock<CatchUp>,
}

#[derive(Debug, Default)]
struct State {
    /// The time of the last call of [`Sleep::wake`].
    disturbed_at: Duration,
    /// The end of the last sleep.
    woke_at: Duration,
    /// The number of skipped renewals that are known to be stored.
    stored: u64,
}

/// Keeps a world awake until it is dropped.
#[derive(Debug)]
pub struct KeepAwake {
    _guard: Arc<()>,
}

impl Sleep {
    pub(crate) fn new(clock: Clock) -> Sleep {
        Sleep {
            clock,
            is_asleep: watch::Sender::new(false),
            state: Mutex::default(),
            guards: Arc::default(),
            renewals: Renewals::default(),
            catch_up: OnceLock::new(),
        }
    }

    pub fn is_asleep(&self) -> bool {
        *self.is_asleep.borrow()
    }

    /// Whether the world sleeps, and nothing has disturbed it since the time `at`. An operation that succeeded then would
    /// succeed again.
    pub fn is_undisturbed_since(&self, at: Duration) -> bool {
        self.is_asleep() && self.disturbed_at() < at
    }

    /// Returns the time of the last call of [`Sleep::wake`].
    pub fn disturbed_at(&self) -> Duration {
        self.state.lock().disturbed_at
    }

    /// Puts the world to sleep, unless it is kept awake.
    pub fn fall_asleep(&self) {
        if Arc::strong_count(&self.guards) == 1 {
            self.is_asleep.send_replace(true);
        }
    }

    /// Reports an event after which periodic work may have another outcome.
    pub fn wake(&self) {
        let now = self.clock.elapsed();
        self.state.lock().disturbed_at = now;
        if self.is_asleep() {
            self.state.lock().woke_at = now;
            self.is_asleep.send_replace(false);
        }
    }

    /// Wakes the world, for an observer of periodic work.
    pub fn keep_awake(&self) -> KeepAwake {
        self.wake();
        KeepAwake { _guard: self.guards.clone() }
    }

    /// Waits until the world is awake. Returns the time at which its last sleep ended.
    pub async fn awake(&self) -> Duration {
        let mut is_asleep = self.is_asleep.subscribe();
        while self.is_asleep() {
            is_asleep.changed().await.expect("the sleep holds the sender");
        }
        self.state.lock().woke_at
    }

    /// Skips the rounds of a periodic task while the world sleeps. Call it when a round is due. It returns when the first
    /// round after the sleep is due, or the first one after `at_most`.
    pub async fn skip_rounds(&self, period: Duration, at_most: Option<Duration>) {
        if !self.is_asleep() {
            return;
        }
        let due = self.clock.elapsed();
        match at_most {
            Some(at_most) => drop(tokio::time::timeout(at_most, self.awake()).await),
            None => drop(self.awake().await),
        }
        let now = self.clock.elapsed();
        let last = last_round(due, period, now);
        if last < now {
            tokio::time::sleep(last + period - now).await;
        }
    }

    pub fn renewals(&self) -> &Renewals {
        &self.renewals
    }

    /// Sets the function that stores the skipped renewals. Only the first call has an effect.
    pub fn set_catch_up(&self, catch_up: CatchUp) {
        self.catch_up.get_or_init(|| catch_up);
    }

    /// Waits until the store has all skipped renewals. This does not wake the world.
    pub async fn catch_up(&self) {
        let skipped = self.renewals.skipped_count();
        if self.state.lock().stored == skipped {
            return;
        }
        if let Some(catch_up) = self.catch_up.get() {
            effects::unobserved(async { catch_up().await }).await;
        }
        let mut state = self.state.lock();
        state.stored = state.stored.max(skipped);
    }
}

impl std::fmt::Debug for Sleep {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Sleep").field("is_asleep", &self.is_asleep()).finish_non_exhaustive()
    }
}

/// Returns the time of the last round until `now`, or `first` if that is later.
pub fn last_round(first: Duration, period: Duration, now: Duration) -> Duration {
    let since_last = now.saturating_sub(first).as_nanos() % period.as_nanos().max(1);
    now.max(first) - Duration::from_nanos_u128(since_last)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Pace, run};

    /// The times are in seconds, and the period is 10.
    #[track_caller]
    fn check(wakes_at: u64, at_most: Option<u64>, expected: u64) {
        let next_round = run(Pace::Virtual, 1, async |world| {
            world.sleep().fall_asleep();
            let waker = world.clone();
            crate::spawn(async move {
                tokio::time::sleep(Duration::from_secs(wakes_at)).await;
                waker.sleep().wake();
            });
            world.sleep().skip_rounds(Duration::from_secs(10), at_most.map(Duration::from_secs)).await;
            world.clock().elapsed()
        });
        assert_eq!(next_round, Duration::from_secs(expected));
    }

    #[test]
    fn a_periodic_task_keeps_its_schedule() {
        check(3603, None, 3610);
        check(3600, None, 3600);
        check(3603, Some(25), 30);
        check(3, Some(25), 10);
    }
}
