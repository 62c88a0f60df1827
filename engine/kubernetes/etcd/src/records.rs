//! Reads the store's most frequent messages from the trace, without converting them to JSON.

use bytes::Bytes;
use labkit_sim::Record;

use crate::payload::{Field, Message};

/// Whether a record is an AppendEntries without entries, which only updates the commit index.
pub fn is_commit_update(record: &Record) -> bool {
    matches!(record.payload_as(), Some(Message::AppendEntries { entries: 0, .. }))
}

/// Returns the term of an AppendEntries, or of a response that accepts one.
pub fn replication_term(record: &Record) -> Option<u64> {
    match record.payload_as()? {
        Message::AppendEntries { term, .. } | Message::AppendEntriesResponse { term, success: true, .. } => {
            Some(*term)
        }
        _ => None,
    }
}

/// Returns the type, the key and the revision of each event, if the record is a WatchResponse.
pub fn watch_events(record: &Record) -> &[(&'static str, Bytes, i64)] {
    let Some(Message::Response { fields, .. }) = record.payload_as() else { return &[] };
    let events = fields.iter().find_map(|(_, field)| match field {
        Field::Events(events) => Some(events.as_slice()),
        _ => None,
    });
    events.unwrap_or_default()
}
