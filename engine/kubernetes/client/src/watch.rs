//! The events of a watch request.

use std::fmt;
use std::pin::Pin;
use std::sync::Arc;

use bytes::Bytes;
use futures::{Stream, StreamExt};
use labkit_api::{Object, Status};
use labkit_sim::RecordId;
use serde::Deserialize;
use serde_json::value::RawValue;

use crate::client::{Error, parse};
use crate::service::{Chunk, WatchEventInfo};

/// The type of a watch event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WatchEventKind {
    Added,
    Modified,
    Deleted,
    /// The client has received all changes up to the object's resource version.
    Bookmark,
}

/// A watch event. Its cause is the trace record that delivered it.
#[derive(Debug, Clone)]
pub struct WatchEvent {
    pub kind: WatchEventKind,
    pub object: Object,
    pub cause: Option<RecordId>,
}

/// A watch event whose object is not parsed yet.
pub(crate) struct RawEvent {
    pub kind: WatchEventKind,
    pub object: Bytes,
    pub note: Option<Arc<WatchEventInfo>>,
    pub cause: Option<RecordId>,
}

/// A watch. It ends when the server closes it or is killed. The client can then start a new watch from the last version
/// it received.
pub struct WatchStream {
    chunks: Pin<Box<dyn Stream<Item = Chunk> + Send>>,
}

impl fmt::Debug for WatchStream {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("WatchStream")
    }
}

impl WatchStream {
    pub(crate) fn new(chunks: Pin<Box<dyn Stream<Item = Chunk> + Send>>) -> WatchStream {
        WatchStream { chunks }
    }

    /// Returns the next event. An ERROR event becomes an [`Error::Api`], such as "too old resource version".
    pub async fn next(&mut self) -> Option<Result<WatchEvent, Error>> {
        let raw = self.next_raw().await?;
        Some(raw.and_then(|raw| {
            let object = parse(&raw.object)?;
            Ok(WatchEvent { kind: raw.kind, object, cause: raw.cause })
        }))
    }

    pub(crate) async fn next_raw(&mut self) -> Option<Result<RawEvent, Error>> {
        let chunk = self.chunks.next().await?;
        Some(parse_event(chunk))
    }
}

/// Returns the type and the object of an event.
fn split(line: &[u8]) -> Result<(&[u8], &[u8]), Error> {
    #[derive(Deserialize)]
    struct Line<'a> {
        r#type: &'a str,
        #[serde(borrow)]
        object: &'a RawValue,
    }
    // A line in the server's own format is split without parsing the object.
    let cut = || {
        let rest = line.strip_prefix(br#"{"type":""#)?.strip_suffix(b"}\n")?;
        let (kind, rest) = rest.split_at(rest.iter().position(|byte| *byte == b'"')?);
        Some((kind, rest.strip_prefix(br#"","object":"#)?))
    };
    cut().map_or_else(
        || parse(line).map(|line: Line| (line.r#type.as_bytes(), line.object.get().as_bytes())),
        Ok,
    )
}

fn parse_event(Chunk { bytes, cause, note }: Chunk) -> Result<RawEvent, Error> {
    let (kind, object) = split(&bytes)?;
    let kind = match &*String::from_utf8_lossy(kind) {
        "ADDED" => WatchEventKind::Added,
        "MODIFIED" => WatchEventKind::Modified,
        "DELETED" => WatchEventKind::Deleted,
        "BOOKMARK" => WatchEventKind::Bookmark,
        "ERROR" => {
            let status: Status = parse(object)?;
            return Err(Error::Api(Box::new(status)));
        }
        other => return Err(Error::Malformed(format!("watch event of type {other}"))),
    };
    Ok(RawEvent { kind, object: bytes.slice_ref(object), note, cause })
}
