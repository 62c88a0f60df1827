//! The API server as a typed HTTP service, which clients call in process or through a socket.

use std::convert::Infallible;
use std::net::{IpAddr, Ipv4Addr};
use std::pin::Pin;
use std::sync::Arc;

use bytes::Bytes;
use futures::Stream;
use labkit_sim::RecordId;
use tower::util::BoxCloneSyncService;

use crate::session::Pipe;

/// A request with its full body. The extension [`labkit_api::UserInfo`] holds the user that the connection
/// authenticated. Without it the request is anonymous.
pub type Request = http::Request<Bytes>;

/// Request extension for external clients, whose responses are read within the server's component. Their watches end
/// with the server, although they are not among its tasks.
#[derive(Debug, Clone, Copy)]
pub struct ReadInServer;

/// Request extension with the address that the connection comes from. By default, it is the server's own computer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RemoteAddress(pub IpAddr);

impl Default for RemoteAddress {
    fn default() -> RemoteAddress {
        RemoteAddress(Ipv4Addr::LOCALHOST.into())
    }
}

/// A response with a full or a streamed body.
pub type Response = http::Response<Body>;

/// The API server as a Tower service. An API error is a response, not an `Err`.
pub type Transport = BoxCloneSyncService<Request, Response, Infallible>;

/// The body of a response.
pub enum Body {
    Full(Bytes),
    /// A complete body that is generated while it is sent, for large lists.
    Pieces(Box<dyn Iterator<Item = Bytes> + Send>),
    /// A watch or a followed log. It ends when the server closes it or is killed.
    Stream(Pin<Box<dyn Stream<Item = Chunk> + Send>>),
    /// The messages of an upgraded connection, after `101 Switching Protocols`.
    Upgraded(Pipe),
}

/// A part of a streamed body. For a watch it is one event with its newline.
#[derive(Debug, Clone)]
pub struct Chunk {
    pub bytes: Bytes,
    /// The trace record of the write that this chunk reports.
    pub cause: Option<RecordId>,
    /// Description of a watch event for the trace. `None` for bookmarks and log lines.
    pub note: Option<Arc<WatchEventInfo>>,
}

/// Description of a watch event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WatchEventInfo {
    /// `ADDED`, `MODIFIED` or `DELETED`.
    pub kind: &'static str,
    /// Plural name with the group: `deployments.apps`.
    pub resource: String,
    pub namespace: String,
    pub name: String,
    pub resource_version: String,
}

impl std::fmt::Debug for Body {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Body::Full(bytes) => write!(f, "Full({} bytes)", bytes.len()),
            Body::Pieces(_) => f.write_str("Pieces"),
            Body::Stream(_) => f.write_str("Stream"),
            Body::Upgraded(_) => f.write_str("Upgraded"),
        }
    }
}

impl Body {
    /// Converts `Pieces` to `Full`. Other bodies stay as they are.
    pub fn into_full(self) -> Body {
        match self {
            Body::Pieces(pieces) => Body::Full(pieces.collect::<Vec<Bytes>>().concat().into()),
            body => body,
        }
    }
}

impl From<Bytes> for Body {
    fn from(bytes: Bytes) -> Body {
        Body::Full(bytes)
    }
}

impl From<Chunk> for Bytes {
    fn from(chunk: Chunk) -> Bytes {
        chunk.bytes
    }
}

impl From<Bytes> for Chunk {
    fn from(bytes: Bytes) -> Chunk {
        Chunk { bytes, cause: None, note: None }
    }
}
