//! The requests about tasks: checks and hints.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_course::drills;
use labkit_reports::report::Verdict;
use labkit_screen::Failure;
use labkit_screen::layout::millis;
use labkit_text::{Text, text};

use super::check_views::task_view;
use super::{LiveLab, answers, exam, tasks};
use crate::host::BestScore;
use crate::protocol::replies::{CheckResults, CheckUpdate, HintView, Hints, RealClusterView, SetbackView};
use crate::session::{Setback, TaskPace};

/// Maximum time between two checks of a client that waits for changes.
const CHECK_INTERVAL_MAX: Duration = Duration::from_secs(1);

/// Timeout of a check that only updates the points.
const POINTS_TIMEOUT: Duration = Duration::from_millis(500);
const REAL_POINTS_TIMEOUT: Duration = Duration::from_secs(3);

/// Whether the reply to a request shows the text of a new task to the student.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NewTask {
    Shown,
    NotShown,
}

/// Evaluates the lab, records its points, and returns the results as the student sees them.
pub(super) fn check(live: &LiveLab, new_task: NewTask) -> BoxFuture<'_, CheckResults> {
    // Many requests check the lab, and each would have a copy of this future on the stack.
    Box::pin(results(live, new_task))
}

async fn results(live: &LiveLab, new_task: NewTask) -> CheckResults {
    let report = live.session.check().await;
    record_score(live, report.points);
    let missing_steps = live.session.missing_steps().await;
    let lab = live.session.lab();
    // Wrong answers may have cost points, although all checks pass.
    let passes = report.bugs.is_empty() && report.checks().all(|(_, check)| check.verdict.is_good());
    let current = live.session.task_index();
    let pending = live.session.pending(&report.tasks[current].checks);
    let is_complete = passes && lab.mode().shows_results() && pending.is_none();
    live.state().points = Some(report.points);
    let is_new_task = live.state().shown_task != current;
    let is_unopened = is_new_task
        && new_task == NewTask::NotShown
        && live.options.pace() == TaskPace::Student
        && lab.mode().shows_results();
    if new_task == NewTask::Shown {
        tasks::mark_shown(live, current);
    }
    let mut task_views = Vec::new();
    for (index, (task, judged)) in lab.tasks.iter().zip(&report.tasks).enumerate() {
        task_views.push(task_view(live, task, &judged.checks, index <= current));
    }
    if pending.is_some() {
        task_views[current].explanation = None;
    }
    // The advice of a check assumes that the task has what it needs.
    if !missing_steps.is_empty() {
        for check in &mut task_views[current].checks {
            check.hint = None;
        }
    }
    let gave_up = live.session.has_given_up();
    let is_waiting = live.session.is_waiting();
    let setback =
        live.session.setback(&report.tasks[current].checks).map(|setback| setback_view(live, setback));
    let mut questions = answers::questions(live, current, &report);
    questions.extend(exam::questions(&live.session, current, &report));
    let cluster =
        live.session.real_cluster().map(|cluster| RealClusterView { context: cluster.context, pending });
    CheckResults {
        is_waiting,
        missing_steps,
        setback,
        questions,
        lab: report.lab,
        title: report.title,
        points: report.points,
        points_max: report.points_max,
        tasks: task_views,
        current_task: (!is_complete).then_some(current),
        is_new_task,
        is_unopened,
        gave_up,
        is_attempted: live.session.was_attempted(),
        bugs: report.bugs,
        exam: live.exam(),
        lost: Vec::new(),
        cluster,
    }
    .with_task_states(current)
}

fn setback_view(live: &LiveLab, Setback { text, at_ms }: Setback) -> SetbackView {
    SetbackView { text, undo_count: at_ms.and_then(|at_ms| undo_count(live, at_ms)) }
}

/// Returns the number of commands that undo must take back to reach this time.
fn undo_count(live: &LiveLab, at_ms: u64) -> Option<u32> {
    if live.has_unsaved_work() {
        // The next save reports an error.
        live.record(None).ok()?;
    }
    let open = live.options.work.lock();
    let mut targets = (1..).zip(open.work.undo_targets(open.cursor.entry()?));
    targets.find(|(_, reversal)| reversal.target.at_ms <= at_ms).map(|(count, _)| count)
}

/// Passes new points to the host, which keeps the best score.
pub(super) fn record_score(live: &LiveLab, points: u32) {
    // With a score, a drill that was only opened would count as failed.
    if drills::is_drawn(live.options.lab.name()) && !live.session.was_attempted() {
        return;
    }
    if live.session.mode().shows_results() && live.state().recorded_points != Some(points) {
        match live.host.record_score(BestScore::new(points, live.session.lab().points_max())) {
            Ok(()) => live.state().recorded_points = Some(points),
            Err(error) => live.session.warn(error),
        }
    }
}

/// Checks the lab for `labkit check`, which explains every failing check.
pub(super) async fn check_for_student(live: &LiveLab) -> Result<CheckResults, Failure> {
    let checked = live.with_host_timeout(check(live, NewTask::Shown)).await?;
    mark_hints_shown(live, &checked, usize::MAX);
    Ok(checked)
}

/// Keeps `labkit hint` from repeating the hints that the student sees below the first `count` failing checks.
fn mark_hints_shown(live: &LiveLab, checked: &CheckResults, count: usize) {
    let Some(current) = checked.current_task else { return };
    let explained = checked.tasks[current].checks.iter().filter(|check| {
        matches!(check.verdict, Verdict::Failed | Verdict::NotYet) && check.unanswered.is_none()
    });
    for hint in explained.take(count).filter_map(|check| check.hint.as_ref()) {
        live.session.mark_hint_shown(hint);
    }
}

