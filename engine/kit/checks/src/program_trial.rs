//! Runs the trial of a student's program. The trial consists of cases: first one without disturbance, then one for each
//! fault at each moment. Every case gets a new cluster, which has nothing of the student's but the program's source.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::FutureExt;
use labkit_cluster::ClusterSpec;
use labkit_cluster::programs::Program;
use labkit_run::program_cases::{Baseline, Case};
use labkit_run::state::Run;
use labkit_run::state::trials::{Origin, TrialStart};
use labkit_run::{CheckResult, Secrets};
use labkit_text::{Text, text};
use parking_lot::Mutex;
use serde_json::Value;

use crate::check::Check;
use crate::tested_program::baseline;
use crate::trial::TrialCheck;
use crate::trial_run::{Outcome, TrialVerdict, carry_out, key_of, result_of, stopped_unexpectedly};

/// Shared by all worlds of this process, because a live lab replays its work, and `lint` grades the same programs often.
static CACHE: VerdictCache = VerdictCache(Mutex::new(Vec::new()));

/// One version of a program, with everything else that its trial takes from the student's lab.
#[derive(Clone, PartialEq)]
struct Candidate {
    name: String,
    program: Program,
    answers: BTreeMap<String, Value>,
    cluster_spec: ClusterSpec,
}

/// The result of one case of a trial.
#[derive(Clone)]
struct CaseResult {
    case: Case,
    result: CheckResult,
}

/// What the simulation of one case has shown.
struct Simulation {
    result: CheckResult,
    /// The program's requests. The disturbed cases are derived from those of the undisturbed one.
    baseline: Baseline,
}

/// Everything that the verdict of a trial depends on.
#[derive(PartialEq)]
struct CacheKey {
    candidate: Candidate,
    /// The trial as its lab file has it.
    definition: String,
    inputs: Option<Arc<str>>,
    seed_count: u64,
    hiding: Option<Hiding>,
}

/// What the findings of a trial must not show.
#[derive(PartialEq)]
struct Hiding {
    secrets: Secrets,
    hides_cause: bool,
}

/// The deciding case of each recent trial, the oldest first.
struct VerdictCache(Mutex<Vec<(CacheKey, CaseResult)>>);

impl CacheKey {
    fn new(candidate: &Candidate, trial: &TrialCheck, seed_count: u64) -> CacheKey {
        // All checks of a trial inherit these from the check that contains it, so the first stands for all.
        let hiding_of =
            |check: &Check| Hiding { secrets: check.secrets.clone(), hides_cause: check.hides_cause };
        CacheKey {
            candidate: candidate.clone(),
            definition: key_of(trial),
            inputs: trial.inputs.as_ref().map(|inputs| inputs.description.clone()),
            seed_count,
            hiding: trial.checks.first().map(hiding_of),
        }
    }
}

impl VerdictCache {
    const ENTRIES_MAX: usize = 200;

    fn get(&self, key: &CacheKey) -> Option<CaseResult> {
        let entries = self.0.lock();
        let (_, cached) = entries.iter().find(|(cached_key, _)| cached_key == key)?;
        Some(cached.clone())
    }

    fn insert(&self, key: CacheKey, deciding_case: CaseResult) {
        let mut entries = self.0.lock();
        if entries.len() >= VerdictCache::ENTRIES_MAX {
            entries.remove(0);
        }
        entries.push((key, deciding_case));
    }
}

impl Candidate {
    fn new(run: &Run, name: &str, program: Program) -> Candidate {
        let cluster_spec = run.simulation().spec().clone();
        Candidate { name: name.to_owned(), program, answers: run.answers(), cluster_spec }
    }

    /// Returns the version that is loaded now, or tells the student why there is none.
    fn loaded(run: &Run, name: &str) -> Result<Candidate, Text> {
        let program = run.trials.unstarted(name).or_else(|| run.simulation().programs().all().remove(name));
        let Some(program) = program else {
            return Err(match run.trials.rejection(name) {
                Some(error) => text!("{name}.js could not be loaded: {error}"),
                None => text!("no program is loaded yet; run labkit load {name}.js"),
            });
        };
        Ok(Candidate::new(run, name, program))
    }

    /// Returns the initial state of a case.
    fn start(&self, case: Case) -> Arc<TrialStart> {
        let Candidate { name, program, answers, cluster_spec } = self.clone();
        let origin = Origin::Program { spec: Box::new(cluster_spec), name, program, case };
        Arc::new(TrialStart { origin, answers })
    }
}

/// Returns the initial state of the undisturbed case for the loaded version of a program.
pub(super) fn undisturbed_start(run: &Run, name: &str) -> Result<Arc<TrialStart>, Text> {
    Ok(Candidate::loaded(run, name)?.start(Case::default()))
}

