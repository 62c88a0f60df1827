//! The limits of the work in one lab. Beyond them, its oldest branches are pruned, and those with a named snapshot last.
//!
//! Pruning never takes the latest version, the last one of an exam, or a version that claims more than all that arrived
//! before it. So whatever the deadline is, the best work that was on time stays.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use crate::entry::{EntryId, Receipt, Recency};
use crate::error::WorkError;
use crate::record::{Changes, Key};
use crate::work::Work;

/// Maximum number of branches. Each reset, restore and undo adds one.
pub const BRANCHES_MAX: usize = 500;

/// Maximum size of all lines. This is enough for two attempts of the largest size and a full home folder.
pub const BYTES_MAX: usize = 24 << 20;

/// Maximum number of records, and of the items in a snapshot. An attempt has at most 10,000 steps.
pub const RECORDS_MAX: usize = 60_000;

/// Maximum size of a file with work. It may contain replaced lines, or one version in addition to the history.
pub const FILE_BYTES_MAX: usize = 64 << 20;

/// The last entry of a branch. The least one is pruned first, and the first field that differs decides.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Leaf {
    is_protected: bool,
    has_snapshot: bool,
    receipt: Option<Receipt>,
    recency: Option<Recency>,
    id: EntryId,
}

impl Work {
    /// Fails if the parts that pruning keeps exceed a limit. The student's own computer stores them anyway.
    pub fn check_limits(&self) -> Result<(), WorkError> {
        if self.is_too_large() { Err(WorkError::TooLarge) } else { Ok(()) }
    }

    fn is_too_large(&self) -> bool {
        self.bytes() > BYTES_MAX || self.records().len() > RECORDS_MAX
    }

    /// Removes entries from the ends of branches until the work is within its limits.
    pub(crate) fn prune(&mut self, changes: &mut Changes) {
        let mut children: BTreeMap<EntryId, usize> = BTreeMap::new();
        for parent in self.entries().filter_map(|(_, entry)| entry.parent) {
            *children.entry(parent).or_default() += 1;
        }
        let leaves: Vec<_> =
            self.entries().map(|(id, _)| id).filter(|id| !children.contains_key(id)).collect();
        if leaves.len() <= BRANCHES_MAX && !self.is_too_large() {
            return;
        }
        let protected = self.protected();
        let snapshot_entries: BTreeSet<_> = self.snapshots().values().map(|version| version.entry).collect();
        let leaf_of = |work: &Work, id: EntryId| Leaf {
            is_protected: protected.contains(&id),
            has_snapshot: snapshot_entries.contains(&id),
            receipt: work.receipt(id),
            recency: work.entry(id).map(|entry| entry.recency()),
            id,
        };
        let mut leaves: BTreeSet<Leaf> = leaves.into_iter().map(|id| leaf_of(self, id)).collect();
        while leaves.len() > BRANCHES_MAX || self.is_too_large() {
            let Some(leaf) = leaves.pop_first() else { return };
            // Protected leaves come last, so nothing else is left to prune.
            if leaf.is_protected {
                return;
            }
            let id = leaf.id;
            if let Some(parent) = self.entry(id).and_then(|entry| entry.parent) {
                let count = children.get_mut(&parent).expect("a parent has children");
                *count -= 1;
                if *count == 0 {
                    leaves.insert(leaf_of(self, parent));
                }
            }
            self.remove(&Key::Entry(id), changes);
            self.remove(&Key::Tail(id), changes);
        }
    }

    /// Returns the entries that may decide a grade, which are never pruned.
    fn protected(&self) -> BTreeSet<EntryId> {
        let mut candidates = self.candidates();
        let last_of_exam = candidates.iter().rfind(|candidate| {
            let is_in_time = candidate.receipt.is_none_or(|receipt| !receipt.is_after_exam());
            candidate.is_exam && is_in_time && !candidate.is_untouched
        });
        let mut protected: Vec<_> = candidates.last().into_iter().chain(last_of_exam).copied().collect();
        protected.extend(self.best());
        // A written answer claims no points.
        protected.extend(candidates.iter().max_by_key(|candidate| candidate.answers));
        // In the order of arrival, each version that claims more than all before it.
        candidates.sort_by_key(|candidate| {
            (candidate.receipt.is_none(), candidate.receipt, Reverse(candidate.merit()))
        });
        let mut best = None;
        for candidate in candidates {
            if Some(candidate.merit()) > best {
                best = Some(candidate.merit());
                protected.push(candidate);
            }
        }
        protected.into_iter().map(|candidate| candidate.version.entry).collect()
    }
}
