//! Tests that students who share an account keep their work, their scores and their records apart.

use serde_json::Value;

use crate::home::{DATA, Home};

const LAB: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: put
    hints: [Use etcdctl put.]
    checks:
      - {id: a, title: A, points: 4, etcd: {keys: [{key: a, value: x}]}}
      - {id: b, title: B, points: 6, etcd: {keys: [{key: b, value: x}]}}
";

/// Returns a course with the labs `one` and `two`. 1001 has earned 4 points in `one`, which is still running.
fn after_first_student() -> Home {
    let home = Home::new();
    for name in ["one", "two"] {
        home.write_lab(name, LAB);
    }
    let sessions = "sessions: [{id: week, title: Week, labs: [one, two]}]";
    home.write(
        "course.yaml",
        format!("apiVersion: labkit.dev/v1\nkind: Course\ntitle: Shared\n{sessions}\n"),
    );
    home.run(&["shell", "one", "--student", "1001", "-c", "labkit hint; labkit etcdctl put a x"])
        .exits_with(0);
    assert_eq!(points(&home), 4);
    home
}

fn points(home: &Home) -> Value {
    home.json(&["check"])["points"].take()
}

fn listed_points(home: &Home) -> Value {
    home.json(&[])["labs"][0]["points"].take()
}

#[test]
fn no_way_to_start_a_lab_continues_the_work_of_another_id() {
    let home = after_first_student();
    home.run(&["stop"]).exits_with(0);
    home.run(&["start", "one", "--student", "1002", "--continue"]).exits_with(2).err_has(&["no saved work"]);
    home.run(&["shell", "one", "--student", "1002", "--", "true"]).exits_with(0);
    assert_eq!(points(&home), 0);
    home.run(&["stop"]).exits_with(0);
    home.run_with("LABKIT_STUDENT", "1003", &["shell", "one", "-c", "labkit etcdctl put b x"]).exits_with(0);
    assert_eq!(points(&home), 6);
    home.run(&["stop"]).exits_with(0);

    for (student, expected) in [("1001", 4), ("1003", 6)] {
        home.run(&["shell", "one", "--student", student, "--", "true"]).exits_with(0);
        assert_eq!(points(&home), expected);
        home.run(&["stop"]).exits_with(0);
    }
}

#[test]
fn a_running_lab_is_not_joined_by_another_student_and_stops_when_that_one_starts_a_lab() {
    let home = after_first_student();
    let refusal = ["not for the student 1002", "labkit stop --lab one"];
    home.run(&["start", "one", "--student", "1002"]).exits_with(1).err_has(&refusal);
    home.run_with("LABKIT_STUDENT", "1002", &["shell", "one", "--", "true"]).exits_with(1).err_has(&refusal);

    home.run(&["start", "two", "--student", "1002"]).exits_with(0).err_has(&["stopped one"]);
    home.run(&["submit", "one", "--out", "theirs"]).exits_with(2);
    home.run(&["shell", "one", "--", "true"]).exits_with(0).err_has(&["work of 1001"]);
    assert_eq!(home.json(&["check", "--lab", "one"])["points"], 0);
}

#[test]
fn the_list_the_record_and_the_export_are_those_of_the_current_student() {
    let home = after_first_student();
    home.run(&["stop"]).exits_with(0);
    assert_eq!(listed_points(&home), 4);
    let record =
        || std::fs::read_to_string(home.path().join(DATA).join("records/1/record.jsonl")).unwrap_or_default();
    let first_record = record();
    assert!(first_record.contains("one"), "{first_record}");

    home.run(&["shell", "two", "--student", "1002", "-c", "labkit etcdctl put b x"]).exits_with(0);
    assert_eq!(home.json(&["submit", "--all"])["labs"], serde_json::json!(["two"]));
    assert_eq!(listed_points(&home), Value::Null);
    assert!(!record().contains("\"one\""), "{}", record());

    home.run(&["start", "one", "--student", "1001", "--continue"]).exits_with(0);
    assert!(record().starts_with(&first_record));
    let packed = home.json(&["submit", "--all"]);
    assert_eq!((&packed["file"], &packed["points"]), (&"1001.zip".into(), &serde_json::json!({"one": 4})));
}

#[test]
fn correcting_a_mistyped_id_leads_back_to_the_students_work() {
    let home = after_first_student();
    home.run(&["stop"]).exits_with(0);
    home.run(&["start", "one", "--student", "1010"]).exits_with(0).err_has(&["work of 1001"]);
    home.run(&["student", "1001"]).exits_with(0);
    home.run(&["stop"]).exits_with(0);
    home.run(&["shell", "one", "--", "true"]).exits_with(0);
    assert_eq!((points(&home), listed_points(&home)), (4.into(), 4.into()));
}
