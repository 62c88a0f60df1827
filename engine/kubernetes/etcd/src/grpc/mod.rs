//! etcd's gRPC API over TCP, with or without TLS, and a client for external clusters. This is the only part of the
//! crate that uses the wire format.
//!
//! - [`kv`], [`watch`], [`lease`], [`cluster`], [`maintenance`], [`auth`], [`lock`], [`election`]: one file per
//!   service.
//! - `http2`: client connections. `methods`: the list of methods, and the router. `codec`: messages as bytes.
//! - `generated/`: the types of the messages in `proto/`, written by `just protos`.
//! - [`session`]: common parts of locks and elections.
//! - [`observe`]: `/health`, `/version` and `/metrics` on the same port.
//! - `metrics`: the body of `/metrics`. `calls`: counters of calls for `/metrics`.
//! - [`wire`]: conversion between protobuf messages and [`crate::api`] on the server.
//! - [`authority`]: support for old clients.
//! - `fuzz`: entry point for the fuzz target (feature `fuzzing`).
//! - [`client`]: client for external clusters; `send` calls the methods for it, `wire_out` converts its messages.

mod auth;
mod authority;
pub(crate) mod calls;
mod client;
mod cluster;
mod codec;
mod election;
#[cfg(any(test, feature = "fuzzing"))]
pub mod fuzz;
mod http2;
mod kv;
mod lease;
mod lock;
mod maintenance;
mod methods;
mod metrics;
mod observe;
mod send;
mod session;
mod watch;
mod wire;
mod wire_out;

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use hyper::header::HeaderMap;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use rustls::pki_types::CertificateDer;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;
use tonic::body::Body;
use tonic::{Code, Status};
use x509_parser::prelude::{FromDer, X509Certificate};

pub use client::{Client, ClientTls, Endpoints, InvalidEndpoints, Watcher};

use crate::api::{Answer, Request};
use crate::cluster::Etcd;
use crate::cluster::shared::Cluster;
use crate::error::{EtcdError, UnknownMember};
use crate::member::Member;
use crate::server::{self, Credentials, NoLeaderPolicy};

mod authpb {
    include!("generated/authpb.rs");
}

mod v3electionpb {
    include!("generated/v3electionpb.rs");
}

mod v3lockpb {
    include!("generated/v3lockpb.rs");
}

mod mvccpb {
    include!("generated/mvccpb.rs");
}

#[cfg(test)]
mod invalid_input;

mod etcdserverpb {
    #![expect(clippy::enum_variant_names, reason = "generated")]
    include!("generated/etcdserverpb.rs");
}

/// Name of external clients in the trace.
const CLIENT: &str = "etcdctl";

/// Maximum size of a received message: etcd's maximum request size plus gRPC's overhead.
const MESSAGE_BYTES_MAX: usize = 1_572_864 + 512 * 1024;

/// Wait after a failed accept.
const ACCEPT_RETRY: Duration = Duration::from_millis(10);

/// Serves a member's clients on `listener` and returns immediately. Serving continues when the member restarts; while
/// it is down, new connections are closed. Connections run in the member's scope, so a kill ends them.
///
/// With `tls`, clients must present a certificate if that configuration requires it.
pub fn serve(
    etcd: &Etcd,
    member: &str,
    listener: TcpListener,
    tls: Option<Arc<rustls::ServerConfig>>,
) -> Result<(), UnknownMember> {
    let name = etcd.cluster.peer(member)?.name;
    let cluster = etcd.cluster.clone();
    let tls = tls.map(|config| TlsAcceptor::from(with_http2(config)));
    labkit_sim::spawn(async move {
        loop {
            let Ok((socket, _)) = listener.accept().await else {
                // The client has disconnected already, or the process has no free file descriptor.
                tokio::time::sleep(ACCEPT_RETRY).await;
                continue;
            };
            // A member that was removed and added again has a new id.
            let Some(member) = cluster.peer(&name).ok().and_then(|peer| cluster.running(peer.id)) else {
                continue;
            };
            let endpoint = Endpoint { cluster: cluster.clone(), member: member.clone(), common_name: None };
            drop(member.component.spawn(connection(socket, tls.clone(), endpoint)));
        }
    });
    Ok(())
}

/// Adds HTTP/2 to the protocols that TLS negotiates, because gRPC clients require it.
fn with_http2(config: Arc<rustls::ServerConfig>) -> Arc<rustls::ServerConfig> {
    let mut config = Arc::unwrap_or_clone(config);
    if config.alpn_protocols.is_empty() {
        config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    }
    Arc::new(config)
}

/// A connection with or without TLS. With one type for both, the HTTP servers are compiled once.
trait Socket: AsyncRead + AsyncWrite + Unpin + Send {}

impl<S: AsyncRead + AsyncWrite + Unpin + Send> Socket for S {}

