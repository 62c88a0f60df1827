//! A terminal: the keys that a client has sent and no process has read yet. Counterpart: a tty.
//!
//! `discipline` turns keys into lines for programs. A shell edits its lines itself: `keys` parses the keys, `editor`
//! applies them, `display` draws the line, and `history` keeps earlier lines. `pager` scrolls through a text.
//!
//! Invariants: a shell edits lines only if the client has sent its size. A recording consists of the resulting lines
//! ([`TypedInput`]) and is replayed without a size, so its result depends on neither the history nor the completion.
//! The keys of the pager are not recorded, and without a size it prints its whole input.

mod discipline;
pub(crate) mod display;
pub(crate) mod editor;
mod history;
pub(crate) mod keys;
pub(crate) mod pager;

use std::collections::VecDeque;
use std::fmt;
use std::sync::{Arc, OnceLock};

use bytes::{Buf, Bytes, BytesMut};
use labkit_sim::watch;

pub(crate) use self::discipline::{END, INTERRUPT};
pub use self::history::History;
use self::keys::Key;
use crate::streams::Sink;

/// Number of unread bytes at which the terminal stops reading from its client.
const UNREAD_MAX: usize = 1 << 20;
/// The size of a client that sends zeros.
const SIZE_DEFAULT: (u16, u16) = (80, 24);

/// A terminal. Clones share it.
#[derive(Clone)]
pub(crate) struct Terminal {
    state: watch::Sender<State>,
    pub history: History,
    /// Each interactive shell on the terminal holds a weak reference.
    pub shells: Arc<()>,
}

#[derive(Default)]
struct State {
    keys: BytesMut,
    /// The lines of an edited text that no shell has taken yet. Other programs do not see them.
    entered: VecDeque<String>,
    is_closed: bool,
    has_reported_end: bool,
    size: Option<(u16, u16)>,
    /// Number of [`RawMode`] values.
    raw: usize,
    /// The connected clients. The last one receives the reports.
    clients: Vec<TypedInput>,
}

/// Reports the input of a terminal when it takes effect: lines when a process reads them, and Ctrl-C when it arrives.
/// An empty report is the end of the input. Clones share the listener.
#[derive(Clone, Default)]
pub struct TypedInput(Arc<OnceLock<InputListener>>);

type InputListener = Box<dyn Fn(&[u8]) + Send + Sync>;

impl TypedInput {
    /// Sets the listener. Only the first call has an effect.
    pub fn listen(&self, listener: impl Fn(&[u8]) + Send + Sync + 'static) {
        let _ = self.0.set(Box::new(listener));
    }

    fn has_listener(&self) -> bool {
        self.0.get().is_some()
    }
}

impl fmt::Debug for TypedInput {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TypedInput")
    }
}

/// While this value exists, the terminal neither echoes nor interprets keys.
pub struct RawMode(Terminal);

impl Drop for RawMode {
    fn drop(&mut self) {
        self.0.state.send_modify(|state| state.raw -= 1);
    }
}

/// The connection of a client to a terminal.
pub(crate) struct Client {
    terminal: Terminal,
    echo: Sink,
    typed: TypedInput,
    interrupts: watch::Sender<()>,
    /// The unfinished line, to echo its changes.
    line: Vec<u8>,
}

impl Client {
    /// Passes keys to the terminal.
    pub async fn press(&mut self, keys: &[u8]) {
        let terminal = &self.terminal;
        terminal.wait_for(|state| state.keys.len() < UNREAD_MAX).await;
        if terminal.state.borrow().raw > 0 {
            self.line.clear();
            return terminal.state.send_modify(|state| state.keys.extend_from_slice(keys));
        }
        for part in keys.split_inclusive(|key| *key == INTERRUPT) {
            let _ = self.echo.write(discipline::echo(part, &mut self.line)).await;
            terminal.state.send_modify(|state| state.keys.extend_from_slice(part));
            if part.ends_with(&[INTERRUPT]) {
                terminal.state.send_modify(|state| {
                    state.entered.clear();
                    state.keys.truncate(discipline::finished_length(&state.keys));
                });
                terminal.report(&[INTERRUPT]);
                self.interrupts.send_replace(());
            }
        }
    }

    pub fn resize(&self, width: u16, height: u16) {
        let size = if width == 0 || height == 0 { SIZE_DEFAULT } else { (width, height) };
        self.terminal.state.send_modify(|state| state.size = Some(size));
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        self.terminal.state.send_modify(|state| {
            state.clients.retain(|other| !Arc::ptr_eq(&other.0, &self.typed.0));
            if state.clients.is_empty() {
                state.size = None;
                // Nobody would record this input if a process read it later.
                if self.typed.has_listener() {
                    state.keys.clear();
                    state.entered.clear();
                }
            }
        });
    }
}

