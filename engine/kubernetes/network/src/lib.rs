//! The network of a cluster as data: the rules of each node, the route of a packet through them, and DNS names. No real
//! packet is sent: a connection and its content are one request, which the rules route to its destination.
//!
//! - [`packet`]: [`Packet`], [`Protocol`] and [`parse_range`]. [`message`]: what processes send each other.
//! - [`iptables`], [`ipvs`] and [`nftables`]: rules, their text, and the way of a packet through them. `passage`: that
//!   packet.
//! - [`kernel`]: [`Kernel`], the state of a node that outlives its processes. `host_ports`: its rules for host ports.
//! - [`route`]: the route of a packet from node to node.
//! - [`kube_proxy`]: [`run_kube_proxy`], which writes the rules for services. `health_check`: its answer to load
//!   balancers.
//! - [`cloud`]: a simulated cloud, and the controllers for its instances, routes and load balancers.
//! - [`router`]: the table of a reverse proxy. [`ingress`] and [`gateway`]: the controllers that fill it from Ingresses
//!   and from the Gateway API. `watched`: what they read.
//! - [`policy`]: [`run_policy_agent`], which enforces network policies.
//! - [`dns`]: [`DnsServer`], the names of services and pods.
//!
//! Invariant: kube-proxy, the DNS server and the policies learn everything from the API. Not implemented: IPv6.

pub mod cloud;
pub mod dns;
pub mod gateway;
mod health_check;
mod host_ports;
pub mod ingress;
pub mod iptables;
pub mod ipvs;
pub mod kernel;
pub mod kube_proxy;
pub mod message;
pub mod nftables;
pub mod packet;
mod passage;
pub mod policy;
pub mod route;
pub mod router;
mod watched;

pub use dns::DnsServer;
pub use health_check::HealthCheck;
pub use kernel::Kernel;
pub use kube_proxy::{ProxyMode, run_kube_proxy};
pub use message::{ConnectError, Message, Reply};
pub use packet::{Packet, Protocol, parse_range};
pub use passage::{Origin, Outcome, RuleStep, Walk};
pub use policy::run_policy_agent;
pub use route::{Place, Route, Sender, Topology, route};
