//! `labkit restore`: returns the running lab to a snapshot or to an entry of its history, or lists its snapshots.

use std::path::{Path, PathBuf};

use clap::Args;
use labkit_live::protocol::replies::{HistoryView, NamedState, Ready};
use labkit_live::protocol::{Client, requests};
use labkit_live::{LiveLab, Snapshot};
use labkit_screen::layout::format_duration;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::{Text, text};
use labkit_work::{FILE_BYTES_MAX, Work};
use serde::Serialize;

use super::snapshot;
use super::student::is_same_id;
use crate::arguments::LabSelector;
use crate::host::{CommandHost, Store};

#[derive(Debug, Args)]
pub struct RestoreArguments {
    /// Name of a snapshot, an ID from `labkit history`, or the path to a file that you exported from a lab's page.
    #[arg(value_name = "NAME", default_value = "last")]
    pub snapshot: String,
    /// List the running lab's snapshots instead of restoring one.
    #[arg(long)]
    pub list: bool,
    /// Do not ask for confirmation if the file is the work of another student.
    #[arg(long, short)]
    pub yes: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

/// The output of `--list --json`.
#[derive(Serialize)]
struct ListJson<'a> {
    lab: &'a str,
    snapshots: &'a [NamedState],
}

/// Restores a snapshot or an exported file, or else the entry of the history that has this name.
pub async fn run(screen: &Screen, host: &dyn CommandHost, arguments: &RestoreArguments) -> Outcome {
    let RestoreArguments { snapshot: name, selector, .. } = arguments;
    let lab = host.lab(selector);
    let store = &*host.store(selector)?;
    let mut file = find(store, name);
    if file.is_some() && is_superseded_by_history(store, name, &lab.ask(requests::History {}).await?) {
        file = None;
    }
    let Some(file) = file else {
        // Report a missing path or an invalid name here, because the lab would only look for it in its history.
        snapshot::file(store, name)?;
        return Ok(print_move(screen, lab.ask(requests::Return { to: name.to_owned() }).await?, None));
    };
    if !arguments.yes {
        let student = lab.ask(requests::Student { id: None }).await?.id;
        confirm_author(screen, host, store, name, student.as_deref()).await?;
    }
    let ready = lab.ask(requests::Restore { file: file.display().to_string() }).await?;
    Ok(print_move(screen, ready, Some(text!("Restored the snapshot {name}. Your terminals keep working."))))
}

/// Warns if `name` is an export of another student, and fails unless the user confirms it.
pub async fn confirm_author(
    screen: &Screen,
    host: &dyn CommandHost,
    store: &dyn Store,
    name: &str,
    student: Option<&str>,
) -> Result<(), Failure> {
    let Some(student) = student else { return Ok(()) };
    let Some(author) = author_of_export(host, store, name) else { return Ok(()) };
    if is_same_id(&author, student) {
        return Ok(());
    }
    let author = author.escape_debug().to_string();
    screen.warn(text!("{name} is the work of {author}, but your student ID is {student}"));
    let consequence = text!(
        "Restored work becomes a part of yours and can be submitted in your name. You cannot remove it again."
    );
    screen.print_error(screen.wrap("", consequence).join("\n"));
    if host.confirm(&text!("Is this your work?")).await? {
        return Ok(());
    }
    Err(Failure::failed(text!("nothing was restored")))
}

/// Returns the student ID in an exported file. A snapshot has none. Errors are left to the lab, which reports them when it
/// restores the file.
fn author_of_export(host: &dyn CommandHost, store: &dyn Store, name: &str) -> Option<String> {
    let bytes = host.read_file(&find(store, name)?, FILE_BYTES_MAX).ok()??;
    let parsed = Work::parse(&bytes).ok()?;
    parsed.work.journal::<Snapshot>(parsed.version).ok()?.header.student
}

/// Whether the history has another state under the name of a snapshot's file. It can be from another computer.
fn is_superseded_by_history(store: &dyn Store, name: &str, history: &HistoryView) -> bool {
    if is_attempt(history, name) {
        return true;
    }
    let Some(recorded) = history.snapshots.iter().find(|state| state.name == name) else { return false };
    snapshot_files(store, history).any(|file| file.name == name && file.at_ms != recorded.at_ms)
}

