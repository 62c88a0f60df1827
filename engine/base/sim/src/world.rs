//! The world: a simulation with one clock, one seed, one network, one trace, and its components and disks.

use std::any::Any;
use std::collections::BTreeMap;
use std::future::Future;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use labkit_edition::{Difference, Edition};
use parking_lot::Mutex;

use crate::aside::Jobs;
use crate::clock::{Clock, Pace};
use crate::disk::Disk;
use crate::log::LogSink;
use crate::network::Network;
use crate::outside::Outside;
use crate::seed::{Rng, Seed, fnv1a};
use crate::sleep::Sleep;
use crate::staged::Staged;
use crate::tasks::Component;
use crate::trace::Trace;

/// A handle to a world. Clones share it.
#[derive(Debug, Clone)]
pub struct World {
    inner: Arc<Inner>,
}

#[derive(Debug)]
struct Inner {
    clock: Clock,
    seed: Seed,
    secret: Mutex<Seed>,
    trace: Trace,
    network: OnceLock<Network>,
    registry: Mutex<Registry>,
    /// Number of values drawn from each series, by the hash of its name.
    series: Mutex<BTreeMap<u64, u32>>,
    races: Mutex<Races>,
    edition: Mutex<Edition>,
    skips_latencies: AtomicBool,
    /// Number of polls of component tasks.
    polls: AtomicU64,
    jobs: Jobs,
    sleep: Sleep,
    outside: OnceLock<Arc<dyn Outside>>,
    connection_filter: OnceLock<ConnectionFilter>,
}

/// Decides whether a real client may use a port of the host. It may block.
pub type ConnectionFilter = fn(client: SocketAddr, server: SocketAddr) -> bool;

/// A random generator for one draw from a series. See [`World::draw`].
#[derive(Debug)]
pub struct Draw {
    pub rng: Rng,
    series: u64,
    number: u32,
}

/// Outcomes that depend on timing, such as elections. In wall pace neither the seed nor a rule determines them.
#[derive(Debug, Default)]
struct Races {
    /// The winners to reproduce, by race.
    expected_winners: BTreeMap<String, String>,
    won: BTreeMap<String, String>,
}

/// How far a replay can be from a recorded date, and still take it.
const DATE_TOLERANCE: SignedDuration = SignedDuration::from_secs(5);
/// Number of outcomes from which no more dates are recorded, so that a loop cannot fill a submission with them.
const OUTCOMES_MAX: usize = 1000;
/// Number of consecutive rounds without a poll after which the world is considered settled.
const IDLE_ROUNDS: u32 = 3;
/// Maximum number of rounds that [`World::settle`] waits, because external clients may keep the world busy.
const SETTLE_ROUNDS_MAX: u32 = 100_000;

#[derive(Debug, Default)]
struct Registry {
    /// The current run of each component, and the number of earlier ones.
    components: BTreeMap<String, (Component, u32)>,
    disks: BTreeMap<String, Disk>,
    log_sinks: BTreeMap<String, LogSink>,
    bugs: Vec<String>,
}

/// Creates a current-thread runtime and a world, runs `body` in the scope of a component named `driver`, and then kills
/// all components.
pub fn run<F, Fut>(pace: Pace, seed: u64, body: F) -> Fut::Output
where
    F: FnOnce(World) -> Fut,
    Fut: Future,
{
    run_with_secret(pace, seed, seed, body)
}

/// Like [`run`], with a separate seed for keys.
pub fn run_with_secret<F, Fut>(pace: Pace, seed: u64, secret: u64, body: F) -> Fut::Output
where
    F: FnOnce(World) -> Fut,
    Fut: Future,
{
    let staged = Staged::new(pace, seed, secret);
    staged.run(async { body(staged.world().clone()).await })
}

