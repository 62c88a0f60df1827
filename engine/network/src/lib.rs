//! The network of a cluster as data: the rules of each node, the route of a packet through them, and DNS names. No real
//! packet is sent: a connection and its content are one request, which the rules route to its destination.
//!
//! - [`packet`]: [`Packet`], [`Protocol`] and [`Cidr`]. [`message`]: what processes send each other.
//! - [`iptables`]: the rules, their text, and the passage of a packet through them.
//! - [`kernel`]: [`Kernel`], the state of a node that outlives its processes. `host_ports`: its rules for host ports.
//! - [`route`]: the route of a packet from node to node.
//! - [`kube_proxy`]: [`run_kube_proxy`], which writes the rules for services.
//! - [`policy`]: [`run_policy_agent`], which enforces network policies.
//! - [`dns`]: [`DnsServer`], the names of services and pods.
//!
//! Invariant: kube-proxy, the DNS server and the policies learn everything from the API. Not implemented: IPv6.

pub mod dns;
mod host_ports;
pub mod iptables;
pub mod kernel;
pub mod kube_proxy;
pub mod message;
pub mod packet;
pub mod policy;
pub mod route;

pub use dns::DnsServer;
pub use kernel::Kernel;
pub use kube_proxy::run_kube_proxy;
pub use message::{ConnectError, Message, Reply};
pub use packet::{Cidr, Packet, Protocol};
pub use policy::run_policy_agent;
pub use route::{Place, Route, Sender, Topology, route};
