//! The mode `ipvs`: a virtual server for each address of a service, and a constant number of iptables rules that look
//! packets up in ipsets. A pure function of the service ports. Counterpart: `syncProxyRules` of `pkg/proxy/ipvs`.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddrV4};

use ipnet::Ipv4Net;

use super::endpoints::Selection;
use super::iptables::{
    FIREWALL, FORWARD, MARK, POSTROUTING, SERVICES, add_forwarding_rules, add_nat_rules, comment, jump,
};
use super::service_port::{ServicePort, cluster_cidr};
use crate::iptables::{Match, Rule, Table, Target};
use crate::ipvs::VirtualServer;
use crate::kernel::ProxyRules;
use crate::packet::{Pattern, Protocol, parse_range};

pub(super) const FILTER: &str = "KUBE-IPVS-FILTER";
const NODE_PORT: &str = "KUBE-NODE-PORT";
const LOAD_BALANCER: &str = "KUBE-LOAD-BALANCER";
const SOURCE_RANGES: &str = "KUBE-SOURCE-RANGES-FIREWALL";

/// An ipset: its name, the fields of a packet that rules look up, and the comment of these rules.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct IpSet(&'static str, &'static str, &'static str);

const LOOP_BACK: IpSet = IpSet(
    "KUBE-LOOP-BACK",
    "dst,dst,src",
    "Kubernetes endpoints dst ip:port, source ip for solving hairpin purpose",
);
const CLUSTER_IP: IpSet =
    IpSet("KUBE-CLUSTER-IP", "dst,dst", "Kubernetes service cluster ip + port for masquerade purpose");
const EXTERNAL_IP: IpSet = IpSet(
    "KUBE-EXTERNAL-IP",
    "dst,dst",
    "Kubernetes service external ip + port for masquerade and filter purpose",
);
const EXTERNAL_IP_LOCAL: IpSet = IpSet(
    "KUBE-EXTERNAL-IP-LOCAL",
    "dst,dst",
    "Kubernetes service external ip + port with externalTrafficPolicy=local",
);
const BALANCER: IpSet = IpSet("KUBE-LOAD-BALANCER", "dst,dst", "Kubernetes service lb portal");
const BALANCER_LOCAL: IpSet = IpSet(
    "KUBE-LOAD-BALANCER-LOCAL",
    "dst,dst",
    "Kubernetes service load balancer ip + port with externalTrafficPolicy=local",
);
const BALANCER_FIREWALL: IpSet = IpSet(
    "KUBE-LOAD-BALANCER-FW",
    "dst,dst",
    "Kubernetes service load balancer ip + port for load balancer with sourceRange",
);
const SOURCE_CIDR: IpSet = IpSet(
    "KUBE-LOAD-BALANCER-SOURCE-CIDR",
    "dst,dst,src",
    "Kubernetes service load balancer ip + port + source cidr for packet filter purpose",
);
const SOURCE_IP: IpSet = IpSet(
    "KUBE-LOAD-BALANCER-SOURCE-IP",
    "dst,dst,src",
    "Kubernetes service load balancer ip + port + source IP for packet filter purpose",
);
const HEALTH_CHECK: IpSet = IpSet("KUBE-HEALTH-CHECK-NODE-PORT", "dst", "Kubernetes health check node port");
const BOUND: IpSet = IpSet("KUBE-IPVS-IPS", "dst", "");
/// For each protocol, the set of all node ports and that of those with the traffic policy `Local`.
const NODE_PORTS: [(Protocol, IpSet, IpSet); 3] = [
    (
        Protocol::Tcp,
        IpSet("KUBE-NODE-PORT-TCP", "dst", "Kubernetes nodeport TCP port for masquerade purpose"),
        IpSet(
            "KUBE-NODE-PORT-LOCAL-TCP",
            "dst",
            "Kubernetes nodeport TCP port with externalTrafficPolicy=local",
        ),
    ),
    (
        Protocol::Udp,
        IpSet("KUBE-NODE-PORT-UDP", "dst", "Kubernetes nodeport UDP port for masquerade purpose"),
        IpSet(
            "KUBE-NODE-PORT-LOCAL-UDP",
            "dst",
            "Kubernetes nodeport UDP port with externalTrafficPolicy=local",
        ),
    ),
    (
        Protocol::Sctp,
        IpSet(
            "KUBE-NODE-PORT-SCTP-HASH",
            "dst,dst",
            "Kubernetes nodeport SCTP port for masquerade purpose with type 'hash ip:port'",
        ),
        IpSet(
            "KUBE-NODE-PORT-LOCAL-SCTP-HASH",
            "dst,dst",
            "Kubernetes nodeport SCTP port with externalTrafficPolicy=local with type 'hash ip:port'",
        ),
    ),
];

