//! Copies the store at one log entry for a snapshot. The copy is made in small steps while later entries change the
//! store. Old versions stay available, so only operations that remove them have to complete the copy first: a
//! compaction, and the installation of a snapshot.

use bytes::Bytes;

use super::{Member, State};
use crate::admin::Admin;
use crate::entry::Applied;
use crate::lease::Lessor;
use crate::mvcc::store::{Change, Dump};

/// Number of keys that are copied while the state is locked.
const STEP_KEYS: usize = 256;
/// Number of steps per call.
const STEPS: usize = 16;

#[derive(Debug)]
pub(super) struct StoreCopy {
    applied: Applied,
    revision: i64,
    compact_revision: i64,
    leases: Lessor,
    admin: Admin,
    versions: Vec<Change>,
    /// The last copied key.
    last: Option<Bytes>,
    is_whole: bool,
}

impl State {
    fn copy_keys(&mut self, keys: usize) {
        let State { store_copy: Some(store_copy), store, .. } = self else { return };
        if !store_copy.is_whole {
            let StoreCopy { last, revision, versions, .. } = store_copy;
            *last = store.copy_versions(last.as_ref(), *revision, keys, versions);
            store_copy.is_whole = store_copy.last.is_none();
        }
    }

    /// Copies all remaining keys immediately.
    pub fn finish_copy(&mut self) {
        self.copy_keys(usize::MAX);
        if let Some(store_copy) = &mut self.store_copy {
            store_copy.is_whole = true;
        }
    }
}

impl Member {
    /// Starts a copy of the current store. There is only one copy at a time.
    pub fn start_copy(&self) {
        let mut state = self.locked();
        let store_copy = StoreCopy {
            applied: state.applied.clone(),
            revision: state.store.revision(),
            compact_revision: state.store.compact_revision(),
            leases: state.store.leases.clone(),
            admin: state.store.admin.clone(),
            versions: Vec::new(),
            last: None,
            is_whole: false,
        };
        state.store_copy = Some(store_copy);
    }

    /// Copies some more keys. Returns whether any are left.
    pub fn continue_copy(&self) -> bool {
        for _ in 0..STEPS {
            let mut state = self.locked();
            state.copy_keys(STEP_KEYS);
            if state.store_copy.as_ref().is_none_or(|store_copy| store_copy.is_whole) {
                return false;
            }
        }
        true
    }

    /// Returns the complete copy, and the log entry that it corresponds to.
    pub fn take_copy(&self) -> (Applied, Dump) {
        let store_copy = {
            let mut state = self.locked();
            state.finish_copy();
            state.store_copy.take().expect("a copy was begun")
        };
        let StoreCopy { applied, revision, compact_revision, versions, leases, admin, .. } = store_copy;
        (applied, Dump::from_copy(revision, compact_revision, versions, leases, admin))
    }
}
