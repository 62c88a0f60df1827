//! Finds the header of a roster, and the meaning of its columns. Platforms translate their headers, so a column that no
//! known header names is recognized by its cells.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::LazyLock;

use regex::Regex;
use unicode_normalization::UnicodeNormalization;

use crate::printable::readable;
use crate::roster::assignment::canvas_title;
use crate::roster::student::{Column, Enrollment, Student};
use crate::roster::table::Record;

/// Maximum number of title rows above the header.
pub(crate) const TITLE_ROWS_MAX: usize = 20;

// The headers of each field, in lower case and without blanks or punctuation. The first one that a table has is used.
const NUMBER: &str = "sisuserid orgdefinedid sid studentid studentnumber studentno idnumber 학번 id번호 matrikelnummer idnummer \
    numéroétudiant numérodidentification matricule matrícula matricola númerodeid 学籍番号 学号 學號 \
    rosteridentifier identifier id";
const LOGIN: &str =
    "sisloginid login loginid username userid netid 아이디 사용자아이디 anmeldename benutzername";
const EMAIL: &str = "email emailaddress mail 이메일 이메일주소 emailadresse courriel correo";
const NAME: &str = "fullname name studentname student 성명 이름 전체이름 학생 vollständigername nomcomplet \
    nombrecompleto 氏名 姓名";
const FIRST_NAME: &str = "firstname givenname vorname prénom nombre nome 名";
const LAST_NAME: &str = "lastname surname familyname 성 nachname nom apellidos apellido cognome sobrenome 姓";
const SECTION: &str = "section sections group groups 분반 모둠 그룹 gruppe groupe grupo";
const TEAM: &str = "team teamname groupname 팀 팀명 조";

/// A student number such as `20260001`, `2026-12345` or `s1234567`, but not a date.
static STUDENT_NUMBER: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"^[#']?[A-Za-z]{0,3}\d{2,}-?\d{2,}[A-Za-z]?$").expect("a constant"));

/// Gradescope lists the staff, too.
const STAFF_ROLES: [&str; 4] = ["instructor", "teacher", "ta", "reader"];

/// The length of a SHA-1 digest in hexadecimal digits.
const SHA1_LENGTH: usize = 40;

/// A name without a known header is looked for in this many of the first columns.
const NAME_COLUMNS_MAX: usize = 3;

/// The row of a table that is its header.
pub(crate) struct HeaderRow {
    pub index: usize,
    /// The number of its cells that name a known field.
    pub known_headers: usize,
}

/// The index of each field's column.
#[derive(Debug, Default)]
pub(crate) struct Columns {
    pub number: Option<usize>,
    login: Option<usize>,
    email: Option<usize>,
    github: Option<usize>,
    pub canvas_id: Option<usize>,
    name: Option<usize>,
    first_name: Option<usize>,
    last_name: Option<usize>,
    section: Option<usize>,
    team: Option<usize>,
    role: Option<usize>,
    /// The student's repository and the time of the submission, in the grades of GitHub Classroom.
    pub repository: Option<usize>,
    pub submitted: Option<usize>,
}

impl Columns {
    /// Returns the first row with the most known headers. Without any, the header is the row above the first email
    /// address or student number.
    pub fn find_header(records: &[Record]) -> Option<HeaderRow> {
        let top_rows = &records[..records.len().min(TITLE_ROWS_MAX + 1)];
        let candidates = top_rows.iter().enumerate().map(|(index, row)| HeaderRow {
            index,
            known_headers: Columns::of_header(row).identifying_count(),
        });
        if let Some(best) = candidates.min_by_key(|row| Reverse(row.known_headers))
            && best.known_headers > 0
        {
            return Some(best);
        }
        let has_id = |row: &Record| row.cells.iter().any(|cell| is_address(cell) || is_number(cell));
        // A title has only one cell.
        let has_two_cells =
            |row: &Record| matches!(&row.cells[..], [a, b, ..] if !a.is_empty() && !b.is_empty());
        let first_student = top_rows.iter().position(|row| has_two_cells(row) && has_id(row))?;
        let index = top_rows[..first_student].iter().rposition(has_two_cells)?;
        Some(HeaderRow { index, known_headers: 0 })
    }

