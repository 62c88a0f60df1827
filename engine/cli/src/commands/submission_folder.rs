//! Writes the files of a submission, for `labkit submit`, `record` and `keep`.

use std::fs;
use std::path::{Path, PathBuf};

use labkit_commands::{Existing, submit};
use labkit_files::Files;
use labkit_local::storage::files::{create_files, folder_failure};
use labkit_local::storage::replaced;
use labkit_screen::{Failure, Screen, cannot_read};

use super::schema::schema;

/// Converts texts to the files of a submission in `folder`. The main file names its schema for editors.
pub(super) fn files(folder: &Path, texts: impl IntoIterator<Item = (String, String)>) -> Files {
    let mut files = Files::new();
    for (name, mut text) in texts {
        if name == submit::FILE
            && let Some(header) = schema("submission", &folder.join(&name))
        {
            text = format!("{header}\n{text}");
        }
        files.insert(PathBuf::from(name), text.into_bytes());
    }
    files
}

/// Adds the files to a folder. Its other files stay.
pub(super) fn write(
    screen: &Screen,
    folder: &Path,
    files: &Files,
    existing: Existing,
) -> Result<(), Failure> {
    if existing == Existing::Refuse {
        return create_files(folder, files);
    }
    let mut old = Files::new();
    for name in files.keys() {
        let path = folder.join(name);
        if path.is_file() {
            old.insert(name.clone(), fs::read(&path).map_err(|error| cannot_read(&path, &error))?);
        }
    }
    // The user has asked to replace the main file. A program beside it may have edits of theirs.
    let mut programs = old.clone();
    programs.remove(Path::new(submit::FILE));
    replaced::keep_changed(screen, folder, &programs, files)?;
    labkit_files::replace_files(folder, &old, files).map_err(folder_failure)
}
