//! NetworkPolicies. Counterpart: `pkg/registry/networking/networkpolicy`.

use jiff::Timestamp;
use k8s_openapi::api::networking::v1::NetworkPolicy;
use labkit_api::selector::LabelSelector;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::{items_mut, list, spec_of};
use crate::kind::{self, AGE, Column, Kind, Strategy};
use crate::table::{self, or_none};
use crate::validation::field;

pub(crate) static KIND: Kind = Kind {
    short_names: &["netpol"],
    columns: &[Column::text("Pod-Selector", "The labels of the pods that the policy applies to."), AGE],
    ..Kind::defaults_for::<NetworkPolicy>(&NetworkPolicies)
};

const POLICY_TYPES: &[&str] = &["Egress", "Ingress"];
const PROTOCOLS: &[&str] = &["SCTP", "TCP", "UDP"];

const INVALID_CIDR: &str = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";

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
        let mut errors = Vec::new();
        let selector = object.at(&["spec", "podSelector"]).unwrap_or(&Value::Null);
        if let Err(error) = LabelSelector::from_value(selector) {
            errors.push(field::invalid(
                "spec.podSelector",
                field::FormattedValue::literal(selector.to_string()),
                &error,
            ));
        }
        for (index, kind) in list(spec_of(object), "policyTypes").iter().enumerate() {
            let kind = kind.as_str().unwrap_or_default();
            if !POLICY_TYPES.contains(&kind) {
                errors.push(field::not_supported(format!("spec.policyTypes[{index}]"), kind, POLICY_TYPES));
            }
        }
        for (direction, peers) in [("ingress", "from"), ("egress", "to")] {
            for (index, rule) in list(spec_of(object), direction).iter().enumerate() {
                errors.extend(validate_rule(rule, peers, &format!("spec.{direction}[{index}]")));
            }
        }
        errors
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let selector = object.at(&["spec", "podSelector"]).map(LabelSelector::from_value);
        let selector = selector.and_then(Result::ok).map(|selector| selector.to_string());
        vec![or_none(&selector.unwrap_or_default()), table::age(object, now)]
    }
}

fn validate_rule(rule: &Value, peers: &str, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    for (index, port) in list(rule, "ports").iter().enumerate() {
        let protocol = port.get("protocol").and_then(Value::as_str).unwrap_or_default();
        if !PROTOCOLS.contains(&protocol) {
            errors.push(field::not_supported(format!("{path}.ports[{index}].protocol"), protocol, PROTOCOLS));
        }
        if let Some(number) = port.get("port").and_then(Value::as_i64) {
            let complaints = labkit_api::validation::is_valid_port_num(number);
            let path = format!("{path}.ports[{index}].port");
            errors.extend(complaints.iter().map(|why| field::invalid(&path, number, why)));
        }
    }
    for (index, peer) in list(rule, peers).iter().enumerate() {
        let path = format!("{path}.{peers}[{index}]");
        let has = |name: &str| peer.get(name).is_some();
        let by_labels = has("podSelector") || has("namespaceSelector");
        if has("ipBlock") && by_labels {
            errors.push(field::forbidden(&path, "may not specify both ipBlock and another peer"));
        } else if has("ipBlock") {
            errors.extend(validate_ip_block(&peer["ipBlock"], &format!("{path}.ipBlock")));
        } else if !by_labels {
            errors.push(field::required(&path, "must specify a peer"));
        }
    }
    errors
}

fn validate_ip_block(block: &Value, path: &str) -> Vec<StatusCause> {
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let cidr = text(&block["cidr"]);
    if cidr.is_empty() {
        return vec![field::required(format!("{path}.cidr"), "")];
    }
    let Some(outer) = labkit_api::cidr::parse(&cidr) else {
        return vec![field::invalid(format!("{path}.cidr"), &cidr, INVALID_CIDR)];
    };
    let mut errors = Vec::new();
    for (index, except) in list(block, "except").iter().enumerate() {
        let (path, except) = (format!("{path}.except[{index}]"), text(except));
        match labkit_api::cidr::parse(&except) {
            None => errors.push(field::invalid(path, &except, INVALID_CIDR)),
            Some(inner) if !outer.contains(&inner) || inner.prefix_len() == outer.prefix_len() => {
                errors.push(field::invalid(path, &except, "must be a strict subset of `cidr`"));
            }
            Some(_) => {}
        }
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exception_is_a_strict_subset_of_its_range() {
        let is_valid =
            |cidr, except| validate_ip_block(&json!({"cidr": cidr, "except": [except]}), "b").is_empty();
        assert!(is_valid("10.0.0.0/8", "10.1.2.0/24") && is_valid("0.0.0.0/0", "10.0.0.0/8"));
        assert!(is_valid("fd00::/8", "fd00::/64"));
        assert!(!is_valid("10.0.0.0/8", "10.0.0.0/8") && !is_valid("10.0.0.0/8", "11.0.0.0/16"));
        assert!(!is_valid("0.0.0.0/0", "fd00::/64"));
    }
}
