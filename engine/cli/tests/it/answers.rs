//! Tests the messages about answers, tasks and faults in a running lab.

use std::collections::BTreeSet;
use std::process::Stdio;

use serde_json::Value;

use crate::home::Home;

const LAB: &str = "\
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: quiz}
title: {en: Quiz}
minutes: 1
cluster: {etcd: {members: 3}}
tasks:
  - id: count
    checks:
      - {id: members, title: {en: Members}, points: 1, answer: {id: members, equals: '3'}}
      - {id: quorum, title: {en: Quorum}, points: 1, answer: {id: quorum, equals: '2'}}
  - id: put
    checks:
      - {id: there, title: {en: There}, points: 1, etcd: {keys: [{key: a, value: b}]}}
  - id: again
    checks:
      - {id: too, title: {en: Too}, points: 1, etcd: {keys: [{key: c, value: d}]}}
";

fn started() -> Home {
    let home = Home::new();
    let submission = "apiVersion: labkit.dev/v1alpha1\nkind: Submission\nlab: quiz\n";
    home.write("quiz/lab.yaml", LAB);
    home.write(
        "quiz/README.md",
        "# Quiz\n\n{{task count}}\n\nCount.\n\n{{task put}}\n\nPut it.\n\n{{task again}}\n\nAgain.\n",
    );
    home.write("quiz/start/submission.yaml", submission);
    home.write("quiz/solution/submission.yaml", submission);
    home.json(&["start", "./quiz"]);
    home
}

#[track_caller]
fn check(home: &Home, question: &str, answer: &str, expected: &str) {
    let said = home.run(&["answer", question, answer]).exits_with(0).out;
    assert!(said.contains(expected), "{said}");
}

#[test]
fn an_answer_says_whether_its_task_is_still_open() {
    let home = started();
    check(&home, "members", "5", "Noted: members is 5. The task is not done yet");
    check(&home, "members", "3", "that is right. The task is not done yet");
    check(&home, "quorum", "2", "that is right, and the task is done");
    // Repeating an answer is harmless, but it cannot be changed any more.
    check(&home, "quorum", "2", "Noted: quorum is 2.");
    assert!(home.run(&["answer", "quorum", "1"]).exits_with(2).err.contains("is over"));
}

#[test]
fn a_skipped_task_shows_its_checks_as_not_done() {
    let home = started();
    home.run(&["next"]).exits_with(0);
    home.run(&["next"]).exits_with(0);
    let said = home.run(&["check"]).out.replace('\u{a0}', " ");
    assert_eq!((said.matches("not done").count(), said.matches("not yet").count()), (1, 1), "{said}");
}

#[test]
fn holding_raft_twice_is_not_reported_as_a_missing_message() {
    let home = started();
    home.run(&["raft", "hold"]).exits_with(0);
    let said = home.run(&["raft", "hold"]).exits_with(2).err;
    assert!(said.contains("already") && !said.contains("no message is waiting"), "{said}");
}

#[test]
fn simultaneous_faults_get_different_ids() {
    let home = started();
    let kill =
        |member| home.command(&["fault", "kill", member, "--json"]).stdout(Stdio::piped()).spawn().unwrap();
    let ids = ["etcd/etcd1", "etcd/etcd2", "etcd/etcd3"].map(kill).map(|child| {
        let reply: Value = serde_json::from_slice(&child.wait_with_output().unwrap().stdout).unwrap();
        reply["id"].as_str().expect("the fault was injected").to_owned()
    });
    assert_eq!(BTreeSet::from(ids).len(), 3);
}
