//! The API client for dynamic objects. Counterpart: client-go's dynamic client.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::StreamExt;
use futures::future::BoxFuture;
use http::{HeaderName, HeaderValue, Method, header};
use labkit_api::{Object, ObjectList, Resource, Status, Time, UserInfo};
use labkit_sim::World;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::lazy_token::{AcceptsLazyToken, LazyToken};
use crate::link::{ApiServers, Caller, Link};
use crate::metrics::Metrics;
use crate::service::{Body, RemoteAddress, Response};
use crate::session::Pipe;
use crate::typed::Decode;
use crate::watch::WatchStream;

/// The error of a request.
#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum Error {
    /// An error response of the API server.
    #[error("{0}")]
    Api(Box<Status>),
    /// No server is listening, or the connection broke. The server may have processed the request.
    #[error("{0}")]
    Unreachable(String),
    #[error("context deadline exceeded: no answer within {after:?}")]
    Timeout { after: Duration },
    /// The response violates the protocol, which is a bug of the server.
    #[error("unexpected answer: {0}")]
    Malformed(String),
}

impl Error {
    pub fn status(&self) -> Option<&Status> {
        match self {
            Error::Api(status) => Some(status),
            _ => None,
        }
    }

    pub fn is_not_found(&self) -> bool {
        self.status().is_some_and(Status::is_not_found)
    }

    pub fn is_already_exists(&self) -> bool {
        self.status().is_some_and(Status::is_already_exists)
    }

    pub fn is_conflict(&self) -> bool {
        self.status().is_some_and(Status::is_conflict)
    }

    pub fn is_expired(&self) -> bool {
        self.status().is_some_and(Status::is_expired)
    }
}

/// Parameters of a list or watch request. Selectors are in text form, and an empty selector matches everything.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ListParams {
    pub namespace: String,
    pub label_selector: String,
    pub field_selector: String,
    /// Empty for the latest state, `0` for any cached state.
    pub resource_version: String,
}

/// The format of a patch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PatchKind {
    Merge,
    Strategic,
}

impl PatchKind {
    fn content_type(self) -> &'static str {
        match self {
            PatchKind::Merge => "application/merge-patch+json",
            PatchKind::Strategic => "application/strategic-merge-patch+json",
        }
    }
}

/// Options of a delete request. `None` selects the server's default.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DeleteOptions {
    pub grace_period_seconds: Option<i64>,
    /// `Background`, `Foreground` or `Orphan`.
    pub propagation_policy: Option<String>,
    /// Precondition: the object must have this uid.
    pub uid: Option<String>,
    /// Precondition: the object must have this resource version.
    pub resource_version: Option<String>,
}

/// A client of the API server, with the identity of one user and one component. Clones are independent.
#[derive(Debug, Clone)]
pub struct Client {
    link: Arc<Link>,
    managed_fields: bool,
    accepts_lazy_tokens: bool,
}

/// With this header, objects are returned without `metadata.managedFields`. Upstream has no such header. Components do
/// not use the field, and parsing it would take as long as parsing the rest of the object.
pub const OMIT_MANAGED_FIELDS: HeaderName = HeaderName::from_static("x-labkit-omit-managed-fields");

impl Client {
    /// Creates a client. `from` is the component's name in the trace.
    pub fn new(
        world: &World,
        from: &str,
        user: UserInfo,
        user_agent: &str,
        servers: Arc<dyn ApiServers>,
    ) -> Client {
        let link = Link {
            world: world.clone(),
            from: from.into(),
            user: Arc::new(user),
            impersonator: None,
            user_agent: user_agent.into(),
            address: RemoteAddress::default(),
            servers,
            timeout: Duration::from_secs(60),
            metrics: Metrics::default(),
        };
        Client { link: Arc::new(link), managed_fields: false, accepts_lazy_tokens: false }
    }

    fn with_link(&self, change: impl FnOnce(&mut Link)) -> Client {
        let mut client = self.clone();
        change(Arc::make_mut(&mut client.link));
        client
    }