pub(crate) fn runtime(pace: Pace) -> tokio::runtime::Runtime {
    let mut builder = tokio::runtime::Builder::new_current_thread();
    match pace {
        // Without the I/O driver: virtual time supports no sockets, and the driver would cost time at each step.
        Pace::Virtual | Pace::Stepped => builder.enable_time().start_paused(true),
        Pace::Wall => builder.enable_all(),
    };
    builder.build().expect("the host gives a runtime its file descriptors")
}

impl World {
    /// Creates a world on the current runtime, which must be a current-thread runtime, and paused for virtual pace.
    pub fn new(pace: Pace, seed: u64) -> World {
        World::with_secret(pace, seed, seed)
    }

    pub(crate) fn with_secret(pace: Pace, seed: u64, secret: u64) -> World {
        let clock = Clock::start(pace);
        let trace = Trace::new(clock.clone());
        let seed = Seed(seed);
        let secret = Mutex::new(Seed(secret));
        let network = Network::new(seed.stream("network"), trace.clone());
        let (network, registry, series) = (OnceLock::from(network), Mutex::default(), Mutex::default());
        let polls = AtomicU64::new(0);
        let (races, jobs) = Default::default();
        let sleep = Sleep::new(clock.clone());
        let inner = Inner {
            outside: OnceLock::new(),
            connection_filter: OnceLock::new(),
            clock,
            seed,
            secret,
            trace,
            network,
            registry,
            series,
            races,
            edition: Mutex::new(Edition::CURRENT),
            skips_latencies: AtomicBool::new(false),
            polls,
            jobs,
            sleep,
        };
        World { inner: Arc::new(inner) }
    }

    pub fn clock(&self) -> &Clock {
        &self.inner.clock
    }

    pub fn sleep(&self) -> &Sleep {
        &self.inner.sleep
    }

    pub fn seed(&self) -> Seed {
        self.inner.seed
    }

    /// Returns the seed for keys and certificates. Work records it, so it does not protect the ports of a lab.
    pub fn secret(&self) -> Seed {
        *self.inner.secret.lock()
    }

    /// Gives a replay the keys of the run that it repeats. Call this before any component starts.
    pub fn set_secret(&self, secret: Seed) {
        *self.inner.secret.lock() = secret;
    }

    /// Draws the next value of a series. The n-th value depends only on the seed, the series' name and n, not on other
    /// draws. So a name that is generated from it is the same when the run is replayed.
    pub fn draw(&self, series: &str) -> Draw {
        let series = fnv1a(series.as_bytes());
        let number = {
            let mut drawn = self.inner.series.lock();
            let drawn = drawn.entry(series).or_default();
            *drawn += 1;
            *drawn
        };
        Draw { rng: self.inner.seed.stream(&format!("series/{series:x}/{number}")), series, number }
    }

    /// Undoes a draw whose value was not used, unless another value was drawn since.
    pub fn undo_draw(&self, draw: &Draw) {
        let mut drawn = self.inner.series.lock();
        if drawn.get(&draw.series) == Some(&draw.number) {
            match draw.number {
                1 => drop(drawn.remove(&draw.series)),
                number => drop(drawn.insert(draw.series, number - 1)),
            }
        }
    }

    /// Makes the world behave like a recorded one. `winners` comes from [`World::winners`] of that world.
    pub fn reproduce(&self, edition: Edition, winners: BTreeMap<String, String>) {
        *self.inner.edition.lock() = edition;
        self.inner.races.lock().expected_winners = winners;
    }

    pub fn edition(&self) -> Edition {
        *self.inner.edition.lock()
    }

    /// Returns how long an operation takes: `usual`, or zero in a world without latencies.
    pub fn latency(&self, usual: Duration) -> Duration {
        let is_skipped = self.inner.skips_latencies.load(Ordering::Relaxed);
        if self.edition().has(Difference::Latencies) && !is_skipped { usual } else { Duration::ZERO }
    }

    /// Makes every [`World::latency`] zero, for steps whose times leave no room for them.
    pub fn skip_latencies(&self) {
        self.inner.skips_latencies.store(true, Ordering::Relaxed);
    }

