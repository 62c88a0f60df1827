//! The mode `iptables`: chains for each service port and endpoint. A pure function of the service ports. Counterpart:
//! `syncProxyRules` of `pkg/proxy/iptables`.

use std::net::Ipv4Addr;

use ipnet::Ipv4Net;

use super::chain_names;
use super::endpoints::Selection;
use super::service_port::{Endpoint, ServicePort, cluster_cidr};
use crate::iptables::{Match, Rule, Table, Tables, Target};
use crate::packet::Protocol;

pub(super) const SERVICES: &str = "KUBE-SERVICES";
const EXTERNAL_SERVICES: &str = "KUBE-EXTERNAL-SERVICES";
const NODE_PORTS: &str = "KUBE-NODEPORTS";
pub(super) const POSTROUTING: &str = "KUBE-POSTROUTING";
pub(super) const MARK: &str = "KUBE-MARK-MASQ";
pub(super) const FORWARD: &str = "KUBE-FORWARD";
pub(super) const FIREWALL: &str = "KUBE-PROXY-FIREWALL";
const PORTALS: &str = "kubernetes service portals";

/// Returns both tables of the node with this address.
pub(super) fn tables(ports: &[ServicePort], node: Ipv4Addr) -> Tables {
    let mut tables = Tables::default();
    add_top_level_rules(&mut tables);
    for port in ports {
        ServiceRules::new(port, node).write(&mut tables);
    }
    let note = "kubernetes service nodeports; NOTE: this must be the last rule in this chain";
    tables.nat.append(SERVICES, Rule::new([comment(note), Match::LocalDestination], jump(NODE_PORTS)));
    tables
}

/// Adds the rules that do not depend on services.
fn add_top_level_rules(tables: &mut Tables) {
    let Tables { nat, filter } = tables;
    add_nat_rules(nat);
    nat.add_chain(NODE_PORTS);

    let new = |text: &str, chain: &str| Rule::new([Match::State("NEW"), comment(text)], jump(chain));
    let external = "kubernetes externally-visible service portals";
    for chain in ["INPUT", "FORWARD", "OUTPUT"] {
        filter.append(chain, new("kubernetes load balancer firewall", FIREWALL));
    }
    filter.append("INPUT", Rule::new([comment("kubernetes health check service ports")], jump(NODE_PORTS)));
    filter.append("INPUT", new(external, EXTERNAL_SERVICES));
    filter.append("FORWARD", Rule::new([comment("kubernetes forwarding rules")], jump(FORWARD)));
    filter.append("FORWARD", new(PORTALS, SERVICES));
    filter.append("FORWARD", new(external, EXTERNAL_SERVICES));
    filter.append("OUTPUT", new(PORTALS, SERVICES));
    for chain in [SERVICES, EXTERNAL_SERVICES, NODE_PORTS, FIREWALL] {
        filter.add_chain(chain);
    }
    filter.append(FORWARD, Rule::new([Match::State("INVALID")], Target::Drop));
    add_forwarding_rules(filter);
}

/// Adds the jumps to the chain of services, and the rules that masquerade. The mode `ipvs` has them, too.
pub(super) fn add_nat_rules(nat: &mut Table) {
    for chain in ["PREROUTING", "OUTPUT"] {
        nat.append(chain, Rule::new([comment(PORTALS)], jump(SERVICES)));
    }
    nat.append("POSTROUTING", Rule::new([comment("kubernetes postrouting rules")], jump(POSTROUTING)));
    nat.append(MARK, Rule::new([], Target::Mark));
    nat.append(POSTROUTING, Rule::new([Match::Marked(false)], Target::Return));
    nat.append(POSTROUTING, Rule::new([], Target::ClearMark));
    let masquerade = comment("kubernetes service traffic requiring SNAT");
    nat.append(POSTROUTING, Rule::new([masquerade], Target::Masquerade { is_random: true }));
}

/// Adds the rules that accept forwarded packets of services. The mode `ipvs` has them, too.
pub(super) fn add_forwarding_rules(filter: &mut Table) {
    let forwarding = comment("kubernetes forwarding rules");
    filter.append(FORWARD, Rule::new([forwarding, Match::Marked(true)], Target::Accept));
    let established = comment("kubernetes forwarding conntrack rule");
    filter.append(FORWARD, Rule::new([established, Match::State("RELATED,ESTABLISHED")], Target::Accept));
}

