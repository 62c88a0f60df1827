//! Replays the steps of one task, evaluates its checks, and then replays what the student did before the next one.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use labkit_checks::{Task, Watch, WorkAhead, begin_checks, judge_at_end, judge_now, verdicts};
use labkit_notation::duration::LabDuration;
use labkit_reports::report::CheckReport;
use labkit_run::state::Run;
use labkit_steps::faults::schedule::schedule_faults;
use labkit_steps::{Step, await_deletion, await_reaction, run_step};
use serde_json::Value;
use tokio::time::Instant;

/// Extra time for a task that was completed live: background work takes slightly longer or shorter in each run.
const REPLAY_GRACE: Duration = Duration::from_secs(5);

/// How a task ended in the live run, and when, measured from its start.
#[derive(Debug, Clone, Copy)]
pub(crate) enum LiveEnd {
    /// There was no live run. The task ends when its steps are done and the time windows of its checks have elapsed.
    Unknown,
    /// All checks passed.
    Done(LabDuration),
    /// The student moved on to the next task. The checks get their full time windows.
    Left(LabDuration),
    /// The student submitted the lab. The checks count as they were at that moment.
    HandedIn(LabDuration),
}

impl LiveEnd {
    fn lasted(self) -> Option<LabDuration> {
        match self {
            LiveEnd::Unknown => None,
            LiveEnd::Done(lasted) | LiveEnd::Left(lasted) | LiveEnd::HandedIn(lasted) => Some(lasted),
        }
    }
}

/// The part of a submission that belongs to one task.
pub(crate) struct TaskReplay<'a> {
    /// The task and all later ones.
    pub tasks: &'a [Task],
    pub steps: &'a [Step],
    pub answers: &'a BTreeMap<String, Value>,
    pub ended: LiveEnd,
    /// The time from which work has also counted for the next task.
    pub ahead: Option<LabDuration>,
    /// The time from the end of the task to the setup of the next one.
    pub pause: Option<LabDuration>,
}

/// Takes the work that was done ahead for this task from `work_ahead`, and leaves that for the next one there. Calls
/// `advance` after each step and after the checks.
pub(crate) async fn play_task(
    run: &Arc<Run>,
    replay: TaskReplay<'_>,
    work_ahead: &mut WorkAhead,
    advance: &mut dyn FnMut(),
) -> Vec<CheckReport> {
    let achieved = std::mem::take(work_ahead).into_achieved();
    run.begin_task();
    let began = run.now();
    let mut watches = begin_checks(run, &replay.tasks[0], Duration::MAX);
    watches.extend(achieved);
    let count = replay.steps.iter().take_while(|step| !step.after_task).count();
    let (within, afterwards) = replay.steps.split_at(count);
    let own = TaskReplay { steps: within, ..replay };
    let ahead_within =
        replay.ahead.filter(|ahead| replay.ended.lasted().is_some_and(|lasted| ahead.0 < lasted.0));
    let watch_next = async {
        if let Some(ahead) = ahead_within {
            sleep_until(run, (began + ahead.0).min(run.until)).await;
            *work_ahead = WorkAhead::begin(run, replay.tasks);
        }
    };
    tokio::join!(biased; watch_next, play_to_end(run, &own, advance));
    if replay.ahead.is_some() && ahead_within.is_none() {
        *work_ahead = WorkAhead::begin(run, replay.tasks);
    }
    let checks = judge(run, &own, &watches).await;
    advance();
    drop(watches);
    play_pause(run, &TaskReplay { steps: afterwards, ..replay }, advance).await;
    checks
}

async fn play_to_end(run: &Arc<Run>, replay: &TaskReplay<'_>, advance: &mut dyn FnMut()) {
    let task = &replay.tasks[0];
    let began = run.task_start().at;
    let faults = schedule_faults(run, &task.faults);
    let end = replay.ended.lasted().map(|lasted| (began + lasted.0).min(run.until));
    play_steps(run, replay.steps, began, end, advance).await;
    if let Some(end) = end {
        sleep_until(run, end).await;
    }
    for fault in faults {
        // This always ends, because every trigger has a time limit.
        let _ = fault.await;
    }
    if let Some(lasts) = task.lasts {
        sleep_until(run, began + lasts.0).await;
    }
}

async fn judge(
    run: &Arc<Run>,
    replay: &TaskReplay<'_>,
    watches: &BTreeMap<String, Watch>,
) -> Vec<CheckReport> {
    let TaskReplay { tasks, answers, ended, .. } = *replay;
    let task = &tasks[0];
    if matches!(ended, LiveEnd::Unknown) && task.has_check_that_settles() {
        await_reaction(run).await;
    }
    // Answers are given last, because they are about the run.
    for check in task.checks.iter().filter_map(|check| check.answer.as_ref()) {
        if let Some(answer) = answers.get(&check.id).filter(|_| run.answered(&check.id).is_none()) {
            let _ = run_step(run, &Step::answer(&check.id, answer.clone()), run.trusted, None).await;
        }
    }
    let mut judged = match ended {
        LiveEnd::HandedIn(_) => judge_now(run, task, watches).await,
        _ => judge_at_end(run, task, watches).await,
    };
    if let LiveEnd::Done(_) = ended {
        let deadline = Instant::now() + REPLAY_GRACE;
        while judged.iter().any(|judged| !judged.passed) && Instant::now() < deadline {
            run.wait_for_change_until(run.change_count(), deadline, true).await;
            judged = judge_at_end(run, task, watches).await;
        }
    }
    verdicts(task, judged)
}

async fn play_pause(run: &Arc<Run>, replay: &TaskReplay<'_>, advance: &mut dyn FnMut()) {
    let mut began = run.task_start().at;
    // The time windows of the checks may have delayed the first step. The others keep their distance from it.
    if let Some(first) = replay.steps.first().and_then(|step| step.at) {
        began = began.max(run.now().saturating_sub(first.0));
    }
    let times = replay.ended.lasted().zip(replay.pause);
    let end = times.map(|(lasted, pause)| (began + lasted.0 + pause.0).min(run.until));
    play_steps(run, replay.steps, began, end, advance).await;
    if let Some(end) = end {
        sleep_until(run, end).await;
    }
}

/// Runs steps whose times count from `began`.
async fn play_steps(
    run: &Arc<Run>,
    steps: &[Step],
    began: Duration,
    end: Option<Duration>,
    advance: &mut dyn FnMut(),
) {
    let moment = |at: LabDuration| (began + at.0).min(run.until);
    for (index, step) in steps.iter().enumerate() {
        if let Some(at) = step.at {
            sleep_until(run, moment(at)).await;
            if let Some(previous) = steps[..index].last().filter(|previous| previous.at == step.at) {
                await_deletion(run, previous, step).await;
            }
        }
        // Do not wait for a request that was still unanswered when the next step ran live: it may be waiting for that
        // step.
        let next = steps.get(index + 1).map_or(end, |next| next.at.map(moment));
        let timeout = next.filter(|_| step.at.is_some()).map(|next| next.saturating_sub(run.now()));
        // A failed step is not an error of the grader. The report lists it, and the checks show its effect.
        let _ = run_step(run, step, run.trusted, timeout).await;
        advance();
    }
}

async fn sleep_until(run: &Run, at: Duration) {
    tokio::time::sleep(at.saturating_sub(run.now())).await;
}