    /// Returns a client with another user agent. Each controller of a process has its own.
    pub fn with_user_agent(&self, user_agent: &str) -> Client {
        self.with_link(|link| link.user_agent = user_agent.into())
    }

    /// Returns a client that connects from this address.
    pub fn with_address(&self, address: IpAddr) -> Client {
        self.with_link(|link| link.address = RemoteAddress(address))
    }

    /// Returns a client with another user.
    pub fn with_user(&self, user: UserInfo) -> Client {
        self.with_link(|link| link.user = Arc::new(user))
    }

    /// Returns a client whose requests appear in the trace under the name of the impersonating user.
    pub fn impersonated_by(&self, user: &str) -> Client {
        self.with_link(|link| link.impersonator = Some(user.into()))
    }

    /// Returns a client that connects to the API servers in another way.
    pub fn with_servers(&self, servers: Arc<dyn ApiServers>) -> Client {
        self.with_link(|link| link.servers = servers)
    }

    /// Returns a client with another timeout for all requests but watches.
    pub fn with_timeout(&self, timeout: Duration) -> Client {
        self.with_link(|link| link.timeout = timeout)
    }

    /// Returns a client whose users count into these metrics.
    pub fn with_metrics(&self, metrics: Metrics) -> Client {
        self.with_link(|link| link.metrics = metrics)
    }

    /// Returns the metrics of the client's process.
    pub fn metrics(&self) -> &Metrics {
        &self.link.metrics
    }

    /// Returns a client that receives objects with `metadata.managedFields`.
    pub fn with_managed_fields(&self) -> Client {
        Client { managed_fields: true, ..self.clone() }
    }

    pub fn world(&self) -> &World {
        &self.link.world
    }

    /// Name of the component that this client belongs to.
    pub fn from(&self) -> &str {
        &self.link.from
    }

    pub fn user_agent(&self) -> &str {
        &self.link.user_agent
    }

    pub async fn get(&self, resource: &Resource, namespace: &str, name: &str) -> Result<Object, Error> {
        parse(&self.get_json(resource, namespace, name).await?)
    }

    /// Like [`Client::get`], but returns the JSON of the response.
    pub async fn get_json(&self, resource: &Resource, namespace: &str, name: &str) -> Result<Bytes, Error> {
        self.bytes(Method::GET, &resource.path(namespace, Some(name)), None, "").await
    }

    pub async fn list(&self, resource: &Resource, params: &ListParams) -> Result<ObjectList, Error> {
        ObjectList::decode(&self.list_json(resource, params).await?)
    }

    /// Like [`Client::list`], but returns the JSON of the response.
    pub async fn list_json(&self, resource: &Resource, params: &ListParams) -> Result<Bytes, Error> {
        let path = format!("{}{}", resource.path(&params.namespace, None), params.query(&[]));
        self.bytes(Method::GET, &path, None, "").await
    }

    /// Watches a resource from `resource_version` on. If it is empty or `0`, the watch starts with the current state.
    pub async fn watch(
        &self,
        resource: &Resource,
        params: &ListParams,
        resource_version: &str,
    ) -> Result<WatchStream, Error> {
        let extra =
            [("watch", "true"), ("allowWatchBookmarks", "true"), ("resourceVersion", resource_version)];
        let path = format!("{}{}", resource.path(&params.namespace, None), params.query(&extra));
        let response = self.send(Method::GET, &path, None, "").await?;
        if !response.status().is_success() {
            return Err(failure(response).await);
        }
        match response.into_body() {
            Body::Stream(chunks) => Ok(WatchStream::new(chunks)),
            Body::Full(bytes) => Err(Error::Malformed(String::from_utf8_lossy(&bytes).into_owned())),
            Body::Pieces(_) => Err(Error::Malformed("a list that nobody asked for".to_owned())),
            Body::Upgraded(_) => Err(Error::Malformed("an upgrade that nobody asked for".to_owned())),
        }
    }

    pub async fn create(&self, resource: &Resource, object: &Object) -> Result<Object, Error> {
        let path = resource.path(&object.metadata.namespace, None);
        self.object(Method::POST, &path, Some(object.to_value()), JSON).await
    }

