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

use super::columns::TITLE_ROWS_MAX;
use super::student::team_key;
use super::table::{Record, parse_number};

/// The date in a part of a status, such as `Extension granted until: Monday, 12 October 2026, 11:59 PM`.
static EXTENSION: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"[^:]*20\d\d[^:]*\d:\d\d(?: ?[AaPp][Mm])?").expect("a constant"));

/// The text that labkit has added to a comment. The instructor may have typed more in the same paragraph.
static OWN_COMMENT: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"<p>\[labkit: [^\]]*\]</p>|\[labkit: [^\]]*\]").expect("a constant"));

#[derive(Debug)]
pub(crate) struct Worksheet {
    pub file_name: String,
    /// `None` if the assignment is graded with a scale.
    pub points_max: Option<f64>,
    /// The header, followed by the participants.
    pub(super) records: Vec<Record>,
    pub(super) grade: usize,
    /// The columns with the times of the last submission and of the last grade.
    times: [usize; 2],
    due: Option<usize>,
    /// The participants' numbers by each value of the columns that can have their team.
    teams: BTreeMap<String, Vec<String>>,
}

impl Worksheet {
    pub(super) fn recognize(file: &str, records: &[Record]) -> Option<Worksheet> {
        let first = records
            .iter()
            .rposition(|row| participant(row).is_none())
            .filter(|header| *header <= TITLE_ROWS_MAX)?;
        let (header, rows) = records[first..].split_first().filter(|(_, rows)| !rows.is_empty())?;
        let all =
            |column: usize, fits: &dyn Fn(&str) -> bool| rows.iter().all(|row| fits(row.cell(Some(column))));
        let mut times =
            (4..header.cells.len()).rev().filter(|column| all(*column, &|cell| cell == "-" || is_time(cell)));
        let graded = times.next()?;
        let submitted = times.next()?;
        let constant = |column: usize| {
            Some(rows[0].cell(Some(column)))
                .filter(|first| !first.is_empty() && all(column, &|cell| cell == *first))
        };
        let mut before = [submitted - 2, submitted - 3].into_iter().filter(|column| *column > 2);
        let is_maximum = |column: &usize| {
            constant(*column).is_some_and(|cell| parse_number(cell).is_some() || cell.contains('\n'))
        };
        let maximum =
            before.clone().find(is_maximum).or_else(|| before.find(|column| constant(*column).is_some()))?;
        let grade = maximum - 1;
        let has_dates = |column: usize| all(column, &|cell| cell.is_empty() || is_time(cell));
        let due = (2..grade - 1).find(|due| (due - 1..=due + 1).all(has_dates) && !all(*due, &str::is_empty));
        let mut teams: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for (row, column) in rows
            .iter()
            .flat_map(|row| (grade.saturating_sub(2).max(2)..grade).map(move |column| (row, column)))
        {
            teams
                .entry(team_key(row.cell(Some(column))))
                .or_default()
                .extend(participant(row).map(str::to_owned));
        }
        Some(Worksheet {
            file_name: file.rsplit('/').next().unwrap_or(file).to_owned(),
            points_max: constant(maximum).and_then(parse_number).filter(|points| *points > 0.0),
            records: records[first..].to_vec(),
            grade,
            times: [submitted, graded],
            due,
            teams,
        })
    }

    pub fn participants(&self) -> impl Iterator<Item = &str> {
        self.records[1..].iter().filter_map(participant)
    }

    /// Returns the participants in a team.
    pub fn members(&self, team: &str) -> Option<&[String]> {
        Some(team_key(team))
            .filter(|key| !key.is_empty())
            .and_then(|key| self.teams.get(&key))
            .map(Vec::as_slice)
    }

    pub(super) fn submitted_column(&self) -> usize {
        self.times[0]
    }

    pub(super) fn graded_column(&self) -> usize {
        self.times[1]
    }

    /// Returns a participant's extension, which is a part of the status, or else the due date.
    pub(super) fn deadline(&self, row: &Record) -> Option<String> {
        let details = row.cells.iter().take(self.grade).flat_map(|cell| cell.split(" - ").skip(1));
        let extension =
            details.filter_map(|detail| EXTENSION.find(detail)).last().map(|found| found.as_str());
        Some(extension.unwrap_or(row.cell(self.due)).trim().to_owned()).filter(|time| !time.is_empty())
    }

    /// Returns the worksheet with a grade and a comment in HTML for each participant number. It has only the columns that
    /// Moodle imports. An empty comment would erase the one in Moodle, so labkit's is added to it.
    pub fn with_grades(&self, grade_of: impl Fn(&str) -> (String, Option<String>)) -> String {
        let comments = Some(self.times[1] + 1).filter(|column| *column < self.records[0].cells.len());
        let rows = self.records.iter().enumerate().map(|(index, record)| {
            let cell = |column| {
                Some(record.cell(Some(column))).filter(|cell| *cell != "-").unwrap_or_default().to_owned()
            };
            let (grade, comment) =
                participant(record).filter(|_| index > 0).map_or_else(|| (cell(self.grade), None), &grade_of);
            let comment = comments.map(|column| match comment {
                Some(own) => {
                    format!(
                        "<p>[labkit: {}]</p>{}",
                        own.replace(']', ")").replace('[', "("),
                        OWN_COMMENT.replace_all(record.cell(Some(column)), "")
                    )
                }
                None => record.cell(Some(column)).to_owned(),
            });
            let cells = [cell(0), cell(1), grade, cell(self.grade + 1), cell(self.times[1])];
            line(&cells.into_iter().chain(comment).collect::<Vec<_>>())
        });
        rows.collect()
    }
}

fn is_time(cell: &str) -> bool {
    cell.contains(':') && cell.contains("20") && !cell.contains(" - ") && !cell.contains('<')
}

/// Returns the number in a first cell such as `Participant 17` or `참가자17`.
pub(super) fn participant(row: &Record) -> Option<&str> {
    let cell = row.cell(Some(0));
    let word = cell.trim_end_matches(|c: char| c.is_ascii_digit());
    Some(&cell[word.len()..]).filter(|number| !number.is_empty() && word.chars().count() > 2)
}
