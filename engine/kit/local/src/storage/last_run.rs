//! Stores the report of the last run in the state folder, for `labkit timeline`.

use std::fs;
use std::path::{Path, PathBuf};

use async_trait::async_trait;
use labkit_files::{Access, replace};
use labkit_live::protocol::{Client, Request, TypedRequest};
use labkit_reports::report::Report;
use labkit_reports::store_history::StoreHistory;
use labkit_screen::{Failure, cannot_read};
use labkit_text::{Text, text};
use serde_json::Value;

use crate::storage::state::State;

/// Replaces the stored report and the store's history. Errors are ignored, because the report is only a convenience.
pub fn store(report: &Report, history: Option<&StoreHistory>) {
    let Ok(state) = State::open() else { return };
    // Without this, a failed write would leave the history of an earlier run beside the new report.
    let _ = store_files(&state).map(fs::remove_file);
    let _ = replace(&state.last_run_file(), report.to_compact_json(), Access::Private);
    if let Some(history) = history {
        let _ = replace(&state.last_store_file(), history.encode(), Access::Private);
    }
}

/// Returns the file with the store's history, and its name in earlier releases.
fn store_files(state: &State) -> [PathBuf; 2] {
    [state.last_store_file(), state.last_store_file().with_extension("json")]
}

/// Answers the requests of `labkit timeline` from the stored files.
pub struct LastRun;

#[async_trait]
impl Client for LastRun {
    async fn send(&self, request: Request) -> Result<Value, Failure> {
        let state = State::open()?;
        match request {
            Request::Timeline(request) => {
                let missing = text!("no lab is running, and there is no previous run");
                let report = read(&state.last_run_file(), |json| Ok(Report::from_json(json)?), missing)?;
                Ok(request.reply(Report { timeline: request.query.filter(report.timeline), ..report }))
            }
            Request::Past(request) => {
                let past = read_store(&state)?.at_revision(request.revision, request.object.as_ref());
                Ok(request.reply(past.map_err(|error| Failure::usage(error).next("labkit timeline --last"))?))
            }
            Request::CustomKinds(request) if store_files(&state).iter().any(|file| file.exists()) => {
                Ok(request.reply(read_store(&state)?.custom_kinds()))
            }
            Request::CustomKinds(request) => Ok(request.reply(Vec::new())),
            request => Err(Failure::bug(format!("the last run cannot answer {request:?}"))),
        }
    }
}

fn read_store(state: &State) -> Result<StoreHistory, Failure> {
    let missing = text!("no lab is running, and the last run did not record its store");
    let [file, earlier] = store_files(state);
    read(if earlier.exists() { &earlier } else { &file }, StoreHistory::decode, missing)
}

fn read<T>(path: &Path, parse: fn(&[u8]) -> std::io::Result<T>, missing: Text) -> Result<T, Failure> {
    let next = text!("labkit shell LAB, or labkit run LAB --solution");
    match fs::read(path).and_then(|bytes| parse(&bytes)) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Err(Failure::usage(missing).next(next)),
        read => read.map_err(|error| cannot_read(path, &error).next(next)),
    }
}
