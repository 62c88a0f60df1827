//! Builds and sends requests. Counterpart: `rest.Request` in client-go.
//!
//! ```text
//! let pod = kubectl.get(resource::pods().path(namespace, Some(name))).json().await?;
//! let pods = kubectl.get(resource::pods().path(namespace, None)).param("labelSelector", "a=b").list(500).await?;
//! let created = kubectl.post(item.collection_path(), &item.object).write_options().json().await?;
//! let patched = kubectl.patch(item.path(), PatchType::Merge, &patch).write_options().json().await?;
//! ```
//!
//! Bodies are always JSON, also where the real kubectl sends protobuf. The server decodes both to the same object.

use std::fmt;
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::BoxStream;
use http::Method;
use labkit_api::KUBERNETES_VERSION;
use labkit_api::duration::format_duration;
use labkit_api::json::Json;
use labkit_client::{Body, Pipe, Response};
use percent_encoding::{AsciiSet, CONTROLS, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use serde_json::Value;

use super::watch::Watch;
use super::{log, response};
use crate::context::{DryRun, Kubectl};
use crate::error::{Error, Result, error};
use crate::output::go_json;

/// The `Accept` header that asks the server for a table.
pub(crate) const TABLE: &str = "application/json;as=Table;v=v1;g=meta.k8s.io,\
    application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json";
const JSON: &str = "application/json";
/// How often a request is repeated if the response has `Retry-After`, or if the connection breaks during a read.
const RETRIES_MAX: usize = 10;
const RETRY_DELAY: Duration = Duration::from_secs(1);
const ESCAPED_IN_QUERY: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');
const ESCAPED_IN_URI: &AsciiSet = &CONTROLS.add(b' ').add(b'"').add(b'<').add(b'>').add(b'`').add(b'#');
const ESCAPED_IN_PATH: &AsciiSet = &ESCAPED_IN_URI.add(b'?').add(b'%').add(b'{').add(b'}');

/// Labs recognize kubectl by the part before the slash.
pub(crate) fn user_agent() -> String {
    format!("kubectl/{KUBERNETES_VERSION} (linux/amd64) kubernetes/labkit")
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PatchType {
    Strategic,
    Merge,
    Json,
    /// Server-side apply.
    Apply,
}

impl PatchType {
    pub fn content_type(self) -> &'static str {
        match self {
            PatchType::Strategic => "application/strategic-merge-patch+json",
            PatchType::Merge => "application/merge-patch+json",
            PatchType::Json => "application/json-patch+json",
            PatchType::Apply => "application/apply-patch+yaml",
        }
    }
}

/// A request that has not been sent yet. The methods that send it return an error for any status other than success.
#[derive(Clone)]
#[must_use]
pub(crate) struct Request<'a> {
    kubectl: &'a Kubectl,
    method: Method,
    /// The escaped path.
    uri: String,
    query: Vec<(String, String)>,
    headers: Vec<(&'static str, String)>,
    body: Bytes,
}

impl Kubectl {
    /// Starts a request for a URI that the user wrote, which can have a query.
    pub fn raw(&self, method: Method, uri: &str) -> Request<'_> {
        let (path, query) = uri.split_once('?').unwrap_or((uri, ""));
        let uri = format!("/{}", utf8_percent_encode(path.trim_start_matches('/'), ESCAPED_IN_URI));
        let decode =
            |text: &str| percent_decode_str(&text.replace('+', " ")).decode_utf8_lossy().into_owned();
        let pairs = query.split_terminator('&').map(|pair| pair.split_once('=').unwrap_or((pair, "")));
        let query = pairs.map(|(name, value)| (decode(name), decode(value))).collect();
        let headers = vec![("accept", "application/json, */*".to_owned())];
        Request { kubectl: self, method, uri, query, headers, body: Bytes::new() }
    }

    /// Starts a request for a path, which is escaped.
    pub fn request(&self, method: Method, path: impl AsRef<str>) -> Request<'_> {
        self.raw(method, &utf8_percent_encode(path.as_ref(), ESCAPED_IN_PATH).to_string())
    }

    pub fn get(&self, path: impl AsRef<str>) -> Request<'_> {
        self.request(Method::GET, path)
    }

    pub fn post(&self, path: impl AsRef<str>, object: &Value) -> Request<'_> {
        self.request(Method::POST, path).body(JSON, go_json(object))
    }

    pub fn put(&self, path: impl AsRef<str>, object: &Value) -> Request<'_> {
        self.request(Method::PUT, path).body(JSON, go_json(object))
    }

    pub fn patch(&self, path: impl AsRef<str>, kind: PatchType, patch: &Value) -> Request<'_> {
        self.request(Method::PATCH, path).body(kind.content_type(), go_json(patch))
    }

    /// Starts a request whose body is `DeleteOptions`.
    pub fn delete(&self, path: impl AsRef<str>, options: &Value) -> Request<'_> {
        self.request(Method::DELETE, path).body(JSON, go_json(options))
    }
}

