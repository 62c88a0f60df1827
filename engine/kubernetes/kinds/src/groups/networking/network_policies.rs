//! NetworkPolicies. Counterpart: `pkg/registry/networking/networkpolicy`.

use jiff::Timestamp;
use k8s_openapi::api::networking::v1::{self, NetworkPolicy};
use labkit_api::json::{items_mut, list, spec_of};
use labkit_api::selector::LabelSelector;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{self, AGE, Column, Kind, Strategy};
use crate::pod_spec::probes::port_number_or_name;
use crate::table::{self, or_none};
use crate::validation::cursor::{Field, at, fields, validate_object};
use crate::validation::ip::is_cidr;
use crate::validation::selectors::label_selector;

pub(crate) static KIND: Kind = Kind {
    short_names: &["netpol"],
    columns: &[Column::text("Pod-Selector", "The labels of the pods that the policy applies to."), AGE],
    ..Kind::defaults_for::<NetworkPolicy>(&NetworkPolicies)
};

struct NetworkPolicies;

impl Strategy for NetworkPolicies {
    fn set_defaults(&self, object: &mut Object) {
        let has_egress = !list(spec_of(object), "egress").is_empty();
        let types = if has_egress { json!(["Ingress", "Egress"]) } else { json!(["Ingress"]) };
        kind::set_missing_fields(object, &["spec"], json!({"podSelector": {}, "policyTypes": types}));
        for direction in ["ingress", "egress"] {
            let rules = object.rest.get_mut("spec").and_then(|spec| spec.get_mut(direction));
            let rules = items_mut(rules);
            for port in rules.filter_map(|rule| rule.get_mut("ports")?.as_array_mut()).flatten() {
                if let Some(port) = port.as_object_mut() {
                    port.entry("protocol").or_insert(json!("TCP"));
                }
            }
        }
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let selector = object.at(&["spec", "podSelector"]).map(LabelSelector::from_value);
        let selector = selector.and_then(Result::ok).map(|selector| selector.to_string());
        vec![or_none(&selector.unwrap_or_default()), table::age(object, now)]
    }
}

fn validate(policy: Field<NetworkPolicy>) {
    let spec = at!(policy.spec);
    fields!(spec: v1::NetworkPolicySpec { pod_selector, ingress, egress, policy_types });
    label_selector(pod_selector);
    for rule in ingress.items() {
        fields!(rule: v1::NetworkPolicyIngressRule { ports, from });
        ports.each(validate_port);
        from.each(validate_peer);
    }
    for rule in egress.items() {
        fields!(rule: v1::NetworkPolicyEgressRule { ports, to });
        ports.each(validate_port);
        to.each(validate_peer);
    }
    if policy_types.len() > 2 {
        return policy_types.invalid("may not specify more than two policyTypes");
    }
    policy_types.each(|direction| direction.one_of(&["Ingress", "Egress"]));
}

fn validate_port(entry: Field<v1::NetworkPolicyPort>) {
    fields!(entry: v1::NetworkPolicyPort { protocol, port, end_port });
    protocol.one_of(&["TCP", "UDP", "SCTP"]);
    end_port
        .invalid_if(end_port.is_set() && !port.is_set(), "may not be specified when `port` is not specified");
    end_port.invalid_if(
        end_port.is_set() && port.value.is_string(),
        "may not be specified when `port` is non-numeric",
    );
    port.if_set(port_number_or_name);
    if let (Some(first), Some(last)) = (port.value.as_i64(), end_port.number()) {
        port.reported_at(&end_port).invalid_if(last < first, "must be greater than or equal to `port`");
        end_port.port();
    }
}

fn validate_peer(peer: Field<v1::NetworkPolicyPeer>) {
    fields!(peer: v1::NetworkPolicyPeer { pod_selector, namespace_selector, ip_block });
    label_selector(pod_selector);
    label_selector(namespace_selector);
    ip_block.if_set(validate_ip_block);
    let by_labels = pod_selector.is_set() || namespace_selector.is_set();
    peer.required_if(!by_labels && !ip_block.is_set(), "must specify a peer");
    peer.forbidden_if(by_labels && ip_block.is_set(), "may not specify both ipBlock and another peer");
}

fn validate_ip_block(block: Field<v1::IPBlock>) {
    fields!(block: v1::IPBlock { cidr, except });
    let Some(outer) = labkit_api::cidr::parse(cidr.require().check(is_cidr).text()) else { return };
    for exception in except.items() {
        let inner = labkit_api::cidr::parse(exception.check(is_cidr).text());
        let is_outside =
            inner.is_some_and(|inner| !outer.contains(&inner) || inner.prefix_len() == outer.prefix_len());
        exception.invalid_if(is_outside, "must be a strict subset of `cidr`");
    }
}
