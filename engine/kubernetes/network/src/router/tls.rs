//! TLS at a proxy. A connection and its content are one request, so the request carries a [`ClientHello`] as an
//! extension, and the response carries the [`Handshake`].

use std::net::IpAddr;

use bytes::Bytes;
use http::Request;
use serde::{Deserialize, Serialize};

use super::{Host, Table, host_of};

/// Checks that a certificate and a private key, both PEM, belong together. Returns the names in the certificate.
pub type CheckKeyPair = fn(&str, &str) -> Result<Vec<String>, String>;

/// What a server presents to its clients.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Identity {
    /// The certificate that ingress-nginx makes for itself, which no client trusts.
    Placeholder,
    /// A certificate and those of its intermediate authorities, as PEM.
    Certificates(String),
}

#[derive(Debug, Clone)]
pub struct ClientHello {
    /// The host in the client's URL.
    pub server_name: String,
    /// The authorities that the client trusts, as PEM, or `None` if it accepts every certificate.
    pub authorities: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Handshake {
    /// With the subject of the server's certificate.
    Done(String),
    /// The server has no certificate for the name.
    UnknownName,
    /// The client has refused the certificate, with curl's message.
    Untrusted(String),
}

impl ClientHello {
    /// Returns the hello of a client that sends none, such as a check: it asks for the host of its request.
    pub fn implied_by(request: &Request<Bytes>) -> ClientHello {
        ClientHello { server_name: host_of(request), authorities: None }
    }
}

impl Table {
    pub fn identity(&self, port: u16, server_name: &str) -> Option<&Identity> {
        self.server(port, &server_name.to_lowercase())?.tls.as_ref()
    }
}

/// Whether a certificate with these names is for this host.
pub fn covers(names: &[String], host: &str) -> bool {
    let is_address = host.parse::<IpAddr>().is_ok();
    names.iter().filter(|name| !name.is_empty()).any(|name| {
        if is_address {
            name == host
        } else {
            Host::parse(name, Host::OneBelow).matches(&host.to_lowercase())
        }
    })
}
