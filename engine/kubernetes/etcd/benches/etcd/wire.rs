//! A minimal gRPC client, which leaves as much CPU time as possible to the stores. A connection carries many calls of
//! one method. The client checks only whether a response arrives, not its content.

use std::collections::VecDeque;
use std::io;

use bytes::{Buf, Bytes, BytesMut};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
const FRAME_HEADER_BYTES: usize = 9;
const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RST_STREAM: u8 = 3;
const SETTINGS: u8 = 4;
const PING: u8 = 6;
const GOAWAY: u8 = 7;
const WINDOW_UPDATE: u8 = 8;
const END_STREAM: u8 = 1;
const ACK: u8 = 1;
const END_HEADERS: u8 = 4;
const INITIAL_WINDOW_SIZE: u16 = 4;
/// Initial flow-control window in HTTP/2.
const WINDOW: u32 = 65_535;
const WINDOW_MAX: u32 = (1 << 31) - 1;
const READ_BYTES: usize = 64 * 1024;

/// Data that arrived for a call. Calls are identified by their stream.
pub enum Incoming {
    Data(u32, Bytes),
    End(u32),
}

pub struct Connection {
    socket: TcpStream,
    input: BytesMut,
    out: Vec<u8>,
    authority: String,
    path: &'static str,
    next_stream: u32,
    /// Number of bytes that the server currently accepts.
    window: i64,
    /// Messages that wait for the flow-control window: the stream, the message, and whether it is the last one.
    waiting: VecDeque<(u32, Vec<u8>, bool)>,
    /// Number of bytes read since the last window update.
    unacknowledged: u32,
}

impl Connection {
    pub async fn open(url: &str, path: &'static str) -> io::Result<Connection> {
        let authority = url.trim_start_matches("http://").to_owned();
        let socket = TcpStream::connect(&authority).await?;
        socket.set_nodelay(true)?;
        let mut connection = Connection {
            socket,
            input: BytesMut::new(),
            out: PREFACE.to_vec(),
            authority,
            path,
            next_stream: 1,
            window: WINDOW.into(),
            waiting: VecDeque::new(),
            unacknowledged: 0,
        };
        let setting = [&INITIAL_WINDOW_SIZE.to_be_bytes()[..], &WINDOW_MAX.to_be_bytes()].concat();
        connection.frame(SETTINGS, 0, 0, &setting);
        connection.frame(WINDOW_UPDATE, 0, 0, &(WINDOW_MAX - WINDOW).to_be_bytes());
        Ok(connection)
    }

    fn frame(&mut self, kind: u8, flags: u8, stream: u32, payload: &[u8]) {
        let length = u32::try_from(payload.len()).expect("frames are small").to_be_bytes();
        self.out.extend_from_slice(&length[1..]);
        self.out.extend_from_slice(&[kind, flags]);
        self.out.extend_from_slice(&stream.to_be_bytes());
        self.out.extend_from_slice(payload);
    }

    /// Starts a call with a message. `ends` marks the only message of a call. [`Connection::exchange`] sends it.
    pub fn call(&mut self, message: &[u8], ends: bool) -> u32 {
        let stream = self.next_stream;
        self.next_stream += 2;
        let headers = if stream == 1 { self.first_headers() } else { INDEXED_HEADERS.to_vec() };
        self.frame(HEADERS, END_HEADERS, stream, &headers);
        let length = u32::try_from(message.len()).expect("messages are small").to_be_bytes();
        let framed = [&[0], &length[..], message].concat();
        self.waiting.push_back((stream, framed, ends));
        self.send_waiting();
        stream
    }

    fn send_waiting(&mut self) {
        while let Some((stream, framed, ends)) = self.waiting.pop_front() {
            if self.window < framed.len() as i64 {
                return self.waiting.push_front((stream, framed, ends));
            }
            self.window -= framed.len() as i64;
            self.frame(DATA, if ends { END_STREAM } else { 0 }, stream, &framed);
        }
    }

    /// Headers of the first call, which the server stores in its header table: `:path`, `:authority`, `content-type`,
    /// `te`.
    fn first_headers(&self) -> Vec<u8> {
        let text = |text: &str| [&[u8::try_from(text.len()).expect("below 127")], text.as_bytes()].concat();
        let named = [(0x44, self.path), (0x41, &self.authority[..]), (0x5f, "application/grpc")];
        let named = named.iter().flat_map(|(name, value)| [vec![*name], text(value)].concat());
        let te = [vec![0x40], text("te"), text("trailers")].concat();
        [POST_HTTP.to_vec(), named.collect(), te].concat()
    }

    /// Sends the waiting calls, and waits until data arrives.
    pub async fn exchange(&mut self, incoming: &mut Vec<Incoming>) -> io::Result<()> {
        self.socket.write_all(&self.out).await?;
        self.out.clear();
        self.input.reserve(READ_BYTES);
        if self.socket.read_buf(&mut self.input).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        while let Some(header) = self.input.first_chunk::<FRAME_HEADER_BYTES>() {
            let [high, middle, low, kind, flags, stream @ ..] = *header;
            let length = u32::from_be_bytes([0, high, middle, low]) as usize;
            if self.input.len() < FRAME_HEADER_BYTES + length {
                break;
            }
            self.input.advance(FRAME_HEADER_BYTES);
            let payload = self.input.split_to(length).freeze();
            self.take(kind, flags, u32::from_be_bytes(stream), payload, incoming)?;
        }
        Ok(())
    }

    fn take(
        &mut self,
        kind: u8,
        flags: u8,
        stream: u32,
        payload: Bytes,
        incoming: &mut Vec<Incoming>,
    ) -> io::Result<()> {
        let ends = flags & END_STREAM != 0;
        match kind {
            DATA => {
                self.unacknowledged += u32::try_from(payload.len()).unwrap_or(WINDOW_MAX);
                if self.unacknowledged > WINDOW_MAX / 2 {
                    let read = std::mem::take(&mut self.unacknowledged);
                    self.frame(WINDOW_UPDATE, 0, 0, &read.to_be_bytes());
                }
                incoming.push(Incoming::Data(stream, payload));
            }
            SETTINGS if flags & ACK == 0 => self.frame(SETTINGS, ACK, 0, &[]),
            PING if flags & ACK == 0 => self.frame(PING, ACK, 0, &payload),
            WINDOW_UPDATE if stream == 0 => {
                let more = payload.first_chunk().map_or(0, |more| u32::from_be_bytes(*more));
                self.window += i64::from(more);
                self.send_waiting();
            }
            GOAWAY => return Err(io::ErrorKind::ConnectionAborted.into()),
            _ => {}
        }
        if kind == RST_STREAM || ends && matches!(kind, DATA | HEADERS) {
            incoming.push(Incoming::End(stream));
        }
        Ok(())
    }
}

/// `:method: POST` and `:scheme: http`, from HPACK's static table.
const POST_HTTP: [u8; 2] = [0x83, 0x86];
/// The headers of the first call as references to the server's header table, where the last one comes first.
const INDEXED_HEADERS: [u8; 6] = [0x83, 0x86, 0xc1, 0xc0, 0xbf, 0xbe];

/// Encodes a protobuf field of type bytes.
pub fn field(number: u8, bytes: &[u8]) -> Vec<u8> {
    let mut out = vec![number << 3 | 2];
    let mut length = bytes.len();
    while length >= 0x80 {
        out.push((length & 0x7f) as u8 | 0x80);
        length >>= 7;
    }
    out.push(length as u8);
    out.extend_from_slice(bytes);
    out
}
