//! Errors that authors of a book may see.

use std::fmt;
use std::path::{Path, PathBuf};

use thiserror::Error;

/// An error while building a book.
#[derive(Debug, Error)]
pub enum BookError {
    /// All directive errors of all chapters, one per line.
    #[error("{}", lines(.0))]
    Directives(Vec<DirectiveError>),
    #[error("{} is not a labkit book; choose an empty or new folder", .0.display())]
    NotABook(PathBuf),
    #[error("cannot {attempt} {}: {error}", path.display())]
    Files { attempt: &'static str, path: PathBuf, error: std::io::Error },
    #[error("mdBook: {0:#}")]
    MdBook(anyhow::Error),
    #[error("mdBook {0} is not supported; labkit requires mdBook 0.5")]
    UnsupportedMdBook(String),
    #[error("invalid preprocessor input: {0:#}")]
    Protocol(anyhow::Error),
}

/// A directive that cannot be expanded, with its position.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DirectiveError {
    /// Path of the chapter: `labs/2-etcd/kill-the-leader/README.md`.
    pub file: String,
    /// Line number, starting at 1.
    pub line: usize,
    pub message: String,
}

impl fmt::Display for DirectiveError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:{}: {}", self.file, self.line, self.message)
    }
}

impl BookError {
    pub(crate) fn files(attempt: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> BookError {
        let path = path.to_owned();
        move |error| BookError::Files { attempt, path, error }
    }
}

fn lines(errors: &[DirectiveError]) -> String {
    errors.iter().map(DirectiveError::to_string).collect::<Vec<_>>().join("\n")
}
