//! The set of records that is a student's work in one lab, and how copies of it merge.

use std::collections::BTreeMap;

use crate::entry::{Entry, EntryId, Moment, Receipt, Version};
use crate::error::WorkError;
use crate::home::KUBECONFIG;
use crate::record::{About, Changes, Computer, Key, Record, StoredEntry};
use crate::release::{NewerRelease, Release};
use crate::state::{State, edition_set_by};

/// Everything that a student has done in one lab. It contains the parent of each of its entries.
#[derive(Debug, Clone, PartialEq)]
pub struct Work {
    lab: String,
    records: BTreeMap<Key, Record>,
    /// The size of all lines.
    bytes: usize,
    /// The student in the header of the export that this work was read from.
    pub(crate) named_by_file: Option<String>,
}

/// The result of a merge.
#[derive(Debug, Default)]
pub struct Merged {
    pub changes: Changes,
    /// The number of lines that could not be read.
    pub damaged: usize,
    /// The number of records that were left out, because they refer to an entry that is missing. Their sender has it.
    pub orphans: usize,
}

impl Work {
    pub fn new(lab: &str) -> Work {
        Work { lab: lab.to_owned(), records: BTreeMap::new(), bytes: 0, named_by_file: None }
    }

    pub fn lab(&self) -> &str {
        &self.lab
    }

    /// Adds lines in any order, with their receipts. After an error, the work is unchanged.
    pub fn merge_lines(&mut self, lines: &[u8]) -> Result<Merged, WorkError> {
        let (records, damaged) = parse_lines(lines);
        Ok(Merged { damaged, ..self.merge_records(records)? })
    }

    /// Adds the records of another copy, and returns the lines that have changed.
    pub fn merge(&mut self, other: &Work) -> Result<Changes, WorkError> {
        Ok(self.merge_records(other.records().cloned().collect())?.changes)
    }

    /// Adds a student's lines on the class server. Their own receipts are ignored. Call [`Work::check_limits`] before the
    /// changes are stored.
    pub fn receive(&mut self, lines: &[u8], receipt: Receipt) -> Result<Merged, WorkError> {
        let (mut records, damaged) = parse_lines(lines);
        records.retain_mut(|record| match record {
            Record::Entry(entry) => {
                entry.receipt = Some(receipt);
                true
            }
            Record::Tail(tail) => !self.is_closed(tail.entry, receipt),
            _ => true,
        });
        Ok(Merged { damaged, ..self.merge_records(records)? })
    }

    /// Whether an entry arrived during an exam that has ended. Not even time passes in it then.
    pub(crate) fn is_closed(&self, id: EntryId, now: Receipt) -> bool {
        now.is_after_exam() && self.receipt(id).is_some_and(|receipt| !receipt.is_after_exam())
    }

    /// Adds records in any order. Fails before any change if they are from another lab or a newer release.
    pub(crate) fn merge_records(&mut self, mut records: Vec<Record>) -> Result<Merged, WorkError> {
        for record in &records {
            if let Record::About(About { made_with, lab }) = record {
                made_with.check_not_newer().map_err(WorkError::Newer)?;
                self.check_lab(lab)?;
            }
            if let Record::Entry(entry) = record
                && let Some(edition) = edition_set_by(&entry.content.difference)
            {
                NewerRelease::check_edition(edition).map_err(WorkError::Newer)?;
            }
        }
        records.sort_by_cached_key(Record::storage_key);
        let mut merged = Merged::default();
        for record in records {
            if self.has_parent_of(&record) {
                self.insert(record, &mut merged.changes);
            } else {
                merged.orphans += 1;
            }
        }
        self.finish(&mut merged.changes);
        Ok(merged)
    }

    pub(crate) fn check_lab(&self, lab: &str) -> Result<(), WorkError> {
        if lab != self.lab {
            return Err(WorkError::OtherLab { found: lab.to_owned(), expected: self.lab.clone() });
        }
        Ok(())
    }

    /// Whether the work has the entry that a record refers to, at the expected depth.
    fn has_parent_of(&self, record: &Record) -> bool {
        match record {
            Record::Entry(entry) => self.depth_below(entry.content.parent) == Some(entry.content.depth),
            Record::Tail(tail) => self.entry(tail.entry).is_some(),
            _ => true,
        }
    }

