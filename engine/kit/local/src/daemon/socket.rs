//! A client's side of the control socket. Requests and replies are JSON documents, one per line.

use std::io::{self, ErrorKind};
use std::os::unix::net::UnixStream;
use std::time::Duration;

use labkit_live::protocol::{Reply, Request, TypedRequest, parse_result};
use labkit_screen::Failure;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};

use crate::storage::{LabState, with_socket_path};

/// How often to try to connect to a lab that is starting, and the time between two attempts.
const CONNECT_ATTEMPTS: u32 = 2000;
const CONNECT_PAUSE: Duration = Duration::from_millis(5);

/// Sends a request and returns its result, or `None` if the lab has ended or is restarting. Warnings are dropped: the lab
/// repeats them for the next command.
pub async fn ask_if_running<R: TypedRequest<Reply: DeserializeOwned>>(
    lab: &LabState,
    request: R,
) -> Result<Option<R::Reply>, Failure> {
    let Ok(result) = exchange(lab, &request.into(), drop).await else { return Ok(None) };
    parse_result(result?).map(Some)
}

/// Sends a request, and passes the replies before the last one to `on_event`.
pub async fn exchange(
    lab: &LabState,
    request: &Request,
    on_event: impl Fn(Reply),
) -> io::Result<Result<Value, Failure>> {
    // Every release takes the same request to stop, which is the remedy for a lab of another one.
    if !matches!(request, Request::Stop(_))
        && let Err(failure) = lab.require_same_release()
    {
        return Ok(Err(failure));
    }
    let stream = connect(lab).await?;
    stream.set_nonblocking(true)?;
    let mut stream = tokio::net::UnixStream::from_std(stream)?;
    stream.write_all(&json_line(request)).await?;
    let mut lines = BufReader::new(stream).lines();
    while let Some(line) = lines.next_line().await? {
        match serde_json::from_str(&line)? {
            Reply::Done(value) => return Ok(Ok(value)),
            Reply::Failed(error) => return Ok(Err(error.into())),
            event => on_event(event),
        }
    }
    Err(ErrorKind::UnexpectedEof.into())
}

/// Opens a connection. Waits for the socket of a lab that another terminal has just started.
pub async fn connect(lab: &LabState) -> io::Result<UnixStream> {
    let open = || with_socket_path(lab, |path| UnixStream::connect(path));
    for _ in 0..CONNECT_ATTEMPTS {
        match open() {
            Err(error) if error.kind() == ErrorKind::NotFound && lab.is_running() => {}
            outcome => return outcome,
        }
        tokio::time::sleep(CONNECT_PAUSE).await;
    }
    open()
}

/// Encodes a message for the socket.
pub fn json_line(message: &impl Serialize) -> Vec<u8> {
    let mut line = serde_json::to_vec(message).expect("messages are plain data");
    line.push(b'\n');
    line
}
