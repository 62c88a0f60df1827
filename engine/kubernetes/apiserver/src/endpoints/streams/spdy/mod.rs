//! The part of SPDY/3.1 that port forwarding needs. Converts between bytes and frames, without I/O.
//! Counterpart: `github.com/moby/spdystream/spdy`, which has no flow control either.

mod headers;

use bytes::{Buf, BufMut, Bytes, BytesMut};

use self::headers::{Compressor, Decompressor};

/// Maximum length of a frame. kubectl sends up to 32 KiB.
const LENGTH_MAX: usize = 1 << 20;
const VERSION: u16 = 0x8003;
const FIN: u8 = 1;

/// A frame from the client.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Frame {
    SynStream {
        id: u32,
        fin: bool,
        headers: Vec<(String, String)>,
    },
    Data {
        id: u32,
        fin: bool,
        bytes: Bytes,
    },
    Reset {
        id: u32,
    },
    Ping {
        id: u32,
    },
    GoAway,
    /// Frames without effect here, such as window updates and settings.
    Ignored,
}

/// Status code of a `RST_STREAM` frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reset {
    ProtocolError = 1,
    InvalidStream = 2,
    RefusedStream = 3,
    FlowControlError = 7,
}

/// The data is not valid SPDY/3.1. The connection must be closed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub(super) struct InvalidFrame(pub &'static str);

/// Decodes frames from a stream of bytes.
pub(super) struct Reader {
    buffer: BytesMut,
    headers: Decompressor,
}

impl Reader {
    pub fn new() -> Reader {
        Reader { buffer: BytesMut::new(), headers: Decompressor::new() }
    }

    pub fn push(&mut self, bytes: &[u8]) {
        self.buffer.extend_from_slice(bytes);
    }

    /// Returns the next complete frame, or `None` if more bytes are needed.
    pub fn next(&mut self) -> Result<Option<Frame>, InvalidFrame> {
        let Some(head) = self.buffer.get(..8) else { return Ok(None) };
        let first = u32::from_be_bytes([head[0], head[1], head[2], head[3]]);
        let (flags, length) =
            (head[4], usize::from(head[5]) << 16 | usize::from(head[6]) << 8 | usize::from(head[7]));
        if length > LENGTH_MAX {
            return Err(InvalidFrame("a frame is too long"));
        }
        let is_control = first >> 31 == 1;
        if is_control && (first >> 16) as u16 != VERSION {
            return Err(InvalidFrame("a frame of another version"));
        }
        if self.buffer.len() < 8 + length {
            return Ok(None);
        }
        self.buffer.advance(8);
        let payload = self.buffer.split_to(length).freeze();
        if !is_control {
            return Ok(Some(Frame::Data { id: first, fin: flags & FIN != 0, bytes: payload }));
        }
        self.control(first as u16, flags & FIN != 0, payload).map(Some)
    }

    fn control(&mut self, kind: u16, fin: bool, mut payload: Bytes) -> Result<Frame, InvalidFrame> {
        let needs = match kind {
            1 => 10,
            3 => 8,
            2 | 6 | 8 => 4,
            _ => 0,
        };
        if payload.len() < needs {
            return Err(InvalidFrame("a control frame is too short"));
        }
        Ok(match kind {
            1 => {
                let id = payload.get_u32() & 0x7fff_ffff;
                // Skip the associated stream, the priority and the credential slot.
                payload.advance(6);
                Frame::SynStream { id, fin, headers: self.headers.read(&payload)? }
            }
            // Decompress these headers, too: each block depends on the earlier ones.
            2 | 8 => {
                payload.advance(4);
                self.headers.read(&payload)?;
                Frame::Ignored
            }
            3 => Frame::Reset { id: payload.get_u32() & 0x7fff_ffff },
            6 => Frame::Ping { id: payload.get_u32() },
            7 => Frame::GoAway,
            _ => Frame::Ignored,
        })
    }
}

/// Encodes the server's frames.
pub(super) struct Writer {
    headers: Compressor,
}

impl Writer {
    pub fn new() -> Writer {
        Writer { headers: Compressor::new() }
    }

    /// Confirms a new stream.
    pub fn syn_reply(&mut self, id: u32) -> Bytes {
        let block = self.headers.write(&[]);
        let mut payload = BytesMut::with_capacity(4 + block.len());
        payload.put_u32(id);
        payload.put_slice(&block);
        control(2, &payload)
    }
}

