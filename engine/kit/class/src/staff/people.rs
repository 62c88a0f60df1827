//! Lists, corrects, drops and merges students, and replaces the roster.

use std::collections::BTreeMap;
use std::fs;
use std::sync::Arc;

use labkit_grader::class_folder::{
    Field, Member, describe_problems, follow_roster, roster_file, roster_files, shown_path,
};
use labkit_grader::{Enrollment, Roster, Student, class_work};
use labkit_text::text;

use super::Staff;
use crate::folder::Folder;
use crate::protocol::{
    CorrectRequest, DropRequest, Empty, Link, MergeRequest, People, Person, RosterEffect, StudentRequest,
};
use crate::refusal::Refusal;
use crate::room::ClassLab;
use crate::roster::{describe_change, effect};
use crate::students::tidy;

/// Maximum length of an ID, a name, an email address and a section, in characters.
const FIELD_LENGTH_MAX: usize = 200;

pub(super) fn list(staff: &Staff<'_>, _: Empty) -> Result<People, Refusal> {
    let folder = &staff.room.folder;
    let rosters: Vec<_> = roster_files(folder.path()).iter().map(|path| shown_path(path)).collect();
    let members = folder.members()?;
    let members: Vec<_> = members.distinct().collect();
    let person = |(member, namesake): (&&Member, Option<String>)| {
        let Student { id, name, email, section, former_ids, enrollment, .. } = member.student.clone();
        let is_added = enrollment == Enrollment::Unlisted && !rosters.is_empty();
        Person {
            key: member.key().to_owned(),
            id,
            name,
            email,
            section,
            former_ids,
            extra_minutes: member.extra_minutes,
            has_left: member.has_left(),
            differs_from_roster: !member.has_left() && (is_added || member.row.is_some()),
            namesake,
        }
    };
    let students = members.iter().zip(namesakes(&members)).map(person).collect();
    let assistants =
        staff.room.settings().assistants.iter().map(|assistant| assistant.name.clone()).collect();
    Ok(People { rosters, students, assistants })
}

/// Finds those who may be there twice: a participant who has joined again, or a student whose row was not recognized.
fn namesakes(members: &[&Member]) -> Vec<Option<String>> {
    // The one who stays is on the roster, or else has the name without a number.
    let rank = |member: &Member| {
        (member.student.enrollment != Enrollment::Listed, member.has_left(), member.student.name.len())
    };
    let mut first: BTreeMap<String, &Member> = BTreeMap::new();
    for member in members.iter().filter(|member| !member.student.name.is_empty()) {
        let known = first.entry(plain_name(member)).or_insert(member);
        if rank(member) < rank(known) {
            *known = member;
        }
    }
    let namesake = |member: &&Member| {
        let other = first.get(&plain_name(member))?;
        (other.key() != member.key() && member.student.enrollment != Enrollment::Listed)
            .then(|| other.key().to_owned())
    };
    members.iter().map(namesake).collect()
}

pub(super) fn correct(staff: &Staff<'_>, request: CorrectRequest) -> Result<Empty, Refusal> {
    let CorrectRequest { key, id, name, email, section } = request;
    let mut fields = Vec::new();
    for (field, typed) in
        [(Field::Id, id), (Field::Name, name), (Field::Email, email), (Field::Section, section)]
    {
        if let Some(typed) = typed {
            fields.push((field, tidy(&typed, FIELD_LENGTH_MAX)?));
        }
    }
    let Some(key) = key else { return add(staff, &fields) };
    staff.change_member(&key, |member| {
        for (field, value) in &fields {
            member.correct(*field, value);
        }
        require_unique_ids(&member.student, member.key(), &staff.room.folder.members()?.all)
    })
}

fn add(staff: &Staff<'_>, fields: &[(Field, String)]) -> Result<Empty, Refusal> {
    let folder = &staff.room.folder;
    let _lock = folder.lock_members()?;
    let others = folder.members()?.all;
    let mut member = Member::unlisted(new_student(fields, &others)?, others.iter());
    folder.store_member(&mut member)?;
    staff.room.session_of(member.clone());
    folder.write_links()?;
    staff.room.record(staff.change(text!("added the student")).of_student(member.key()));
    Ok(Empty {})
}

