//! Keeps each member's record of misses and reviews, so that it follows them to other computers. Nothing grades it.

use std::fs;
use std::io::ErrorKind;

use labkit_files::append_lines;
use labkit_practice::record::{RECORD_FILE, Record};
use labkit_text::text;
use warp::http::StatusCode;

use crate::refusal::Refusal;
use crate::room::Room;
use crate::session::Session;

/// Maximum size of a record, in bytes. That is about 20,000 events.
const RECORD_BYTES_MAX: usize = 2 << 20;

impl Room {
    /// Adds a computer's lines, and returns all that the server has.
    pub(crate) fn exchange_record(&self, session: &Session, lines: &[u8]) -> Result<String, Refusal> {
        let file = session.member.folder(self.folder.path()).join(RECORD_FILE);
        let mut stored = Record::default();
        match fs::read(&file) {
            Ok(stored_lines) => _ = stored.merge(&stored_lines),
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => return Err(error.into()),
        }
        let mut record = stored.clone();
        record.merge(lines);
        let all = record.to_text();
        if all.len() > RECORD_BYTES_MAX {
            return Err(Refusal::new(StatusCode::PAYLOAD_TOO_LARGE, text!("The record is too large.")));
        }
        append_lines(&file, &record.missing_from(&stored))?;
        Ok(all)
    }
}
