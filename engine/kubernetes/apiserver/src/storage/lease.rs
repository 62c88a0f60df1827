//! etcd leases for objects that expire. Objects written within a minute share a lease.
//! Counterpart: `storage/etcd3/lease_manager.go`.

use std::time::Duration;

use labkit_api::Status;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::storage::{EtcdClient, error};

/// Maximum time and number of objects for which one lease is reused.
const REUSE_DURATION: Duration = Duration::from_secs(60);
const LEASE_OBJECTS_MAX: u32 = 1000;

#[derive(Debug)]
pub(crate) struct LeaseManager {
    ttl: Duration,
    current: Mutex<Option<ReusedLease>>,
}

#[derive(Debug, Clone, Copy)]
struct ReusedLease {
    id: i64,
    until: Instant,
    objects: u32,
}

impl LeaseManager {
    pub fn new(ttl: Duration) -> LeaseManager {
        LeaseManager { ttl, current: Mutex::default() }
    }

    /// Returns a lease for an object written at this moment. It lasts at least the TTL.
    pub async fn lease(&self, etcd: &dyn EtcdClient) -> Result<i64, Status> {
        if let Some(current) = self.current.lock().as_mut()
            && Instant::now() < current.until
            && current.objects < LEASE_OBJECTS_MAX
        {
            current.objects += 1;
            return Ok(current.id);
        }
        let reuse = REUSE_DURATION.min(self.ttl / 20);
        let seconds = i64::try_from((self.ttl + reuse).as_secs()).unwrap_or(i64::MAX);
        let granted = etcd.lease_grant(seconds).await.map_err(error::status)?;
        *self.current.lock() =
            Some(ReusedLease { id: granted.id, until: Instant::now() + reuse, objects: 1 });
        Ok(granted.id)
    }
}
