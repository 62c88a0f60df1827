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
mod writer;

use std::hash::{BuildHasher, RandomState};
use std::io::Write;
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::PathBuf;
use std::sync::Arc;

use labkit_cluster::{Cluster, ComponentInfo, ServedEndpoints};
use labkit_course::LabFolder;
use labkit_live::protocol::Reply;
use labkit_live::protocol::replies::{ExamView, Moved, Ready};
use labkit_live::{Ending, LiveLab, LiveOptions, Restart, Snapshot};
use labkit_reports::query::Query;
use labkit_screen::layout::millis;
use labkit_screen::{Exit, Failure, Outcome};
use labkit_sim::{ComponentState, Pace, World};
use labkit_storage::{CourseKey, LabState, RunLock, SavedWork, attempts_name, last_run, real_time};
use labkit_text::{Text, text};
use labkit_work::{EndReason, Work};
use parking_lot::Mutex;
use tokio::signal::unix::SignalKind;

use crate::open_files;
use crate::signals::ShutdownSignals;
use crate::socket::json_line;
use edits::{Edit, Source};
use host::{MachineHost, Storage};
use idle::Activity;
use ports::{Ports, serve};
use reporter::Reporter;
use reserve::Reserve;
use writer::WorkWriter;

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
    trouble: Vec<String>,
    /// The move in the history that has led to this world, until a page has reported it.
    moved: Mutex<Option<Moved>>,
    /// The connection that asked for a reset or a restore, and waits for its reply.
    reset_for: Mutex<Option<UnixStream>>,
}

enum WorldEnd {
    Exited(Exit),
    /// The lab restarts.
    Reset(Box<ResetState>),
}

/// State that survives a reset.
struct ResetState {
    listener: UnixListener,
    served: ServedEndpoints,
    /// The connection that waits for the restarted lab.
    caller: Option<UnixStream>,
    restart: Restart,
    /// Tells the student why the lab has restarted, if no request asked for it.
    warning: Option<Text>,
    /// The lab's new version, if its files have changed.
    edited: Option<LabFolder>,
    /// A connection that was accepted after the change, and is served by the next world.
    waiting: Option<UnixStream>,
}

