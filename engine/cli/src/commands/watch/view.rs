//! The output of `labkit watch`: a page that is redrawn on a terminal, a line per change elsewhere, and a JSON document
//! per change with `--json`.

use std::collections::BTreeMap;

use labkit_lab::{Text, Verdict, text};
use labkit_live::commands::check::{self, Detail};
use labkit_live::layout::columns;
use labkit_live::protocol::replies::{CheckResults, CheckUpdate};
use labkit_live::{Screen, Style};

use crate::terminal::{has_cursor_control, print_raw, resized};

/// Switches to the terminal's alternate screen and hides the cursor. `LEAVE` restores the previous content.
const ENTER: &str = "\u{1b}[?1049h\u{1b}[?25l\u{1b}[H\u{1b}[J";
const LEAVE: &str = "\u{1b}[?25h\u{1b}[?1049l";

pub(super) enum View<'a> {
    Page(Page),
    Lines { screen: &'a Screen, shown: BTreeMap<String, Verdict>, task: Option<usize> },
    Json { screen: &'a Screen, printed: Option<CheckResults> },
}

/// A page on the alternate screen.
pub(super) struct Page {
    screen: Screen,
    drawn: String,
    update: Option<CheckUpdate>,
    has_keys: bool,
    /// A text that was opened with a key. It hides the checks.
    overlay: Option<Overlay>,
    note: Option<Text>,
    /// The task that ends if the key is pressed again.
    confirms: Option<String>,
}

/// A scrollable text.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Overlay {
    rows: Vec<String>,
    top: usize,
}

impl Overlay {
    pub fn of(rows: Vec<String>) -> Overlay {
        Overlay { rows, top: 0 }
    }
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
        View::Page(Page {
            screen: screen.clone(),
            drawn: String::new(),
            update: None,
            has_keys,
            overlay: None,
            note: None,
            confirms: None,
        })
    }

    pub fn show(&mut self, update: &CheckUpdate) {
        match self {
            View::Page(page) => {
                page.update = Some(update.clone());
                page.draw();
            }
            View::Lines { screen, shown, task } => lines(screen, shown, task, &update.checked),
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
        let View::Page(page) = self else { return None };
        Some(&page.screen)
    }

    /// Redraws the page for the terminal's current size.
    pub fn redraw(&mut self) {
        self.change(|page| {
            page.screen = resized(&page.screen);
            page.drawn.clear();
        });
    }

    /// Restores the terminal's previous content.
    pub fn leave(&self) {
        if let View::Page(_) = self {
            print_raw(LEAVE);
        }
    }

    /// Shows the page again after [`View::leave`].
    pub fn enter(&mut self) {
        if let View::Page(_) = self {
            print_raw(ENTER);
        }
        self.redraw();
    }

    pub fn open_overlay(&mut self, overlay: Overlay) {
        self.change(|page| {
            page.overlay = Some(overlay);
            (page.note, page.confirms) = (None, None);
        });
    }

    /// Returns whether an overlay was open.
    pub fn close_overlay(&mut self) -> bool {
        let mut was_open = false;
        self.change(|page| {
            was_open = page.overlay.take().is_some();
            (page.note, page.confirms) = (None, None);
        });
        was_open
    }

    pub fn scroll(&mut self, by: isize) {
        self.change(|page| {
            if let Some(overlay) = &mut page.overlay {
                overlay.top = overlay.top.saturating_add_signed(by).min(overlay.rows.len().saturating_sub(1));
            }
        });
    }

    pub fn note(&mut self, text: Text) {
        self.change(|page| page.note = Some(text));
    }

    /// Whether the student was asked to confirm the end of this task with the last key.
    pub fn confirms(&mut self, task: &str) -> bool {
        let View::Page(page) = self else { return false };
        page.note = None;
        page.confirms.take().is_some_and(|confirms| confirms == task)
    }

    pub fn ask_to_confirm(&mut self, task: String, text: Text) {
        self.change(|page| (page.overlay, page.confirms, page.note) = (None, Some(task), Some(text)));
    }

    fn change(&mut self, change: impl FnOnce(&mut Page)) {
        if let View::Page(page) = self {
            change(page);
            page.draw();
        }
    }
}

