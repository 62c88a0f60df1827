//! What the controller remembers about unfinished jobs between reconciles. Counterparts: `uidTrackingExpectations`,
//! `backoffStore` and `ConsistencyStore`.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::batch::v1::Job;
use parking_lot::Mutex;

use super::backoff::Failures;
use crate::objects::{resource_version, uid};

/// Memory of each job, by the job's uid.
#[derive(Debug, Default)]
pub(super) struct Memory(Mutex<BTreeMap<String, Entry>>);

#[derive(Debug, Default)]
struct Entry {
    /// Pods whose finalizer has been removed, although the cache still contains it.
    released_pods: BTreeSet<String>,
    failures: Failures,
    /// Resource version of the last status that the controller wrote.
    written_version: u64,
}

impl Memory {
    pub fn forget(&self, job: &str) {
        self.0.lock().remove(job);
    }

    pub fn released_pods(&self, job: &str) -> BTreeSet<String> {
        self.0.lock().get(job).map(|entry| entry.released_pods.clone()).unwrap_or_default()
    }

    pub fn expect_releases(&self, job: &str, pods: impl Iterator<Item = String>) {
        self.0.lock().entry(job.to_owned()).or_default().released_pods.extend(pods);
    }

    pub fn release_observed(&self, job: &str, pod: &str) {
        if let Some(entry) = self.0.lock().get_mut(job) {
            entry.released_pods.remove(pod);
        }
    }

    pub fn failures(&self, job: &str) -> Failures {
        self.0.lock().get(job).map(|entry| entry.failures).unwrap_or_default()
    }

    /// Remembers a status that the controller wrote, with the failures that it counts.
    pub fn status_written(&self, job: &Job, failures: Failures) {
        let mut entries = self.0.lock();
        let entry = entries.entry(uid(job).to_owned()).or_default();
        (entry.written_version, entry.failures) = (resource_version(job), failures);
    }

    /// Whether the cached job is older than the status that the controller wrote.
    pub fn is_outdated(&self, cached: &Job) -> bool {
        self.0.lock().get(uid(cached)).is_some_and(|entry| resource_version(cached) < entry.written_version)
    }
}
