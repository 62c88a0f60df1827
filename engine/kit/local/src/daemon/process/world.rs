//! One simulated world of a running lab: it boots, serves requests, and ends when the lab stops or restarts.

use std::io::Write;
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::Arc;
use std::time::Duration;

use labkit_cluster::{Cluster, ServedEndpoints};
use labkit_course::LabFolder;
use labkit_live::protocol::replies::{ExamView, Ready};
use labkit_live::session::Session;
use labkit_live::{LiveLab, LiveOptions, Restart, Termination};
use labkit_reports::query::Query;
use labkit_screen::layout::millis;
use labkit_screen::{Exit, Failure};
use labkit_sim::World;
use labkit_text::{Text, text};
use labkit_work::EndReason;
use tokio::signal::unix::SignalKind;

use super::edits::{Edit, Source};
use super::host::{MachineHost, Storage};
use super::idle::{self, Activity};
use super::ports::{self, Ports};
use super::reporter::Reporter;
use super::writer::WorkWriter;
use super::{Daemon, DaemonOptions, components, control, interruptions};
use crate::daemon::signals::ShutdownSignals;
use crate::storage::{attempts_name, last_run, real_time};

/// The threads of the process, which outlive its worlds.
pub(super) struct Services {
    pub reporter: Reporter,
    pub writer: WorkWriter,
    /// The lab's folder, if its edits take effect.
    pub source: Option<Arc<Source>>,
}

pub(super) enum WorldEnd {
    Exited(Exit),
    /// The lab restarts.
    Reset(Box<ResetState>),
}

/// State that survives a reset.
pub(super) struct ResetState {
    listener: UnixListener,
    served: ServedEndpoints,
    /// The connection that waits for the restarted lab.
    pub caller: Option<UnixStream>,
    pub restart: Restart,
    /// Tells the student why the lab has restarted, if no request asked for it.
    warning: Option<Text>,
    /// The lab's new version, if its files have changed.
    pub edited: Option<LabFolder>,
    /// A connection that was accepted after the change, and is served by the next world.
    waiting: Option<UnixStream>,
}

/// A lab whose cluster runs, and whose saved work is replayed.
struct BootedLab {
    cluster: Cluster,
    served: ServedEndpoints,
    /// The variables of the lab's env file.
    env: Vec<(String, String)>,
    listener: tokio::net::UnixListener,
    boot_ms: u64,
    session: Session,
    /// Steps of a restored snapshot that had another result this time.
    differing_steps: Vec<String>,
}

/// Runs the lab in this world. `before` is what the previous world has left.
pub(super) async fn run(
    world: World,
    options: DaemonOptions,
    services: &Services,
    mut before: Option<ResetState>,
    announce: impl FnOnce(&Ready) -> std::io::Result<()>,
) -> Result<WorldEnd, Failure> {
    let mut shutdown = ShutdownSignals::listen(options.foreground)?;
    let warning = before.as_ref().and_then(|before| before.warning.clone());
    let moved = before.as_ref().and_then(|before| before.restart.moved.clone());
    let waiting = before.as_mut().and_then(|before| before.waiting.take());
    let variant_seed = options.live.variant_seed(options.snapshot.as_ref());
    let booted = tokio::select! {
        biased;
        () = shutdown.wait() => return Ok(WorldEnd::Exited(Exit::Passed)),
        booted = boot(&world, &options, before) => booted?,
    };
    limit_time(&booted.session, &options);
    if let Some(warning) = warning {
        booted.session.warn(warning);
        for step in &booted.differing_steps {
            booted.session.warn(LiveLab::different_result(step));
        }
    }

    let activity = Activity::new();
    let storage = Storage { options: options.clone(), writer: services.writer.clone() };
    let node_ports = booted.cluster.serve_node_ports();
    let host =
        MachineHost::new(&booted.served, booted.env.clone(), node_ports, activity.clone(), Some(storage));
    let lab = LiveLab::new(booted.session.clone(), options.live.clone(), host);
    let daemon = Daemon::new(lab, booted.differing_steps.clone(), moved.clone());
    services.reporter.set_deadline(&daemon.lab).await;
    let ready = Ready { moved, ..booted.ready(&options, &daemon.lab, variant_seed) };
    // Save at once, so that an interrupted lab is always found. The first request reports an error.
    let _ = daemon.lab.save(None).await;
    if announce(&ready).is_err() {
        return Ok(WorldEnd::Exited(Exit::Failed));
    }

    let source = services.source.as_deref();
    let cause = tokio::select! {
        biased;
        signal = shutdown.first() => EndCause::of_signal(signal),
        suspended = interruptions::wait_for_suspension(world.clock()) => EndCause::Suspension(suspended),
        termination = daemon.lab.termination() => EndCause::of_request(termination),
        () = idle::wait_until_idle(&world, &activity) => EndCause::Stop(EndReason::Idle),
        (edit, waiting) = control::accept_until_edit(&daemon, &booted.listener, source, waiting) => {
            EndCause::Edit { edit: Box::new(edit), waiting }
        }
        never = services.writer.save_changes(&daemon.lab) => match never {},
        never = services.reporter.inform(&daemon.lab) => match never {},
    };
    end(&world, &daemon, booted, &options, cause).await
}

