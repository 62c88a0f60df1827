//! `clientConfig` of a webhook: a URL or a service. Counterpart: `WebhookClientConfig`, `util/webhook/validation.go`.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use k8s_openapi::api::admissionregistration::v1;
use labkit_api::validation::is_dns1123_subdomain;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use serde::{Deserialize, Deserializer};

use super::cursor::{Field, at, fields};

/// Where a webhook is. Either `url` or `service` is set.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ClientConfig {
    pub url: Option<String>,
    pub service: Option<ServiceReference>,
    /// The certificates that the webhook's certificate may be signed with, as PEM.
    #[serde(deserialize_with = "from_base64")]
    pub ca_bundle: Vec<u8>,
}

/// A port of a service.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default)]
pub struct ServiceReference {
    pub namespace: String,
    pub name: String,
    pub path: Option<String>,
    pub port: Option<u16>,
}

fn from_base64<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<u8>, D::Error> {
    let text = Option::<String>::deserialize(deserializer)?.unwrap_or_default();
    BASE64_STANDARD.decode(text).map_err(serde::de::Error::custom)
}

impl ClientConfig {
    pub fn url(&self) -> String {
        match &self.service {
            Some(service) => {
                let path = service.path.as_deref().unwrap_or_default().trim_start_matches('/');
                format!("https://{}:{}/{path}", service.host(), service.port())
            }
            None => self.url.clone().unwrap_or_default(),
        }
    }
}

impl ServiceReference {
    /// The name that the webhook's certificate must be valid for.
    pub fn host(&self) -> String {
        format!("{}.{}.svc", self.name, self.namespace)
    }

    pub fn port(&self) -> u16 {
        self.port.unwrap_or(443)
    }
}

/// Validates the `clientConfig` of an admission webhook or a conversion webhook.
pub(crate) fn validate(config: Field<v1::WebhookClientConfig>) {
    fields!(config: v1::WebhookClientConfig { url, service; ca_bundle });
    match (url.is_set(), service.is_set()) {
        (true, false) => validate_url(url),
        (false, true) => validate_service(service),
        _ => config.required("exactly one of url or service is required"),
    }
}

/// Upstream checks the bundle only for conversion webhooks.
pub(crate) fn validate_bundle(config: Field<v1::WebhookClientConfig>) {
    let has_certificate = |pem: Vec<u8>| {
        pem.trim_ascii().is_empty() || CertificateDer::pem_slice_iter(&pem).any(|block| block.is_ok())
    };
    let bundle = at!(config.ca_bundle).cast::<String>();
    let detail = "unable to load root certificates: unable to parse bytes as PEM block";
    bundle.invalid_if(!BASE64_STANDARD.decode(bundle.text()).is_ok_and(has_certificate), detail);
}

fn validate_url(url: Field<String>) {
    const FORM: &str = "; desired format: https://host[/path]";
    let (scheme, rest) = url.text().split_once("://").unwrap_or(("", ""));
    let (rest, fragment) = rest.split_once('#').unwrap_or((rest, ""));
    let (rest, query) = rest.split_once('?').unwrap_or((rest, ""));
    let authority = rest.split('/').next().unwrap_or_default();
    let (user, host) = authority.rsplit_once('@').unwrap_or(("", authority));
    let checks = [
        (
            scheme.eq_ignore_ascii_case("https"),
            scheme,
            format!("'https' is the only allowed URL scheme{FORM}"),
        ),
        (!host.is_empty(), host, format!("host must be specified{FORM}")),
        (user.is_empty(), user, "user information is not permitted in the URL".to_owned()),
        (fragment.is_empty(), fragment, "fragments are not permitted in the URL".to_owned()),
        (query.is_empty(), query, "query parameters are not permitted in the URL".to_owned()),
    ];
    checks.iter().filter(|(is_valid, ..)| !is_valid).for_each(|(_, value, why)| url.invalid_as(*value, why));
}

fn validate_service(service: Field<v1::ServiceReference>) {
    fields!(service: v1::ServiceReference { name, namespace, port, path });
    // Upstream swaps the two paths.
    namespace.reported_at(&name).require();
    name.reported_at(&namespace).require();
    port.within(1..=65535, "port is not valid: must be between 1 and 65535, inclusive");
    if matches!(path.text(), "" | "/") {
        return;
    }
    path.invalid_if(!path.text().starts_with('/'), "must start with a '/'");
    let mut letters = path.text().chars();
    letters.next();
    let inner = letters.as_str();
    for (index, segment) in inner.strip_suffix('/').unwrap_or(inner).split('/').enumerate() {
        if segment.is_empty() {
            path.invalid(&format!("segment[{index}] may not be empty"));
        } else {
            is_dns1123_subdomain(segment)
                .iter()
                .for_each(|why| path.invalid(&format!("segment[{index}]: {why}")));
        }
    }
}
