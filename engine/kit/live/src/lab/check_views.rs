//! Converts the results of checks to what a student sees. It withholds the values that would give an answer away.

use labkit_checks::{Check, Task};
use labkit_reports::finding::Finding;
use labkit_reports::report::{CheckReport, Verdict};
use labkit_reports::withheld_checks::WithheldChecks;
use labkit_text::{Text, text};

use super::{LiveLab, tasks};
use crate::protocol::replies::{CheckView, TaskState, TaskView};
use crate::readme::{Folds, Part};
use crate::session::in_place::untried;

/// The facts about a task that decide how much its checks reveal.
struct Disclosure {
    /// Whether a question has no correct answer yet.
    has_open_question: bool,
    /// Advice is about a mistake, and there is none before the first attempt.
    gives_advice: bool,
    /// In a puzzle, the wanted values are a part of the solution.
    hides_goals: bool,
}

/// Describes a task. `reports` are the results of its checks, in order.
pub(super) fn task_view(live: &LiveLab, task: &Task, reports: &[CheckReport], begun: bool) -> TaskView {
    let results = || task.checks.iter().zip(reports);
    let gives_advice = task.id != live.session.task().id || live.session.has_changed_something();
    let disclosure = Disclosure {
        has_open_question: results()
            .any(|(check, report)| check.answer.is_some() && !report.verdict.is_good()),
        gives_advice,
        hides_goals: !gives_advice && live.session.lab().is_puzzle(task),
    };
    let is_solved = reports.iter().all(|report| report.verdict.is_good());
    TaskView {
        id: task.id.clone(),
        title: task.title.clone(),
        text: tasks::from_page(live, Folds::Closed, Part::Task(&task.id)),
        begun,
        state: TaskState::Open,
        withheld_notice: task.withheld_checks.map(WithheldChecks::notice),
        explanation: if is_solved { task.explanation.clone() } else { None },
        checks: results()
            .map(|(check, report)| check_in_task(live, task, check, report, &disclosure))
            .collect(),
    }
}

/// Describes a check of a running task. It gets no hint that the student cannot act on.
fn check_in_task(
    live: &LiveLab,
    task: &Task,
    check: &Check,
    report: &CheckReport,
    disclosure: &Disclosure,
) -> CheckView {
    let mut view = check_view(check, report, disclosure.has_open_question);
    if disclosure.hides_goals && check.answer.is_none() {
        view.finding = view.finding.without_goals().finished();
    }
    let tries_left = |id: &str| task.answer_limit(id)?.tries_left(live.session.wrong_answers(id));
    let is_out_of_tries = view.question.as_deref().and_then(tries_left) == Some(0);
    let awaits_trial = report.finding.notes.contains(&untried());
    let hint = if is_out_of_tries || awaits_trial {
        None
    } else if disclosure.gives_advice {
        view.hint
    } else {
        advice_after_reading_ahead(live, check, report)
    };
    CheckView {
        hint,
        is_trial: view.is_trial && live.session.is_simulated(),
        can_still_pass: view.can_still_pass && !is_out_of_tries,
        ..view
    }
}

/// Returns advice for the first check that needs an action. A student who has read ahead may have run the commands
/// before they counted.
fn advice_after_reading_ahead(live: &LiveLab, check: &Check, report: &CheckReport) -> Option<Text> {
    let task = live.session.task();
    let first = task.checks.iter().find(|check| check.requires_action())?;
    let could_work_ahead = live.session.task_index() > 0 && task.setup.is_empty() && task.faults.is_empty();
    (could_work_ahead && first.id == check.id && !report.verdict.is_good())
        .then(|| text!("This counts from the start of the task. If you did it earlier, do it again."))
}

/// Describes one result. While its task `has_open_question`, the values that could be the answer are left out.
pub(super) fn check_view(check: &Check, report: &CheckReport, has_open_question: bool) -> CheckView {
    // The messages that a check looks for may be the answer. A hint or the author's sentence takes their place.
    let has_substitute = report.hint.is_some() || !check.says.is_empty();
    let hides_messages =
        has_open_question && check.expects_messages() && has_substitute && report.verdict != Verdict::Skipped;
    let error = if hides_messages { None } else { report.error_text() };
    let mut report = report.clone();
    if hides_messages {
        report.finding = Finding { says: report.finding.says, ..Finding::default() };
    }
    let question = check.answer.as_ref().map(|answer| answer.id.clone());
    CheckView {
        id: report.id,
        title: report.title,
        points: report.points,
        points_max: report.points_max,
        instructor_points: report.instructor_points,
        verdict: report.verdict,
        unanswered: if report.verdict == Verdict::NotYet { question.clone() } else { None },
        can_still_pass: report.verdict == Verdict::Failed && check.can_still_pass(),
        finding: report.finding,
        error: error.clone().map(String::from),
        localized_error: error,
        hint: report.hint,
        question,
        is_trial: check.has_trial(),
    }
}