/// The entries of the sets that are not empty.
#[derive(Default)]
struct IpSets(BTreeMap<IpSet, Vec<Pattern>>);

/// Returns the rules of the node with this address.
pub(super) fn rules(ports: &[ServicePort], node: Ipv4Addr) -> ProxyRules {
    let (mut rules, mut sets) = (ProxyRules::default(), IpSets::default());
    for port in ports {
        add_virtual_servers(&mut rules, port, node);
        sets.add_port(port, node);
    }
    for address in &rules.bound {
        sets.add(BOUND, Pattern::address(*address));
    }
    sets.write_nat(&mut rules.iptables.nat);
    sets.write_filter(&mut rules.iptables.filter);
    rules
}

fn add_virtual_servers(rules: &mut ProxyRules, port: &ServicePort, node: Ipv4Addr) {
    let Selection { cluster, local, .. } = Selection::of(port);
    let mut add = |address: Ipv4Addr, number: u16, is_local: bool| {
        // IPVS cannot tell pods from external clients. So that pods reach the service from every node, a node without
        // endpoints of its own uses all others.
        let endpoints = if is_local && !local.is_empty() { &local } else { &cluster };
        let real_servers = endpoints.iter().map(|endpoint| endpoint.socket()).collect();
        let server = VirtualServer { real_servers, persistent_seconds: port.affinity_seconds };
        rules.virtual_servers.insert((port.protocol, SocketAddrV4::new(address, number)), server);
        rules.bound.extend((address != node).then_some(address));
    };
    add(port.cluster_ip, port.port, port.is_internal_local);
    for address in port.external_ips.iter().chain(&port.load_balancer_ips) {
        add(*address, port.port, port.is_external_local);
    }
    if let Some(number) = port.node_port {
        add(node, number, port.is_external_local);
    }
}

impl IpSets {
    fn add(&mut self, set: IpSet, entry: Pattern) {
        self.0.entry(set).or_default().push(entry);
    }

    fn add_port(&mut self, port: &ServicePort, node: Ipv4Addr) {
        let is_local = port.is_external_local;
        for endpoint in port.endpoints.iter().filter(|endpoint| endpoint.is_local) {
            self.add(LOOP_BACK, endpoint.hairpin(port.protocol));
        }
        self.add(CLUSTER_IP, port.at(port.cluster_ip));
        for address in &port.external_ips {
            self.add(if is_local { EXTERNAL_IP_LOCAL } else { EXTERNAL_IP }, port.at(*address));
        }
        for address in &port.load_balancer_ips {
            let entry = port.at(*address);
            self.add(BALANCER, entry);
            if is_local {
                self.add(BALANCER_LOCAL, entry);
            }
            if port.has_firewall() {
                self.add(BALANCER_FIREWALL, entry);
            }
            for range in &port.source_ranges {
                self.add(SOURCE_CIDR, Pattern { source: Some(*range), ..entry });
            }
            if port.source_ranges.iter().any(|range| range.contains(&node)) {
                self.add(SOURCE_IP, Pattern { source: Some(Ipv4Net::from(*address)), ..entry });
            }
        }
        let sets = NODE_PORTS.iter().find(|(protocol, ..)| *protocol == port.protocol);
        if let Some((number, (protocol, all, local))) = port.node_port.zip(sets) {
            self.add(*all, Pattern::port(*protocol, number));
            if is_local {
                self.add(*local, Pattern::port(*protocol, number));
            }
        }
        if let Some(number) = port.health_check_node_port {
            self.add(HEALTH_CHECK, Pattern::port(Protocol::Tcp, number));
        }
    }

