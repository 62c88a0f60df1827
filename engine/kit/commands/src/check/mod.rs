//! `labkit check`: checks the running lab and explains what is still missing.
//!
//! - `tasks`: the list of tasks. `results`: the lines of one check.
//! - `advice`: the next command.

mod advice;
mod results;
mod tasks;

use labkit_live::protocol::replies::{CheckResults, LostPoints, Question, SetbackView};
use labkit_live::protocol::{Client, requests};
use labkit_screen::{Outcome, Screen, Style};
use labkit_text::{Text, text};

use crate::wrapping::wrapped;
use crate::{exam, lesson, quiz};

pub use advice::{all_done, end_of_practice};
pub(crate) use advice::{retry_or_submit, task_done};
pub(crate) use results::{CheckDisplay, check_lines, detail_rows};
pub use results::{StatusLabel, finding_lines, row, status_label};
pub(crate) use tasks::{Detail, tasks};

pub async fn run(screen: &Screen, lab: &dyn Client) -> Outcome {
    let mut checked = lab.ask(requests::Check {}).await?;
    if checked.cluster.is_some()
        && let Some(concluded) = lab.ask(requests::Conclude {}).await?
    {
        checked = concluded;
    }
    if screen.json {
        screen.print_json(&checked);
        return Ok(checked.exit());
    }
    let mut closing = Vec::new();
    if checked.exam.is_some() {
        closing = screen.wrap("", text!("An exam shows no checks before it ends."));
    }
    if checked.is_last_task_solved() && checked.lost.is_empty() {
        match lab.ask(requests::Lesson { now: false }).await {
            Ok(earned) => closing = lesson::earned(screen, &earned),
            Err(failure) => screen.warn(failure.message),
        }
    }
    screen.print_lines(page(screen, &checked, Detail::All, closing));
    Ok(checked.exit())
}

/// Returns the lines that `labkit check` prints. `closing` precedes the advice at their end.
pub(super) fn page(
    screen: &Screen,
    checked: &CheckResults,
    detail: Detail,
    closing: Vec<String>,
) -> Vec<String> {
    // The checks and the questions of a task can give away its quizzes, so they wait for its text.
    let unread =
        if checked.is_new_task && checked.mode().shows_results() { checked.current_task } else { None };
    let mut shown = checked.clone();
    if let Some(index) = unread {
        shown.tasks[index].begun = false;
        shown.questions.clear();
    }
    let title = checked.title.for_language(screen.language);
    // The name is printed because several labs may be running.
    let head = format!("{}: {title}", screen.paint(Style::Bold, &checked.lab));
    let mut page: Vec<String> = screen.wrap("", head);
    page.extend(tasks(screen, &shown, detail));
    page.push(String::new());
    page.push(points(screen, checked));
    let questions = questions(screen, &shown.questions);
    if !questions.is_empty() {
        page.push(String::new());
    }
    page.extend(questions);
    page.extend(bugs(screen, checked));
    page.push(String::new());
    if !checked.lost.is_empty() {
        page.extend(lost_points(screen, &checked.lost));
        // The lab is not done if its points would not count.
        if checked.current_task.is_none() {
            return page;
        }
        page.push(String::new());
    }
    page.extend(setback(screen, checked.setback.as_ref()));
    page.extend(closing);
    if let Some(index) = unread {
        page.extend(new_task(screen, checked, index));
    } else if checked.missing_steps.is_empty() {
        page.extend(advice::next(screen, checked));
    }
    page.extend(missing_steps(screen, &checked.missing_steps, checked.has_task_ended()));
    page
}

/// `7/15 points`, or the time that is left in an exam.
pub fn points(screen: &Screen, checked: &CheckResults) -> String {
    if let Some(exam) = &checked.exam {
        return exam::time_left(screen, exam);
    }
    let points = format!("{}/{}", checked.points, checked.points_max);
    let style = if checked.points == checked.points_max { Style::Green } else { Style::Yellow };
    let unit = if checked.cluster.is_some() { text!("points (practice)") } else { text!("points") };
    format!("{} {}", screen.paint(style, &points), screen.localize(unit))
}

