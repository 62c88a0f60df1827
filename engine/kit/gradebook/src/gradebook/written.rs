//! The marks that the instructor gives by hand: for each written answer, and for a submission as a whole.
//!
//! A mark is identified by a digest of what it is about. So the members of a team share it, and a changed answer or
//! submission needs a new one. `rubric` has the items that marks share, and `sheet` the spreadsheet with all of them. A
//! class keeps its marks in its own folder, which collects those from the wall, the desk and every spreadsheet.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use labkit_files::{Access, replace};
use labkit_reports::report::{GradedSubmission, Outcome};
use labkit_sim::seed::fnv1a;
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::rubric::{Rubric, RubricItem, is_item_key, signed};
use super::{Grade, StoredGradebook};
use crate::decisions::is_of_class;
use crate::penalty::rounded;
use crate::stored::{lock, read_json};

/// The marks in the folder of a class.
pub const MARKS: &str = "marks.json";
/// The marks in the folder of `--out`, once the desk has given one.
const MARKS_IN_RESULTS: &str = ".marks.json";

/// Takes the place of a question's id in a mark for the whole submission.
pub const WHOLE_SUBMISSION: &str = "";

/// The first letters of keys. They also keep a spreadsheet from reading a key as a number.
const ANSWER_PREFIX: char = 'k';
const SUBMISSION_PREFIX: char = 's';

/// In characters.
const COMMENT_LENGTH_MAX: usize = 5000;

/// What the instructor has entered, by key. An item of a rubric is a row too, so both are stored and merged alike.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct AnswerSheet(pub(super) BTreeMap<String, Marking>);

/// The points, the comment and the rubric items for one answer or submission.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Marking {
    pub points: Option<f64>,
    pub comment: String,
    /// The names of the items.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub items: BTreeSet<String>,
}

/// The instructor's verdict on a written answer, or on a whole submission.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct WrittenMark {
    pub question: String,
    pub key: String,
    /// As entered, so possibly above the maximum.
    pub points: Option<f64>,
    pub points_max: u32,
    pub comment: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<RubricItem>,
    /// The names in the sheet that the rubric does not have.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unknown_items: Vec<String>,
}

/// The file that collects the marks of a class, or of an output folder.
#[derive(Debug, Clone)]
pub struct MarksFile {
    folder: PathBuf,
    name: &'static str,
}

/// What it means if a spreadsheet has an empty row where the previous run wrote a mark.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EmptyRows {
    RemoveMarks,
    /// The sheet may be older than the marks, which others give on the wall at the same time.
    ChangeNothing,
}

impl Marking {
    pub fn is_empty(&self) -> bool {
        *self == Marking::default()
    }

    /// Checks the points and the comment that a person has entered for a question, or for [`WHOLE_SUBMISSION`].
    pub fn validate(&self, question: &str, most: u32) -> Result<(), Text> {
        validate_points(self.points.unwrap_or(0.0), question, 0..=i64::from(most))?;
        if self.comment.chars().count() > COMMENT_LENGTH_MAX {
            return Err(text!("A comment can have at most {COMMENT_LENGTH_MAX} characters."));
        }
        Ok(())
    }
}

impl WrittenMark {
    pub fn marking(&self) -> Marking {
        let names = self.items.iter().map(|item| &item.name).chain(&self.unknown_items);
        Marking { points: self.points, comment: self.comment.clone(), items: names.cloned().collect() }
    }

    pub fn is_of_submission(&self) -> bool {
        self.question == WHOLE_SUBMISSION
    }

    /// Whether it has points or an item. A comment alone is no verdict.
    pub fn is_given(&self) -> bool {
        self.points.is_some() || !self.items.is_empty()
    }

    /// The points of an answer, or `None` while it has no valid mark. Its items count from the entered points, or else
    /// from the maximum.
    pub fn earned(&self) -> Option<f64> {
        let most = f64::from(self.points_max);
        let start = self.points.unwrap_or(most);
        let is_valid = self.is_given() && start <= most && self.unknown_items.is_empty();
        is_valid.then(|| rounded((start + self.points_of_items()).clamp(0.0, most)))
    }

    /// The points that a mark for the whole submission adds to those of the checks.
    pub fn change(&self) -> f64 {
        rounded(self.points.unwrap_or(0.0) + self.points_of_items())
    }

    /// Whether a mark for the whole submission says anything about it.
    pub fn has_effect(&self) -> bool {
        self.change() != 0.0 || !self.items.is_empty()
    }

