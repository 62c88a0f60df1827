//! `labkit snapshot`: saves the state of the running lab.

use std::path::PathBuf;

use labkit_live::arguments::SnapshotArguments;
use labkit_live::commands::snapshot::{check_name, print_saved};
use labkit_live::protocol::requests;
use labkit_live::{Exit, Failure, Outcome, Screen};

use crate::control::{ask, select_lab};
use crate::files::{cannot_write, create_parent, write_atomically};
use crate::state::State;

pub fn run(screen: &Screen, arguments: &SnapshotArguments) -> Outcome {
    let lab = select_lab(&arguments.selector)?;
    let path = file(&lab.name, &arguments.snapshot)?;
    let snapshot = ask(screen, &lab, requests::Snapshot {})?;
    let bytes = serde_json::to_vec(&snapshot).expect("a snapshot is plain data");
    create_parent(&path)
        .and_then(|()| write_atomically(&path, &bytes, 0o600))
        .map_err(|error| cannot_write(&path, &error))?;
    print_saved(screen, &arguments.snapshot, &path.to_string_lossy(), &snapshot);
    Ok(Exit::Passed)
}

/// Returns the file of a snapshot. Fails if the name is invalid.
pub fn file(lab: &str, name: &str) -> Result<PathBuf, Failure> {
    check_name(name)?;
    Ok(State::open()?.snapshots(lab).join(format!("{name}.json")))
}
