//! The only source of time. Durations come from Tokio's timer. Dates are the elapsed time added to an epoch, so that
//! pausing Tokio's time stops both.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use tokio::sync::{Mutex, Notify};
use tokio::task::JoinHandle;
use tokio::time::Instant;

use crate::date_shift::{self, DateShifts};

/// The way in which time passes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pace {
    /// Time jumps to the next timer as soon as no task can run. Sockets and subprocesses are not available.
    Virtual,
    /// Real time, for real clients.
    Wall,
    /// Real time without threads and sockets: time passes when the host calls [`crate::Stepped::step`].
    Stepped,
}

/// The date at which virtual worlds start: 2026-01-01T00:00:00Z, in seconds since 1970.
pub const VIRTUAL_EPOCH_SECONDS: i64 = 1_767_225_600;

/// The most time that one step skips, in stepped pace.
const SKIP_PER_STEP: Duration = Duration::from_secs(1);

/// A handle to the world's clock. Clones share it.
#[derive(Debug, Clone)]
pub struct Clock {
    inner: Arc<Inner>,
}

#[derive(Debug)]
struct Inner {
    pace: Pace,
    started: Instant,
    /// The date at which the world started.
    epoch: parking_lot::Mutex<Timestamp>,
    shifts: DateShifts,
    /// Offset of each skewed component's date from the world's date.
    skews: parking_lot::Mutex<BTreeMap<String, SignedDuration>>,
    /// Whether any component is skewed. Checked without the lock.
    skewed: AtomicBool,
    edge_requests: AtomicUsize,
    edge_idle: Notify,
    forwarding: Mutex<()>,
    /// Whether [`Clock::run_accelerated`] is skipping time.
    is_accelerated: AtomicBool,
    skips: parking_lot::Mutex<Skips>,
    skip_ended: Notify,
    frozen: parking_lot::Mutex<Option<Stop>>,
    frozen_signal: Notify,
}

/// The time that has passed without waiting, in stepped pace.
#[derive(Debug, Default, Clone, Copy)]
struct Skips {
    finished: Duration,
    current_start: Option<Instant>,
}

/// Keeps a clock frozen.
#[derive(Debug)]
enum Stop {
    /// Wall pace: Tokio does not jump to the next timer while a blocking task runs.
    Blocking { release: mpsc::Sender<()>, task: JoinHandle<()> },
    /// Stepped pace: steps let no time pass.
    BetweenSteps,
}

impl Clock {
    /// Starts a clock. Must be called on the runtime in which the world runs.
    pub(crate) fn start(pace: Pace) -> Clock {
        let epoch = match pace {
            Pace::Virtual => {
                Timestamp::from_second(VIRTUAL_EPOCH_SECONDS).expect("the epoch is a valid date")
            }
            Pace::Wall | Pace::Stepped => host_date(),
        };
        Clock {
            inner: Arc::new(Inner {
                pace,
                started: Instant::now(),
                epoch: epoch.into(),
                shifts: DateShifts::default(),
                skews: parking_lot::Mutex::default(),
                skewed: AtomicBool::new(false),
                edge_requests: AtomicUsize::new(0),
                edge_idle: Notify::new(),
                forwarding: Mutex::new(()),
                is_accelerated: AtomicBool::new(false),
                skips: parking_lot::Mutex::default(),
                skip_ended: Notify::new(),
                frozen: parking_lot::Mutex::new(None),
                frozen_signal: Notify::new(),
            }),
        }
    }

    pub fn pace(&self) -> Pace {
        self.inner.pace
    }

    /// Returns the date at which the world started.
    pub fn start_date(&self) -> Timestamp {
        *self.inner.epoch.lock()
    }

    /// Lets a replay start at the date of the run that it repeats. Call this before any component starts.
    pub fn set_start_date(&self, date: Timestamp) {
        *self.inner.epoch.lock() = date;
    }

    /// Returns how far the date is behind that of real clients, as it is when a lab resumes on a later day.
    pub fn behind_host(&self) -> SignedDuration {
        if self.inner.pace != Pace::Wall {
            return SignedDuration::ZERO;
        }
        host_date().duration_since(self.now()).max(SignedDuration::ZERO)
    }

