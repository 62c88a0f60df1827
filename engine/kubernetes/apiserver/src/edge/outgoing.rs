//! Requests from the API server to programs on this computer: webhooks with a `url`. In virtual time there are no
//! sockets, so every connection is refused.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::sync::Arc;

use bytes::Bytes;
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper::client::conn::http1;
use hyper_util::rt::TokioIo;
use labkit_client::Request;
use labkit_sim::{Clock, Pace};
use rustls::client::danger::{ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::{ClientConfig, Error};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

use super::signatures::verify_signatures;
use crate::outbound::webhooks::outgoing_request::Credentials;
use crate::outbound::webhooks::{RESPONSE_BYTES_MAX, WebhookResponse, certificates, response_too_large};

/// Sends a request over HTTPS and reads the response. Errors have Go's text.
pub(crate) async fn send(
    clock: &Clock,
    ca_bundle: &[u8],
    credentials: &Credentials,
    request: Request,
) -> Result<WebhookResponse, String> {
    let uri = request.uri().clone();
    let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
    let port = uri.port_u16().unwrap_or(443);
    let stream = connect(clock, host, port).await?;
    let _ = stream.set_nodelay(true);
    let connector = TlsConnector::from(Arc::new(tls(clock, host, ca_bundle, credentials)?));
    let name = ServerName::try_from(host.to_owned()).map_err(|error| error.to_string())?;
    let stream = connector.connect(name, stream).await.map_err(|error| handshake_error(&error))?;
    let (mut sender, connection) =
        http1::handshake(TokioIo::new(stream)).await.map_err(|error| error.to_string())?;
    labkit_sim::spawn(async move {
        // The sender receives the error, too.
        let _ = connection.await;
    });
    let (mut parts, body) = request.into_parts();
    if let Some(authority) = uri.authority().and_then(|authority| authority.as_str().parse().ok()) {
        parts.headers.insert(http::header::HOST, authority);
    }
    parts.uri = uri.path_and_query().map_or("/", |target| target.as_str()).parse().unwrap_or_default();
    let response = sender.send_request(http::Request::from_parts(parts, Full::new(body))).await;
    let response = response.map_err(|_| "EOF".to_owned())?;
    let code = response.status().as_u16();
    let body = Limited::new(response.into_body(), RESPONSE_BYTES_MAX).collect().await;
    let body: Bytes = body
        .map_err(|error| {
            if error.is::<LengthLimitError>() { response_too_large() } else { "unexpected EOF".to_owned() }
        })?
        .to_bytes();
    Ok(WebhookResponse { code, body })
}

/// Connects to a port of this computer. Nothing else outside of the cluster can be reached.
async fn connect(clock: &Clock, host: &str, port: u16) -> Result<TcpStream, String> {
    let addresses: Vec<IpAddr> = match host.parse::<IpAddr>() {
        Ok(address) if address.is_loopback() => vec![address],
        Ok(address) => return Err(format!("dial tcp {address}:{port}: connect: no route to host")),
        Err(_) if host.eq_ignore_ascii_case("localhost") => {
            vec![Ipv6Addr::LOCALHOST.into(), Ipv4Addr::LOCALHOST.into()]
        }
        Err(_) => return Err(format!("dial tcp: lookup {host}: no such host")),
    };
    if clock.pace() == Pace::Wall {
        for address in &addresses {
            if let Ok(stream) = TcpStream::connect((*address, port)).await {
                return Ok(stream);
            }
        }
    }
    let last = addresses.last().map(|address| std::net::SocketAddr::new(*address, port).to_string());
    Err(format!("dial tcp {}: connect: connection refused", last.unwrap_or_default()))
}

fn tls(
    clock: &Clock,
    host: &str,
    ca_bundle: &[u8],
    credentials: &Credentials,
) -> Result<ClientConfig, String> {
    let provider = Arc::new(labkit_pki::tls::provider());
    let verifier =
        BundleVerifier { clock: clock.clone(), host: host.to_owned(), ca_bundle: ca_bundle.to_vec() };
    let builder = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let builder = builder.map_err(|error| error.to_string())?;
    let builder = builder.dangerous().with_custom_certificate_verifier(Arc::new(verifier));
    let Some((certificate, key)) = &credentials.certificate else { return Ok(builder.with_no_client_auth()) };
    let key = PrivateKeyDer::from_pem_slice(key.as_bytes()).map_err(|error| error.to_string())?;
    let certificates = certificates::parse(certificate.as_bytes());
    builder.with_client_auth_cert(certificates, key).map_err(|error| error.to_string())
}

/// Returns the text of [`certificates::verify`], or of the connection's error.
fn handshake_error(error: &std::io::Error) -> String {
    match error.get_ref().and_then(|inner| inner.downcast_ref::<Error>()) {
        Some(Error::General(text)) => text.clone(),
        Some(Error::InvalidMessage(_)) => "http: server gave HTTP response to HTTPS client".to_owned(),
        Some(other) => format!("remote error: tls: {other}"),
        None => "EOF".to_owned(),
    }
}

/// Accepts the certificates that [`certificates::verify`] accepts.
struct BundleVerifier {
    clock: Clock,
    host: String,
    ca_bundle: Vec<u8>,
}

impl fmt::Debug for BundleVerifier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BundleVerifier").field("host", &self.host).finish_non_exhaustive()
    }
}

impl ServerCertVerifier for BundleVerifier {
    fn verify_server_cert(
        &self,
        own: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let presented: Vec<CertificateDer<'_>> = [own].into_iter().chain(intermediates).cloned().collect();
        // The certificate was made by this computer's clock, perhaps after the date of a resumed lab.
        let now = self.clock.now() + self.clock.behind_host();
        certificates::verify(&presented, &self.ca_bundle, &self.host, now).map_err(Error::General)?;
        Ok(ServerCertVerified::assertion())
    }

    verify_signatures!();
}