/// Writes the rules of one service port.
struct ServiceRules<'a> {
    port: &'a ServicePort,
    /// Address of the node.
    node: Ipv4Addr,
    selection: Selection<'a>,
    /// Chains for the traffic policies `Cluster` and `Local`, and for external addresses.
    cluster_chain: String,
    local_chain: String,
    external_chain: String,
}

impl<'a> ServiceRules<'a> {
    fn new(port: &'a ServicePort, node: Ipv4Addr) -> ServiceRules<'a> {
        let chain = |prefix: &str| chain_names::of_service_port(prefix, &port.name, port.protocol);
        ServiceRules {
            port,
            node,
            selection: Selection::of(port),
            cluster_chain: chain("KUBE-SVC"),
            local_chain: chain("KUBE-SVL"),
            external_chain: chain("KUBE-EXT"),
        }
    }

    fn write(&self, tables: &mut Tables) {
        self.write_cluster_ip(tables);
        if self.port.is_externally_accessible() {
            self.write_external_addresses(tables);
        }
        if let Some(number) = self.port.health_check_node_port {
            let text = comment(&format!("{} health check node port", self.port.name));
            let rule = Rule::new([text, Match::Protocol(Protocol::Tcp, Some(number))], Target::Accept);
            tables.filter.append(NODE_PORTS, rule);
        }
        let nat = &mut tables.nat;
        self.write_balancing(nat, &self.cluster_chain, &self.selection.cluster);
        self.write_balancing(nat, &self.local_chain, &self.selection.local);
        for endpoint in self.selection.reachable() {
            self.write_endpoint(nat, endpoint);
        }
    }

    fn write_cluster_ip(&self, tables: &mut Tables) {
        let port = self.port;
        let is_local = port.is_internal_local;
        if !self.selection.serves(is_local) {
            let (text, target) = self.refusal();
            tables.filter.append(SERVICES, Rule::new(self.to(port.cluster_ip, &text), target));
            return;
        }
        let chain = if is_local { &self.local_chain } else { &self.cluster_chain };
        let text = format!("{} cluster IP", port.name);
        tables.nat.append(SERVICES, Rule::new(self.to(port.cluster_ip, &text), jump(chain)));
        let outside = Match::Source { range: cluster_cidr(), is_negated: true };
        let matches = [outside].into_iter().chain(self.to(port.cluster_ip, &text));
        tables.nat.append(chain, Rule::new(matches, jump(MARK)));
    }

    /// Writes the rules for external IPs, load balancers and node ports.
    fn write_external_addresses(&self, tables: &mut Tables) {
        let port = self.port;
        let firewall = (self.selection.has_any && port.has_firewall()).then(|| self.write_firewall(tables));
        let external = port.external_ips.iter().map(|ip| (*ip, "external IP", &self.external_chain));
        let first = firewall.as_ref().unwrap_or(&self.external_chain);
        let balancers = port.load_balancer_ips.iter().map(|ip| (*ip, "loadbalancer IP", first));
        let addresses: Vec<(Ipv4Addr, &str, &String)> = external.chain(balancers).collect();
        let node_port = port.node_port.map(|number| Match::Protocol(port.protocol, Some(number)));
        if self.selection.has_any {
            for (ip, kind, chain) in &addresses {
                let matches = self.to(*ip, &format!("{} {kind}", port.name));
                tables.nat.append(SERVICES, Rule::new(matches, jump(chain)));
            }
            if let Some(matched) = node_port.clone() {
                let rule = Rule::new([comment(&port.name), matched], jump(&self.external_chain));
                tables.nat.append(NODE_PORTS, rule);
            }
            self.write_external_chain(&mut tables.nat);
        }
        if !self.selection.serves(port.is_external_local) {
            let (text, target) = self.refusal();
            for (ip, ..) in addresses {
                tables.filter.append(EXTERNAL_SERVICES, Rule::new(self.to(ip, &text), target.clone()));
            }
            if let Some(matched) = node_port {
                let matches = [comment(&text), Match::LocalDestination, matched];
                tables.filter.append(EXTERNAL_SERVICES, Rule::new(matches, target));
            }
        }
    }

    /// Writes the rules for `loadBalancerSourceRanges`, and returns their chain. The table `nat` cannot drop packets, so
    /// it leaves those of other sources unchanged, and the table `filter` drops them.
    fn write_firewall(&self, tables: &mut Tables) -> String {
        let ServicePort { name, protocol, load_balancer_ips, .. } = self.port;
        let chain = chain_names::of_service_port("KUBE-FW", name, *protocol);
        for range in self.port.allowed_sources(self.node) {
            let matches =
                [Match::Source { range, is_negated: false }, comment(&format!("{name} loadbalancer IP"))];
            tables.nat.append(&chain, Rule::new(matches, jump(&self.external_chain)));
        }
        let note = comment(&format!("other traffic to {name} will be dropped by {FIREWALL}"));
        tables.nat.append(&chain, Rule { matches: vec![note], target: None });
        for address in load_balancer_ips {
            let matches = self.to(*address, &format!("{name} traffic not accepted by {chain}"));
            tables.filter.append(FIREWALL, Rule::new(matches, Target::Drop));
        }
        chain
    }

    fn write_external_chain(&self, nat: &mut Table) {
        let (name, chain) = (&self.port.name, &self.external_chain);
        let text = |start: &str| comment(&format!("{start} traffic for {name} external destinations"));
        if !self.port.is_external_local {
            nat.append(chain, Rule::new([text("masquerade")], jump(MARK)));
            nat.append(chain, Rule::new([], jump(&self.cluster_chain)));
            return;
        }
        let from_pods = Match::Source { range: cluster_cidr(), is_negated: false };
        nat.append(chain, Rule::new([from_pods, text("pod")], jump(&self.cluster_chain)));
        nat.append(chain, Rule::new([text("masquerade LOCAL"), Match::LocalSource], jump(MARK)));
        nat.append(chain, Rule::new([text("route LOCAL"), Match::LocalSource], jump(&self.cluster_chain)));
        if !self.selection.local.is_empty() {
            nat.append(chain, Rule::new([], jump(&self.local_chain)));
        }
    }

    /// Writes the rules that select one of the endpoints: the one that the client used before, or a random one.
    fn write_balancing(&self, nat: &mut Table, chain: &str, endpoints: &[&Endpoint]) {
        let text = |endpoint: &Endpoint| comment(&format!("{} -> {endpoint}", self.port.name));
        if let Some(seconds) = self.port.affinity_seconds {
            for endpoint in endpoints {
                let own = self.endpoint_chain(endpoint);
                let recent = Match::Recent { list: own.clone(), seconds };
                nat.append(chain, Rule::new([text(endpoint), recent], jump(&own)));
            }
        }
        for (endpoint, remaining) in endpoints.iter().zip((1..=endpoints.len()).rev()) {
            // The last rule always matches.
            let of = u32::try_from(remaining).unwrap_or(u32::MAX);
            let random = (of > 1).then_some(Match::Random { of });
            let matches = [text(endpoint)].into_iter().chain(random);
            nat.append(chain, Rule::new(matches, jump(&self.endpoint_chain(endpoint))));
        }
    }

    fn write_endpoint(&self, nat: &mut Table, endpoint: &Endpoint) {
        let (chain, name) = (self.endpoint_chain(endpoint), comment(&self.port.name));
        // Hairpin traffic: a pod that reaches itself through the service must be masqueraded, so that replies return.
        let own = Match::Source { range: Ipv4Net::from(endpoint.address), is_negated: false };
        nat.append(&chain, Rule::new([own, name.clone()], jump(MARK)));
        let record = self.port.affinity_seconds.map(|_| Match::RecordRecent { list: chain.clone() });
        let matches = [name].into_iter().chain(record).chain([Match::Protocol(self.port.protocol, None)]);
        nat.append(&chain, Rule::new(matches, Target::Dnat(endpoint.address, endpoint.port)));
    }

    fn endpoint_chain(&self, endpoint: &Endpoint) -> String {
        chain_names::of_endpoint(&self.port.name, self.port.protocol, &endpoint.to_string())
    }

    /// Returns the comment and the target of rules for addresses without a usable endpoint.
    fn refusal(&self) -> (String, Target) {
        let name = &self.port.name;
        if self.selection.has_any {
            (format!("{name} has no local endpoints"), Target::Drop)
        } else {
            (format!("{name} has no endpoints"), Target::Reject)
        }
    }

    /// Matches packets to the service's port at this address.
    fn to(&self, address: Ipv4Addr, text: &str) -> [Match; 3] {
        let ServicePort { protocol, port, .. } = self.port;
        [Match::Destination(Ipv4Net::from(address)), comment(text), Match::Protocol(*protocol, Some(*port))]
    }
}

pub(super) fn comment(text: &str) -> Match {
    Match::Comment(text.to_owned())
}

pub(super) fn jump(chain: &str) -> Target {
    Target::Jump(chain.to_owned())
}

#[cfg(test)]
mod tests;
