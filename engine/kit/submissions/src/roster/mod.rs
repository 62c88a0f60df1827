//! The students of a course, from the exports of learning platforms or from plain CSV files. Several files may describe
//! the same student.
//!
//! - [`table`]: encodings and separators. `columns`: headers. `worksheet`: Moodle's grading worksheet.
//! - `file`: the students of one file. `student`: their identifiers. `assignment`: their grades in a platform.
//!
//! Invariant: a name never matches a student who has a different identifier of the same kind.

mod assignment;
mod columns;
mod file;
mod student;
pub mod table;
#[cfg(test)]
mod tests;
mod worksheet;

use std::collections::{BTreeMap, BTreeSet};

use file::{PROBLEMS_MAX, RosterEntry, RosterFile};
use labkit_notation::diagnostic::Diagnostic;
use labkit_reports::report::{Platform, Source};
use labkit_text::{Text, text};
use student::name_keys;

pub use crate::names::id_key;
pub use assignment::Assignment;
pub use student::{Column, Enrollment, Student, contains_name, is_same_alias, is_same_name, team_key};
pub use worksheet::Worksheet;

/// A shorter part of a file name is more likely the number of a lab or a copy than an id.
const ID_LENGTH_MIN: usize = 3;
/// Minimum length of a number within a word that is taken for an id.
const NUMBER_LENGTH_MIN: usize = 5;

/// The students of a course, with indexes to find them. A student is referred to by the position in [`Roster::students`].
#[derive(Debug, Clone, Default)]
pub struct Roster {
    /// In a class: the key of the member who has each ID.
    pub member_keys: BTreeMap<String, String>,
    students: Vec<Student>,
    /// The columns of the files that list each student.
    columns: BTreeSet<(usize, Column)>,
    by_id: BTreeMap<String, usize>,
    by_canvas_id: BTreeMap<String, usize>,
    by_name: BTreeMap<String, BTreeSet<usize>>,
    /// By the [`team_key`] of the name, as is `by_section`.
    by_team: BTreeMap<String, BTreeSet<usize>>,
    by_section: BTreeMap<String, BTreeSet<usize>>,
    /// By Moodle's participant number, or by the name of the repository in GitHub Classroom.
    receipts: BTreeMap<String, Receipt>,
    pub worksheets: Vec<Worksheet>,
    pub assignments: Vec<Assignment>,
    pub is_of_brightspace: bool,
    /// Names the files whose encoding was guessed.
    pub guesses: Vec<Text>,
}

/// A platform's record of one submission.
#[derive(Debug, Clone)]
pub struct Receipt {
    /// The index of the student, if the roster has them.
    pub student: Option<usize>,
    /// Empty if Moodle hides it.
    name: String,
    /// Moodle's word for "participant", which replaces hidden names.
    pseudonym: String,
    submitted: Option<String>,
    pub due: Option<String>,
    /// The grade that the platform has.
    pub grade: Option<String>,
    /// When the grade was entered, as Moodle writes it.
    pub graded: Option<String>,
}

impl Receipt {
    /// Adds the times to the description of a submission.
    pub fn complete(&self, source: &mut Source) {
        if self.submitted.is_some() {
            source.submitted.clone_from(&self.submitted);
            source.is_commit_time = false;
        }
        source.due = self.due.clone().or(source.due.take());
    }
}

/// The students who fit a description, as indexes.
#[derive(Debug, PartialEq, Eq)]
pub enum Match {
    Id(usize),
    Name(usize),
    /// Nobody, or several students with that name.
    Unclear(Vec<usize>),
}

impl Roster {
    /// Adds the students of a file.
    pub fn add(&mut self, file: &str, bytes: &[u8]) -> Result<(), Vec<Diagnostic>> {
        self.merge(RosterFile::read(file, bytes)?, true)
    }

    /// Reads a CSV file that was downloaded with the submissions. Returns `false` unless it is a Moodle worksheet or the
    /// grades of GitHub Classroom. Its students are added only if `enrolls` is set.
    pub fn add_receipts(&mut self, file: &str, bytes: &[u8], enrolls: bool) -> Result<bool, Vec<Diagnostic>> {
        match RosterFile::read(file, bytes) {
            Ok(parsed) if parsed.entries.iter().any(|entry| entry.submission.is_some()) => {
                self.merge(parsed, enrolls).map(|()| true)
            }
            // A download may contain any CSV file, so one that is not a valid roster is no error.
            _ => Ok(false),
        }
    }

    /// Whether a file is an export of Canvas or Brightspace with grades that no roster has.
    pub fn lacks_grades_of(&self, file: &str, bytes: &[u8]) -> bool {
        let is_new = |assignment: &Assignment| !self.assignments.contains(assignment);
        RosterFile::read(file, bytes).is_ok_and(|parsed| parsed.assignments.iter().any(is_new))
    }

