//! `labkit restore`: returns the running lab to a snapshot, or lists its snapshots.

use std::fs;
use std::path::Path;

use labkit_lab::{Snapshot, text};
use labkit_live::arguments::RestoreArguments;
use labkit_live::commands::snapshot::{not_found, print_list};
use labkit_live::protocol::replies::Ready;
use labkit_live::protocol::requests;
use labkit_live::{Exit, Failure, LiveLab, Outcome, Screen, Style};

use crate::commands::snapshot;
use crate::control::{ask, select_lab};
use crate::journal::Journals;
use crate::state::State;
use crate::unfinished::describe_end;

pub fn run(screen: &Screen, arguments: &RestoreArguments) -> Outcome {
    let lab = select_lab(&arguments.selector)?;
    if arguments.list {
        return list(screen, &lab.name);
    }
    let file = find_snapshot(&lab.name, &arguments.snapshot)?;
    let ready = ask(screen, &lab, requests::Restore { file: file.display().to_string() })?;
    let Some(ready) = ready else { return Ok(Exit::Passed) };
    if screen.json {
        screen.print_json(&ready);
        return Ok(Exit::Passed);
    }
    let name = &arguments.snapshot;
    screen.print_prose(text!(
        "Restored the snapshot {name}. Your terminals keep working.",
        "스냅샷 {name}(으)로 돌아갔습니다. 열어 둔 터미널을 계속 쓸 수 있습니다."
    ));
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
pub fn find_snapshot(lab: &str, name: &str) -> Result<std::path::PathBuf, Failure> {
    let exported = || fs::canonicalize(name).ok().filter(|file| file.is_file());
    let file = match snapshot::file(lab, name) {
        Ok(file) => file,
        Err(failure) => return exported().ok_or(failure),
    };
    if file.is_file() {
        return Ok(file);
    }
    let state = State::open()?;
    let previous = Journals::of(&state, lab).all_previous();
    if let Some((_, found)) = previous.iter().find(|(own, _)| own == name) {
        return Ok(found.file.clone());
    }
    let own = snapshots(&state.snapshots(lab)).into_iter().map(|(name, _)| name);
    let names: Vec<String> = own.chain(previous.into_iter().map(|(name, _)| name)).collect();
    exported().ok_or_else(|| not_found(lab, name, &Vec::from_iter(names.iter().map(String::as_str))))
}

fn list(screen: &Screen, lab: &str) -> Outcome {
    let state = State::open()?;
    let previous = Journals::of(&state, lab).all_previous().into_iter();
    let previous: Vec<_> =
        previous.map(|(name, found)| (name, found.at_ms, describe_end(lab, &found))).collect();
    print_list(screen, lab, &snapshots(&state.snapshots(lab)), &previous);
    Ok(Exit::Passed)
}

/// Returns the readable snapshots in a folder, sorted by name.
fn snapshots(folder: &Path) -> Vec<(String, Snapshot)> {
    let read = |path: &Path| {
        let name = path.file_name()?.to_str()?.strip_suffix(".json")?.to_owned();
        Some((name, serde_json::from_slice(&fs::read(path).ok()?).ok()?))
    };
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let mut found: Vec<(String, Snapshot)> = entries.filter_map(|entry| read(&entry.path())).collect();
    found.sort_by(|(one, _), (other, _)| one.cmp(other));
    found
}
