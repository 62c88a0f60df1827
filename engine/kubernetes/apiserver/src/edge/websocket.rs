//! WebSocket connections after an upgrade: the handshake, and the conversion between frames and messages.

use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use bytes::Bytes;
use futures::{SinkExt, StreamExt, future};
use http::header::{SEC_WEBSOCKET_ACCEPT, SEC_WEBSOCKET_KEY};
use http::{HeaderMap, HeaderValue, StatusCode};
use hyper::upgrade::OnUpgrade;
use hyper_util::rt::TokioIo;
use labkit_client::Pipe;
use sha1::{Digest, Sha1};
use tokio::sync::Notify;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;
use tokio_tungstenite::tungstenite::protocol::{CloseFrame, Role, WebSocketConfig};

/// Maximum size of a message; a longer one closes the connection. kubectl sends up to 32 KiB.
const MESSAGE_MAX: usize = 1 << 20;
/// How long the server waits for the client's close frame.
const CLOSE_MAX: Duration = Duration::from_secs(5);
/// How long the server waits for the answer to its ping before it sends anyway.
const PONG_MAX: Duration = Duration::from_secs(1);
/// How long kubectl may still take to create its streams after it has answered the ping. On a busy computer, the
/// thread that creates them may have to wait for a processor.
const STREAMS_MAX: Duration = Duration::from_millis(150);
/// The GUID of RFC 6455, section 1.3.
const ACCEPT_SUFFIX: &str = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

/// What the server needs to accept a WebSocket upgrade.
pub(super) struct UpgradeRequest {
    key: Option<HeaderValue>,
    upgrade: Option<OnUpgrade>,
}

impl UpgradeRequest {
    pub fn from_request(headers: &HeaderMap, upgrade: Option<OnUpgrade>) -> UpgradeRequest {
        UpgradeRequest { key: headers.get(SEC_WEBSOCKET_KEY).cloned(), upgrade }
    }

    /// Completes the response and starts to transfer messages. Without `Sec-WebSocket-Key` the response is 400 Bad
    /// Request.
    pub fn complete(self, answer: &mut http::response::Parts, pipe: Pipe) {
        let (Some(key), Some(upgrade)) = (self.key, self.upgrade) else {
            answer.status = StatusCode::BAD_REQUEST;
            answer.headers.clear();
            return;
        };
        answer.headers.insert(SEC_WEBSOCKET_ACCEPT, accept(key.as_bytes()));
        labkit_sim::spawn(transfer_messages(upgrade, pipe));
    }
}

fn accept(key: &[u8]) -> HeaderValue {
    let digest = Sha1::new().chain_update(key).chain_update(ACCEPT_SUFFIX).finalize();
    HeaderValue::from_str(&BASE64_STANDARD.encode(digest)).expect("base64 is fit for a header")
}

async fn transfer_messages(upgrade: OnUpgrade, pipe: Pipe) {
    let Ok(connection) = upgrade.await else { return };
    let limits =
        WebSocketConfig::default().max_message_size(Some(MESSAGE_MAX)).max_frame_size(Some(MESSAGE_MAX));
    let socket = WebSocketStream::from_raw_socket(TokioIo::new(connection), Role::Server, Some(limits)).await;
    let (mut to_client, mut from_client) = socket.split();
    let Pipe { sender, mut receiver } = pipe;
    let answered = Notify::new();
    let inward = async {
        while let Some(Ok(message)) = from_client.next().await {
            let bytes: Bytes = match message {
                Message::Binary(bytes) => bytes,
                Message::Text(text) => text.into(),
                Message::Close(_) => break,
                Message::Pong(_) => {
                    answered.notify_one();
                    continue;
                }
                // The WebSocket library answers pings.
                Message::Ping(_) | Message::Frame(_) => continue,
            };
            if sender.send(bytes).await.is_err() {
                // The session has ended. The other direction sends the client the result, so keep reading until the
                // client closes.
                continue;
            }
        }
    };
    let outward = async {
        // kubectl starts to read before it has created all its streams, and discards messages for a stream that does
        // not exist yet. A real container starts slowly enough to hide this race; a simulated one does not.
        to_client.send(Message::Ping(Bytes::new())).await.ok()?;
        // Some clients do not answer pings.
        let _ = tokio::time::timeout(PONG_MAX, answered.notified()).await;
        tokio::time::sleep(STREAMS_MAX).await;
        while let Some(bytes) = receiver.recv().await {
            to_client.send(Message::Binary(bytes)).await.ok()?;
        }
        let close = CloseFrame { code: CloseCode::Normal, reason: "".into() };
        to_client.send(Message::Close(Some(close))).await.ok()
    };
    if let future::Either::Left((Some(()), inward)) =
        future::select(Box::pin(outward), Box::pin(inward)).await
    {
        let _ = tokio::time::timeout(CLOSE_MAX, inward).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_accept_key_matches_the_rfc_example() {
        assert_eq!(accept(b"dGhlIHNhbXBsZSBub25jZQ=="), "s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
    }
}
