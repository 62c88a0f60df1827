//! Lays out the page of `labkit watch` for the size of the terminal: the task's text beside the checks if both fit, else
//! below them.

use labkit_live::protocol::replies::{CheckResults, CheckUpdate};
use labkit_screen::layout::{columns, pad};
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

use crate::check::{self, Detail};
use crate::task;

/// Minimum width of the text and of the checks if they are side by side.
const COLUMN_MIN: usize = 46;

const SEPARATOR: &str = " │ ";

/// The space between two keys in the footer.
const KEY_GAP: &str = "   ";

/// The page takes at least this many rows, however small the terminal is.
const ROWS_MIN: usize = 4;

/// Below the checks, the task's text is left out unless this many of its rows fit.
const TEXT_ROWS_MIN: usize = 3;

/// Limits of the progress bar's width.
const BAR_WIDTH_MIN: usize = 8;
const BAR_WIDTH_MAX: usize = 30;

/// The state of the page.
pub struct Page {
    pub screen: Screen,
    update: Option<CheckUpdate>,
    /// The failure of a real cluster. It hides the checks.
    pub outage: Option<Text>,
    has_keys: bool,
    /// A text that was opened with a key. It hides the checks.
    overlay: Option<Vec<String>>,
    /// First visible row of the overlay, or of the task's text.
    top: usize,
    /// A message above the list of keys.
    pub note: Option<Text>,
    /// The ID of the task that ends if the student presses `n` again.
    task_to_confirm: Option<String>,
}

impl Page {
    pub fn new(screen: Screen, has_keys: bool) -> Page {
        Page {
            screen,
            update: None,
            outage: None,
            has_keys,
            overlay: None,
            top: 0,
            note: None,
            task_to_confirm: None,
        }
    }

    /// Takes new results. The text of a new task is shown from its beginning.
    pub fn set_results(&mut self, update: CheckUpdate) {
        let task = update.checked.current_task;
        let is_same_task = self.update.as_ref().is_some_and(|last| last.checked.current_task == task);
        if !is_same_task && self.overlay.is_none() {
            self.top = 0;
        }
        self.outage = None;
        self.update = Some(update);
    }

    pub fn has_overlay(&self) -> bool {
        self.overlay.is_some()
    }

    pub fn open_overlay(&mut self, rows: Vec<String>) {
        self.overlay = Some(rows);
        self.top = 0;
        self.dismiss_note();
    }

    /// Returns to the checks, and removes the note.
    pub fn close_overlay(&mut self) {
        if self.has_overlay() {
            self.overlay = None;
            self.top = 0;
        }
        self.dismiss_note();
    }

    pub fn scroll(&mut self, rows: isize) {
        self.top = self.top.saturating_add_signed(rows);
    }

    /// Asks the student to press `n` again in order to end a task.
    pub fn ask_to_confirm(&mut self, task: String, question: Text) {
        self.overlay = None;
        self.task_to_confirm = Some(task);
        self.note = Some(question);
    }

    /// Removes the note. Returns the task whose end it has asked the student to confirm, if any.
    pub fn take_task_to_confirm(&mut self) -> Option<String> {
        self.note = None;
        self.task_to_confirm.take()
    }

    fn dismiss_note(&mut self) {
        self.note = None;
        self.task_to_confirm = None;
    }

    /// Returns the rows to draw. The footer is always complete.
    pub fn rows(&mut self) -> Vec<String> {
        let screen = &self.screen;
        let mut footer = self.footer();
        let rows_max = screen.height.saturating_sub(1).max(ROWS_MIN);
        // If there is hardly any room, the empty row above the footer is omitted.
        if rows_max < footer.len() + 2 {
            footer.remove(0);
        }
        let room = rows_max.saturating_sub(footer.len());
        let mut rows = match (&self.overlay, &self.update) {
            (Some(overlay), _) => scrolled_rows(screen, overlay, &mut self.top, room),
            (None, _) if let Some(outage) = &self.outage => {
                truncate_rows(screen, screen.wrap("", outage), room)
            }
            (None, Some(update)) => {
                let mut rows = header(screen, update);
                let checked = &update.checked;
                let left = room.saturating_sub(height(screen, &rows));
                let body = side_by_side(screen, checked, &mut self.top, left);
                rows.extend(body.unwrap_or_else(|| stacked(screen, checked, &mut self.top, left)));
                truncate_rows(screen, rows, room)
            }
            (None, None) => return Vec::new(),
        };
        rows.extend(footer);
        rows
    }

