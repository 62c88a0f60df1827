//! Turns keys into the lines that programs read. A line can be changed only at its end. Pure. Counterpart: the line
//! discipline of a tty.

use unicode_width::UnicodeWidthStr;

/// Ctrl-C
pub(crate) const INTERRUPT: u8 = 0x03;
/// Ctrl-D
pub(crate) const END: u8 = 0x04;
/// Ctrl-U
const KILL: u8 = 0x15;
/// Ctrl-Z
const SUSPEND: u8 = 0x1a;

/// Maximum length of a line. The terminal sends a longer line to the process before its end.
const LINE_MAX: usize = 4096;

/// Applies a key to a line, and adds its echo to `shown`. Returns whether the line is finished.
fn apply(key: u8, line: &mut Vec<u8>, shown: &mut Vec<u8>) -> bool {
    let mut erase = |line: &mut Vec<u8>, start: usize| {
        let width = String::from_utf8_lossy(&line.split_off(start)).width();
        shown.extend(b"\x08 \x08".repeat(width));
    };
    match key {
        b'\r' | b'\n' => {
            line.push(b'\n');
            shown.push(b'\n');
            return true;
        }
        END => return true,
        0x7f | 0x08 => {
            let last_character = line.iter().rposition(|byte| byte & 0xc0 != 0x80).unwrap_or(0);
            erase(line, last_character);
        }
        KILL => erase(line, 0),
        INTERRUPT => {
            line.clear();
            shown.extend(b"^C\n");
        }
        SUSPEND => shown.extend(
            b"^Z\nlabkit: suspending a command is not simulated. Press Ctrl-C, and run it again with & at its end\n",
        ),
        key if key < 0x20 && key != b'\t' => {}
        key => {
            line.push(key);
            shown.push(key);
        }
    }
    line.len() >= LINE_MAX
}

/// Returns the echo of keys. `line` is the unfinished line.
pub(super) fn echo(keys: &[u8], line: &mut Vec<u8>) -> Vec<u8> {
    let mut shown = Vec::new();
    for key in keys {
        if apply(*key, line, &mut shown) {
            line.clear();
        }
    }
    shown
}

/// Returns the first finished line and the number of its keys. The line is empty for Ctrl-D at its start.
pub(super) fn first_line(keys: &[u8]) -> Option<(Vec<u8>, usize)> {
    let (mut line, mut shown) = (Vec::new(), Vec::new());
    let last = keys.iter().position(|key| apply(*key, &mut line, &mut shown))?;
    Some((line, last + 1))
}

/// Returns the number of keys that belong to finished lines.
pub(super) fn finished_length(keys: &[u8]) -> usize {
    let mut finished = 0;
    while let Some((_, length)) = first_line(&keys[finished..]) {
        finished += length;
    }
    finished
}

/// Returns the shortest keys that produce a line.
pub(super) fn keys_of(line: &[u8]) -> Vec<u8> {
    let ends_by_itself = line.ends_with(b"\n") || line.len() >= LINE_MAX;
    line.iter().copied().chain((!ends_by_itself).then_some(END)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(typed: &str, shown: &str, line: Option<&str>) {
        assert_eq!(String::from_utf8(echo(typed.as_bytes(), &mut Vec::new())).unwrap(), shown);
        let first = |keys: &[u8]| first_line(keys).map(|(line, _)| String::from_utf8(line).unwrap());
        assert_eq!(first(typed.as_bytes()).as_deref(), line, "{typed:?}");
        assert_eq!(line.and_then(|line| first(&keys_of(line.as_bytes()))).as_deref(), line);
    }

    #[test]
    fn keys_are_echoed_and_erased() {
        check("ls\r", "ls\n", Some("ls\n"));
        check("lx\x7fs\r", "lx\x08 \x08s\n", Some("ls\n"));
        check("한\x7f\r", "한\x08 \x08\x08 \x08\n", Some("\n"));
        check("ab\x15\r", "ab\x08 \x08\x08 \x08\n", Some("\n"));
        check("\x7f\x1b[A\ta\n", "[A\ta\n", Some("[A\ta\n"));
    }

    #[test]
    fn control_keys_interrupt_and_end() {
        check("sle\x03", "sle^C\n", None);
        check("\x04", "", Some(""));
        check("a\x04", "a", Some("a"));
        assert_eq!(finished_length(b"a\rb\rsle\x03"), 4);
    }
}
