//! Connections that a network policy drops. The network has decided that; this module only says what the rules ask for.

use k8s_openapi::api::networking::v1::{NetworkPolicyIngressRule, NetworkPolicyPeer, NetworkPolicyPort};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use labkit_cluster::Call;
use labkit_cluster::client::selectors;
use labkit_cluster::network::policy::{Direction, PolicyStep};
use labkit_objects::OrEmpty;
use labkit_objects::kinds::{NetworkPolicy, Pod, Service};
use labkit_text::text;

use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, either_at_fault, some_of};

/// Returns the step of a call's route at which a network policy has dropped it.
pub(super) fn denial(call: &Call) -> Option<&PolicyStep> {
    call.route.hops.iter().flat_map(|hop| &hop.policies).find(|step| !step.is_allowed)
}

impl Inquiry<'_> {
    /// Explains a call that the policies of `step` have dropped.
    pub(super) fn explain_policy(&self, caller: &Pod, step: &PolicyStep, call: &Call) -> Chain {
        let (namespace, pod) = step.pod.split_once('/').unwrap_or_default();
        let names: Vec<&str> = step.policies.iter().filter_map(|name| name.rsplit('/').next()).collect();
        let policies = some_of(&names);
        let port = call.route.packet.port;
        let id = self.objects.id("NetworkPolicy", namespace, names.first().unwrap_or(&""));
        let selected = self.objects.find::<Pod>(namespace, pod);
        let deleted_policy = self.last_deletion("NetworkPolicy", namespace, |policy| {
            let selector = policy
                .typed::<NetworkPolicy>()
                .map(|policy| policy.spec().pod_selector.clone().unwrap_or_default());
            selected.is_some_and(|pod| pod.is_selected_by(selector.as_ref()))
        });
        let link =
            |text| id.setting("spec", text).command(id.kubectl("describe")).origins(deleted_policy.clone());
        if step.direction == Direction::Egress {
            let text = if call.question().is_some() {
                text!(
                    "The NetworkPolicy {policies} selects the pod {pod}, and no rule lets it out to the DNS server on port {port}."
                )
            } else {
                text!(
                    "The NetworkPolicy {policies} selects the pod {pod}, and no rule lets it out to that destination on port {port}."
                )
            };
            return vec![link(text)];
        }
        let denied = link(text!(
            "The NetworkPolicy {policies} selects the pod {pod}, and no rule lets the {other} in on port {port}.",
            other = caller.id
        ));
        let found = names.iter().filter_map(|name| self.objects.find::<NetworkPolicy>(namespace, name));
        let rules: Vec<&NetworkPolicyIngressRule> =
            found.flat_map(|policy| policy.spec().ingress.or_empty()).collect();
        self.unmatched_rules(denied, &rules, namespace, caller, call)
    }

    /// Continues after `denied` with the reason why no ingress rule of the policies in `namespace` admits a call.
    fn unmatched_rules(
        &self,
        denied: Link,
        rules: &[&NetworkPolicyIngressRule],
        namespace: &str,
        caller: &Pod,
        call: &Call,
    ) -> Chain {
        let port = call.route.packet.port;
        let mut peers: Vec<&NetworkPolicyPeer> = rules.iter().flat_map(|rule| rule.from.or_empty()).collect();
        // The rule that is meant for a caller in another namespace has a namespaceSelector.
        peers.sort_by_key(|peer| peer.namespace_selector.is_none() != (caller.id.namespace == namespace));
        // The labels are the reason only if no peer matches.
        let mismatches: Option<Vec<Link>> =
            peers.iter().map(|peer| self.mismatch_of_peer(caller, peer, namespace)).collect();
        if let Some(labels) = mismatches.into_iter().flatten().next() {
            return either_at_fault(denied, labels);
        }
        let ports = rules.iter().flat_map(|rule| rule.ports.or_empty());
        let ports = some_of(ports.map(describe_port));
        let remark = text!(
            "Its rules name the ports {ports}. A policy sees the port of the pod, not that of a Service."
        );
        vec![denied.and_maybe((!ports.is_empty() && call.sent.port != port).then_some(remark))]
    }

    /// labkit has no client outside the cluster, so it notes a doubt if the pods behind a node port admit only some clients.
    pub(super) fn note_policy_against_outside(&self, service: &Service, backends: &[&Pod]) {
        let is_enforced = self.cluster.spec().network.as_ref().is_some_and(|network| network.policies);
        if !is_enforced || service.ports().iter().all(|port| port.node_port.is_none()) {
            return;
        }
        let mut policies = self.objects.list::<NetworkPolicy>(&service.id.namespace);
        policies.retain(|policy| {
            let selector = policy.spec().pod_selector.clone().unwrap_or_default();
            policy.spec().policy_types.or_empty().iter().any(|direction| direction == "Ingress")
                && backends.iter().any(|pod| pod.is_selected_by(Some(&selector)))
        });
        let mut rules = policies.iter().flat_map(|policy| policy.spec().ingress.or_empty());
        if let Some(policy) = policies.first()
            && rules.all(|rule| !rule.from.or_empty().is_empty())
        {
            self.notes.lock().add_doubt(text!(
                "The {policy} admits only some clients to its pods, and may keep out those outside the cluster.",
                policy = policy.id
            ));
        }
    }

    /// Says which labels of a caller a rule does not accept. `namespace` is that of the policy.
    fn mismatch_of_peer(&self, caller: &Pod, peer: &NetworkPolicyPeer, namespace: &str) -> Option<Link> {
        let caller_namespace = self.objects.find_of_kind("Namespace", "", &caller.id.namespace)?;
        let (id, selector) = match (&peer.namespace_selector, &peer.pod_selector) {
            (Some(selector), _) if !caller_namespace.is_selected_by(Some(selector)) => {
                (&caller_namespace.id, selector)
            }
            (None, Some(_)) if caller_namespace.id.name != namespace => {
                let text = text!(
                    "A rule without a namespaceSelector admits only pods in the namespace {namespace}."
                );
                return Some(caller_namespace.id.link(text));
            }
            (_, Some(selector)) if !caller.is_selected_by(Some(selector)) => {
                (&self.objects.workload_of(caller).id, selector)
            }
            _ => return None,
        };
        let labels = selectors::selector(selector);
        let text = match id.kind.as_str() {
            "Namespace" | "Pod" => {
                text!("A rule asks for the labels {labels}, which the {id} does not have.")
            }
            _ => text!("A rule asks for the labels {labels}, which the {id} does not give its pods."),
        };
        Some(id.setting("labels", text))
    }
}

fn describe_port(port: &NetworkPolicyPort) -> String {
    let protocol = port.protocol.or_empty();
    match &port.port {
        Some(IntOrString::Int(number)) => format!("{number}/{protocol}"),
        Some(IntOrString::String(name)) => format!("{name}/{protocol}"),
        None => protocol.to_owned(),
    }
}
