//! gRPC client for any etcd v3 cluster, of labkit or of a real etcd. Counterpart of `clientv3`. Like [`crate::Client`],
//! it uses one member until that member fails. It retries reads at other members, but retries writes only if nothing
//! was sent. The world must run at wall-clock pace, because the server uses real time.

use std::error::Error;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures::future::{BoxFuture, ready, select_ok};
use futures::stream::BoxStream;
use futures::{FutureExt, StreamExt};
use hyper::http::uri::PathAndQuery;
use labkit_sim::Component;
use tokio::sync::oneshot;
use tonic::client::Grpc;
use tonic::metadata::MetadataValue;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint as Dial, Identity};
use tonic::{ConnectError, Status, Streaming};

use super::codec::{BytesCodec, decode, encode};
use super::etcdserverpb::{self as pb, watch_request::RequestUnion};
use super::send::send;
use crate::api::*;
use crate::change::PendingWrite;
use crate::client::{BackOff, DEADLINE, expect_response, is_repeatable};
use crate::command_line::is_change;
use crate::error::{Code, EtcdError};
use crate::payload;
use crate::watch::{KEEPALIVE_TIME, KEEPALIVE_TIMEOUT};

/// URLs of a cluster, and the client's TLS files.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Endpoints {
    /// URLs such as `http://127.0.0.1:2379`, or `https` if `tls` is set.
    pub urls: Vec<String>,
    pub tls: Option<ClientTls>,
}

/// Certificates for `https`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClientTls {
    /// Certificate of the authority that signed the members' certificates.
    pub ca_pem: String,
    /// The client's certificate and key, if the members ask for one.
    pub identity: Option<(String, String)>,
}

/// Reason why endpoints are invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidEndpoints {
    #[error("no endpoint is named")]
    None,
    #[error("{0:?} is no URL of an endpoint: want http://HOST:PORT or https://HOST:PORT")]
    Url(String),
    #[error("{0:?} needs the certificate of its authority")]
    NoAuthority(String),
    #[error("{url:?}: {reason}")]
    Tls { url: String, reason: String },
}

/// A client of an external cluster. Clones share the selected member and the connections.
#[derive(Debug, Clone)]
pub struct Client {
    component: Component,
    members: Arc<[Remote]>,
    /// Number of times the client switched to another member.
    switches: Arc<AtomicUsize>,
    deadline: Duration,
}

/// An endpoint. The client connects when it first needs it.
#[derive(Debug, Clone)]
struct Remote {
    url: String,
    dial: Dial,
    channel: Channel,
}

/// Runs the tasks of a connection in the client's component, so that a kill also ends the connection.
#[derive(Debug, Clone)]
struct InComponent(Component);

impl hyper::rt::Executor<Pin<Box<dyn Future<Output = ()> + Send>>> for InComponent {
    fn execute(&self, future: Pin<Box<dyn Future<Output = ()> + Send>>) {
        drop(self.0.spawn(future));
    }
}

impl Endpoints {
    /// Checks whether the endpoints are valid. Does not connect to them.
    pub fn check(&self) -> Result<(), InvalidEndpoints> {
        if self.urls.is_empty() {
            return Err(InvalidEndpoints::None);
        }
        self.urls.iter().try_for_each(|url| self.dial(url).map(drop))
    }

    fn dial(&self, url: &str) -> Result<Dial, InvalidEndpoints> {
        let bad = || InvalidEndpoints::Url(url.to_owned());
        let dial = Dial::from_shared(url.to_owned()).map_err(|_| bad())?;
        dial.uri().port().ok_or_else(bad)?;
        let dial = dial
            .connect_timeout(KEEPALIVE_TIMEOUT)
            .http2_keep_alive_interval(KEEPALIVE_TIME)
            .keep_alive_timeout(KEEPALIVE_TIMEOUT)
            .keep_alive_while_idle(true)
            .tcp_nodelay(true);
        match dial.uri().scheme_str() {
            Some("http") => Ok(dial),
            Some("https") => {
                let tls = self.tls.as_ref().ok_or_else(|| InvalidEndpoints::NoAuthority(url.to_owned()))?;
                let config = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(&tls.ca_pem));
                let config = match &tls.identity {
                    Some((certificate, key)) => config.identity(Identity::from_pem(certificate, key)),
                    None => config,
                };
                let failed = |error: tonic::transport::Error| {
                    let reason = error.source().map_or_else(|| error.to_string(), ToString::to_string);
                    InvalidEndpoints::Tls { url: url.to_owned(), reason }
                };
                dial.tls_config(config).map_err(failed)
            }
            _ => Err(bad()),
        }
    }
}

