//! Grades into a folder that release 0.1.0 has written.

use std::fs;

use labkit_stamp::BUILD;
use serde_json::Value;

use crate::home::{CommandOutput, Home};

const REPORT: &str = "grades/keys/reports/1002.json";
const LOWERED: &str = "keys  1002  10/10 with labkit 0.1.0, now 9/10";

fn class() -> Home {
    let home = Home::with_samples("0.1.0-f5be279c/class");
    fs::create_dir(home.path().join("nothing")).unwrap();
    home
}

/// Pretends that the earlier release gave one student a point too many.
fn class_with_a_wrong_grade() -> Home {
    let home = class();
    let mut report: Value = serde_json::from_str(&home.read(REPORT)).unwrap();
    report["graded"]["points"] = 10.into();
    home.write(REPORT, report.to_string());
    home
}

fn words(downloads: &str) -> Vec<&str> {
    let flags = "--roster roster.csv --policy class/grading.yaml --out grades --as-of 2027-02-01 --resume";
    ["grade", "--all", downloads].into_iter().chain(flags.split(' ')).collect()
}

#[track_caller]
fn grade(home: &Home, downloads: &str) -> CommandOutput {
    home.run(&words(downloads)).exits_with(0)
}

#[test]
fn resuming_replays_the_grades_of_another_release_or_build_once() {
    let home = class();
    grade(&home, "class").err_has(&["regrading 3: 3 graded with another release or build"]);
    home.write(REPORT, home.read(REPORT).replace(BUILD, "00000000"));
    let again = grade(&home, "class").err_has(&["regrading 1: 1 graded with another release or build"]);
    assert_eq!(again.err.matches("regrading").count(), 1, "{}", again.err);
}

#[test]
fn kept_submissions_are_replayed_without_their_downloads() {
    let home = class();
    let before = home.read("grades/gradebook.csv");
    grade(&home, "nothing").out_has(&["--decide no-deadline=zero"]);
    home.run(&[words("nothing"), vec!["--decide", "no-deadline=zero"]].concat()).exits_with(0);
    assert_eq!(home.read("grades/gradebook.csv"), before);
    for file in [
        "gradebook.json",
        "report.html",
        "keys/summary.json",
        "keys/summary.md",
        "keys/junit.xml",
        "keys/reports/1002.md",
    ] {
        assert!(home.read(&format!("grades/{file}")).contains(BUILD), "{file}");
    }
}

#[test]
fn a_damaged_report_is_named_and_costs_no_grade() {
    let home = class();
    let before = home.read("grades/gradebook.csv");
    home.write(REPORT, "{");
    assert_ne!(home.run(&words("nothing")).err_has(&["keys/reports/1002.json"]).code, Some(0));
    assert_eq!(home.read(REPORT), "{");
    assert_eq!(home.read("grades/gradebook.csv"), before);

    grade(&home, "class");
    let report: Value = serde_json::from_str(&home.read(REPORT)).unwrap();
    assert_eq!(report["graded"]["points"], 9);
}

#[test]
fn the_grades_of_a_lab_that_has_left_the_course_are_marked() {
    let home = class();
    home.write("labs/course.yaml", home.read("labs/course.yaml").replace("keys, ", ""));
    fs::remove_dir_all(home.path().join("labs/keys")).unwrap();
    grade(&home, "nothing").err_has(&["keys: some grades (3) are still from labkit 0.1.0"]);
    assert!(home.read("grades/report.html").contains("this grade is from labkit 0.1.0"));
}

#[test]
fn a_lowered_grade_is_listed_until_an_override_settles_it() {
    let home = class_with_a_wrong_grade();
    for downloads in ["nothing", "class"] {
        grade(&home, downloads).err_has(&[LOWERED]);
        let list = home.read("grades/lowered-grades.csv");
        let row = format!(
            "1002,keys,10,10,0.1.0,9,10,{} (build {BUILD}),graded,false,false",
            env!("CARGO_PKG_VERSION")
        );
        assert_eq!(list.lines().skip(1).collect::<Vec<_>>(), [row]);
        assert!(home.read("grades/gradebook.csv").contains("keys: 10/10 with labkit 0.1.0, now 9/10"));
    }
    let policy = home.read("class/grading.yaml") + "  - {student: 1002, lab: keys, points: 10}\n";
    home.write("class/grading.yaml", policy);
    assert!(!grade(&home, "class").err.contains(LOWERED));
    assert!(!home.path().join("grades/lowered-grades.csv").exists());
}

