//! Prints what has become of each lesson.

use std::path::Path;

use labkit_draft::workshop::{Finding, LessonReport, Output};
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

/// Maximum number of causes, and of notes, that are printed for a lesson. `--json` has all.
const FINDINGS_MAX: usize = 3;
const INDENT: &str = "    ";

/// `from` is the workshop's folder, as the author has named it.
pub(super) fn print(screen: &Screen, from: &Path, output: &Output) {
    for lesson in &output.lessons {
        print_lesson(screen, from, lesson);
    }
    if !output.left_out.is_empty() {
        screen.print("");
        screen.print_prose(text!(
            "These pages are left out, because the workshop's site does not list them, or because they are too large: {files}",
            files = output.left_out.join(", ")
        ));
    }
    screen.print("");
}

fn print_lesson(screen: &Screen, from: &Path, lesson: &LessonReport) {
    let mark = match (lesson.is_lab(), lesson.causes.is_empty()) {
        (true, true) => screen.paint(Style::Green, "✓"),
        (false, true) => screen.paint(Style::Dim, "·"),
        (true, false) => screen.paint(Style::Yellow, "!"),
        (false, false) => screen.paint(Style::Red, "✗"),
    };
    let file = lesson.file.replace(char::is_control, " ");
    screen.print_prose(format!("{mark} {file}: {}", summary(lesson).for_language(screen.language)));
    for findings in [&lesson.causes, &lesson.notes] {
        for Finding { line, text } in findings.iter().take(FINDINGS_MAX) {
            let place = format!("{}:{line}", from.join(&file).display());
            screen.print_indented(INDENT, text!("{shown}: {problem}", shown = place, problem = text));
        }
        if let count @ 1.. = findings.len().saturating_sub(FINDINGS_MAX) {
            screen.print_indented(INDENT, text!("and {count} more, which --json lists"));
        }
    }
    if !lesson.stand_ins.is_empty() && lesson.is_lab() {
        let images = lesson.stand_ins.join(", ");
        screen.print_indented(INDENT, text!("It may only seem to work, because stand-ins that do nothing but answer replace these images: {images}"));
    }
}

fn summary(lesson: &LessonReport) -> Text {
    let mut parts = match lesson {
        _ if lesson.is_lab() => vec![
            text!("{count} task" | "{count} tasks", count = lesson.tasks),
            text!("{count} check" | "{count} checks", count = lesson.checks),
        ],
        LessonReport { commands: 1.., .. } if lesson.causes.is_empty() => {
            vec![text!("a page to read, because its commands create and change nothing")]
        }
        _ => vec![text!("a page to read")],
    };
    parts.extend(lesson.continues.iter().map(|file| text!("starts where {file} ends")));
    if lesson.failures > 0 {
        parts.push(text!(
            "{count} of {all} commands fails" | "{count} of {all} commands fail",
            count = lesson.failures,
            all = lesson.commands
        ));
    }
    Text::joined(&parts, ", ")
}
