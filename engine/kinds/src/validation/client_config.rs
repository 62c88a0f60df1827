//! `clientConfig` of a webhook: a URL or a service. Counterpart: `WebhookClientConfig`, `util/webhook/validation.go`.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use labkit_api::StatusCause;
use labkit_api::validation::is_dns1123_subdomain;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use super::field;
use crate::json::text;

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

/// Validates a `clientConfig` at the field `path`.
pub(crate) fn validate(config: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = match (config.get("url").and_then(Value::as_str), config.get("service")) {
        (Some(url), None) => validate_url(url, &format!("{path}.url")),
        (None, Some(service)) => validate_service(service, &format!("{path}.service")),
        _ => vec![field::required(path, "exactly one of url or service is required")],
    };
    let bundle = text(config, "caBundle");
    if !bundle.trim().is_empty() && !BASE64_STANDARD.decode(bundle).is_ok_and(|pem| has_certificate(&pem)) {
        let why = "unable to load root certificates: unable to parse bytes as PEM block";
        errors.push(field::invalid(format!("{path}.caBundle"), bundle, why));
    }
    errors
}

fn has_certificate(pem: &[u8]) -> bool {
    pem.trim_ascii().is_empty() || CertificateDer::pem_slice_iter(pem).any(|block| block.is_ok())
}

fn validate_url(url: &str, path: &str) -> Vec<StatusCause> {
    const FORM: &str = "; desired format: https://host[/path]";
    let (scheme, rest) = url.split_once("://").unwrap_or(("", url));
    let (rest, fragment) = rest.split_once('#').unwrap_or((rest, ""));
    let (rest, query) = rest.split_once('?').unwrap_or((rest, ""));
    let authority = rest.split('/').next().unwrap_or_default();
    let (user, host) = authority.rsplit_once('@').unwrap_or(("", authority));
    let mut errors = Vec::new();
    let mut check = |is_valid: bool, value: &str, why: String| {
        if !is_valid {
            errors.push(field::invalid(path, value, &why));
        }
    };
    check(scheme == "https", scheme, format!("'https' is the only allowed URL scheme{FORM}"));
    check(!host.is_empty(), host, format!("host must be specified{FORM}"));
    check(user.is_empty(), user, "user information is not permitted in the URL".to_owned());
    check(fragment.is_empty(), fragment, "fragments are not permitted in the URL".to_owned());
    check(query.is_empty(), query, "query parameters are not permitted in the URL".to_owned());
    errors
}

fn validate_service(service: &Value, path: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    for name in ["name", "namespace"] {
        if text(service, name).is_empty() {
            errors.push(field::required(format!("{path}.{name}"), ""));
        }
    }
    let port = service.get("port").and_then(Value::as_i64).unwrap_or(443);
    if !(1..=65535).contains(&port) {
        let why = "port is not valid: must be between 1 and 65535, inclusive";
        errors.push(field::invalid(format!("{path}.port"), port, why));
    }
    let given = text(service, "path");
    let at = format!("{path}.path");
    if matches!(given, "" | "/") {
        return errors;
    }
    if !given.starts_with('/') {
        errors.push(field::invalid(at.as_str(), given, "must start with a '/'"));
    }
    let inner = given.strip_prefix('/').unwrap_or(given);
    for (index, segment) in inner.strip_suffix('/').unwrap_or(inner).split('/').enumerate() {
        if segment.is_empty() {
            let why = format!("segment[{index}] may not be empty");
            errors.push(field::invalid(at.as_str(), given, &why));
            continue;
        }
        let complaints = is_dns1123_subdomain(segment).into_iter();
        errors.extend(
            complaints.map(|why| field::invalid(at.as_str(), given, &format!("segment[{index}]: {why}"))),
        );
    }
    errors
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[track_caller]
    fn check(config: Value, expected: &[&str]) {
        field::check(validate(&config, "c"), expected);
    }

    #[test]
    fn a_webhook_is_at_a_url_or_a_service() {
        check(json!({"url": "https://localhost:9443/validate"}), &[]);
        check(json!({"service": {"name": "a", "namespace": "b", "path": "/mutate/pods", "port": 8443}}), &[]);
        check(json!({}), &["c: Required value: exactly one of url or service is required"]);
        let why = "'https' is the only allowed URL scheme; desired format: https://host[/path]";
        check(json!({"url": "http://a"}), &[&format!("c.url: Invalid value: \"http\": {why}")]);
        let service = json!({"name": "a", "namespace": "b", "path": "/x//y"});
        check(
            json!({"service": service}),
            &["c.service.path: Invalid value: \"/x//y\": segment[1] may not be empty"],
        );
    }
}
