//! Sends requests over a simulated link. The request runs in the server's component: a killed server aborts it, and a
//! partition delays it. Each message is recorded in the trace.

use std::borrow::Cow;
use std::fmt::Debug;
use std::future::ready;
use std::sync::{Arc, OnceLock};
use std::task::Poll;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use futures::stream::{FuturesOrdered, poll_fn};
use futures::{Stream, StreamExt};
use http::{Method, StatusCode};
use labkit_api::{Status, UserInfo};
use labkit_sim::{Component, Effects, Payload, RecordId, World, caused_by, effects};
use serde_json::{Value, json};
use tokio::sync::{SetOnce, oneshot};
use tokio::task::AbortHandle;
use tower::ServiceExt;

use crate::client::Error;
use crate::metrics::Metrics;
use crate::service::{Body, Chunk, RemoteAddress, Request, Response, Transport, WatchEventInfo};

/// Time after which a stream on a broken link is closed: client-go sends a ping after 30 s without data and waits 15 s
/// for the response.
const PING_TIMEOUT: Duration = Duration::from_secs(45);

/// Maximum number of chunks of a stream that are on their way.
const IN_FLIGHT_MAX: usize = 10_000;

/// The reason if no server is running.
pub const CONNECTION_REFUSED: &str = "connect: connection refused";

/// Selects the API server for a request. The cluster provides a load balancer.
pub trait ApiServers: Debug + Send + Sync {
    /// Returns a running server, or the reason why there is no connection.
    fn pick(&self) -> Result<(Component, Transport), String>;

    /// Returns the faults of the links to the servers, if any are active.
    fn faults(&self) -> Option<Arc<dyn RequestFaults>> {
        None
    }
}

/// Faults that single out requests and watch events. `from` is the name of the client's component.
pub trait RequestFaults: Send + Sync {
    fn disturb(&self, from: &str, request: &Request) -> Option<Disturbance>;

    /// Returns how late the events of a resource, such as `deployments.apps`, arrive.
    fn watch_delay(&self, from: &str, resource: &str) -> Duration;
}

