//! The addresses in the flags and kubeconfigs of components. Errors have the text of Go's package `net`.

use std::fmt;
use std::net::{Ipv4Addr, SocketAddrV4};

use labkit_client::CONNECTION_REFUSED;

use crate::cluster::Inner;

/// A URL that a component connects to, or listens on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Endpoint {
    pub is_tls: bool,
    pub host: String,
    pub port: u16,
}

impl Endpoint {
    /// Parses `https://host:port`. Without a scheme, the connection uses TLS.
    pub fn parse(url: &str, default_port: Option<u16>) -> Result<Endpoint, String> {
        let plain = url.strip_prefix("http://");
        let address = plain.or(url.strip_prefix("https://")).unwrap_or(url).trim_end_matches('/');
        let invalid = |why: &str| format!("address {address}: {why}");
        let (host, port) = match address.rsplit_once(':') {
            None => (address, default_port.ok_or_else(|| invalid("missing port in address"))?),
            Some((host, _)) if host.contains(':') && !host.starts_with('[') => {
                return Err(invalid("too many colons in address"));
            }
            Some((host, port)) => (host, port.parse().map_err(|_| invalid("invalid port"))?),
        };
        Ok(Endpoint { is_tls: plain.is_none(), host: host.to_owned(), port })
    }

    /// Returns the host, if it is an address. Nodes have only IPv4, which stands in for IPv6 on the node itself.
    pub fn address(&self) -> Option<Ipv4Addr> {
        match self.host.as_str() {
            "localhost" | "[::1]" => Some(Ipv4Addr::LOCALHOST),
            "[::]" => Some(Ipv4Addr::UNSPECIFIED),
            host => host.parse().ok(),
        }
    }

    /// Whether a server that listens here gets a connection that arrives at its node.
    pub fn accepts(&self, to: SocketAddrV4) -> bool {
        self.port == to.port() && self.address().is_some_and(|own| own.is_unspecified() || own == *to.ip())
    }

    /// Returns the node at which a connection from the node `from` arrives, and the address there.
    pub fn resolve(&self, inner: &Inner, from: &str) -> Result<(String, SocketAddrV4), String> {
        let of_name = || Some(inner.machines.get(&self.host)?.config().internal_ip);
        let address = self.address().or_else(of_name);
        let address = address.ok_or_else(|| format!("dial tcp: lookup {}: no such host", self.host))?;
        let to = SocketAddrV4::new(address, self.port);
        if address.is_loopback() || address.is_unspecified() {
            return Ok((from.to_owned(), to));
        }
        let found = inner.machines.iter().find(|(_, machine)| machine.config().internal_ip == address);
        let (node, _) = found.ok_or_else(|| format!("dial tcp {to}: connect: no route to host"))?;
        Ok((node.clone(), to))
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.host, self.port)
    }
}

/// Returns the error for an address on which nothing listens.
pub(super) fn refused(to: SocketAddrV4) -> String {
    format!("dial tcp {to}: {CONNECTION_REFUSED}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(url: &str, expected: &str) {
        assert_eq!(Endpoint::parse(url, None).map_or_else(|why| why, |found| found.to_string()), expected);
    }

    #[test]
    fn an_address_needs_a_host_and_a_port() {
        check("https://127.0.0.1:2379/", "127.0.0.1:2379");
        check("master:2379", "master:2379");
        check("wrong", "address wrong: missing port in address");
        check("hhttps://a:1", "address hhttps://a:1: too many colons in address");
        check("http://a:64433333", "address a:64433333: invalid port");
    }
}