/// Why a world ends.
enum EndCause {
    Stop(EndReason),
    /// A request has asked for a reset, a restore, an undo or a redo.
    Move(Box<Restart>),
    /// The process was suspended for this long.
    Suspension(Duration),
    /// The lab's files have changed. `waiting` is a connection that was accepted after that.
    Edit {
        edit: Box<Edit>,
        waiting: Option<UnixStream>,
    },
}

impl EndCause {
    fn of_signal(signal: SignalKind) -> EndCause {
        let is_ctrl_c = signal == SignalKind::interrupt();
        EndCause::Stop(if is_ctrl_c { EndReason::Stopped } else { EndReason::Signal })
    }

    fn of_request(termination: Termination) -> EndCause {
        match termination {
            Termination::Stop => EndCause::Stop(EndReason::Stopped),
            Termination::Restart(restart) => EndCause::Move(restart),
        }
    }
}

/// Saves a lab that stops, or collects the state for the next world.
async fn end(
    world: &World,
    daemon: &Daemon,
    booted: BootedLab,
    options: &DaemonOptions,
    cause: EndCause,
) -> Result<WorldEnd, Failure> {
    let session = daemon.lab.session();
    let state = match cause {
        EndCause::Stop(reason) => {
            save_at_end(&daemon.lab, reason, options).await;
            store_last_run(session).await;
            return Ok(WorldEnd::Exited(if world.bugs().is_empty() { Exit::Passed } else { Exit::Bug }));
        }
        EndCause::Move(restart) => {
            store_last_run(session).await;
            booted.into_reset_state(daemon, *restart)?
        }
        EndCause::Suspension(suspended) => {
            let mut snapshot = session.snapshot(options.live.lab.digest());
            snapshot.at_ms = snapshot.at_ms.saturating_sub(millis(suspended));
            let restart = Restart { snapshot: Some(snapshot), ..Restart::default() };
            let warning = Some(interruptions::suspension_warning(suspended));
            ResetState { warning, ..booted.into_reset_state(daemon, restart)? }
        }
        EndCause::Edit { edit, waiting } => {
            let Edit { lab, restart, notice } = *edit;
            let state = booted.into_reset_state(daemon, restart)?;
            ResetState { warning: Some(notice), edited: Some(lab), waiting, ..state }
        }
    };
    Ok(WorldEnd::Reset(Box::new(state)))
}

/// Stores the run for `labkit timeline --last`.
async fn store_last_run(session: &Session) {
    let history = session.history().await;
    last_run::store(&session.timeline_report(&Query::default()), history.as_ref());
}

