//! The mode `nftables`: maps that lead from the addresses of services to their chains. A pure function of the service
//! ports. Counterpart: `syncProxyRules` of `pkg/proxy/nftables`.

use std::net::Ipv4Addr;

use ipnet::Ipv4Net;

use super::chain_names;
use super::endpoints::Selection;
use super::service_port::{Endpoint, ServicePort, cluster_cidr};
use crate::nftables::{BaseChain, Chain, Element, Key, Rule, Set, Statement, Table, Verdict};
use crate::packet::Pattern;
use crate::passage::Hook;

const CLUSTER_IPS: &str = "cluster-ips";
const NODE_PORT_IPS: &str = "nodeport-ips";
const HAIRPINS: &str = "hairpin-connections";
const NO_ENDPOINT_SERVICES: &str = "no-endpoint-services";
const NO_ENDPOINT_NODE_PORTS: &str = "no-endpoint-nodeports";
const FIREWALL_IPS: &str = "firewall-ips";
const SERVICE_IPS: &str = "service-ips";
const SERVICE_NODE_PORTS: &str = "service-nodeports";

pub(super) const CLUSTER_IPS_CHECK: &str = "cluster-ips-check";
const FIREWALL_CHECK: &str = "firewall-check";
const NODE_PORT_CHECK: &str = "nodeport-endpoints-check";
const SERVICE_CHECK: &str = "service-endpoints-check";
const SERVICES: &str = "services";
const MASQUERADING: &str = "masquerading";
const REJECT: &str = "reject-chain";

/// Name, key, whether it is a map, and comment.
const SETS: [(&str, Key, bool, &str); 8] = [
    (CLUSTER_IPS, Key::Destination, false, "Active ClusterIPs"),
    (NODE_PORT_IPS, Key::Destination, false, "IPs that accept NodePort traffic"),
    (HAIRPINS, Key::Connection, false, "service hairpin connections"),
    (
        NO_ENDPOINT_SERVICES,
        Key::DestinationAndPort,
        true,
        "vmap to drop or reject packets to services with no endpoints",
    ),
    (
        NO_ENDPOINT_NODE_PORTS,
        Key::Port,
        true,
        "vmap to drop or reject packets to service nodeports with no endpoints",
    ),
    (
        FIREWALL_IPS,
        Key::DestinationAndPort,
        true,
        "destinations that are subject to LoadBalancerSourceRanges",
    ),
    (SERVICE_IPS, Key::DestinationAndPort, true, "ClusterIP, ExternalIP and LoadBalancer IP traffic"),
    (SERVICE_NODE_PORTS, Key::Port, true, "NodePort traffic"),
];

/// Name, hook, priority, and the chains that it jumps to.
const BASE_CHAINS: [(&str, Hook, i32, &[&str]); 8] = [
    ("filter-prerouting-pre-dnat", Hook::Prerouting, -110, &[FIREWALL_CHECK]),
    ("filter-output-pre-dnat", Hook::Output, -110, &[FIREWALL_CHECK]),
    ("filter-input", Hook::Input, 0, &[NODE_PORT_CHECK, SERVICE_CHECK]),
    ("filter-forward", Hook::Forward, 0, &[SERVICE_CHECK, CLUSTER_IPS_CHECK]),
    ("filter-output", Hook::Output, 0, &[SERVICE_CHECK, CLUSTER_IPS_CHECK]),
    ("nat-prerouting", Hook::Prerouting, -100, &[SERVICES]),
    ("nat-output", Hook::Output, -100, &[SERVICES]),
    ("nat-postrouting", Hook::Postrouting, 100, &[MASQUERADING]),
];

