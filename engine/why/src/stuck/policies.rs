//! Connections that a network policy drops.

use labkit_api::json::Json;
use labkit_cluster::Call;
use labkit_cluster::network::policy::{Direction, PolicyStep};
use labkit_text::text;
use serde_json::Value;

use crate::Inquiry;
use crate::answer::{Chain, Link, misfit, some_of};
use crate::objects::{Object, as_selector};

pub(super) fn denial(call: &Call) -> Option<&PolicyStep> {
    call.route.hops.iter().flat_map(|hop| &hop.policies).find(|step| !step.is_allowed)
}

impl Inquiry<'_> {
    pub(super) fn policy(&self, caller: &Object, step: &PolicyStep, call: &Call) -> Chain {
        let (namespace, pod) = step.pod.split_once('/').unwrap_or_default();
        let names = Vec::from_iter(step.policies.iter().filter_map(|name| name.rsplit('/').next()));
        let (policies, port) = (some_of(&names), call.route.packet.port);
        let id = self.objects.id("NetworkPolicy", namespace, names.first().unwrap_or(&""));
        let selected = self.objects.find("Pod", namespace, pod);
        let gone = self.deleted("NetworkPolicy", namespace, |policy| {
            selected.is_some_and(|pod| pod.is_selected_by(&policy["spec"]["podSelector"]))
        });
        let link = |text| id.setting("spec", text).command(id.kubectl("describe")).origins(gone.clone());
        if step.direction == Direction::Egress {
            return vec![link(text!(
                "The NetworkPolicy {policies} selects the pod {pod}, and no rule lets it out to that destination on port {port}."
            ))];
        }
        let policies_here =
            names.iter().filter_map(|name| self.objects.find("NetworkPolicy", namespace, name));
        let peers = policies_here
            .flat_map(|policy| policy["spec"]["ingress"].items())
            .flat_map(|rule| rule["from"].items());
        let mismatches: Option<Vec<Link>> =
            peers.map(|peer| self.mismatch_of_peer(caller, peer, namespace)).collect();
        let denied = link(text!(
            "The NetworkPolicy {policies} selects the pod {pod}, and no rule lets this caller in on port {port}."
        ));
        match mismatches.into_iter().flatten().next() {
            Some(labels) => misfit(denied, labels),
            None => vec![denied],
        }
    }

    /// Says which labels of a caller a rule does not accept. `namespace` is that of the policy.
    fn mismatch_of_peer(&self, caller: &Object, peer: &Value, namespace: &str) -> Option<Link> {
        let own = self.objects.find("Namespace", "", &caller.id.namespace)?;
        let (id, selector) = match (peer.get("namespaceSelector"), peer.get("podSelector")) {
            (Some(selector), _) if !own.is_selected_by(selector) => (&own.id, selector),
            (None, _) if own.id.name != namespace => {
                return Some(own.id.link(text!(
                    "A rule without a namespaceSelector admits only pods in the namespace {namespace}."
                )));
            }
            (_, Some(selector)) if !caller.is_selected_by(selector) => {
                (&self.objects.workload_of(caller).id, selector)
            }
            _ => return None,
        };
        let labels = if selector["matchLabels"].is_object() {
            as_selector(&selector["matchLabels"].string_map())
        } else {
            selector.to_string()
        };
        Some(id.setting(
            "labels",
            match id.kind.as_str() {
                "Namespace" | "Pod" => {
                    text!("A rule asks for the labels {labels}, which the {id} does not have.")
                }
                _ => text!("A rule asks for the labels {labels}, which the {id} does not give its pods."),
            },
        ))
    }
}
