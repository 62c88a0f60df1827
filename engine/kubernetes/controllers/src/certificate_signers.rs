//! The built-in signers of certificates and the requests that each accepts. Counterpart: `pkg/apis/certificates`.

use k8s_openapi::api::certificates::v1::{CertificateSigningRequest, CertificateSigningRequestSpec};
use labkit_pki::{NameType, SigningRequest};

const CLIENT: &str = "kubernetes.io/kube-apiserver-client";
pub(crate) const KUBELET_CLIENT: &str = "kubernetes.io/kube-apiserver-client-kubelet";
const KUBELET_SERVING: &str = "kubernetes.io/kubelet-serving";
pub(crate) const SIGNERS: [&str; 3] = [CLIENT, KUBELET_CLIENT, KUBELET_SERVING];

const CLIENT_USAGES: [&str; 3] = ["client auth", "digital signature", KEY_ENCIPHERMENT];
const SERVER_USAGES: [&str; 3] = ["digital signature", KEY_ENCIPHERMENT, "server auth"];
/// Only RSA keys need this usage.
const KEY_ENCIPHERMENT: &str = "key encipherment";

pub(crate) fn has_condition(request: &CertificateSigningRequest, condition_type: &str) -> bool {
    let mut conditions = request.status.iter().flat_map(|status| status.conditions.iter().flatten());
    conditions.any(|condition| condition.type_ == condition_type)
}

pub(crate) fn is_issued(request: &CertificateSigningRequest) -> bool {
    let certificate = request.status.as_ref().and_then(|status| status.certificate.as_ref());
    certificate.is_some_and(|certificate| !certificate.0.is_empty())
}

/// Returns the parsed request, or the reason why its signer refuses it.
pub(crate) fn validate(spec: &CertificateSigningRequestSpec) -> Result<SigningRequest, String> {
    let request = SigningRequest::parse(&String::from_utf8_lossy(&spec.request.0))?;
    let usages: Vec<&str> = spec.usages.iter().flatten().map(String::as_str).collect();
    match spec.signer_name.as_str() {
        CLIENT => validate_client(&usages)?,
        KUBELET_CLIENT => validate_kubelet(&request, &usages, false)?,
        KUBELET_SERVING => validate_kubelet(&request, &usages, true)?,
        _ => {}
    }
    Ok(request)
}

fn validate_client(usages: &[&str]) -> Result<(), String> {
    match usages.iter().find(|usage| !CLIENT_USAGES.contains(usage)) {
        Some(usage) => Err(format!("invalid usage for client certificate: {usage}")),
        None if usages.contains(&"client auth") => Ok(()),
        None => Err("missing required usage for client certificate: client auth".to_owned()),
    }
}

fn validate_kubelet(request: &SigningRequest, usages: &[&str], is_server: bool) -> Result<(), String> {
    if request.organizations != ["system:nodes"] {
        return Err("subject organization is not system:nodes".to_owned());
    }
    if is_server && !request.has_name(NameType::Dns) && !request.has_name(NameType::Ip) {
        return Err("DNS or IP subjectAltName is required".to_owned());
    }
    for (name_type, label, is_allowed) in [
        (NameType::Dns, "DNS", is_server),
        (NameType::Email, "Email", false),
        (NameType::Ip, "IP", is_server),
        (NameType::Uri, "URI", false),
    ] {
        if !is_allowed && request.has_name(name_type) {
            return Err(format!("{label} subjectAltNames are not allowed"));
        }
    }
    if !request.common_name.starts_with("system:node:") {
        return Err("subject common name does not begin with system:node:".to_owned());
    }
    let expected = if is_server { SERVER_USAGES } else { CLIENT_USAGES };
    let has_all = expected.iter().all(|usage| *usage == KEY_ENCIPHERMENT || usages.contains(usage));
    if !has_all || usages.iter().any(|usage| !expected.contains(usage)) {
        return Err(format!("usages did not match [{}]", expected.join(" ")));
    }
    Ok(())
}
