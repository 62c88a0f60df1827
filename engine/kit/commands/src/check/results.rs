//! Formats the result of one check: its status, and what it has expected and found.

use labkit_live::protocol::replies::CheckView;
use labkit_reports::finding::{Finding, Role, label_columns};
use labkit_reports::report::{Verdict, score};
use labkit_screen::layout::{NO_BREAK, pad};
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

use crate::wrapping::hanging;

/// The status of a check, as a symbol and as a word.
#[derive(Debug)]
pub struct StatusLabel {
    pub mark: &'static str,
    pub style: Style,
    pub word: Text,
}

/// How a check is shown.
#[derive(Debug, Clone, Copy)]
pub struct CheckDisplay {
    /// Whether to say what is missing.
    pub explains: bool,
    /// Once the task is over, an open check is "not done", and has no hint.
    pub is_task_over: bool,
}

pub fn status_label(check: &CheckView) -> StatusLabel {
    let label = |mark, style, word| StatusLabel { mark, style, word };
    match check.verdict {
        Verdict::Passed => label("✓", Style::Green, text!("done")),
        Verdict::SoFar => label("✓", Style::Cyan, text!("so far")),
        Verdict::Failed if !check.can_still_pass => {
            label("✗", Style::Red, text!("failed", context = "check in a running lab"))
        }
        Verdict::NotYet | Verdict::Failed => label("…", Style::Yellow, text!("not yet")),
        Verdict::Skipped => label("-", Style::Dim, text!("later")),
    }
}

pub fn is_open(check: &CheckView) -> bool {
    !matches!(check.verdict, Verdict::Passed | Verdict::SoFar | Verdict::Skipped)
}

/// Returns the line of a check, and its explanation.
pub fn check_lines(screen: &Screen, check: &CheckView, display: CheckDisplay) -> Vec<String> {
    let CheckDisplay { explains, is_task_over } = display;
    let language = screen.language;
    let mut label = status_label(check);
    if is_task_over && label.style == Style::Yellow {
        label = StatusLabel { mark: "-", style: Style::Dim, word: text!("not done") };
    }
    let StatusLabel { mark, style, word } = label;
    let title = check.title.for_language(language);
    let points = screen.localize(score(check.points, check.points_max, check.instructor_points));
    let result = format!("{points}  {}", screen.localize(word)).replace(' ', NO_BREAK);
    let mut lines =
        hanging(screen, &format!("  {} ", screen.paint(style, mark)), "    ", format!("{title}  {result}"));
    if check.verdict == Verdict::Skipped && explains {
        let reason = screen.wrap("    ", check.finding.summary());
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
pub fn detail_rows(screen: &Screen, check: &CheckView, shows_hint: bool) -> Vec<String> {
    let language = screen.language;
    let mut lines = finding_lines(screen, &check.finding, "    ");
    if let Some(error) = &check.localized_error {
        lines.extend(row(screen, text!("error"), error.for_language(language)));
    }
    if shows_hint && let Some(hint) = &check.hint {
        lines.extend(row(screen, text!("hint"), hint.for_language(language)));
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