fn is_attempt(history: &HistoryView, name: &str) -> bool {
    history.previous.iter().any(|attempt| attempt.name == name)
}

/// Prints the reply to a move in the history. `headline` replaces the lab's own description of it.
pub(super) fn print_move(screen: &Screen, ready: Option<Ready>, headline: Option<Text>) -> Exit {
    // The workstation restarts with the lab.
    let Some(ready) = ready else { return Exit::Passed };
    if screen.json {
        screen.print_json(&ready);
        return Exit::Passed;
    }
    if let Some(headline) = headline.or_else(|| ready.moved.as_ref()?.notes().into_iter().next()) {
        screen.print_prose(headline);
    }
    print_differences(screen, &ready);
    print_consequences(screen, &ready);
    Exit::Passed
}

/// Prints the lab's notes on what a move in the history means for the student's work.
pub(super) fn print_consequences(screen: &Screen, ready: &Ready) {
    for note in ready.moved.iter().flat_map(|moved| moved.consequences()) {
        screen.print_prose(note);
    }
}

/// Prints the steps that had another result than in the snapshot.
pub fn print_differences(screen: &Screen, ready: &Ready) {
    for trouble in &ready.trouble {
        let text = LiveLab::different_result(trouble);
        screen.print_indented("  ", screen.paint(Style::Yellow, &text));
    }
}

/// Finds the file of a snapshot, or an exported file. Any other name can only be in the history.
pub fn find(store: &dyn Store, name: &str) -> Option<PathBuf> {
    let snapshot = snapshot::file(store, name).ok().and_then(|file| store.locate(&file));
    snapshot.or_else(|| store.locate(Path::new(name)))
}

/// Lists the snapshots, and then the earlier attempts.
pub async fn list(screen: &Screen, lab: &dyn Client, store: &dyn Store) -> Outcome {
    let history = lab.ask(requests::History {}).await?;
    let lab = store.lab_name();
    let snapshots = snapshots(store, &history);
    if snapshots.is_empty() && !screen.json {
        screen.print_prose(text!("{lab} has no snapshots yet. Run labkit snapshot to create one."));
    }
    let all = [snapshots, history.previous].concat();
    if screen.json {
        screen.print_json(&ListJson { lab, snapshots: &all });
        return Ok(Exit::Passed);
    }
    for NamedState { name, at_ms, steps: count, points } in all {
        let at = format_duration(at_ms);
        let mut parts =
            vec![text!("{at} into the lab, {count} step done" | "{at} into the lab, {count} steps done")];
        parts.extend(points.zip(history.points_max).map(|(points, max)| text!("{points}/{max} points")));
        let description = screen.localize(Text::joined(&parts, ", "));
        screen.print_indented("  ", format!("{}: {description}", screen.paint(Style::Bold, name)));
    }
    Ok(Exit::Passed)
}

/// Returns the readable snapshot files and the snapshots in the history, sorted by name.
fn snapshots(store: &dyn Store, history: &HistoryView) -> Vec<NamedState> {
    let mut found = history.snapshots.clone();
    found.extend(snapshot_files(store, history).filter(|file| !is_attempt(history, &file.name)));
    found.sort_by(|one, other| one.name.cmp(&other.name));
    found.dedup_by(|later, first| later.name == first.name);
    found
}

/// Describes the snapshots in the store. Files that are not snapshots are skipped, because they cannot be restored.
fn snapshot_files(store: &dyn Store, history: &HistoryView) -> impl Iterator<Item = NamedState> {
    store.read_folder(&store.snapshot_folder()).into_iter().filter_map(|(file, bytes)| {
        let name = file.strip_suffix(".json")?.to_owned();
        let snapshot: Snapshot = serde_json::from_slice(&bytes).ok()?;
        let points = history.points_max.and(Some(snapshot.points_of_ended_tasks()));
        Some(NamedState { name, at_ms: snapshot.at_ms, steps: snapshot.steps().len(), points })
    })
}
