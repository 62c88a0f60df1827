//! `slowDisk`, `fullDisk` and `corruptByte`: faults of an etcd member's disk. Healing restores the disk and keeps its
//! content. `wipeDisk` deletes the content, and healing does not restore it. `fullDisk` also takes a machine.

use std::time::Duration;

use labkit_sim::ComponentState;
use labkit_text::text;

use super::{FaultError, Remedy};
use crate::cluster::Cluster;
use crate::process;
use crate::target::Target;

pub(super) fn inject_slow(
    cluster: &Cluster,
    target: &str,
    by: Duration,
) -> Result<(String, Remedy), FaultError> {
    let (target, member) = cluster.member("slowDisk", target)?;
    let disk = cluster.world().disk(&member);
    disk.set_sync_delay(by);
    Ok((target.to_string(), Remedy::FastDisk(disk)))
}

pub(super) fn inject_full(cluster: &Cluster, target: &str) -> Result<(String, Remedy), FaultError> {
    let verb = "fullDisk";
    match cluster.running(target)? {
        Target::Etcd(member) => {
            let disk = cluster.world().disk(&member);
            disk.set_full(true);
            Ok((Target::Etcd(member).to_string(), Remedy::FreeDisk(disk)))
        }
        Target::Node(_) => {
            let (target, machine) = cluster.running_machine(verb, target)?;
            machine.set_disk_full(true);
            Ok((target.to_string(), Remedy::FreeMachineDisk(machine)))
        }
        target => {
            let wants = text!("a member of the store (etcd/...) or a machine (node/...)");
            Err(FaultError::WrongKind { verb, wants, target })
        }
    }
}

pub(super) fn inject_corrupt(cluster: &Cluster, target: &str) -> Result<(String, Remedy), FaultError> {
    let (target, member) = cluster.member("corruptByte", target)?;
    let (file, offset) = cluster.etcd().corrupt_log(&member).expect("targets are members");
    let disk = cluster.world().disk(&member);
    Ok((target.to_string(), Remedy::MendByte { disk, file, offset }))
}

/// The only entry of a new file system.
const LOST_AND_FOUND: &str = "lost+found";

pub(super) async fn inject_wipe(cluster: &Cluster, target: &str) -> Result<(String, Remedy), FaultError> {
    let (target, member) = cluster.member("wipeDisk", target)?;
    process::end(cluster, &target).await;
    let disk = cluster.world().disk(&member);
    disk.files("").iter().for_each(|file| disk.remove(file));
    // On a full disk this write fails, and the disk is simply empty.
    let _ = disk.replace(LOST_AND_FOUND, Vec::new());
    Ok((target.to_string(), Remedy::Nothing))
}

/// Returns the error with which a member with a wiped disk fails to start, or `None` if it may start. The other members
/// still know it by its id and rely on its log, so it must be removed and added again. If the disks of all members are
/// wiped, they form a new cluster.
pub(super) fn already_bootstrapped_error(cluster: &Cluster, member: &str) -> Option<String> {
    let is_wiped = |name: &str| !cluster.world().disk(name).files(LOST_AND_FOUND).is_empty();
    if cluster.world().disk(member).files("") != [LOST_AND_FOUND] {
        return None;
    }
    let members = cluster.etcd().members();
    let id = members.iter().find(|other| other.name == member)?.id;
    let is_known =
        members.iter().any(|other| other.state != ComponentState::Killed && !is_wiped(&other.name));
    is_known.then(|| format!("member {id:x} has already been bootstrapped"))
}
