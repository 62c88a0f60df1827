//! Reads the students of one roster file, and reports the rows that are invalid.

use std::collections::BTreeMap;

use labkit_notation::diagnostic::Diagnostic;
use labkit_text::{Text, text};

use crate::roster::Receipt;
use crate::roster::assignment::Assignment;
use crate::roster::columns::{Columns, HeaderRow};
use crate::roster::id_key;
use crate::roster::student::{Column, Student};
use crate::roster::table::{ROWS_MAX, Record, SEPARATORS, Table, parse_number};
use crate::roster::worksheet::{Worksheet, participant};

/// Maximum number of problems that are reported for a file.
pub(crate) const PROBLEMS_MAX: usize = 20;

/// Maximum number of rows below the header that describe the assignments, such as Canvas's "Points Possible".
const ASSIGNMENT_ROWS_MAX: usize = 3;

/// The content of a roster file.
pub(crate) struct RosterFile<'a> {
    pub table: Table<'a>,
    pub columns: Vec<Column>,
    pub entries: Vec<RosterEntry>,
    pub worksheet: Option<Worksheet>,
    pub assignments: Vec<Assignment>,
    /// Whether it is an export of Brightspace, whose rows end with `#`.
    pub is_of_brightspace: bool,
}

/// The row of a student.
pub(crate) struct RosterEntry {
    pub record: Record,
    pub student: Student,
    /// The participant number or repository that names the student's submission in a download.
    pub submission: Option<String>,
    pub receipt: Receipt,
}

impl<'a> RosterFile<'a> {
    pub fn read(file: &'a str, bytes: &[u8]) -> Result<RosterFile<'a>, Vec<Diagnostic>> {
        let table = Table::decode(file, bytes).map_err(|problem| vec![problem])?;
        let (records, worksheet) =
            read_records(file, &table).map_err(|problem| table.refusal(vec![problem]))?;
        let header = &records[0];
        let rows = &records[1..];
        // In a worksheet, the columns that identify a student lie between the participant number and the grade.
        let searched =
            worksheet.as_ref().map_or(0..header.cells.len(), |worksheet| 1..worksheet.grade_column - 1);
        let mut columns = Columns::of(header, rows, searched);
        if let Some(worksheet) = &worksheet {
            columns.submitted = Some(worksheet.submission_time_column);
        }
        let assignment_row_count =
            rows.iter().take(ASSIGNMENT_ROWS_MAX).take_while(|row| columns.is_about_assignments(row)).count();
        let (assignment_rows, rows) = rows.split_at(assignment_row_count);
        let entries = rows
            .iter()
            .filter(|row| columns.is_student(row))
            .map(|row| read_entry(row, &columns, worksheet.as_ref()));
        let entries: Vec<RosterEntry> = entries.collect();
        let problems = validate(&table, header, &columns, &entries);
        if !problems.is_empty() {
            return Err(table.refusal(problems));
        }
        let students: Vec<_> =
            entries.iter().map(|entry| (entry.student.id.as_str(), &entry.record)).collect();
        let is_of_brightspace = rows.iter().all(|row| row.cells.last().is_some_and(|cell| cell == "#"));
        let mut assignments = Vec::new();
        if is_of_brightspace || columns.canvas_id.is_some() {
            for column in 0..header.cells.len() {
                assignments.extend(Assignment::of_column(header, column, assignment_rows, &students));
            }
        }
        Ok(RosterFile {
            table,
            columns: columns.present(),
            entries,
            worksheet,
            assignments,
            is_of_brightspace,
        })
    }
}

fn read_entry(row: &Record, columns: &Columns, worksheet: Option<&Worksheet>) -> RosterEntry {
    let filled = |column| Some(row.cell(column)).filter(|cell| !matches!(*cell, "" | "-")).map(str::to_owned);
    let student = columns.student(row);
    let receipt = Receipt {
        student: None,
        name: student.name.clone(),
        pseudonym: row.cell(Some(0)).trim_end_matches(|c: char| c.is_ascii_digit()).to_owned(),
        submitted: filled(columns.submitted),
        due: worksheet.and_then(|worksheet| worksheet.deadline(row)),
        grade: worksheet.and_then(|worksheet| filled(Some(worksheet.grade_column))),
        graded: worksheet.and_then(|worksheet| filled(Some(worksheet.grade_time_column))),
    };
    let submission =
        if worksheet.is_some() { participant(row).map(str::to_owned) } else { filled(columns.repository) };
    RosterEntry { record: row.clone(), student, submission, receipt }
}

/// How well a separator fits a table. The fields are compared in this order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Quality {
    known_headers: usize,
    columns: usize,
}

