//! `written-answers.csv`, in which the instructor enters points and comments for the written answers of the whole class.
//!
//! A row is identified by a digest of the lab, the question and the answer. So sorting the rows changes nothing, the
//! members of a team share a row, and a changed answer needs new points. A class keeps its marks in its own folder, which
//! collects those from the instructor's page and from every spreadsheet.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use labkit_files::{Access, EditableFile, KeptFile, Replacement, copy_aside, replace};
use labkit_notation::diagnostic::Diagnostic;
use labkit_reports::report::GradedSubmission;
use labkit_reports::report::csv::{id_cell, line};
use labkit_sim::seed::fnv1a;
use labkit_submissions::roster::table::{Record, SEPARATORS, Table, parse_number};
use labkit_text::{Language, Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Grade, Gradebook, GradedLab, Row, StoredGradebook};
use crate::output::Output;
use crate::stored::{lock, read_json};

/// The sheet in the folder of a class.
pub const MARKS: &str = "marks.json";

/// Maximum number of rows above the header.
const TITLE_ROWS_MAX: usize = 5;
const HEADER: [&str; 8] = ["lab", "question", "student", "answer", "points", "points_max", "comment", "key"];
/// Tells spreadsheets that the file is UTF-8.
const BYTE_ORDER_MARK: char = '\u{feff}';

/// The points and comments that the instructor has entered, by key.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct AnswerSheet(BTreeMap<String, Marking>);

/// The content of a sheet that a spreadsheet has saved.
#[derive(Debug, Clone, Default)]
pub struct SavedSheet {
    pub marks: AnswerSheet,
    /// Whether it has cells outside the columns that labkit writes.
    pub has_own_columns: bool,
    /// Names the encoding, if it was guessed.
    pub guess: Option<Text>,
}

/// The sheet in an output folder, as a run has read it last.
#[derive(Debug, Clone)]
pub struct SheetFile {
    pub file: EditableFile,
    pub saved: SavedSheet,
}

/// The points and the comment for one answer.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Marking {
    pub points: Option<f64>,
    pub comment: String,
}

/// The instructor's verdict on a written answer.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct WrittenMark {
    pub question: String,
    pub(super) key: String,
    /// As entered, so possibly above the maximum.
    pub points: Option<f64>,
    pub points_max: u32,
    pub comment: String,
}

impl WrittenMark {
    pub(super) fn marking(&self) -> Marking {
        Marking { points: self.points, comment: self.comment.clone() }
    }

    pub(super) fn valid_points(&self) -> Option<f64> {
        self.points.filter(|points| *points <= f64::from(self.points_max))
    }
}

impl Grade {
    pub(super) fn all_marks(&self) -> impl Iterator<Item = &WrittenMark> {
        self.written.iter().chain(&self.earlier_written)
    }
}

/// Removes the apostrophe that keeps a spreadsheet from taking a comment for a formula.
fn without_apostrophe(comment: &str) -> &str {
    comment.strip_prefix('\'').filter(|rest| rest.starts_with(['=', '+', '-', '@'])).unwrap_or(comment)
}

/// The indexes of the columns that are read.
struct Columns {
    key: usize,
    points: usize,
    comment: usize,
    /// All columns that labkit writes.
    written: Vec<usize>,
}

impl Columns {
    /// Finds the header, and returns the rows below it. A title or Excel's `sep=` may come first.
    fn find(mut records: Vec<Record>) -> Option<(Columns, Vec<Record>)> {
        let mut first_rows = records.iter().take(TITLE_ROWS_MAX + 1).enumerate();
        let (header, columns) =
            first_rows.find_map(|(index, row)| Some((index, Columns::of_header(row)?)))?;
        Some((columns, records.split_off(header + 1)))
    }

    fn of_header(row: &Record) -> Option<Columns> {
        let column = |name: &str| row.cells.iter().position(|cell| cell.eq_ignore_ascii_case(name));
        Some(Columns {
            key: column("key")?,
            points: column("points")?,
            comment: column("comment")?,
            written: HEADER.into_iter().filter_map(column).collect(),
        })
    }
}

impl AnswerSheet {
    pub const FILE: &str = "written-answers.csv";

