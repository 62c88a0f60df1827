//! The output of `labkit watch`: a page that is redrawn on a terminal, a line per change elsewhere, and a JSON document
//! per change with `--json`.

use std::collections::BTreeMap;

use labkit_commands::check;
use labkit_commands::watch::{Page, differs};
use labkit_live::protocol::replies::{CheckResults, CheckUpdate, CheckView};
use labkit_reports::report::Verdict;
use labkit_screen::Screen;
use labkit_text::{Text, text};

use crate::terminal::{has_cursor_control, print_raw, resized};

/// Switches to the terminal's alternate screen and hides the cursor. `LEAVE` restores the previous content.
const ENTER: &str = "\u{1b}[?1049h\u{1b}[?25l\u{1b}[H\u{1b}[J";
/// Clears the page first. After a resize, tmux would otherwise move its first rows into the restored screen.
const LEAVE: &str = "\u{1b}[H\u{1b}[J\u{1b}[?25h\u{1b}[?1049l";

const CURSOR_HOME: &str = "\u{1b}[H";
const CLEAR_REST_OF_ROW: &str = "\u{1b}[K";
const CLEAR_BELOW: &str = "\u{1b}[J";

/// A form of output. Each remembers what it has printed, so that it prints only changes.
pub(super) enum View<'a> {
    Page { page: Box<Page>, drawn: String },
    Lines { screen: &'a Screen, shown: BTreeMap<String, Verdict>, task: Option<usize> },
    Json { screen: &'a Screen, printed: Option<CheckResults> },
}

impl<'a> View<'a> {
    /// Whether the terminal can show a page.
    pub fn is_page(screen: &Screen) -> bool {
        !screen.json && screen.is_terminal && has_cursor_control()
    }

    pub fn open(screen: &'a Screen, has_keys: bool) -> View<'a> {
        if screen.json {
            return View::Json { screen, printed: None };
        }
        if !View::is_page(screen) {
            return View::Lines { screen, shown: BTreeMap::new(), task: None };
        }
        print_raw(ENTER);
        View::Page { page: Box::new(Page::new(screen.clone(), has_keys)), drawn: String::new() }
    }

    pub fn show(&mut self, update: &CheckUpdate) {
        match self {
            View::Page { .. } => self.change_page(|page| page.set_results(update.clone())),
            View::Lines { screen, shown, task } => print_changes(screen, shown, task, &update.checked),
            View::Json { screen, printed } => {
                if printed.as_ref().is_none_or(|before| differs(before, &update.checked)) {
                    screen.print_json_line(&update.checked);
                    *printed = Some(update.checked.clone());
                }
            }
        }
    }

    /// Returns the screen if a page is shown.
    pub fn screen(&self) -> Option<&Screen> {
        let View::Page { page, .. } = self else { return None };
        Some(&page.screen)
    }

    /// Redraws the page for the terminal's current size.
    pub fn redraw(&mut self) {
        if let View::Page { drawn, .. } = self {
            drawn.clear();
        }
        self.change_page(|page| page.screen = resized(&page.screen));
    }

    /// Restores the terminal's previous content.
    pub fn leave(&self) {
        if let View::Page { .. } = self {
            print_raw(LEAVE);
        }
    }

    /// Shows the page again after [`View::leave`].
    pub fn enter(&mut self) {
        if let View::Page { .. } = self {
            print_raw(ENTER);
        }
        self.redraw();
    }

    pub fn has_overlay(&self) -> bool {
        matches!(self, View::Page { page, .. } if page.has_overlay())
    }

    pub fn show_note(&mut self, text: Text) {
        self.change_page(|page| page.note = Some(text));
    }

    /// Shows why there are no results, in place of the last ones.
    pub fn show_outage(&mut self, text: Text) {
        match self {
            View::Page { .. } => self.change_page(|page| page.outage = Some(text)),
            View::Lines { screen, .. } | View::Json { screen, .. } => screen.warn(text),
        }
    }

    /// Returns the task whose end the student was asked to confirm, and withdraws the question.
    pub fn take_task_to_confirm(&mut self) -> Option<String> {
        let View::Page { page, .. } = self else { return None };
        page.take_task_to_confirm()
    }

    /// Changes the page, and draws it if it looks different. The other views have no page.
    pub fn change_page(&mut self, change: impl FnOnce(&mut Page)) {
        let View::Page { page, drawn } = self else { return };
        change(page);
        let rows: String = page.rows().iter().map(|row| format!("{row}{CLEAR_REST_OF_ROW}\n")).collect();
        if *drawn != rows {
            // Overwriting the old page instead of clearing it first avoids flicker.
            print_raw(&format!("{CURSOR_HOME}{rows}{CLEAR_BELOW}"));
            *drawn = rows;
        }
    }
}

impl Drop for View<'_> {
    fn drop(&mut self) {
        self.leave();
    }
}

/// Prints a line for each check whose status has changed.
fn print_changes(
    screen: &Screen,
    shown: &mut BTreeMap<String, Verdict>,
    announced_task: &mut Option<usize>,
    checked: &CheckResults,
) {
    let language = screen.language;
    for (index, task) in checked.tasks.iter().enumerate().filter(|(_, task)| task.begun) {
        if announced_task.is_none_or(|announced| index > announced) {
            *announced_task = Some(index);
            let number = index + 1;
            let count = checked.tasks.len();
            let title = task.title(language);
            screen.print(text!("task {number} of {count}: {title}"));
        }
        for check in &task.checks {
            let id = format!("{}/{}", task.id, check.id);
            if shown.insert(id.clone(), check.verdict) == Some(check.verdict) {
                continue;
            }
            let status = screen.localize(check::status_label(check).word);
            let title = check.title.for_language(language);
            let reason = screen.localize(failure_reason(check));
            let points = format!("{}/{}", checked.points, checked.points_max);
            screen.print(format!("{points} {status}: {id}: {title}{reason}"));
        }
    }
}

/// Returns the end of a check's line. It is empty unless the check fails for a reason other than a missing answer.
fn failure_reason(check: &CheckView) -> Text {
    if !matches!(check.verdict, Verdict::NotYet | Verdict::Failed) || check.unanswered.is_some() {
        return Text::default();
    }
    check.finding.comparison().map(|reason| format!(" ({})", reason.replace('\n', "; ")))
}
