//! Prints the results of a whole run.

use std::path::Path;

use labkit_screen::layout::truncate;
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

use super::class::{OutputFolder, print_class};
use super::{Format, copies};
use crate::gradebook::{Change, Grade, Gradebook, Review, Status, Ungraded, WrittenFiles};
use crate::run::{CourseRun, Run};

/// Maximum width of an id or a name in a table.
const NAME_WIDTH_MAX: usize = 28;
/// Maximum number of reasons to review that are printed, and of the students for each.
const REVIEWS_MAX: usize = 10;

/// Prints the results on stdout, followed by the changes and the warnings on stderr.
pub fn print_course(screen: &Screen, format: Format, run: &Run<'_>, course: &CourseRun) {
    let inputs = run.inputs;
    match (&run.options.lab, format) {
        (Some(_), _) => {
            for class in &course.classes {
                let folder =
                    class.folder.as_deref().map(|path| OutputFolder { path, has_summary: class.has_summary });
                print_class(screen, format, &class.report, folder);
            }
        }
        (None, Format::Json) => {
            screen.print(course.gradebook.to_json(&inputs.rules, &course.changes, screen.language))
        }
        (None, Format::Csv) => screen.print(course.gradebook.to_csv(screen.language)),
        (None, _) => print_tables(screen, &course.gradebook),
    }
    if let (Format::Text, Ok(Some(files))) = (format, &course.written) {
        print_reviews(screen, &course.gradebook.reviews(screen.language));
        print_files(screen, files);
    } else if format == Format::Text {
        print_reviews(screen, &course.gradebook.version_reviews(screen.language));
    }
    if let (Format::Text, Ok(Some(report))) = (format, &course.report) {
        let report = report.display();
        screen.print(text!("HTML report: {report}"));
    }
    let labs: Vec<&str> = course.classes.iter().map(|class| class.report.lab.as_str()).collect();
    let findings = copies::lines(screen, &course.gradebook, &labs).join("\n");
    if !findings.is_empty() {
        match format {
            Format::Text => screen.print(format!("\n{findings}")),
            _ => screen.print_error(findings),
        }
    }
    print_changes(screen, &course.changes);
    let list = course.lowered.as_ref().ok().and_then(Option::as_deref);
    print_lowered(screen, &course.gradebook, list);
    for warning in &course.warnings(inputs) {
        screen.warn(warning);
    }
    print_ungraded(screen, &course.gradebook.ungraded());
}

fn print_files(screen: &Screen, files: &WrittenFiles) {
    let gradebook = files.gradebook.display();
    screen.print(text!("Gradebook: {gradebook}"));
    if let Some(sheet) = files.answer_sheet.as_ref().map(|path| path.display()) {
        screen.print(text!("Written answers: {sheet}"));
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
    for Review { lab, reason, students, command, .. } in reviews.iter().take(REVIEWS_MAX) {
        screen.print_lines(screen.wrap("  ", format!("{lab}: {}", list_students(screen, students))));
        screen.print_lines(screen.wrap("    ", truncate(reason, Review::REASON_LENGTH_MAX)));
        // Not wrapped, so that it can be copied.
        if let Some(command) = command {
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
    let mut names: Vec<String> =
        students.iter().take(REVIEWS_MAX).map(|id| truncate(id.as_ref(), NAME_WIDTH_MAX)).collect();
    let more = students.len() - names.len();
    names.extend((more > 0).then(|| screen.localize(text!("and {more} more", context = "students"))));
    names.join(", ")
}

/// Prints a line per student and a line per lab.
fn print_tables(screen: &Screen, gradebook: &Gradebook) {
    let header = [text!("student"), text!("name"), text!("total", context = "points"), Text::default()];
    let has_roster = gradebook.has_roster();
    let students = gradebook.rows.iter().map(|row| {
        let total = row.total_percent.map_or_else(|| "-".to_owned(), |total| format!("{total:.1}%"));
        let name = if row.student.name == row.student.id { "" } else { &row.student.name };
        let notes = truncate(
            &gradebook.notes(row, has_roster, screen.language).join("; "),
            screen.width.saturating_sub(40).max(30),
        );
        vec![
            truncate(&row.student.id, NAME_WIDTH_MAX),
            truncate(name, NAME_WIDTH_MAX),
            format!("{total:>6}"),
            notes,
        ]
    });
    screen.print_table("", &header, students.collect(), 4);
    screen.print("");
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
        let mean = scores.iter().fold(0.0, |sum, score| sum + score) / scores.len().max(1) as f64;
        let mean = if scores.is_empty() { "-".to_owned() } else { format!("{mean:.1}") };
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
