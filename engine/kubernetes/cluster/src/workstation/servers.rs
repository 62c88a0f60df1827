//! The servers that the student has started on the workstation.

use std::collections::BTreeMap;
use std::sync::Arc;

use labkit_etcd::Etcd;
use labkit_shell::LocalPorts;
use parking_lot::{Mutex, MutexGuard};

#[derive(Debug, Default)]
pub(crate) struct Servers {
    pub(super) ports: LocalPorts,
    pub(super) members: OwnMembers,
}

/// The running members by their ports. Clones share them.
#[derive(Debug, Clone, Default)]
pub(crate) struct OwnMembers(Arc<Mutex<BTreeMap<u16, OwnMember>>>);

#[derive(Debug, Clone)]
pub(crate) struct OwnMember {
    pub etcd: Etcd,
    pub name: String,
    /// The path of its file in the data directory.
    pub(super) database: String,
}

impl OwnMembers {
    pub fn at(&self, port: u16) -> Option<OwnMember> {
        self.locked().get(&port).cloned()
    }

    pub(super) fn locked(&self) -> MutexGuard<'_, BTreeMap<u16, OwnMember>> {
        self.0.lock()
    }
}
