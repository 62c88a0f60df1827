//! Controls a student's program during one case of its trial: starts it, injects its faults, and waits for its work.
//!
//! A program is either a source, which runs in the simulation, or a command, which is a process on the student's computer. A
//! command runs in real time, so the waits for it end as soon as it has been silent for a while.

use std::sync::Arc;
use std::time::Duration;

use labkit_cluster::client::HttpRequest;
use labkit_cluster::programs::{Program, Role};
use labkit_cluster::{Fault, WriteEffect, WriteFault, is_housekeeping};
use labkit_reports::request_info::RequestInfo;
use labkit_run::program_cases::{Baseline, Case, Disruption};
use labkit_run::state::Run;
use labkit_sim::{ComponentState, RecordId};
use labkit_text::{Text, text};
use tokio::time::timeout;

use crate::trial::TrialCheck;

/// How late a stale cache gets its events.
const STALE_SECONDS: u64 = 5;
/// How long a program stays down after it was killed.
const DOWN_SECONDS: u64 = 10;
/// How long a paused write of a command is held.
const PAUSE: Duration = Duration::from_secs(30);

/// The checks begin when the program has not written for this number of ticks, or after `SETTLE_TICKS_MAX`.
const TICK: Duration = Duration::from_secs(5);
const SETTLED_TICKS: u32 = 3;
const SETTLE_TICKS_MAX: u32 = 12;

/// How long a restarted program must not write in a trial with `quiet`.
const QUIET_TIME: Duration = Duration::from_secs(60);

/// The time for a program's first lists and watches.
const STARTUP_TIME: Duration = Duration::from_secs(1);

/// For how long a command must be silent before the next step, before the checks, and after a restart.
const COMMAND_CAUGHT_UP: Duration = Duration::from_millis(300);
const COMMAND_SETTLED: Duration = Duration::from_secs(2);
const COMMAND_QUIET: Duration = Duration::from_secs(10);
/// Many operators retry a failed write after five seconds.
const COMMAND_RETRIED: Duration = Duration::from_secs(6);
const CATCH_UP_MAX: Duration = Duration::from_secs(10);
const COMMAND_SETTLE_SECONDS_MAX: u64 = 90;

/// Frameworks watch these to learn what exists.
const WATCHED_BY_FRAMEWORKS: [&str; 2] = ["customresourcedefinitions", "namespaces"];

/// Returns what the program has done in its undisturbed run. The faults of the other runs are derived from it.
pub fn baseline(run: &Run, trial: &TrialCheck) -> Baseline {
    let mut baseline = Baseline::default();
    let name = trial.program.as_deref().unwrap_or_default();
    for request in requests(run, name, 0) {
        let info = RequestInfo::of(request.method.as_str(), &request.target);
        match info.verb {
            "watch" if run.simulation().is_command(name) && WATCHED_BY_FRAMEWORKS.contains(&info.plural) => {}
            "watch" if !baseline.watched.iter().any(|plural| plural == info.plural) => {
                baseline.watched.push(info.plural.to_owned())
            }
            "watch" | "get" | "list" => {}
            verb => baseline.writes.push(verb == "update"),
        }
    }
    // A group of steps begins at the first step, and after each wait.
    let waits = |index: usize| trial.steps[index].wait.is_some();
    for index in 0..trial.steps.len() {
        if !waits(index) && (index == 0 || waits(index - 1)) {
            baseline.step_groups.push(index);
        }
    }
    baseline
}

/// Returns the requests of a program after a record.
fn requests(run: &Run, name: &str, after: RecordId) -> Vec<HttpRequest> {
    let records = run.cluster.world().trace().since(after);
    let of_programs = records.iter().filter(|record| record.from.starts_with("program/"));
    let requests = of_programs.filter_map(|record| record.payload_as::<HttpRequest>());
    let is_command = run.simulation().is_command(name);
    let is_work = |request: &&HttpRequest| {
        let plural = || RequestInfo::of(request.method.as_str(), &request.target).plural;
        *request.user_agent == *name && !(is_command && is_housekeeping(plural()))
    };
    requests.filter(is_work).cloned().collect()
}

/// A program in the cluster of one run.
pub struct ProgramUnderTest<'a> {
    pub run: &'a Arc<Run>,
    pub name: &'a str,
    pub program: &'a Program,
    pub case: &'a Case,
}

