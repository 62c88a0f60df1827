//! Certificates, and the checks that a client and a server make when they connect. Counterpart: `crypto/x509`, whose
//! messages the errors have.

use std::net::IpAddr;

use jiff::Timestamp;
use rcgen::PublicKeyData;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use sha2::{Digest, Sha256};
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer, X509Certificate};

use crate::asn1;
use crate::key::Key;
use crate::request::SigningRequest;

/// A parsed certificate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Certificate {
    /// User name, for clients.
    pub common_name: String,
    /// Groups of the user, for clients.
    pub organizations: Vec<String>,
    pub dns_names: Vec<String>,
    pub ip_addresses: Vec<IpAddr>,
    pub not_before: Timestamp,
    pub not_after: Timestamp,
    pub usage: Usage,
    pub serial: String,
    /// Whether its basic constraints let it sign certificates.
    pub is_authority: bool,
    der: Vec<u8>,
    /// The parts that are signed and compared, in DER.
    subject: Vec<u8>,
    issuer: Vec<u8>,
    public_key: Vec<u8>,
    public_key_info: Vec<u8>,
    signed: Vec<u8>,
    signature: Vec<u8>,
}

/// The side of a connection that a certificate is for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Usage {
    Server,
    Client,
    #[default]
    Both,
}

/// The reason why a certificate was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum VerifyError {
    #[error("x509: certificate has expired or is not yet valid: {0}")]
    Expired(String),
    #[error("x509: {0}")]
    WrongName(String),
    /// The text is a hint in brackets, or empty.
    #[error("x509: certificate signed by unknown authority{0}")]
    UnknownAuthority(String),
    #[error("x509: certificate specifies an incompatible key usage")]
    WrongUsage,
}

impl VerifyError {
    /// Returns the error of a client whose certificate the server refused.
    pub fn alert(&self) -> &'static str {
        match self {
            VerifyError::Expired(_) => "remote error: tls: expired certificate",
            VerifyError::UnknownAuthority(_) => "remote error: tls: unknown certificate authority",
            VerifyError::WrongName(_) | VerifyError::WrongUsage => "remote error: tls: bad certificate",
        }
    }
}

impl Certificate {
    /// Parses the first certificate of a PEM text.
    pub fn parse(pem: &str) -> Result<Certificate, String> {
        Certificate::parse_all(pem).map(|mut all| all.swap_remove(0))
    }

    /// Parses all certificates of a PEM text, which has at least one.
    pub fn parse_all(pem: &str) -> Result<Vec<Certificate>, String> {
        let blocks: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
        let blocks = blocks.map_err(|error| error.to_string())?;
        if blocks.is_empty() {
            return Err("data does not contain any valid RSA or ECDSA certificates".to_owned());
        }
        blocks.iter().map(|der| Certificate::from_der(der)).collect()
    }

    /// Returns the hash of the public key, as `kubeadm join` takes it: `sha256:` and 64 hexadecimal digits.
    pub fn public_key_pin(&self) -> String {
        let digits = Sha256::digest(&self.public_key_info).into_iter().map(|byte| format!("{byte:02x}"));
        format!("sha256:{}", digits.collect::<String>())
    }

