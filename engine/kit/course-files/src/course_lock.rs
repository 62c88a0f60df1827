//! Keeps `course.lock`, and says which of the built-in labs that a course refers to have changed since it was written.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use labkit_course::{Lock, load_course_file};
use labkit_screen::Screen;
use labkit_storage::files::{cannot_write, write_atomically};
use labkit_text::text;

use crate::embedded::built_in_course;
use crate::folder_files::FolderFiles;

/// The permissions of an ordinary file, before the umask.
const FILE_MODE: u32 = 0o666;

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
    let recorded = read_lock(&path);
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
    if recorded.as_ref() != Some(&updated) {
        write_lock(screen, &path, &updated);
    }
}

/// Reads the lock file. A missing one is empty, and a damaged or unreadable one gives `None`.
fn read_lock(path: &Path) -> Option<Lock> {
    match fs::read_to_string(path) {
        Ok(text) => Lock::parse(&text),
        Err(error) if error.kind() == ErrorKind::NotFound => Some(Lock::default()),
        Err(_) => None,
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

fn write_lock(screen: &Screen, path: &Path, lock: &Lock) {
    if let Err(error) = write_atomically(path, lock.to_yaml().as_bytes(), FILE_MODE) {
        screen.warn(cannot_write(path, &error).message);
    } else if !screen.json {
        let shown = path.display();
        screen.print_prose(text!("Recorded the versions of the built-in labs in {shown}."));
    }
}
