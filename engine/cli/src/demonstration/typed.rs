//! Notes the commands of the built-in kubectl during a demonstration, so that the solution shows them as they were typed.

use std::fs::{self, OpenOptions};
use std::io::Write;
use std::path::Path;

use labkit_commands::arguments::LabSelector;
use labkit_draft::Typed;
use labkit_live::protocol::requests;
use labkit_local::daemon::{ask_if_running, json_line};
use labkit_local::storage::environment::variable;
use labkit_local::storage::running::find_cluster;
use labkit_local::storage::{LAB_VARIABLE, LabState, State};
use labkit_notation::document::decode;
use labkit_steps::TimedStep;

use super::Stage;
use crate::control::block_on;

/// Runs a command of kubectl, notes it during a demonstration, and returns its exit code.
///
/// A failure to note it is ignored: the draft then has the command's requests instead.
pub fn noting(arguments: &[String], run: impl FnOnce() -> i32) -> i32 {
    let Some((stage, lab)) = demonstration() else { return run() };
    let read = |name: &str| Some((name.to_owned(), decode(name, &fs::read(name).ok()?).ok()?));
    let files = Typed::file_names(arguments)
        .into_iter()
        .filter(|name| Path::new(name).is_file())
        .filter_map(read)
        .collect();
    let before = steps(&lab).len();
    let code = run();
    let steps: Vec<_> = steps(&lab).into_iter().skip(before).collect();
    if code == 0 && !steps.is_empty() {
        let line = json_line(&Typed { arguments: arguments.to_vec(), files, steps });
        let opened = OpenOptions::new().append(true).create(true).open(stage.typed_file());
        let _ = opened.and_then(|mut file| file.write_all(&line));
    }
    code
}

/// Returns the demonstration that kubectl connects to: that of this terminal, or else the only running lab.
fn demonstration() -> Option<(Stage, LabState)> {
    let name = match variable(LAB_VARIABLE) {
        None if variable("KUBECONFIG").is_none() => find_cluster(&LabSelector { name: None }).ok()?.name,
        name => name?,
    };
    Some((Stage::of_lab(&name)?, State::open().ok()?.lab(&name)))
}

fn steps(lab: &LabState) -> Vec<TimedStep> {
    let snapshot = block_on(ask_if_running(lab, requests::Snapshot { name: None }));
    snapshot.ok().flatten().map(|snapshot| snapshot.accepted_steps()).unwrap_or_default()
}

/// Returns the noted commands that may have changed something, the latest first.
///
/// In a pipe, two commands run at once. The one that reads has the effect, and ends last.
pub(super) fn read(file: &Path) -> Vec<Typed> {
    // The notes only improve the wording of a draft. The steps themselves are in the work.
    let lines = fs::read_to_string(file).unwrap_or_default();
    let typed = lines.lines().rev().filter_map(|line| serde_json::from_str::<Typed>(line).ok());
    typed
        .filter(|typed| !typed.arguments.iter().any(|word| word.starts_with("--dry-run") || word == "get"))
        .collect()
}
