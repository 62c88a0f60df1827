//! Tests `labkit etcdctl`: it prints what the real etcdctl prints, and a lab records the same steps for both.

use std::path::Path;
use std::process::Stdio;

use labkit_test_host::{has, isolated};
use regex::Regex;

use super::Members;
use crate::home::{CommandOutput, Home};
use crate::live::start;

const LAB: &str = "any-request";

/// Runs `commands.sh` in a new lab, with the folder `bin` of the home first in PATH. Returns its output and the
/// submission. `snapshot` replaces the lab's own snapshot in `snapshot status`.
fn transcript(home: &Home, snapshot: &Path) -> (String, String) {
    home.write_lab(
        LAB,
        "cluster: {etcd: {members: 1}}
tasks:
  - id: one
    checks: [{id: color, title: {en: Color}, points: 1, etcd: {keys: [{key: done, value: 'yes'}]}}]
",
    );
    let (ready, _) = start(home, &format!("./{LAB}"));
    let path = format!("{}:{}", home.path().join("bin").display(), std::env::var("PATH").unwrap());
    let variables = ready["env"].as_array().unwrap().iter();
    let mut shell = isolated("bash");
    shell.args(["-c", include_str!("commands.sh")]).current_dir(home.path()).stdin(Stdio::null());
    shell.env("PATH", path).env("SNAPSHOT", snapshot);
    shell.envs(variables.map(|pair| (pair[0].as_str().unwrap(), pair[1].as_str().unwrap())));
    let printed = shell.output().unwrap().stdout;
    // Without variables, labkit's etcdctl finds the running lab.
    assert_eq!(home.run(&["etcdctl", "get", "report"]).exits_with(0).out, "report\na\n");
    home.run(&["submit", "--out", "handin"]).exits_with(0);
    home.run(&["stop"]).exits_with(0);
    let submission = home.read("handin/submission.yaml");
    (masked(&String::from_utf8_lossy(&printed)), masked(&submission))
}

/// Removes the real etcdctl's log lines, and everything that differs between two labs.
fn masked(text: &str) -> String {
    let varying = r"\b[0-9a-f]{12,20}\b|127\.0\.0\.1:\d+|took = .*|remaining\(\d+s\)";
    let lines = text.lines().filter(|line| !line.starts_with("{\"level\":"));
    let text = lines.collect::<Vec<_>>().join("\n");
    let text = Regex::new(varying).unwrap().replace_all(&text, "*");
    // Ids are printed without leading zeros, so the width of their column varies.
    Regex::new(r"(?m)^(\+-+|\| +ID +)").unwrap().replace_all(&text, "*").into_owned()
}

#[test]
fn the_length_of_an_id_is_masked() {
    let table = |id: &str| format!("+-{0:-^1$}-+--+\n| {2:^1$} |\n| {id} |", "", id.len(), "ID");
    assert_eq!(masked(&table("8e9e05c52164694d")), masked(&table("e9e05c52164694d")));
}

#[test]
fn commands_print_and_record_the_same_as_with_the_real_etcdctl() {
    if !has("etcdctl") {
        return;
    }
    let (real_home, own_home) = (Home::new(), Home::new());
    std::fs::create_dir(own_home.path().join("bin")).unwrap();
    std::os::unix::fs::symlink(env!("CARGO_BIN_EXE_labkit"), own_home.path().join("bin/etcdctl")).unwrap();
    let snapshot = own_home.path().join("backup.db");
    let (own, own_steps) = transcript(&own_home, &snapshot);
    let (real, real_steps) = transcript(&real_home, &snapshot);
    for (own, real) in own.split("\n$ ").zip(real.split("\n$ ")) {
        assert_eq!(own, real);
    }
    assert_eq!(own, real);
    assert!(own.contains("the second has the lock") && own.contains("TOTAL KEYS"), "{own}");
    // The times of renewals vary, and the real `elect` deletes its key in a transaction.
    let requests = |submission: &str| -> Vec<String> {
        let steps = submission.lines().filter(|line| line.contains("etcdctl:"));
        steps
            .filter(|line| !line.contains("keep-alive") && !line.contains("chief"))
            .map(str::to_owned)
            .collect()
    };
    assert_eq!(requests(&own_steps), requests(&real_steps), "{own_steps}\n{real_steps}");
    assert!(own_steps.contains("put -- report a"), "{own_steps}");
}

#[test]
fn a_member_starts_from_a_restored_snapshot() {
    let mut members = Members::new(1, 1000);
    let endpoint = format!("--endpoints={}", members.all_endpoints());
    let etcdctl = |home: &Home, words: &[&str]| -> CommandOutput {
        home.run(&[&["etcdctl", &endpoint, "--command-timeout=60s"], words].concat())
    };
    members.start("etcd1");
    etcdctl(&members.home, &["put", "color", "blue"]).exits_with(0);
    etcdctl(&members.home, &["snapshot", "save", "backup.db"]).exits_with(0);
    etcdctl(&members.home, &["put", "color", "red"]).exits_with(0);
    members.kill("etcd1");

    let refused = etcdctl(&members.home, &["get", "color", "--command-timeout=100ms"]).exits_with(1).err;
    assert!(
        refused.contains("refused") && refused.ends_with("Error: context deadline exceeded\n"),
        "{refused}"
    );

    std::fs::remove_dir_all(members.home.path().join("etcd1")).unwrap();
    let flags = members.flags["etcd1"].iter().map(String::as_str);
    let flags =
        flags.filter(|flag| ["--name", "--data-dir", "--initial-"].iter().any(|name| flag.starts_with(name)));
    let restore: Vec<&str> = ["snapshot", "restore", "backup.db"].into_iter().chain(flags).collect();
    etcdctl(&members.home, &restore).exits_with(0);
    members.start("etcd1");
    assert_eq!(etcdctl(&members.home, &["get", "color"]).exits_with(0).out, "color\nblue\n");
}
