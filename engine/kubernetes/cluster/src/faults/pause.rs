//! `pause`: sends SIGSTOP to a process. Its connections stay open but do not respond. Healing sends SIGCONT.

use super::{FaultError, Remedy};
use crate::cluster::Cluster;
use crate::target::Target;

pub(super) fn inject(cluster: &Cluster, target: &str) -> Result<(String, Remedy), FaultError> {
    let target = cluster.running(target)?;
    match &target {
        Target::Etcd(member) => cluster.etcd().pause(member).expect("targets are members"),
        other => {
            if let Some(component) = cluster.world().find(&other.component()) {
                component.pause();
            }
        }
    }
    cluster.log_state(&target);
    Ok((target.to_string(), Remedy::Resume(target)))
}
