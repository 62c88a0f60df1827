//! Calls to webhooks: programs that the server asks during a request. Counterpart: `k8s.io/apiserver/pkg/util/webhook`.
//!
//! - `service`: connections to a service in the cluster. `certificates`: checks the certificate of a webhook.
//! - `response`: reads responses, with client-go's messages for errors.
//! - `outgoing_request`: chooses the way to the other program. `review_webhook`: webhooks that a kubeconfig names.
//! - `expiring_cache`: keeps their answers.
//!
//! `edge::outgoing` connects to programs on this computer. Admission webhooks are in `admission::webhooks`, conversion
//! webhooks in `registry::conversion`, those for tokens in `authn`, those for permissions in `authz`.

pub(crate) mod certificates;
pub(crate) mod expiring_cache;
pub(crate) mod outgoing_request;
mod response;
pub(crate) mod review_webhook;
mod service;

use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use labkit_client::{Body, Response};
use labkit_kinds::validation::client_config::ClientConfig;
use serde_json::Value;

use outgoing_request::{Credentials, OutgoingRequest};

use crate::registry::Registry;

/// Maximum size of a response. Upstream has no limit.
pub(crate) const RESPONSE_BYTES_MAX: usize = 32 << 20;

/// Code and body of a webhook's HTTP response.
pub(crate) struct WebhookResponse {
    pub code: u16,
    pub body: Bytes,
}

impl WebhookResponse {
    fn of(response: Response) -> Result<WebhookResponse, String> {
        let code = response.status().as_u16();
        match response.into_body().into_full() {
            Body::Full(body) => Ok(WebhookResponse { code, body }),
            _ => Err("EOF".to_owned()),
        }
    }
}

/// Sends a review to a webhook and returns its response. Errors have client-go's text.
pub(crate) fn call<'a>(
    registry: &'a Registry,
    config: &'a ClientConfig,
    timeout: Duration,
    review: &'a Value,
) -> BoxFuture<'a, Result<Value, String>> {
    Box::pin(async move {
        let request = OutgoingRequest {
            url: &format!("{}?timeout={}s", config.url(), timeout.as_secs()),
            service: config.service.as_ref(),
            ca_bundle: &config.ca_bundle,
            credentials: &Credentials::default(),
            body: Some(review),
            timeout,
        };
        response::parse(&request.send(registry).await?)
    })
}

pub(crate) fn response_too_large() -> String {
    format!("the response has more than {RESPONSE_BYTES_MAX} bytes")
}