    /// Returns the current note and the available keys.
    fn footer(&self) -> Vec<String> {
        let screen = &self.screen;
        let keys = match (&self.overlay, self.has_keys) {
            (Some(_), _) => text!("q back"),
            (None, true) => text!("t task, n next task, h hint, l labs, c check now, q quit"),
            (None, false) => text!("Ctrl-C quit"),
        };
        let mut rows = vec![String::new()];
        let note = self.note.iter().flat_map(|note| screen.wrap("", note));
        rows.extend(note.map(|row| screen.paint(Style::Yellow, &row)));
        let keys = keys_in_rows(screen, screen.localize(keys).split(", "));
        rows.extend(keys.into_iter().map(|row| screen.paint(Style::Dim, &row)));
        rows
    }
}

/// Puts as many keys into each row as fit.
fn keys_in_rows<'a>(screen: &Screen, keys: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut rows: Vec<String> = Vec::new();
    for key in keys {
        match rows.last_mut() {
            Some(row) if columns(row) + KEY_GAP.len() + columns(key) <= screen.prose_width() => {
                *row += &format!("{KEY_GAP}{key}")
            }
            _ => rows.push(key.to_owned()),
        }
    }
    rows
}

fn header(screen: &Screen, update: &CheckUpdate) -> Vec<String> {
    let checked = &update.checked;
    let mut rows = screen.wrap("", screen.paint(Style::Bold, &checked.title));
    let points = check::points(screen, checked);
    rows.push(if checked.mode().shows_results() {
        format!("{} {points}", progress_bar(screen, checked))
    } else {
        points
    });
    if update.paused {
        let text = text!("Time is paused: labkit step, labkit resume");
        rows.extend(screen.wrap("", screen.paint(Style::Cyan, &text)));
    }
    rows.push(String::new());
    rows
}

/// Draws a progress bar.
fn progress_bar(screen: &Screen, checked: &CheckResults) -> String {
    let length = (screen.prose_width() / 3).clamp(BAR_WIDTH_MIN, BAR_WIDTH_MAX) as u32;
    let done = (checked.points * length).checked_div(checked.points_max).unwrap_or(0);
    let filled = "█".repeat(done as usize);
    let empty = "░".repeat((length - done) as usize);
    format!("{}{}", screen.paint(Style::Green, filled), screen.paint(Style::Dim, empty))
}

/// Returns the heading and the text of the current task.
pub fn task_rows(screen: &Screen, checked: &CheckResults) -> Vec<String> {
    let Some(index) = checked.current_task else { return Vec::new() };
    let current = &checked.tasks[index];
    task::page(screen, (index + 1, checked.tasks.len()), current.title(screen.language), &current.text)
}

/// Returns the checks and the questions, with as much detail as fits into `room` rows. If nothing fits, the questions are
/// omitted, because each of them is also a check.
fn check_rows(screen: &Screen, checked: &CheckResults, room: usize) -> Vec<String> {
    let mut questions = check::questions(screen, &checked.questions);
    if !questions.is_empty() {
        questions.insert(0, String::new());
    }
    let mut notices = check::setback(screen, checked.setback.as_ref());
    if let Some(pending) = checked.pending() {
        notices.extend(screen.wrap("", pending).iter().map(|row| screen.paint(Style::Cyan, row)));
    }
    notices.extend(check::missing_steps(screen, &checked.missing_steps, checked.has_task_ended()));
    if checked.is_waiting && checked.missing_steps.is_empty() {
        let done = text!("This task is done. Press n to open the next one.");
        notices.extend(screen.wrap("", screen.paint(Style::Green, done)));
    }
    let rows_with = |detail, questions: &[String]| {
        [
            notices.clone(),
            check::tasks(screen, checked, detail),
            questions.to_vec(),
            check::bugs(screen, checked),
        ]
        .concat()
    };
    let details = [Detail::CurrentTask, Detail::FirstFailure, Detail::Minimal];
    let mut layouts = details.into_iter().map(|detail| rows_with(detail, &questions));
    layouts.find(|rows| height(screen, rows) <= room).unwrap_or_else(|| rows_with(Detail::Minimal, &[]))
}

