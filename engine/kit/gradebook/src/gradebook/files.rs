//! `gradebook.csv` for spreadsheets, and `gradebook.json` for programs and for the next run.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::{fs, io};

use jiff::Timestamp;
use labkit_files::{FileChange, Replacement};
use labkit_reports::copies::Finding;
use labkit_reports::report::csv::{id_cell, line};
use labkit_reports::report::{GradedSubmission, Question};
use labkit_submissions::roster::{Enrollment, Roster, Student};
use labkit_text::{Language, Text, text};
use labkit_work::Release;
use serde::{Deserialize, Serialize};

use super::exports::{Export, PLATFORMS};
use super::{
    AnswerSheet, Change, Grade, Gradebook, GradedLab, LabVersion, LoweredGrade, Marks, Review, Row,
    SheetFile, Status, versions,
};
use crate::output::Output;
use crate::rules::{KnownLab, Rules};
use crate::stored::entries;

const JSON_FILE: &str = "gradebook.json";
/// The cell of an excused student, as Canvas spells it.
const EXCUSED: &str = "EX";

/// The content of `gradebook.json`.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoredGradebook {
    #[serde(default = "Release::unstamped")]
    made_with: Release,
    pub has_policy: bool,
    labs: Vec<StoredLab>,
    students: Vec<Row>,
    #[serde(default, skip_serializing_if = "AnswerSheet::is_empty")]
    pub(super) rubrics: AnswerSheet,
    #[serde(skip_deserializing)]
    changes: Vec<Change>,
    #[serde(skip_deserializing)]
    to_review: Vec<Review>,
}

/// Where a gradebook is written.
#[derive(Clone, Copy)]
pub struct Destination<'a> {
    pub folder: &'a Path,
    pub output: &'a Output,
    pub sheet: &'a SheetFile,
}

/// The files of a gradebook that the instructor needs.
#[derive(Debug)]
pub struct WrittenFiles {
    pub gradebook: PathBuf,
    pub answer_sheet: Option<PathBuf>,
    /// Whether the sheet stays as it is, because it was saved after the run had read it.
    pub is_sheet_newer: bool,
    /// Each with whether it differs from that of the previous run.
    pub imports: Vec<(PathBuf, bool)>,
    /// Names the imports that replace whatever the platform has.
    pub warning: Option<Text>,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct StoredLab {
    name: String,
    title: Text,
    points_max: u32,
    weight: f64,
    due: Option<Timestamp>,
    #[serde(flatten)]
    version: LabVersion,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_grades_of_other_release: bool,
    /// Whether a grade can change without a new submission: the grader has failed, or the policy or a decision chooses.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_provisional_grades: bool,
    /// The real clusters that have graded the lab, each with its version.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    clusters: Vec<String>,
    #[serde(skip_deserializing)]
    copies: Vec<Finding>,
}

/// A grade of the previous run, with the lab's maximum at that time.
#[derive(Clone, Copy)]
pub(super) struct PreviousGrade<'a> {
    pub grade: &'a Grade,
    points_max: u32,
}

impl PreviousGrade<'_> {
    pub fn percent(&self) -> Option<f64> {
        Some(super::rounded(100.0 * self.grade.score? / f64::from(self.points_max.max(1))))
    }
}

impl StoredGradebook {
    pub fn path(out: &Path) -> PathBuf {
        out.join(JSON_FILE)
    }

    /// Reads the gradebook of an earlier run, if there is one.
    pub fn read(out: &Path) -> io::Result<Option<StoredGradebook>> {
        let path = StoredGradebook::path(out);
        if path.is_file() { Ok(Some(serde_json::from_slice(&fs::read(path)?)?)) } else { Ok(None) }
    }

    pub fn labs(&self) -> impl Iterator<Item = KnownLab> {
        self.labs.iter().map(|lab| KnownLab {
            name: lab.name.clone(),
            number: String::new(),
            points_max: lab.points_max,
            programs: Vec::new(),
        })
    }

    /// Whether a lab may have grades that this release has not replayed, or that another replay can change.
    pub fn needs_replay(&self, name: &str) -> bool {
        !self.made_with.is_current()
            || self.labs.iter().any(|lab| {
                lab.name == name && (lab.has_grades_of_other_release || lab.has_provisional_grades)
            })
    }

    pub fn version_of(&self, lab: &str) -> Option<&LabVersion> {
        self.labs.iter().find(|stored| stored.name == lab).map(|stored| &stored.version)
    }