/// Boots the cluster with the ports and the socket that the lab had before, and replays the saved work.
async fn boot(
    world: &World,
    options: &DaemonOptions,
    before: Option<ResetState>,
) -> Result<BootedLab, Failure> {
    let began = real_time::now();
    let cluster =
        options.live.boot_cluster(world, options.snapshot.as_ref()).await.map_err(Failure::of_boot)?;
    let ports = match &before {
        Some(before) => Ports::of(&before.served),
        None => Ports::last_used(&options.saved),
    };
    let (served, env) = ports::serve(&cluster, options, ports).await?;
    let listener = control::listen(&options.place, before.map(|before| before.listener))?;
    let boot_ms = millis(real_time::now() - began);
    let (session, differing_steps) =
        options.live.start_session(cluster.clone(), options.snapshot.as_ref()).await;
    Ok(BootedLab { cluster, served, env, listener, boot_ms, session, differing_steps })
}

/// Starts or continues the time limit of an exam. The attempt is stored, so that its time keeps running while the lab is
/// reset or stopped.
fn limit_time(session: &Session, options: &DaemonOptions) {
    if !session.mode().has_time_limit() {
        return;
    }
    let live = &options.live;
    let restored = options.snapshot.as_ref();
    let name = attempts_name(&live.lab);
    // A lab saves its work as soon as it has started, so an attempt without any means that the work is damaged.
    let has_work = live.with_work(|work| work.latest().is_some());
    let (latest, is_damaged) = match options.saved.try_load_value(&name) {
        Ok(Some(stored)) => (Some(stored), !has_work),
        Ok(None) => (live.recorded_attempt_at_this_version(), false),
        Err(_) => (live.recorded_attempt(), true),
    };
    let (attempt, advice) = if is_damaged {
        live.limit_time_after_damage(session, restored, latest, real_time::date)
    } else {
        (LiveOptions::limit_time(session, restored, latest, real_time::date), None)
    };
    if let Some(advice) = advice {
        session.warn(advice);
    }
    if let Some(attempt) = attempt {
        options.saved.store_value(&name, &attempt);
    }
}

async fn save_at_end(lab: &LiveLab, reason: EndReason, options: &DaemonOptions) {
    if let Err(error) = lab.save(Some(reason)).await {
        // `eprintln!` would panic if stderr is on a full disk.
        let line = format!("{}\n", error.for_language(options.live.language));
        let _ = std::io::stderr().write_all(line.as_bytes());
    }
}

impl BootedLab {
    fn ready(&self, options: &DaemonOptions, live: &LiveLab, variant_seed: u64) -> Ready {
        let lab = &options.live.lab.lab;
        Ready {
            lab: options.place.name.clone(),
            title: lab.title.clone(),
            pid: std::process::id(),
            boot_ms: self.boot_ms,
            // In a lab that hides its faults, the line must not reveal what is stopped.
            components: components(&self.cluster, lab.hides_faults),
            env: self.env.clone(),
            env_file: options.place.env().display().to_string(),
            trouble: self.differing_steps.clone(),
            resumed: None,
            moved: None,
            exam: ExamView::of(&self.session),
            task: live.task_number(),
            later_tasks: self.session.later_tasks(),
            seed_text: variant_seed.to_string(),
            student: options.live.student(),
            cluster: None,
        }
    }

    /// Returns the state for the next world.
    fn into_reset_state(self, daemon: &Daemon, restart: Restart) -> Result<ResetState, Failure> {
        let listener = self.listener.into_std();
        let listener =
            listener.map_err(|error| Failure::failed(text!("cannot reuse the lab's socket: {error}")))?;
        let caller = daemon.reset_for.lock().take();
        Ok(ResetState {
            listener,
            served: self.served,
            caller,
            restart,
            warning: None,
            edited: None,
            waiting: None,
        })
    }
}
