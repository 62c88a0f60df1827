//! HTTP/1.1 connections to a server, which are kept open for further requests, and their upgrade to WebSocket.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use bytes::Bytes;
use futures::future::BoxFuture;
use futures::{SinkExt, StreamExt};
use http_body_util::{BodyExt, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;
use jiff::fmt::rfc2822::DateTimeParser;
use jiff::{SignedDuration, Timestamp};
use labkit_client::{Body, Chunk, Pipe, Request, Response};
use labkit_sim::Clock;
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::Role;

use super::connection_error::ConnectionError;
use super::tls::Tls;
use crate::error::os_message;
use crate::host::{Connection, Endpoint};

type Sender = SendRequest<Full<Bytes>>;

pub(super) struct Pool {
    /// `HOST:PORT`
    address: String,
    tls: Option<Tls>,
    idle: Mutex<Vec<Sender>>,
    clock: ServerClock,
}

/// The date of the server, according to the `Date` header of its last response. It is ahead of this computer's
/// after `labkit clock`, and behind it in a resumed lab.
#[derive(Clone)]
pub(super) struct ServerClock {
    pub local: Clock,
    lead_seconds: Arc<AtomicI64>,
}

impl ServerClock {
    pub fn new(local: Clock) -> ServerClock {
        ServerClock { local, lead_seconds: Arc::default() }
    }

    pub fn now(&self) -> Timestamp {
        let lead = SignedDuration::from_secs(self.lead_seconds.load(Ordering::Relaxed));
        self.local.now().saturating_add(lead).expect("spans are absolute")
    }

    fn follow(&self, headers: &http::HeaderMap) {
        let date = headers.get(http::header::DATE);
        if let Some(Ok(date)) = date.map(|date| DateTimeParser::new().parse_timestamp(date)) {
            let lead = date.duration_since(self.local.now());
            // The header is rounded down, and takes a moment to arrive.
            let seconds = if lead.as_secs() == -1 { 0 } else { lead.as_secs() };
            self.lead_seconds.store(seconds, Ordering::Relaxed);
        }
    }
}

impl Connection for Pool {
    fn send(&self, request: Request) -> BoxFuture<'_, Result<Response, String>> {
        Box::pin(async move {
            let mut request = request.map(Full::new);
            request.headers_mut().insert("host", self.address.parse().map_err(|_| "invalid host name")?);
            let idle = self.idle.lock().pop();
            if let Some(mut sender) = idle.filter(|sender| !sender.is_closed()) {
                match sender.send_request(request.clone()).await {
                    Ok(response) => return self.receive(sender, response).await,
                    // The server has closed the idle connection. A write may be repeated only if it was not sent.
                    Err(error) if error.is_canceled() || request.method().is_safe() => {}
                    Err(error) => return Err(message(&error)),
                }
            }
            let mut sender = self.open().await.map_err(|error| error.to_string())?;
            let response = sender.send_request(request).await.map_err(|error| message(&error))?;
            self.receive(sender, response).await
        })
    }
}

impl Pool {
    pub fn new(endpoint: &Endpoint, clock: &ServerClock) -> Result<Pool, String> {
        let Endpoint { host, port, is_tls, .. } = endpoint;
        let address = if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") };
        Ok(Pool {
            address,
            tls: is_tls.then(|| Tls::new(endpoint, &clock.local)).transpose()?,
            idle: Mutex::default(),
            clock: clock.clone(),
        })
    }

    pub async fn open(&self) -> Result<Sender, ConnectionError> {
        let address = &self.address;
        let stream = TcpStream::connect(address).await.map_err(|error| match error.raw_os_error() {
            Some(_) => format!("dial tcp {address}: connect: {}", os_message(&error)),
            None => {
                format!("dial tcp: lookup {}: no such host", address.rsplit_once(':').unwrap_or_default().0)
            }
        })?;
        // Without it, requests are only slower.
        let _ = stream.set_nodelay(true);
        let stream: Box<dyn Stream> = match &self.tls {
            Some(tls) => Box::new(tls.connect(stream).await?),
            None => Box::new(stream),
        };
        let (sender, connection) = handshake(TokioIo::new(stream)).await.map_err(|error| message(&error))?;
        labkit_sim::spawn(async move {
            // The sender receives the error, too.
            let _ = connection.with_upgrades().await;
        });
        Ok(sender)
    }

    async fn receive(
        &self,
        mut sender: Sender,
        mut response: http::Response<Incoming>,
    ) -> Result<Response, String> {
        self.clock.follow(response.headers());
        if response.status() == http::StatusCode::SWITCHING_PROTOCOLS {
            let upgraded = hyper::upgrade::on(&mut response).await.map_err(|error| message(&error))?;
            return Ok(response.map(|_| Body::Upgraded(websocket_pipe(upgraded))));
        }
        if !response.headers().contains_key("content-length") {
            let chunks = |body: Incoming| {
                let chunks = body.into_data_stream().scan((), |(), chunk| std::future::ready(chunk.ok()));
                Body::Stream(Box::pin(chunks.map(Chunk::from)))
            };
            return Ok(response.map(chunks));
        }
        let (parts, body) = response.into_parts();
        let body = body.collect().await.map_err(|_| "unexpected EOF")?.to_bytes();
        if sender.ready().await.is_ok() {
            self.idle.lock().push(sender);
        }
        Ok(Response::from_parts(parts, Body::Full(body)))
    }
}

trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

pub(super) fn message(error: &hyper::Error) -> String {
    let cause = std::error::Error::source(error).and_then(|cause| cause.downcast_ref::<io::Error>());
    cause.map_or("EOF".to_owned(), super::tls::message)
}

/// Returns the messages of a connection that a server has upgraded to WebSocket.
pub fn websocket_pipe(connection: Upgraded) -> Pipe {
    let (near, far) = Pipe::pair();
    labkit_sim::spawn(transfer_messages(connection, far));
    near
}

/// Runs until the server closes the connection or the other end of the pipe is dropped.
async fn transfer_messages(connection: Upgraded, Pipe { sender, mut receiver }: Pipe) {
    let socket = WebSocketStream::from_raw_socket(TokioIo::new(connection), Role::Client, None).await;
    let (mut to_server, mut from_server) = socket.split();
    let outward = async {
        while let Some(bytes) = receiver.recv().await
            && to_server.send(Message::Binary(bytes)).await.is_ok()
        {}
        sender.closed().await;
        // The server may have closed the connection first.
        let _ = to_server.close().await;
    };
    let inward = async {
        // The library answers pings while it reads.
        while let Some(Ok(message)) = from_server.next().await
            && !message.is_close()
        {
            if let Message::Binary(bytes) = message {
                // If the receiver is gone, the other direction closes the connection.
                let _ = sender.send(bytes).await;
            }
        }
    };
    tokio::select! {
        biased;
        () = inward => {}
        () = outward => {}
    }
}
