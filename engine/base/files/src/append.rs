//! Adds to a file that only grows.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

/// Appends lines to a private file. They begin on a new line, even if an earlier write was cut off. The writers of a file
/// must not overlap.
pub fn append_lines(path: &Path, lines: &str) -> io::Result<()> {
    if lines.is_empty() {
        return Ok(());
    }
    let is_cut_off = fs::read(path).is_ok_and(|old| old.last().is_some_and(|last| *last != b'\n'));
    let separator = if is_cut_off { "\n" } else { "" };
    let mut file = OpenOptions::new().append(true).create(true).mode(0o600).open(path)?;
    file.write_all(format!("{separator}{lines}").as_bytes())?;
    file.sync_data()
}
