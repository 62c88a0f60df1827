//! Opens files that release 0.2.0 wrote at 02971a1e. They are in `samples/0.2.0-02971a1e` and must never be regenerated.
//!
//! - `student/`: kim's data folder in the built-in course, with a reset and an undo, without kubeconfigs and ports.
//! - `practice-exam/`: a data folder with a practice exam at question 12. It lacks the files of question 1, which is
//!   graded, and the path of the home folder is replaced.
//! - `browser/`: a page's export, a backup, a link, and the local storage of a practice exam. The tests in a browser open
//!   all but the first.
//! - `plays/`: submissions from running labs.
//! - `class/`: a course, a class server's folder with replaced secrets, and its gradebook.

use serde_json::{Value, json};

use crate::home::{DATA, Home, SAMPLES};

#[track_caller]
fn check_play(lab: &str, points: u32) {
    let play = format!("{SAMPLES}/0.2.0-02971a1e/plays/{lab}");
    let report = Home::new().replay(lab, &play, "kim");
    assert_eq!(report["points"], points, "{lab}");
}

#[test]
fn played_submissions_keep_their_points() {
    check_play("run-a-pod", 10);
    check_play("rest-by-curl", 24);
    check_play("kill-the-leader", 23);
}

#[test]
fn a_history_keeps_its_attempts_and_its_undone_command() {
    let home = Home::with_samples("0.2.0-02971a1e/student");
    let history = home.json(&["history", "--lab", "run-a-pod"]);
    let attempts = history["attempts"].as_array().unwrap();
    assert_eq!(Vec::from_iter(attempts.iter().map(|attempt| attempt["points"].clone())), [3, 1]);
    home.run(&["start", "run-a-pod", "--continue"]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 1);
    assert_eq!(home.json(&["redo"])["moved"]["kind"]["redo"]["en"], "kubectl delete pod web --wait=false");
    assert_eq!(home.json(&["submit"])["points"], 3);
}

#[test]
fn an_export_is_restored() {
    let home = Home::new();
    let export = format!("{SAMPLES}/0.2.0-02971a1e/browser/share-a-pod.labkit.json");
    home.run(&["start", "share-a-pod", "--student", "kim", "--snapshot", &export]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 5);
}

#[test]
fn a_practice_exam_in_progress_is_graded_with_its_work() {
    let home = Home::with_samples("0.2.0-02971a1e/practice-exam");
    let list = home.json(&["drill", "--exam", "--list"]);
    assert_eq!(json!([list["questions"], list["current"], list["flagged"]]), json!([16, 12, [1]]));
    let report = home.json(&["drill", "--exam", "--finish"]);
    let domains = report["domains"].as_array().unwrap();
    assert_eq!(
        Value::from_iter(domains.iter().map(|domain| domain["percent"].clone())),
        json!([20, 0, 0, 16, 0])
    );
    assert_eq!(report["percent"], 8);
}

/// The release ended an exam by renaming its folder.
#[test]
fn a_practice_exam_that_has_ended_shows_its_report() {
    let home = Home::with_samples("0.2.0-02971a1e/practice-exam");
    let data = home.path().join(DATA);
    std::fs::rename(data.join("drill-exam"), data.join("drill-exam-ended")).unwrap();
    home.run(&["drill", "--exam", "--list"]).exits_with(1).out_has(&[
        "The CronJob is still suspended (drill-reports-400): 15/15",
        "Troubleshooting: 20%",
        "You did not pass: 6%",
    ]);
}

#[test]
fn the_folder_of_a_class_gives_the_same_gradebook() {
    let home = Home::with_samples("0.2.0-02971a1e/class");
    home.run(&["grade", "--all", "class", "--course", "labs", "--out", "grades", "--as-of", "2027-02-01"])
        .exits_with(0);
    // The ninth column has notes, whose wording may change.
    let grades = |file: &str| {
        let without_notes = |row: &str| Vec::from_iter(row.split(',').take(8)).join(",");
        Vec::from_iter(home.read(file).lines().map(without_notes))
    };
    // That release ignored a late written answer, which now waits for a mark.
    let mut expected = grades("expected-gradebook.csv");
    expected[6] = "1006,Student Six,six@example.edu,B,2,,,".to_owned();
    assert_eq!(grades("grades/gradebook.csv"), expected);
}
