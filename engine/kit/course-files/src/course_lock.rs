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

/// How [`compare`] treats the labs that have changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnChange {
    Report,
    /// Records their new versions, and replaces a damaged file.
    Accept,
}

/// New labs are recorded at once. A change is reported until it is accepted.
pub fn compare(screen: &Screen, folder: &Path, on_change: OnChange) {
    let Ok(written) = load_course_file(&FolderFiles::new(folder)) else { return };
    let now = Lock::of(&written, &built_in_course());
    let path = folder.join(Lock::FILE);
    let shown = path.display();
    let earlier = match fs::read_to_string(&path) {
        Ok(text) => Lock::parse(&text),
        Err(error) => (error.kind() == ErrorKind::NotFound).then(Lock::default),
    };
    let new = match &earlier {
        _ if on_change == OnChange::Accept => now,
        None => return screen.warn(text!("{shown} is damaged; to write it again, run labkit lint --accept")),
        Some(earlier) => {
            let changes = now.changes_since(earlier);
            for change in &changes {
                screen.warn(change);
            }
            if !changes.is_empty() {
                screen.print_error(text!("Review these labs, and then run labkit lint --accept."));
            }
            now.keeping(earlier)
        }
    };
    if earlier.as_ref() == Some(&new) {
        return;
    }
    match write_atomically(&path, new.to_yaml().as_bytes(), 0o666) {
        Err(error) => screen.warn(cannot_write(&path, &error).message),
        Ok(()) if screen.json => {}
        Ok(()) => screen.print_prose(text!("Recorded the versions of the built-in labs in {shown}.")),
    }
}
