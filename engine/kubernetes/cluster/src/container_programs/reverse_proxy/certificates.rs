//! The certificates of a proxy: its check of a Secret, and a client's check in a handshake, with the rules of curl.

use jiff::Timestamp;
use labkit_network::router::{ClientHello, Handshake, Identity, covers};
use labkit_pki::{Certificate, Leaf};

const PLACEHOLDER_SUBJECT: &str = "O=Acme Co; CN=Kubernetes Ingress Controller Fake Certificate";
const SELF_SIGNED: &str = "SSL certificate problem: self-signed certificate";

pub(super) fn check_key_pair(certificate: &str, key: &str) -> Result<Vec<String>, String> {
    Leaf::load(certificate, key)?;
    Ok(names(&Certificate::parse(certificate)?))
}

/// The common name counts only if the certificate has no other names.
fn names(certificate: &Certificate) -> Vec<String> {
    let names = certificate.names();
    if names.is_empty() { vec![certificate.common_name.clone()] } else { names }
}

pub(super) fn handshake(identity: Option<&Identity>, hello: &ClientHello, now: Timestamp) -> Handshake {
    match identity {
        None => Handshake::UnknownName,
        Some(Identity::Placeholder) if hello.authorities.is_some() => {
            Handshake::Untrusted(SELF_SIGNED.to_owned())
        }
        Some(Identity::Placeholder) => Handshake::Done(PLACEHOLDER_SUBJECT.to_owned()),
        Some(Identity::Certificates(pem)) => {
            verify(pem, hello, now).map_or_else(Handshake::Untrusted, Handshake::Done)
        }
    }
}

/// Returns the subject of the server's certificate.
fn verify(pem: &str, hello: &ClientHello, now: Timestamp) -> Result<String, String> {
    let chain = Certificate::parse_all(pem)?;
    let leaf = &chain[0];
    let organizations = leaf.organizations.iter().map(|organization| format!("; O={organization}"));
    let subject = format!("CN={}{}", leaf.common_name, organizations.collect::<String>());
    let Some(authorities) = &hello.authorities else { return Ok(subject) };
    if leaf.check_date(now).is_err() {
        let why = if now < leaf.not_before { "is not yet valid" } else { "has expired" };
        return Err(format!("SSL certificate problem: certificate {why}"));
    }
    let mut trusted = Certificate::parse_all(authorities).unwrap_or_default();
    for intermediate in chain[1..].iter().rev() {
        if intermediate.check_authority(&trusted, now).is_ok() {
            trusted.push(intermediate.clone());
        }
    }
    if leaf.check_authority(&trusted, now).is_err() {
        let unknown = "SSL certificate problem: unable to get local issuer certificate";
        return Err(if leaf.is_signed_by(leaf) { SELF_SIGNED } else { unknown }.to_owned());
    }
    let host = &hello.server_name;
    if !covers(&names(leaf), host) {
        return Err(format!("SSL: no alternative certificate subject name matches target hostname '{host}'"));
    }
    Ok(subject)
}
