//! The grades in the forms that Canvas and Moodle import. They list only the students of the current roster, because an
//! unknown student stops an import.
//!
//! Both gradebooks remove the grade of a cell that is empty, which may be one that the instructor entered by hand. So
//! their tables have no empty cell, and labs in which different students have grades cannot share a table. Moodle skips
//! an empty cell of a worksheet.

use std::collections::{BTreeMap, BTreeSet};

use labkit_lab::Language;
use labkit_lab::report::csv::line;
use labkit_lab::report::{Platform, Source};

use super::{Grade, Gradebook, GradedLab, Row, Rules, Status};
use crate::roster::{Enrollment, Roster, Student, canvas_assignment};

/// A file for a platform's gradebook, in which each student has a grade for each lab.
struct Table<'a> {
    file_name: String,
    /// Indexes in [`Gradebook::labs`].
    labs: Vec<usize>,
    rows: Vec<&'a Row>,
}

impl Gradebook {
    /// Returns every name that a [`Table`] of these labs can have.
    pub(super) fn table_names(&self) -> impl Iterator<Item = String> {
        let labs = self.labs.iter().map(|lab| format!("-{}", lab.class.lab)).chain([String::new()]);
        labs.flat_map(|lab| [format!("canvas{lab}.csv"), format!("moodle{lab}.csv")])
    }

    /// Returns the name and the content of each file that the course's platforms can import.
    pub(super) fn exports(
        &self,
        roster: &Roster,
        rules: &Rules,
        language: Language,
    ) -> Vec<(String, String)> {
        let has_roster = self.has_roster();
        let rows: Vec<&Row> = self
            .rows
            .iter()
            .filter(|row| row.student.enrollment == Enrollment::Listed || !has_roster)
            .collect();
        let titles = self.labs.iter().map(|lab| {
            let named = rules.labs.get(&lab.class.lab).and_then(|own| own.assignment.as_deref());
            named.unwrap_or(lab.class.title.for_language(language))
        });
        let titles: Vec<&str> = titles.collect();
        let mut files = Vec::new();
        if rows.iter().any(|row| !row.student.canvas_id.is_empty()) {
            let has_cell = |grade: &Grade| grade.score.is_some() || grade.status == Status::Excused;
            for table in self.tables("canvas", &rows, has_cell) {
                files.push((table.file_name.clone(), self.canvas(&table, &titles, roster)));
            }
        }
        let participants: Vec<BTreeSet<&str>> = self.labs.iter().map(moodle_participants).collect();
        if participants.iter().any(|numbers| !numbers.is_empty()) && has_roster {
            for table in self.tables("moodle", &rows, |grade| grade.score.is_some()) {
                files.push((table.file_name.clone(), moodle(&table, &titles)));
            }
        }
        let by_id: BTreeMap<&str, &Row> = rows.iter().map(|row| (row.student.id.as_str(), *row)).collect();
        for worksheet in &roster.worksheets {
            // Participant numbers are unique across the assignments of a Moodle site.
            let is_own =
                |index: &usize| worksheet.participants().any(|number| participants[*index].contains(number));
            let Some(index) = (0..self.labs.len()).find(is_own) else { continue };
            let scale = worksheet.points_max / f64::from(self.labs[index].class.points_max.max(1));
            let submitters = self.submitters(&rows, index);
            let grade = |number: &str| {
                let listed = || by_id.get(roster.students()[roster.receipt(number)?.student?].id.as_str());
                submitters
                    .get(number)
                    .or_else(listed)
                    .map(|row| row.grades[index].cell(scale, ""))
                    .unwrap_or_default()
            };
            files.push((worksheet.file_name.clone(), worksheet.with_grades(grade)));
        }
        files
    }