pub(super) fn data(id: u32, fin: bool, bytes: &[u8]) -> Bytes {
    let mut frame = BytesMut::with_capacity(8 + bytes.len());
    frame.put_u32(id);
    put_length(&mut frame, if fin { FIN } else { 0 }, bytes.len());
    frame.put_slice(bytes);
    frame.freeze()
}

pub(super) fn reset(id: u32, why: Reset) -> Bytes {
    control(3, &[id.to_be_bytes(), (why as u32).to_be_bytes()].concat())
}

pub(super) fn ping(id: u32) -> Bytes {
    control(6, &id.to_be_bytes())
}

/// Closes the connection after a protocol error. `last` is the ID of the last stream accepted.
pub(super) fn go_away(last: u32) -> Bytes {
    control(7, &[last.to_be_bytes(), 1_u32.to_be_bytes()].concat())
}

fn control(kind: u16, payload: &[u8]) -> Bytes {
    let mut frame = BytesMut::with_capacity(8 + payload.len());
    frame.put_u16(VERSION);
    frame.put_u16(kind);
    put_length(&mut frame, 0, payload.len());
    frame.put_slice(payload);
    frame.freeze()
}

fn put_length(frame: &mut BytesMut, flags: u8, length: usize) {
    frame.put_u32(u32::from(flags) << 24 | u32::try_from(length).expect("what we write is short"));
}

/// Encodes a client's frames, for tests.
#[cfg(test)]
pub(super) mod client {
    use super::*;

    pub struct Client {
        headers: Compressor,
    }

    impl Client {
        pub fn new() -> Client {
            Client { headers: Compressor::new() }
        }

        pub fn syn_stream(&mut self, id: u32, headers: &[(&str, &str)]) -> Bytes {
            let block = self.headers.write(headers);
            control(1, &[&id.to_be_bytes()[..], &[0; 6], &block].concat())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::client::Client;
    use super::*;

    #[track_caller]
    fn read(bytes: &[u8]) -> Result<Option<Frame>, InvalidFrame> {
        let mut reader = Reader::new();
        reader.push(bytes);
        reader.next()
    }

    #[test]
    fn frames_are_read_from_single_bytes() {
        let mut client = Client::new();
        let first = client.syn_stream(1, &[("streamtype", "error"), ("port", "80")]);
        let second = client.syn_stream(3, &[("streamtype", "data"), ("port", "80")]);
        let all = [first, second, data(3, true, b"hello"), ping(7)].concat();
        let mut reader = Reader::new();
        let mut frames = Vec::new();
        for byte in all {
            reader.push(&[byte]);
            frames.extend(reader.next().unwrap());
        }
        let headers = |kind: &str| {
            vec![("streamtype".to_owned(), kind.to_owned()), ("port".to_owned(), "80".to_owned())]
        };
        let expected = [
            Frame::SynStream { id: 1, fin: false, headers: headers("error") },
            Frame::SynStream { id: 3, fin: false, headers: headers("data") },
            Frame::Data { id: 3, fin: true, bytes: Bytes::from_static(b"hello") },
            Frame::Ping { id: 7 },
        ];
        assert_eq!(frames, expected);
    }

    #[test]
    fn written_frames_can_be_read() {
        let mut writer = Writer::new();
        assert_eq!(read(&writer.syn_reply(1)), Ok(Some(Frame::Ignored)));
        assert_eq!(read(&reset(5, Reset::RefusedStream)), Ok(Some(Frame::Reset { id: 5 })));
        assert_eq!(read(&go_away(5)), Ok(Some(Frame::GoAway)));
    }

    #[test]
    fn invalid_frames_are_errors_but_partial_frames_are_not() {
        assert_eq!(read(b"GET / HTTP/1.1\r\n"), Err(InvalidFrame("a frame is too long")));
        assert_eq!(
            read(b"\x80\x02\x00\x01\x00\x00\x00\x00"),
            Err(InvalidFrame("a frame of another version"))
        );
        assert_eq!(
            read(b"\x80\x03\x00\x01\x00\x00\x00\x02ab"),
            Err(InvalidFrame("a control frame is too short"))
        );
        let block = b"\x80\x03\x00\x01\x00\x00\x00\x0d\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00abc";
        assert_eq!(read(block), Err(InvalidFrame("headers that do not unpack")));
        assert_eq!(read(b"\x00\x00\x00\x01\x00\x00\x00\x09ab"), Ok(None));
        assert_eq!(read(b"\x80\x03\x00\x63\x00\x00\x00\x00"), Ok(Some(Frame::Ignored)));
    }
}
