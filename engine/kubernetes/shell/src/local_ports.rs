//! The ports that commands open while they run, such as `kubectl port-forward`. Unlike the servers of images, such a
//! command reads and writes bytes, so messages to it are converted to HTTP/1.1.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

use bytes::Bytes;
use http::header::{CONNECTION, CONTENT_LENGTH};
use labkit_client::Pipe;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::mpsc;

use crate::sockets::{CLIENT_PORTS, ConnectError, Message, Reply};
use crate::streams::Sink;

/// Number of connections that may wait for the command.
const BACKLOG: usize = 16;
const HEADERS_MAX: usize = 100;
/// Size of a write to a connection.
const PIECE: usize = 16 << 10;

/// The open ports of a machine, by the address of their network namespace. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct LocalPorts(Arc<Mutex<BTreeMap<(Ipv4Addr, u16), LocalPort>>>);

/// An open port, as its clients see it.
#[derive(Debug, Clone)]
pub struct LocalPort {
    is_on_loopback: bool,
    backlog: mpsc::Sender<Pipe>,
}

/// An open port, as its command sees it. Dropping it closes the port.
pub struct Listening {
    pub port: u16,
    pub connections: mpsc::Receiver<Pipe>,
}

/// The reason why a port does not open. The texts are Go's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum BindError {
    #[error("address already in use")]
    InUse,
    #[error("cannot assign requested address")]
    NotAvailable,
}

impl LocalPorts {
    /// Opens a port in the namespace with the address `own`. For port 0, it chooses one. `is_taken` reports the ports
    /// of the other servers there.
    pub fn listen(
        &self,
        own: Ipv4Addr,
        (address, port): (Ipv4Addr, u16),
        is_taken: &dyn Fn(u16) -> bool,
    ) -> Result<Listening, BindError> {
        if !address.is_loopback() && !address.is_unspecified() && address != own {
            return Err(BindError::NotAvailable);
        }
        let mut candidates = if port == 0 { CLIENT_PORTS } else { port..=port };
        let port = candidates.find(|port| self.find(own, *port, true).is_none() && !is_taken(*port));
        let (port, (backlog, connections)) = (port.ok_or(BindError::InUse)?, mpsc::channel(BACKLOG));
        self.locked().insert((own, port), LocalPort { is_on_loopback: address.is_loopback(), backlog });
        Ok(Listening { port, connections })
    }

    /// Returns an open port. `is_inside` is set if the client is in the same namespace.
    pub fn find(&self, own: Ipv4Addr, port: u16, is_inside: bool) -> Option<LocalPort> {
        self.locked().get(&(own, port)).filter(|open| is_inside || !open.is_on_loopback).cloned()
    }

    pub fn count(&self) -> usize {
        self.locked().len()
    }

    fn locked(&self) -> MutexGuard<'_, BTreeMap<(Ipv4Addr, u16), LocalPort>> {
        let mut ports = self.0.lock();
        ports.retain(|_, open| !open.backlog.is_closed());
        ports
    }
}

impl LocalPort {
    /// Sends a message on a new connection. If a request has a [`Sink`] among its extensions, a body of unknown length
    /// goes there while it arrives.
    pub async fn send(self, message: Message) -> Result<Reply, ConnectError> {
        if matches!(message, Message::Datagram(_) | Message::Dns(_)) {
            return Err(ConnectError::Refused);
        }
        let (Pipe { sender, mut receiver }, far) = Pipe::pair();
        self.backlog.send(far).await.map_err(|_| ConnectError::Refused)?;
        match message {
            Message::Connect => Ok(Reply::Connected),
            Message::Http { request, has_tls: false } => {
                write(&sender, &encode(&request)).await;
                read_response(&mut receiver, &request).await.map(Reply::Http).ok_or(ConnectError::Reset)
            }
            Message::Text(text) => {
                write(&sender, &text).await;
                drop(sender);
                let mut text = Vec::new();
                while let Some(bytes) = receiver.recv().await {
                    text.extend(bytes);
                }
                Ok(Reply::Text(text.into()))
            }
            _ => Err(ConnectError::Reset),
        }
    }
}

async fn write(sender: &mpsc::Sender<Bytes>, bytes: &[u8]) {
    for piece in bytes.chunks(PIECE) {
        // A server may respond before it has read everything.
        let _ = sender.send(Bytes::copy_from_slice(piece)).await;
    }
}

fn encode(request: &http::Request<Bytes>) -> Vec<u8> {
    let mut bytes = format!("{} {} HTTP/1.1\r\n", request.method(), request.uri()).into_bytes();
    for (name, value) in request.headers().iter().filter(|(name, _)| **name != CONTENT_LENGTH) {
        bytes.extend([name.as_str().as_bytes(), b": ", value.as_bytes(), b"\r\n"].concat());
    }
    if !request.body().is_empty() {
        bytes.extend(format!("content-length: {}\r\n", request.body().len()).bytes());
    }
    [&bytes, b"connection: close\r\n\r\n".as_slice(), request.body()].concat()
}

/// Returns `None` if the server sends no valid response.
async fn read_response(
    receiver: &mut mpsc::Receiver<Bytes>,
    request: &http::Request<Bytes>,
) -> Option<http::Response<Bytes>> {
    let mut body = Vec::new();
    let head = loop {
        body.extend(receiver.recv().await?);
        let mut headers = [httparse::EMPTY_HEADER; HEADERS_MAX];
        let mut parsed = httparse::Response::new(&mut headers);
        if let httparse::Status::Complete(length) = parsed.parse(&body).ok()? {
            let kept = parsed.headers.iter().filter(|header| CONNECTION != header.name);
            let status = http::Response::builder().status(parsed.code?);
            let head = kept.fold(status, |head, header| head.header(header.name, header.value));
            body.drain(..length);
            break head;
        }
    };
    let length = head.headers_ref()?.get(CONTENT_LENGTH).and_then(|value| value.to_str().ok()?.parse().ok());
    let progress = request.extensions().get::<Sink>().filter(|_| length.is_none());
    while length.is_none_or(|length: usize| body.len() < length) {
        if let Some(progress) = progress
            && progress.write(std::mem::take(&mut body)).await.is_err()
        {
            break;
        }
        let Some(bytes) = receiver.recv().await else { break };
        body.extend(bytes);
    }
    head.body(body.into()).ok()
}
