//! Leases: their replicated TTLs, and the expiry times, which only the leader tracks. Counterpart of
//! `server/lease/lessor.go`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::error::EtcdError;

/// Maximum TTL in seconds (`lease.MaxLeaseTTL`).
pub(crate) const TTL_MAX: i64 = 9_000_000_000;

/// How often the leader searches for expired leases (`runLoop`).
pub(crate) const EXPIRY_SCAN: Duration = Duration::from_millis(500);
/// The same in a sleeping world, where only API servers ask for leases. Their shortest TTL is 15 s.
const EXPIRY_SCAN_ASLEEP: Duration = Duration::from_secs(10);
/// Maximum number of leases revoked per search (`leaseRevokeRate / 2`).
const REVOKED_PER_SCAN_MAX: usize = 500;
/// Time after which the leader tries again to revoke a lease (`expiredLeaseRetryInterval`).
const REVOKE_RETRY: Duration = Duration::from_secs(3);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Lease {
    /// In seconds.
    pub ttl: i64,
    pub keys: BTreeSet<Bytes>,
}

/// The leases, which all members replicate.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Lessor {
    ttl_min: i64,
    leases: BTreeMap<i64, Lease>,
}

impl Lessor {
    pub fn new(ttl_min: i64) -> Lessor {
        Lessor { ttl_min, leases: BTreeMap::new() }
    }

    /// Grants a lease and returns its TTL, which may be longer than requested.
    pub fn grant(&mut self, id: i64, ttl: i64) -> Result<i64, EtcdError> {
        if id == 0 {
            return Err(EtcdError::LeaseNotFound);
        }
        if ttl > TTL_MAX {
            return Err(EtcdError::LeaseTtlTooLarge);
        }
        if self.leases.contains_key(&id) {
            return Err(EtcdError::LeaseExists);
        }
        let ttl = ttl.max(self.ttl_min);
        self.leases.insert(id, Lease { ttl, keys: BTreeSet::new() });
        Ok(ttl)
    }

    /// Removes a lease and returns its keys.
    pub fn revoke(&mut self, id: i64) -> Result<BTreeSet<Bytes>, EtcdError> {
        self.leases.remove(&id).map(|lease| lease.keys).ok_or(EtcdError::LeaseNotFound)
    }

    pub fn get(&self, id: i64) -> Option<&Lease> {
        self.leases.get(&id)
    }

    pub fn iter(&self) -> impl Iterator<Item = (i64, &Lease)> {
        self.leases.iter().map(|(id, lease)| (*id, lease))
    }

    pub fn attach(&mut self, id: i64, key: &Bytes) {
        if let Some(lease) = self.leases.get_mut(&id) {
            lease.keys.insert(key.clone());
        }
    }

    pub fn detach(&mut self, id: i64, key: &Bytes) {
        if let Some(lease) = self.leases.get_mut(&id) {
            lease.keys.remove(key);
        }
    }
}

/// Expiry times of the leases. Only the leader tracks them and they are not replicated. A new leader starts them again,
/// so a leader change may lengthen a lease but never shortens it.
#[derive(Debug, Default)]
pub(crate) struct LeaseTimers {
    /// `None` while this member does not lead. Times count from the start of the world.
    expiries: Option<BTreeMap<i64, Duration>>,
    /// When the leader last started to revoke an expired lease.
    revoked_at: BTreeMap<i64, Duration>,
}

impl LeaseTimers {
    /// Starts tracking on a new leader. Every lease gets its full TTL, plus `extra` so that clients can find the new
    /// leader.
    pub fn promote(&mut self, leases: &Lessor, now: Duration, extra: Duration) {
        self.expiries =
            Some(leases.iter().map(|(id, lease)| (id, now + seconds(lease.ttl) + extra)).collect());
    }

    pub fn demote(&mut self) {
        *self = LeaseTimers::default();
    }

    /// Restarts a lease's TTL. Does nothing on a member that does not lead.
    pub fn renew(&mut self, id: i64, ttl: i64, now: Duration) {
        if let Some(expiries) = &mut self.expiries {
            expiries.insert(id, now + seconds(ttl));
        }
    }

    pub fn forget(&mut self, id: i64) {
        if let Some(expiries) = &mut self.expiries {
            expiries.remove(&id);
        }
        self.revoked_at.remove(&id);
    }

    /// Returns the remaining time of a lease, or `None` if this member does not track it.
    pub fn remaining(&self, id: i64, now: Duration) -> Option<Duration> {
        Some(self.expiries.as_ref()?.get(&id)?.saturating_sub(now))
    }

    /// Returns a time in which no lease of a sleeping world expires, or `None` if this member does not lead.
    pub fn time_without_expiry(&self, now: Duration) -> Option<Duration> {
        let remaining = self.expiries.as_ref()?.values().map(|expiry| expiry.saturating_sub(now));
        Some(remaining.fold(EXPIRY_SCAN_ASLEEP, Duration::min))
    }

    /// Returns the expired leases that must be revoked, the earliest expiry first.
    pub fn take_expired(&mut self, now: Duration) -> Vec<i64> {
        let retry = |id| self.revoked_at.get(id).is_none_or(|at| *at + REVOKE_RETRY <= now);
        let expired = self.expiries.iter().flatten().filter(|(id, at)| **at <= now && retry(id));
        let mut expired: Vec<(Duration, i64)> = expired.map(|(id, at)| (*at, *id)).collect();
        expired.sort_unstable();
        expired.truncate(REVOKED_PER_SCAN_MAX);
        self.revoked_at.extend(expired.iter().map(|(_, id)| (*id, now)));
        expired.into_iter().map(|(_, id)| id).collect()
    }
}

fn seconds(ttl: i64) -> Duration {
    Duration::from_secs(u64::try_from(ttl).unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_gets_at_least_the_minimum() {
        let mut lessor = Lessor::new(2);
        assert_eq!(lessor.grant(7, 1), Ok(2));
        assert_eq!(lessor.grant(8, 60), Ok(60));
        assert_eq!(lessor.grant(7, 5), Err(EtcdError::LeaseExists));
        assert_eq!(lessor.grant(9, TTL_MAX + 1), Err(EtcdError::LeaseTtlTooLarge));
    }

    #[test]
    fn a_leader_change_extends_a_lease() {
        let mut lessor = Lessor::new(2);
        lessor.grant(7, 10).unwrap();
        let at = Duration::from_secs;
        let mut old = LeaseTimers::default();
        old.promote(&lessor, at(0), at(0));
        assert_eq!(old.remaining(7, at(8)), Some(at(2)));
        let mut new = LeaseTimers::default();
        assert_eq!(new.remaining(7, at(8)), None);
        new.promote(&lessor, at(8), at(1));
        assert_eq!(new.remaining(7, at(8)), Some(at(11)));
        assert!(new.take_expired(at(18)).is_empty());
        assert_eq!(new.take_expired(at(19)), [7]);
        assert!(new.take_expired(at(20)).is_empty(), "its revocation is under way");
        assert_eq!(new.take_expired(at(22)), [7]);
    }
}
