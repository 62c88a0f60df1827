//! Tests running labs: starting, using and stopping them. A stopped lab must leave no process and no files.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixListener;
use std::process::Stdio;

use crate::home::{Home, interrupt, is_alive, send_signal, wait_for};
use labkit_test_host::{has, isolated};
use nix::sys::signal::Signal;
use serde_json::{Value, json};

const LAB: &str = "kill-the-leader";

/// On a busy machine, a request can take longer than the 5 seconds that etcdctl waits by default.
const ETCDCTL_TIMEOUT: &str = "60s";

pub fn start(home: &Home, lab: &str) -> (Value, u64) {
    let ready = home.json(&["start", lab]);
    let pid = ready["pid"].as_u64().unwrap_or_else(|| panic!("{ready}"));
    (ready, pid)
}

#[track_caller]
fn check_nothing_is_left(home: &Home, lab: &str, pid: u64) {
    wait_for("the process ends", || !is_alive(pid));
    assert!(
        !home.state().join(lab).exists(),
        "{:?}",
        std::fs::read_dir(home.state().join(lab)).map(|entries| entries.count())
    );
}

/// Runs a client with the variables from `labkit start`. Returns its stdout, or its stderr if it fails.
pub fn client(ready: &Value, program: &str, line: &str) -> Result<String, String> {
    let mut command = isolated(program);
    let env = ready["env"].as_array().unwrap();
    let home = tempfile::tempdir().unwrap();
    command.args(line.split(' ')).env("HOME", home.path());
    command.envs(env.iter().map(|pair| (pair[0].as_str().unwrap(), pair[1].as_str().unwrap())));
    if program == "etcdctl" {
        // Pass a flag, because etcdctl 3.4 sets the deadline of a request before it reads its variables.
        command.arg(format!("--command-timeout={ETCDCTL_TIMEOUT}"));
    } else if !line.contains("--command-timeout") {
        command.env("ETCDCTL_COMMAND_TIMEOUT", ETCDCTL_TIMEOUT);
    }
    let output = command.stdin(Stdio::null()).output().unwrap();
    if output.status.success() {
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    } else {
        Err(String::from_utf8_lossy(&output.stderr).into_owned())
    }
}

/// Runs `labkit kubectl ...` or `labkit etcdctl ...` like [`client`].
pub fn built_in(ready: &Value, line: &str) -> Result<String, String> {
    client(ready, env!("CARGO_BIN_EXE_labkit"), line)
}

#[test]
fn a_lab_can_be_started_used_and_stopped() {
    let home = Home::new();
    let (ready, pid) = start(&home, LAB);
    assert!(is_alive(pid));
    let folder = home.state().join(LAB);
    for (path, mode) in [("", 0o700), ("control.sock", 0o600), ("etcd/client.key", 0o600), ("env", 0o600)] {
        let permissions = std::fs::metadata(folder.join(path)).unwrap().permissions();
        assert_eq!(permissions.mode() & 0o777, mode, "{path}");
    }
    assert!(!home.path().join(".kube").exists());

    home.run(&["start", LAB]).exits_with(1).err_has(&["already running", "labkit stop"]);

    if has("etcdctl") {
        assert_eq!(client(&ready, "etcdctl", "put by-hand 1").unwrap(), "OK\n");
        assert_eq!(client(&ready, "etcdctl", "get by-hand --print-value-only").unwrap(), "1\n");
    }
    let status = home.json(&["status"]);
    assert_eq!(status["components"].as_array().unwrap().len(), 3);
    assert!(status["components"].as_array().unwrap().iter().any(|component| component["role"] == "leader"));

    let checked = home.json(&["check"]);
    assert!(checked["points"].as_u64() < checked["pointsMax"].as_u64());
    home.json(&["hint"]);
    home.json(&["fault", "kill", "etcd/leader"]);

    let before = home.json(&["clock"])["elapsedMs"].as_u64().unwrap();
    let after = home.json(&["clock", "+30s"])["elapsedMs"].as_u64().unwrap();
    assert!(after >= before + 30_000, "{before} {after}");
    let live = home.json(&["check"])["points"].clone();

    home.run(&["answer", "no-such-question", "x"]).exits_with(2);
    home.run(&["answer", "no-such-question=x"]).exits_with(2);
    let out = home.path().join("handin");
    home.run(&["submit", "--out", out.to_str().unwrap()]).exits_with(0);
    assert!(std::fs::read_to_string(out.join("submission.yaml")).unwrap().contains("kind: Submission"));
    home.run(&["submit", "--out", out.to_str().unwrap()]).exits_with(2);
    let graded = home.json(&["run", LAB, "--submission", out.to_str().unwrap()]);
    assert_eq!(graded["points"], live, "graded as it was played");
    let shown = home.json(&[]);
    let lab = shown["labs"].as_array().unwrap().iter().find(|lab| lab["name"] == LAB).unwrap();
    assert_eq!((&lab["points"], &lab["running"]), (&live, &json!(true)));

    home.run(&["stop"]).exits_with(0);
    check_nothing_is_left(&home, LAB, pid);
    home.run(&["status"]).exits_with(2);
}