    /// Describes a mark for the whole submission, such as `−3 by hand: No README; Runs as root`.
    pub fn describe(&self) -> Text {
        let change = text!("{change} by hand", change = signed(self.change()));
        let mut reasons = Vec::from_iter(self.items.iter().map(|item| item.text.as_str()));
        reasons.extend(self.comment.lines().next());
        if reasons.is_empty() {
            change
        } else {
            Text::joined([&change, &Text::plain(reasons.join("; "))], ": ")
        }
    }

    fn points_of_items(&self) -> f64 {
        self.items.iter().fold(0.0, |sum, item| sum + item.points)
    }
}

impl Grade {
    /// The marks for the answers and for the submission that count.
    pub fn marks(&self) -> impl Iterator<Item = &WrittenMark> {
        self.written.iter().chain(&self.adjustment)
    }

    pub(super) fn all_marks(&self) -> impl Iterator<Item = &WrittenMark> {
        self.marks().chain(&self.earlier_written)
    }

    /// Returns the mark for an earlier submission, until the instructor has kept or dropped it for the current one.
    pub fn replaced_adjustment(&self) -> Option<&WrittenMark> {
        if self.adjustment.as_ref()?.is_given() {
            return None;
        }
        let latest = self.earlier_written.iter().find(|mark| mark.is_of_submission() && mark.is_given())?;
        latest.has_effect().then_some(latest)
    }

    /// Whether the grade is pending until somebody marks the work.
    pub fn needs_marks(&self) -> bool {
        self.written.iter().any(|mark| mark.earned().is_none())
            || self.adjustment.as_ref().is_some_and(|mark| !mark.unknown_items.is_empty())
            || self.replaced_adjustment().is_some()
    }

    /// Applies the mark for the whole submission to the points of the checks.
    pub fn adjusted(&self, points: f64) -> f64 {
        match &self.adjustment {
            Some(mark) if mark.has_effect() => {
                (points + mark.change()).clamp(0.0, f64::from(mark.points_max))
            }
            _ => points,
        }
    }
}

impl MarksFile {
    pub fn of_class(class: &Path) -> MarksFile {
        MarksFile { folder: class.to_owned(), name: MARKS }
    }

    pub fn in_results(out: &Path) -> MarksFile {
        MarksFile { folder: out.to_owned(), name: MARKS_IN_RESULTS }
    }

    pub fn path(&self) -> PathBuf {
        self.folder.join(self.name)
    }

    pub fn empty_rows(&self) -> EmptyRows {
        if self.name == MARKS { EmptyRows::ChangeNothing } else { EmptyRows::RemoveMarks }
    }

    pub fn read(&self) -> io::Result<AnswerSheet> {
        Ok(read_json(&self.path())?.unwrap_or_default())
    }

    /// Changes the marks, while nobody else does.
    pub fn change<T>(&self, change: impl FnOnce(&mut AnswerSheet) -> T) -> io::Result<T> {
        let _lock = lock(&self.folder, "marks")?;
        let before = self.read()?;
        let mut sheet = before.clone();
        let result = change(&mut sheet);
        if sheet != before {
            replace(&self.path(), serde_json::to_vec_pretty(&sheet)?, Access::Private)?;
        }
        Ok(result)
    }
}

impl AnswerSheet {
    pub const FILE: &str = "written-answers.csv";

    pub fn get(&self, key: &str) -> Marking {
        self.0.get(key).cloned().unwrap_or_default()
    }

