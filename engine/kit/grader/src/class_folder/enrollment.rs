//! Decides how the members of a class change with its roster, and with the instructor's corrections. Nothing here reads or
//! writes.
//!
//! A field changes when the roster changes it. So the instructor's correction lasts while the roster repeats its mistake.
//! An empty cell empties its field, and a missing column keeps it.
//!
//! Invariants: following the same roster twice changes nothing. No two distinct members have the same ID.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use labkit_submissions::roster::{Column, Enrollment, Roster, Student, id_key, is_same_name};

use super::Member;

/// The members after a roster.
#[derive(Debug)]
pub struct Enrolled {
    /// The given members in their order, followed by the new ones, which have no token yet.
    pub members: Vec<Member>,
    /// The index of the member for each row.
    pub(super) of_rows: Vec<usize>,
}

/// A field that the instructor can correct.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Field {
    Id,
    Name,
    Email,
    Section,
}

/// Updates the members from the rows of a roster. A row without a member adds one, and a member without a row is
/// marked as having left.
pub fn follow_roster(mut members: Vec<Member>, roster: &Roster) -> Enrolled {
    let rows = roster.students();
    let matches = match_rows(&members, rows);
    let matched: BTreeSet<_> = matches.iter().flatten().copied().collect();
    for (index, member) in members.iter_mut().enumerate() {
        if member.student.enrollment == Enrollment::Listed && !matched.contains(&index) {
            member.student.enrollment = Enrollment::ListedEarlier;
        }
    }
    for (row_index, index) in matches.iter().enumerate() {
        if let Some(index) = index {
            members[*index].follow(&rows[row_index], |column| roster.has_cell(row_index, column));
        }
    }
    let mut work_ids: BTreeSet<_> = members.iter().map(|member| id_key(member.work_id())).collect();
    let mut of_rows = Vec::new();
    for (row, index) in rows.iter().zip(matches) {
        of_rows.push(index.unwrap_or(members.len()));
        if index.is_none() {
            let member = Member::new(Student { enrollment: Enrollment::Listed, ..row.clone() }, &work_ids);
            work_ids.insert(id_key(member.work_id()));
            members.push(member);
        }
    }
    separate_ids(&mut members);
    Enrolled { members, of_rows }
}

impl Member {
    /// Creates a member without a token. `work_ids` are the keys of those that the others have.
    fn new(mut student: Student, work_ids: &BTreeSet<String>) -> Member {
        let work_id = Some(unused_id(&student.id, work_ids)).filter(|unused| *unused != student.id);
        student.former_ids.extend(work_id.clone());
        Member { student, work_id, ..Member::default() }
    }

    /// Creates a member without a token, whom no roster lists. The ID is numbered if it is taken.
    pub fn unlisted<'a>(student: Student, others: impl Iterator<Item = &'a Member>) -> Member {
        let mut ids = BTreeSet::new();
        let mut work_ids = BTreeSet::new();
        for other in others {
            ids.insert(other.student.key());
            work_ids.insert(id_key(other.work_id()));
        }
        let id = unused_id(&student.id, &ids);
        let name = if student.name == student.id { id.clone() } else { student.name.clone() };
        Member::new(Student { id, name, ..student }, &work_ids)
    }

    /// Applies the instructor's correction of one field, and remembers what the roster said.
    pub fn correct(&mut self, field: Field, value: &str) {
        let mut student = self.student.clone();
        if student.enrollment != Enrollment::Unlisted {
            self.row.get_or_insert_with(|| as_roster_row(&student));
        }
        let value = value.to_owned();
        // A student without a number is identified by the name or the address, so the ID changes with it.
        let changes_id = match field {
            Field::Id => true,
            Field::Name => student.id == student.name,
            Field::Email => student.id == student.email,
            Field::Section => false,
        };
        if changes_id {
            student.id.clone_from(&value);
        }
        match field {
            Field::Id => student.number = value,
            Field::Name => student.name = value,
            Field::Email => student.email = value,
            Field::Section => student.section = value,
        }
        self.set_student(student);
    }

    /// Takes over the IDs of another member, who is the same person.
    pub fn absorb(&mut self, other: &mut Member) {
        let ids = other.student.former_ids.iter().chain([&other.student.id]);
        let new: Vec<_> =
            ids.filter(|id| !self.student.has_id(id) && !self.student.had_id(id)).cloned().collect();
        self.student.former_ids.extend(new);
        self.extra_minutes = self.extra_minutes.max(other.extra_minutes);
        other.merged_into = Some(self.key().to_owned());
    }

    /// Takes over the cells of a roster row. A field that the instructor can correct changes only if its cell has
    /// changed.
    fn follow(&mut self, row: &Student, has_cell: impl Fn(Column) -> bool) {
        let mut row = as_roster_row(row);
        let mut before = self.row.take().unwrap_or_else(|| as_roster_row(&self.student));
        let mut student = Student { enrollment: Enrollment::Listed, ..self.student.clone() };
        let old_cells = before.cells().map(|(_, cell)| cell);
        let new_cells = row.cells().map(|(_, cell)| cell);
        for ((column, field), (old_cell, new_cell)) in
            student.cells().into_iter().zip(old_cells.into_iter().zip(new_cells))
        {
            let may_be_corrected =
                matches!(column, Column::Number | Column::Name | Column::Email | Column::Section);
            if !has_cell(column) {
                new_cell.clone_from(old_cell);
            } else if old_cell != new_cell || !may_be_corrected {
                field.clone_from(new_cell);
            }
        }
        let student = student.with_id();
        self.row = Some(row).filter(|row| *row != as_roster_row(&student));
        self.set_student(student);
    }

    /// Replaces the member's data. If the ID changes, the work stays under the old one.
    fn set_student(&mut self, mut student: Student) {
        if student.id != self.student.id {
            self.work_id.get_or_insert_with(|| self.student.id.clone());
            student.former_ids.retain(|former| *former != student.id);
            student.former_ids.push(self.student.id.clone());
        }
        self.student = student;
    }
}

