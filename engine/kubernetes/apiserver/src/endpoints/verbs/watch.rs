//! Watch: streams the changes of a collection from the watch cache.
//! The stream runs as a task of the server, or in a client inside the server's component, so it ends when the server
//! ends. Counterpart: `storage/cacher/cache_watcher.go`, `handlers/watch.go`.
//!
//! An HTTPS connection reads the cache directly, without a task in between. Delivering an event takes mostly kernel
//! time, so more threads would not help.

use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::Stream;
use futures::future::BoxFuture;
use http::StatusCode;
use labkit_api::{Status, StatusCause};
use labkit_client::{Body, Chunk, ReadInServer, Response, WatchEventInfo};
use labkit_kinds::validation::field;
use rand::Rng;
use serde_json::json;
use tokio::sync::mpsc;
use tokio::time::{Instant, Sleep};

use crate::codec::negotiate::{Encoding, View};
use crate::codec::respond::{self, BookmarkMetadata, ObjectFormat};
use crate::endpoints::query::{Query, Selectors};
use crate::endpoints::resource_request::ResourceRequest;
use crate::extensions::served_kinds::ServedKinds;
use crate::registry::Registry;
use crate::registry::list::{namespace_prefix, options_invalid_if_any, parse_version};
use crate::storage::cache::{Cache, Cursor};
use crate::storage::change_window::Change;
use crate::storage::entry::to_json;
use crate::storage::subscriptions::{Subscription, Topic};
use crate::storage::{Entry, relative_key};

/// `--min-request-timeout`: a watch without a timeout ends after a random time between this value and twice this value.
const LIFETIME_MIN: Duration = Duration::from_secs(1800);

/// Interval of bookmarks, and how long before the end of the watch the last one is sent.
const BOOKMARK_PERIOD: Duration = Duration::from_secs(60);
const BOOKMARK_BEFORE_END: Duration = Duration::from_secs(2);

/// Number of events buffered for a slow client. When the buffer is full, the watch stops reading the cache.
const BUFFERED_EVENTS_MAX: usize = 64;

const INITIAL_EVENTS_END: &str = "k8s.io/initial-events-end";

/// The state of one watch.
struct WatchStream {
    cache: Arc<Cache>,
    cursor: Cursor,
    subscription: Option<Arc<Subscription>>,
    /// The client has all changes up to this revision. If the cache lags behind and reports them later, they are
    /// skipped.
    after: i64,
    selectors: Selectors,
    /// Key prefix of the watched objects: a namespace and a slash, or nothing.
    key_prefix: String,
    format: ObjectFormat,
    /// Keeps the schema of a custom kind.
    _served: Arc<ServedKinds>,
    registry: Arc<Registry>,
    resource: String,
    bookmarks: bool,
    /// The revision of the last periodic bookmark. A sleeping world does not repeat it to a component.
    bookmarked: Option<i64>,
    is_for_component: bool,
    deadline: Instant,
    /// Initial objects that are still to be sent as ADDED.
    initial: std::vec::IntoIter<Arc<Entry>>,
    /// Revision of the bookmark that ends the initial events, if the client requested one.
    initial_events_end: Option<i64>,
    /// Timer for the next bookmark or the end of the watch.
    timer: Option<Pin<Box<Sleep>>>,
    is_first: bool,
    _keep_awake: Option<labkit_sim::KeepAwake>,
}

