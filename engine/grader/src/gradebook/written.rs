//! `written-answers.csv`, in which the instructor enters points and comments for the written answers of the whole class.
//!
//! A row is identified by a digest of the lab, the question and the answer. So sorting the rows changes nothing, the
//! members of a team share a row, and a changed answer needs new points.

use std::collections::{BTreeMap, BTreeSet};

use labkit_lab::report::csv::{id_cell, line};
use labkit_lab::{Diagnostic, GradedSubmission, Language, Text, text};
use labkit_sim::seed::fnv1a;
use serde::{Deserialize, Serialize};

use super::{Grade, Gradebook, Row};
use crate::roster::table::{Record, SEPARATORS, Table, parse_number};

const HEADER: [&str; 8] = ["lab", "question", "student", "answer", "points", "points_max", "comment", "key"];

/// The points and comments that the instructor has entered, by key.
#[derive(Debug, Default)]
pub struct AnswerSheet(BTreeMap<String, (Option<f64>, String)>);

/// The instructor's verdict on a written answer.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct WrittenMark {
    pub question: String,
    key: String,
    /// As entered, so possibly above the maximum.
    pub points: Option<f64>,
    pub points_max: u32,
    pub comment: String,
}

impl WrittenMark {
    pub(super) fn valid_points(&self) -> Option<f64> {
        self.points.filter(|points| *points <= f64::from(self.points_max))
    }
}

impl Grade {
    fn all_marks(&self) -> impl Iterator<Item = &WrittenMark> {
        self.written.iter().chain(&self.earlier_written)
    }
}

impl AnswerSheet {
    pub const FILE: &str = "written-answers.csv";

    /// Reads the sheet as any spreadsheet saves it.
    pub fn read(file: &str, bytes: &[u8]) -> Result<AnswerSheet, Vec<Diagnostic>> {
        let table = Table::decode(file, bytes).map_err(|problem| vec![problem])?;
        let with_columns = SEPARATORS.into_iter().find_map(|separator| {
            let records = table.records(separator);
            let column =
                |name: &str| records.first()?.cells.iter().position(|cell| cell.eq_ignore_ascii_case(name));
            let columns = [column("key")?, column("points")?, column("comment")?].map(Some);
            Some((records, columns))
        });
        let Some((records, [key, points, comment])) = with_columns else {
            let problem = Diagnostic::of_file(
                file,
                text!("the first row must have the columns key, points and comment"),
            );
            return Err(vec![
                problem
                    .with_help(text!("to get a new sheet with the points of the last run, delete this file")),
            ]);
        };
        let (mut sheet, mut problems) = (AnswerSheet::default(), Vec::new());
        let mut report = |row: &Record, message| problems.push(table.problem(row, message));
        for row in &records[1..] {
            let (cell, comment) = (row.cell(points), row.cell(comment));
            let points = parse_number(cell).filter(|points| *points >= 0.0);
            if points.is_none() && !cell.is_empty() {
                report(
                    row,
                    text!(
                        "`{cell}` is not a number of points; enter a number such as 2.5, or leave the cell empty"
                    ),
                );
            }
            // An apostrophe keeps a comment from being taken for a formula.
            let plain = comment
                .strip_prefix('\'')
                .filter(|rest| rest.starts_with(['=', '+', '-', '@']))
                .unwrap_or(comment);
            sheet.0.insert(row.cell(key).to_lowercase(), (points, plain.to_owned()));
        }
        if problems.is_empty() { Ok(sheet) } else { Err(problems) }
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
            let stored = stored.map(|mark| (mark.points, mark.comment.clone()));
            let (points, comment) = self.0.get(&key).cloned().or(stored).unwrap_or_default();
            WrittenMark { question: question.clone(), key, points, points_max: answer.points_max, comment }
        });
        marks.collect()
    }

    /// Returns the marks for a student's answers that no longer count.
    pub(super) fn replaced_marks(&self, earlier: &Grade, current: &[WrittenMark]) -> Vec<WrittenMark> {
        let mut marks: Vec<WrittenMark> = earlier.all_marks().cloned().collect();
        marks.retain(|mark| current.iter().all(|other| other.key != mark.key));
        for mark in &mut marks {
            if let Some((points, comment)) = self.0.get(&mark.key) {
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
            self.0.iter().filter(|(key, (points, _))| points.is_some() && !used.contains(key)).count();
        let file = AnswerSheet::FILE;
        (count > 0).then(|| text!("{file}: the points in some rows ({count}) no longer count, because the answer was replaced or the key was edited"))
    }
}

impl Gradebook {
    /// Returns the sheet with the answers to each question next to each other, or `None` if there are no answers.
    pub(super) fn answer_sheet(&self, language: Language) -> Option<String> {
        let mut out = String::new();
        for (index, lab) in self.labs.iter().enumerate() {
            let mut rows: BTreeMap<(&str, &str), (usize, Vec<String>)> = BTreeMap::new();
            for (number, row) in self.rows.iter().enumerate() {
                let grade = &row.grades[index];
                let answers = lab
                    .submission(grade)
                    .and_then(|graded| graded.work.as_ref())
                    .into_iter()
                    .flat_map(|work| work.written.values());
                for (mark, answer) in grade.written.iter().zip(answers) {
                    let cells = [
                        lab.class.lab.clone(),
                        answer.question.in_language(language),
                        id_cell(&row.student.id),
                        answer.text.clone(),
                        mark.points.map(|points| points.to_string()).unwrap_or_default(),
                        mark.points_max.to_string(),
                        mark.comment.clone(),
                        mark.key.clone(),
                    ];
                    let shared = rows.entry((&mark.question, &mark.key));
                    shared
                        .and_modify(|(_, cells)| cells[2] += &format!(", {}", row.student.id))
                        .or_insert((number, cells.into()));
                }
            }
            let mut rows: Vec<_> = rows.into_iter().map(|((question, _), row)| (question, row)).collect();
            rows.sort();
            out.extend(rows.iter().map(|(_, (_, cells))| line(cells)));
        }
        (!out.is_empty()).then(|| format!("\u{feff}{}{out}", line(&HEADER.map(str::to_owned))))
    }
}
