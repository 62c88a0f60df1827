//! Tests plain `labkit` and `labkit review` over a student's week. The rules of the schedule are tested in `labkit_practice`.

use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::home::{DATA, Home};

const HEAD: &str = "apiVersion: labkit.dev/v1\n";
const ETCD: &str = "cluster: {etcd: {members: 1}}\n";
const DOOR: &str = "tasks:
  - id: open
    hints: [Use put.]
    checks: [{id: open, title: Open, points: 5, etcd: {keys: [{key: door, value: open}]}}]
";
const SAFE: &str = "variants: {code: {integer: [1000, 999999999]}}
tasks:
  - id: question
    checks: [{id: code, title: Stored, points: 5, etcd: {keys: [{key: code, value: 'x${code}'}]}}]
";
const QUIZ: &str = "{{quiz}}\n\nWhich color?\n\n- [ ] red\n- [x] blue\n\n> It is blue.\n";

/// The lab `door` has a quiz, and teaches the question `safe`.
fn course() -> Home {
    let home = Home::new();
    let sessions = "sessions: [{id: a, title: Doors, labs: [door]}]";
    home.write("course.yaml", format!("{HEAD}kind: Course\ntitle: House\n{sessions}\n"));
    for (name, tasks) in [("door", DOOR), ("drills", DOOR), ("safe", SAFE)] {
        home.write_lab(name, &[ETCD, tasks].concat());
    }
    home.write("door/README.md", ["# Door\n\n{{task open}}\n\nOpen the door.\n\n", QUIZ].concat());
    home.write("safe/README.md", "# Safe\n\n{{task question}}\n\nStore x${code} as code.\n");
    let cause = "kind: Cause\ntitle: Shut\ntopic: doors\nlevel: 1\nexplanation: Shut.\nfind: [ls]\n\
                 break: [{etcdctl: put door shut}]\nrepair: [{etcdctl: put door open}]\n";
    home.write("drills/causes/shut.yaml", [HEAD, cause].concat());
    let exam = "kind: DrillExam\ndrills: 1\nminutes: 30\npassPercent: 66\ntaughtIn: {safe: door}\n\
                domains: [{title: Locks, weight: 1, questions: [safe]}]\n";
    home.write("drills/exam.yaml", [HEAD, exam].concat());
    std::fs::create_dir(home.path().join("drills/questions")).unwrap();
    std::fs::rename(home.path().join("safe"), home.path().join("drills/questions/safe")).unwrap();
    home
}

fn record_file() -> String {
    format!("{DATA}/records/1/record.jsonl")
}

/// Moves the record into the past, and removes the work from which its events would be derived again.
fn pass_days(home: &Home, days: i64) {
    home.run(&["stop", "--all"]);
    home.run(&[]).exits_with(0);
    let mut lines = String::new();
    for line in home.read(&record_file()).lines() {
        let mut event: Value = serde_json::from_str(line).unwrap();
        let at: Timestamp = event["at"].as_str().unwrap().parse().unwrap();
        event["at"] = json!(at - SignedDuration::from_hours(24 * days));
        lines += &format!("{event}\n");
    }
    home.write(&record_file(), lines);
    let _ = std::fs::remove_dir_all(home.path().join(DATA).join("journals"));
}

/// Solves the question that the review asks, and returns its variant.
#[track_caller]
fn solve(home: &Home, lab: &str) -> String {
    home.run(&["review"]).exits_with(0).out_has(&[&format!("labkit shell {lab}")]);
    let task = home.run(&["shell", lab, "-c", "labkit task"]).exits_with(0).out;
    let code = task.split("Store ").nth(1).unwrap().split(' ').next().unwrap().to_owned();
    home.run(&["etcdctl", "put", "code", &code]).exits_with(0);
    home.run(&["check"]).exits_with(0).out_has(&["labkit review"]);
    code
}

