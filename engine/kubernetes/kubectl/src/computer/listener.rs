//! Accepts TCP connections for `port-forward` and `proxy`.

use std::net::SocketAddr;

use bytes::BytesMut;
use futures::StreamExt;
use labkit_client::Pipe;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use super::terminal::CHUNK_BYTES;
use crate::error::os_message;
use crate::host::Listener;

pub(super) fn listen(address: SocketAddr) -> Result<Listener, String> {
    let bind = || {
        let listener = std::net::TcpListener::bind(address)?;
        listener.set_nonblocking(true)?;
        Ok((listener.local_addr()?.port(), TcpListener::from_std(listener)?))
    };
    let protocol = if address.is_ipv4() { "tcp4" } else { "tcp6" };
    let (port, listener) =
        bind().map_err(|error| format!("listen {protocol} {address}: bind: {}", os_message(&error)))?;
    let connections = futures::stream::unfold(listener, |listener| async move {
        let (stream, _) = listener.accept().await.ok()?;
        let (near, far) = Pipe::pair();
        labkit_sim::spawn(transfer(stream, far));
        Some((near, listener))
    });
    Ok(Listener { port, connections: connections.boxed() })
}

async fn transfer(stream: TcpStream, Pipe { sender, mut receiver }: Pipe) {
    let (mut reader, mut writer) = stream.into_split();
    let inward = async move {
        loop {
            let mut buffer = BytesMut::with_capacity(CHUNK_BYTES);
            if !matches!(reader.read_buf(&mut buffer).await, Ok(1..))
                || sender.send(buffer.freeze()).await.is_err()
            {
                break;
            }
        }
    };
    let outward = async move {
        while let Some(bytes) = receiver.recv().await
            && writer.write_all(&bytes).await.is_ok()
        {}
    };
    tokio::join!(inward, outward);
}
