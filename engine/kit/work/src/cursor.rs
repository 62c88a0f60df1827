//! Adds the changes of a running lab to its work.

use serde::Serialize;

use crate::entry::{Cause, Entry, EntryId, Moment, Receipt, digest};
use crate::error::WorkError;
use crate::home::HomeView;
use crate::journal::{Journal, JournalHeader};
use crate::record::{Changes, Computer, Record, StoredEntry, Tail, date_after};
use crate::state::State;
use crate::work::Work;

/// The place of a running lab in its work. A merge does not move it.
#[derive(Debug, Clone)]
pub struct Cursor {
    computer: String,
    entry: Option<EntryId>,
    /// The state of `entry`, so that a save does not have to rebuild it.
    state: State,
    home: HomeView,
}

/// A journal, split into the parts that an entry stores.
pub(crate) struct Draft<'a> {
    pub header: &'a JournalHeader,
    pub state: State,
    pub moment: Moment,
}

/// How a new entry is attached to the work.
pub(crate) struct Link<'a> {
    pub parent: Option<(EntryId, &'a State)>,
    pub cause: Cause,
    pub left: Option<EntryId>,
    pub order: i64,
    pub receipt: Option<Receipt>,
}

impl Cursor {
    /// `None` until a new lab is saved.
    pub fn entry(&self) -> Option<EntryId> {
        self.entry
    }
}

impl<'a> Draft<'a> {
    pub fn of(journal: &'a Journal<impl Serialize>, points: u32) -> Result<Draft<'a>, WorkError> {
        let mut state = State::of(&journal.snapshot)?;
        let at_ms = state.require("atMs")?;
        state.remove("atMs");
        let moment = Moment { date: journal.header.at, at_ms, points, passed: state.remove("passed") };
        Ok(Draft { header: &journal.header, state, moment })
    }
}

impl Work {
    /// Returns a cursor at the latest entry. The lab must begin with [`Work::files`]: a file that its next save lacks is
    /// deleted. `computer` is a random ID that the host keeps.
    pub fn open(&self, computer: &str) -> Result<Cursor, WorkError> {
        let entry = self.latest().map(|latest| latest.entry);
        let state = entry.map(|id| self.state(id)).transpose()?.unwrap_or_default();
        Ok(Cursor { entry, state, ..self.open_without_entry(computer) })
    }

    /// Returns a cursor that continues no entry, for work whose latest one cannot be read.
    pub fn open_without_entry(&self, computer: &str) -> Cursor {
        let home = HomeView::of(self.file_versions());
        Cursor { computer: computer.to_owned(), entry: None, state: State::default(), home }
    }

    /// Saves a running lab. If only time has passed, this adds no entry, unless the cause is a move or a snapshot. For a move,
    /// `journal` and `points` describe the lab after it.
    pub fn record(
        &mut self,
        cursor: &mut Cursor,
        journal: &Journal<impl Serialize>,
        cause: Cause,
        points: u32,
    ) -> Result<Changes, WorkError> {
        let draft = Draft::of(journal, points)?;
        // After a merge, the cursor's entry may have been pruned. The new entry then stores the whole snapshot.
        let mut path = cursor.entry.into_iter().flat_map(|id| self.ancestry(id));
        let parent = match cause {
            Cause::Reset | Cause::Restore => None,
            Cause::ResetTask(_) | Cause::Goto(_) => path.find(|(_, entry)| {
                entry.moment.at_ms <= draft.moment.at_ms && entry.steps <= draft.state.length("steps")
            }),
            _ => path.next(),
        };
        let parent = parent.map(|(id, _)| id);
        drop(path);
        self.save(cursor, parent, journal, draft, cause)
    }

    /// Saves an undo, a redo or a restore. `journal` is that of `target`, with the tries and hints that stay used.
    pub fn record_return(
        &mut self,
        cursor: &mut Cursor,
        target: EntryId,
        journal: &Journal<impl Serialize>,
        cause: Cause,
    ) -> Result<Changes, WorkError> {
        let points = self.last_moment(target).ok_or(WorkError::UnknownEntry(target))?.points;
        self.save(cursor, Some(target), journal, Draft::of(journal, points)?, cause)
    }

    /// Updates the record of a [`Computer`] while its lab does not run.
    pub fn record_computer(&mut self, id: &str, header: &JournalHeader) -> Changes {
        let mut changes = Changes::default();
        self.save_computer(id, header, &mut changes);
        changes
    }

