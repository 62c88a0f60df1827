//! `labkit grade` explains why there is no sandbox. A script on the PATH fails in place of bubblewrap.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

use crate::home::{CommandOutput, Home};

const APPARMOR: &str = "bwrap: loopback: Failed RTM_NEWADDR: Operation not permitted";

/// Grades a correct program while `bwrap` fails with this message.
fn grade(message: &str, flags: &[&str]) -> CommandOutput {
    let home = Home::new();
    home.run(&["new", "lab", "keys", "--program"]).exits_with(0);
    home.write("class/kim.js", home.read("keys/solution/passwords.js"));
    let script = home.write("stand-in/bwrap", format!("#!/bin/sh\necho '{message}' >&2\nexit 1\n"));
    fs::set_permissions(script, Permissions::from_mode(0o755)).unwrap();
    home.run_with("PATH", home.path().join("stand-in"), &[&["grade", "./keys", "class"], flags].concat())
}

#[test]
fn a_failure_of_bubblewrap_has_its_remedy_and_is_not_blamed_on_students() {
    let exhausted = "bwrap: Creating new namespace failed: nesting depth or /proc/sys/user/max_*_namespaces exceeded (ENOSPC)";
    for (message, remedy) in [
        (APPARMOR, "sudo apparmor_parser --replace"),
        (exhausted, "sudo sysctl -w"),
        ("bwrap: Unknown option --disable-userns", "0.8 or later"),
        ("bwrap: something else", "To test bubblewrap without labkit"),
        ("", "exit status: 1"),
    ] {
        let output = grade(message, &[]).exits_with(1).out_has(&["the submission is not at fault"]);
        let output = output.err_has(&[message, remedy, "The students are not at fault"]);
        assert!(!output.err.contains("apt-get install"), "{output:?}");
    }
}

#[test]
fn the_error_for_scripts_has_the_apparmor_commands_of_the_manual() {
    let output = grade(APPARMOR, &["--allow-scripts"]).exits_with(2).err_has(&["AppArmor restricts"]);
    let commands: Vec<&str> = output.err.lines().filter(|line| line.contains("sudo ")).collect();
    assert_eq!(commands.len(), 2, "{output:?}");
    for language in ["en", "ko"] {
        let path =
            format!("{}/../../book/src/{language}/instructors/security.md", env!("CARGO_MANIFEST_DIR"));
        let page = fs::read_to_string(path).unwrap();
        assert!(
            commands.iter().all(|command| page.contains(&format!("$ {}\n", command.trim()))),
            "{output:?}"
        );
    }
}
