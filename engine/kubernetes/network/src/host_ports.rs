//! The rules that forward the host ports of a node to its pods. Counterpart: the CNI plugin `portmap`.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

use ipnet::Ipv4Net;
use labkit_client::HostPort;
use sha2::{Digest, Sha512};

use crate::iptables::{Match, Rule, Table, Target};
use crate::packet::Protocol;

/// Name of the pod network, from which portmap makes the names of its chains.
const NETWORK: &str = "cbr0";
const ALL_PODS: &str = "CNI-HOSTPORT-DNAT";
/// kube-proxy's chain, which marks packets that need a new source address.
const MARK: &str = "KUBE-MARK-MASQ";
/// iptables limits names to 28 characters.
const CHAIN_LENGTH: usize = 28;

/// The host ports of one pod.
#[derive(Debug, Clone)]
pub(crate) struct PodPorts {
    pub address: Ipv4Addr,
    pub ports: BTreeSet<HostPort>,
}

/// Adds the rules for all pods of a node, which are listed by the id of their sandbox.
pub(crate) fn add_rules(nat: &mut Table, pods: &BTreeMap<String, PodPorts>) {
    for chain in ["PREROUTING", "OUTPUT"] {
        nat.append(chain, Rule::new([Match::LocalDestination], Target::Jump(ALL_PODS.to_owned())));
    }
    // In the mode `nftables`, kube-proxy has no chain that marks packets, so portmap brings its own.
    let mark = if nat.has_chain(MARK) { MARK } else { add_own_masquerading(nat) };
    for (id, pod) in pods {
        let chain = chain_name(id);
        let mut numbers: BTreeMap<Protocol, Vec<u16>> = BTreeMap::new();
        for port in &pod.ports {
            let Some((protocol, from, to)) = numbers_of(port) else { continue };
            numbers.entry(protocol).or_default().push(from);
            let address =
                port.ip.parse::<Ipv4Addr>().ok().filter(|_| !port.has_any_address()).map(Ipv4Net::from);
            let matches = |source: Option<Ipv4Net>| {
                let source = source.map(|range| Match::Source { range, is_negated: false });
                let own =
                    [source, address.map(Match::Destination), Some(Match::Protocol(protocol, Some(from)))];
                own.into_iter().flatten().collect::<Vec<_>>()
            };
            // Masquerade packets from the pod itself and from the node's loopback address, so that replies can return.
            for source in [pod.address, Ipv4Addr::LOCALHOST] {
                nat.append(&chain, Rule::new(matches(Some(source.into())), Target::Jump(mark.to_owned())));
            }
            nat.append(&chain, Rule::new(matches(None), Target::Dnat(pod.address, to)));
        }
        for (protocol, ports) in numbers {
            let comment = Match::Comment(format!("dnat name: \"{NETWORK}\" id: \"{id}\""));
            let rule = Rule::new([comment, Match::AnyPort(protocol, ports)], Target::Jump(chain.clone()));
            nat.append(ALL_PODS, rule);
        }
    }
}

/// Returns the chain that marks packets.
fn add_own_masquerading(nat: &mut Table) -> &'static str {
    let (mark, masquerade) = ("CNI-HOSTPORT-SETMARK", "CNI-HOSTPORT-MASQ");
    nat.append(mark, Rule::new([], Target::Mark));
    nat.append("POSTROUTING", Rule::new([], Target::Jump(masquerade.to_owned())));
    nat.append(masquerade, Rule::new([Match::Marked(true)], Target::Masquerade { is_random: false }));
    mark
}

fn numbers_of(port: &HostPort) -> Option<(Protocol, u16, u16)> {
    let protocol = Protocol::of_port(Some(&port.protocol))?;
    Some((protocol, port.port.try_into().ok()?, port.container_port.try_into().ok()?))
}

fn chain_name(id: &str) -> String {
    let mut name = "CNI-DN-".to_owned();
    for byte in Sha512::digest(format!("{NETWORK}{id}")) {
        name.push_str(&format!("{byte:02x}"));
    }
    name.truncate(CHAIN_LENGTH);
    name
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Kernel;
    use crate::iptables::TableName;
    use crate::packet::Packet;
    use crate::passage::Origin;
    use labkit_sim::seed::Seed;

    #[test]
    fn a_host_port_leads_to_its_pod_until_the_pod_stops() {
        let (node, pod) = (Ipv4Addr::new(10, 0, 0, 11), Ipv4Addr::new(10, 244, 1, 5));
        let kernel = Kernel::new(Seed(1), "worker1", node);
        let port = |ip: &str, port| HostPort {
            ip: ip.to_owned(),
            protocol: "TCP".to_owned(),
            port,
            container_port: 80,
        };
        let arrives = |destination, port| {
            let packet =
                Packet { protocol: Protocol::Tcp, source: Ipv4Addr::new(10, 0, 0, 12), destination, port };
            let walk = kernel.pass(packet, Origin::Interface, jiff::Timestamp::UNIX_EPOCH, true);
            (walk.packet.destination, walk.packet.port)
        };
        kernel.open_host_ports("a1", pod, BTreeSet::from([port("0.0.0.0", 8080), port("127.0.0.1", 8081)]));
        assert_eq!(arrives(node, 8080), (pod, 80));
        assert_eq!(arrives(node, 8081), (node, 8081));
        let saved = kernel.save(TableName::Nat);
        let rule = "-m comment --comment \"dnat name: \\\"cbr0\\\" id: \\\"a1\\\"\" -m multiport --dports 8080,8081 -j CNI-DN-";
        assert!(saved.contains(&format!("-A CNI-HOSTPORT-DNAT -p tcp {rule}")), "{saved}");
        kernel.close_host_ports("a1");
        assert_eq!(arrives(node, 8080), (node, 8080));
        assert!(!kernel.save(TableName::Nat).contains("CNI"));
    }
}
