//! Judges a task by what becomes of its cluster if nobody touches it. A check that fails gets time until the cluster has
//! come to rest, and a check of a state passes only if the state lasts. Trials and real clusters use the same functions.
//!
//! These functions let minutes pass, so they need a cluster that nobody uses afterwards, such as a copy or a replay.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::FutureExt;
use futures::future::{BoxFuture, Shared, join_all};
use labkit_api::duration::format_duration;
use labkit_run::rest::{REST_WAIT_MAX, await_rest, stored_objects};
use labkit_run::state::{Audience, Run};
use labkit_text::text;
use serde_json::Value;

use crate::check::{Check, Timing};
use crate::check_verb::{Input, Sort};
use crate::task::Task;
use crate::timing::{Judgement, Watch, Watches, evaluate_once};
use crate::unrest::{restless_object, restless_pod};
use crate::verbs::outcomes::SETTLING_TIME;
use crate::verdicts::{judge_now, judge_once};

/// The time that a copy gets to reach the state of its original, once its pods are ready.
const COPY_WAIT: Duration = Duration::from_secs(20);

/// How often a check is evaluated without a visible cause, while it has to hold for a time that its author has asked for.
const CLOSE_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The pause before a check that has stopped holding gets another chance.
const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// Ends when the cluster is at rest, or with the objects that keep it from resting.
type RestReached<'a> = Shared<BoxFuture<'a, Vec<Value>>>;

/// The verdict at which [`evaluate_until`] returns early.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Until {
    Passes,
    Fails,
}

/// What has become of a check after its first verdict.
enum Course {
    /// Time cannot change the verdict.
    Decided,
    HeldSince(Duration),
    Failed(Box<Judgement>),
}

impl Check {
    /// Whether the check has to hold for the period of rest. The author can give a state a period of its own.
    pub fn must_last(&self) -> bool {
        let has_own_period = match self.timing() {
            Timing::Never(_) => true,
            Timing::Always(_) => !self.settles && self.at_rest.is_none(),
            _ => false,
        };
        self.sort() == Sort::State && !has_own_period && !self.as_verb().changes_only_with_steps()
    }

    /// Whether a copy of the cluster, which has no history, can show that the check lasts.
    pub fn is_visible_in_copy(&self) -> bool {
        let verb = self.as_verb();
        let mut states = self.parts().iter().filter(|part| part.must_last());
        verb.sort() == Sort::State
            && matches!(verb.input(), Input::State | Input::Containers)
            && self.load.is_none()
            && states.all(Check::is_visible_in_copy)
    }

    /// How long the check has to hold without a break.
    fn holding_time(&self, run: &Run) -> Duration {
        if self.must_last() { self.window().max(run.cluster.times().rest_period) } else { self.window() }
    }

    /// The time for which the author wants the check to hold.
    fn window(&self) -> Duration {
        self.always.or(self.never).map_or(Duration::ZERO, |window| window.0)
    }

    /// Whether time alone can change this verdict of the check.
    pub fn is_undecided(&self, present: &Judgement) -> bool {
        let has_only_trials = self.has_trial() && self.parts().iter().all(Check::has_trial);
        if present.is_final || self.sort() == Sort::Answer || has_only_trials {
            return false;
        }
        let may_wait = self.at_rest != Some(false) || self.eventually.is_some();
        if !present.passed && self.is_rule() {
            return !self.window().is_zero();
        }
        self.must_last() || !self.window().is_zero() || (!present.passed && may_wait)
    }
}

/// Whether these checks hold in a copy that has just booted, and keep holding.
pub async fn last_in_copy(copy: &Arc<Run>, checks: &[Check]) -> bool {
    let lasts = async |check: &Check| {
        let condition = check.lasting_part();
        evaluate_until(copy, &condition, Until::Passes, COPY_WAIT).await.passed
            && evaluate_until(copy, &condition, Until::Fails, check.holding_time(copy)).await.passed
    };
    !join_all(checks.iter().map(lasts)).await.contains(&false)
}

