//! Carries out a trial: boots a second cluster in another world, runs the trial's steps there, and evaluates its checks.
//! The student's cluster is only read, without a message. On a real cluster, a trial runs in place.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use labkit_cluster::Cluster;
use labkit_reports::report::{CheckReport, Verdict};
use labkit_run::CheckResult;
use labkit_run::findings::Finding;
use labkit_run::state::Run;
use labkit_run::state::trials::{Origin, TrialRun, TrialStart};
use labkit_sim::World;
use labkit_sim::seed::fnv1a;
use labkit_steps::{Step, Templates, await_reaction, run_step, run_unlisted};
use labkit_text::{Text, text};
use serde_json::json;

use crate::at_rest::judge_workloads;
use crate::check::Check;
use crate::program_trial;
use crate::task::Task;
use crate::tested_program::ProgramUnderTest;
use crate::timing::{Judgement, Watches, begin_checks};
use crate::trial::{NodeFile, TrialCheck};
use crate::verdicts::{judge_after_windows, verdicts};

/// The longest time for the steps and checks of a trial, in its own world.
const MINUTES_MAX: u64 = 15;

/// How often a trial that has passed is repeated, if a live cluster has changed in the meantime.
const RUNS_MAX: usize = 3;

/// The end of a trial.
#[derive(Clone)]
pub struct Outcome {
    /// The trial's cluster, unless it did not boot.
    pub run: Option<Arc<Run>>,
    /// The verdicts of the trial's checks, or the reason why there are none.
    pub checks: Result<Vec<CheckReport>, Text>,
    /// What the steps and the generated faults have done.
    pub does: Text,
    /// The error that a program has thrown until the end of a failed run.
    pub lasting_error: Option<Text>,
}

/// The field in the evidence of a trial whose program has failed by itself. The lab's hints are about other mistakes.
pub(crate) const PROGRAM_ERROR: &str = "programError";

/// Returns the verdict of a trial for the cluster as it is now.
pub(crate) async fn evaluate(run: &Arc<Run>, trial: &TrialCheck) -> CheckResult {
    if run.cluster.simulation().is_none() {
        return evaluate_in_place(run, trial).await;
    }
    let key = key_of(trial);
    let mut last = run.trials.last(&key);
    for _ in 0..RUNS_MAX {
        if let Some(last) = &last
            && (run.trials.is_put_off(last, run.now()) || last.fingerprint == fingerprint(run, trial))
        {
            break;
        }
        let fingerprint = fingerprint(run, trial);
        let at = run.now();
        let (start, result) = match try_now(run, trial).await {
            Ok(tried) => tried,
            Err(why) => {
                run.trials.forget(&key);
                return CheckResult::unmet(Finding::of_note(why));
            }
        };
        let has_passed = result.holds();
        last = Some(TrialRun { start, fingerprint, result, at });
        if !has_passed {
            break;
        }
    }
    let last = last.expect("the trial has run");
    run.trials.add(key, last.clone());
    last.result
}

/// Returns a number that changes with the inputs of a trial: the cluster or the program's source, and the answers.
fn fingerprint(run: &Run, trial: &TrialCheck) -> u64 {
    let of_subject = match &trial.program {
        Some(name) => run.simulation().programs().source(name).map_or(0, |source| fnv1a(source.as_bytes())),
        None => run.cluster.fingerprint(),
    };
    of_subject ^ fnv1a(json!(run.answers()).to_string().as_bytes())
}

/// A real cluster has no copies, so the trial runs in the cluster itself, each time that it is evaluated.
async fn evaluate_in_place(run: &Arc<Run>, trial: &TrialCheck) -> CheckResult {
    let mut trial = trial.prepared(&Default::default());
    trial.reveal_students_words(run);
    let outcome = play_in(&run.begin_trial_in_place(), &trial, None).await;
    run.end_trial_in_place();
    result_of(&trial, outcome)
}