    pub fn set(&mut self, key: &str, marking: Marking) {
        self.0.insert(key.to_owned(), marking);
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Sets the marks that another sheet has, and returns their number.
    pub fn set_all(&mut self, other: &AnswerSheet) -> usize {
        self.0.extend(other.0.clone());
        other.0.len()
    }

    /// Returns the rows that differ from those of an earlier version of the sheet.
    pub fn edits_since(&self, earlier: &AnswerSheet) -> AnswerSheet {
        let mut edits = self.clone();
        edits.0.retain(|key, marking| earlier.get(key) != *marking);
        edits
    }

    pub fn remove_empty_rows(&mut self) {
        self.0.retain(|_, marking| !marking.is_empty());
    }

    /// Adds what was entered into a spreadsheet since the run that wrote it, and the marks that only that run knows. Returns
    /// their number.
    pub fn take_over(
        &mut self,
        spreadsheet: &AnswerSheet,
        previous: Option<&StoredGradebook>,
        empty_rows: EmptyRows,
    ) -> usize {
        let exported = previous.map(StoredGradebook::sheet).unwrap_or_default();
        let mut changes = exported.clone();
        changes.0.retain(|key, marking| !self.0.contains_key(key) && !marking.is_empty());
        let mut edits = spreadsheet.edits_since(&exported.as_read_back());
        if empty_rows == EmptyRows::ChangeNothing {
            edits.remove_empty_rows();
        }
        changes.set_all(&edits);
        changes.0.retain(|key, marking| self.0.get(key) != Some(marking));
        self.set_all(&changes)
    }

    /// Brings a mark up to date with this sheet and its rubric. If the sheet lacks its row, it keeps what was entered.
    pub fn updated(&self, lab: &str, mark: &WrittenMark) -> WrittenMark {
        let Marking { points, comment, items: names } =
            self.0.get(&mark.key).cloned().unwrap_or_else(|| mark.marking());
        let rubric = Rubric { lab, question: &mark.question };
        let mut items = self.items(rubric);
        items.retain(|item| names.contains(&item.name));
        let unknown_items = names.into_iter().filter(|name| !self.has_had_item(rubric, name)).collect();
        WrittenMark { points, comment, items, unknown_items, ..mark.clone() }
    }

    /// Gives a grade the marks for its submission. Those of the previous gradebook replace missing rows.
    pub(super) fn mark(
        &self,
        lab: &str,
        graded: &GradedSubmission,
        earlier: Option<&Grade>,
        grade: &mut Grade,
    ) {
        let find = |question: &str, key: String, points_max: u32| {
            let stored = earlier.into_iter().flat_map(Grade::all_marks).find(|mark| mark.key == key);
            let stored = stored.cloned().unwrap_or_default();
            self.updated(lab, &WrittenMark { question: question.to_owned(), key, points_max, ..stored })
        };
        for (question, answer) in graded.work.iter().flat_map(|work| &work.written) {
            let key = key(ANSWER_PREFIX, [lab, question, &answer.text]);
            grade.written.push(find(question, key, answer.points_max));
        }
        if graded.outcome == Outcome::Graded {
            let key = key(SUBMISSION_PREFIX, [lab, author(graded), &graded.work_digest]);
            grade.adjustment = Some(find(WHOLE_SUBMISSION, key, graded.points_max));
        }
    }

    /// Returns the marks for a student's work that no longer counts, the latest first.
    pub(super) fn replaced_marks(&self, lab: &str, earlier: &Grade, current: &Grade) -> Vec<WrittenMark> {
        let replaced = earlier.all_marks().filter(|mark| current.marks().all(|other| other.key != mark.key));
        replaced.map(|mark| self.updated(lab, mark)).filter(|mark| !mark.marking().is_empty()).collect()
    }

    /// Warns if rows with points belong to no work.
    pub(super) fn unused_rows<'a>(&self, grades: impl Iterator<Item = &'a Grade>) -> Option<Text> {
        let mut unused = self.0.clone();
        for grade in grades {
            // The grade itself asks about the mark of a replaced submission.
            let asked = grade.earlier_written.iter().filter(|mark| mark.is_of_submission());
            for mark in grade.marks().chain(asked) {
                unused.remove(&mark.key);
            }
        }
        unused.retain(|key, marking| {
            !is_item_key(key) && (marking.points.is_some() || !marking.items.is_empty())
        });
        let count = unused.len();
        let file = AnswerSheet::FILE;
        (count > 0).then(|| text!("{file}: the points in some rows ({count}) no longer count, because the answer was replaced or the key was edited"))
    }
}

/// The points for a whole submission have no range, because decisions at the desk still change the maximum of the checks.
pub(super) fn validate_points(points: f64, question: &str, range: RangeInclusive<i64>) -> Result<(), Text> {
    let (least, most) = range.into_inner();
    if question == WHOLE_SUBMISSION || (least as f64..=most as f64).contains(&points) {
        return Ok(());
    }
    Err(text!("The points must be between {least} and {most}."))
}

fn key(prefix: char, parts: [&str; 3]) -> String {
    format!("{prefix}{:016x}", fnv1a(parts.join("\0").as_bytes()))
}

pub(super) fn is_submission_key(key: &str) -> bool {
    key.starts_with(SUBMISSION_PREFIX)
}

/// Tells students with the same files apart, by a name that no change of the roster affects. In a class, each version of
/// the work has a digest of its own.
fn author(graded: &GradedSubmission) -> &str {
    match &graded.source {
        Some(_) if is_of_class(graded) => "",
        Some(source) => source.group.as_ref().unwrap_or(&source.name),
        None => &graded.student,
    }
}
