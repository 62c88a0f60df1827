//! The trial of a program: one undisturbed run, and then one for each fault at each moment. Every run has a new cluster,
//! which gets only the source.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use labkit_cluster::client::HttpRequest;
use labkit_cluster::programs::{Program, Role};
use labkit_cluster::{Fault, WriteFault};
use labkit_results::request_info::RequestInfo;
use labkit_sim::{ComponentState, RecordId};
use parking_lot::Mutex;

use super::{Outcome, carry_out, key_of, result_of, stopped_unexpectedly};
use crate::files::variants::Secrets;
use crate::run::checks::{Check, TrialCheck};
use crate::run::program_cases::{Baseline, Case, Mishap};
use crate::run::state::Run;
use crate::run::state::trials::{Origin, TrialStart};
use crate::run::verbs::CheckResult;
use crate::text::{Text, text};

const STALE_SECONDS: u64 = 5;
const DOWN_SECONDS: u64 = 10;

/// The checks begin when the program has not written for this number of ticks, or after `SETTLE_TICKS_MAX`.
const TICK: Duration = Duration::from_secs(5);
const SETTLED_TICKS: u32 = 3;
const SETTLE_TICKS_MAX: u32 = 12;

const QUIET_TIME: Duration = Duration::from_secs(60);

/// The verdicts of this process, by all that they depend on. A live lab replays its work, and `lint` repeats it.
static VERDICTS: Mutex<BTreeMap<String, (Case, CheckResult)>> = Mutex::new(BTreeMap::new());
const VERDICTS_MAX: usize = 200;

/// Returns the start of a run, or the reason why there is none.
pub(super) fn start(run: &Run, name: &str) -> Result<Arc<TrialStart>, Text> {
    let Some(program) = run.trials.unstarted(name).or_else(|| run.cluster.programs().all().remove(name))
    else {
        return Err(match run.trials.rejection(name) {
            Some(error) => text!("{name}.js could not be loaded: {error}"),
            None => text!("no program is loaded yet; run labkit load {name}.js"),
        });
    };
    Ok(start_of(run, name, program))
}

fn start_of(run: &Run, name: &str, program: Program) -> Arc<TrialStart> {
    let (spec, name) = (Box::new(run.cluster.spec().clone()), name.to_owned());
    let origin = Origin::Program { spec, name, program, case: Case::default() };
    Arc::new(TrialStart { origin, answers: run.answers() })
}

/// Tries the loaded version. A replay first tries the submission's last version, so it runs a draft only if that fails.
/// If both fail, returns a run that a live lab can open: it tries further seeds only with the last version.
pub(super) async fn evaluate_versions(
    run: &Run,
    name: &str,
    trial: &TrialCheck,
    secrets: &Secrets,
) -> Result<(Arc<TrialStart>, CheckResult), Text> {
    let own = start(run, name);
    let Some(last) = run.trials.last_version(name) else {
        return Ok(evaluate(run, &own?, trial, secrets).await);
    };
    let (last_start, last_result) = evaluate(run, &start_of(run, name, last), trial, secrets).await;
    if !last_result.holds()
        && let Ok(own) = own
        && own.program() != last_start.program()
    {
        let (start, result) = evaluate(run, &own, trial, secrets).await;
        if result.holds() || start.grading_seed().is_none() {
            return Ok((start, result));
        }
    }
    Ok((last_start, last_result))
}

/// In a replay, says which version has failed the trial of a check, and how to open that run.
pub(crate) fn failed_version(run: &Run, check: &Check) -> Option<Text> {
    let trial = check.trial.as_ref()?;
    let last = run.trials.last_version(trial.program.as_ref()?)?;
    let start = run.trials.last(&key_of(trial))?.start;
    let version = if start.program() == Some(&last) {
        text!("This run used the last version of your program.")
    } else {
        text!("This run used the version with which the task ended. Your last version fails this trial, too.")
    };
    let seed = start.grading_seed().map(|seed| format!(" --seed {seed}")).unwrap_or_default();
    let command = format!("labkit trial {}{seed}", check.id);
    Some(Text::joined([&version, &text!("To open it in your lab: {command}")], " "))
}

