//! The grading worksheet of a Moodle assignment. It ties the participant numbers in the download to students, has their
//! teams, deadlines and times, and takes grades and comments back to Moodle.
//!
//! Moodle translates the headers, so the columns are recognized by their order and content. Those in brackets depend on
//! the assignment's settings:
//!
//! ```text
//! Identifier, [Full name, Email address], Status, [Allow submissions from, Due date, Cut-off date], [Group], [Marker],
//! Grade, Maximum grade or Scale, [Workflow state], Grade can be changed, Last modified (submission), [Online text],
//! Last modified (grade), [Feedback comments], [Outcomes]
//! ```

use std::collections::BTreeMap;
use std::sync::LazyLock;

use labkit_reports::report::csv::line;
use regex::Regex;

use crate::roster::columns::TITLE_ROWS_MAX;
use crate::roster::student::team_key;
use crate::roster::table::{Record, parse_number};

/// The date in a part of a status, such as `Extension granted until: Monday, 12 October 2026, 11:59 PM`.
static EXTENSION: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"[^:]*20\d\d[^:]*\d:\d\d(?: ?[AaPp][Mm])?").expect("a constant"));

/// The text that labkit has added to a comment. The instructor may have typed more in the same paragraph.
static OWN_COMMENT: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"<p>\[labkit: [^\]]*\]</p>|\[labkit: [^\]]*\]").expect("a constant"));

/// The identifier, the status, the grade and its maximum come before any column of modification times.
const FIRST_TIME_COLUMN: usize = 4;

/// The grading worksheet of one assignment.
#[derive(Debug, Clone)]
pub struct Worksheet {
    pub file_name: String,
    /// `None` if the assignment is graded with a scale.
    pub points_max: Option<f64>,
    /// The header, followed by the participants.
    pub(crate) records: Vec<Record>,
    pub(crate) grade_column: usize,
    /// The column `Last modified (submission)`.
    pub(crate) submission_time_column: usize,
    /// The column `Last modified (grade)`.
    pub(crate) grade_time_column: usize,
    due_column: Option<usize>,
    /// The participants' numbers by each value of the columns that can have their team.
    teams: BTreeMap<String, Vec<String>>,
}

impl Worksheet {
    /// Returns `None` if a table does not have the shape of a worksheet.
    pub(crate) fn recognize(file: &str, records: &[Record]) -> Option<Worksheet> {
        // All rows below the header are participants.
        let header_index = records.iter().rposition(|row| participant(row).is_none())?;
        let header = &records[header_index];
        let rows = &records[header_index + 1..];
        if header_index > TITLE_ROWS_MAX || rows.is_empty() {
            return None;
        }
        let is_time_column = |column: &usize| all_cells(rows, *column, |cell| cell == "-" || is_time(cell));
        let mut time_columns = (FIRST_TIME_COLUMN..header.cells.len()).rev().filter(is_time_column);
        let grade_time_column = time_columns.next()?;
        let submission_time_column = time_columns.next()?;
        let maximum_column = find_maximum(rows, submission_time_column)?;
        let grade_column = maximum_column - 1;
        let maximum = constant_cell(rows, maximum_column).and_then(parse_number);
        Some(Worksheet {
            file_name: file.rsplit('/').next().unwrap_or(file).to_owned(),
            points_max: maximum.filter(|points| *points > 0.0),
            records: records[header_index..].to_vec(),
            grade_column,
            submission_time_column,
            grade_time_column,
            due_column: find_due_date(rows, grade_column),
            teams: possible_teams(rows, grade_column),
        })
    }

    pub fn participants(&self) -> impl Iterator<Item = &str> {
        self.records[1..].iter().filter_map(participant)
    }

    /// Returns the participants in a team.
    pub fn members(&self, team: &str) -> Option<&[String]> {
        let key = team_key(team);
        if key.is_empty() {
            return None;
        }
        self.teams.get(&key).map(Vec::as_slice)
    }

    /// Returns a participant's extension, which is a part of the status, or else the due date.
    pub(crate) fn deadline(&self, row: &Record) -> Option<String> {
        let details = row.cells.iter().take(self.grade_column).flat_map(|cell| cell.split(" - ").skip(1));
        let extension =
            details.filter_map(|detail| EXTENSION.find(detail)).last().map(|found| found.as_str());
        Some(extension.unwrap_or(row.cell(self.due_column)).trim().to_owned()).filter(|time| !time.is_empty())
    }

