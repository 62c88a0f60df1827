//! The client side of `exec` and `attach`, over `v5.channel.k8s.io`. Counterpart: client-go's `remotecommand`.

use std::time::Duration;

use labkit_cluster::client::{Client, Pipe};
use labkit_sim::{Component, watch};
use labkit_text::{Text, text};
use serde_json::Value;
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::Run;
use crate::step_result::{StepFailure, StepResult};

const PROTOCOL: &str = "v5.channel.k8s.io";

/// The first byte of a message is its channel.
const STDIN: u8 = 0;
const STATUS: u8 = 3;
/// Closes the channel in the second byte.
const CLOSE: u8 = 255;

/// Maximum size of the output that is kept for a step, in bytes.
const OUTPUT_MAX: usize = 64 * 1024;

/// Time between two attempts to connect.
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// A session with a container. It accepts input at once, and sends it when it is connected. Clones share the session.
#[derive(Debug, Clone)]
pub struct PodSession {
    requests: mpsc::UnboundedSender<Request>,
    progress: watch::Sender<Progress>,
}

/// An instruction for the task that owns the connection.
#[derive(Debug)]
enum Request {
    Send(Vec<u8>),
    Disconnect,
}

/// The state of a session, which its task publishes.
#[derive(Debug, Default)]
struct Progress {
    is_connected: bool,
    /// The output that no step has reported yet.
    output: Vec<u8>,
    end: Option<Result<(), Text>>,
}

impl PodSession {
    /// Connects to `target`, the path and query of a pod's subresource. Tries again until `timeout` has passed.
    pub fn open(component: &Component, client: Client, target: String, timeout: Duration) -> PodSession {
        let (requests, queued) = mpsc::unbounded_channel();
        let session = PodSession { requests, progress: watch::Sender::default() };
        let progress = session.progress.clone();
        component.spawn(async move {
            let deadline = Instant::now() + timeout;
            let end = loop {
                match connect(&client, &target).await {
                    Ok(pipe) => break transfer(pipe, queued, &progress).await,
                    Err(error) if Instant::now() >= deadline => break Err(error),
                    Err(_) => tokio::time::sleep(RETRY_DELAY).await,
                }
            };
            progress.send_modify(|progress| progress.end = Some(end));
        });
        session
    }

    pub fn write(&self, bytes: &[u8]) {
        self.send(Request::Send([&[STDIN], bytes].concat()));
    }

    pub fn close_stdin(&self) {
        self.send(Request::Send(vec![CLOSE, STDIN]));
    }

    pub fn disconnect(&self) {
        self.send(Request::Disconnect);
    }

    fn send(&self, request: Request) {
        // The session may have ended already.
        let _ = self.requests.send(request);
    }

    pub fn has_connected(&self) -> bool {
        self.progress.borrow().is_connected
    }

    pub fn has_ended(&self) -> bool {
        self.progress.borrow().end.is_some()
    }

    /// Waits until the session is connected or has failed.
    pub async fn connected(&self) {
        self.wait_for(|progress| progress.is_connected || progress.end.is_some()).await;
    }

    pub async fn ended(&self) {
        self.wait_for(|progress| progress.end.is_some()).await;
    }

    async fn wait_for(&self, condition: fn(&Progress) -> bool) {
        self.progress.subscribe().wait_for(condition).await.map(drop).expect("the session holds the sender");
    }

    /// Returns the output since the last call, and the error if the session has ended with one.
    pub fn take_result(&self) -> StepResult {
        let mut output = Vec::new();
        self.progress.send_modify(|progress| std::mem::swap(&mut progress.output, &mut output));
        let output = String::from_utf8_lossy(&output).replace("\r\n", "\n").trim_end().to_owned();
        match self.progress.borrow().end.clone() {
            Some(Err(error)) => Err(StepFailure { output, error }),
            _ => Ok(output),
        }
    }
}

/// Opens the connection. The server's first message is empty, or the status of a failure.
async fn connect(client: &Client, target: &str) -> Result<Pipe, Text> {
    let mut pipe = client.upgrade(target, PROTOCOL).await.map_err(|error| error.to_string())?;
    let first = pipe.receiver.recv().await.ok_or_else(connection_lost)?;
    if let [STATUS, status @ ..] = &first[..] {
        result_of(status)?;
    }
    Ok(pipe)
}

/// Transfers messages until the process ends or the client disconnects.
async fn transfer(
    pipe: Pipe,
    mut queued: mpsc::UnboundedReceiver<Request>,
    progress: &watch::Sender<Progress>,
) -> Result<(), Text> {
    let Pipe { sender, mut receiver } = pipe;
    progress.send_modify(|progress| progress.is_connected = true);
    let sending = async {
        while let Some(Request::Send(message)) = queued.recv().await {
            // If the process has ended, its status follows.
            let _ = sender.send(message.into()).await;
        }
    };
    let receiving = async {
        while let Some(message) = receiver.recv().await {
            match &message[..] {
                [STATUS, status @ ..] => return result_of(status),
                [_, bytes @ ..] => progress.send_modify(|progress| {
                    let space = OUTPUT_MAX.saturating_sub(progress.output.len());
                    progress.output.extend_from_slice(&bytes[..bytes.len().min(space)]);
                }),
                [] => {}
            }
        }
        Err(connection_lost())
    };
    tokio::select! {
        biased;
        end = receiving => end,
        () = sending => Ok(()),
    }
}

fn connection_lost() -> Text {
    text!("the connection to the container was lost")
}

/// Converts the Status that ends a session. The error has kubectl's wording.
fn result_of(status: &[u8]) -> Result<(), Text> {
    // A status that cannot be parsed counts as a lost connection.
    let status: Value = serde_json::from_slice(status).unwrap_or_default();
    if status["status"] == "Success" {
        return Ok(());
    }
    Err(match status["details"]["causes"][0]["message"].as_str() {
        Some(code) if status["reason"] == "NonZeroExitCode" => {
            format!("command terminated with exit code {code}").into()
        }
        _ => status["message"].as_str().map_or_else(connection_lost, Text::plain),
    })
}

impl Run {
    /// Keeps a session open for later steps.
    pub fn add_pod_session(&self, number: u32, session: PodSession) {
        self.state.lock().pod_sessions.insert(number, session);
    }

    pub fn pod_session(&self, number: u32) -> Option<PodSession> {
        self.state.lock().pod_sessions.get(&number).cloned()
    }

    /// Disconnects all sessions. Returns the numbers of those that were still open.
    pub fn disconnect_pod_sessions(&self) -> Vec<u32> {
        let sessions = &self.state.lock().pod_sessions;
        sessions.values().for_each(PodSession::disconnect);
        sessions.iter().filter(|(_, session)| !session.has_ended()).map(|(number, _)| *number).collect()
    }
}
