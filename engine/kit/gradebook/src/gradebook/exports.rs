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
use labkit_submissions::roster::{Enrollment, Roster, Student, Worksheet};
use labkit_text::Language;

use super::platform::PlatformColumn;
use super::{Grade, Gradebook, GradedLab, Row, Status};
use crate::rules::Rules;

/// The platforms that import files, with the first word of these files' names.
pub(super) const PLATFORMS: [(Platform, &str); 3] =
    [(Platform::Canvas, "canvas"), (Platform::Moodle, "moodle"), (Platform::Brightspace, "brightspace")];

/// A file that a platform can import.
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

/// The assignment that receives a lab's grades.
struct ImportTarget<'a> {
    /// The header of its column. `None` if the platform has no such assignment, and offers to create it.
    header: Option<&'a str>,
    points_max: f64,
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
        let mut columns = Vec::new();
        for (index, lab) in self.labs.iter().enumerate() {
            let title = match &rules.of(&lab.class.lab).assignment {
                Some(title) => title,
                None => lab.class.title.for_language(language),
            };
            columns.push(Column { index, lab, title, platform: PlatformColumn::of(lab, roster, rules) });
        }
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
            // A student who was added on the class server is not in Canvas.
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

    /// Whether any submission came through a platform. Without a roster none counts, because an import needs its IDs.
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
    fn target(&self, platform: Platform) -> ImportTarget<'_> {
        let existing = self.platform.assignment(platform);
        let points_max = existing.and_then(|assignment| assignment.points_max);
        ImportTarget {
            header: existing.map(|assignment| assignment.header.as_str()),
            points_max: points_max.unwrap_or(f64::from(self.lab.points_max())),
        }
    }

    /// Formats a student's grade, scaled to an assignment with this maximum.
    fn cell(&self, row: &Row, points_max: f64) -> String {
        row.grades[self.index].cell(points_max / f64::from(self.lab.points_max().max(1)))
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
    let is_listed = |row: &Row, column: &Column<'_>| has_cell(&row.grades[column.index]);
    let mut tables: Vec<Table<'a>> = Vec::new();
    for column in columns {
        let listed: Vec<&Row> = rows.iter().copied().filter(|row| is_listed(row, column)).collect();
        if listed.is_empty() {
            continue;
        }
        if let Some(first) = tables.first_mut()
            && rows.iter().all(|row| is_listed(row, column) == is_listed(row, first.columns[0]))
        {
            first.columns.push(column);
            continue;
        }
        let file_name = if tables.is_empty() {
            format!("{platform}.csv")
        } else {
            format!("{platform}-{}.csv", column.lab.class.lab)
        };
        tables.push(Table { file_name, columns: vec![column], rows: listed });
    }
    tables
}

/// Writes the file for Canvas, which requires the first five columns in this order. It finds a student by the id, else
/// by the SIS ids, else by the name. `Points Possible` overwrites the maximum of an assignment, so an existing one is kept.
fn canvas(table: &Table<'_>) -> String {
    let mut header = ["Student", "ID", "SIS User ID", "SIS Login ID", "Section"].map(str::to_owned).to_vec();
    let mut maximums = ["Points Possible", "", "", "", ""].map(str::to_owned).to_vec();
    for column in &table.columns {
        let target = column.target(Platform::Canvas);
        header.push(target.header.unwrap_or(column.title).to_owned());
        maximums.push(target.points_max.to_string());
    }
    let mut csv = line(&header);
    csv.push_str(&line(&maximums));
    for row in &table.rows {
        let Student { name, canvas_id, number, login, section, .. } = &row.student;
        let mut cells = [name, canvas_id, number, login, section].map(String::clone).to_vec();
        for column in &table.columns {
            cells.push(column.cell(row, column.target(Platform::Canvas).points_max));
        }
        csv.push_str(&line(&cells));
    }
    csv
}

/// Writes the file for Moodle's gradebook, where the instructor chooses the column that identifies the students.
fn moodle(table: &Table<'_>) -> String {
    let mut header = ["Email address", "ID number", "Username"].map(str::to_owned).to_vec();
    header.extend(table.columns.iter().map(|column| column.title.to_owned()));
    let mut csv = line(&header);
    for row in &table.rows {
        let Student { email, number, login, .. } = &row.student;
        let mut cells = vec![email.clone(), number.clone(), login.clone()];
        for column in &table.columns {
            cells.push(column.cell(row, f64::from(column.lab.points_max())));
        }
        csv.push_str(&line(&cells));
    }
    csv
}

/// Writes the file for Brightspace, which finds a student by the number or by the login, and requires a last column of `#`.
fn brightspace(table: &Table<'_>) -> String {
    let has_numbers = table.rows.iter().all(|row| !row.student.number.is_empty());
    let id_header = if has_numbers { "OrgDefinedId" } else { "Username" };
    let mut header = vec![id_header.to_owned()];
    for column in &table.columns {
        header.push(match column.target(Platform::Brightspace).header {
            Some(existing) => existing.to_owned(),
            None => format!("{} Points Grade", column.title),
        });
    }
    header.push("End-of-Line Indicator".to_owned());
    let mut csv = line(&header);
    for row in &table.rows {
        let id = if has_numbers { &row.student.number } else { &row.student.login };
        let mut cells = vec![format!("#{id}")];
        for column in &table.columns {
            cells.push(column.cell(row, column.target(Platform::Brightspace).points_max));
        }
        cells.push("#".to_owned());
        csv.push_str(&line(&cells));
    }
    csv
}

/// Fills a Moodle worksheet with the grades and comments of a lab.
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
