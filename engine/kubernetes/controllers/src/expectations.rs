//! Tracks writes whose watch events have not arrived yet. Until they arrive a controller's cache is stale, and the
//! controller would create or delete too many objects. Counterpart: `ControllerExpectations`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use labkit_api::ObjectKey;
use parking_lot::Mutex;
use tokio::time::Instant;

/// After this time the missing events are considered lost.
const TIMEOUT: Duration = Duration::from_secs(300);

/// Sent but not yet observed creations and deletions, by owner.
#[derive(Debug, Default)]
pub(crate) struct Expectations(Mutex<BTreeMap<ObjectKey, Expected>>);

#[derive(Debug)]
struct Expected {
    creations: usize,
    deletions: BTreeSet<ObjectKey>,
    since: Instant,
}

impl Expectations {
    pub fn expect(&self, owner: &ObjectKey, creations: usize, deletions: BTreeSet<ObjectKey>) {
        self.0.lock().insert(owner.clone(), Expected { creations, deletions, since: Instant::now() });
    }

    pub fn creation_observed(&self, owner: &ObjectKey) {
        if let Some(expected) = self.0.lock().get_mut(owner) {
            expected.creations = expected.creations.saturating_sub(1);
        }
    }

    pub fn deletion_observed(&self, owner: &ObjectKey, object: &ObjectKey) {
        if let Some(expected) = self.0.lock().get_mut(owner) {
            expected.deletions.remove(object);
        }
    }

    pub fn forget(&self, owner: &ObjectKey) {
        self.0.lock().remove(owner);
    }

    /// Whether all expected events of the owner have arrived or timed out.
    pub fn are_met(&self, owner: &ObjectKey) -> bool {
        self.0.lock().get(owner).is_none_or(|expected| {
            expected.creations == 0 && expected.deletions.is_empty() || expected.since.elapsed() > TIMEOUT
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn expectations_are_met_after_all_events() {
        let expectations = Expectations::default();
        let (owner, pod) = (ObjectKey::new("default", "web"), ObjectKey::new("default", "web-1"));
        assert!(expectations.are_met(&owner));
        expectations.expect(&owner, 2, BTreeSet::from([pod.clone()]));
        expectations.creation_observed(&owner);
        expectations.creation_observed(&owner);
        assert!(!expectations.are_met(&owner));
        expectations.deletion_observed(&owner, &pod);
        assert!(expectations.are_met(&owner));
    }

    #[tokio::test(start_paused = true)]
    async fn expectations_time_out_after_five_minutes() {
        let expectations = Expectations::default();
        let owner = ObjectKey::new("default", "web");
        expectations.expect(&owner, 1, BTreeSet::new());
        tokio::time::advance(Duration::from_secs(301)).await;
        assert!(expectations.are_met(&owner));
    }
}
