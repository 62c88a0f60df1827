//! One worker process of a pool: starts it, exchanges lines with it, and ends it.

use std::io::{BufRead, BufReader, Read, Write};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use labkit_text::{Text, text};
use serde::Serialize;

use super::{Notice, Notify, Pool, StartError};
use crate::protocol::{MESSAGE_BYTES_MAX, Message};
use crate::sandbox::{Sandbox, has_extra_processes};

/// How often to check for an interruption while waiting.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Timeout for a worker to start and read the lab.
const START_TIMEOUT: Duration = Duration::from_secs(60);
/// How many milliseconds a worker that has closed its pipes gets to end by itself.
const EXIT_GRACE_MS: u32 = 1000;
/// A shell reports a signal as this exit code plus the number of the signal.
const SIGNAL_EXIT_BASE: i32 = 128;
/// Number of bytes that are kept of a worker's stderr.
const STDERR_MAX: usize = 4096;
/// A worker gets no other environment variables. mimalloc must not commit the memory that it only reserves, because
/// RLIMIT_DATA counts it.
const VARIABLES: [(&str, &str); 2] = [("MIMALLOC_ARENA_EAGER_COMMIT", "0"), ("RUST_BACKTRACE", "0")];

/// A worker process. Dropping this kills it.
pub(super) struct Worker {
    child: Child,
    messages: Receiver<Message>,
    /// Returns the end of stderr once it is closed.
    stderr_tail: Option<JoinHandle<Vec<u8>>>,
    pub(super) graded_count: usize,
    is_sandboxed: bool,
}

/// What ends the wait for a worker.
pub(super) enum WorkerEvent {
    Message(Message),
    /// The process has ended, has closed a pipe, or must be killed.
    Exited,
    TimedOut,
    Interrupted,
}

pub(super) struct WorkerExit {
    pub(super) status: ExitStatus,
    pub(super) stderr_tail: String,
}

impl WorkerExit {
    /// The signal that ended the worker. bubblewrap reports it as an exit code, like a shell.
    pub(super) fn signal(&self) -> Option<i32> {
        let code = self.status.code().filter(|code| *code > SIGNAL_EXIT_BASE);
        self.status.signal().or(code.map(|code| code - SIGNAL_EXIT_BASE))
    }
}

impl Worker {
    /// Starts a process and waits until it has read the lab. Returns `None` when interrupted.
    #[expect(clippy::disallowed_methods, reason = "this process runs no simulation")]
    pub(super) fn start(
        pool: &Pool,
        sandbox: Option<&Sandbox>,
        interrupted: &AtomicBool,
        notify: Notify<'_>,
    ) -> Result<Option<Worker>, StartError> {
        let failed = |error: std::io::Error| StartError(Text::of_io_error(&error));
        let mut command = match sandbox {
            Some(sandbox) => sandbox.worker(&pool.arguments, &VARIABLES).map_err(failed)?,
            None => {
                let mut command = Command::new(&pool.program);
                command.args(&pool.arguments).args(&pool.lab).env_clear().envs(VARIABLES);
                command
            }
        };
        // A process group of its own, so that Ctrl-C reaches only the grader.
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).process_group(0);
        let mut child = command.spawn().map_err(failed)?;
        let stdout = child.stdout.take().expect("it is piped");
        let stderr = child.stderr.take().expect("it is piped");
        let (sender, messages) = sync_channel(1);
        thread::spawn(move || forward_messages(stdout, &sender));
        let stderr_tail = Some(thread::spawn(move || read_tail(stderr)));
        let mut worker =
            Worker { child, messages, stderr_tail, graded_count: 0, is_sandboxed: sandbox.is_some() };
        match worker.receive(START_TIMEOUT, interrupted) {
            WorkerEvent::Message(Message::Ready { refused_limits }) => {
                if !refused_limits.is_empty() {
                    notify(Notice::LimitsRefused(&refused_limits));
                }
                Ok(Some(worker))
            }
            WorkerEvent::Interrupted => Ok(None),
            WorkerEvent::TimedOut => Err(StartError(text!(
                "loading the lab took more than {seconds} s",
                seconds = START_TIMEOUT.as_secs()
            ))),
            WorkerEvent::Message(_) | WorkerEvent::Exited => {
                let exit = worker.end();
                Err(StartError(format!("{}; {}", exit.status, exit.stderr_tail.trim()).into()))
            }
        }
    }

    /// Sends a request, and waits for the first message about it.
    pub(super) fn ask(
        &mut self,
        request: &impl Serialize,
        answer_timeout: Duration,
        interrupted: &AtomicBool,
    ) -> WorkerEvent {
        let mut line = serde_json::to_vec(request).expect("a request is plain data");
        line.push(b'\n');
        match self.child.stdin.as_mut().map(|requests| requests.write_all(&line)) {
            Some(Ok(())) => self.receive(answer_timeout, interrupted),
            _ => WorkerEvent::Exited,
        }
    }

    /// Waits for the next message.
    pub(super) fn receive(&mut self, answer_timeout: Duration, interrupted: &AtomicBool) -> WorkerEvent {
        let mut waited = Duration::ZERO;
        loop {
            match self.messages.recv_timeout(POLL_INTERVAL) {
                Ok(message) => return WorkerEvent::Message(message),
                Err(RecvTimeoutError::Disconnected) => return WorkerEvent::Exited,
                Err(RecvTimeoutError::Timeout) if interrupted.load(Ordering::Relaxed) => {
                    return WorkerEvent::Interrupted;
                }
                Err(RecvTimeoutError::Timeout) => waited += POLL_INTERVAL,
            }
            // The kernel's limits apply to each process alone.
            if self.is_sandboxed && has_extra_processes(&self.child) {
                return WorkerEvent::Exited;
            }
            if waited >= answer_timeout {
                return WorkerEvent::TimedOut;
            }
        }
    }

    /// Waits until the process has ended, and returns its status and stderr.
    pub(super) fn end(&mut self) -> WorkerExit {
        self.child.stdin = None;
        // The process has closed its pipes, so it should end by itself soon.
        for _ in 0..EXIT_GRACE_MS {
            if matches!(self.child.try_wait(), Ok(Some(_))) {
                break;
            }
            thread::sleep(Duration::from_millis(1));
        }
        // This fails only if the process has ended already.
        let _ = self.child.kill();
        let status = self.child.wait().unwrap_or_default();
        let stderr_tail = self.stderr_tail.take().and_then(|reader| reader.join().ok()).unwrap_or_default();
        let stderr_tail = String::from_utf8_lossy(&stderr_tail).into_owned();
        WorkerExit { status, stderr_tail }
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        // The process may have ended already, and nobody needs its status.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Passes on each line until the worker closes the pipe or writes something that is not a message.
fn forward_messages(stdout: impl Read, sender: &SyncSender<Message>) {
    let mut stdout = BufReader::new(stdout);
    let mut line = Vec::new();
    while stdout.by_ref().take(MESSAGE_BYTES_MAX).read_until(b'\n', &mut line).is_ok_and(|read| read > 0) {
        let Ok(message) = serde_json::from_slice(&line) else { break };
        if sender.send(message).is_err() {
            break;
        }
        line.clear();
    }
}

/// Reads a pipe to its end, and returns the last [`STDERR_MAX`] bytes.
fn read_tail(mut stderr: impl Read) -> Vec<u8> {
    let mut tail = Vec::new();
    let mut buffer = [0; 1024];
    while let Ok(read @ 1..) = stderr.read(&mut buffer) {
        tail.extend_from_slice(&buffer[..read]);
        tail.drain(..tail.len().saturating_sub(STDERR_MAX));
    }
    tail
}
