//! Accepts the WebSocket of a lab's page under `/lab`. Its text messages are those of [`labkit_workbench::page`].

use std::collections::BTreeMap;
use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures::{SinkExt, StreamExt};
use hyper::upgrade::OnUpgrade;
use hyper_util::rt::TokioIo;
use labkit_workbench::page::Channel;
use sha1::{Digest, Sha1};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::{Role, WebSocketConfig};
use warp::http::StatusCode;
use warp::reply::{Response, with_header, with_status};
use warp::{Filter, Rejection, Reply};

use super::relay::Labs;
use crate::commands::access::Token;

/// Maximum size of a message. The largest ones contain a journal.
const MESSAGE_MAX: usize = 32 << 20;

/// The GUID of RFC 6455, section 1.3.
const ACCEPT_SUFFIX: &str = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

/// Handles `GET /lab?token=TOKEN`.
pub fn route(token: Token, labs: Labs) -> impl Filter<Extract = (Response,), Error = Rejection> + Clone {
    let labs = Arc::new(labs);
    let key = warp::header::optional::<String>("sec-websocket-key");
    let request = warp::path!("lab").and(warp::get()).and(warp::query()).and(key).and(warp::ext::optional());
    request.and_then(
        move |query: BTreeMap<String, String>, key: Option<String>, upgrade: Option<OnUpgrade>| {
            let allowed = token.require(query.get("token").map_or("", String::as_str));
            std::future::ready(allowed.map(|()| {
                match key.zip(upgrade) {
                    Some((key, upgrade)) => accept(&key, upgrade, labs.clone()),
                    None => with_status("This address requires a WebSocket.\n", StatusCode::BAD_REQUEST)
                        .into_response(),
                }
            }))
        },
    )
}

fn accept(key: &str, upgrade: OnUpgrade, labs: Arc<Labs>) -> Response {
    #[expect(clippy::disallowed_methods, reason = "the book's server runs outside a simulated world")]
    tokio::spawn(transfer_messages(upgrade, labs));
    let digest = STANDARD.encode(Sha1::new().chain_update(key).chain_update(ACCEPT_SUFFIX).finalize());
    let response = with_header(StatusCode::SWITCHING_PROTOCOLS, "sec-websocket-accept", digest);
    with_header(with_header(response, "connection", "upgrade"), "upgrade", "websocket").into_response()
}

/// Runs until the page disconnects, or until the lab has sent its last message.
async fn transfer_messages(upgrade: OnUpgrade, labs: Arc<Labs>) {
    let Ok(connection) = upgrade.await else { return };
    let limits =
        WebSocketConfig::default().max_message_size(Some(MESSAGE_MAX)).max_frame_size(Some(MESSAGE_MAX));
    let socket = WebSocketStream::from_raw_socket(TokioIo::new(connection), Role::Server, Some(limits)).await;
    let (mut to_page, mut from_page) = socket.split();
    let (channel, to_lab, mut from_lab) = Channel::open();
    let receiving = async {
        while let Some(Ok(message)) = from_page.next().await {
            // The WebSocket library answers pings and close frames.
            if let Message::Text(text) = message {
                // If the lab has ended, `sending` closes the socket.
                let _ = to_lab.send(text.as_str().to_owned());
            }
        }
    };
    let sending = async {
        while let Some(message) = from_lab.recv().await {
            to_page.send(Message::text(message)).await?;
        }
        to_page.close().await
    };
    tokio::select! {
        biased;
        _ = futures::future::join(labs.serve(channel), sending) => {}
        () = receiving => {}
    }
}
