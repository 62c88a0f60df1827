//! The student's work while a lab runs. It outlives the lab's worlds, together with the records that are not stored yet.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_screen::Failure;
use labkit_text::text;
use labkit_work::{
    Cause, Changes, Cursor, EndReason, HomeFiles, Journal, JournalHeader, Replay, Version, Work, WorkError,
};

use super::options::LiveOptions;
use crate::home;
use crate::restart::grading_digest;
use crate::session::snapshot::Snapshot;

/// The computer on which a lab runs.
#[derive(Debug, Clone, Default)]
pub struct Computer {
    /// A random ID that the host keeps.
    pub id: String,
    /// The seed of the cluster's keys, if the host has no other place for it.
    pub secret: Option<u64>,
    /// Argument for `labkit start` that finds this lab from any folder.
    pub lab_argument: String,
}

#[derive(Debug)]
pub(super) struct OpenWork {
    pub work: Work,
    pub cursor: Cursor,
    /// The cause of the next entry.
    pub cause: Cause,
    /// The records that the host has not confirmed.
    pub unstored: Changes,
    /// The version at which the student had stopped the lab before this start.
    pub stopped: Option<Version>,
    /// The points of the earlier versions that were graded with this lab. Grading them again would give the same.
    pub replays: BTreeMap<Version, Replay>,
    computer: Computer,
    grading_digest: u64,
}

impl OpenWork {
    pub fn new(work: Work, computer: Computer, lab: &labkit_course::Lab) -> OpenWork {
        // `LiveOptions::begin` reports an entry that cannot be read. The student must still be able to start over.
        let cursor = work.open(&computer.id).unwrap_or_else(|_| work.open_without_entry(&computer.id));
        let end = work.computer(&computer.id).and_then(|computer| computer.end);
        OpenWork {
            cause: if cursor.entry().is_some() { Cause::Progress } else { Cause::Start },
            unstored: Changes::default(),
            stopped: if end == Some(EndReason::Stopped) { work.latest() } else { None },
            replays: BTreeMap::new(),
            grading_digest: grading_digest(lab),
            work,
            cursor,
            computer,
        }
    }

    /// The version that the running lab has saved last.
    pub fn current(&self) -> Option<Version> {
        self.work.last_version(self.cursor.entry()?)
    }

    pub(super) fn current_points(&self) -> u32 {
        let moment = self.cursor.entry().and_then(|entry| self.work.last_moment(entry));
        moment.map_or(0, |moment| moment.points)
    }

    /// Without `points`, the work keeps those that it had.
    pub fn record(&mut self, journal: &Journal<Snapshot>, points: Option<u32>) -> Result<(), WorkError> {
        let kept_points = if self.cause == Cause::Reset { 0 } else { self.current_points() };
        let before = self.cursor.entry();
        let changes =
            self.work.record(&mut self.cursor, journal, self.cause.clone(), points.unwrap_or(kept_points))?;
        self.unstored.extend(changes);
        // A command that has had no effect yet keeps its claim to the next entry.
        if self.cursor.entry() != before {
            self.cause = Cause::Progress;
        }
        Ok(())
    }

    /// Adds records from elsewhere. Returns the number of those that are damaged or lack their parent.
    pub fn merge(&mut self, lines: &str) -> Result<usize, WorkError> {
        let merged = self.work.merge_lines(lines.as_bytes())?;
        self.unstored.extend(merged.changes);
        Ok(merged.damaged + merged.orphans)
    }
}

impl LiveOptions {
    /// Takes over the work that the host has stored, with its files, and its student if none is named yet.
    pub fn open_work(&self, work: Work, computer: Computer, now: Timestamp) {
        self.set_student_if_none(work.student().map(str::to_owned));
        self.restore_files(&work.files(), now);
        *self.work.lock() = OpenWork::new(work, computer, &self.lab.lab);
    }

    /// Replaces the lab by an edited version of it, between two worlds.
    pub fn change_lab(&mut self, lab: labkit_course::LabFolder) {
        let mut open = self.work.lock();
        open.grading_digest = grading_digest(&lab.lab);
        open.replays.clear();
        self.lab = lab;
    }

    pub fn with_work<T>(&self, read: impl FnOnce(&Work) -> T) -> T {
        read(&self.work.lock().work)
    }

    pub(super) fn restore_files(&self, saved: &HomeFiles, now: Timestamp) {
        home::restore(saved, &self.disk.files(now), &home::starter_files(&self.lab), now);
    }

    /// Returns the header for a journal that is saved now.
    pub(super) fn header(&self, now: Timestamp) -> JournalHeader {
        let open = self.work.lock();
        JournalHeader {
            at: now,
            grading_digest: open.grading_digest,
            lab_argument: open.computer.lab_argument.clone(),
            student: self.student(),
            end: None,
            secret: open.computer.secret,
        }
    }
}

/// Describes an error in the lab's own work.
pub(super) fn unreadable(error: WorkError) -> Failure {
    Failure::of_work(text!("the saved work"), error)
}