#[test]
fn thorough_in_a_week_misses_return_and_right_answers_return_later() {
    let home = course();
    home.run(&["review"]).exits_with(0).out_has(&["Nothing to review"]);
    let line = "labkit quiz 1 a; labkit etcdctl put door ajar; labkit hint; labkit etcdctl put door open; labkit check";
    home.run(&["shell", "1.1", "-c", line]).exits_with(0).out_has(&["Use put."]);
    home.run(&["stop"]).exits_with(0);
    home.run(&[]).out_has(&["2 items tomorrow", "Needs work, 2 to review"]);

    pass_days(&home, 1);
    home.run(&["review"]).out_has(&[
        "Review, 1 of 2",
        "From 1.1 ",
        ", task 1:",
        "Open the door.",
        "Which color?",
        "b) blue",
    ]);
    home.run(&["review", "c"]).exits_with(2).err_has(&["a, b"]);
    home.run(&["review", "a"]).out_has(&[
        "It is blue.",
        "labkit review --read 1.1/1",
        "You used a hint in lab 1.1.",
    ]);
    home.run(&["review", "--read", "1.1/1"]).exits_with(0).out_has(&["Open the door."]);
    let first_code = solve(&home, "review-1-safe");
    home.run(&["review"]).out_has(&["Your next review is tomorrow."]);

    pass_days(&home, 1);
    home.run(&["review", "b"]).out_has(&["Your next review is in 2 days."]);
    pass_days(&home, 2);
    assert_ne!(solve(&home, "review-2-safe"), first_code);
    pass_days(&home, 1);
    home.run(&["review", "b"]).out_has(&["Your next review is in 6 days."]);

    home.run(&["drill", "--exam"]).exits_with(0);
    home.run(&["drill", "--exam", "--finish"]).exits_with(1);
    pass_days(&home, 1);
    let today = home.json(&[]);
    assert_eq!(today["review"]["items"][0]["lab"], "review-3-safe", "{today}");
    assert_eq!(today["review"]["items"][0]["reason"], "You lost points on this in a practice exam.");
    assert_eq!(today["labs"][0]["points"], 5);
}

#[test]
fn a_question_without_hints_says_so_and_offers_to_give_up() {
    let home = course();
    home.write(
        "drills/questions/safe/README.md",
        "# Safe\n\n{{task question}}\n\nStore x${code} as code.\n\n{{explanation}}\nUse put.\n",
    );
    home.run(&["shell", "review-1-safe", "-c", "labkit hint && labkit give-up && labkit stop"])
        .exits_with(0)
        .out_has(&["There are no hints", "labkit give-up shows the solution", "Use put."]);
    let in_lab = home.run(&["shell", "1.1", "-c", "labkit hint && labkit stop"]).exits_with(0);
    assert!(!in_lab.out.contains("give-up"), "{in_lab:?}");
}

#[test]
fn a_damaged_record_is_repaired_and_a_removed_lab_is_ignored() {
    let home = course();
    home.run(&["shell", "1.1", "-c", "labkit quiz 1 a; labkit stop"]).exits_with(0);
    let removed = r#"{"at":"2020-01-01T00:00:00Z","kind":"slip","lab":"gone","task":"a","slip":"hint"}"#;
    home.write(&record_file(), format!("{}{removed}\n{{\"at\":", home.read(&record_file())));
    home.run(&[]).exits_with(0).out_has(&["1 item tomorrow"]).err_has(&["record.jsonl.damaged"]);
    assert_eq!(home.run(&[]).exits_with(0).err, "");
}

#[test]
fn a_lab_or_a_number_is_not_taken_for_an_answer() {
    let home = course();
    home.run(&["review", "1.1"]).exits_with(2).err_has(&["the letter of an option"]);
    home.run(&["shell", "1.1", "-c", "labkit quiz 1 a; labkit stop"]).exits_with(0);
    pass_days(&home, 1);
    let record = home.read(&record_file());
    for word in ["1.1", "door", "1"] {
        home.run(&["review", word]).exits_with(2).err_has(&["the letter of an option"]);
    }
    home.run(&["review", "door"]).err_has(&["labkit review --read door"]);
    assert_eq!(home.read(&record_file()), record);
}
