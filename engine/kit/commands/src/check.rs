//! `labkit check`: checks the running lab and explains what is still missing.

use labkit_live::nothing_to_submit;
use labkit_live::protocol::replies::{
    CheckResults, CheckView, LostPoints, Question, SetbackView, ShownValues,
};
use labkit_live::protocol::{Client, requests};
use labkit_reports::finding::{Finding, Role, label_columns};
use labkit_reports::report::{Verdict, score};
use labkit_screen::layout::{NO_BREAK, pad};
use labkit_screen::{Localize, Outcome, Screen, Style};
use labkit_text::{Text, text};

use super::{exam, lesson};

/// More checks that wait for an open one are only counted. `book/theme/lab/check-list.js` has the same limit.
const WAITING_LISTED_MAX: usize = 3;

/// How much to print. Each level omits more than the one before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Detail {
    All,
    /// Completed tasks take one line each.
    CurrentTask,
    /// Only the first failing check is explained.
    FirstFailure,
    /// Completed and future tasks are omitted.
    Minimal,
}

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
    // A lab of an earlier version has no such request.
    if checked.is_last_task_solved()
        && checked.lost.is_empty()
        && let Ok(earned) = lab.ask(requests::Lesson { now: false }).await
    {
        closing = lesson::earned(screen, &earned);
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
    let unread = checked.current_task.filter(|_| checked.is_new_task && checked.mode().shows_results());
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
    page.extend((!questions.is_empty()).then(String::new));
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
        page.extend(next(screen, checked));
    }
    page.extend(missing_steps(screen, &checked.missing_steps, checked.has_task_ended()));
    page
}

/// Returns the tasks with their checks.
pub fn tasks(screen: &Screen, checked: &CheckResults, detail: Detail) -> Vec<String> {
    let language = screen.language;
    if !checked.mode().shows_results() {
        return exam::tasks(screen, checked);
    }
    let mut page = Vec::new();
    let mut has_explained = false;
    for (index, task) in checked.tasks.iter().enumerate() {
        let title = task.title(language);
        let number = text!("Task {number}", number = index + 1).in_language(language);
        let is_done = checked.current_task.is_none_or(|current| index < current);
        if !task.begun {
            if detail != Detail::Minimal {
                page.extend(wrapped(screen, Style::Dim, format!("{number} {title}")));
            }
            continue;
        }
        if is_done && detail != Detail::All {
            if detail != Detail::Minimal {
                let (style, text) = match task.points() {
                    (points, max) if points < max && !task.is_solved() => {
                        (Style::Red, format!("✗ {number} {title}  {points}/{max}"))
                    }
                    (points, max) if points < max => {
                        (Style::Green, format!("✓ {number} {title}  {points}/{max}"))
                    }
                    _ => (Style::Green, format!("✓ {number} {title}")),
                };
                page.extend(wrapped(screen, style, &text));
            }
            continue;
        }
        let head = format!("{} {title}", screen.paint(Style::Bold, &number));
        page.extend(screen.wrap("", head));
        let mut awaited = "";
        let (listed, waiting) = split_off_waiting(&task.checks);
        for check in listed {
            let mut explains = matches!(detail, Detail::All | Detail::CurrentTask) || !has_explained;
            // Several checks often wait for the same one.
            if check.verdict == Verdict::Skipped {
                explains &= std::mem::replace(&mut awaited, check.actual.as_str()) != check.actual;
            }
            let lines = check_lines(screen, check, explains, is_done);
            has_explained |= lines.len() > 1 && is_open(check);
            page.extend(lines);
        }
        page.extend(waiting_lines(screen, &waiting));
        if is_done && checked.can_earn_more(task) && checked.cluster.is_none() {
            let text = text!(
                "These are the results from when you left this task. To retry it, run labkit reset --task {number}.",
                number = index + 1
            );
            page.extend(screen.wrap("  ", text));
        }
        if let Some(explanation) = &task.explanation {
            page.push(String::new());
            page.extend(screen.wrap("  ", explanation));
        }
    }
    page
}

