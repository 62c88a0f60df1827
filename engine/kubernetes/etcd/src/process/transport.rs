//! Calls between members over TCP, with or without TLS. A connection starts with a greeting. Each message after it is
//! `length u32 | number u64 | content`. A response has the number of its request. Counterpart of `rafthttp`.
//!
//! The messages are those that members exchange inside one process, so the protocol needs no schema of its own.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use futures::FutureExt;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use rustls::pki_types::ServerName;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, ReadHalf, WriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, oneshot};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::answer::answer;
use super::url::Url;
use crate::cluster::shared::Cluster;
use crate::member::Member;
use crate::peer::{Call, PeerTransport, Reply};

const GREETING: &[u8; 8] = b"LABPEER1";
/// Maximum size of a message, which contains some log entries or a chunk of a snapshot.
const MESSAGE_BYTES_MAX: usize = 16 << 20;
/// Time after which a connection is closed if a request is unanswered and no other message arrives.
const SILENCE_MAX: Duration = Duration::from_secs(10);
/// Timeout for opening a connection, and for the greeting on it.
const DIAL_TIMEOUT: Duration = Duration::from_secs(2);
const ACCEPT_RETRY: Duration = Duration::from_millis(10);
/// Cluster id in the greeting of a process that does not know its cluster yet. Such a process may only send `Members`
/// and `HasStarted`.
const UNKNOWN_CLUSTER: u64 = 0;
/// Timeout of these requests (`BootstrapTimeoutEffective`).
const BOOTSTRAP_TIMEOUT: Duration = Duration::from_secs(1);

trait Stream: AsyncRead + AsyncWrite + Unpin + Send {}
impl<S: AsyncRead + AsyncWrite + Unpin + Send> Stream for S {}
type AnyStream = Box<dyn Stream>;

/// A request in its wire format.
#[derive(Debug, serde::Serialize, serde::Deserialize)]
struct RequestMessage {
    from: u64,
    to: u64,
    call: Call,
}

/// A member's connections to its peers.
pub(super) struct Transport {
    cluster_id: u64,
    tls: Option<TlsConnector>,
    connections: Mutex<BTreeMap<u64, Arc<tokio::sync::Mutex<Option<Connection>>>>>,
}

impl std::fmt::Debug for Transport {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Transport").field("cluster_id", &self.cluster_id).finish_non_exhaustive()
    }
}

impl Transport {
    pub fn new(cluster_id: u64, tls: Option<Arc<rustls::ClientConfig>>) -> Transport {
        Transport { cluster_id, tls: tls.map(TlsConnector::from), connections: Mutex::default() }
    }

    /// Asks for the cluster's id and members, before this process knows its cluster.
    pub async fn members(
        urls: &[String],
        tls: Option<Arc<rustls::ClientConfig>>,
    ) -> Option<(u64, Vec<(u64, Vec<String>)>)> {
        match Transport::call_before_join(urls, tls, Call::Members).await? {
            Reply::Members { cluster_id, members } => Some((cluster_id, members)),
            _ => None,
        }
    }

    /// Asks whether a member has ever joined its cluster.
    pub async fn has_started(
        urls: &[String],
        id: u64,
        tls: Option<Arc<rustls::ClientConfig>>,
    ) -> Option<bool> {
        match Transport::call_before_join(urls, tls, Call::HasStarted { id }).await? {
            Reply::HasStarted(has_started) => Some(has_started),
            _ => None,
        }
    }

    /// Sends a request without knowing the cluster. Uses a short timeout, because two members that start at the same
    /// time ask each other before either can answer.
    async fn call_before_join(
        urls: &[String],
        tls: Option<Arc<rustls::ClientConfig>>,
        call: Call,
    ) -> Option<Reply> {
        let transport = Transport::new(UNKNOWN_CLUSTER, tls);
        let connection = Connection::open(transport.dial(urls).await?);
        let request = RequestMessage { from: 0, to: 0, call };
        tokio::time::timeout(BOOTSTRAP_TIMEOUT, connection.ask(&request)).await.ok()?
    }