/// Runs a lab until it is stopped. Calls `announce` when the lab is ready. If that fails, the terminal has gone, and
/// the lab ends.
pub fn run(
    mut options: DaemonOptions,
    running: RunLock,
    announce: impl FnOnce(&Ready) -> std::io::Result<()>,
) -> Outcome {
    open_files::raise_limit();
    let (seed, secret) = random_seeds();
    // Released work has not recorded its secret. A new attempt reuses it, so the student's certificates stay valid.
    let secret = options.saved.load_value("secret").unwrap_or(secret);
    options.saved.store_value("secret", &secret);
    let mut announce = Some(announce);
    let mut before = None;
    let language = options.live.language;
    let reporter = Reporter::start(&options);
    let writer = WorkWriter::start(options.saved.clone(), options.live.with_work(Work::clone));
    let source = options.folder.clone().map(Source::watch);
    let outcome = loop {
        let caller = before.as_ref().and_then(|before: &ResetState| before.caller.as_ref()?.try_clone().ok());
        let on_ready = |ready: &Ready| match (announce.take(), &caller) {
            (Some(announce), _) => announce(ready),
            (None, Some(caller)) => {
                // The lab is ready even if the connection has been closed.
                let _ = reply(caller, &Reply::Done(serde_json::to_value(ready)?));
                Ok(())
            }
            (None, None) => Ok(()),
        };
        let mut carried: Option<ResetState> = before.take();
        if let Some(carried) = &mut carried {
            options.snapshot = carried.restart.snapshot.take();
            carried.edited.take().into_iter().for_each(|lab| options.live.change_lab(lab));
        }
        let seed = options.snapshot.as_ref().and_then(|snapshot| snapshot.chance).unwrap_or(seed);
        let played = labkit_sim::run_with_secret(Pace::Wall, seed, secret, |world| {
            live(world, options.clone(), &reporter, &writer, source.as_deref(), carried, on_ready)
        });
        match played {
            Ok(WorldEnd::Exited(exit)) => break Ok(exit),
            Ok(WorldEnd::Reset(then)) => before = Some(*then),
            Err(failure) => {
                if let Some(caller) = caller {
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

/// Returns a seed and a secret for a world.
fn random_seeds() -> (u64, u64) {
    let random = || RandomState::new().hash_one(std::process::id());
    // Two students never draw the same 52 bits, and every JSON parser reads the number exactly.
    (random() >> 12, random())
}

fn reply(mut caller: &UnixStream, reply: &Reply) -> std::io::Result<()> {
    caller.set_nonblocking(false)?;
    caller.write_all(&json_line(reply))
}

async fn live(
    world: World,
    options: DaemonOptions,
    reporter: &Reporter,
    writer: &WorkWriter,
    source: Option<&Source>,
    mut before: Option<ResetState>,
    announce: impl FnOnce(&Ready) -> std::io::Result<()>,
) -> Result<WorldEnd, Failure> {
    let mut shutdown = ShutdownSignals::listen(options.foreground)?;
    let lab = &options.live.lab;
    let warning = before.as_ref().and_then(|before| before.warning.clone());
    let moved = before.as_ref().and_then(|before| before.restart.moved.clone());
    let waiting = before.as_mut().and_then(|before| before.waiting.take());
    let variants = options.live.variant_seed(options.snapshot.as_ref());
    let booted = async {
        let began = real_time::now();
        let cluster = options.live.boot_cluster(&world, options.snapshot.as_ref()).await?;
        let ports = match &before {
            Some(before) => Ports::of(&before.served),
            None => Ports::last_used(&options.saved),
        };
        let (served, env) = serve(&cluster, &options, ports).await?;
        let listener = control::listen(&options.place, before.map(|before| before.listener))?;
        let boot_ms = millis(real_time::now() - began);
        let (session, trouble) = options.live.start_session(cluster.clone(), options.snapshot.as_ref()).await;
        Ok::<_, Failure>((cluster, served, env, listener, boot_ms, session, trouble))
    };
    let (cluster, served, env, listener, boot_ms, session, trouble) = tokio::select! {
        biased;
        () = shutdown.wait() => return Ok(WorldEnd::Exited(Exit::Passed)),
        booted = booted => booted?,
    };
    // The attempt is stored, so that its time keeps running while the lab is reset or stopped.
    let attempts = attempts_name(lab);
    let latest = options.saved.load_value(&attempts);
    if let Some(latest) =
        LiveOptions::limit_time(&session, options.snapshot.as_ref(), latest, real_time::date)
    {
        options.saved.store_value(&attempts, &latest);
    }
    if let Some(warning) = warning {
        session.warn(warning);
        for step in &trouble {
            session.warn(LiveLab::different_result(step));
        }
    }
    let activity = Activity::new();
    let work = Storage { options: options.clone(), writer: writer.clone() };
    let host =
        MachineHost::new(&served, env.clone(), cluster.serve_node_ports(), activity.clone(), Some(work));
    let daemon = Daemon::new(
        LiveLab::new(session.clone(), options.live.clone(), host),
        trouble.clone(),
        moved.clone(),
    );
    reporter.set_deadline(&daemon.lab).await;
    let ready = Ready {
        lab: options.place.name.clone(),
        title: lab.lab.title.clone(),
        pid: std::process::id(),
        boot_ms,
        // In a lab that hides its faults, the line must not reveal what is stopped.
        components: components(&cluster, lab.lab.hides_faults),
        env,
        env_file: options.place.env().display().to_string(),
        trouble,
        resumed: None,
        moved,
        exam: ExamView::of(&session),
        task: daemon.lab.task_number(),
        later_tasks: session.later_tasks(),
        seed_text: variants.to_string(),
        student: options.live.student(),
        cluster: None,
    };
    // Save at once, so that an interrupted lab is always found. The first request reports an error.
    let _ = daemon.lab.save(None).await;
    if announce(&ready).is_err() {
        return Ok(WorldEnd::Exited(Exit::Failed));
    }
    let (reason, ending) = tokio::select! {
        biased;
        signal = shutdown.first() => {
            let is_ctrl_c = signal == SignalKind::interrupt();
            (if is_ctrl_c { EndReason::Stopped } else { EndReason::Signal }, Ending::Stop)
        }
        suspended = interruptions::wait_for_suspension(world.clock()) => {
            let mut snapshot = daemon.lab.session().snapshot(options.live.lab.digest());
            snapshot.at_ms = snapshot.at_ms.saturating_sub(millis(suspended));
            let warning = interruptions::suspension_warning(suspended);
            let restart = Restart { snapshot: Some(snapshot), is_from_other_version: false, moved: None };
            return daemon.restart((listener, served), restart, Some(warning)).map(WorldEnd::Reset);
        }
        ending = daemon.lab.ending() => (EndReason::Stopped, ending),
        () = idle::wait_until_idle(&world, &activity) => (EndReason::Idle, Ending::Stop),
        (Edit { lab, restart, notice }, waiting) = control::accept_until_edit(&daemon, &listener, source, waiting) => {
            let state = daemon.restart((listener, served), restart, Some(notice))?;
            return Ok(WorldEnd::Reset(Box::new(ResetState { edited: Some(lab), waiting, ..*state })));
        }
        never = writer.save_changes(&daemon.lab) => match never {},
        never = reporter.inform(&daemon.lab) => match never {},
    };
    if matches!(ending, Ending::Stop)
        && let Err(error) = daemon.lab.save(Some(reason)).await
    {
        // `eprintln!` would panic if stderr is on a full disk.
        let line = format!("{}\n", error.for_language(options.live.language));
        let _ = std::io::stderr().write_all(line.as_bytes());
    }
    let history = daemon.lab.session().history().await;
    last_run::store(&daemon.lab.session().timeline_report(&Query::default()), history.as_ref());
    if let Ending::Restart(restart) = ending {
        return daemon.restart((listener, served), *restart, None).map(WorldEnd::Reset);
    }
    Ok(WorldEnd::Exited(if world.bugs().is_empty() { Exit::Passed } else { Exit::Bug }))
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
    fn new(lab: LiveLab, trouble: Vec<String>, moved: Option<Moved>) -> Arc<Daemon> {
        Arc::new(Daemon {
            lab: Arc::new(lab),
            trouble,
            moved: Mutex::new(moved),
            reset_for: Mutex::default(),
        })
    }

    /// Returns the state for the next world.
    fn restart(
        &self,
        (listener, served): (tokio::net::UnixListener, ServedEndpoints),
        restart: Restart,
        warning: Option<Text>,
    ) -> Result<Box<ResetState>, Failure> {
        let listener = listener.into_std();
        let listener =
            listener.map_err(|error| Failure::failed(text!("cannot reuse the lab's socket: {error}")))?;
        let caller = self.reset_for().take();
        Ok(Box::new(ResetState { listener, served, caller, restart, warning, edited: None, waiting: None }))
    }

    fn reset_for(&self) -> parking_lot::MutexGuard<'_, Option<UnixStream>> {
        self.reset_for.lock()
    }
}
