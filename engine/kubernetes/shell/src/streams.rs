//! The standard streams of a process, and pipes.

use std::fmt;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_gaps::Gaps;
use labkit_sim::watch;
use parking_lot::Mutex;
use tokio::sync::mpsc;

use crate::context::ProcessContext;
use crate::files::{FileError, Files};
use crate::random::RandomDevice;
use crate::terminal::{Client, History, RawMode, Terminal, TypedInput};

/// Number of chunks that a pipe buffers.
const PIPE_MAX: usize = 16;
/// Number of chunks that the input from a client buffers.
const CLIENT_CHUNKS_MAX: usize = 64;
/// Length from which a line without a newline counts as several lines.
const LINE_MAX: usize = 1 << 20;
/// Maximum output of a command substitution.
const CAPTURE_MAX: usize = 1 << 20;

/// The standard streams of a process. Clones share them, as a child process shares its parent's.
#[derive(Clone)]
pub struct Io {
    pub stdin: Stdin,
    pub stdout: Sink,
    pub stderr: Sink,
}

/// The input of a process. An empty chunk marks the end of a terminal's input: the current reader stops, and a later
/// one can continue.
#[derive(Clone)]
pub struct Stdin {
    reader: Arc<tokio::sync::Mutex<Reader>>,
    is_terminal: bool,
    /// Present on a simulated terminal.
    terminal: Option<Terminal>,
}

struct Reader {
    source: Source,
    rest: BytesMut,
}

enum Source {
    Ended,
    Pieces(mpsc::Receiver<Bytes>),
    Terminal(Terminal),
    /// `/dev/zero` or `/dev/urandom`.
    Device {
        random: Option<RandomDevice>,
        delivered: usize,
    },
}

/// The end of a process's input to which clients write. The input ends when the last clone is dropped.
#[derive(Clone)]
pub struct StdinWriter(Arc<Destination>);

/// The connection of one client to the input of a process.
pub struct StdinClient {
    writer: Option<StdinWriter>,
    terminal: Option<Client>,
}

enum Destination {
    Pieces(mpsc::Sender<Bytes>),
    Terminal(Terminal),
}

/// Receives the output of a process.
pub type Listener = Arc<dyn Fn(&[u8]) + Send + Sync>;

/// Sends output to the client of a session. Returns false if the client is gone.
pub type SessionWriter = Arc<dyn Fn(Bytes) -> BoxFuture<'static, bool> + Send + Sync>;

/// The output of a process.
#[derive(Clone)]
pub enum Sink {
    /// The client of a session. A terminal needs a carriage return before each newline.
    Session {
        send: SessionWriter,
        is_terminal: bool,
        /// Whether the client may pass it on to a pipe or a file, as it does with stdout.
        is_data: bool,
    },
    Pipe(mpsc::Sender<Bytes>),
    File {
        files: Files,
        path: String,
        now: Timestamp,
    },
    /// Output that a command substitution or a caller collects.
    Captured(Arc<Mutex<Vec<u8>>>),
    /// The log of a container.
    Log(Listener),
    Null,
}

/// The reader has closed the stream, or the stream has reached its limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StreamError {
    Pipe,
    Full,
}

impl Reader {
    /// Returns the next chunk of the source, or `None` at its end.
    async fn next(&mut self) -> Option<Bytes> {
        let piece = match &mut self.source {
            Source::Ended => return None,
            Source::Pieces(pieces) => pieces.recv().await?,
            Source::Terminal(terminal) => terminal.read().await,
            Source::Device { random, delivered } => {
                // After more bytes than any file holds, a chunk takes a second. So an endless reader costs little.
                let millis = if *delivered < 128 << 20 { 1 } else { 1000 };
                tokio::time::sleep(Duration::from_millis(millis)).await;
                let mut chunk = vec![0; (*delivered).clamp(1 << 10, 256 << 10)];
                if let Some(random) = random {
                    random.fill(&mut chunk);
                }
                *delivered = delivered.saturating_add(chunk.len());
                chunk.into()
            }
        };
        (!piece.is_empty()).then_some(piece)
    }
}

impl StdinWriter {
    /// Connects a client. A terminal writes its echo to `echo`, and reports the input to `typed`.
    pub fn connect(self, echo: Sink, typed: TypedInput, interrupts: watch::Sender<()>) -> StdinClient {
        let terminal = match &*self.0 {
            Destination::Pieces(_) => None,
            Destination::Terminal(terminal) => Some(terminal.connect(echo, typed, interrupts)),
        };
        StdinClient { writer: Some(self), terminal }
    }
}

impl StdinClient {
    /// Waits until the input has space for the bytes. They are discarded if the input is closed.
    pub async fn write(&mut self, bytes: Bytes) {
        match (self.writer.as_ref().map(|writer| &*writer.0), &mut self.terminal) {
            (Some(Destination::Pieces(pieces)), _) if !bytes.is_empty() => drop(pieces.send(bytes).await),
            (Some(_), Some(terminal)) => terminal.press(&bytes).await,
            _ => {}
        }
    }

