//! The first packet of a connection, as routes, rules and network policies see it.

use std::fmt;
use std::net::Ipv4Addr;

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

/// An IPv4 address range such as `10.244.0.0/16`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cidr {
    network: u32,
    bits: u32,
}

/// An entry of a set that packets are looked up in. A field without a value matches every packet.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pattern {
    pub source: Option<Cidr>,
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
        self.source.is_none_or(|range| range.contains(packet.source))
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

impl Cidr {
    /// Parses a range. An address without a length is a range of one address.
    pub fn parse(text: &str) -> Option<Cidr> {
        let (address, bits) = text.split_once('/').unwrap_or((text, "32"));
        let bits: u32 = bits.parse().ok().filter(|bits| *bits <= 32)?;
        let address = u32::from(address.parse::<Ipv4Addr>().ok()?);
        Some(Cidr { network: address & Cidr::mask(bits), bits })
    }

    /// Returns the range that contains only this address.
    pub fn of(address: Ipv4Addr) -> Cidr {
        Cidr { network: address.into(), bits: 32 }
    }

    pub fn contains(self, address: Ipv4Addr) -> bool {
        u32::from(address) & Cidr::mask(self.bits) == self.network
    }

    fn mask(bits: u32) -> u32 {
        u32::MAX.checked_shl(32 - bits).unwrap_or(0)
    }
}

impl fmt::Display for Cidr {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", Ipv4Addr::from(self.network), self.bits)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_contains_the_addresses_of_its_network() {
        let contains = |range: &str, address: &str| {
            Cidr::parse(range).map(|range| range.contains(address.parse().unwrap()))
        };
        assert_eq!(contains("10.244.0.0/16", "10.244.3.7"), Some(true));
        assert_eq!(contains("10.244.0.0/16", "10.245.0.1"), Some(false));
        assert_eq!(contains("0.0.0.0/0", "8.8.8.8"), Some(true));
        assert_eq!(contains("10.0.0.11", "10.0.0.12"), Some(false));
        assert_eq!(contains("10.0.0.0/33", "10.0.0.0"), None);
        assert_eq!(Cidr::parse("10.244.1.9/24").unwrap().to_string(), "10.244.1.0/24");
    }
}
