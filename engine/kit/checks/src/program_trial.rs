//! The trial of a program: one undisturbed run, and then one for each fault at each moment. Every run has a new cluster,
//! which gets only the source.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::FutureExt;
use labkit_cluster::programs::Program;
use labkit_run::CheckResult;
use labkit_run::program_cases::{Baseline, Case};
use labkit_run::state::Run;
use labkit_run::state::trials::{Origin, TrialStart};
use labkit_sim::seed::fnv1a;
use labkit_text::{Text, text};
use parking_lot::Mutex;

use crate::check::Check;
use crate::tested_program::baseline;
use crate::trial::TrialCheck;
use crate::trial_run::{Outcome, carry_out, key_of, result_of, stopped_unexpectedly};

/// Caches the verdicts of this process, keyed by all their inputs. A live lab replays its work, and `lint` repeats it.
static VERDICTS: Mutex<BTreeMap<String, (Case, CheckResult)>> = Mutex::new(BTreeMap::new());
const VERDICTS_MAX: usize = 200;

/// Returns the start of a run, or the reason why there is none.
pub(super) fn start(run: &Run, name: &str) -> Result<Arc<TrialStart>, Text> {
    let loaded = run.trials.unstarted(name).or_else(|| run.simulation().programs().all().remove(name));
    let Some(program) = loaded else {
        return Err(match run.trials.rejection(name) {
            Some(error) => text!("{name}.js could not be loaded: {error}"),
            None => text!("no program is loaded yet; run labkit load {name}.js"),
        });
    };
    Ok(start_of(run, name, program))
}

fn start_of(run: &Run, name: &str, program: Program) -> Arc<TrialStart> {
    let spec = Box::new(run.simulation().spec().clone());
    let name = name.to_owned();
    let origin = Origin::Program { spec, name, program, case: Case::default() };
    Arc::new(TrialStart { origin, answers: run.answers() })
}

/// Tries the loaded version. A replay first tries the submission's last version, so it runs a draft only if that fails.
/// If both fail, returns a run that a live lab can open: it tries further seeds only with the last version.
pub(super) async fn evaluate_versions(
    run: &Run,
    name: &str,
    trial: &TrialCheck,
) -> Result<(Arc<TrialStart>, CheckResult), Text> {
    let loaded = start(run, name);
    let Some(last) = run.trials.last_version(name) else {
        return Ok(evaluate(run, &loaded?, trial).await);
    };
    let (last_start, last_result) = evaluate(run, &start_of(run, name, last), trial).await;
    if !last_result.holds()
        && let Ok(loaded) = loaded
        && loaded.program() != last_start.program()
    {
        let (start, result) = evaluate(run, &loaded, trial).await;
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
) -> (Arc<TrialStart>, CheckResult) {
    let seeds = run.trials.seeds();
    let inputs = trial.inputs.as_ref().map(|inputs| fnv1a(inputs.description.as_bytes()));
    let hidden = trial.checks.first().map(|check| (&check.secrets, check.hides_cause));
    let key = format!("{undisturbed:?} {} {hidden:?} {seeds} {inputs:?}", serde_json::json!(trial));
    let known = VERDICTS.lock().get(&key).cloned();
    let (case, result) = match known {
        Some(known) => known,
        None => try_cases(run, undisturbed, trial, seeds).await,
    };
    let mut verdicts = VERDICTS.lock();
    if verdicts.len() >= VERDICTS_MAX {
        verdicts.clear();
    }
    verdicts.insert(key, (case.clone(), result.clone()));
    (with_case(undisturbed, case), result)
}

async fn try_cases(
    run: &Run,
    start: &Arc<TrialStart>,
    trial: &TrialCheck,
    seeds: u64,
) -> (Case, CheckResult) {
    let (result, baseline) = try_case(run, start.clone(), trial).await;
    if !result.holds() {
        return (Case::default(), result);
    }
    for case in trial.cases(&baseline, seeds) {
        if let Some(failure) = simplest_failure(run, start, trial, case).await {
            return failure;
        }
    }
    (Case::default(), result)
}

/// Tries a case. If its inputs fail without its faults too, returns that run.
async fn simplest_failure(
    run: &Run,
    start: &TrialStart,
    trial: &TrialCheck,
    case: Case,
) -> Option<(Case, CheckResult)> {
    let failure = async |case: Case| {
        let (result, _) = try_case(run, with_case(start, case.clone()), trial).await;
        (!result.holds()).then_some((case, result))
    };
    let simpler = if trial.inputs.is_some() { case.without_faults() } else { None };
    let found = failure(case).await?;
    match simpler {
        Some(simpler) => failure(simpler).await.or(Some(found)),
        None => Some(found),
    }
}

/// Returns the start of the run with a seed.
pub async fn start_with_seed(run: &Run, trial: &TrialCheck, seed: u64) -> Result<Arc<TrialStart>, Text> {
    let is_random = !trial.faults.is_empty() || trial.inputs.is_some();
    let name = match &trial.program {
        Some(name) if is_random => name,
        _ => return Err(text!("this trial has no seeds")),
    };
    let undisturbed = start(run, name)?;
    let (_, baseline) = try_case(run, undisturbed.clone(), trial).await;
    let case = baseline.random_case(&trial.faults, seed);
    let failure = simplest_failure(run, &undisturbed, trial, case.clone()).await;
    Ok(with_case(&undisturbed, failure.map_or(case, |(case, _)| case)))
}

fn with_case(start: &TrialStart, case: Case) -> Arc<TrialStart> {
    let mut start = start.clone();
    if let Origin::Program { case: previous, .. } = &mut start.origin {
        *previous = case;
    }
    Arc::new(start)
}

async fn try_case(run: &Run, start: Arc<TrialStart>, trial: &TrialCheck) -> (CheckResult, Baseline) {
    let finish = |trial: TrialCheck, outcome: Outcome| {
        let baseline = outcome.run.as_ref().map(|run| baseline(run, &trial)).unwrap_or_default();
        std::future::ready((result_of(&trial, outcome), baseline)).boxed()
    };
    let tried = carry_out(run, start, trial, finish).await;
    tried.unwrap_or_else(|| (CheckResult::failed(stopped_unexpectedly()), Baseline::default()))
}
