//! Decides whether a new pod fits the node. A pod that was bound without the scheduler may not fit. Counterpart:
//! `pkg/kubelet/lifecycle/predicate.go`.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::{Container, Node, Pod, PodSpec, PodStatus, Taint};
use labkit_api::Quantity;
use labkit_api::pod_resources::{Amounts as _, ResourceList, of_pod};
use labkit_client::node_affinity::selects;
use labkit_client::taints::tolerates;
use labkit_client::{EventType, HostPort};
use labkit_sim::current_cause;

use super::eviction_policy::{EVICTED, is_critical};
use super::failure::Failure;
use super::node_status::{self, NodeHealth};
use super::plan::is_sidecar;
use super::pod_worker::PodWorker;
use super::qos::qos_class;
use super::times::whole_seconds;

/// Resources that can run out, each with the reason that a rejected pod gets. The order is upstream's.
const RESOURCES: [(&str, &str); 6] = [
    ("pods", "OutOfpods"),
    ("cpu", "OutOfcpu"),
    ("memory", "OutOfmemory"),
    ("ephemeral-storage", "OutOfephemeral-storage"),
    ("hugepages-1Gi", "OutOfhugepages-1Gi"),
    ("hugepages-2Mi", "OutOfhugepages-2Mi"),
];

/// The resources that a pod uses on its node.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Share {
    requests: ResourceList,
    ports: BTreeSet<HostPort>,
}

impl Share {
    pub fn of(pod: &Pod) -> Share {
        let Some(spec) = &pod.spec else { return Share::default() };
        let init = spec.init_containers.iter().flatten();
        let init = init.map(|container| (requests(container), is_sidecar(container)));
        let mut requests = of_pod(spec.containers.iter().map(requests), init);
        let own = spec.resources.iter().flat_map(|resources| resources.requests.iter().flatten());
        requests.extend(own.map(|(name, amount)| (name.clone(), parse(&amount.0))));
        let overhead = spec.overhead.iter().flatten();
        requests.add(&overhead.map(|(name, amount)| (name.clone(), parse(&amount.0))).collect());
        requests.insert("pods".to_owned(), Quantity::new(1));
        Share { requests, ports: HostPort::of_pod(pod) }
    }
}

fn requests(container: &Container) -> ResourceList {
    let requests = container.resources.as_ref().and_then(|resources| resources.requests.as_ref());
    requests.into_iter().flatten().map(|(name, amount)| (name.clone(), parse(&amount.0))).collect()
}

fn parse(amount: &str) -> Quantity {
    Quantity::parse(amount).unwrap_or_default()
}

/// Returns why a pod does not fit beside the other pods of the node.
pub(super) fn refusal<'a>(
    allocatable: &node_status::ResourceList,
    share: &Share,
    others: impl Iterator<Item = &'a Share>,
) -> Option<Failure> {
    let mut used = Share::default();
    for other in others {
        used.requests.add(&other.requests);
        used.ports.extend(other.ports.iter().cloned());
    }
    for (name, reason) in RESOURCES {
        let in_units = |amount: Quantity| if name == "cpu" { amount.milli() } else { amount.value() };
        let amount = |list: &ResourceList| in_units(list.get(name).copied().unwrap_or_default());
        let capacity = allocatable.get(name).map_or(0, |amount| in_units(parse(&amount.0)));
        let (requested, used) = (amount(&share.requests), amount(&used.requests));
        if requested > 0 && requested > capacity - used {
            let amounts = format!("requested: {requested}, used: {used}, capacity: {capacity}");
            return Some((reason, format!("Node didn't have enough resource: {name}, {amounts}")));
        }
    }
    let message = "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports";
    let conflict = |port: &HostPort| used.ports.iter().any(|other| port.conflicts_with(other));
    share.ports.iter().any(conflict).then(|| ("NodePorts", message.to_owned()))
}

/// Returns why the node cannot resize a running pod. `Infeasible` means that it never can.
pub(super) fn resize_refusal<'a>(
    allocatable: &node_status::ResourceList,
    share: &Share,
    others: impl Iterator<Item = &'a Share>,
) -> Option<Failure> {
    for name in ["cpu", "memory"] {
        let in_units = |amount: Quantity| if name == "cpu" { amount.milli() } else { amount.value() };
        let capacity = allocatable.get(name).map_or(0, |amount| in_units(parse(&amount.0)));
        let requested = in_units(share.requests.get(name).copied().unwrap_or_default());
        if requested > capacity {
            let why = format!("{name}, requested: {requested}, capacity: {capacity}");
            return Some(("Infeasible", format!("Node didn't have enough capacity: {why}")));
        }
    }
    refusal(allocatable, share, others).map(|(_, message)| ("Deferred", message))
}

/// Returns why a pod does not fit a node with these labels.
fn affinity_refusal<'a>(
    spec: &PodSpec,
    node: &str,
    label: impl Fn(&str) -> Option<&'a str>,
) -> Option<Failure> {
    let message = "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector";
    (!selects(spec, node, label)).then(|| ("NodeAffinity", message.to_owned()))
}

fn is_tolerated(spec: &PodSpec, taint: &Taint) -> bool {
    spec.tolerations.iter().flatten().any(|toleration| tolerates(toleration, taint))
}

/// Returns why a pod does not fit a node with these taints. Only those with the effect `NoExecute` count.
fn taint_refusal(spec: &PodSpec, taints: &[Taint]) -> Option<Failure> {
    let message = "Predicate TaintToleration failed: node(s) had taints that the pod didn't tolerate";
    let is_refused = taints.iter().any(|taint| taint.effect == "NoExecute" && !is_tolerated(spec, taint));
    is_refused.then(|| ("TaintToleration", message.to_owned()))
}

