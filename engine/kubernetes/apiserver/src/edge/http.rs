//! The HTTP server. Requests are read completely, up to the size limit, before the API server handles them. Requests
//! and responses are recorded in the trace, like those of clients in this process.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::{Buf, BytesMut};
use futures::{Stream, StreamExt};
use http::header::{CACHE_CONTROL, DATE};
use http::{HeaderMap, HeaderValue, Method};
use hyper::body::Incoming;
use hyper::upgrade::OnUpgrade;
use jiff::fmt::rfc2822::DateTimePrinter;
use labkit_api::Status;
use labkit_client::link::{HttpRequest, WatchEventRecord, refusing};
use labkit_client::{
    Body, Caller, Chunk, Disturbance, ReadInServer, RemoteAddress, Request, Response, Transport,
};
use labkit_sim::{RecordId, World, caused_by, effects};
use parking_lot::Mutex;
use tower::ServiceExt;
use tower::util::BoxCloneSyncService;
use warp::filters::path::FullPath;
use warp::{Filter, Reply};

use super::clients::{Lost, OutsideClients, Way};
use super::websocket::UpgradeRequest;
use crate::audit;
use crate::auth::authn::client_certificate::ClientCertificate;
use crate::codec::decode::BODY_BYTES_MAX;

/// `--request-timeout`: how long a client may take to send the body.
const BODY_TIMEOUT: Duration = Duration::from_secs(60);

/// The service that handles the requests of a connection.
pub(super) type Service = BoxCloneSyncService<http::Request<Incoming>, warp::reply::Response, Infallible>;

#[derive(Debug, Clone)]
struct HttpsServer {
    world: World,
    /// Name of the server's component in the trace.
    server: Arc<str>,
    transport: Transport,
    clients: Option<Arc<dyn OutsideClients>>,
}

/// Data that the connection attaches to each request.
struct Connection {
    certificate: Option<ClientCertificate>,
    address: Option<RemoteAddress>,
    /// The connection itself, if the client requests an upgrade.
    upgrade: Option<OnUpgrade>,
}

/// Wraps the transport in an HTTP service.
pub(super) fn service(
    world: World,
    server: Arc<str>,
    transport: Transport,
    clients: Option<Arc<dyn OutsideClients>>,
) -> Service {
    let edge = HttpsServer { world, server, transport, clients };
    let query = warp::query::raw().or(warp::any().map(String::new)).unify();
    let certificate = warp::ext::optional::<ClientCertificate>();
    let address = warp::ext::optional::<RemoteAddress>();
    let connection = certificate.and(address).and(warp::ext::optional::<OnUpgrade>());
    let connection =
        connection.map(|certificate, address, upgrade| Connection { certificate, address, upgrade });
    let filter =
        warp::method()
            .and(warp::path::full())
            .and(query)
            .and(warp::header::headers_cloned())
            .and(warp::body::stream())
            .and(connection)
            .and_then(move |method, path: FullPath, query, headers, body, connection| {
                let edge = edge.clone();
                async move {
                    Ok::<_, Infallible>(edge.exchange(method, path, query, headers, body, connection).await)
                }
            });
    BoxCloneSyncService::new(warp::service(filter.boxed()))
}

impl HttpsServer {
    async fn exchange(
        self,
        method: Method,
        path: FullPath,
        query: String,
        headers: HeaderMap,
        body: impl Stream<Item = Result<impl Buf, warp::Error>> + Send,
        connection: Connection,
    ) -> warp::reply::Response {
        let Connection { certificate, address, upgrade } = connection;
        let offer = UpgradeRequest::from_request(&headers, upgrade);
        // The body usually arrives with the headers. Only slow requests need the timeout, which is boxed to keep this
        // future small.
        let mut reading = std::pin::pin!(read(body));
        let body = match futures::poll!(reading.as_mut()) {
            Poll::Ready(body) => Ok(body),
            Poll::Pending => Box::pin(tokio::time::timeout(BODY_TIMEOUT, reading)).await,
        };
        let body = match body {
            Ok(Some(body)) => body,
            Ok(None) => return error_response(&crate::codec::decode::too_large()),
            Err(_) => {
                let why = "request did not complete within requested timeout - context deadline exceeded";
                return error_response(&crate::storage::error::timeout(why));
            }
        };
        let target =
            if query.is_empty() { path.as_str().to_owned() } else { format!("{}?{query}", path.as_str()) };
        let Ok(mut request) = http::Request::builder().method(method).uri(target).body(body.freeze()) else {
            return http::Response::builder().status(400).body("".into()).expect("the status is valid");
        };
        *request.headers_mut() = headers;
        self.world.clock().acceleration_ended().await;
        let audit_id = audit::id::ensure(&self.world, &mut request);
        request.extensions_mut().insert(ReadInServer);
        request.extensions_mut().insert(address.unwrap_or_default());
        let user =
            certificate.and_then(|certificate| certificate.attach(&mut request, self.world.clock().now()));
        let name = user.unwrap_or_else(|| "system:anonymous".to_owned());
        request.extensions_mut().insert(Caller::default());
        let clock = self.world.clock().clone();
        let mut response = self.handle_with_trace(request, &name, offer).await;
        let headers = response.headers_mut();
        headers.insert(audit::id::AUDIT_ID, audit_id);
        headers.entry(CACHE_CONTROL).or_insert(HeaderValue::from_static("no-cache, private"));
        // By default, hyper adds the host's date.
        if clock.ahead_of_host().as_secs() != 0
            && let Ok(date) = DateTimePrinter::new().timestamp_to_rfc9110_string(&clock.now())
        {
            headers.insert(DATE, date.try_into().expect("a date is ASCII"));
        }
        response
    }

