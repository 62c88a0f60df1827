//! Opens files that release 0.3.0 wrote at 9ac8f363. They are in `samples/0.3.0-9ac8f363` and must never be regenerated.
//!
//! - `plays/`: submissions of edition 4 from running labs.
//! - `student/`: kim's data folder in the built-in course, with a record, a drill and a practice exam that has ended.
//! - `author/`: a course, a handout and an exam's handout without their schemas, and the data folder and the submissions of a
//!   student who has used both. Afterwards `note` got the check `size`, and its `lab.lock`.
//! - `class/`: a course, a class server's folder with replaced secrets, and its gradebook. `class_server` serves it.
//! - `etcd/`: the data directory of a member.
//! - `cluster/`: the objects of a claim, and those that a killed run has left, without the fields that a server adds.
//!
//! The data folders lack kubeconfigs, ports and locks, and the path of the home folder is replaced.

use std::process::Stdio;

use labkit_test_host::{has, isolated, reserve_port};
use serde_json::{Value, json};

use crate::home::{DATA, Home, SAMPLES, wait_for};
use crate::playground::Playground;

#[track_caller]
fn check_play(lab: &str, points: u32) {
    let play = format!("{SAMPLES}/0.3.0-9ac8f363/plays/{lab}");
    let report = Home::new().replay(lab, &play, "kim");
    assert_eq!(report["points"], points, "{lab}");
}

#[test]
fn played_submissions_keep_their_points() {
    // One wrong answer has cost points.
    check_play("lost-update", 21);
    // Two answers are revisions of etcd.
    check_play("follow-one-pod", 40);
    check_play("drill-294", 20);
}

#[test]
fn thorough_a_program_keeps_its_points() {
    check_play("write-a-webhook", 25);
}

#[test]
fn a_history_keeps_its_reset_and_its_undone_command() {
    let home = Home::with_samples("0.3.0-9ac8f363/student");
    home.run(&[]).exits_with(0).out_has(&["4 of ", "3.5"]);
    home.run(&["start", "lost-update", "--continue"]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 4);
    assert_eq!(home.json(&["history"])["attempts"].as_array().unwrap().len(), 2);
    assert_eq!(home.json(&["redo"])["moved"]["kind"]["redo"]["en"], "kubectl delete cm seats");
}

#[test]
fn a_record_keeps_its_missed_prediction_and_its_drill() {
    let home = Home::with_samples("0.3.0-9ac8f363/student");
    // Without the work, only the record can know them.
    for folder in ["journals/lost-update", "journals/drill-reports-50"] {
        std::fs::remove_dir_all(home.path().join(DATA).join(folder)).unwrap();
    }
    std::fs::remove_file(home.path().join(DATA).join("points.json")).unwrap();
    home.run(&["review"]).out_has(&["1 of 1: 3.5 The lost update", "Ann", "Ben"]);
    let history = home.json(&["drill", "--history"]);
    let topics = history["topics"].as_array().unwrap().iter();
    let repaired = Vec::from_iter(topics.filter(|topic| topic["repaired"] != 0).map(|topic| &topic["topic"]));
    assert_eq!(repaired, ["workloads"]);
}

#[test]
fn a_practice_exam_that_has_ended_keeps_its_report_and_its_work() {
    let home = Home::with_samples("0.3.0-9ac8f363/student");
    home.run(&["drill", "--exam", "--list"]).out_has(&["A deleted claim (q-lost-claim): 6/6", "6%"]);
    home.run(&["drill", "--exam", "--review", "1"]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 6);
}

#[test]
fn a_handout_starts_and_checks_its_obfuscated_answer() {
    let home = Home::with_samples("0.3.0-9ac8f363/author");
    home.run(&["start", "note", "--course", "handout", "--fresh"])
        .exits_with(0)
        .out_has(&["Student ID: 1001"]);
    home.run(&["hint"]).exits_with(0).out_has(&["Use etcdctl put."]);
    home.run(&["answer", "port", "2380"]);
    assert_eq!(home.json(&["check"])["points"], 0);
    home.run(&["answer", "port", "2379"]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 3);
}

#[test]
fn a_lock_file_waives_a_new_check_and_continues_saved_work() {
    let home = Home::with_samples("0.3.0-9ac8f363/author");
    let points = || home.json(&["run", "note", "--submission", "plays/note"])["points"].clone();
    assert_eq!(points(), 10);
    home.run(&["start", "note", "--continue"]).exits_with(0);
    let checked = home.run(&["check"]).out_has(&["7/10 points", "All done"]);
    assert!(!checked.err.contains("the lab has changed"), "{checked:?}");
    home.run(&["stop"]).exits_with(0);

    std::fs::remove_file(home.path().join("labs/note/lab.lock")).unwrap();
    assert_eq!(points(), 7);
}

