//! Why a folder was not written.

use std::io;
use std::path::{Path, PathBuf};

use labkit_text::{Text, text};

/// A message names at most this many conflicts.
const CONFLICTS_SHOWN_MAX: usize = 20;

#[derive(Debug)]
pub enum FolderError {
    Read {
        path: PathBuf,
        error: io::Error,
    },
    Write {
        path: PathBuf,
        error: io::Error,
    },
    /// Files of a person are in the way. There is at least one.
    Conflicts(Vec<Conflict>),
}

/// A file that labkit would have to replace or remove, but must not. Its path starts with the folder.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Conflict {
    /// labkit did not write it.
    Foreign(PathBuf),
    /// labkit wrote it, and someone has changed it since.
    Changed(PathBuf),
}

impl FolderError {
    /// Describes the error. Each conflict has a line.
    pub fn message(&self) -> Text {
        match self {
            FolderError::Read { path, error } => {
                text!(
                    "cannot read {path}: {reason}",
                    path = path.display(),
                    reason = Text::of_io_error(error)
                )
            }
            FolderError::Write { path, error } => {
                text!(
                    "cannot write {path}: {reason}",
                    path = path.display(),
                    reason = Text::of_io_error(error)
                )
            }
            FolderError::Conflicts(conflicts) => {
                let shown = conflicts.iter().take(CONFLICTS_SHOWN_MAX);
                let mut lines: Vec<Text> = shown.map(Conflict::message).collect();
                let count = conflicts.len() - lines.len();
                if count > 0 {
                    lines.push(text!("and {count} more"));
                }
                Text::joined(&lines, "\n")
            }
        }
    }

    pub(crate) fn reading(path: &Path) -> impl FnOnce(io::Error) -> FolderError {
        move |error| FolderError::Read { path: path.to_owned(), error }
    }

    pub(crate) fn writing(path: &Path) -> impl FnOnce(io::Error) -> FolderError {
        move |error| FolderError::Write { path: path.to_owned(), error }
    }
}

impl Conflict {
    pub fn path(&self) -> &Path {
        let (Conflict::Foreign(path) | Conflict::Changed(path)) = self;
        path
    }

    fn message(&self) -> Text {
        let path = self.path().display();
        match self {
            Conflict::Foreign(_) => text!("{path} already exists, and labkit did not write it"),
            Conflict::Changed(_) => text!("{path} was changed after labkit wrote it"),
        }
    }
}
