//! Schedules the runs of trials. Each run gets a cluster in real time and a thread of its own. A run that may have
//! failed because of the machine is repeated with fewer others beside it.

use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use labkit_cluster::{Cluster, ClusterSpec, Launcher};
use labkit_run::program_cases::Case;
use labkit_sim::outside::{Answer, Outside};
use labkit_sim::{Pace, World};
use labkit_text::{Text, text};
use serde_json::Value;

use crate::real_time::{Attempt, Finding, Subject};
use crate::slots::{Slot, Slots};

/// The default for the number of runs at once.
pub const JOBS: usize = 24;

/// The default for how long a silent command is waited for. Frameworks retry after up to a minute.
pub const PATIENCE_SECONDS: u64 = 65;

/// A run that has waited for a processor for longer than this may have failed for lack of time.
const DELAY_MAX: Duration = Duration::from_secs(20);
/// Such a run is repeated once for each of these, with that many runs at once.
const JOBS_ON_SLOW_MACHINE: [usize; 2] = [4, 1];

/// A process that needs longer to connect no longer holds up the start of others.
const START_MAX: Duration = Duration::from_secs(10);

const STACK_BYTES: usize = 16 << 20;
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// How a command says that its port is taken. Go, Python, Rust, Java and Node.js all use these words.
const PORT_IS_TAKEN: &str = "address already in use";

pub struct BenchOptions<'a> {
    pub launcher: Arc<dyn Launcher>,
    /// The most runs at once.
    pub jobs: usize,
    pub patience: Duration,
    pub interrupted: &'a AtomicBool,
    /// Gets a sentence about the progress.
    pub progress: &'a (dyn Fn(Text) + Sync),
}

/// Runs trials against one command, and limits how many run at once.
pub struct Bench<'a> {
    pub(crate) options: BenchOptions<'a>,
    slots: Slots,
    runs: AtomicUsize,
    needs_fixed_port: AtomicBool,
}

/// The cluster and the program of a trial.
pub(crate) struct Setup {
    pub cluster: ClusterSpec,
    pub subject: Subject,
}

/// One case in a booted cluster.
pub(crate) trait RunCase: AsyncFn(Cluster, &Case) -> Attempt + Sync {}
impl<T: AsyncFn(Cluster, &Case) -> Attempt + Sync> RunCase for T {}

/// A run that has ended, and how the machine has affected it.
struct RunResult {
    attempt: Attempt,
    /// How long the command has waited for a processor.
    delay: Duration,
    has_found_port_taken: bool,
}

/// Refuses the API server's calls to this computer. Through a webhook, a command could otherwise leave its sandbox.
#[derive(Debug)]
struct NoWebhooks;

impl Outside for NoWebhooks {
    fn replay(&self, _: &str, _: &Value) -> Option<Answer> {
        Some(Answer::Failed("connection refused; a trial calls no webhook on this computer".to_owned()))
    }

    fn record(&self, _: &str, _: &Value, _: &Answer) {}
}

/// Calls `work` for each item on a thread of its own.
pub(crate) fn in_parallel<I: Send, T: Send>(
    items: impl IntoIterator<Item = I>,
    work: impl Fn(I) -> T + Sync,
) -> Vec<T> {
    thread::scope(|scope| {
        let spawn = |item| {
            let spawned = thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, || work(item));
            spawned.expect("the system allows a thread for each run")
        };
        let threads: Vec<_> = items.into_iter().map(spawn).collect();
        threads
            .into_iter()
            .map(|thread| thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
            .collect()
    })
}

