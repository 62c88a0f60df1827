//! rustls configurations. The validity of certificates is checked against the host's date, unless the caller sets
//! another `time_provider`.

use std::sync::Arc;

use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{RootCertStore, ServerConfig};

use crate::authority::{Authority, Leaf};

/// Whether a client must present a certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClientAuth {
    Required,
    /// A client without a certificate is anonymous or authenticates with a token.
    Optional,
}

/// Returns the algorithms for TLS and for signatures.
#[expect(deprecated, reason = "rustls's other provider does not build for the engine in a browser")]
pub fn provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// Returns a server configuration with the server's certificate, the CA of its clients, and its ALPN protocols.
pub fn server_config(
    clients: &Authority,
    leaf: &Leaf,
    auth: ClientAuth,
    protocols: &[&str],
) -> Arc<ServerConfig> {
    let mut roots = RootCertStore::empty();
    roots
        .add(CertificateDer::from(clients.cert_der().to_vec()))
        .expect("an authority's certificate is a root");
    let provider = Arc::new(provider());
    let verifier = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider.clone());
    let verifier = match auth {
        ClientAuth::Required => verifier,
        ClientAuth::Optional => verifier.allow_unauthenticated(),
    };
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("ring speaks the default versions")
        .with_client_cert_verifier(verifier.build().expect("there is a root"))
        .with_cert_resolver(Arc::new(SingleCertAndKey::from(leaf.certified_key())));
    config.alpn_protocols = protocols.iter().map(|protocol| protocol.as_bytes().to_vec()).collect();
    Arc::new(config)
}

impl Leaf {
    /// Returns the certificate with its key, for rustls.
    pub fn certified_key(&self) -> Arc<CertifiedKey> {
        let chain = vec![CertificateDer::from(self.cert_der.clone())];
        let key = PrivateKeyDer::from(PrivatePkcs8KeyDer::from(self.key_der.clone()));
        let provider = provider();
        Arc::new(CertifiedKey::from_der(chain, key, &provider).expect("the key belongs to the certificate"))
    }
}
