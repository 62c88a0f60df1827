//! Resource usage of containers, as their kubelet reports it. Counterpart: the kubelet's `/metrics/resource`.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_api::ObjectKey;
use labkit_images::Uses;

/// Resource usage of a node and its containers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ResourceMetrics {
    pub at: Timestamp,
    pub node: Usage,
    /// The running containers, sorted by namespace, pod and name.
    pub containers: Vec<ContainerUsage>,
}

/// Resource usage since a start time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Usage {
    pub started: Timestamp,
    /// CPU time since `started`, in nanoseconds.
    pub cpu_nanoseconds: i128,
    pub memory_bytes: i128,
    /// The load that all replicas share, in thousandths of a CPU. It is not part of `cpu_nanoseconds`.
    pub shared_cpu_milli: i128,
}

/// Resource usage of one container.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContainerUsage {
    pub namespace: String,
    pub pod: String,
    pub container: String,
    pub usage: Usage,
}

/// Usage of a node's disk, in bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct DiskUsage {
    pub capacity: i128,
    pub available: i128,
    pub images: i128,
    /// The pods that have a sandbox.
    pub pods: Vec<PodDiskUsage>,
}

/// The ephemeral storage that a pod uses, in bytes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct PodDiskUsage {
    pub uid: String,
    pub key: ObjectKey,
    /// Files and logs of each container.
    pub containers: BTreeMap<String, (i128, i128)>,
    /// Each `emptyDir` that is not in memory.
    pub volumes: BTreeMap<String, i128>,
}

impl PodDiskUsage {
    pub fn total(&self) -> i128 {
        self.containers.values().map(|(files, logs)| files + logs).chain(self.volumes.values().copied()).sum()
    }
}

impl Usage {
    /// Returns the usage of a container from its start until a time.
    pub fn of(uses: &Uses, started: Timestamp, until: Timestamp) -> Usage {
        let cpu_nanoseconds = cpu_nanoseconds_used(uses.cpu_milli(), started, until);
        let (memory_bytes, shared_cpu_milli) = (uses.memory_bytes(), uses.shared_cpu_milli());
        Usage { started, cpu_nanoseconds, memory_bytes, shared_cpu_milli }
    }
}

pub(crate) fn cpu_nanoseconds_used(cpu_milli: i128, from: Timestamp, until: Timestamp) -> i128 {
    until.duration_since(from).as_nanos().max(0) * cpu_milli / 1000
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cpu_time_grows_with_elapsed_time() {
        let at = |second: i64| Timestamp::from_second(second).unwrap();
        let usage = Usage::of(&Uses::new(250, 64 << 20), at(10), at(14));
        assert_eq!((usage.cpu_nanoseconds, usage.memory_bytes), (1_000_000_000, 64 << 20));
    }
}
