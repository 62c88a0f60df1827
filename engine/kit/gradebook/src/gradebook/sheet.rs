//! `written-answers.csv`, in which the instructor marks the work of the whole class with a spreadsheet.
//!
//! Each row has the key of its mark, so sorting the rows changes nothing. The rows of a rubric come before those that it
//! applies to, and end with an empty one for a new item.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use labkit_files::{Access, EditableFile, KeptFile, Replacement, copy_aside};
use labkit_notation::diagnostic::Diagnostic;
use labkit_reports::report::csv::{id_cell, line};
use labkit_submissions::roster::table::{Record, SEPARATORS, Table, parse_number};
use labkit_text::{Language, Text, text};

use super::rubric::{Rubric, is_item_key, item_key};
use super::written::is_submission_key;
use super::{AnswerSheet, Grade, Gradebook, GradedLab, Marking, Row, WHOLE_SUBMISSION, WrittenMark};
use crate::output::Output;

/// Maximum number of rows above the header.
const TITLE_ROWS_MAX: usize = 5;
const HEADER: [&str; 9] =
    ["lab", "question", "student", "answer", "points", "points_max", "comment", "key", "items"];
/// Tells spreadsheets that the file is UTF-8.
const BYTE_ORDER_MARK: char = '\u{feff}';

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

/// Removes the apostrophe that keeps a spreadsheet from taking a cell for a formula.
fn without_apostrophe(cell: &str) -> &str {
    cell.strip_prefix('\'').filter(|rest| rest.starts_with(['=', '+', '-', '@'])).unwrap_or(cell)
}

/// Reads points as a person enters them, with any minus sign and decimal separator.
pub fn parse_points(entered: &str) -> Option<f64> {
    parse_number(&without_apostrophe(entered).replace('−', "-"))
}

/// The indexes of the columns that are read.
struct Columns {
    key: usize,
    points: usize,
    comment: usize,
    /// The sheets of releases up to 0.3.0 lack it.
    items: Option<usize>,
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
            items: column("items"),
            written: HEADER.into_iter().filter_map(column).collect(),
        })
    }

    /// Adds the mark or the item in a row to a sheet.
    fn read(&self, row: &Record, sheet: &mut AnswerSheet) -> Result<(), Text> {
        let key = row.cell(Some(self.key)).to_lowercase();
        let cell = row.cell(Some(self.points));
        let may_be_negative = is_item_key(&key) || is_submission_key(&key);
        let points = parse_points(cell).filter(|points| *points >= 0.0 || may_be_negative);
        if points.is_none() && !cell.is_empty() {
            return Err(text!(
                "`{cell}` is not a number of points; enter a number such as 2.5, or leave the cell empty"
            ));
        }
        let names = without_apostrophe(row.cell(self.items));
        let names = names.split(|letter: char| letter.is_whitespace() || matches!(letter, ',' | ';'));
        let mut marking = Marking {
            points,
            comment: without_apostrophe(row.cell(Some(self.comment))).to_owned(),
            items: names.filter(|name| !name.is_empty()).map(str::to_lowercase).collect(),
        };
        if !is_item_key(&key) {
            sheet.set(&key, marking);
        } else if !marking.is_empty() {
            let Some(name) = marking.items.pop_first().filter(|_| marking.items.is_empty()) else {
                return Err(text!("an item needs one word or number as its name, in the column items"));
            };
            if sheet.0.insert(item_key(&key, &name), marking).is_some() {
                return Err(text!("this rubric has two items with the name `{name}`"));
            }
        }
        Ok(())
    }
}

impl AnswerSheet {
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
            if let Err(message) = columns.read(row, &mut sheet) {
                problems.push(table.problem(row, message));
            }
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

    /// Returns the rows as they are read from a sheet that nobody has edited.
    pub(super) fn as_read_back(&self) -> AnswerSheet {
        let mut read = self.clone();
        for marking in read.0.values_mut() {
            marking.comment = without_apostrophe(&marking.comment).to_owned();
        }
        read
    }
}

impl SheetFile {
    /// Replaces the sheet, unless it was saved since it was read. If it has anything that the gradebook lacks, or may have
    /// been misread, a copy is kept.
    pub(super) fn replace(
        &self,
        content: &str,
        gradebook: &Gradebook,
        output: &Output,
    ) -> io::Result<Replacement> {
        let mut file = self.file.clone();
        if file.has_changed()? {
            return Ok(Replacement::ChangedMeanwhile);
        }
        if file.content() == Some(content.as_bytes()) {
            return Ok(Replacement::Done);
        }
        let marks = gradebook.rows.iter().flat_map(|row| &row.grades).flat_map(Grade::all_marks);
        let keys: BTreeSet<&String> = marks.map(|mark| &mark.key).chain(gradebook.rubrics.0.keys()).collect();
        let mut saved = self.saved.marks.0.iter();
        let has_other_marks = saved.any(|(key, marking)| !marking.is_empty() && !keys.contains(key));
        if let Some(old) = file.content()
            && (self.saved.has_own_columns || has_other_marks || self.saved.guess.is_some())
        {
            let copy = copy_aside(file.path(), old, "edited")?;
            output.note_kept(KeptFile { path: file.path().to_owned(), copy });
        }
        file.replace(content, Access::Private)
    }
}