impl Terminal {
    pub fn new(history: History) -> Terminal {
        Terminal { state: watch::Sender::default(), history, shells: Arc::default() }
    }

    pub fn connect(&self, echo: Sink, typed: TypedInput, interrupts: watch::Sender<()>) -> Client {
        self.state.send_modify(|state| state.clients.push(typed.clone()));
        Client { terminal: self.clone(), echo, typed, interrupts, line: Vec::new() }
    }

    pub fn close(&self) {
        self.state.send_modify(|state| state.is_closed = true);
    }

    pub fn size(&self) -> Option<(u16, u16)> {
        self.state.borrow().size
    }

    pub fn is_recorded(&self) -> bool {
        self.state.borrow().clients.last().is_some_and(TypedInput::has_listener)
    }

    pub fn raw(&self) -> RawMode {
        self.state.send_modify(|state| state.raw += 1);
        RawMode(self.clone())
    }

    /// Returns the next line, or in raw mode the next keys. The result is empty after Ctrl-D and at the end of the input.
    pub async fn read(&self) -> Bytes {
        let taken = self.take(|state| {
            if state.raw > 0 {
                return (!state.keys.is_empty()).then(|| (state.keys.split().freeze(), true));
            }
            let (line, length) = discipline::first_line(&state.keys)?;
            state.keys.advance(length);
            Some((line.into(), false))
        });
        let Some((bytes, is_raw)) = taken.await else {
            if self.state.send_if_modified(|state| !std::mem::replace(&mut state.has_reported_end, true)) {
                self.report(&[]);
            }
            return Bytes::new();
        };
        if is_raw {
            self.report(&bytes);
        } else {
            self.report(&discipline::keys_of(&bytes));
        }
        bytes
    }

    /// Waits until the terminal has a size. Returns false if there is a line to read before that.
    pub async fn supports_editing(&self) -> bool {
        let has_line = |state: &State| state.is_closed || discipline::first_line(&state.keys).is_some();
        self.wait_for(|state| state.size.is_some() || has_line(state)).await;
        self.size().is_some()
    }

    /// Returns the next key, or `None` at the end of the input.
    pub async fn key(&self) -> Option<Key> {
        self.take(|state| {
            let (key, length) = Key::parse(&state.keys)?;
            state.keys.advance(length);
            Some(key)
        })
        .await
    }

    /// Whether [`Terminal::key`] would return at once.
    pub fn has_key(&self) -> bool {
        Key::parse(&self.state.borrow().keys).is_some()
    }

    /// Waits for a Ctrl-C in raw mode, and leaves it unread.
    pub async fn interrupt_key(&self) {
        self.wait_for(|state| state.keys.contains(&INTERRUPT)).await;
    }

    /// Stores the lines of an edited text for [`Terminal::next_entered`].
    pub fn enter(&self, text: &str) {
        let lines = text.strip_suffix('\n').unwrap_or(text).split('\n');
        self.state.send_modify(|state| state.entered.extend(lines.map(str::to_owned)));
    }

    pub fn next_entered(&self) -> Option<String> {
        let mut line = None;
        self.state.send_modify(|state| line = state.entered.pop_front());
        line.inspect(|line| self.report(format!("{line}\n").as_bytes()))
    }

    /// Reports input that has taken effect.
    pub fn report(&self, keys: &[u8]) {
        let client = self.state.borrow().clients.last().cloned();
        if let Some(listener) = client.as_ref().and_then(|client| client.0.get()) {
            listener(keys);
        }
    }

    /// Waits until `select` takes something from the state. Returns `None` if the terminal is closed before.
    async fn take<T>(&self, select: impl Fn(&mut State) -> Option<T>) -> Option<T> {
        let mut changes = self.state.subscribe();
        loop {
            let mut taken = None;
            self.state.send_if_modified(|state| {
                taken = select(state);
                taken.is_some()
            });
            if taken.is_some() || self.state.borrow().is_closed {
                return taken;
            }
            changes.changed().await.expect("the terminal holds the sender");
        }
    }

    async fn wait_for(&self, condition: impl Fn(&State) -> bool) {
        self.state.subscribe().wait_for(condition).await.map(drop).expect("the terminal holds the sender");
    }
}
