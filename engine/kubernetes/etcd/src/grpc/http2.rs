//! HTTP/2 on the client port, directly on `h2`. Each call is a task that responds on its own stream. Most calls are for
//! the KV service, which needs no router and no general body type. Watches need direct access to their streams, because
//! the code that changes the store writes the events. All other calls go through the router in `methods`.

use std::collections::VecDeque;
use std::pin::{Pin, pin};
use std::task::{Context, Poll, ready};

use bytes::{Buf, Bytes};
use futures::future::{Either, select};
use h2::server::SendResponse;
use h2::{Reason, RecvStream, SendStream};
use http_body_util::BodyExt;
use hyper::body::Frame;
use hyper::header::{CONTENT_TYPE, HeaderMap, HeaderValue};
use hyper::{Request, Response};
use prost::Message;
use tokio::io::{AsyncRead, AsyncWrite};
use tonic::body::Body;
use tonic::metadata::MetadataMap;
use tonic::{Code, Extensions, Status};

use super::methods::begin_call;
use super::watch::{self, BacklogEntry};
use super::{Endpoint, MESSAGE_BYTES_MAX, answer};

/// Flow-control window of a stream and of a connection, as in `hyper`.
const WINDOW_BYTES: u32 = 1 << 20;
const HEADERS_BYTES_MAX: u32 = 16 * 1024;
/// Size of the prefix of a gRPC message: a compression flag and the length.
const PREFIX_BYTES: usize = 5;

type Answered<A> = Result<tonic::Response<A>, Status>;

/// Data that is sent on a stream.
#[derive(Debug, Default)]
pub(super) struct Piece {
    bytes: Bytes,
    _backlog_entry: Option<BacklogEntry>,
}

impl Piece {
    /// Creates a piece that counts towards its client's backlog until it is written.
    pub fn with_backlog_entry(bytes: Bytes, backlog_entry: BacklogEntry) -> Piece {
        Piece { bytes, _backlog_entry: Some(backlog_entry) }
    }
}

impl From<Bytes> for Piece {
    fn from(bytes: Bytes) -> Piece {
        Piece { bytes, _backlog_entry: None }
    }
}

impl Buf for Piece {
    fn remaining(&self) -> usize {
        self.bytes.remaining()
    }

    fn chunk(&self) -> &[u8] {
        &self.bytes
    }

    fn advance(&mut self, count: usize) {
        self.bytes.advance(count);
    }
}

/// Serves a connection until the client disconnects.
pub(super) async fn serve(stream: impl AsyncRead + AsyncWrite + Unpin, endpoint: Endpoint) {
    let mut builder = h2::server::Builder::new();
    builder.initial_window_size(WINDOW_BYTES).initial_connection_window_size(WINDOW_BYTES);
    // As in upstream, the number of concurrent calls per client is not limited.
    builder.max_header_list_size(HEADERS_BYTES_MAX).max_concurrent_streams(u32::MAX);
    let Ok(mut connection) = builder.handshake::<_, Piece>(stream).await else { return };
    // An error means that the client has disconnected.
    while let Some(Ok((request, respond))) = connection.accept().await {
        begin(&endpoint, request, respond);
    }
}

/// Starts a task for a call.
fn begin(endpoint: &Endpoint, request: Request<RecvStream>, respond: SendResponse<Piece>) {
    let routed = RoutedCall { endpoint: endpoint.clone(), respond };
    match request.uri().path() {
        "/etcdserverpb.KV/Put" => spawn(unary(routed, request, Endpoint::put)),
        "/etcdserverpb.KV/Range" => spawn(unary(routed, request, Endpoint::range)),
        "/etcdserverpb.KV/Txn" => spawn(unary(routed, request, Endpoint::txn)),
        "/etcdserverpb.Watch/Watch" => spawn(watch::serve(routed.endpoint, request, routed.respond)),
        _ => spawn(routed.answer(request.map(RequestBody::from))),
    }
}

fn spawn(call: impl Future<Output = ()> + Send + 'static) {
    drop(labkit_sim::spawn(call));
}

/// Handles a call with a single request message and a single response message.
async fn unary<Q: Message + Default, A: Message>(
    mut routed: RoutedCall,
    request: Request<RecvStream>,
    method: impl AsyncFnOnce(&Endpoint, tonic::Request<Q>) -> Answered<A>,
) {
    let (head, body) = request.into_parts();
    let mut body = RequestBody::from(body);
    let decoded = body.message().await.and_then(|message| Q::decode(message).ok());
    let Some(message) = decoded else {
        // The message is invalid or compressed. tonic handles it and returns the right error.
        return Box::pin(routed.answer(Request::from_parts(head, body))).await;
    };
    let RoutedCall { endpoint, respond, .. } = &mut routed;
    let call = begin_call(endpoint, &head.uri, &head.headers);
    let metadata = MetadataMap::from_headers(head.headers);
    let request = tonic::Request::from_parts(metadata, Extensions::default(), message);
    let answered = until_reset(respond, method(endpoint, request)).await;
    let Some(answered) = answered else { return };
    let code = match answered {
        Ok(answer) => {
            // An error means that the client has disconnected.
            let _ = reply(respond, framed(answer.get_ref()));
            Code::Ok
        }
        Err(status) => {
            let code = status.code();
            let _ = respond.send_response(status.into_http(), true);
            code
        }
    };
    if let Some(call) = call {
        call.ended(code);
    }
}

/// Returns `None` if the client cancels the call before `work` is done.
async fn until_reset<T>(respond: &mut SendResponse<Piece>, work: impl Future<Output = T>) -> Option<T> {
    let reset = std::future::poll_fn(|context| respond.poll_reset(context));
    match select(pin!(work), reset).await {
        Either::Left((done, _)) => Some(done),
        Either::Right(_) => None,
    }
}