    async fn handle_with_trace(
        self,
        request: Request,
        user: &str,
        offer: UpgradeRequest,
    ) -> warp::reply::Response {
        let mut sent = HttpRequest::of(&request, user);
        let way = self.clients.clone().map(|clients| {
            let sender = clients.identify(&request, &sent);
            Way { world: self.world.clone(), clients, sender, server: self.server.clone() }
        });
        let client = name_in_trace(way.as_ref(), &mut sent);
        let (mut refusal, mut loss) = (None, None);
        if let Some(way) = &way {
            match way.carry_request(&request).await {
                Some(Disturbance::Refuse(status)) => refusal = Some(refusing(status)),
                Some(Disturbance::LoseRequest) => return broken_connection(),
                Some(Disturbance::LoseReply(after)) => loss = Some(after),
                Some(Disturbance::Before(_)) | None => {}
            }
        }
        // A replay has no faults for outside clients, so it must not repeat a request that one has refused.
        if self.world.trace().keeps_bodies() && refusal.is_none() {
            sent = sent.with_full_request(&request);
        }
        let transport = refusal.unwrap_or_else(|| self.transport.clone());
        let response = self.handle(transport, request, &client, &sent).await;
        if let Some(after) = loss {
            after.await;
            return broken_connection();
        }
        if let Some(way) = &way {
            way.carry_response().await;
        }
        self.reply(response, way, client, sent.user_agent, offer)
    }

    async fn handle(
        &self,
        transport: Transport,
        request: Request,
        client: &str,
        sent: &HttpRequest,
    ) -> Response {
        // The guard keeps the clock from being fast-forwarded while a request is handled. Streams take no guard,
        // because they can last for hours.
        let query = request.uri().query().unwrap_or_default();
        let streams = query.contains("watch=") || query.contains("follow=");
        let _in_flight = (!streams).then(|| self.world.clock().external_request());
        let trace = self.world.trace();
        let id = trace.record_caused(client, &self.server, None, sent.clone());
        let handled = effects::observed(sent.effects(), transport.oneshot(request));
        let Ok(response) = caused_by(Some(id), handled).await;
        let code = response.status();
        if sent.method != Method::GET || !code.is_success() {
            trace.record_caused(&self.server, client, Some(id), sent.answered(code));
        }
        response
    }

    fn reply(
        self,
        response: Response,
        way: Option<Way>,
        client: Arc<str>,
        user_agent: Arc<str>,
        offer: UpgradeRequest,
    ) -> warp::reply::Response {
        let (mut parts, body) = response.into_parts();
        let mut reply = match body {
            Body::Full(bytes) => warp::reply::Response::new(bytes.into()),
            Body::Pieces(pieces) => {
                let pieces = futures::stream::iter(pieces.map(Ok::<_, Infallible>));
                warp::reply::stream(SyncStream(Mutex::new(Box::pin(pieces)))).into_response()
            }
            Body::Stream(chunks) => {
                let chunks = match way {
                    Some(way) => way.carry_stream(chunks).boxed(),
                    None => chunks,
                };
                let bytes = chunks.map(move |chunk| {
                    self.record_watch_event(&chunk, &client, &user_agent);
                    Ok::<_, Infallible>(chunk.bytes)
                });
                warp::reply::stream(SyncStream(Mutex::new(Box::pin(bytes)))).into_response()
            }
            Body::Upgraded(pipe) => {
                offer.complete(&mut parts, pipe);
                warp::reply::Response::default()
            }
        };
        *reply.status_mut() = parts.status;
        *reply.headers_mut() = parts.headers;
        reply
    }

    fn record_watch_event(&self, chunk: &Chunk, client: &str, user_agent: &Arc<str>) -> Option<RecordId> {
        let note = WatchEventRecord { note: chunk.note.clone()?, user_agent: user_agent.clone() };
        Some(self.world.trace().record_caused(&self.server, client, chunk.cause, note))
    }
}

/// A client has the name in its User-Agent, unless it runs as a program, which has its own name in both places.
fn name_in_trace(way: Option<&Way>, sent: &mut HttpRequest) -> Arc<str> {
    if let Some(Way { sender, .. }) = way
        && let Some(program) = &sender.program
    {
        sent.user_agent = program.clone();
        return sender.component.clone();
    }
    if sent.user_agent.is_empty() { "client".into() } else { sent.user_agent.clone() }
}

/// Reads the whole body. Returns `None` if it exceeds the size limit or the connection breaks.
async fn read(body: impl Stream<Item = Result<impl Buf, warp::Error>> + Send) -> Option<BytesMut> {
    let mut body = std::pin::pin!(body);
    let mut whole = BytesMut::new();
    while let Some(part) = body.next().await {
        let mut part = part.ok()?;
        if whole.len() + part.remaining() > BODY_BYTES_MAX {
            return None;
        }
        while part.has_remaining() {
            let piece = part.chunk();
            whole.extend_from_slice(piece);
            part.advance(piece.len());
        }
    }
    Some(whole)
}

fn error_response(status: &Status) -> warp::reply::Response {
    let code = http::StatusCode::from_u16(status.code).unwrap_or(http::StatusCode::BAD_REQUEST);
    warp::reply::with_status(warp::reply::json(status), code).into_response()
}

/// Makes a stream `Sync`. Only its owner polls it, so the lock is never contended.
struct SyncStream<S>(Mutex<Pin<Box<S>>>);

impl<S: Stream> Stream for SyncStream<S> {
    type Item = S::Item;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<S::Item>> {
        let stream = self.0.get_mut();
        stream.as_mut().poll_next(context)
    }
}

fn broken_connection() -> warp::reply::Response {
    let mut response = warp::reply::Response::default();
    response.extensions_mut().insert(Lost);
    response
}