/// Returns the first case that fails, or else the undisturbed one, with the verdict of the trial.
pub(super) async fn evaluate(
    run: &Run,
    undisturbed: &Arc<TrialStart>,
    trial: &TrialCheck,
    secrets: &Secrets,
) -> (Arc<TrialStart>, CheckResult) {
    let seeds = run.trials.seeds();
    let key = format!("{undisturbed:?} {} {secrets:?} {seeds}", serde_json::json!(trial));
    let known = VERDICTS.lock().get(&key).cloned();
    let (case, result) = match known {
        Some(known) => known,
        None => try_cases(run, undisturbed, trial, secrets, seeds).await,
    };
    if VERDICTS.lock().len() >= VERDICTS_MAX {
        VERDICTS.lock().clear();
    }
    VERDICTS.lock().insert(key, (case.clone(), result.clone()));
    (with_case(undisturbed, case), result)
}

async fn try_cases(
    run: &Run,
    start: &Arc<TrialStart>,
    trial: &TrialCheck,
    secrets: &Secrets,
    seeds: u64,
) -> (Case, CheckResult) {
    let (result, baseline) = try_case(run, start.clone(), trial, secrets).await;
    let cases = if result.holds() { baseline.cases(&trial.faults, seeds) } else { Vec::new() };
    for case in cases {
        let (result, _) = try_case(run, with_case(start, case.clone()), trial, secrets).await;
        if !result.holds() {
            return (case, result);
        }
    }
    (Case::default(), result)
}

/// Returns the start of the run with a seed.
pub(crate) async fn start_with_seed(
    run: &Run,
    trial: &TrialCheck,
    secrets: &Secrets,
    seed: u64,
) -> Result<Arc<TrialStart>, Text> {
    let name = trial.program.as_ref().filter(|_| !trial.faults.is_empty());
    let undisturbed = start(run, name.ok_or_else(|| text!("this trial has no seeds"))?)?;
    let (_, baseline) = try_case(run, undisturbed.clone(), trial, secrets).await;
    Ok(with_case(&undisturbed, baseline.random_case(&trial.faults, seed)))
}

fn with_case(start: &TrialStart, case: Case) -> Arc<TrialStart> {
    let mut start = start.clone();
    if let Origin::Program { case: own, .. } = &mut start.origin {
        *own = case;
    }
    Arc::new(start)
}

async fn try_case(
    run: &Run,
    start: Arc<TrialStart>,
    trial: &TrialCheck,
    secrets: &Secrets,
) -> (CheckResult, Baseline) {
    let finish = |trial: TrialCheck, outcome: Outcome| {
        let baseline = outcome.run.as_ref().map(|run| baseline(run, &trial)).unwrap_or_default();
        std::future::ready((result_of(&trial, outcome), baseline)).boxed()
    };
    let tried = carry_out(run, start, trial, secrets, finish).await;
    tried.unwrap_or_else(|| {
        (CheckResult::failed(Text::default(), stopped_unexpectedly()), Baseline::default())
    })
}

fn baseline(run: &Run, trial: &TrialCheck) -> Baseline {
    let mut baseline = Baseline::default();
    for request in requests(run, trial.program.as_deref().unwrap_or_default(), 0) {
        let info = RequestInfo::of(request.method.as_str(), &request.target);
        match info.verb {
            "watch" if !baseline.watched.iter().any(|own| own == info.plural) => {
                baseline.watched.push(info.plural.to_owned())
            }
            "watch" | "get" | "list" => {}
            verb => baseline.writes.push(verb == "update"),
        }
    }
    let waits = |index: usize| trial.steps[index].wait.is_some();
    baseline
        .step_groups
        .extend((0..trial.steps.len()).filter(|&index| !waits(index) && (index == 0 || waits(index - 1))));
    baseline
}

/// Returns the requests of a program after a record.
fn requests(run: &Run, name: &str, after: RecordId) -> Vec<HttpRequest> {
    let records = run.cluster.world().trace().since(after);
    let of_programs = records.iter().filter(|record| record.from.starts_with("program/"));
    let requests = of_programs.filter_map(|record| record.payload_as::<HttpRequest>());
    requests.filter(|request| *request.user_agent == *name).cloned().collect()
}

