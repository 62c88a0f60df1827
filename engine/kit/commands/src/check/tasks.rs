//! Lists the tasks of a lab with their checks.

use labkit_live::protocol::replies::{CheckResults, CheckView, TaskView};
use labkit_reports::report::Verdict;
use labkit_screen::{Screen, Style};
use labkit_text::text;

use super::results::{CheckDisplay, check_lines, is_open};
use crate::exam;
use crate::wrapping::wrapped;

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
        if !task.begun || (is_done && detail != Detail::All) {
            if detail != Detail::Minimal {
                page.extend(summary_lines(screen, task, &format!("{number} {title}")));
            }
            continue;
        }
        let head = format!("{} {title}", screen.paint(Style::Bold, &number));
        page.extend(screen.wrap("", head));
        let mut last_awaited = None;
        let (listed, waiting) = split_off_waiting(&task.checks);
        for check in listed {
            let mut explains = matches!(detail, Detail::All | Detail::CurrentTask) || !has_explained;
            // Several checks often wait for the same one, which is named only once.
            if check.verdict == Verdict::Skipped {
                explains &= Some(&check.finding) != last_awaited;
                last_awaited = Some(&check.finding);
            }
            let lines = check_lines(screen, check, CheckDisplay { explains, is_task_over: is_done });
            has_explained |= lines.len() > 1 && is_open(check);
            page.extend(lines);
        }
        page.extend(waiting_lines(screen, &waiting));
        page.extend(task.withheld_notice.iter().flat_map(|notice| screen.wrap("  ", notice)));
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

/// Returns the heading of a task that has not begun, or that has ended.
fn summary_lines(screen: &Screen, task: &TaskView, heading: &str) -> Vec<String> {
    if !task.begun {
        return wrapped(screen, Style::Dim, heading);
    }
    let (points, max) = task.points();
    if points >= max {
        wrapped(screen, Style::Green, format!("✓ {heading}"))
    } else if task.is_solved() {
        wrapped(screen, Style::Green, format!("✓ {heading}  {points}/{max}"))
    } else {
        wrapped(screen, Style::Red, format!("✗ {heading}  {points}/{max}"))
    }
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
