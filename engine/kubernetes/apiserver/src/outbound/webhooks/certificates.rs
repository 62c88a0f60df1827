//! Checks the certificate of a webhook's server, with the messages of Go's `crypto/x509`.

use std::net::IpAddr;
use std::time::Duration;

use jiff::Timestamp;
use rustls::RootCertStore;
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer, X509Certificate};

/// Returns the certificates in a PEM file.
pub(crate) fn parse(pem: &[u8]) -> Vec<CertificateDer<'static>> {
    CertificateDer::pem_slice_iter(pem).filter_map(Result::ok).collect()
}

/// Checks that a server's certificate is valid now, for this name, and signed with a certificate of the bundle.
/// `presented` begins with the server's own certificate.
pub(crate) fn verify(
    presented: &[CertificateDer<'_>],
    ca_bundle: &[u8],
    name: &str,
    now: Timestamp,
) -> Result<(), String> {
    let (own, intermediates) =
        presented.split_first().ok_or("tls: received empty certificates message".to_owned())?;
    let failed = |why: String| format!("tls: failed to verify certificate: x509: {why}");
    let unreadable = || "tls: failed to parse certificate from server".to_owned();
    let (_, fields) = X509Certificate::from_der(own).map_err(|_| unreadable())?;
    check_dates(&fields, now).map_err(failed)?;
    let certificate = ParsedCertificate::try_from(own).map_err(|_| unreadable())?;
    let server = ServerName::try_from(name).map_err(|error| failed(error.to_string()))?;
    verify_server_name(&certificate, &server).map_err(|_| failed(wrong_name(&fields, name)))?;
    let trusted = parse(ca_bundle);
    // A bundle may contain the server's own certificate.
    if trusted.contains(own) {
        return Ok(());
    }
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(trusted);
    let seconds = u64::try_from(now.as_second()).unwrap_or_default();
    let now = UnixTime::since_unix_epoch(Duration::from_secs(seconds));
    let algorithms = labkit_pki::tls::provider().signature_verification_algorithms.all;
    verify_server_cert_signed_by_trust_anchor(&certificate, &roots, intermediates, now, algorithms)
        .map_err(|_| failed("certificate signed by unknown authority".to_owned()))
}

fn check_dates(certificate: &X509Certificate<'_>, now: Timestamp) -> Result<(), String> {
    let date = |seconds| {
        Timestamp::from_second(seconds).unwrap_or_default().strftime("%Y-%m-%dT%H:%M:%SZ").to_string()
    };
    let (now, validity) = (now.as_second(), certificate.validity());
    let (begins, ends) = (validity.not_before.timestamp(), validity.not_after.timestamp());
    let wrong = match () {
        () if now < begins => format!("before {}", date(begins)),
        () if now > ends => format!("after {}", date(ends)),
        () => return Ok(()),
    };
    Err(format!("certificate has expired or is not yet valid: current time {} is {wrong}", date(now)))
}

fn wrong_name(certificate: &X509Certificate<'_>, name: &str) -> String {
    let alternatives = certificate.subject_alternative_name().ok().flatten();
    let names = alternatives.iter().flat_map(|names| &names.value.general_names);
    if name.parse::<IpAddr>().is_ok() && !names.clone().any(|own| matches!(own, GeneralName::IPAddress(_))) {
        return format!("cannot validate certificate for {name} because it doesn't contain any IP SANs");
    }
    let names: Vec<&str> = names
        .filter_map(|name| match name {
            GeneralName::DNSName(name) => Some(*name),
            _ => None,
        })
        .collect();
    if !names.is_empty() {
        return format!("certificate is valid for {}, not {name}", names.join(", "));
    }
    let is_common_name = certificate
        .subject()
        .iter_common_name()
        .any(|common| common.as_str().is_ok_and(|common| common == name));
    if alternatives.is_none() && is_common_name {
        return "certificate relies on legacy Common Name field, use SANs instead".to_owned();
    }
    format!("certificate is not valid for any names, but wanted to match {name}")
}
