//! `labkit snapshot` and `labkit restore`: the names and descriptions of the snapshots that the host stores.

use labkit_lab::{Snapshot, Text, text};
use serde_json::json;

use crate::failure::Failure;
use crate::layout::{counted, format_duration};
use crate::screen::{Screen, Style};

/// Maximum length of a snapshot's name. It is used as a file name.
const NAME_MAX: usize = 100;

pub fn check_name(name: &str) -> Result<(), Failure> {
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
    Ok(())
}

pub fn print_saved(screen: &Screen, name: &str, file: &str, snapshot: &Snapshot) {
    if screen.json {
        return screen.print_json(
            &json!({"lab": snapshot.lab, "snapshot": name, "file": file, "atMs": snapshot.at_ms}),
        );
    }
    let (at, count) = (format_duration(snapshot.at_ms), snapshot.steps().len());
    let steps = counted(count, "step");
    screen.print_prose(text!(
        "Saved as {name}: {at} into the lab, {steps} done.",
        "스냅샷 {name}에 저장했습니다: 실습 시작 후 {at}, 한 일 {count}개."
    ));
    let restore = match name {
        "last" => "labkit restore".to_owned(),
        name => format!("labkit restore {name}"),
    };
    screen.print(text!("To restore it: {restore}", "되돌리기: {restore}"));
}

/// `names` are the snapshots that exist.
pub fn not_found(lab: &str, name: &str, names: &[&str]) -> Failure {
    let message = text!("{lab} has no snapshot {name}", "{lab}에는 {name} 스냅샷이 없습니다");
    Failure::usage(message).next(match names.join(", ").as_str() {
        "" => text!("run labkit snapshot to create one", "labkit snapshot으로 만드세요"),
        names => text!("available snapshots: {names}", "있는 것: {names}"),
    })
}

/// Lists snapshots by name. `journals` has the name, the lab time and a description of each archived journal.
pub fn print_list(
    screen: &Screen,
    lab: &str,
    snapshots: &[(String, Snapshot)],
    journals: &[(String, u64, Text)],
) {
    let described = snapshots.iter().map(|(name, snapshot)| {
        let (at, count) = (format_duration(snapshot.at_ms), snapshot.steps().len());
        let steps = counted(count, "step");
        (
            name.clone(),
            snapshot.at_ms,
            text!("{at} into the lab, {steps} done", "시작 후 {at}, 한 일 {count}개"),
        )
    });
    let all = described.chain(journals.iter().cloned());
    if screen.json {
        let all: Vec<_> = all.map(|(name, at_ms, _)| json!({"snapshot": name, "atMs": at_ms})).collect();
        return screen.print_json(&json!({"lab": lab, "snapshots": all}));
    }
    if snapshots.is_empty() {
        screen.print_prose(text!(
            "{lab} has no snapshots yet. Run labkit snapshot to create one.",
            "{lab}의 스냅샷이 아직 없습니다. labkit snapshot으로 만드세요."
        ));
    }
    for (name, _, description) in all {
        let (name, description) = (screen.paint(Style::Bold, name), screen.localize(description));
        screen.print_indented("  ", format!("{name}: {description}"));
    }
}
