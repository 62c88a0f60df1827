//! Connects a terminal of a page to a shell on the workstation, with flow control in both directions.

use std::sync::Arc;

use labkit_cluster::client::{Input, Output, Session};
use labkit_cluster::node::{SessionOptions, Workstation};
use labkit_cluster::shell::Editor;
use labkit_text::text;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use super::messages::{Outbox, ToPage};

/// Maximum size of an `output` message, in bytes.
const OUTPUT_MAX: usize = 32 * 1024;

/// Number of unacknowledged `output` messages at which a program has to wait.
const UNACKNOWLEDGED_MAX: u32 = 4;

/// Maximum size of the input that waits for the shell, in MiB.
const TYPED_MIB_MAX: usize = 4;

/// With this many unread bytes, a shell's terminal takes no more keys, including Ctrl-C.
const UNREAD_MAX: usize = 1 << 20;

/// The exit code of a shell that could not start, or that has ended without one.
const EXIT_FAILURE: i32 = 1;
/// Ctrl-C.
const INTERRUPT: &str = "\u{3}";

/// A message of the page for one terminal.
pub(super) enum Event {
    Input(String),
    Resize(Size),
    /// The page has displayed one `output` message.
    Ack,
}

/// The size of a terminal, in characters.
#[derive(Debug, Clone, Copy)]
pub(super) struct Size {
    pub columns: u16,
    pub rows: u16,
}

/// Starts a shell, which first logs in to `node` if there is one. It ends when the returned sender is dropped.
pub(super) fn open(
    number: u32,
    size: Size,
    workstation: Workstation,
    node: Option<String>,
    editor: Arc<dyn Editor>,
    outbox: Outbox,
) -> UnboundedSender<Event> {
    // `exit` on the node leads to the workstation, which has the command `labkit`.
    let login = node.map(|node| format!("ssh {node}; exec sh"));
    let options = SessionOptions {
        editor: Some(editor),
        language: outbox.language,
        ..SessionOptions::on_machine(login.into_iter().collect(), true)
    };
    let shell = Shell::start(workstation.open_session(options.clone()), size);
    let (sender, events) = unbounded_channel();
    let terminal = Terminal { number, size, workstation, options, outbox, shell, unacknowledged: 0 };
    labkit_sim::spawn(terminal.run(events));
    sender
}

struct Terminal {
    number: u32,
    size: Size,
    workstation: Workstation,
    options: SessionOptions,
    outbox: Outbox,
    shell: Shell,
    unacknowledged: u32,
}

struct Shell {
    session: Session,
    /// Input that the shell has not taken yet.
    pending_input: Vec<u8>,
    /// The size of all input that it has taken.
    taken_bytes: usize,
    /// Output that the page has not got yet.
    pending_output: Vec<u8>,
    exit_code: Option<i32>,
}

impl Terminal {
    /// Passes input and output on, until the shell exits or the page closes the terminal.
    async fn run(mut self, mut events: UnboundedReceiver<Event>) {
        loop {
            self.send_output();
            let shell = &mut self.shell;
            if shell.pending_output.is_empty()
                && let Some(code) = shell.exit_code
            {
                return self.outbox.send(&ToPage::Exited { terminal: self.number, code });
            }
            let input = shell.session.input.clone();
            let has_room = shell.pending_output.len() < OUTPUT_MAX;
            tokio::select! {
                biased;
                event = events.recv() => match event {
                    Some(event) => self.receive(event),
                    None => return,
                },
                // Input waits here until the channel is empty, so that it has room for changes of the size.
                Ok(mut permits) = input.reserve_many(input.max_capacity()), if !shell.pending_input.is_empty() => {
                    shell.taken_bytes = shell.taken_bytes.saturating_add(shell.pending_input.len());
                    let keys = Input::Stdin(std::mem::take(&mut shell.pending_input).into());
                    permits.next().expect("the channel has a capacity").send(keys);
                }
                output = shell.session.output.recv(), if has_room && shell.exit_code.is_none() => {
                    shell.collect(output);
                }
            }
        }
    }