impl Page {
    fn draw(&mut self) {
        let rows = match (&self.overlay, &self.update) {
            (Some(overlay), _) => self.visible_rows(overlay),
            (None, Some(update)) => fit_page(&self.screen, update, &self.footer()),
            (None, None) => return,
        };
        let page: String = rows.iter().map(|row| format!("{row}\u{1b}[K\n")).collect();
        if self.drawn != page {
            // Overwriting the old page instead of clearing it first avoids flicker.
            print_raw(&format!("\u{1b}[H{page}\u{1b}[J"));
            self.drawn = page;
        }
    }

    /// Returns the visible part of an overlay, and the keys for it.
    fn visible_rows(&self, overlay: &Overlay) -> Vec<String> {
        let room = rows_max(&self.screen).saturating_sub(2);
        let (top, is_whole) =
            (overlay.top.min(overlay.rows.len().saturating_sub(room)), overlay.rows.len() <= room);
        let mut rows: Vec<String> = overlay.rows.iter().skip(top).take(room).cloned().collect();
        let way = if is_whole {
            text!("press any key to go back", "아무 키: 돌아가기")
        } else {
            text!("j k: scroll   q: back", "j k: 넘기기   q: 돌아가기")
        };
        rows.extend([String::new(), self.screen.paint(Style::Dim, &way)]);
        rows
    }

    /// Returns the current note and the available keys.
    fn footer(&self) -> Vec<String> {
        let screen = &self.screen;
        let keys = if self.has_keys {
            let keys = text!(
                "n next task, h hint, l labs, c check now, q quit",
                "n 다음 과제, h 힌트, l 실습 목록, c 지금 검사, q 나가기"
            );
            keys_in_rows(screen, screen.localize(keys).split(", "))
        } else {
            screen.wrap(
                "",
                text!(
                    "Stuck? Run labkit hint in another terminal. Press Ctrl-C to quit.",
                    "막혔나요? 다른 터미널에서 labkit hint를 실행하세요. 나가기: Ctrl-C"
                ),
            )
        };
        let mut rows = vec![String::new()];
        let note = self.note.iter().flat_map(|note| screen.wrap("", note));
        rows.extend(note.map(|row| screen.paint(Style::Yellow, &row)));
        rows.extend(keys.into_iter().map(|row| screen.paint(Style::Dim, &row)));
        rows
    }
}

impl Drop for View<'_> {
    fn drop(&mut self) {
        self.leave();
    }
}

/// Returns the number of rows that a page may have.
fn rows_max(screen: &Screen) -> usize {
    screen.height.saturating_sub(1).max(4)
}

/// Puts as many keys into each row as fit.
fn keys_in_rows<'a>(screen: &Screen, keys: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut rows: Vec<String> = Vec::new();
    for key in keys {
        match rows.last_mut() {
            Some(row) if columns(row) + 3 + columns(key) <= screen.prose_width() => {
                *row += &format!("   {key}")
            }
            _ => rows.push(key.to_owned()),
        }
    }
    rows
}