#[test]
fn a_grade_that_a_shard_has_lowered_is_listed_by_the_final_run() {
    let home = class_with_a_wrong_grade();
    let shard = [words("class"), vec!["--shards", "1"]].concat();
    home.run_with("JOB_COMPLETION_INDEX", "0", &shard).exits_with(0);
    assert!(home.read(REPORT).contains(BUILD));
    grade(&home, "class").err_has(&[LOWERED]);
}

#[test]
fn a_lowered_grade_follows_its_student_to_another_id() {
    let home = Home::with_samples("0.1.0-b510a86a");
    home.write("class/kim/submission.yaml", home.read("class/lee/submission.yaml"));
    home.write("roster.csv", "id,name\n1001,kim\n1002,lee\n");
    let words = ["grade", "two-replicas", "class", "--roster", "roster.csv", "--out", "grades", "--resume"];
    for _ in 0..2 {
        home.run(&words).err_has(&[
            "two-replicas  1001  10/10 with labkit 0.1.0, now ",
            "the submission has also changed",
        ]);
    }
}

#[test]
fn a_grade_stays_until_its_replay_can_run() {
    let home = Home::new();
    home.run(&["new", "course", "labs"]).exits_with(0);
    home.run_in("labs", &["new", "lab", "keys", "--program"]).exits_with(0);
    home.write("class/kim.js", home.read("labs/keys/solution/passwords.js"));
    home.write("roster.csv", "id,name\nkim,Kim\n");
    fs::create_dir(home.path().join("nothing")).unwrap();
    let without_bubblewrap = |arguments: &str| {
        let command = format!("grade {arguments} --roster roster.csv --out grades --resume");
        let words: Vec<&str> = command.split(' ').collect();
        home.run_with("PATH", home.path().join("nothing"), &words)
    };
    without_bubblewrap("keys class --unsandboxed-programs").exits_with(0);
    let file = "grades/reports/kim.json";
    let report = home.read(file).replace(BUILD, "00000000");
    home.write(file, &report);

    without_bubblewrap("keys class").exits_with(1).err_has(&["keys: some grades (1) are still from"]);
    assert_eq!(home.read(file), report);
    assert!(home.read("grades/gradebook.csv").contains(",100,\"keys: graded with labkit"));

    without_bubblewrap("--all nothing --unsandboxed-programs").exits_with(0);
    assert!(home.read(file).contains(BUILD));
}

#[test]
fn a_resubmission_from_a_newer_release_is_no_lower_grade_and_loses_no_report() {
    let home = class();
    let report = home.read(REPORT);
    home.write("late/1002/keys/submission.yaml", "# madeWith: {\"labkit\": \"99.0.0\"}\nlab: keys\n");
    for _ in 0..2 {
        home.run(&words("late")).exits_with(1);
        assert_eq!(home.read(REPORT), report);
    }
    assert!(home.path().join("grades/keys/.waiting/1002.zip").exists());
    assert!(!home.path().join("grades/lowered-grades.csv").exists());
}

#[test]
fn a_grade_stays_or_is_backed_up_if_work_under_a_new_id_cannot_be_graded() {
    let newer = "# madeWith: {\"labkit\": \"99.0.0\"}\nlab: two-replicas\n";
    for (submission, folder) in [(newer, "reports"), ("steps: [", ".replaced")] {
        let home = Home::with_samples("0.1.0-b510a86a");
        let report = home.read("grades/reports/kim.json");
        home.write("late/kim/submission.yaml", submission);
        home.write("roster.csv", "id,name\n1001,kim\n");
        home.run(&["grade", "two-replicas", "late", "--roster", "roster.csv", "--out", "grades"]);
        assert_eq!(home.read(&format!("grades/{folder}/kim.json")), report);
    }
}

#[test]
fn a_failed_replay_sets_the_exit_code_although_the_grade_stays() {
    let home = class();
    // Without a digest, as in the first release, no submission counts as changed.
    let mut report: Value = serde_json::from_str(&home.read(REPORT)).unwrap();
    report["submissionDigest"].take();
    home.write(REPORT, report.to_string());
    home.write("late/1002/keys/submission.yaml", "# madeWith: {\"labkit\": \"99.0.0\"}\nlab: keys\n");
    home.run(&words("late")).exits_with(1).err_has(&["keys: some grades (1) are still from labkit 0.1.0"]);
}