    /// Adds the students of an earlier run who are not listed in any file. Returns their number.
    pub fn keep_earlier<'a>(&mut self, students: impl Iterator<Item = &'a Student>) -> usize {
        let is_missing =
            |student: &&Student| self.by_id(&student.id).is_none() && self.find(student).index().is_none();
        let missing: Vec<Student> = students.filter(is_missing).cloned().collect();
        let count = missing.len();
        for student in missing {
            self.insert(Student { enrollment: Enrollment::ListedEarlier, ..student });
        }
        count
    }

    /// Replaces the students by the members of a class. `new_indexes` has the new index of each current student.
    pub fn replace_students(
        &mut self,
        students: impl Iterator<Item = Student>,
        new_indexes: &[Option<usize>],
    ) {
        let Roster { mut receipts, worksheets, assignments, is_of_brightspace, guesses, .. } =
            std::mem::take(self);
        for receipt in receipts.values_mut() {
            receipt.student = receipt.student.and_then(|index| new_indexes[index]);
        }
        *self = Roster { receipts, worksheets, assignments, is_of_brightspace, guesses, ..Roster::default() };
        for student in students {
            let key = student.key();
            let index = self.insert(student);
            // Another member may still have this ID as a login or an address.
            self.by_id.insert(key, index);
        }
        for (index, student) in self.students.iter().enumerate() {
            for former in &student.former_ids {
                self.by_id.entry(id_key(former)).or_insert(index);
            }
        }
    }

    /// Returns the ID that a student has now.
    pub fn current_id<'a>(&'a self, id: &'a str) -> &'a str {
        self.by_id(id).map_or(id, |index| &self.students[index].id)
    }

    /// Returns a warning if the id of a student of an earlier run now belongs to someone else.
    pub fn reassignment(&self, earlier: &Student) -> Option<Text> {
        let current = &self.students[self.by_id(&earlier.id)?];
        let id = &earlier.id;
        let before = &earlier.name;
        let now = &current.name;
        are_different_people(earlier, current).then(|| {
            text!("the id {id} belonged to {before} and now belongs to {now}, so their grades share one row; if they are different students, give them unique ids and grade both groups into a new folder")
        })
    }

    /// Whether a file has the times of submissions.
    pub fn has_receipts(&self) -> bool {
        !self.receipts.is_empty()
    }

    pub fn students(&self) -> &[Student] {
        &self.students
    }

    /// Whether a file has this cell for the student with this index, even if it is empty.
    pub fn has_cell(&self, index: usize, column: Column) -> bool {
        self.columns.contains(&(index, column))
    }

    /// Adds the rows of a file to the matching students. Other rows become new students if `enrolls` is
    /// set.
    fn merge(&mut self, file: RosterFile<'_>, enrolls: bool) -> Result<(), Vec<Diagnostic>> {
        let known_before = self.students.len();
        let mut problems = Vec::new();
        for RosterEntry { record, student, submission, receipt } in file.entries {
            let index = match self.find(&student) {
                Match::Id(index) if are_different_people(&self.students[index], &student) => {
                    let id = &student.id;
                    let name = &self.students[index].name;
                    let message = text!("another roster gives the id {id} to {name}");
                    if problems.len() < PROBLEMS_MAX {
                        problems.push(file.table.problem(&record, message));
                    }
                    None
                }
                Match::Id(index) => Some(self.complete(index, student)),
                // Within one file, equal names belong to different students.
                Match::Name(index) if index < known_before => Some(self.complete(index, student)),
                // The receipt belongs to one of several known students, so it must not add another.
                Match::Unclear(namesakes)
                    if submission.is_some() && namesakes.iter().any(|index| *index < known_before) =>
                {
                    None
                }
                _ if enrolls && !student.id.is_empty() => Some(self.insert(student)),
                _ => None,
            };
            if let Some(index) = index {
                self.columns.extend(file.columns.iter().map(|column| (index, *column)));
            }
            self.receipts.extend(submission.map(|key| (key, Receipt { student: index, ..receipt })));
        }
        self.guesses.extend(file.table.guess);
        self.worksheets.extend(file.worksheet);
        self.assignments.extend(file.assignments);
        self.is_of_brightspace |= file.is_of_brightspace;
        if problems.is_empty() { Ok(()) } else { Err(problems) }
    }

    fn insert(&mut self, student: Student) -> usize {
        self.students.push(student);
        self.complete(self.students.len() - 1, Student::default())
    }

    /// Adds the fields of another description to a student, and indexes them.
    fn complete(&mut self, index: usize, other: Student) -> usize {
        let student = &mut self.students[index];
        // The identifier in GitHub Classroom is often a name.
        let names = [student.name.as_str(), other.name.as_str(), student.mailbox()].map(name_keys);
        let identifier = Some(&student.id).filter(|id| !id.contains(|c: char| c.is_ascii_digit()));
        for key in names.into_iter().chain(identifier.map(|id| name_keys(id))).flatten() {
            self.by_name.entry(key).or_default().insert(index);
        }
        for id in student.identifiers().chain(other.identifiers()).chain([&student.id]) {
            self.by_id.entry(id_key(id)).or_insert(index);
        }
        student.complete(other);
        for key in student.sections().map(team_key).filter(|key| !key.is_empty()) {
            self.by_section.entry(key).or_default().insert(index);
        }
        let team = team_key(&student.team);
        if !team.is_empty() {
            self.by_team.entry(team).or_default().insert(index);
        }
        if !student.canvas_id.is_empty() {
            self.by_canvas_id.insert(student.canvas_id.clone(), index);
        }
        index
    }

    pub fn by_id(&self, id: &str) -> Option<usize> {
        self.by_id.get(&id_key(id)).copied()
    }

    pub fn receipt(&self, submission: &str) -> Option<&Receipt> {
        self.receipts.get(submission)
    }

    /// Returns the row of a submission in a Moodle worksheet or in the grades of GitHub Classroom. The number of a team's
    /// folder may equal that of a participant, so the name must match, too.
    pub fn receipt_of(&self, source: &Source) -> Option<&Receipt> {
        let name = &source.name;
        match source.platform {
            Some(Platform::Moodle) => self.receipt(source.number.as_ref()?).filter(|receipt| {
                source.group.is_some()
                    || contains_name(name, &receipt.name)
                    || team_key(name) == team_key(&receipt.pseudonym)
            }),
            // A folder that is named after a student number is not a participant.
            None if name.parse::<u64>().is_err() => self.receipt(name),
            _ => None,
        }
    }

    /// Returns this roster with other teams.
    pub fn with_teams(&self, team_of: impl Fn(&Student) -> String) -> Roster {
        let mut roster = Roster { by_team: BTreeMap::new(), ..self.clone() };
        for index in 0..roster.students.len() {
            roster.students[index].team = team_of(&roster.students[index]);
            roster.complete(index, Student::default());
        }
        roster
    }

    /// Returns the members of a team.
    pub fn team(&self, name: &str) -> Option<&BTreeSet<usize>> {
        self.by_team.get(&team_key(name))
    }

    /// Like [`Roster::team`], for a platform's groups, which a roster may list as sections.
    pub fn team_or_section(&self, name: &str) -> Option<&BTreeSet<usize>> {
        self.team(name).or_else(|| self.by_section.get(&team_key(name)))
    }

    /// Finds a person by any identifier, else by name.
    pub fn find(&self, person: &Student) -> Match {
        let by_canvas_id = self.by_canvas_id.get(&person.canvas_id).copied();
        if let Some(index) = by_canvas_id.or_else(|| person.identifiers().find_map(|id| self.by_id(id))) {
            return Match::Id(index);
        }
        let keys = name_keys(&person.name);
        let namesakes: BTreeSet<usize> =
            keys.iter().filter_map(|key| self.by_name.get(key)).flatten().copied().collect();
        let namesakes: Vec<usize> =
            namesakes.into_iter().filter(|index| !self.students[*index].contradicts(person)).collect();
        if let [index] = namesakes[..] { Match::Name(index) } else { Match::Unclear(namesakes) }
    }

    /// Finds the student in the name of a folder or file: `203177`, `Sora Han`, `203177_Sora Han`, or a repository such
    /// as `lab-1-sorahan`.
    pub fn find_label(&self, label: &str) -> Match {
        if let Some(index) = self.by_id(label) {
            return Match::Id(index);
        }
        let by_name = self.find_name(label);
        if by_name != Match::Unclear(Vec::new()) {
            return by_name;
        }
        // Brightspace and Google Classroom put the name between dashes.
        let by_name_part = || label.split(" - ").find_map(|part| self.find_name(part).index());
        // An id within a longer label is no more certain than a name.
        self.find_id_within(label).or_else(by_name_part).map_or(by_name, Match::Name)
    }

    fn find_name(&self, name: &str) -> Match {
        self.find(&Student { name: name.to_owned(), ..Student::default() })
    }

    /// Finds an id that is a part of a label: its end after a hyphen, a word, or a number.
    fn find_id_within(&self, label: &str) -> Option<usize> {
        let endings = label.match_indices('-').map(|(hyphen, _)| &label[hyphen + 1..]);
        let words = label.split([' ', '_', '(', ')', '[', ']']);
        let plain_words = label.split(|c: char| !c.is_alphanumeric());
        let numbers =
            label.split(|c: char| !c.is_numeric()).filter(|number| number.len() >= NUMBER_LENGTH_MIN);
        let parts = endings.chain(words).chain(plain_words).chain(numbers);
        parts.filter(|part| part.len() >= ID_LENGTH_MIN).find_map(|part| self.by_id(part))
    }
}

impl Match {
    pub fn index(&self) -> Option<usize> {
        match self {
            Match::Id(index) | Match::Name(index) => Some(*index),
            Match::Unclear(_) => None,
        }
    }
}

/// Whether two rows have only the number in common, as in two groups that are both numbered from 1. The name on a GitHub
/// profile proves nothing.
fn are_different_people(a: &Student, b: &Student) -> bool {
    let is_named = |student: &Student| !student.name.is_empty() && student.github.is_empty();
    let shared = a.identifiers().filter(|id| b.identifiers().any(|other| id_key(id) == id_key(other)));
    let is_only_number = shared.map(String::as_str).eq([a.number.as_str()]);
    is_only_number && is_named(a) && is_named(b) && name_keys(&a.name).is_disjoint(&name_keys(&b.name))
}
