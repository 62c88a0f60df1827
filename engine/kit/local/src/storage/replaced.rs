//! Keeps copies of files that labkit replaces although a person may have written them. The copies are in the data
//! folder, because a folder beside the originals could be published or committed with them.

use std::path::{Path, PathBuf};

use labkit_files::Files;
use labkit_screen::{Failure, Screen};
use labkit_text::text;

use crate::storage::files::create_files;
use crate::storage::state::State;

/// Copies files of a folder to `replaced/NAME-NUMBER`, and returns that path.
pub fn keep(folder: &Path, files: &Files) -> Result<PathBuf, Failure> {
    let root = State::open()?.replaced();
    let folder = folder.canonicalize().unwrap_or_else(|_| folder.to_owned());
    let name = folder.file_name().unwrap_or_default().to_string_lossy();
    let mut copies = (1..).map(|number: u64| root.join(format!("{name}-{number}")));
    let copy = copies.find(|copy| !copy.exists()).expect("the numbers do not end");
    create_files(&copy, files)?;
    Ok(copy)
}

/// Copies the `old` files of a folder that differ from the `new` ones, and says where the copies are.
pub fn keep_changed(screen: &Screen, folder: &Path, old: &Files, new: &Files) -> Result<(), Failure> {
    let mut changed = old.clone();
    changed.retain(|name, content| new.get(name) != Some(content));
    if changed.is_empty() {
        return Ok(());
    }
    let copy = keep(folder, &changed)?;
    if !screen.json {
        screen.print_prose(text!("The replaced files are kept in {copy}", copy = copy.display()));
    }
    Ok(())
}
