//! Prints a graded class on a terminal.

use std::path::Path;

use labkit_reports::report::{ClassReport, GradedSubmission, Outcome as GradeOutcome, Verdict};
use labkit_screen::layout::{columns, pad, truncate};
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

use super::Format;
use crate::run::summarize;

/// Maximum number of checks whose findings are printed, of the groups for each, and of differences.
const CHECKS_MAX: usize = 5;
const GROUPS_MAX: usize = 2;
const DIFFERENCES_MAX: usize = 5;

/// Minimum widths of a name and of a note, however narrow the terminal is.
const NAME_WIDTH_MIN: usize = 10;
const NOTE_WIDTH_MIN: usize = 8;
/// The width that the counts of verdicts take beside the name of a check.
const COUNTS_WIDTH: usize = 28;

/// The folder that contains the `reports/` of a class.
#[derive(Debug, Clone, Copy)]
pub struct OutputFolder<'a> {
    pub path: &'a Path,
    /// Whether `summary.csv` was written into it.
    pub has_summary: bool,
}

/// Prints a class in the requested format.
pub fn print_class(screen: &Screen, format: Format, class: &ClassReport, folder: Option<OutputFolder<'_>>) {
    match format {
        Format::Text => {
            print_text(screen, class);
            if let Some(folder) = folder {
                print_files(screen, folder);
            }
        }
        Format::Json => screen.print(class.to_json()),
        Format::Junit => screen.print(class.to_junit()),
        Format::Csv => screen.print(class.to_csv()),
        Format::Markdown => screen.print(class.to_markdown(screen.language)),
        Format::Gradescope(visibility) => screen.print(class.to_gradescope(screen.language, visibility)),
    }
}

/// Prints a line per student, a line per check, and a summary.
fn print_text(screen: &Screen, class: &ClassReport) {
    let title = format!("{} ({})", class.title.for_language(screen.language), class.lab);
    screen.print(screen.paint(Style::Bold, &title));
    screen.print("");
    print_students(screen, class);
    screen.print("");
    print_checks(screen, class);
    screen.print("");
    print_groups(screen, class);
    screen.print_prose(summarize(class, screen.language));
}

/// Prints each student's points and warnings. A warning that many students share is printed once, at the end.
fn print_students(screen: &Screen, class: &ClassReport) {
    let name_width_max = (screen.width / 3).max(NAME_WIDTH_MIN);
    let names: Vec<String> =
        class.submissions.iter().map(|graded| truncate(&label(graded), name_width_max)).collect();
    let name_width = names.iter().map(|name| columns(name)).max().unwrap_or(0);
    let shared_warnings = class.shared_notes(screen.language);
    for (graded, name) in class.submissions.iter().zip(names) {
        let points = format!("{:>3}/{}", graded.points_or_dash(), graded.points_max);
        let late =
            if graded.is_marked_late() { screen.localize(text!("late")) + "  " } else { String::new() };
        let head = format!("  {}  {points}  {late}", pad(&name, name_width));
        let note_width = screen.width.saturating_sub(columns(&head)).max(NOTE_WIDTH_MIN);
        let (style, note) = note(screen, graded);
        let note = screen.paint(style, truncate(&note, note_width));
        screen.print(format!("{head}{note}").trim_end());
        for warning in graded.notes(screen.language).filter(|note| !shared_warnings.contains_key(note)) {
            screen.print_indented("    ", text!("warning: {warning}"));
        }
    }
    for (warning, count) in shared_warnings {
        screen.print_indented("  ", text!("warning for {count} submissions: {warning}"));
    }
}

/// Prints how many students have passed, failed and skipped each check.
fn print_checks(screen: &Screen, class: &ClassReport) {
    let verdicts =
        [Verdict::Passed, Verdict::Failed, Verdict::Skipped].map(|verdict| verdict.word(screen.language));
    let header: Vec<Text> = [String::new()].into_iter().chain(verdicts).map(Text::plain).collect();
    let name_width = screen.width.saturating_sub(COUNTS_WIDTH).max(NAME_WIDTH_MIN);
    let rows = class.statistics().into_iter().map(|row| {
        let name = truncate(&row.check, name_width);
        vec![name, row.passed.to_string(), row.failed.to_string(), row.skipped.to_string()]
    });
    screen.print_table("  ", &header, rows.collect(), header.len());
}

/// Prints the largest groups of at least two students. The HTML report and the JSON have all.
fn print_groups(screen: &Screen, class: &ClassReport) {
    let print_group = |summary: &Text, students: &[String]| {
        let line = format!("{}: {}", students.len(), summary.for_language(screen.language));
        screen.print_lines(screen.wrap("    ", truncate(&line, 2 * screen.width)));
    };
    if class.has_deviations() {
        screen.print_prose(text!(
            "To see who differs from the solution in the same way, open the desk: on the wall, or with labkit grade --desk."
        ));
        return screen.print("");
    }
    let mut findings = class.findings();
    findings.retain(|check| check.groups[0].students.len() > 1);
    if !findings.is_empty() {
        screen.print(text!("The most frequent findings:"));
        for check in findings.iter().take(CHECKS_MAX) {
            screen.print(format!("  {}", check.check));
            for group in check.groups.iter().take(GROUPS_MAX).filter(|group| group.students.len() > 1) {
                print_group(&group.summary, &group.students);
            }
        }
        screen.print("");
    }
    let mut differences = class.differences();
    differences.retain(|group| group.students.len() > 1);
    if !differences.is_empty() {
        screen.print(text!("Work with full marks differs from the solution:"));
        for group in differences.iter().take(DIFFERENCES_MAX) {
            print_group(&group.summary, &group.students);
        }
        screen.print("");
    }
}

fn print_files(screen: &Screen, output: OutputFolder<'_>) {
    let folder = output.path.components().as_path().display();
    let mut text = text!("Reports: {folder}/reports");
    if output.has_summary {
        let summary = text!(", summary: {folder}/summary.csv");
        text = text!("{text}{summary}");
    }
    screen.print_prose(&text);
}

/// Returns the student's id, followed by the name in the download if that differs.
fn label(graded: &GradedSubmission) -> String {
    match graded.source.as_ref().filter(|source| !graded.student.contains(&source.name)) {
        Some(source) => format!("{} {}", graded.student, source.name),
        None => graded.student.clone(),
    }
}

/// Returns the failed checks of a submission, or why it has no grade.
fn note(screen: &Screen, graded: &GradedSubmission) -> (Style, String) {
    if graded.has_open_question() {
        return (Style::Yellow, graded.state(screen.language));
    }
    if graded.outcome != GradeOutcome::Graded {
        let outcome = graded.outcome.word(screen.language);
        return match graded.problems.first().and_then(|problem| problem.lines().next()) {
            Some(why) => (Style::Red, format!("{outcome}: {why}")),
            None => (Style::Red, outcome),
        };
    }
    let failed = graded.checks().filter(|(_, check)| check.verdict == Verdict::Failed);
    let failed: Vec<String> = failed.map(|(task, check)| format!("{task}/{}", check.id)).collect();
    if failed.is_empty() { (Style::Green, "✓".to_owned()) } else { (Style::Yellow, failed.join(", ")) }
}
