//! The records of which work consists. Each is one line of JSON and has a key. Of two records with the same key, every copy
//! keeps the same one. In the order of their keys, each record follows those that it refers to, so a host can send work in
//! parts.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::entry::{Entry, EntryId, Moment, Receipt};
use crate::home::FileVersion;
use crate::journal::EndReason;
use crate::release::Release;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Record {
    About(About),
    Computer(Computer),
    Entry(Box<StoredEntry>),
    File(FileVersion),
    Tail(Tail),
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct About {
    pub made_with: Release,
    pub lab: String,
}

/// The parts of a [journal's header](crate::JournalHeader) that belong to one computer. No export contains them.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Computer {
    pub id: String,
    /// When one of the other fields last changed.
    pub changed: Timestamp,
    pub lab_argument: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<EndReason>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<u64>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct StoredEntry {
    pub id: EntryId,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub receipt: Option<Receipt>,
    pub content: Entry,
}

/// The last moment at which the lab was saved at an entry. Each save replaces it, so that waiting takes no space.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Tail {
    pub entry: EntryId,
    pub moment: Moment,
}

/// Identifies a record in memory.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Key {
    About,
    Computer(String),
    Entry(EntryId),
    File { path: String, computer: String },
    Tail(EntryId),
}

/// Lines for a host to store or send, by key. `None` removes a line.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Changes(pub BTreeMap<String, Option<String>>);

impl Record {
    /// Returns `None` for a damaged line.
    pub fn parse(line: &[u8]) -> Option<Record> {
        match serde_json::from_slice(line).ok()? {
            Record::Entry(entry) if entry.id != entry.content.id() => None,
            record => Some(record),
        }
    }

    pub fn to_line(&self) -> String {
        serde_json::to_string(self).expect("a record is plain data")
    }

    pub fn key(&self) -> Key {
        match self {
            Record::About(_) => Key::About,
            Record::Computer(computer) => Key::Computer(computer.id.clone()),
            Record::Entry(entry) => Key::Entry(entry.id),
            Record::File(file) => Key::File { path: file.path.clone(), computer: file.computer.clone() },
            Record::Tail(tail) => Key::Tail(tail.entry),
        }
    }

    /// The key under which a host stores the line.
    pub fn storage_key(&self) -> String {
        match self {
            Record::About(_) => "about".to_owned(),
            Record::Computer(computer) => format!("computer/{}", computer.id),
            Record::Entry(entry) => format!("entry/{:06}/{}", entry.content.depth, entry.id),
            Record::File(file) => format!("file/{}/{}", file.computer, file.path),
            Record::Tail(tail) => format!("tail/{}", tail.entry),
        }
    }

    /// Whether this record takes the place of another one with the same key.
    pub fn replaces(&self, old: &Record) -> bool {
        let order = match (self, old) {
            (Record::About(new), Record::About(old)) => new.made_with.cmp(&old.made_with),
            (Record::Computer(new), Record::Computer(old)) => new.changed.cmp(&old.changed),
            (Record::Entry(new), Record::Entry(old)) => {
                let is_earlier = new.receipt.is_some_and(|new| old.receipt.is_none_or(|old| new < old));
                return is_earlier && new.content == old.content;
            }
            (Record::File(new), Record::File(old)) => new.changed.cmp(&old.changed),
            (Record::Tail(new), Record::Tail(old)) => new.moment.date.cmp(&old.moment.date),
            _ => unreachable!("records with the same key have the same kind"),
        };
        self != old && order.then_with(|| self.to_line().cmp(&old.to_line())) == Ordering::Greater
    }
}

impl Changes {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds changes that were made after these.
    pub fn extend(&mut self, later: Changes) {
        self.0.extend(later.0);
    }

    /// The new lines, without line breaks.
    pub fn lines(&self) -> impl Iterator<Item = &str> {
        self.0.values().filter_map(Option::as_deref)
    }

    /// The new lines, each followed by a line break.
    pub fn to_text(&self) -> String {
        self.lines().flat_map(|line| [line, "\n"]).collect()
    }
}

/// Returns `date`, or the first millisecond after `previous` if the computer's clock is behind.
pub(crate) fn date_after(previous: Option<Timestamp>, date: Timestamp) -> Timestamp {
    let next = previous.and_then(|previous| previous.checked_add(jiff::SignedDuration::from_millis(1)).ok());
    next.map_or(date, |next| next.max(date))
}
