//! Reads a book's sources and writes into its temporary folder, with errors that name the path.

use std::path::{Path, PathBuf};
use std::{fs, io};

use labkit_text::{Text, text};

use crate::error::BookError;

/// Lists the files below a folder by their relative paths, in order. Hidden files and npm's packages are left out.
pub(crate) fn list_files(folder: &Path) -> Result<Vec<PathBuf>, BookError> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).map_err(cannot_read(folder))? {
        let name = entry.map_err(cannot_read(folder))?.file_name();
        if name.to_string_lossy().starts_with('.') || name == "node_modules" {
            continue;
        }
        let path = folder.join(&name);
        if path.is_dir() {
            found.extend(list_files(&path)?.iter().map(|file| Path::new(&name).join(file)));
        } else {
            found.push(PathBuf::from(name));
        }
    }
    found.sort();
    Ok(found)
}

pub(crate) fn read_file(path: &Path) -> Result<Vec<u8>, BookError> {
    fs::read(path).map_err(cannot_read(path))
}

/// Writes a file, and creates its folder.
pub(crate) fn write_file(path: &Path, bytes: &[u8]) -> Result<(), BookError> {
    let folder = path.parent().unwrap_or(path);
    fs::create_dir_all(folder).and_then(|()| fs::write(path, bytes)).map_err(cannot_write(path))
}

/// Removes a folder if it exists.
pub(crate) fn remove(folder: &Path) -> Result<(), BookError> {
    if folder.exists() { fs::remove_dir_all(folder).map_err(cannot_write(folder)) } else { Ok(()) }
}

fn cannot_read(path: &Path) -> impl FnOnce(io::Error) -> BookError {
    move |error| {
        let path = path.display();
        let reason = Text::of_io_error(&error);
        BookError::Files(text!("cannot read {path}: {reason}"))
    }
}

pub(crate) fn cannot_write(path: &Path) -> impl FnOnce(io::Error) -> BookError {
    move |error| {
        let path = path.display();
        let reason = Text::of_io_error(&error);
        BookError::Files(text!("cannot write {path}: {reason}"))
    }
}