fn new_student(fields: &[(Field, String)], others: &[Member]) -> Result<Student, Refusal> {
    let value = |wanted: Field| {
        fields.iter().find(|(field, _)| *field == wanted).map(|(_, value)| value.clone()).unwrap_or_default()
    };
    let student = Student {
        number: value(Field::Id),
        name: value(Field::Name),
        email: value(Field::Email),
        section: value(Field::Section),
        ..Student::default()
    };
    let student = student.with_id();
    require_unique_ids(&student, "", others)?;
    Ok(student)
}

fn require_unique_ids(student: &Student, key: &str, members: &[Member]) -> Result<(), Refusal> {
    if student.id.is_empty() {
        return Err(Refusal::invalid(text!("A student needs an ID or a name.")));
    }
    for id in [&student.id, &student.email].into_iter().filter(|id| !id.is_empty()) {
        let mut others = members.iter().filter(|other| other.key() != key && other.merged_into.is_none());
        if let Some(other) = others.find(|other| other.student.has_id(id)) {
            let name = &other.student.name;
            return Err(Refusal::conflict(text!(
                "{id} already belongs to {name}. If they are one person, merge the two."
            )));
        }
    }
    Ok(())
}

pub(super) fn set_dropped(staff: &Staff<'_>, request: DropRequest) -> Result<Empty, Refusal> {
    staff.change_member(&request.key, |member| {
        member.is_dropped = request.is_dropped;
        // The roster must not drop the student again.
        if !request.is_dropped && member.student.enrollment == Enrollment::ListedEarlier {
            member.student.enrollment = Enrollment::Unlisted;
        }
        Ok(())
    })
}

/// Both links lead to the student who stays. The other one's files are kept as they are.
pub(super) fn merge(staff: &Staff<'_>, request: MergeRequest) -> Result<Empty, Refusal> {
    let room = staff.room;
    let folder = &staff.room.folder;
    let _lock = folder.lock_members()?;
    let mut other = staff.member(&request.key)?;
    let mut kept = staff.member(&request.into)?;
    if other.key() == kept.key() {
        return Err(Refusal::invalid(text!("Choose two different students.")));
    }
    if other.student.enrollment == Enrollment::Listed && kept.student.enrollment != Enrollment::Listed {
        std::mem::swap(&mut other, &mut kept);
    }
    let policy = room.policy.lock().clone();
    let course = room.course();
    let has_two = |lab: &&Arc<ClassLab>| {
        [&kept, &other].iter().all(|member| policy.override_of(member, &lab.known).is_some())
    };
    if let Some(lab) = course.labs.iter().find(has_two) {
        let lab = lab.name();
        return Err(Refusal::conflict(text!(
            "Both have an override for {lab}. Remove one of them first, under Deadlines."
        )));
    }
    let session = room.session_of(kept.clone());
    let other_folder = other.folder(folder.path());
    for lab in class_work::labs(&other_folder)? {
        let unknown = |_| {
            Refusal::conflict(text!(
                "{id} has work for {lab}, which is not in this course",
                id = other.student.id
            ))
        };
        room.store(&mut session.lock(), &*room.lab(&lab).map_err(unknown)?).absorb(&other_folder)?;
    }
    let what = text!("merged {id} into this student", id = other.student.id);
    kept.absorb(&mut other);
    folder.store_member(&mut kept)?;
    // Those who were merged into the other member before now lead to the one who stays.
    for mut earlier in folder.members()?.all {
        if earlier.merged_into.as_deref() == Some(other.key()) {
            earlier.merged_into.clone_from(&other.merged_into);
            folder.store_member(&mut earlier)?;
        }
    }
    folder.store_member(&mut other)?;
    room.change_settings(|settings| {
        for sitting in settings.exams.values_mut().flat_map(|exam| &mut exam.sittings) {
            for key in sitting.students.iter_mut().filter(|key| *key == other.key()) {
                *key = kept.key().to_owned();
            }
        }
        Ok(())
    })?;
    folder.write_links()?;
    room.reload_policy();
    room.record(staff.change(what).of_student(kept.key()));
    Ok(Empty {})
}