    /// Reads the header, and looks for the other fields in the cells of the columns `searched`.
    pub fn of(header: &Record, rows: &[Record], searched: Range<usize>) -> Columns {
        let mut columns = Columns::of_header(header);
        // The first column of a worksheet has the participant number, which changes from assignment to assignment.
        columns.number = columns.number.filter(|column| *column >= searched.start);
        let rows: Vec<&Record> =
            rows.iter().filter(|row| !row.cell(Some(1)).is_empty() || row.cells.len() == 1).collect();
        columns.email = columns.email.or_else(|| columns.find_ids(&rows, searched.clone(), is_address));
        // Canvas and GitHub Classroom never translate their headers, and have numbers of their own.
        if columns.canvas_id.is_none() && columns.github.is_none() {
            let is_before_email = |column: &usize| columns.email.is_none_or(|email| *column < email);
            columns.number = columns
                .number
                .or_else(|| columns.find_ids(&rows, searched.clone(), is_number).filter(is_before_email));
        }
        if columns.has_ids() && columns.name.or(columns.first_name).or(columns.last_name).is_none() {
            columns.guess_names(&rows, searched);
        }
        columns
    }

    /// Finds an unassigned column in which most cells have the form of an id and differ from each other.
    fn find_ids(&self, rows: &[&Record], searched: Range<usize>, is_id: fn(&str) -> bool) -> Option<usize> {
        searched.filter(|column| !self.is_assigned(*column)).find(|column| {
            let cells = rows.iter().map(|row| row.cell(Some(*column)));
            let distinct: BTreeSet<&str> = cells.filter(|cell| is_id(cell)).collect();
            distinct.len() * 2 > rows.len()
        })
    }

    /// Takes the first unassigned column in which most cells look like names for the name. If the table begins with two
    /// such columns, the second has the family name.
    fn guess_names(&mut self, rows: &[&Record], searched: Range<usize>) {
        // Family names repeat, so these columns need not have different cells.
        let mut name_columns = searched.take(NAME_COLUMNS_MAX).filter(|column| {
            let name_count = rows.iter().filter(|row| is_name(row.cell(Some(*column)))).count();
            !self.is_assigned(*column) && name_count * 2 > rows.len()
        });
        let first = name_columns.next();
        let second = name_columns.next();
        self.name = first;
        if first == Some(0) && second == Some(1) {
            self.last_name = second;
        }
    }

