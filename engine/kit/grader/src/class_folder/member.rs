//! A student of a class. The key identifies the student for good: the number, the name and the link can all change.

use std::path::{Path, PathBuf};
use std::{fs, io};

use jiff::{SignedDuration, Timestamp};
use labkit_gradebook::stored::read_json;
use labkit_submissions::roster::table::Table;
use labkit_submissions::roster::{Enrollment, Student};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use super::{LINKS, STUDENT, STUDENT_COPY, WORK};

/// Length of a key, in hexadecimal digits.
pub const KEY_LENGTH: usize = 16;

/// The content of `student.json`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Member {
    /// Its `enrollment` says whether a roster lists the student, has listed the student, or never has.
    pub student: Student,
    /// The key, followed by a secret.
    pub token: String,
    #[serde(default)]
    pub extra_minutes: u32,
    /// From the oldest to the latest.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub extra_time_changes: Vec<ExtraTimeChange>,
    /// The ID under which the student's computers keep their work, if it is not the current one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub work_id: Option<String>,
    /// The student's row in the roster, if the instructor has corrected it on the wall.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub row: Option<Student>,
    /// Whether the instructor has dropped the student on the wall.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_dropped: bool,
    /// The key of the member who has taken over the work and the link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub merged_into: Option<String>,
}

/// A moment at which the instructor has changed a student's extra time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ExtraTimeChange {
    pub at: Timestamp,
    pub minutes_before: u32,
}

/// All members of a class, sorted by key.
#[derive(Debug, Default)]
pub struct Members {
    pub all: Vec<Member>,
    /// Names each damaged file.
    pub damage: Vec<Text>,
}

impl Member {
    /// The part of the token that identifies the member, and names the member's folder.
    pub fn key(&self) -> &str {
        self.token.get(..KEY_LENGTH).unwrap_or_default()
    }

    pub fn folder(&self, class: &Path) -> PathBuf {
        class.join(WORK).join(self.key())
    }

    /// The ID under which the student's work is kept. It never changes, no other member has it, and it selects the
    /// student's variants.
    pub fn work_id(&self) -> &str {
        self.work_id.as_deref().unwrap_or(&self.student.id)
    }

    pub fn set_extra_minutes(&mut self, minutes: u32, now: Timestamp) {
        if minutes != self.extra_minutes {
            self.extra_time_changes.push(ExtraTimeChange { at: now, minutes_before: self.extra_minutes });
            self.extra_minutes = minutes;
        }
    }

    /// Returns the end of a sitting that closes at this time for others. A change of the extra time applies only if it was
    /// made before the old or the new end.
    pub fn end_of_sitting(&self, closes: Timestamp) -> Timestamp {
        let with =
            |minutes: u32| closes.checked_add(SignedDuration::from_mins(minutes.into())).unwrap_or(closes);
        let changes = &self.extra_time_changes;
        let mut ends =
            changes.iter().map(|change| change.minutes_before).chain([self.extra_minutes]).map(with);
        let first = ends.next().unwrap_or(closes);
        changes
            .iter()
            .zip(ends)
            .fold(first, |end, (change, new)| if change.at < end.max(new) { new } else { end })
    }

    /// Whether the student was dropped, on the wall or from the roster.
    pub fn has_left(&self) -> bool {
        self.is_dropped || self.student.enrollment == Enrollment::ListedEarlier
    }

    /// Reads a member, from a copy if the file is damaged. Returns `None` if no member has this key.
    pub fn read(class: &Path, key: &str) -> io::Result<Option<Member>> {
        if !is_key(key) {
            return Ok(None);
        }
        read_json(&class.join(WORK).join(key).join(STUDENT))
            .or_else(|error| Member::recover(class, key).map(Some).ok_or(error))
    }

    /// Restores a member whose file is damaged: from its copy, or else from the list of links, because earlier
    /// releases have written no copy. The caller reports the original error if both fail.
    fn recover(class: &Path, key: &str) -> Option<Member> {
        let copy = read_json(&class.join(WORK).join(key).join(STUDENT_COPY));
        copy.ok().flatten().or_else(|| Member::of_links(class, key))
    }

    /// Restores a member from `links.csv`, which has only the ID, the name, the email address and the token.
    fn of_links(class: &Path, key: &str) -> Option<Member> {
        let bytes = fs::read(class.join(LINKS)).ok()?;
        let table = Table::decode(LINKS, &bytes).ok()?;
        for record in table.records(b',') {
            if let Ok([id, name, email, link]) = <[String; 4]>::try_from(record.cells)
                && let Some((_, token)) = link.rsplit_once("#join=")
                && token.starts_with(key)
            {
                let student = Student { id, name, email, ..Student::default() };
                return Some(Member { student, token: token.to_owned(), ..Member::default() });
            }
        }
        None
    }
}

impl Members {
    /// Reads all members. A damaged file affects only its own student.
    pub fn read(class: &Path) -> io::Result<Members> {
        let names = fs::read_dir(class.join(WORK))?
            .flatten()
            .filter_map(|entry| entry.file_name().into_string().ok());
        let mut keys: Vec<_> = names.collect();
        keys.sort();
        let mut members = Members::default();
        for key in keys {
            match read_json::<Member>(&class.join(WORK).join(&key).join(STUDENT)) {
                Ok(member) => members.all.extend(member.filter(|member| member.key() == key)),
                Err(error) => {
                    let error = error.to_string();
                    let recovered = Member::recover(class, &key);
                    members.damage.push(match &recovered {
                        Some(member) => text!(
                            "a file is damaged, so {id} is restored from a copy; check the student's extra time: {error}",
                            id = member.student.id
                        ),
                        None => text!("a file is damaged, so its student is left out; restore it from a backup: {error}"),
                    });
                    members.all.extend(recovered);
                }
            }
        }
        Ok(members)
    }

    /// The members who were not merged into others.
    pub fn distinct(&self) -> impl Iterator<Item = &Member> {
        self.all.iter().filter(|member| member.merged_into.is_none())
    }

    /// Finds a student by the ID, the login or the email address, or else by an earlier ID.
    pub fn find(&self, id: &str) -> Option<&Member> {
        let current = self.distinct().find(|member| member.student.has_id(id));
        current.or_else(|| self.distinct().find(|member| member.student.had_id(id)))
    }
}

fn is_key(name: &str) -> bool {
    name.len() == KEY_LENGTH && name.bytes().all(|byte| byte.is_ascii_hexdigit())
}