#[test]
fn an_exam_keeps_its_attempt_and_its_answer_and_is_graded() {
    let home = Home::with_samples("0.3.0-9ac8f363/author");
    home.run(&["start", "final", "--course", "exam", "--continue"]).exits_with(0);
    home.run(&["submit", "--out", "again"]).exits_with(0);
    let submission: Value = serde_yaml::from_str(&home.read("again/submission.yaml")).unwrap();
    let attempt = json!({"attempt": 1, "started": "2027-01-05T19:48:19Z", "minutes": 45});
    assert_eq!(submission["played"]["exam"], attempt);
    for folder in ["plays/final", "again"] {
        let report = home.json(&["run", "final", "--submission", folder, "--student", "1001"]);
        assert_eq!((&report["points"], report.get("warnings")), (&json!(10), None), "{folder}");
    }
    // The attempt is found under its name only while the handout keeps its digest.
    let files = std::fs::read_dir(home.path().join(DATA).join("journals/final")).unwrap();
    let names = files.map(|file| file.unwrap().file_name().into_string().unwrap());
    assert_eq!(
        Vec::from_iter(names.filter(|name| name.starts_with("exam-"))),
        ["exam-c2854404f343cdb6.json"]
    );
}

#[test]
fn the_folder_of_a_class_gives_the_same_gradebook() {
    let home = Home::with_samples("0.3.0-9ac8f363/class");
    home.run(&["grade", "--all", "class", "--course", "labs", "--out", "grades", "--as-of", "2027-02-01"])
        .exits_with(0);
    // The eighth column has notes, whose wording may change.
    let grades = |file: &str| {
        let without_notes = |row: &str| Vec::from_iter(row.split(',').take(7)).join(",");
        Vec::from_iter(home.read(file).lines().map(without_notes))
    };
    assert_eq!(grades("grades/gradebook.csv"), grades("expected-gradebook.csv"));
}

#[test]
fn a_data_directory_of_etcd_keeps_its_keys_and_their_history() {
    if !has("etcdctl") {
        return;
    }
    let home = Home::with_samples("0.3.0-9ac8f363/etcd");
    let [client, peer] = [(); 2].map(|()| format!("http://127.0.0.1:{}", reserve_port()));
    let urls =
        ["--listen-client-urls", &client, "--advertise-client-urls", &client, "--listen-peer-urls", &peer];
    let mut command = home.command(&["etcd", "--name", "one", "--data-dir", "one.etcd"]);
    let mut member = command.args(urls).stderr(Stdio::null()).spawn().unwrap();
    let get = |words: &[&str]| {
        let output = isolated("etcdctl").args(["--endpoints", &client, "get"]).args(words).output().unwrap();
        String::from_utf8(output.stdout).unwrap()
    };
    wait_for("the member answers", || !get(&["a"]).is_empty());
    let read = [get(&["", "--from-key"]), get(&["a", "--rev", "2"])];
    member.kill().unwrap();
    member.wait().unwrap();
    assert_eq!(read, ["a\n3\nb\n2\n이름\n하나\n", "a\n1\n"]);
}

/// Starts a cluster with the objects of these files, and returns it with its context.
fn cluster_with<'a>(home: &'a Home, files: &[&str]) -> (Playground<'a>, String) {
    let cluster =
        Playground::start(home, &["--nodes", "1", "--network", "--authorization-mode", "Node,RBAC"]);
    for file in files {
        cluster.check(&format!("labkit kubectl create -f {file}"), &["created"]);
    }
    let context = cluster.line("labkit kubectl config current-context").0.trim().to_owned();
    (cluster, context)
}

#[test]
fn a_claim_permits_a_run() {
    let home = Home::with_samples("0.3.0-9ac8f363/cluster");
    let check = "{id: given, points: 1, atRest: false, has: {of: configmap/given}}";
    let setup = "setup: [{kubectl: create configmap given}]";
    home.write_lab(
        "given",
        &format!("cluster: {{preset: basic}}\n{setup}\ntasks:\n  - id: look\n    checks: [{check}]\n"),
    );
    let (cluster, context) = cluster_with(&home, &["claim.json"]);
    cluster.check(&format!("labkit run ./given --cluster {context}"), &["1/1 points"]);
}

/// It waits for the reservation of the killed run to expire.
#[test]
fn thorough_releasing_a_claim_removes_only_what_a_killed_run_has_created() {
    let home = Home::with_samples("0.3.0-9ac8f363/cluster");
    let (cluster, context) = cluster_with(&home, &["claim.json", "killed-run.json"]);
    cluster.check(&format!("labkit claim {context} --release"), &[]);
    let left = cluster.line("labkit kubectl get configmaps,namespaces -o name").0;
    let is_left = |name: &str| left.lines().any(|line| line == name);
    assert_eq!(["configmap/mine", "configmap/given", "namespace/shop"].map(is_left), [true, false, false]);
}
