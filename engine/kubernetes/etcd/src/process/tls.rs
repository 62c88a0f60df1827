//! TLS configuration from the PEM files in etcd's flags.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{ClientConfig, RootCertStore, ServerConfig};

/// TLS files for connections with clients or with peers.
#[derive(Debug, Clone, Default)]
pub struct TlsFiles {
    pub cert: Option<PathBuf>,
    pub key: Option<PathBuf>,
    pub trusted_ca: Option<PathBuf>,
    /// Whether clients must present a certificate of the trusted CA.
    pub client_cert_auth: bool,
}

/// Reason why the files do not form a TLS configuration.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    #[error("https needs {0}")]
    Missing(&'static str),
    #[error("cannot use {}: {error}", path.display())]
    File { path: PathBuf, error: rustls::pki_types::pem::Error },
    #[error("cannot use {}: it has no certificate", .0.display())]
    Empty(PathBuf),
    #[error(transparent)]
    Rustls(#[from] rustls::Error),
    #[error(transparent)]
    Verifier(#[from] rustls::server::VerifierBuilderError),
}

impl TlsFiles {
    /// Returns the configuration for a listener.
    pub fn server(&self) -> Result<Arc<ServerConfig>, TlsError> {
        let (chain, key) = self.identity()?.ok_or(TlsError::Missing("a certificate and its key"))?;
        let provider = provider();
        let config =
            ServerConfig::builder_with_provider(provider.clone()).with_safe_default_protocol_versions()?;
        let config = match &self.trusted_ca {
            Some(path) if self.client_cert_auth => {
                let roots = Arc::new(roots(path)?);
                config.with_client_cert_verifier(
                    WebPkiClientVerifier::builder_with_provider(roots, provider).build()?,
                )
            }
            None if self.client_cert_auth => {
                return Err(TlsError::Missing("a trusted CA to verify clients"));
            }
            _ => config.with_no_client_auth(),
        };
        Ok(Arc::new(config.with_single_cert(chain, key)?))
    }

    /// Returns the configuration for outgoing connections. It includes a client certificate if `cert` and `key` are
    /// set.
    pub fn client(&self) -> Result<Arc<ClientConfig>, TlsError> {
        let path = self.trusted_ca.as_ref().ok_or(TlsError::Missing("a trusted CA to verify peers"))?;
        let provider = provider();
        let config = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions()?;
        let config = config.with_root_certificates(roots(path)?);
        Ok(Arc::new(match self.identity()? {
            Some((chain, key)) => config.with_client_auth_cert(chain, key)?,
            None => config.with_no_client_auth(),
        }))
    }

    fn identity(&self) -> Result<Option<(Vec<CertificateDer<'static>>, PrivateKeyDer<'static>)>, TlsError> {
        let (Some(cert), Some(key)) = (&self.cert, &self.key) else { return Ok(None) };
        let file = |path: &Path| {
            let path = path.to_owned();
            move |error| TlsError::File { path, error }
        };
        let key = PrivateKeyDer::from_pem_file(key).map_err(file(key))?;
        Ok(Some((certificates(cert)?, key)))
    }
}

fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let file = |error| TlsError::File { path: path.to_owned(), error };
    let read = CertificateDer::pem_file_iter(path).map_err(file)?;
    let certificates: Vec<_> = read.collect::<Result<_, _>>().map_err(file)?;
    if certificates.is_empty() { Err(TlsError::Empty(path.to_owned())) } else { Ok(certificates) }
}

fn roots(path: &Path) -> Result<RootCertStore, TlsError> {
    let mut roots = RootCertStore::empty();
    for certificate in certificates(path)? {
        roots.add(certificate)?;
    }
    Ok(roots)
}

#[expect(deprecated, reason = "all of labkit uses ring, because the engine in a browser has to")]
fn provider() -> Arc<rustls::crypto::CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}