    /// Returns the time since the start of the world. [`Clock::shift_date`] does not affect it.
    pub fn elapsed(&self) -> Duration {
        self.inner.started.elapsed()
    }

    /// Returns the current date. In a component with a skewed clock ([`Clock::set_skew`]) it returns that clock's date.
    pub fn now(&self) -> Timestamp {
        let now = self.shifted_date(self.elapsed(), self.inner.shifts.total());
        if !self.inner.skewed.load(Ordering::Relaxed) {
            return now;
        }
        let own = crate::tasks::current_component();
        let skew = own.map_or(SignedDuration::ZERO, |component| self.skew(component.name()));
        now.saturating_add(skew).expect("spans are absolute")
    }

    /// Fault: sets the offset of a component's date from the world's date. Timers are not affected. Zero removes the
    /// fault. The offset survives a restart of the component, like the clock of a real machine.
    pub fn set_skew(&self, component: &str, skew: SignedDuration) {
        let mut skews = self.inner.skews.lock();
        if skew.is_zero() {
            skews.remove(component);
        } else {
            skews.insert(component.to_owned(), skew);
        }
        self.inner.skewed.store(!skews.is_empty(), Ordering::Relaxed);
    }

    /// Returns the offset of a component's date from the world's date.
    pub fn skew(&self, component: &str) -> SignedDuration {
        self.inner.skews.lock().get(component).copied().unwrap_or_default()
    }

    /// Whether any component has a skewed clock.
    pub fn is_skewed(&self) -> bool {
        self.inner.skewed.load(Ordering::Relaxed)
    }

    /// Returns the date at `elapsed` since the start of the world.
    pub fn date_at(&self, elapsed: Duration) -> Timestamp {
        self.shifted_date(elapsed, self.inner.shifts.until(elapsed))
    }

    fn shifted_date(&self, elapsed: Duration, shift: SignedDuration) -> Timestamp {
        let elapsed = SignedDuration::try_from(elapsed).unwrap_or(SignedDuration::MAX);
        let date = self.start_date().saturating_add(elapsed).and_then(|date| date.saturating_add(shift));
        date.expect("spans are absolute")
    }

    /// Returns how far the date is ahead of the host's. In stepped pace, the date lags behind by up to a step, so this
    /// returns the sum of its jumps instead.
    pub fn ahead_of_host(&self) -> SignedDuration {
        if self.inner.pace != Pace::Stepped {
            return self.now().duration_since(host_date());
        }
        let Skips { finished, current_start } = *self.skips();
        let skipped = finished + current_start.map_or(Duration::ZERO, |start| start.elapsed());
        self.shifted_date(skipped, self.inner.shifts.total()).duration_since(self.start_date())
    }

    /// Advances the time by `by` at once and fires all timers in order. If `by` is more than a day, all machines are
    /// suspended for most of it: see [`date_shift`].
    pub async fn fast_forward(&self, by: Duration) {
        self.fast_forward_in_parts(&date_shift::parts(by)).await;
    }

    /// Whether a fast-forward or accelerated work is in progress.
    pub fn is_forwarding(&self) -> bool {
        self.inner.forwarding.try_lock().is_err()
    }

    /// Waits for the end of the fast-forward or accelerated work that is in progress, if any.
    pub async fn forwarding_ended(&self) {
        drop(self.inner.forwarding.lock().await);
    }

    /// Like [`Clock::fast_forward`], for a caller that decides when the machines are suspended.
    pub async fn fast_forward_in_parts(&self, parts: &[date_shift::Part]) {
        for part in parts {
            self.shift_date(SignedDuration::try_from(part.suspended).unwrap_or(SignedDuration::MAX));
            self.run_timers(part.awake).await;
        }
    }

