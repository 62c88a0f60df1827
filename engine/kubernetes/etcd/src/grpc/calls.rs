//! Counts the calls of clients and their results for `/metrics`. Counterpart of `go-grpc-prometheus`, which etcd
//! registers, and of `v3rpc/interceptor.go`.

use std::collections::BTreeMap;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll};

use bytes::Bytes;
use hyper::Response;
use hyper::body::{Frame, SizeHint};
use hyper::header::HeaderMap;
use labkit_sim::prometheus::Family;
use parking_lot::Mutex;
use tonic::body::Body;
use tonic::{Code, Status};

/// Number of methods that can be counted. A method is identified by its position in the list of methods.
pub(super) const METHODS_MAX: usize = 48;

/// Names of the status codes in Go, by number.
const CODES: [&str; 17] = [
    "OK",
    "Canceled",
    "Unknown",
    "InvalidArgument",
    "DeadlineExceeded",
    "NotFound",
    "AlreadyExists",
    "PermissionDenied",
    "ResourceExhausted",
    "FailedPrecondition",
    "Aborted",
    "OutOfRange",
    "Unimplemented",
    "Internal",
    "Unavailable",
    "DataLoss",
    "Unauthenticated",
];

/// Counters since the member started.
#[derive(Debug)]
pub(crate) struct Calls {
    /// Started calls, by method.
    started: Vec<AtomicU64>,
    handled: Vec<[AtomicU64; CODES.len()]>,
    /// Calls by client version and by whether they are streams.
    clients: Mutex<BTreeMap<(String, bool), u64>>,
}

impl Default for Calls {
    fn default() -> Calls {
        Calls {
            started: (0..METHODS_MAX).map(|_| AtomicU64::new(0)).collect(),
            handled: (0..METHODS_MAX).map(|_| Default::default()).collect(),
            clients: Mutex::default(),
        }
    }
}

/// Maximum length of a client version. Longer texts count as `unknown`.
const VERSION_BYTES_MAX: usize = 32;
/// Maximum number of client versions that are counted separately.
const VERSIONS_MAX: usize = 64;

/// A call in progress. If it is dropped, its client has canceled it.
pub(super) struct Call {
    calls: Arc<Calls>,
    method: usize,
    is_unary: bool,
    ended: bool,
}

impl Drop for Call {
    fn drop(&mut self) {
        self.end(Code::Cancelled);
    }
}

impl Call {
    /// Counts the start of a call.
    pub fn begin(calls: &Arc<Calls>, method: usize, is_unary: bool, headers: &HeaderMap) -> Call {
        calls.started[method].fetch_add(1, Ordering::Relaxed);
        let version = headers.get("client-api-version").and_then(|version| version.to_str().ok());
        calls.note_client(version.unwrap_or("unknown"), !is_unary);
        Call { calls: calls.clone(), method, is_unary, ended: false }
    }

    /// Counts the result of a call. If the response is a stream, the call ends with the stream or when the client
    /// disconnects.
    pub fn answered(mut self, response: Response<Body>) -> Response<Body> {
        if let Some(code) = code_in(response.headers()) {
            self.end(code);
            return response;
        }
        if self.is_unary {
            self.end(Code::Ok);
            return response;
        }
        response.map(|body| Body::new(Counted { body, call: self }))
    }

    pub fn ended(mut self, code: Code) {
        self.end(code);
    }

    fn end(&mut self, code: Code) {
        if !std::mem::replace(&mut self.ended, true) {
            self.calls.handled[self.method][code as usize].fetch_add(1, Ordering::Relaxed);
        }
    }
}

fn code_in(headers: &HeaderMap) -> Option<Code> {
    Status::from_header_map(headers).map(|status| status.code())
}

/// Body of a response that is a stream.
struct Counted {
    body: Body,
    call: Call,
}

impl hyper::body::Body for Counted {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let polled = Pin::new(&mut self.body).poll_frame(context);
        let ended = match &polled {
            Poll::Ready(None) => Some(Code::Ok),
            Poll::Ready(Some(Err(status))) => Some(status.code()),
            Poll::Ready(Some(Ok(frame))) => {
                frame.trailers_ref().map(|trailers| code_in(trailers).unwrap_or(Code::Ok))
            }
            Poll::Pending => None,
        };
        if let Some(code) = ended {
            self.call.end(code);
        }
        polled
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

impl Calls {
    fn note_client(&self, version: &str, stream: bool) {
        let mut clients = self.clients.lock();
        let known = clients.keys().any(|(known, _)| known == version);
        let fits = version.len() <= VERSION_BYTES_MAX && (known || clients.len() < VERSIONS_MAX);
        let version = if fits { version } else { "unknown" };
        *clients.entry((version.to_owned(), stream)).or_default() += 1;
    }

    /// Returns `etcd_server_client_requests_total`, which appears with the first call.
    pub fn by_client(&self) -> Option<Family> {
        let clients = self.clients.lock();
        let help = "The total number of client requests per client version.";
        let mut family = Family::counter("etcd_server_client_requests_total", help);
        for ((version, stream), count) in clients.iter() {
            let kind = if *stream { "stream" } else { "unary" };
            let version = version.replace(['\\', '"', '\n', '\t'], "?");
            family = family.sample(&[("client_api_version", &version), ("type", kind)], count);
        }
        (!clients.is_empty()).then_some(family)
    }

    /// Returns the metrics `grpc_server_...`. `methods` has the service, name and type of each.
    pub fn by_method(&self, methods: &[(&str, &str, &str)]) -> [Family; 2] {
        let help = "Total number of RPCs completed on the server, regardless of success or failure.";
        let mut handled = Family::counter("grpc_server_handled_total", help);
        let mut started =
            Family::counter("grpc_server_started_total", "Total number of RPCs started on the server.");
        for (index, &(service, method, kind)) in methods.iter().enumerate() {
            let labels = [("grpc_method", method), ("grpc_service", service), ("grpc_type", kind)];
            started = started.sample(&labels, self.started[index].load(Ordering::Relaxed));
            for (code, count) in CODES.into_iter().zip(&self.handled[index]) {
                let count = count.load(Ordering::Relaxed);
                if count > 0 {
                    handled = handled.sample(&[&[("grpc_code", code)], &labels[..]].concat(), count);
                }
            }
        }
        [handled, started]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_client_versions_in_the_metrics_is_limited() {
        let calls = Calls::default();
        for number in 0..1000 {
            calls.note_client(&format!("3.{number}"), false);
        }
        calls.note_client(&"x".repeat(1000), true);
        calls.note_client("a\"b\n", true);
        let out = String::from_iter(calls.by_client());
        assert!(out.lines().count() < 70, "{out}");
        assert!(out.contains("{client_api_version=\"unknown\",type=\"stream\"} 2"), "{out}");
    }
}
