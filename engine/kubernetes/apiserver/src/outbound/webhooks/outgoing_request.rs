//! A request from the API server to another program: over HTTPS to this computer, or to a service of the cluster.

use std::net::IpAddr;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use labkit_client::Request;
use labkit_kinds::validation::client_config::ServiceReference;
use labkit_sim::outside::Answer;
use serde_json::Value;

use super::{RESPONSE_BYTES_MAX, WebhookResponse, response_too_large, service};
use crate::registry::Registry;

const TIMED_OUT: &str = "context deadline exceeded";

/// How the server identifies itself to the other program.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Credentials {
    /// Bearer token; empty for none.
    pub token: String,
    /// Certificate and key, as PEM. Programs in the cluster do not see it.
    pub certificate: Option<(String, String)>,
}

pub(crate) struct OutgoingRequest<'a> {
    pub url: &'a str,
    /// The service that serves the URL. Without it, the host is this computer or the cluster IP of a service.
    pub service: Option<&'a ServiceReference>,
    /// CA certificates of the other program, as PEM.
    pub ca_bundle: &'a [u8],
    pub credentials: &'a Credentials,
    /// The JSON to POST. Without it, the request is a GET.
    pub body: Option<&'a Value>,
    pub timeout: Duration,
}

impl OutgoingRequest<'_> {
    /// Sends the request. Errors have the text of Go's HTTP client.
    pub fn send<'a>(&'a self, registry: &'a Registry) -> BoxFuture<'a, Result<WebhookResponse, String>> {
        Box::pin(async move {
            let verb = if self.body.is_some() { "Post" } else { "Get" };
            let failed = |why: String| format!("{verb} {:?}: {why}", self.url);
            let request = self.request().map_err(failed)?;
            let sent = if is_this_computer(request.uri().host().unwrap_or_default()) {
                self.replay_or_send(registry, request).await
            } else {
                let sent = tokio::time::timeout(self.timeout, self.route(registry, request)).await;
                sent.unwrap_or_else(|_| Err(TIMED_OUT.to_owned()))
            };
            let response = sent.map_err(failed)?;
            if response.body.len() > RESPONSE_BYTES_MAX {
                Err(failed(response_too_large()))
            } else {
                Ok(response)
            }
        })
    }

    fn request(&self) -> Result<Request, String> {
        let method = if self.body.is_some() { http::Method::POST } else { http::Method::GET };
        let mut request = http::Request::builder()
            .method(method)
            .uri(self.url)
            .header(ACCEPT, "application/json, */*")
            .header(CONTENT_TYPE, "application/json");
        if !self.credentials.token.is_empty() {
            request = request.header(AUTHORIZATION, format!("Bearer {}", self.credentials.token));
        }
        let body = self.body.map(ToString::to_string).unwrap_or_default();
        request.body(Bytes::from(body)).map_err(|error| error.to_string())
    }

    async fn route(&self, registry: &Registry, request: Request) -> Result<WebhookResponse, String> {
        if let Some(service) = self.service {
            return service::send(registry, service, &service.host(), self.ca_bundle, request).await;
        }
        let host = request.uri().host().unwrap_or_default().to_owned();
        if let Some(response) = registry.backends.request_to_program(&host, &request) {
            return WebhookResponse::of(response.await?);
        }
        let port = request.uri().port_u16().unwrap_or(443);
        match service::with_cluster_ip(registry, &host, port).await {
            Some(service) => service::send(registry, &service, &host, self.ca_bundle, request).await,
            None => self.send_to_this_computer(registry, request).await,
        }
    }

    /// Asks a program on this computer. A replay takes the program's answer from the recording.
    async fn replay_or_send(&self, registry: &Registry, request: Request) -> Result<WebhookResponse, String> {
        let outside = registry.world.outside();
        let body = self.body.unwrap_or(&Value::Null);
        let answer = match outside.and_then(|outside| outside.replay(self.url, body)) {
            Some(Answer::TimedOut) => {
                tokio::time::sleep(self.timeout).await;
                Answer::TimedOut
            }
            Some(answer) => answer,
            None => {
                let sent = tokio::time::timeout(self.timeout, self.send_to_this_computer(registry, request));
                let answer = match sent.await {
                    Ok(Ok(WebhookResponse { code, body })) => Answer::Response { code, body },
                    Ok(Err(why)) => Answer::Failed(why),
                    Err(_) => Answer::TimedOut,
                };
                if let Some(outside) = outside {
                    outside.record(self.url, body, &answer);
                }
                answer
            }
        };
        match answer {
            Answer::Response { code, body } => Ok(WebhookResponse { code, body }),
            Answer::Failed(why) => Err(why),
            Answer::TimedOut => Err(TIMED_OUT.to_owned()),
        }
    }

    #[cfg(feature = "edge")]
    async fn send_to_this_computer(
        &self,
        registry: &Registry,
        request: Request,
    ) -> Result<WebhookResponse, String> {
        crate::edge::outgoing::send(registry.world.clock(), self.ca_bundle, self.credentials, request).await
    }

    #[cfg(not(feature = "edge"))]
    async fn send_to_this_computer(&self, _: &Registry, request: Request) -> Result<WebhookResponse, String> {
        Err(format!("dial tcp: no route to {}", request.uri()))
    }
}

fn is_this_computer(host: &str) -> bool {
    let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
    host.eq_ignore_ascii_case("localhost") || address.is_ok_and(|address| address.is_loopback())
}
