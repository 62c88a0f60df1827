//! The Watch service, with several watches per stream. If each member runs in its own process, the code that changes
//! the store writes events directly to the streams, and encodes them once for all watches that select the same events.
//! In a simulated world, events go over the member's links.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use bytes::Bytes;
use h2::server::SendResponse;
use h2::{RecvStream, SendStream};
use hyper::Request;
use parking_lot::Mutex;
use prost::Message as _;
use tokio::sync::Notify;
use tonic::{Code, Status, Streaming};

use super::codec::{BytesCodec, decode};
use super::etcdserverpb::watch_request::RequestUnion;
use super::etcdserverpb::{WatchCreateRequest, WatchRequest, WatchResponse};
use super::http2::{Piece, RequestBody, framed, framed_with, head, trailers};
use super::methods::begin_call;
use super::{CLIENT, Endpoint, MESSAGE_BYTES_MAX, mvccpb, requires_leader};
use crate::api;
use crate::error::EtcdError;
use crate::mvcc::{Delivery, EventBatch, Listener, WatchId};
use crate::payload::{self, deliver};
use crate::server::watch::{self, ALL_WATCHES, Command};
use crate::server::{self, Credentials};

/// Size from which a response is split, if the client asked for fragments (`maxRequestBytes` and gRPC's overhead).
const FRAGMENT_BYTES_MAX: usize = MESSAGE_BYTES_MAX;
/// Size of the messages buffered for a slow client. When the buffer is full, the member pauses the client's watches.
/// After the client has read everything, they continue from the store's history, like upstream's unsynced watchers.
const BACKLOG_BYTES_MAX: usize = 1 << 20;
/// Memory of a buffered message in addition to its content.
const WAITING_BYTES: usize = 256;

/// Serves a watch stream until the client disconnects.
pub(super) async fn serve(
    endpoint: Endpoint,
    request: Request<RecvStream>,
    mut respond: SendResponse<Piece>,
) {
    let (parts, body) = request.into_parts();
    let call = begin_call(&endpoint, &parts.uri, &parts.headers);
    let Ok(stream) = respond.send_response(head(), false) else { return };
    let requests = Streaming::new_request(BytesCodec, RequestBody::from(body), None, Some(MESSAGE_BYTES_MAX));
    let require_leader = requires_leader(&parts.headers);
    let client_stream = Arc::new(ClientStream::new(stream));
    let event_path = if endpoint.cluster.is_distributed() {
        EventPath::Direct(BTreeMap::new())
    } else {
        let client: Arc<str> = CLIENT.into();
        EventPath::Links(watch::WatchStream::open(
            &endpoint.cluster,
            &endpoint.member,
            &client,
            require_leader,
        ))
    };
    let credentials = endpoint.credentials(&parts.headers);
    let mut server =
        Server { endpoint, credentials, client_stream, event_path, used: BTreeSet::new(), next: 0 };
    let ended = server.run(requests, require_leader).await;
    server.client_stream.end(&ended);
    // A stream that breaks during a message, or that the client cancels, has no status code.
    if let (Some(call), false) = (call, ended.code() == Code::Cancelled) {
        call.ended(ended.code());
    }
}

/// Path of the events to the stream.
enum EventPath {
    /// Directly from the store. Contains the watches by the client's watch ids.
    Direct(BTreeMap<i64, (Option<WatchId>, api::WatchRequest)>),
    /// Over simulated links.
    Links(watch::WatchStream),
}

/// Member end of a watch stream.
struct Server {
    endpoint: Endpoint,
    credentials: Credentials,
    client_stream: Arc<ClientStream>,
    event_path: EventPath,
    used: BTreeSet<i64>,
    next: i64,
}

impl Drop for Server {
    fn drop(&mut self) {
        if let EventPath::Direct(watches) = &self.event_path {
            let mut state = self.endpoint.member.locked();
            watches.values().filter_map(|(id, _)| *id).for_each(|id| state.watchers.cancel(id));
        }
    }
}

