//! The work as the student sees it: attempts with their commands, and the targets of undo and redo.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use crate::entry::{Cause, Entry, EntryId, Version};
use crate::work::Work;

/// The entries from a start, a reset or a restore up to the next one. A second computer that branches off begins one, too.
#[derive(Debug, Clone, PartialEq)]
pub struct Attempt {
    /// The first one has begun the attempt. Undo and redo are not listed.
    pub actions: Vec<Action>,
    /// The version at which the student left the attempt.
    pub end: Version,
    pub points_best: u32,
}

/// Something that the student did, together with the progress that followed it.
#[derive(Debug, Clone, PartialEq)]
pub struct Action {
    /// The ID does not change while progress follows.
    pub id: EntryId,
    pub cause: Cause,
    pub date: Timestamp,
    /// The lab after the action and its progress, and its points.
    pub result: Version,
    pub points: u32,
    pub is_undone: bool,
}

/// What an undo or a redo would do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Reversal {
    /// The command or the move that is taken back, or done again.
    pub action: EntryId,
    pub target: Version,
}

impl Work {
    /// Returns all attempts, the oldest first.
    pub fn history(&self) -> Vec<Attempt> {
        let attempts = self.attempts().into_iter();
        // A second computer that was only opened has made no attempt.
        let latest = self.latest().map(|latest| latest.entry);
        let is_listed = |(id, entry): &(EntryId, &Entry)| {
            let points_before =
                entry.parent.and_then(|parent| self.entry(parent)).map_or(0, |parent| parent.moment.points);
            Some(*id) == latest
                || !matches!(entry.cause, Cause::Start | Cause::Progress)
                || entry.moment.points > points_before
        };
        attempts
            .filter(|entries| entries.iter().any(is_listed))
            .filter_map(|entries| self.summarize_attempt(&entries))
            .collect()
    }

    /// Groups the entries by attempt. Both are sorted from the oldest to the latest.
    pub(crate) fn attempts(&self) -> Vec<Vec<(EntryId, &Entry)>> {
        let mut entries: Vec<_> = self.entries().collect();
        entries.sort_by_key(|(_, entry)| entry.recency());
        let mut attempts: Vec<Vec<_>> = Vec::new();
        let mut attempt_of = BTreeMap::new();
        let mut continued = BTreeSet::new();
        for (id, entry) in entries {
            let previous = match entry.cause {
                Cause::Undo | Cause::Redo => entry.parent,
                Cause::Goto(_) => entry.left,
                _ if entry.cause.begins_attempt() => None,
                // Only the first child continues its parent's attempt. Any other one comes from a second computer.
                _ => match entry.parent {
                    Some(parent) if !continued.contains(&parent) => {
                        continued.insert(parent);
                        Some(parent)
                    }
                    _ => None,
                },
            };
            let index =
                previous.and_then(|previous| attempt_of.get(&previous).copied()).unwrap_or(attempts.len());
            if index == attempts.len() {
                attempts.push(Vec::new());
            }
            attempts[index].push((id, entry));
            attempt_of.insert(id, index);
        }
        attempts
    }

    /// Merges the entries of one attempt into actions, and marks those that were undone.
    fn summarize_attempt(&self, entries: &[(EntryId, &Entry)]) -> Option<Attempt> {
        let (last, _) = *entries.last()?;
        let members: BTreeMap<_, _> = entries.iter().copied().collect();
        let before = |id: &EntryId| match members.get(id)? {
            Entry { cause: Cause::Goto(_), left, .. } => *left,
            entry => entry.parent,
        };
        let in_effect: BTreeSet<_> = std::iter::successors(Some(last), before).take(entries.len()).collect();
        let mut actions: Vec<Action> = Vec::new();
        let mut action_of: BTreeMap<EntryId, usize> = BTreeMap::new();
        for (id, entry) in entries.iter().copied() {
            let result = self.last_version(id)?;
            let points = self.last_moment(id)?.points;
            let continued = entry.parent.and_then(|parent| action_of.get(&parent).copied());
            match (&entry.cause, continued) {
                (Cause::Start | Cause::Progress | Cause::Undo | Cause::Redo, Some(index)) => {
                    actions[index].result = result;
                    actions[index].points = points;
                    action_of.insert(id, index);
                }
                (cause, _) => {
                    action_of.insert(id, actions.len());
                    let is_undone = !in_effect.contains(&id);
                    actions.push(Action {
                        id,
                        cause: cause.clone(),
                        date: entry.moment.date,
                        result,
                        points,
                        is_undone,
                    });
                }
            }
        }
        let points_best = entries.iter().map(|(_, entry)| entry.moment.points).max()?;
        Some(Attempt { actions, end: self.last_version(last)?, points_best })
    }

    /// Finds the last command or move before an entry that has not been taken back.
    pub fn undo_target(&self, from: EntryId) -> Option<Reversal> {
        for (action, entry) in self.ancestry(from) {
            let before = match entry.cause {
                Cause::Start | Cause::Progress | Cause::Snapshot(_) | Cause::Undo | Cause::Redo => continue,
                Cause::Command(_) | Cause::Import => entry.parent,
                Cause::Reset | Cause::ResetTask(_) | Cause::Goto(_) | Cause::Restore => entry.left,
            };
            return Some(Reversal { action, target: self.last_version(before?)? });
        }
        None
    }

    /// Returns the targets of one undo after another.
    pub fn undo_targets(&self, from: EntryId) -> impl Iterator<Item = Reversal> {
        std::iter::successors(self.undo_target(from), |last| self.undo_target(last.target.entry))
    }

    /// Finds the last undo that has not been taken back, unless a command or a move has followed it.
    pub fn redo_target(&self, from: EntryId) -> Option<Reversal> {
        let is_skipped = |cause: &Cause| {
            matches!(cause, Cause::Start | Cause::Progress | Cause::Snapshot(_) | Cause::Redo)
        };
        let (_, entry) = self.ancestry(from).find(|(_, entry)| !is_skipped(&entry.cause))?;
        if entry.cause != Cause::Undo {
            return None;
        }
        let left = entry.left?;
        Some(Reversal { action: self.undo_target(left)?.action, target: self.last_version(left)? })
    }

    /// Returns the latest snapshot of each name, at the moment at which it was taken.
    pub fn snapshots(&self) -> BTreeMap<&str, Version> {
        let mut entries: Vec<_> = self.entries().collect();
        entries.sort_by_key(|(_, entry)| entry.recency());
        let mut snapshots = BTreeMap::new();
        for (id, entry) in entries {
            if let Cause::Snapshot(name) = &entry.cause {
                snapshots.insert(name.as_str(), Version { entry: id, at_ms: entry.moment.at_ms });
            }
        }
        snapshots
    }
}
