//! The kubelet's metrics in Prometheus' text format, with upstream's names. Counterparts: `pkg/kubelet/metrics`, cAdvisor.

use std::collections::BTreeMap;

use labkit_api::Quantity;
use labkit_sim::prometheus::Family;

use crate::machine::{ContainerState, Machine};
use crate::usage::{ContainerUsage, Usage};

/// Values by their labels.
type Samples<'a, T> = BTreeMap<Vec<(&'a str, &'a str)>, T>;

/// `/metrics`
pub(super) fn of_kubelet(machine: &Machine) -> String {
    let pods: Vec<_> = machine.pods().keys().map(|uid| machine.pod(uid)).collect();
    let mut states: BTreeMap<&str, usize> = BTreeMap::new();
    for run in pods.iter().flat_map(|pod| &pod.containers) {
        let state = match run.state {
            ContainerState::Created => "created",
            ContainerState::Running { .. } => "running",
            ContainerState::Exited { .. } => "exited",
        };
        *states.entry(state).or_default() += 1;
    }
    let by_state = Family::gauge("kubelet_running_containers", "Containers by state.");
    let running = pods.iter().filter(|pod| pod.sandbox.is_some()).count();
    String::from_iter([
        Family::gauge("kubelet_node_name", "The name of the node.")
            .sample(&[("node", &machine.config().name)], 1),
        states
            .into_iter()
            .fold(by_state, |family, (state, count)| family.sample(&[("container_state", state)], count)),
        Family::gauge("kubelet_running_pods", "Pods that have a sandbox.").sample(&[], running),
    ])
}

/// `/metrics/resource`
pub(super) fn of_resources(machine: &Machine) -> String {
    let metrics = machine.resource_metrics();
    let mut pods: Samples<'_, Usage> = BTreeMap::new();
    for ContainerUsage { namespace, pod, usage, .. } in &metrics.containers {
        let empty = Usage { cpu_nanoseconds: 0, memory_bytes: 0, ..*usage };
        let sum = pods.entry(vec![("namespace", namespace.as_str()), ("pod", pod.as_str())]).or_insert(empty);
        sum.cpu_nanoseconds += usage.cpu_nanoseconds;
        sum.memory_bytes += usage.memory_bytes;
    }
    let node = BTreeMap::from([(Vec::new(), metrics.node)]);
    [containers(&metrics.containers), cpu_and_memory("node", &node), cpu_and_memory("pod", &pods)].concat()
}

/// `/metrics/cadvisor`
pub(super) fn of_containers(machine: &Machine) -> String {
    let mut files = Family::gauge("container_fs_usage_bytes", "Size of the container's own files.");
    for pod in machine.disk_usage().pods {
        for (name, (bytes, _)) in &pod.containers {
            files = files.sample(&labels(name, &pod.key.namespace, &pod.key.name), bytes);
        }
    }
    let amount = |text: &str| Quantity::parse(text).unwrap_or_default().value();
    let cores =
        Family::gauge("machine_cpu_cores", "Number of CPUs.").sample(&[], amount(&machine.config().cpu));
    let memory = Family::gauge("machine_memory_bytes", "Size of the memory.")
        .sample(&[], amount(&machine.config().memory));
    [containers(&machine.resource_metrics().containers), String::from_iter([files, cores, memory])].concat()
}

fn containers(running: &[ContainerUsage]) -> String {
    let usages =
        running.iter().map(|own| (labels(&own.container, &own.namespace, &own.pod), own.usage)).collect();
    let starts = Family::gauge("container_start_time_seconds", "Start time since the Unix epoch.");
    [cpu_and_memory("container", &usages), text(starts, &usages, |usage| usage.started.as_second() as f64)]
        .concat()
}

fn labels<'a>(container: &'a str, namespace: &'a str, pod: &'a str) -> Vec<(&'a str, &'a str)> {
    vec![("container", container), ("namespace", namespace), ("pod", pod)]
}

fn cpu_and_memory(subject: &str, usages: &Samples<'_, Usage>) -> String {
    let cpu = Family::counter(&format!("{subject}_cpu_usage_seconds_total"), "CPU time since the start.");
    let memory = Family::gauge(&format!("{subject}_memory_working_set_bytes"), "Memory in use.");
    [
        text(cpu, usages, |own| own.cpu_nanoseconds as f64 / 1e9),
        text(memory, usages, |own| own.memory_bytes as f64),
    ]
    .concat()
}

fn text(family: Family, usages: &Samples<'_, Usage>, value: fn(&Usage) -> f64) -> String {
    String::from_iter([usages
        .iter()
        .fold(family, |family, (labels, usage)| family.sample(labels, value(usage)))])
}