/// A program in the cluster of one run.
pub(super) struct Tested<'a> {
    pub run: &'a Arc<Run>,
    pub name: &'a str,
    pub program: &'a Program,
    pub case: &'a Case,
}

impl Tested<'_> {
    pub async fn start(&self) -> Result<(), Text> {
        self.run.cluster.start_program(self.name, self.program.clone()).await;
        let target = format!("program/{}", self.name);
        for mishap in &self.case.mishaps {
            let fault = match mishap.clone() {
                Mishap::Write { number, effect } => {
                    let (target, number) = (target.clone(), Some(number));
                    Fault::Api(WriteFault {
                        target,
                        effect,
                        number,
                        resource: None,
                        probability: None,
                        by: None,
                    })
                }
                Mishap::StaleCache { resource } => {
                    let by = Duration::from_secs(STALE_SECONDS);
                    Fault::StaleCache { target: target.clone(), resource: Some(resource), by }
                }
                Mishap::Downtime { .. } => continue,
            };
            // The fault lasts as long as the cluster.
            drop(self.run.cluster.inject(&fault).await.map_err(|error| error.text())?);
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
        Ok(())
    }

    pub async fn before_step(&self, step: usize) {
        if !self.case.mishaps.contains(&Mishap::Downtime { step }) {
            return;
        }
        for (index, replica) in self.run.cluster.replicas_of(self.name).into_iter().enumerate() {
            let (run, id) = (self.run.clone(), format!("downtime-{step}-{index}"));
            // The replica may be down already.
            if run.inject(&id, "kill", &Fault::Kill(replica.to_string())).await.is_err() {
                run.forget_failed_fault(&id);
                continue;
            }
            self.run.component().spawn(async move {
                tokio::time::sleep(Duration::from_secs(DOWN_SECONDS)).await;
                drop(run.heal(&id).await);
            });
        }
    }

    /// Waits until the program has done its work, so that a late mistake is seen, too.
    pub async fn settle(&self) {
        let (cluster, mut quiet_ticks) = (&self.run.cluster, 0);
        for _ in 0..SETTLE_TICKS_MAX {
            if quiet_ticks == SETTLED_TICKS || self.program.spec.role == Role::Process {
                return;
            }
            let seen = self.run.last_message();
            tokio::time::sleep(TICK).await;
            let mut replicas = self
                .program
                .spec
                .components(self.name)
                .into_iter()
                .filter_map(|name| cluster.world().find(&name));
            let is_quiet = replicas.all(|replica| replica.state() == ComponentState::Running)
                && self.first_write(seen).is_none();
            quiet_ticks = if is_quiet { quiet_ticks + 1 } else { 0 };
        }
    }

    /// Restarts the program, which makes it look at every object. Fails if it then writes.
    pub async fn stay_quiet(&self) -> Result<(), Text> {
        let seen = self.run.last_message();
        self.run.cluster.start_program(self.name, self.program.clone()).await;
        tokio::time::sleep(QUIET_TIME).await;
        self.first_write(seen).map_or(Ok(()), |HttpRequest { method, target, .. }| {
            Err(text!(
                "when all was well, we restarted the program, and it sent a write although nothing had changed: {method} {target}",
                target = target.to_string()
            ))
        })
    }

    fn first_write(&self, after: RecordId) -> Option<HttpRequest> {
        requests(self.run, self.name, after).into_iter().find(|request| request.method != http::Method::GET)
    }

    /// Says which faults this run has had.
    pub fn happened(&self) -> Vec<Text> {
        let name = self.name;
        let lasting = self.case.mishaps.iter().filter_map(|mishap| match mishap {
            Mishap::Write { .. } => None,
            Mishap::StaleCache { resource } => Some(text!(
                "Every change to {resource} reached the program's cache {STALE_SECONDS} seconds late."
            )),
            Mishap::Downtime { step } => {
                let step =
                    self.run.steps().get(*step)?.with_objects().lines().next().unwrap_or_default().to_owned();
                Some(text!("{name} was down for {DOWN_SECONDS} seconds, from just before `{step}`."))
            }
        });
        lasting.chain(self.run.cluster.disturbed_writes()).collect()
    }
}
