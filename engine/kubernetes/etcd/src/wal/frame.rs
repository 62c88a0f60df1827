//! Encoding of a record: `length u32 | checksum of the body | checksum of these two | body | end mark`, little-endian.
//! Each checksum (CRC-32C) continues from that of the previous record, which reveals missing, repeated and moved
//! records. The header has its own checksum, so that a damaged length does not look like an incomplete record.
//!
//! The difference matters at startup: a member removes an incomplete record, but must not remove a damaged one.

/// Size of a record's header.
const HEADER_BYTES: usize = 12;
/// Last byte of a record. It is not zero, so an unwritten byte is recognized.
const END_MARK: u8 = 0xa5;
/// Number of bytes that a disk writes at once.
const SECTOR_BYTES: usize = 512;
/// Minimum number of trailing zeros that count as unwritten. If power is lost after a file has grown and before its
/// last sectors are written, these sectors contain zeros.
const UNWRITTEN_BYTES_MIN: usize = 16;

/// Result of reading at an offset.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Frame<'a> {
    Record {
        body: &'a [u8],
        /// Offset of the next record.
        next: usize,
        /// Checksum from which the next record's checksums continue.
        chain: u32,
    },
    End,
    /// The last record is incomplete.
    Torn,
    Corrupt(&'static str),
}

/// Writes a record. Returns the checksum from which the next record's checksums continue.
pub(super) fn write(out: &mut Vec<u8>, chain: u32, body: impl FnOnce(&mut Vec<u8>)) -> u32 {
    let at = out.len();
    out.extend_from_slice(&[0; HEADER_BYTES]);
    body(out);
    out.push(END_MARK);
    let length = u32::try_from(out.len() - at - HEADER_BYTES).expect("a request is far below 4 GiB");
    let body_checksum = crc32c::crc32c_append(chain, &out[at + HEADER_BYTES..]);
    out[at..at + 4].copy_from_slice(&length.to_le_bytes());
    out[at + 4..at + 8].copy_from_slice(&body_checksum.to_le_bytes());
    let header_checksum = crc32c::crc32c_append(chain, &out[at..at + 8]);
    out[at + 8..at + HEADER_BYTES].copy_from_slice(&header_checksum.to_le_bytes());
    body_checksum
}

/// Reads the record at offset `at`, which must not be greater than the length of `bytes`.
pub(super) fn read(bytes: &[u8], at: usize, chain: u32) -> Frame<'_> {
    let rest = &bytes[at..];
    if rest.is_empty() {
        return Frame::End;
    }
    let Some((header, after)) = rest.split_first_chunk::<HEADER_BYTES>() else { return Frame::Torn };
    let number = |at: usize| u32::from_le_bytes([header[at], header[at + 1], header[at + 2], header[at + 3]]);
    let mismatch = |end, what| if is_unwritten(bytes, at, end) { Frame::Torn } else { Frame::Corrupt(what) };
    if crc32c::crc32c_append(chain, &header[..8]) != number(8) {
        return mismatch(at + HEADER_BYTES, "the header's checksum does not match");
    }
    let length = usize::try_from(number(0)).unwrap_or(usize::MAX);
    let Some(body) = after.get(..length) else { return Frame::Torn };
    let next = at + HEADER_BYTES + length;
    if crc32c::crc32c_append(chain, body) != number(4) {
        return mismatch(next, "the checksum does not match");
    }
    match body.split_last() {
        Some((&END_MARK, body)) => Frame::Record { body, next, chain: number(4) },
        _ => Frame::Corrupt("the end mark is missing"),
    }
}

/// Whether the bytes from `at` to `end` are incomplete because the disk did not write them. This is the case if the
/// file contains only zeros from `at`, or from the start of a later sector, to its end.
fn is_unwritten(bytes: &[u8], at: usize, end: usize) -> bool {
    let zeros = bytes.iter().rev().take_while(|byte| **byte == 0).count();
    let written = bytes.len() - zeros;
    let sector = written.div_ceil(SECTOR_BYTES) * SECTOR_BYTES;
    written <= at || (sector < end && sector + UNWRITTEN_BYTES_MIN <= bytes.len())
}