/// Lays out the task's text beside the checks. Returns `None` if the terminal is too narrow, because a column is never
/// narrower than its longest command.
fn side_by_side(
    screen: &Screen,
    checked: &CheckResults,
    top: &mut usize,
    room: usize,
) -> Option<Vec<String>> {
    let with_width = |width| Screen { width, ..screen.clone() };
    let widest_row = |rows: Vec<String>| rows.iter().map(|row| columns(row)).fold(COLUMN_MIN, usize::max);
    let text_min = widest_row(task_rows(&with_width(COLUMN_MIN), checked));
    let checks_min = widest_row(check_rows(&with_width(COLUMN_MIN), checked, usize::MAX));
    let available = screen.width.saturating_sub(columns(SEPARATOR) + 1);
    if available < text_min + checks_min {
        return None;
    }
    let width = with_width(available / 2).prose_width().clamp(text_min, available - checks_min);
    let left = with_width(width);
    let right = with_width(available - width);
    let text = scrolled_rows(&left, &task_rows(&left, checked), top, room);
    let checks = truncate_rows(&right, check_rows(&right, checked, room), room);
    let separator = screen.paint(Style::Dim, SEPARATOR);
    let row = |index| {
        let [text, check] = [&text, &checks].map(|rows| rows.get(index).map_or("", String::as_str));
        format!("{}{separator}{check}", pad(text, width))
    };
    Some((0..text.len().max(checks.len())).map(row).collect())
}

/// Lays out the task's text below the checks, which give up detail to leave it half of the room.
fn stacked(screen: &Screen, checked: &CheckResults, top: &mut usize, room: usize) -> Vec<String> {
    let text = task_rows(screen, checked);
    let mut rows = check_rows(screen, checked, room - (height(screen, &text) + 1).min(room / 2));
    let left = room.saturating_sub(height(screen, &rows) + 1);
    if left >= text.len().min(TEXT_ROWS_MIN) {
        rows.push(String::new());
        rows.extend(scrolled_rows(screen, &text, top, left));
    }
    rows
}

/// Returns the part of a text that begins at `top` and fits into `room` rows. Limits `top`, so that scrolling stops at the end.
fn scrolled_rows(screen: &Screen, rows: &[String], top: &mut usize, room: usize) -> Vec<String> {
    if height(screen, rows) <= room {
        *top = 0;
        return rows.to_vec();
    }
    let room = room.saturating_sub(1);
    let last_top = rows.len() - count_fitting(screen, rows.iter().rev(), room);
    *top = last_top.min(*top);
    let mut shown = rows[*top..][..count_fitting(screen, rows[*top..].iter(), room)].to_vec();
    let more = if *top < last_top { text!("↓ j: more") } else { text!("↑ k: back") };
    shown.push(screen.paint(Style::Dim, more));
    shown
}

/// Replaces the rows that do not fit with an ellipsis.
fn truncate_rows(screen: &Screen, mut rows: Vec<String>, room: usize) -> Vec<String> {
    if height(screen, &rows) > room {
        rows.truncate(count_fitting(screen, rows.iter(), room.saturating_sub(1)));
        rows.push(screen.paint(Style::Dim, "…"));
    }
    rows
}

/// Returns how many of the first rows fit into `room` rows of the terminal.
fn count_fitting<'a>(screen: &Screen, rows: impl Iterator<Item = &'a String>, room: usize) -> usize {
    let mut used = 0;
    let mut count = 0;
    for row in rows {
        used += row_height(screen, row);
        if used > room {
            break;
        }
        count += 1;
    }
    count
}

fn height(screen: &Screen, rows: &[String]) -> usize {
    rows.iter().map(|row| row_height(screen, row)).sum()
}

/// Returns the number of terminal rows that a row takes. The terminal wraps long commands.
fn row_height(screen: &Screen, row: &str) -> usize {
    columns(row).div_ceil(screen.width).max(1)
}

/// Whether the status, the points or a question has changed. The values that checks found are ignored, because they may
/// change all the time.
pub fn differs(one: &CheckResults, other: &CheckResults) -> bool {
    let verdicts = |checked: &CheckResults| {
        let checks = checked.tasks.iter().flat_map(|task| &task.checks);
        checks.map(|check| (check.verdict, check.points)).collect::<Vec<_>>()
    };
    one.missing_steps != other.missing_steps
        || one.is_waiting != other.is_waiting
        || one.setback != other.setback
        || one.cluster != other.cluster
        || one.current_task != other.current_task
        || one.questions != other.questions
        || one.bugs != other.bugs
        || verdicts(one) != verdicts(other)
}

#[cfg(test)]
mod tests {
    use labkit_live::protocol::replies::{CheckView, TaskState, TaskView};
    use labkit_reports::finding::{Fact, Finding};
    use labkit_reports::report::Verdict;
    use labkit_screen::Terminal;
    use labkit_text::Language;
    use std::sync::Arc;

    use super::*;

    #[derive(Debug)]
    struct NoTerminal;

    impl Terminal for NoTerminal {
        fn write_output(&self, _: &str) {}

        fn write_error(&self, _: &str) {}
    }