/// A student as a row of a roster describes them.
fn as_roster_row(student: &Student) -> Student {
    Student { enrollment: Enrollment::Listed, former_ids: Vec::new(), ..student.clone() }
}

/// Returns the ID, or the first of `ID (2)`, `ID (3)` and so on that is not taken.
fn unused_id(id: &str, taken: &BTreeSet<String>) -> String {
    let mut ids = [id.to_owned()].into_iter().chain((2..).map(|number| format!("{id} ({number})")));
    ids.find(|id| !taken.contains(&id_key(id))).expect("the numbers do not end")
}

/// Numbers the ID of a member if the roster now gives it to another one.
fn separate_ids(members: &mut [Member]) {
    let mut distinct: Vec<_> = members.iter_mut().filter(|member| member.merged_into.is_none()).collect();
    distinct.sort_by_key(|member| member.student.enrollment != Enrollment::Listed);
    let mut all: BTreeSet<_> = distinct.iter().map(|member| member.student.key()).collect();
    let mut seen = BTreeSet::new();
    for member in distinct {
        let is_repeated = !seen.insert(member.student.key());
        if is_repeated {
            let id = unused_id(&member.student.id, &all);
            all.insert(id_key(&id));
            member.correct(Field::Id, &id);
        }
    }
}

/// A row and a member who may be the same person, as indexes. The better pair sorts first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Pair {
    likeness: Reverse<usize>,
    is_merged: bool,
    row: usize,
    member: usize,
}

/// Returns the member for each row. The pairs with the most in common are matched first, so that two students whose
/// numbers were swapped keep their work.
fn match_rows(members: &[Member], rows: &[Student]) -> Vec<Option<usize>> {
    let mut by_id: BTreeMap<String, BTreeSet<usize>> = BTreeMap::new();
    let mut names = BTreeSet::new();
    for (index, member) in members.iter().enumerate() {
        let ids = member.row.iter().chain([&member.student]).flat_map(keys);
        for id in ids.chain(member.student.former_ids.iter().map(|id| id_key(id))) {
            by_id.entry(id).or_default().insert(index);
        }
        names.insert(id_key(&member.student.name));
    }
    let mut pairs = Vec::new();
    for (row_index, row) in rows.iter().enumerate() {
        let row_keys = keys(row);
        let is_name_taken = names.contains(&id_key(&row.name));
        let lookups = row_keys.iter().cloned().chain([id_key(&row.name)]);
        let candidates: BTreeSet<_> = lookups.filter_map(|id| by_id.get(&id)).flatten().collect();
        for &index in candidates {
            let member = &members[index];
            if let Some(likeness) = likeness(member, row, &row_keys, is_name_taken) {
                let is_merged = member.merged_into.is_some();
                pairs.push(Pair { likeness: Reverse(likeness), is_merged, row: row_index, member: index });
            }
        }
    }
    pairs.sort();
    let mut matches = vec![None; rows.len()];
    let mut taken = BTreeSet::new();
    for pair in pairs {
        if matches[pair.row].is_none() && !taken.contains(&pair.member) {
            taken.insert(pair.member);
            matches[pair.row] = Some(pair.member);
        }
    }
    matches
}

/// Returns the keys of everything that identifies a student.
fn keys(student: &Student) -> BTreeSet<String> {
    let canvas = (!student.canvas_id.is_empty()).then(|| format!("canvas {}", student.canvas_id));
    student.identifiers().chain([&student.id]).map(|id| id_key(id)).chain(canvas).collect()
}