#[test]
fn thorough_a_signal_ends_the_lab_and_deletes_its_files() {
    let home = Home::new();
    let (_, pid) = start(&home, LAB);
    send_signal(pid, Signal::SIGTERM);
    check_nothing_is_left(&home, LAB, pid);

    let mut child =
        home.command(&["start", LAB, "--foreground", "--json"]).stdout(Stdio::null()).spawn().unwrap();
    let socket = home.state().join(LAB).join("control.sock");
    wait_for("the lab listens", || socket.exists());
    interrupt(&mut child);
    check_nothing_is_left(&home, LAB, child.id().into());
}

#[test]
fn a_lab_of_another_release_is_refused_until_it_is_stopped_and_resumed() {
    let home = Home::new();
    let (_, pid) = start(&home, LAB);
    home.run_with("ETCDCTL_COMMAND_TIMEOUT", ETCDCTL_TIMEOUT, &["etcdctl", "put", "a", "kept"]).exits_with(0);
    let file = home.state().join(LAB).join("occupant.json");
    let mut occupant: Value = serde_json::from_slice(&std::fs::read(&file).unwrap()).unwrap();
    for release in [json!({"labkit": "99.0.0"}), Value::Null] {
        occupant["release"] = release;
        std::fs::write(&file, occupant.to_string()).unwrap();
        for command in [&["check"][..], &["answer", "a", "b"], &["watch"], &["node", "main", "--", "true"]] {
            home.run(command).exits_with(1).err_has(&["another version of labkit", "labkit stop"]);
        }
    }
    home.run(&["stop"]).exits_with(0).out_has(&["Your work is saved"]);
    check_nothing_is_left(&home, LAB, pid);
    home.run(&["start", LAB, "--continue"]).exits_with(0);
    home.run_with("ETCDCTL_COMMAND_TIMEOUT", ETCDCTL_TIMEOUT, &["etcdctl", "get", "a"])
        .exits_with(0)
        .out_has(&["kept"]);
}

#[test]
fn a_lab_whose_reply_cannot_be_read_gets_signals_only_with_force() {
    let home = Home::new();
    let (_, pid) = start(&home, LAB);
    home.run_with("ETCDCTL_COMMAND_TIMEOUT", ETCDCTL_TIMEOUT, &["etcdctl", "put", "a", "kept"]).exits_with(0);
    let folder = home.state().join(LAB);
    let file = folder.join("occupant.json");
    let mut occupant: Value = serde_json::from_slice(&std::fs::read(&file).unwrap()).unwrap();
    occupant["release"] = Value::Null;
    std::fs::write(&file, occupant.to_string()).unwrap();

    // Bind the socket elsewhere first, because its final path may be too long for that.
    let socket = home.path().join("socket");
    let listener = UnixListener::bind(&socket).unwrap();
    std::fs::rename(socket, folder.join("control.sock")).unwrap();
    #[expect(clippy::disallowed_methods, reason = "the test runs no simulation")]
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            // The client has gone if one of these fails.
            let _ = BufReader::new(&stream).read_line(&mut String::new());
            let _ = writeln!(stream, "{}", json!({"failed": "the disk is full"}));
        }
    });

    home.run(&["stop"]).exits_with(1).err_has(&["cannot stop", "--force"]);
    assert!(is_alive(pid));
    home.run(&["stop", "--force"]).exits_with(0);
    check_nothing_is_left(&home, LAB, pid);
    home.run(&["start", LAB, "--continue"]).exits_with(0);
    home.run_with("ETCDCTL_COMMAND_TIMEOUT", ETCDCTL_TIMEOUT, &["etcdctl", "get", "a"])
        .exits_with(0)
        .out_has(&["kept"]);
}
