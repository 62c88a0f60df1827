//! Moves in the student's history: reset, restore, undo and redo. A move is recorded before the next world starts, so that
//! world simply resumes the work. Only a full reset waits for its first save, because it has no snapshot before.

use jiff::Timestamp;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use labkit_work::{Cause, EntryId, Journal, JournalHeader, Parsed, Reversal, Version, Work};

use super::open_work::{OpenWork, unreadable};
use super::{LiveOptions, history};
use crate::home;
use crate::protocol::replies::{MoveKind, Moved, MovedPoints};
use crate::restart::Restart;
use crate::session::snapshot::Snapshot;

/// Where in the student's work a lab starts.
#[derive(Debug, Clone)]
pub enum StartPoint {
    /// Where the student has left off, or at the beginning if there is no work.
    Latest,
    Fresh,
    /// A snapshot in the history, an attempt such as `previous-2`, or the ID of an entry.
    Named(String),
    /// The end of an earlier attempt, which the host has chosen.
    Version(Version),
    /// An export, a journal or a snapshot.
    File {
        name: String,
        bytes: Vec<u8>,
    },
}

/// The state that a move leads to.
struct Destination {
    journal: Journal<Snapshot>,
    /// The entry that has this state, if there is one.
    entry: Option<EntryId>,
    cause: Cause,
    kind: MoveKind,
}

impl LiveOptions {
    /// Returns the state for the next world, and records the move to it. After an error, the student has not moved.
    pub fn begin(&self, point: StartPoint, now: Timestamp) -> Result<Restart, Failure> {
        match (point, self.with_work(Work::latest)) {
            (StartPoint::Latest | StartPoint::Fresh, None) => Ok(Restart::default()),
            (StartPoint::Latest, Some(latest)) => {
                Restart::of(self.lab.name(), self.journal_of(latest)?, &self.lab)
            }
            (StartPoint::Fresh, Some(_)) => Ok(self.reset()),
            (StartPoint::Version(version), _) => {
                self.move_to_version(version, Cause::Restore, MoveKind::Import { damaged: 0 }, now)
            }
            (StartPoint::Named(name), _) => self.return_to(&name, now),
            (StartPoint::File { name, bytes }, _) => self.import(&name, &bytes, now),
        }
    }

    fn reset(&self) -> Restart {
        let mut open = self.work.lock();
        open.cause = Cause::Reset;
        let points = self.moved_points(&open, open.current_points(), 0);
        Restart { moved: Some(self.moved(MoveKind::Reset, points)), ..Restart::default() }
    }

    pub(super) fn undo(&self, from: EntryId, count: u32, now: Timestamp) -> Result<Restart, Failure> {
        let reversals: Vec<Reversal> =
            self.with_work(|work| work.undo_targets(from).take(count as usize).collect());
        let Some((reversal, later)) = reversals.split_last() else {
            let next = text!("labkit history lists the commands that have changed something");
            return Err(Failure::failed(text!("there is nothing to undo")).next(next));
        };
        let command = self.label(reversal.action, later.last().map_or(from, |next| next.target.entry));
        let label = match later.len() {
            0 => command,
            count => text!("{command}, and {count} later command" | "{command}, and {count} later commands"),
        };
        self.move_to_version(reversal.target, Cause::Undo, MoveKind::Undo(label), now)
    }

    pub(super) fn redo(&self, from: EntryId, now: Timestamp) -> Result<Restart, Failure> {
        let Some(reversal) = self.with_work(|work| work.redo_target(from)) else {
            let next =
                text!("redo works only directly after an undo; labkit history lists all earlier states");
            return Err(Failure::failed(text!("there is nothing to redo")).next(next));
        };
        let label = self.label(reversal.action, reversal.target.entry);
        self.move_to_version(reversal.target, Cause::Redo, MoveKind::Redo(label), now)
    }

    fn return_to(&self, name: &str, now: Timestamp) -> Result<Restart, Failure> {
        let (version, label) = history::find(&self.work.lock(), &self.lab.lab, name)?;
        self.move_to_version(version, Cause::Restore, MoveKind::Restore(label), now)
    }

    /// Continues with a part of the running lab's snapshot. `cause` is the reset of a task, or the return to one.
    pub(super) fn go_back(
        &self,
        snapshot: Snapshot,
        cause: Cause,
        now: Timestamp,
    ) -> Result<Restart, Failure> {
        let kind = if matches!(cause, Cause::Goto(_)) { MoveKind::Goto } else { MoveKind::ResetTask };
        let journal = Journal { header: self.header(now), snapshot, files: Default::default() };
        self.move_to(Destination { journal, entry: None, cause, kind }, now)
    }