pub(super) fn watch(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        let format = request.watch_format()?;
        let selectors = Selectors::parse(request.info.kind, &request.query)?;
        let lifetime = lifetime(&request)?;
        let cache = request.registry().synced_cache(request.info.kind).await;
        let start = match start(&request, &cache).await {
            Ok(start) => start,
            // If the revision was compacted or is not reached in time, the response is 200 and the stream has a single
            // ERROR event.
            Err(status) if status.is_expired() || status.reason == "Timeout" => {
                let event = format.event("ERROR", &respond::status_body(format.encoding, &status));
                return Ok(stream(format.encoding, single_event_channel(event.into())));
            }
            Err(status) => return Err(status),
        };
        let mut pump = WatchStream {
            subscription: topic(&request, &selectors).and_then(|topic| cache.subscribe(topic)),
            cache,
            cursor: start.cursor,
            after: start.after,
            selectors,
            key_prefix: namespace_prefix(&request.info.namespace),
            format,
            _served: request.served.clone(),
            registry: request.registry().clone(),
            resource: request.info.kind.resource().qualified(),
            bookmarks: request.query.is_true("allowWatchBookmarks"),
            bookmarked: None,
            is_for_component: request.is_from_control_plane(),
            deadline: Instant::now() + lifetime,
            initial: request.registry().convert_entries(request.info.kind, start.initial).await?.into_iter(),
            initial_events_end: start.initial_events_end,
            timer: None,
            is_first: true,
            _keep_awake: request.keep_awake(),
        };
        if request.http.extensions().get::<ReadInServer>().is_some() {
            let chunks = futures::stream::unfold(pump, |mut pump| async move {
                let chunk = pump.next().await?;
                Some((chunk, pump))
            });
            return Ok(answer(format.encoding, Box::pin(chunks)));
        }
        let (sender, receiver) = mpsc::channel(BUFFERED_EVENTS_MAX);
        request.registry().component.spawn(async move {
            loop {
                tokio::select! {
                    biased;
                    () = sender.closed() => return,
                    chunk = pump.next() => {
                        let Some(chunk) = chunk else { return };
                        if sender.send(chunk).await.is_err() {
                            return;
                        }
                    }
                }
            }
        });
        Ok(stream(format.encoding, receiver))
    })
}

/// Returns the topic that contains all objects of a watch, if its field selector names an object or a node.
fn topic(request: &ResourceRequest, selectors: &Selectors) -> Option<Topic> {
    let (kind, namespace) = (request.info.kind, &request.info.namespace);
    let name = selectors.required("metadata.name").filter(|_| !kind.is_namespaced() || !namespace.is_empty());
    match name {
        Some(name) => Some(Topic::Key(relative_key(kind, namespace, name))),
        None => selectors.required("spec.nodeName").map(|node| Topic::Node(node.to_owned())),
    }
}

/// Where a watch starts.
struct Start {
    /// Objects that are sent as ADDED before any changes.
    initial: Vec<Arc<Entry>>,
    cursor: Cursor,
    after: i64,
    /// Revision of the bookmark that ends the initial events, if the client requested one.
    initial_events_end: Option<i64>,
}

async fn start(request: &ResourceRequest, cache: &Cache) -> Result<Start, Status> {
    let version = match request.query.get("resourceVersion") {
        "" => 0,
        text => parse_version(text)?,
    };
    let sends_initial =
        request.query.has("sendInitialEvents").then(|| request.query.is_true("sendInitialEvents"));
    options_invalid_if_any(check(&request.query, sends_initial))?;
    let bookmarks = request.query.is_true("allowWatchBookmarks");
    if version > 0 && sends_initial != Some(true) {
        let cursor = cache.cursor_after(version)?;
        return Ok(Start { initial: Vec::new(), cursor, after: version, initial_events_end: None });
    }
    let namespace = &request.info.namespace;
    if sends_initial == Some(true) && request.query.get("resourceVersion") != "0" {
        // The list must be as recent as the client requests, even if the cache lags behind.
        let kind = request.info.kind.storage_kind();
        let list = request.registry().list_not_older_than(kind, namespace, version).await?;
        let cursor = cache.cursor_after(list.revision)?;
        return Ok(Start {
            initial: list.entries,
            cursor,
            after: list.revision,
            initial_events_end: bookmarks.then_some(list.revision),
        });
    }
    let (initial, revision, cursor) = cache.snapshot(&namespace_prefix(namespace));
    let initial = if sends_initial == Some(false) { Vec::new() } else { initial };
    Ok(Start {
        initial,
        cursor,
        after: revision,
        initial_events_end: sends_initial.filter(|sends| *sends && bookmarks).map(|_| revision),
    })
}

