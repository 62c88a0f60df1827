//! Authentication by client certificate. The TLS handshake only proves that the client has the key. Each request checks
//! the certificate, so that a wrong one gets a Status and an audit event. Counterpart: `authentication/request/x509`.

use std::sync::Arc;
use std::time::Duration;

use base16ct::HexDisplay;
use jiff::Timestamp;
use labkit_api::UserInfo;
use labkit_client::Request;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::WebPkiClientVerifier;
use rustls::server::danger::ClientCertVerifier;
use rustls::{CertificateError, Error, RootCertStore};
use sha2::{Digest, Sha256};
use x509_parser::prelude::{FromDer, X509Certificate, X509Version};

use super::CREDENTIAL_ID;

/// CA certificates that the certificates of clients are signed with.
#[derive(Debug, Clone)]
pub struct ClientAuthorities(pub(crate) Arc<dyn ClientCertVerifier>, Arc<[CertificateDer<'static>]>);

/// The certificate of a connection. It is an extension of each request.
#[derive(Debug, Clone)]
pub struct ClientCertificate {
    /// The client's own certificate, then intermediate ones.
    chain: Arc<[CertificateDer<'static>]>,
    /// The subject as a user: the CN is the name and each O a group.
    subject: Arc<UserInfo>,
    not_before: Timestamp,
    not_after: Timestamp,
    /// Why the authorities of `--client-ca-file` do not accept it.
    refusal: Option<String>,
}

impl ClientAuthorities {
    pub fn parse(pem: &str) -> Result<ClientAuthorities, String> {
        let mut roots = RootCertStore::empty();
        for certificate in CertificateDer::pem_slice_iter(pem.as_bytes()) {
            let added = certificate.ok().and_then(|certificate| roots.add(certificate).ok());
            added.ok_or("x509: malformed certificate")?;
        }
        let provider = Arc::new(labkit_pki::tls::provider());
        let verifier = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider).build();
        let empty = |_| "data does not contain any valid RSA or ECDSA certificates".to_owned();
        let all = CertificateDer::pem_slice_iter(pem.as_bytes()).flatten().collect();
        verifier.map(|verifier| ClientAuthorities(verifier, all)).map_err(empty)
    }

    fn have_signed(&self, certificate: &X509Certificate<'_>) -> bool {
        let algorithms = labkit_pki::tls::provider().signature_verification_algorithms.all;
        let (signed, signature) = (certificate.tbs_certificate.as_ref(), &certificate.signature_value.data);
        let authorities = self.1.iter().filter_map(|der| X509Certificate::from_der(der).ok());
        authorities.filter(|(_, authority)| authority.subject() == certificate.issuer()).any(
            |(_, authority)| {
                let key = &authority.public_key().subject_public_key.data;
                algorithms.iter().any(|algorithm| algorithm.verify_signature(key, signed, signature).is_ok())
            },
        )
    }
}

impl ClientCertificate {
    /// Reads the certificates of a handshake. Returns `None` if there are none.
    pub fn new(
        chain: &[CertificateDer<'static>],
        authorities: &ClientAuthorities,
        now: Timestamp,
    ) -> Option<ClientCertificate> {
        let own = chain.first()?;
        let mut certificate = ClientCertificate {
            chain: chain.into(),
            subject: Arc::default(),
            not_before: Timestamp::MIN,
            not_after: Timestamp::MAX,
            refusal: None,
        };
        if let Ok((_, fields)) = X509Certificate::from_der(own) {
            let validity = fields.validity();
            let date = |seconds| Timestamp::from_second(seconds).unwrap_or(Timestamp::MAX);
            certificate.not_before = date(validity.not_before.timestamp());
            certificate.not_after = date(validity.not_after.timestamp());
            certificate.subject = Arc::new(subject(&fields, own));
        }
        // The dates are checked again for each request, so they must not be the reason here.
        let valid_at = now.max(certificate.not_before).min(certificate.not_after);
        certificate.refusal = certificate.verify(authorities, valid_at).err();
        Some(certificate)
    }

    /// Starts the validity earlier. A certificate that was just made on this computer is then valid in a resumed lab,
    /// whose date is behind.
    #[cfg(feature = "edge")]
    pub(crate) fn backdated(mut self, by: labkit_sim::SignedDuration) -> ClientCertificate {
        self.not_before = self.not_before.saturating_sub(by).expect("spans are absolute");
        self
    }

    /// Adds the certificate to a request, and its user if it is valid. Returns the name of that user.
    pub fn attach(self, request: &mut Request, now: Timestamp) -> Option<String> {
        let user = self.user(now).ok().flatten().cloned();
        request.extensions_mut().insert(self);
        let name = user.as_ref()?.name.clone();
        request.extensions_mut().insert(user?);
        Some(name)
    }

    pub fn common_name(&self) -> &str {
        &self.subject.name
    }

    /// Returns the user, or `None` if the subject has no name. A certificate also expires on an open connection.
    pub fn user(&self, now: Timestamp) -> Result<Option<&UserInfo>, String> {
        self.check_dates(now)?;
        match &self.refusal {
            Some(refusal) => Err(refusal.clone()),
            None => Ok(Some(&*self.subject).filter(|user| !user.name.is_empty())),
        }
    }

    /// Checks that one of the authorities has signed the certificate for a client. Errors have Go's text.
    pub fn verify(&self, authorities: &ClientAuthorities, now: Timestamp) -> Result<(), String> {
        self.check_dates(now)?;
        let seconds = u64::try_from(now.as_second()).unwrap_or_default();
        let now = UnixTime::since_unix_epoch(Duration::from_secs(seconds));
        let why = match authorities.0.verify_client_cert(&self.chain[0], &self.chain[1..], now) {
            Ok(_) => return Ok(()),
            Err(_) if version_1(&self.chain[0]).is_some_and(|own| authorities.have_signed(&own)) => {
                return Ok(());
            }
            Err(Error::InvalidCertificate(CertificateError::BadEncoding)) => "malformed certificate",
            Err(Error::InvalidCertificate(
                CertificateError::InvalidPurpose | CertificateError::InvalidPurposeContext { .. },
            )) => "certificate specifies an incompatible key usage",
            Err(_) => "certificate signed by unknown authority",
        };
        Err(format!("x509: {why}"))
    }

    fn check_dates(&self, now: Timestamp) -> Result<(), String> {
        let (side, limit) = match () {
            () if now < self.not_before => ("before", self.not_before),
            () if now > self.not_after => ("after", self.not_after),
            () => return Ok(()),
        };
        let (now, limit) = (now.strftime("%FT%TZ"), limit.strftime("%FT%TZ"));
        Err(format!(
            "x509: certificate has expired or is not yet valid: current time {now} is {side} {limit}"
        ))
    }
}

/// Parses a certificate of X.509 version 1, as `openssl x509 -req` writes it. Go accepts it, and rustls does not.
pub(crate) fn version_1(der: &[u8]) -> Option<X509Certificate<'_>> {
    let (_, certificate) = X509Certificate::from_der(der).ok()?;
    (certificate.version() == X509Version::V1).then_some(certificate)
}

fn subject(certificate: &X509Certificate<'_>, der: &[u8]) -> UserInfo {
    let subject = certificate.subject();
    let name = subject.iter_common_name().last().and_then(|name| name.as_str().ok());
    let groups: Vec<&str> = subject.iter_organization().filter_map(|group| group.as_str().ok()).collect();
    let mut user = UserInfo::new(name.unwrap_or_default(), &groups);
    user.extra
        .insert(CREDENTIAL_ID.to_owned(), vec![format!("X509SHA256={:x}", HexDisplay(&Sha256::digest(der)))]);
    user
}