    /// Reads the sheet as any spreadsheet saves it.
    pub fn read(file: &str, bytes: &[u8]) -> Result<SavedSheet, Vec<Diagnostic>> {
        let table = Table::decode(file, bytes).map_err(|problem| vec![problem])?;
        let found = SEPARATORS.into_iter().find_map(|separator| Columns::find(table.records(separator)));
        let Some((columns, rows)) = found else {
            let problem = Diagnostic::of_file(
                file,
                text!("the first row must have the columns key, points and comment"),
            );
            return Err(vec![
                problem
                    .with_help(text!("to get a new sheet with the points of the last run, delete this file")),
            ]);
        };
        let mut sheet = AnswerSheet::default();
        let mut problems = Vec::new();
        for row in &rows {
            let cell = row.cell(Some(columns.points));
            let comment = row.cell(Some(columns.comment));
            let points = parse_number(cell).filter(|points| *points >= 0.0);
            if points.is_none() && !cell.is_empty() {
                let message = text!(
                    "`{cell}` is not a number of points; enter a number such as 2.5, or leave the cell empty"
                );
                problems.push(table.problem(row, message));
            }
            sheet.0.insert(
                row.cell(Some(columns.key)).to_lowercase(),
                Marking { points, comment: without_apostrophe(comment).to_owned() },
            );
        }
        let mut cells = rows.iter().flat_map(|row| row.cells.iter().enumerate());
        let has_own_columns =
            cells.any(|(index, cell)| !cell.is_empty() && !columns.written.contains(&index));
        if problems.is_empty() {
            Ok(SavedSheet { marks: sheet, has_own_columns, guess: table.guess })
        } else {
            Err(problems)
        }
    }

    pub fn of_class(class: &Path) -> io::Result<AnswerSheet> {
        Ok(read_json(&class.join(MARKS))?.unwrap_or_default())
    }

    /// Changes the marks of a class, while nobody else does.
    pub fn change_in_class<T>(class: &Path, change: impl FnOnce(&mut AnswerSheet) -> T) -> io::Result<T> {
        let _lock = lock(class, "marks")?;
        let before = AnswerSheet::of_class(class)?;
        let mut sheet = before.clone();
        let result = change(&mut sheet);
        if sheet != before {
            replace(&class.join(MARKS), serde_json::to_vec_pretty(&sheet)?, Access::Private)?;
        }
        Ok(result)
    }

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
        self.0.retain(|_, marking| *marking != Marking::default());
    }

    /// Adds what was entered into a spreadsheet since the run that wrote it, and the marks that only that run knows. Returns
    /// their number. An empty row changes nothing, because the answer may have been marked on the instructor's page in the meantime.
    pub fn take_over(&mut self, spreadsheet: &AnswerSheet, previous: Option<&StoredGradebook>) -> usize {
        let marks = previous.into_iter().flat_map(StoredGradebook::written_marks);
        let exported: BTreeMap<&String, Marking> = marks.map(|mark| (&mark.key, mark.marking())).collect();
        let empty = Marking::default();

        let mut changes = BTreeMap::new();
        for (&key, marking) in &exported {
            if !self.0.contains_key(key) && *marking != empty {
                changes.insert(key, marking);
            }
        }
        for (key, marking) in &spreadsheet.0 {
            let is_unedited = exported.get(key).is_some_and(|before| {
                before.points == marking.points && without_apostrophe(&before.comment) == marking.comment
            });
            if !is_unedited && *marking != empty {
                changes.insert(key, marking);
            }
        }
        changes.retain(|key, marking| self.0.get(*key) != Some(marking));

        for (key, marking) in &changes {
            self.set(key, (*marking).clone());
        }
        changes.len()
    }

    /// Returns the marks for a submission's answers. Those of the previous gradebook replace missing rows.
    pub(super) fn marks(
        &self,
        lab: &str,
        graded: &GradedSubmission,
        earlier: Option<&Grade>,
    ) -> Vec<WrittenMark> {
        let answers = graded.work.iter().flat_map(|work| &work.written);
        let marks = answers.map(|(question, answer)| {
            // The letter keeps a spreadsheet from reading the key as a number.
            let key = format!("k{:016x}", fnv1a(format!("{lab}\0{question}\0{}", answer.text).as_bytes()));
            let stored = earlier.into_iter().flat_map(Grade::all_marks).find(|mark| mark.key == key);
            let marking = self.0.get(&key).cloned().or(stored.map(WrittenMark::marking));
            let Marking { points, comment } = marking.unwrap_or_default();
            WrittenMark { question: question.clone(), key, points, points_max: answer.points_max, comment }
        });
        marks.collect()
    }

    /// Returns the marks for a student's answers that no longer count.
    pub(super) fn replaced_marks(&self, earlier: &Grade, current: &[WrittenMark]) -> Vec<WrittenMark> {
        let mut marks: Vec<WrittenMark> = earlier.all_marks().cloned().collect();
        marks.retain(|mark| current.iter().all(|other| other.key != mark.key));
        for mark in &mut marks {
            if let Some(Marking { points, comment }) = self.0.get(&mark.key) {
                mark.points = *points;
                mark.comment.clone_from(comment);
            }
        }
        marks.retain(|mark| mark.points.is_some() || !mark.comment.is_empty());
        marks
    }

    /// Warns if rows with points belong to no answer.
    pub(super) fn unused_rows(&self, rows: &[Row]) -> Option<Text> {
        let used: BTreeSet<&String> = rows
            .iter()
            .flat_map(|row| &row.grades)
            .flat_map(|grade| &grade.written)
            .map(|mark| &mark.key)
            .collect();
        let count =
            self.0.iter().filter(|(key, marking)| marking.points.is_some() && !used.contains(key)).count();
        let file = AnswerSheet::FILE;
        (count > 0).then(|| text!("{file}: the points in some rows ({count}) no longer count, because the answer was replaced or the key was edited"))
    }
}