    /// Returns the grades of a lab by student.
    pub(super) fn grades_of(&self, lab: &str) -> BTreeMap<&str, PreviousGrade<'_>> {
        let mut grades = BTreeMap::new();
        let Some(index) = self.labs.iter().position(|stored| stored.name == lab) else { return grades };
        let points_max = self.labs[index].points_max;
        for row in &self.students {
            if let Some(grade) = row.grades.get(index) {
                grades.insert(row.student.id.as_str(), PreviousGrade { grade, points_max });
            }
        }
        grades
    }

    /// Returns the grades in a lab, by each current and former ID of their students.
    pub fn grades_in(&self, lab: &str) -> BTreeMap<String, Grade> {
        let index = self.labs.iter().position(|stored| stored.name == lab);
        let mut grades = BTreeMap::new();
        for Row { student, grades: of_student, .. } in &self.students {
            let Some(grade) = index.and_then(|index| of_student.get(index)) else { continue };
            for id in &student.former_ids {
                grades.entry(id.clone()).or_insert_with(|| grade.clone());
            }
            grades.insert(student.id.clone(), grade.clone());
        }
        grades
    }

    /// Returns all marks and rubric items.
    pub(super) fn sheet(&self) -> AnswerSheet {
        let mut sheet = self.rubrics.clone();
        for mark in self.students.iter().flat_map(|row| &row.grades).flat_map(Grade::all_marks) {
            sheet.set(&mark.key, mark.marking());
        }
        sheet
    }

    /// Returns each question with its lab and its student.
    pub fn questions(&self) -> impl Iterator<Item = (&str, &str, &Question)> {
        self.students.iter().flat_map(|row| {
            self.labs.iter().zip(&row.grades).flat_map(|(lab, grade)| {
                grade.questions.iter().map(|question| (lab.name.as_str(), row.student.id.as_str(), question))
            })
        })
    }

    pub fn marks(&self) -> Marks {
        Marks::of_rows(self.labs.iter().map(|lab| lab.name.as_str()), &self.students)
    }

    /// Returns the students who were on a roster.
    pub fn listed_students(&self) -> impl Iterator<Item = &Student> {
        self.students
            .iter()
            .map(|row| &row.student)
            .filter(|student| student.enrollment != Enrollment::Unlisted)
    }
}

impl Gradebook {
    /// Writes the gradebook, the feedback and the files for the learning platforms: all of them, or none.
    pub fn write(
        &self,
        destination: Destination<'_>,
        roster: &Roster,
        rules: &Rules,
        changes: &[Change],
        language: Language,
    ) -> io::Result<WrittenFiles> {
        let Destination { folder: out, output, sheet } = destination;
        let (pages, zips) = self.feedback(language);
        let (alternatives, exports): (Vec<_>, Vec<_>) = self
            .exports(roster, rules, language)
            .into_iter()
            .partition(|export| export.is_alternative || !export.is_compared);
        let warning = ask_for_platforms_grades(&alternatives);
        let file = |export: Export| (out.join("import").join(export.name), export.text.into_bytes());
        let zips = zips.into_iter().map(|(name, content)| (out.join(name), content));
        let mut files: Vec<_> = exports.into_iter().map(file).chain(zips).collect();
        let imports: Vec<PathBuf> = files.iter().map(|(path, _)| path.clone()).collect();
        let gradebook = out.join("gradebook.csv");
        files.extend(alternatives.into_iter().map(file).chain(pages));
        files.push((gradebook.clone(), format!("\u{feff}{}", self.table(id_cell, language)).into_bytes()));
        // Replaced last, so that a run that is killed here reports the same changes again.
        files.push((StoredGradebook::path(out), self.to_json(rules, changes, language).into_bytes()));

        // Remove the files of an earlier run that this one does not write, because they would bring old grades back.
        let current: BTreeSet<&PathBuf> = files.iter().map(|(path, _)| path).collect();
        let stale = self.possible_files(out, roster).into_iter().filter(|path| !current.contains(path));
        let mut file_changes: Vec<FileChange> = stale.map(|path| (path, None)).collect();
        file_changes.extend(files.into_iter().map(|(path, content)| (path, Some(content))));

        let new_sheet = self.answer_sheet(language);
        let mut is_sheet_newer = false;
        let changed = output.write_together(self.by_folder(out, file_changes), || {
            if let Some(content) = &new_sheet {
                is_sheet_newer = sheet.replace(content, self, output)? == Replacement::ChangedMeanwhile;
            }
            Ok(())
        })?;
        let imports = imports.into_iter().map(|path| (path.clone(), changed.contains(&path))).collect();
        let answer_sheet = new_sheet.map(|_| sheet.file.path().to_owned());
        Ok(WrittenFiles { gradebook, answer_sheet, is_sheet_newer, imports, warning })
    }