async fn try_now(run: &Run, trial: &TrialCheck) -> Result<(Arc<TrialStart>, CheckResult), Text> {
    if let Some(name) = &trial.program {
        return program_trial::evaluate_versions(run, name, trial).await;
    }
    let start = start(run, trial)?;
    let finish = |trial: TrialCheck, outcome| async move { result_of(&trial, outcome) }.boxed();
    let result = carry_out(run, start.clone(), trial, finish).await;
    Ok((start, result.unwrap_or_else(|| CheckResult::failed(stopped_unexpectedly()))))
}

/// Returns the start of the trial's last run, or else the cluster as it is now. A run that the loaded version of a
/// program fails takes the place of one that has passed, because grading may report it.
pub async fn start_to_open(run: &Run, trial: &TrialCheck) -> Result<Arc<TrialStart>, Text> {
    let last = run.trials.last(&key_of(trial));
    if trial.program.is_some() && last.as_ref().is_none_or(|last| last.result.holds()) {
        let (start, result) = try_now(run, trial).await?;
        if !result.holds() {
            return Ok(start);
        }
    }
    match last {
        Some(last) => Ok(last.start),
        None => start(run, trial),
    }
}

/// Says which version an opened run has used, if the program has changed since its task ended.
pub fn opened_version(run: &Run, trial: &TrialCheck, start: &TrialStart) -> Option<Text> {
    let loaded = run.simulation().programs().all().remove(trial.program.as_ref()?)?;
    if start.program() != Some(&loaded) {
        return Some(text!("This run used the version of your program with which the task ended."));
    }
    let has_changed = run.trials.last(&key_of(trial))?.start.program() != Some(&loaded);
    has_changed.then(|| text!("This run used the last version of your program."))
}

/// Runs a trial, and then `finish` in its world. The same start gives the same run. Returns `None` after a panic.
pub async fn carry_out<T: Send + 'static>(
    run: &Run,
    start: Arc<TrialStart>,
    trial: &TrialCheck,
    finish: impl FnOnce(TrialCheck, Outcome) -> futures::future::BoxFuture<'static, T> + Send + 'static,
) -> Option<T> {
    let world = run.cluster.world();
    let (seed, mut trial) = match &start.origin {
        // With the same seed, the copy would generate the names and uids that its objects already have.
        Origin::Cluster(_) => (world.seed().derive("trial").0, trial.prepared(&Default::default())),
        // A program has the same verdict for every student and in every run.
        Origin::Program { case, .. } => (case.seed, trial.prepared(case)),
    };
    trial.reveal_students_words(run);
    let body = |world| {
        async move {
            let outcome = play(&world, &start, &trial).await;
            finish(trial, outcome).await
        }
        .boxed()
    };
    world.aside(seed, body).await
}

pub fn stopped_unexpectedly() -> Text {
    text!("the trial stopped unexpectedly")
}

pub fn has_passed(run: &Run, trial: &TrialCheck) -> bool {
    run.trials.last(&key_of(trial)).is_some_and(|last| last.result.holds())
}

pub(crate) fn key_of(trial: &TrialCheck) -> String {
    json!(trial).to_string()
}

fn start(run: &Run, trial: &TrialCheck) -> Result<Arc<TrialStart>, Text> {
    if let Some(name) = &trial.program {
        return program_trial::start(run, name);
    }
    let no_quorum = || text!("etcd has no leader, so labkit cannot copy your cluster for the trial");
    let origin = Origin::Cluster(Box::new(run.simulation().image().ok_or_else(no_quorum)?));
    Ok(Arc::new(TrialStart { origin, answers: run.answers() }))
}

async fn play(world: &World, start: &TrialStart, trial: &TrialCheck) -> Outcome {
    let cluster = match boot(world, &start.origin, trial).await {
        Ok(cluster) => cluster,
        Err(why) => {
            return Outcome { run: None, checks: Err(why), does: trial.does.clone(), lasting_error: None };
        }
    };
    let run = Run::of_trial(cluster);
    for (id, answer) in &start.answers {
        run.answer(id, answer.clone());
    }
    let tested = match &start.origin {
        Origin::Cluster(_) => None,
        Origin::Program { name, program, case, .. } => {
            Some(ProgramUnderTest { run: &run, name, program, case })
        }
    };
    play_in(&run, trial, tested).await
}

