//! Combines the labs of a run with those of earlier runs into a gradebook, and writes it.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use labkit_gradebook::output::tidy_list;
use labkit_gradebook::{Change, Destination, Gradebook, GradedLab, Status, WrittenFiles};
use labkit_reports::report::{ClassReport, Outcome};
use labkit_screen::Exit;
use labkit_text::{Text, text};
use labkit_work::Release;

use super::edited::saved_too_late;
use super::error::RunError;
use super::inputs::Inputs;
use super::lab::{LabRun, LabRuns, Run};
use crate::results::read_graded_labs;

/// The results of a whole run.
pub struct CourseRun {
    pub gradebook: Gradebook,
    pub changes: Vec<Change>,
    /// The labs that have submissions in this run.
    pub(crate) classes: Vec<GradedClass>,
    /// `None` if there is no gradebook.
    pub written: Result<Option<WrittenFiles>, RunError>,
    /// The HTML report. `None` without `--out`.
    pub report: Result<Option<PathBuf>, RunError>,
    /// The list of the grades that an upgrade has lowered. `None` if there are none.
    pub lowered: Result<Option<PathBuf>, RunError>,
}

/// The results of this run in one lab.
pub(crate) struct GradedClass {
    pub report: ClassReport,
    /// `None` without `--out`.
    pub folder: Option<PathBuf>,
    /// Whether the summary was written into the folder.
    pub has_summary: bool,
}

impl CourseRun {
    /// Builds the gradebook, compares it with the previous one, and writes it if the run has a folder for it.
    pub fn finish(run: &Run<'_>, LabRuns { labs, marks }: LabRuns) -> Result<CourseRun, RunError> {
        let inputs = run.inputs;
        let (untouched, labs): (Vec<LabRun>, Vec<LabRun>) =
            labs.into_iter().partition(|lab| lab.is_untouched);
        let mut classes = Vec::new();
        for lab in labs.iter().filter(|lab| !lab.is_update) {
            let folder = lab.merged.folder.clone();
            classes.push(GradedClass { report: lab.class.clone(), folder, has_summary: lab.has_summary });
        }
        let mut labs: Vec<GradedLab> = labs.into_iter().map(|lab| lab.merged).collect();
        if labs.is_empty() && !untouched.is_empty() && inputs.context.previous.is_none() {
            return Err(RunError::NoDownloads(run.options.submissions.clone()));
        }
        if let Some(out) = &inputs.gradebook_folder {
            let earlier =
                earlier_labs(out, &labs, inputs).map_err(|error| RunError::Read(out.to_owned(), error))?;
            labs.extend(earlier);
        }
        sort_in_course_order(&mut labs, inputs);
        let gradebook = Gradebook::build(labs, &inputs.roster, &inputs.rules, &inputs.context);
        let changes = marks.changes(&gradebook);
        let written = inputs.gradebook_folder.as_ref().map(|out| {
            write_gradebook(run, &gradebook, &changes, out)
                .map_err(|error| RunError::NotWritten(out.to_owned(), error))
        });
        // Without a gradebook, the remaining files go into the folder of the only lab.
        let own_folder = classes.first().and_then(|class| class.folder.as_ref());
        let folder = inputs.gradebook_folder.as_ref().or(own_folder);
        let lowered = match folder {
            Some(folder) => gradebook
                .write_lowered(&inputs.output, folder)
                .map_err(|error| RunError::NotWritten(folder.to_owned(), error)),
            None => Ok(None),
        };
        let report = folder.map(|folder| {
            let written = gradebook.write_report(
                &inputs.output,
                folder,
                &inputs.course_title,
                &changes,
                run.options.language,
            );
            written.map_err(|error| RunError::NotWritten(folder.to_owned(), error))
        });
        let lab_folders = gradebook.labs.iter().filter_map(|lab| lab.folder.as_ref());
        for folder in lab_folders.chain(&inputs.gradebook_folder) {
            tidy_list(folder);
        }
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

    /// Returns the problems to report after the results.
    pub fn warnings(&self, inputs: &Inputs) -> Vec<Text> {
        let mut warnings = self.kept_grades_warnings();
        warnings.extend_from_slice(&inputs.warnings);
        warnings.extend_from_slice(&self.gradebook.warnings);
        warnings.extend(self.variants_warning(!inputs.roster.students().is_empty()));
        for files in self.written.iter().flatten() {
            if files.is_sheet_newer {
                warnings.extend(files.answer_sheet.as_deref().map(saved_too_late));
            }
            warnings.extend(files.warning.clone());
        }
        warnings
    }

    /// Counts the grades that this release could not replay, by lab and release.
    fn kept_grades_warnings(&self) -> Vec<Text> {
        let mut counts: BTreeMap<(&str, &Release), usize> = BTreeMap::new();
        for lab in &self.gradebook.labs {
            for graded in lab.class.submissions.iter().filter(|graded| graded.is_from_other_release()) {
                *counts.entry((&lab.class.lab, &graded.made_with)).or_default() += 1;
            }
        }
        let mut warnings = Vec::new();
        for ((lab, release), count) in counts {
            warnings.push(text!(
                "{lab}: some grades ({count}) are still from labkit {release}; to replay them, grade the original submissions again"
            ));
        }
        warnings
    }

    /// Explains how to restore the points that students lose because they worked under another id.
    fn variants_warning(&self, has_roster: bool) -> Option<Text> {
        let mut count = 0;
        for row in &self.gradebook.rows {
            for (lab, grade) in self.gradebook.labs.iter().zip(&row.grades) {
                let loses_points =
                    lab.submission(grade).is_some_and(|graded| graded.points_as_played.is_some());
                if grade.status == Status::Graded && loses_points {
                    count += 1;
                }
            }
        }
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

/// Sorts labs as the course lists them. Those that it does not list come last, by name.
fn sort_in_course_order(labs: &mut [GradedLab], inputs: &Inputs) {
    labs.sort_by_cached_key(|lab| {
        let name = &lab.class.lab;
        let position = inputs.known_labs.iter().position(|known| known.name == *name);
        (position.unwrap_or(usize::MAX), name.clone())
    });
}

/// Writes the files of a gradebook, and its overview if a class server has started the run.
fn write_gradebook(
    run: &Run<'_>,
    gradebook: &Gradebook,
    changes: &[Change],
    out: &Path,
) -> io::Result<WrittenFiles> {
    let inputs = run.inputs;
    let sheet = inputs.sheet_file.as_ref().expect("a gradebook needs an output folder");
    let destination = Destination { folder: out, output: &inputs.output, sheet };
    let files = gradebook.write(destination, &inputs.roster, &inputs.rules, changes, run.options.language)?;
    if run.options.for_wall {
        gradebook.write_overview(out, &inputs.warnings)?;
    }
    Ok(files)
}

/// Reads the labs in the folder of a gradebook that this run has not graded.
fn earlier_labs(out: &Path, graded: &[GradedLab], inputs: &Inputs) -> io::Result<Vec<GradedLab>> {
    let skipped: Vec<&str> = graded.iter().map(|lab| lab.class.lab.as_str()).collect();
    let mut labs = read_graded_labs(out, &skipped)?;
    let previous = inputs.context.previous.as_ref();
    for lab in &mut labs {
        let version = previous.and_then(|previous| previous.version_of(&lab.class.lab));
        lab.version = version.cloned().unwrap_or_default();
    }
    Ok(labs)
}