    /// Returns the tables and the feedback that any run for these labs may have written.
    fn possible_files(&self, out: &Path, roster: &Roster) -> BTreeSet<PathBuf> {
        let labs: Vec<&str> = self.labs.iter().map(|lab| lab.class.lab.as_str()).collect();
        let mut paths: BTreeSet<PathBuf> =
            names_of_imports(&labs, roster).iter().map(|name| out.join(name)).collect();
        for folder in self.labs.iter().filter_map(|lab| lab.folder.as_ref()) {
            let pages = entries(&folder.join("feedback"));
            paths.extend(pages.filter(|path| path.extension().is_some_and(|ending| ending == "html")));
        }
        paths
    }

    /// Gives each lab's folder the changes of its pages, and `out`, which comes last, all others. Every run has the same order,
    /// so two runs never wait for each other's folders.
    fn by_folder(&self, out: &Path, changes: Vec<FileChange>) -> Vec<(PathBuf, Vec<FileChange>)> {
        let lab_folders =
            self.labs.iter().filter_map(|lab| lab.folder.clone()).filter(|folder| folder != out);
        let mut of_labs: BTreeMap<PathBuf, Vec<FileChange>> =
            lab_folders.map(|folder| (folder, Vec::new())).collect();
        let mut others = Vec::new();
        for change in changes {
            let above = change.0.parent().and_then(Path::parent);
            above.and_then(|folder| of_labs.get_mut(folder)).unwrap_or(&mut others).push(change);
        }
        of_labs.into_iter().chain([(out.to_owned(), others)]).collect()
    }

    pub fn to_json(&self, rules: &Rules, changes: &[Change], language: Language) -> String {
        let stored = StoredGradebook {
            made_with: Release::current(),
            has_policy: rules.is_from_file,
            labs: self.labs.iter().map(StoredLab::of).collect(),
            students: self.rows.clone(),
            rubrics: self.rubrics.clone(),
            changes: changes.to_vec(),
            to_review: self.reviews(language),
        };
        serde_json::to_string_pretty(&stored).expect("a gradebook is plain data") + "\n"
    }

    /// Formats the gradebook as CSV with one row per student and one column per lab.
    pub fn to_csv(&self, language: Language) -> String {
        self.table(str::to_owned, language)
    }

    fn table(&self, format_id: fn(&str) -> String, language: Language) -> String {
        let labs = self.labs.iter().map(|lab| lab.class.lab.as_str());
        let head =
            ["student", "name", "email", "section"].into_iter().chain(labs).chain(["total_percent", "notes"]);
        let mut out = line(&head.map(str::to_owned).collect::<Vec<_>>());
        let has_roster = self.has_roster();
        for row in &self.rows {
            let Student { id, name, email, section, .. } = &row.student;
            let mut cells = vec![format_id(id), name.clone(), email.clone(), format_id(section)];
            cells.extend(row.grades.iter().map(|grade| grade.cell(1.0)));
            cells.push(row.total_percent.map(|total| total.to_string()).unwrap_or_default());
            cells.push(self.notes(row, has_roster, language).join("; "));
            out.push_str(&line(&cells));
        }
        out
    }

    /// Whether any student is on a roster.
    pub fn has_roster(&self) -> bool {
        self.rows.iter().any(|row| row.student.enrollment != Enrollment::Unlisted)
    }

    /// Explains everything in a row that is not simply the points of a replay.
    pub fn notes(&self, row: &Row, has_roster: bool, language: Language) -> Vec<String> {
        let mut notes = Vec::new();
        if row.student.enrollment == Enrollment::Unlisted && has_roster {
            notes.push(text!("not on the roster").in_language(language));
        } else if row.student.enrollment == Enrollment::ListedEarlier && self.is_of_class {
            notes.push(text!("has left the class").in_language(language));
        }
        for (lab, grade) in self.labs.iter().zip(&row.grades) {
            let remarks = lab.remarks(grade, language);
            if !remarks.is_empty() {
                notes.push(format!("{}: {}", lab.class.lab, remarks.join(", ")));
            }
        }
        notes
    }
}