fn reply(respond: &mut SendResponse<Piece>, message: Bytes) -> Result<(), h2::Error> {
    let mut stream = respond.send_response(head(), false)?;
    stream.send_data(message.into(), false)?;
    stream.send_trailers(trailers(&Status::new(Code::Ok, "")))
}

/// Headers of a successful gRPC response.
pub(super) fn head() -> Response<()> {
    let mut response = Response::new(());
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("application/grpc"));
    response
}

/// Trailers at the end of a gRPC response.
pub(super) fn trailers(status: &Status) -> HeaderMap {
    let mut trailers = HeaderMap::new();
    if status.code() == Code::Ok {
        trailers.insert("grpc-status", HeaderValue::from_static("0"));
    } else if status.add_header(&mut trailers).is_err() {
        trailers.insert("grpc-status", HeaderValue::from_static("2"));
    }
    trailers
}

/// Encodes a message with its gRPC prefix.
pub(super) fn framed(message: &impl Message) -> Bytes {
    framed_with(message, &[])
}

/// Encodes a message whose last fields are already encoded in `rest`.
pub(super) fn framed_with(message: &impl Message, rest: &[u8]) -> Bytes {
    let length = message.encoded_len() + rest.len();
    let mut out = Vec::with_capacity(PREFIX_BYTES + length);
    out.push(0);
    out.extend_from_slice(&u32::try_from(length).expect("a message is far below 4 GiB").to_be_bytes());
    message.encode_raw(&mut out);
    out.extend_from_slice(rest);
    out.into()
}

/// A call that the router can handle.
struct RoutedCall {
    endpoint: Endpoint,
    respond: SendResponse<Piece>,
}

impl RoutedCall {
    async fn answer(mut self, request: Request<RequestBody>) {
        let answered = answer(self.endpoint, request.map(Body::new));
        let Some(response) = until_reset(&mut self.respond, answered).await else { return };
        let (head, body) = response.into_parts();
        let ends = hyper::body::Body::is_end_stream(&body);
        let Ok(stream) = self.respond.send_response(Response::from_parts(head, ()), ends) else { return };
        if !ends {
            // An error means that the client has disconnected.
            let _ = send(stream, body).await;
        }
    }
}

/// Sends a body as fast as the client reads it.
async fn send(mut stream: SendStream<Piece>, mut body: Body) -> Result<(), h2::Error> {
    loop {
        let next = {
            let reset = std::future::poll_fn(|context| stream.poll_reset(context));
            match select(body.frame(), reset).await {
                Either::Left((next, _)) => next,
                Either::Right(_) => return Ok(()),
            }
        };
        match next.map(|next| next.map(Frame::into_data)) {
            None => return stream.send_data(Piece::default(), true),
            Some(Err(_broken)) => {
                stream.send_reset(Reason::INTERNAL_ERROR);
                return Ok(());
            }
            Some(Ok(Ok(data))) => {
                stream.reserve_capacity(1);
                while stream.capacity() == 0 && !data.is_empty() {
                    match std::future::poll_fn(|context| stream.poll_capacity(context)).await {
                        Some(more) => more?,
                        None => return Ok(()),
                    };
                }
                stream.send_data(data.into(), false)?;
            }
            Some(Ok(Err(frame))) => {
                if let Ok(trailers) = frame.into_trailers() {
                    return stream.send_trailers(trailers);
                }
            }
        }
    }
}

/// Body of a request: the parts that were already read, and the rest of the stream.
pub(super) struct RequestBody {
    read: VecDeque<Bytes>,
    rest: RecvStream,
}

impl From<RecvStream> for RequestBody {
    fn from(rest: RecvStream) -> RequestBody {
        RequestBody { read: VecDeque::new(), rest }
    }
}

impl RequestBody {
    fn poll_rest(&mut self, context: &mut Context<'_>) -> Poll<Option<Result<Bytes, h2::Error>>> {
        let next = ready!(self.rest.poll_data(context));
        if let Some(Ok(next)) = &next {
            // Allows the client to send more data.
            let _ = self.rest.flow_control().release_capacity(next.len());
        }
        Poll::Ready(next)
    }

    /// Returns the only message in the body, or `None` if the body has another form. The body can still be read
    /// afterwards.
    async fn message(&mut self) -> Option<Bytes> {
        let mut length = 0;
        while !self.rest.is_end_stream()
            && let Some(next) = std::future::poll_fn(|context| self.poll_rest(context)).await
        {
            let next = next.ok()?;
            length += next.len();
            self.read.push_back(next);
            if length > PREFIX_BYTES + MESSAGE_BYTES_MAX {
                return None;
            }
        }
        let whole = match &*self.read.make_contiguous() {
            [only] => only.clone(),
            pieces => pieces.concat().into(),
        };
        let ([0, prefix @ ..], message) = whole.split_first_chunk::<PREFIX_BYTES>()? else { return None };
        let is_whole =
            usize::try_from(u32::from_be_bytes(*prefix)).is_ok_and(|length| length == message.len());
        is_whole.then(|| whole.slice(PREFIX_BYTES..))
    }
}

impl hyper::body::Body for RequestBody {
    type Data = Bytes;
    type Error = h2::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, h2::Error>>> {
        if let Some(read) = self.read.pop_front() {
            return Poll::Ready(Some(Ok(Frame::data(read))));
        }
        let next = ready!(self.poll_rest(context));
        Poll::Ready(next.map(|next| next.map(Frame::data)))
    }

    fn is_end_stream(&self) -> bool {
        self.read.is_empty() && self.rest.is_end_stream()
    }
}
