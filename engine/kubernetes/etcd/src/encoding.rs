//! Encodes values for the log and for snapshots.

use serde::Serialize;

/// Appends a value in postcard's format. `postcard::to_extend` would copy it byte by byte.
pub(crate) fn append(out: &mut Vec<u8>, value: &impl Serialize) {
    *out = postcard::serialize_with_flavor(value, std::mem::take(out)).expect("our own types can be written");
}