    /// Connects to the first URL that responds.
    async fn dial(&self, urls: &[String]) -> Option<AnyStream> {
        for url in urls.iter().filter_map(|url| Url::parse(url).ok()) {
            if let Ok(Ok(stream)) = tokio::time::timeout(DIAL_TIMEOUT, self.dial_one(&url)).await {
                return Some(stream);
            }
        }
        None
    }

    async fn dial_one(&self, url: &Url) -> io::Result<AnyStream> {
        let socket = TcpStream::connect((url.host.as_str(), url.port)).await?;
        socket.set_nodelay(true)?;
        let mut stream: AnyStream = match (&self.tls, url.is_tls) {
            (Some(tls), true) => {
                let name = ServerName::try_from(url.host.clone()).map_err(io::Error::other)?;
                Box::new(tls.connect(name, socket).await?)
            }
            (None, true) => return Err(io::Error::other("an https peer needs --peer-trusted-ca-file")),
            (_, false) => Box::new(socket),
        };
        stream.write_all(&[&GREETING[..], &self.cluster_id.to_le_bytes()].concat()).await?;
        Ok(stream)
    }

    async fn connection(&self, to: u64, urls: &[String]) -> Option<Connection> {
        let place = {
            let mut connections = self.connections.lock();
            connections.entry(to).or_default().clone()
        };
        let mut connection = place.lock().await;
        if let Some(connection) = connection.as_ref().filter(|connection| !connection.is_closed()) {
            return Some(connection.clone());
        }
        *connection = self.dial(urls).await.map(Connection::open);
        connection.clone()
    }
}

impl PeerTransport for Transport {
    fn ask(&self, from: u64, to: u64, urls: Vec<String>, call: Call) -> BoxFuture<'_, Option<Reply>> {
        async move { self.connection(to, &urls).await?.ask(&RequestMessage { from, to, call }).await }.boxed()
    }
}

/// A connection to a peer. It can carry many concurrent requests.
#[derive(Clone)]
struct Connection {
    requests: mpsc::UnboundedSender<(u64, Bytes)>,
    pending: Arc<Mutex<Pending>>,
}

#[derive(Default)]
struct Pending {
    last: u64,
    waiting: BTreeMap<u64, oneshot::Sender<Bytes>>,
    closed: bool,
}

impl Connection {
    fn open(stream: AnyStream) -> Connection {
        let (requests, sent) = mpsc::unbounded_channel();
        let connection = Connection { requests, pending: Arc::default() };
        let (reader, writer) = tokio::io::split(stream);
        let pending = connection.pending.clone();
        labkit_sim::spawn(async move {
            tokio::select! {
                biased;
                // Both tasks end with the connection.
                _ = receive(reader, &pending) => {}
                _ = send(writer, sent) => {}
            }
            let mut pending = pending.lock();
            pending.closed = true;
            pending.waiting.clear();
        });
        connection
    }

    fn is_closed(&self) -> bool {
        self.pending.lock().closed
    }

    async fn ask(&self, request: &RequestMessage) -> Option<Reply> {
        let (sender, answer) = oneshot::channel();
        let number = {
            let mut pending = self.pending.lock();
            if pending.closed {
                return None;
            }
            pending.last += 1;
            let number = pending.last;
            pending.waiting.insert(number, sender);
            number
        };
        self.requests.send((number, encode(request))).ok()?;
        decode(&answer.await.ok()?)?
    }
}

/// Passes responses to the waiting requests.
async fn receive(mut reader: ReadHalf<AnyStream>, pending: &Mutex<Pending>) -> io::Result<()> {
    loop {
        let (number, answer) = match tokio::time::timeout(SILENCE_MAX, read_message(&mut reader)).await {
            Ok(message) => message?,
            Err(_silent) if pending.lock().waiting.is_empty() => continue,
            Err(_silent) => return Err(io::ErrorKind::TimedOut.into()),
        };
        if let Some(waiting) = pending.lock().waiting.remove(&number) {
            // The request may have been canceled.
            let _ = waiting.send(answer);
        }
    }
}

