//! Prints the results of a whole run.

use std::path::Path;

use labkit_gradebook::{Change, Grade, Gradebook, Review, Status, Ungraded, WrittenFiles};
use labkit_screen::layout::truncate;
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

use super::class::{OutputFolder, print_class};
use super::{Format, copies, list_ids};
use crate::run::{CourseRun, Run};

/// Maximum width of an id or a name in a table.
const NAME_WIDTH_MAX: usize = 28;
/// Maximum number of reasons to review that are printed, and of the students for each.
const REVIEWS_MAX: usize = 10;
/// The width that is left for the columns before a student's notes, and the minimum width of the notes.
const NOTES_OFFSET: usize = 40;
const NOTES_WIDTH_MIN: usize = 30;

/// Prints the results on stdout, followed by the changes and the warnings on stderr.
pub fn print_course(screen: &Screen, format: Format, run: &Run<'_>, course: &CourseRun) {
    print_grades(screen, format, run, course);
    if format == Format::Text {
        print_reviews_and_files(screen, course);
    } else if course.gradebook.rows.iter().flat_map(|row| &row.grades).any(Grade::has_open_question) {
        screen.print_error(text!(
            "Some grades wait for your decision. To see the questions, grade without --format."
        ));
    }
    print_copies(screen, format, course);
    print_changes(screen, &course.changes);
    let lowered_file = course.lowered.as_ref().ok().and_then(Option::as_deref);
    print_lowered(screen, &course.gradebook, lowered_file);
    for warning in &course.warnings(run.inputs) {
        screen.warn(warning);
    }
    print_ungraded(screen, &course.gradebook.ungraded());
}

/// Prints the results of the selected lab, or else the whole gradebook.
fn print_grades(screen: &Screen, format: Format, run: &Run<'_>, course: &CourseRun) {
    if run.options.lab.is_some() {
        for class in &course.classes {
            let folder =
                class.folder.as_deref().map(|path| OutputFolder { path, has_summary: class.has_summary });
            print_class(screen, format, &class.report, folder);
            if format == Format::Text {
                print_adjustments(screen, &course.gradebook, &class.report.lab);
            }
        }
        return;
    }
    let gradebook = &course.gradebook;
    match format {
        Format::Json => screen.print(gradebook.to_json(&run.inputs.rules, &course.changes, screen.language)),
        Format::Csv => screen.print(gradebook.to_csv(screen.language)),
        _ => {
            print_student_table(screen, gradebook);
            print_lab_table(screen, gradebook);
        }
    }
}

/// Prints the scores in a lab that a mark by hand has changed, because its table has only the points of the checks.
fn print_adjustments(screen: &Screen, gradebook: &Gradebook, lab: &str) {
    let Some(index) = gradebook.labs.iter().position(|graded| graded.class.lab == lab) else { return };
    let most = gradebook.labs[index].points_max();
    let mut lines = Vec::new();
    for row in &gradebook.rows {
        let grade = &row.grades[index];
        if let Some(mark) = grade.adjustment.as_ref().filter(|mark| mark.has_effect()) {
            let score = grade.score.map_or_else(|| "-".to_owned(), |score| score.to_string());
            let student = truncate(&row.student.id, NAME_WIDTH_MAX);
            lines.push(format!("  {student}  {score}/{most}  {}", screen.localize(mark.describe())));
        }
    }
    if !lines.is_empty() {
        screen.print(text!("The scores with your marks by hand:"));
        lines.iter().for_each(|line| screen.print(truncate(line, screen.width)));
    }
}

/// Prints what the instructor should review, and the files that were written. The caller reports those that were not.
fn print_reviews_and_files(screen: &Screen, course: &CourseRun) {
    if let Ok(Some(files)) = &course.written {
        print_reviews(screen, &course.gradebook.reviews(screen.language));
        print_files(screen, files);
    } else {
        print_reviews(screen, &course.gradebook.reviews_of_work(screen.language));
    }
    if let Ok(Some(report)) = &course.report {
        let report = report.display();
        screen.print(text!("HTML report: {report}"));
    }
}

/// Prints the possible copies in the labs of this run. They go to stderr if stdout is meant for a program.
fn print_copies(screen: &Screen, format: Format, course: &CourseRun) {
    let labs: Vec<&str> = course.classes.iter().map(|class| class.report.lab.as_str()).collect();
    let findings = copies::lines(screen, &course.gradebook, &labs).join("\n");
    if !findings.is_empty() {
        match format {
            Format::Text => screen.print(format!("\n{findings}")),
            _ => screen.print_error(findings),
        }
    }
}

fn print_files(screen: &Screen, files: &WrittenFiles) {
    let gradebook = files.gradebook.display();
    screen.print(text!("Gradebook: {gradebook}"));
    if let Some(sheet) = files.answer_sheet.as_ref().map(|path| path.display()) {
        screen.print(text!("To mark by hand: {sheet}"));
    }
    let mut unchanged = Vec::new();
    for (path, has_changed) in &files.imports {
        let path = path.display();
        if *has_changed {
            screen.print(text!("To import: {path}"));
        } else {
            unchanged.push(path.to_string());
        }
    }
    let paths = unchanged.join(", ");
    if !paths.is_empty() {
        screen.print(text!("Unchanged, so import these only if you have not yet: {paths}"));
    }
}