    fn receive(&mut self, event: Event) {
        match event {
            Event::Input(text) if text == INTERRUPT => self.interrupt(),
            Event::Input(text) if self.shell.pending_input.len() + text.len() > TYPED_MIB_MAX << 20 => {
                self.outbox.warn(&text!(
                    "the input was discarded, because a terminal accepts at most {TYPED_MIB_MAX} MiB at once"
                ));
            }
            Event::Input(text) => self.shell.pending_input.extend_from_slice(text.as_bytes()),
            Event::Resize(size) => {
                self.size = size;
                self.shell.resize(size);
            }
            Event::Ack => self.unacknowledged = self.unacknowledged.saturating_sub(1),
        }
    }

    /// Like a tty, discards the output that is piling up. If a large paste blocks the keys, replaces the shell.
    fn interrupt(&mut self) {
        let Shell { session, pending_input, taken_bytes, pending_output, .. } = &mut self.shell;
        if *taken_bytes >= UNREAD_MAX && session.input.capacity() < session.input.max_capacity() {
            self.shell = Shell::start(self.workstation.open_session(self.options.clone()), self.size);
            return self.shell.pending_output.extend_from_slice(b"^C\r\n");
        }
        if pending_output.len() > OUTPUT_MAX {
            pending_output.clear();
        }
        pending_input.extend_from_slice(INTERRUPT.as_bytes());
    }

    /// Sends the pending output, until the page has too many messages to acknowledge.
    fn send_output(&mut self) {
        let Shell { pending_output, exit_code, .. } = &mut self.shell;
        while self.unacknowledged < UNACKNOWLEDGED_MAX {
            let is_last = exit_code.is_some() && pending_output.len() <= OUTPUT_MAX;
            let length = if is_last { pending_output.len() } else { complete_length(pending_output) };
            if length == 0 {
                return;
            }
            let text = String::from_utf8_lossy(&pending_output[..length]).into_owned();
            pending_output.drain(..length);
            self.unacknowledged += 1;
            self.outbox.send(&ToPage::Output { terminal: self.number, text });
        }
    }
}

impl Shell {
    fn start(session: Session, size: Size) -> Shell {
        let shell = Shell {
            session,
            pending_input: Vec::new(),
            taken_bytes: 0,
            pending_output: Vec::new(),
            exit_code: None,
        };
        shell.resize(size);
        shell
    }

    fn resize(&self, size: Size) {
        // The channel is full only while the shell reads no input.
        let _ = self.session.input.try_send(Input::Resize { width: size.columns, height: size.rows });
    }

    /// Stores a message of the session, and those that follow it immediately. `None` means that the session has
    /// closed.
    fn collect(&mut self, first: Option<Output>) {
        let mut next = Some(first.unwrap_or(Output::End(Ok(EXIT_FAILURE))));
        while let Some(output) = next {
            match output {
                Output::Stdout(bytes) | Output::Stderr(bytes) => {
                    self.pending_output.extend_from_slice(&bytes)
                }
                Output::End(Ok(code)) => self.exit_code = Some(code),
                Output::End(Err(why)) => {
                    self.pending_output.extend_from_slice(format!("{why}\r\n").as_bytes());
                    self.exit_code = Some(EXIT_FAILURE);
                }
            }
            next = if self.pending_output.len() < OUTPUT_MAX {
                self.session.output.try_recv().ok()
            } else {
                None
            };
        }
    }
}

/// Returns the length of the next message, which must not end inside a character.
fn complete_length(pending_output: &[u8]) -> usize {
    let head = &pending_output[..pending_output.len().min(OUTPUT_MAX)];
    let rest = head.utf8_chunks().last().map_or(&[][..], |chunk| chunk.invalid());
    let is_incomplete = str::from_utf8(rest).is_err_and(|error| error.error_len().is_none());
    head.len() - if is_incomplete { rest.len() } else { 0 }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_never_ends_inside_a_character() {
        assert_eq!(complete_length(&"a한".as_bytes()[..3]), 1);
        assert_eq!(complete_length(b"a\xff"), 2);
        assert_eq!(complete_length("한".repeat(OUTPUT_MAX).as_bytes()), OUTPUT_MAX / 3 * 3);
    }
}