/// Rates how well a row fits a member: a shared identifier counts twice as much as the name. Returns `None` if the
/// row is another person's. `is_name_taken` tells whether some member has the row's name.
fn likeness(
    member: &Member,
    row: &Student,
    row_keys: &BTreeSet<String>,
    is_name_taken: bool,
) -> Option<usize> {
    let known = member.row.as_ref().unwrap_or(&member.student);
    let mut member_keys = keys(known);
    member_keys.extend(keys(&member.student));
    let shared = member_keys.intersection(row_keys).count();
    let has_same_name = [known, &member.student].iter().any(|student| is_same_name(&student.name, &row.name));
    let has_only_number = shared <= 1 && (shared == 0 || member_keys.contains(&id_key(&row.number)));
    let differs_apart_from_number = Student { number: String::new(), ..known.clone() }.contradicts(row);
    // A school gives a number to another student now and then.
    if has_only_number
        && !has_same_name
        && (differs_apart_from_number || (is_name_taken && !row.name.is_empty()))
    {
        return None;
    }
    // Namesakes are common, so a name alone only identifies a participant who had nothing else.
    let is_only_name = shared == 0 && !row.identifiers().any(|id| member.student.had_id(id));
    if is_only_name && known.identifiers().next().is_some() {
        return None;
    }
    Some(2 * shared + usize::from(has_same_name))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A row is `id,name,email`, unless the first line is a header.
    fn rows(lines: &[&str]) -> Roster {
        let header = if lines[0].contains("name") { "" } else { "id,name,email\n" };
        let mut roster = Roster::default();
        roster.add("roster.csv", format!("{header}{}", lines.join("\n")).as_bytes()).unwrap();
        roster
    }

    /// Follows a roster, and describes each member as `ID name (work ID)`.
    #[track_caller]
    fn check(members: Vec<Member>, roster: &[&str], expected: &[&str]) -> Vec<Member> {
        let members = follow_roster(members, &rows(roster)).members;
        let describe = |member: &Member| {
            let left = if member.has_left() { " left" } else { "" };
            format!("{} {} [{}]{left}", member.student.id, member.student.name, member.work_id())
        };
        assert_eq!(Vec::from_iter(members.iter().map(describe)), expected);
        assert_eq!(follow_roster(members.clone(), &rows(roster)).members, members, "the same roster again");
        members
    }

    fn class(roster: &[&str]) -> Vec<Member> {
        follow_roster(Vec::new(), &rows(roster)).members
    }

    #[test]
    fn a_corrected_number_or_name_keeps_the_student() {
        check(class(&["1,Ara,a@x"]), &["7,Ara,a@x"], &["7 Ara [1]"]);
        check(class(&["1,Arra"]), &["1,Ara"], &["1 Ara [1]"]);
        check(class(&["1,Ara,a@x"]), &["1,Ara,new@x"], &["1 Ara [1]"]);
        check(class(&["1,Ara,a@x"]), &["name,email", "Ara,a@x"], &["1 Ara [1]"]);
    }

    #[test]
    fn swapped_numbers_do_not_swap_the_work() {
        check(
            class(&["1,Ara,a@x", "2,Bomi,b@x"]),
            &["2,Ara,a@x", "1,Bomi,b@x"],
            &["2 Ara [1]", "1 Bomi [2]"],
        );
        let expected = ["1 (2) Ara [1] left", "2 (2) Bomi [2] left", "2 Ara [2 (2)]", "1 Bomi [1 (2)]"];
        check(class(&["1,Ara", "2,Bomi"]), &["2,Ara", "1,Bomi"], &expected);
    }

    #[test]
    fn another_person_inherits_nothing() {
        check(class(&["1,Ara,a@x"]), &["1,Bomi,b@x"], &["1 (2) Ara [1] left", "1 Bomi [1 (2)]"]);
        check(class(&["1,Kim"]), &["2,Kim"], &["1 Kim [1] left", "2 Kim [2]"]);
    }

    #[test]
    fn a_student_leaves_and_returns_with_the_row() {
        let members = check(class(&["1,Ara", "2,Bomi"]), &["2,Bomi"], &["1 Ara [1] left", "2 Bomi [2]"]);
        check(members, &["1,Ara", "2,Bomi"], &["1 Ara [1]", "2 Bomi [2]"]);
    }

    #[test]
    fn a_correction_lasts_until_the_roster_changes_that_field() {
        let mut members = class(&["1,Ara,a@x"]);
        members[0].correct(Field::Id, "7");
        let members = check(members, &["1,Ara Han,a@x"], &["7 Ara Han [1]"]);
        let members = check(members, &["8,Ara Han,a@x"], &["8 Ara Han [1]"]);
        assert_eq!(
            (&members[0].row, &members[0].student.former_ids[..]),
            (&None, &["1", "7"].map(String::from)[..])
        );
    }

    #[test]
    fn a_roster_finds_the_participants_of_a_workshop_by_name() {
        let named = |name: &str| Student { id: name.to_owned(), name: name.to_owned(), ..Student::default() };
        let ara = Member::unlisted(named("Ara"), [].iter());
        let namesake = Member::unlisted(named("ara"), [&ara].into_iter());
        check(vec![ara, namesake], &["1,Ara"], &["1 Ara [Ara]", "ara (2) ara (2) [ara (2)]"]);
    }

    #[test]
    fn an_empty_cell_empties_a_field_and_a_missing_column_keeps_it() {
        let groups = |member: &Member| format!("{},{}", member.student.section, member.student.team);
        let members = class(&["id,name,section,team", "1,Ara,A,red"]);
        let members = check(members, &["1,Ara"], &["1 Ara [1]"]);
        assert_eq!(groups(&members[0]), "A,red");
        let members = check(members, &["id,name,section,team", "1,Ara,,"], &["1 Ara [1]"]);
        assert_eq!(groups(&members[0]), ",");
    }
}