/// Runs a trial in a cluster that has booted.
pub async fn play_in(run: &Arc<Run>, trial: &TrialCheck, tested: Option<ProgramUnderTest<'_>>) -> Outcome {
    run.cluster.world().trace().keep_bodies();
    let events: Vec<_> = trial.checks.iter().flat_map(Check::events).collect();
    if !events.is_empty() {
        run.keep_events(events);
    }
    let limit = Duration::from_secs(MINUTES_MAX * 60);
    let mut has_reached_last_step = false;
    let task = Task { checks: trial.checks.clone(), ..Task::default() };
    let checks = steps_and_checks(run, trial, &task, tested.as_ref(), &mut has_reached_last_step);
    let checks = match tokio::time::timeout(limit, checks).await {
        Ok(Ok(judged)) if tested.is_some() => Ok(verdicts(&task, judged)),
        Ok(Ok(judged)) => Ok(verdicts(&task, judge_workloads(run, &task, judged).await)),
        Ok(Err(why)) => Err(why),
        Err(_) => Err(text!("the trial had not ended after {MINUTES_MAX} minutes, so labkit stopped it")),
    };
    let failed =
        checks.iter().flatten().find(|check| check.verdict == Verdict::Failed).map(CheckReport::actual_text);
    let end = tested.as_ref().and_then(|tested| run.simulation().programs().end(tested.name));
    let lasting_error = match &tested {
        Some(tested) if end.is_none() && (failed.is_some() || checks.is_err()) => {
            run.simulation().programs().lasting_error(tested.name)
        }
        _ => None,
    };
    // A program that has ended is the cause of whatever else has failed.
    let checks = match end {
        Some(end) => Err(Text::joined([end].iter().chain(&failed), "\n")),
        None => checks,
    };
    let mut does = vec![trial.does.clone()];
    if !has_reached_last_step {
        does.push(text!("That was the plan, but the run did not get that far."));
    }
    does.extend(tested.iter().flat_map(ProgramUnderTest::happened));
    Outcome { run: Some(run.clone()), checks, does: Text::joined(&does, " "), lasting_error }
}

async fn boot(world: &World, origin: &Origin, trial: &TrialCheck) -> Result<Cluster, Text> {
    let boot = async |spec| Cluster::boot(world, spec).await.map_err(|error| Text::plain(error.to_string()));
    let image = match origin {
        Origin::Program { spec, .. } => return boot(spec).await,
        Origin::Cluster(image) if !trial.is_fresh() => return Ok(Cluster::boot_copy(world, image).await),
        Origin::Cluster(image) => image,
    };
    let cluster = boot(&image.spec).await?;
    for NodeFile { node, path } in &trial.files {
        let copied = cluster.machine(node).map(|machine| machine.copy_from(&image.machines[node], path));
        if copied != Some(Ok(())) {
            return Err(text!("the node {node} has no file {path}"));
        }
    }
    Ok(cluster)
}

pub async fn set_up(run: &Arc<Run>, steps: &[Step]) -> Result<(), Text> {
    for step in steps {
        let verb = step.verb_name();
        run_unlisted(run, step)
            .await
            .map_err(|error| text!("the setup of the trial failed: {verb}: {error}"))?;
    }
    Ok(())
}

/// Sets `has_reached_last_step` when the last step other than a wait begins, unless an earlier one has timed out.
async fn steps_and_checks(
    run: &Arc<Run>,
    trial: &TrialCheck,
    task: &Task,
    tested: Option<&ProgramUnderTest<'_>>,
    has_reached_last_step: &mut bool,
) -> Result<Vec<Judgement>, Text> {
    set_up(run, &trial.setup).await?;
    run.begin_task();
    let watches = begin_checks(run, task, Duration::MAX);
    if let Some(tested) = tested {
        tested.start().await?;
    }
    run_steps(run, trial, tested, has_reached_last_step).await?;
    judge_after_steps(run, trial, task, tested, &watches).await
}

