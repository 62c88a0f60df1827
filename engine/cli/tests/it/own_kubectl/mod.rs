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
//! Commands that later ones do not depend on can be put into `if $SOAK; then ... fi`. They run only with
//! `LABKIT_PAGES=all`, as in `just soak`.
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

/// The minor version that labkit's kubectl imitates. A newer kubectl is no reference for it.
const OWN_MINOR: u32 = 36;

fn data(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/it/own_kubectl").join(name)
}

/// Runs a script with both programs. Returns its calls of labkit's kubectl, and a report for each one that differs.
fn compare(script: &str, installed: &Path, minor: u32) -> (Vec<Call>, Vec<String>) {
    let start = cluster::start_date();
    let runs = std::thread::scope(|scope| {
        let sides = [true, false].map(|is_real| Side { installed, is_real, minor });
        sides.map(|side| scope.spawn(move || script::run(script, side, start))).map(|run| run.join())
    });
    let [Ok(real), Ok(own)] = runs else { return (Vec::new(), vec!["the test has panicked".to_owned()]) };
    let differences = compare::differences(script, &real, &own, minor, start);
    (own, differences)
}

/// Compares scripts, which are pairs of a name and a text, and prints the numbers of their commands.
fn check(scripts: impl Iterator<Item = (String, String)>) {
    if !has("kubectl") || !is_kubectl_in(0..=OWN_MINOR, "the comparison with labkit's kubectl") {
        return;
    }
    let (installed, minor) = (find_program("kubectl").unwrap(), *KUBECTL_MINOR);
    let (mut compared, mut declared, mut left_out, mut failed) = (0, 0, 0, 0);
    for (name, script) in scripts {
        let (mut calls, differences) = compare(&script, &installed, minor);
        calls.retain(|call| is_kubectl_in(call.since()..=OWN_MINOR, &format!("kubectl {}", call.arguments)));
        let known = calls.iter().filter(|call| call.has("differs") || call.has("refused"));
        declared += known
            .inspect(|call| println!("{name}: declared as different: kubectl {}", call.arguments))
            .count();
        let omitted = script.lines().filter_map(|line| line.strip_prefix(book::LEFT_OUT));
        left_out += omitted.inspect(|line| println!("{name}: left out: {line}")).count();
        differences.iter().for_each(|report| println!("{name}: (- real, + labkit) {report}"));
        (compared, failed) = (compared + calls.len(), failed + differences.len());
    }
    println!("kubectl 1.{minor}: {compared} compared, {declared} declared as different, {left_out} left out");
    assert!(compared > 0, "the scripts call kubectl");
    assert_eq!(failed, 0, "the commands that differ are above");
}

macro_rules! scripts {
    ($($name:ident)*) => {$(
        #[test]
        fn $name() {
            let path = data(concat!("scripts/", stringify!($name), ".sh"));
            check([(stringify!($name).to_owned(), std::fs::read_to_string(path).unwrap())].into_iter());
        }
    )*};
}

scripts!(access apply change create describe get outputs rollout streams);

/// `LABKIT_PAGES` selects pages and tables by the ends of their names, separated by commas, or is `all`. If
/// `LABKIT_SCRIPTS` names a folder, its `.sh` files replace the book.
#[test]
fn commands_of_the_book() {
    let (scripts, default) = match std::env::var_os("LABKIT_SCRIPTS") {
        Some(folder) => (book::files(Path::new(&folder), ".sh"), "all"),
        None => (book::scripts(), "apply-twice"),
    };
    let pages = std::env::var("LABKIT_PAGES").unwrap_or(default.to_owned());
    let is_selected = |name: &str| pages.split(',').any(|page| page == "all" || name.ends_with(page));
    check(scripts.into_iter().filter(|(name, script)| is_selected(name) && script.contains("kubectl ")));
}
