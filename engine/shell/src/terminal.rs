//! Line editing of a terminal: echo, erase, end of line, Ctrl-C and Ctrl-D. Counterpart: the line discipline of a tty.

use bytes::Bytes;
use futures::{Stream, StreamExt};
use labkit_sim::watch;
use tokio::sync::mpsc;

use crate::streams::Sink;

/// Maximum length of a line. The terminal sends a longer line to the process before its end.
const LINE_MAX: usize = 4096;

/// Forwards a client's input to a process until either side closes. `echo` is the output of a terminal, which also
/// edits lines.
pub async fn forward_input(
    mut input: impl Stream<Item = Bytes> + Unpin,
    stdin: mpsc::Sender<Bytes>,
    echo: Option<Sink>,
    interrupts: &watch::Sender<()>,
) {
    let mut line = Vec::new();
    while let Some(bytes) = input.next().await {
        let Some(echo) = &echo else {
            if !bytes.is_empty() && stdin.send(bytes).await.is_err() {
                return;
            }
            continue;
        };
        for effect in apply_keys(&bytes, &mut line) {
            let shown = match &effect {
                KeyEffect::Shown(shown) | KeyEffect::Line { shown, .. } => shown.as_slice(),
                KeyEffect::Interrupt => b"^C\n",
                KeyEffect::End => b"",
            };
            let _ = echo.write(shown).await;
            match effect {
                KeyEffect::Shown(_) => {}
                KeyEffect::Line { line, .. } => drop(stdin.send(line.into()).await),
                KeyEffect::End => drop(stdin.send(Bytes::new()).await),
                KeyEffect::Interrupt => interrupts.send_replace(()),
            }
        }
    }
}

#[derive(Debug, PartialEq, Eq)]
enum KeyEffect {
    Shown(Vec<u8>),
    Line {
        shown: Vec<u8>,
        line: Vec<u8>,
    },
    /// Ctrl-D at the start of a line.
    End,
    Interrupt,
}

/// Applies keys to the current line and returns their effects.
fn apply_keys(bytes: &[u8], line: &mut Vec<u8>) -> Vec<KeyEffect> {
    let mut effects = Vec::new();
    for byte in bytes {
        match byte {
            b'\r' | b'\n' => {
                line.push(b'\n');
                effects.push(KeyEffect::Line { shown: b"\n".to_vec(), line: std::mem::take(line) });
            }
            0x7f | 0x08 => {
                if line.is_empty() {
                    continue;
                }
                // Erases all bytes of a multi-byte character.
                while line.pop().is_some_and(|byte| byte & 0xc0 == 0x80) {}
                effects.push(KeyEffect::Shown(b"\x08 \x08".to_vec()));
            }
            0x03 => {
                line.clear();
                effects.push(KeyEffect::Interrupt);
            }
            0x04 if line.is_empty() => effects.push(KeyEffect::End),
            0x04 => effects.push(KeyEffect::Line { shown: Vec::new(), line: std::mem::take(line) }),
            0x15 => {
                let erased = b"\x08 \x08".repeat(String::from_utf8_lossy(line).chars().count());
                line.clear();
                effects.push(KeyEffect::Shown(erased));
            }
            // Ignores other control keys, such as cursor keys: the line can be edited only at its end.
            byte if *byte < 0x20 && *byte != b'\t' => {}
            byte => {
                line.push(*byte);
                match effects.last_mut() {
                    Some(KeyEffect::Shown(shown)) => shown.push(*byte),
                    _ => effects.push(KeyEffect::Shown(vec![*byte])),
                }
                if line.len() >= LINE_MAX {
                    effects.push(KeyEffect::Line { shown: Vec::new(), line: std::mem::take(line) });
                }
            }
        }
    }
    effects
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(typed: &str, expected: &[KeyEffect]) {
        assert_eq!(apply_keys(typed.as_bytes(), &mut Vec::new()), expected, "{typed:?}");
    }

    fn shown(text: &str) -> KeyEffect {
        KeyEffect::Shown(text.as_bytes().to_vec())
    }

    fn line(text: &str) -> KeyEffect {
        KeyEffect::Line { shown: b"\n".to_vec(), line: text.as_bytes().to_vec() }
    }

    #[test]
    fn keys_are_echoed_and_erased_and_lines_are_sent_whole() {
        check("ls\r", &[shown("ls"), line("ls\n")]);
        check("lx\x7fs\r", &[shown("lx"), shown("\x08 \x08s"), line("ls\n")]);
        check("한\x7f\r", &[shown("한"), shown("\x08 \x08"), line("\n")]);
        check("ab\x15\r", &[shown("ab"), shown("\x08 \x08\x08 \x08"), line("\n")]);
        check("\x7f\x1b", &[]);
    }

    #[test]
    fn control_keys_interrupt_and_end() {
        check("sle\x03", &[shown("sle"), KeyEffect::Interrupt]);
        check("\x04", &[KeyEffect::End]);
        check("a\x04", &[shown("a"), KeyEffect::Line { shown: vec![], line: b"a".to_vec() }]);
    }
}
