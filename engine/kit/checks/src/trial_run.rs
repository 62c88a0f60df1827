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

use crate::at_rest::judge_at_rest;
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

/// The verdict of a trial, with the initial state from which `labkit trial` can repeat it.
pub(crate) struct TrialVerdict {
    pub start: Arc<TrialStart>,
    pub result: CheckResult,
}

/// The field in the evidence of a trial whose program has failed by itself. The lab's hints are about other mistakes.
pub(crate) const PROGRAM_ERROR: &str = "programError";

/// Returns the verdict of a trial for the cluster as it is now. The last verdict is used again if nothing has changed.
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
        let TrialVerdict { start, result } = match try_now(run, trial).await {
            Ok(verdict) => verdict,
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

/// Runs a trial for the cluster as it is now. Fails if the trial cannot begin.
async fn try_now(run: &Run, trial: &TrialCheck) -> Result<TrialVerdict, Text> {
    if let Some(name) = &trial.program {
        return program_trial::evaluate_versions(run, name, trial).await;
    }
    let start = capture_start(run, trial)?;
    let finish = |trial: TrialCheck, outcome| async move { result_of(&trial, outcome) }.boxed();
    let result = carry_out(run, start.clone(), trial, finish).await;
    let result = result.unwrap_or_else(|| CheckResult::failed(stopped_unexpectedly()));
    Ok(TrialVerdict { start, result })
}

/// Returns the start of the trial's last run, or else the cluster as it is now. A run that the loaded version of a
/// program fails takes the place of one that has passed, because grading may report it.
pub async fn start_to_open(run: &Run, trial: &TrialCheck) -> Result<Arc<TrialStart>, Text> {
    let last = run.trials.last(&key_of(trial));
    if trial.program.is_some() && last.as_ref().is_none_or(|last| last.result.holds()) {
        let TrialVerdict { start, result } = try_now(run, trial).await?;
        if !result.holds() {
            return Ok(start);
        }
    }
    match last {
        Some(last) => Ok(last.start),
        None => capture_start(run, trial),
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

/// The message for a trial that has panicked.
pub fn stopped_unexpectedly() -> Text {
    text!("the trial stopped unexpectedly")
}

/// Whether the last run of a trial has passed.
pub fn has_passed(run: &Run, trial: &TrialCheck) -> bool {
    run.trials.last(&key_of(trial)).is_some_and(|last| last.result.holds())
}

/// Identifies a trial by its definition.
pub(crate) fn key_of(trial: &TrialCheck) -> String {
    json!(trial).to_string()
}

/// Captures the student's cluster or program as the initial state of a trial.
fn capture_start(run: &Run, trial: &TrialCheck) -> Result<Arc<TrialStart>, Text> {
    if let Some(name) = &trial.program {
        return program_trial::undisturbed_start(run, name);
    }
    let no_quorum = || text!("etcd has no leader, so labkit cannot copy your cluster for the trial");
    let origin = Origin::Cluster(Box::new(run.simulation().image().ok_or_else(no_quorum)?));
    Ok(Arc::new(TrialStart { origin, answers: run.answers() }))
}

/// Boots the cluster of a trial in `world`, and runs the trial in it.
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
    let task = Task { checks: trial.checks.clone(), ..Task::default() };
    let mut execution =
        Execution { run, trial, task, program: tested.as_ref(), has_reached_last_step: false };
    let checks = execution.run_within_limit().await;

    let mut sentences = vec![trial.does.clone()];
    if !execution.has_reached_last_step {
        sentences.push(text!("That was the plan, but the run did not get that far."));
    }
    sentences.extend(tested.iter().flat_map(ProgramUnderTest::happened));
    let does = Text::joined(&sentences, " ");
    let mut outcome = Outcome { run: Some(run.clone()), checks, does, lasting_error: None };
    if let Some(tested) = &tested {
        outcome.add_program_failure(tested);
    }
    outcome
}

impl Outcome {
    /// Adds that the program has ended, or else the error that it keeps throwing in a trial that has failed.
    fn add_program_failure(&mut self, program: &ProgramUnderTest<'_>) {
        let programs = program.run.simulation().programs();
        let failed_check = self.checks.iter().flatten().find(|check| check.verdict == Verdict::Failed);
        let failure = failed_check.map(CheckReport::summary);
        if let Some(end) = programs.end(program.name) {
            // A program that has ended is the cause of whatever else has failed.
            self.checks = Err(Text::joined([end].iter().chain(&failure), "\n"));
        } else if failure.is_some() || self.checks.is_err() {
            self.lasting_error = programs.lasting_error(program.name);
        }
    }
}

/// Boots a copy of the student's cluster, or a new cluster with the files that the trial names.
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

/// Runs the setup of a trial, up to the first step that fails.
pub async fn set_up(run: &Arc<Run>, steps: &[Step]) -> Result<(), Text> {
    for step in steps {
        let verb = step.verb_name();
        run_unlisted(run, step)
            .await
            .map_err(|error| text!("the setup of the trial failed: {verb}: {error}"))?;
    }
    Ok(())
}

/// A trial in progress, in its own cluster.
struct Execution<'a> {
    run: &'a Arc<Run>,
    trial: &'a TrialCheck,
    /// The trial's checks as a task.
    task: Task,
    program: Option<&'a ProgramUnderTest<'a>>,
    /// Whether the last step other than a wait has begun, and no wait has timed out before it.
    has_reached_last_step: bool,
}

impl Execution<'_> {
    /// Returns the verdicts of the trial's checks, or the reason why there are none.
    async fn run_within_limit(&mut self) -> Result<Vec<CheckReport>, Text> {
        let limit = Duration::from_secs(MINUTES_MAX * 60);
        let mut judgements = match tokio::time::timeout(limit, self.run_and_judge()).await {
            Ok(judgements) => judgements?,
            Err(_elapsed) => {
                return Err(text!(
                    "the trial had not ended after {MINUTES_MAX} minutes, so labkit stopped it"
                ));
            }
        };
        // A program has settled before its checks, and nothing else changes its cluster.
        if self.program.is_none() && judgements.iter().all(|judgement| judgement.passed) {
            judgements = judge_at_rest(self.run, &self.task, &Watches::new(), judgements).await;
        }
        Ok(verdicts(&self.task, judgements, self.run.audience()))
    }

    async fn run_and_judge(&mut self) -> Result<Vec<Judgement>, Text> {
        set_up(self.run, &self.trial.setup).await?;
        self.run.begin_task();
        let watches = begin_checks(self.run, &self.task, Duration::MAX);
        if let Some(program) = self.program {
            program.start().await?;
        }
        self.run_steps().await?;
        self.judge(&watches).await
    }

    /// Runs the steps, up to the first one that fails unless the trial has `mayFail`.
    async fn run_steps(&mut self) -> Result<(), Text> {
        let trial = self.trial;
        let last_action = trial.steps.iter().rposition(|step| step.wait.is_none());
        self.has_reached_last_step = last_action.is_none();
        let mut has_failed_wait = false;
        for (index, step) in trial.steps.iter().enumerate() {
            if let Some(program) = self.program {
                program.before_step(index).await;
            }
            if Some(index) == last_action && !has_failed_wait {
                self.has_reached_last_step = true;
            }
            if let Err(error) = run_step(self.run, step, Templates::Evaluated, None).await {
                if !trial.may_fail {
                    return Err(describe_failed_step(step, error));
                }
                has_failed_wait |= step.wait.is_some();
            }
            if let Some(program) = self.program
                && (step.wait.is_some() || step.fast_forward.is_some())
            {
                program.catch_up().await;
            }
        }
        Ok(())
    }

    /// Lets the cluster or the program react to the last step, and then evaluates the checks.
    async fn judge(&self, watches: &Watches) -> Result<Vec<Judgement>, Text> {
        let Some(program) = self.program else {
            // Minutes of rest follow, which cost almost nothing in a cluster that sleeps.
            if let Some(simulation) = self.run.cluster.simulation() {
                simulation.allow_sleep();
            }
            if self.task.has_check_that_settles() {
                await_reaction(self.run).await;
            }
            return Ok(judge_after_windows(self.run, &self.task, watches).await);
        };
        let have_passed = |judgements: &[Judgement]| judgements.iter().all(|judgement| judgement.passed);
        program.settle().await;
        let mut judgements = judge_after_windows(self.run, &self.task, watches).await;
        if program.is_command() {
            program.settle_again(have_passed(&judgements)).await?;
            judgements = judge_after_windows(self.run, &self.task, watches).await;
        }
        if self.trial.quiet && have_passed(&judgements) && program.case.disruptions.is_empty() {
            program.stay_quiet().await?;
        }
        Ok(judgements)
    }
}

