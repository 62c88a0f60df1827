//! Opens files that release 0.1.0 wrote at f5be279c. They are in `samples/0.1.0-f5be279c` and must never be regenerated.
//!
//! - `student/`: kim's data folder in the built-in course, without kubeconfigs and ports.
//! - `browser/`: a page's export, a backup and a link. The tests in a browser open the last two.
//! - `plays/`: submissions from running labs.
//! - `class/`: a course, a class server's folder with replaced secrets, and its grades without the reports for people.
//!   `upgrade.rs` opens the grades, and `class_server.rs` serves the folder.

use serde_json::json;

use crate::home::{DATA, Home, SAMPLES};

#[track_caller]
fn check_play(lab: &str, student: &str, points: u32) {
    let play = format!("{SAMPLES}/0.1.0-f5be279c/plays/{lab}");
    let report = Home::new().replay(lab, &play, student);
    assert_eq!(report["points"], points, "{lab}");
}

#[test]
fn played_submissions_keep_their_points() {
    check_play("read-a-failure", "20270042", 10);
    check_play("time-machine", "20270042", 15);
}

#[test]
fn thorough_a_program_keeps_its_points() {
    check_play("write-a-controller", "mina", 24);
}

#[test]
fn a_journal_a_snapshot_and_an_export_are_restored() {
    let home = Home::with_samples("0.1.0-f5be279c/student");
    assert_eq!(home.json(&["start", "run-a-pod", "--continue"])["resumed"]["task"], 3);
    assert_eq!(home.json(&["check"])["points"], 3);
    for work in ["half", &format!("{SAMPLES}/0.1.0-f5be279c/browser/run-a-pod.labkit.json")] {
        home.run(&["restore", work]).exits_with(0);
        assert_eq!(home.json(&["check"])["points"], 3, "{work}");
    }
}

#[test]
fn journals_become_a_history_and_stay_unchanged() {
    let home = Home::with_samples("0.1.0-f5be279c/student");
    let journal = format!("{DATA}/journals/run-a-pod/previous.json");
    let released = home.read(&journal);
    let attempts = || home.json(&["history", "--lab", "run-a-pod"])["attempts"].as_array().unwrap().clone();
    let imported = attempts();
    assert_eq!(home.json(&["submit", "--all"])["points"], json!({"run-a-pod": 3, "the-first-pod": 2}));
    home.run(&["start", "run-a-pod", "--fresh"]).exits_with(0);
    assert_eq!(attempts().len(), imported.len() + 1);
    assert_eq!(home.json(&["undo"])["task"], 3);
    assert_eq!(home.read(&journal), released);
}

#[test]
fn the_history_of_drills_is_shown() {
    let history = Home::with_samples("0.1.0-f5be279c/student").json(&["drill", "--history"]);
    let topics = history["topics"].as_array().unwrap().iter();
    let tried = topics.filter(|topic| topic["repaired"] != 0 || topic["failed"] != 0);
    let counts: Vec<_> =
        tried.map(|topic| json!([topic["topic"], topic["repaired"], topic["failed"]])).collect();
    assert_eq!(counts, [json!(["network", 1, 0]), json!(["storage", 0, 1])]);
}

#[test]
fn the_folder_of_a_class_gives_the_same_gradebook() {
    let home = Home::with_samples("0.1.0-f5be279c/class");
    home.write("new/written-answers.csv", home.read("grades/written-answers.csv"));
    let grade = ["grade", "--all", "class", "--out", "new", "--as-of", "2027-02-01"];
    home.run(&grade).exits_with(0).out_has(&["keys, essay, note: 0104, 1001, 1002"]);
    home.run(&[&grade[..], &["--decide", "no-deadline=zero"]].concat()).exits_with(0);
    assert_eq!(home.read("new/gradebook.csv"), home.read("grades/gradebook.csv"));
}
