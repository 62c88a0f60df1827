//! Carries out a trial: boots a second cluster in another world, runs the trial's steps there, and evaluates its checks.
//! The student's cluster is only read, without a message.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use labkit_cluster::Cluster;
use labkit_sim::World;
use serde_json::json;

use crate::files::lab::Task;
use crate::files::variants::Secrets;
use crate::results::report::{CheckReport, Verdict};
use crate::run::checks::{Check, Ground, NodeFile, TrialCheck};
use crate::run::play::{begin_checks, run_step};
use crate::run::state::Run;
use crate::run::state::trials::{TrialRun, TrialStart};
use crate::run::verbs::CheckResult;
use crate::run::verdicts::{judge_at_end, verdicts};
use crate::text::{Text, text};

/// The longest time for the steps and checks of a trial, in its own world.
const MINUTES_MAX: u64 = 10;

/// How often a trial that has passed is repeated, if a live cluster has changed in the meantime.
const RUNS_MAX: usize = 3;

/// The end of a trial.
pub(crate) struct Outcome {
    /// The trial's cluster, unless it did not boot.
    pub run: Option<Arc<Run>>,
    /// The verdicts of the trial's checks, or the reason why there are none.
    pub checks: Result<Vec<CheckReport>, Text>,
}

/// Returns the verdict of a trial for the cluster as it is now.
pub(crate) async fn evaluate(run: &Arc<Run>, trial: &TrialCheck, secrets: &Secrets) -> CheckResult {
    let key = key_of(trial);
    let mut last = run.trials.last(&key);
    for _ in 0..RUNS_MAX {
        let fingerprint = || {
            run.cluster.fingerprint() ^ labkit_sim::seed::fnv1a(json!(run.answers()).to_string().as_bytes())
        };
        if last
            .as_ref()
            .is_some_and(|last| run.trials.is_put_off(last, run.now()) || last.fingerprint == fingerprint())
        {
            break;
        }
        let (fingerprint, at) = (fingerprint(), run.now());
        let start = match start(run) {
            Ok(start) => start,
            Err(why) => {
                run.trials.forget(&key);
                return CheckResult::one(false, Text::default(), why);
            }
        };
        let finish = |trial: TrialCheck, outcome| async move { result_of(&trial, outcome) }.boxed();
        let result = carry_out(run, start.clone(), trial, secrets, finish).await;
        let result = result.unwrap_or_else(|| CheckResult::failed(Text::default(), stopped_unexpectedly()));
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

/// Returns the start of the trial's last run, or else the cluster as it is now.
pub(crate) fn last_start(run: &Run, trial: &TrialCheck) -> Result<Arc<TrialStart>, Text> {
    run.trials.last(&key_of(trial)).map_or_else(|| start(run), |last| Ok(last.start))
}

/// Runs a trial, and then `finish` in its world. The same start gives the same run. Returns `None` after a panic.
pub(crate) async fn carry_out<T: Send + 'static>(
    run: &Run,
    start: Arc<TrialStart>,
    trial: &TrialCheck,
    secrets: &Secrets,
    finish: impl FnOnce(TrialCheck, Outcome) -> futures::future::BoxFuture<'static, T> + Send + 'static,
) -> Option<T> {
    let (world, mut trial) = (run.cluster.world(), trial.clone());
    trial.checks.iter_mut().for_each(|check| (check.secrets, check.is_in_trial) = (secrets.clone(), true));
    let body = |world| {
        async move {
            let outcome = play(&world, &start, &trial).await;
            finish(trial, outcome).await
        }
        .boxed()
    };
    // With the same seed, the copy would generate the names and uids that its objects already have.
    world.aside(world.seed().derive("trial").0, body).await
}

pub(crate) fn stopped_unexpectedly() -> Text {
    text!("the trial stopped unexpectedly")
}

fn key_of(trial: &TrialCheck) -> String {
    json!(trial).to_string()
}

fn start(run: &Run) -> Result<Arc<TrialStart>, Text> {
    let no_quorum = || text!("etcd has no leader, so labkit cannot copy your cluster for the trial");
    Ok(Arc::new(TrialStart { image: run.cluster.image().ok_or_else(no_quorum)?, answers: run.answers() }))
}

async fn play(world: &World, start: &TrialStart, trial: &TrialCheck) -> Outcome {
    let cluster = match boot(world, start, trial).await {
        Ok(cluster) => cluster,
        Err(why) => return Outcome { run: None, checks: Err(why) },
    };
    let run = Run::new(cluster, true, false, Duration::MAX);
    world.trace().keep_bodies();
    start.answers.iter().for_each(|(id, answer)| run.answer(id, answer.clone()));
    let events: Vec<_> = trial.checks.iter().flat_map(Check::events).collect();
    if !events.is_empty() {
        run.keep_events(events);
    }
    let limit = Duration::from_secs(MINUTES_MAX * 60);
    let checks = tokio::time::timeout(limit, steps_and_checks(&run, trial)).await;
    let too_long =
        |_| Err(text!("the trial had not ended after {MINUTES_MAX} minutes, so labkit stopped it"));
    Outcome { run: Some(run), checks: checks.unwrap_or_else(too_long) }
}

async fn boot(world: &World, start: &TrialStart, trial: &TrialCheck) -> Result<Cluster, Text> {
    if trial.on != Some(Ground::Fresh) {
        return Ok(Cluster::boot_copy(world, &start.image).await);
    }
    let cluster = Cluster::boot(world, &start.image.spec).await.map_err(|error| error.to_string())?;
    for NodeFile { node, path } in &trial.files {
        let copied =
            cluster.machine(node).map(|machine| machine.copy_from(&start.image.machines[node], path));
        if copied != Some(Ok(())) {
            return Err(text!("the node {node} has no file {path}"));
        }
    }
    Ok(cluster)
}

async fn steps_and_checks(run: &Arc<Run>, trial: &TrialCheck) -> Result<Vec<CheckReport>, Text> {
    let task = Task { checks: trial.checks.clone(), ..Task::default() };
    run.begin_task();
    let watches = begin_checks(run, &task, Duration::MAX);
    for step in &trial.steps {
        if let (Err(error), false) = (run_step(run, step, true, None).await, trial.may_fail) {
            return Err(text!(
                "`{step}` did not work: {error}",
                step = step.command().lines().next().unwrap_or_default().to_owned()
            ));
        }
    }
    Ok(verdicts(&task, judge_at_end(run, &task, &watches).await))
}

/// Says what was done and what followed.
fn result_of(trial: &TrialCheck, outcome: Outcome) -> CheckResult {
    let bug = outcome.run.and_then(|run| run.cluster.world().bugs().pop());
    let done = |followed: Text| match (trial.on, &trial.does) {
        (Some(Ground::Fresh), does) => text!("a trial in a new cluster: {does} Result: {followed}"),
        (Some(Ground::Copy) | None, does) => {
            text!("a trial in a copy of your cluster: {does} Result: {followed}")
        }
    };
    let secrets = &trial.checks[0].secrets;
    let result = match outcome
        .checks
        .map(|checks| checks.into_iter().find(|check| check.verdict == Verdict::Failed))
    {
        Ok(None) => CheckResult::one(true, Text::default(), done(text!("everything went as expected"))),
        Ok(Some(failed)) => CheckResult::one(false, failed.title.clone(), done(failed.actual_text())),
        Err(why) => CheckResult::one(false, Text::default(), done(why.map(|why| secrets.found(why)))),
    };
    CheckResult { error: bug.map(Text::plain), ..result }
}
