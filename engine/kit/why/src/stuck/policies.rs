//! Connections that a network policy drops. The network has decided that; this module only says what the rules ask for.

use labkit_api::json::Json;
use labkit_api::selector::LabelSelector;
use labkit_cluster::Call;
use labkit_cluster::network::policy::{Direction, PolicyStep};
use labkit_text::text;
use serde_json::Value;

use crate::Inquiry;
use crate::answer::{Chain, Link, misfit, some_of};
use crate::objects::Object;

pub(super) fn denial(call: &Call) -> Option<&PolicyStep> {
    call.route.hops.iter().flat_map(|hop| &hop.policies).find(|step| !step.is_allowed)
}

impl Inquiry<'_> {
    pub(super) fn policy(&self, caller: &Object, step: &PolicyStep, call: &Call) -> Chain {
        let (namespace, pod) = step.pod.split_once('/').unwrap_or_default();
        let names: Vec<&str> = step.policies.iter().filter_map(|name| name.rsplit('/').next()).collect();
        let policies = some_of(&names);
        let port = call.route.packet.port;
        let id = self.objects.id("NetworkPolicy", namespace, names.first().unwrap_or(&""));
        let selected = self.objects.find("Pod", namespace, pod);
        let gone = self.deleted("NetworkPolicy", namespace, |policy| {
            selected.is_some_and(|pod| pod.is_selected_by(&policy["spec"]["podSelector"]))
        });
        let link = |text| id.setting("spec", text).command(id.kubectl("describe")).origins(gone.clone());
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
        let found = names.iter().filter_map(|name| self.objects.find("NetworkPolicy", namespace, name));
        let rules: Vec<&Value> = found.flat_map(|policy| policy["spec"]["ingress"].items()).collect();
        let mut peers: Vec<&Value> = rules.iter().flat_map(|rule| rule["from"].items()).collect();
        // The rule that is meant for a caller in another namespace has a namespaceSelector.
        peers.sort_by_key(|peer| peer["namespaceSelector"].is_null() != (caller.id.namespace == namespace));
        let mismatches: Option<Vec<Link>> =
            peers.iter().map(|peer| self.mismatch_of_peer(caller, peer, namespace)).collect();
        if let Some(labels) = mismatches.into_iter().flatten().next() {
            return misfit(denied, labels);
        }
        let ports = rules.iter().flat_map(|rule| rule["ports"].items());
        let ports = some_of(ports.map(|port| format!("{}/{}", port["port"], port["protocol"].text())));
        let remark = text!(
            "Its rules name the ports {ports}. A policy sees the port of the pod, not that of a Service."
        );
        vec![denied.and_maybe((!ports.is_empty() && call.sent.port != port).then_some(remark))]
    }

    /// Says which labels of a caller a rule does not accept. `namespace` is that of the policy.
    fn mismatch_of_peer(&self, caller: &Object, peer: &Value, namespace: &str) -> Option<Link> {
        let home = self.objects.find("Namespace", "", &caller.id.namespace)?;
        let (id, selector) = match (peer.get("namespaceSelector"), peer.get("podSelector")) {
            (Some(selector), _) if !home.is_selected_by(selector) => (&home.id, selector),
            (None, Some(_)) if home.id.name != namespace => {
                let text = text!(
                    "A rule without a namespaceSelector admits only pods in the namespace {namespace}."
                );
                return Some(home.id.link(text));
            }
            (_, Some(selector)) if !caller.is_selected_by(selector) => {
                (&self.objects.workload_of(caller).id, selector)
            }
            _ => return None,
        };
        let labels = LabelSelector::from_value(selector).ok()?;
        let text = match id.kind.as_str() {
            "Namespace" | "Pod" => {
                text!("A rule asks for the labels {labels}, which the {id} does not have.")
            }
            _ => text!("A rule asks for the labels {labels}, which the {id} does not give its pods."),
        };
        Some(id.setting("labels", text))
    }
}
