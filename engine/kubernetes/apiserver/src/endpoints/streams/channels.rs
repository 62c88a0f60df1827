//! Exec and attach over WebSocket: the first byte of each message is the channel.
//! Counterpart: `k8s.io/apiserver/pkg/util/proxy/streamtranslator.go`, `websocket.go`.

use bytes::{BufMut, Bytes, BytesMut};
use futures::future::select;
use labkit_api::{Status, StatusCause, StatusDetails};
use labkit_client::{Input, Output, Pipe, Session};
use serde::Deserialize;

use crate::outbound::kubelets::KubeletError;

/// Supported subprotocols, in order of preference.
pub(crate) const PROTOCOLS: &[&str] = &[V5, "v4.channel.k8s.io", V1];
const V5: &str = "v5.channel.k8s.io";
const V1: &str = "channel.k8s.io";

const STDIN: u8 = 0;
const STDOUT: u8 = 1;
const STDERR: u8 = 2;
const ERROR: u8 = 3;
const RESIZE: u8 = 4;
/// In v5, a message with this first byte closes the channel that its second byte names.
const CLOSE: u8 = 255;

/// Whether errors of the kubelet are sent on the error channel of an open connection, and not as an HTTP response.
pub(crate) fn reports_errors_on_channel(protocol: &str) -> bool {
    protocol == V5
}

/// Sends the kubelet's error on the error channel and closes the connection. `path` is the path on the kubelet, for the
/// error message.
pub(crate) async fn send_error(pipe: Pipe, error: KubeletError, path: String) {
    let message = match &error {
        KubeletError::Dial { address, .. } => {
            format!("error sending request: Post \"https://{address}/{path}\": {error}")
        }
        KubeletError::Refused { .. } => format!("unable to upgrade connection: {error}"),
    };
    let _ = pipe.sender.send(status_message(&Status::internal(message))).await;
}

/// Transfers messages between client and process until the process ends or the client disconnects.
pub(crate) async fn transfer_session(
    protocol: &str,
    stdout: bool,
    stderr: bool,
    pipe: Pipe,
    session: Session,
) {
    let Pipe { sender, mut receiver } = pipe;
    let Session { input, mut output } = session;
    let first = if stdout {
        STDOUT
    } else if stderr {
        STDERR
    } else {
        ERROR
    };
    let outward = async {
        // An empty message means that the connection is open.
        sender.send(message(first, &[])).await.ok()?;
        while let Some(said) = output.recv().await {
            let message = match said {
                Output::Stdout(bytes) => message(STDOUT, &bytes),
                Output::Stderr(bytes) => message(STDERR, &bytes),
                Output::End(end) => {
                    let Some(message) = end_message(protocol, end) else { return Some(()) };
                    return sender.send(message).await.ok();
                }
            };
            sender.send(message).await.ok()?;
        }
        let lost = "error reading from error stream: read: connection reset by peer";
        sender.send(status_message(&Status::internal(lost))).await.ok()
    };
    let inward = async {
        while let Some(message) = receiver.recv().await {
            if let Some(said) = parse(protocol, &message) {
                let _ = input.send(said).await;
            }
        }
    };
    let _ = select(std::pin::pin!(outward), std::pin::pin!(inward)).await;
}

/// Parses a client's message. Returns `None` if the protocol does not define it.
fn parse(protocol: &str, message: &Bytes) -> Option<Input> {
    #[derive(Deserialize)]
    #[serde(rename_all = "PascalCase")]
    struct Size {
        width: u16,
        height: u16,
    }
    match *message.first()? {
        STDIN => Some(Input::Stdin(message.slice(1..))),
        RESIZE => {
            let Size { width, height } = serde_json::from_slice(&message[1..]).ok()?;
            Some(Input::Resize { width, height })
        }
        CLOSE if protocol == V5 && message.get(1) == Some(&STDIN) => Some(Input::StdinEnd),
        _ => None,
    }
}

fn message(channel: u8, bytes: &[u8]) -> Bytes {
    let mut message = BytesMut::with_capacity(1 + bytes.len());
    message.put_u8(channel);
    message.put_slice(bytes);
    message.freeze()
}

/// The last message on the error channel. The first protocol reports only failures, as text.
fn end_message(protocol: &str, end: Result<i32, String>) -> Option<Bytes> {
    let status = status(protocol, end);
    if protocol != V1 {
        return Some(status_message(&status));
    }
    (status.status != "Success").then(|| message(ERROR, status.message.as_bytes()))
}