impl Server {
    /// Handles the client's requests. Returns the status with which the stream ends.
    async fn run(&mut self, mut requests: Streaming<Bytes>, require_leader: bool) -> Status {
        let Endpoint { cluster, member, .. } = self.endpoint.clone();
        let is_direct = matches!(self.event_path, EventPath::Direct(_));
        if require_leader && is_direct && member.leader().id.is_none() {
            return super::status(EtcdError::NoLeader);
        }
        let client_stream = self.client_stream.clone();
        let mut leaderless = std::pin::pin!(server::leader_missing(&cluster, &member));
        loop {
            tokio::select! {
                biased;
                request = requests.message() => match request.and_then(|request| request.map(decode).transpose()) {
                    Ok(Some(request)) => self.handle_request(request).await,
                    Ok(None) => return Status::new(Code::Ok, ""),
                    Err(error) => return Status::cancelled(error.to_string()),
                },
                response = self.event_path.next(&client_stream) => match response {
                    Some(Ok(response)) => client_stream.send(response.into()),
                    Some(Err(error)) => return super::status(error),
                    None => return Status::new(Code::Ok, ""),
                },
                () = client_stream.drained(), if is_direct => self.resume(),
                () = &mut leaderless, if require_leader && is_direct => {
                    return super::status(EtcdError::NoLeader);
                }
            }
        }
    }

    async fn handle_request(&mut self, WatchRequest { request_union }: WatchRequest) {
        let command = match request_union {
            None => return,
            Some(RequestUnion::ProgressRequest(_)) => Command::Progress,
            Some(RequestUnion::CancelRequest(cancel)) => {
                self.used.remove(&cancel.watch_id);
                Command::Cancel { watch_id: cancel.watch_id }
            }
            Some(RequestUnion::CreateRequest(mut create)) => {
                if create.key.is_empty() {
                    // An empty key means the smallest key.
                    create.key = Bytes::from_static(b"\0");
                }
                if let Err(error) = self.check_permission(&create) {
                    // Text of a gRPC error in Go.
                    return self.reject(format!("rpc error: code = {:?} desc = {error}", error.code()));
                }
                let (id, fragment) = (create.watch_id, create.fragment);
                let request = api::WatchRequest::from(create);
                let chosen = request.check_range().and_then(|()| choose_id(id, &self.used, &mut self.next));
                let watch_id = match chosen {
                    Ok(watch_id) => watch_id,
                    Err(error) => return self.reject(error.to_string()),
                };
                self.used.insert(watch_id);
                if fragment {
                    self.client_stream.state.lock().fragmented.insert(watch_id);
                }
                Command::Create { watch_id, request }
            }
        };
        match &mut self.event_path {
            EventPath::Links(stream) => {
                if let Command::Create { request, .. } = &command {
                    // The trace shows the request as a message over a link. This cannot fail, because the member
                    // already has the request.
                    let Endpoint { cluster, member, .. } = &self.endpoint;
                    let network = cluster.world.network();
                    let _ = deliver(network, CLIENT, &member.name, &payload::watch(request)).await;
                }
                // An error means that the member has ended, which also ends the stream.
                let _ = stream.commands.send(command);
            }
            EventPath::Direct(_) => self.handle_command(command),
        }
    }

    fn handle_command(&mut self, command: Command) {
        let (client_stream, member) = (&self.client_stream, &self.endpoint.member);
        let EventPath::Direct(watches) = &mut self.event_path else { return };
        let header = member.header();
        match command {
            Command::Create { watch_id, request } => {
                let id = member.watch(watch_id, request.clone(), client_stream.clone(), true);
                watches.insert(watch_id, (id, request));
            }
            Command::Cancel { watch_id } => {
                let Some((id, _)) = watches.remove(&watch_id) else { return };
                if let Some(id) = id {
                    member.locked().watchers.cancel(id);
                }
                client_stream.state.lock().behind.remove(&watch_id);
                client_stream.send_response(api::WatchResponse {
                    header,
                    watch_id,
                    canceled: true,
                    ..Default::default()
                });
            }
            // As in upstream, a progress request gets no response while a watch is behind.
            Command::Progress if !client_stream.state.lock().behind.is_empty() => {}
            Command::Progress => {
                client_stream.send_response(api::WatchResponse {
                    header,
                    watch_id: ALL_WATCHES,
                    ..Default::default()
                });
            }
        }
    }

    /// The client has read everything, so its paused watches continue.
    fn resume(&mut self) {
        let EventPath::Direct(watches) = &mut self.event_path else { return };
        let behind = std::mem::take(&mut self.client_stream.state.lock().behind);
        for (watch_id, start_revision) in behind {
            if let Some((id, request)) = watches.get_mut(&watch_id) {
                let request = api::WatchRequest { start_revision, ..request.clone() };
                *id = self.endpoint.member.watch(watch_id, request, self.client_stream.clone(), false);
            }
        }
    }