impl SheetFile {
    /// Replaces the sheet, unless it was saved since it was read. If it has anything that the new one and the gradebook's
    /// `rows` lack, or may have been misread, a copy is kept.
    pub(super) fn replace(&self, content: &str, rows: &[Row], output: &Output) -> io::Result<Replacement> {
        let mut file = self.file.clone();
        if file.has_changed()? {
            return Ok(Replacement::ChangedMeanwhile);
        }
        if file.content() == Some(content.as_bytes()) {
            return Ok(Replacement::Done);
        }
        let marks = rows.iter().flat_map(|row| &row.grades).flat_map(Grade::all_marks);
        let keys: BTreeSet<&String> = marks.map(|mark| &mark.key).collect();
        let mut saved = self.saved.marks.0.iter();
        let has_other_marks =
            saved.any(|(key, marking)| *marking != Marking::default() && !keys.contains(key));
        if let Some(old) = file.content()
            && (self.saved.has_own_columns || has_other_marks || self.saved.guess.is_some())
        {
            let copy = copy_aside(file.path(), old, "edited")?;
            output.note_kept(KeptFile { path: file.path().to_owned(), copy });
        }
        file.replace(content, Access::Private)
    }
}

/// One answer in the sheet.
struct SheetRow<'a> {
    lab: &'a str,
    question: String,
    /// The ids of all students who gave the answer, separated by commas.
    students: String,
    answer: &'a str,
    mark: &'a WrittenMark,
}

impl SheetRow<'_> {
    /// Formats the cells in the order of [`HEADER`].
    fn to_csv(&self) -> String {
        line(&[
            self.lab.to_owned(),
            self.question.clone(),
            self.students.clone(),
            self.answer.to_owned(),
            self.mark.points.map(|points| points.to_string()).unwrap_or_default(),
            self.mark.points_max.to_string(),
            self.mark.comment.clone(),
            self.mark.key.clone(),
        ])
    }
}

impl Gradebook {
    /// Returns the sheet with the answers to each question next to each other, or `None` if there are no answers.
    pub(super) fn answer_sheet(&self, language: Language) -> Option<String> {
        let mut out = String::new();
        for (index, lab) in self.labs.iter().enumerate() {
            out.extend(self.sheet_rows(index, lab, language).iter().map(SheetRow::to_csv));
        }
        (!out.is_empty()).then(|| format!("{BYTE_ORDER_MARK}{}{out}", line(&HEADER.map(str::to_owned))))
    }

    /// Returns the rows for one lab, by question and then by student. Students with the same answer share a row.
    fn sheet_rows<'a>(&'a self, index: usize, lab: &'a GradedLab, language: Language) -> Vec<SheetRow<'a>> {
        let mut rows: Vec<SheetRow<'a>> = Vec::new();
        let mut row_of_key: BTreeMap<&str, usize> = BTreeMap::new();
        for Row { student, grades, .. } in &self.rows {
            let grade = &grades[index];
            let Some(work) = lab.submission(grade).and_then(|graded| graded.work.as_ref()) else { continue };
            for (mark, answer) in grade.written.iter().zip(work.written.values()) {
                if let Some(&shared) = row_of_key.get(mark.key.as_str()) {
                    rows[shared].students += &format!(", {}", student.id);
                    continue;
                }
                row_of_key.insert(&mark.key, rows.len());
                rows.push(SheetRow {
                    lab: &lab.class.lab,
                    question: answer.question.in_language(language),
                    students: id_cell(&student.id),
                    answer: &answer.text,
                    mark,
                });
            }
        }
        rows.sort_by(|a, b| a.mark.question.cmp(&b.mark.question));
        rows
    }
}
