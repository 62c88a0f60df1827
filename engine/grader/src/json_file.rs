//! Reads the JSON files that labkit has stored.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::Path;

use serde::de::DeserializeOwned;

/// Returns `None` if there is no such file. An error names it.
pub fn read_json<T: DeserializeOwned>(path: &Path) -> io::Result<Option<T>> {
    let named = |error: &dyn std::fmt::Display| io::Error::other(format!("{}: {error}", path.display()));
    match fs::read(path) {
        Ok(bytes) => serde_json::from_slice(&bytes).map(Some).map_err(|error| named(&error)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(named(&error)),
    }
}

/// Returns `None` if the file is missing or has another format.
pub(crate) fn read_if_valid<T: DeserializeOwned>(path: &Path) -> Option<T> {
    read_json(path).ok().flatten()
}
