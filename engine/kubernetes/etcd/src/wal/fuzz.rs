//! Entry points for the fuzz targets and for the tests that replay their corpus. If the first byte of an input is 0,
//! the rest is the content of a file. Otherwise the rest gets valid checksums first, which a fuzzer cannot guess.

use super::files::segment_name;
use super::{WalError, frame, reader, snapshot};

/// Reads a segment. Input that gets checksums is a list of records: one byte with the length of the body, then the
/// body.
pub fn segment(input: &[u8]) {
    let Some((mode, input)) = input.split_first() else { return };
    let bytes = if *mode == 0 { input.to_vec() } else { seal(input) };
    // The input may be rejected, but must not cause a panic.
    let _ = read_segments(vec![(segment_name(0, 0), bytes)]);
}

fn seal(mut input: &[u8]) -> Vec<u8> {
    let (mut out, mut chain) = (Vec::new(), 0);
    while let Some((length, rest)) = input.split_first() {
        let (body, rest) = rest.split_at(rest.len().min(usize::from(*length)));
        chain = frame::write(&mut out, chain, |out| out.extend_from_slice(body));
        input = rest;
    }
    out
}

/// Reads a snapshot. Input that gets a checksum is the part of the file after the checksum.
pub fn snapshot(input: &[u8]) {
    let Some((mode, input)) = input.split_first() else { return };
    let bytes = if *mode == 0 { input.to_vec() } else { snapshot::seal(input) };
    let _ = read_snapshot("snapshot", &bytes);
}

/// Summary of a log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Summary {
    pub entries: usize,
    /// Index of the last entry, even if it was purged.
    pub last_index: Option<u64>,
    /// Size of an incomplete last record.
    pub torn_bytes: u64,
}

/// Reads the segments of a log, oldest first, given by name and content. Returns `None` if they do not contain a log
/// yet.
pub fn read_segments(segments: Vec<(String, Vec<u8>)>) -> Result<Option<Summary>, WalError> {
    Ok(reader::replay(segments)?.map(|log| Summary {
        entries: log.entries.len(),
        last_index: log.entries.back().map(|entry| entry.log_id).or(log.purged).map(|id| id.index),
        torn_bytes: log.torn.map_or(0, |torn| torn.bytes),
    }))
}

/// Reads a snapshot file completely. Returns the number of key versions that it contains.
pub fn read_snapshot(name: &str, bytes: &[u8]) -> Result<usize, WalError> {
    snapshot::open(name, bytes.to_vec()).and_then(|snapshot| snapshot.dump()).map(|dump| dump.len())
}
