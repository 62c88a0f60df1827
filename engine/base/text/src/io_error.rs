//! Carries a message through an [`io::Error`], which would otherwise keep only its English.

use std::fmt;
use std::io::{self, ErrorKind};

use crate::{Text, text};

#[derive(Debug)]
struct Reason(Text);

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.en)
    }
}

impl std::error::Error for Reason {}

impl Text {
    /// Creates an error from which [`Text::of_io_error`] returns this text.
    pub fn into_io_error(self, kind: ErrorKind) -> io::Error {
        io::Error::new(kind, Reason(self))
    }

    /// Translates labkit's own errors and the common ones of the system. English, and other errors, keep their text.
    pub fn of_io_error(error: &io::Error) -> Text {
        if let Some(Reason(text)) = error.get_ref().and_then(|inner| inner.downcast_ref::<Reason>()) {
            return text.clone();
        }
        let mut reason = match error.kind() {
            ErrorKind::AlreadyExists => text!("File exists"),
            ErrorKind::IsADirectory => text!("Is a directory"),
            ErrorKind::NotADirectory => text!("Not a directory"),
            ErrorKind::NotFound => text!("No such file or directory"),
            ErrorKind::PermissionDenied => text!("Permission denied"),
            ErrorKind::QuotaExceeded => text!("Disk quota exceeded"),
            ErrorKind::ReadOnlyFilesystem => text!("Read-only file system"),
            ErrorKind::StorageFull => text!("No space left on device"),
            _ => Text::default(),
        };
        reason.en = error.to_string();
        reason
    }
}