    /// Lets time pass at once. In wall pace it first waits until no external request is in flight, because the jump would
    /// trigger the request's timeout. A frozen clock is frozen again afterwards.
    async fn run_timers(&self, by: Duration) {
        if self.inner.is_accelerated.load(Ordering::Relaxed) {
            return tokio::time::sleep(by).await;
        }
        let _forwarding = self.inner.forwarding.lock().await;
        let stop = self.stop().take();
        match (self.inner.pace, stop) {
            (pace, Some(stop)) => {
                let _freeze = FreezeOnDrop(self);
                // In wall pace, Tokio's time is paused already.
                let _skip = (pace == Pace::Stepped).then(|| Skip::start(self));
                // The timer must be set before the clock is released. Otherwise the clock would jump past it.
                tokio::join!(biased; tokio::time::sleep(by), stop.release());
            }
            (Pace::Virtual, None) => tokio::time::sleep(by).await,
            (Pace::Wall | Pace::Stepped, None) => {
                self.wait_until_no_external_requests().await;
                let _skip = Skip::start(self);
                tokio::time::sleep(by).await;
            }
        }
    }

    /// Runs work without waiting in real time, such as the setup of a lab. Until the work ends, time jumps to the next
    /// timer as soon as no task can run, in wall pace too.
    pub async fn run_accelerated<T>(&self, work: impl Future<Output = T>) -> T {
        let one_at_a_time = self.inner.forwarding.lock().await;
        if self.inner.pace == Pace::Virtual || self.is_frozen() {
            // The work may fast-forward, which takes the lock itself.
            drop(one_at_a_time);
            return work.await;
        }
        self.wait_until_no_external_requests().await;
        self.inner.is_accelerated.store(true, Ordering::Relaxed);
        let _skip = Skip::start(self);
        let _acceleration = EndAccelerationOnDrop(self);
        work.await
    }

    /// Waits until no [accelerated work](Clock::run_accelerated) is running. External requests wait here, so that they
    /// neither time out nor mix with the setup of a task.
    pub async fn acceleration_ended(&self) {
        while self.inner.is_accelerated.load(Ordering::Relaxed) {
            self.inner.skip_ended.notified().await;
        }
    }

    /// Stops the time for all components. Requests are still processed, but no timer fires. Returns false
    /// in virtual pace, or if the clock is frozen already.
    pub async fn freeze(&self) -> bool {
        let _forwarding = self.inner.forwarding.lock().await;
        if self.inner.pace == Pace::Virtual || self.is_frozen() {
            return false;
        }
        self.wait_until_no_external_requests().await;
        if self.inner.pace == Pace::Wall {
            tokio::time::pause();
        }
        *self.stop() = Some(Stop::new(self.inner.pace));
        self.inner.frozen_signal.notify_waiters();
        true
    }

    /// Resumes a frozen clock. Returns false if the clock was not frozen.
    pub async fn thaw(&self) -> bool {
        let _forwarding = self.inner.forwarding.lock().await;
        let Some(stop) = self.stop().take() else { return false };
        if self.inner.pace == Pace::Wall {
            tokio::time::resume();
        }
        stop.release().await;
        true
    }

    /// Stepped pace: lets `by` pass unless the clock is frozen, or else a part of the time that is being skipped.
    pub(crate) async fn step(&self, by: Duration) {
        if self.is_skipping() {
            let _ = tokio::time::timeout(SKIP_PER_STEP, self.inner.skip_ended.notified()).await;
        } else if !by.is_zero() {
            let _ = tokio::time::timeout(by, self.frozen()).await;
        }
    }

    pub(crate) fn is_skipping(&self) -> bool {
        self.skips().current_start.is_some()
    }

