//! The grades in the forms that Canvas, Moodle and Brightspace import. They list only the students of the current roster,
//! because an unknown student stops an import.
//!
//! A gradebook removes the grade of a cell that is empty, which may be one that the instructor entered by hand. So the
//! tables have no empty cell, and labs in which different students have grades cannot share a table. Moodle skips an empty
//! grade in a worksheet.

use std::collections::BTreeMap;

use handlebars::html_escape;
use labkit_reports::report::Platform;
use labkit_reports::report::csv::line;
use labkit_roster::{Enrollment, Roster, Student, Worksheet};
use labkit_text::Language;

use super::platform::PlatformColumn;
use super::{Grade, Gradebook, GradedLab, Row, Status};
use crate::rules::Rules;

/// The platforms that import files, with the first word of these files' names.
pub(super) const PLATFORMS: [(Platform, &str); 3] =
    [(Platform::Canvas, "canvas"), (Platform::Moodle, "moodle"), (Platform::Brightspace, "brightspace")];

pub(super) struct Export {
    pub name: String,
    pub text: String,
    /// Whether worksheets have the same grades, or the course may use another platform.
    pub is_alternative: bool,
    /// Whether the platform's grades are known, so that the file leaves out those that somebody else has entered.
    pub is_compared: bool,
}

/// A lab as a platform names it.
struct Column<'a> {
    /// Index in [`Gradebook::labs`].
    index: usize,
    lab: &'a GradedLab,
    title: &'a str,
    platform: PlatformColumn<'a>,
}

/// A file for a platform's gradebook, in which each student has a grade for each lab.
struct Table<'a> {
    file_name: String,
    columns: Vec<&'a Column<'a>>,
    rows: Vec<&'a Row>,
}

impl Gradebook {
    /// Returns the files of grades that the course's platforms can import.
    pub(super) fn exports(&self, roster: &Roster, rules: &Rules, language: Language) -> Vec<Export> {
        let has_roster = self.has_roster();
        let rows: Vec<&Row> = self
            .rows
            .iter()
            .filter(|row| row.student.enrollment == Enrollment::Listed || !has_roster)
            .collect();
        let columns = self.labs.iter().enumerate().map(|(index, lab)| {
            let title = rules
                .of(&lab.class.lab)
                .assignment
                .as_deref()
                .unwrap_or(lab.class.title.for_language(language));
            Column { index, lab, title, platform: PlatformColumn::of(lab, roster, rules) }
        });
        let columns: Vec<Column<'_>> = columns.collect();
        let mut files = Vec::new();
        for (platform, name) in PLATFORMS {
            files.extend(self.platform_exports(platform, name, &columns, &rows, roster));
        }
        for column in &columns {
            for sheet in &column.platform.worksheets {
                let text = worksheet(sheet, column, &rows, roster, language);
                files.push(Export {
                    name: sheet.file_name.clone(),
                    text,
                    is_alternative: false,
                    is_compared: true,
                });
            }
        }
        files
    }

    /// Returns the tables for one platform's gradebook. Their file names begin with `name`.
    fn platform_exports(
        &self,
        platform: Platform,
        name: &str,
        columns: &[Column<'_>],
        rows: &[&Row],
        roster: &Roster,
    ) -> Vec<Export> {
        let is_used = match platform {
            Platform::Canvas => rows.iter().any(|row| !row.student.canvas_id.is_empty()),
            Platform::Brightspace => self.has_uploads_from(platform) || roster.is_of_brightspace,
            _ => self.has_uploads_from(platform),
        };
        // Nothing tells which platform a class with a plain roster uses.
        let is_offered = self.is_of_class && platform != Platform::Brightspace;
        if !is_used && !is_offered {
            return Vec::new();
        }
        let mut rows = rows.to_vec();
        if self.is_of_class && is_used && platform == Platform::Canvas {
            // A student who was added on the wall is not in Canvas.
            rows.retain(|row| !row.student.canvas_id.is_empty());
        }
        let has_cell = |grade: &Grade| {
            grade.is_exported() || (platform == Platform::Canvas && grade.status == Status::Excused)
        };
        let has_export = roster.assignments.iter().any(|assignment| assignment.platform == platform);
        let mut files = Vec::new();
        for table in tables(name, columns, &rows, &has_cell) {
            let text = match platform {
                Platform::Canvas => canvas(&table),
                Platform::Brightspace => brightspace(&table),
                _ => moodle(&table),
            };
            let has_worksheets = table.columns.iter().all(|column| !column.platform.worksheets.is_empty());
            let is_alternative = !is_used || (platform == Platform::Moodle && has_worksheets);
            let is_compared = is_alternative || has_export;
            files.push(Export { name: table.file_name, text, is_alternative, is_compared });
        }
        files
    }

    /// Uploads count only with a roster, which has the IDs that an import needs.
    fn has_uploads_from(&self, platform: Platform) -> bool {
        let submissions = self.labs.iter().flat_map(|lab| &lab.class.submissions);
        let mut sources = submissions.filter_map(|graded| graded.source.as_ref());
        self.has_roster() && sources.any(|source| source.platform == Some(platform))
    }
}

impl Grade {
    fn is_exported(&self) -> bool {
        self.score.is_some() && self.kept_in_platform.is_none()
    }
}

impl Column<'_> {
    /// Returns the header and the maximum of the assignment. If the platform has none, it offers to create it.
    fn assignment(&self, platform: Platform) -> (Option<&str>, f64) {
        let existing = self.platform.assignment(platform);
        let points_max =
            existing.and_then(|assignment| assignment.points_max).unwrap_or(f64::from(self.lab.points_max()));
        (existing.map(|assignment| assignment.header.as_str()), points_max)
    }

