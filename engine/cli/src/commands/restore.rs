//! `labkit restore`: returns the running lab to a snapshot, or lists its snapshots.

use std::fs;
use std::path::Path;

use labkit_lab::{Snapshot, text};
use labkit_live::layout::{counted, format_duration};
use labkit_live::protocol::Request;
use labkit_live::{Exit, Failure, Outcome, Screen, Style};
use serde_json::json;

use crate::arguments::RestoreArguments;
use crate::commands::snapshot;
use crate::control::{ask, select_lab};
use crate::daemon::Ready;
use crate::journal::Journals;
use crate::state::State;
use crate::unfinished::describe_end;

pub fn run(screen: &Screen, arguments: &RestoreArguments) -> Outcome {
    let lab = select_lab(&arguments.selector)?;
    if arguments.list {
        return list(screen, &lab.name);
    }
    let file = find_snapshot(&lab.name, &arguments.snapshot)?;
    let ready: Ready = ask(screen, &lab, Request::Restore { file: file.display().to_string() })?;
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
        let text = text!("different result: {trouble}", "결과가 달라진 것: {trouble}");
        screen.print_indented("  ", screen.paint(Style::Yellow, &text));
    }
}

/// Finds the file of a snapshot or of an archived journal.
pub fn find_snapshot(lab: &str, name: &str) -> Result<std::path::PathBuf, Failure> {
    let file = snapshot::file(lab, name)?;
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
    let message = text!("{lab} has no snapshot {name}", "{lab}에는 {name} 스냅샷이 없습니다");
    Err(Failure::usage(message).next(if names.is_empty() {
        text!("run labkit snapshot to create one", "labkit snapshot으로 만드세요")
    } else {
        let names = names.join(", ");
        text!("available snapshots: {names}", "있는 것: {names}")
    }))
}

fn list(screen: &Screen, lab: &str) -> Outcome {
    let state = State::open()?;
    let (found, previous) = (snapshots(&state.snapshots(lab)), Journals::of(&state, lab).all_previous());
    if screen.json {
        let own = found.iter().map(|(name, snapshot)| json!({"snapshot": name, "atMs": snapshot.at_ms}));
        let previous = previous.iter().map(|(name, found)| json!({"snapshot": name, "atMs": found.at_ms}));
        screen.print_json(&json!({"lab": lab, "snapshots": own.chain(previous).collect::<Vec<_>>()}));
        return Ok(Exit::Passed);
    }
    if found.is_empty() {
        screen.print_prose(text!(
            "{lab} has no snapshots yet. Run labkit snapshot to create one.",
            "{lab}의 스냅샷이 아직 없습니다. labkit snapshot으로 만드세요."
        ));
    }
    for (name, snapshot) in &found {
        let (at, count) = (format_duration(snapshot.at_ms), snapshot.steps().len());
        let steps = counted(count, "step");
        let what = text!("{at} into the lab, {steps} done", "시작 후 {at}, 한 일 {count}개");
        screen
            .print_indented("  ", format!("{}: {}", screen.paint(Style::Bold, name), screen.localize(what)));
    }
    for (name, found) in &previous {
        let what = describe_end(lab, found);
        screen
            .print_indented("  ", format!("{}: {}", screen.paint(Style::Bold, name), screen.localize(what)));
    }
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
