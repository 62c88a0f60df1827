//! Finds the header of a roster, and the meaning of its columns.

use unicode_normalization::UnicodeNormalization;

use super::student::{Enrollment, Student};
use super::table::Record;
use crate::submission_files::names::readable;

/// Maximum number of title rows above the header.
const TITLE_ROWS_MAX: usize = 20;

// The headers of each field, in lower case and without blanks or punctuation. The first one that a table has is used.
const NUMBER: &str = "sisuserid sid studentid studentnumber studentno idnumber 학번 matrikelnummer idnummer \
    numéroétudiant numérodidentification matricule matrícula matricola númerodeid 学籍番号 学号 學號 \
    rosteridentifier identifier id";
const LOGIN: &str =
    "sisloginid login loginid username userid netid 아이디 사용자아이디 anmeldename benutzername";
const EMAIL: &str = "email emailaddress mail 이메일 이메일주소 emailadresse courriel correo";
const NAME: &str = "fullname name studentname student 성명 이름 전체이름 학생 vollständigername nomcomplet \
    nombrecompleto 氏名 姓名";
const FIRST_NAME: &str = "firstname givenname vorname prénom nombre nome 名";
const LAST_NAME: &str = "lastname surname familyname 성 nachname nom apellidos apellido cognome sobrenome 姓";
const SECTION: &str = "section sections group groups 분반 gruppe groupe grupo";

/// Gradescope lists the staff, too.
const STAFF_ROLES: [&str; 4] = ["instructor", "teacher", "ta", "reader"];

/// The index of each field's column.
#[derive(Debug, Default)]
pub(super) struct Columns {
    pub number: Option<usize>,
    login: Option<usize>,
    email: Option<usize>,
    github: Option<usize>,
    pub canvas_id: Option<usize>,
    name: Option<usize>,
    first_name: Option<usize>,
    last_name: Option<usize>,
    section: Option<usize>,
    role: Option<usize>,
    /// The student's repository and the time of the submission, in the grades of GitHub Classroom.
    pub repository: Option<usize>,
    pub submitted: Option<usize>,
}

impl Columns {
    /// Returns the index of the row with the most known headers, and their number.
    pub fn find_header(records: &[Record]) -> Option<(usize, usize)> {
        let counts = records.iter().take(TITLE_ROWS_MAX + 1).map(|record| Columns::of_header(record).count());
        counts.enumerate().rev().max_by_key(|(_, count)| *count).filter(|(_, count)| *count > 0)
    }

    /// Reads the header. In any language, a column with an `@` in most cells holds the email addresses.
    pub fn of(header: &Record, rows: &[Record]) -> Columns {
        let columns = Columns::of_header(header);
        let has_addresses = |column: &usize| {
            rows.iter().filter(|row| row.cell(Some(*column)).contains('@')).count() * 2 > rows.len()
        };
        Columns { email: columns.email.or_else(|| (0..header.cells.len()).find(has_addresses)), ..columns }
    }

    fn of_header(header: &Record) -> Columns {
        let plain =
            |cell: &String| cell.nfc().filter(|c| c.is_alphanumeric()).collect::<String>().to_lowercase();
        let headers: Vec<String> = header.cells.iter().map(plain).collect();
        let find =
            |names: &str| names.split(' ').find_map(|name| headers.iter().position(|header| header == name));
        let has_assignment = header.cells.iter().any(|cell| canvas_assignment(cell).is_some());
        let is_canvas =
            find("sisuserid sisloginid").is_some() || (has_assignment && find("section").is_some());
        let canvas_id = find("id").filter(|_| is_canvas);
        Columns {
            number: find(NUMBER).filter(|number| Some(*number) != canvas_id),
            login: find(LOGIN),
            email: find(EMAIL),
            github: find("githubusername github"),
            canvas_id,
            name: find(NAME),
            first_name: find(FIRST_NAME),
            last_name: find(LAST_NAME),
            section: find(SECTION),
            role: find("role"),
            repository: find("studentrepositoryname"),
            submitted: find("submissiontimestamp"),
        }
    }

    /// Number of columns that identify a student.
    fn count(&self) -> usize {
        let ids = [self.number, self.login, self.email, self.github, self.canvas_id];
        ids.into_iter().chain([self.name, self.first_name, self.last_name]).flatten().count()
    }

    /// Whether the table identifies students by more than their names.
    pub fn has_ids(&self) -> bool {
        [self.number, self.login, self.email, self.github, self.canvas_id].iter().any(Option::is_some)
    }

    /// Whether a row describes a student, and not the staff, Canvas's test student or Canvas's assignments.
    pub fn is_student(&self, row: &Record) -> bool {
        let is_staff = STAFF_ROLES.contains(&row.cell(self.role).to_lowercase().as_str());
        let is_test_student = self.name(row) == "Student, Test" || self.name(row) == "Test Student";
        let is_about_assignments = row.cell(Some(0)) == "Points Possible" || row.cell(Some(0)).is_empty();
        let is_canvas_own = is_test_student || (is_about_assignments && row.cell(self.canvas_id).is_empty());
        let has_words = row.cells.iter().any(|cell| cell.contains(char::is_alphanumeric));
        has_words && !(is_staff || (self.canvas_id.is_some() && is_canvas_own))
    }

    pub fn student(&self, row: &Record) -> Student {
        let id = |column| match row.cell(column).trim_start_matches('\'') {
            "-" | "N/A" | "n/a" => String::new(),
            // A program that has read the ids as numbers may write 1001.0.
            id => {
                readable(id.strip_suffix(".0").filter(|id| id.parse::<u64>().is_ok()).unwrap_or(id).as_ref())
            }
        };
        let student = Student {
            id: String::new(),
            name: readable(self.name(row).as_ref()),
            number: id(self.number),
            login: id(self.login),
            email: id(self.email),
            github: id(self.github),
            canvas_id: id(self.canvas_id),
            section: readable(row.cell(self.section).as_ref()),
            enrollment: Enrollment::Listed,
        };
        student.with_id()
    }

    /// Joins the parts of the name. Beside one part, a column `Name` is the other part.
    fn name(&self, row: &Record) -> String {
        let (first, last) = match (self.first_name, self.last_name) {
            (None, None) => (self.name, None),
            (first, last) => (first.or(self.name), last.or(self.name)),
        };
        let (first, last) = (row.cell(first), row.cell(last));
        let is_korean = last.nfc().all(|c| matches!(c, '가'..='힣'));
        if is_korean { format!("{last}{first}") } else { format!("{first} {last}").trim().to_owned() }
    }
}

/// Returns the title in a header such as `Lab 1 (4711)`.
pub(crate) fn canvas_assignment(header: &str) -> Option<&str> {
    let (title, id) = header.strip_suffix(')')?.rsplit_once(" (")?;
    id.parse::<u64>().is_ok().then_some(title)
}

/// Parses points with a decimal point or a decimal comma.
pub(super) fn parse_points(cell: &str) -> Option<f64> {
    cell.replace(',', ".").parse().ok().filter(|points: &f64| points.is_finite() && *points > 0.0)
}
