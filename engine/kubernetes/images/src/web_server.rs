//! What HTTP servers have in common, and [`web_server`] for those that are a function from requests to responses.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::{BoxFuture, pending, ready};
use labkit_shell::{
    Call, CommandResult, ConnectError, Connection, Message, Port, Program, Reply, ServeResult, page,
};

pub(crate) type Request = http::Request<Bytes>;

/// A server that prints nothing and runs until it is stopped.
struct WebServer<F> {
    ports: Vec<Port>,
    respond: F,
}

pub(crate) fn web_server(
    ports: Vec<Port>,
    respond: impl Fn(&Request, Connection<'_>) -> Reply + Send + Sync + 'static,
) -> Arc<dyn Program> {
    Arc::new(WebServer { ports, respond })
}

impl<F: Fn(&Request, Connection<'_>) -> Reply + Send + Sync> Program for WebServer<F> {
    fn run<'a>(&'a self, _: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(pending())
    }

    fn ports(&self, _: Duration) -> Vec<Port> {
        self.ports.clone()
    }

    fn serve<'a>(&'a self, message: Message, connection: Connection<'a>) -> BoxFuture<'a, ServeResult> {
        Box::pin(ready(answer_http(message, |request| (self.respond)(request, connection))))
    }
}

/// Answers an HTTP request with `respond`, and any other message as Go's HTTP server does.
pub(crate) fn answer_http(message: Message, respond: impl FnOnce(&Request) -> Reply) -> ServeResult {
    match message {
        Message::Http { request, .. } => Ok(respond(&request)),
        Message::Text(text) if text.is_empty() => Ok(Reply::Text(text)),
        Message::Text(_) => {
            Ok(Reply::Text("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n400 Bad Request".into()))
        }
        _ => Err(ConnectError::Refused),
    }
}

pub(crate) fn not_found() -> Reply {
    page(404, "404 page not found\n")
}

/// Returns path and query of a request.
pub(crate) fn target(request: &Request) -> &str {
    request.uri().path_and_query().map_or("/", |target| target.as_str())
}

/// Returns a date as access logs have it.
pub(crate) fn log_date(at: jiff::Timestamp) -> String {
    at.strftime("%d/%b/%Y:%H:%M:%S +0000").to_string()
}

pub(crate) fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