/// Judges a program. A live lab has only the loaded version. A replay also knows the submission's final version, and
/// passes the trial if either passes it. It tries the final one first, because the loaded one is often a draft.
pub(super) async fn evaluate_versions(
    run: &Run,
    name: &str,
    trial: &TrialCheck,
) -> Result<TrialVerdict, Text> {
    let loaded = Candidate::loaded(run, name);
    let Some(final_program) = run.trials.last_version(name) else {
        return Ok(evaluate_cached(run, &loaded?, trial).await);
    };
    let final_version = Candidate::new(run, name, final_program);
    let final_verdict = evaluate_cached(run, &final_version, trial).await;
    // That no version is loaded yet does not matter: the final one has given a verdict.
    let Ok(draft) = loaded else { return Ok(final_verdict) };
    if final_verdict.result.holds() || draft.program == final_version.program {
        return Ok(final_verdict);
    }
    let draft_verdict = evaluate_cached(run, &draft, trial).await;
    // If both fail, the student must be able to open the reported case. A live lab tries the seeds of grading only with
    // the final version.
    let can_be_opened = draft_verdict.start.grading_seed().is_none();
    Ok(if draft_verdict.result.holds() || can_be_opened { draft_verdict } else { final_verdict })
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

/// Judges one version of a program, unless this process has judged it before.
async fn evaluate_cached(run: &Run, candidate: &Candidate, trial: &TrialCheck) -> TrialVerdict {
    let seed_count = run.trials.seeds();
    let key = CacheKey::new(candidate, trial, seed_count);
    let CaseResult { case, result } = match CACHE.get(&key) {
        Some(cached) => cached,
        None => {
            let deciding_case = find_deciding_case(run, candidate, trial, seed_count).await;
            CACHE.insert(key, deciding_case.clone());
            deciding_case
        }
    };
    TrialVerdict { start: candidate.start(case), result }
}

/// Returns the first case that fails, or the undisturbed one if all pass.
async fn find_deciding_case(
    run: &Run,
    candidate: &Candidate,
    trial: &TrialCheck,
    seed_count: u64,
) -> CaseResult {
    let undisturbed = simulate(run, candidate, trial, Case::default()).await;
    if undisturbed.result.holds() {
        for case in trial.cases(&undisturbed.baseline, seed_count) {
            if let Some(failure) = simplest_failure(run, candidate, trial, case).await {
                return failure;
            }
        }
    }
    CaseResult { case: Case::default(), result: undisturbed.result }
}

/// Returns the failure of a case, if it fails. If its inputs fail without its faults too, returns that simpler case.
async fn simplest_failure(
    run: &Run,
    candidate: &Candidate,
    trial: &TrialCheck,
    case: Case,
) -> Option<CaseResult> {
    let failure = failure_of(run, candidate, trial, case).await?;
    if trial.inputs.is_some()
        && let Some(simpler_case) = failure.case.without_faults()
        && let Some(simpler_failure) = failure_of(run, candidate, trial, simpler_case).await
    {
        return Some(simpler_failure);
    }
    Some(failure)
}

async fn failure_of(run: &Run, candidate: &Candidate, trial: &TrialCheck, case: Case) -> Option<CaseResult> {
    let Simulation { result, .. } = simulate(run, candidate, trial, case.clone()).await;
    if result.holds() { None } else { Some(CaseResult { case, result }) }
}

/// Returns the initial state of the case that `labkit trial --seed` opens.
pub async fn start_with_seed(run: &Run, trial: &TrialCheck, seed: u64) -> Result<Arc<TrialStart>, Text> {
    let is_random = !trial.faults.is_empty() || trial.inputs.is_some();
    let name = match &trial.program {
        Some(name) if is_random => name,
        _ => return Err(text!("this trial has no seeds")),
    };
    let candidate = Candidate::loaded(run, name)?;
    let undisturbed = simulate(run, &candidate, trial, Case::default()).await;
    let case = undisturbed.baseline.random_case(&trial.faults, seed);
    let failure = simplest_failure(run, &candidate, trial, case.clone()).await;
    Ok(candidate.start(failure.map_or(case, |failure| failure.case)))
}

/// Runs one case in a new cluster.
async fn simulate(run: &Run, candidate: &Candidate, trial: &TrialCheck, case: Case) -> Simulation {
    let finish = |trial: TrialCheck, outcome: Outcome| {
        // A cluster that has not booted has seen no requests.
        let baseline = outcome.run.as_ref().map(|run| baseline(run, &trial)).unwrap_or_default();
        std::future::ready(Simulation { result: result_of(&trial, outcome), baseline }).boxed()
    };
    match carry_out(run, candidate.start(case), trial, finish).await {
        Some(simulation) => simulation,
        None => {
            Simulation { result: CheckResult::failed(stopped_unexpectedly()), baseline: Baseline::default() }
        }
    }
}