impl Client {
    /// Creates a client that belongs to `component` and ends with it.
    pub fn new(component: &Component, endpoints: &Endpoints) -> Result<Client, InvalidEndpoints> {
        endpoints.check()?;
        let remote = |url: &String| {
            let dial = endpoints.dial(url)?.executor(InComponent(component.clone()));
            let name = url.split_once("://").map_or(&url[..], |(_, name)| name).to_owned();
            Ok(Remote { url: name, channel: dial.connect_lazy(), dial })
        };
        let members = endpoints.urls.iter().map(remote).collect::<Result<_, _>>()?;
        Ok(Client { component: component.clone(), members, switches: Arc::default(), deadline: DEADLINE })
    }

    /// Returns the client with another deadline per request.
    pub fn with_deadline(self, deadline: Duration) -> Client {
        Client { deadline, ..self }
    }

    /// Connects to all members at once, and selects the one that responds first. The error says why none did.
    pub(crate) async fn connect(&mut self, within: Duration) -> Result<(), String> {
        let mut members = self.members.to_vec();
        let attempts = members.clone().into_iter().enumerate().map(|(index, member)| {
            Box::pin(async move {
                member.dial.connect().await.map(|channel| (index, channel)).map_err(|error| {
                    let reason = causes(&error).last().map_or_else(String::new, ToString::to_string);
                    format!("cannot connect to {}: {reason}", member.url)
                })
            })
        });
        let first = tokio::time::timeout(within, select_ok(attempts)).await;
        let ((index, channel), _) =
            first.map_err(|_elapsed| "no endpoint responded in time".to_owned())??;
        members[index].channel = channel;
        self.members = members.into();
        self.switches.store(index, Ordering::Relaxed);
        Ok(())
    }

    pub async fn range(&self, r: RangeRequest) -> Result<RangeResponse, EtcdError> {
        expect_response!(self.call(Request::Range(r)).await, Range)
    }

    pub async fn put(&self, r: PutRequest) -> Result<PutResponse, EtcdError> {
        expect_response!(self.call(Request::Put(r)).await, Put)
    }

    pub async fn delete_range(&self, r: DeleteRangeRequest) -> Result<DeleteRangeResponse, EtcdError> {
        expect_response!(self.call(Request::DeleteRange(r)).await, DeleteRange)
    }

    pub async fn txn(&self, r: TxnRequest) -> Result<TxnResponse, EtcdError> {
        expect_response!(self.call(Request::Txn(r)).await, Txn)
    }

    pub async fn compact(&self, revision: i64) -> Result<CompactionResponse, EtcdError> {
        expect_response!(self.call(Request::Compact { revision }).await, Compact)
    }

    /// Grants a lease of `ttl` seconds. If `id` is 0, the member chooses an id.
    pub async fn lease_grant(&self, id: i64, ttl: i64) -> Result<LeaseGrantResponse, EtcdError> {
        expect_response!(self.call(Request::LeaseGrant { id, ttl }).await, LeaseGrant)
    }

    /// Renews a lease once.
    pub async fn lease_keep_alive(&self, id: i64) -> Result<LeaseKeepAliveResponse, EtcdError> {
        expect_response!(self.call(Request::LeaseKeepAlive { id }).await, LeaseKeepAlive)
    }

