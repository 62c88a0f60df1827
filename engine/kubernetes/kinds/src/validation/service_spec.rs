//! Validation of Services. `service_type` has already checked the IP families. Counterpart: `validateService`.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1;
use labkit_api::validation::{is_dns1123_label, is_dns1123_subdomain, is_qualified_name};

use super::cursor::{Field, at, fields};
use super::field::{self, FormattedValue};
use super::ip::{is_cidr, is_endpoint_ip, is_ip};
use super::metadata::check_labels;
use super::service_type::{has_health_checks, is_external};
use crate::pod_spec::probes::{PROTOCOLS, port_number_or_name};

const TRAFFIC_POLICIES: &[&str] = &["Cluster", "Local"];
const ONLY_FOR_BALANCERS: &str = "may only be used when `type` is 'LoadBalancer'";

pub(crate) fn validate(service: Field<v1::Service>) {
    let spec = at!(service.spec);
    fields!(spec: v1::ServiceSpec {
        type_, ports, cluster_ip, cluster_ips, ip_families, ip_family_policy, external_name, selector,
        session_affinity, session_affinity_config, external_ips, load_balancer_source_ranges,
        allocate_load_balancer_node_ports, load_balancer_class, external_traffic_policy,
        health_check_node_port, internal_traffic_policy, traffic_distribution;
        load_balancer_ip, publish_not_ready_addresses
    });
    let is_headless = cluster_ip.is("None");
    ports.required_if(ports.is_empty() && !is_headless && !type_.is("ExternalName"), "");
    match type_.text() {
        kind @ ("LoadBalancer" | "NodePort") if is_headless => {
            cluster_ips.item(0).invalid(&format!("may not be set to 'None' for {kind} services"));
        }
        "ExternalName" => {
            const DETAIL: &str = "may not be set for ExternalName services";
            cluster_ips.forbidden_if(cluster_ip.is_set() || cluster_ips.is_set(), DETAIL);
            ip_families.forbidden_if_set(DETAIL);
            ip_family_policy.forbidden_if_set(DETAIL);
            match external_name.text().strip_suffix('.').unwrap_or(external_name.text()) {
                "" => external_name.required(""),
                name => external_name.check_as(name, is_dns1123_subdomain),
            }
        }
        _ => {}
    }
    validate_ports(ports);
    check_labels(selector);
    session_affinity.require().one_of(&["ClientIP", "None"]);
    fields!(session_affinity_config: v1::SessionAffinityConfig { client_ip });
    fields!(client_ip: v1::ClientIPConfig { timeout_seconds });
    if session_affinity.is("ClientIP") {
        timeout_seconds.within(1..=86400, "must be greater than 0 and less than 86400");
    }
    if !type_.is("ExternalName") {
        validate_cluster_ips(cluster_ip, cluster_ips);
    }
    for ip in external_ips.items() {
        ip.check(if is_ip(ip.text()).is_empty() { is_endpoint_ip } else { is_ip });
    }
    type_.require().one_of(&["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"]);
    validate_port_numbers(ports, type_.is("ClusterIP"));
    let (is_balanced, ranges) = (type_.is("LoadBalancer"), spec.below("LoadBalancerSourceRanges"));
    ranges.forbidden_if(load_balancer_source_ranges.is_set() && !is_balanced, ONLY_FOR_BALANCERS);
    load_balancer_source_ranges
        .reported_at(&ranges)
        .each(|range| range.check_as(range.text().trim(), is_cidr));
    if is_balanced {
        load_balancer_class.check(is_qualified_name);
    } else {
        allocate_load_balancer_node_ports.forbidden_if_set(ONLY_FOR_BALANCERS);
        load_balancer_class.forbidden_if_set(ONLY_FOR_BALANCERS);
    }
    if is_external(spec.value) {
        external_traffic_policy.require().one_of(TRAFFIC_POLICIES);
    } else {
        external_traffic_policy
            .if_set(|policy| policy.invalid("may only be set for externally-accessible services"));
    }
    if has_health_checks(spec.value) {
        health_check_node_port.require().port();
    } else {
        let detail = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
        health_check_node_port.if_set(|port| port.invalid(detail));
    }
    internal_traffic_policy.one_of(TRAFFIC_POLICIES);
    traffic_distribution.one_of(&["PreferClose", "PreferSameZone", "PreferSameNode"]);
}

