//! The kernel's load balancer: virtual servers with their real servers, and their text in the format of `ipvsadm -Ln`.
//!
//! The only scheduler is round robin. A connection ends at once, so none is ever active.

use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddrV4;

use jiff::Timestamp;

use crate::packet::Protocol;
use crate::passage::{Outcome, Passage};

/// The name of IPVS in a [`RuleStep`](crate::RuleStep).
pub const TABLE: &str = "ipvs";
/// What `ipvsadm -Ln` prints before the virtual servers.
pub const HEAD: &str = "\
IP Virtual Server version 1.2.1 (size=4096)
Prot LocalAddress:Port Scheduler Flags
  -> RemoteAddress:Port           Forward Weight ActiveConn InActConn
";

/// The address of a virtual server.
pub type VirtualAddress = (Protocol, SocketAddrV4);

/// What kube-proxy configures for a virtual server.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct VirtualServer {
    pub real_servers: Vec<SocketAddrV4>,
    /// How long a client keeps its real server.
    pub persistent_seconds: Option<u32>,
}

/// The virtual servers of a node, with their connections.
#[derive(Debug, Clone, Default)]
pub(crate) struct Ipvs {
    servers: BTreeMap<VirtualAddress, Balancer>,
}

#[derive(Debug, Clone, Default)]
struct Balancer {
    server: VirtualServer,
    /// The real server that the scheduler selected last.
    last: Option<SocketAddrV4>,
    /// The connections that have not expired, oldest first.
    connections: VecDeque<(Timestamp, SocketAddrV4)>,
}

impl Ipvs {
    /// Replaces the virtual servers. Those that stay keep their connections and their turn.
    pub fn configure(&mut self, servers: BTreeMap<VirtualAddress, VirtualServer>) {
        self.servers.retain(|address, _| servers.contains_key(address));
        for (address, mut server) in servers {
            server.real_servers.sort();
            self.servers.entry(address).or_default().server = server;
        }
    }

    /// Sends a packet to a real server. Returns `None` if no virtual server has its destination.
    pub fn schedule(&mut self, passage: &mut Passage<'_>) -> Option<Outcome> {
        let packet = passage.packet;
        let address = (packet.protocol, SocketAddrV4::new(packet.destination, packet.port));
        let balancer = self.servers.get_mut(&address)?;
        let (title, real_servers) = (balancer.title(address), &balancer.server.real_servers);
        let list = |real: &SocketAddrV4| format!("{} {} {real}", address.0, address.1);
        let persistent = balancer.server.persistent_seconds;
        let known = persistent
            .and_then(|seconds| real_servers.iter().find(|real| passage.is_recent(&list(real), seconds)));
        let next = match passage.endpoint {
            Some(number) => real_servers.get(number),
            None => real_servers.iter().find(|real| Some(**real) > balancer.last),
        };
        let next = next.or(real_servers.first());
        let Some(&real) = known.or(next) else {
            passage.add_step(TABLE, &title, "");
            return Some(Outcome::Refused);
        };
        if known.is_none() {
            balancer.last = Some(real);
        }
        if persistent.is_some() {
            passage.record_source(&list(&real));
        }
        let connections = &mut balancer.connections;
        connections.drain(..connections.partition_point(|(at, _)| has_expired(address.0, *at, passage.now)));
        connections.push_back((passage.now, real));
        passage.add_step(TABLE, &title, format_args!("-> {real} Masq"));
        passage.redirect(*real.ip(), real.port());
        Some(Outcome::Passed)
    }

    /// Returns what `ipvsadm -Ln` prints for all virtual servers or for one, or `None` if that one does not exist.
    pub fn list(&self, only: Option<VirtualAddress>, now: Timestamp) -> Option<String> {
        let mut text = match only {
            None => HEAD.to_owned(),
            Some(address) => self.servers.get(&address).and(HEAD.split_once('\n'))?.1.to_owned(),
        };
        for (address, balancer) in
            self.servers.iter().filter(|(own, _)| only.is_none_or(|only| only == **own))
        {
            text += &(balancer.title(*address) + "\n");
            for real in &balancer.server.real_servers {
                let connections = balancer.connections.iter();
                let inactive = connections.filter(|(at, to)| to == real && !has_expired(address.0, *at, now));
                text +=
                    &format!("  -> {real:<28} {:<7} {:<6} {:<10} {:<10}\n", "Masq", 1, 0, inactive.count());
            }
        }
        Some(text)
    }
}

impl Balancer {
    fn title(&self, (protocol, address): VirtualAddress) -> String {
        let flags = self.server.persistent_seconds.map(|seconds| format!(" persistent {seconds}"));
        format!("{:<4} {address} rr{}", protocol.to_string().to_uppercase(), flags.unwrap_or_default())
    }
}

/// Whether the kernel has forgotten a connection. The timeouts are its defaults.
fn has_expired(protocol: Protocol, opened: Timestamp, now: Timestamp) -> bool {
    now.duration_since(opened).as_secs() >= if protocol == Protocol::Udp { 300 } else { 120 }
}
