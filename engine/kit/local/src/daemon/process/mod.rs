//! Runs a lab in real time: the cluster with its ports, and the control socket. Everything runs on one thread. A reset
//! ends the simulated world and starts another one with the same seed, ports and files; the control socket stays open.

mod control;
mod edits;
mod host;
mod idle;
mod in_place;
mod interruptions;
mod own_user;
mod page;
mod ports;
mod practice_exam;
mod reporter;
mod reserve;
mod without_tasks;
mod world;
mod writer;

use std::hash::{BuildHasher, RandomState};
use std::io::Write;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::sync::Arc;

use edits::Source;
use labkit_cluster::{Cluster, ComponentInfo};
use labkit_live::protocol::Reply;
use labkit_live::protocol::replies::{Moved, Ready};
use labkit_live::{LiveLab, LiveOptions, Snapshot};
use labkit_screen::Outcome;
use labkit_sim::{ComponentState, Pace};
use labkit_work::Work;
use parking_lot::Mutex;
use reporter::Reporter;
use reserve::Reserve;
use world::{ResetState, Services, WorldEnd};
use writer::WorkWriter;

use crate::daemon::open_files;
use crate::daemon::socket::json_line;
use crate::storage::{CourseKey, LabState, RunLock, SavedWork};

pub use in_place::{InPlaceOptions, clean_up, cluster_failure, run_in_place};
pub use page::run_playground;
pub use practice_exam::serve_practice_exam;
pub use without_tasks::serve_without_tasks;

/// Which lab to run, and how.
#[derive(Debug, Clone)]
pub struct DaemonOptions {
    pub live: LiveOptions,
    /// Identifies the course in the record of best scores.
    pub course: CourseKey,
    pub place: LabState,
    pub saved: SavedWork,
    /// Whether the lab runs in the terminal's foreground. It then ends with the terminal.
    pub foreground: bool,
    /// The state to restore at the start.
    pub snapshot: Option<Snapshot>,
    /// The lab's folder, if edits of its files take effect while it runs.
    pub folder: Option<PathBuf>,
}

/// A running lab, shared by all requests.
struct Daemon {
    lab: Arc<LiveLab>,
    /// Steps of a restored snapshot that had another result this time.
    differing_steps: Vec<String>,
    /// The move in the history that has led to this world, until a page has reported it.
    moved: Mutex<Option<Moved>>,
    /// The connection that asked for a reset or a restore, and waits for its reply.
    reset_for: Mutex<Option<UnixStream>>,
}

/// Runs a lab until it is stopped. Calls `announce` when the lab is ready. If that fails, the terminal has gone, and
/// the lab ends.
pub fn run(
    mut options: DaemonOptions,
    running: RunLock,
    announce: impl FnOnce(&Ready) -> std::io::Result<()>,
) -> Outcome {
    open_files::raise_limit();
    let new_seed = random_seed();
    // Keep the secret for the next attempt, so that the student's certificates stay valid.
    let secret = options.saved.load_value("secret").unwrap_or_else(random_number);
    options.saved.store_value("secret", &secret);
    let mut announce = Some(announce);
    let language = options.live.language;
    let services = Services {
        reporter: Reporter::start(&options),
        writer: WorkWriter::start(options.saved.clone(), options.live.with_work(Work::clone)),
        source: options.folder.clone().map(Source::watch),
    };
    let mut before: Option<ResetState> = None;
    let outcome = loop {
        let caller = before.as_ref().and_then(|before| before.caller.as_ref()?.try_clone().ok());
        // The first world is announced to the terminal, and a later one to the connection that asked for it.
        let on_ready = |ready: &Ready| match (announce.take(), &caller) {
            (Some(announce), _) => announce(ready),
            (None, Some(caller)) => {
                // The lab is ready even if the connection has been closed.
                let _ = reply(caller, &Reply::Done(serde_json::to_value(ready)?));
                Ok(())
            }
            (None, None) => Ok(()),
        };
        let mut reset_state = before.take();
        if let Some(state) = &mut reset_state {
            options.snapshot = state.restart.snapshot.take();
            if let Some(lab) = state.edited.take() {
                options.live.change_lab(lab);
            }
        }
        let seed = options.snapshot.as_ref().map_or(new_seed, |snapshot| snapshot.chance);
        let ended = labkit_sim::run_with_secret(Pace::Wall, seed, secret, |world| {
            world::run(world, options.clone(), &services, reset_state, on_ready)
        });
        match ended {
            Ok(WorldEnd::Exited(exit)) => break Ok(exit),
            Ok(WorldEnd::Reset(state)) => before = Some(*state),
            Err(failure) => {
                if let Some(caller) = caller {
                    // The failure is also the result of the process, so it is not lost if the caller has gone.
                    let _ = reply(&caller, &Reply::of(Err(failure.clone()), language));
                }
                break Err(failure);
            }
        }
    };
    Reserve::of(&options.saved).release();
    ports::save_kubeconfig(&options);
    drop(running);
    outcome
}

fn random_number() -> u64 {
    RandomState::new().hash_one(std::process::id())
}

/// Returns the seed for a new world.
fn random_seed() -> u64 {
    // Two students never draw the same 52 bits, and every JSON parser reads the number exactly.
    const SEED_BITS: u32 = 52;
    random_number() >> (u64::BITS - SEED_BITS)
}

fn reply(mut caller: &UnixStream, reply: &Reply) -> std::io::Result<()> {
    caller.set_nonblocking(false)?;
    caller.write_all(&json_line(reply))
}

/// Returns the components in boot order, such as `etcd × 3` and `apiServer`. Without `includes_stopped`, only those that
/// are running.
pub fn components(cluster: &Cluster, includes_stopped: bool) -> Vec<String> {
    let mut counts: Vec<(String, usize)> = Vec::new();
    let shown = |info: &ComponentInfo| includes_stopped || info.state != ComponentState::Killed;
    for info in cluster.components().into_iter().filter(shown) {
        let target = info.target.to_string();
        let kind = target.split('/').next().unwrap_or_default();
        match counts.iter_mut().find(|(name, _)| name == kind) {
            Some((_, count)) => *count += 1,
            None => counts.push((kind.to_owned(), 1)),
        }
    }
    let counts = counts.into_iter().filter(|(kind, _)| kind != "kubelet");
    counts.map(|(kind, count)| if count == 1 { kind } else { format!("{kind} × {count}") }).collect()
}

impl Daemon {
    fn new(lab: LiveLab, differing_steps: Vec<String>, moved: Option<Moved>) -> Arc<Daemon> {
        Arc::new(Daemon {
            lab: Arc::new(lab),
            differing_steps,
            moved: Mutex::new(moved),
            reset_for: Mutex::default(),
        })
    }
}
