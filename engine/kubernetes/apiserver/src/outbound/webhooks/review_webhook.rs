//! A webhook that reviews tokens or permissions. A kubeconfig file names it. Counterpart: `GenericWebhook` of
//! `k8s.io/apiserver/pkg/util/webhook`.

use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use labkit_pki::kubeconfig::current_context;
use serde_json::Value;

use super::outgoing_request::{Credentials, OutgoingRequest};
use super::{WebhookResponse, response};
use crate::registry::Registry;

const TIMEOUT: Duration = Duration::from_secs(30);
/// Upstream's backoff after a server error: five attempts, with pauses that grow by a factor of 1.5.
const ATTEMPTS: u32 = 5;
const FIRST_PAUSE: Duration = Duration::from_millis(500);

/// Fields that name other files or programs, which the API server of a lab does not have.
const NOT_SERVED: [&str; 9] = [
    "certificate-authority",
    "insecure-skip-tls-verify",
    "proxy-url",
    "client-certificate",
    "client-key",
    "tokenFile",
    "username",
    "exec",
    "auth-provider",
];

#[derive(Debug, Clone)]
pub struct ReviewWebhook {
    url: String,
    ca_bundle: Vec<u8>,
    credentials: Credentials,
    /// How long one attempt may take.
    pub(crate) timeout: Duration,
}

impl ReviewWebhook {
    /// Parses the text of a kubeconfig. Its certificates and keys must be inline.
    pub(crate) fn parse(text: &str) -> Result<ReviewWebhook, String> {
        let config: Value = serde_yaml::from_str(text).map_err(|error| error.to_string())?;
        let (cluster, user) = current_context(&config)?;
        let (cluster, user) = (&config["clusters"][cluster]["cluster"], &config["users"][user]["user"]);
        if let Some(field) =
            NOT_SERVED.iter().find(|field| !cluster[**field].is_null() || !user[**field].is_null())
        {
            return Err(format!(
                "{field} is not served; certificates and keys must be inline, in fields that end with -data"
            ));
        }
        let data = |of: &Value, field: &str| match of[field].as_str() {
            None => Ok(Vec::new()),
            Some(text) => BASE64_STANDARD.decode(text).map_err(|error| format!("{field}: {error}")),
        };
        let pem =
            |field: &str| String::from_utf8(data(user, field)?).map_err(|error| format!("{field}: {error}"));
        let certificate = (pem("client-certificate-data")?, pem("client-key-data")?);
        let url = cluster["server"].as_str().unwrap_or_default().to_owned();
        if !url.starts_with("https://") {
            return Err(format!("server {url:?} is not an https:// URL"));
        }
        Ok(ReviewWebhook {
            url,
            ca_bundle: data(cluster, "certificate-authority-data")?,
            credentials: Credentials {
                token: user["token"].as_str().unwrap_or_default().to_owned(),
                certificate: Some(certificate).filter(|(certificate, _)| !certificate.is_empty()),
            },
            timeout: TIMEOUT,
        })
    }

    /// Sends a document once.
    pub(crate) async fn post(&self, registry: &Registry, body: &Value) -> Result<WebhookResponse, String> {
        let request = OutgoingRequest {
            url: &self.url,
            service: None,
            ca_bundle: &self.ca_bundle,
            credentials: &self.credentials,
            body: Some(body),
            timeout: self.timeout,
        };
        request.send(registry).await
    }

    /// Sends a review and returns the webhook's answer.
    pub(crate) async fn review(&self, registry: &Registry, review: &Value) -> Result<Value, String> {
        let mut pause = FIRST_PAUSE;
        for attempt in 1.. {
            let response = self.post(registry, review).await?;
            if attempt == ATTEMPTS || !matches!(response.code, 429 | 500 | 504) {
                return response::parse(&response);
            }
            tokio::time::sleep(pause).await;
            pause = pause * 3 / 2;
        }
        unreachable!("the last attempt returns")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(cluster: &str, user: &str, expected: &str) {
        let text = format!(
            "current-context: c\ncontexts: [{{name: c, context: {{cluster: c, user: u}}}}]\n\
             clusters: [{{name: c, cluster: {{{cluster}}}}}]\nusers: [{{name: u, user: {{{user}}}}}]\n"
        );
        let parsed = ReviewWebhook::parse(&text);
        let shown = parsed
            .map_or_else(|error| error, |webhook| format!("{} {}", webhook.url, webhook.credentials.token));
        assert_eq!(shown, expected);
    }

    #[test]
    fn a_kubeconfig_names_the_webhook() {
        check(
            "server: 'https://localhost:9443/review'",
            "token: secret",
            "https://localhost:9443/review secret",
        );
        check("server: 'http://localhost'", "", "server \"http://localhost\" is not an https:// URL");
        check(
            "server: 'https://a', certificate-authority: /ca.crt",
            "",
            "certificate-authority is not served; certificates and keys must be inline, in fields that end with -data",
        );
        assert_eq!(ReviewWebhook::parse("{}").unwrap_err(), "missing context");
    }
}