/// Checks the lab after its next change, or after a while: some checks depend on time alone.
pub(super) async fn check_on_change(live: &LiveLab, after: Option<u64>) -> Result<CheckUpdate, Failure> {
    if let Some(after) = after {
        tokio::select! {
            biased;
            () = live.session.wait_for_change(after) => {}
            () = tokio::time::sleep(CHECK_INTERVAL_MAX) => {}
        }
    }
    let change_count = live.session.change_count();
    let began = live.host.machine().uptime();
    let checked = live.with_host_timeout(check(live, NewTask::NotShown)).await?;
    // In a small terminal, `labkit watch` explains only the first failing check.
    mark_hints_shown(live, &checked, 1);
    let took_ms = millis(live.host.machine().uptime().saturating_sub(began));
    Ok(CheckUpdate { change_count, took_ms, paused: live.clock().is_frozen(), checked })
}

/// Checks the lab and records its points. If the check takes too long, returns the points of the last check.
pub(super) async fn points(live: &LiveLab) -> Option<u32> {
    check_briefly(live).await.map(|checked| checked.points).or_else(|| live.state().points)
}

/// Records the points that the work earns once the cluster has settled. A student who stops right after a command would
/// otherwise be shown fewer points than grading gives.
pub(super) async fn save_points_at_rest(live: &LiveLab) {
    // In a cluster that is broken or paused, the checks would keep the student waiting.
    if !live.session.may_gain_points_at_rest()
        || live.clock().is_frozen()
        || check_briefly(live).await.is_none()
    {
        return;
    }
    if let Ok(Some(points)) = live.with_host_timeout(live.session.raise_points_at_rest()).await {
        record_score(live, points);
        // The save at the end reports an error.
        let _ = live.save_with_known_points(None).await;
    }
}

/// Returns the missing steps of the current task, or `None` if its conditions take too long. With a paused clock, one
/// that reads the cluster never ends, so the list is empty then.
pub(super) async fn missing_steps_briefly(live: &LiveLab) -> Option<Vec<Text>> {
    tokio::select! {
        biased;
        steps = live.session.missing_steps() => Some(steps),
        () = live.clock().frozen() => Some(Vec::new()),
        () = tokio::time::sleep(POINTS_TIMEOUT) => None,
    }
}

/// Checks the lab with a short timeout. Returns `None` if the check takes too long, or the cluster fails.
async fn check_briefly(live: &LiveLab) -> Option<CheckResults> {
    let time_max = if live.session.is_simulated() { POINTS_TIMEOUT } else { REAL_POINTS_TIMEOUT };
    let timeout = async {
        tokio::select! {
            biased;
            () = live.clock().frozen() => {}
            () = tokio::time::sleep(time_max) => {}
        }
    };
    tokio::select! {
        biased;
        checked = live.session.unless_cluster_fails(check(live, NewTask::NotShown)) => checked.ok(),
        () = timeout => None,
    }
}

/// Ends the current task, even if not all checks pass.
pub(super) async fn next(live: &LiveLab) -> Result<CheckResults, Failure> {
    if let Err(error) = live.with_host_timeout(live.session.next()).await? {
        let advice = if live.session.mode().shows_results() {
            text!("labkit check shows your progress")
        } else {
            crate::finish::finish_advice(live.options().is_in_class)
        };
        return Err(Failure::usage(error).next(advice));
    }
    live.with_host_timeout(check(live, NewTask::Shown)).await
}

pub(super) async fn open_next(live: &LiveLab) -> Result<CheckResults, Failure> {
    live.with_host_timeout(live.session.open_next()).await?;
    live.with_host_timeout(check(live, NewTask::Shown)).await
}

/// Returns the explanation that a student gets by giving up. Only a drill or a question of a review has one.
fn explanation_for_giving_up(live: &LiveLab) -> Option<Text> {
    if !drills::is_drawn(live.options.lab.name()) {
        return None;
    }
    live.session.task().explanation.clone()
}

/// Returns the explanation of a drill, and records that the student has given up.
pub(super) async fn give_up(live: &LiveLab) -> Result<Text, Failure> {
    let Some(explanation) = explanation_for_giving_up(live) else {
        let advice = text!("run labkit hint for a hint, or labkit next to skip the task");
        return Err(Failure::usage(text!("only a drill can be given up")).next(advice));
    };
    // The student's last command may have repaired it.
    let score = BestScore::new(points(live).await.unwrap_or(0), live.session.lab().points_max());
    if !score.is_full() {
        live.session.give_up();
        if let Err(error) = live.host.record_score(BestScore { gave_up: true, ..score }) {
            live.session.warn(error);
        }
    }
    Ok(explanation)
}

/// Gives the next hint, and returns all hints of the current task so far.
pub(super) async fn hint(live: &LiveLab) -> Hints {
    let mut checked = None;
    // The next hint depends on what the student has done since the last check.
    if live.session.was_checked() || live.session.was_attempted() {
        checked = check_briefly(live).await;
    }
    let hints = live.session.hint();
    let tasks = &live.session.lab().tasks;
    let number = |id: &str| tasks.iter().position(|task| task.id == id).map_or(0, |index| index + 1);
    let mut given = Vec::new();
    for hint in hints.given {
        given.push(HintView { task_number: number(&hint.task), task: hint.task, text: hint.text });
    }
    Hints {
        given,
        left: hints.left,
        is_complete: hints.is_complete,
        is_waiting: live.session.is_waiting(),
        missing_steps: missing_steps_briefly(live).await.unwrap_or_default(),
        task_to_retry: checked.as_ref().and_then(CheckResults::task_to_retry),
        is_on_real_cluster: !live.session.is_simulated(),
        can_give_up: !hints.is_complete && explanation_for_giving_up(live).is_some(),
        setback: checked.and_then(|checked| checked.setback),
    }
}
