//! `labkit snapshot`: saves the state of the running lab.

use std::path::PathBuf;

use labkit_lab::{Snapshot, text};
use labkit_live::layout::{counted, format_duration};
use labkit_live::protocol::Request;
use labkit_live::{Exit, Failure, Outcome, Screen};
use serde_json::json;

use crate::arguments::SnapshotArguments;
use crate::control::{ask, select_lab};
use crate::files::{cannot_write, create_parent, write_atomically};
use crate::state::State;

/// Maximum length of a snapshot's name. It is used as a file name.
const NAME_MAX: usize = 100;

pub fn run(screen: &Screen, arguments: &SnapshotArguments) -> Outcome {
    let lab = select_lab(&arguments.selector)?;
    let path = file(&lab.name, &arguments.snapshot)?;
    let snapshot: Snapshot = ask(screen, &lab, Request::Snapshot {})?;
    let bytes = serde_json::to_vec(&snapshot).expect("a snapshot is plain data");
    create_parent(&path)
        .and_then(|()| write_atomically(&path, &bytes, 0o600))
        .map_err(|error| cannot_write(&path, &error))?;
    let name = &arguments.snapshot;
    if screen.json {
        screen.print_json(&json!({"lab": lab.name, "snapshot": name, "file": path, "atMs": snapshot.at_ms}));
        return Ok(Exit::Passed);
    }
    let (at, count) = (format_duration(snapshot.at_ms), snapshot.steps().len());
    let steps = counted(count, "step");
    screen.print_prose(text!(
        "Saved as {name}: {at} into the lab, {steps} done.",
        "스냅샷 {name}에 저장했습니다: 실습 시작 후 {at}, 한 일 {count}개."
    ));
    let restore = match name.as_str() {
        "last" => "labkit restore".to_owned(),
        name => format!("labkit restore {name}"),
    };
    screen.print(text!("To restore it: {restore}", "되돌리기: {restore}"));
    Ok(Exit::Passed)
}

/// Returns the file of a snapshot. Fails if the name is invalid.
pub fn file(lab: &str, name: &str) -> Result<PathBuf, Failure> {
    let is_plain = |c: char| c.is_alphanumeric() || matches!(c, '-' | '_' | '.');
    if name.is_empty() || name.len() > NAME_MAX || name.starts_with('.') || !name.chars().all(is_plain) {
        let message =
            text!("`{name}` is not a valid snapshot name", "`{name}`은(는) 스냅샷 이름이 될 수 없습니다");
        let next = text!(
            "use letters, digits, dashes and dots: labkit snapshot before-the-crash",
            "이름에는 글자, 숫자, 대시, 점을 쓸 수 있습니다: labkit snapshot before-the-crash"
        );
        return Err(Failure::usage(message).next(next));
    }
    Ok(State::open()?.snapshots(lab).join(format!("{name}.json")))
}