    pub fn resize(&self, width: u16, height: u16) {
        if let Some(terminal) = &self.terminal {
            terminal.resize(width, height);
        }
    }

    /// Ends the client's input. A terminal still reports the lines that processes read afterwards.
    pub fn close(&mut self) {
        self.writer = None;
    }
}

impl Drop for Destination {
    fn drop(&mut self) {
        if let Destination::Terminal(terminal) = self {
            terminal.close();
        }
    }
}

impl fmt::Debug for StdinWriter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("StdinWriter")
    }
}

impl fmt::Debug for Stdin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Stdin")
    }
}

impl Stdin {
    /// Creates an input whose chunks come from a channel. `is_terminal` is set for a terminal of a real computer.
    pub fn new(pieces: mpsc::Receiver<Bytes>, is_terminal: bool) -> Stdin {
        Stdin { is_terminal, ..Stdin::of(Source::Pieces(pieces), b"") }
    }

    fn of(source: Source, rest: &[u8]) -> Stdin {
        let terminal = match &source {
            Source::Ended | Source::Pieces(_) | Source::Device { .. } => None,
            Source::Terminal(terminal) => Some(terminal.clone()),
        };
        let reader = Arc::new(tokio::sync::Mutex::new(Reader { source, rest: rest.into() }));
        Stdin { reader, is_terminal: terminal.is_some(), terminal }
    }

    /// Creates an input for clients, and returns its two ends. With a history, it is a terminal.
    pub fn for_clients(history: Option<History>) -> (StdinWriter, Stdin) {
        let (destination, source) = match history.map(Terminal::new) {
            Some(terminal) => (Destination::Terminal(terminal.clone()), Source::Terminal(terminal)),
            None => {
                let (writer, reader) = mpsc::channel(CLIENT_CHUNKS_MAX);
                (Destination::Pieces(writer), Source::Pieces(reader))
            }
        };
        (StdinWriter(Arc::new(destination)), Stdin::of(source, b""))
    }

    /// Creates an input with fixed content.
    pub fn from_bytes(bytes: &[u8]) -> Stdin {
        Stdin::of(Source::Ended, bytes)
    }

    /// Opens `/dev/null`, `/dev/zero`, `/dev/random` or `/dev/urandom`.
    pub(crate) fn device(path: &str, context: &ProcessContext) -> Option<Stdin> {
        let random = match path {
            "/dev/null" => return Some(Stdin::from_bytes(b"")),
            "/dev/zero" => None,
            "/dev/random" | "/dev/urandom" => Some(RandomDevice::open(context)),
            _ => return None,
        };
        Some(Stdin::of(Source::Device { random, delivered: 0 }, b""))
    }

    /// Creates a pipe and returns its two ends.
    pub fn pipe() -> (Sink, Stdin) {
        let (writer, reader) = mpsc::channel(PIPE_MAX);
        (Sink::Pipe(writer), Stdin::new(reader, false))
    }

    pub fn is_terminal(&self) -> bool {
        self.is_terminal
    }

    pub(crate) fn terminal(&self) -> Option<&Terminal> {
        self.terminal.as_ref()
    }

    /// Switches the terminal to raw mode, in which chunks are keys, including Ctrl-C and Ctrl-D.
    pub fn raw(&self) -> Option<RawMode> {
        self.terminal().map(Terminal::raw)
    }

    /// Returns the width and the height of the terminal, if its client has sent them.
    pub fn size(&self) -> Option<(u16, u16)> {
        self.terminal()?.size()
    }

    /// Returns the size to send to another terminal that receives the keys of this one. A recorded terminal has none,
    /// because its replay has none, and the keys must have the same effect there.
    pub fn size_for_remote(&self) -> Option<(u16, u16)> {
        self.terminal().filter(|terminal| !terminal.is_recorded())?.size()
    }

    /// Whether an earlier reader has left a part of a chunk.
    pub(crate) fn has_buffered_bytes(&self) -> bool {
        self.reader.try_lock().is_ok_and(|reader| !reader.rest.is_empty())
    }

    /// Counts an interactive shell on the terminal until the result is dropped.
    pub(crate) fn enter_shell(&self) -> Option<Weak<()>> {
        self.terminal().map(|terminal| Arc::downgrade(&terminal.shells))
    }

    /// Returns the number of interactive shells on the terminal.
    pub(crate) fn interactive_shells(&self) -> usize {
        self.terminal().map_or(0, |terminal| Arc::weak_count(&terminal.shells))
    }

    /// Waits for a Ctrl-C while the terminal has at most `shells` interactive shells. A further shell handles it itself.
    pub async fn interrupted(&self, interrupts: &mut watch::Receiver<()>, shells: usize) {
        while interrupts.changed().await.is_ok() {
            if self.interactive_shells() <= shells {
                return;
            }
        }
        std::future::pending().await
    }

    /// Returns the next chunk, or `None` at the end of the input.
    pub async fn chunk(&self) -> Option<Bytes> {
        self.chunk_at_most(usize::MAX).await
    }

