//! `changes.jsonl`: one line for each change of the class, with its author. A student appears in it only as a key.

use std::fs::{self, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::path::PathBuf;

use jiff::Timestamp;
use labkit_files::{Access, replace};
use labkit_gradebook::stored::lock;
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use super::Folder;

pub(super) const CHANGES: &str = "changes.jsonl";

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Author {
    /// Whoever has the wall's link.
    Instructor,
    Assistant(String),
    /// Somebody has edited the roster, the policy or the course.
    File,
    Command,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Change {
    pub(crate) at: Timestamp,
    pub(crate) by: Author,
    pub(crate) what: Text,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) student: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) lab: Option<String>,
}

impl Author {
    pub(crate) fn describe(&self) -> Text {
        match self {
            Author::Instructor => text!("Instructor"),
            Author::Assistant(name) => Text::plain(name),
            Author::File => text!("Edited file"),
            Author::Command => text!("Command line"),
        }
    }
}

impl Change {
    pub fn new(by: &Author, what: Text) -> Change {
        Change { at: Timestamp::now(), by: by.clone(), what, student: None, lab: None }
    }

    pub fn of_student(self, key: &str) -> Change {
        Change { student: Some(key.to_owned()), ..self }
    }

    pub fn in_lab(self, lab: &str) -> Change {
        Change { lab: Some(lab.to_owned()), ..self }
    }
}

impl Folder {
    pub(crate) fn changes_file(&self) -> PathBuf {
        self.0.join(CHANGES)
    }

    pub fn record(&self, change: Change) -> io::Result<()> {
        let _lock = lock(&self.0, "changes")?;
        let mut file = OpenOptions::new().create(true).append(true).open(self.changes_file())?;
        let size = file.metadata()?.len();
        // Take back a part of the line, because it would make the next one unreadable.
        file.write_all((serde_json::to_string(&change)? + "\n").as_bytes())
            .inspect_err(|_| drop(file.set_len(size)))
    }

    /// Returns the changes, the oldest first. A line that a crash has cut is skipped.
    pub(crate) fn changes(&self) -> io::Result<Vec<Change>> {
        let bytes = match fs::read(self.changes_file()) {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            read => read?,
        };
        Ok(bytes.split(|byte| *byte == b'\n').filter_map(|line| serde_json::from_slice(line).ok()).collect())
    }

    pub(super) fn forget_changes(&self, keys: &[&str]) -> io::Result<()> {
        let _lock = lock(&self.0, "changes")?;
        let mut lines = String::new();
        for change in self.changes()? {
            if change.student.as_deref().is_none_or(|key| !keys.contains(&key)) {
                lines += &(serde_json::to_string(&change)? + "\n");
            }
        }
        replace(&self.changes_file(), lines, Access::Private)
    }
}
