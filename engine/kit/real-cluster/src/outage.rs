//! The first failure of the cluster during a run. Whatever meets it reports it here, because its own caller, such as a check,
//! would take it for a verdict.

use labkit_sim::watch;

use crate::error::ClusterError;

/// Clones share the failure.
#[derive(Debug, Clone, Default)]
pub(crate) struct Outage(watch::Sender<Option<ClusterError>>);

impl Outage {
    pub fn report(&self, error: ClusterError) {
        self.0.send_modify(|first| {
            first.get_or_insert(error);
        });
    }

    /// Returns the failure, and begins to wait for the next one.
    pub fn take(&self) -> Option<ClusterError> {
        self.0.send_replace(None)
    }

    pub async fn wait(&self) {
        self.0.subscribe().wait_for(Option::is_some).await.map(drop).expect("this is the sender");
    }
}
