//! The requests about tasks: checks and hints.

use std::time::Duration;

use futures::future::BoxFuture;
use labkit_checks::{Check, Task};
use labkit_course::drills;
use labkit_reports::finding::Finding;
use labkit_reports::report::{CheckReport, Verdict};
use labkit_screen::Failure;
use labkit_screen::layout::millis;
use labkit_text::{Text, text};

use super::announcements::Position;
use super::{LiveLab, answers, exam, tasks};
use crate::host::BestScore;
use crate::protocol::replies::{
    CheckResults, CheckUpdate, CheckView, HintView, Hints, RealClusterView, SetbackView, ShownValues,
    TaskView,
};
use crate::readme::{Folds, Part};
use crate::session::Setback;
use crate::session::in_place::untried;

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
    let complete = passes && lab.mode().shows_results() && pending.is_none();
    let is_new_task = {
        let mut state = live.state();
        state.points = Some(report.points);
        let is_new = state.shown_task != current;
        if new_task == NewTask::Shown {
            state.shown_task = current;
            state.announced = Position::of(&live.session);
        }
        is_new
    };
    let mut tasks = Vec::new();
    for (index, (task, judged)) in lab.tasks.iter().zip(&report.tasks).enumerate() {
        tasks.push(task_view(live, task, &judged.checks, index <= current));
    }
    if pending.is_some() {
        tasks[current].explanation = None;
    }
    // The advice of a check assumes that the task has what it needs.
    if !missing_steps.is_empty() {
        for check in &mut tasks[current].checks {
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
        tasks,
        current_task: (!complete).then_some(current),
        is_new_task,
        gave_up,
        is_attempted: live.session.was_attempted(),
        bugs: report.bugs,
        exam: live.exam(),
        lost: Vec::new(),
        cluster,
    }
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

/// Returns `None` if the conditions take too long. With a paused clock, one that reads the cluster never ends.
pub(super) async fn missing_steps_briefly(live: &LiveLab) -> Option<Vec<Text>> {
    tokio::select! {
        biased;
        steps = live.session.missing_steps() => Some(steps),
        () = live.clock().frozen() => Some(Vec::new()),
        () = tokio::time::sleep(POINTS_TIMEOUT) => None,
    }
}

/// Returns `None` if the check takes too long, or the cluster fails.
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

fn task_view(live: &LiveLab, task: &Task, checks: &[CheckReport], begun: bool) -> TaskView {
    let judged = || task.checks.iter().zip(checks);
    let has_open_question =
        judged().any(|(check, report)| check.answer.is_some() && !report.verdict.is_good());
    // Advice is about a mistake, and there is none before the first attempt.
    let gives_advice = task.id != live.session.task().id || live.session.has_changed_something();
    let hides_goals = !gives_advice && live.session.lab().is_puzzle(task);
    let view = |(check, report): (&Check, &CheckReport)| {
        let view = if hides_goals && check.answer.is_none() {
            check_view(check, &without_goals(report), has_open_question)
        } else {
            check_view(check, report, has_open_question)
        };
        let tries_left = |id: &str| task.answer_limit(id)?.tries_left(live.session.wrong_answers(id));
        let has_tries = view.question.as_deref().and_then(tries_left) != Some(0);
        let hint = if gives_advice { view.hint } else { advice_after_reading_ahead(live, check, report) };
        let is_untried = report.finding.as_ref().is_some_and(|finding| finding.notes.contains(&untried()));
        CheckView {
            hint: if has_tries && !is_untried { hint } else { None },
            is_trial: view.is_trial && live.session.is_simulated(),
            can_still_pass: view.can_still_pass && has_tries,
            ..view
        }
    };
    let is_solved = checks.iter().all(|check| check.verdict.is_good());
    TaskView {
        id: task.id.clone(),
        title: task.title.clone(),
        text: tasks::from_page(live, Folds::Closed, Part::Task(&task.id)),
        begun,
        explanation: if is_solved { task.explanation.clone() } else { None },
        checks: judged().map(view).collect(),
    }
}

/// In a puzzle, the wanted values are a part of the solution.
fn without_goals(report: &CheckReport) -> CheckReport {
    let Some(finding) = report.finding.clone() else { return report.clone() };
    let finding = finding.without_goals().finished();
    if report.error.is_some() {
        return CheckReport { finding: Some(finding), ..report.clone() };
    }
    let values = report.clone().with_values(&Text::default(), &finding.summary(), None);
    CheckReport { finding: Some(finding), ..values }
}

/// A student who has read ahead may have run the commands before they counted.
fn advice_after_reading_ahead(live: &LiveLab, check: &Check, report: &CheckReport) -> Option<Text> {
    let task = live.session.task();
    let first = task.checks.iter().find(|check| check.requires_action())?;
    let could_have = live.session.task_index() > 0 && task.setup.is_empty() && task.faults.is_empty();
    (could_have && first.id == check.id && !report.verdict.is_good())
        .then(|| text!("This counts from the start of the task. If you did it earlier, do it again."))
}

pub(super) fn check_view(check: &Check, report: &CheckReport, has_open_question: bool) -> CheckView {
    // The value that a check has found may be the answer, such as the length of an outage.
    let hides_value = has_open_question
        && check.answer.is_none()
        && !matches!(report.verdict, Verdict::Failed | Verdict::NotYet | Verdict::Skipped);
    // So may the messages that a check looks for. A hint or the author's sentence takes their place.
    let hides_messages =
        has_open_question && check.expects_messages() && (report.hint.is_some() || !check.says.is_empty());
    let says = report.finding.as_ref().and_then(|finding| finding.says.as_ref());
    let shows = ShownValues {
        expected: !check.expects_code()
            && !report.expects_code
            && !hides_messages
            && report.verdict != Verdict::Skipped,
        actual: !hides_messages || says.is_some() || report.verdict == Verdict::Skipped,
    };
    let mut report = report.clone();
    if hides_messages && let Some(finding) = report.finding.take() {
        let finding = Finding { says: finding.says, ..Finding::default() };
        let report_of_sentence = report.with_values(&Text::default(), &finding.summary(), None);
        report = CheckReport { finding: Some(finding), ..report_of_sentence };
    }
    let question = check.answer.as_ref().map(|answer| answer.id.clone());
    CheckView {
        id: report.id.clone(),
        title: report.title.clone(),
        points: report.points,
        points_max: report.points_max,
        instructor_points: report.instructor_points,
        verdict: report.verdict,
        unanswered: if report.verdict == Verdict::NotYet { question.clone() } else { None },
        can_still_pass: report.verdict == Verdict::Failed && check.can_still_pass(),
        expected: report.expected.clone(),
        expects_expression: check.expects_code(),
        expects_messages: check.expects_messages(),
        actual: if hides_value { String::new() } else { report.actual.clone() },
        translations: if hides_value { Default::default() } else { report.translations.clone() },
        finding: report.finding.clone(),
        error: report.error.clone(),
        hint: report.hint.clone(),
        question,
        shows: Some(shows),
        is_trial: check.has_trial(),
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

/// Returns the explanation of a drill, and records that the student has given up.
pub(super) async fn give_up(live: &LiveLab) -> Result<Text, Failure> {
    let is_drill = drills::is_drawn(live.options.lab.name());
    let explanation = match &live.session.task().explanation {
        Some(explanation) if is_drill => explanation.clone(),
        _ => {
            let advice = text!("run labkit hint for a hint, or labkit next to skip the task");
            return Err(Failure::usage(text!("only a drill can be given up")).next(advice));
        }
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
        setback: checked.and_then(|checked| checked.setback),
    }
}
