//! The route of a packet from node to node. Each node applies its rules and forwards the packet.

use std::net::Ipv4Addr;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::kernel::Kernel;
use crate::packet::Packet;
use crate::passage::{Origin, Outcome, RuleStep};
use crate::policy::{Direction, PolicyStep};

/// Maximum number of nodes on a route. A node port needs at most three: the client's node, the addressed node and the
/// pod's node.
const HOPS_MAX: usize = 8;

/// The addresses of a cluster.
pub trait Topology {
    fn locate(&self, address: Ipv4Addr) -> Place;

    /// Returns the kernel of a running node.
    fn kernel(&self, node: &str) -> Option<Kernel>;

    /// Whether the network between the nodes knows the way to the pods of this node.
    fn has_route(&self, node: &str) -> bool;

    /// Whether a route lists the rules that applied. Their text costs much more than the route itself.
    fn lists_rules(&self) -> bool {
        false
    }
}

/// What an address belongs to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Place {
    /// A pod on this node.
    Pod(String),
    /// The node itself.
    Node(String),
    ApiServer,
    /// The address is in a range of the cluster, but is not in use.
    Unused,
    /// Any other address. Nothing outside of the cluster answers.
    Outside,
}

/// The process that sends the packet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sender {
    pub node: String,
    pub address: Ipv4Addr,
    /// Whether the process uses the network of the node itself.
    pub has_host_network: bool,
    /// The uid of the process's pod. An address does not tell it: pods on the node's network share one.
    pub pod: Option<std::sync::Arc<str>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hop {
    pub node: String,
    /// Rules of the node that applied, with [`Topology::lists_rules`].
    pub rules: Vec<RuleStep>,
    /// Decisions of network policies about the node's pods.
    pub policies: Vec<PolicyStep>,
    /// The entry with which the node translates the replies back, if it changed an address.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub conntrack: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum End {
    /// The packet arrives at a pod, a node or an API server.
    Arrived(Place),
    Refused,
    Dropped,
    /// The address belongs to the cluster's network, but is not in use.
    NoRoute,
    /// The packet leaves the cluster.
    Lost,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Route {
    pub hops: Vec<Hop>,
    /// The packet with the addresses that it has at the end.
    pub packet: Packet,
    pub end: End,
}

/// Passes a packet through the rules of all nodes on its way.
pub fn route(topology: &dyn Topology, from: &Sender, packet: Packet, now: Timestamp) -> Route {
    let (mut node, mut packet) = (from.node.clone(), packet);
    let mut origin = if from.has_host_network { Origin::Host } else { Origin::Interface };
    let mut hops = Vec::new();
    let pod = topology.kernel(&node).and_then(|kernel| kernel.pod_at(from.address));
    while hops.len() < HOPS_MAX {
        let Some(kernel) = topology.kernel(&node) else { return Route { hops, packet, end: End::NoRoute } };
        let mut walk = kernel.pass(packet, origin, now, topology.lists_rules());
        let is_translated = walk.outcome == Outcome::Passed && walk.packet != packet;
        let conntrack = is_translated.then(|| conntrack_entry(&packet, &walk.packet));
        // A process that listens on the node's address listens on its loopback address, too.
        if origin == Origin::Host && walk.packet.destination.is_loopback() {
            walk.packet.destination = from.address;
        }
        let place = topology.locate(walk.packet.destination);
        let is_from_pod = hops.is_empty() && !from.has_host_network;
        let is_to_pod = place == Place::Pod(node.clone());
        let directions = [(Direction::Egress, is_from_pod), (Direction::Ingress, is_to_pod)];
        // Policies see the new destination, but not yet the new source.
        let filtered = Packet { source: packet.source, ..walk.packet };
        let mut policies: Vec<PolicyStep> = Vec::new();
        if walk.outcome == Outcome::Passed {
            let restricted = directions.into_iter().filter(|(_, is_restricted)| *is_restricted);
            let sender = pod.as_deref().filter(|_| packet.source == from.address);
            policies
                .extend(restricted.filter_map(|(direction, _)| kernel.decide(&filtered, direction, sender)));
        }
        let is_denied = policies.iter().any(|step| !step.is_allowed);
        hops.push(Hop { node: node.clone(), rules: walk.steps, policies, conntrack });
        packet = walk.packet;
        let end = match (walk.outcome, place) {
            (Outcome::Refused, _) => End::Refused,
            (Outcome::Dropped, _) => End::Dropped,
            (Outcome::Passed, _) if is_denied => End::Dropped,
            (Outcome::Passed, Place::Pod(next)) if next != node && !topology.has_route(&next) => End::Lost,
            (Outcome::Passed, Place::Pod(next) | Place::Node(next)) if next != node => {
                (node, origin) = (next, Origin::Interface);
                continue;
            }
            (Outcome::Passed, Place::Unused) => End::NoRoute,
            (Outcome::Passed, Place::Outside) => End::Lost,
            (Outcome::Passed, place) => End::Arrived(place),
        };
        return Route { hops, packet, end };
    }
    Route { hops, packet, end: End::Lost }
}

/// Returns the addresses of a connection and those of its replies, as `conntrack -L` names them.
fn conntrack_entry(original: &Packet, translated: &Packet) -> String {
    let Packet { protocol, source, destination, port } = original;
    let reply = format!("src={} dst={} sport={}", translated.destination, translated.source, translated.port);
    format!("{protocol} src={source} dst={destination} dport={port} {reply}")
}
