//! Pods without a node. The scheduler rejects most nodes for a good reason, so this looks for the one that the pod is meant
//! for.

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_api::selector::LabelSelector;
use labkit_cluster::client::node_affinity::selects;
use labkit_cluster::client::volume_matching::is_usable_on;
use labkit_cluster::scheduler::{Decision, Reason};
use labkit_objects::kinds::{Event, Node, Pod, RuntimeClass};
use labkit_objects::{Object, OrEmpty, as_selector, node_affinity};
use labkit_text::{Text, text};

use super::nodes::cordon;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, Origin, chain, quote, some_of};
use crate::health::MARGIN;

pub(super) const CONTROL_PLANE: &str = "node-role.kubernetes.io/control-plane";
/// A scheduler that runs acts on a new pod within this time.
const FIRST_ATTEMPT: Duration = Duration::from_secs(1);

/// A node that a pod may use, and the scheduler's reasons against it.
pub(super) struct Rejected<'a> {
    pub node: &'a Node,
    pub reasons: &'a [Reason],
}

/// Why a node is rejected. The earlier the variant, the likelier it is that the pod is meant for the node, and that the
/// obstacle is an accident.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Obstacle {
    NotReady,
    Cordoned,
    Other,
    Taint,
    ControlPlaneTaint,
}

impl Obstacle {
    fn of(rejected: &Rejected<'_>) -> Obstacle {
        let is_control_plane = rejected.node.taints().iter().any(|taint| taint.key == CONTROL_PLANE);
        match rejected.reasons {
            [Reason::Taint { .. }] if is_control_plane => Obstacle::ControlPlaneTaint,
            _ if !rejected.node.is("Ready") => Obstacle::NotReady,
            [Reason::Cordoned] => Obstacle::Cordoned,
            [Reason::Taint { .. }] => Obstacle::Taint,
            _ => Obstacle::Other,
        }
    }
}