    pub fn from_der(der: &[u8]) -> Result<Certificate, String> {
        let (_, parsed) =
            X509Certificate::from_der(der).map_err(|_| "x509: malformed certificate".to_owned())?;
        let date = |seconds: i64| Timestamp::from_second(seconds).map_err(|error| error.to_string());
        let usage = parsed.extended_key_usage().ok().flatten().map(|usage| usage.value);
        let names = parsed.subject_alternative_name().ok().flatten();
        let names = names.iter().flat_map(|names| &names.value.general_names);
        let (mut dns_names, mut ip_addresses) = (Vec::new(), Vec::new());
        for name in names {
            match name {
                GeneralName::DNSName(name) => dns_names.push((*name).to_owned()),
                GeneralName::IPAddress(bytes) => ip_addresses.extend(ip_address(bytes)),
                _ => {}
            }
        }
        let text = |name: &x509_parser::x509::AttributeTypeAndValue<'_>| {
            name.as_str().unwrap_or_default().to_owned()
        };
        Ok(Certificate {
            common_name: parsed.subject().iter_common_name().next().map(text).unwrap_or_default(),
            organizations: parsed.subject().iter_organization().map(text).collect(),
            dns_names,
            ip_addresses,
            not_before: date(parsed.validity().not_before.timestamp())?,
            not_after: date(parsed.validity().not_after.timestamp())?,
            usage: match usage.map(|usage| (usage.server_auth, usage.client_auth)) {
                Some((true, false)) => Usage::Server,
                Some((false, true)) => Usage::Client,
                _ => Usage::Both,
            },
            serial: parsed.serial.to_string(),
            is_authority: parsed.is_ca(),
            der: der.to_vec(),
            subject: parsed.subject().as_raw().to_vec(),
            issuer: parsed.issuer().as_raw().to_vec(),
            public_key: parsed.public_key().subject_public_key.data.to_vec(),
            public_key_info: parsed.public_key().raw.to_vec(),
            signed: parsed.tbs_certificate.as_ref().to_vec(),
            signature: parsed.signature_value.data.to_vec(),
        })
    }

    /// Checks the certificate of a server that the client reached as `host`.
    pub fn verify_server(
        &self,
        host: &str,
        authorities: &[Certificate],
        now: Timestamp,
    ) -> Result<(), VerifyError> {
        self.check_date(now)?;
        self.check_name(host)?;
        self.check_authority(authorities, now)?;
        if self.usage == Usage::Client { Err(VerifyError::WrongUsage) } else { Ok(()) }
    }

    /// Checks the certificate of a client.
    pub fn verify_client(&self, authorities: &[Certificate], now: Timestamp) -> Result<(), VerifyError> {
        self.check_date(now)?;
        self.check_authority(authorities, now)?;
        if self.usage == Usage::Server { Err(VerifyError::WrongUsage) } else { Ok(()) }
    }

    /// Checks only the dates.
    pub fn check_date(&self, now: Timestamp) -> Result<(), VerifyError> {
        let text = |date: Timestamp| date.strftime("%FT%TZ").to_string();
        let (side, limit) = match () {
            () if now < self.not_before => ("before", self.not_before),
            () if now > self.not_after => ("after", self.not_after),
            () => return Ok(()),
        };
        Err(VerifyError::Expired(format!("current time {} is {side} {}", text(now), text(limit))))
    }

    fn check_name(&self, host: &str) -> Result<(), VerifyError> {
        let valid = match host.parse::<IpAddr>() {
            Ok(address) if self.ip_addresses.contains(&address) => return Ok(()),
            Ok(_) if self.ip_addresses.is_empty() => {
                return Err(VerifyError::WrongName(format!(
                    "cannot validate certificate for {host} because it doesn't contain any IP SANs"
                )));
            }
            Ok(_) => self.ip_addresses.iter().map(IpAddr::to_string).collect(),
            Err(_) if self.dns_names.iter().any(|name| name.eq_ignore_ascii_case(host)) => return Ok(()),
            Err(_) => self.dns_names.clone(),
        };
        Err(VerifyError::WrongName(match valid.as_slice() {
            [] => format!("certificate is not valid for any names, but wanted to match {host}"),
            valid => format!("certificate is valid for {}, not {host}", valid.join(", ")),
        }))
    }

    /// Checks that one of these authorities has issued the certificate.
    pub fn check_authority(&self, authorities: &[Certificate], now: Timestamp) -> Result<(), VerifyError> {
        let mut hint = String::new();
        for authority in authorities.iter().filter(|authority| authority.subject == self.issuer) {
            let why = match authority.check_date(now) {
                _ if !self.is_signed_by(authority) => "x509: ECDSA verification failure".to_owned(),
                Err(expired) => expired.to_string(),
                Ok(()) => return Ok(()),
            };
            if hint.is_empty() {
                hint = format!(
                    " (possibly because of {why:?} while trying to verify candidate authority certificate {:?})",
                    authority.common_name
                );
            }
        }
        Err(VerifyError::UnknownAuthority(hint))
    }

    /// Whether this authority has issued the certificate.
    pub fn is_signed_by(&self, authority: &Certificate) -> bool {
        let algorithms = crate::tls::provider().signature_verification_algorithms.all;
        algorithms.iter().any(|algorithm| {
            algorithm.verify_signature(&authority.public_key, &self.signed, &self.signature).is_ok()
        })
    }

    /// Whether this is the certificate of the key.
    pub fn has_key(&self, key: &Key) -> bool {
        self.public_key == key.public()
    }

    /// Whether this is a certificate for the key of the request.
    pub fn answers(&self, request: &SigningRequest) -> bool {
        self.public_key == request.key.der_bytes()
    }

    pub fn pem(&self) -> String {
        asn1::pem("CERTIFICATE", &self.der)
    }

    pub(crate) fn der(&self) -> &[u8] {
        &self.der
    }

    pub(crate) fn subject(&self) -> &[u8] {
        &self.subject
    }

    pub(crate) fn issuer(&self) -> &[u8] {
        &self.issuer
    }

    /// Returns the DNS names and IP addresses.
    pub fn names(&self) -> Vec<String> {
        self.dns_names.iter().cloned().chain(self.ip_addresses.iter().map(IpAddr::to_string)).collect()
    }
}

