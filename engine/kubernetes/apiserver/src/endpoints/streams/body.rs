//! A response body as WebSocket messages, which some clients request for logs.
//! Counterpart: `k8s.io/apimachinery/pkg/util/httpstream/wsstream`.

use bytes::Bytes;
use futures::future::select;
use futures::{FutureExt, StreamExt};
use labkit_client::{Body, Pipe};

pub(crate) const PROTOCOLS: &[&str] = &["binary.k8s.io"];

/// Sends the body until it ends or the client disconnects.
pub(crate) async fn send(pipe: Pipe, body: Body) {
    let sender = &pipe.sender;
    let outward = async {
        // An empty message means that the connection is open.
        sender.send(Bytes::new()).await.ok()?;
        match body.into_full() {
            Body::Stream(mut chunks) => {
                while let Some(chunk) = chunks.next().await {
                    sender.send(chunk.bytes).await.ok()?;
                }
                Some(())
            }
            Body::Full(bytes) => sender.send(bytes).await.ok(),
            Body::Pieces(_) | Body::Upgraded(_) => None,
        }
    };
    select(std::pin::pin!(outward.map(drop)), std::pin::pin!(sender.closed())).await;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(flavor = "current_thread", start_paused = true)]
    async fn a_log_is_sent_until_it_ends_or_the_client_disconnects() {
        let (mut client, server) = Pipe::pair();
        send(server, Body::Full(Bytes::from_static(b"hello\n"))).await;
        assert_eq!(client.receiver.recv().await.unwrap(), &b""[..]);
        assert_eq!(client.receiver.recv().await.unwrap(), &b"hello\n"[..]);
        assert!(client.receiver.recv().await.is_none());
        let (client, server) = Pipe::pair();
        drop(client);
        send(server, Body::Stream(Box::pin(futures::stream::pending()))).await;
    }
}