/// Returns the page with as much detail as fits on the terminal. The footer is always complete.
fn fit_page(screen: &Screen, update: &CheckUpdate, footer: &[String]) -> Vec<String> {
    let room = rows_max(screen).saturating_sub(footer.len());
    // The terminal wraps long lines of code, so they take several rows.
    let taken = |row: &String| columns(row).div_ceil(screen.width).max(1);
    let attempts = [
        (true, Detail::CurrentTask),
        (false, Detail::CurrentTask),
        (false, Detail::FirstFailure),
        (false, Detail::Minimal),
    ];
    let mut rows = Vec::new();
    for (with_text, detail) in attempts {
        rows = page(screen, update, with_text, detail);
        if rows.iter().map(taken).sum::<usize>() <= room {
            rows.extend_from_slice(footer);
            return rows;
        }
    }
    let mut left = room.saturating_sub(1);
    let fit = rows.iter().take_while(|row| left.checked_sub(taken(row)).map(|rest| left = rest).is_some());
    rows.truncate(fit.count());
    rows.push(screen.paint(Style::Dim, "…"));
    // If there is hardly any room, the empty row above the footer is omitted.
    rows.extend(footer.iter().skip(usize::from(room < 2)).cloned());
    rows
}

fn page(screen: &Screen, update: &CheckUpdate, with_text: bool, detail: Detail) -> Vec<String> {
    let (language, checked) = (screen.language, &update.checked);
    let title = screen.paint(Style::Bold, checked.title.for_language(language));
    let mut rows = screen.wrap("", &title);
    let points = check::points(screen, checked);
    rows.push(if checked.exam.is_some() { points } else { format!("{} {points}", bar(screen, checked)) });
    if update.paused {
        let text = text!(
            "Time is paused: labkit step, labkit resume",
            "시간이 멈춰 있습니다: labkit step, labkit resume"
        );
        rows.extend(screen.wrap("", screen.paint(Style::Cyan, &text)));
    }
    rows.push(String::new());
    rows.extend(check::tasks(screen, checked, detail));
    if let Some(task) = checked.current_task.filter(|_| with_text).map(|index| &checked.tasks[index]) {
        rows.push(String::new());
        rows.extend(screen.wrap("", task.text.for_language(language)));
    }
    let questions = check::questions(screen, &checked.questions);
    rows.extend((!questions.is_empty()).then(String::new));
    rows.extend(questions);
    rows.extend(check::bugs(screen, checked));
    rows
}

/// Draws a progress bar.
fn bar(screen: &Screen, checked: &CheckResults) -> String {
    let length = (screen.prose_width() / 3).clamp(8, 30) as u32;
    let done = (checked.points * length).checked_div(checked.points_max).unwrap_or(0);
    let part = |count: u32, text: &str| text.repeat(count as usize);
    let (done, left) = (part(done, "█"), part(length - done, "░"));
    format!("{}{}", screen.paint(Style::Green, &done), screen.paint(Style::Dim, &left))
}

/// Prints a line for each check whose status has changed.
fn lines(
    screen: &Screen,
    shown: &mut BTreeMap<String, Verdict>,
    task: &mut Option<usize>,
    checked: &CheckResults,
) {
    let language = screen.language;
    for (index, of) in checked.tasks.iter().enumerate().filter(|(_, task)| task.begun) {
        if task.is_none_or(|task| index > task) {
            *task = Some(index);
            let (number, count, title) = (index + 1, checked.tasks.len(), of.title(language));
            screen.print(text!("task {number} of {count}: {title}", "과제 {number}/{count}: {title}"));
        }
        for check in &of.checks {
            let id = format!("{}/{}", of.id, check.id);
            if shown.insert(id.clone(), check.verdict) == Some(check.verdict) {
                continue;
            }
            let (_, _, word) = check::status_label(check);
            let title = check.title.for_language(language);
            let (expected, actual) = check.expected_and_actual(screen.language);
            let why = match check.verdict {
                Verdict::NotYet | Verdict::Failed if check.unanswered.is_none() => {
                    text!(" (expected {expected}; found {actual})", " (기대: {expected}; 실제: {actual})")
                }
                _ => Text::default(),
            };
            let (points, of) = (checked.points, checked.points_max);
            let (word, why) = (screen.localize(word), screen.localize(why));
            screen.print(format!("{points}/{of} {word}: {id}: {title}{why}"));
        }
    }
}