/// A table as it is read with one separator.
struct Reading {
    quality: Quality,
    /// Includes the rows above the header.
    row_count: usize,
    from_header: Vec<Record>,
}

/// Returns the header and the rows below it, with the separator that yields the most known headers.
fn read_records(file: &str, table: &Table<'_>) -> Result<(Vec<Record>, Option<Worksheet>), Diagnostic> {
    let mut best: Option<Reading> = None;
    for separator in SEPARATORS {
        let mut records = table.records(separator);
        let row_count = records.len();
        if row_count <= ROWS_MAX
            && let Some(worksheet) = Worksheet::recognize(file, &records)
        {
            return Ok((worksheet.records.clone(), Some(worksheet)));
        }
        let Some(HeaderRow { index: header, known_headers }) = Columns::find_header(&records) else {
            continue;
        };
        let quality = Quality { known_headers, columns: records[header].cells.len() };
        if best.as_ref().is_none_or(|best| quality > best.quality) {
            best = Some(Reading { quality, row_count, from_header: records.split_off(header) });
        }
    }
    let best = best.ok_or_else(|| no_header(file))?;
    if best.row_count > ROWS_MAX {
        return Err(Diagnostic::of_file(file, text!("the file exceeds the limit of {ROWS_MAX} rows")));
    }
    Ok((best.from_header, None))
}

fn no_header(file: &str) -> Diagnostic {
    let message = text!("the roster has no header that labkit recognizes");
    Diagnostic::of_file(file, message)
        .with_help(text!("name the columns id, name and email; one of them is enough"))
}

/// Returns the problems of the rows, such as a missing or a repeated id.
fn validate(
    table: &Table<'_>,
    header: &Record,
    columns: &Columns,
    entries: &[RosterEntry],
) -> Vec<Diagnostic> {
    if entries.is_empty() {
        return vec![table.problem(header, text!("the roster has no students"))];
    }
    let mut owners: BTreeMap<String, &RosterEntry> = BTreeMap::new();
    let mut problems = Vec::new();
    for entry in entries {
        let student = &entry.student;
        let mut duplicate = None;
        for id in student.identifiers().chain([&student.id]).filter(|id| !id.is_empty()) {
            let owner = *owners.entry(id_key(id)).or_insert(entry);
            if duplicate.is_none() && !is_same_student(owner, entry, columns) {
                duplicate = Some((id, owner));
            }
        }
        if let Some(message) = row_problem(header, columns, entry) {
            problems.push(table.problem(&entry.record, message));
        } else if let Some((id, owner)) = duplicate {
            let line = table.problem(&owner.record, Text::default()).line;
            let message =
                text!("{id} also identifies the student in line {line}; give each student a unique id");
            problems.push(table.problem(&entry.record, message));
        }
        if problems.len() == PROBLEMS_MAX {
            break;
        }
    }
    problems
}

/// Whether two rows with a common id describe the same student, as for one who is in two sections.
fn is_same_student(first: &RosterEntry, second: &RosterEntry, columns: &Columns) -> bool {
    let is_repeated = columns.has_ids() && first.student.name == second.student.name;
    std::ptr::eq(first, second) || (is_repeated && !first.student.contradicts(&second.student))
}

fn row_problem(header: &Record, columns: &Columns, entry: &RosterEntry) -> Option<Text> {
    let student = &entry.student;
    let number = &entry.student.number;
    let is_rounded = number.split_once("E+").is_some_and(|(digits, _)| parse_number(digits).is_some());
    let has_id = student.identifiers().next().is_some() || !student.canvas_id.is_empty();
    // `readable` has escaped the line break.
    if student.identifiers().chain([&student.name]).any(|cell| cell.contains("\\x0a")) {
        Some(text!("a name or an id spans several lines; a closing quote may be missing"))
    } else if entry.record.cells.iter().skip(header.cells.len()).any(|cell| !cell.is_empty()) {
        Some(text!("the row has more cells than the header; put quotes around a name that contains a comma"))
    } else if is_rounded {
        Some(text!(
            "a spreadsheet has rounded the id to {number}; export the roster again, or format the column as text"
        ))
    } else if entry.submission.is_none() && (student.id.is_empty() || (columns.has_ids() && !has_id)) {
        Some(text!("the student has no id"))
    } else {
        None
    }
}
