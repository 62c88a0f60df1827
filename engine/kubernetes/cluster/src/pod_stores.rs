//! The etcd members that run in ordinary pods, outside of the control plane.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_etcd::Etcd;
use parking_lot::{Mutex, MutexGuard};

/// The uid of a pod, and a port of its loopback address.
pub(crate) type PodPort = (String, u16);

/// The stores that run in pods. Clones share them.
#[derive(Debug, Clone, Default)]
pub(crate) struct PodStores(Arc<Mutex<BTreeMap<PodPort, Etcd>>>);

impl PodStores {
    pub(crate) fn locked(&self) -> MutexGuard<'_, BTreeMap<PodPort, Etcd>> {
        self.0.lock()
    }
}