impl ProgramUnderTest<'_> {
    pub fn is_command(&self) -> bool {
        self.run.simulation().is_command(self.name)
    }

    /// Starts the program with the faults of its case, and gives it time to fill its caches.
    pub async fn start(&self) -> Result<(), Text> {
        let cluster = self.run.simulation();
        cluster.start_program(self.name, self.program.clone()).await;
        for fault in self.case.disruptions.iter().filter_map(|disruption| self.fault_of(disruption)) {
            // The fault lasts as long as the cluster, so nobody heals it.
            drop(cluster.inject(&fault).await.map_err(|error| error.text())?);
        }
        cluster.command_connected().await;
        tokio::time::sleep(STARTUP_TIME).await;
        self.catch_up().await;
        Ok(())
    }

    fn component_name(&self) -> String {
        format!("program/{}", self.name)
    }

    /// Returns the fault to inject at the start. A downtime has none, because it begins with a step.
    fn fault_of(&self, disruption: &Disruption) -> Option<Fault> {
        let target = self.component_name();
        match disruption.clone() {
            Disruption::Write { number, effect } => {
                let mut fault = WriteFault {
                    target,
                    effect,
                    number: Some(number),
                    resource: None,
                    probability: None,
                    by: None,
                };
                // The other threads of a command go on while its write is held.
                if effect == WriteEffect::Pause && self.is_command() {
                    fault.effect = WriteEffect::Delay;
                    fault.by = Some(PAUSE);
                }
                Some(Fault::Api(fault))
            }
            Disruption::StaleCache { resource } => Some(Fault::StaleCache {
                target,
                resource: Some(resource),
                by: Duration::from_secs(STALE_SECONDS),
            }),
            Disruption::Downtime { .. } => None,
        }
    }

    /// Waits until a running command has reacted to what has happened so far.
    pub async fn catch_up(&self) {
        let cluster = self.run.simulation();
        let component = cluster.world().find(&self.component_name());
        if self.is_command()
            && component.is_some_and(|component| component.state() == ComponentState::Running)
        {
            // The checks report a command that never rests.
            let _ = timeout(CATCH_UP_MAX, cluster.command_silent_for(COMMAND_CAUGHT_UP)).await;
        }
    }

    /// Waits until a command has been silent for `span`, and has seen all events.
    pub async fn command_settled(&self, span: Duration) -> Result<(), Text> {
        let is_stale = self
            .case
            .disruptions
            .iter()
            .any(|disruption| matches!(disruption, Disruption::StaleCache { .. }));
        let span = span + Duration::from_secs(if is_stale { STALE_SECONDS } else { 0 });
        let limit = span + Duration::from_secs(COMMAND_SETTLE_SECONDS_MAX);
        if timeout(limit, self.run.simulation().command_silent_for(span)).await.is_ok() {
            return Ok(());
        }
        let write = requests(self.run, self.name, 0).into_iter().rfind(|request| !request.method.is_safe());
        let last = write.map(|write| format!("{} {}", write.method, write.target)).unwrap_or_default();
        Err(text!(
            "the objects were still changing after {COMMAND_SETTLE_SECONDS_MAX} seconds; the command's last write: {last}"
        ))
    }

    /// Waits for a command between the first and the final evaluation of the checks. If they have failed, it gets as much
    /// time as a source.
    pub(crate) async fn settle_again(&self, has_passed: bool) -> Result<(), Text> {
        let is_disturbed = !self.run.simulation().disturbed_writes().is_empty();
        let enough = if is_disturbed { COMMAND_RETRIED } else { COMMAND_SETTLED };
        self.command_settled(if has_passed { enough } else { TICK * SETTLED_TICKS }).await
    }

    /// Kills all replicas for a while, if the case has a downtime that begins at this step.
    pub async fn before_step(&self, step: usize) {
        if !self.case.disruptions.contains(&Disruption::Downtime { step }) {
            return;
        }
        for (index, replica) in self.run.simulation().replicas_of(self.name).into_iter().enumerate() {
            let run = self.run.clone();
            let id = format!("downtime-{step}-{index}");
            // The replica may be down already.
            if run.inject(&id, "kill", &Fault::Kill(replica.to_string())).await.is_err() {
                run.forget_failed_fault(&id);
                continue;
            }
            self.run.component().spawn(async move {
                tokio::time::sleep(Duration::from_secs(DOWN_SECONDS)).await;
                // This fails only if a step has healed the fault already.
                drop(run.heal(&id).await);
            });
        }
    }

    /// Waits until the program has done its work, so that a late mistake is seen, too.
    pub async fn settle(&self) {
        if self.is_command() {
            return self.catch_up().await;
        }
        let cluster = self.run.simulation();
        let mut quiet_ticks = 0;
        for _ in 0..SETTLE_TICKS_MAX {
            if quiet_ticks == SETTLED_TICKS || self.program.spec.role == Role::Process {
                return;
            }
            let seen = self.run.last_message();
            tokio::time::sleep(TICK).await;
            let names = self.program.spec.components(self.name);
            let mut replicas = names.into_iter().filter_map(|name| cluster.world().find(&name));
            let is_quiet = replicas.all(|replica| replica.state() == ComponentState::Running)
                && self.first_write(seen).is_none();
            quiet_ticks = if is_quiet { quiet_ticks + 1 } else { 0 };
        }
    }

    /// Restarts the program, which makes it look at every object. Fails if it then writes.
    pub(crate) async fn stay_quiet(&self) -> Result<(), Text> {
        let seen = self.run.last_message();
        self.run.simulation().start_program(self.name, self.program.clone()).await;
        if self.is_command() {
            // A command that never falls silent fails below if it has written.
            let _ = timeout(QUIET_TIME, self.run.simulation().command_silent_for(COMMAND_QUIET)).await;
        } else {
            tokio::time::sleep(QUIET_TIME).await;
        }
        let Some(HttpRequest { method, target, .. }) = self.first_write(seen) else { return Ok(()) };
        Err(text!(
            "when all was well, we restarted the program, and it sent a write although nothing had changed: {method} {target}",
            target = target.to_string()
        ))
    }

    fn first_write(&self, after: RecordId) -> Option<HttpRequest> {
        requests(self.run, self.name, after).into_iter().find(|request| request.method != http::Method::GET)
    }

    /// Says which faults this run has had.
    pub fn happened(&self) -> Vec<Text> {
        let name = self.name;
        let lasting = self.case.disruptions.iter().filter_map(|disruption| match disruption {
            Disruption::Write { .. } => None,
            Disruption::StaleCache { resource } => Some(text!(
                "Every change to {resource} reached the program's cache {STALE_SECONDS} seconds late."
            )),
            Disruption::Downtime { step } => {
                let command = self.run.steps().get(*step)?.with_objects();
                let step = command.lines().next().unwrap_or_default();
                Some(text!("{name} was down for {DOWN_SECONDS} seconds, from just before `{step}`."))
            }
        });
        lasting.chain(self.run.simulation().disturbed_writes()).collect()
    }
}
