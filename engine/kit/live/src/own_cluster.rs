//! What a running lab needs from a student's real cluster.

use std::sync::Arc;

use async_trait::async_trait;
use labkit_reports::report::ClusterReport;
use labkit_run::cluster::LabCluster;
use labkit_screen::Failure;

/// A real cluster of the student. It can fail at any time, and come back.
#[async_trait]
pub trait OwnCluster: Send + Sync {
    fn cluster(&self) -> Arc<dyn LabCluster>;

    fn report(&self) -> ClusterReport;

    /// Fails unless the cluster answers. Returns the number of its failures so far.
    async fn confirm(&self) -> Result<u64, Failure>;

    /// Returns the last failure, if there have been more than `count`.
    fn failure_after(&self, count: u64) -> Option<Failure>;
}