impl<'a> Bench<'a> {
    pub fn new(options: BenchOptions<'a>) -> Bench<'a> {
        let slots = Slots::new(options.jobs);
        Bench { options, slots, runs: AtomicUsize::new(0), needs_fixed_port: AtomicBool::new(false) }
    }

    /// The warnings for each report.
    pub(crate) fn warnings(&self) -> Vec<Text> {
        let runs = self.runs.load(Ordering::Relaxed);
        let real_time = text!("these trials use real time, so their timing differs each time; runs: {runs}");
        let port = text!(
            "the command listens on a fixed port, so the runs took turns; without that port, they are much faster"
        );
        if self.needs_fixed_port.load(Ordering::Relaxed) { vec![real_time, port] } else { vec![real_time] }
    }

    /// Runs the cases side by side, until one fails. Returns that one, or else one that is undecided.
    pub(crate) fn first_failure(
        &self,
        setup: &Setup,
        cases: &[Case],
        play: &impl RunCase,
    ) -> Option<Finding> {
        let has_failed = AtomicBool::new(false);
        let findings = in_parallel(cases, |case| {
            let finding = self.try_unless(setup, case, play, &has_failed);
            let is_failure = matches!(&finding, Finding::Decided(attempt) if !attempt.has_passed());
            has_failed.fetch_or(is_failure, Ordering::Relaxed);
            finding
        });
        let unpassed = findings.into_iter().filter(|finding| !finding.has_passed());
        unpassed.min_by_key(|finding| !matches!(finding, Finding::Decided(_)))
    }

    pub(crate) fn try_case(&self, setup: &Setup, case: &Case, play: &impl RunCase) -> Finding {
        self.try_unless(setup, case, play, &AtomicBool::new(false))
    }

    /// Runs one case, unless it is cancelled.
    ///
    /// Repeats a failed run beside fewer others if it was short of time, and alone if its port was taken.
    fn try_unless(&self, setup: &Setup, case: &Case, play: &impl RunCase, cancelled: &AtomicBool) -> Finding {
        let is_cancelled =
            || cancelled.load(Ordering::Relaxed) || self.options.interrupted.load(Ordering::Relaxed);
        let mut fewer_jobs = JOBS_ON_SLOW_MACHINE.into_iter();
        loop {
            let mut slot = self.slots.acquire();
            let ended = if is_cancelled() {
                Err(interrupted())
            } else {
                self.run(setup, case, play, &mut slot, &is_cancelled)
            };
            let RunResult { attempt, delay, has_found_port_taken } = match ended {
                Ok(ended) => ended,
                Err(why) => return Finding::Undecided(why),
            };
            let runs = self.runs.fetch_add(1, Ordering::Relaxed) + 1;
            (self.options.progress)(text!("runs so far: {runs}"));
            if attempt.has_passed() {
                return Finding::Decided(Box::new(attempt));
            }
            if has_found_port_taken && slot.is_shared {
                let has_lowered_limit = self.slots.allow_at_most(1);
                self.needs_fixed_port.fetch_or(has_lowered_limit, Ordering::Relaxed);
            } else if delay <= DELAY_MAX {
                return Finding::Decided(Box::new(attempt));
            } else if let Some(jobs) = fewer_jobs.next() {
                self.slots.allow_at_most(jobs);
            } else {
                let seconds = delay.as_secs();
                return Finding::Undecided(text!(
                    "undecided: a run failed, but it waited for a processor for {seconds} seconds; try again when the machine is less busy"
                ));
            }
        }
    }

    /// Boots a cluster and runs one case in it. Fails if the run is cancelled, or if the cluster does not start.
    fn run(
        &self,
        setup: &Setup,
        case: &Case,
        play: &impl RunCase,
        slot: &mut Slot<'_>,
        is_cancelled: &impl Fn() -> bool,
    ) -> Result<RunResult, Text> {
        // Other users of this computer can reach the port, so the keys must not follow from the seed. Generated names must
        // differ between runs, so that a comparison recognizes them.
        let seed = RandomState::new().hash_one(0);
        let secret = RandomState::new().hash_one(1);
        labkit_sim::run_with_secret(Pace::Wall, seed, secret, async |world| {
            let cluster = self.boot(&world, setup).await?;
            let watch = async {
                // After the timeout, the next run may start although this command has not connected.
                let _ = tokio::time::timeout(START_MAX, cluster.command_connected()).await;
                slot.note_started();
                std::future::pending::<()>().await;
            };
            let cancellation = async {
                while !is_cancelled() {
                    tokio::time::sleep(POLL_INTERVAL).await;
                }
            };
            let attempt = tokio::select! {
                attempt = Box::pin(play(cluster.clone(), case)) => attempt,
                () = watch => unreachable!("it never ends"),
                () = cancellation => return Err(interrupted()),
            };
            let log = cluster.programs().log(&setup.subject.name);
            let has_found_port_taken =
                log.iter().any(|line| line.text.en.to_lowercase().contains(PORT_IS_TAKEN));
            Ok(RunResult { attempt, delay: cluster.command_delay(), has_found_port_taken })
        })
    }

    async fn boot(&self, world: &World, Setup { cluster, subject }: &Setup) -> Result<Cluster, Text> {
        world.set_outside(Arc::new(NoWebhooks));
        let booted = world.clock().run_accelerated(Cluster::boot(world, cluster)).await;
        let cluster = booted.map_err(|error| text!("undecided: the cluster did not start: {error}"))?;
        let connected =
            cluster.use_command(&subject.name, &subject.spec, self.options.launcher.clone()).await;
        connected.map_err(|error| text!("undecided: the cluster did not start: {error}"))?;
        Ok(cluster)
    }
}

fn interrupted() -> Text {
    text!("undecided: the trial was interrupted")
}