/// Returns the table of the node with this address. `ranges` are those of cluster IPs.
pub(super) fn table(ports: &[ServicePort], node: Ipv4Addr, ranges: Vec<Ipv4Net>) -> Table {
    let mut table = Table::default();
    for (name, key, is_map, comment) in SETS {
        let (name, comment, elements) = (name.to_owned(), Some(comment), Vec::new());
        table.sets.push(Set { name, key, is_map, comment, timeout_seconds: None, elements });
    }
    add_element(&mut table, NODE_PORT_IPS, Pattern::address(node), None);
    for (name, hook, priority, targets) in BASE_CHAINS {
        let is_nat = name.starts_with("nat");
        let jump = |target: &&'static str| {
            let jump = Statement::Verdict(Verdict::Jump(target));
            rule(if is_nat { vec![jump] } else { vec![Statement::IsNew, jump] })
        };
        let chain = add_chain(&mut table, name, targets.iter().map(jump).collect());
        chain.base = Some(BaseChain { is_nat, hook, priority });
    }
    add_top_level_chains(&mut table, ranges);
    for port in ports {
        let selection = Selection::of(port);
        add_addresses(&mut table, port, &selection);
        add_balancing(&mut table, port, "service", &selection.cluster);
        add_balancing(&mut table, port, "local", &selection.local);
        if selection.has_any && port.is_externally_accessible() {
            add_chain(&mut table, &chain_name("external", port, None), external_rules(port, &selection));
        }
        if port.has_firewall() {
            let others = Statement::Source { ranges: port.allowed_sources(node), is_negated: true };
            let rules = vec![rule(vec![others, Statement::Verdict(Verdict::Drop)])];
            add_chain(&mut table, &chain_name("firewall", port, None), rules);
        }
        for endpoint in selection.reachable() {
            add_endpoint(&mut table, port, endpoint);
        }
    }
    table
}

/// Adds the chains that do not depend on services.
fn add_top_level_chains(table: &mut Table, ranges: Vec<Ipv4Net>) {
    let to = |set: &str| Statement::InSet(Key::Destination, set.to_owned());
    let by_address = |map| rule(vec![Statement::VerdictMap(Key::DestinationAndPort, map)]);
    let by_node_port = |map| rule(vec![to(NODE_PORT_IPS), Statement::VerdictMap(Key::Port, map)]);
    add_chain(table, NODE_PORT_CHECK, vec![by_node_port(NO_ENDPOINT_NODE_PORTS)]);
    add_chain(table, SERVICE_CHECK, vec![by_address(NO_ENDPOINT_SERVICES)]);
    add_chain(table, FIREWALL_CHECK, vec![by_address(FIREWALL_IPS)]);

    let outside = Statement::Source { ranges: vec![cluster_cidr()], is_negated: true };
    let text = "masquerade clusterIP traffic from outside cluster";
    let mark = commented(vec![to(CLUSTER_IPS), outside, Statement::Mark], text);
    add_chain(table, SERVICES, vec![mark, by_address(SERVICE_IPS), by_node_port(SERVICE_NODE_PORTS)]);

    let marked = rule(vec![Statement::IsMarked, Statement::ClearMark, Statement::Masquerade]);
    let hairpin = Statement::InSet(Key::Connection, HAIRPINS.to_owned());
    let hairpin = rule(vec![Statement::HasNewDestination, hairpin, Statement::Masquerade]);
    add_chain(table, MASQUERADING, vec![marked, hairpin]);

    let text = "Reject traffic to invalid ports of ClusterIPs";
    let mut checks = vec![commented(vec![to(CLUSTER_IPS), Statement::Reject], text)];
    if !ranges.is_empty() {
        let unused = vec![Statement::Destination(ranges), Statement::Verdict(Verdict::Drop)];
        checks.push(commented(unused, "Drop traffic to unallocated ClusterIPs"));
    }
    add_chain(table, CLUSTER_IPS_CHECK, checks);
    add_chain(table, REJECT, vec![rule(vec![Statement::Reject])]).comment =
        Some("helper for @no-endpoint-services / @no-endpoint-nodeports");
}

/// Adds the addresses of a service port to the maps.
fn add_addresses(table: &mut Table, port: &ServicePort, selection: &Selection<'_>) {
    let goto = |kind: &str| Some(Verdict::Goto(chain_name(kind, port, None)));
    let refuse = |table: &mut Table, map: &str, pattern: Pattern| {
        let verdict = if selection.has_any { Verdict::Drop } else { Verdict::Goto(REJECT.to_owned()) };
        add_element(table, map, pattern, Some(verdict)).comment = Some(port.name.clone());
    };
    add_element(table, CLUSTER_IPS, Pattern::address(port.cluster_ip), None);
    if selection.serves(port.is_internal_local) {
        let kind = if port.is_internal_local { "local" } else { "service" };
        add_element(table, SERVICE_IPS, port.at(port.cluster_ip), goto(kind));
    } else {
        refuse(table, NO_ENDPOINT_SERVICES, port.at(port.cluster_ip));
    }
    let addresses = port.external_ips.iter().chain(&port.load_balancer_ips);
    let addresses = addresses.map(|address| (port.at(*address), SERVICE_IPS, NO_ENDPOINT_SERVICES));
    let node_port = port.node_port.map(|number| Pattern::port(port.protocol, number));
    let node_port = node_port.map(|pattern| (pattern, SERVICE_NODE_PORTS, NO_ENDPOINT_NODE_PORTS));
    for (pattern, served, refused) in addresses.chain(node_port) {
        if selection.has_any {
            add_element(table, served, pattern, goto("external"));
        }
        if !selection.serves(port.is_external_local) {
            refuse(table, refused, pattern);
        }
    }
    for address in port.load_balancer_ips.iter().filter(|_| port.has_firewall()) {
        add_element(table, FIREWALL_IPS, port.at(*address), goto("firewall"));
    }
}