fn describe_failed_step(step: &Step, error: Text) -> Text {
    if step.wait.is_some() {
        return text!("the cluster did not reach the state that the next step needs");
    }
    let command = step.command();
    let first_line = command.lines().next().unwrap_or_default();
    // A step without a command line is written as a comment.
    if first_line.starts_with('#') {
        return error;
    }
    text!("`{step}` did not work: {error}", step = first_line)
}

/// Turns the outcome of a trial into the result of its check. The finding says what was done and what followed.
pub fn result_of(trial: &TrialCheck, outcome: Outcome) -> CheckResult {
    let Outcome { run, checks, does, lasting_error } = outcome;
    let bug = run.as_ref().and_then(|run| run.cluster.world().bugs().pop());
    let introduction = introduction(trial, run.as_deref(), &does);
    let failure = match checks {
        Ok(reports) => trial.checks.iter().zip(reports).find_map(|(check, report)| failure_of(check, report)),
        Err(why) => Some(Finding::of_note(why)),
    };
    let Some(mut finding) = failure else {
        let passed = Finding::of_note(text!("Everything went as expected.")).in_context(introduction);
        return CheckResult { error: bug.map(Text::plain), ..CheckResult::met(passed) };
    };
    let simulation = run.as_ref().and_then(|run| run.cluster.simulation());
    let mut has_program_error = lasting_error.is_some();
    if let Some(programs) = simulation.map(Cluster::programs)
        && let Some(name) = &trial.program
    {
        has_program_error |= programs.end(name).is_some();
        if !has_program_error && let Some(error) = programs.last_error(name) {
            finding.notes.push(text!("The program's last error, which may be unrelated: {error}"));
        }
    }
    finding.cause = lasting_error.or(finding.cause);
    let result =
        CheckResult { error: bug.map(Text::plain), ..CheckResult::unmet(finding.in_context(introduction)) };
    if has_program_error { result.with_evidence(json!({PROGRAM_ERROR: true})) } else { result }
}

/// Tells the student where a trial has run, and what it has done.
fn introduction(trial: &TrialCheck, run: Option<&Run>, does: &Text) -> Text {
    let is_in_place = run.is_some_and(|run| run.cluster.simulation().is_none());
    if is_in_place {
        text!("A trial in your cluster: {does}")
    } else if trial.is_fresh() {
        text!("A trial in a new cluster: {does}")
    } else {
        text!("A trial in a copy of your cluster: {does}")
    }
}

/// Returns the finding of one of a trial's checks, if it has failed.
fn failure_of(check: &Check, report: CheckReport) -> Option<Finding> {
    if report.verdict != Verdict::Failed {
        return None;
    }
    // The student's kubectl cannot reach the cluster of a trial.
    let finding = Finding { command: None, ..report.finding };
    if check.has_generated_title {
        return Some(finding);
    }
    Some(finding.in_context(text!("Not met: “{title}”", title = report.title)))
}