/// Whether the status, the points or a question has changed. The values that checks found are ignored, because they may
/// change all the time.
fn differs(one: &CheckResults, other: &CheckResults) -> bool {
    let verdicts = |checked: &CheckResults| {
        let checks = checked.tasks.iter().flat_map(|task| &task.checks);
        checks.map(|check| (check.verdict, check.points)).collect::<Vec<_>>()
    };
    (one.current_task, &one.questions, &one.bugs) != (other.current_task, &other.questions, &other.bugs)
        || verdicts(one) != verdicts(other)
}

#[cfg(test)]
mod tests {
    use labkit_lab::Language;
    use labkit_live::protocol::replies::{CheckView, TaskView};

    use super::*;

    fn update(verdict: Verdict) -> CheckUpdate {
        let text = |text: &str| Text::new(text, text);
        let check = |id: &str| CheckView {
            id: id.to_owned(),
            title: text("A check with a title that takes some room"),
            points: 0,
            points_max: 5,
            verdict,
            unanswered: None,
            can_still_pass: false,
            expected: "this and that, and much more of it than fits into one line".to_owned(),
            expects_expression: false,
            expects_messages: false,
            actual: "nothing".to_owned(),
            in_korean: None,
            error: None,
            hint: None,
        };
        let task = |id: &str, begun| TaskView {
            id: id.to_owned(),
            title: Some(text("A task")),
            text: text("Do this, then do that."),
            begun,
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
            bugs: Vec::new(),
            exam: None,
            lost: Vec::new(),
        };
        CheckUpdate { change_count: 1, took_ms: 1, paused: false, checked }
    }

    fn page_of(width: usize, height: usize, language: Language) -> Page {
        let screen = Screen { width, height, ..crate::terminal::screen(language, false, true) };
        Page {
            screen,
            drawn: String::new(),
            update: None,
            has_keys: true,
            overlay: None,
            note: None,
            confirms: None,
        }
    }

    #[test]
    fn the_page_fits_every_terminal_and_ends_with_the_keys() {
        for language in [Language::En, Language::Ko] {
            for (width, height) in [(80, 50), (80, 24), (40, 24), (40, 12), (24, 8)] {
                let page = page_of(width, height, language);
                let rows = fit_page(&page.screen, &update(Verdict::NotYet), &page.footer());
                assert!(rows.len() < height, "{} rows at {width}x{height}", rows.len());
                assert!(rows.iter().all(|row| columns(row) <= width), "{rows:#?}");
                let keys = if language == Language::En { "q quit" } else { "q 나가기" };
                assert!(rows.last().unwrap().contains(keys), "{rows:#?}");
            }
        }
    }

    #[test]
    fn scrolling_stops_at_the_end_of_a_text() {
        let page = page_of(40, 10, Language::En);
        let rows = (0..20).map(|row| row.to_string()).collect();
        let shown = page.visible_rows(&Overlay { rows, top: 19 });
        assert_eq!((shown[0].as_str(), shown[6].as_str(), shown.len()), ("13", "19", 9), "{shown:?}");
        assert!(shown[8].contains("q: back"), "{shown:?}");
    }

    #[test]
    fn completed_tasks_take_one_line_and_open_checks_are_explained() {
        let screen = page_of(80, 50, Language::En).screen;
        let rows = fit_page(&screen, &update(Verdict::NotYet), &[]).join("\n");
        assert!(rows.contains("✓ Task 1 A task\nTask 2 A task") && rows.contains("Do this"), "{rows}");
        assert_eq!(rows.matches("expected").count(), 3, "{rows}");
    }

    #[test]
    fn changes_of_found_values_are_ignored() {
        let (mut same, other) = (update(Verdict::NotYet).checked, update(Verdict::Passed).checked);
        same.tasks[0].checks[0].actual = "something else".to_owned();
        assert!(!differs(&update(Verdict::NotYet).checked, &same));
        assert!(differs(&same, &other));
    }
}