/// Explains the checks that get fewer points in grading than in the running lab, and how to earn the points.
pub(super) fn lost_points(screen: &Screen, lost: &[LostPoints]) -> Vec<String> {
    let Some(first) = lost.first() else { return Vec::new() };
    let mut lines = Vec::new();
    for LostPoints { check, title, live, graded, localized_actual: actual, .. } in lost {
        let title = title.for_language(screen.language);
        let text = text!(
            "{title} ({check}) scored {live} in the running lab, but scores {graded} in grading: {actual}"
        );
        lines.extend(wrapped(screen, Style::Yellow, &text));
    }
    if let Some(divergence) = &first.divergence {
        lines.extend(screen.wrap("  ", divergence.message()));
    }
    let task = first.check.split('/').next().unwrap_or_default();
    let left_out = first.left_out.join(", ");
    let advice = if !left_out.is_empty() {
        text!(
            "A submission for this lab cannot contain these actions: {left_out}. Run labkit reset --task {task} and redo the task without them."
        )
    } else if let Some(divergence) = &first.divergence {
        divergence.advice()
    } else {
        text!(
            "Run labkit reset --task {task} and redo the task. If the problem persists, send your instructor the output of labkit timeline."
        )
    };
    lines.extend(screen.wrap("", advice));
    lines
}

/// Returns the panics of components. Each is a bug in labkit.
pub(crate) fn bugs(screen: &Screen, checked: &CheckResults) -> Vec<String> {
    let line = |bug: &String| text!("bug in labkit: {bug}");
    checked.bugs.iter().flat_map(|bug| wrapped(screen, Style::Red, line(bug))).collect()
}

/// Returns the questions that can still be answered.
pub(crate) fn questions(screen: &Screen, questions: &[Question]) -> Vec<String> {
    let language = screen.language;
    let mut lines = Vec::new();
    for question in questions.iter().filter(|question| !question.is_right && !question.is_over) {
        if lines.is_empty() {
            lines.push(screen.paint(Style::Bold, text!("Questions")));
        }
        let title = question.title.for_language(language);
        let given = question.answer.as_ref().map(|answer| {
            let answer = labkit_checks::as_text_list(answer);
            if question.is_wrong { text!("  (not {answer})") } else { text!("  ({answer}, not checked yet)") }
        });
        let text = format!("{title}{}", screen.localize(given.unwrap_or_default()));
        lines.extend(screen.wrap("  ", text));
        lines.extend(question.form.iter().flat_map(|form| screen.wrap("    ", &form.expects)));
        lines.extend(question.limit.iter().flat_map(|limit| screen.wrap("    ", limit)));
        if question.tries_left == Some(0) {
            continue;
        }
        let value = screen.localize(text!("VALUE"));
        let command = screen.paint(Style::Cyan, format!("labkit answer {} {value}", question.id));
        lines.push(format!("    {command}"));
    }
    lines
}

/// Describes a mistake that the student may have made, and how to undo it. The last line is empty.
pub(crate) fn setback(screen: &Screen, setback: Option<&SetbackView>) -> Vec<String> {
    let Some(SetbackView { text: setback, undo_count }) = setback else { return Vec::new() };
    let text = match undo_count {
        Some(1) => text!("{setback} If that was a mistake, run labkit undo."),
        Some(number) => text!(
            "{setback} If that was a mistake, run labkit undo {number}, which takes back your last {number} commands."
        ),
        None => text!(
            "{setback} If that was a mistake, labkit undo takes back your last command, and labkit history lists the earlier ones."
        ),
    };
    let lines = screen.wrap("", text).into_iter().map(|line| screen.paint(Style::Yellow, line));
    lines.chain([String::new()]).collect()
}

/// Returns what the current task needs, or the steps that are left after its checks.
pub(crate) fn missing_steps(screen: &Screen, steps: &[Text], has_task_ended: bool) -> Vec<String> {
    if steps.is_empty() {
        return Vec::new();
    }
    let heading = if has_task_ended {
        text!("The checks have passed, but the task is not finished:")
    } else {
        text!("Before you go on with this task:")
    };
    let mut lines = wrapped(screen, Style::Yellow, heading);
    lines.extend(steps.iter().flat_map(|step| screen.wrap("  ", step)));
    lines
}

/// Returns the text of a task that the student has not read here. Its checks follow if the work on it has begun.
fn new_task(screen: &Screen, checked: &CheckResults, index: usize) -> Vec<String> {
    let task = &checked.tasks[index];
    let number = index + 1;
    let count = checked.tasks.len();
    let title = task.title(screen.language);
    let mut lines = wrapped(screen, Style::Bold, text!("Next: task {number} of {count}, {title}"));
    let instructions = quiz::until_open_quiz(screen, task.text.for_language(screen.language), &[]);
    lines.extend(screen.wrap("", instructions));
    lines.push(String::new());
    if !checked.missing_steps.is_empty() {
        return lines;
    }
    if checked.is_waiting {
        lines.extend(screen.wrap("", task_done()));
    } else if checked.is_attempted {
        let display = CheckDisplay { explains: true, is_task_over: false };
        lines.extend(task.checks.iter().flat_map(|check| check_lines(screen, check, display)));
    } else {
        lines.extend(screen.wrap("", text!("To see the checks of this task, run labkit check.")));
    }
    lines
}
