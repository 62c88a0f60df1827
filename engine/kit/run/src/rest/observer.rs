//! Decides whether a cluster has come to rest, from what its store has at regular times.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;

/// An object that changes more often than this keeps the cluster from coming to rest.
const ORDINARY_CHANGES_MAX: u32 = 2;

/// The objects of a cluster at one moment.
#[derive(Debug, Default)]
pub(super) struct Sample {
    /// The revision of the last change, by key.
    pub revisions: BTreeMap<Bytes, i64>,
    /// Whether a node has a pod that is starting, backing off or ending. Such a pod can be silent for minutes.
    pub has_unsettled_pod: bool,
}

/// An observation of a cluster that is left alone. Its times count from its start.
#[derive(Debug)]
pub(super) struct RestObserver {
    last: Sample,
    changed_at: Duration,
    /// For each object that exists, the number of samples in which it had changed.
    changes: BTreeMap<Bytes, u32>,
}

impl RestObserver {
    pub fn begin(first: Sample) -> RestObserver {
        RestObserver { last: first, changed_at: Duration::ZERO, changes: BTreeMap::new() }
    }

    pub fn observe(&mut self, at: Duration, sample: Sample) {
        if sample.has_unsettled_pod || sample.revisions != self.last.revisions {
            self.changed_at = at;
        }
        for (key, revision) in &sample.revisions {
            if self.last.revisions.get(key) != Some(revision) {
                *self.changes.entry(key.clone()).or_default() += 1;
            }
        }
        self.changes.retain(|key, _| sample.revisions.contains_key(key));
        self.last = sample;
    }

    pub fn last(&self) -> &Sample {
        &self.last
    }

    /// The time since the last change.
    pub fn quiet_time(&self, at: Duration) -> Duration {
        at.saturating_sub(self.changed_at)
    }

    /// The keys of the objects that have changed more than twice, the most frequent first.
    pub fn restless_keys(&self) -> Vec<&Bytes> {
        let mut keys: Vec<&Bytes> =
            self.changes.keys().filter(|key| self.changes[*key] > ORDINARY_CHANGES_MAX).collect();
        keys.sort_by_key(|key| std::cmp::Reverse(self.changes[*key]));
        keys
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample(revisions: &[i64]) -> Sample {
        let keys = ["a", "b", "c"].map(Bytes::from);
        Sample {
            revisions: keys.into_iter().zip(revisions.iter().copied()).collect(),
            has_unsettled_pod: false,
        }
    }

    #[test]
    fn a_change_a_deletion_and_an_unsettled_pod_each_restart_the_period() {
        let minute = Duration::from_secs(60);
        let unsettled = Sample { has_unsettled_pod: true, ..sample(&[1, 2]) };
        for (later, minutes) in
            [(sample(&[1, 2]), 2), (sample(&[1, 3]), 3), (sample(&[1]), 3), (unsettled, 3)]
        {
            let mut rest = RestObserver::begin(sample(&[1, 2]));
            rest.observe(minute, later);
            assert_eq!((1..).find(|count| rest.quiet_time(minute * *count) >= minute * 2), Some(minutes));
        }
    }

    #[test]
    fn the_object_that_changes_most_is_named_first() {
        let mut rest = RestObserver::begin(sample(&[0, 0, 0]));
        for round in 1..10 {
            rest.observe(Duration::ZERO, sample(&[round / 2, 1, round]));
        }
        assert_eq!(rest.restless_keys(), ["c", "a"]);
    }
}
