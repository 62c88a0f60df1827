//! Keeps a wait after the last step of a task from changing its points. A state needs no help with that, because it has to
//! last anyway. An event and an answer keep the verdict that they have if the task ends at once.

use std::sync::Arc;
use std::time::Duration;

use labkit_run::rest::REST_WAIT_MAX;
use labkit_run::state::Run;
use labkit_steps::await_reaction;

use crate::at_rest::{Until, evaluate_until};
use crate::check::{Check, Timing};
use crate::check_verb::Sort;
use crate::task::Task;
use crate::timing::{Watch, Watches, evaluate_once};

/// Watches each event that can stop holding, such as a line in the log of a container that restarts.
pub fn watch_events(run: &Arc<Run>, task: &Task) -> Watches {
    let can_stop_holding = |check: &&Check| {
        check.sort() == Sort::Event
            && matches!(check.timing(), Timing::AtTheEnd | Timing::Eventually(_))
            && check.as_verb().occurrence_key().is_none()
            && !check.has_trial()
    };
    let mut watches = Watches::new();
    for check in task.checks.iter().filter(can_stop_holding).cloned() {
        let id = check.id.clone();
        let task = task.clone();
        let watch = Watch::spawn(run, |run, verdict| async move {
            if await_turn(&run, &task, |other| check.after.contains(&other.id)).await {
                let judged = evaluate_until(&run, &check, Until::Passes, time_to_pass(&check)).await;
                *verdict.lock() = judged.passed.then_some(judged);
            }
        });
        watches.insert(id, watch);
    }
    watches
}

/// Judges each answer that has been given as soon as the other checks hold, so that time alone cannot make it right.
pub fn watch_answers(run: &Arc<Run>, task: &Task) -> Watches {
    let is_answered =
        |check: &&Check| check.answer.as_ref().is_some_and(|answer| run.answered(&answer.id).is_some());
    let mut watches = Watches::new();
    for check in task.checks.iter().filter(is_answered).cloned() {
        let id = check.id.clone();
        let task = task.clone();
        let watch = Watch::spawn(run, |run, verdict| async move {
            if await_turn(&run, &task, |other| other.sort() != Sort::Answer).await {
                let judged = evaluate_once(&run, &check).await;
                *verdict.lock() = judged.result.error.is_none().then_some(judged);
            }
        });
        watches.insert(id, watch);
    }
    watches
}

/// Waits until the task could end, and until the checks that come first have held. Returns `false` if one of them does not.
async fn await_turn(run: &Arc<Run>, task: &Task, comes_first: impl Fn(&Check) -> bool) -> bool {
    task.await_schedule(run).await;
    if task.has_check_that_settles() {
        await_reaction(run).await;
    }
    for check in &task.checks {
        if comes_first(check)
            && !evaluate_until(run, &check.without_trials(), Until::Passes, time_to_pass(check)).await.passed
        {
            return false;
        }
    }
    true
}

/// The longest time that a check gets after the end of its task.
fn time_to_pass(check: &Check) -> Duration {
    let window = check.eventually.map_or(Duration::ZERO, |window| window.0);
    if check.at_rest == Some(false) { window } else { window.max(REST_WAIT_MAX) }
}
