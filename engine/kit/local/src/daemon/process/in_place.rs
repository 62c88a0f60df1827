//! Runs a lab on a student's own real cluster. It opens no ports, and saves neither work nor points. It does not end when it is
//! idle, because it cannot see the student's kubectl, and its end deletes objects.

use std::sync::Arc;

use async_trait::async_trait;
use labkit_live::protocol::replies::{HostStatus, Ready};
use labkit_live::session::Session;
use labkit_live::{BestScore, Host, LiveLab, LiveOptions, Machine, OwnCluster};
use labkit_real_cluster::{ClusterError, Notice, PracticeCluster};
use labkit_reports::report::ClusterReport;
use labkit_run::cluster::LabCluster;
use labkit_screen::layout::millis;
use labkit_screen::{Exit, Failure, Outcome};
use labkit_sim::{Pace, World};
use labkit_text::Text;
use labkit_work::Changes;

use super::host::ThisMachine;
use super::{Daemon, control, ports};
use crate::daemon::open_files;
use crate::daemon::signals::ShutdownSignals;
use crate::storage::{ClusterRecord, LabState, RunLock, real_time};

/// Which lab to run on which cluster.
#[derive(Debug, Clone)]
pub struct InPlaceOptions {
    /// The lab must be portable.
    pub live: LiveOptions,
    pub record: ClusterRecord,
    /// Whether the lab runs in the terminal's foreground. It then ends with the terminal.
    pub foreground: bool,
}

/// Returns the error of a real cluster, with the command that helps.
pub fn cluster_failure(context: &str, error: &ClusterError) -> Failure {
    let message = error.message(context);
    let failure = if error.is_usage() { Failure::usage(message) } else { Failure::failed(message) };
    match error.next_command(context) {
        Some(command) => failure.next(command),
        None => failure,
    }
}

/// Runs a lab until it is stopped, and then removes its objects. The lab's [`ClusterRecord`] has the result of that. Calls
/// `announce` when the lab is ready. If that fails, the terminal has gone, and the lab ends.
pub fn run_in_place(
    options: &InPlaceOptions,
    running: &RunLock,
    notify: &(dyn Fn(Notice) + Sync),
    announce: impl FnOnce(&Ready) -> std::io::Result<()>,
) -> Outcome {
    open_files::raise_limit();
    let place = running.lab();
    let record = &options.record;
    let failure = |error| cluster_failure(&record.context, &error);
    labkit_sim::run(Pace::Wall, super::random_seed(), async |world| {
        let mut shutdown = ShutdownSignals::listen(options.foreground)?;
        let practice = tokio::select! {
            biased;
            () = shutdown.wait() => return Err(failure(ClusterError::Interrupted)),
            opened = PracticeCluster::open(&world, &record.kubeconfigs, &record.context, notify) => opened,
        };
        let cluster = Arc::new(StudentsCluster(practice.map_err(failure)?));
        let outcome = tokio::select! {
            biased;
            () = shutdown.wait() => Ok(Exit::Passed),
            outcome = serve(&world, options, place, cluster.clone(), announce) => outcome,
        };
        let closed = cluster.0.close().await.map_err(failure);
        if outcome.is_err() && closed.is_ok() {
            place.forget_cluster();
        }
        let exit = outcome?;
        place.store_cluster_record(&ClusterRecord { kept: Some(closed?), ..record.clone() })?;
        Ok(exit)
    })
}

/// Removes the objects that an earlier process has left in its cluster.
pub fn clean_up(record: &ClusterRecord) -> Result<(), ClusterError> {
    labkit_sim::run(Pace::Wall, 1, async |world| {
        let cluster = PracticeCluster::open(&world, &record.kubeconfigs, &record.context, &|_| {}).await?;
        cluster.close().await.map(drop)
    })
}

/// Sets the lab up on the cluster, and serves terminals until one of them stops it.
async fn serve(
    world: &World,
    options: &InPlaceOptions,
    place: &LabState,
    cluster: Arc<StudentsCluster>,
    announce: impl FnOnce(&Ready) -> std::io::Result<()>,
) -> Outcome {
    let live = &options.live;
    let began = real_time::now();
    place.store_cluster_record(&options.record)?;
    let nodes = live.lab.lab.cluster.nodes.clone().unwrap_or_default();
    cluster.0.cluster().require_health(&nodes).map_err(|error| cluster.failure(&error))?;
    let env = ports::write_files_for_real_cluster(place, live, &cluster.0.kubeconfig())?;
    let listener = control::listen(place, None)?;
    let seed = live.variant_seed(None);
    let session = Session::start_in_place(&live.lab, cluster.clone(), seed).await?;
    session.set_pace(live.pace);
    let ready = Ready {
        lab: place.name.clone(),
        title: live.lab.lab.title.clone(),
        pid: std::process::id(),
        boot_ms: millis(real_time::now() - began),
        components: Vec::new(),
        env: env.clone(),
        env_file: place.env().display().to_string(),
        trouble: Vec::new(),
        resumed: None,
        moved: None,
        exam: None,
        task: 1,
        later_tasks: 0,
        seed_text: seed.to_string(),
        student: live.student(),
        cluster: Some(cluster.report()),
    };
    let status = HostStatus { pid: ready.pid, env, ..HostStatus::default() };
    let host = PracticeHost { status, machine: ThisMachine::new() };
    let daemon = Daemon::new(LiveLab::new(session, live.clone(), host), Vec::new(), None);
    if announce(&ready).is_err() {
        return Ok(Exit::Failed);
    }
    tokio::select! {
        biased;
        _ = daemon.lab.termination() => Ok(if world.bugs().is_empty() { Exit::Passed } else { Exit::Bug }),
        never = control::accept(&daemon, &listener) => match never {},
    }
}

struct StudentsCluster(PracticeCluster);

impl StudentsCluster {
    fn failure(&self, error: &ClusterError) -> Failure {
        cluster_failure(&self.0.cluster().report().context, error)
    }
}

#[async_trait]
impl OwnCluster for StudentsCluster {
    fn cluster(&self) -> Arc<dyn LabCluster> {
        self.0.cluster().clone()
    }

    fn report(&self) -> ClusterReport {
        self.0.cluster().report().clone()
    }

    async fn confirm(&self) -> Result<u64, Failure> {
        self.0.confirm().await.map_err(|error| self.failure(&error))
    }

    fn failure_after(&self, count: u64) -> Option<Failure> {
        self.0.failure_after(count).map(|error| self.failure(&error))
    }
}

/// Stores nothing, so that practice never mixes with the work and the scores of the simulation.
struct PracticeHost {
    status: HostStatus,
    machine: ThisMachine,
}

#[async_trait]
impl Host for PracticeHost {
    fn machine(&self) -> &dyn Machine {
        &self.machine
    }

    async fn store(&self, _: Changes) -> Result<(), Text> {
        Ok(())
    }

    fn record_score(&self, _: BestScore) -> Result<(), Text> {
        Ok(())
    }

    fn status(&self) -> HostStatus {
        self.status.clone()
    }
}
