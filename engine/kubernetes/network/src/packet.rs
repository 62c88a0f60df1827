//! The first packet of a connection, as routes, rules and network policies see it.

use std::fmt;
use std::net::Ipv4Addr;

use ipnet::Ipv4Net;
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Protocol {
    Tcp,
    Udp,
    Sctp,
    /// Echo requests of `ping`, which have no port.
    Icmp,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Packet {
    pub protocol: Protocol,
    pub source: Ipv4Addr,
    pub destination: Ipv4Addr,
    /// Destination port, or 0 for a protocol without ports.
    pub port: u16,
}

/// An entry of a set that packets are looked up in. A field without a value matches every packet.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pattern {
    pub source: Option<Ipv4Net>,
    pub destination: Option<Ipv4Addr>,
    pub port: Option<(Protocol, u16)>,
}

impl Pattern {
    pub fn address(destination: Ipv4Addr) -> Pattern {
        Pattern { destination: Some(destination), ..Pattern::default() }
    }

    pub fn port(protocol: Protocol, port: u16) -> Pattern {
        Pattern { port: Some((protocol, port)), ..Pattern::default() }
    }

    pub fn matches(&self, packet: &Packet) -> bool {
        self.source.is_none_or(|range| range.contains(&packet.source))
            && self.destination.is_none_or(|address| address == packet.destination)
            && self.port.is_none_or(|port| port == (packet.protocol, packet.port))
    }
}

impl Protocol {
    /// Parses the field `protocol` of a port, which defaults to TCP.
    pub fn of_port(text: Option<&str>) -> Option<Protocol> {
        match text.unwrap_or("TCP") {
            "TCP" => Some(Protocol::Tcp),
            "UDP" => Some(Protocol::Udp),
            "SCTP" => Some(Protocol::Sctp),
            _ => None,
        }
    }
}

impl fmt::Display for Protocol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Protocol::Tcp => "tcp",
            Protocol::Udp => "udp",
            Protocol::Sctp => "sctp",
            Protocol::Icmp => "icmp",
        })
    }
}

/// Parses a range such as `10.244.0.0/16`. An address without a length is a range of one address.
pub fn parse_range(text: &str) -> Option<Ipv4Net> {
    labkit_api::cidr::parse_v4(text).or_else(|| text.parse::<Ipv4Addr>().ok().map(Ipv4Net::from))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_a_range_of_one_address() {
        assert_eq!(parse_range("10.0.0.11").unwrap().to_string(), "10.0.0.11/32");
        assert_eq!(parse_range("10.244.1.9/24").unwrap().to_string(), "10.244.1.0/24");
        assert_eq!(parse_range("10.0.0.0/33"), None);
    }
}
