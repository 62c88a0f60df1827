//! The list of all gRPC methods, and the router that calls them.

use std::pin::Pin;
use std::task::{Context, Poll};

use bytes::Bytes;
use futures::future::BoxFuture;
use futures::{Stream, StreamExt, TryStreamExt};
use hyper::{HeaderMap, Uri};
use prost::Message;
use tonic::body::Body;
use tonic::server::{Grpc, ServerStreamingService, StreamingService, UnaryService};
use tonic::{Code, Request, Response, Status, Streaming};

use super::calls::{Call, METHODS_MAX};
use super::codec::{BytesCodec, Messages, decode, encode};
use super::{Endpoint, MESSAGE_BYTES_MAX};

/// The future of an encoded response.
type Reply<R> = BoxFuture<'static, Result<Response<R>, Status>>;

/// The function that handles a method, by the method's type.
enum Handler {
    Unary(fn(Endpoint, Request<Bytes>) -> Reply<Bytes>),
    ServerStream(fn(Endpoint, Request<Bytes>) -> Reply<EncodedStream>),
    BidiStream(fn(Endpoint, Request<Streaming<Bytes>>) -> Reply<EncodedStream>),
    /// `http2` handles watches before they reach the router.
    Watch,
}

macro_rules! unary {
    ($method:ident) => {
        Handler::Unary(|endpoint, request| {
            Box::pin(async move {
                let response = endpoint.$method(decode_request(request)?).await?;
                Ok(Response::new(encode(response.get_ref())))
            })
        })
    };
}

macro_rules! server_stream {
    ($method:ident) => {
        Handler::ServerStream(|endpoint, request| {
            Box::pin(async move { endpoint.$method(decode_request(request)?).await.map(encode_stream) })
        })
    };
}

macro_rules! bidi_stream {
    ($method:ident) => {
        Handler::BidiStream(|endpoint, request| {
            Box::pin(async move { endpoint.$method(request).await.map(encode_stream) })
        })
    };
}

/// Service, name and handler of every method, sorted for the binary search.
static METHODS: &[(&str, &str, Handler)] = &[
    ("etcdserverpb.Auth", "AuthDisable", unary!(auth_disable)),
    ("etcdserverpb.Auth", "AuthEnable", unary!(auth_enable)),
    ("etcdserverpb.Auth", "AuthStatus", unary!(auth_status)),
    ("etcdserverpb.Auth", "Authenticate", unary!(authenticate)),
    ("etcdserverpb.Auth", "RoleAdd", unary!(role_add)),
    ("etcdserverpb.Auth", "RoleDelete", unary!(role_delete)),
    ("etcdserverpb.Auth", "RoleGet", unary!(role_get)),
    ("etcdserverpb.Auth", "RoleGrantPermission", unary!(role_grant_permission)),
    ("etcdserverpb.Auth", "RoleList", unary!(role_list)),
    ("etcdserverpb.Auth", "RoleRevokePermission", unary!(role_revoke_permission)),
    ("etcdserverpb.Auth", "UserAdd", unary!(user_add)),
    ("etcdserverpb.Auth", "UserChangePassword", unary!(user_change_password)),
    ("etcdserverpb.Auth", "UserDelete", unary!(user_delete)),
    ("etcdserverpb.Auth", "UserGet", unary!(user_get)),
    ("etcdserverpb.Auth", "UserGrantRole", unary!(user_grant_role)),
    ("etcdserverpb.Auth", "UserList", unary!(user_list)),
    ("etcdserverpb.Auth", "UserRevokeRole", unary!(user_revoke_role)),
    ("etcdserverpb.Cluster", "MemberAdd", unary!(member_add)),
    ("etcdserverpb.Cluster", "MemberList", unary!(member_list)),
    ("etcdserverpb.Cluster", "MemberPromote", unary!(member_promote)),
    ("etcdserverpb.Cluster", "MemberRemove", unary!(member_remove)),
    ("etcdserverpb.Cluster", "MemberUpdate", unary!(member_update)),
    ("etcdserverpb.KV", "Compact", unary!(compact)),
    ("etcdserverpb.KV", "DeleteRange", unary!(delete_range)),
    ("etcdserverpb.KV", "Put", unary!(put)),
    ("etcdserverpb.KV", "Range", unary!(range)),
    ("etcdserverpb.KV", "Txn", unary!(txn)),
    ("etcdserverpb.Lease", "LeaseGrant", unary!(lease_grant)),
    ("etcdserverpb.Lease", "LeaseKeepAlive", bidi_stream!(lease_keep_alive)),
    ("etcdserverpb.Lease", "LeaseLeases", unary!(lease_leases)),
    ("etcdserverpb.Lease", "LeaseRevoke", unary!(lease_revoke)),
    ("etcdserverpb.Lease", "LeaseTimeToLive", unary!(lease_time_to_live)),
    ("etcdserverpb.Maintenance", "Alarm", unary!(alarm)),
    ("etcdserverpb.Maintenance", "Defragment", unary!(defragment)),
    ("etcdserverpb.Maintenance", "Hash", unary!(hash)),
    ("etcdserverpb.Maintenance", "HashKV", unary!(hash_kv)),
    ("etcdserverpb.Maintenance", "MoveLeader", unary!(move_leader)),
    ("etcdserverpb.Maintenance", "Snapshot", server_stream!(snapshot)),
    ("etcdserverpb.Maintenance", "Status", unary!(status)),
    ("etcdserverpb.Watch", "Watch", Handler::Watch),
    ("v3electionpb.Election", "Campaign", unary!(campaign)),
    ("v3electionpb.Election", "Leader", unary!(leader)),
    ("v3electionpb.Election", "Observe", server_stream!(observe)),
    ("v3electionpb.Election", "Proclaim", unary!(proclaim)),
    ("v3electionpb.Election", "Resign", unary!(resign)),
    ("v3lockpb.Lock", "Lock", unary!(lock)),
    ("v3lockpb.Lock", "Unlock", unary!(unlock)),
];

