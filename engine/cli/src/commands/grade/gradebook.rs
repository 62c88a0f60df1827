//! Combines the labs of a run with those of earlier runs into a gradebook, and prints the results.

use std::path::PathBuf;

use labkit_grader::{Change, Grade, Gradebook, GradedLab, Marks, Review, Status, Ungraded, WrittenFiles};
use labkit_reports::report::{ClassReport, Outcome};
use labkit_screen::layout::truncate;
use labkit_screen::{Exit, Failure, Screen, Style};
use labkit_storage::files::cannot_read;
use labkit_text::{Text, text};

use super::arguments::GradeFormat;
use super::failures::{no_downloads, not_written};
use super::lab::{LabRun, Run};
use super::{copies, summary, upgrade};

/// Maximum width of an id or a name in a table.
const NAME_WIDTH_MAX: usize = 28;
/// Maximum number of reasons to review that are printed, and of the students for each.
const REVIEWS_MAX: usize = 10;

/// The results of a whole run.
pub struct CourseRun {
    gradebook: Gradebook,
    changes: Vec<Change>,
    /// Each lab of this run, with its folder and whether its summary was written.
    classes: Vec<(ClassReport, Option<PathBuf>, bool)>,
    /// `None` if there is no gradebook.
    pub written: Result<Option<WrittenFiles>, Failure>,
    /// The HTML report. `None` without `--out`.
    pub report: Result<Option<PathBuf>, Failure>,
    /// The list of the grades that an upgrade has lowered. `None` if there are none.
    pub lowered: Result<Option<PathBuf>, Failure>,
}

impl CourseRun {
    /// Builds the gradebook, compares it with `marks`, and writes it if the run has a folder for it.
    pub fn finish(run: &Run<'_>, labs: Vec<LabRun>, marks: &Marks) -> Result<CourseRun, Failure> {
        let inputs = run.inputs;
        let (untouched, labs): (Vec<LabRun>, Vec<LabRun>) =
            labs.into_iter().partition(|lab| lab.is_untouched);
        let own = labs.iter().filter(|lab| !lab.is_update);
        let classes: Vec<_> =
            own.map(|lab| (lab.class.clone(), lab.merged.folder.clone(), lab.has_summary)).collect();
        let mut labs: Vec<GradedLab> = labs.into_iter().map(|lab| lab.merged).collect();
        if labs.is_empty() && !untouched.is_empty() && inputs.context.previous.is_none() {
            return Err(no_downloads(run.arguments.submissions()));
        }
        if let Some(out) = &inputs.gradebook_folder {
            let graded: Vec<&str> = labs.iter().map(|lab| lab.class.lab.as_str()).collect();
            for mut lab in GradedLab::read_all(out, &graded).map_err(|error| cannot_read(out, &error))? {
                let version =
                    inputs.context.previous.as_ref().and_then(|previous| previous.version_of(&lab.class.lab));
                lab.version = version.cloned().unwrap_or_default();
                labs.push(lab);
            }
        }
        let position = |name: &str| inputs.known_labs.iter().position(|known| known.name == name);
        labs.sort_by_cached_key(|lab| {
            (position(&lab.class.lab).unwrap_or(usize::MAX), lab.class.lab.clone())
        });
        let gradebook = Gradebook::build(labs, &inputs.roster, &inputs.rules, &inputs.context);
        let changes = marks.changes(&gradebook);
        let written = inputs.gradebook_folder.as_ref().map(|out| {
            let written = gradebook.write(out, &inputs.roster, &inputs.rules, &changes, run.screen.language);
            let written = written.map_err(|error| not_written(out, &error))?;
            if run.arguments.for_wall {
                gradebook.write_overview(out, &inputs.warnings).map_err(|error| not_written(out, &error))?;
            }
            Ok(written)
        });
        let own_folder = classes.first().and_then(|(_, folder, _)| folder.as_ref());
        let folder = inputs.gradebook_folder.as_ref().or(own_folder);
        let lowered = match folder {
            Some(folder) => gradebook.write_lowered(folder).map_err(|error| not_written(folder, &error)),
            None => Ok(None),
        };
        let report = folder.map(|folder| {
            let written = gradebook.write_report(folder, &inputs.course_title, run.screen.language);
            written.map_err(|error| not_written(folder, &error))
        });
        Ok(CourseRun {
            gradebook,
            changes,
            written: written.transpose(),
            report: report.transpose(),
            lowered,
            classes,
        })
    }