/// Checks how `resourceVersionMatch` is combined with other watch options.
fn check(query: &Query, sends_initial: Option<bool>) -> Vec<StatusCause> {
    const FIELD: &str = "resourceVersionMatch";
    let rule = query.get(FIELD);
    let mut errors = Vec::new();
    if sends_initial.is_some() && rule != "NotOlderThan" {
        let why = "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan";
        errors.push(field::forbidden(FIELD, why));
    }
    if rule.is_empty() {
        return errors;
    }
    if sends_initial.is_none() {
        let why = "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided";
        errors.push(field::forbidden(FIELD, why));
    }
    if rule != "NotOlderThan" {
        errors.push(field::not_supported(FIELD, rule, &["NotOlderThan"]));
    }
    if !query.get("continue").is_empty() {
        let why = "resourceVersionMatch is forbidden when continue is provided";
        errors.push(field::forbidden(FIELD, why));
    }
    errors
}

fn lifetime(request: &ResourceRequest) -> Result<Duration, Status> {
    let asked = request.query.number("timeoutSeconds")?.and_then(|seconds| u64::try_from(seconds).ok());
    Ok(match asked.filter(|seconds| *seconds > 0) {
        Some(seconds) => Duration::from_secs(seconds),
        None => LIFETIME_MIN.mul_f64(1.0 + request.registry().component.random(|rng| rng.r#gen::<f64>())),
    })
}

fn stream(encoding: Encoding, receiver: mpsc::Receiver<Chunk>) -> Response {
    let chunks = futures::stream::unfold(receiver, |mut receiver| async move {
        let chunk = receiver.recv().await?;
        Some((chunk, receiver))
    });
    answer(encoding, Box::pin(chunks))
}

fn answer(encoding: Encoding, chunks: Pin<Box<dyn Stream<Item = Chunk> + Send>>) -> Response {
    let response = http::Response::builder()
        .status(StatusCode::OK)
        .header(http::header::CONTENT_TYPE, encoding.stream_type())
        .header(http::header::CACHE_CONTROL, "no-cache, private");
    response.body(Body::Stream(chunks)).expect("the headers are valid")
}

fn single_event_channel(chunk: Chunk) -> mpsc::Receiver<Chunk> {
    let (sender, receiver) = mpsc::channel(1);
    sender.try_send(chunk).expect("the channel is empty");
    receiver
}

/// Encodes an event as one line: `{"type":"ADDED","object":{...}}`.
fn line(kind: &str, object: &[u8]) -> Bytes {
    let mut line = Vec::with_capacity(object.len() + 32);
    line.extend_from_slice(b"{\"type\":\"");
    line.extend_from_slice(kind.as_bytes());
    line.extend_from_slice(b"\",\"object\":");
    line.extend_from_slice(object.trim_ascii_end());
    line.extend_from_slice(b"}\n");
    line.into()
}

impl ObjectFormat {
    /// Wraps an encoded object in a watch event.
    fn event(&self, kind: &str, object: &[u8]) -> Bytes {
        match self.encoding {
            Encoding::Protobuf => labkit_api::protobuf::watch_event(kind, object).into(),
            Encoding::Json | Encoding::Yaml => line(kind, object),
        }
    }
}

impl WatchStream {
    /// Returns the next event, or `None` at the end of the watch.
    async fn next(&mut self) -> Option<Chunk> {
        while let Some(entry) = self.initial.next() {
            if self.selectors.matches_entry(&entry) {
                return Some(self.event("ADDED", &entry, None));
            }
        }
        if let Some(revision) = self.initial_events_end.take() {
            return Some(self.bookmark(revision, true));
        }
        let (cache, subscription) = (self.cache.clone(), self.subscription.clone());
        let mut alarm = match self.timer.take() {
            Some(alarm) => alarm,
            None => Box::pin(tokio::time::sleep_until(self.next_bookmark())),
        };
        let chunk = loop {
            let moved = subscription.as_ref().map_or_else(|| cache.changed(), |own| own.changed.notified());
            match cache.next(&mut self.cursor, subscription.as_deref()) {
                Err(_gone) => return None,
                Ok(Some(change)) => {
                    // If the conversion fails, the watch ends, and the client lists again.
                    let change = self.registry.convert_change(self.format.kind, change).await?;
                    match self.chunk(&change) {
                        Some(chunk) => break chunk,
                        None => continue,
                    }
                }
                Ok(None) => {}
            }
            tokio::select! {
                biased;
                () = moved => {}
                () = &mut alarm => {
                    if Instant::now() >= self.deadline {
                        return None;
                    }
                    alarm.as_mut().reset(self.next_bookmark());
                    let is_repeated = self.bookmarked.replace(cache.revision()) == Some(cache.revision());
                    if !(is_repeated && self.is_for_component && self.registry.world.sleep().is_asleep()) {
                        break self.bookmark(cache.revision(), false);
                    }
                }
            }
        };
        self.timer = Some(alarm);
        Some(chunk)
    }

    /// Time of the next bookmark: every minute and shortly before the end. Without bookmarks, the end of the watch.
    fn next_bookmark(&self) -> Instant {
        let now = Instant::now();
        let last = self.deadline - BOOKMARK_BEFORE_END.min(self.deadline - now);
        if self.bookmarks && last > now { (now + BOOKMARK_PERIOD).min(last) } else { self.deadline }
    }

    /// Converts a change to an event, or `None` if the watch does not select the object. An object that starts to match
    /// the selectors is ADDED, one that stops matching is DELETED.
    fn chunk(&mut self, change: &Change) -> Option<Chunk> {
        if change.entry.revision <= self.after || !change.key.starts_with(&self.key_prefix) {
            return None;
        }
        let was = change.previous.as_ref().is_some_and(|previous| self.selectors.matches_entry(previous));
        let is = !change.is_deletion && self.selectors.matches_entry(&change.entry);
        let (kind, entry) = match (was, is) {
            (false, false) => return None,
            (false, true) => ("ADDED", change.entry.clone()),
            (true, true) => ("MODIFIED", change.entry.clone()),
            (true, false) if change.is_deletion => ("DELETED", change.entry.clone()),
            (true, false) => {
                let previous = change.previous.as_ref()?;
                ("DELETED", Arc::new(previous.with_revision(change.entry.revision)))
            }
        };
        let format = &self.format;
        let mut chunk = if format.is_shared() && kind == change.kind() {
            let make = || line(kind, &entry.json(format.managed_fields));
            let bytes = change.line(format.managed_fields, make);
            Chunk { bytes, cause: change.cause, note: None }
        } else {
            self.event(kind, &entry, change.cause)
        };
        let note = || {
            let (namespace, name) = change.key.rsplit_once('/').unwrap_or(("", &change.key));
            WatchEventInfo {
                kind,
                resource: self.resource.clone(),
                namespace: namespace.to_owned(),
                name: name.to_owned(),
                resource_version: change.entry.revision.to_string(),
            }
        };
        let is_shared = kind == change.kind() && !self.format.kind.needs_conversion();
        chunk.note = Some(if is_shared { change.note(note) } else { Arc::new(note()) });
        Some(chunk)
    }

    fn event(&mut self, kind: &'static str, entry: &Entry, cause: Option<labkit_sim::RecordId>) -> Chunk {
        self.format.now = self.registry.world.clock().now();
        let with_columns = std::mem::take(&mut self.is_first);
        let object = match self.format.view {
            View::Table => {
                let version = entry.revision.to_string();
                to_json(&self.format.table(&[entry], &version, with_columns))
            }
            _ => self.format.object(entry),
        };
        Chunk { bytes: self.format.event(kind, &object), cause, note: None }
    }

    /// Tells the client that it has all changes up to `revision`.
    fn bookmark(&self, revision: i64, ends_initial: bool) -> Chunk {
        let metadata = BookmarkMetadata {
            resource_version: revision.to_string(),
            creation_timestamp: (),
            annotations: ends_initial.then(|| json!({INITIAL_EVENTS_END: "true"})),
        };
        self.format.event("BOOKMARK", &self.format.bookmark(metadata)).into()
    }
}