    /// Sets what keeps the answers of programs on the host. Only the first call has an effect.
    pub fn set_outside(&self, outside: Arc<dyn Outside>) {
        self.inner.outside.get_or_init(|| outside);
    }

    pub fn outside(&self) -> Option<&Arc<dyn Outside>> {
        self.inner.outside.get()
    }

    /// Limits who can connect to the world's ports on the host. Only the first call has an effect.
    pub fn set_connection_filter(&self, filter: ConnectionFilter) {
        self.inner.connection_filter.get_or_init(|| filter);
    }

    /// Whether a connection that a port has accepted may be served. Ask before reading from it.
    pub async fn admits(&self, client: SocketAddr, server: std::io::Result<SocketAddr>) -> bool {
        let Some(&filter) = self.inner.connection_filter.get() else { return true };
        let Ok(server) = server else { return false };
        tokio::task::spawn_blocking(move || filter(client, server)).await.unwrap_or(false)
    }

    /// Whether `who` may win this race. If another winner is expected, `who` should wait a while to let that one win.
    pub fn may_win(&self, race: &str, who: &str) -> bool {
        self.inner.races.lock().expected_winners.get(race).is_none_or(|winner| winner == who)
    }

    /// Returns the expected winner of a race that has not been won yet.
    pub fn expected_winner(&self, race: &str) -> Option<String> {
        let races = self.inner.races.lock();
        races.expected_winners.get(race).filter(|_| !races.won.contains_key(race)).cloned()
    }

    /// Lets the expected winner of a race win it. Returns whether there is one.
    pub fn repeat_win(&self, race: &str) -> bool {
        let mut races = self.inner.races.lock();
        let Some(winner) = races.expected_winners.get(race).cloned() else { return false };
        races.won.insert(race.to_owned(), winner);
        true
    }

    /// Records the winner of a race.
    pub fn won(&self, race: String, who: &str) {
        self.inner.races.lock().won.insert(race, who.to_owned());
    }

    /// Returns the current date in whole seconds, and records it among the winners. A replay that reaches the event a
    /// moment earlier or later gets the recorded date, and so can issue a certificate with the same bytes.
    pub fn repeatable_date(&self, event: u64) -> Timestamp {
        let race = format!("date/{event:016x}");
        let now = Timestamp::from_second(self.clock().now().as_second()).expect("the second is a date's");
        let recorded = self.expected_winner(&race).and_then(|date| date.parse::<Timestamp>().ok());
        let date = recorded.filter(|date| date.duration_since(now).abs() <= DATE_TOLERANCE).unwrap_or(now);
        let mut races = self.inner.races.lock();
        if races.won.len() < OUTCOMES_MAX {
            races.won.insert(race, date.to_string());
        }
        date
    }

    /// Returns the winners of all races so far.
    pub fn winners(&self) -> BTreeMap<String, String> {
        self.inner.races.lock().won.clone()
    }

    pub fn trace(&self) -> &Trace {
        &self.inner.trace
    }

    pub fn network(&self) -> &Network {
        self.inner.network.get().expect("set when the world was made")
    }

    /// Creates a new run of a component. Its random stream depends only on its name and the number of earlier runs.
    pub fn component(&self, name: &str) -> Component {
        let mut registry = self.inner.registry.lock();
        let incarnation = registry.components.get(name).map_or(0, |(_, incarnation)| incarnation + 1);
        let rng = self.inner.seed.stream(&format!("component/{name}/{incarnation}"));
        let log = registry.log_sinks.get(name).cloned();
        let component = Component::new(name.into(), self.clone(), rng, log);
        registry.components.insert(name.to_owned(), (component.clone(), incarnation));
        component
    }

    /// Sets where the next runs of a component write their log.
    pub fn set_log_sink(&self, component: &str, sink: LogSink) {
        self.inner.registry.lock().log_sinks.insert(component.to_owned(), sink);
    }

