//! The client's side of SPDY/3.1, as far as port forwarding needs it. Pure.

use bytes::{Buf, Bytes, BytesMut};

const VERSION: u32 = 0x8003;
const SYN_STREAM: u32 = 1;
const RST_STREAM: u32 = 3;
const FIN: u8 = 1;
const HEAD_BYTES: usize = 8;
/// Starts the zlib stream that all header blocks of a connection share.
const ZLIB_HEADER: [u8; 2] = [0x78, 0x01];

/// The data of a stream.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Frame {
    pub stream: u32,
    pub bytes: Bytes,
    pub is_last: bool,
}

/// Returns the frame that opens a stream. Streams have odd numbers from 1 on. The headers are sent as uncompressed blocks.
pub(super) fn open(stream: u32, headers: &[(&str, String)]) -> Bytes {
    let mut block = length_of(headers).to_be_bytes().to_vec();
    for text in headers.iter().flat_map(|(name, value)| [name.as_bytes(), value.as_bytes()]) {
        block.extend(length_of(text).to_be_bytes());
        block.extend(text);
    }
    let mut payload =
        [&stream.to_be_bytes()[..], &[0; 6], if stream == 1 { &ZLIB_HEADER } else { &[] }].concat();
    // The empty block flushes the stream.
    for block in [&block[..], &[]] {
        let length = u16::try_from(block.len()).expect("the headers are short");
        payload.extend([&[0][..], &length.to_le_bytes(), &(!length).to_le_bytes(), block].concat());
    }
    frame(VERSION << 16 | SYN_STREAM, 0, &payload)
}

pub(super) fn data(stream: u32, bytes: &[u8]) -> Bytes {
    frame(stream, 0, bytes)
}

/// Returns the frame after which the client sends no more data on a stream.
pub(super) fn close(stream: u32) -> Bytes {
    frame(stream, FIN, &[])
}

fn frame(first: u32, flags: u8, payload: &[u8]) -> Bytes {
    let second = u32::from(flags) << 24 | length_of(payload);
    [&first.to_be_bytes()[..], &second.to_be_bytes(), payload].concat().into()
}

fn length_of<T>(items: &[T]) -> u32 {
    u32::try_from(items.len()).expect("frames are short")
}

/// Removes the next data from the server's bytes. A reset counts as the end of its stream, and all other control frames
/// are skipped.
pub(super) fn next(buffer: &mut BytesMut) -> Option<Frame> {
    loop {
        let mut head = buffer.get(..HEAD_BYTES)?;
        let (first, flags, length) = (head.get_u32(), head.get_u8(), head.get_uint(3) as usize);
        buffer.get(..HEAD_BYTES + length)?;
        let mut bytes = buffer.split_to(HEAD_BYTES + length).freeze().split_off(HEAD_BYTES);
        if first >> 31 == 0 {
            return Some(Frame { stream: first, bytes, is_last: flags & FIN != 0 });
        } else if first == VERSION << 16 | RST_STREAM
            && let Ok(stream) = bytes.try_get_u32()
        {
            return Some(Frame { stream, bytes: Bytes::new(), is_last: true });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frames_are_read_when_they_are_complete() {
        let reset = frame(VERSION << 16 | RST_STREAM, 0, &[0, 0, 0, 7, 0, 0, 0, 1]);
        let (mut buffer, mut frames) = (BytesMut::new(), Vec::new());
        for byte in [open(1, &[]), data(3, b"hi"), close(3), reset].concat() {
            buffer.extend([byte]);
            frames.extend(next(&mut buffer).map(|frame| (frame.stream, frame.bytes.len(), frame.is_last)));
        }
        assert_eq!(frames, [(3, 2, false), (3, 0, true), (7, 0, true)]);
    }
}
