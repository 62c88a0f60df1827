//! The connections of a process, and helpers for servers that speak HTTP.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use bytes::Bytes;
use futures::future::BoxFuture;
pub(crate) use labkit_network::dns;
pub use labkit_network::{ConnectError, Message, Reply};

use crate::context::Isolated;

/// Linux's range of ports for clients: `ip_local_port_range`.
pub const CLIENT_PORTS: std::ops::RangeInclusive<u16> = 32768..=60999;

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

    /// Returns the addresses of services that kube-proxy has bound in its mode `ipvs`.
    fn ipvs_addresses(&self) -> BTreeSet<Ipv4Addr> {
        BTreeSet::new()
    }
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
