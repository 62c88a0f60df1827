//! The connection to a cluster's API server. `kube` reads the kubeconfig, and provides TLS and the credentials.

use std::error::Error;
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt;
use futures::stream::BoxStream;
use http::{HeaderValue, Method, StatusCode, header};
use http_body_util::BodyExt;
use kube::api::WatchEvent;
use kube::config::{KubeConfigOptions, Kubeconfig};
use labkit_api::Status;
use labkit_cluster::client::{Body, Chunk, Request, Response};
use labkit_kubectl::computer::websocket_pipe;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::error::ClusterError;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The time for a whole response, or for the start of a stream.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);

/// The time after which the server ends a watch. One that stays open for longer has lost its connection.
const WATCH_TIME: Duration = Duration::from_secs(15);
pub(crate) const WATCH_TIME_MAX: Duration = Duration::from_secs(25);

/// How often and how long a request waits if the server asks for that. client-go also tries ten times.
const RETRIES_MAX: usize = 10;
const RETRY_DELAY_MAX: Duration = Duration::from_secs(10);

/// The User-Agent of labkit's own requests, which the server also takes for their field manager.
pub(crate) const FIELD_MANAGER: &str = "labkit";

/// Any 16 bytes in base64. The key only guards against caching proxies, which TLS excludes.
const WEBSOCKET_KEY: &str = "bGFia2l0J3MgY2hlY2tzLg==";

pub(crate) const IMPERSONATE_USER: &str = "impersonate-user";
pub(crate) const IMPERSONATE_GROUP: &str = "impersonate-group";

pub(crate) const JSON: &str = "application/json";
pub(crate) const MERGE_PATCH: &str = "application/merge-patch+json";
pub(crate) const STRATEGIC_PATCH: &str = "application/strategic-merge-patch+json";
pub(crate) const JSON_PATCH: &str = "application/json-patch+json";

/// The API server of a context, with the rights of its user.
#[derive(Clone)]
pub(crate) struct ApiServer(kube::Client);

impl ApiServer {
    /// Reads the files of `KUBECONFIG`, or else `~/.kube/config`. It sends no request.
    pub async fn of_context(context: &str) -> Result<ApiServer, ClusterError> {
        let kubeconfig = Kubeconfig::read().map_err(|error| ClusterError::Kubeconfig(error.to_string()))?;
        ApiServer::of_kubeconfig(kubeconfig, context).await
    }

    pub async fn of_kubeconfig(kubeconfig: Kubeconfig, context: &str) -> Result<ApiServer, ClusterError> {
        let known: Vec<String> = kubeconfig.contexts.iter().map(|named| named.name.clone()).collect();
        if !known.iter().any(|name| name == context) {
            return Err(ClusterError::UnknownContext { known });
        }
        let options = KubeConfigOptions { context: Some(context.to_owned()), ..KubeConfigOptions::default() };
        let loaded = kube::Config::from_custom_kubeconfig(kubeconfig, &options).await;
        let mut config = loaded.map_err(|error| ClusterError::Kubeconfig(error.to_string()))?;
        config.connect_timeout = Some(CONNECT_TIMEOUT);
        // A watch can be silent for any time. A step gets the server's own answer, whatever that is.
        config.read_timeout = None;
        config.default_retry = false;
        let client = kube::Client::try_from(config);
        client.map(ApiServer).map_err(|error| ClusterError::Kubeconfig(error.to_string()))
    }

    /// Sends a request whose URI has only a path and a query, and repeats it if the server asks for that. Any status but 401
    /// is a response.
    pub async fn send(&self, request: Request) -> Result<Response, ClusterError> {
        for _ in 0..RETRIES_MAX {
            let response = self.send_once(request.clone()).await?;
            let Some(delay) = retry_delay(&response) else { return Ok(response) };
            tokio::time::sleep(delay.min(RETRY_DELAY_MAX)).await;
        }
        self.send_once(request).await
    }

    async fn send_once(&self, request: Request) -> Result<Response, ClusterError> {
        let answered = tokio::time::timeout(RESPONSE_TIMEOUT, self.exchange(request)).await;
        answered.unwrap_or_else(|_| Err(ClusterError::Unreachable("context deadline exceeded".to_owned())))
    }

    async fn exchange(&self, mut request: Request) -> Result<Response, ClusterError> {
        if request.headers().contains_key(header::UPGRADE) {
            request.headers_mut().insert(header::SEC_WEBSOCKET_VERSION, HeaderValue::from_static("13"));
            request.headers_mut().insert(header::SEC_WEBSOCKET_KEY, HeaderValue::from_static(WEBSOCKET_KEY));
        }
        let is_stream = has_option(&request, "watch") || has_option(&request, "follow");
        let sent = self.0.send(request.map(kube::client::Body::from)).await;
        let mut response = sent.map_err(|error| match error {
            kube::Error::Auth(error) => ClusterError::Kubeconfig(error.to_string()),
            error => connection_error(&error),
        })?;
        if response.status() == StatusCode::UNAUTHORIZED {
            return Err(ClusterError::Unauthorized);
        }
        if response.status() == StatusCode::SWITCHING_PROTOCOLS {
            let upgraded =
                hyper::upgrade::on(&mut response).await.map_err(|error| connection_error(&error))?;
            return Ok(response.map(|_| Body::Upgraded(websocket_pipe(upgraded))));
        }
        let (parts, body) = response.into_parts();
        if is_stream && parts.status.is_success() {
            let chunks = body.into_data_stream().scan((), |(), chunk| std::future::ready(chunk.ok()));
            return Ok(Response::from_parts(parts, Body::Stream(Box::pin(chunks.map(Chunk::from)))));
        }
        let bytes = body.collect_bytes().await.map_err(|error| connection_error(&error))?;
        Ok(Response::from_parts(parts, Body::Full(bytes)))
    }

