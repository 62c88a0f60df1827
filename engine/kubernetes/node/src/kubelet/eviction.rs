//! Evicts pods from a node that runs out of memory or disk space, and pods that exceed their limits on ephemeral
//! storage. Counterpart: `pkg/kubelet/eviction`.
//!
//! Upstream measures the usage every 10 s. Here a measurement needs a trigger: a container starts or ends, something is
//! written, or the last measurement found too little. It then runs at the next of upstream's 10-second ticks.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use labkit_api::ObjectKey;
use labkit_client::Store;
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::Kubelet;
use super::eviction_policy::{self as policy, Eviction, MEMORY, PodUsage, STORAGE};
use super::node_status::{DISK_RESERVED_PERCENT, MEMORY_RESERVED, TAINT_DELAY};
use super::times::next_tick;
use crate::machine::RuntimeEvent;
use crate::usage::{PodDiskUsage, ResourceMetrics};

const MONITORING_INTERVAL: Duration = Duration::from_secs(10);
/// How long the node keeps reporting a pressure after the pressure has ended. Counterpart:
/// `evictionPressureTransitionPeriod`.
const TRANSITION_PERIOD: Duration = Duration::from_secs(300);

/// Watches the node's memory and disk. Sends each eviction with the uid of its pod. Never returns.
pub(super) async fn run(
    kubelet: Kubelet,
    pods: Store<Pod>,
    mut runtime: mpsc::UnboundedReceiver<RuntimeEvent>,
    evictions: mpsc::UnboundedSender<(String, Eviction)>,
) {
    let began = Instant::now();
    let mut usage = kubelet.machine.usage_changes();
    let mut check_at = Some(began + MONITORING_INTERVAL);
    // When the conditions `MemoryPressure` and `DiskPressure` end.
    let mut pressure_ends: [Option<Instant>; 2] = [None; 2];
    loop {
        let wake = pressure_ends.into_iter().flatten().chain(check_at).min();
        tokio::select! {
            biased;
            () = tokio::time::sleep_until(wake.unwrap_or(began)), if wake.is_some() => {}
            Some(_) = runtime.recv() => {
                check_at = check_at.or_else(|| Some(next_tick(began, MONITORING_INTERVAL)));
                continue;
            }
            Ok(()) = usage.changed(), if check_at.is_none() => {
                check_at = Some(next_tick(began, MONITORING_INTERVAL));
                continue;
            }
        }
        usage.mark_unchanged();
        let (is_low, evicted) = kubelet.check_usage(&pods);
        let now = Instant::now();
        for (end, is_low) in pressure_ends.iter_mut().zip(is_low) {
            *end = if is_low { Some(now + TRANSITION_PERIOD) } else { end.filter(|end| *end > now) };
        }
        check_at = is_low.contains(&true).then(|| next_tick(began, MONITORING_INTERVAL));
        let pressure = pressure_ends.map(|end| end.is_some());
        if kubelet
            .health
            .send_if_modified(|health| std::mem::replace(&mut health.pressure, pressure) != pressure)
        {
            tokio::time::sleep(TAINT_DELAY).await;
        }
        for (uid, message) in evicted {
            let _ = evictions.send((uid, Eviction::immediate(message)));
        }
    }
}

impl Kubelet {
    /// Returns whether memory and disk space are low, and the uids of the pods to evict with their messages. These are
    /// all pods that exceed a limit, or else one pod to reclaim the resource.
    fn check_usage(&self, pods: &Store<Pod>) -> ([bool; 2], Vec<(String, String)>) {
        let (metrics, disk) = (self.machine.resource_metrics(), self.machine.disk_usage());
        let memory = (MEMORY, MEMORY_RESERVED, self.machine.available_memory(&metrics));
        let storage = (STORAGE, disk.capacity * DISK_RESERVED_PERCENT / 100, disk.available);
        let is_low = [memory, storage].map(|(_, threshold, available)| available < threshold);
        let candidates = disk.pods.iter().filter_map(|usage| {
            let pod = pods.get(&usage.key).filter(|pod| pod.metadata.uid.as_ref() == Some(&usage.uid))?;
            (!policy::is_critical(&pod) && pod.metadata.deletion_timestamp.is_none()).then_some((pod, usage))
        });
        let candidates: Vec<(Arc<Pod>, &PodDiskUsage)> = candidates.collect();
        let over_limit = candidates.iter().filter_map(|(pod, usage)| {
            policy::exceeded_limit(pod, usage).map(|message| (usage.uid.clone(), message))
        });
        let over_limit: Vec<(String, String)> = over_limit.collect();
        if !over_limit.is_empty() || !is_low.contains(&true) {
            return (is_low, over_limit);
        }
        let (resource, threshold, available) = if is_low[0] { memory } else { storage };
        self.warn("EvictionThresholdMet", format!("Attempting to reclaim {resource}"));
        let mut of_memory = memory_by_pod(metrics);
        let usages = candidates.iter().filter_map(|(pod, own)| {
            let usage = if is_low[0] { of_memory.remove(&own.key)? } else { PodUsage::of_disk(own) };
            Some((pod, &own.uid, usage))
        });
        let first = usages.min_by_key(|(pod, _, usage)| policy::rank(pod, resource, usage));
        let evicted = first.map(|(pod, uid, usage)| {
            (uid.clone(), policy::message(pod, resource, &usage, threshold, available))
        });
        (is_low, evicted.into_iter().collect())
    }
}

fn memory_by_pod(metrics: ResourceMetrics) -> BTreeMap<ObjectKey, PodUsage> {
    let mut pods: BTreeMap<ObjectKey, PodUsage> = BTreeMap::new();
    for own in metrics.containers {
        let key = ObjectKey::new(&own.namespace, &own.pod);
        pods.entry(key).or_default().containers.insert(own.container, own.usage.memory_bytes);
    }
    pods
}
