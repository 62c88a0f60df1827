//! What processes send each other. A connection and its content are one request here, not single packets.

use bytes::Bytes;

use crate::dns::message::{Answer, Question};
use crate::packet::Protocol;

/// The content of a connection.
#[derive(Debug, Clone)]
pub enum Message {
    /// Opens a TCP connection and closes it again.
    Connect,
    /// An HTTP request. With TLS, the client accepts every certificate.
    Http {
        request: http::Request<Bytes>,
        has_tls: bool,
    },
    /// Text over TCP, in no known protocol.
    Text(Bytes),
    /// Text over UDP.
    Datagram(Bytes),
    Dns(Question),
    Ping,
}

#[derive(Debug, Clone)]
pub enum Reply {
    Connected,
    Http(http::Response<Bytes>),
    Text(Bytes),
    Dns(Answer),
    /// `ttl` is the reply's remaining time to live, in hops.
    Pong {
        ttl: u8,
    },
}

/// Why there is no reply. The texts are those of Linux.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ConnectError {
    #[error("Connection refused")]
    Refused,
    #[error("No route to host")]
    NoRoute,
    #[error("Connection timed out")]
    TimedOut,
    /// One side uses TLS and the other does not, or the server does not understand the message.
    #[error("Connection reset by peer")]
    Reset,
}

impl Message {
    pub fn protocol(&self) -> Protocol {
        match self {
            Message::Connect | Message::Http { .. } | Message::Text(_) => Protocol::Tcp,
            Message::Datagram(_) | Message::Dns(_) => Protocol::Udp,
            Message::Ping => Protocol::Icmp,
        }
    }
}