    /// Reads a subresource, such as `scale`.
    pub async fn get_subresource(
        &self,
        resource: &Resource,
        namespace: &str,
        name: &str,
        subresource: &str,
    ) -> Result<Object, Error> {
        let path = format!("{}/{subresource}", resource.path(namespace, Some(name)));
        self.object(Method::GET, &path, None, "").await
    }

    /// Creates a subresource, such as a pod's `binding` or `eviction`.
    pub async fn create_subresource(
        &self,
        resource: &Resource,
        namespace: &str,
        name: &str,
        subresource: &str,
        body: Value,
    ) -> Result<Value, Error> {
        let path = format!("{}/{subresource}", resource.path(namespace, Some(name)));
        parse(&self.bytes(Method::POST, &path, Some(encoded(&body)), JSON).await?)
    }

    /// Sends a TokenRequest for a service account. Returns the token and the time at which it expires.
    pub async fn create_token(
        &self,
        namespace: &str,
        account: &str,
        request: Value,
    ) -> Result<(LazyToken, Time), Error> {
        #[derive(Deserialize)]
        struct Answer {
            status: TokenStatus,
        }
        #[derive(Deserialize)]
        #[serde(rename_all = "camelCase")]
        struct TokenStatus {
            token: String,
            expiration_timestamp: Time,
        }
        let path = format!("/api/v1/namespaces/{namespace}/serviceaccounts/{account}/token");
        let client = Client { accepts_lazy_tokens: true, ..self.clone() };
        let mut response = client.send(Method::POST, &path, Some(encoded(&request)), JSON).await?;
        let token = response.extensions_mut().remove();
        let Answer { status } = parse(&successful_body(response).await?)?;
        Ok((token.unwrap_or_else(|| LazyToken::new(|| status.token)), status.expiration_timestamp))
    }

    /// Replaces an object. If it contains a resource version, that must still be the latest.
    pub async fn replace(&self, resource: &Resource, object: &Object) -> Result<Object, Error> {
        let path = resource.path(&object.metadata.namespace, Some(&object.metadata.name));
        self.object(Method::PUT, &path, Some(object.to_value()), JSON).await
    }

    pub async fn replace_subresource(
        &self,
        resource: &Resource,
        subresource: &str,
        object: &Object,
    ) -> Result<Object, Error> {
        let path = resource.path(&object.metadata.namespace, Some(&object.metadata.name));
        self.object(Method::PUT, &format!("{path}/{subresource}"), Some(object.to_value()), JSON).await
    }

    /// Patches an object or one of its subresources.
    pub async fn patch(
        &self,
        resource: &Resource,
        namespace: &str,
        name: &str,
        subresource: Option<&str>,
        kind: PatchKind,
        patch: Value,
    ) -> Result<Object, Error> {
        parse(&self.patched(resource, namespace, name, subresource, kind, patch).await?)
    }

    /// Like [`Client::patch`], but returns the JSON of the response.
    pub async fn patched(
        &self,
        resource: &Resource,
        namespace: &str,
        name: &str,
        subresource: Option<&str>,
        kind: PatchKind,
        patch: Value,
    ) -> Result<Bytes, Error> {
        let mut path = resource.path(namespace, Some(name));
        if let Some(subresource) = subresource {
            path = format!("{path}/{subresource}");
        }
        self.bytes(Method::PATCH, &path, Some(encoded(&patch)), kind.content_type()).await
    }

    /// Deletes an object. Returns the response: the object or a Status.
    pub async fn delete(
        &self,
        resource: &Resource,
        namespace: &str,
        name: &str,
        options: &DeleteOptions,
    ) -> Result<Value, Error> {
        let path = resource.path(namespace, Some(name));
        parse(&self.bytes(Method::DELETE, &path, Some(encoded(&options.to_value())), JSON).await?)
    }

    pub async fn delete_collection(
        &self,
        resource: &Resource,
        params: &ListParams,
        options: &DeleteOptions,
    ) -> Result<(), Error> {
        let path = format!("{}{}", resource.path(&params.namespace, None), params.query(&[]));
        self.bytes(Method::DELETE, &path, Some(encoded(&options.to_value())), JSON).await.map(drop)
    }