impl Inquiry<'_> {
    /// Explains a pod that has no node.
    pub(super) fn explain_unscheduled(&self, pod: &Pod) -> Chain {
        let id = &pod.id;
        let gates = pod.spec().scheduling_gates.or_empty();
        if !gates.is_empty() {
            let gates = some_of(gates.iter().map(|gate| &gate.name));
            let link =
                id.link(text!("The {id} is Pending until these scheduling gates are removed: {gates}."));
            return vec![self.blame_template(link, pod, &["schedulingGates"])];
        }
        let decision = self.decision(pod);
        let scheduler = pod.spec().scheduler_name.or_empty();
        if decision.is_none() && scheduler != "default-scheduler" {
            let text = text!(
                "The {id} is Pending, because it asks for the scheduler {scheduler}, which has not acted on it."
            );
            return vec![self.blame_template(id.link(text), pod, &["schedulerName"])];
        }
        if let Some(rest) = self.scheduler_outage() {
            return chain(
                id.link(text!("The {id} is Pending, because no scheduler has given it a node.")),
                rest,
            );
        }
        let Some(decision) = decision.filter(|decision| decision.chosen.is_none()) else {
            return self.explain_unbound(pod);
        };
        let message = quote(&summary(&decision));
        let link = id.link(text!("The {id} is Pending, because no node suits it: \"{message}\""));
        let link = link.and_maybe(self.preempted_predecessor(pod));
        match self.unusable_claim(pod).or_else(|| self.explain_rejected_nodes(pod, &decision)) {
            Some(rest) => chain(link, rest),
            None => vec![self.blame_template(link.open(), pod, &["template"])],
        }
    }

    /// Names the pod for which the scheduler has removed this pod's predecessor.
    fn preempted_predecessor(&self, pod: &Pod) -> Option<Text> {
        let stem =
            if pod.metadata.generate_name.is_empty() { &pod.id.name } else { &pod.metadata.generate_name };
        let created = pod.creation_date()?;
        let mut events = self.objects.list::<Event>(&pod.id.namespace);
        events.retain(|event| {
            let is_near = event
                .last_date()
                .is_some_and(|date| date.duration_since(created).unsigned_abs() <= 2 * MARGIN);
            event.reason() == "Preempted"
                && event.resource.involved_object.name.or_empty().starts_with(stem)
                && is_near
        });
        let message = events.iter().max_by_key(|event| event.revision)?.message();
        let pods = self.objects.list_of_kind("Pod", "");
        let preemptor = pods.iter().find(|other| message.contains(other.uid()))?;
        Some(text!(
            "It replaces a pod that was preempted by the {preemptor}, which has a higher priority.",
            preemptor = preemptor.id
        ))
    }

    /// Returns the scheduler's last decision about a pod, and not about an earlier one of its name.
    pub(super) fn decision(&self, pod: &Pod) -> Option<Decision> {
        let decision = self.cluster.scheduler_decision(&pod.id.namespace, &pod.id.name)?;
        (u128::from(decision.at_ms) >= self.created(pod).as_millis()).then_some(decision)
    }

    /// Explains a pod that the scheduler has not rejected.
    fn explain_unbound(&self, pod: &Pod) -> Chain {
        let id = &pod.id;
        if let Some(rest) = self.unbound_claim(pod) {
            return chain(
                id.link(text!("The {id} is Pending, because the scheduler waits for a volume.")),
                rest,
            );
        }
        if self.now().saturating_sub(self.created(pod)) < FIRST_ATTEMPT {
            return vec![
                id.link(text!("The {id} is new. The scheduler acts on it within a second.")).passing(),
            ];
        }
        let age = self.since(pod.creation_date());
        vec![id.link(text!("The {id} has been Pending for {age}, and labkit does not know why.")).open()]
    }

    /// Narrows the nodes down to those that the pod and its volumes allow, and explains the likeliest one.
    fn explain_rejected_nodes(&self, pod: &Pod, decision: &Decision) -> Option<Chain> {
        let nodes = self.objects.list::<Node>("");
        if nodes.is_empty() {
            return Some(vec![Link::new("nodes", text!("The cluster has no nodes."), "kubectl get nodes")]);
        }
        let mut candidates = nodes.clone();
        candidates.retain(|node| selects(pod.spec(), &node.id.name, |label| node.label(label)));
        if candidates.is_empty() {
            return Some(vec![self.no_selected_node(pod, &nodes)]);
        }
        for volume in self.volumes_of(pod) {
            candidates.retain(|node| is_usable_on(&volume.resource, &node.resource));
            if candidates.is_empty() {
                return Some(vec![self.out_of_reach(volume, pod)]);
            }
        }
        let mut reasons_by_node: BTreeMap<&str, &[Reason]> = BTreeMap::new();
        for result in &decision.nodes {
            if let Some(filter) = &result.filtered_by {
                reasons_by_node.insert(&result.node, &filter.reasons);
            }
        }
        let mut rejected = Vec::new();
        for node in candidates {
            if let Some(&reasons) = reasons_by_node.get(node.id.name.as_str()) {
                rejected.push(Rejected { node, reasons });
            }
        }
        if let Some(chain) = self.oversized_request(pod, &rejected) {
            return Some(chain);
        }
        rejected.sort_by_cached_key(|rejected| Obstacle::of(rejected));
        let first = rejected.first()?;
        self.unusable_node(first.node)
            .or_else(|| cordon(first.node))
            .or_else(|| self.explain_rejection(pod, first))
    }

    /// Explains a node selector or affinity that matches no node. Either side may be wrong, so the link names both.
    fn no_selected_node(&self, pod: &Pod, nodes: &[&Node]) -> Link {
        let selector = pod.spec().node_selector.or_empty();
        let names = some_of(nodes.iter().map(|node| &node.id.name));
        let workload = &self.source_of_selector(pod).id;
        let terms = node_affinity(pod.spec());
        let labels = LabelSelector::from_labels(selector);
        let text = if nodes.iter().any(|node| labels.matches(node.labels())) {
            text!("None of the nodes ({names}) matches the node affinity of the {workload}.")
        } else {
            text!(
                "None of the nodes ({names}) has the labels {labels}, which the {workload} asks for.",
                labels = as_selector(selector)
            )
        };
        let expressions = terms.iter().flat_map(|term| term.match_expressions.or_empty());
        let keys =
            selector.keys().map(String::as_str).chain(expressions.map(|expression| expression.key.as_str()));
        let relabeled: Vec<Origin> = keys
            .flat_map(|key| nodes.iter().map(move |node| node.id.update(&format!("labels.{key}"))))
            .collect();
        let gone =
            self.last_deletion("Node", "", |node| !selector.is_empty() && labels.matches(node.labels()));
        let link = workload.setting("nodeSelector", text).origin(workload.update("nodeAffinity"));
        link.command("kubectl get nodes --show-labels".to_owned()).origins(relabeled).origins(gone).open()
    }

    /// Returns the object from which a pod has its choice of nodes. Admission can add to the template's.
    fn source_of_selector<'a>(&'a self, pod: &'a Pod) -> &'a Object {
        let workload = self.objects.workload_of(pod);
        let selector = pod.spec().node_selector.as_ref();
        if let Some(class) = self.objects.find::<RuntimeClass>("", pod.spec().runtime_class_name.or_empty())
            && let Some(scheduling) = &class.resource.scheduling
            && selector.is_some()
            && scheduling.node_selector.as_ref() == selector
        {
            return class;
        }
        let in_template = workload.workload().pod_spec().and_then(|spec| spec.node_selector.as_ref());
        if in_template == selector { workload } else { pod }
    }
}

/// Counts the nodes for each reason, as the scheduler's message does before it turns to preemption.
fn summary(decision: &Decision) -> String {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    let filters = decision.nodes.iter().filter_map(|result| result.filtered_by.as_ref());
    for reason in filters.flat_map(|filter| &filter.reasons) {
        if matches!(reason, Reason::UnboundClaim | Reason::LostClaim { .. } | Reason::DeletedClaim { .. }) {
            return reason.to_string();
        }
        *counts.entry(reason.to_string()).or_default() += 1;
    }
    if counts.is_empty() {
        return decision.message.clone();
    }
    counts.iter().map(|(reason, count)| format!("{count} {reason}")).collect::<Vec<_>>().join(", ")
}