    fn skips(&self) -> parking_lot::MutexGuard<'_, Skips> {
        self.inner.skips.lock()
    }

    pub fn is_frozen(&self) -> bool {
        self.stop().is_some()
    }

    /// Waits until the clock is frozen. Callers that wait for a short timer use it, because the timer no longer fires
    /// then.
    pub async fn frozen(&self) {
        loop {
            let frozen_signal = self.inner.frozen_signal.notified();
            if self.is_frozen() {
                return;
            }
            frozen_signal.await;
        }
    }

    fn stop(&self) -> parking_lot::MutexGuard<'_, Option<Stop>> {
        self.inner.frozen.lock()
    }

    /// Shifts the date, like `date -s`. Timers are not affected.
    pub fn shift_date(&self, by: SignedDuration) {
        if !by.is_zero() {
            self.inner.shifts.add(self.elapsed(), by);
        }
    }

    /// Waits until the date is shifted. Callers that wait for a date use it, because their timer would fire too late.
    pub async fn date_shifted(&self) {
        self.inner.shifts.next().await;
    }

    /// Marks an external request as in flight until the returned guard is dropped. Long-running streams such as watches
    /// do not hold a guard.
    pub fn external_request(&self) -> ExternalRequestGuard {
        self.inner.edge_requests.fetch_add(1, Ordering::SeqCst);
        ExternalRequestGuard { clock: self.clone() }
    }

    async fn wait_until_no_external_requests(&self) {
        loop {
            let idle = self.inner.edge_idle.notified();
            if self.inner.edge_requests.load(Ordering::SeqCst) == 0 {
                return;
            }
            idle.await;
        }
    }
}

impl Stop {
    fn new(pace: Pace) -> Stop {
        if pace == Pace::Stepped {
            return Stop::BetweenSteps;
        }
        let (release, released) = mpsc::channel();
        let task = tokio::task::spawn_blocking(move || {
            // Returns when the sender is dropped.
            let _ = released.recv();
        });
        Stop::Blocking { release, task }
    }

    async fn release(self) {
        if let Stop::Blocking { release, task } = self {
            drop(release);
            // The task cannot fail.
            let _ = task.await;
        }
    }
}

/// The guard of [`Clock::external_request`].
#[derive(Debug)]
pub struct ExternalRequestGuard {
    clock: Clock,
}

impl Drop for ExternalRequestGuard {
    fn drop(&mut self) {
        if self.clock.inner.edge_requests.fetch_sub(1, Ordering::SeqCst) == 1 {
            self.clock.inner.edge_idle.notify_waiters();
        }
    }
}

struct FreezeOnDrop<'a>(&'a Clock);

impl Drop for FreezeOnDrop<'_> {
    fn drop(&mut self) {
        *self.0.stop() = Some(Stop::new(self.0.inner.pace));
    }
}

struct EndAccelerationOnDrop<'a>(&'a Clock);

impl Drop for EndAccelerationOnDrop<'_> {
    fn drop(&mut self) {
        self.0.inner.is_accelerated.store(false, Ordering::Relaxed);
    }
}

/// While it exists, the time of a live world jumps to the next timer as soon as no task can run. Its owner holds the lock
/// `forwarding`.
struct Skip<'a>(&'a Clock);

impl Skip<'_> {
    fn start(clock: &Clock) -> Skip<'_> {
        match clock.inner.pace {
            Pace::Stepped => clock.skips().current_start = Some(Instant::now()),
            _ => tokio::time::pause(),
        }
        Skip(clock)
    }
}

impl Drop for Skip<'_> {
    fn drop(&mut self) {
        let mut skips = self.0.skips();
        match skips.current_start.take() {
            Some(start) => skips.finished += start.elapsed(),
            None => tokio::time::resume(),
        }
        self.0.inner.skip_ended.notify_waiters();
    }
}

