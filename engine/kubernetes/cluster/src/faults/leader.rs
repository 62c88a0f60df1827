//! Resolves roles: `etcd/leader`, `controllerManager/leader`, `scheduler/leader`.

use std::time::Duration;

use super::FaultError;
use crate::cluster::Cluster;
use crate::target::Target;

/// Components with leader election, and the names of their Leases.
pub(super) const ELECTED: [(&str, &str); 2] =
    [("controllerManager", "kube-controller-manager"), ("scheduler", "kube-scheduler")];

/// How long a new cluster waits for leaders. Without leader election there are none.
const ELECTIONS_MAX: Duration = Duration::from_millis(100);
const POLL: Duration = Duration::from_millis(1);

impl Cluster {
    /// Waits until components with several replicas have a leader, so that a lab's first step can name it.
    pub(crate) async fn wait_for_leaders(&self) {
        let elected = async {
            for (kind, _) in ELECTED {
                while matches!(self.role_holder(&format!("{kind}/leader")), Some(Err(_))) {
                    tokio::time::sleep(POLL).await;
                }
            }
        };
        // Without an election, there is no leader.
        let _ = tokio::time::timeout(ELECTIONS_MAX, elected).await;
    }

    /// Returns the roles that exist in this cluster.
    pub fn roles(&self) -> Vec<String> {
        let etcd = self.inner.etcd.iter().map(|_| "etcd/leader".to_owned());
        let elected = ELECTED.iter().filter(|(kind, _)| !self.replicas(kind).is_empty());
        etcd.chain(elected.map(|(kind, _)| format!("{kind}/leader"))).collect()
    }

    /// Returns the current holder of a role, or `None` if the text is not a role.
    pub(super) fn role_holder(&self, text: &str) -> Option<Result<Target, FaultError>> {
        let kind = text.strip_suffix("/leader")?;
        if kind == "etcd" {
            let etcd = self.inner.etcd.as_ref()?;
            return Some(etcd.leader().map(Target::Etcd).ok_or(FaultError::NoLeader("etcd")));
        }
        let (kind, lease) = ELECTED.iter().find(|(elected, _)| *elected == kind)?;
        let replicas = self.replicas(kind);
        let role_holder = match replicas.as_slice() {
            [] => return None,
            [only] => Some(only.clone()),
            several => self.last_to_renew(lease, several),
        };
        Some(role_holder.ok_or(FaultError::NoLeader(kind)))
    }

    fn replicas(&self, kind: &str) -> Vec<Target> {
        let targets = self.inner.booted.iter();
        targets.filter(|target| target.to_string().split('/').next() == Some(kind)).cloned().collect()
    }

    /// Returns the replica that last renewed the Lease. It is read from the trace, because the API server may be down.
    fn last_to_renew(&self, lease: &str, replicas: &[Target]) -> Option<Target> {
        let records = self.world().trace().records();
        records.iter().rev().find_map(|record| {
            let replica = replicas.iter().find(|replica| *replica.component() == *record.to)?;
            let is_taken = record.payload.kind().starts_with("20");
            let fields = is_taken.then(|| record.payload.fields())?;
            let target = fields["target"].as_str()?.split('?').next()?;
            let (collection, name) = target.split_once("/kube-system/leases")?;
            // A POST creates the Lease, and a replica creates no other Lease.
            let is_own = name.strip_prefix('/').map_or(fields["method"] == "POST", |name| name == lease);
            (collection.contains("coordination.k8s.io") && is_own).then(|| replica.clone())
        })
    }
}
