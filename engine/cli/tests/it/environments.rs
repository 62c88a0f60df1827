//! Tests labkit in unfavourable environments: no home folder, read-only folders, a full disk, Windows line endings, and
//! Ctrl-C at any time.

use std::fs::File;
use std::os::unix::fs::PermissionsExt;
use std::process::Stdio;
use std::time::Duration;

use labkit_test_host::{isolated, skip};
use nix::sys::signal::Signal;

use crate::class::folder_contents;
use crate::home::{CommandOutput, Home, send_signal, wait_for};

/// Returns a folder in which not even root can create files.
fn read_only(home: &Home) -> std::path::PathBuf {
    let folder = home.path().join("read-only");
    std::fs::create_dir_all(&folder).unwrap();
    std::fs::set_permissions(&folder, std::fs::Permissions::from_mode(0o555)).unwrap();
    if File::create(folder.join("probe")).is_err() {
        return folder;
    }
    // Root ignores permissions, but cannot create files in /proc.
    "/proc".into()
}

#[test]
fn the_binary_runs_without_other_files() {
    let home = Home::new();
    let folder = home.path().join("empty");
    std::fs::create_dir(&folder).unwrap();
    let bare = |words: &[&str]| {
        let mut command = isolated(env!("CARGO_BIN_EXE_labkit"));
        command.args(words).current_dir(&folder).stdin(Stdio::null()).env_clear().env("TMPDIR", home.path());
        CommandOutput::of(command.output().unwrap())
    };
    bare(&[]).exits_with(0).out_has(&["kill-the-leader"]);
    bare(&["run", "kill-the-leader", "--solution"]).exits_with(0);
    bare(&["schema", "--out", "schemas"]).exits_with(0);
    assert!(folder.join("schemas/lab.schema.json").is_file());
    #[cfg(feature = "book")]
    {
        bare(&["new", "course", "notes"]).exits_with(0);
        bare(&["book", "build", "--course", "notes"]).exits_with(0);
        assert!(folder.join("labkit-book/index.html").is_file());
    }
    bare(&["start", "kill-the-leader"]).exits_with(0);
    bare(&["fault", "kill", "etcd/leader"]).exits_with(0);
    bare(&["clock", "+10s"]).exits_with(0);
    bare(&["check"]).out_has(&["✓"]);
    bare(&["stop"]).exits_with(0);
}

#[test]
fn a_read_only_folder_is_reported() {
    let home = Home::new();
    let folder = read_only(&home);
    home.run(&["new", "course", "notes"]).exits_with(0);
    let inside = folder.join("x").display().to_string();
    let cases: &[&[&str]] = &[
        &["run", "kill-the-leader", "--report", &inside],
        &["schema", "--out", &inside],
        &["new", "lab", "mine", "--dir", &inside],
        &["pack", "--student", "--course", "notes", "--out", &inside],
        #[cfg(feature = "book")]
        &["book", "build", "--course", "notes", "--out", &inside],
    ];
    for words in cases {
        home.run(words).exits_with(2).err_has(&[&*folder.to_string_lossy(), "error: cannot"]);
    }
    home.run_with("XDG_STATE_HOME", &inside, &["start", "kill-the-leader"])
        .exits_with(2)
        .err_has(&["XDG_STATE_HOME"]);
    // Grading must succeed even if the progress cannot be recorded.
    home.run_with("XDG_DATA_HOME", &inside, &["run", "kill-the-leader", "--solution"]).exits_with(0);
}

#[test]
fn a_full_disk_is_reported() {
    if std::fs::metadata("/dev/full").is_err() {
        return skip("there is no /dev/full");
    }
    let home = Home::new();
    home.run(&["run", "kill-the-leader", "--report", "/dev/full"]).exits_with(2).err_has(&["No space left"]);
    let full = File::create("/dev/full").unwrap();
    let ran = home.command(&["run", "kill-the-leader"]).stdout(full).output().unwrap();
    CommandOutput::of(ran).exits_with(1).err_has(&["cannot write the output"]);
    let full = || File::create("/dev/full").unwrap();
    let mut command = home.command(&["run", "kill-the-leader", "--solution"]);
    assert_eq!(command.stderr(full()).output().unwrap().status.code(), Some(0));
    assert_eq!(command.stdout(full()).status().unwrap().code(), Some(1));
}

#[test]
fn windows_line_endings_are_accepted() {
    let home = Home::new();
    home.run(&["new", "lab", "mine"]).exits_with(0);
    for (path, bytes) in folder_contents(&home.path().join("mine")) {
        std::fs::write(path, String::from_utf8(bytes).unwrap().replace('\n', "\r\n")).unwrap();
    }
    home.run(&["lint", "mine", "--seeds", "1", "--quick"]).exits_with(0).out_has(&["✓"]);
    let started = home.run(&["start", "./mine"]).exits_with(0);
    assert!(!started.out.contains('\r'), "{:?}", started.out);
    assert!(!home.run(&["check"]).out.contains('\r'));
    home.run(&["stop"]).exits_with(0);
}

#[test]
fn ctrl_c_leaves_no_partial_files() {
    let home = Home::new();
    let commands: [&[&str]; 4] = [
        &["run", "kill-the-leader", "--solution", "--report", "report.json"],
        &["lint", "--seeds", "2"],
        &["start", "kill-the-leader", "--foreground"],
        &["start", "a-node-dies"],
    ];
    for words in commands {
        for delay_ms in [1, 20, 60, 150, 400] {
            let mut child = home.command(words).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
            std::thread::sleep(Duration::from_millis(delay_ms));
            // A child that has ended remains until it is waited for.
            send_signal(child.id(), Signal::SIGINT);
            wait_for(&format!("{words:?} ends after {delay_ms} ms"), || child.try_wait().unwrap().is_some());
            let report = std::fs::read(home.path().join("report.json"));
            if let Ok(report) = report {
                serde_json::from_slice::<serde_json::Value>(&report)
                    .expect("a report is whole, or not there");
            }
            home.run(&["stop", "--all"]).exits_with(0);
            wait_for("nothing is left", || !home.state().join("kill-the-leader/control.sock").exists());
        }
    }
}