    /// Sends any request. Returns the status code and the body of the response.
    pub async fn raw(
        &self,
        method: Method,
        target: &str,
        body: Option<Value>,
    ) -> Result<(u16, Bytes), Error> {
        self.raw_with_content_type(method, target, body, JSON).await
    }

    /// Like [`Client::raw`], with another content type, which patches need.
    pub async fn raw_with_content_type(
        &self,
        method: Method,
        target: &str,
        body: Option<Value>,
        content_type: &str,
    ) -> Result<(u16, Bytes), Error> {
        let body = body.map(|body| encoded(&body));
        let response = self.send(method, target, body, content_type).await?;
        let code = response.status().as_u16();
        Ok((code, read_to_end(response.into_body()).await))
    }

    /// Sends a request of another program as it is. The server authenticates it by its own credentials: a [`UserInfo`]
    /// extension or a token.
    pub fn forward(&self, mut request: crate::Request) -> BoxFuture<'_, Result<Response, Error>> {
        request.extensions_mut().insert(Caller::default());
        self.link.send(request)
    }

    /// Opens a WebSocket connection with the subprotocol `protocol`, such as for a pod's `exec`. Its messages are not
    /// recorded in the trace, and the network's rules do not delay them.
    pub async fn upgrade(&self, target: &str, protocol: &str) -> Result<Pipe, Error> {
        let mut request = self.request(Method::GET, target, None, "");
        let headers = request.headers_mut();
        headers.insert(header::CONNECTION, HeaderValue::from_static("Upgrade"));
        headers.insert(header::UPGRADE, HeaderValue::from_static("websocket"));
        let protocol =
            HeaderValue::from_str(protocol).map_err(|error| Error::Malformed(error.to_string()))?;
        headers.insert(header::SEC_WEBSOCKET_PROTOCOL, protocol);
        let response = self.link.send(request).await?;
        let code = response.status();
        match response.into_body() {
            Body::Upgraded(pipe) => Ok(pipe),
            body => {
                Err(failure(http::Response::builder().status(code).body(body).expect("a valid code")).await)
            }
        }
    }

    async fn object(
        &self,
        method: Method,
        path: &str,
        body: Option<Value>,
        content_type: &str,
    ) -> Result<Object, Error> {
        parse(&self.bytes(method, path, body.map(|body| encoded(&body)), content_type).await?)
    }

    pub(crate) async fn bytes(
        &self,
        method: Method,
        path: &str,
        body: Option<Bytes>,
        content_type: &str,
    ) -> Result<Bytes, Error> {
        successful_body(self.send(method, path, body, content_type).await?).await
    }

    /// Sends a request, and repeats it while the server is overloaded. No attempt begins after the timeout.
    fn send<'a>(
        &'a self,
        method: Method,
        path: &'a str,
        body: Option<Bytes>,
        content_type: &'a str,
    ) -> BoxFuture<'a, Result<Response, Error>> {
        Box::pin(async move {
            let send = || self.link.send(self.request(method.clone(), path, body.clone(), content_type));
            let began = tokio::time::Instant::now();
            for _ in 0..RETRIES_MAX {
                let response = send().await?;
                let Some(pause) =
                    retry_after(&response).filter(|pause| began.elapsed() + *pause < self.link.timeout)
                else {
                    return Ok(response);
                };
                tokio::time::sleep(pause).await;
            }
            send().await
        })
    }

    fn request(&self, method: Method, path: &str, body: Option<Bytes>, content_type: &str) -> crate::Request {
        let has_body = body.is_some();
        let mut request = http::Request::new(body.unwrap_or_default());
        *request.method_mut() = method;
        *request.uri_mut() = path.parse().expect("paths are made of valid names and escaped queries");
        let value = |text: &str| HeaderValue::from_str(text).expect("it has no control characters");
        let headers = request.headers_mut();
        headers.insert(header::ACCEPT, const { HeaderValue::from_static(JSON) });
        headers.insert(header::USER_AGENT, value(&self.link.user_agent));
        if has_body {
            headers.insert(header::CONTENT_TYPE, value(content_type));
        }
        if !self.managed_fields {
            headers.insert(OMIT_MANAGED_FIELDS, const { HeaderValue::from_static("true") });
        }
        if self.accepts_lazy_tokens {
            request.extensions_mut().insert(AcceptsLazyToken);
        }
        request
    }
}

