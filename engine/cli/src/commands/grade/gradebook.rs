//! Combines the labs of a run with those of earlier runs into a gradebook, and prints the results.

use std::path::PathBuf;

use labkit_grader::{Change, Grade, Gradebook, GradedLab, Marks, Status};
use labkit_lab::{ClassReport, Text, text};
use labkit_live::layout::truncate;
use labkit_live::{Failure, Screen};

use super::arguments::GradeFormat;
use super::failures::not_written;
use super::lab::{LabRun, Run};
use super::{copies, summary};
use crate::files::cannot_read;

/// Maximum width of an id or a name in a table.
const NAME_WIDTH_MAX: usize = 28;

/// The results of a whole run.
pub struct CourseRun {
    gradebook: Gradebook,
    changes: Vec<Change>,
    /// Each lab of this run, with its folder and whether its summary was written.
    classes: Vec<(ClassReport, Option<PathBuf>, bool)>,
    /// The gradebook's CSV file and the files to import. Empty if there is no gradebook.
    pub written: Result<Vec<PathBuf>, Failure>,
    /// The HTML report. `None` without `--out`.
    pub report: Result<Option<PathBuf>, Failure>,
}

impl CourseRun {
    /// Builds the gradebook, compares it with `marks`, and writes it if the run has a folder for it.
    pub fn finish(run: &Run<'_>, labs: Vec<LabRun>, marks: &Marks) -> Result<CourseRun, Failure> {
        let inputs = run.inputs;
        let split = |lab: LabRun| ((lab.class, lab.merged.folder.clone(), lab.has_summary), lab.merged);
        let (classes, mut labs): (Vec<_>, Vec<GradedLab>) = labs.into_iter().map(split).unzip();
        if let Some(out) = &inputs.gradebook_folder {
            let graded: Vec<&str> = inputs.classes.iter().map(|(lab, _)| lab.name()).collect();
            labs.extend(GradedLab::read_all(out, &graded).map_err(|error| cannot_read(out, &error))?);
        }
        let position = |name: &str| inputs.known_labs.iter().position(|known| known.name == name);
        labs.sort_by_cached_key(|lab| {
            (position(&lab.class.lab).unwrap_or(usize::MAX), lab.class.lab.clone())
        });
        let gradebook = Gradebook::build(labs, &inputs.roster, &inputs.rules);
        let changes = marks.changes(&gradebook);
        let written = inputs.gradebook_folder.as_ref().map_or(Ok(Vec::new()), |out| {
            let written = gradebook.write(out, &inputs.roster, &inputs.rules, &changes, run.screen.language);
            written.map_err(|error| not_written(out, &error))
        });
        let own_folder = classes.first().and_then(|(_, folder, _)| folder.as_ref());
        let report = inputs.gradebook_folder.as_ref().or(own_folder).map(|folder| {
            let written = gradebook.write_report(folder, &inputs.course_title, run.screen.language);
            written.map_err(|error| not_written(folder, &error))
        });
        Ok(CourseRun { gradebook, changes, written, report: report.transpose(), classes })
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
                screen.print(self.gradebook.to_json(&inputs.rules, &self.changes))
            }
            (Some(_), GradeFormat::Csv) => screen.print(self.gradebook.to_csv(screen.language)),
            (Some(_), _) => print_tables(screen, &self.gradebook),
        }
        if let (GradeFormat::Text, Ok([gradebook, imports @ ..])) = (format, self.written.as_deref()) {
            let gradebook = gradebook.display();
            screen.print(text!("Gradebook: {gradebook}"));
            for path in imports.iter().map(|path| path.display()) {
                screen.print(text!("To import: {path}"));
            }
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
        let variants = self.variants_warning(!inputs.roster.students().is_empty());
        inputs
            .warnings
            .iter()
            .chain(&self.gradebook.warnings)
            .chain(&variants)
            .for_each(|warning| screen.warn(warning));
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

/// Prints a line per student and a line per lab.
fn print_tables(screen: &Screen, gradebook: &Gradebook) {
    let header = [text!("student"), text!("name"), text!("total", context = "points"), Text::default()];
    let students = gradebook.rows.iter().map(|row| {
        let total = row.total_percent.map_or_else(|| "-".to_owned(), |total| format!("{total:.1}%"));
        let name = if row.student.name == row.student.id { "" } else { &row.student.name };
        let notes = truncate(
            &gradebook.notes(row, screen.language).join("; "),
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
        vec![
            lab.class.lab.clone(),
            lab.weight.to_string(),
            count(|grade| grade.submission.is_some()),
            count(|grade| grade.days_late > 0),
            count(|grade| grade.status == Status::Absent),
            format!("{mean:.1}/{}", lab.class.points_max),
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
