//! `labkit snapshot`: saves the state of the running lab.

use std::path::PathBuf;

use clap::Args;
use labkit_live::Snapshot;
use labkit_live::protocol::{Client, requests};
use labkit_screen::layout::format_duration;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::text;
use serde::Serialize;

use crate::arguments::LabSelector;
use crate::host::Store;

/// Maximum length of a snapshot's name. It is used as a file name.
const NAME_MAX: usize = 100;

#[derive(Debug, Args)]
pub struct SnapshotArguments {
    /// Name of the snapshot. An existing snapshot with the same name is overwritten.
    #[arg(value_name = "NAME", default_value = "last")]
    pub snapshot: String,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(screen: &Screen, lab: &dyn Client, store: &dyn Store, name: &str) -> Outcome {
    let file = file(store, name)?;
    let snapshot = lab.ask(requests::Snapshot { name: Some(name.to_owned()) }).await?;
    let content = serde_json::to_value(&snapshot).expect("a snapshot is plain data");
    store.write_private(&file, &content.to_string())?;
    print(screen, name, &file.to_string_lossy(), &snapshot);
    Ok(Exit::Passed)
}

/// Returns the file of a snapshot. Fails if the name is invalid.
pub(super) fn file(store: &dyn Store, name: &str) -> Result<PathBuf, Failure> {
    let is_plain = |c: char| c.is_alphanumeric() || matches!(c, '-' | '_' | '.');
    if name.is_empty() || name.len() > NAME_MAX || name.starts_with('.') || !name.chars().all(is_plain) {
        let message = text!("`{name}` is not a valid snapshot name");
        let next = text!("use letters, digits, dashes and dots: labkit snapshot before-the-crash");
        return Err(Failure::usage(message).next(next));
    }
    Ok(store.snapshot_folder().join(format!("{name}.json")))
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsonOutput<'a> {
    lab: &'a str,
    snapshot: &'a str,
    file: &'a str,
    at_ms: u64,
}

fn print(screen: &Screen, name: &str, file: &str, snapshot: &Snapshot) {
    if screen.json {
        return screen.print_json(&JsonOutput {
            lab: &snapshot.lab,
            snapshot: name,
            file,
            at_ms: snapshot.at_ms,
        });
    }
    let at = format_duration(snapshot.at_ms);
    let count = snapshot.steps().len();
    screen.print_prose(text!(
        "Saved as {name}: {at} into the lab, {count} step done."
            | "Saved as {name}: {at} into the lab, {count} steps done."
    ));
    let restore = match name {
        "last" => "labkit restore".to_owned(),
        name => format!("labkit restore {name}"),
    };
    screen.print(text!("To restore it: {restore}"));
}