    fn check_permission(&self, create: &WatchCreateRequest) -> Result<(), EtcdError> {
        let member = &self.endpoint.member;
        if member.is_learner() {
            return Err(EtcdError::NotSupportedForLearner);
        }
        let auth_info = server::auth_info(member, &self.credentials)?;
        let (key, range_end) = (create.key.clone(), create.range_end.clone());
        let range = api::RangeRequest { key, range_end, ..api::RangeRequest::default() };
        member.locked().store.admin.auth.check_range(auth_info.as_ref(), &range)
    }

    /// Rejects the request for a watch.
    fn reject(&self, cancel_reason: String) {
        self.client_stream.send(WatchResponse {
            header: Some(self.endpoint.member.header().into()),
            watch_id: ALL_WATCHES,
            created: true,
            canceled: true,
            cancel_reason,
            ..WatchResponse::default()
        });
    }
}

impl EventPath {
    /// Returns the next response from a simulated link, when the client's buffer has room for it.
    async fn next(&mut self, client_stream: &ClientStream) -> Option<Result<api::WatchResponse, EtcdError>> {
        match self {
            EventPath::Direct(_) => std::future::pending().await,
            EventPath::Links(stream) => {
                while client_stream.backlog.is_full() {
                    client_stream.drained().await;
                }
                stream.responses.recv().await
            }
        }
    }
}

/// The stream to the client.
#[derive(Debug)]
struct ClientStream {
    backlog: Arc<Backlog>,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    stream: SendStream<Piece>,
    /// Watches that receive large responses in fragments.
    fragmented: BTreeSet<i64>,
    /// Paused watches, and the first revision that each of them has missed. While there are any, no watch receives
    /// events, so that the stream keeps the store's order.
    behind: BTreeMap<i64, i64>,
}

impl ClientStream {
    fn new(stream: SendStream<Piece>) -> ClientStream {
        let state = State { stream, fragmented: BTreeSet::new(), behind: BTreeMap::new() };
        ClientStream { backlog: Arc::default(), state: Mutex::new(state) }
    }

    /// Sends a response even if the buffer is full. Splits a large response if the client asked for that.
    fn send(&self, response: WatchResponse) {
        let mut state = self.state.lock();
        let in_pieces = state.fragmented.contains(&response.watch_id);
        for piece in fragments(response, if in_pieces { FRAGMENT_BYTES_MAX } else { usize::MAX }) {
            self.write(&mut state, framed(&piece));
        }
    }

    /// Returns `false` if the client has disconnected.
    fn write(&self, state: &mut State, message: Bytes) -> bool {
        let backlog_entry = BacklogEntry::of(&self.backlog, message.len());
        state.stream.send_data(Piece::with_backlog_entry(message, backlog_entry), false).is_ok()
    }

    fn end(&self, status: &Status) {
        // An error means that the client has disconnected.
        let _ = self.state.lock().stream.send_trailers(trailers(status));
    }

    /// Waits until the client has read everything, after its buffer was full.
    async fn drained(&self) {
        self.backlog.drained.notified().await;
    }
}

impl Listener for ClientStream {
    fn send_events(&self, header: api::ResponseHeader, watch_id: i64, batch: &EventBatch) -> Delivery {
        let mut state = self.state.lock();
        if !state.behind.is_empty() || self.backlog.is_full() {
            let first = batch.events.first().map_or(header.revision, |event| event.kv.mod_revision);
            state.behind.entry(watch_id).or_insert(first);
            return Delivery::Full;
        }
        let events = batch.encoded.get_or_init(|| encoded(&batch.events));
        let beginning = WatchResponse { header: Some(header.into()), watch_id, ..WatchResponse::default() };
        if events.len() >= FRAGMENT_BYTES_MAX && state.fragmented.contains(&watch_id) {
            drop(state);
            let events = batch.events.iter().cloned().map(mvccpb::Event::from).collect();
            self.send(WatchResponse { events, ..beginning });
            return Delivery::Accepted;
        }
        let (of, message) = batch.message.get_or_init(|| (watch_id, framed_with(&beginning, events)));
        let message = if *of == watch_id { message.clone() } else { framed_with(&beginning, events) };
        if self.write(&mut state, message) { Delivery::Accepted } else { Delivery::Closed }
    }

    fn send_response(&self, response: api::WatchResponse) {
        self.send(response.into());
    }
}

/// Encodes events as the last field of a response.
fn encoded(events: &[api::Event]) -> Bytes {
    let events = events.iter().cloned().map(mvccpb::Event::from).collect();
    WatchResponse { events, ..WatchResponse::default() }.encode_to_vec().into()
}