    /// Returns `Passed` unless the grader has failed on a submission.
    pub fn exit(&self) -> Exit {
        let ungraded = self.gradebook.ungraded();
        if ungraded.iter().any(|group| group.outcome == Outcome::EngineBug) {
            return Exit::Bug;
        }
        if ungraded.is_empty() { Exit::Passed } else { Exit::Failed }
    }

    /// Prints the results on stdout, followed by the changes and the warnings on stderr.
    pub fn print(&self, run: &Run<'_>) {
        let Run { screen, arguments, inputs, .. } = *run;
        let format = arguments.format(screen.json);
        match (&arguments.all, format) {
            (None, _) => self.classes.iter().for_each(|(class, folder, has_summary)| {
                summary::print(screen, arguments, class, folder.as_deref(), *has_summary);
            }),
            (Some(_), GradeFormat::Json) => {
                screen.print(self.gradebook.to_json(&inputs.rules, &self.changes, screen.language))
            }
            (Some(_), GradeFormat::Csv) => screen.print(self.gradebook.to_csv(screen.language)),
            (Some(_), _) => print_tables(screen, &self.gradebook),
        }
        if let (GradeFormat::Text, Ok(Some(files))) = (format, &self.written) {
            print_reviews(screen, &self.gradebook.reviews(screen.language));
            print_files(screen, files);
        } else if format == GradeFormat::Text {
            print_reviews(screen, &self.gradebook.version_reviews(screen.language));
        }
        if let (GradeFormat::Text, Ok(Some(report))) = (format, &self.report) {
            let report = report.display();
            screen.print(text!("HTML report: {report}"));
        }
        let labs: Vec<&str> = self.classes.iter().map(|(class, ..)| class.lab.as_str()).collect();
        match (copies::lines(screen, &self.gradebook, &labs).join("\n"), format) {
            (none, _) if none.is_empty() => {}
            (findings, GradeFormat::Text) => screen.print(format!("\n{findings}")),
            (findings, _) => screen.print_error(findings),
        }
        print_changes(screen, &self.changes);
        let list = self.lowered.as_ref().ok().and_then(Option::as_deref);
        upgrade::print_lowered(screen, &self.gradebook, list);
        upgrade::warn_about_kept_grades(screen, &self.gradebook);
        let variants = self.variants_warning(!inputs.roster.students().is_empty());
        inputs
            .warnings
            .iter()
            .chain(&self.gradebook.warnings)
            .chain(&variants)
            .chain(self.written.iter().flatten().filter_map(|files| files.warning.as_ref()))
            .for_each(|warning| screen.warn(warning));
        print_ungraded(screen, &self.gradebook.ungraded());
    }

    /// Explains how to restore the points that students lose because they worked under another id.
    fn variants_warning(&self, has_roster: bool) -> Option<Text> {
        let is_affected = |(lab, grade): &(&GradedLab, &Grade)| {
            let graded = grade.submission.filter(|_| grade.status == Status::Graded);
            graded.is_some_and(|index| lab.class.submissions[index].points_as_played.is_some())
        };
        let Gradebook { labs, rows, .. } = &self.gradebook;
        let count = rows.iter().flat_map(|row| labs.iter().zip(&row.grades)).filter(is_affected).count();
        let advice = if has_roster {
            text!(
                "the roster does not give these ids to these students; to award the points anyway, add overrides to the policy"
            )
        } else {
            text!("to map the names in the download to ids, pass --roster FILE with the columns id and name")
        };
        (count > 0).then(|| {
            text!("some submissions ({count}) lose points because they were made with the variants of another id; {advice}")
        })
    }
}

fn print_files(screen: &Screen, files: &WrittenFiles) {
    let gradebook = files.gradebook.display();
    screen.print(text!("Gradebook: {gradebook}"));
    if let Some(sheet) = files.answer_sheet.as_ref().map(|path| path.display()) {
        screen.print(text!("Written answers: {sheet}"));
    }
    for path in files.imports.iter().filter(|(_, has_changed)| *has_changed).map(|(path, _)| path.display()) {
        screen.print(text!("To import: {path}"));
    }
    let unchanged = files
        .imports
        .iter()
        .filter(|(_, has_changed)| !has_changed)
        .map(|(path, _)| path.display().to_string());
    let paths = unchanged.collect::<Vec<_>>().join(", ");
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
    if let more @ 1.. = reviews.len().saturating_sub(REVIEWS_MAX) {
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
    for Change { lab, student, before, after } in changes {
        let after = after.map(|after| after.describe(screen.language));
        let after = after.unwrap_or_else(|| screen.localize(text!("removed")));
        screen.print_error(format!("  {lab}  {student}  {} → {after}", before.describe(screen.language)));
    }
}
