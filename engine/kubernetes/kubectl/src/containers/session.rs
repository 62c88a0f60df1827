//! The streams of `exec` and `attach`, over the WebSocket protocol in which the first byte of each message is its
//! channel. Counterpart: `remotecommand` in client-go.

use std::future::pending;

use bytes::Bytes;
use http::Method;
use labkit_api::json::Json;
use labkit_client::Pipe;
use labkit_shell::Stdin;
use serde_json::{Value, json};
use tokio::sync::mpsc;

use super::path_of;
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::server::Request;

const PROTOCOL: &str = "v5.channel.k8s.io";
const STDIN: u8 = 0;
const STDOUT: u8 = 1;
const STDERR: u8 = 2;
const RESULT: u8 = 3;
const RESIZE: u8 = 4;
/// Closes the channel that the second byte names.
const CLOSE: u8 = 255;
const MESSAGE_BYTES_MAX: usize = 32 << 10;
/// Ctrl-P and Ctrl-Q, which leave an attached terminal.
const DETACH_KEYS: [u8; 2] = [0x10, 0x11];

/// A session that has not been opened yet.
pub(crate) struct Session<'a> {
    pub pod: &'a Value,
    pub container: &'a str,
    /// Without a command, the session attaches to the container's first process.
    pub command: &'a [String],
    pub stdin: Option<Stdin>,
    pub has_tty: bool,
}

/// The destination of a session's output.
pub(crate) enum Output<'a> {
    Printed,
    Discarded,
    /// The standard output is collected, and the standard error is printed in its place.
    Collected(&'a mut Vec<u8>),
}

impl<'a> Session<'a> {
    /// Describes a session without input.
    pub fn new(pod: &'a Value, container: &'a Value, command: &'a [String]) -> Session<'a> {
        Session { pod, container: container["name"].text(), command, stdin: None, has_tty: false }
    }

    /// Adds kubectl's own input if the command line has `-i`, and its terminal if `wants_tty` is also set.
    pub async fn with_own_input(self, kubectl: &Kubectl, wants_tty: bool) -> Session<'a> {
        let stdin = kubectl.flags.bool("stdin").then(|| kubectl.host.stdin());
        let has_tty = wants_tty && stdin.as_ref().is_some_and(Stdin::is_terminal);
        if wants_tty && stdin.is_some() && !has_tty && !kubectl.flags.bool("quiet") {
            kubectl.eprintln("Unable to use a TTY - input is not a terminal or the right kind of file").await;
        }
        Session { stdin, has_tty, ..self }
    }

    /// Runs the session to its end. A command that fails is an error with the command's exit code.
    pub async fn run(&self, kubectl: &Kubectl, output: Output<'_>) -> Result {
        let path = path_of(self.pod, if self.command.is_empty() { "attach" } else { "exec" });
        let flag = |is_set: bool| if is_set { "true" } else { "" };
        let request = |method| {
            let request = kubectl.request(method, &path).params("command", self.command);
            let request = request.param("container", self.container).param("tty", flag(self.has_tty));
            let request = request.param("stdin", flag(self.stdin.is_some())).param("stdout", true);
            request.param("stderr", flag(!self.has_tty))
        };
        let Pipe { sender, receiver } =
            upgrade(request(Method::GET), request(Method::POST), PROTOCOL).await?;
        let _raw_mode = self.has_tty.then(|| kubectl.host.raw_mode());
        tokio::select! {
            biased;
            result = receive(kubectl, receiver, output) => result,
            () = send_sizes(kubectl, &sender), if self.has_tty => Ok(()),
            () = self.send_input(&sender) => Ok(()),
        }
    }

    /// Returns only if the user detaches. If the connection breaks, the receiver reports it.
    async fn send_input(&self, sender: &mpsc::Sender<Bytes>) {
        let Some(stdin) = &self.stdin else { return pending().await };
        let mut held = Vec::new();
        while let Some(chunk) = stdin.chunk().await {
            let mut bytes = [&held[..], &chunk[..]].concat();
            if self.has_tty && self.command.is_empty() {
                if bytes.windows(2).any(|keys| keys == DETACH_KEYS) {
                    return;
                }
                held = bytes.pop_if(|last| *last == DETACH_KEYS[0]).into_iter().collect();
            }
            for part in bytes.chunks(MESSAGE_BYTES_MAX) {
                send(sender, STDIN, part).await;
            }
        }
        send(sender, CLOSE, &[STDIN]).await;
        pending().await
    }
}

/// Opens a WebSocket. If the server refuses, the real kubectl tries SPDY with a POST request and reports the error of that
/// request, such as the missing permission to `create`. So does this function, but it does not offer SPDY.
pub(crate) async fn upgrade(get: Request<'_>, post: Request<'_>, protocol: &str) -> Result<Pipe> {
    let refusal = match get.upgrade(protocol).await {
        Err(refusal @ Error::Status(_)) => refusal,
        opened => return opened,
    };
    let second = post.bytes().await.err();
    Err(second.filter(|error| error.to_string() != "Upgrade request required").unwrap_or(refusal))
}

async fn send(sender: &mpsc::Sender<Bytes>, channel: u8, bytes: &[u8]) {
    if sender.send([&[channel][..], bytes].concat().into()).await.is_err() {
        pending().await
    }
}

async fn send_sizes(kubectl: &Kubectl, sender: &mpsc::Sender<Bytes>) {
    loop {
        if let Some((width, height)) = kubectl.host.terminal_size() {
            send(sender, RESIZE, json!({"Width": width, "Height": height}).to_string().as_bytes()).await;
        }
        kubectl.host.resized().await;
    }
}

async fn receive(kubectl: &Kubectl, mut receiver: mpsc::Receiver<Bytes>, mut output: Output<'_>) -> Result {
    while let Some(message) = receiver.recv().await {
        let Some((&channel, bytes)) = message.split_first().filter(|(_, bytes)| !bytes.is_empty()) else {
            continue;
        };
        match (channel, &mut output) {
            (RESULT, _) => return result_of(bytes),
            (STDOUT, Output::Collected(all)) => all.extend_from_slice(bytes),
            (STDOUT, Output::Printed) | (STDERR, Output::Collected(_)) => kubectl.print(bytes).await,
            (STDERR, Output::Printed) => kubectl.eprint(bytes).await,
            _ => {}
        }
    }
    Err(error!("websocket: close 1006 (abnormal closure): unexpected EOF"))
}

/// Interprets the Status with which a session ends.
fn result_of(message: &[u8]) -> Result {
    let status: Value =
        serde_json::from_slice(message).map_err(|cause| error!("error stream protocol error: {cause}"))?;
    if status["status"] == "Success" {
        return Ok(());
    }
    let cause = status["details"]["causes"].items().iter().find(|cause| cause["reason"] == "ExitCode");
    Err(match cause.and_then(|cause| cause["message"].text().parse().ok()) {
        Some(code) => Error::Exit { text: format!("command terminated with exit code {code}"), code },
        None => status["message"].text().into(),
    })
}