/// What a fault does to a request.
pub enum Disturbance {
    /// The request is sent after this has ended.
    Before(BoxFuture<'static, ()>),
    /// The request gets this response, and has no effect.
    Refuse(Box<Status>),
    /// The connection breaks before the server gets the request.
    LoseRequest,
    /// The server handles the request. Then this runs, and the connection breaks.
    LoseReply(BoxFuture<'static, ()>),
}

/// The client's end of a link to the API server.
#[derive(Debug, Clone)]
pub(crate) struct Link {
    pub world: World,
    /// Name of the client's component in the trace.
    pub from: Arc<str>,
    pub user: Arc<UserInfo>,
    /// The user who impersonates `user`, if any. The trace shows this name.
    pub impersonator: Option<Arc<str>>,
    pub user_agent: Arc<str>,
    pub address: RemoteAddress,
    pub servers: Arc<dyn ApiServers>,
    /// Timeout of all requests except watches. kube-apiserver's own limit is 60 s.
    pub timeout: Duration,
    pub metrics: Metrics,
}

/// The trace record of a request. Its kind is the HTTP method.
#[derive(Debug, Clone)]
pub struct HttpRequest {
    pub method: Method,
    /// Path and query.
    pub target: Arc<str>,
    /// Name of the connection's user.
    pub user: Arc<str>,
    /// The user agent up to the first slash: `kubectl`, `deployment-controller`.
    pub user_agent: Arc<str>,
    caller: Option<Caller>,
    /// The body of a deletion or an eviction, which can ask for a dry run.
    pub delete_options: Option<Arc<[u8]>>,
    /// The full request. Present only if the trace keeps bodies and the client is not a component of the simulation.
    pub full_request: Option<Arc<FullRequest>>,
}

/// The data needed to send a request again.
#[derive(Debug, Clone)]
pub struct FullRequest {
    pub content_type: String,
    pub body: Bytes,
    /// The connection's user, if it has one.
    user: Option<UserInfo>,
    /// The impersonation headers, such as `Impersonate-User`.
    pub impersonation: Vec<(String, String)>,
    pub command: CommandHeaders,
    /// The effects of the request, and of the session that it opens.
    pub effects: Arc<Effects>,
}

/// The headers with which kubectl names the command that has sent a request.
#[derive(Debug, Clone)]
pub struct CommandHeaders {
    /// The same for all requests of one run.
    pub session: Option<String>,
    /// `kubectl create secret`
    pub command: Option<String>,
    /// The whole command line, percent-encoded. Only labkit's kubectl sends it.
    pub line: Option<String>,
}

impl CommandHeaders {
    pub const SESSION: &str = "kubectl-session";
    pub const COMMAND: &str = "kubectl-command";
    pub const LINE: &str = "labkit-command-line";
}

/// The trace record of a response to a write, or of an error response. Its kind is the HTTP status.
#[derive(Debug, Clone)]
pub struct HttpResponse {
    pub code: u16,
    pub kind: Cow<'static, str>,
    pub method: Method,
    pub target: Arc<str>,
    pub user_agent: Arc<str>,
}

/// The sender of a request. An external client may send a token that only the server can verify. The server then stores
/// the user in this request extension, and the request's trace record shows it.
#[derive(Debug, Clone, Default)]
pub struct Caller(Arc<Users>);

#[derive(Debug, Default)]
struct Users {
    authenticated: OnceLock<String>,
    acting: SetOnce<UserInfo>,
}

impl Caller {
    /// Stores the name of the authenticated user. Only the first call has an effect.
    pub fn set_user(&self, user: &str) {
        let _ = self.0.authenticated.set(user.to_owned());
    }

    /// Stores the user after impersonation. Only the first call has an effect.
    pub fn set_acting_user(&self, user: &UserInfo) {
        let _ = self.0.acting.set(user.clone());
    }
}

impl Payload for HttpRequest {
    fn kind(&self) -> &str {
        self.method.as_str()
    }

    fn fields(&self) -> Value {
        json!({"target": *self.target, "user": self.user_name(), "userAgent": *self.user_agent})
    }

    fn is_routine(&self) -> bool {
        is_lease_request(&self.target)
    }
}

impl Payload for HttpResponse {
    fn kind(&self) -> &str {
        &self.kind
    }

    fn fields(&self) -> Value {
        json!({"code": self.code, "method": self.method.as_str(), "target": *self.target, "userAgent": *self.user_agent})
    }

    fn is_routine(&self) -> bool {
        is_lease_request(&self.target)
    }
}

/// The trace record of a watch event. Its kind is `ADDED`, `MODIFIED` or `DELETED`.
#[derive(Debug, Clone)]
pub struct WatchEventRecord {
    pub note: Arc<WatchEventInfo>,
    pub user_agent: Arc<str>,
}

impl Payload for WatchEventRecord {
    fn kind(&self) -> &str {
        self.note.kind
    }

    fn fields(&self) -> Value {
        json!({
            "resource": self.note.resource, "namespace": self.note.namespace, "name": self.note.name,
            "resourceVersion": self.note.resource_version, "userAgent": *self.user_agent,
        })
    }

    fn is_routine(&self) -> bool {
        self.note.resource.starts_with("leases.")
    }
}

/// Whether a request is about Leases, which nodes and leaders renew continuously.
fn is_lease_request(target: &str) -> bool {
    target.contains("/coordination.k8s.io/")
}

impl HttpRequest {
    /// Creates the record of a request. `user` is the name of the connection's user.
    pub fn of(request: &Request, user: &str) -> HttpRequest {
        let agent = request.headers().get(http::header::USER_AGENT).and_then(|agent| agent.to_str().ok());
        let agent = agent.unwrap_or_default().split('/').next().unwrap_or_default();
        let target = request.uri().path_and_query().map_or("/", |target| target.as_str());
        let deletes = request.method() == Method::DELETE || request.uri().path().ends_with("/eviction");
        HttpRequest {
            method: request.method().clone(),
            target: target.into(),
            user: user.into(),
            user_agent: agent.into(),
            caller: request.extensions().get::<Caller>().cloned(),
            delete_options: deletes.then(|| request.body().as_ref().into()),
            full_request: None,
        }
    }

    /// Adds the full request to the record.
    pub fn with_full_request(self, request: &Request) -> HttpRequest {
        let text = |value: &http::HeaderValue| String::from_utf8_lossy(value.as_bytes()).into_owned();
        let headers = request.headers();
        let impersonation = headers.iter().filter(|(name, _)| name.as_str().starts_with("impersonate-"));
        let full_request = FullRequest {
            content_type: headers.get(http::header::CONTENT_TYPE).map(text).unwrap_or_default(),
            body: request.body().clone(),
            user: request.extensions().get::<UserInfo>().cloned(),
            impersonation: impersonation.map(|(name, value)| (name.to_string(), text(value))).collect(),
            effects: Effects::current().unwrap_or_default(),
            command: CommandHeaders {
                session: headers.get(CommandHeaders::SESSION).map(text),
                command: headers.get(CommandHeaders::COMMAND).map(text),
                line: headers.get(CommandHeaders::LINE).map(text),
            },
        };
        HttpRequest { full_request: Some(Arc::new(full_request)), ..self }
    }

    /// Returns the effects that the server's work for this request reports to.
    pub fn effects(&self) -> Option<Arc<Effects>> {
        self.full_request.as_ref().map(|request| request.effects.clone()).or_else(Effects::current)
    }

    /// Returns the name of the authenticated user.
    pub fn user_name(&self) -> &str {
        let authenticated = self.caller.as_ref().and_then(|caller| caller.0.authenticated.get());
        authenticated.map_or(&*self.user, String::as_str)
    }

    /// Returns the user that authorization and admission see. It is `None` until the server has accepted the credentials
    /// and the impersonation.
    pub fn acting_user(&self) -> Option<&UserInfo> {
        match &self.caller {
            Some(caller) => caller.0.acting.get(),
            None => self.full_request.as_ref()?.user.as_ref(),
        }
    }

    /// Waits until the server has determined [`HttpRequest::acting_user`]. Never returns if the server rejects the user.
    pub async fn wait_for_acting_user(&self) {
        if let Some(caller) = &self.caller {
            caller.0.acting.wait().await;
        }
    }

    /// Creates the record of the response.
    pub fn answered(&self, code: StatusCode) -> HttpResponse {
        HttpResponse {
            code: code.as_u16(),
            kind: match code {
                StatusCode::OK => "200 OK".into(),
                StatusCode::CREATED => "201 Created".into(),
                _ => [code.as_str(), " ", code.canonical_reason().unwrap_or_default()].concat().into(),
            },
            method: self.method.clone(),
            target: self.target.clone(),
            user_agent: self.user_agent.clone(),
        }
    }
}

/// Aborts the server's task when the client stops waiting for the response.
struct Connection(AbortHandle);

impl Drop for Connection {
    fn drop(&mut self) {
        self.0.abort();
    }
}

fn connection_reset(server: &Component) -> Error {
    Error::Unreachable(format!("read {}: connection reset by peer", server.name()))
}

impl Link {
    /// Sends a request and waits for the response. For a stream, the timeout applies only until the response starts.
    pub fn send(self: &Arc<Self>, request: Request) -> BoxFuture<'_, Result<Response, Error>> {
        Box::pin(async move {
            let answer = tokio::time::timeout(self.timeout, self.exchange(request)).await;
            answer.unwrap_or_else(|_| Err(Error::Timeout { after: self.timeout }))
        })
    }

    async fn exchange(self: &Arc<Self>, mut request: Request) -> Result<Response, Error> {
        let (mut refusal, mut loss) = (None, None);
        match self.servers.faults().and_then(|faults| faults.disturb(&self.from, &request)) {
            None => {}
            Some(Disturbance::Before(wait)) => wait.await,
            Some(Disturbance::Refuse(status)) => refusal = Some(status),
            Some(Disturbance::LoseRequest) => return self.lose_request().await,
            Some(Disturbance::LoseReply(after)) => loss = Some(after),
        }
        let (server, transport) = self.servers.pick().map_err(Error::Unreachable)?;
        let transport = refusal.map_or(transport, refusing);
        // A request with a caller has its own credentials.
        if request.extensions().get::<Caller>().is_none() {
            request.extensions_mut().insert((*self.user).clone());
        }
        request.extensions_mut().insert(self.address);
        let user = request.extensions().get::<UserInfo>().unwrap_or(&*self.user);
        let mut sent = HttpRequest::of(&request, self.impersonator.as_deref().unwrap_or(&user.name));
        if self.world.trace().keeps_bodies() && self.world.find(&self.from).is_none() {
            sent = sent.with_full_request(&request);
        }
        let network = self.world.network();
        let refused = |error: labkit_sim::LinkError| Error::Unreachable(error.to_string());
        let sent = Arc::new(sent);
        let id = network.send(&self.from, server.name(), sent.clone()).await.map_err(refused)?;
        let (answer, answered) = oneshot::channel();
        let handled = caused_by(Some(id), async {
            let handled = server.spawn(async move {
                let Ok(response) = transport.oneshot(request).await;
                // The client may be gone.
                let _ = answer.send(response);
            });
            handled.abort_handle()
        });
        // Dropped when the client stops waiting, which aborts the server's task.
        let _connection = Connection(effects::observed(sent.effects(), handled).await);
        let broken = || connection_reset(&server);
        let response = answered.await.map_err(|_| broken())?;
        if let Some(after) = loss {
            after.await;
            return Err(broken());
        }
        self.answered(&server, &sent, id, response.status()).await.map_err(refused)?;
        Ok(self.deliver_stream(&server, response))
    }

    /// Fails with the same error as after a lost reply, so that the client cannot tell the two apart.
    async fn lose_request(&self) -> Result<Response, Error> {
        let (server, _) = self.servers.pick().map_err(Error::Unreachable)?;
        let passed = self.world.network().pass(&self.from, server.name()).await;
        passed.map_err(|error| Error::Unreachable(error.to_string()))?;
        Err(connection_reset(&server))
    }

    /// Sends the response back. Responses to successful reads are not recorded, because there are too many of them.
    async fn answered(
        &self,
        server: &Component,
        sent: &HttpRequest,
        id: RecordId,
        code: StatusCode,
    ) -> Result<(), labkit_sim::LinkError> {
        if sent.method == "GET" && code.is_success() {
            return self.world.network().pass(server.name(), &self.from).await;
        }
        let answer = sent.answered(code);
        caused_by(Some(id), self.world.network().transmit(server.name(), &self.from, answer)).await.map(drop)
    }

    /// Sends each chunk of a stream over the link. The chunk's trace record becomes the cause of the client's next
    /// messages. If the link delays a chunk for too long, the stream ends, and the client must start a new request.
    fn deliver_stream(self: &Arc<Self>, server: &Component, response: Response) -> Response {
        let (link, server) = (self.clone(), server.clone());
        response.map(|body| match body {
            body @ (Body::Full(_) | Body::Pieces(_) | Body::Upgraded(_)) => body,
            Body::Stream(chunks) => {
                let delivered = in_flight(chunks, move |chunk| {
                    let (link, server) = (link.clone(), server.clone());
                    let delay = link.servers.faults().zip(chunk.note.as_ref());
                    let delay = delay.map(|(faults, note)| faults.watch_delay(&link.from, &note.resource));
                    async move {
                        if let Some(delay) = delay.filter(|delay| !delay.is_zero()) {
                            Box::pin(tokio::time::sleep(delay)).await;
                        }
                        tokio::time::timeout(PING_TIMEOUT, link.deliver(&server, chunk)).await.ok()
                    }
                });
                Body::Stream(Box::pin(delivered.take_while(|chunk| ready(chunk.is_some())).filter_map(ready)))
            }
        })
    }

    async fn deliver(&self, server: &Component, chunk: Chunk) -> Chunk {
        let network = self.world.network();
        // The receiver is reading, so it is up. Only a network rule can delay the chunk.
        let cause = match &chunk.note {
            None => network.pass(server.name(), &self.from).await.ok().and(chunk.cause),
            Some(note) => {
                let payload = WatchEventRecord { note: note.clone(), user_agent: self.user_agent.clone() };
                caused_by(chunk.cause, network.transmit(server.name(), &self.from, payload)).await.ok()
            }
        };
        Chunk { cause, ..chunk }
    }
}

/// Returns a server that answers every request with this error.
pub fn refusing(status: Box<Status>) -> Transport {
    Transport::new(tower::service_fn(move |_| {
        let response = http::Response::builder()
            .status(status.code)
            .header(http::header::CONTENT_TYPE, "application/json");
        ready(Ok(response.body(crate::client::encoded(&status).into()).expect("the code is valid")))
    }))
}

/// Delivers items in order, with several in flight at once. A slow link therefore delays each item by the same time,
/// and the delays do not add up.
pub fn in_flight<S, F>(items: S, deliver: impl Fn(S::Item) -> F) -> impl Stream<Item = F::Output>
where
    S: Stream + Unpin,
    F: Future,
{
    // The source can end while items are still on their way, and is then polled again.
    let (mut items, mut sent) = (items.fuse(), FuturesOrdered::new());
    poll_fn(move |context| {
        loop {
            if let Poll::Ready(Some(delivered)) = sent.poll_next_unpin(context) {
                return Poll::Ready(Some(delivered));
            }
            if sent.len() == IN_FLIGHT_MAX {
                return Poll::Pending;
            }
            match items.poll_next_unpin(context) {
                Poll::Ready(Some(item)) => sent.push_back(deliver(item)),
                Poll::Ready(None) if sent.is_empty() => return Poll::Ready(None),
                Poll::Ready(None) | Poll::Pending => return Poll::Pending,
            }
        }
    })
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use futures::stream::{iter, unfold};
    use labkit_sim::Pace;

    use super::*;

    #[test]
    fn a_delay_applies_once_to_items_that_follow_each_other() {
        let (delivered, took) = labkit_sim::run(Pace::Virtual, 1, |world| async move {
            let slowly = |item: u32| async move {
                tokio::time::sleep(Duration::from_secs(1)).await;
                item
            };
            let delivered: Vec<u32> = in_flight(iter([1, 2, 3]), slowly).collect().await;
            (delivered, world.clock().elapsed().as_secs())
        });
        assert_eq!((delivered, took), (vec![1, 2, 3], 1));
    }

    #[test]
    fn a_source_is_not_polled_after_its_end() {
        let delivered = labkit_sim::run(Pace::Virtual, 1, |_| async {
            // `unfold` panics if it is.
            let source = unfold(0, |item| ready((item < 2).then_some((item, item + 1))));
            in_flight(source, |_| tokio::time::sleep(Duration::from_secs(1))).count().await
        });
        assert_eq!(delivered, 2);
    }
}
