//! Opens files that release 2718534 wrote or accepted. They are in `samples/0.1.0-2718534` and must never be regenerated.
//!
//! `labs/` is an instructor's course with drills and declared images. `grades/` was graded from `in/`, with the roster
//! and the policy. `handout/` and `exam/` were packed from the course, and `plays/` were submitted from running labs.
//! `engine/kit/workbench/tests/it/released.rs` opens the files in `browser/`.

use serde_json::json;

use crate::home::{Home, SAMPLES};

#[track_caller]
fn check_points(home: &Home, lab: &str, play: &str, student: &str, points: u32) {
    let report = home.json(&["run", lab, "--submission", play, "--student", student]);
    assert_eq!((&report["points"], report.get("warnings")), (&json!(points), None), "{lab}");
}

#[test]
fn a_straggler_is_graded_into_a_gradebook_with_its_policy() {
    let home = Home::with_samples("0.1.0-2718534");
    for file in ["submission.yaml", "note.yaml"] {
        home.write(&format!("late/1003/note/{file}"), home.read(&format!("in/1001/note/{file}")));
    }
    let words = ["--roster", "roster.csv", "--policy", "grading.yaml", "--out", "grades"];
    let graded =
        home.run(&[&["grade", "--all", "late", "--format", "csv"], &words[..]].concat()).exits_with(0);
    let rows = [
        "1001,Student One,,,10,100,note: graded with labkit 0.1.0",
        "1002,학생 둘,,,7,70,\"note: overridden, oral exam, graded with labkit 0.1.0\"",
        "1003,Student Three,,,10,100,",
    ];
    assert_eq!(graded.out.lines().skip(1).collect::<Vec<_>>(), rows);
    // That release kept no copies of the submissions.
    graded.err_has(&["note: some grades (2) are still from labkit 0.1.0"]);
}

/// The play removes line 15 of the scheduler's manifest. `built-in/` has the lab as it was released.
#[test]
fn thorough_an_edit_meets_the_lines_that_it_was_made_on() {
    let home = Home::with_samples("0.1.0-2718534");
    check_points(&home, "./built-in/boot-the-textbook", "plays/boot-the-textbook", "20261234", 24);
}

#[test]
fn declared_images_run() {
    Home::with_samples("0.1.0-2718534").run(&["run", "shop", "--solution"]).exits_with(0);
}

#[test]
fn handouts_start_and_their_work_is_graded() {
    let home = Home::with_samples("0.1.0-2718534");
    home.run(&["run", "note", "--course", "handout", "--submission", "in/1001/note"]).exits_with(0);
    let solve =
        "labkit answer number $(labkit etcdctl get hidden --print-value-only) && labkit submit --out new";
    home.run(&["shell", "secret", "--course", "exam", "--student", "1001", "-c", solve]).exits_with(0);
    check_points(&home, "secret", "new", "1001", 10);
    check_points(&home, "secret", "plays/secret", "1001", 10);
}

#[test]
fn a_drill_from_own_causes_is_graded_and_restored() {
    let home = Home::with_samples("0.1.0-2718534");
    check_points(&home, "drill-42", "plays/drill-42", "1001", 5);
    home.run(&["drill", "42"]).exits_with(0);
    home.run(&["restore", "./drill-42.snapshot.json"]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 5);
}

#[test]
fn thorough_work_in_the_built_in_course_keeps_its_points() {
    let home = Home::new();
    let play = format!("{SAMPLES}/0.1.0-2718534/plays/drill-33");
    assert_eq!(home.json(&["run", "drill-33", "--submission", &play, "--student", "20260001"])["points"], 20);
    home.run(&["start", "kill-the-leader", "--student", "20260001"]).exits_with(0);
    home.run(&["restore", &format!("{SAMPLES}/0.1.0-2718534/browser/kill-the-leader.labkit.json")])
        .exits_with(0);
    home.run(&["check"]).out_has(&["/24 points"]);
}