    /// Creates a watch. Returns when a member has created it; the first response has `created` set.
    pub fn watch(&self, r: WatchRequest) -> BoxFuture<'_, Result<Watcher, EtcdError>> {
        Box::pin(async move {
            let begun = tokio::time::timeout(self.deadline, Watcher::begin(self.clone(), r)).await;
            begun.map_err(|_elapsed| EtcdError::DeadlineExceeded)
        })
    }

    fn member(&self) -> (usize, &Remote) {
        let switches = self.switches.load(Ordering::Relaxed);
        (switches, &self.members[switches % self.members.len()])
    }

    /// Switches to the next member, unless a clone has already done so. After the last member the client waits.
    async fn next_member(&self, switches: usize, back_off: &mut BackOff) {
        let _ = self.switches.compare_exchange(switches, switches + 1, Ordering::Relaxed, Ordering::Relaxed);
        if (switches + 1).is_multiple_of(self.members.len()) {
            back_off.wait().await;
        }
    }

    pub(crate) fn call(&self, request: Request) -> BoxFuture<'_, Answer> {
        Box::pin(async move {
            let _in_flight = self.component.world().clock().external_request();
            match tokio::time::timeout(self.deadline, self.attempts(request)).await {
                Ok(answer) => answer,
                Err(_elapsed) => {
                    self.switches.fetch_add(1, Ordering::Relaxed);
                    Err(EtcdError::DeadlineExceeded)
                }
            }
        })
    }

    async fn attempts(&self, request: Request) -> Answer {
        let trace = self.component.world().trace();
        let (_, response) = payload::names(&request);
        let is_write = is_change(&request);
        let repeatable = is_repeatable(&request);
        let mut back_off = BackOff::default();
        loop {
            let (switches, member) = self.member();
            let sent = trace.record(self.component.name(), &member.url, payload::request(&request));
            let write = is_write.then(PendingWrite::begin);
            let (answer, was_sent) = match send(member.channel.clone(), request.clone()).await {
                Ok(response) => (Ok(response), true),
                Err(status) => {
                    let (error, was_sent) = failure(&status, member);
                    (Err(error), was_sent)
                }
            };
            if let Some(write) = write {
                write.finish(&answer);
            }
            let message = payload::answer(response, is_write, &answer);
            trace.record_caused(&member.url, self.component.name(), Some(sent), message);
            match answer {
                Err(error) if error.code() == Code::Unavailable => {
                    self.next_member(switches, &mut back_off).await;
                    if was_sent && !repeatable && error != EtcdError::NoLeader {
                        return Err(error);
                    }
                }
                answer => return answer,
            }
        }
    }
}

/// Waits until the channel can take a call.
async fn ready_client(channel: Channel) -> Result<Grpc<Channel>, Status> {
    let mut grpc = Grpc::new(channel).max_decoding_message_size(usize::MAX);
    grpc.ready().await.map_err(|error| Status::unknown(format!("Service was not ready: {error}")))?;
    Ok(grpc)
}

/// Calls a method with one request and one response.
pub(super) fn unary(
    channel: Channel,
    path: &'static str,
    request: Bytes,
) -> BoxFuture<'static, Result<Bytes, Status>> {
    Box::pin(async move {
        let (request, path) = (tonic::Request::new(request), PathAndQuery::from_static(path));
        Ok(ready_client(channel).await?.unary(request, path, BytesCodec).await?.into_inner())
    })
}

/// Calls a method with streams of requests and responses.
pub(super) fn streaming(
    channel: Channel,
    path: &'static str,
    requests: tonic::Request<BoxStream<'static, Bytes>>,
) -> BoxFuture<'static, Result<Streaming<Bytes>, Status>> {
    async fn call(
        channel: Channel,
        path: PathAndQuery,
        requests: tonic::Request<impl futures::Stream<Item = Bytes> + Send + 'static>,
    ) -> Result<Streaming<Bytes>, Status> {
        Ok(ready_client(channel).await?.streaming(requests, path, BytesCodec).await?.into_inner())
    }
    Box::pin(call(channel, PathAndQuery::from_static(path), requests))
}

/// Returns the next response of a watch, or `None` at the end of the stream.
pub(super) async fn watch_response(
    stream: &mut Streaming<Bytes>,
) -> Result<Option<pb::WatchResponse>, Status> {
    stream.message().await?.map(decode).transpose()
}

