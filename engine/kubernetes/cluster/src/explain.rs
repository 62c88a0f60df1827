//! Predicts the route of a packet without sending it, for `labkit explain packet`.

use std::net::Ipv4Addr;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::Service;
use labkit_client::Client;
use labkit_network::kube_proxy::rejects_other_ports;
use labkit_network::route::{End, Hop};
use labkit_network::{Kernel, Message, Packet, Place, Protocol, Reply, Topology, route};
use serde::{Deserialize, Serialize};

use crate::cluster::{Cluster, Inner};

/// A pod's packet and its route.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PacketReport {
    /// `namespace/name` of the sender.
    pub from: String,
    pub sent: Packet,
    /// The nodes on the way, with the rules and policies that applied.
    pub hops: Vec<Hop>,
    /// The packet at the end of its route.
    pub arrived: Packet,
    pub outcome: PacketOutcome,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum PacketOutcome {
    /// A process listens on the port.
    Accepted,
    /// The packet arrives, but no process listens on the port.
    PortClosed,
    /// A rule rejects the packet: the service has no endpoints.
    Rejected,
    /// A rule rejects the packet: the service does not have this port.
    PortRejected,
    /// A rule drops the packet.
    DroppedByRule,
    DroppedByPolicy,
    /// No pod or node has the destination address.
    NoRoute,
    /// The packet leaves the cluster. This also happens if no rule forwards a service's address to its pods.
    Lost,
}

/// Why a packet cannot be explained. Each variant contains the name as the user gave it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ExplainError {
    /// No pod with this name has an address.
    NoPod(String),
    /// The name is neither an address nor that of a service or a node.
    UnknownHost(String),
    /// The service has no cluster IP: it is headless, or of type `ExternalName`.
    NoClusterIp(String),
}

/// A view of the cluster's network that uses copies of the kernels, so that a prediction changes nothing.
struct Preview<'a>(&'a Inner);

impl Topology for Preview<'_> {
    fn locate(&self, address: Ipv4Addr) -> Place {
        self.0.locate(address)
    }

    fn kernel(&self, node: &str) -> Option<Kernel> {
        self.0.kernel(node).map(|kernel| kernel.copy())
    }

    fn has_route(&self, node: &str) -> bool {
        self.0.has_route(node)
    }

    fn lists_rules(&self) -> bool {
        true
    }
}

impl Cluster {
    /// Explains what happens to the next packet from a pod to a port. The pod is `name` or `namespace/name`. The host is
    /// an address, a node, or a service as the pod names it: `web`, `web.shop`.
    pub fn explain_packet<'a>(
        &'a self,
        pod: &'a str,
        host: &'a str,
        port: u16,
        protocol: Protocol,
    ) -> BoxFuture<'a, Result<PacketReport, ExplainError>> {
        Box::pin(async move {
            let (namespace, name) = pod.split_once('/').unwrap_or(("default", pod));
            let mut senders =
                self.inner.machines.values().filter_map(|machine| machine.sender_of(namespace, name));
            let sender = senders.next().ok_or_else(|| ExplainError::NoPod(pod.to_owned()))?;
            let destination = match host.parse() {
                Ok(address) => address,
                Err(_) => self.address_of(host, namespace).await?,
            };
            let sent = Packet { protocol, source: sender.address, destination, port };
            let now = self.inner.world.clock().now();
            let way = route(&Preview(&self.inner), &sender, sent, now);
            let is_denied = way.hops.iter().flat_map(|hop| &hop.policies).any(|step| !step.is_allowed);
            let last = way.hops.last().and_then(|hop| hop.rules.last());
            let is_other_port = last.is_some_and(|step| rejects_other_ports(&step.chain));
            let outcome = match &way.end {
                End::Arrived(place) if self.is_open(place, &way.packet).await => PacketOutcome::Accepted,
                End::Arrived(_) => PacketOutcome::PortClosed,
                End::Refused if is_other_port => PacketOutcome::PortRejected,
                End::Refused => PacketOutcome::Rejected,
                End::Dropped if is_denied => PacketOutcome::DroppedByPolicy,
                End::Dropped => PacketOutcome::DroppedByRule,
                End::NoRoute => PacketOutcome::NoRoute,
                End::Lost => PacketOutcome::Lost,
            };
            let from = format!("{namespace}/{name}");
            Ok(PacketReport { from, sent, hops: way.hops, arrived: way.packet, outcome })
        })
    }

    async fn is_open(&self, place: &Place, packet: &Packet) -> bool {
        let answer = self.inner.deliver(place, packet, Message::Connect).await;
        matches!(answer, Ok(Reply::Connected))
    }

    async fn address_of(&self, host: &str, namespace: &str) -> Result<Ipv4Addr, ExplainError> {
        if let Some(machine) = self.inner.machines.get(host) {
            return Ok(machine.config().internal_ip);
        }
        let mut labels = host.split('.');
        let (name, namespace) = (labels.next().unwrap_or_default(), labels.next().unwrap_or(namespace));
        let unknown = || ExplainError::UnknownHost(host.to_owned());
        let client: Client = self.client("labkit").ok_or_else(unknown)?;
        let service = client.api::<Service>().get(namespace, name).await.map_err(|_| unknown())?;
        let address = service.spec.and_then(|spec| spec.cluster_ip?.parse().ok());
        address.ok_or_else(|| ExplainError::NoClusterIp(host.to_owned()))
    }
}
