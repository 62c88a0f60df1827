//! Parses the bytes that a terminal emulator sends for keys. The bindings are those of readline. Pure.

/// Length from which an unfinished escape sequence is discarded.
const SEQUENCE_MAX: usize = 32;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Key {
    Character(char),
    Enter,
    Tab,
    Move(Motion),
    /// Deletes the text between the cursor and the end of the motion.
    Delete(Motion),
    /// Ctrl-Y: inserts the words that were deleted last.
    Yank,
    Older,
    Newer,
    PageUp,
    PageDown,
    /// Ctrl-R
    Search,
    /// Ctrl-G
    Cancel,
    /// Ctrl-L
    ClearScreen,
    /// Ctrl-C
    Interrupt,
    /// Ctrl-D
    End,
    PasteStart,
    PasteEnd,
    Unbound,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Motion {
    Left,
    Right,
    /// To the start of a sequence of letters and digits.
    WordLeft,
    WordRight,
    /// To the start of a word that only white space separates.
    ArgumentLeft,
    Start,
    End,
}

impl Key {
    /// Returns the first key and its length, or `None` if more bytes are needed.
    pub(super) fn parse(bytes: &[u8]) -> Option<(Key, usize)> {
        match bytes {
            [] | [0x1b] => None,
            [b'\r', b'\n', ..] => Some((Key::Enter, 2)),
            [0x1b, b'[' | b'O', rest @ ..] => sequence(rest).map(|(key, length)| (key, length + 2)),
            [0x1b, key @ 0x20..=0x7f, ..] => Some((with_alt(*key), 2)),
            [key @ (0..0x20 | 0x7f), ..] => Some((with_control(*key), 1)),
            _ => character(&bytes[..bytes.len().min(4)]),
        }
    }
}

fn with_control(key: u8) -> Key {
    match key ^ 0x40 {
        b'A' => Key::Move(Motion::Start),
        b'B' => Key::Move(Motion::Left),
        b'C' => Key::Interrupt,
        b'D' => Key::End,
        b'E' => Key::Move(Motion::End),
        b'F' => Key::Move(Motion::Right),
        b'G' => Key::Cancel,
        b'H' | b'?' => Key::Delete(Motion::Left),
        b'I' => Key::Tab,
        b'J' | b'M' => Key::Enter,
        b'K' => Key::Delete(Motion::End),
        b'L' => Key::ClearScreen,
        b'N' => Key::Newer,
        b'P' => Key::Older,
        b'R' => Key::Search,
        b'U' => Key::Delete(Motion::Start),
        b'W' => Key::Delete(Motion::ArgumentLeft),
        b'Y' => Key::Yank,
        _ => Key::Unbound,
    }
}

fn with_alt(key: u8) -> Key {
    match key {
        b'b' => Key::Move(Motion::WordLeft),
        b'f' => Key::Move(Motion::WordRight),
        b'd' => Key::Delete(Motion::WordRight),
        0x7f => Key::Delete(Motion::WordLeft),
        _ => Key::Unbound,
    }
}

/// Parses an escape sequence after its first two bytes.
fn sequence(bytes: &[u8]) -> Option<(Key, usize)> {
    let parameters = bytes.iter().take(SEQUENCE_MAX).take_while(|byte| matches!(byte, 0x20..0x40)).count();
    if !matches!(bytes.get(parameters)?, 0x40..0x7f) {
        return Some((Key::Unbound, parameters));
    }
    let key = match &bytes[..=parameters] {
        b"A" => Key::Older,
        b"B" => Key::Newer,
        b"C" => Key::Move(Motion::Right),
        b"D" => Key::Move(Motion::Left),
        b"1;3C" | b"1;5C" => Key::Move(Motion::WordRight),
        b"1;3D" | b"1;5D" => Key::Move(Motion::WordLeft),
        b"H" | b"1~" | b"7~" => Key::Move(Motion::Start),
        b"F" | b"4~" | b"8~" => Key::Move(Motion::End),
        b"3~" => Key::Delete(Motion::Right),
        b"5~" => Key::PageUp,
        b"6~" => Key::PageDown,
        b"200~" => Key::PasteStart,
        b"201~" => Key::PasteEnd,
        _ => Key::Unbound,
    };
    Some((key, parameters + 1))
}

fn character(bytes: &[u8]) -> Option<(Key, usize)> {
    let first = bytes.utf8_chunks().next()?.valid().chars().next();
    match first {
        Some(first) if first.is_control() => Some((Key::Unbound, first.len_utf8())),
        Some(first) => Some((Key::Character(first), first.len_utf8())),
        None => {
            let invalid = std::str::from_utf8(bytes).err()?.error_len()?;
            Some((Key::Character(char::REPLACEMENT_CHARACTER), invalid))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unfinished_key_waits_for_its_other_bytes() {
        for whole in ["한", "\x1b[1;5D", "\x1bb", "\x1b[200~"].map(str::as_bytes) {
            assert!((0..whole.len()).all(|length| Key::parse(&whole[..length]).is_none()), "{whole:?}");
            assert_eq!(Key::parse(whole).map(|(_, length)| length), Some(whole.len()));
        }
    }

    #[test]
    fn broken_input_does_not_swallow_the_next_key() {
        assert_eq!(Key::parse(b"\xffa"), Some((Key::Character('\u{fffd}'), 1)));
        assert_eq!(Key::parse(b"\x1b\r"), Some((Key::Unbound, 1)));
        assert_eq!(Key::parse(b"\x1b[1\x03"), Some((Key::Unbound, 3)));
    }
}