    /// Returns the depth of a child of `parent`, or `None` if the parent is unknown.
    pub(crate) fn depth_below(&self, parent: Option<EntryId>) -> Option<u32> {
        match parent {
            Some(parent) => Some(self.entry(parent)?.depth + 1),
            None => Some(0),
        }
    }

    /// Adds a record, unless the work has a later one with its key.
    pub(crate) fn insert(&mut self, record: Record, changes: &mut Changes) {
        let key = record.key();
        if self.records.get(&key).is_some_and(|old| !record.replaces(old)) {
            return;
        }
        self.remove(&key, changes);
        let line = record.to_line();
        self.bytes += line.len() + 1;
        changes.0.insert(record.storage_key(), Some(line));
        self.records.insert(key, record);
    }

    pub(crate) fn remove(&mut self, key: &Key, changes: &mut Changes) {
        if let Some(record) = self.records.remove(key) {
            self.bytes -= record.to_line().len() + 1;
            changes.0.insert(record.storage_key(), None);
        }
    }

    /// Completes every change: stamps the work, and prunes it.
    pub(crate) fn finish(&mut self, changes: &mut Changes) {
        if changes.is_empty() {
            return;
        }
        let about = About { made_with: Release::current().without_build(), lab: self.lab.clone() };
        self.insert(Record::About(about), changes);
        self.prune(changes);
    }

    /// Returns all lines.
    pub fn lines(&self) -> Changes {
        self.missing_from(&Work::new(&self.lab))
    }

    /// Returns the lines of the entries, without files and computers.
    pub fn history_lines(&self) -> Changes {
        let history = self.records().filter(|record| matches!(record, Record::Entry(_) | Record::Tail(_)));
        Changes(history.map(|record| (record.storage_key(), Some(record.to_line()))).collect())
    }

    /// Returns all lines as the student's computers have sent them.
    pub fn lines_without_receipts(&self) -> Changes {
        let mut lines = Changes::default();
        for mut record in self.records().cloned() {
            if let Record::Entry(entry) = &mut record {
                entry.receipt = None;
            }
            lines.0.insert(record.storage_key(), Some(record.to_line()));
        }
        lines
    }

    /// The key under which a host stores an entry.
    pub fn key_of(&self, id: EntryId) -> Option<String> {
        self.get(&Key::Entry(id)).map(Record::storage_key)
    }

    /// Returns the lines that would change another copy.
    pub fn missing_from(&self, other: &Work) -> Changes {
        let missing =
            self.records.iter().filter(|(key, record)| other.get(key).is_none_or(|old| record.replaces(old)));
        Changes(missing.map(|(_, record)| (record.storage_key(), Some(record.to_line()))).collect())
    }

    /// Returns a copy that the student may pass on: without the kubeconfig, the records of computers, and receipts.
    pub fn shareable(&self) -> Work {
        let mut shared = Work::new(&self.lab);
        for mut record in self.records().cloned() {
            match &mut record {
                Record::Computer(_) => continue,
                Record::File(file) if file.path == KUBECONFIG => continue,
                Record::Entry(entry) => entry.receipt = None,
                _ => {}
            }
            shared.insert(record, &mut Changes::default());
        }
        shared
    }

    /// Returns only the work in an exam, or only the practice. A class server has both if a lab has been used for both.
    /// Files that have not changed since this part began belong to the other one.
    pub fn part(&self, is_exam: bool) -> Work {
        let is_mixed = self.entries().any(|(_, entry)| entry.is_exam != is_exam);
        let entries = self.entries().filter(|(_, entry)| entry.is_exam == is_exam);
        let began = entries.map(|(_, entry)| entry.moment.date).min();
        let records = self.records().filter(|record| match record {
            Record::Entry(entry) => entry.content.is_exam == is_exam,
            Record::File(file) if is_mixed => began.is_some_and(|began| file.changed >= began),
            _ => true,
        });
        let mut part = Work::new(&self.lab);
        part.merge_records(records.cloned().collect()).expect("the records have been merged before");
        part
    }