    fn update(verdict: Verdict) -> CheckUpdate {
        let text = |text: &str| Text::plain(text);
        let check = |id: &str| CheckView {
            finding: Finding::about(
                "",
                vec![
                    Fact::new("", text("nothing"))
                        .wanting(text("this and that, and much more of it than fits into one line")),
                ],
            ),
            id: id.to_owned(),
            title: text("A check with a title that takes some room"),
            points: 0,
            points_max: 5,
            instructor_points: None,
            verdict,
            unanswered: None,
            can_still_pass: false,
            question: None,
            is_trial: false,
            error: None,
            localized_error: None,
            hint: None,
        };
        let task = |id: &str, begun| TaskView {
            explanation: None,
            withheld_notice: None,
            id: id.to_owned(),
            title: Some(text("A task")),
            text: text("Do this, then do that."),
            begun,
            state: TaskState::Open,
            checks: vec![check("one"), check("two"), check("three")],
        };
        let mut tasks = vec![task("done", true), task("now", true), task("later", false)];
        tasks[0].checks.iter_mut().for_each(|check| check.points = check.points_max);
        let checked = CheckResults {
            lab: "made".to_owned(),
            title: text("A lab"),
            points: 15,
            points_max: 45,
            tasks,
            questions: Vec::new(),
            current_task: Some(1),
            is_new_task: false,
            is_unopened: false,
            is_waiting: false,
            missing_steps: Vec::new(),
            setback: None,
            gave_up: false,
            is_attempted: false,
            bugs: Vec::new(),
            exam: None,
            lost: Vec::new(),
            cluster: None,
        };
        CheckUpdate { change_count: 1, took_ms: 1, paused: false, checked }
    }

    fn page_of(width: usize, height: usize, language: Language, text: &str) -> Page {
        let screen = Screen { width, height, ..Screen::new(Arc::new(NoTerminal), language) };
        let mut update = update(Verdict::NotYet);
        update.checked.tasks[1].text = Text::plain(text);
        Page { update: Some(update), ..Page::new(screen, true) }
    }

    #[test]
    fn the_page_fits_large_and_small_terminals_and_ends_with_the_keys() {
        for language in [Language::En, Language::Ko] {
            for (width, height) in [(160, 20), (100, 8), (80, 50), (80, 24), (40, 24), (40, 12), (24, 8)] {
                let rows = page_of(width, height, language, &"Do this. ".repeat(200)).rows();
                assert!(rows.len() < height, "{} rows at {width}x{height}", rows.len());
                assert!(rows.iter().all(|row| columns(row) <= width), "{rows:#?}");
                let keys = if language == Language::En { "q quit" } else { "q 나가기" };
                assert!(rows.last().unwrap().contains(keys), "{rows:#?}");
            }
        }
    }

    #[test]
    fn the_text_is_beside_the_checks_unless_a_command_would_be_wrapped() {
        let command = format!("    kubectl get pods{}", " -l a=b".repeat(10));
        for (width, is_beside) in [(140, true), (120, false)] {
            let rows = page_of(width, 50, Language::En, &command).rows();
            let row = rows.iter().find(|row| row.starts_with(&command)).unwrap();
            assert_eq!(row.contains("│ Task 2 A task"), is_beside, "{rows:#?}");
        }
    }

    #[test]
    fn a_long_text_scrolls_below_the_checks_and_stops_at_its_end() {
        let mut page =
            page_of(80, 24, Language::En, &(1..=50).map(|row| format!("row {row}\n")).collect::<String>());
        let first = page.rows().join("\n");
        assert!(first.contains("0/5") && first.contains("row 1\n") && first.contains("j: more"), "{first}");
        page.top = 1000;
        let last = page.rows().join("\n");
        assert!(last.contains("row 49\nrow 50\n↑") && page.top < 50, "{last}");
    }

    #[test]
    fn changes_of_found_values_are_ignored() {
        let mut same = update(Verdict::NotYet).checked;
        let other = update(Verdict::Passed).checked;
        same.tasks[0].checks[0].finding = Finding::of_note("something else");
        assert!(!differs(&update(Verdict::NotYet).checked, &same));
        assert!(differs(&same, &other));
    }

    #[test]
    fn completed_tasks_take_one_line_and_open_checks_are_explained() {
        let rows = page_of(80, 50, Language::En, "Do this").rows().join("\n");
        assert!(rows.contains("✓ Task 1 A task\nTask 2 A task") && rows.contains("Do this"), "{rows}");
        assert_eq!(rows.matches("wanted").count(), 3, "{rows}");
    }
}