fn status_message(status: &Status) -> Bytes {
    message(ERROR, &serde_json::to_vec(status).expect("a Status is JSON"))
}

/// Converts the exit of a process to the Status on the error channel.
fn status(protocol: &str, end: Result<i32, String>) -> Status {
    match end {
        Ok(0) => Status::success(StatusDetails::default()),
        Ok(code) => {
            let message = format!(
                "command terminated with non-zero exit code: command terminated with exit code {code}"
            );
            let cause = StatusCause {
                reason: "ExitCode".to_owned(),
                message: code.to_string(),
                ..StatusCause::default()
            };
            let mut status = Status::failure(500, "NonZeroExitCode", message);
            status.details = Some(StatusDetails { causes: vec![cause], ..StatusDetails::default() });
            status
        }
        // In v5, upstream's API server wraps the kubelet's internal error in a second one.
        Err(why) if protocol == V5 => Status::internal(Status::internal(why)),
        Err(why) => Status::internal(why),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(message: &'static [u8], expected: Option<Input>) {
        assert_eq!(parse(V5, &Bytes::from_static(message)), expected, "{message:?}");
    }

    #[test]
    fn the_first_byte_names_the_channel() {
        check(b"\x00ls\n", Some(Input::Stdin(Bytes::from_static(b"ls\n"))));
        check(b"\x04{\"Width\":80,\"Height\":24}", Some(Input::Resize { width: 80, height: 24 }));
        check(b"\xff\x00", Some(Input::StdinEnd));
        assert_eq!(parse("v4.channel.k8s.io", &Bytes::from_static(b"\xff\x00")), None);
    }

    #[test]
    fn invalid_messages_are_ignored() {
        for message in
            [&b""[..], b"\x01hello", b"\x07", b"\xff", b"\xff\x01", b"\x04{", b"\x04{\"Width\":-1}"]
        {
            check(message, None);
        }
    }

    #[test]
    fn exit_statuses_match_upstream() {
        assert_eq!(status(V5, Ok(0)).status, "Success");
        let failed = status(V5, Ok(3));
        assert_eq!(failed.reason, "NonZeroExitCode");
        let cause = &failed.details.unwrap().causes[0];
        assert_eq!((cause.reason.as_str(), cause.message.as_str()), ("ExitCode", "3"));
        let twice = "Internal error occurred: Internal error occurred: no";
        assert_eq!(status(V5, Err("no".to_owned())).message, twice);
        assert_eq!(status("v4.channel.k8s.io", Err("no".to_owned())).message, "Internal error occurred: no");
    }

    #[test]
    fn the_first_protocol_reports_only_failures_as_text() {
        assert_eq!(end_message(V1, Ok(0)), None);
        assert_eq!(end_message(V1, Err("no".to_owned())).unwrap(), &b"\x03Internal error occurred: no"[..]);
    }

    #[tokio::test(flavor = "current_thread", start_paused = true)]
    async fn a_session_is_transferred_until_it_ends() {
        let (mut client, server) = Pipe::pair();
        let (session, mut process) = Session::pair();
        let carried = transfer_session(V5, true, true, server, session);
        let both = async {
            client.sender.send(Bytes::from_static(b"\x00hi")).await.unwrap();
            assert_eq!(process.input.recv().await, Some(Input::Stdin(Bytes::from_static(b"hi"))));
            process.output.send(Output::Stderr(Bytes::from_static(b"no"))).await.unwrap();
            process.output.send(Output::End(Ok(0))).await.unwrap();
        };
        futures::join!(carried, both);
        assert_eq!(client.receiver.recv().await.unwrap(), &b"\x01"[..]);
        assert_eq!(client.receiver.recv().await.unwrap(), &b"\x02no"[..]);
        let end = client.receiver.recv().await.unwrap();
        assert!(end.starts_with(b"\x03{") && end.ends_with(b"}"), "{end:?}");
        assert!(client.receiver.recv().await.is_none());
    }

    #[tokio::test(flavor = "current_thread", start_paused = true)]
    async fn a_disconnected_client_closes_the_session() {
        let (client, server) = Pipe::pair();
        let (session, process) = Session::pair();
        drop(client);
        transfer_session(V5, true, true, server, session).await;
        assert!(process.output.is_closed());
        let (mut client, server) = Pipe::pair();
        let (session, process) = Session::pair();
        drop(process);
        transfer_session(V5, true, true, server, session).await;
        client.receiver.recv().await.unwrap();
        let end = client.receiver.recv().await.unwrap();
        assert!(String::from_utf8_lossy(&end).contains("connection reset by peer"));
    }
}