    /// Stores the files, and either a new entry below `parent` or only the time that has passed in it.
    fn save<S>(
        &mut self,
        cursor: &mut Cursor,
        parent: Option<EntryId>,
        journal: &Journal<S>,
        draft: Draft<'_>,
        cause: Cause,
    ) -> Result<Changes, WorkError> {
        if let Some(parent) = parent.filter(|parent| Some(*parent) != cursor.entry) {
            cursor.state = self.state(parent)?;
        }
        let mut changes =
            self.save_files(&mut cursor.home, &cursor.computer, &journal.files, journal.header.at);
        self.save_computer(&cursor.computer, &journal.header, &mut changes);
        let needs_entry =
            cause.is_move() || matches!(cause, Cause::Snapshot(_)) || draft.state != cursor.state;
        match parent {
            Some(id) if !needs_entry && self.covers(id, &draft) => {
                self.save_tail(id, draft.moment, &mut changes)
            }
            _ => {
                let order = match cause {
                    Cause::Start | Cause::Progress => {
                        parent.and_then(|id| self.entry(id)).map_or(0, |parent| parent.order)
                    }
                    _ => self.next_order(&draft),
                };
                let left = if cause.is_move() { cursor.entry } else { None };
                let parent = parent.map(|id| (id, &cursor.state));
                let link = Link { parent, cause, left, order, receipt: None };
                cursor.entry = Some(self.add_entry(&draft, link, &mut changes));
                cursor.state = draft.state;
            }
        }
        self.finish(&mut changes);
        Ok(changes)
    }

    /// Whether an entry with the draft's state can stand for the draft. More points need an entry of their own, because a
    /// tail is replaced and has no receipt.
    pub(crate) fn covers(&self, id: EntryId, draft: &Draft<'_>) -> bool {
        self.entry(id).is_some_and(|entry| {
            entry.student == draft.header.student && !draft.moment.is_better_than(&entry.moment)
        })
    }

    /// Returns an order above that of all entries, even if the computer's clock is behind.
    pub(crate) fn next_order(&self, draft: &Draft<'_>) -> i64 {
        let last = self.entries().map(|(_, entry)| entry.order).max().unwrap_or(0);
        draft.moment.date.as_millisecond().max(last.saturating_add(1))
    }

    /// Adds an entry with the difference between the draft and its parent.
    pub(crate) fn add_entry(&mut self, draft: &Draft<'_>, link: Link<'_>, changes: &mut Changes) -> EntryId {
        let (parent, parent_state) = link.parent.unzip();
        let content = Entry {
            parent,
            depth: self.depth_below(parent).expect("the parent is in the work"),
            order: link.order,
            cause: link.cause,
            left: link.left,
            moment: draft.moment.clone(),
            tasks: draft.state.length("tasks"),
            steps: draft.state.length("steps"),
            answers: draft.state.length("answers"),
            is_exam: draft.state.has("exam"),
            student: draft.header.student.clone(),
            grading_digest: draft.header.grading_digest,
            state_digest: digest(&draft.state),
            difference: draft.state.difference_from(parent_state.unwrap_or(&State::default())),
        };
        let id = content.id();
        self.insert(Record::Entry(Box::new(StoredEntry { id, receipt: link.receipt, content })), changes);
        id
    }

    /// Stores the last moment of an entry, unless only its date has changed.
    pub(crate) fn save_tail(&mut self, entry: EntryId, mut moment: Moment, changes: &mut Changes) {
        let last = self.last_moment(entry).expect("the entry is in the work");
        if *last != (Moment { date: last.date, ..moment.clone() }) {
            moment.date = date_after(Some(last.date), moment.date);
            self.insert(Record::Tail(Tail { entry, moment }), changes);
        }
    }

    /// Stores the parts of a header that belong to one computer, if they have changed.
    pub(crate) fn save_computer(&mut self, id: &str, header: &JournalHeader, changes: &mut Changes) {
        let old = self.computer(id);
        let new = Computer {
            id: id.to_owned(),
            changed: date_after(old.map(|old| old.changed), header.at),
            lab_argument: header.lab_argument.clone(),
            end: header.end,
            secret: header.secret.or(old.and_then(|old| old.secret)),
        };
        if old.is_none_or(|old| new != Computer { changed: new.changed, ..old.clone() }) {
            self.insert(Record::Computer(new), changes);
        }
    }
}
