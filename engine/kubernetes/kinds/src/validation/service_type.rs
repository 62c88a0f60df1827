//! Service fields that depend on the type: IP families, node ports, traffic policies. The cluster has only IPv4
//! addresses.
//! Counterpart: `patchAllocatedValues`, `dropTypeDependentFields`, `initIPFamilyFields`,
//! `validateServiceExternalTrafficPolicy`.

use std::collections::BTreeSet;

use labkit_api::json::{items_mut, list, string_list, text};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use super::field::{self};

const FAMILIES: &[&str] = &["IPv4", "IPv6"];
const FAMILY_POLICIES: &[&str] = &["PreferDualStack", "RequireDualStack", "SingleStack"];

fn has_cluster_ip(spec: &Value) -> bool {
    matches!(text(spec, "type"), "ClusterIP" | "NodePort" | "LoadBalancer")
}

pub fn has_node_ports(spec: &Value) -> bool {
    matches!(text(spec, "type"), "NodePort" | "LoadBalancer")
}

/// Whether the service can be reached from outside the cluster.
pub(crate) fn is_external(spec: &Value) -> bool {
    has_node_ports(spec) || text(spec, "type") == "ClusterIP" && !list(spec, "externalIPs").is_empty()
}

/// Whether the service has a health check node port, where load balancers ask if a node has endpoints.
pub fn has_health_checks(spec: &Value) -> bool {
    text(spec, "type") == "LoadBalancer" && text(spec, "externalTrafficPolicy") == "Local"
}

/// An update that omits allocated ClusterIPs and node ports keeps them.
pub(crate) fn patch_allocated_values(spec: &mut Value, old: &Value) {
    if has_cluster_ip(old) && has_cluster_ip(spec) {
        for name in ["clusterIP", "clusterIPs"] {
            let is_missing = spec.get(name).is_none_or(|new| new == "" || new == &json!([]));
            if let Some(given) = old.get(name).filter(|_| is_missing) {
                spec[name] = given.clone();
            }
        }
    }
    if has_node_ports(old) && has_node_ports(spec) {
        let numbers = |spec: &Value| -> BTreeSet<i64> {
            list(spec, "ports").iter().filter_map(|port| port["nodePort"].as_i64()).collect()
        };
        let used: BTreeSet<i64> = &numbers(old) & &numbers(spec);
        for port in items_mut(spec.get_mut("ports")) {
            let before = list(old, "ports").iter().rfind(|old| text(old, "name") == text(port, "name"));
            let given = before.and_then(|before| before["nodePort"].as_i64());
            if let (None, Some(given)) = (port.get("nodePort"), given.filter(|given| !used.contains(given))) {
                port["nodePort"] = json!(given);
            }
        }
    }
    if has_health_checks(old) && has_health_checks(spec) && spec.get("healthCheckNodePort").is_none() {
        spec["healthCheckNodePort"] = old["healthCheckNodePort"].clone();
    }
}

/// Removes fields that the new type does not use. A field that the update changed is kept, and validation refuses it.
pub(crate) fn drop_type_dependent_fields(spec: &mut Value, old: &Value) {
    let balances = |spec: &Value| text(spec, "type") == "LoadBalancer";
    type Needs = fn(&Value) -> bool;
    let rules: [(&[&str], Needs); 4] = [
        (&["clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"], has_cluster_ip),
        (&["healthCheckNodePort"], has_health_checks),
        (&["allocateLoadBalancerNodePorts", "loadBalancerClass"], balances),
        (&["externalTrafficPolicy"], is_external),
    ];
    let ports = |spec: &Value| -> Vec<Value> {
        list(spec, "ports").iter().map(|port| port["nodePort"].clone()).collect()
    };
    let drops_ports = has_node_ports(old) && !has_node_ports(spec) && ports(old) == ports(spec);
    let needless = rules.iter().filter(|(_, needs)| needs(old) && !needs(spec));
    let needless: Vec<&str> = needless.flat_map(|(names, _)| names.iter().copied()).collect();
    let Some(fields) = spec.as_object_mut() else { return };
    for name in needless {
        if fields.get(name) == old.get(name) {
            fields.shift_remove(name);
        }
    }
    for port in items_mut(fields.get_mut("ports")) {
        if let Some(port) = port.as_object_mut().filter(|_| drops_ports) {
            port.shift_remove("nodePort");
        }
    }
}

