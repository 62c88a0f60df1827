//! The messages of the trace as packets, for `tcpdump` and `ss`. One message is one packet.
//!
//! The simulation has no client ports, so each connection gets one from the names of its ends. A message has no bytes
//! either: its length is that of its record as JSON.

use std::net::{Ipv4Addr, SocketAddrV4};

use labkit_shell::CLIENT_PORTS;
use labkit_sim::Record;
use labkit_sim::seed::fnv1a;
use serde_json::Value;

use crate::machine::Machine;

const API_SERVER_PORT: u16 = 6443;
const ETCD_PORT: u16 = 2379;
const ETCD_PEER_PORT: u16 = 2380;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Packet {
    /// For ICMP, the ports are zero.
    pub source: SocketAddrV4,
    pub destination: SocketAddrV4,
    pub content: Content,
    pub length: usize,
    /// `lo`, `eth0`, or `cni0` between the pods of the machine.
    pub interface: &'static str,
    pub is_outgoing: bool,
    /// For a message between components, the programs at both ends.
    pub programs: Option<[&'static str; 2]>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Content {
    /// The first packet of a TCP connection.
    Connect,
    /// Data of a TCP connection, with its first line if it is plain HTTP.
    Data(Option<String>),
    /// A UDP datagram, with its question if it is DNS.
    Datagram(Option<String>),
    Ping,
}

/// Returns the packet of a record, if the machine sends or receives it.
pub(super) fn packet(machine: &Machine, record: &Record) -> Option<Packet> {
    let cluster = machine.cluster()?;
    let (from, to) = (cluster.locate(&record.from), cluster.locate(&record.to));
    let own = machine.config().internal_ip;
    let (is_outgoing, is_incoming) = (from.address == own, to.address == own);
    if !is_outgoing && (!is_incoming || machine.world().network().is_cut(&record.from, &record.to)) {
        return None;
    }
    let (kind, fields) = (record.payload.kind(), record.payload.fields());
    let length = kind.len() + fields.to_string().len();
    let interface = if is_outgoing && is_incoming { "lo" } else { "eth0" };
    if let Some((source, destination, content)) = of_container(record, &fields) {
        let has_pod = *source.ip() != own || *destination.ip() != own;
        let interface = if interface == "lo" && has_pod { "cni0" } else { interface };
        let length = if content == Content::Connect { 0 } else { length };
        return Some(Packet { source, destination, content, length, interface, is_outgoing, programs: None });
    }
    let (etcd, api_server) = ("etcd", "kube-apiserver");
    let (server_port, is_request) = match (from.program, to.program) {
        _ if record.from == record.to => return None,
        (sender, receiver) if sender == etcd && receiver == etcd => {
            (ETCD_PEER_PORT, !kind.ends_with("Response"))
        }
        (sender, receiver) if sender == etcd || receiver == etcd => (ETCD_PORT, receiver == etcd),
        (sender, receiver) if sender == api_server || receiver == api_server => {
            (API_SERVER_PORT, receiver == api_server)
        }
        // The kubelet reaches the runtime through a Unix socket.
        _ => return None,
    };
    let (source_port, destination_port) = if is_request {
        (client_port(&record.from, &record.to), server_port)
    } else {
        (server_port, client_port(&record.to, &record.from))
    };
    // The API server's flag `--etcd-servers` names the loopback address.
    let address =
        |address| if interface == "lo" && server_port == ETCD_PORT { Ipv4Addr::LOCALHOST } else { address };
    Some(Packet {
        source: SocketAddrV4::new(address(from.address), source_port),
        destination: SocketAddrV4::new(address(to.address), destination_port),
        content: Content::Data(None),
        length,
        interface,
        is_outgoing,
        programs: Some([from.program, to.program]),
    })
}

/// Reads a message that a container or the machine's shell has sent. Each has its own connection.
fn of_container(record: &Record, fields: &Value) -> Option<(SocketAddrV4, SocketAddrV4, Content)> {
    let text = |name: &str| fields[name].as_str();
    let source = text("source")?.parse().ok()?;
    let (destination, content) = match record.payload.kind() {
        "Ping" => {
            let destination = SocketAddrV4::new(text("destination")?.parse().ok()?, 0);
            return Some((SocketAddrV4::new(source, 0), destination, Content::Ping));
        }
        "Connect" => (text("destination")?, Content::Connect),
        "Datagram" => (text("destination")?, Content::Datagram(None)),
        "DNS" => {
            let question = format!("{}? {}.", text("type")?, text("name")?.trim_end_matches('.'));
            (text("destination")?, Content::Datagram(Some(question)))
        }
        "HTTP" => {
            let (destination, path) = text("target")?.strip_prefix("http://")?.split_once('/')?;
            let is_plain = [":80", ":8080"].iter().any(|port| destination.ends_with(port));
            let line = format!("{} /{path} HTTP/1.1", text("method")?);
            (destination, Content::Data(is_plain.then_some(line)))
        }
        _ => return None,
    };
    let port = client_port(&record.id.to_string(), destination);
    Some((SocketAddrV4::new(source, port), destination.parse().ok()?, content))
}

fn client_port(client: &str, server: &str) -> u16 {
    let offset = fnv1a(format!("{client} {server}").as_bytes()) % CLIENT_PORTS.len() as u64;
    CLIENT_PORTS.start() + offset as u16
}

/// Returns the name of a port in `/etc/services`, or else its number.
pub(super) fn port_name(port: u16) -> String {
    SERVICES.iter().find(|(_, known)| *known == port).map_or(port.to_string(), |(name, _)| (*name).to_owned())
}

pub(super) const SERVICES: [(&str, u16); 4] =
    [("domain", 53), ("http", 80), ("https", 443), ("http-alt", 8080)];