/// Prints the first reasons. The report and `gradebook.json` have all.
fn print_reviews(screen: &Screen, reviews: &[Review]) {
    if reviews.is_empty() {
        return;
    }
    screen.print(screen.paint(Style::Yellow, text!("To review:")));
    for Review { lab, reason, students, details, command, .. } in reviews.iter().take(REVIEWS_MAX) {
        screen.print_lines(screen.wrap("  ", format!("{lab}: {}", list_students(screen, students))));
        screen.print_lines(screen.wrap("    ", truncate(reason, Review::REASON_LENGTH_MAX)));
        // The last line says how to decide.
        let (listed, omitted) = details.split_at(details.len().min(REVIEWS_MAX));
        for line in listed.iter().chain(omitted.last()) {
            screen.print_lines(screen.wrap("      ", truncate(line, Review::REASON_LENGTH_MAX)));
        }
        // Not wrapped, so that it can be copied.
        for command in command.iter().flat_map(|commands| commands.lines()) {
            screen.print(format!("      {command}"));
        }
    }
    let more = reviews.len().saturating_sub(REVIEWS_MAX);
    if more > 0 {
        screen.print_indented("  ", text!("The HTML report lists {more} more."));
    }
    screen.print("");
}

fn print_ungraded(screen: &Screen, ungraded: &[Ungraded<'_>]) {
    if ungraded.is_empty() {
        return;
    }
    screen.print_error(text!(
        "Some work was not graded. It does not count as zero, and replaces no earlier grade:"
    ));
    for Ungraded { lab, outcome, students, remedy } in ungraded {
        let outcome = outcome.word(screen.language);
        screen.print_error(format!("  {lab}: {} ({outcome})", list_students(screen, students)));
        screen.print_error(format!("    {}", remedy.for_language(screen.language)));
    }
}

fn list_students(screen: &Screen, students: &[impl AsRef<str>]) -> String {
    list_ids(screen, students, REVIEWS_MAX, NAME_WIDTH_MAX)
}

/// Prints each student's total, with notes.
fn print_student_table(screen: &Screen, gradebook: &Gradebook) {
    let header = [text!("student"), text!("name"), text!("total", context = "points"), Text::default()];
    let has_roster = gradebook.has_roster();
    let notes_width = screen.width.saturating_sub(NOTES_OFFSET).max(NOTES_WIDTH_MIN);
    let students = gradebook.rows.iter().map(|row| {
        let total = row.total_percent.map_or_else(|| "-".to_owned(), |total| format!("{total:.1}%"));
        let name = if row.student.name == row.student.id { "" } else { &row.student.name };
        let notes = gradebook.notes(row, has_roster, screen.language).join("; ");
        vec![
            truncate(&row.student.id, NAME_WIDTH_MAX),
            truncate(name, NAME_WIDTH_MAX),
            format!("{total:>6}"),
            truncate(&notes, notes_width),
        ]
    });
    screen.print_table("", &header, students.collect(), header.len());
    screen.print("");
}

/// Prints each lab's weight, its numbers of submissions, and its mean score.
fn print_lab_table(screen: &Screen, gradebook: &Gradebook) {
    let header = [
        text!("lab"),
        text!("weight"),
        text!("submitted"),
        text!("late"),
        text!("not submitted"),
        text!("mean"),
    ];
    let labs = gradebook.labs.iter().enumerate().map(|(index, lab)| {
        let grades = gradebook.rows.iter().map(|row| &row.grades[index]);
        let count =
            |wanted: fn(&Grade) -> bool| grades.clone().filter(|grade| wanted(grade)).count().to_string();
        let scores: Vec<f64> = grades.clone().filter_map(|grade| grade.score).collect();
        let mean = format_mean(&scores);
        vec![
            lab.class.lab.clone(),
            if lab.is_due { lab.weight.to_string() } else { Status::NotDue.word(screen.language) },
            count(|grade| grade.submission.is_some()),
            count(|grade| grade.days_late > 0),
            count(|grade| grade.status == Status::Absent),
            format!("{mean}/{}", lab.points_max()),
        ]
    });
    screen.print_table("", &header, labs.collect(), 1);
    screen.print("");
}

fn format_mean(scores: &[f64]) -> String {
    if scores.is_empty() {
        return "-".to_owned();
    }
    let sum = scores.iter().fold(0.0, |sum, score| sum + score);
    format!("{:.1}", sum / scores.len() as f64)
}

fn print_changes(screen: &Screen, changes: &[Change]) {
    if changes.is_empty() {
        return;
    }
    screen.print_error(text!("Changed since the previous run:"));
    for change in changes {
        screen.print_error(format!(
            "  {}  {}  {}",
            change.lab,
            change.student,
            change.describe(screen.language)
        ));
        let checks = change.describe_checks(screen.language);
        if !checks.is_empty() {
            screen.wrap("    ", checks).into_iter().for_each(|line| screen.print_error(line));
        }
    }
}

/// Prints every lowered grade, and the file that has the same list.
fn print_lowered(screen: &Screen, gradebook: &Gradebook, file: Option<&Path>) {
    let lowered = gradebook.lowered();
    if lowered.is_empty() {
        return;
    }
    screen.print_error(text!("Lower than before the upgrade:"));
    for grade in lowered {
        let points = screen.localize(grade.describe(screen.language));
        screen.print_error(format!("  {}  {}  {points}", grade.lab, grade.new.student));
    }
    if let Some(file) = file.map(Path::display) {
        screen.print_error(text!("{file} has this list. The new points count. An override in the policy replaces the final score, including written answers and the late penalty."));
    }
}