    fn cell(&self, row: &Row, points_max: f64) -> String {
        row.grades[self.index].cell(points_max / f64::from(self.lab.points_max().max(1)), "EX")
    }
}

/// Distributes the labs over tables. `PLATFORM.csv` has the first lab and those with the same students, and any other
/// lab has the file `PLATFORM-LAB.csv`.
fn tables<'a>(
    platform: &str,
    columns: &'a [Column<'a>],
    rows: &[&'a Row],
    has_cell: &dyn Fn(&Grade) -> bool,
) -> Vec<Table<'a>> {
    let mut tables: Vec<Table<'a>> = Vec::new();
    for column in columns {
        let is_listed = |row: &Row, column: &Column<'_>| has_cell(&row.grades[column.index]);
        let fits = |table: &Table<'_>| {
            rows.iter().all(|row| is_listed(row, column) == is_listed(row, table.columns[0]))
        };
        let rows: Vec<&Row> = rows.iter().copied().filter(|row| is_listed(row, column)).collect();
        let file_name = match tables.first_mut() {
            _ if rows.is_empty() => continue,
            Some(first) if fits(first) => {
                first.columns.push(column);
                continue;
            }
            Some(_) => format!("{platform}-{}.csv", column.lab.class.lab),
            None => format!("{platform}.csv"),
        };
        tables.push(Table { file_name, columns: vec![column], rows });
    }
    tables
}

fn csv_line<'a>(first: impl IntoIterator<Item = &'a str>, rest: impl Iterator<Item = String>) -> String {
    line(&first.into_iter().map(str::to_owned).chain(rest).collect::<Vec<_>>())
}

/// Canvas requires these five columns in this order. It finds a student by the id, else by the SIS ids, else by the
/// name. `Points Possible` overwrites the maximum of an assignment, so an existing maximum is kept.
fn canvas(table: &Table<'_>) -> String {
    let columns = || table.columns.iter().map(|column| (column, column.assignment(Platform::Canvas)));
    let titles = columns().map(|(column, (header, _))| header.unwrap_or(column.title).to_owned());
    let header = csv_line(["Student", "ID", "SIS User ID", "SIS Login ID", "Section"], titles);
    let maximums =
        csv_line(["Points Possible", "", "", "", ""], columns().map(|(_, (_, most))| most.to_string()));
    let students = table.rows.iter().map(|row| {
        let Student { name, canvas_id, number, login, section, .. } = &row.student;
        let ids = [name, canvas_id, number, login, section].map(String::as_str);
        csv_line(ids, columns().map(|(column, (_, most))| column.cell(row, most)))
    });
    [header, maximums].into_iter().chain(students).collect()
}

/// The file for Moodle's gradebook, where the instructor chooses the column that identifies the students.
fn moodle(table: &Table<'_>) -> String {
    let header = csv_line(
        ["Email address", "ID number", "Username"],
        table.columns.iter().map(|column| column.title.to_owned()),
    );
    let students = table.rows.iter().map(|row| {
        let Student { email, number, login, .. } = &row.student;
        let grades = table.columns.iter().map(|column| column.cell(row, f64::from(column.lab.points_max())));
        csv_line([email, number, login].map(String::as_str), grades)
    });
    [header].into_iter().chain(students).collect()
}

/// Brightspace finds a student by the number or by the login, and requires a last column of `#`.
fn brightspace(table: &Table<'_>) -> String {
    let by_number = table.rows.iter().all(|row| !row.student.number.is_empty());
    let columns = || table.columns.iter().map(|column| (column, column.assignment(Platform::Brightspace)));
    let titles = columns().map(|(column, (header, _))| {
        header.map_or_else(|| format!("{} Points Grade", column.title), str::to_owned)
    });
    let header = csv_line(
        [if by_number { "OrgDefinedId" } else { "Username" }],
        titles.chain(["End-of-Line Indicator".to_owned()]),
    );
    let students = table.rows.iter().map(|row| {
        let id = format!("#{}", if by_number { &row.student.number } else { &row.student.login });
        csv_line(
            [id.as_str()],
            columns().map(|(column, (_, most))| column.cell(row, most)).chain(["#".to_owned()]),
        )
    });
    [header].into_iter().chain(students).collect()
}

fn worksheet(
    worksheet: &Worksheet,
    column: &Column<'_>,
    rows: &[&Row],
    roster: &Roster,
    language: Language,
) -> String {
    let by_id: BTreeMap<&str, &Row> = rows.iter().map(|row| (row.student.id.as_str(), *row)).collect();
    // With hidden names, only the submission tells whose number it is.
    let by_number = rows.iter().filter_map(|row| {
        let source = column.lab.submission(&row.grades[column.index])?.source.as_ref()?;
        roster.receipt_of(source).and(source.number.as_deref()).map(|number| (number, *row))
    });
    let by_number: BTreeMap<&str, &Row> = by_number.collect();
    worksheet.with_grades(|number| {
        let listed = || {
            let student = &roster.students()[roster.receipt(number)?.student?];
            by_id.get(student.id.as_str())
        };
        let found = by_number.get(number).or_else(listed);
        let Some(row) = found.filter(|row| row.grades[column.index].is_exported()) else {
            return (String::new(), None);
        };
        let grade = worksheet.points_max.map(|points_max| column.cell(row, points_max));
        let comment = column.lab.comment(&row.grades[column.index], language);
        (grade.unwrap_or_default(), Some(html_escape(&comment)))
    })
}
