//! Forwards the messages between a client and a process, and shows the client's input to a recorder. The input of
//! a terminal is recorded as the lines that its processes read, not as the keys that edited them.

use std::sync::Arc;

use labkit_cluster::client::{Input, Output, ServerSession, Session};
use labkit_cluster::shell::TypedInput;
use labkit_reports::report::StepOutcome;
use labkit_sim::Component;
use parking_lot::Mutex;

/// Keys that make a terminal pass on its input: Ctrl-C, Ctrl-D, and Enter.
const FINAL_KEYS: [u8; 4] = [0x03, 0x04, b'\n', b'\r'];

/// Turns the input of a session into steps.
pub(super) trait InputRecorder: Send + 'static {
    /// `has_more` is set if further input has already arrived.
    fn receive(&mut self, input: &Input, has_more: bool);

    /// `outcome` is `None` if the client left before the process ended.
    fn end(&mut self, outcome: Option<StepOutcome>);
}

/// Whether the process in a terminal receives any of these keys now.
pub(super) fn has_final_key(keys: &[u8]) -> bool {
    keys.iter().any(|key| FINAL_KEYS.contains(key))
}

/// Replaces the carriage return of the Enter key by a line feed, which a terminal treats in the same way.
pub(super) fn with_line_feeds(keys: Vec<u8>) -> Vec<u8> {
    keys.into_iter().map(|key| if key == b'\r' { b'\n' } else { key }).collect()
}

/// Returns a session that the client uses instead of `process`. `terminal` is set if the session has one.
pub(super) fn record_input(
    component: &Component,
    recorder: Arc<Mutex<dyn InputRecorder>>,
    terminal: Option<&TypedInput>,
    process: Session,
) -> Session {
    if let Some(terminal) = terminal {
        let recorder = Arc::downgrade(&recorder);
        terminal.listen(move |keys| {
            let input = if keys.is_empty() { Input::StdinEnd } else { Input::Stdin(keys.to_vec().into()) };
            if let Some(recorder) = recorder.upgrade() {
                recorder.lock().receive(&input, false);
            }
        });
    }
    let (client, served) = Session::pair();
    component.spawn(forward(recorder, terminal.is_some(), served, process));
    client
}

async fn forward(
    recorder: Arc<Mutex<dyn InputRecorder>>,
    is_terminal: bool,
    client: ServerSession,
    process: Session,
) {
    let mut typed = client.input;
    let mut printed = process.output;
    let receiving = async {
        while let Some(input) = typed.recv().await {
            if !is_terminal {
                recorder.lock().receive(&input, !typed.is_empty());
            }
            if process.input.send(input).await.is_err() {
                // The process has ended, and its output follows.
                std::future::pending::<()>().await;
            }
        }
    };
    let sending = async {
        while let Some(output) = printed.recv().await {
            let is_end = matches!(output, Output::End(_));
            if let Output::End(end) = &output {
                recorder.lock().end(Some(StepOutcome::of_success(matches!(end, Ok(0)))));
            }
            if client.output.send(output).await.is_err() || is_end {
                return is_end;
            }
        }
        false
    };
    let has_ended = tokio::select! {
        biased;
        has_ended = sending => has_ended,
        () = receiving => false,
    };
    if !has_ended {
        recorder.lock().end(None);
    }
}