    /// Like [`Stdin::chunk`]. The bytes after the first `length` stay in the input.
    pub(crate) async fn chunk_at_most(&self, length: usize) -> Option<Bytes> {
        let mut reader = self.reader.lock().await;
        let mut chunk =
            if reader.rest.is_empty() { reader.next().await? } else { reader.rest.split().freeze() };
        reader.rest.extend_from_slice(&chunk.split_off(length.min(chunk.len())));
        Some(chunk)
    }

    /// Returns the next chunk of text, or `None` at the end of the input. A character is never split.
    pub async fn text(&self) -> Option<String> {
        let mut reader = self.reader.lock().await;
        loop {
            let complete = match std::str::from_utf8(&reader.rest) {
                Err(error) if error.error_len().is_none() => error.valid_up_to(),
                _ => reader.rest.len(),
            };
            if complete > 0 {
                return Some(String::from_utf8_lossy(&reader.rest.split_to(complete)).into_owned());
            }
            match reader.next().await {
                Some(piece) => reader.rest.extend_from_slice(&piece),
                None if reader.rest.is_empty() => return None,
                None => return Some(String::from_utf8_lossy(&reader.rest.split()).into_owned()),
            }
        }
    }

    /// Returns the next line without its newline, or `None` at the end of the input. The last line may lack the
    /// newline.
    pub async fn read_line(&self) -> Option<String> {
        let mut line = self.read_line_with_end().await?;
        line.truncate(line.strip_suffix('\n').unwrap_or(&line).len());
        Some(line)
    }

    /// Like [`Stdin::read_line`], but keeps the newline.
    pub(crate) async fn read_line_with_end(&self) -> Option<String> {
        let mut reader = self.reader.lock().await;
        loop {
            if let Some(end) = reader.rest.iter().position(|byte| *byte == b'\n') {
                let line = reader.rest.split_to(end + 1);
                return Some(String::from_utf8_lossy(&line).into_owned());
            }
            if reader.rest.len() > LINE_MAX {
                return Some(String::from_utf8_lossy(&reader.rest.split()).into_owned());
            }
            match reader.next().await {
                Some(piece) => reader.rest.extend_from_slice(&piece),
                None if reader.rest.is_empty() => return None,
                None => return Some(String::from_utf8_lossy(&reader.rest.split()).into_owned()),
            }
        }
    }

    /// Reads to the end of the input. Fails if it is longer than `max` bytes.
    pub async fn read_to_end(&self, max: usize) -> Result<Vec<u8>, StreamError> {
        let mut whole = Vec::new();
        while let Some(piece) = self.chunk().await {
            if whole.len() + piece.len() > max {
                return Err(StreamError::Full);
            }
            whole.extend_from_slice(&piece);
        }
        Ok(whole)
    }
}

impl Sink {
    pub fn captured() -> (Sink, Arc<Mutex<Vec<u8>>>) {
        let captured = Arc::new(Mutex::new(Vec::new()));
        (Sink::Captured(captured.clone()), captured)
    }

    /// Opens a file for writing. The file is truncated unless `append` is set.
    pub fn file(files: &Files, path: String, append: bool, now: Timestamp) -> Result<Sink, FileError> {
        files.write(&path, &[], append, now)?;
        Ok(Sink::File { files: files.unchecked(), path, now })
    }

    pub async fn write(&self, bytes: impl AsRef<[u8]>) -> Result<(), StreamError> {
        let bytes = bytes.as_ref();
        if bytes.is_empty() {
            return Ok(());
        }
        let reaches_user = matches!(self, Sink::Session { .. } | Sink::Log(_));
        let repeats_gap = reaches_user && Gaps::current().is_some_and(|gaps| gaps.note_output(bytes));
        match self {
            Sink::Session { is_data: false, .. } if repeats_gap => Ok(()),
            Sink::Session { send, is_terminal, .. } => {
                let bytes = if *is_terminal { for_terminal(bytes) } else { Bytes::copy_from_slice(bytes) };
                send(bytes).await.then_some(()).ok_or(StreamError::Pipe)
            }
            Sink::Pipe(pipe) => pipe.send(Bytes::copy_from_slice(bytes)).await.map_err(|_| StreamError::Pipe),
            Sink::File { files, path, now } => {
                files.write(path, bytes, true, *now).map_err(|_| StreamError::Full)
            }
            Sink::Captured(captured) => {
                let mut captured = captured.lock();
                if captured.len() + bytes.len() > CAPTURE_MAX {
                    return Err(StreamError::Full);
                }
                captured.extend_from_slice(bytes);
                Ok(())
            }
            Sink::Log(log) => {
                log(bytes);
                Ok(())
            }
            Sink::Null => Ok(()),
        }
    }
}

/// Replaces `\n` with `\r\n`, because `\n` alone does not move a terminal's cursor to the start of the line.
pub fn for_terminal(bytes: &[u8]) -> Bytes {
    let mut shown = BytesMut::with_capacity(bytes.len() + 8);
    for byte in bytes {
        if *byte == b'\n' {
            shown.extend_from_slice(b"\r");
        }
        shown.extend_from_slice(&[*byte]);
    }
    shown.freeze()
}
