//! `labkit kubectl` as a process: how it finds its cluster, and what it does without one. `own_kubectl` compares its
//! commands with those of the real kubectl.

use std::process::{Command, Stdio};

use crate::home::{CommandOutput, Home};
use crate::live::start;

fn start_lab(home: &Home) -> String {
    start(home, "rest-by-curl");
    std::fs::read_to_string(home.state().join("rest-by-curl/kubeconfig")).unwrap()
}

#[track_caller]
fn check_error(home: &Home, line: &str, expected: &str) {
    let words: Vec<&str> = ["kubectl"].into_iter().chain(line.split(' ')).collect();
    let ran = home.run(&words).exits_with(1);
    assert!(ran.err.contains(expected), "{ran:?}");
}

#[test]
fn kubectl_finds_the_running_lab_and_explains_why_it_cannot_connect() {
    let home = Home::new();
    let own = home.write(".kube/config", "not for labkit");
    check_error(&home, "auth whoami", "labkit shell");
    check_error(&home, "config set-context shop", "labkit shell");
    let earlier = start_lab(&home);
    assert!(home.run(&["kubectl", "auth", "whoami"]).exits_with(0).out.contains("kubernetes-admin"));
    home.run(&["stop"]).exits_with(0);

    // A new run of the lab has another authority.
    let current = start_lab(&home);
    let line = |text: &str, field| text.lines().find(|line| line.contains(field)).unwrap().to_owned();
    home.write("other", earlier.replace(&line(&earlier, "server:"), &line(&current, "server:")));
    check_error(&home, "--kubeconfig other auth whoami", "x509: certificate signed by unknown authority");
    home.run(&["stop"]).exits_with(0);
    let mut stale = home.command(&["kubectl", "auth", "whoami"]);
    stale.env("KUBECONFIG", home.state().join("rest-by-curl/kubeconfig"));
    assert!(CommandOutput::of(stale.output().unwrap()).exits_with(1).err.contains("If its lab has stopped"));

    std::fs::write(&own, &current).unwrap();
    check_error(&home, "--kubeconfig .kube/config config set-context shop", "labkit never changes this file");
    assert_eq!(std::fs::read_to_string(own).unwrap(), current);
}

#[test]
fn a_link_named_kubectl_runs_it_and_a_closed_pipe_ends_it_quietly() {
    let home = Home::new();
    let link = home.path().join("kubectl");
    std::os::unix::fs::symlink(env!("CARGO_BIN_EXE_labkit"), &link).unwrap();
    let help =
        |stdout: Stdio| CommandOutput::of(Command::new(&link).arg("--help").stdout(stdout).output().unwrap());
    assert!(help(Stdio::piped()).exits_with(0).out.contains("kubectl COMMAND"));
    let (_, closed) = std::io::pipe().unwrap();
    assert_eq!(help(closed.into()).exits_with(141).err, "");
}