const JSON: &str = "application/json";

/// How often client-go repeats a request that the server asks it to try again.
const RETRIES_MAX: usize = 10;

/// Returns the pause that an overloaded server asks for. A 429 with a Status is a refused eviction, whose caller decides
/// when to try again.
fn retry_after(response: &Response) -> Option<Duration> {
    let headers = response.headers();
    if response.status() != http::StatusCode::TOO_MANY_REQUESTS
        || headers.get(header::CONTENT_TYPE).is_some_and(|name| name == JSON)
    {
        return None;
    }
    headers.get(header::RETRY_AFTER)?.to_str().ok()?.parse().ok().map(Duration::from_secs)
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ListMeta {
    #[serde(default)]
    pub resource_version: String,
}

impl ListParams {
    pub(crate) fn query(&self, extra: &[(&str, &str)]) -> String {
        let own = [
            ("labelSelector", self.label_selector.as_str()),
            ("fieldSelector", self.field_selector.as_str()),
            ("resourceVersion", self.resource_version.as_str()),
        ];
        let overridden = |name: &str| extra.iter().any(|(extra, _)| *extra == name);
        let own = own.into_iter().filter(|(name, _)| !overridden(name));
        let pairs = own.chain(extra.iter().copied()).filter(|(_, value)| !value.is_empty());
        let escape = |text| {
            percent_encoding::utf8_percent_encode(text, percent_encoding::NON_ALPHANUMERIC).to_string()
        };
        let query: Vec<String> = pairs.map(|(name, value)| format!("{name}={}", escape(value))).collect();
        if query.is_empty() { String::new() } else { format!("?{}", query.join("&")) }
    }
}

impl DeleteOptions {
    fn to_value(&self) -> Value {
        let mut options = json!({"kind": "DeleteOptions", "apiVersion": "v1"});
        if let Some(seconds) = self.grace_period_seconds {
            options["gracePeriodSeconds"] = json!(seconds);
        }
        if let Some(policy) = &self.propagation_policy {
            options["propagationPolicy"] = json!(policy);
        }
        if let Some(uid) = &self.uid {
            options["preconditions"]["uid"] = json!(uid);
        }
        if let Some(resource_version) = &self.resource_version {
            options["preconditions"]["resourceVersion"] = json!(resource_version);
        }
        options
    }
}

async fn read_to_end(body: Body) -> Bytes {
    match body.into_full() {
        Body::Full(bytes) => bytes,
        Body::Stream(chunks) => {
            let parts: Vec<Bytes> = chunks.map(|chunk| chunk.bytes).collect().await;
            parts.concat().into()
        }
        Body::Upgraded(_) | Body::Pieces(_) => Bytes::new(),
    }
}

async fn successful_body(response: Response) -> Result<Bytes, Error> {
    if !response.status().is_success() {
        return Err(Box::pin(failure(response)).await);
    }
    Ok(read_to_end(response.into_body()).await)
}

async fn failure(response: Response) -> Error {
    let code = response.status().as_u16();
    let bytes = read_to_end(response.into_body()).await;
    let status = serde_json::from_slice::<Status>(&bytes);
    Error::Api(Box::new(
        status.unwrap_or_else(|_| Status::failure(code, "", String::from_utf8_lossy(&bytes))),
    ))
}

pub(crate) fn encoded(value: &impl Serialize) -> Bytes {
    labkit_api::json_text::to_vec(value).into()
}

pub(crate) fn parse<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T, Error> {
    labkit_api::json_text::parse(bytes).map_err(|error| Error::Malformed(error.to_string()))
}
