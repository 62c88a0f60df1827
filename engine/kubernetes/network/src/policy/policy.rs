//! A NetworkPolicy with parsed selectors, ranges and ports.

use std::collections::BTreeMap;

use ipnet::Ipv4Net;
use k8s_openapi::api::networking::v1::{NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort};
use k8s_openapi::apimachinery::pkg::apis::meta::v1 as meta;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use labkit_api::LabelSelector;

use super::policy_set::{Direction, PodFacts};
use crate::packet::{Packet, Protocol, parse_range};

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Policy {
    pub namespace: String,
    pub name: String,
    pods: LabelSelector,
    /// The rules of a direction, or `None` if the policy does not restrict it.
    ingress: Option<Vec<PolicyRule>>,
    egress: Option<Vec<PolicyRule>>,
}

/// Allows connections. An empty list allows all peers, or all ports.
#[derive(Debug, Clone, PartialEq)]
struct PolicyRule {
    peers: Vec<Peer>,
    ports: Vec<PortRange>,
}

#[derive(Debug, Clone, PartialEq)]
enum Peer {
    /// Without a selector for namespaces, only pods of the policy's namespace match.
    Pods {
        namespaces: Option<LabelSelector>,
        pods: LabelSelector,
    },
    Range {
        range: Ipv4Net,
        except: Vec<Ipv4Net>,
    },
}

#[derive(Debug, Clone, PartialEq)]
enum PortRange {
    Any(Protocol),
    Numbers(Protocol, u16, u16),
    /// A named port of the destination pod.
    Name(Protocol, String),
}

/// The other side of a connection.
pub(super) struct OtherSide<'a> {
    pub address: std::net::Ipv4Addr,
    pub pod: Option<&'a PodFacts>,
    pub namespace_labels: &'a BTreeMap<String, String>,
}

impl Policy {
    pub fn new(object: &NetworkPolicy) -> Policy {
        let spec = object.spec.clone().unwrap_or_default();
        let types = spec.policy_types.unwrap_or_default();
        let has = |name: &str| types.iter().any(|given| given == name);
        let ingress =
            spec.ingress.unwrap_or_default().into_iter().map(|rule| PolicyRule::new(rule.from, rule.ports));
        let egress =
            spec.egress.unwrap_or_default().into_iter().map(|rule| PolicyRule::new(rule.to, rule.ports));
        Policy {
            namespace: object.metadata.namespace.clone().unwrap_or_default(),
            name: object.metadata.name.clone().unwrap_or_default(),
            pods: selector(spec.pod_selector.as_ref()),
            ingress: has("Ingress").then(|| ingress.collect()),
            egress: has("Egress").then(|| egress.collect()),
        }
    }

    /// Whether the policy restricts this pod's connections in this direction.
    pub fn isolates(&self, pod: &PodFacts, direction: Direction) -> bool {
        self.namespace == pod.namespace && self.pods.matches(&pod.labels) && self.rules(direction).is_some()
    }

    /// Whether a rule allows the packet. Named ports are looked up in the pod `destination`.
    pub fn allows(
        &self,
        direction: Direction,
        packet: &Packet,
        other: &OtherSide<'_>,
        destination: Option<&PodFacts>,
    ) -> bool {
        let allows = |rule: &PolicyRule| {
            let has_peer = rule.peers.is_empty() || rule.peers.iter().any(|peer| self.is_peer(peer, other));
            let has_port =
                rule.ports.is_empty() || rule.ports.iter().any(|port| port.contains(packet, destination));
            has_peer && has_port
        };
        self.rules(direction).into_iter().flatten().any(allows)
    }

    fn rules(&self, direction: Direction) -> Option<&Vec<PolicyRule>> {
        match direction {
            Direction::Ingress => self.ingress.as_ref(),
            Direction::Egress => self.egress.as_ref(),
        }
    }

    fn is_peer(&self, peer: &Peer, other: &OtherSide<'_>) -> bool {
        match peer {
            Peer::Range { range, except } => {
                range.contains(&other.address) && !except.iter().any(|range| range.contains(&other.address))
            }
            Peer::Pods { namespaces, pods } => other.pod.is_some_and(|pod| {
                let has_namespace = match namespaces {
                    Some(namespaces) => namespaces.matches(other.namespace_labels),
                    None => pod.namespace == self.namespace,
                };
                has_namespace && pods.matches(&pod.labels)
            }),
        }
    }
}

impl PolicyRule {
    fn new(peers: Option<Vec<NetworkPolicyPeer>>, ports: Option<Vec<NetworkPolicyPort>>) -> PolicyRule {
        PolicyRule {
            peers: peers.iter().flatten().filter_map(Peer::new).collect(),
            ports: ports.iter().flatten().filter_map(PortRange::new).collect(),
        }
    }
}

impl Peer {
    /// Returns `None` only for a range that the API server rejects.
    fn new(peer: &NetworkPolicyPeer) -> Option<Peer> {
        if let Some(block) = &peer.ip_block {
            let except = block.except.iter().flatten().filter_map(|range| parse_range(range)).collect();
            return Some(Peer::Range { range: parse_range(&block.cidr)?, except });
        }
        let namespaces = peer.namespace_selector.as_ref().map(|given| selector(Some(given)));
        Some(Peer::Pods { namespaces, pods: selector(peer.pod_selector.as_ref()) })
    }
}

impl PortRange {
    fn new(port: &NetworkPolicyPort) -> Option<PortRange> {
        let protocol = Protocol::of_port(port.protocol.as_deref())?;
        let number = |number: i32| u16::try_from(number).ok();
        Some(match &port.port {
            None => PortRange::Any(protocol),
            Some(IntOrString::Int(first)) => {
                PortRange::Numbers(protocol, number(*first)?, number(port.end_port.unwrap_or(*first))?)
            }
            Some(IntOrString::String(name)) => PortRange::Name(protocol, name.clone()),
        })
    }

    fn contains(&self, packet: &Packet, destination: Option<&PodFacts>) -> bool {
        match self {
            PortRange::Any(protocol) => *protocol == packet.protocol,
            PortRange::Numbers(protocol, first, last) => {
                *protocol == packet.protocol && (*first..=*last).contains(&packet.port)
            }
            PortRange::Name(protocol, name) => {
                let port = destination.and_then(|pod| pod.ports.get(name));
                port == Some(&(*protocol, packet.port)) && *protocol == packet.protocol
            }
        }
    }
}

/// Converts a selector. A missing one selects everything.
fn selector(selector: Option<&meta::LabelSelector>) -> LabelSelector {
    selector.map_or_else(LabelSelector::everything, labkit_client::selectors::selector)
}