#[expect(
    clippy::disallowed_methods,
    reason = "the one place where the host's date enters: a live world begins at it"
)]
fn host_date() -> Timestamp {
    Timestamp::now()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::run;

    #[test]
    fn virtual_time_starts_at_the_epoch_and_jumps() {
        run(Pace::Virtual, 1, |world| async move {
            assert_eq!(world.clock().now().to_string(), "2026-01-01T00:00:00Z");
            tokio::time::sleep(Duration::from_secs(40)).await;
            assert_eq!(world.clock().now().to_string(), "2026-01-01T00:00:40Z");
        });
    }

    #[test]
    fn fast_forward_fires_each_timer_on_the_way_in_wall_pace() {
        run(Pace::Wall, 1, |world| async move {
            let (sender, mut ticks) = tokio::sync::mpsc::unbounded_channel();
            let clock = world.clock().clone();
            crate::spawn(async move {
                loop {
                    tokio::time::sleep(Duration::from_secs(10)).await;
                    let _ = sender.send(clock.elapsed().as_secs());
                }
            });
            world.clock().fast_forward(Duration::from_secs(45)).await;
            let mut seen = Vec::new();
            while let Ok(tick) = ticks.try_recv() {
                seen.push(tick);
            }
            assert_eq!(seen, [10, 20, 30, 40]);
        });
    }

    #[test]
    fn a_frozen_clock_processes_requests_and_can_be_advanced() {
        run(Pace::Wall, 1, |world| async move {
            let (sender, mut ticks) = tokio::sync::mpsc::unbounded_channel();
            let clock = world.clock().clone();
            assert!(clock.freeze().await && !clock.freeze().await && clock.is_frozen());
            let began = clock.elapsed();
            let of_task = clock.clone();
            crate::spawn(async move {
                loop {
                    tokio::time::sleep(Duration::from_secs(10)).await;
                    let _ = sender.send((of_task.elapsed() - began).as_secs());
                }
            });
            let (mut one, mut other) = tokio::net::UnixStream::pair().unwrap();
            use tokio::io::{AsyncReadExt, AsyncWriteExt};
            for byte in 0..20 {
                one.write_u8(byte).await.unwrap();
                assert_eq!(other.read_u8().await.unwrap(), byte);
            }
            assert_eq!(clock.elapsed(), began, "what comes in from outside takes no time");
            clock.fast_forward(Duration::from_secs(25)).await;
            assert_eq!((clock.elapsed() - began).as_secs(), 25);
            clock.fast_forward(Duration::from_secs(1)).await;
            assert!(clock.is_frozen());
            assert_eq!((clock.elapsed() - began).as_secs(), 26);
            assert_eq!([ticks.try_recv(), ticks.try_recv()], [Ok(10), Ok(20)]);
            assert!(ticks.try_recv().is_err());
            assert!(clock.thaw().await && !clock.thaw().await);
            tokio::time::sleep(Duration::from_millis(20)).await;
            assert!((clock.elapsed() - began).as_millis() < 27_000, "it runs on from where it stood");
        });
    }

    #[test]
    fn accelerated_work_takes_no_real_time_and_may_fast_forward() {
        for pace in [Pace::Wall, Pace::Virtual] {
            run(pace, 1, |world| async move {
                let clock = world.clock().clone();
                let work = async {
                    tokio::time::sleep(Duration::from_secs(3600)).await;
                    clock.fast_forward(Duration::from_secs(60)).await;
                    clock.elapsed().as_secs()
                };
                assert_eq!(clock.run_accelerated(work).await, 3660);
                assert_eq!(
                    clock.freeze().await && clock.thaw().await,
                    pace == Pace::Wall,
                    "time is as it was"
                );
            });
        }
    }

    #[test]
    fn virtual_time_cannot_be_frozen() {
        run(Pace::Virtual, 1, |world| async move {
            assert!(!world.clock().freeze().await && !world.clock().thaw().await);
        });
    }

    #[test]
    fn a_skewed_clock_changes_the_date_but_not_the_timers() {
        run(Pace::Virtual, 1, |world| async move {
            let clock = world.clock().clone();
            clock.set_skew("etcd2", SignedDuration::from_mins(-10));
            let date = |name: &'static str| {
                let (component, clock) = (world.component(name), clock.clone());
                async move {
                    let asked = async move {
                        tokio::time::sleep(Duration::from_secs(1)).await;
                        clock.now().to_string()
                    };
                    component.spawn(asked).await.unwrap()
                }
            };
            assert_eq!(date("etcd1").await, "2026-01-01T00:00:01Z");
            assert_eq!(date("etcd2").await, "2025-12-31T23:50:02Z");
            clock.set_skew("etcd2", SignedDuration::ZERO);
            assert_eq!(date("etcd2").await, "2026-01-01T00:00:03Z");
            assert!(!clock.is_skewed());
        });
    }

    #[test]
    fn a_date_shift_does_not_affect_timers() {
        run(Pace::Virtual, 1, |world| async move {
            world.clock().shift_date(SignedDuration::from_hours(24 * 366));
            assert_eq!(world.clock().now().to_string(), "2027-01-02T00:00:00Z");
            assert_eq!(world.clock().elapsed(), Duration::ZERO);
        });
    }
}
