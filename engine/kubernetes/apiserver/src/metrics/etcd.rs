//! Metrics of the server's requests to etcd. Counterpart: `storage/etcd3/metrics`.

use labkit_client::{Metric, Metrics, Observations};
use parking_lot::Mutex;
use tokio::time::Instant;

use super::{REQUEST_SECONDS, histogram};

const LABELS: &[&str] = &["group", "operation", "resource"];

static DURATION: Metric =
    histogram("etcd_request_duration_seconds", LABELS, REQUEST_SECONDS, "How long requests to etcd took.");
static REQUESTS: Metric = Metric::counter("etcd_requests_total", LABELS, "Requests to etcd.");
static ERRORS: Metric = Metric::counter("etcd_request_errors_total", LABELS, "Requests to etcd that failed.");

#[derive(Debug, Clone, Copy)]
pub(crate) enum Operation {
    Get,
    List,
    Create,
    Update,
    Delete,
}

/// The name of each [`Operation`], in its order.
const OPERATIONS: [&str; 5] = ["get", "list", "create", "update", "delete"];

/// The requests for one kind: durations and the number of errors, by operation.
#[derive(Debug, Default)]
pub(crate) struct EtcdRequests(Mutex<[(Observations, u64); 5]>);

impl EtcdRequests {
    pub fn record(&self, operation: Operation, began: Instant, is_error: bool) {
        let (durations, errors) = &mut self.0.lock()[operation as usize];
        durations.add(&DURATION, began.elapsed().as_secs_f64());
        *errors += u64::from(is_error);
    }

    pub fn write(&self, metrics: &Metrics, group: &str, resource: &str) {
        for (operation, (durations, errors)) in OPERATIONS.into_iter().zip(&*self.0.lock()) {
            let labels = [group, operation, resource];
            metrics.add_observations(&DURATION, &labels, durations);
            for (metric, count) in [(&REQUESTS, durations.count()), (&ERRORS, *errors)] {
                if count > 0 {
                    metrics.set(metric, &labels, count as f64);
                }
            }
        }
    }
}
