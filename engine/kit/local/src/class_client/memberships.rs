//! Reads and changes `classes.json`, the list of the classes that this computer has joined.

use std::collections::BTreeSet;
use std::fs;
use std::io::ErrorKind;

use labkit_files::Access;
use labkit_screen::{Failure, cannot_read, cannot_write};
use labkit_text::text;

use crate::class_client::membership::Membership;
use crate::class_client::server::Pulse;
use crate::storage::current_student;
use crate::storage::files::{lock, write_file};
use crate::storage::{CourseKey, State, Student};

/// Returns every membership. Without the file, there is none.
pub fn all() -> Result<Vec<Membership>, Failure> {
    let file = State::open()?.classes_file();
    match fs::read(&file) {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            Ok(Vec::new())
        }
        Err(error) => Err(cannot_read(&file, &error)),
        // The parser's message could quote a token.
        Ok(bytes) => serde_json::from_slice(&bytes).map_err(|_| {
            Failure::usage(text!("{file} is damaged", file = file.display()))
                .next(text!("delete it, then run labkit join with your link"))
        }),
    }
}

/// Returns the membership in the class of a course. A damaged list is an error, because the course may have a class.
pub fn find(course: &CourseKey) -> Result<Option<Membership>, Failure> {
    Ok(all()?.into_iter().find(|membership| membership.is_for(course)))
}

/// Changes the list under a lock.
pub fn change(edit: impl FnOnce(&mut Vec<Membership>)) -> Result<(), Failure> {
    let file = State::open()?.classes_file();
    let _lock = lock(&file.with_extension("lock")).map_err(|error| cannot_write(&file, &error))?;
    let mut memberships = all()?;
    edit(&mut memberships);
    let bytes = serde_json::to_vec_pretty(&memberships).expect("its paths are in UTF-8");
    write_file(&file, bytes, Access::Private)
}

/// Changes the stored membership in the class of a course, if there is one.
fn change_one(course: &CourseKey, edit: impl FnMut(&mut Membership)) -> Result<(), Failure> {
    change(|memberships| memberships.iter_mut().filter(|stored| stored.is_for(course)).for_each(edit))
}

/// Records that the student has got the announcements of a pulse, and the identity of the class.
pub fn note_pulse(membership: &Membership, pulse: &Pulse) {
    let ids: BTreeSet<u64> = pulse.announcements.iter().map(|announcement| announcement.id).collect();
    if ids.is_subset(&membership.announced) && membership.class_id.as_ref() == Some(&pulse.class) {
        return;
    }
    // After an error, the announcements are only shown again.
    let _ = change_one(&membership.course, |stored| {
        stored.announced.clone_from(&ids);
        stored.class_id = Some(pulse.class.clone());
    });
}

/// Stores whether the server refuses the record for reviews, and returns the value that was stored before.
pub(crate) fn set_record_refused(course: &CourseKey, is_refused: bool) -> bool {
    let mut was_refused = false;
    // An error only repeats the warning.
    let _ = change_one(course, |stored| {
        was_refused = std::mem::replace(&mut stored.is_record_refused, is_refused);
    });
    was_refused
}

/// Identifies the person at the terminal. `given` is the ID of the command line.
pub fn student_of(course: &CourseKey, given: Option<String>) -> Result<Student, Failure> {
    Ok(match find(course)? {
        Some(membership) => membership.student(),
        None => student_outside_class(course, given),
    })
}

/// Identifies the person at the terminal by the ID that is given, or else by the one that was entered last.
pub fn student_outside_class(course: &CourseKey, given: Option<String>) -> Student {
    given.or_else(|| current_student::id(course)).map_or(Student::Anonymous, Student::Named)
}
