//! A failure of the grader is never a zero. These tests grade a program while bubblewrap is missing or broken.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

use serde_json::Value;

use crate::home::{CommandOutput, Home};

const GRADEBOOK: &str = "--roster roster.csv --out grades --resume";

/// Kim has submitted the solution, and Lee an invalid file.
fn class() -> Home {
    let home = Home::new();
    home.run(&["new", "course", "labs"]).exits_with(0);
    home.run_in("labs", &["new", "lab", "keys", "--program"]).exits_with(0);
    home.write("class/kim_701_1_passwords.js", home.read("labs/keys/solution/passwords.js"));
    home.write("class/lee_702_2_submission.yaml", "steps: [");
    home.write("roster.csv", "id,name\nkim,Kim\nlee,Lee\n");
    fs::create_dir(home.path().join("nothing")).unwrap();
    home
}

fn grade(home: &Home, arguments: &str, flags: &str) -> CommandOutput {
    let command = format!("grade {arguments} {flags}");
    home.run_with("PATH", home.path().join("stand-in"), &command.split(' ').collect::<Vec<_>>())
}

fn total_of_kim(home: &Home) -> Value {
    let gradebook: Value = serde_json::from_str(&home.read("grades/gradebook.json")).unwrap();
    gradebook["students"][0]["totalPercent"].clone()
}

#[test]
fn a_grade_stays_open_until_a_later_run_succeeds() {
    let home = class();
    grade(&home, "keys class", GRADEBOOK)
        .exits_with(1)
        .err_has(&["keys: kim (waiting for a sandbox)", "Install or repair bubblewrap"]);
    assert!(home.read("grades/summary.csv").contains("\nkim,,"));
    assert!(home.read("grades/gradebook.csv").contains("kim,Kim,,,,,keys: not graded yet"));
    let import = home.read("grades/import/canvas.csv");
    assert!(import.contains("Lee") && !import.contains("Kim"), "{import}");
    grade(&home, "--all nothing", GRADEBOOK).exits_with(1);
    grade(&home, "--all nothing --unsandboxed-programs", GRADEBOOK).exits_with(0);
    assert_eq!(total_of_kim(&home), 100.0);
}

#[test]
fn an_earlier_grade_stays_while_a_resubmission_waits() {
    let home = class();
    grade(&home, "keys class --unsandboxed-programs", GRADEBOOK).exits_with(0);
    home.write("again/kim_701_3_passwords.js", "async function reconcile() {}");
    for arguments in ["keys again", "--all nothing"] {
        grade(&home, arguments, GRADEBOOK)
            .exits_with(1)
            .out_has(&["stays, because another replay has failed"]);
        assert_eq!(total_of_kim(&home), 100.0);
    }
    grade(&home, "--all nothing --unsandboxed-programs", GRADEBOOK).exits_with(0);
    assert!(total_of_kim(&home).as_f64().unwrap() < 100.0);
    grade(&home, "--all nothing", GRADEBOOK).exits_with(0);
}

#[test]
fn an_override_settles_a_pending_grade() {
    let home = class();
    let policy = "kind: GradingPolicy\noverrides: [{student: kim, lab: keys, points: 1}]";
    home.write("grading.yaml", format!("apiVersion: labkit.dev/v1\n{policy}\n"));
    grade(&home, "keys class --policy grading.yaml", GRADEBOOK).exits_with(0);
    let gradebook: Value = serde_json::from_str(&home.read("grades/gradebook.json")).unwrap();
    let kim = &gradebook["students"][0];
    assert_eq!(kim["student"]["id"], "kim");
    assert_eq!(kim["grades"][0]["status"], "overridden");
    assert_eq!(kim["grades"][0]["score"], 1.0);
    assert_eq!(total_of_kim(&home), 10.0);
    assert!(home.read("grades/import/canvas.csv").contains("Kim"));
}

#[test]
fn a_sandbox_that_passes_only_the_probe_gives_gradescope_no_score() {
    let home = class();
    let script = home.write("stand-in/bwrap", "#!/bin/sh\nfor last; do :; done\n[ \"$last\" = true ]\n");
    fs::set_permissions(script, Permissions::from_mode(0o755)).unwrap();
    home.write(
        "class/park_703_3_submission.yaml",
        "apiVersion: labkit.dev/v1\nkind: Submission\nlab: keys\nscript: echo\n",
    );
    let output = grade(&home, "keys class", "--allow-scripts --format gradescope").exits_with(1);
    let results: Value = serde_json::from_str(&output.out).unwrap();
    assert_eq!(results["lee"]["score"], 0);
    for student in ["kim", "park"] {
        assert!(
            results[student]["output"].as_str().unwrap().contains("the sandbox did not start"),
            "{results}"
        );
        assert!(results[student].get("score").is_none(), "{results}");
    }
}