pub(crate) fn ip_address(bytes: &[u8]) -> Option<IpAddr> {
    let v4 = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
    v4.or_else(|_| <[u8; 16]>::try_from(bytes).map(IpAddr::from)).ok()
}

#[cfg(test)]
mod tests {
    use labkit_sim::{Pace, run};

    use super::*;
    use crate::{Authority, LeafSpec};

    /// Returns the certificates of an authority, of another one with the same name, and of a server.
    fn certificates() -> [Certificate; 3] {
        run(Pace::Virtual, 1, |world| async move {
            let authority = Authority::new(&world, "kubernetes");
            let other = Authority::replacement(&world, "kubernetes");
            let names = vec!["master".to_owned(), "10.0.0.1".to_owned()];
            let spec = LeafSpec { names, usage: Usage::Server, ..LeafSpec::new("kube-apiserver") };
            [authority.cert_pem(), other.cert_pem(), &authority.issue(&spec).cert_pem]
                .map(|pem| Certificate::parse(pem).unwrap())
        })
    }

    #[track_caller]
    fn check(host: &str, authority: usize, date: &str, expected: Result<(), &str>) {
        let all = certificates();
        let verified = all[2].verify_server(host, &all[authority..=authority], date.parse().unwrap());
        assert_eq!(verified.map_err(|error| error.to_string()), expected.map_err(str::to_owned));
    }

    #[test]
    fn a_server_is_checked_as_in_go() {
        check("10.0.0.1", 0, "2026-06-01T00:00:00Z", Ok(()));
        check("MASTER", 0, "2027-01-01T00:00:00Z", Ok(()));
        check(
            "10.0.0.1",
            0,
            "2027-01-02T00:00:00Z",
            Err("x509: certificate has expired or is not yet valid: \
                 current time 2027-01-02T00:00:00Z is after 2027-01-01T00:00:00Z"),
        );
        check(
            "127.0.0.1",
            0,
            "2026-06-01T00:00:00Z",
            Err("x509: certificate is valid for 10.0.0.1, not 127.0.0.1"),
        );
        check(
            "10.0.0.1",
            1,
            "2026-06-01T00:00:00Z",
            Err("x509: certificate signed by unknown authority (possibly because of \
                 \"x509: ECDSA verification failure\" while trying to verify candidate authority certificate \
                 \"kubernetes\")"),
        );
    }

    #[test]
    fn a_server_certificate_does_not_identify_a_client() {
        let [authority, _, server] = certificates();
        let refused = server.verify_client(&[authority], "2026-06-01T00:00:00Z".parse().unwrap());
        assert_eq!(refused, Err(VerifyError::WrongUsage));
        assert_eq!(refused.unwrap_err().alert(), "remote error: tls: bad certificate");
    }
}
