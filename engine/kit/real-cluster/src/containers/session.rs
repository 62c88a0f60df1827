//! Runs one command in a container, over `v4.channel.k8s.io`. Counterpart: client-go's `remotecommand`.

use std::time::Duration;

use http::{HeaderValue, Method, header};
use labkit_api::Status;
use labkit_cluster::CommandOutput;
use labkit_cluster::client::{Body, Pipe};

use crate::api::{ApiServer, body_of, escaped, request};

const TIME_MAX: Duration = Duration::from_secs(15);
/// The most bytes of a stream that are kept. `file` reads up to 1 MiB.
const OUTPUT_BYTES_MAX: usize = 2 << 20;

/// The first byte of a message is its channel.
const STDOUT: u8 = 1;
const STDERR: u8 = 2;
const STATUS: u8 = 3;

pub(super) enum SessionError {
    NoConnection(String),
    /// The container runtime's message.
    CannotStart(String),
    DoesNotEnd,
}

/// Runs a command in a container, and waits for its end.
///
/// `pod` is the path of the pod.
pub(super) async fn run(
    api: &ApiServer,
    pod: &str,
    container: &str,
    command: &[String],
) -> Result<CommandOutput, SessionError> {
    let words: String = command.iter().map(|word| format!("&command={}", escaped(word))).collect();
    let target = format!("{pod}/exec?stdout=true&stderr=true&container={}{words}", escaped(container));
    let mut request = request(Method::GET, &target);
    for (name, value) in [
        (header::CONNECTION, "Upgrade"),
        (header::UPGRADE, "websocket"),
        (header::SEC_WEBSOCKET_PROTOCOL, "v4.channel.k8s.io"),
    ] {
        request.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    let response =
        api.send(request).await.map_err(|error| SessionError::NoConnection(format!("{error:?}")))?;
    let refusal = String::from_utf8_lossy(&body_of(&response)).into_owned();
    let Body::Upgraded(pipe) = response.into_body() else { return Err(SessionError::NoConnection(refusal)) };
    tokio::time::timeout(TIME_MAX, read_to_end(pipe)).await.unwrap_or(Err(SessionError::DoesNotEnd))
}

async fn read_to_end(mut pipe: Pipe) -> Result<CommandOutput, SessionError> {
    let mut stdout = Vec::new();
    let mut stderr = Vec::new();
    while let Some(message) = pipe.receiver.recv().await {
        match &message[..] {
            [STDOUT, bytes @ ..] => append(&mut stdout, bytes),
            [STDERR, bytes @ ..] => append(&mut stderr, bytes),
            [STATUS, status @ ..] if !status.is_empty() => {
                return Ok(CommandOutput {
                    code: exit_code(status)?,
                    stdout: String::from_utf8_lossy(&stdout).into_owned(),
                    stderr: String::from_utf8_lossy(&stderr).into_owned(),
                });
            }
            _ => {}
        }
    }
    Err(SessionError::NoConnection("unexpected EOF".to_owned()))
}

fn append(stream: &mut Vec<u8>, bytes: &[u8]) {
    let space = OUTPUT_BYTES_MAX.saturating_sub(stream.len());
    stream.extend_from_slice(&bytes[..bytes.len().min(space)]);
}

/// Reads the exit code from the `Status` with which a session ends. Without one, the command has not started.
fn exit_code(status: &[u8]) -> Result<i32, SessionError> {
    let status: Status =
        serde_json::from_slice(status).map_err(|error| SessionError::NoConnection(error.to_string()))?;
    if status.status == "Success" {
        return Ok(0);
    }
    let cause = status.details.as_ref().and_then(|details| details.causes.first());
    let code = cause.and_then(|cause| cause.message.parse().ok());
    code.ok_or(SessionError::CannotStart(status.message))
}
