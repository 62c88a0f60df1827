//! The certificate checks between a server and a program that reads its own files, such as kubectl or etcdctl on a node.
//! Without a control plane, the API servers have no files: they present and accept certificates of the cluster's CA.

use labkit_api::UserInfo;
use labkit_pki::{Certificate, VerifyError};

use super::to_etcd::{date_of, dial_etcd};
use super::{refusal, user_in};
use crate::cluster::Inner;
use crate::target::Target;

/// Checks the certificate of an API server that the client reached as `host`.
pub(crate) fn verify_api_server(
    inner: &Inner,
    index: u8,
    host: &str,
    authorities: &[Certificate],
) -> Result<(), String> {
    let verified = match inner.control_plane.certificates.current(inner, &Target::ApiServer(index)) {
        Some(server) => {
            let serving = server.serving.as_ref().ok_or("remote error: tls: internal error")?;
            serving.verify_server(host, authorities, inner.world.clock().now())
        }
        None if authorities.contains(&own_authority(inner)) => Ok(()),
        None => Err(VerifyError::UnknownAuthority(String::new())),
    };
    verified.map_err(|error| format!("tls: failed to verify certificate: {error}"))
}

/// Returns the user of a client certificate, or the reason that the API server logs.
pub(crate) fn user_of(inner: &Inner, index: u8, certificate: &Certificate) -> Result<UserInfo, String> {
    let server = inner.control_plane.certificates.current(inner, &Target::ApiServer(index));
    let authorities =
        server.map_or_else(|| vec![own_authority(inner)], |server| server.client_authorities.clone());
    let verified = certificate.verify_client(&authorities, inner.world.clock().now());
    verified.map_err(|error| refusal(certificate, &error))?;
    Ok(user_in(certificate))
}

/// Connects from a node to the etcd member at a URL. The error is the reason that a gRPC client logs.
pub(crate) fn connect_to_etcd(
    inner: &Inner,
    from: &str,
    url: &str,
    authorities: &[Certificate],
    certificate: Option<&Certificate>,
) -> Result<(), String> {
    let (endpoint, member) = dial_etcd(inner, from, url)?;
    let Some(server) = inner.control_plane.certificates.current(inner, &member) else { return Ok(()) };
    if !endpoint.is_tls {
        return Ok(());
    }
    let Some(serving) = &server.serving else { return Ok(()) };
    let failed = |why: &str| format!("authentication handshake failed: {why}");
    let verified = serving.verify_server(&endpoint.host, authorities, inner.world.clock().now());
    verified.map_err(|error| failed(&format!("tls: failed to verify certificate: {error}")))?;
    let certificate = certificate.ok_or_else(|| failed("remote error: tls: certificate required"))?;
    let verified = certificate.verify_client(&server.client_authorities, date_of(inner, &member.component()));
    verified.map_err(|error| failed(error.alert()))
}

fn own_authority(inner: &Inner) -> Certificate {
    Certificate::parse(inner.authority.cert_pem()).expect("the cluster has issued this certificate")
}
