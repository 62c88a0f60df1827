//! The scheduler's reasons against one node, and the objects behind them.

use labkit_api::Quantity;
use labkit_cluster::client::selectors;
use labkit_cluster::scheduler::{Reason, Shortage};
use labkit_objects::kinds::{Node, Pod};
use labkit_objects::{OrEmpty, amount_in};
use labkit_text::{Text, text};

use super::scheduling::Rejected;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, quote, some_of};

const UNINITIALIZED: &str = "node.cloudprovider.kubernetes.io/uninitialized";
/// From this number of CPUs on, a request more likely lacks its suffix.
const CPUS_UNLIKELY: i64 = 50;

impl Inquiry<'_> {
    /// Finds a request that exceeds even the largest node that the pod may use.
    pub(super) fn oversized_request(&self, pod: &Pod, nodes: &[Rejected<'_>]) -> Option<Chain> {
        let shortages: Vec<&Shortage> = nodes.iter().flat_map(shortages_of).collect();
        let shortage = shortages.iter().find(|shortage| shortage.exceeds_node())?;
        let resource = &shortage.resource;
        let allocatable =
            |node: &Node| amount_in(node.status().allocatable.or_empty(), resource).unwrap_or_default();
        let largest = nodes.iter().map(|rejected| allocatable(rejected.node)).max()?;
        let request = to_quantity(resource, shortage.wanted);
        if request <= largest {
            return None;
        }
        let text = text!(
            "Its request for {resource} is {request}, and no node that it may use offers more than {largest}."
        );
        // A node offers a device only while its plugin runs and reports it as healthy.
        let has_devices = |node: &&Node| {
            resource.contains('/') && amount_in(node.status().capacity.or_empty(), resource) >= Some(request)
        };
        if let Some(node) = nodes.iter().map(|rejected| rejected.node).find(has_devices) {
            let link = node.id.link(text);
            return Some(match self.plugin_outage(&node.id.name) {
                Some(rest) => chain(link, rest),
                None => vec![link.open()],
            });
        }
        let mut link = pod.id.link(text);
        if resource == "cpu" && shortage.wanted >= CPUS_UNLIKELY * 1000 {
            link = link
                .and(text!("A number without a suffix counts whole CPUs. Thousandths have the suffix m."));
        }
        Some(vec![self.blame_template(link, pod, &["resources"])])
    }

    /// Explains the scheduler's first reason against a node.
    pub(super) fn explain_rejection(&self, pod: &Pod, rejected: &Rejected<'_>) -> Option<Chain> {
        let id = &rejected.node.id;
        let name = &id.name;
        let in_template = |text, field| self.blame_template(pod.id.link(text), pod, &[field]);
        let link = match rejected.reasons.first()? {
            Reason::Insufficient(shortage) => self.explain_shortage(pod, rejected.node, shortage),
            Reason::Taint { taint } => {
                let text = text!("The {id} has the taint {taint}, which the pod does not tolerate.");
                let tolerations = self.objects.workload_of(pod).id.update("tolerations");
                let key = taint.split(['=', ':']).next().unwrap_or(taint);
                let link = id.link(text).origins([id.update(key), tolerations]);
                let cause = if key == UNINITIALIZED { self.cloud_controller_outage() } else { None };
                return Some(chain(link, cause.unwrap_or_default()));
            }
            Reason::TooManyPods => {
                let limit = &rejected.node.status().allocatable.or_empty().get("pods")?.0;
                id.link(text!("The {id} is full: the maxPods of its kubelet is {limit}."))
            }
            Reason::HostPort { port, holder } => {
                let namespace = &holder.namespace;
                let id =
                    &self.objects.workload_of(self.objects.find_of_kind("Pod", namespace, &holder.name)?).id;
                let text = text!(
                    "It needs the host port {port}, which the {id} in the namespace {namespace} uses on {name}."
                );
                id.setting("hostPort", text)
            }
            Reason::PodAffinity => self.missing_partner(pod).unwrap_or_else(|| {
                in_template(
                    text!("Its pod affinity asks for a pod near it, and there is none near {name}."),
                    "podAffinity",
                )
            }),
            Reason::PodAntiAffinity { topology_key: key } => in_template(
                text!(
                    "Its pod anti-affinity rules out {name}, because a pod that it must avoid runs on a node with the same {key}."
                ),
                "podAntiAffinity",
            ),
            Reason::AntiAffinityOfOthers { topology_key: key } => in_template(
                text!("A pod with the same {key} as {name} has an anti-affinity against this pod's labels."),
                "labels",
            ),
            Reason::Skew { topology_key: key, max_skew } => {
                let text = text!(
                    "With this pod on {name}, the pods would be spread over {key} more unevenly than the maxSkew of {max_skew} allows."
                );
                in_template(text, "topologySpreadConstraints").and_maybe(self.tainted_domains(pod))
            }
            Reason::NoTopologyLabel { topology_key: key } => in_template(
                text!("It is to be spread by the label {key}, which the {id} does not have."),
                "topologySpreadConstraints",
            ),
            Reason::NoVolume if let Some(chain) = self.unbound_claim(pod) => return Some(chain),
            reason => {
                let reason = quote(&reason.to_string());
                id.link(text!("The scheduler rejects {name}: \"{reason}\"")).open()
            }
        };
        Some(vec![link])
    }

    /// Names the nodes that count for a pod's spread, although their taints keep it away.
    fn tainted_domains(&self, pod: &Pod) -> Option<Text> {
        let constraints = pod.spec().topology_spread_constraints.or_empty();
        if constraints.iter().any(|constraint| constraint.node_taints_policy.or_empty() == "Honor") {
            return None;
        }
        let decision = self.decision(pod)?;
        let tainted = decision.nodes.iter().filter(|result| {
            let mut reasons = result.filtered_by.iter().flat_map(|filter| &filter.reasons);
            reasons.any(|reason| matches!(reason, Reason::Taint { .. }))
        });
        let nodes = some_of(tainted.map(|result| &result.node));
        let text = text!(
            "A taint keeps the pod off {nodes}. Such nodes still count, unless the nodeTaintsPolicy is Honor."
        );
        (!nodes.is_empty()).then_some(text)
    }

    /// Explains a node that has too little of a resource left, and names a neighbor that requests more than the pod.
    fn explain_shortage(&self, pod: &Pod, node: &Node, shortage: &Shortage) -> Link {
        let resource = &shortage.resource;
        let name = &node.id.name;
        let request = to_quantity(resource, shortage.wanted);
        let left = to_quantity(resource, (shortage.allocatable - shortage.requested).max(0));
        let text = text!(
            "Its request for {resource} is {request}, and {name} has {left} left. Requests count, not what pods use."
        );
        let mut neighbors = self.objects.list::<Pod>("");
        neighbors.retain(|neighbor| neighbor.node() == name && !neighbor.has_ended());
        let largest = neighbors.into_iter().max_by_key(|neighbor| requested(neighbor, resource));
        let Some(largest) = largest.filter(|largest| requested(largest, resource) > request) else {
            let workload = &self.objects.workload_of(pod).id;
            return workload
                .setting("resources", text)
                .origin(workload.update("replicas"))
                .command(node.id.kubectl("describe"));
        };
        let share = text!(
            "The largest share there, {amount}, belongs to the {other} in the namespace {namespace}.",
            amount = requested(largest, resource),
            other = largest.id,
            namespace = largest.id.namespace
        );
        let workload = &self.objects.workload_of(largest).id;
        workload.setting("resources", text).and(share).command(node.id.kubectl("describe"))
    }

    /// Finds a term of a pod's affinity that selects no pod in its namespace. Either side may be wrong.
    fn missing_partner(&self, pod: &Pod) -> Option<Link> {
        let workload = &self.objects.workload_of(pod).id;
        let namespace = &pod.id.namespace;
        let pods = self.objects.list::<Pod>(namespace);
        let affinity = pod.spec().affinity.as_ref()?.pod_affinity.as_ref()?;
        let terms = affinity.required_during_scheduling_ignored_during_execution.or_empty().iter();
        let mut wanted = terms
            .filter(|term| term.namespaces.is_none() && term.namespace_selector.is_none())
            .filter_map(|term| term.label_selector.as_ref().map(selectors::selector));
        let selector = wanted.find(|selector| {
            !pods.iter().any(|other| selector.matches(other.labels()) && !other.has_ended())
        })?;
        let gone = self.last_deletion("Pod", namespace, |other| selector.matches(other.labels()));
        let text = text!(
            "The pod affinity of the {workload} asks for a pod with the labels {selector}, and the namespace {namespace} has none."
        );
        let link = workload.setting("podAffinity", text).origins(gone).open();
        Some(link.command(format!("kubectl get pods --show-labels{}", workload.namespace_flag())))
    }

    /// Whether the scheduler rejects a node because of one of these pods.
    pub(super) fn is_displaced_by(&self, pod: &Pod, others: &[&Pod]) -> bool {
        let Some(decision) = self.decision(pod) else { return false };
        decision.nodes.iter().any(|result| {
            let mut reasons = result.filtered_by.iter().flat_map(|filter| &filter.reasons);
            let residents: Vec<&Pod> =
                others.iter().copied().filter(|other| other.node() == result.node).collect();
            reasons.any(|reason| match reason {
                Reason::PodAntiAffinity { .. }
                | Reason::AntiAffinityOfOthers { .. }
                | Reason::ExclusiveClaim => !residents.is_empty(),
                Reason::HostPort { holder, .. } => {
                    residents.iter().any(|other| other.id.object_key() == *holder)
                }
                Reason::Insufficient(Shortage { resource, wanted, requested: taken, allocatable }) => {
                    let lacking = to_quantity(resource, wanted + taken - allocatable);
                    residents.iter().any(|other| requested(other, resource) >= lacking)
                }
                _ => false,
            })
        })
    }
}

fn shortages_of<'a>(rejected: &Rejected<'a>) -> impl Iterator<Item = &'a Shortage> + use<'a> {
    rejected.reasons.iter().filter_map(|reason| match reason {
        Reason::Insufficient(shortage) => Some(shortage),
        _ => None,
    })
}

/// Converts an amount in the scheduler's unit.
fn to_quantity(resource: &str, value: i64) -> Quantity {
    match resource {
        "cpu" => Quantity::from_milli(value),
        "memory" | "ephemeral-storage" => Quantity::new(value).with_binary_suffix(),
        _ => Quantity::new(value),
    }
}

/// Returns what the main containers of a pod request.
fn requested(pod: &Pod, resource: &str) -> Quantity {
    let amounts = pod.spec().containers.iter().filter_map(|spec| spec.resources.as_ref());
    let requests = amounts.filter_map(|resources| amount_in(resources.requests.or_empty(), resource));
    requests.reduce(|sum, request| sum + request).unwrap_or_default()
}
