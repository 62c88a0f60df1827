//! The connections of a process, and helpers for servers that speak HTTP.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_gaps::Gap;
pub(crate) use labkit_network::dns;
use labkit_network::router::{ClientHello, Handshake};
pub use labkit_network::{ConnectError, Message, Reply};
use labkit_text::text;

use crate::context::Isolated;
use crate::local_ports::{BindError, Listening};
use crate::streams::Sink;

/// Linux's range of ports for clients: `ip_local_port_range`.
pub const CLIENT_PORTS: std::ops::RangeInclusive<u16> = 32768..=60999;

/// The TLS settings of a client. Certificates and keys are PEM.
#[derive(Debug, Clone, Default)]
pub struct ClientTls {
    pub server_name: String,
    /// The authorities that the client trusts, or `None` if it accepts every certificate.
    pub authorities: Option<String>,
    /// The client's certificate and key.
    pub identity: Option<(String, String)>,
}

/// The reason why a request over TLS has no response.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum HttpsError {
    #[error("{0}")]
    Connect(ConnectError),
    #[error("SSL certificate problem: {0}")]
    ServerCertificate(String),
    #[error("could not use the client certificate: {0}")]
    ClientCertificate(String),
    /// With curl's message.
    #[error("{0}")]
    Untrusted(String),
    #[error("TLS connect error: error:0A000458:SSL routines::tlsv1 unrecognized name")]
    UnknownName,
}

/// A destination that a client has not reached.
#[derive(Debug, Clone, Copy)]
pub enum Unreached<'a> {
    /// A name without an address.
    Name(&'a str),
    /// An address and a port, which is 0 for a ping.
    Address(Ipv4Addr, u16),
}

/// Opens connections from one network namespace.
pub trait Sockets: Send + Sync {
    /// Sends a message to a port and returns the reply. A lost message has no reply: for UDP and ICMP, the future never
    /// ends.
    fn send(
        &self,
        address: Ipv4Addr,
        port: u16,
        message: Message,
    ) -> BoxFuture<'static, Result<Reply, ConnectError>>;

    /// Sends an HTTP request over TLS. The body of a streamed response may go to `progress` while it arrives, instead of
    /// into the reply.
    fn send_https(
        &self,
        (address, port): (Ipv4Addr, u16),
        tls: ClientTls,
        request: http::Request<Bytes>,
        _progress: Option<Sink>,
    ) -> BoxFuture<'static, Result<Reply, HttpsError>> {
        send_over_tls(self, (address, port), tls, request)
    }

    /// Returns the file at a URL, if this place can download it from the shelf that stands in for the internet.
    fn download(&self, _url: &str) -> Option<Bytes> {
        None
    }

    /// Opens a TCP port until the result is dropped.
    fn listen(&self, _address: Ipv4Addr, _port: u16) -> Result<Listening, BindError> {
        Err(BindError::NotAvailable)
    }

    /// Explains why this place cannot reach a destination, and what to do instead.
    fn advice(&self, _unreached: Unreached<'_>) -> Option<String> {
        None
    }

    /// Returns the addresses of services that kube-proxy has bound in its mode `ipvs`.
    fn ipvs_addresses(&self) -> BTreeSet<Ipv4Addr> {
        BTreeSet::new()
    }

    /// In the network of a node, returns the address of the bridge to its pods, with the length of the prefix.
    fn bridge(&self) -> Option<(Ipv4Addr, u8)> {
        None
    }
}

/// Sends a request over TLS. The server's certificate is checked only if the server is a proxy for Ingresses or Gateways.
pub fn send_over_tls<S: Sockets + ?Sized>(
    sockets: &S,
    (address, port): (Ipv4Addr, u16),
    tls: ClientTls,
    mut request: http::Request<Bytes>,
) -> BoxFuture<'static, Result<Reply, HttpsError>> {
    if tls.identity.is_some() {
        let gap = Gap::Difference(text!(
            "client certificates work only between the workstation and the API server"
        ));
        return Box::pin(async { Err(HttpsError::ClientCertificate(gap.message())) });
    }
    request
        .extensions_mut()
        .insert(ClientHello { server_name: tls.server_name, authorities: tls.authorities });
    let sent = sockets.send(address, port, Message::Http { request, has_tls: true });
    Box::pin(async {
        let reply = sent.await.map_err(HttpsError::Connect)?;
        let Reply::Http(response) = &reply else { return Ok(reply) };
        match response.extensions().get() {
            Some(Handshake::Untrusted(why)) => Err(HttpsError::Untrusted(why.clone())),
            Some(Handshake::UnknownName) => Err(HttpsError::UnknownName),
            Some(Handshake::Done(_)) | None => Ok(reply),
        }
    })
}

impl Sockets for Isolated {
    fn send(&self, _: Ipv4Addr, _: u16, _: Message) -> BoxFuture<'static, Result<Reply, ConnectError>> {
        Box::pin(async { Err(ConnectError::NoRoute) })
    }
}

/// Returns a response. A code that HTTP does not allow becomes 500.
pub fn response(code: u16, content_type: &'static str, body: impl Into<Bytes>) -> http::Response<Bytes> {
    let mut response = http::Response::new(body.into());
    *response.status_mut() = code.try_into().unwrap_or(http::StatusCode::INTERNAL_SERVER_ERROR);
    response.headers_mut().insert(http::header::CONTENT_TYPE, http::HeaderValue::from_static(content_type));
    response
}

/// Returns a response whose content type follows from the first character of its body.
pub fn page(code: u16, body: impl Into<String>) -> Reply {
    let body: String = body.into();
    let content_type = match body.trim_start().chars().next() {
        Some('{' | '[') => "application/json",
        Some('<') => "text/html; charset=utf-8",
        _ => "text/plain; charset=utf-8",
    };
    Reply::Http(response(code, content_type, body))
}

/// Returns the response of a server that cannot answer a request of a preview without side effects.
pub fn preview_refusal() -> Reply {
    page(501, "labkit: a check can connect to this server, but cannot send it requests\n")
}

/// Returns the first value of a query parameter; empty if it is missing.
pub fn query_value(uri: &http::Uri, name: &str) -> String {
    let mut pairs = uri.query().unwrap_or_default().split('&').filter_map(|pair| pair.split_once('='));
    let text = pairs.find(|(found, _)| *found == name).map(|(_, value)| value.replace('+', " "));
    percent_encoding::percent_decode_str(&text.unwrap_or_default()).decode_utf8_lossy().into_owned()
}
