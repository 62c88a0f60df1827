//! The TLS settings of a server. Counterpart: `RequestClientCert` in `k8s.io/apiserver/pkg/server/secure_serving.go`.

use std::sync::Arc;

use labkit_pki::Leaf;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::ResolvesServerCert;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::sign::SingleCertAndKey;
use rustls::{DistinguishedName, Error, ServerConfig};

use super::signatures::verify_signatures;
use crate::auth::authn::client_certificate::ClientAuthorities;

/// A server's certificate, and the authorities of its clients.
#[derive(Debug, Clone)]
pub struct ServerTls {
    pub(super) config: Arc<ServerConfig>,
    pub(super) clients: ClientAuthorities,
}

impl ServerTls {
    /// `client_ca_pem` is the text of `--client-ca-file`.
    pub fn new(certificate: &Leaf, client_ca_pem: &str) -> Result<ServerTls, String> {
        ServerTls::with_resolver(Arc::new(SingleCertAndKey::from(certificate.certified_key())), client_ca_pem)
    }

    /// Like [`ServerTls::new`], with a certificate that is selected for each connection.
    pub fn with_resolver(
        certificate: Arc<dyn ResolvesServerCert>,
        client_ca_pem: &str,
    ) -> Result<ServerTls, String> {
        let clients = ClientAuthorities::parse(client_ca_pem)?;
        Ok(ServerTls::build(certificate, clients, &[]))
    }

    /// Also names the authorities of `--requestheader-client-ca-file` in the handshake. A client may withhold a
    /// certificate whose authority is not named.
    pub fn with_front_proxy(self, proxy_ca_pem: &str) -> Result<ServerTls, String> {
        let proxies = ClientAuthorities::parse(proxy_ca_pem)?;
        Ok(ServerTls::build(self.config.cert_resolver.clone(), self.clients, proxies.0.root_hint_subjects()))
    }

    fn build(
        certificate: Arc<dyn ResolvesServerCert>,
        clients: ClientAuthorities,
        more_names: &[DistinguishedName],
    ) -> ServerTls {
        let authorities = [clients.0.root_hint_subjects(), more_names].concat();
        let mut config = ServerConfig::builder_with_provider(Arc::new(labkit_pki::tls::provider()))
            .with_safe_default_protocol_versions()
            .expect("ring speaks the default versions")
            .with_client_cert_verifier(Arc::new(KeyVerifier { authorities }))
            .with_cert_resolver(certificate);
        config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
        ServerTls { config: Arc::new(config), clients }
    }
}

/// Checks only that the client has the key of its certificate. Authentication checks who has signed the certificate.
#[derive(Debug)]
struct KeyVerifier {
    authorities: Vec<DistinguishedName>,
}

impl ClientCertVerifier for KeyVerifier {
    fn client_auth_mandatory(&self) -> bool {
        false
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &self.authorities
    }

    fn verify_client_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        Ok(ClientCertVerified::assertion())
    }

    verify_signatures!();
}
