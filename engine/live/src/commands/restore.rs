//! `labkit restore`: returns the running lab to a snapshot, or lists its snapshots.

use std::path::{Path, PathBuf};

use clap::Args;
use labkit_lab::{Snapshot, text};
use serde_json::json;

use super::{SavedState, Store, snapshot};
use crate::arguments::LabSelector;
use crate::failure::{Exit, Failure, Outcome};
use crate::lab::LiveLab;
use crate::layout::format_duration;
use crate::protocol::replies::Ready;
use crate::protocol::{Client, requests};
use crate::screen::{Screen, Style};

#[derive(Debug, Args)]
pub struct RestoreArguments {
    /// Name of the snapshot to restore, or the path to a file that you exported from a lab's page.
    #[arg(value_name = "NAME", default_value = "last")]
    pub snapshot: String,
    /// List the running lab's snapshots instead of restoring one.
    #[arg(long)]
    pub list: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(screen: &Screen, lab: &dyn Client, store: &dyn Store, name: &str) -> Outcome {
    let file = find(store, name)?.display().to_string();
    let ready = lab.ask(requests::Restore { file }).await?;
    // The workstation restarts with the lab.
    let Some(ready) = ready else { return Ok(Exit::Passed) };
    if screen.json {
        screen.print_json(&ready);
        return Ok(Exit::Passed);
    }
    screen.print_prose(text!("Restored the snapshot {name}. Your terminals keep working."));
    print_differences(screen, &ready);
    Ok(Exit::Passed)
}

/// Prints the steps that had another result than in the snapshot.
pub fn print_differences(screen: &Screen, ready: &Ready) {
    for trouble in &ready.trouble {
        let text = LiveLab::different_result(trouble);
        screen.print_indented("  ", screen.paint(Style::Yellow, &text));
    }
}

/// Finds the file of a snapshot or of an archived journal. Any other name is the path of an exported file.
pub fn find(store: &dyn Store, name: &str) -> Result<PathBuf, Failure> {
    let exported = store.locate(Path::new(name));
    let file = match snapshot::file(store, name) {
        Ok(file) => file,
        Err(failure) => return exported.ok_or(failure),
    };
    let archived = || Some(store.archived_journals().into_iter().find(|saved| saved.name == name)?.file);
    store.locate(&file).or_else(archived).or(exported).ok_or_else(|| not_found(store, name))
}

fn not_found(store: &dyn Store, name: &str) -> Failure {
    let lab = store.lab_name();
    let all = snapshots(store).into_iter().chain(store.archived_journals());
    let message = text!("{lab} has no snapshot {name}");
    Failure::usage(message).next(match Vec::from_iter(all.map(|saved| saved.name)).join(", ").as_str() {
        "" => text!("run labkit snapshot to create one"),
        names => text!("available snapshots: {names}"),
    })
}

/// Lists the snapshots, and then the archived journals.
pub fn list(screen: &Screen, store: &dyn Store) -> Outcome {
    let (lab, snapshots) = (store.lab_name(), snapshots(store));
    if snapshots.is_empty() && !screen.json {
        screen.print_prose(text!("{lab} has no snapshots yet. Run labkit snapshot to create one."));
    }
    let all = snapshots.into_iter().chain(store.archived_journals());
    if screen.json {
        let all: Vec<_> = all.map(|saved| json!({"snapshot": saved.name, "atMs": saved.at_ms})).collect();
        screen.print_json(&json!({"lab": lab, "snapshots": all}));
        return Ok(Exit::Passed);
    }
    for SavedState { name, description, .. } in all {
        let (name, description) = (screen.paint(Style::Bold, name), screen.localize(description));
        screen.print_indented("  ", format!("{name}: {description}"));
    }
    Ok(Exit::Passed)
}

/// Returns the readable snapshots, sorted by name.
fn snapshots(store: &dyn Store) -> Vec<SavedState> {
    let folder = store.snapshot_folder();
    let parse = |(file, bytes): (String, Vec<u8>)| {
        let name = file.strip_suffix(".json")?.to_owned();
        let snapshot: Snapshot = serde_json::from_slice(&bytes).ok()?;
        let (at, count) = (format_duration(snapshot.at_ms), snapshot.steps().len());
        let description =
            text!("{at} into the lab, {count} step done" | "{at} into the lab, {count} steps done");
        Some(SavedState { name, file: folder.join(file), at_ms: snapshot.at_ms, description })
    };
    let mut found: Vec<SavedState> = store.read_folder(&folder).into_iter().filter_map(parse).collect();
    found.sort_by(|one, other| one.name.cmp(&other.name));
    found
}
