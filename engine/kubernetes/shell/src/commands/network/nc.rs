//! `nc` as a client: checks ports, and sends what it reads from stdin. Messages are those of busybox.

use std::time::Duration;

use bytes::Bytes;
use labkit_gaps::Gap;

use super::exchange::head;
use crate::call::{Call, CommandResult};
use crate::options::{OptionSpec, Options};
use crate::sockets::{ConnectError, Message, Reply, Unreached};

const OPTIONS: &[OptionSpec] = &[
    ("l", "", false),
    ("k", "", false),
    ("p", "", true),
    ("n", "", false),
    // TCP, which is the default.
    ("t", "", false),
    ("u", "", false),
    ("v", "", false),
    ("w", "", true),
    ("z", "", false),
];
/// Maximum length of a request from stdin.
const REQUEST_MAX: usize = 1 << 20;

pub(crate) async fn run(call: &Call<'_>) -> CommandResult {
    let options = match Options::parse("nc", OPTIONS, call.arguments()) {
        Ok(options) => options,
        Err(error) => return call.print_error(super::busybox_message(&error)).await,
    };
    if options.has("l") {
        call.refuse(Gap::Difference(labkit_text::text!("nc does not listen, so nobody can connect"))).await?;
        return std::future::pending().await;
    }
    if let Some(option) = ["k", "p"].into_iter().find(|option| options.has(option)) {
        return call.refuse(Gap::feature(format!("nc -{option} without -l"))).await;
    }
    let [host, port] = options.operands.as_slice() else {
        return call.fail(1, "Usage: nc [-nuvz] [-w SEC] HOST PORT\n").await;
    };
    let Ok(port) = port.parse::<u16>() else {
        return call.print_error(format!("bad port '{port}'")).await;
    };
    let limit = match options.value("w").map(str::parse) {
        None => Duration::MAX,
        Some(Ok(seconds)) => Duration::from_secs(seconds),
        Some(Err(_)) => {
            let text = options.value("w").unwrap_or_default();
            return call.print_error(format!("invalid number '{text}'")).await;
        }
    };
    let context = call.context;
    let Some(address) = context.addresses_of(host).await.first().copied() else {
        return call
            .print_error(format!("bad address '{host}'{}", context.note_on(Unreached::Name(host))))
            .await;
    };
    let is_udp = options.has("u");
    let connect = async {
        // UDP has no connections, so every port looks open.
        if is_udp {
            Ok(Reply::Connected)
        } else {
            context.sockets.send(address, port, Message::Connect).await
        }
    };
    let connected = tokio::time::timeout(limit, connect).await.unwrap_or(Err(ConnectError::TimedOut));
    if let Err(error) = connected {
        let is_silent = options.has("z") && !options.has("v");
        return if is_silent {
            Ok(1)
        } else {
            let note = context.note_on(Unreached::Address(address, port));
            call.print_error(format!("{host} ({address}:{port}): {error}{note}")).await
        };
    }
    if options.has("v") {
        call.io.stderr.write(format!("{host} ({address}:{port}) open\n")).await?;
    }
    if options.has("z") {
        return Ok(0);
    }
    let text = call.io.stdin.read_to_end(REQUEST_MAX).await?;
    if is_udp {
        let reply = context.sockets.send(address, port, Message::Datagram(text.into()));
        return match tokio::time::timeout(limit, reply).await {
            Ok(Ok(Reply::Text(text))) => call.print(text).await.map(|()| 0),
            Ok(Err(_)) => Ok(1),
            Ok(Ok(_)) | Err(_) => Ok(0),
        };
    }
    let message = match parse(&String::from_utf8_lossy(&text)) {
        Some(request) => Message::Http { request, has_tls: false },
        None => Message::Text(text.into()),
    };
    match context.sockets.send(address, port, message).await {
        Ok(Reply::Text(text)) => {
            call.print(text).await?;
            Ok(0)
        }
        Ok(Reply::Http(response)) => {
            call.print(head(&response)).await?;
            call.print(response.body()).await?;
            Ok(0)
        }
        Ok(_) => Ok(0),
        Err(error) => call.print_error(error).await,
    }
}

/// Parses an HTTP request. Returns `None` for any other text.
fn parse(text: &str) -> Option<http::Request<Bytes>> {
    let (head, body) = text.split_once("\r\n\r\n").or_else(|| text.split_once("\n\n")).unwrap_or((text, ""));
    let mut lines = head.lines();
    let mut words = lines.next()?.split_whitespace();
    let (method, path, _) =
        (words.next()?, words.next()?, words.next().filter(|word| word.starts_with("HTTP/"))?);
    let mut request = http::Request::builder().method(method).uri(path);
    for (name, value) in lines.filter_map(|line| line.split_once(':')) {
        request = request.header(name.trim(), value.trim());
    }
    request.body(Bytes::from(body.to_owned())).ok()
}
