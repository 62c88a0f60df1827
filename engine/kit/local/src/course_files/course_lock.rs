//! Keeps `course.lock`, and says which of the built-in labs that a course refers to have changed since it was written.

use std::path::Path;

use labkit_course::{Lock, load_course_file};
use labkit_files::{Access, EditableFile, Replacement};
use labkit_screen::{Screen, cannot_read, cannot_write};
use labkit_text::text;

use crate::course_files::embedded::built_in_course;
use crate::course_files::folder_files::FolderFiles;

/// How [`compare`] treats the labs that have changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnChange {
    Report,
    /// Records their new versions, and replaces a damaged file.
    Accept,
}

/// Compares the built-in labs that a course uses with its `course.lock`, and updates the file.
///
/// New labs are recorded at once. A change is reported until it is accepted.
pub fn compare(screen: &Screen, folder: &Path, on_change: OnChange) {
    // The command that loads the course reports an invalid course.yaml.
    let Ok(course) = load_course_file(&FolderFiles::new(folder)) else { return };
    let current = Lock::of(&course, &built_in_course());
    let path = folder.join(Lock::FILE);
    let mut file = match EditableFile::read(&path) {
        Ok(file) => file,
        Err(error) => return screen.warn(cannot_read(&path, &error).message),
    };
    let recorded = parse_lock(&file);
    let updated = match (on_change, &recorded) {
        (OnChange::Accept, _) => current,
        (OnChange::Report, Some(recorded)) => {
            report_changes(screen, &current, recorded);
            current.keeping(recorded)
        }
        (OnChange::Report, None) => {
            let shown = path.display();
            screen.warn(text!("{shown} is damaged; to write it again, run labkit lint --accept"));
            return;
        }
    };
    if recorded.as_ref() == Some(&updated) {
        return;
    }
    match file.replace(updated.to_yaml(), Access::Usual) {
        Ok(Replacement::Done) if screen.json => {}
        Ok(Replacement::Done) => {
            let shown = path.display();
            screen.print_prose(text!("Recorded the versions of the built-in labs in {shown}."));
        }
        Ok(Replacement::ChangedMeanwhile) => compare(screen, folder, on_change),
        Err(error) => screen.warn(cannot_write(&path, &error).message),
    }
}

/// A missing file is empty, and a damaged one gives `None`.
fn parse_lock(file: &EditableFile) -> Option<Lock> {
    match file.content() {
        Some(content) => Lock::parse(str::from_utf8(content).ok()?),
        None => Some(Lock::default()),
    }
}

fn report_changes(screen: &Screen, current: &Lock, recorded: &Lock) {
    let changes = current.changes_since(recorded);
    for change in &changes {
        screen.warn(change);
    }
    if !changes.is_empty() {
        screen.print_error(text!("Review these labs, and then run labkit lint --accept."));
    }
}
