//! `fullMemory`: a program outside of Kubernetes takes a machine's memory, so that its kubelet evicts pods. Healing frees
//! the memory.

use super::{FaultError, Remedy};
use crate::cluster::Cluster;

pub(super) fn inject_full(cluster: &Cluster, target: &str) -> Result<(String, Remedy), FaultError> {
    let (target, machine) = cluster.running_machine("fullMemory", target)?;
    machine.set_memory_full(true);
    Ok((target.to_string(), Remedy::FreeMemory(machine)))
}
