//! TLS connections, and the user in the client's certificate.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use hyper::body::Incoming;
use hyper::rt::Executor;
use hyper::server::conn::{http1, http2};
use hyper_util::rt::{TokioIo, TokioTimer};
use labkit_api::UserInfo;
use labkit_client::{RemoteAddress, Transport};
use labkit_sim::{Clock, Component, World};
use rustls::pki_types::UnixTime;
use rustls::time_provider::TimeProvider;
use sha2::{Digest, Sha256};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;
use x509_parser::prelude::{FromDer, X509Certificate};

use crate::authn::CREDENTIAL_ID;
use crate::edge::http::{self, Service};

/// Pause after an error of `accept`.
const ACCEPT_PAUSE: Duration = Duration::from_millis(10);

/// Maximum time for a TLS handshake, and for an idle connection to send the next request. Upstream's
/// `ReadHeaderTimeout` and `IdleTimeout`.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(32);
const IDLE_TIMEOUT: Duration = Duration::from_secs(90);

/// Accepts connections. Spawn this in the server's component; it never returns. The subject of a trusted client
/// certificate is the user: the CN is the name and each O a group. Clients without a certificate are anonymous.
pub fn serve(
    world: World,
    transport: Transport,
    listener: TcpListener,
    tls: Arc<rustls::ServerConfig>,
) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let server = own_name();
        let acceptor = TlsAcceptor::from(with_lab_clock(&world, &tls));
        let service = http::service(world, server, transport);
        loop {
            let stream = accept(&listener).await;
            let (acceptor, service) = (acceptor.clone(), service.clone());
            labkit_sim::spawn(async move { connection(acceptor, stream, service).await });
        }
    })
}

/// Selects the server for a connection.
type PickServer = dyn Fn() -> Option<(Component, Transport, Arc<rustls::ServerConfig>)> + Send;

/// A layer 4 load balancer: passes each connection to the server that `pick` returns with its TLS configuration, and runs
/// it in that server's component. Closes the connection if `pick` returns `None`.
pub fn load_balance(world: World, pick: Box<PickServer>, listener: TcpListener) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        loop {
            let stream = accept(&listener).await;
            if let Some((server, transport, tls)) = pick() {
                let service = http::service(world.clone(), server.name().into(), transport);
                let acceptor = TlsAcceptor::from(with_lab_clock(&world, &tls));
                server.spawn(async move { connection(acceptor, stream, service).await });
            }
        }
    })
}

/// Returns the configuration with the lab's clock, which decides whether certificates have expired.
fn with_lab_clock(world: &World, tls: &rustls::ServerConfig) -> Arc<rustls::ServerConfig> {
    let mut tls = tls.clone();
    tls.time_provider = Arc::new(WorldTime(world.clock().clone()));
    Arc::new(tls)
}

#[derive(Debug)]
struct WorldTime(Clock);

impl TimeProvider for WorldTime {
    fn current_time(&self) -> Option<UnixTime> {
        let seconds = u64::try_from(self.0.now().as_second()).ok()?;
        Some(UnixTime::since_unix_epoch(Duration::from_secs(seconds)))
    }
}

fn own_name() -> Arc<str> {
    labkit_sim::current_component().map_or("apiserver".into(), |own| own.name().into())
}

/// Accepts the next connection. Errors concern a single client or are temporary, so it tries again.
async fn accept(listener: &TcpListener) -> TcpStream {
    loop {
        match listener.accept().await {
            Ok((stream, _)) => return stream,
            Err(_) => tokio::time::sleep(ACCEPT_PAUSE).await,
        }
    }
}

async fn connection(acceptor: TlsAcceptor, stream: TcpStream, service: Service) {
    let _nagle_is_only_slower = stream.set_nodelay(true);
    let address =
        stream.peer_addr().map_or_else(|_| RemoteAddress::default(), |peer| RemoteAddress(peer.ip()));
    // If the handshake fails, TLS itself sends the client an alert.
    let handshake = tokio::time::timeout(HANDSHAKE_TIMEOUT, acceptor.accept(stream)).await;
    let Ok(Ok(stream)) = handshake else { return };
    let certificates = stream.get_ref().1.peer_certificates();
    let user =
        certificates.and_then(|certificates| certificates.first()).and_then(|certificate| user(certificate));
    let service = hyper::service::service_fn(move |mut request: ::http::Request<Incoming>| {
        request.extensions_mut().insert(address);
        if let Some(user) = &user {
            request.extensions_mut().insert(user.clone());
        }
        let mut service = service.clone();
        async move { tower::Service::call(&mut service, request).await }
    });
    // ALPN selects the HTTP version. Detecting it from the first bytes would wait forever on a connection that sends
    // nothing.
    let speaks_http2 = stream.get_ref().1.alpn_protocol() == Some(b"h2");
    let stream = TokioIo::new(stream);
    let connection = if speaks_http2 {
        http2::Builder::new(ComponentExecutor).serve_connection(stream, service).await
    } else {
        let mut builder = http1::Builder::new();
        builder.timer(TokioTimer::new()).header_read_timeout(IDLE_TIMEOUT);
        builder.serve_connection(stream, service).with_upgrades().await
    };
    drop(connection);
}

/// Runs hyper's tasks in the server's component.
#[derive(Debug, Clone, Copy)]
struct ComponentExecutor;

impl<F> Executor<F> for ComponentExecutor
where
    F: Future + Send + 'static,
    F::Output: Send + 'static,
{
    fn execute(&self, future: F) {
        labkit_sim::spawn(future);
    }
}

/// Converts a certificate's subject to a user: the CN is the name and each O a group.
fn user(der: &[u8]) -> Option<UserInfo> {
    let (_, certificate) = X509Certificate::from_der(der).ok()?;
    let subject = certificate.subject();
    let name = subject.iter_common_name().last()?.as_str().ok()?;
    let groups: Vec<&str> = subject.iter_organization().filter_map(|group| group.as_str().ok()).collect();
    let mut user = UserInfo::new(name, &groups);
    let id = format!("X509SHA256={:x}", Sha256::digest(der));
    user.extra.insert(CREDENTIAL_ID.to_owned(), vec![id]);
    Some(user)
}