async fn send(
    mut writer: WriteHalf<AnyStream>,
    mut messages: mpsc::UnboundedReceiver<(u64, Bytes)>,
) -> io::Result<()> {
    let mut out = BytesMut::new();
    while let Some(message) = messages.recv().await {
        put_message(&mut out, &message);
        while out.len() < MESSAGE_BYTES_MAX
            && let Ok(message) = messages.try_recv()
        {
            put_message(&mut out, &message);
        }
        writer.write_all(&out).await?;
        writer.flush().await?;
        out.clear();
    }
    Ok(())
}

fn put_message(out: &mut BytesMut, (number, content): &(u64, Bytes)) {
    let length = u32::try_from(content.len()).expect("messages are far below 4 GiB");
    out.extend_from_slice(&length.to_le_bytes());
    out.extend_from_slice(&number.to_le_bytes());
    out.extend_from_slice(content);
}

async fn read_message(reader: &mut (impl AsyncRead + Unpin)) -> io::Result<(u64, Bytes)> {
    let length = usize::try_from(reader.read_u32_le().await?).unwrap_or(usize::MAX);
    let number = reader.read_u64_le().await?;
    if length > MESSAGE_BYTES_MAX {
        return Err(io::ErrorKind::InvalidData.into());
    }
    // The buffer grows with the received data, so a peer cannot make us reserve memory by announcing a large message.
    let mut content = Vec::new();
    let read = reader.take(length as u64).read_to_end(&mut content).await?;
    if read < length { Err(io::ErrorKind::UnexpectedEof.into()) } else { Ok((number, content.into())) }
}

fn encode(message: &impl Serialize) -> Bytes {
    postcard::to_vec(message).expect("our own types can be written").into()
}

fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    postcard::from_bytes(bytes).ok()
}

/// Starts answering the calls of a member's peers on `listener`.
pub(super) fn serve(
    cluster: Arc<Cluster>,
    member: Arc<Member>,
    listener: TcpListener,
    tls: Option<Arc<rustls::ServerConfig>>,
) {
    let tls = tls.map(TlsAcceptor::from);
    let component = member.component.clone();
    component.spawn(async move {
        loop {
            let Ok((socket, _)) = listener.accept().await else {
                tokio::time::sleep(ACCEPT_RETRY).await;
                continue;
            };
            let (cluster, member, tls) = (cluster.clone(), member.clone(), tls.clone());
            labkit_sim::spawn(async move {
                // An error means that the peer has disconnected, or that the client is not a peer.
                let _ = serve_connection(&cluster, &member, socket, tls).await;
            });
        }
    });
}

async fn serve_connection(
    cluster: &Arc<Cluster>,
    member: &Arc<Member>,
    socket: TcpStream,
    tls: Option<TlsAcceptor>,
) -> io::Result<()> {
    socket.set_nodelay(true)?;
    let mut stream: AnyStream = match tls {
        None => Box::new(socket),
        Some(tls) => Box::new(tokio::time::timeout(DIAL_TIMEOUT, tls.accept(socket)).await??),
    };
    let mut greeting = [0; GREETING.len()];
    let greeted = async {
        stream.read_exact(&mut greeting).await?;
        stream.read_u64_le().await
    };
    let cluster_id = tokio::time::timeout(DIAL_TIMEOUT, greeted).await??;
    let knows_cluster = cluster_id == cluster.id;
    if greeting != *GREETING || !(knows_cluster || cluster_id == UNKNOWN_CLUSTER) {
        return Ok(());
    }
    let (mut reader, writer) = tokio::io::split(stream);
    let (answers, sent) = mpsc::unbounded_channel();
    let answering = async {
        loop {
            let (number, content) = read_message(&mut reader).await?;
            let Some(RequestMessage { from, to, call }) = decode(&content) else {
                return io::Result::Err(io::ErrorKind::InvalidData.into());
            };
            if !(knows_cluster && to == member.id || matches!(call, Call::Members | Call::HasStarted { .. }))
            {
                return Ok(());
            }
            let (cluster, member, answers) = (cluster.clone(), member.clone(), answers.clone());
            labkit_sim::spawn(async move {
                let reply = answer(&cluster, &member, from, call).await;
                // The peer may have disconnected.
                let _ = answers.send((number, encode(&reply)));
            });
        }
    };
    tokio::select! {
        biased;
        ended = answering => ended,
        ended = send(writer, sent) => ended,
    }
}