/// Converts the error of a failed call. Also returns whether the request may have reached the member.
fn failure(status: &Status, member: &Remote) -> (EtcdError, bool) {
    let Some(source) = status.source() else {
        return (EtcdError::from_status(status.code() as i32, status.message()), true);
    };
    let Some(connect) = causes(source).find_map(|error| error.downcast_ref::<ConnectError>()) else {
        return (EtcdError::ConnectionLost, true);
    };
    let reason = causes(&*connect.0).last().map_or_else(String::new, ToString::to_string);
    let error = if reason.contains("refused") {
        EtcdError::Refused { member: format!("tcp {}", member.url) }
    } else {
        EtcdError::Other {
            code: Code::Unavailable,
            message: format!("connection error: desc = \"transport: {reason}\""),
        }
    };
    (error, false)
}

/// Returns an error and its chain of causes.
fn causes<'a>(error: &'a (dyn Error + 'static)) -> impl Iterator<Item = &'a (dyn Error + 'static)> {
    std::iter::successors(Some(error), |error| (*error).source())
}

/// Receiving end of a watch, which has its own stream. Dropping it cancels the watch.
#[derive(Debug)]
pub struct Watcher {
    client: Client,
    /// The request with which the watch continues at another endpoint: it starts after the last received event.
    request: WatchRequest,
    stream: Stream,
    switches: usize,
    created: Option<WatchResponse>,
    ended: bool,
}

/// The stream of responses. Dropping it also ends the stream of requests, so the member stops sending.
#[derive(Debug)]
struct Stream {
    answers: Streaming<Bytes>,
    _open: oneshot::Sender<()>,
}

impl Watcher {
    async fn begin(client: Client, mut request: WatchRequest) -> Watcher {
        let (stream, switches, created) = open(&client, &request).await;
        if request.start_revision == 0 {
            request.start_revision = created.header.revision + 1;
        }
        let ended = created.canceled;
        Watcher { client, request, stream, switches, created: Some(created), ended }
    }

    /// Like [`crate::Watcher::next`].
    pub async fn next(&mut self) -> Option<Result<WatchResponse, EtcdError>> {
        if let Some(created) = self.created.take() {
            return Some(Ok(created));
        }
        if self.ended {
            return None;
        }
        loop {
            let Ok(Some(response)) = watch_response(&mut self.stream.answers).await else {
                self.client.next_member(self.switches, &mut BackOff::default()).await;
                let created;
                (self.stream, self.switches, created) = open(&self.client, &self.request).await;
                if created.canceled {
                    self.ended = true;
                    return Some(Ok(created));
                }
                continue;
            };
            let response = WatchResponse::from(response);
            if let Some(last) = response.events.last() {
                self.request.start_revision = last.kv.mod_revision + 1;
            }
            self.ended = response.canceled;
            let Client { component, members, .. } = &self.client;
            let from = &members[self.switches % members.len()].url;
            component.world().trace().record(from, component.name(), payload::watch_response(&response));
            return Some(Ok(response));
        }
    }
}

/// Opens the watch at the first member that accepts it.
async fn open(client: &Client, request: &WatchRequest) -> (Stream, usize, WatchResponse) {
    let mut back_off = BackOff::default();
    loop {
        let (switches, member) = client.member();
        let message = payload::watch(request);
        client.component.world().trace().record(client.component.name(), &member.url, message);
        let opened = open_at(member.channel.clone(), request.clone());
        if let Ok(Ok(Some((stream, created)))) = tokio::time::timeout(KEEPALIVE_TIMEOUT, opened).await {
            return (stream, switches, created);
        }
        client.next_member(switches, &mut back_off).await;
    }
}

async fn open_at(channel: Channel, request: WatchRequest) -> Result<Option<(Stream, WatchResponse)>, Status> {
    let create = pb::WatchRequest { request_union: Some(RequestUnion::CreateRequest(request.into())) };
    let (open, ended) = oneshot::channel();
    let requests =
        futures::stream::iter([encode(&create)]).chain(ended.into_stream().filter_map(|_| ready(None)));
    let mut requests = tonic::Request::new(requests.boxed());
    requests.metadata_mut().insert("hasleader", MetadataValue::from_static("true"));
    let mut answers = streaming(channel, "/etcdserverpb.Watch/Watch", requests).await?;
    let created = watch_response(&mut answers).await?;
    Ok(created.map(|created| (Stream { answers, _open: open }, created.into())))
}