pub(super) fn link(staff: &Staff<'_>, request: StudentRequest) -> Result<Link, Refusal> {
    Ok(Link { link: staff.room.settings().join_link(&staff.member(&request.key)?.token) })
}

pub(super) fn revoke(staff: &Staff<'_>, request: StudentRequest) -> Result<Link, Refusal> {
    Ok(Link { link: staff.room.folder.revoke(staff.member(&request.key)?.key(), &staff.author)? })
}

impl Staff<'_> {
    pub(super) fn change_member(
        &self,
        key: &str,
        change: impl FnOnce(&mut Member) -> Result<(), Refusal>,
    ) -> Result<Empty, Refusal> {
        let folder = &self.room.folder;
        let _lock = folder.lock_members()?;
        let before = self.member(key)?;
        let mut member = before.clone();
        change(&mut member)?;
        folder.store_member(&mut member)?;
        self.room.session_of(member.clone());
        folder.write_links()?;
        if let Some(what) = describe_change(&before, &member) {
            self.room.record(self.change(what).of_student(key));
        }
        self.room.move_overrides([(&before, &member)].into_iter());
        Ok(Empty {})
    }

    /// Replaces the roster with this index, or adds one after the last.
    pub fn replace_roster(
        &self,
        index: usize,
        bytes: &[u8],
        is_preview: bool,
    ) -> Result<RosterEffect, Refusal> {
        let folder = &self.room.folder;
        let file_count = roster_files(folder.path()).len();
        if index > file_count {
            return Err(Refusal::not_found());
        }
        let mut roster = Roster::default();
        for position in 0..file_count.max(index + 1) {
            let path = roster_file(folder.path(), position);
            let content = if position == index { bytes.to_vec() } else { fs::read(&path)? };
            let name = shown_path(&path);
            roster.add(&name, &content).map_err(|problems| Refusal::invalid(describe_problems(&problems)))?;
        }
        if is_preview {
            let before = folder.members()?.all;
            return Ok(effect(&before, &follow_roster(before.clone(), &roster).members));
        }
        Folder::write_source(&roster_file(folder.path(), index), bytes)?;
        self.room.record(self.change(text!("replaced the roster")));
        self.room.follow(&roster, &self.author)
    }
}

/// Returns `kim` for `Kim (2)`.
fn plain_name(member: &Member) -> String {
    let name = &member.student.name;
    match name.strip_suffix(')').and_then(|name| name.rsplit_once(" (")) {
        Some((stem, number)) if number.parse::<u32>().is_ok() => stem.to_lowercase(),
        _ => name.to_lowercase(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(key: char, id: &str, name: &str, enrollment: Enrollment) -> Member {
        let student = Student { id: id.to_owned(), name: name.to_owned(), enrollment, ..Student::default() };
        Member { student, token: key.to_string().repeat(48), ..Member::default() }
    }

    #[test]
    fn namesakes_on_the_roster_are_two_people() {
        let members = [
            member('a', "kim (2)", "kim (2)", Enrollment::Unlisted),
            member('b', "Kim", "Kim", Enrollment::Unlisted),
            member('c', "1", "Lee", Enrollment::ListedEarlier),
            member('d', "2", "Lee", Enrollment::Listed),
            member('e', "3", "Lee", Enrollment::Listed),
        ];
        let found = namesakes(&Vec::from_iter(&members));
        assert_eq!(found, [Some("b".repeat(16)), None, Some("d".repeat(16)), None, None]);
    }

    #[test]
    fn a_new_student_needs_an_id_of_their_own() {
        let others = [member('a', "0104", "Ara", Enrollment::Listed)];
        let status = |field, value: &str| {
            new_student(&[(field, value.to_owned())], &others).err().map(|refusal| refusal.status.as_u16())
        };
        assert_eq!(
            [status(Field::Id, "104"), status(Field::Section, "A"), status(Field::Name, "Ara")],
            [Some(409), Some(400), None]
        );
    }
}
