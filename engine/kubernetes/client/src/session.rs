//! The messages of upgraded connections, in both directions and without a socket. Dropping one end closes the
//! connection. Counterpart: `k8s.io/apimachinery/pkg/util/remotecommand`.

use bytes::Bytes;
use tokio::sync::mpsc;

/// Number of messages buffered per direction. A slow reader blocks the writer.
const BUFFERED_MESSAGES_MAX: usize = 64;

/// One end of a bidirectional byte stream.
#[derive(Debug)]
pub struct Pipe {
    pub sender: mpsc::Sender<Bytes>,
    pub receiver: mpsc::Receiver<Bytes>,
}

/// A message to a process.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Input {
    Stdin(Bytes),
    StdinEnd,
    /// The new size of the terminal in characters.
    Resize {
        width: u16,
        height: u16,
    },
}

/// A message from a process. `End` is the last one. If it is missing, the connection broke.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Output {
    Stdout(Bytes),
    Stderr(Bytes),
    /// The exit code, or the reason why the process did not run.
    End(Result<i32, String>),
}

/// The client's end of a session with a process.
#[derive(Debug)]
pub struct Session {
    pub input: mpsc::Sender<Input>,
    pub output: mpsc::Receiver<Output>,
}

/// The server's end of a session with a process.
#[derive(Debug)]
pub struct ServerSession {
    pub input: mpsc::Receiver<Input>,
    pub output: mpsc::Sender<Output>,
}

/// A request for a connection to a port. The reply is the connection or an error message.
#[derive(Debug)]
pub struct PortRequest {
    pub port: u16,
    pub answer: tokio::sync::oneshot::Sender<Result<Pipe, String>>,
}

impl Pipe {
    /// Returns both ends of a new connection.
    pub fn pair() -> (Pipe, Pipe) {
        let (to_second, second) = mpsc::channel(BUFFERED_MESSAGES_MAX);
        let (to_first, first) = mpsc::channel(BUFFERED_MESSAGES_MAX);
        (Pipe { sender: to_second, receiver: first }, Pipe { sender: to_first, receiver: second })
    }
}

impl Session {
    /// Returns both ends of a new session.
    pub fn pair() -> (Session, ServerSession) {
        let (input, received) = mpsc::channel(BUFFERED_MESSAGES_MAX);
        let (sent, output) = mpsc::channel(BUFFERED_MESSAGES_MAX);
        (Session { input, output }, ServerSession { input: received, output: sent })
    }
}
