//! Reads keys and signals of the terminal: Ctrl-C, Ctrl-Z, and changes of its size.
//!
//! Only echo and line editing are turned off. Raw mode, which is all that `crossterm` offers, would also turn off the
//! signals of Ctrl-C and Ctrl-Z. Its parser would replace only the escape sequences of the arrow keys.

use std::collections::VecDeque;
use std::io::{IsTerminal, Stdin, stdin};
use std::task::{Context, Poll};

use labkit_screen::Failure;
use labkit_text::text;
use nix::sys::signal::{Signal as SignalNumber, raise};
use nix::sys::termios::{
    LocalFlags, SetArg, SpecialCharacterIndices as Index, Termios, tcgetattr, tcsetattr,
};
use nix::unistd::{getpgrp, read, tcgetpgrp};
use tokio::io::unix::AsyncFd;
use tokio::signal::unix::{Signal, SignalKind, signal};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum InputEvent {
    /// Ctrl-C, or the terminal was closed.
    Quit,
    Resized,
    /// Ctrl-Z.
    Suspend,
    Key(Key),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Key {
    Task,
    Next,
    Hint,
    Labs,
    Check,
    Quit,
    Up,
    Down,
    Other,
}

pub(super) struct TerminalInput {
    quit_signals: Vec<Signal>,
    resized: Signal,
    suspended: Signal,
    keyboard: Option<Keyboard>,
}

impl TerminalInput {
    /// Installs the signal handlers. `with_keys` also switches the terminal to reading single keys.
    pub fn listen(with_keys: bool) -> Result<TerminalInput, Failure> {
        let quit_signals = [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup()];
        let listen = || -> std::io::Result<TerminalInput> {
            let quit_signals = quit_signals.into_iter().map(signal).collect::<Result<_, _>>()?;
            let resized = signal(SignalKind::window_change())?;
            let suspended = signal(SignalKind::from_raw(SignalNumber::SIGTSTP as i32))?;
            Ok(TerminalInput {
                quit_signals,
                resized,
                suspended,
                keyboard: if with_keys { Keyboard::open() } else { None },
            })
        };
        listen().map_err(|error| Failure::failed(text!("cannot listen for Ctrl-C: {error}")))
    }

    pub fn has_keys(&self) -> bool {
        self.keyboard.is_some()
    }

    /// Waits for the next event.
    pub async fn next_event(&mut self) -> InputEvent {
        std::future::poll_fn(|context| {
            let mut received = |signal: &mut Signal| signal.poll_recv(context).is_ready();
            if self.quit_signals.iter_mut().any(&mut received) {
                return Poll::Ready(InputEvent::Quit);
            }
            if received(&mut self.suspended) {
                return Poll::Ready(InputEvent::Suspend);
            }
            if received(&mut self.resized) {
                return Poll::Ready(InputEvent::Resized);
            }
            match &mut self.keyboard {
                Some(keyboard) => keyboard.poll_key(context).map(InputEvent::Key),
                None => Poll::Pending,
            }
        })
        .await
    }

    /// Restores the terminal and stops this process until the shell continues it.
    pub fn suspend(&mut self) {
        if let Some(keyboard) = &self.keyboard {
            keyboard.set_mode(&keyboard.before);
        }
        // A process may always stop itself.
        let _ = raise(SignalNumber::SIGSTOP);
        if let Some(keyboard) = &self.keyboard
            && is_foreground()
        {
            keyboard.set_mode(&single_key_mode(&keyboard.before));
        }
    }
}

/// The terminal in a mode that delivers single keys. Dropping this restores the previous mode.
struct Keyboard {
    input: AsyncFd<Stdin>,
    before: Termios,
    pressed: VecDeque<Key>,
}

impl Keyboard {
    /// Returns `None` if stdin is not a terminal, or if this process is in the background.
    fn open() -> Option<Keyboard> {
        if !stdin().is_terminal() || !is_foreground() {
            return None;
        }
        let before = tcgetattr(stdin()).ok()?;
        #[expect(deprecated, reason = "the replacement is unsafe; stdin is never closed, as it requires")]
        let input = AsyncFd::new(stdin()).ok()?;
        let keyboard = Keyboard { input, before, pressed: VecDeque::new() };
        keyboard.set_mode(&single_key_mode(&keyboard.before));
        Some(keyboard)
    }

    fn set_mode(&self, mode: &Termios) {
        // Errors are ignored, because the terminal may be gone.
        let _ = tcsetattr(stdin(), SetArg::TCSANOW, mode);
    }

    fn poll_key(&mut self, context: &mut Context<'_>) -> Poll<Key> {
        loop {
            if let Some(key) = self.pressed.pop_front() {
                return Poll::Ready(key);
            }
            let Poll::Ready(Ok(mut ready)) = self.input.poll_read_ready(context) else {
                return Poll::Pending;
            };
            let mut bytes = [0; 64];
            match read(stdin(), &mut bytes) {
                Ok(count) if count > 0 => self.pressed.extend(keys(&bytes[..count])),
                _ => ready.clear_ready(),
            }
        }
    }
}

impl Drop for Keyboard {
    fn drop(&mut self) {
        self.set_mode(&self.before);
    }
}

/// Whether this process is in the terminal's foreground. A background process that changes the terminal's mode is
/// stopped.
fn is_foreground() -> bool {
    tcgetpgrp(stdin()) == Ok(getpgrp())
}

/// Returns a mode that delivers keys at once and without echo. Ctrl-C and Ctrl-Z remain signals.
fn single_key_mode(before: &Termios) -> Termios {
    let mut mode = before.clone();
    mode.local_flags.remove(LocalFlags::ICANON | LocalFlags::ECHO);
    // Reads return at once. `AsyncFd` reports when there is input.
    mode.control_chars[Index::VMIN as usize] = 0;
    mode.control_chars[Index::VTIME as usize] = 0;
    mode
}

/// Parses the input. With a Korean keyboard layout, the same physical keys work.
fn keys(bytes: &[u8]) -> Vec<Key> {
    match bytes {
        b"\x1b[A" | b"\x1bOA" => return vec![Key::Up],
        b"\x1b[B" | b"\x1bOB" => return vec![Key::Down],
        [0x1b, ..] => return vec![Key::Other],
        _ => {}
    }
    let key = |c: char| match c.to_ascii_lowercase() {
        't' | 'ㅅ' => Key::Task,
        'n' | 'ㅜ' => Key::Next,
        'h' | 'ㅗ' => Key::Hint,
        'l' | 'ㅣ' => Key::Labs,
        'c' | 'ㅊ' => Key::Check,
        'q' | 'ㅂ' => Key::Quit,
        'k' | 'ㅏ' => Key::Up,
        'j' | 'ㅓ' => Key::Down,
        _ => Key::Other,
    };
    String::from_utf8_lossy(bytes).chars().map(key).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_work_with_a_korean_keyboard_layout() {
        assert_eq!(keys(b"tnhlcqkj"), keys("ㅅㅜㅗㅣㅊㅂㅏㅓ".as_bytes()));
        assert_eq!(keys(b"N?"), [Key::Next, Key::Other]);
        assert_eq!(
            (keys(b"\x1b[A"), keys(b"\x1b[B"), keys(b"\x1b")),
            (vec![Key::Up], vec![Key::Down], vec![Key::Other])
        );
    }
}