/// Returns the tables and the feedback for the platforms that a run may write, relative to its folder.
pub fn names_of_imports(labs: &[&str], roster: &Roster) -> Vec<PathBuf> {
    let mut names = Vec::new();
    for (_, platform) in PLATFORMS {
        for lab in labs {
            names.push(format!("import/{platform}-{lab}.csv"));
            names.push(format!("feedback/{platform}-{lab}.zip"));
        }
        names.push(format!("import/{platform}.csv"));
    }
    names.extend(roster.worksheets.iter().map(|worksheet| format!("import/{}", worksheet.file_name)));
    names.into_iter().map(PathBuf::from).collect()
}

/// Names the imports that are not listed, because they may replace grades which labkit has not seen.
fn ask_for_platforms_grades(exports: &[Export]) -> Option<Text> {
    let uncompared = exports.iter().filter(|export| !export.is_compared);
    let names: Vec<&str> = uncompared.map(|export| export.name.as_str()).collect();
    if names.is_empty() {
        return None;
    }
    let files = names.join(", ");
    Some(text!(
        "labkit does not list {files} for import, because it cannot see the platform's grades, and would replace those that you entered by hand. Add each assignment's Moodle worksheet to the downloads, or pass the grades from Canvas or Brightspace as --roster, and grade again"
    ))
}

impl StoredLab {
    fn of(lab: &GradedLab) -> StoredLab {
        let submissions = &lab.class.submissions;
        let is_provisional = |graded: &GradedSubmission| {
            graded.needs_retry() || graded.choice.is_some() || !graded.questions.is_empty()
        };
        StoredLab {
            name: lab.class.lab.clone(),
            title: lab.class.title.clone(),
            points_max: lab.points_max(),
            weight: lab.weight,
            due: lab.due,
            version: lab.version.clone(),
            has_grades_of_other_release: submissions.iter().any(GradedSubmission::is_from_other_release),
            has_provisional_grades: submissions.iter().any(is_provisional),
            clusters: lab.class.clusters(),
            copies: lab.class.copies(),
        }
    }
}

impl GradedLab {
    /// Lists what is unusual about a grade, for the column `notes`.
    fn remarks(&self, grade: &Grade, language: Language) -> Vec<String> {
        let graded = self.submission(grade);
        let points_as_played = graded.and_then(|graded| graded.points_as_played);
        let mut notes = Vec::new();
        if let Some(lowered) = LoweredGrade::of(self, grade) {
            notes.push(lowered.describe(language));
        }
        if let Some(graded) = graded {
            if graded.is_outdated {
                let points = graded.points;
                let most = graded.points_max;
                notes.push(text!("{points}/{most} with an earlier version of the lab"));
            } else if graded.is_from_other_release() {
                let release = &graded.made_with;
                notes.push(text!("graded with labkit {release}"));
            } else if points_as_played.is_none() && graded.notes(language).next().is_some() {
                notes.push(text!("see the warning in the report"));
            }
        }
        if let Some(work) = self.unsettled(grade) {
            notes.extend(versions::notes(work));
        }
        let mut remarks = grade.remarks(points_as_played, language);
        remarks.extend(notes.iter().map(|note| note.in_language(language)));
        remarks
    }
}

impl Grade {
    /// Formats the score on another scale. The cell is empty if there is no score.
    pub(super) fn cell(&self, scale: f64) -> String {
        match self.score {
            Some(score) => super::rounded(score * scale).to_string(),
            None if self.status == Status::Excused => EXCUSED.to_owned(),
            None => String::new(),
        }
    }

    fn remarks(&self, points_as_played: Option<u32>, language: Language) -> Vec<String> {
        let count = self.days_late;
        let percent = self.penalty_percent;

        let late = if percent > 0.0 {
            text!("{count} day late (-{percent}%)" | "{count} days late (-{percent}%)")
        } else {
            text!("late")
        };
        let mut remarks = Vec::new();
        if self.status == Status::Pending && self.has_open_question() {
            remarks.push(text!("waiting for a decision").in_language(language));
        } else if !matches!(self.status, Status::Graded | Status::NotDue) {
            remarks.push(self.status.word(language));
        }
        if self.days_late > 0 {
            remarks.push(late.in_language(language));
        }
        if self.status == Status::Graded
            && let Some(points) = points_as_played
        {
            remarks.push(text!("{points} points with the variants of another id").in_language(language));
        }
        if let Some(mark) = self.adjustment.as_ref().filter(|mark| mark.has_effect()) {
            remarks.push(mark.describe().in_language(language));
        }
        let decided = self.questions.iter().filter(|question| !question.doubt.is_about_lab());
        remarks.extend(
            decided.filter_map(Question::decided).map(|reading| reading.for_log().in_language(language)),
        );
        remarks.extend(self.reason.clone());
        remarks
    }
}