impl<'a> Request<'a> {
    /// Sets a query parameter. An empty value removes it.
    pub fn param(mut self, name: &'static str, value: impl fmt::Display) -> Self {
        self.query.retain(|(other, _)| *other != name);
        self.query.extend(Some((name.to_owned(), value.to_string())).filter(|(_, value)| !value.is_empty()));
        self
    }

    /// Adds a query parameter once for each value.
    pub fn params(mut self, name: &'static str, values: &[String]) -> Self {
        self.query.extend(values.iter().map(|value| (name.to_owned(), value.clone())));
        self
    }

    /// Sets a header, whose name is in lower case. An empty value removes it.
    pub fn header(mut self, name: &'static str, value: &str) -> Self {
        self.headers.retain(|(other, _)| *other != name);
        self.headers.extend((!value.is_empty()).then(|| (name, value.to_owned())));
        self
    }

    pub fn accept(self, media_types: &str) -> Self {
        self.header("accept", media_types)
    }

    pub fn body(self, content_type: &str, body: impl Into<Bytes>) -> Self {
        Request { body: body.into(), ..self.header("content-type", content_type) }
    }

    /// Sets `dryRun`, `fieldManager` and `fieldValidation` from `--dry-run`, `--field-manager` and `--validate`, as far
    /// as the command has these flags.
    pub fn write_options(self) -> Self {
        let kubectl = self.kubectl;
        self.param("dryRun", if kubectl.dry_run() == DryRun::Server { "All" } else { "" })
            .param("fieldManager", kubectl.flags.string("field-manager"))
            .param("fieldValidation", kubectl.validation())
    }

    /// Returns the body of the response.
    pub async fn bytes(self) -> Result<Bytes> {
        let kubectl = self.kubectl;
        let body = response::collect(self.send().await?.into_body()).await;
        log::body(kubectl, "Response Body", &body).await;
        Ok(body)
    }

    /// Returns the object in the response.
    pub async fn json(self) -> Result<Value> {
        response::parse(&self.bytes().await?)
    }

    /// Like [`Request::json`], but returns `None` if the server does not find the object.
    pub async fn optional(self) -> Result<Option<Value>> {
        match self.json().await {
            Err(error) if error.is_not_found() => Ok(None),
            result => result.map(Some),
        }
    }

    /// Returns the pages of a list or a table. With a `chunk_size` of 0 there is one page. Each item gets the
    /// `apiVersion` and `kind` that the server omits.
    pub async fn pages(self, chunk_size: i64) -> Result<Vec<Value>> {
        let mut request = if chunk_size > 0 { self.param("limit", chunk_size) } else { self };
        let mut pages = Vec::new();
        loop {
            let mut page = request.clone().json().await?;
            response::set_kind_of_items(&mut page);
            let token = page["metadata"]["continue"].text().to_owned();
            pages.push(page);
            if token.is_empty() {
                return Ok(pages);
            }
            request = request.param("continue", token);
        }
    }

    /// Returns the items of all [pages](Request::pages).
    pub async fn list(self, chunk_size: i64) -> Result<Vec<Value>> {
        Ok(self.pages(chunk_size).await?.into_iter().flat_map(response::into_items).collect())
    }

