//! Accepts connections, with or without TLS, and closes those that send nothing.

use std::convert::Infallible;
use std::io;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::{Service, service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::Semaphore;
use tokio_rustls::TlsAcceptor;
use warp::filters::BoxedFilter;
use warp::reply::Response;

use crate::background;
use crate::room::Room;
use crate::routes::routes;

const CONNECTIONS_MAX: usize = 8192;
/// The time for a handshake, and for the header of the next request. Pages send a pulse more often.
const IDLE_TIMEOUT: Duration = Duration::from_secs(20);
/// The size of a connection's buffers, which is also the limit for a header.
const BUFFER_MAX: usize = 32 << 10;
/// Number of requests that can wait for the disk at the same time.
const THREADS_MAX: usize = 32;
/// Number of connections that can wait to be accepted. A whole lecture hall connects at once after a restart.
const BACKLOG: u32 = 4096;
/// The pause after the process has run out of file descriptors.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(100);

/// An open port, with the runtime that serves it.
pub struct Listener {
    socket: tokio::net::TcpListener,
    runtime: tokio::runtime::Runtime,
    tls: Option<TlsAcceptor>,
}

impl Listener {
    pub fn bind(address: SocketAddr) -> io::Result<Listener> {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .max_blocking_threads(THREADS_MAX)
            .build()?;
        let socket = runtime.block_on(async {
            let socket = if address.is_ipv4() {
                tokio::net::TcpSocket::new_v4()
            } else {
                tokio::net::TcpSocket::new_v6()
            }?;
            socket.set_reuseaddr(true)?;
            socket.bind(address)?;
            socket.listen(BACKLOG)
        })?;
        Ok(Listener { socket, runtime, tls: None })
    }

    /// Serves HTTPS with a chain of certificates and its key, both in PEM.
    pub fn use_certificate(&mut self, chain: &Path, key: &Path) -> io::Result<()> {
        let named = |path: &Path, error| io::Error::other(format!("{}: {error}", path.display()));
        let certificates = CertificateDer::pem_file_iter(chain)
            .and_then(Iterator::collect)
            .map_err(|error| named(chain, error))?;
        let key = PrivateKeyDer::from_pem_file(key).map_err(|error| named(key, error))?;
        let builder = ServerConfig::builder_with_provider(Arc::new(labkit_pki::tls::provider()));
        let builder = builder.with_safe_default_protocol_versions().map_err(io::Error::other)?;
        let config =
            builder.with_no_client_auth().with_single_cert(certificates, key).map_err(io::Error::other)?;
        self.tls = Some(TlsAcceptor::from(Arc::new(config)));
        Ok(())
    }

    pub fn address(&self) -> io::Result<SocketAddr> {
        self.socket.local_addr()
    }

    /// Serves a class until the process ends. No shutdown is needed, because every reply follows its write.
    pub fn serve(self, room: Room) -> io::Result<Infallible> {
        let room = Arc::new(room);
        background::start(&room)?;
        let routes = routes(room);
        let connections = Arc::new(Semaphore::new(CONNECTIONS_MAX));
        self.runtime.block_on(async {
            loop {
                let permit = Arc::clone(&connections).acquire_owned().await;
                let Ok((stream, peer)) = self.socket.accept().await else {
                    tokio::time::sleep(ACCEPT_RETRY_DELAY).await;
                    continue;
                };
                // Without this option, replies are only slower.
                let _ = stream.set_nodelay(true);
                let routes = routes.clone();
                let tls = self.tls.clone();
                tokio::spawn(async move {
                    match tls {
                        None => serve(stream, peer, routes).await,
                        Some(tls) => serve_tls(&tls, stream, peer, routes).await,
                    }
                    drop(permit);
                });
            }
        })
    }
}

/// Serves a connection after its TLS handshake. If that fails or takes too long, the connection is closed.
async fn serve_tls(
    tls: &TlsAcceptor,
    stream: tokio::net::TcpStream,
    peer: SocketAddr,
    routes: BoxedFilter<(Response,)>,
) {
    if let Ok(Ok(stream)) = tokio::time::timeout(IDLE_TIMEOUT, tls.accept(stream)).await {
        serve(stream, peer, routes).await;
    }
}

async fn serve(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    peer: SocketAddr,
    routes: BoxedFilter<(Response,)>,
) {
    let mut builder = http1::Builder::new();
    builder.timer(TokioTimer::new()).header_read_timeout(IDLE_TIMEOUT).max_buf_size(BUFFER_MAX);
    let routes = TowerToHyperService::new(warp::service(routes));
    let service = service_fn(|mut request: hyper::Request<Incoming>| {
        request.extensions_mut().insert(peer);
        routes.call(request)
    });
    // A broken connection concerns only its client.
    let _ = builder.serve_connection(TokioIo::new(stream), service).await;
}