    /// Sends a request that has to succeed, and returns the body of its response.
    pub async fn call(&self, request: Request) -> Result<Bytes, ClusterError> {
        let response = self.send(request).await?;
        if response.status().is_success() {
            return Ok(body_of(&response));
        }
        Err(ClusterError::Refused(Box::new(status_of(&response))))
    }

    pub async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, ClusterError> {
        parse(&self.call(request(Method::GET, path)).await?)
    }

    /// Returns `None` if there is no such object.
    pub async fn find<T: DeserializeOwned>(&self, path: &str) -> Result<Option<T>, ClusterError> {
        match self.get(path).await {
            Err(error) if error.has_code(StatusCode::NOT_FOUND) => Ok(None),
            found => found.map(Some),
        }
    }

    pub async fn create(&self, collection: &str, object: &impl Serialize) -> Result<Bytes, ClusterError> {
        self.call(request_with(Method::POST, collection, JSON, object)).await
    }

    pub async fn replace(&self, path: &str, object: &impl Serialize) -> Result<(), ClusterError> {
        self.call(request_with(Method::PUT, path, JSON, object)).await.map(drop)
    }

    pub async fn patch(
        &self,
        path: &str,
        format: &'static str,
        patch: &Value,
    ) -> Result<Bytes, ClusterError> {
        self.call(request_with(Method::PATCH, path, format, patch)).await
    }

    /// Succeeds also if the object is gone already.
    pub async fn delete(&self, path: &str, options: &Value) -> Result<(), ClusterError> {
        match self.call(request_with(Method::DELETE, path, JSON, options)).await {
            Err(error) if error.has_code(StatusCode::NOT_FOUND) => Ok(()),
            deleted => deleted.map(drop),
        }
    }

    /// Returns the changes of a collection after a version. The stream ends with the connection.
    pub async fn watch(
        &self,
        collection: &str,
        version: &str,
    ) -> Result<BoxStream<'static, WatchEvent<Value>>, ClusterError> {
        let seconds = WATCH_TIME.as_secs();
        let query =
            format!("watch=true&resourceVersion={version}&allowWatchBookmarks=true&timeoutSeconds={seconds}");
        let request = request(Method::GET, &format!("{collection}?{query}"));
        let events = self
            .0
            .request_events(request.map(|_| Vec::new()))
            .await
            .map_err(|error| connection_error(&error))?;
        Ok(events.scan((), |(), event| std::future::ready(event.ok())).boxed())
    }

    /// Such as `v1.34.3`.
    pub async fn version(&self) -> Result<String, ClusterError> {
        let info: k8s_openapi::apimachinery::pkg::version::Info = self.get("/version").await?;
        Ok(info.git_version)
    }
}

/// Builds a request without a body.
///
/// `target` must be a valid path and query.
pub(crate) fn request(method: Method, target: &str) -> Request {
    let request =
        http::Request::builder().method(method).uri(target).header(header::USER_AGENT, FIELD_MANAGER);
    request.body(Bytes::new()).expect("names in paths are escaped")
}

pub(crate) fn request_with(
    method: Method,
    target: &str,
    format: &'static str,
    body: &impl Serialize,
) -> Request {
    let mut request = request(method, target);
    request.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(format));
    *request.body_mut() = serde_json::to_vec(body).expect("objects are plain data").into();
    request
}

/// Escapes a name for a path or a query.
pub(crate) fn escaped(name: &str) -> String {
    const RESERVED: &percent_encoding::AsciiSet =
        &percent_encoding::NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_');
    percent_encoding::utf8_percent_encode(name, RESERVED).to_string()
}

/// Whether the query has an option, and does not turn it off.
pub(crate) fn has_option(request: &Request, name: &str) -> bool {
    let mut options = request.uri().query().into_iter().flat_map(|query| query.split('&'));
    options.any(|option| {
        option.split_once('=').is_some_and(|(key, value)| key == name && !["", "0", "false"].contains(&value))
    })
}

/// Returns the body of a response. It is empty for a stream.
pub(crate) fn body_of(response: &Response) -> Bytes {
    match response.body() {
        Body::Full(bytes) => bytes.clone(),
        _ => Bytes::new(),
    }
}

/// Returns the `Status` of a response that is no success.
pub(crate) fn status_of(response: &Response) -> Status {
    let bytes = body_of(response);
    let plain = |_| Status::failure(response.status().as_u16(), "", String::from_utf8_lossy(&bytes));
    serde_json::from_slice(&bytes).unwrap_or_else(plain)
}

/// Whether the server has failed, or is still too busy, as opposed to refusing the request.
pub(crate) fn has_failed(response: &Response) -> bool {
    response.status().is_server_error() || retry_delay(response).is_some()
}

fn retry_delay(response: &Response) -> Option<Duration> {
    let seconds = response.headers().get(header::RETRY_AFTER)?.to_str().ok()?.parse().ok()?;
    let may_pass = response.status() == StatusCode::TOO_MANY_REQUESTS || response.status().is_server_error();
    may_pass.then(|| Duration::from_secs(seconds))
}

pub(crate) fn parse<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, ClusterError> {
    serde_json::from_slice(bytes)
        .map_err(|error| ClusterError::Unreachable(format!("unexpected answer: {error}")))
}

/// Converts a failure of the connection. Only its innermost error says what has happened.
fn connection_error(error: &(dyn Error + 'static)) -> ClusterError {
    let innermost = std::iter::successors(Some(error), |error| (*error).source()).last();
    ClusterError::Unreachable(innermost.unwrap_or(error).to_string())
}