/// Sets the defaults of `ipFamilies` and `ipFamilyPolicy`, and returns errors for families that the cluster lacks.
pub fn init_ip_families(service: &mut Object, old: Option<&Object>) -> Vec<StatusCause> {
    let Some(spec) = service.rest.get_mut("spec").filter(|spec| has_cluster_ip(spec)) else {
        return Vec::new();
    };
    let old = old.and_then(|old| old.rest.get("spec")).unwrap_or(&Value::Null);
    let ip = text(spec, "clusterIP").to_owned();
    if ip.is_empty() && !list(spec, "clusterIPs").is_empty() {
        let detail = "must be empty when `clusterIP` is not specified";
        return vec![field::invalid("spec.clusterIPs", &spec["clusterIPs"], detail)];
    }
    let has_selector = spec["selector"].as_object().is_some_and(|selector| !selector.is_empty());
    let is_free = ip == "None" && !has_selector;
    let policy = match (text(spec, "ipFamilyPolicy"), text(old, "ipFamilyPolicy")) {
        ("", _) if spec.get("ipFamilyPolicy").is_some() => "",
        ("", "") if is_free => "RequireDualStack",
        ("", "") => "SingleStack",
        ("", before) => before,
        (policy, _) => policy,
    };
    let policy = policy.to_owned();
    let mut families: Vec<String> = string_list(spec, "ipFamilies");
    let errors = validate_families(&policy, &families);
    if !errors.is_empty() {
        return errors;
    }
    if policy == "SingleStack" && families.len() > 1 {
        if old.get("ipFamilies") != spec.get("ipFamilies") {
            let detail =
                "must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families are specified";
            return vec![field::invalid("spec.ipFamilyPolicy", &policy, detail)];
        }
        families.truncate(1);
    }
    if families.is_empty() && ip.contains(':') {
        let shown = &json!([ip]);
        return vec![field::invalid("spec.clusterIPs[0]", shown, "IPv6 is not configured on this cluster")];
    }
    let mut errors = Vec::new();
    if is_free {
        // A headless service without a selector needs no addresses from the cluster, so it can have both families.
        if families.is_empty() {
            families.push(FAMILIES[0].to_owned());
        }
        if families.len() == 1 && policy != "SingleStack" {
            let other = FAMILIES.iter().find(|family| **family != families[0]);
            families.extend(other.map(|family| (*family).to_owned()));
        }
    } else {
        if policy == "RequireDualStack" {
            let detail = "this cluster is not configured for dual-stack services";
            errors.push(field::invalid("spec.ipFamilyPolicy", &policy, detail));
        }
        for (index, family) in families.iter().enumerate().filter(|(_, family)| *family != FAMILIES[0]) {
            let path = format!("spec.ipFamilies[{index}]");
            errors.push(field::invalid(path, family, "not configured on this cluster"));
        }
        if families.is_empty() {
            families.push(FAMILIES[0].to_owned());
        }
    }
    spec["ipFamilies"] = json!(families);
    spec["ipFamilyPolicy"] = json!(policy);
    errors
}

fn validate_families(policy: &str, families: &[String]) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    for (index, family) in families.iter().enumerate() {
        let path = format!("spec.ipFamilies[{index}]");
        if !FAMILIES.contains(&family.as_str()) {
            errors.push(field::not_supported(path.as_str(), family, FAMILIES));
        }
        if families[..index].contains(family) {
            errors.push(field::duplicate(path, family));
        }
    }
    if !FAMILY_POLICIES.contains(&policy) {
        errors.push(field::not_supported("spec.ipFamilyPolicy", policy, FAMILY_POLICIES));
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;

    fn service(spec: Value) -> Object {
        Object::from_value(json!({"spec": spec})).unwrap()
    }

    #[track_caller]
    fn check_families(spec: Value, expected: Result<Value, &str>) {
        let mut service = service(spec);
        let errors = init_ip_families(&mut service, None);
        match expected {
            Ok(expected) => {
                assert!(errors.is_empty(), "{errors:?}");
                assert_eq!(service.rest["spec"]["ipFamilies"], expected);
            }
            Err(expected) => assert_eq!(format!("{}: {}", errors[0].field, errors[0].message), expected),
        }
    }

    #[test]
    fn a_single_stack_cluster_has_one_ip_family() {
        check_families(json!({"type": "ClusterIP"}), Ok(json!(["IPv4"])));
        check_families(
            json!({"type": "ClusterIP", "ipFamilyPolicy": "PreferDualStack"}),
            Ok(json!(["IPv4"])),
        );
        check_families(
            json!({"type": "NodePort", "ipFamilies": ["IPv6"]}),
            Err("spec.ipFamilies[0]: Invalid value: \"IPv6\": not configured on this cluster"),
        );
        check_families(
            json!({"type": "ClusterIP", "ipFamilyPolicy": "RequireDualStack"}),
            Err(
                "spec.ipFamilyPolicy: Invalid value: \"RequireDualStack\": this cluster is not configured for dual-stack services",
            ),
        );
        check_families(
            json!({"type": "ClusterIP", "clusterIP": "fd00::1"}),
            Err("spec.clusterIPs[0]: Invalid value: [\"fd00::1\"]: IPv6 is not configured on this cluster"),
        );
    }

    #[test]
    fn a_service_without_address_and_selector_can_have_both_families() {
        check_families(json!({"type": "ClusterIP", "clusterIP": "None"}), Ok(json!(["IPv4", "IPv6"])));
        let selector = json!({"app": "web"});
        check_families(
            json!({"type": "ClusterIP", "clusterIP": "None", "selector": selector}),
            Ok(json!(["IPv4"])),
        );
    }

    #[test]
    fn a_type_change_drops_unchanged_fields_of_the_old_type() {
        let old = json!({
            "type": "NodePort", "externalTrafficPolicy": "Cluster", "ports": [{"port": 80, "nodePort": 30080}],
        });
        let mut spec = old.clone();
        spec["type"] = json!("ClusterIP");
        drop_type_dependent_fields(&mut spec, &old);
        assert_eq!(spec, json!({"type": "ClusterIP", "ports": [{"port": 80}]}));
        let mut spec = json!({"type": "ClusterIP", "ports": [{"port": 80, "nodePort": 30081}]});
        drop_type_dependent_fields(&mut spec, &old);
        assert_eq!(spec["ports"][0]["nodePort"], 30081);
    }

    #[test]
    fn node_ports_are_kept_by_port_name() {
        let old = json!({"type": "NodePort", "ports": [{"name": "a", "port": 1, "nodePort": 30001}, {"name": "b", "port": 2, "nodePort": 30002}]});
        let mut spec = json!({"type": "NodePort", "ports": [{"name": "b", "port": 3}, {"name": "c", "port": 4, "nodePort": 30001}, {"name": "a", "port": 1}]});
        patch_allocated_values(&mut spec, &old);
        assert_eq!(spec["ports"][0]["nodePort"], 30002);
        assert_eq!(spec["ports"][2].get("nodePort"), None, "another port has it");
    }
}