    /// Returns the body of the response as it arrives, until `--request-timeout` expires.
    pub async fn stream(self) -> Result<BoxStream<'static, Bytes>> {
        let (host, timeout) = (self.kubectl.host.clone(), self.kubectl.settings()?.timeout);
        let chunks = response::chunks(self.send().await?.into_body());
        Ok(if timeout.is_zero() {
            chunks
        } else {
            chunks.take_until(async move { host.sleep(timeout).await }).boxed()
        })
    }

    /// Adds `watch=true` and returns the events.
    pub async fn watch(self) -> Result<Watch> {
        Ok(Watch::new(self.param("watch", true).stream().await?.fuse().boxed()))
    }

    /// Opens a WebSocket with a subprotocol such as `v5.channel.k8s.io`. Each item of the pipe is one message.
    pub async fn upgrade(self, protocol: &str) -> Result<Pipe> {
        let request = self.header("connection", "Upgrade").header("upgrade", "websocket").accept("");
        let request =
            request.header("sec-websocket-version", "13").header("sec-websocket-protocol", protocol);
        // The key only keeps caches from answering, so it does not have to be random.
        match request.header("sec-websocket-key", "bGFia2l0J3Mga3ViZWN0bA==").send().await?.into_body() {
            Body::Upgraded(pipe) => Ok(pipe),
            _ => Err(error!("unable to upgrade connection: the server did not switch protocols")),
        }
    }

    /// Returns the response with its headers.
    pub fn send(self) -> BoxFuture<'a, Result<Response>> {
        Box::pin(async move {
            let (kubectl, mut retries) = (self.kubectl, 0);
            loop {
                let response = match self.exchange().await {
                    Err(error)
                        if self.method == Method::GET && is_cut_off(&error) && retries < RETRIES_MAX =>
                    {
                        kubectl.host.sleep(RETRY_DELAY).await;
                        retries += 1;
                        continue;
                    }
                    response => response?,
                };
                for warning in response::warnings(response.headers()) {
                    kubectl.warn(warning).await;
                }
                match response::retry_after(&response) {
                    Some(seconds) if retries < RETRIES_MAX => {
                        kubectl.host.sleep(Duration::from_secs(seconds)).await;
                    }
                    _ if response.status().as_u16() < 300 => return Ok(response),
                    _ => {
                        let (parts, body) = response.into_parts();
                        let body = response::collect(body).await;
                        log::body(kubectl, "Response Body", &body).await;
                        return Err(response::failure(&self.method, &parts, &body).into());
                    }
                }
                retries += 1;
            }
        })
    }

    async fn exchange(&self) -> Result<Response> {
        let kubectl = self.kubectl;
        let (settings, connection) = (kubectl.settings()?, kubectl.connection()?);
        let target = self.target(settings.timeout);
        let url = format!("{}{target}", settings.server.trim_end_matches('/'));
        let failed = |cause: String| {
            let method = self.method.as_str();
            let method = format!("{}{}", &method[..1], method[1..].to_lowercase());
            Error::Connection { method, url: url.clone(), cause }
        };
        let mut request = http::Request::builder()
            .method(self.method.clone())
            .uri(format!("{}{target}", settings.path_prefix))
            .header("user-agent", user_agent());
        for (name, value) in self.headers.iter().chain(&settings.headers) {
            request = request.header(*name, value.as_bytes());
        }
        let mut request =
            request.body(self.body.clone()).map_err(|cause| failed(format!("net/http: {cause}")))?;
        let started = kubectl.host.now();
        log::request(kubectl, &request, &url).await;
        request.headers_mut().extend(kubectl.command_headers.clone());
        let response = kubectl.within(settings.timeout, connection.send(request)).await;
        let response = response.unwrap_or_else(|| Err("context deadline exceeded".to_owned()));
        let head = response.as_ref().ok().map(|response| (response.status(), response.headers().clone()));
        log::response(kubectl, &self.method, &url, head, started).await;
        response.map_err(failed)
    }

    /// Returns the path with the query, whose parameters are sorted by name.
    fn target(&self, timeout: Duration) -> String {
        let mut query = self.query.clone();
        query.extend((!timeout.is_zero()).then(|| ("timeout".to_owned(), format_duration(timeout))));
        query.sort_by(|(left, _), (right, _)| left.cmp(right));
        let mut target = self.uri.clone();
        for (name, value) in query {
            let separator = if target.contains('?') { '&' } else { '?' };
            let [name, value] = [name, value]
                .map(|text| utf8_percent_encode(&text, ESCAPED_IN_QUERY).to_string().replace("%20", "+"));
            target += &format!("{separator}{name}={value}");
        }
        target
    }
}

/// Whether the server closed the connection without a response, as it does when it restarts.
fn is_cut_off(error: &Error) -> bool {
    matches!(error, Error::Connection { cause, .. } if cause.ends_with("EOF") || cause.contains("connection reset"))
}