/// Size of the messages that wait for a client to read them.
#[derive(Debug, Default)]
struct Backlog {
    bytes: AtomicUsize,
    /// Whether a task waits until the buffer is empty.
    is_awaited: AtomicBool,
    drained: Notify,
}

impl Backlog {
    /// Whether the buffer is full. If it is, `drained` is notified when the buffer is empty again.
    fn is_full(&self) -> bool {
        let is_full = self.bytes.load(Ordering::SeqCst) >= BACKLOG_BYTES_MAX;
        if is_full {
            self.is_awaited.store(true, Ordering::SeqCst);
        }
        is_full
    }
}

/// Part of a client's backlog that a waiting message takes up.
#[derive(Debug)]
pub(super) struct BacklogEntry {
    backlog: Arc<Backlog>,
    bytes: usize,
}

impl BacklogEntry {
    fn of(backlog: &Arc<Backlog>, bytes: usize) -> BacklogEntry {
        let bytes = bytes + WAITING_BYTES;
        backlog.bytes.fetch_add(bytes, Ordering::SeqCst);
        BacklogEntry { backlog: backlog.clone(), bytes }
    }
}

impl Drop for BacklogEntry {
    fn drop(&mut self) {
        let left = self.backlog.bytes.fetch_sub(self.bytes, Ordering::SeqCst) - self.bytes;
        if left == 0 && self.backlog.is_awaited.swap(false, Ordering::SeqCst) {
            self.backlog.drained.notify_one();
        }
    }
}

/// Splits a response that is too large for one message. All parts except the last have `fragment` set.
fn fragments(response: WatchResponse, bytes_max: usize) -> Vec<WatchResponse> {
    if response.events.len() < 2 || response.encoded_len() < bytes_max {
        return vec![response];
    }
    let empty = WatchResponse { events: Vec::new(), ..response.clone() };
    let mut pieces = vec![empty.clone()];
    let mut bytes = empty.encoded_len();
    for event in response.events {
        let size = event.encoded_len();
        let last = pieces.last_mut().expect("there is always one");
        if !last.events.is_empty() && bytes + size >= bytes_max {
            last.fragment = true;
            pieces.push(WatchResponse { events: vec![event], ..empty.clone() });
            bytes = empty.encoded_len() + size;
        } else {
            last.events.push(event);
            bytes += size;
        }
    }
    pieces
}

/// Returns the id that the client asks for, or an error if it is in use. For 0, returns the next free id.
fn choose_id(wanted: i64, used: &BTreeSet<i64>, next: &mut i64) -> Result<i64, EtcdError> {
    if wanted != 0 {
        return if used.contains(&wanted) { Err(EtcdError::DuplicateWatchId) } else { Ok(wanted) };
    }
    let id = (*next..).find(|id| !used.contains(id)).ok_or(EtcdError::DuplicateWatchId)?;
    *next = id + 1;
    Ok(id)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::grpc::mvccpb::{Event, KeyValue};

    #[test]
    fn a_watch_id_is_unique_on_its_stream() {
        let (used, mut next) = (BTreeSet::from([0, 1, 7]), 0);
        assert_eq!(choose_id(7, &used, &mut next), Err(EtcdError::DuplicateWatchId));
        assert_eq!(choose_id(8, &used, &mut next), Ok(8));
        assert_eq!(choose_id(0, &used, &mut next), Ok(2));
    }

    #[test]
    fn a_large_response_is_split_without_losing_events() {
        let event = |n: u8| {
            let kv = KeyValue { key: vec![n].into(), value: vec![n; 100].into(), ..KeyValue::default() };
            Event { kv: Some(kv), ..Event::default() }
        };
        let whole =
            WatchResponse { watch_id: 3, events: (0..10).map(event).collect(), ..WatchResponse::default() };
        assert_eq!(fragments(whole.clone(), usize::MAX), std::slice::from_ref(&whole));
        let pieces = fragments(whole.clone(), 300);
        assert_eq!(pieces.len(), 5);
        assert!(pieces.iter().all(|piece| piece.encoded_len() < 300 && piece.watch_id == 3));
        assert_eq!(
            pieces.iter().map(|piece| piece.fragment).collect::<Vec<_>>(),
            [true, true, true, true, false]
        );
        let events: Vec<Event> = pieces.into_iter().flat_map(|piece| piece.events).collect();
        assert_eq!(events, whole.events);
    }
}
