//! The reasons for which work cannot be read or stored.

use labkit_text::{Text, text};

use crate::entry::EntryId;
use crate::limits::{BYTES_MAX, RECORDS_MAX};
use crate::release::NewerRelease;

#[derive(Debug)]
pub enum WorkError {
    /// The content is neither work, a journal nor a snapshot.
    Malformed(serde_json::Error),
    Newer(NewerRelease),
    OtherLab {
        found: String,
        expected: String,
    },
    /// Pruning cannot bring the work within its limits.
    TooLarge,
    /// The entry has been pruned, or belongs to other work.
    UnknownEntry(EntryId),
}

impl WorkError {
    /// `file` names the work in the message.
    pub fn message(&self, file: impl Into<Text>) -> Text {
        let file = file.into();
        match self {
            WorkError::Malformed(error) => text!("{file} is not a snapshot: {error}"),
            WorkError::Newer(newer) => newer.message(file),
            WorkError::OtherLab { found, expected } => {
                text!("{file} belongs to the lab {own}, not to {name}", own = found, name = expected)
            }
            WorkError::TooLarge => text!(
                "{file} exceeds the limit of {mib} MiB and {RECORDS_MAX} records for the work in one lab",
                mib = BYTES_MAX >> 20
            ),
            WorkError::UnknownEntry(id) => text!("{file} has no entry {id}", id = id.to_string()),
        }
    }
}

impl From<serde_json::Error> for WorkError {
    fn from(error: serde_json::Error) -> WorkError {
        WorkError::Malformed(error)
    }
}