async fn connection(socket: TcpStream, tls: Option<TlsAcceptor>, mut endpoint: Endpoint) {
    let Ok(client) = socket.peer_addr() else { return };
    if !endpoint.cluster.world.admits(client, socket.local_addr()).await {
        return;
    }
    // Without this option, small responses wait for the client's acknowledgements. An error is ignored, because it only
    // makes responses slower.
    let _ = socket.set_nodelay(true);
    match tls {
        None => http(Box::new(socket), endpoint).await,
        // After a failed handshake, the client has already received a TLS alert.
        Some(tls) => {
            if let Ok(stream) = tls.accept(socket).await {
                let certificates = stream.get_ref().1.peer_certificates();
                endpoint.common_name = certificates.and_then(|chain| common_name(chain.first()?));
                http(Box::new(stream), endpoint).await;
            }
        }
    }
}

/// Returns the last common name in the certificate's subject. It is empty if there is none.
fn common_name(certificate: &CertificateDer<'_>) -> Option<Arc<str>> {
    let (_, certificate) = X509Certificate::from_der(certificate).ok()?;
    let name = certificate.subject().iter_common_name().last().and_then(|name| name.as_str().ok());
    Some(name.unwrap_or_default().into())
}

async fn http(stream: Box<dyn Socket>, endpoint: Endpoint) {
    let mut stream = authority::UrlAuthority::new(stream);
    if stream.is_http2().await {
        return http2::serve(stream, endpoint).await;
    }
    let service = service_fn(move |request: hyper::Request<_>| {
        answer(endpoint.clone(), request.map(Body::new)).map(Ok::<_, Infallible>)
    });
    // An error means that the client has disconnected.
    let _ = http1::Builder::new().serve_connection(TokioIo::new(stream), service).await;
}

/// Handles a gRPC call or a plain HTTP request.
fn answer(endpoint: Endpoint, request: hyper::Request<Body>) -> BoxFuture<'static, hyper::Response<Body>> {
    Box::pin(async move {
        let (head, body) = request.into_parts();
        let head = hyper::Request::from_parts(head, ());
        if let Some(response) = observe::answer(&endpoint, &head).await {
            return response;
        }
        let call = methods::begin_call(&endpoint, head.uri(), head.headers());
        counted(call, methods::route(endpoint, head.map(|()| body)).await)
    })
}

fn counted(call: Option<calls::Call>, response: hyper::Response<Body>) -> hyper::Response<Body> {
    let response = with_go_error_text(response);
    match call {
        Some(call) => call.answered(response),
        None => response,
    }
}

/// tonic rejects messages above the size limit before a service sees them. This replaces its error text with that of
/// gRPC's Go library, which clients expect.
fn with_go_error_text(mut response: hyper::Response<Body>) -> hyper::Response<Body> {
    let Some(status) = Status::from_header_map(response.headers()) else { return response };
    let sizes = status.message().strip_prefix("Error, decoded message length too large: found ");
    let sizes = sizes.and_then(|rest| rest.strip_suffix(" bytes")?.split_once(" bytes, the limit is: "));
    if let Some((found, limit)) = sizes {
        let message = format!("grpc: received message larger than max ({found} vs. {limit})");
        let status = Status::new(Code::ResourceExhausted, message);
        // The message is ASCII text, which is always a valid header.
        let _ = status.add_header(response.headers_mut());
    }
    response
}

/// A member's endpoint for external clients.
#[derive(Debug, Clone)]
struct Endpoint {
    cluster: Arc<Cluster>,
    member: Arc<Member>,
    /// Common name in the client's certificate, if the member asks for certificates.
    common_name: Option<Arc<str>>,
}

impl Endpoint {
    /// Handles a call. The simulated clock does not skip ahead during the call.
    fn call<'a, T>(&'a self, request: &'a tonic::Request<T>, call: Request) -> BoxFuture<'a, Answer> {
        self.call_with_headers(request.metadata().as_ref(), call)
    }

    fn call_with_headers<'a>(&'a self, headers: &'a HeaderMap, call: Request) -> BoxFuture<'a, Answer> {
        Box::pin(async move {
            self.cluster.world.clock().acceleration_ended().await;
            let _in_flight = self.cluster.world.clock().external_request();
            if requires_leader(headers) && self.member.leader().id.is_none() {
                return Err(EtcdError::NoLeader);
            }
            let credentials = self.credentials(headers);
            server::call(
                &self.cluster,
                CLIENT,
                self.member.id,
                call,
                NoLeaderPolicy::WaitForDeadline,
                credentials,
            )
            .await
        })
    }

    /// Returns the client's token and the common name in its certificate.
    fn credentials(&self, headers: &HeaderMap) -> Credentials {
        let token = headers.get("token").and_then(|token| token.to_str().ok()).map(str::to_owned);
        Credentials { token, common_name: self.common_name.clone() }
    }
}

/// Whether the client wants an error instead of waiting for a leader (`WithRequireLeader`).
fn requires_leader(headers: &HeaderMap) -> bool {
    headers.get("hasleader").is_some_and(|value| value == "true")
}

fn status(error: EtcdError) -> Status {
    Status::new(Code::from_i32(error.code() as i32), error.to_string())
}

/// Converts a result with `Response::$variant` to a gRPC result. Panics if the response is another variant.
macro_rules! expect_response {
    ($answer:expr, $variant:ident) => {
        match $answer.map_err(crate::grpc::status)? {
            crate::api::Response::$variant(response) => Ok(tonic::Response::new(response.into())),
            other => unreachable!("the answer fits the request: {other:?}"),
        }
    };
}
use expect_response;