    /// Moves to the state in a file, and takes over its history and its home folder.
    fn import(&self, name: &str, bytes: &[u8], now: Timestamp) -> Result<Restart, Failure> {
        let invalid = |error| Failure::of_work(Text::plain(name), error);
        let parsed = Work::parse(bytes).map_err(invalid)?;
        let journal: Journal<Snapshot> = parsed.work.journal(parsed.version).map_err(invalid)?;
        // A file that does not fit the lab must leave nothing behind.
        Restart::of(name, journal.clone(), &self.lab)?;
        let entry = self.merge_history(&parsed)?;
        self.set_student_if_none(journal.header.student.clone());
        self.restore_files(&journal.files, now);
        let kind = MoveKind::Import { damaged: parsed.lost };
        self.move_to(Destination { journal, entry, cause: Cause::Restore, kind }, now)
    }

    /// Adds the history in a file, if it has one. Returns an entry with the file's state, if the work has one now.
    fn merge_history(&self, file: &Parsed) -> Result<Option<EntryId>, Failure> {
        let mut open = self.work.lock();
        if file.work.entries().count() > 1 {
            open.merge(&file.work.history_lines().to_text()).map_err(unreadable)?;
        }
        let digest = file.work.entry(file.version.entry).map(|entry| entry.state_digest);
        let equal = open.work.entries().filter(|(_, entry)| {
            Some(entry.state_digest) == digest && entry.moment.at_ms <= file.version.at_ms
        });
        Ok(equal.max_by_key(|(_, entry)| entry.moment.at_ms).map(|(id, _)| id))
    }

    fn move_to_version(
        &self,
        version: Version,
        cause: Cause,
        kind: MoveKind,
        now: Timestamp,
    ) -> Result<Restart, Failure> {
        let journal = self.journal_of(version)?;
        self.move_to(Destination { journal, entry: Some(version.entry), cause, kind }, now)
    }

    /// Records a move with the student's current files and effort, and returns the state for the next world.
    fn move_to(&self, destination: Destination, now: Timestamp) -> Result<Restart, Failure> {
        let Destination { mut journal, entry, cause, kind } = destination;
        let tries_before = journal.snapshot.tries_used();
        self.keep_effort_in(&mut journal);
        let keeps_tries = journal.snapshot.tries_used() > tries_before;
        let restart = Restart::of(self.lab.name(), journal.clone(), &self.lab)?;
        journal.header = JournalHeader { grading_digest: journal.header.grading_digest, ..self.header(now) };
        // Each save warns about a file that is left out.
        let (files, _) = home::copy(&self.disk.files(now), &home::starter_files(&self.lab));
        journal.files = files;

        let open = &mut *self.work.lock();
        let points_before = open.current_points();
        let recorded = match entry {
            Some(entry) => open.work.record_return(&mut open.cursor, entry, &journal, cause),
            None => {
                open.work.record(&mut open.cursor, &journal, cause, journal.snapshot.points_of_ended_tasks())
            }
        };
        open.unstored.extend(recorded.map_err(unreadable)?);
        open.cause = Cause::Progress;
        let points = match entry {
            Some(entry) if !history::has_points(&open.work, entry) => None,
            _ => self.moved_points(open, points_before, open.current_points()),
        };
        Ok(Restart { moved: Some(Moved { keeps_tries, ..self.moved(kind, points) }), ..restart })
    }

    /// Adds the tries and hints that were used after a state. Every move carries them along, except a full reset.
    fn keep_effort_in(&self, journal: &mut Journal<Snapshot>) {
        let open = self.work.lock();
        // The student must be able to leave a state that cannot be read.
        let snapshot_at = |entry: Option<EntryId>| {
            let version = open.work.last_version(entry?)?;
            let journal = open.work.journal::<Snapshot>(version).ok()?;
            Some(journal.snapshot)
        };
        let snapshot = &mut journal.snapshot;
        for (_, entry) in open.work.entries() {
            if entry.cause == Cause::Reset
                && entry.moment.date >= journal.header.at
                && let Some(before_reset) = snapshot_at(entry.left)
                && before_reset.is_same_run(snapshot)
            {
                snapshot.keep_effort_of(&before_reset);
            }
        }
        if let Some(current) = snapshot_at(open.cursor.entry()) {
            snapshot.keep_effort_of(&current);
        }
    }

    pub(super) fn journal_of(&self, version: Version) -> Result<Journal<Snapshot>, Failure> {
        self.with_work(|work| work.journal(version)).map_err(unreadable)
    }

    /// Describes an action with all that it has changed. `end` is its last entry.
    fn label(&self, action: EntryId, end: EntryId) -> Text {
        self.with_work(|work| history::label_of_action(work, action, end))
    }

    fn moved(&self, kind: MoveKind, points: Option<MovedPoints>) -> Moved {
        Moved { kind, points, allows_undo: self.lab.lab.allows_undo(), keeps_tries: false, was_paused: false }
    }

    fn moved_points(&self, open: &OpenWork, before: u32, now: u32) -> Option<MovedPoints> {
        let lab = &self.lab.lab;
        let max = lab.points_max();
        lab.mode().shows_results().then(|| MovedPoints {
            before,
            now,
            best: open.work.points_reached().min(max),
            max,
        })
    }
}