/// A mark or an item in the sheet.
#[derive(Default)]
struct SheetRow {
    /// The ids of all students who share the mark, separated by commas.
    students: String,
    answer: String,
    points_max: Option<u32>,
    key: String,
    marking: Marking,
}

/// The rows of one question, or those for whole submissions.
struct Section {
    title: String,
    rows: Vec<SheetRow>,
}

impl SheetRow {
    /// Formats the cells in the order of [`HEADER`].
    fn to_csv(&self, lab: &str, question: &str) -> String {
        let Marking { points, comment, items } = &self.marking;
        let before = line(&[lab, question, &self.students, &self.answer].map(str::to_owned));
        // `line` would turn a negative number into text.
        let points = points.map(|points| points.to_string()).unwrap_or_default();
        let after = line(&[
            self.points_max.map(|most| most.to_string()).unwrap_or_default(),
            comment.clone(),
            self.key.clone(),
            Vec::from_iter(items.iter().map(String::as_str)).join(" "),
        ]);
        format!("{},{points},{after}", before.trim_end_matches(['\r', '\n']))
    }
}

impl Gradebook {
    /// Returns the sheet, or `None` if there is nothing to mark. The answers come first, because they must be marked.
    pub(super) fn answer_sheet(&self, language: Language) -> Option<String> {
        let mut answers = String::new();
        let mut submissions = String::new();
        for (index, lab) in self.labs.iter().enumerate() {
            let name = &lab.class.lab;
            for (question, Section { title, rows }) in self.sections(index, lab, language) {
                let out = if question == WHOLE_SUBMISSION { &mut submissions } else { &mut answers };
                let items = self.item_rows(Rubric { lab: name, question }, language);
                out.extend(items.iter().chain(&rows).map(|row| row.to_csv(name, &title)));
            }
        }
        let header = line(&HEADER.map(str::to_owned));
        let rows = answers + &submissions;
        (!rows.is_empty()).then(|| format!("{BYTE_ORDER_MARK}{header}{rows}"))
    }

    /// Returns the rows for one lab, by question and then by student. Students with the same mark share a row.
    fn sections(&self, index: usize, lab: &GradedLab, language: Language) -> BTreeMap<&str, Section> {
        let mut sections: BTreeMap<&str, Section> = BTreeMap::new();
        let lists_submissions = self.lists_submissions(index, lab);
        for Row { student, grades, .. } in &self.rows {
            let grade = &grades[index];
            let Some(graded) = lab.submission(grade) else { continue };
            let answers = graded.work.iter().flat_map(|work| work.written.values());
            let mut marked: Vec<(&WrittenMark, Text, String)> = Vec::new();
            for (mark, answer) in grade.written.iter().zip(answers) {
                marked.push((mark, answer.question.clone(), answer.text.clone()));
            }
            if lists_submissions && let Some(mark) = &grade.adjustment {
                let checks = text!(
                    "The checks earned {points} of {most} points.",
                    points = graded.points,
                    most = graded.points_max
                );
                marked.push((mark, text!("The whole submission"), checks.in_language(language)));
            }
            for (mark, title, answer) in marked {
                let new_section = || Section { title: title.in_language(language), rows: Vec::new() };
                let rows = &mut sections.entry(&mark.question).or_insert_with(new_section).rows;
                match rows.iter_mut().find(|row| row.key == mark.key) {
                    Some(shared) => shared.students += &format!(", {}", student.id),
                    None => rows.push(SheetRow {
                        students: id_cell(&student.id),
                        answer,
                        points_max: Some(mark.points_max),
                        key: mark.key.clone(),
                        marking: mark.marking(),
                    }),
                }
            }
        }
        sections
    }

    /// Whether a lab has rows for whole submissions: it gets manifests, or somebody has begun to mark it at the desk.
    fn lists_submissions(&self, index: usize, lab: &GradedLab) -> bool {
        let mut works = lab.class.submissions.iter().filter_map(|graded| graded.work.as_ref());
        let mut marks = self.rows.iter().flat_map(|row| row.grades[index].all_marks());
        works.any(|work| work.is_manifests)
            || marks.any(|mark| mark.is_of_submission() && !mark.marking().is_empty())
    }

    /// Returns a row for each item of a rubric, and an empty one.
    fn item_rows(&self, rubric: Rubric<'_>, language: Language) -> Vec<SheetRow> {
        let row = |label: Text, marking| SheetRow {
            answer: label.in_language(language),
            key: rubric.key(),
            marking,
            ..SheetRow::default()
        };
        let mut rows = Vec::new();
        for item in self.rubrics.items(rubric) {
            let marking =
                Marking { points: Some(item.points), comment: item.text, items: [item.name].into() };
            rows.push(row(text!("(rubric item)"), marking));
        }
        rows.push(row(
            text!("(for a new rubric item: fill in points + comment + items)"),
            Marking::default(),
        ));
        rows
    }
}
