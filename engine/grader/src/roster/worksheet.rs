//! The grading worksheet of a Moodle assignment. It ties the participant numbers in the download to students, has the
//! times of their submissions, and takes the grades back to Moodle.
//!
//! Moodle translates the headers, so the columns are recognized by their order and content:
//!
//! ```text
//! Identifier,Full name,Email address,Status,Grade,Maximum grade,Grade can be changed,Last modified (submission),...
//! Participant 17,Sora Han,sora@example.edu,Submitted,,100.00,Yes,"Monday, 5 October 2026, 11:12 PM",...
//! ```

use labkit_lab::report::csv::line;

use super::columns::parse_points;
use super::table::Record;

#[derive(Debug)]
pub(crate) struct Worksheet {
    pub file_name: String,
    pub points_max: f64,
    /// The header, followed by the participants.
    records: Vec<Record>,
    grade: usize,
    /// The columns with the times of the last submission and of the last grade.
    times: [usize; 2],
}

impl Worksheet {
    pub(super) fn recognize(file: &str, records: &[Record]) -> Option<Worksheet> {
        let (header, rows) = records.split_first()?;
        let first = rows.first()?;
        if !rows.iter().all(|row| participant(row).is_some()) {
            return None;
        }
        let is_constant =
            |column: usize| rows.iter().all(|row| row.cell(Some(column)) == first.cell(Some(column)));
        let is_time = |cell: &str| cell == "-" || (cell.contains(':') && cell.contains("20"));
        let has_times = |column: &usize| rows.iter().all(|row| is_time(row.cell(Some(*column))));
        let columns = 2..header.cells.len();
        // Columns of times before the points are deadlines and extensions.
        let maximum = columns.clone().rev().find(|column| {
            let times_after = (column + 1..columns.end).filter(has_times).count();
            is_constant(*column) && parse_points(first.cell(Some(*column))).is_some() && times_after >= 2
        })?;
        let mut times = (maximum + 1..columns.end).filter(has_times);
        Some(Worksheet {
            file_name: file.rsplit('/').next().unwrap_or(file).to_owned(),
            points_max: parse_points(first.cell(Some(maximum)))?,
            records: records.to_vec(),
            grade: maximum - 1,
            times: [times.next()?, times.next()?],
        })
    }

    pub fn participants(&self) -> impl Iterator<Item = &str> {
        self.records[1..].iter().filter_map(participant)
    }

    pub(super) fn submitted_column(&self) -> usize {
        self.times[0]
    }

    /// Returns the worksheet with a grade for each participant number. It has only the columns that Moodle requires, so
    /// that an upload changes nothing but the grades.
    pub fn with_grades(&self, grade_of: impl Fn(&str) -> String) -> String {
        let rows = self.records.iter().enumerate().map(|(index, record)| {
            let cell = |column| {
                Some(record.cell(Some(column))).filter(|cell| *cell != "-").unwrap_or_default().to_owned()
            };
            let grade = participant(record).filter(|_| index > 0).map_or_else(|| cell(self.grade), &grade_of);
            line(&[cell(0), cell(1), grade, cell(self.grade + 1), cell(self.times[1])])
        });
        rows.collect()
    }
}

/// Returns the number in a first cell such as `Participant 17` or `Teilnehmer/in17`.
pub(super) fn participant(row: &Record) -> Option<&str> {
    let cell = row.cell(Some(0));
    let word = cell.trim_end_matches(|c: char| c.is_ascii_digit());
    Some(&cell[word.len()..]).filter(|number| !number.is_empty() && word.chars().count() > 2)
}
