//! TLS connections.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use hyper::body::Incoming;
use hyper::rt::Executor;
use hyper::server::conn::{http1, http2};
use hyper_util::rt::{TokioIo, TokioTimer};
use labkit_client::{RemoteAddress, Transport};
use labkit_sim::{Component, World};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;

use super::clients::{Lost, OutsideClients};
use super::http::{self, Service};
use super::server_tls::ServerTls;
use crate::auth::authn::client_certificate::ClientCertificate;
use crate::metrics::requests::FailedHandshake;

/// Pause after an error of `accept`.
const ACCEPT_PAUSE: Duration = Duration::from_millis(10);

/// Maximum time for a TLS handshake, and for an idle connection to send the next request. Upstream's
/// `ReadHeaderTimeout` and `IdleTimeout`.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(32);
const IDLE_TIMEOUT: Duration = Duration::from_secs(90);

/// Accepts connections. Spawn this in the server's component; it never returns.
pub fn serve(
    world: World,
    transport: Transport,
    listener: TcpListener,
    tls: ServerTls,
    clients: Option<Arc<dyn OutsideClients>>,
) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let server = own_name();
        let service = http::service(world.clone(), server, transport.clone(), clients);
        loop {
            let stream = accept(&listener).await;
            labkit_sim::spawn(connection(
                world.clone(),
                tls.clone(),
                stream,
                service.clone(),
                transport.clone(),
            ));
        }
    })
}

/// Selects the server for a connection.
type PickServer = dyn Fn() -> Option<(Component, Transport, ServerTls)> + Send;

/// A layer 4 load balancer: passes each connection to the server that `pick` returns with its TLS configuration, and runs
/// it in that server's component. Closes the connection if `pick` returns `None`.
pub fn load_balance(
    world: World,
    pick: Box<PickServer>,
    listener: TcpListener,
    clients: Arc<dyn OutsideClients>,
) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        loop {
            let stream = accept(&listener).await;
            if let Some((server, transport, tls)) = pick() {
                let service = http::service(
                    world.clone(),
                    server.name().into(),
                    transport.clone(),
                    Some(clients.clone()),
                );
                server.spawn(connection(world.clone(), tls, stream, service, transport));
            }
        }
    })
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

async fn connection(world: World, tls: ServerTls, stream: TcpStream, service: Service, transport: Transport) {
    let _ = stream.set_nodelay(true);
    let Ok(client) = stream.peer_addr() else { return };
    if !world.admits(client, stream.local_addr()).await {
        return;
    }
    let address = RemoteAddress(client.ip());
    world.clock().acceleration_ended().await;
    // If the handshake fails, TLS itself sends the client an alert.
    let handshake =
        tokio::time::timeout(HANDSHAKE_TIMEOUT, TlsAcceptor::from(tls.config).accept(stream)).await;
    let Ok(Ok(stream)) = handshake else {
        let mut notice = labkit_client::Request::default();
        notice.extensions_mut().insert(FailedHandshake);
        let Ok(_) = tower::ServiceExt::oneshot(transport, notice).await;
        return;
    };
    let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
    let certificate = ClientCertificate::new(chain, &tls.clients, world.clock().now())
        .map(|certificate| certificate.backdated(world.clock().behind_host()));
    let service = hyper::service::service_fn(move |mut request: ::http::Request<Incoming>| {
        request.extensions_mut().insert(address);
        if let Some(certificate) = &certificate {
            request.extensions_mut().insert(certificate.clone());
        }
        let mut service = service.clone();
        async move {
            let Ok(response) = tower::Service::call(&mut service, request).await;
            // After an error, hyper closes the connection, or resets the stream.
            if response.extensions().get::<Lost>().is_some() {
                Err("the response is lost")
            } else {
                Ok(response)
            }
        }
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
