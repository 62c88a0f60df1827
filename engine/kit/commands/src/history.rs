//! `labkit history`: lists the student's attempts and commands, or returns to one of them.

use clap::Args;
use labkit_live::protocol::replies::{AttemptView, EntryView, HistoryView};
use labkit_live::protocol::requests;
use labkit_screen::layout::truncate;
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_text::{Text, text};
use textwrap::core::display_width;

use super::restore::print_move;
use crate::arguments::LabSelector;
use crate::host::CommandHost;

/// Without `--all`: the number of the latest attempts, and of the entries before and after the current one.
const ATTEMPTS_SHOWN: usize = 3;
const ENTRIES_BEFORE: usize = 7;
const ENTRIES_AFTER: usize = 3;

/// An entry's ID is shortened to this many digits.
const ID_DIGITS: usize = 6;

/// A command keeps this many columns in a narrow terminal.
const LABEL_WIDTH_MIN: usize = 20;

#[derive(Debug, Args)]
pub struct HistoryArguments {
    /// Return to the state after the command with this ID.
    #[arg(value_name = "ID")]
    pub entry: Option<String>,
    /// List all attempts and commands.
    #[arg(long, conflicts_with = "entry")]
    pub all: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(screen: &Screen, host: &dyn CommandHost, arguments: HistoryArguments) -> Outcome {
    let lab = host.lab(&arguments.selector);
    if let Some(to) = arguments.entry {
        return Ok(print_move(screen, lab.ask(requests::Return { to }).await?, None));
    }
    let stopped = host.stopped_history(&arguments.selector)?;
    let is_stopped = stopped.is_some();
    let history = match stopped {
        Some(history) => history,
        None => lab.ask(requests::History {}).await?,
    };
    if screen.json {
        screen.print_json(&history);
        return Ok(Exit::Passed);
    }
    print(screen, &history, arguments.all);
    screen.print_prose(if !history.can_return {
        text!("This exam has no undo. Only your last work is graded.")
    } else if is_stopped {
        text!("To return to the state after a command: labkit start {lab} --snapshot ID", lab = &history.lab)
    } else {
        text!("To return to the state after a command: labkit restore ID")
    });
    Ok(Exit::Passed)
}

fn print(screen: &Screen, history: &HistoryView, shows_all: bool) {
    let mut hidden = 0;
    for attempt in &history.attempts {
        let is_recent = attempt.number + ATTEMPTS_SHOWN > history.attempts.len();
        let shown = if shows_all {
            (0..attempt.entries.len()).collect()
        } else {
            indexes_to_show(attempt, is_recent)
        };
        hidden += attempt.entries.len() - shown.len();
        if !shown.is_empty() {
            print_attempt(screen, attempt, &shown, history.points_max);
        }
    }
    if hidden > 0 {
        screen.print_prose(text!(
            "labkit history --all lists {count} more entry."
                | "labkit history --all lists {count} more entries.",
            count = hidden
        ));
    }
}

/// Selects the entries that are listed without `--all`: the one that is graded, those around the current one, and the
/// last one of another recent attempt.
fn indexes_to_show(attempt: &AttemptView, is_recent: bool) -> Vec<usize> {
    let entries = &attempt.entries;
    let current = entries.iter().position(|entry| entry.is_current);
    let is_in_focus = |index: usize| match current {
        Some(current) => (current.saturating_sub(ENTRIES_BEFORE)..=current + ENTRIES_AFTER).contains(&index),
        None => is_recent && index + 1 == entries.len(),
    };
    (0..entries.len()).filter(|&index| entries[index].counts || is_in_focus(index)).collect()
}

/// Prints the entries with the `shown` indexes, and an ellipsis for each gap between them.
fn print_attempt(screen: &Screen, attempt: &AttemptView, shown: &[usize], points_max: Option<u32>) {
    let title = screen.paint(Style::Bold, text!("Attempt {number}", number = attempt.number));
    screen.print(match &attempt.name {
        Some(name) => format!("{title} ({name})"),
        None => title,
    });
    let gap = screen.paint(Style::Dim, "  …");
    let mut next = 0;
    for index in shown.iter().copied() {
        if index > next {
            screen.print(&gap);
        }
        screen.print(entry_line(screen, &attempt.entries[index], points_max));
        next = index + 1;
    }
    if next < attempt.entries.len() {
        screen.print(&gap);
    }
    screen.print("");
}

/// Formats an entry, as in `> 3f9a1c   4/10  kubectl delete pod web  (you are here, counts)`.
fn entry_line(screen: &Screen, entry: &EntryView, points_max: Option<u32>) -> String {
    let marker = if entry.is_current { '>' } else { ' ' };
    let mut head = format!("{marker} {:.ID_DIGITS$}  ", entry.id);
    if let Some(max) = points_max {
        let points = entry.points.map_or("?".to_owned(), |points| points.to_string());
        head += &format!("{points:>width$}/{max}  ", width = max.to_string().len());
    }
    let remarks = [
        entry.is_current.then(|| text!("you are here")),
        entry.is_undone.then(|| text!("undone")),
        entry.counts.then(|| text!("counts")),
    ];
    let remarks = screen.localize(Text::joined(remarks.iter().flatten(), ", "));
    let remarks = if remarks.is_empty() { remarks } else { format!("  ({remarks})") };
    // An imported history can contain any text.
    let mut label = screen.localize(&entry.label).replace(char::is_control, " ");
    if screen.is_terminal {
        let room = screen.width.saturating_sub(head.len() + display_width(&remarks));
        label = truncate(&label, room.max(LABEL_WIDTH_MIN));
    }
    let text = head + &label;
    let text = if entry.is_undone { screen.paint(Style::Dim, text) } else { text };
    text + &screen.paint(if entry.counts { Style::Green } else { Style::Cyan }, remarks)
}