fn external_rules(port: &ServicePort, selection: &Selection<'_>) -> Vec<Rule> {
    let goto = |kind: &str| Statement::Verdict(Verdict::Goto(chain_name(kind, port, None)));
    if !port.is_external_local {
        return vec![commented(vec![Statement::Mark], "masquerade"), rule(vec![goto("service")])];
    }
    let from_pods = Statement::Source { ranges: vec![cluster_cidr()], is_negated: false };
    let mut rules = vec![
        commented(vec![from_pods, goto("service")], "short-circuit pod traffic"),
        commented(vec![Statement::IsFromNode, Statement::Mark], "masquerade local traffic"),
        commented(vec![Statement::IsFromNode, goto("service")], "short-circuit local traffic"),
    ];
    rules.extend(selection.serves(true).then(|| rule(vec![goto("local")])));
    rules
}

/// Adds the chain that selects one of the endpoints: the one that the client used before, or a random one.
fn add_balancing(table: &mut Table, port: &ServicePort, kind: &str, endpoints: &[&Endpoint]) {
    if endpoints.is_empty() {
        return;
    }
    let mut rules = Vec::new();
    if port.affinity_seconds.is_some() {
        let mut chains = Vec::new();
        for endpoint in endpoints {
            let chain = chain_name("endpoint", port, Some(endpoint));
            let known = Statement::InSet(Key::Source, chain_name("affinity", port, Some(endpoint)));
            rules.push(rule(vec![known, Statement::Verdict(Verdict::Goto(chain.clone()))]));
            chains.push(chain);
        }
        rules.push(rule(vec![Statement::RandomGoto(chains)]));
    } else {
        let all = endpoints.iter().map(|endpoint| endpoint.socket()).collect();
        rules.push(rule(vec![Statement::Protocol(port.protocol), Statement::RandomDnat(all)]));
    }
    add_chain(table, &chain_name(kind, port, None), rules);
}

/// Only session affinity needs a chain for each endpoint.
fn add_endpoint(table: &mut Table, port: &ServicePort, endpoint: &Endpoint) {
    if endpoint.is_local {
        add_element(table, HAIRPINS, endpoint.hairpin(port.protocol), None);
    }
    let timeout_seconds @ Some(_) = port.affinity_seconds else { return };
    let name = chain_name("affinity", port, Some(endpoint));
    let dnat = vec![Statement::Protocol(port.protocol), Statement::Dnat(endpoint.socket())];
    let rules = vec![rule(vec![Statement::Update(name.clone())]), rule(dnat)];
    add_chain(table, &chain_name("endpoint", port, Some(endpoint)), rules);
    let elements = Vec::new();
    table.sets.push(Set { name, key: Key::Source, is_map: false, comment: None, timeout_seconds, elements });
}

fn chain_name(kind: &str, port: &ServicePort, endpoint: Option<&Endpoint>) -> String {
    chain_names::of_nftables(kind, &port.name, port.protocol, endpoint.map(Endpoint::socket))
}

fn add_chain<'a>(table: &'a mut Table, name: &str, rules: Vec<Rule>) -> &'a mut Chain {
    table.chains.push(Chain { name: name.to_owned(), rules, ..Chain::default() });
    table.chains.last_mut().expect("pushed just above")
}

fn add_element<'a>(
    table: &'a mut Table,
    set: &str,
    pattern: Pattern,
    verdict: Option<Verdict>,
) -> &'a mut Element {
    let set = table.sets.iter_mut().find(|own| own.name == set).expect("the sets are created first");
    set.elements.push(Element { pattern, comment: None, verdict });
    set.elements.last_mut().expect("pushed just above")
}

fn rule(statements: Vec<Statement>) -> Rule {
    Rule { statements, comment: None }
}

fn commented(statements: Vec<Statement>, comment: &'static str) -> Rule {
    Rule { statements, comment: Some(comment) }
}