    /// Distributes the labs over tables. `PLATFORM.csv` has the first lab and those with the same students, and any other
    /// lab has the file `PLATFORM-LAB.csv`.
    fn tables<'a>(&self, platform: &str, rows: &[&'a Row], has_cell: fn(&Grade) -> bool) -> Vec<Table<'a>> {
        let mut tables: Vec<Table<'a>> = Vec::new();
        for (index, lab) in self.labs.iter().enumerate() {
            let is_listed = |row: &Row, lab: usize| has_cell(&row.grades[lab]);
            let fits = |table: &Table<'_>| {
                rows.iter().all(|row| is_listed(row, index) == is_listed(row, table.labs[0]))
            };
            let rows: Vec<&Row> = rows.iter().copied().filter(|row| is_listed(row, index)).collect();
            let file_name = match tables.first_mut() {
                _ if rows.is_empty() => continue,
                Some(first) if fits(first) => {
                    first.labs.push(index);
                    continue;
                }
                Some(_) => format!("{platform}-{}.csv", lab.class.lab),
                None => format!("{platform}.csv"),
            };
            tables.push(Table { file_name, labs: vec![index], rows });
        }
        tables
    }

    /// Returns the students who have submitted a lab, by the platform's number.
    fn submitters<'a>(&'a self, rows: &[&'a Row], lab: usize) -> BTreeMap<&'a str, &'a Row> {
        let submissions = &self.labs[lab].class.submissions;
        let number = |row: &Row| submissions[row.grades[lab].submission?].source.as_ref()?.number.as_deref();
        rows.iter().filter_map(|row| Some((number(row)?, *row))).collect()
    }

    /// Canvas requires these five columns in this order. It finds a student by the id, else by the SIS ids, else by the
    /// name. `Points Possible` overwrites the maximum of an assignment, so an existing maximum is kept.
    fn canvas(&self, table: &Table<'_>, titles: &[&str], roster: &Roster) -> String {
        let mut header =
            ["Student", "ID", "SIS User ID", "SIS Login ID", "Section"].map(str::to_owned).to_vec();
        let mut maximums = ["Points Possible", "", "", "", ""].map(str::to_owned).to_vec();
        let mut scales = Vec::new();
        for (lab, title) in table.labs.iter().map(|index| (&self.labs[*index], &titles[*index])) {
            let is_own = |header: &str| {
                let own = canvas_assignment(header).unwrap_or(header);
                header == *title
                    || own.eq_ignore_ascii_case(title)
                    || own.eq_ignore_ascii_case(&lab.class.lab)
            };
            let existing = roster.canvas_assignments.iter().find(|assignment| is_own(&assignment.header));
            let own_max = f64::from(lab.class.points_max.max(1));
            let points_max = existing.and_then(|assignment| assignment.points_max).unwrap_or(own_max);
            header.push(existing.map_or(*title, |assignment| &assignment.header).to_owned());
            maximums.push(points_max.to_string());
            scales.push(points_max / own_max);
        }
        let students = table.rows.iter().map(|row| {
            let Student { name, canvas_id, number, login, section, .. } = &row.student;
            let grades =
                table.labs.iter().zip(&scales).map(|(lab, scale)| row.grades[*lab].cell(*scale, "EX"));
            [name, canvas_id, number, login, section].into_iter().cloned().chain(grades).collect::<Vec<_>>()
        });
        [header, maximums].into_iter().chain(students).map(|cells| line(&cells)).collect()
    }
}

fn moodle_participants(lab: &GradedLab) -> BTreeSet<&str> {
    let sources = lab.class.submissions.iter().filter_map(|graded| graded.source.as_ref());
    let of_moodle = |source: &&Source| source.platform == Some(Platform::Moodle);
    sources.filter(of_moodle).filter_map(|source| source.number.as_deref()).collect()
}

/// The file for Moodle's gradebook, where the instructor chooses the column that identifies the students.
fn moodle(table: &Table<'_>, titles: &[&str]) -> String {
    let titles = table.labs.iter().map(|lab| titles[*lab]);
    let header = ["Email address", "ID number", "Username"].into_iter().chain(titles).map(str::to_owned);
    let students = table.rows.iter().map(|row| {
        let Student { email, number, login, .. } = &row.student;
        let grades = table.labs.iter().map(|lab| row.grades[*lab].cell(1.0, ""));
        [email, number, login].into_iter().cloned().chain(grades).collect::<Vec<_>>()
    });
    [header.collect()].into_iter().chain(students).map(|cells: Vec<String>| line(&cells)).collect()
}