/// Returns why a node with a problem takes no new pod. Under memory pressure alone, it refuses only `BestEffort` pods
/// that do not tolerate the pressure.
fn health_refusal(pod: &Pod, health: NodeHealth) -> Option<Failure> {
    if health.is_shutting_down {
        return Some(("NodeShutdown", "Pod was rejected as the node is shutting down.".to_owned()));
    }
    let conditions: Vec<&str> = health.problems().map(|problem| problem.0).collect();
    let is_admitted = match conditions[..] {
        [] => true,
        ["MemoryPressure"] => {
            let (key, effect) = ("node.kubernetes.io/memory-pressure".to_owned(), "NoSchedule".to_owned());
            qos_class(pod) != "BestEffort"
                || is_tolerated(pod.spec.as_ref()?, &Taint { key, effect, ..Taint::default() })
        }
        _ => false,
    };
    (!is_admitted && !is_critical(pod))
        .then(|| (EVICTED, format!("The node had condition: [{}]. ", conditions.join(" "))))
}

impl PodWorker {
    /// Checks the pod against the node's health, labels and taints. The kubelet does not watch its node: it reads the
    /// node for a pod that no scheduler has checked, or that its own labels do not match.
    pub(super) async fn check_node(&self) -> Option<Failure> {
        let (spec, node) = (self.pod.spec.as_ref()?, self.kubelet.node_name());
        let (health, is_static) = (*self.kubelet.health.borrow(), self.id.is_static);
        if let Some(refusal) = health_refusal(&self.pod, health).filter(|_| !is_static) {
            return Some(refusal);
        }
        if spec.os.as_ref().is_some_and(|os| os.name != "linux") {
            let message = "Failed to admit pod as the OS field doesn't match node OS";
            return Some(("PodOSNotSupported", message.to_owned()));
        }
        let mut conditions = self.pod.status.iter().flat_map(|status| status.conditions.iter().flatten());
        let checks_taints = !is_static && !conditions.any(|condition| condition.type_ == "PodScheduled");
        let own = node_status::labels(self.kubelet.machine.config());
        if !checks_taints {
            affinity_refusal(spec, node, |name| own.get(name).map(String::as_str))?;
        }
        let live = self.kubelet.client.api::<Node>().get("", node).await.ok()?;
        let labels = live.metadata.labels.unwrap_or_default();
        let taints = live.spec.and_then(|spec| spec.taints).filter(|_| checks_taints).unwrap_or_default();
        affinity_refusal(spec, node, |name| labels.get(name).map(String::as_str))
            .or_else(|| taint_refusal(spec, &taints))
    }

    /// Reports a pod that does not fit the node as failed. None of its containers starts.
    pub(super) fn reject(&mut self, (reason, message): Failure) {
        self.kubelet.events.pod(&self.pod, EventType::Warning, reason, message.clone());
        let status = PodStatus {
            phase: Some("Failed".to_owned()),
            reason: Some(reason.to_owned()),
            message: Some(format!("Pod was rejected: {message}")),
            start_time: Some(whole_seconds(self.start_time)),
            qos_class: Some(qos_class(&self.pod).to_owned()),
            ..self.pod.status.clone().unwrap_or_default()
        };
        self.kubelet.statuses.set(&self.id, &status.into(), true, current_cause());
        self.failure = Some((reason, message));
        self.is_rejected = true;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::NodeConfig;
    use serde_json::{Value, json};

    fn share(container: Value) -> Share {
        Share::of(&serde_json::from_value(json!({"spec": {"containers": [container]}})).unwrap())
    }

    fn cpu(amount: &str) -> Share {
        share(json!({"name": "c", "resources": {"requests": {"cpu": amount}}}))
    }

    #[track_caller]
    fn check(own: &Share, others: &[Share], expected: Option<(&str, &str)>) {
        let allocatable = node_status::allocatable(&NodeConfig { pods: 3, ..NodeConfig::default() });
        let found = refusal(&allocatable, own, others.iter());
        assert_eq!(found.as_ref().map(|(reason, message)| (*reason, message.as_str())), expected);
    }

    #[test]
    fn a_resize_waits_for_other_pods_but_not_for_a_larger_node() {
        let allocatable = node_status::allocatable(&NodeConfig::default());
        let check = |own: &Share, others: &[Share]| resize_refusal(&allocatable, own, others.iter());
        assert_eq!(check(&cpu("2"), &[cpu("2")]), None);
        assert_eq!(check(&cpu("3"), &[cpu("2")]).unwrap().0, "Deferred");
        let message = "Node didn't have enough capacity: cpu, requested: 5000, capacity: 4000";
        assert_eq!(check(&cpu("5"), &[]), Some(("Infeasible", message.to_owned())));
    }

    #[test]
    fn a_pod_must_fit_beside_the_others() {
        check(&cpu("3"), &[cpu("1")], None);
        let message = "Node didn't have enough resource: cpu, requested: 3000, used: 1500, capacity: 4000";
        check(&cpu("3"), &[cpu("1500m")], Some(("OutOfcpu", message)));
        let message = "Node didn't have enough resource: pods, requested: 1, used: 3, capacity: 3";
        check(&cpu("0"), &[cpu("0"), cpu("0"), cpu("0")], Some(("OutOfpods", message)));
        let port =
            |port: i32| share(json!({"name": "c", "ports": [{"containerPort": 80, "hostPort": port}]}));
        check(&port(80), &[port(81)], None);
        let message =
            "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports";
        check(&port(80), &[port(80)], Some(("NodePorts", message)));
    }
}