    /// The size of all lines.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    pub(crate) fn records(&self) -> impl ExactSizeIterator<Item = &Record> {
        self.records.values()
    }

    pub(crate) fn get(&self, key: &Key) -> Option<&Record> {
        self.records.get(key)
    }

    /// All entries, in the order of their IDs.
    pub fn entries(&self) -> impl Iterator<Item = (EntryId, &Entry)> {
        self.records().filter_map(|record| match record {
            Record::Entry(entry) => Some((entry.id, &entry.content)),
            _ => None,
        })
    }

    fn stored(&self, id: EntryId) -> Option<&StoredEntry> {
        let Record::Entry(entry) = self.get(&Key::Entry(id))? else { return None };
        Some(entry)
    }

    pub fn entry(&self, id: EntryId) -> Option<&Entry> {
        Some(&self.stored(id)?.content)
    }

    pub fn receipt(&self, id: EntryId) -> Option<Receipt> {
        self.stored(id)?.receipt
    }

    /// An entry, its parent, and so on.
    pub fn ancestry(&self, id: EntryId) -> impl Iterator<Item = (EntryId, &Entry)> {
        let path = std::iter::successors(self.stored(id), |entry| self.stored(entry.content.parent?));
        path.map(|entry| (entry.id, &entry.content))
    }

    /// The last moment at which the lab was saved at an entry.
    pub fn last_moment(&self, id: EntryId) -> Option<&Moment> {
        match self.get(&Key::Tail(id)) {
            Some(Record::Tail(tail)) => Some(&tail.moment),
            _ => Some(&self.entry(id)?.moment),
        }
    }

    /// An entry at its last moment.
    pub fn last_version(&self, id: EntryId) -> Option<Version> {
        Some(Version { entry: id, at_ms: self.last_moment(id)?.at_ms })
    }

    /// The version at which the student has left off, on any computer.
    pub fn latest(&self) -> Option<Version> {
        let (id, _) = self.entries().max_by_key(|(_, entry)| entry.recency())?;
        self.last_version(id)
    }

    /// Whether an entry has any work. After a return to the first task, all of it may be set aside for later ones.
    pub fn has_progress(&self, id: EntryId) -> bool {
        self.entry(id).is_some_and(|entry| !entry.is_blank())
            || self.state(id).is_ok_and(|state| state.has("later"))
    }

    /// The ID that the student has entered last. A correction applies to all earlier work.
    pub fn student(&self) -> Option<&str> {
        if let Some(student) = &self.named_by_file {
            return Some(student);
        }
        let named = self.entries().map(|(_, entry)| entry).filter(|entry| entry.student.is_some());
        named.max_by_key(|entry| entry.recency())?.student.as_deref()
    }

    /// The most points that the lab has shown in any attempt.
    pub fn points_reached(&self) -> u32 {
        self.entries().map(|(_, entry)| entry.moment.points).max().unwrap_or(0)
    }

    pub fn computer(&self, id: &str) -> Option<&Computer> {
        self.computers().find(|computer| computer.id == id)
    }

    pub(crate) fn computers(&self) -> impl Iterator<Item = &Computer> {
        self.records().filter_map(|record| match record {
            Record::Computer(computer) => Some(computer),
            _ => None,
        })
    }

    /// Rebuilds the snapshot of an entry, without its moment.
    pub(crate) fn state(&self, id: EntryId) -> Result<State, WorkError> {
        let path: Vec<_> = self.ancestry(id).collect();
        if path.is_empty() {
            return Err(WorkError::UnknownEntry(id));
        }
        let mut state = State::default();
        for (_, entry) in path.into_iter().rev() {
            state.apply(&entry.difference)?;
        }
        Ok(state)
    }
}

/// Returns the readable records, and the number of the other lines.
pub(crate) fn parse_lines(lines: &[u8]) -> (Vec<Record>, usize) {
    let mut records = Vec::new();
    let mut damaged = 0;
    for line in lines.split(|byte| *byte == b'\n').filter(|line| !line.trim_ascii().is_empty()) {
        match Record::parse(line) {
            Some(record) => records.push(record),
            None => damaged += 1,
        }
    }
    (records, damaged)
}
