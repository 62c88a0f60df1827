//! The renewals of leases that a sleeping world has skipped. Each one counts, because it takes a revision of the store.
//! Only the last one of each lease is written.

use std::collections::BTreeMap;

use jiff::Timestamp;
use parking_lot::Mutex;
use tokio::sync::Notify;

/// Connects the holders of leases with the store. A lease is named `NAMESPACE/NAME`.
#[derive(Debug, Default)]
pub struct Renewals {
    state: Mutex<State>,
    skipped: Notify,
}

#[derive(Debug, Default)]
struct State {
    leases: BTreeMap<String, Lease>,
    /// The number of skipped renewals.
    count: u64,
    /// The number of those that the store has taken.
    taken: u64,
}

#[derive(Debug)]
struct Lease {
    /// The revision of the last write that a client has requested.
    written: i64,
    /// The current revision, which is later if skipped renewals were stored.
    stored: i64,
    /// The number and the date of the last skipped renewal since `written`.
    skipped: Option<(u64, Timestamp)>,
}

/// The last skipped renewal of a lease.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Renewal {
    pub lease: String,
    pub date: Timestamp,
    /// The number of renewals, of any lease, between the previous one in the list and this one.
    pub superseded: u64,
}

impl Renewals {
    /// Skips a renewal by the holder that wrote revision `written`. Returns false if another client has written since.
    pub fn skip(&self, lease: &str, written: i64, date: Timestamp) -> bool {
        let State { leases, count, .. } = &mut *self.state.lock();
        let Some(lease) = leases.get_mut(lease).filter(|lease| lease.written == written) else {
            return false;
        };
        *count += 1;
        lease.skipped = Some((*count, date));
        self.skipped.notify_waiters();
        true
    }

    /// Returns the revision of a lease, if only skipped renewals have changed it since revision `written`.
    pub fn revision_after(&self, lease: &str, written: i64) -> Option<i64> {
        let state = self.state.lock();
        state.leases.get(lease).filter(|lease| lease.written == written).map(|lease| lease.stored)
    }

    /// Returns the date of the last renewal of a lease, if that was skipped.
    pub fn last_skipped(&self, lease: &str) -> Option<Timestamp> {
        self.state.lock().leases.get(lease)?.skipped.map(|(_, date)| date)
    }

    pub fn skipped_count(&self) -> u64 {
        self.state.lock().count
    }

    /// Waits until a renewal is skipped.
    pub async fn next_skipped(&self) {
        self.skipped.notified().await;
    }

    /// Returns the renewals that the store must write, oldest first.
    pub fn take(&self) -> Vec<Renewal> {
        let State { leases, count, taken } = &mut *self.state.lock();
        let mut previous = std::mem::replace(taken, *count);
        if previous == *count {
            return Vec::new();
        }
        let skipped = leases.iter().filter_map(|(name, lease)| Some((lease.skipped?, name)));
        let mut pending: Vec<_> = skipped.filter(|((number, _), _)| *number > previous).collect();
        pending.sort_unstable();
        let mut renewals = Vec::new();
        for ((number, date), name) in pending {
            renewals.push(Renewal { lease: name.clone(), date, superseded: number - previous - 1 });
            previous = number;
        }
        renewals
    }

    /// Records that the store has written a skipped renewal.
    pub fn record_stored(&self, lease: &str, revision: i64) {
        if let Some(lease) = self.state.lock().leases.get_mut(lease) {
            lease.stored = revision;
        }
    }

    /// Records that a client has written a lease.
    pub fn record_write(&self, lease: &str, revision: i64) {
        let written = Lease { written: revision, stored: revision, skipped: None };
        self.state.lock().leases.insert(lease.to_owned(), written);
    }

    /// Stops skipping the renewals of a lease.
    pub fn forget(&self, lease: &str) {
        self.state.lock().leases.remove(lease);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_renewal_of_each_lease_keeps_its_place_among_all() {
        let renewals = Renewals::default();
        renewals.record_write("a", 7);
        renewals.record_write("b", 8);
        for (lease, written) in [("a", 7), ("b", 8), ("b", 8), ("a", 7), ("a", 7)] {
            assert!(renewals.skip(lease, written, Timestamp::UNIX_EPOCH));
        }
        let taken = renewals.take();
        let places: Vec<_> = taken.iter().map(|renewal| (&*renewal.lease, renewal.superseded)).collect();
        assert_eq!(places, [("b", 2), ("a", 1)]);
        assert!(renewals.take().is_empty());

        renewals.record_write("a", 20);
        assert!(!renewals.skip("a", 7, Timestamp::UNIX_EPOCH), "another client has written");
    }
}
