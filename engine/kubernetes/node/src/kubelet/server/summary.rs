//! `/stats/summary`: the usage of the node and its pods. Counterpart: `k8s.io/kubelet/pkg/apis/stats/v1alpha1`.

use jiff::Timestamp;
use serde_json::{Value, json};

use crate::machine::Machine;
use crate::usage::Usage;

pub(super) fn summary(machine: &Machine) -> Value {
    let (metrics, disk) = (machine.resource_metrics(), machine.disk_usage());
    let (at, time) = (metrics.at, seconds(metrics.at));
    let storage = |used: i128| json!({"time": time, "availableBytes": unsigned(disk.available), "capacityBytes": unsigned(disk.capacity), "usedBytes": unsigned(used)});
    let mut pods = Vec::new();
    for pod in &disk.pods {
        let running = metrics
            .containers
            .iter()
            .filter(|own| own.namespace == pod.key.namespace && own.pod == pod.key.name);
        let containers = running.clone().map(|own| {
            let (files, logs) = pod.containers.get(&own.container).copied().unwrap_or_default();
            let mut stats = cpu_and_memory(&[own.usage], at);
            stats["name"] = json!(own.container);
            (stats["rootfs"], stats["logs"]) = (storage(files), storage(logs));
            stats
        });
        let volumes = pod.volumes.iter().map(|(name, used)| {
            let mut stats = storage(*used);
            stats["name"] = json!(name);
            stats
        });
        let mut stats = cpu_and_memory(&running.map(|own| own.usage).collect::<Vec<Usage>>(), at);
        stats["podRef"] = json!({"name": pod.key.name, "namespace": pod.key.namespace, "uid": pod.uid});
        stats["containers"] = containers.collect();
        stats["volume"] = volumes.collect();
        stats["ephemeral-storage"] = storage(pod.total());
        pods.push(stats);
    }
    let mut node = cpu_and_memory(&[metrics.node], at);
    node["nodeName"] = json!(machine.config().name);
    node["memory"]["availableBytes"] = json!(unsigned(machine.available_memory(&metrics)));
    node["fs"] = storage(disk.capacity - disk.available);
    node["runtime"] = json!({"imageFs": storage(disk.images)});
    json!({"node": node, "pods": pods})
}

/// Returns the sum of usages. `usageNanoCores` is the average since the start.
fn cpu_and_memory(usages: &[Usage], at: Timestamp) -> Value {
    let sum = |of: &dyn Fn(&Usage) -> i128| unsigned(usages.iter().map(of).sum());
    let cores =
        sum(&|own| own.cpu_nanoseconds * 1_000_000_000 / at.duration_since(own.started).as_nanos().max(1));
    let (cpu, memory, time) = (sum(&|own| own.cpu_nanoseconds), sum(&|own| own.memory_bytes), seconds(at));
    json!({
        "startTime": seconds(usages.iter().map(|own| own.started).min().unwrap_or(at)),
        "cpu": {"time": time, "usageNanoCores": cores, "usageCoreNanoSeconds": cpu},
        "memory": {"time": time, "usageBytes": memory, "workingSetBytes": memory},
    })
}

/// Limits a number to the range of the API's fields.
fn unsigned(number: i128) -> u64 {
    u64::try_from(number.max(0)).unwrap_or(u64::MAX)
}

fn seconds(at: Timestamp) -> String {
    format!("{at:.0}")
}