/// Leaves the cluster alone, and returns the final verdicts of a task. `present` has those of this moment.
pub async fn judge_at_rest(
    run: &Arc<Run>,
    task: &Task,
    watches: &Watches,
    mut present: Vec<Judgement>,
) -> Vec<Judgement> {
    if run.holds_messages() && run.simulation().release_messages().await.is_ok() {
        run.note_holding();
    }
    if task.is_in_progress(run) {
        task.await_schedule(run).await;
        present = judge_now(run, task, watches).await;
    }
    // The verdicts of this moment may be those of a live lab, which does not watch the wait after the last step.
    for (check, judged) in task.checks.iter().zip(&mut present).filter(|(_, judged)| !judged.passed) {
        if let Some(earlier) = watches.get(&check.id).and_then(Watch::final_verdict) {
            *judged = earlier;
        }
    }
    let rest = await_rest(run).boxed().shared();
    // Each check first gets time to pass, and then has to keep passing. All checks do so at the same time.
    let mut first_results = Vec::new();
    let mut later_courses = Vec::new();
    for (check, judged) in task.checks.iter().zip(&present) {
        let first_result = await_first_pass(run, check, judged, rest.clone()).boxed().shared();
        first_results.push(first_result.clone());
        later_courses.push(async { follow(run, check, first_result.await, rest.clone()).await }.boxed());
    }
    let all_results =
        async { refresh_outdated(run, task, watches, &present, join_all(first_results).await).await };
    // The observation has to begin now, and to go on while no check waits for it.
    let observation = rest.clone().then(|_| std::future::pending());
    let (results, courses) = tokio::select! {
        biased;
        both = futures::future::join(all_results, join_all(later_courses)) => both,
        never = observation => never,
    };
    let mut verdicts = Vec::new();
    for (((check, course), result), present) in task.checks.iter().zip(courses).zip(results).zip(&present) {
        let failure = match course {
            Course::Failed(failure) => Some(*failure),
            Course::HeldSince(began) if check.must_last() && run.cluster.simulation().is_none() => {
                failure_since(run, check, began).await
            }
            Course::HeldSince(_) | Course::Decided => None,
        };
        // The report's timeline is that of the student's cluster, which may never get this far.
        verdicts.push(Judgement { at: present.at, ..failure.unwrap_or(result) });
    }
    verdicts
}

/// Judges a script. It can change the cluster, so it runs only once if the cluster has come to rest: what it sees then has
/// lasted.
pub(crate) async fn judge_script(run: &Arc<Run>, check: &Check) -> Judgement {
    if !check.must_last() {
        let judged = evaluate_until(run, check, Until::Passes, SETTLING_TIME.0).await;
        return Judgement { is_final: true, ..judged };
    }
    let is_at_rest = await_rest(run).await.is_empty();
    let mut judged = evaluate_once(run, check).await;
    if judged.passed && !is_at_rest {
        judged = failure_within(run, check, check.holding_time(run)).await.unwrap_or(judged);
    }
    Judgement { is_final: true, ..judged }
}

/// Returns the failure of a check that passes now, if it fails within this time.
async fn failure_within(run: &Arc<Run>, check: &Check, time: Duration) -> Option<Judgement> {
    let began = run.now();
    let failure = evaluate_until(run, &check.lasting_part(), Until::Fails, time).await;
    explained_failure(run, check, failure, began).await
}

/// A real cluster's period of rest is short, so all that labkit has seen while it waited for the other checks counts, too.
async fn failure_since(run: &Arc<Run>, check: &Check, began: Duration) -> Option<Judgement> {
    run.cluster.count_restarts_within(Some(run.now() - began));
    let latest = evaluate_once(run, &check.lasting_part()).await;
    let failure = explained_failure(run, check, latest, began).await;
    run.cluster.count_restarts_within(None);
    failure
}

/// Explains the latest verdict of a check that held at the time `began`. Returns `None` if it still holds.
async fn explained_failure(
    run: &Arc<Run>,
    check: &Check,
    failure: Judgement,
    began: Duration,
) -> Option<Judgement> {
    if failure.passed {
        return None;
    }
    let seconds = (run.now() - began).as_secs_f64().round().max(1.0);
    let time = format_duration(Duration::from_secs_f64(seconds));
    let mut failure = check.with_explanation(run, failure).await;
    let context = match run.cluster.simulation() {
        Some(_) => text!("This holds for now, but not after {time}:"),
        None => text!("This held at first, but not after {time}:"),
    };
    failure.result.finding.context.insert(0, context);
    Some(failure)
}

/// Gives a check that fails the time to pass.
async fn await_first_pass(
    run: &Arc<Run>,
    check: &Check,
    present: &Judgement,
    rest: RestReached<'_>,
) -> Judgement {
    if present.passed || !check.is_undecided(present) {
        return present.clone();
    }
    let window = check.eventually.map_or(Duration::ZERO, |window| window.0);
    let deadline = run.now() + window;
    let condition = check.without_trials();
    let judged = if check.at_rest == Some(false) {
        evaluate_until(run, &condition, Until::Passes, window).await
    } else {
        await_pass(run, &condition, deadline, &rest).await
    };
    if judged.passed {
        return judged;
    }
    let mut failure = check.with_explanation(run, judged).await;
    if let Some(restless) = rest.peek() {
        failure.result.finding.notes.extend(restless_pod(run, check, restless));
    }
    failure
}

