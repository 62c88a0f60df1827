//! Lists, corrects, drops and merges students, and replaces the roster.

use std::collections::BTreeMap;
use std::fs;

use labkit_grader::class_folder::{
    Field, Member, describe_problems, follow_roster, roster_file, roster_files, shown_path,
};
use labkit_grader::class_work;
use labkit_submissions::roster::{Enrollment, Roster, Student};
use labkit_text::text;

use super::Staff;
use crate::folder::Folder;
use crate::protocol::{
    CorrectRequest, DropRequest, Empty, Link, MergeRequest, People, Person, RosterEffect, StudentRequest,
};
use crate::refusal::Refusal;
use crate::room::Room;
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

/// For each member, finds the key of another who may be the same person: a participant may have joined twice, or the
/// roster's row may not have been recognized.
fn namesakes(members: &[&Member]) -> Vec<Option<String>> {
    // The one who stays is on the roster, or else has the name without a number.
    let rank = |member: &Member| {
        (member.student.enrollment != Enrollment::Listed, member.has_left(), member.student.name.len())
    };
    let mut preferred: BTreeMap<String, &Member> = BTreeMap::new();
    for member in members.iter().filter(|member| !member.student.name.is_empty()) {
        let known = preferred.entry(plain_name(member)).or_insert(member);
        if rank(member) < rank(known) {
            *known = member;
        }
    }
    let namesake = |member: &&Member| {
        let other = preferred.get(&plain_name(member))?;
        (other.key() != member.key() && member.student.enrollment != Enrollment::Listed)
            .then(|| other.key().to_owned())
    };
    members.iter().map(namesake).collect()
}

/// Changes the given fields of a student. Without a key, adds a student with these fields.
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
        require_unique_ids(&member.student, Some(member.key()), &staff.room.folder.members()?.all)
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
    require_unique_ids(&student, None, others)?;
    Ok(student)
}

/// Fails if a student has no ID, or if another member has the same ID or email address. A new student has no key yet.
fn require_unique_ids(student: &Student, own_key: Option<&str>, members: &[Member]) -> Result<(), Refusal> {
    if student.id.is_empty() {
        return Err(Refusal::invalid(text!("A student needs an ID or a name.")));
    }
    for id in [&student.id, &student.email].into_iter().filter(|id| !id.is_empty()) {
        let mut others =
            members.iter().filter(|other| Some(other.key()) != own_key && other.merged_into.is_none());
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

/// Merges two members who are one person. Both links then lead to the one who stays, and the other's files are kept.
pub(super) fn merge(staff: &Staff<'_>, request: MergeRequest) -> Result<Empty, Refusal> {
    let room = staff.room;
    let folder = &room.folder;
    let _lock = folder.lock_members()?;
    let mut duplicate = staff.member(&request.key)?;
    let mut kept = staff.member(&request.into)?;
    if duplicate.key() == kept.key() {
        return Err(Refusal::invalid(text!("Choose two different students.")));
    }
    // The member who is on the roster stays, whichever was chosen.
    if duplicate.student.enrollment == Enrollment::Listed && kept.student.enrollment != Enrollment::Listed {
        std::mem::swap(&mut duplicate, &mut kept);
    }
    require_compatible_overrides(room, &kept, &duplicate)?;
    copy_work(room, &duplicate, &kept)?;
    let description = text!("merged {id} into this student", id = duplicate.student.id);
    kept.absorb(&mut duplicate);
    folder.store_member(&mut kept)?;
    redirect_earlier_merges(folder, &duplicate)?;
    folder.store_member(&mut duplicate)?;
    replace_in_sittings(room, duplicate.key(), kept.key())?;
    folder.write_links()?;
    room.reload_policy();
    room.record(staff.change(description).of_student(kept.key()));
    Ok(Empty {})
}

/// Fails if both members have an override for the same lab.
fn require_compatible_overrides(room: &Room, one: &Member, other: &Member) -> Result<(), Refusal> {
    let policy = room.policy.lock().clone();
    for lab in &room.course().labs {
        if policy.override_of(one, &lab.known).is_some() && policy.override_of(other, &lab.known).is_some() {
            let lab = lab.name();
            return Err(Refusal::conflict(text!(
                "Both have an override for {lab}. Remove one of them first, under Deadlines."
            )));
        }
    }
    Ok(())
}

/// Adds one member's work in all labs to that of another.
fn copy_work(room: &Room, from: &Member, to: &Member) -> Result<(), Refusal> {
    let session = room.session_of(to.clone());
    let source = from.folder(room.folder.path());
    for lab in class_work::labs(&source)? {
        let Ok(class_lab) = room.lab(&lab) else {
            let message = text!("{id} has work for {lab}, which is not in this course", id = from.student.id);
            return Err(Refusal::conflict(message));
        };
        room.store(&mut session.lock(), &class_lab).absorb(&source)?;
    }
    Ok(())
}

/// Makes the members who were merged into `duplicate` earlier lead to the one who stays.
fn redirect_earlier_merges(folder: &Folder, duplicate: &Member) -> Result<(), Refusal> {
    for mut earlier in folder.members()?.all {
        if earlier.merged_into.as_deref() == Some(duplicate.key()) {
            earlier.merged_into.clone_from(&duplicate.merged_into);
            folder.store_member(&mut earlier)?;
        }
    }
    Ok(())
}

/// Gives a member's places in the sittings of exams to another member.
fn replace_in_sittings(room: &Room, old_key: &str, new_key: &str) -> Result<(), Refusal> {
    room.change_settings(|settings| {
        for sitting in settings.exams.values_mut().flat_map(|exam| &mut exam.sittings) {
            for key in sitting.students.iter_mut().filter(|key| *key == old_key) {
                *key = new_key.to_owned();
            }
        }
        Ok(())
    })
}

pub(super) fn link(staff: &Staff<'_>, request: StudentRequest) -> Result<Link, Refusal> {
    Ok(Link { link: staff.room.settings().join_link(&staff.member(&request.key)?.token) })
}

pub(super) fn revoke(staff: &Staff<'_>, request: StudentRequest) -> Result<Link, Refusal> {
    Ok(Link { link: staff.room.folder.revoke(staff.member(&request.key)?.key(), &staff.author)? })
}

impl Staff<'_> {
    /// Changes a member under the lock of the class's members, and records the change.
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
        let changes = if is_preview {
            let before = folder.members()?.all;
            effect(&before, &follow_roster(before.clone(), &roster).members)
        } else {
            folder.replace_roster(index, bytes)?;
            self.room.record(self.change(text!("replaced the roster")));
            self.room.follow(&roster, &self.author)?
        };
        Ok(RosterEffect { guesses: roster.guesses, ..changes })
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
