//! The kubelet's metrics in Prometheus' text format, with upstream's names. Counterparts: `pkg/kubelet/metrics`, cAdvisor.

use std::collections::BTreeMap;

use labkit_api::Quantity;

use crate::machine::{ContainerState, Machine};
use crate::usage::{ContainerUsage, Usage};

/// The labels of a sample, in braces, and its value.
type Sample = (String, f64);

/// `/metrics`
pub(super) fn of_kubelet(machine: &Machine) -> String {
    let pods: Vec<_> = machine.pods().keys().map(|uid| machine.pod(uid)).collect();
    let mut states: BTreeMap<&str, f64> = BTreeMap::new();
    for run in pods.iter().flat_map(|pod| &pod.containers) {
        let state = match run.state {
            ContainerState::Created => "created",
            ContainerState::Running { .. } => "running",
            ContainerState::Exited { .. } => "exited",
        };
        *states.entry(state).or_default() += 1.0;
    }
    let states = states.into_iter().map(|(state, count)| (format!("{{container_state={state:?}}}"), count));
    let running = pods.iter().filter(|pod| pod.sandbox.is_some()).count() as f64;
    let name = format!("{{node={:?}}}", machine.config().name);
    [
        family("kubelet_node_name", "The name of the node.", vec![(name, 1.0)]),
        family("kubelet_running_containers", "Containers by state.", states.collect()),
        family("kubelet_running_pods", "Pods that have a sandbox.", vec![(String::new(), running)]),
    ]
    .concat()
}

/// `/metrics/resource`
pub(super) fn of_resources(machine: &Machine) -> String {
    let metrics = machine.resource_metrics();
    let mut pods: BTreeMap<String, Usage> = BTreeMap::new();
    for ContainerUsage { namespace, pod, usage, .. } in &metrics.containers {
        let empty = Usage { cpu_nanoseconds: 0, memory_bytes: 0, ..*usage };
        let sum = pods.entry(format!("{{namespace={namespace:?},pod={pod:?}}}")).or_insert(empty);
        sum.cpu_nanoseconds += usage.cpu_nanoseconds;
        sum.memory_bytes += usage.memory_bytes;
    }
    let node = BTreeMap::from([(String::new(), metrics.node)]);
    [containers(&metrics.containers), cpu_and_memory("node", &node), cpu_and_memory("pod", &pods)].concat()
}

/// `/metrics/cadvisor`
pub(super) fn of_containers(machine: &Machine) -> String {
    let mut files = Vec::new();
    for pod in machine.disk_usage().pods {
        let of_pod = pod.containers.iter();
        files.extend(
            of_pod.map(|(name, (bytes, _))| (labels(name, &pod.key.namespace, &pod.key.name), *bytes as f64)),
        );
    }
    let amount = |text: &str| vec![(String::new(), Quantity::parse(text).unwrap_or_default().value() as f64)];
    [
        containers(&machine.resource_metrics().containers),
        family("container_fs_usage_bytes", "Size of the container's own files.", files),
        family("machine_cpu_cores", "Number of CPUs.", amount(&machine.config().cpu)),
        family("machine_memory_bytes", "Size of the memory.", amount(&machine.config().memory)),
    ]
    .concat()
}

fn containers(running: &[ContainerUsage]) -> String {
    let labelled = running.iter().map(|own| (labels(&own.container, &own.namespace, &own.pod), own.usage));
    let usages: BTreeMap<String, Usage> = labelled.collect();
    let starts = usages.iter().map(|(labels, usage)| (labels.clone(), usage.started.as_second() as f64));
    let starts = family("container_start_time_seconds", "Start time since the Unix epoch.", starts.collect());
    [cpu_and_memory("container", &usages), starts].concat()
}

fn labels(container: &str, namespace: &str, pod: &str) -> String {
    format!("{{container={container:?},namespace={namespace:?},pod={pod:?}}}")
}

fn cpu_and_memory(subject: &str, usages: &BTreeMap<String, Usage>) -> String {
    let samples =
        |of: fn(&Usage) -> f64| usages.iter().map(|(labels, own)| (labels.clone(), of(own))).collect();
    let (cpu, memory) =
        (samples(|own| own.cpu_nanoseconds as f64 / 1e9), samples(|own| own.memory_bytes as f64));
    [
        family(&format!("{subject}_cpu_usage_seconds_total"), "CPU time since the start.", cpu),
        family(&format!("{subject}_memory_working_set_bytes"), "Memory in use.", memory),
    ]
    .concat()
}

/// Formats one metric. It is a counter if its name ends with `_total`.
fn family(name: &str, help: &str, samples: Vec<Sample>) -> String {
    let kind = if name.ends_with("_total") { "counter" } else { "gauge" };
    let lines = samples.into_iter().map(|(labels, value)| format!("{name}{labels} {value}\n"));
    [format!("# HELP {name} {help}\n# TYPE {name} {kind}\n")].into_iter().chain(lines).collect()
}