/// Follows a check that has passed, up to its first failure. A failure is forgiven if the check recovers before the
/// cluster comes to rest, and then holds for its whole time.
async fn follow(run: &Arc<Run>, check: &Check, first: Judgement, rest: RestReached<'_>) -> Course {
    if !first.passed || !check.is_undecided(&first) {
        return Course::Decided;
    }
    let condition = check.lasting_part();
    let began = run.now();
    let Some(mut failure) = failure_within(run, check, check.holding_time(run)).await else {
        return Course::HeldSince(began);
    };
    if check.timing() == Timing::Throughout {
        return Course::Failed(Box::new(failure));
    }
    let mut has_passed_again = false;
    while rest.peek().is_none() {
        // A result can change with each evaluation, and time must pass even then.
        tokio::time::sleep(RETRY_PAUSE).await;
        if await_pass(run, &condition, Duration::ZERO, &rest).await.passed {
            has_passed_again = true;
            let began = run.now();
            if evaluate_until(run, &condition, Until::Fails, check.holding_time(run)).await.passed {
                return Course::HeldSince(began);
            }
        }
    }
    let restless = rest.await;
    let notes = &mut failure.result.finding.notes;
    if has_passed_again {
        notes.extend(restless_object(run, check, &restless));
    } else if run.audience() == Audience::Author && check.at_rest.is_none() && check.must_last() {
        notes.push(text!("If this state is meant to pass, add `atRest: false` to the check."));
    }
    Course::Failed(Box::new(failure))
}

/// Evaluates rules, questions and trials again if waiting for the other checks may have changed them. That is the moment
/// at which a live lab would have ended the task. `present` has the verdicts from before the wait.
async fn refresh_outdated(
    run: &Arc<Run>,
    task: &Task,
    watches: &Watches,
    present: &[Judgement],
    mut results: Vec<Judgement>,
) -> Vec<Judgement> {
    let has_waited = task
        .checks
        .iter()
        .zip(present)
        .any(|(check, earlier)| !earlier.passed && check.is_undecided(earlier));
    let has_improved = present.iter().zip(&results).any(|(earlier, judged)| judged.passed && !earlier.passed);
    for ((check, earlier), judged) in task.checks.iter().zip(present).zip(&mut results) {
        let is_outdated = if check.answer.is_some() || check.has_trial() {
            has_improved && !earlier.passed
        } else {
            has_waited && check.is_rule() && check.window().is_zero()
        };
        if is_outdated && !earlier.is_final {
            *judged = check.with_explanation(run, judge_once(run, check, watches).await).await;
        }
    }
    results
}

/// Evaluates a check until it passes, or until the cluster is at rest and `deadline` has come.
async fn await_pass(run: &Arc<Run>, check: &Check, deadline: Duration, rest: &RestReached<'_>) -> Judgement {
    tokio::select! {
        biased;
        _ = rest.clone() => {}
        judged = evaluate_until(run, check, Until::Passes, 2 * REST_WAIT_MAX) => return judged,
    }
    evaluate_until(run, check, Until::Passes, deadline.saturating_sub(run.now())).await
}

/// Evaluates a check after each change until it has the awaited verdict, or the time is over. Returns the last result.
pub(crate) async fn evaluate_until(
    run: &Arc<Run>,
    check: &Check,
    until: Until,
    at_most: Duration,
) -> Judgement {
    let deadline = run.now() + at_most;
    let is_duration_explicit = check.always.or(check.never).is_some() || check.at_rest == Some(true);
    let interval = if is_duration_explicit && until == Until::Fails {
        CLOSE_POLL_INTERVAL
    } else {
        run.cluster.times().poll_interval
    };
    loop {
        let is_over = run.now() >= deadline;
        let seen = run.change_count();
        let state = observed_state(run, check);
        let judged = evaluate_once(run, check).await;
        let is_awaited = match until {
            Until::Passes => judged.passed,
            Until::Fails => !judged.passed,
        };
        if is_awaited || is_over {
            return judged;
        }
        let pause = interval.min(deadline.saturating_sub(run.now()));
        // The check is evaluated again after a change and after the pause alike.
        let _ = tokio::time::timeout(pause, await_change(run, check, seen, state)).await;
        check.await_next_search(run, deadline.saturating_sub(run.now())).await;
    }
}

/// Waits until the [`observed_state`] of a check differs from `state`, or for any activity if there is none. `seen` is the
/// count of changes at which `state` was read.
async fn await_change(run: &Run, check: &Check, mut seen: u64, state: Option<Vec<Bytes>>) {
    loop {
        run.wait_for_activity(seen).await;
        seen = run.change_count();
        if state.is_none() || observed_state(run, check) != state {
            return;
        }
    }
}

/// What a check depends on, as far as that is cheap to read. For a state, these are at most the stored objects.
fn observed_state(run: &Run, check: &Check) -> Option<Vec<Bytes>> {
    let is_state = check.as_verb().sort() == Sort::State && check.during.is_none();
    match check.deciding_state(run) {
        None if is_state => Some(stored_objects(run)),
        state => state,
    }
}
