//! Compares labkit's kubectl with the real one. Each script in `scripts/` runs twice, on two clusters with the same seed:
//! once with each kubectl. For each call of `kubectl`, the standard output, the standard error, the exit code and the
//! requests must be equal.
//!
//! A script is run by `sh` in an empty folder, so it can use here-documents, pipes, variables and loops. It continues
//! after a command fails. The output of other programs, such as `cat`, is compared too. The output of `kubectl` is
//! passed on when it exits, so it cannot run in the background.
//!
//! ```sh
//! # up: --nodes=2 --metrics-server
//! kubectl create deployment web --image=nginx --replicas=2
//! advance 30s
//! pod=$(kubectl get pods -o name | head -n 1)
//! kubectl label "$pod" tier=front
//! differs "the real kubectl prints a stack trace" kubectl get pods -o 'go-template={{'
//! ```
//!
//! The optional line `# up:` has flags of `labkit up`: `--nodes=N`, `--metrics-server`, `--network`, `--storage` and
//! `--authorization-mode=MODES`. The cluster's clock is stopped, so names, UIDs and times agree. Its date is 30 days ago,
//! so the ages that kubectl computes agree too. Controllers finish their immediate work after each request. Each session
//! with a container takes five seconds. A script has these additional commands:
//!
//! - `advance DURATION` lets time pass on the cluster, for example until Pods run.
//! - `waiting kubectl ...` runs a command that needs the cluster's time to pass, such as `wait`, `rollout status`,
//!   `drain`, `run -i` or the deletion of a running Pod. When the command waits, the clock advances by one minute. Its
//!   reads are not compared, because their number depends on timing, and repeated lines of progress count once.
//! - `following LINES kubectl ...` is like `waiting` for a command that never ends, such as `get -w`. The command is
//!   stopped after it has printed that many lines.
//! - `unordered kubectl ...` compares the lines and the requests of a command in any order.
//! - `differs REASON kubectl ...` declares a known difference, which the book's page on fidelity must list.
//! - `refused kubectl ...` declares a feature that only the real kubectl has.
//! - `since MINOR kubectl ...` compares a command only if the real kubectl has at least the version 1.MINOR. Otherwise
//!   labkit's kubectl runs on both clusters.
//!
//! Commands that later ones do not depend on can be put into `if $THOROUGH; then ... fi`. They run only in
//! the thorough run.
//!
//! These prefixes can be combined. Requests for discovery and OpenAPI are not compared. `masks.txt` lists the text that
//! is masked, and `tests/host/kubectl-differences.txt` the differences of older versions of kubectl. A line
//! `# mask:` adds a mask for one script.
//!
//! - `cluster`: the cluster with its stopped clock. `script`: runs a script and records its calls. `requests`: their
//!   requests as text. `compare`: masks and reports. `book`: scripts from the commands in the book.

mod book;
mod cluster;
mod compare;
mod requests;
mod script;

use std::path::{Path, PathBuf};

use labkit_test_host::{KUBECTL_MINOR, find_program, has, is_kubectl_in};

use self::script::{Call, Side};
use crate::cases::{Cases, Kind};
use crate::files::repository;

/// The minor version that labkit's kubectl imitates. A newer kubectl is no reference for it.
const OWN_MINOR: u32 = 36;

fn data(name: &str) -> PathBuf {
    repository().join("engine/cli/tests/course/own_kubectl").join(name)
}

/// Returns a path from the root of the repository.
fn relative(path: &Path) -> String {
    path.strip_prefix(repository()).unwrap().display().to_string()
}

pub fn add_to(cases: &mut Cases) {
    for path in book::files(&data("scripts"), ".sh") {
        let name = format!("own_kubectl::scripts::{}", path.file_stem().unwrap().display());
        let inputs = [relative(&path)];
        cases.thorough(name, Kind::Script, &inputs, move || check(&std::fs::read_to_string(path).unwrap()));
    }
    for page in book::pages() {
        let name = format!("own_kubectl::pages::{}", page.name());
        // Converting all pages would take longer than most tests.
        if !cases.is_selected(&name) {
            continue;
        }
        let script = page.script();
        if script.lines().any(|line| !line.starts_with('#') && line.contains("kubectl ")) {
            cases.thorough(name, Kind::Other, &[relative(&page.path())], move || check(&script));
        }
    }
}

/// Runs a script with both programs. Returns its calls of labkit's kubectl, and a report for each one that differs.
fn compare(script: &str, installed: &Path, minor: u32) -> (Vec<Call>, Vec<String>) {
    let start = cluster::start_date();
    let runs = std::thread::scope(|scope| {
        let sides = [true, false].map(|is_real| Side { installed, is_real, minor });
        sides.map(|side| scope.spawn(move || script::run(script, side, start))).map(|run| run.join())
    });
    let [Ok(real), Ok(own)] = runs else { panic!("the script could not be run") };
    let differences = compare::differences(script, &real, &own, minor, start);
    (own, differences)
}

/// Fails if the two programs differ in a script. Prints the commands that are not compared.
fn check(script: &str) {
    if !has("kubectl") || !is_kubectl_in(0..=OWN_MINOR, "the comparison with labkit's kubectl") {
        return;
    }
    let installed = find_program("kubectl").unwrap();
    let (mut calls, differences) = compare(script, &installed, *KUBECTL_MINOR);
    assert!(!calls.is_empty(), "the script does not call kubectl");
    calls.retain(|call| is_kubectl_in(call.since()..=OWN_MINOR, &format!("kubectl {}", call.arguments)));
    println!("kubectl 1.{}: {} compared", *KUBECTL_MINOR, calls.len());
    for call in calls.iter().filter(|call| call.has("differs") || call.has("refused")) {
        println!("declared as different: kubectl {}", call.arguments);
    }
    for line in script.lines().filter_map(|line| line.strip_prefix(book::LEFT_OUT)) {
        println!("left out: {line}");
    }
    assert!(differences.is_empty(), "(- real, + labkit)\n{}", differences.join("\n"));
}