    /// Returns the worksheet with a grade and a comment in HTML for each participant number. It has only the columns that
    /// Moodle imports. An empty comment would erase the one in Moodle, so labkit's is added to it.
    pub fn with_grades(&self, grade_of: impl Fn(&str) -> (String, Option<String>)) -> String {
        let comment_column = self.grade_time_column + 1;
        let has_comments = comment_column < self.records[0].cells.len();
        let mut table = String::new();
        for (index, record) in self.records.iter().enumerate() {
            let cell = |column| match record.cell(Some(column)) {
                "-" => String::new(),
                text => text.to_owned(),
            };
            let (grade, comment) = match participant(record) {
                Some(number) if index > 0 => grade_of(number),
                _ => (cell(self.grade_column), None),
            };
            let mut cells =
                vec![cell(0), cell(1), grade, cell(self.grade_column + 1), cell(self.grade_time_column)];
            if has_comments {
                let existing = record.cell(Some(comment_column));
                cells.push(match comment {
                    Some(comment) => with_comment(existing, &comment),
                    None => existing.to_owned(),
                });
            }
            table += &line(&cells);
        }
        table
    }
}

/// Replaces labkit's part of a comment. Brackets would end it early, so they become parentheses.
fn with_comment(existing: &str, comment: &str) -> String {
    let comment = comment.replace(']', ")").replace('[', "(");
    format!("<p>[labkit: {comment}]</p>{}", OWN_COMMENT.replace_all(existing, ""))
}

/// Finds the column of the due date, which is the middle one of three columns of dates.
fn find_due_date(rows: &[Record], grade_column: usize) -> Option<usize> {
    let has_dates = |column: usize| all_cells(rows, column, |cell| cell.is_empty() || is_time(cell));
    (2..grade_column - 1)
        .find(|&column| (column - 1..=column + 1).all(has_dates) && !all_cells(rows, column, str::is_empty))
}

/// Groups the participants by each of the two columns before the grade, one of which may be the group.
fn possible_teams(rows: &[Record], grade_column: usize) -> BTreeMap<String, Vec<String>> {
    let mut teams: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for row in rows {
        for column in grade_column.saturating_sub(2).max(2)..grade_column {
            let members = teams.entry(team_key(row.cell(Some(column)))).or_default();
            members.extend(participant(row).map(str::to_owned));
        }
    }
    teams
}

/// Finds the column with the maximum grade or the scale, which has one line for each of its grades.
fn find_maximum(rows: &[Record], submission_time_column: usize) -> Option<usize> {
    // The workflow state may be between the two.
    let mut columns =
        [submission_time_column - 2, submission_time_column - 3].into_iter().filter(|column| *column > 2);
    let is_maximum = |cell: &str| parse_number(cell).is_some() || cell.contains('\n');
    let found = columns.clone().find(|column| constant_cell(rows, *column).is_some_and(is_maximum));
    found.or_else(|| columns.find(|column| constant_cell(rows, *column).is_some()))
}

/// Returns the text that all rows have in a column, unless it is empty.
fn constant_cell(rows: &[Record], column: usize) -> Option<&str> {
    let first = rows[0].cell(Some(column));
    (!first.is_empty() && all_cells(rows, column, |cell| cell == first)).then_some(first)
}

fn all_cells(rows: &[Record], column: usize, fits: impl Fn(&str) -> bool) -> bool {
    rows.iter().all(|row| fits(row.cell(Some(column))))
}

/// Whether a cell looks like a date with a time, in any language. A status has ` - `, and an online text has HTML.
fn is_time(cell: &str) -> bool {
    cell.contains(':') && cell.contains("20") && !cell.contains(" - ") && !cell.contains('<')
}

/// Returns the number in a first cell such as `Participant 17` or `참가자17`.
pub(crate) fn participant(row: &Record) -> Option<&str> {
    let cell = row.cell(Some(0));
    let word = cell.trim_end_matches(|c: char| c.is_ascii_digit());
    Some(&cell[word.len()..]).filter(|number| !number.is_empty() && word.chars().count() > 2)
}
