//! The current resource usage of a machine and its containers.

use jiff::Timestamp;
use labkit_api::Quantity;
use labkit_sim::watch;

use super::Machine;
use super::runtime::Pod;
use crate::usage::{ContainerUsage, DiskUsage, PodDiskUsage, ResourceMetrics, Usage, cpu_nanoseconds_used};

/// Usage of the node's system processes: millicores and bytes.
const SYSTEM_USAGE: (i64, i128) = (60, 350 << 20);
/// Unit in which the disk's space is allocated.
const BLOCK: usize = 4096;
/// What stays available of a full disk and of a full memory: half of the kubelet's thresholds.
const FULL_DISK_PERCENT: i128 = 5;
const FULL_MEMORY_BYTES: i128 = 50 << 20;

impl Machine {
    /// Returns the current usage of the machine and of its running containers.
    pub fn resource_metrics(&self) -> ResourceMetrics {
        let at = self.world().clock().now();
        let (booted, ended, mut containers) = self.running_usage(at);
        containers
            .sort_by(|a, b| (&a.namespace, &a.pod, &a.container).cmp(&(&b.namespace, &b.pod, &b.container)));
        let (cpu, memory) = SYSTEM_USAGE;
        let sum = |of: fn(&Usage) -> i128| containers.iter().map(|one| of(&one.usage)).sum::<i128>();
        let node = Usage {
            started: booted,
            cpu_nanoseconds: cpu_nanoseconds_used(cpu.into(), booted, at)
                + ended
                + sum(|usage| usage.cpu_nanoseconds),
            memory_bytes: memory + self.inner.state.lock().other_usage.0 + sum(|usage| usage.memory_bytes),
            shared_cpu_milli: 0,
        };
        ResourceMetrics { at, node, containers }
    }

    /// Returns the boot time, the CPU time in nanoseconds of the containers that ended since, and the usage of the
    /// running ones.
    fn running_usage(&self, now: Timestamp) -> (Timestamp, i128, Vec<ContainerUsage>) {
        let state = self.inner.state.lock();
        let mut running = Vec::new();
        for pod in state.pods.values() {
            running.extend(pod.running().map(|(container, started)| ContainerUsage {
                namespace: pod.id.key.namespace.clone(),
                pod: pod.id.key.name.clone(),
                container: container.name.clone(),
                usage: container.usage(started, now),
            }));
        }
        (state.booted, state.ended_cpu_nanoseconds, running)
    }

    /// Returns the bytes of memory that nothing uses.
    pub(crate) fn available_memory(&self, metrics: &ResourceMetrics) -> i128 {
        (bytes_of(&self.config().memory) - metrics.node.memory_bytes).max(0)
    }

    /// Returns the current usage of the disk. A pod that has ended uses none.
    pub(crate) fn disk_usage(&self) -> DiskUsage {
        let state = self.inner.state.lock();
        let running = state.pods.values().filter(|pod| pod.sandbox.as_ref().is_some_and(|own| own.ready));
        let pods: Vec<PodDiskUsage> = running.map(pod_disk_usage).collect();
        let images: i128 = state.images.values().map(|image| i128::from(image.declared.size_bytes)).sum();
        let of_pods: i128 = pods.iter().map(PodDiskUsage::total).sum();
        let used = images + of_pods + in_blocks(state.host_files.bytes()) + state.other_usage.1;
        let capacity = bytes_of(&self.config().ephemeral_storage);
        DiskUsage { capacity, available: (capacity - used).max(0), images, pods }
    }

    /// Lets a program outside of Kubernetes take all available memory but 50 MiB, or frees that memory.
    pub fn set_memory_full(&self, is_full: bool) {
        let taken = (self.available_memory(&self.resource_metrics()) - FULL_MEMORY_BYTES).max(0);
        let used = &mut self.inner.state.lock().other_usage.0;
        *used = if is_full { *used + taken } else { 0 };
        self.inner.usage_changed.send_replace(());
    }

    /// Lets files outside of Kubernetes fill the disk to 95 %, or removes them.
    pub fn set_disk_full(&self, is_full: bool) {
        let disk = self.disk_usage();
        let taken = (disk.available - disk.capacity * FULL_DISK_PERCENT / 100).max(0);
        let used = &mut self.inner.state.lock().other_usage.1;
        *used = if is_full { *used + taken } else { 0 };
        self.inner.usage_changed.send_replace(());
    }

    /// Signals writes of containers to the disk, and changes of what other programs use.
    pub(crate) fn usage_changes(&self) -> watch::Receiver<()> {
        self.inner.usage_changed.subscribe()
    }
}

fn pod_disk_usage(pod: &Pod) -> PodDiskUsage {
    let mut usage =
        PodDiskUsage { uid: pod.id.uid.clone(), key: pod.id.key.clone(), ..PodDiskUsage::default() };
    for run in &pod.containers {
        let (files, logs) = usage.containers.entry(run.name.clone()).or_default();
        // The files of the newest run count, and the logs of all.
        *files = in_blocks(run.files.get().map_or(0, |files| files.root().bytes()));
        *logs += in_blocks(run.log.bytes());
    }
    let volumes =
        pod.volumes.iter().filter_map(|(name, own)| Some((name.clone(), in_blocks(own.disk_bytes()?))));
    PodDiskUsage { volumes: volumes.collect(), ..usage }
}

fn in_blocks(bytes: usize) -> i128 {
    bytes.next_multiple_of(BLOCK) as i128
}

fn bytes_of(quantity: &str) -> i128 {
    Quantity::parse(quantity).unwrap_or_default().value()
}
