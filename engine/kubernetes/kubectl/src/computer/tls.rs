//! TLS with the certificates of a kubeconfig, and with Go's error messages. Without an authority in the
//! kubeconfig, those of the operating system are trusted.

use std::io;
use std::sync::Arc;

use labkit_pki::Certificate;
use labkit_sim::Clock;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, InconsistentKeys, RootCertStore,
    SignatureScheme,
};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::connection_error::ConnectionError;
use crate::error::os_message;
use crate::host::Endpoint;

/// The files in which Linux distributions and macOS keep their authorities.
const BUNDLES: [&str; 4] = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
];

pub(super) struct Tls {
    connector: TlsConnector,
    name: ServerName<'static>,
}

impl Tls {
    pub fn new(endpoint: &Endpoint, clock: &Clock) -> Result<Tls, String> {
        let provider = Arc::new(labkit_pki::tls::provider());
        let name = endpoint.server_name.clone().unwrap_or_else(|| endpoint.host.clone());
        let builder =
            ClientConfig::builder_with_provider(provider.clone()).with_safe_default_protocol_versions();
        let builder = builder.expect("ring has the default versions");
        let builder = if endpoint.authority_pem.is_empty() && !endpoint.skips_verification {
            builder.with_root_certificates(system_authorities())
        } else {
            let pem = String::from_utf8_lossy(&endpoint.authority_pem);
            let authorities =
                (!endpoint.skips_verification).then(|| Certificate::parse_all(&pem)).transpose();
            let authorities = authorities
                .map_err(|_| "unable to load root certificates: unable to parse bytes as PEM block")?;
            let verifier = Verifier {
                name: name.clone(),
                authorities,
                clock: clock.clone(),
                provider: provider.clone(),
            };
            builder.dangerous().with_custom_certificate_verifier(Arc::new(verifier))
        };
        let config = if endpoint.certificate_pem.is_empty() {
            builder.with_no_client_auth()
        } else {
            builder
                .with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity(endpoint, &provider)?)))
        };
        let name = ServerName::try_from(name.clone()).map_err(|_| format!("invalid server name {name:?}"))?;
        Ok(Tls { connector: Arc::new(config).into(), name })
    }

    pub async fn connect(&self, stream: TcpStream) -> Result<TlsStream<TcpStream>, ConnectionError> {
        self.connector.connect(self.name.clone(), stream).await.map_err(|error| match cause(&error) {
            Some(Error::General(_) | Error::InvalidCertificate(_)) => {
                ConnectionError::Untrusted(message(&error))
            }
            _ => ConnectionError::Other(message(&error)),
        })
    }
}

fn system_authorities() -> RootCertStore {
    let paths = std::env::var("SSL_CERT_FILE").into_iter().chain(BUNDLES.map(str::to_owned));
    let bundle = paths.flat_map(CertificateDer::pem_file_iter).next();
    let mut authorities = RootCertStore::empty();
    authorities.add_parsable_certificates(bundle.into_iter().flatten().flatten());
    authorities
}

fn identity(endpoint: &Endpoint, provider: &CryptoProvider) -> Result<CertifiedKey, &'static str> {
    let chain: Vec<_> = CertificateDer::pem_slice_iter(&endpoint.certificate_pem).flatten().collect();
    if chain.is_empty() {
        return Err("tls: failed to find any PEM data in certificate input");
    }
    let key = PrivateKeyDer::from_pem_slice(&endpoint.key_pem);
    let key = key.map_err(|_| "tls: failed to find any PEM data in key input")?;
    let key = provider.key_provider.load_private_key(key).map_err(|_| "tls: failed to parse private key")?;
    let identity = CertifiedKey::new(chain, key);
    match identity.keys_match() {
        Err(Error::InconsistentKeys(InconsistentKeys::KeyMismatch)) => {
            Err("tls: private key does not match public key")
        }
        // The server judges the certificate.
        _ => Ok(identity),
    }
}

fn cause(error: &io::Error) -> Option<&Error> {
    error.get_ref()?.downcast_ref()
}

/// Returns Go's text for an error of a connection.
pub(super) fn message(error: &io::Error) -> String {
    match cause(error) {
        Some(Error::General(text)) => format!("tls: failed to verify certificate: {text}"),
        Some(Error::InvalidCertificate(CertificateError::UnknownIssuer)) => {
            "tls: failed to verify certificate: x509: certificate signed by unknown authority".to_owned()
        }
        Some(Error::InvalidCertificate(cause)) => format!("tls: failed to verify certificate: x509: {cause}"),
        Some(Error::InvalidMessage(_)) => "http: server gave HTTP response to HTTPS client".to_owned(),
        Some(other) => format!("remote error: tls: {other}"),
        None if error.kind() == io::ErrorKind::UnexpectedEof => "EOF".to_owned(),
        None => format!("read: {}", os_message(error)),
    }
}

#[derive(Debug)]
struct Verifier {
    name: String,
    /// `None` with `insecure-skip-tls-verify`.
    authorities: Option<Vec<Certificate>>,
    clock: Clock,
    provider: Arc<CryptoProvider>,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        _intermediates: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if let Some(authorities) = &self.authorities {
            let certificate = Certificate::from_der(certificate).map_err(Error::General)?;
            let verified = certificate.verify_server(&self.name, authorities, self.clock.now());
            verified.map_err(|error| Error::General(error.to_string()))?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(
            message,
            certificate,
            signature,
            &self.provider.signature_verification_algorithms,
        )
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(
            message,
            certificate,
            signature,
            &self.provider.signature_verification_algorithms,
        )
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}