/// Returns the checks to list, and those that are only counted.
fn split_off_waiting(checks: &[CheckView]) -> (Vec<&CheckView>, Vec<&CheckView>) {
    let (others, waiting): (Vec<_>, Vec<_>) =
        checks.iter().partition(|check| check.verdict != Verdict::Skipped);
    if waiting.len() > WAITING_LISTED_MAX && checks.iter().any(is_open) {
        (others, waiting)
    } else {
        (checks.iter().collect(), Vec::new())
    }
}

fn waiting_lines(screen: &Screen, waiting: &[&CheckView]) -> Vec<String> {
    let count = waiting.len();
    if count == 0 {
        return Vec::new();
    }
    let text = text!("{count} more check follows" | "{count} more checks follow");
    let points_max: u32 = waiting.iter().map(|check| check.points_max).sum();
    let line = format!("  - {}  0/{points_max}  {}", screen.localize(text), screen.localize(text!("later")));
    vec![screen.paint(Style::Dim, line)]
}

/// Wraps and paints a text. Lines after the first are indented.
fn wrapped(screen: &Screen, style: Style, text: impl Localize) -> Vec<String> {
    let lines = hanging(screen, "", "  ", text);
    lines.into_iter().map(|line| screen.paint(style, line)).collect()
}

/// Wraps a text with an indent. In the first line, `head` takes the place of the indent.
pub(super) fn hanging(screen: &Screen, head: &str, indent: &str, text: impl Localize) -> Vec<String> {
    let text = screen.wrap(indent, text).join("\n");
    format!("{head}{}", text.trim_start()).lines().map(str::to_owned).collect()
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
    for LostPoints { check, title, live, graded, actual, translations, .. } in lost {
        let title = title.for_language(screen.language);
        let actual = translations.get(screen.language).map_or(actual, |values| &values.actual);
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
    let advice = if let Some(divergence) = &first.divergence
        && left_out.is_empty()
    {
        divergence.advice()
    } else if left_out.is_empty() {
        text!(
            "Run labkit reset --task {task} and redo the task. If the problem persists, send your instructor the output of labkit timeline."
        )
    } else {
        text!(
            "A submission for this lab cannot contain these actions: {left_out}. Run labkit reset --task {task} and redo the task without them."
        )
    };
    lines.extend(screen.wrap("", advice));
    lines
}

/// Returns the panics of components. Each is a bug in labkit.
pub fn bugs(screen: &Screen, checked: &CheckResults) -> Vec<String> {
    let line = |bug: &String| text!("bug in labkit: {bug}");
    checked.bugs.iter().flat_map(|bug| wrapped(screen, Style::Red, line(bug))).collect()
}

/// Returns the symbol, style and word for a check's status.
pub fn status_label(check: &CheckView) -> (&'static str, Style, Text) {
    match check.verdict {
        Verdict::Passed => ("✓", Style::Green, text!("done")),
        Verdict::SoFar => ("✓", Style::Cyan, text!("so far")),
        Verdict::Failed if !check.can_still_pass => {
            ("✗", Style::Red, text!("failed", context = "check in a running lab"))
        }
        Verdict::NotYet | Verdict::Failed => ("…", Style::Yellow, text!("not yet")),
        Verdict::Skipped => ("-", Style::Dim, text!("later")),
    }
}

fn is_open(check: &CheckView) -> bool {
    !matches!(check.verdict, Verdict::Passed | Verdict::SoFar | Verdict::Skipped)
}

/// Returns the line of a check and, if `explains` is set, what is missing. The hint is omitted once the task is over.
pub(super) fn check_lines(
    screen: &Screen,
    check: &CheckView,
    explains: bool,
    is_task_over: bool,
) -> Vec<String> {
    let language = screen.language;
    let (mark, style, word) = match status_label(check) {
        (_, Style::Yellow, _) if is_task_over => ("-", Style::Dim, text!("not done")),
        label => label,
    };
    let title = check.title.for_language(language);
    let points = screen.localize(score(check.points, check.points_max, check.instructor_points));
    let result = format!("{points}  {}", screen.localize(word)).replace(' ', NO_BREAK);
    let mut lines =
        hanging(screen, &format!("  {} ", screen.paint(style, mark)), "    ", format!("{title}  {result}"));
    if check.verdict == Verdict::Skipped && explains {
        let reason = screen.wrap("    ", check.expected_and_actual(language).1);
        lines.extend(reason.into_iter().map(|line| screen.paint(Style::Dim, line)));
    }
    if !is_open(check) || check.unanswered.is_some() || !explains {
        return lines;
    }
    lines.extend(detail_rows(screen, check, !is_task_over));
    if check.is_trial && !is_task_over {
        let command = screen.paint(Style::Cyan, format!("labkit trial {}", check.id));
        let text = text!("To see what happened, run {command}");
        lines.extend(screen.wrap("    ", text));
    }
    lines
}

/// Returns what a check has expected and found.
pub(super) fn detail_rows(screen: &Screen, check: &CheckView, shows_hint: bool) -> Vec<String> {
    let language = screen.language;
    let mut lines = Vec::new();
    let hint = check.hint.as_ref().map(|hint| hint.for_language(language).to_owned());
    let (wanted, found) = check.expected_and_actual(language);
    let mut shows = check.shown_values();
    if let Some(finding) = &check.finding {
        lines = finding_lines(screen, finding, "    ");
        shows = ShownValues { expected: false, actual: false };
    }
    let rows = [
        (text!("wanted"), shows.expected.then(|| wanted.to_owned())),
        (text!("found"), shows.actual.then(|| found.to_owned())),
        (text!("error"), check.translations.error_in(language, check.error.as_deref()).map(str::to_owned)),
        (text!("hint"), hint.filter(|_| shows_hint)),
    ];
    for (label, text) in rows {
        if let Some(text) = text.filter(|text| !text.is_empty()) {
            lines.extend(row(screen, label, &text));
        }
    }
    lines
}

/// Lays out and paints a finding.
pub fn finding_lines(screen: &Screen, finding: &Finding, indent: &str) -> Vec<String> {
    let paint = |(role, text): &(Role, String)| match role {
        Role::Plain => text.clone(),
        Role::Label => screen.paint(Style::Dim, text),
        Role::Name => screen.paint(Style::Bold, text),
        Role::Found => screen.paint(Style::Red, text),
        Role::Wanted => screen.paint(Style::Green, text),
        Role::Command => screen.paint(Style::Cyan, text),
    };
    let lines = finding.lines(screen.language, screen.prose_width().saturating_sub(indent.len()));
    lines.iter().map(|line| format!("{indent}{}", line.0.iter().map(paint).collect::<String>())).collect()
}

/// Formats a label with its text, such as `hint  a text`. Further lines are aligned with the text.
pub fn row(screen: &Screen, label: Text, text: &str) -> Vec<String> {
    let columns = label_columns(screen.language);
    let label = screen.paint(Style::Dim, pad(&screen.localize(label), columns));
    hanging(screen, &format!("    {label}"), &" ".repeat(4 + columns), text)
}

/// Returns the questions that can still be answered.
pub fn questions(screen: &Screen, questions: &[Question]) -> Vec<String> {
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

/// Returns a mistake of the student with the way back, and an empty line.
pub fn setback(screen: &Screen, setback: Option<&SetbackView>) -> Vec<String> {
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
pub fn missing_steps(screen: &Screen, steps: &[Text], has_task_ended: bool) -> Vec<String> {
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

/// What to do when the lab waits after a task.
pub(super) fn task_done() -> Text {
    text!("This task is done. To open the next one, run labkit next.")
}

/// What to do when the question of a review is solved. A page has a link back to the review.
fn review_done(screen: &Screen) -> Text {
    if screen.is_workstation {
        return text!("All done.");
    }
    text!("All done. To continue your review, run labkit review.")
}

/// What to do when every task is complete.
pub fn all_done(screen: &Screen) -> Text {
    if screen.is_in_class {
        return Text::joined(&[text!("All done."), nothing_to_submit()], " ");
    }
    if screen.is_workstation {
        return text!("All done. Next: labkit submit.");
    }
    text!("All done. Next: labkit submit. To go on to the next lab, run labkit next.")
}

/// What to do at the end of a lab on a real cluster.
pub fn end_of_practice() -> Text {
    text!(
        "The last task is done. These points are practice: if the lab is graded, submit your manifests. To remove the lab's objects, run labkit stop."
    )
}

/// What to do at the end of a lab in which the student has left a task unfinished.
pub(super) fn retry_or_submit(screen: &Screen, number: usize) -> Text {
    if screen.is_in_class {
        return text!(
            "Task {number} is still unfinished. To retry it, run labkit reset --task {number}. Your work in the other tasks is kept."
        );
    }
    text!(
        "Task {number} is still unfinished. To retry it, run labkit reset --task {number}. Your work in the other tasks is kept. Otherwise, run labkit submit."
    )
}

/// Returns the text of a task that the student has not read here. Its checks follow if the work on it has begun.
fn new_task(screen: &Screen, checked: &CheckResults, index: usize) -> Vec<String> {
    let task = &checked.tasks[index];
    let number = index + 1;
    let count = checked.tasks.len();
    let title = task.title(screen.language);
    let mut lines = wrapped(screen, Style::Bold, text!("Next: task {number} of {count}, {title}"));
    lines.extend(
        screen.wrap("", super::quiz::until_open_quiz(screen, task.text.for_language(screen.language), &[])),
    );
    lines.push(String::new());
    if !checked.missing_steps.is_empty() {
        return lines;
    }
    if checked.is_waiting {
        lines.extend(screen.wrap("", task_done()));
    } else if checked.is_attempted {
        lines.extend(task.checks.iter().flat_map(|check| check_lines(screen, check, true, false)));
    } else {
        lines.extend(screen.wrap("", text!("To see the checks of this task, run labkit check.")));
    }
    lines
}

fn next(screen: &Screen, checked: &CheckResults) -> Vec<String> {
    if !checked.mode().shows_results() {
        return exam::next(screen, checked);
    }
    if checked.cluster.is_some() {
        return screen.wrap("", next_on_real_cluster(checked));
    }
    let Some(index) = checked.current_task else {
        let is_review = labkit_course::drills::parse_review_name(&checked.lab).is_some();
        return screen.wrap("", if is_review { review_done(screen) } else { all_done(screen) });
    };
    let task = &checked.tasks[index];
    let is_stuck =
        !checked.can_earn_more(task) && task.checks.iter().any(|check| checked.is_out_of_tries(check));
    let text = match index + 1 == checked.tasks.len() {
        false if checked.is_waiting => task_done(),
        true if is_stuck || checked.is_last_task_solved() => match checked.task_to_retry() {
            Some(number) => retry_or_submit(screen, number),
            None if screen.is_in_class => nothing_to_submit(),
            None => text!("Next: labkit submit"),
        },
        false if is_stuck => text!("Next: labkit next"),
        _ if checked.is_attempted => text!(
            "If you are stuck, run labkit hint. If a command has gone wrong, labkit undo takes it back."
        ),
        true if !screen.is_in_class => text!(
            "Run labkit task to read the task again, or labkit hint if you are stuck. You can run labkit submit even if some checks still fail."
        ),
        _ => text!(
            "Run labkit task to read the task again, or labkit hint if you are stuck. Check again after each step, or run labkit watch to check continuously."
        ),
    };
    screen.wrap("", text)
}

fn next_on_real_cluster(checked: &CheckResults) -> Text {
    if let Some(pending) = checked.pending() {
        pending.clone()
    } else if checked.is_last_task_solved() {
        end_of_practice()
    } else if checked.is_waiting {
        task_done()
    } else {
        text!(
            "Run labkit task to read the task again, or labkit hint if you are stuck. Check again after each step, or run labkit watch to check continuously."
        )
    }
}
