//! Stores the report of the last run in the state folder, for `labkit timeline`.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

use labkit_lab::{Report, StoreHistory};

use crate::failure::Failure;
use crate::state::State;

/// Replaces the stored report and the store's history. Errors are ignored, because the report is only a convenience.
pub fn store(report: &Report, history: Option<&StoreHistory>) {
    let Ok(state) = State::open() else { return };
    let put = |path: PathBuf, bytes: Option<Vec<u8>>| {
        let mut fresh = tempfile::NamedTempFile::new_in(path.parent()?).ok()?;
        fresh.write_all(&bytes?).ok()?;
        fresh.persist(path).ok()
    };
    // Without this, a failed write would leave the history of an earlier run beside the new report.
    let _ = fs::remove_file(state.last_store_file());
    put(state.last_run_file(), Some(report.to_compact_json()));
    put(state.last_store_file(), history.map(StoreHistory::to_compact_json));
}

/// Returns the history of the store in the last run, if it was recorded.
pub fn history() -> Result<Option<StoreHistory>, Failure> {
    read_from(&State::open()?.last_store_file(), StoreHistory::from_json)
}

/// Returns the report of the last run, if there was one.
pub fn read() -> Result<Option<Report>, Failure> {
    read_from(&State::open()?.last_run_file(), Report::from_json)
}

fn read_from<T>(path: &Path, parse: fn(&[u8]) -> serde_json::Result<T>) -> Result<Option<T>, Failure> {
    match fs::read(path) {
        Ok(bytes) => parse(&bytes).map(Some).map_err(|error| {
            let message = format!("the record of the last run, {}, cannot be read: {error}", path.display());
            Failure::usage(message).next("labkit run LAB writes it anew")
        }),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(Failure::file("read the last run in", path, &error)),
    }
}
