//! The server's side of HTTP/1.1, with one request for each connection.

use bytes::Bytes;
use futures::StreamExt;
use labkit_client::{Body, Pipe, Request, Response};

use crate::context::INPUT_BYTES_MAX;
use crate::server::chunks;

const HEADERS_MAX: usize = 100;
const HEAD_BYTES_MAX: usize = 1 << 20;
/// The headers that describe a connection, which a proxy does not pass on.
const OF_CONNECTION: [&str; 4] = ["connection", "content-length", "expect", "transfer-encoding"];

/// Reads a request. The error is the status code of the response.
pub(super) async fn read_request(pipe: &mut Pipe) -> Result<Request, u16> {
    let mut body = Vec::new();
    let mut request = loop {
        body.extend(pipe.receiver.recv().await.filter(|_| body.len() < HEAD_BYTES_MAX).ok_or(400_u16)?);
        let mut headers = [httparse::EMPTY_HEADER; HEADERS_MAX];
        let mut parsed = httparse::Request::new(&mut headers);
        if let httparse::Status::Complete(length) = parsed.parse(&body).map_err(|_| 400_u16)? {
            let line = http::Request::builder().method(parsed.method.unwrap_or_default());
            let line = line.uri(parsed.path.unwrap_or_default());
            let head =
                parsed.headers.iter().fold(line, |head, header| head.header(header.name, header.value));
            body.drain(..length);
            break head.body(Bytes::new()).map_err(|_| 400_u16)?;
        }
    };
    let [_, length, expectation, encoding] = OF_CONNECTION.map(|name| request.headers_mut().remove(name));
    let length = length.map_or(Some(0), |length| length.to_str().ok()?.parse().ok());
    let length: usize = length.filter(|_| encoding.is_none()).ok_or(411_u16)?;
    if length > INPUT_BYTES_MAX {
        return Err(413);
    }
    if expectation.is_some() && body.len() < length {
        pipe.sender.send("HTTP/1.1 100 Continue\r\n\r\n".into()).await.map_err(|_| 400_u16)?;
    }
    while body.len() < length {
        body.extend(pipe.receiver.recv().await.ok_or(400_u16)?);
    }
    body.truncate(length);
    Ok(request.map(|_| body.into()))
}

/// Writes a response, until its body ends or the client has gone.
pub(super) async fn write_response(pipe: Pipe, response: Response) {
    let (parts, body) = response.into_parts();
    let mut head = format!("HTTP/1.1 {}\r\nconnection: close\r\n", parts.status).into_bytes();
    for (name, value) in parts.headers.iter().filter(|(name, _)| !OF_CONNECTION.contains(&name.as_str())) {
        head.extend([name.as_str().as_bytes(), b": ", value.as_bytes(), b"\r\n"].concat());
    }
    if let Body::Full(bytes) = &body {
        head.extend(format!("content-length: {}\r\n", bytes.len()).bytes());
    }
    head.extend(b"\r\n");
    let mut pieces = futures::stream::iter([Bytes::from(head)]).chain(chunks(body));
    loop {
        let piece = tokio::select! {
            biased;
            () = pipe.sender.closed() => None,
            piece = pieces.next() => piece,
        };
        let Some(piece) = piece else { return };
        // The next round notices a closed connection.
        let _ = pipe.sender.send(piece).await;
    }
}