    /// Returns the current run of a component.
    pub fn find(&self, name: &str) -> Option<Component> {
        self.inner.registry.lock().components.get(name).map(|(component, _)| component.clone())
    }

    /// Returns a component's disk, which is empty at the first call.
    pub fn disk(&self, name: &str) -> Disk {
        self.inner.registry.lock().disks.entry(name.to_owned()).or_default().clone()
    }

    /// Waits until no task can run. Time does not pass in virtual pace, or while the clock is frozen.
    pub async fn settle(&self) {
        let observer = self.component("observer");
        let world = self.clone();
        observer.spawn(async move { world.wait_until_idle(1).await }).await.expect("it only waits");
    }

    /// Yields until no other task runs. `own_polls` is 1 if the caller is a task of a component, whose polls also count.
    pub(crate) async fn wait_until_idle(&self, own_polls: u64) {
        let (mut idle_rounds, mut rounds) = (0, 0);
        while idle_rounds < IDLE_ROUNDS && rounds < SETTLE_ROUNDS_MAX {
            let before = self.inner.polls.load(Ordering::Relaxed);
            tokio::task::yield_now().await;
            let alone = self.inner.polls.load(Ordering::Relaxed) == before + own_polls;
            (idle_rounds, rounds) = (if alone { idle_rounds + 1 } else { 0 }, rounds + 1);
        }
    }

    pub(crate) fn jobs(&self) -> &Jobs {
        &self.inner.jobs
    }

    pub(crate) fn count_poll(&self) {
        self.inner.polls.fetch_add(1, Ordering::Relaxed);
    }

    /// Returns all panics of components as `component: message`. Each one is a bug of the engine.
    pub fn bugs(&self) -> Vec<String> {
        self.inner.registry.lock().bugs.clone()
    }

    pub(crate) fn report_bug(&self, component: &str, panic: &(dyn Any + Send)) {
        let message = panic.downcast_ref::<&str>().map(|text| (*text).to_owned());
        let message =
            message.or_else(|| panic.downcast_ref::<String>().cloned()).unwrap_or_else(|| "panic".to_owned());
        self.inner.registry.lock().bugs.push(format!("{component}: {message}"));
    }

    /// Resumes the clock and kills all components.
    pub async fn end(&self) {
        self.clock().thaw().await;
        let components: Vec<Component> =
            self.inner.registry.lock().components.values().map(|(c, _)| c.clone()).collect();
        for component in components {
            component.kill().await;
        }
        // Components hold a handle to the world, so this cycle must be broken to free it.
        self.inner.registry.lock().components.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::RngCore;

    #[test]
    fn the_nth_draw_of_a_series_does_not_depend_on_other_draws() {
        let drawn = |others: usize| {
            run(Pace::Virtual, 7, |world| async move {
                let next = |series: &str| world.draw(series).rng.next_u64();
                let first = next("pods");
                for _ in 0..others {
                    next("events");
                }
                [first, next("pods"), next("nodes")]
            })
        };
        assert_eq!(drawn(0), drawn(3));
        let [one, two, three] = drawn(0);
        assert!(one != two && two != three && one != three);
    }

    #[test]
    fn a_draw_can_be_undone_unless_another_followed() {
        run(Pace::Virtual, 7, |world| async move {
            let mut first = world.draw("pods");
            world.undo_draw(&first);
            assert_eq!(world.draw("pods").rng.next_u64(), first.rng.next_u64());
            let (second, mut third) = (world.draw("pods"), world.draw("pods"));
            world.undo_draw(&second);
            assert_ne!(world.draw("pods").rng.next_u64(), third.rng.next_u64());
        });
    }

    #[test]
    fn the_secret_differs_from_the_seed() {
        let secret =
            |secret| run_with_secret(Pace::Virtual, 7, secret, |world| async move { world.secret() });
        assert_eq!(secret(9), Seed(9));
        assert_eq!(run(Pace::Virtual, 7, |world| async move { world.secret() }), Seed(7));
    }
}
