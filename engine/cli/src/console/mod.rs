//! The terminal's side of a session on a node: its keys, its size, and its editor.

mod editor;

use std::io::{Write, stdin};
use std::os::fd::AsFd;
use std::os::unix::net::UnixStream;
use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use labkit_local::daemon::{NodeInput, NodeOutput, json_line};
use labkit_screen::Screen;
use labkit_text::Text;
use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::termios::{SetArg, Termios, cfmakeraw, tcgetattr, tcsetattr};
use parking_lot::Mutex;

use crate::terminal;
use editor::EditedFile;

/// Tells the terminal to stop marking pasted text. The node's shell cannot do that if the connection breaks.
const UNMARK_PASTES: &str = "\x1b[?2004l";

/// Sends the standard input to a session, and answers the session's requests.
pub struct Console<'a> {
    screen: &'a Screen,
    /// While this is locked, the standard input is not read, so that an editor can read it.
    keyboard: Arc<Mutex<()>>,
    sender: Arc<Mutex<Sender>>,
    raw_mode: Option<RawMode>,
    /// The file of the last edit.
    edited: Option<EditedFile>,
    /// Whether the node has sent nothing since that edit.
    is_unconfirmed: bool,
}

/// The writing side of the connection to the node.
struct Sender {
    stream: UnixStream,
    /// The size that was sent last. `None` if the session has no terminal.
    size: Option<(u16, u16)>,
}

impl<'a> Console<'a> {
    pub fn start(screen: &'a Screen, stream: UnixStream, tty: bool) -> Console<'a> {
        let keyboard = Arc::new(Mutex::new(()));
        let sender = Arc::new(Mutex::new(Sender { stream, size: None }));
        if tty {
            sender.lock().send_size();
        }
        let raw_mode = if tty { RawMode::enter() } else { None };
        let thread_keyboard = keyboard.clone();
        let thread_sender = sender.clone();
        #[expect(clippy::disallowed_methods, reason = "this process runs no simulation")]
        std::thread::spawn(move || forward_stdin(&thread_keyboard, &thread_sender));
        Console { screen, keyboard, sender, raw_mode, edited: None, is_unconfirmed: false }
    }

    /// Reacts to a message of the node.
    pub fn receive(&mut self, message: &NodeOutput) {
        self.is_unconfirmed = false;
        match message {
            NodeOutput::Edit { program, file, content } => {
                let content = STANDARD.decode(content).unwrap_or_default();
                let edited = self.without_raw_mode(|console| console.edit(program, file, &content));
                let edited = edited.map_err(|reason| self.screen.localize(reason));
                self.sender.lock().send(&NodeInput::Edited(edited));
            }
            NodeOutput::KeepCopy => self.without_raw_mode(Console::keep_copy),
            _ => {}
        }
    }

    /// Restores the terminal. An edit that the node may not have saved is kept.
    pub fn finish(mut self) {
        self.raw_mode = None;
        if self.is_unconfirmed {
            self.keep_copy();
        }
    }

    /// Opens a copy of a node's file in the student's editor. Returns the new content in base64.
    fn edit(&mut self, program: &str, file: &str, content: &[u8]) -> Result<String, Text> {
        let copy = EditedFile::create(file, content)?;
        let edited = copy.edit(program);
        self.edited = copy.read().is_ok_and(|new| new != content).then_some(copy);
        self.is_unconfirmed = true;
        if edited.is_err() {
            self.keep_copy();
        }
        edited.map(|new| STANDARD.encode(new))
    }

    fn keep_copy(&mut self) {
        if let Some(copy) = self.edited.take() {
            self.screen.print_error(copy.keep());
        }
    }

    /// Leaves the terminal to other code for a while.
    fn without_raw_mode<T>(&mut self, work: impl FnOnce(&mut Self) -> T) -> T {
        let keyboard = self.keyboard.clone();
        let _locked = keyboard.lock();
        let was_raw = self.raw_mode.take().is_some();
        let result = work(self);
        if was_raw {
            self.raw_mode = RawMode::enter();
        }
        result
    }
}

impl Sender {
    /// An error is ignored here, because reading from the connection reports it.
    fn send(&mut self, message: &NodeInput) {
        let _ = self.stream.write_all(&json_line(message));
    }

    /// Sends the size of the terminal if it has changed.
    fn send_size(&mut self) {
        let (width, height) =
            terminal_size::terminal_size().map_or((0, 0), |(width, height)| (width.0, height.0));
        if self.size != Some((width, height)) {
            self.size = Some((width, height));
            self.send(&NodeInput::Resize { width, height });
        }
    }
}

/// Forwards the standard input until it ends. A new size of the terminal is sent with the next key.
fn forward_stdin(keyboard: &Mutex<()>, sender: &Mutex<Sender>) {
    let stdin = stdin();
    let mut buffer = [0; 4096];
    loop {
        // Wait without the lock, so that an editor can take it. The editor may then have consumed the input.
        wait_for_input(PollTimeout::NONE);
        let locked = keyboard.lock();
        if !wait_for_input(PollTimeout::ZERO) {
            continue;
        }
        let read = nix::unistd::read(&stdin, &mut buffer);
        drop(locked);
        let mut sender = sender.lock();
        if sender.size.is_some() {
            sender.send_size();
        }
        match read {
            Err(Errno::EINTR | Errno::EAGAIN) => {}
            Ok(0) | Err(_) => return sender.send(&NodeInput::StdinEnd),
            Ok(length) => sender.send(&NodeInput::Stdin(STANDARD.encode(&buffer[..length]))),
        }
    }
}

/// Waits until reading the standard input would not block, and returns whether that is so. A read reports any error.
fn wait_for_input(timeout: PollTimeout) -> bool {
    let stdin = stdin();
    let mut descriptors = [PollFd::new(stdin.as_fd(), PollFlags::POLLIN)];
    !matches!(poll(&mut descriptors, timeout), Ok(0) | Err(Errno::EINTR))
}

/// The terminal in raw mode: the node's shell edits lines itself. Dropping this restores the previous mode.
struct RawMode {
    before: Termios,
}

impl RawMode {
    fn enter() -> Option<RawMode> {
        let before = tcgetattr(stdin()).ok()?;
        let mut raw = before.clone();
        cfmakeraw(&mut raw);
        tcsetattr(stdin(), SetArg::TCSANOW, &raw).ok()?;
        Some(RawMode { before })
    }
}

impl Drop for RawMode {
    fn drop(&mut self) {
        terminal::print_raw(UNMARK_PASTES);
        // Nothing can be done if the terminal has gone.
        let _ = tcsetattr(stdin(), SetArg::TCSANOW, &self.before);
    }
}