    fn lookup(&self, set: IpSet) -> Match {
        Match::Set { name: set.0, fields: set.1, entries: self.0.get(&set).cloned().unwrap_or_default() }
    }

    /// Appends a rule for the packets of a set, unless the set is empty.
    fn write(&self, table: &mut Table, chain: &str, set: IpSet, more: &[Match], target: Target) {
        if self.0.contains_key(&set) {
            let matches = [comment(set.2), self.lookup(set)].into_iter().chain(more.iter().cloned());
            table.append(chain, Rule::new(matches, target));
        }
    }

    fn write_nat(&self, nat: &mut Table) {
        self.write(nat, POSTROUTING, LOOP_BACK, &[], Target::Masquerade { is_random: false });
        add_nat_rules(nat);
        let loopback = parse_range("127.0.0.0/8").expect("the range is valid");
        nat.append(
            SERVICES,
            Rule::new([Match::Source { range: loopback, is_negated: false }], Target::Return),
        );
        self.write(nat, SERVICES, BALANCER, &[], jump(LOAD_BALANCER));
        let outside = Match::Source { range: cluster_cidr(), is_negated: true };
        self.write(nat, SERVICES, CLUSTER_IP, &[outside], jump(MARK));
        self.write(nat, SERVICES, EXTERNAL_IP, &[], jump(MARK));
        for set in [EXTERNAL_IP, EXTERNAL_IP_LOCAL] {
            self.write(nat, SERVICES, set, &[Match::ExternalSource { pods: cluster_cidr() }], Target::Accept);
            self.write(nat, SERVICES, set, &[Match::LocalDestination], Target::Accept);
        }
        nat.append(SERVICES, Rule::new([Match::LocalDestination], jump(NODE_PORT)));
        for set in [CLUSTER_IP, BALANCER].into_iter().filter(|set| self.0.contains_key(set)) {
            nat.append(SERVICES, Rule::new([self.lookup(set)], Target::Accept));
        }
        self.write(nat, LOAD_BALANCER, BALANCER_LOCAL, &[], Target::Return);
        nat.append(LOAD_BALANCER, Rule::new([], jump(MARK)));
        nat.add_chain(NODE_PORT);
        for (protocol, all, local) in NODE_PORTS {
            self.write(nat, NODE_PORT, local, &[Match::OnlyProtocol(protocol)], Target::Return);
            self.write(nat, NODE_PORT, all, &[Match::OnlyProtocol(protocol)], jump(MARK));
        }
    }

    fn write_filter(&self, filter: &mut Table) {
        for (chain, text, next) in [
            ("INPUT", "kubernetes ipvs access filter", FILTER),
            ("INPUT", "kube-proxy firewall rules", FIREWALL),
            ("INPUT", "kubernetes health check rules", NODE_PORT),
            ("FORWARD", "kube-proxy firewall rules", FIREWALL),
            ("FORWARD", "kubernetes forwarding rules", FORWARD),
        ] {
            filter.append(chain, Rule::new([comment(text)], jump(next)));
            filter.add_chain(next);
        }
        add_forwarding_rules(filter);
        self.write(filter, FIREWALL, BALANCER_FIREWALL, &[], jump(SOURCE_RANGES));
        for set in [SOURCE_CIDR, SOURCE_IP] {
            self.write(filter, SOURCE_RANGES, set, &[], Target::Return);
        }
        filter.append(SOURCE_RANGES, Rule::new([], Target::Drop));
        filter.append(
            NODE_PORT,
            Rule::new([comment(HEALTH_CHECK.2), self.lookup(HEALTH_CHECK)], Target::Accept),
        );
        // The node has the addresses of services as its own. Its other ports must not be reachable at them.
        for set in [BALANCER, CLUSTER_IP, EXTERNAL_IP, EXTERNAL_IP_LOCAL, HEALTH_CHECK] {
            filter.append(FILTER, Rule::new([self.lookup(set)], Target::Return));
        }
        filter.append(FILTER, Rule::new([Match::State("NEW"), self.lookup(BOUND)], Target::Reject));
    }
}