const _: () = assert!(METHODS.len() <= METHODS_MAX);

impl Handler {
    /// Returns the label `grpc_type` of the metrics.
    fn type_name(&self) -> &'static str {
        match self {
            Handler::Unary(_) => "unary",
            Handler::ServerStream(_) => "server_stream",
            Handler::BidiStream(_) | Handler::Watch => "bidi_stream",
        }
    }
}

/// Returns the service, name and type of every method.
pub(super) fn labels() -> Vec<(&'static str, &'static str, &'static str)> {
    METHODS.iter().map(|(service, name, handler)| (*service, *name, handler.type_name())).collect()
}

/// Counts the start of a call. Returns `None` if the method does not exist.
pub(super) fn begin_call(endpoint: &Endpoint, uri: &Uri, headers: &HeaderMap) -> Option<Call> {
    let method = position(uri)?;
    let is_unary = matches!(METHODS[method].2, Handler::Unary(_));
    Some(Call::begin(&endpoint.member.counters.calls, method, is_unary, headers))
}

/// Returns the position in [`METHODS`] of the method that a request calls.
fn position(uri: &Uri) -> Option<usize> {
    let (service, name) = uri.path().strip_prefix('/')?.split_once('/')?;
    METHODS.binary_search_by(|(s, n, _)| (*s, *n).cmp(&(service, name))).ok()
}

/// Calls the method that the request's path names.
pub(super) async fn route(endpoint: Endpoint, request: hyper::Request<Body>) -> hyper::Response<Body> {
    let mut grpc = Grpc::new(BytesCodec).max_decoding_message_size(MESSAGE_BYTES_MAX);
    match position(request.uri()).map(|position| &METHODS[position].2) {
        Some(&Handler::Unary(handler)) => grpc.unary(Method { endpoint, handler }, request).await,
        Some(&Handler::ServerStream(handler)) => {
            grpc.server_streaming(Method { endpoint, handler }, request).await
        }
        Some(&Handler::BidiStream(handler)) => grpc.streaming(Method { endpoint, handler }, request).await,
        Some(Handler::Watch) | None => Status::new(Code::Unimplemented, "").into_http(),
    }
}

/// A handler as the service that tonic calls.
struct Method<Q, R> {
    endpoint: Endpoint,
    handler: fn(Endpoint, Request<Q>) -> Reply<R>,
}

impl UnaryService<Bytes> for Method<Bytes, Bytes> {
    type Response = Bytes;
    type Future = Reply<Bytes>;

    fn call(&mut self, request: Request<Bytes>) -> Self::Future {
        (self.handler)(self.endpoint.clone(), request)
    }
}

impl ServerStreamingService<Bytes> for Method<Bytes, EncodedStream> {
    type Response = Bytes;
    type ResponseStream = EncodedStream;
    type Future = Reply<EncodedStream>;

    fn call(&mut self, request: Request<Bytes>) -> Self::Future {
        (self.handler)(self.endpoint.clone(), request)
    }
}

impl StreamingService<Bytes> for Method<Streaming<Bytes>, EncodedStream> {
    type Response = Bytes;
    type ResponseStream = EncodedStream;
    type Future = Reply<EncodedStream>;

    fn call(&mut self, request: Request<Streaming<Bytes>>) -> Self::Future {
        (self.handler)(self.endpoint.clone(), request)
    }
}

/// The messages of a streaming response. With a plain boxed stream, the compiler cannot prove that [`route`] is `Send`.
struct EncodedStream(Messages<Bytes>);

impl Stream for EncodedStream {
    type Item = Result<Bytes, Status>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.0.poll_next_unpin(context)
    }
}

fn decode_request<M: Message + Default>(request: Request<Bytes>) -> Result<Request<M>, Status> {
    let (metadata, extensions, message) = request.into_parts();
    Ok(Request::from_parts(metadata, extensions, decode(message)?))
}

fn encode_stream<M: Message + 'static>(response: Response<Messages<M>>) -> Response<EncodedStream> {
    response.map(|messages| EncodedStream(messages.map_ok(|message| encode(&message)).boxed()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_methods_are_sorted_for_the_binary_search() {
        assert!(METHODS.is_sorted_by_key(|(service, method, _)| (*service, *method)));
    }

    #[test]
    fn the_list_has_the_methods_of_the_proto_files_with_their_types() {
        let files = [
            include_str!("../../proto/rpc.proto"),
            include_str!("../../proto/election.proto"),
            include_str!("../../proto/lock.proto"),
        ];
        let lines = files.iter().flat_map(|file| file.lines());
        let declarations = lines.filter_map(|line| line.trim().strip_prefix("rpc ")?.split_once('('));
        let types = ["unary", "server_stream", "bidi_stream"];
        let mut declared: Vec<(&str, &str)> =
            declarations.map(|(name, rest)| (name, types[rest.matches("stream ").count()])).collect();
        let mut listed: Vec<(&str, &str)> =
            METHODS.iter().map(|(_, name, handler)| (*name, handler.type_name())).collect();
        declared.sort_unstable();
        listed.sort_unstable();
        assert_eq!(listed, declared);
    }
}