fn validate_ports(ports: Field<Vec<v1::ServicePort>>) {
    let mut names = BTreeSet::new();
    for port in ports.items() {
        fields!(port: v1::ServicePort { name, protocol, target_port, app_protocol; port, node_port });
        name.required_if(ports.len() > 1 && name.is_empty(), "");
        name.check(is_dns1123_label).unique(&mut names);
        at!(port.port).or_zero().port();
        protocol.require().one_of(PROTOCOLS);
        port_number_or_name(target_port);
        app_protocol.check(is_qualified_name);
    }
}

fn validate_port_numbers(ports: Field<Vec<v1::ServicePort>>, is_internal: bool) {
    if is_internal {
        ports.each(|port| at!(port.node_port).forbidden_if_set("may not be used when `type` is 'ClusterIP'"));
    }
    let (mut node_ports, mut numbers) = (BTreeSet::new(), BTreeSet::new());
    for port in ports.items() {
        let node_port = at!(port.node_port);
        node_port.duplicate_if(
            node_port.is_set() && !node_ports.insert((at!(port.protocol).text(), node_port.number())),
        );
    }
    for port in ports.items() {
        let (protocol, number) = (at!(port.protocol).text(), at!(port.port).number().unwrap_or_default());
        if !numbers.insert((protocol, number)) {
            let shown = serde_json::json!({
                "Name": "", "Protocol": protocol, "AppProtocol": null, "Port": number, "TargetPort": 0, "NodePort": 0,
            });
            port.add([field::duplicate(port.path(), FormattedValue::from(&shown))]);
        }
    }
}

fn validate_cluster_ips(first: Field<String>, all: Field<Vec<String>>) {
    if first.is_set() {
        all.invalid_if(all.is_set() && !all.item(0).is(first.text()), "first value must match `clusterIP`");
    } else {
        all.invalid_if(all.is_set(), "must be empty when `clusterIP` is not specified");
    }
    if all.item(0).is("None") {
        return all.invalid_if(all.len() > 1, "'None' must be the first and only value");
    }
    all.each(|ip| _ = ip.check(is_ip));
    all.invalid_if(all.len() > 2, "may only hold up to 2 values");
    let is_same_family =
        all.len() == 2 && all.item(0).text().contains(':') == all.item(1).text().contains(':');
    all.invalid_if(is_same_family, "may specify no more than one IP for each IP family");
}

pub(crate) fn validate_update(new: Field<v1::Service>, old: Field<v1::Service>) {
    const ONCE: &str = "may not change once set";
    let (new, old) = (at!(new.spec), at!(old.spec));
    let are_both = |kind: &str| at!(new.type_).is(kind) && at!(old.type_).is(kind);
    let (ip, ips) = (at!(new.cluster_ip), at!(new.cluster_ips));
    let is_external = at!(new.type_).is("ExternalName") || at!(old.type_).is("ExternalName");
    if !is_external && at!(old.cluster_ip).is_set() && ip.value != at!(old.cluster_ip).value {
        ips.item(0).invalid_as(&serde_json::json!([ip.text()]), ONCE);
    }
    let class = at!(new.load_balancer_class);
    if are_both("LoadBalancer") && class.value != at!(old.load_balancer_class).value {
        class.invalid_as(class.value, ONCE);
    }
    let port = at!(new.health_check_node_port);
    let is_changed = port.value != at!(old.health_check_node_port).value;
    port.forbidden_if(
        has_health_checks(new.value) && has_health_checks(old.value) && is_changed,
        "field is immutable",
    );
}