    /// Finds the columns that have a known header.
    fn of_header(header: &Record) -> Columns {
        let plain =
            |cell: &String| cell.nfc().filter(|c| c.is_alphanumeric()).collect::<String>().to_lowercase();
        let headers: Vec<String> = header.cells.iter().map(plain).collect();
        let find =
            |names: &str| names.split(' ').find_map(|name| headers.iter().position(|header| header == name));
        let has_assignment = header.cells.iter().any(|cell| canvas_title(cell).is_some());
        let is_canvas =
            find("sisuserid sisloginid").is_some() || (has_assignment && find("section").is_some());
        let mut canvas_id = find("canvasuserid");
        if canvas_id.is_none() && is_canvas {
            canvas_id = find("id");
        }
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
            team: find(TEAM),
            role: find("role"),
            repository: find("studentrepositoryname"),
            submitted: find("submissiontimestamp"),
        }
    }

    fn ids(&self) -> [Option<usize>; 5] {
        [self.number, self.login, self.email, self.github, self.canvas_id]
    }

    /// Number of columns that identify a student.
    fn identifying_count(&self) -> usize {
        self.ids().into_iter().chain([self.name, self.first_name, self.last_name]).flatten().count()
    }

    fn is_assigned(&self, column: usize) -> bool {
        self.assigned().any(|assigned| assigned == column)
    }

    /// Returns the columns that describe the student.
    fn assigned(&self) -> impl Iterator<Item = usize> {
        let others = [self.name, self.first_name, self.last_name, self.section, self.team, self.role];
        self.ids().into_iter().chain(others).flatten()
    }

    /// The fields that the table has a column for.
    pub fn present(&self) -> Vec<Column> {
        let columns = [
            (Column::Name, self.name.or(self.first_name).or(self.last_name)),
            (Column::Number, self.number),
            (Column::Login, self.login),
            (Column::Email, self.email),
            (Column::Github, self.github),
            (Column::CanvasId, self.canvas_id),
            (Column::Section, self.section),
            (Column::Team, self.team),
        ];
        columns.into_iter().filter_map(|(column, index)| index.and(Some(column))).collect()
    }

    /// Whether the table identifies students by more than their names.
    pub fn has_ids(&self) -> bool {
        self.ids().iter().any(Option::is_some)
    }

    /// Whether a row directly below the header describes the assignments, as in the gradebooks of Canvas and Google
    /// Classroom. It has a label at most where a student has a name and an id.
    pub fn is_about_assignments(&self, row: &Record) -> bool {
        let has_only_label = self.assigned().all(|column| column == 0 || row.cell(Some(column)).is_empty());
        self.identifying_count() > 2
            && has_only_label
            && row.cells.iter().skip(1).any(|cell| !cell.is_empty())
    }

    /// Whether a row describes a student, and not the staff or Canvas's test student, whose login is a SHA-1 digest.
    pub fn is_student(&self, row: &Record) -> bool {
        let is_staff = STAFF_ROLES.contains(&row.cell(self.role).to_lowercase().as_str());
        let login = row.cell(self.login);
        let is_test_student = ["Student, Test", "Test Student"].contains(&self.name(row).as_str())
            || (login.len() == SHA1_LENGTH
                && login.bytes().all(|byte| byte.is_ascii_hexdigit())
                && row.cell(self.number).is_empty());
        let has_words = row.cells.iter().any(|cell| cell.contains(char::is_alphanumeric));
        has_words && !(is_staff || (self.canvas_id.is_some() && is_test_student))
    }

    pub fn student(&self, row: &Record) -> Student {
        let id = |column| parse_id(row.cell(column));
        let student = Student {
            id: String::new(),
            name: readable(self.name(row).as_ref()),
            number: id(self.number),
            login: id(self.login),
            email: id(self.email),
            github: id(self.github),
            canvas_id: id(self.canvas_id),
            section: readable(row.cell(self.section).as_ref()),
            team: readable(row.cell(self.team).as_ref()),
            enrollment: Enrollment::Listed,
            former_ids: Vec::new(),
        };
        student.with_id()
    }

    /// Joins the parts of the name. Beside one part, a column `Name` is the other part.
    fn name(&self, row: &Record) -> String {
        let (first, last) = match (self.first_name, self.last_name) {
            (None, None) => (self.name, None),
            (first, last) => (first.or(self.name), last.or(self.name)),
        };
        let first = row.cell(first);
        let last = row.cell(last);
        let is_korean = last.nfc().all(|c| matches!(c, '가'..='힣'));
        if is_korean { format!("{last}{first}") } else { format!("{first} {last}").trim().to_owned() }
    }
}

/// Returns the empty text for a cell that stands for no id.
fn parse_id(cell: &str) -> String {
    let normalized: String = cell.nfkc().collect();
    // Excel marks text with an apostrophe, and Brightspace marks ids with `#`.
    let id = normalized.trim_start_matches(['\'', '#']);
    if matches!(id, "-" | "N/A" | "n/a") {
        return String::new();
    }
    // A program that has read the ids as numbers may write 1001.0.
    let number = id.strip_suffix(".0").filter(|digits| digits.parse::<u64>().is_ok());
    readable(number.unwrap_or(id).as_ref())
}

fn is_address(cell: &str) -> bool {
    cell.contains('@')
}

fn is_number(cell: &str) -> bool {
    STUDENT_NUMBER.is_match(cell)
}

fn is_name(cell: &str) -> bool {
    cell.contains(char::is_alphabetic) && !cell.contains(|c: char| c.is_numeric() || c == '@')
}