async fn run_steps(
    run: &Arc<Run>,
    trial: &TrialCheck,
    tested: Option<&ProgramUnderTest<'_>>,
    has_reached_last_step: &mut bool,
) -> Result<(), Text> {
    let mut has_failed_wait = false;
    let last = trial.steps.iter().rposition(|step| step.wait.is_none());
    *has_reached_last_step = last.is_none();
    for (index, step) in trial.steps.iter().enumerate() {
        if let Some(tested) = tested {
            tested.before_step(index).await;
        }
        *has_reached_last_step |= Some(index) == last && !has_failed_wait;
        match run_step(run, step, Templates::Evaluated, None).await {
            Ok(_) => {}
            Err(_) if trial.may_fail => has_failed_wait |= step.wait.is_some(),
            Err(_) if step.wait.is_some() => {
                return Err(text!("the cluster did not reach the state that the next step needs"));
            }
            Err(error) => {
                let step = step.command().lines().next().unwrap_or_default().to_owned();
                // A step without a command line is written as a comment.
                return Err(if step.starts_with('#') {
                    error
                } else {
                    text!("`{step}` did not work: {error}")
                });
            }
        }
        if let Some(tested) = tested
            && (step.wait.is_some() || step.fast_forward.is_some())
        {
            tested.catch_up().await;
        }
    }
    Ok(())
}

/// Lets the cluster or the program react to the last step, and then evaluates the checks.
async fn judge_after_steps(
    run: &Arc<Run>,
    trial: &TrialCheck,
    task: &Task,
    tested: Option<&ProgramUnderTest<'_>>,
    watches: &Watches,
) -> Result<Vec<Judgement>, Text> {
    let have_passed = |checks: &[Judgement]| checks.iter().all(|check| check.passed);
    match tested {
        Some(tested) => tested.settle().await,
        None if task.has_check_that_settles() => await_reaction(run).await,
        None => {}
    }
    let mut checks = judge_after_windows(run, task, watches).await;
    let Some(tested) = tested else { return Ok(checks) };
    if tested.is_command() {
        tested.settle_again(have_passed(&checks)).await?;
        checks = judge_after_windows(run, task, watches).await;
    }
    if trial.quiet && have_passed(&checks) && tested.case.disruptions.is_empty() {
        tested.stay_quiet().await?;
    }
    Ok(checks)
}

/// Says what was done and what followed.
pub fn result_of(trial: &TrialCheck, outcome: Outcome) -> CheckResult {
    let Outcome { run, checks, does, lasting_error } = outcome;
    let bug = run.as_ref().and_then(|run| run.cluster.world().bugs().pop());
    let is_in_place = run.as_ref().is_some_and(|run| run.cluster.simulation().is_none());
    let trial_text = if is_in_place {
        text!("A trial in your cluster: {does}")
    } else if trial.is_fresh() {
        text!("A trial in a new cluster: {does}")
    } else {
        text!("A trial in a copy of your cluster: {does}")
    };
    let failure = match checks {
        Ok(reports) => trial.checks.iter().zip(reports).find_map(|(check, report)| failure_of(check, report)),
        Err(why) => Some(Finding::of_note(why)),
    };
    let Some(mut finding) = failure else {
        let passed = Finding::of_note(text!("Everything went as expected.")).in_context(trial_text);
        return CheckResult { error: bug.map(Text::plain), ..CheckResult::met(passed) };
    };
    let simulation = run.as_ref().and_then(|run| run.cluster.simulation());
    let programs = simulation.map(Cluster::programs).zip(trial.program.as_ref());
    let has_error =
        lasting_error.is_some() || programs.is_some_and(|(programs, name)| programs.end(name).is_some());
    if !has_error && let Some(error) = programs.and_then(|(programs, name)| programs.last_error(name)) {
        finding.notes.push(text!("The program's last error, which may be unrelated: {error}"));
    }
    finding.cause = lasting_error.or(finding.cause);
    let result =
        CheckResult { error: bug.map(Text::plain), ..CheckResult::unmet(finding.in_context(trial_text)) };
    if has_error { result.with_evidence(json!({PROGRAM_ERROR: true})) } else { result }
}

fn failure_of(check: &Check, report: CheckReport) -> Option<Finding> {
    // The student's kubectl cannot reach the cluster of a trial.
    let finding = Finding { command: None, ..report.finding? };
    if check.has_generated_title {
        return Some(finding);
    }
    Some(finding.in_context(text!("Not met: “{title}”", title = report.title)))
}
