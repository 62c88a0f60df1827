//! Tests the reset of a single task. After each one, the submission earns the points of the live lab.

use std::time::Duration;

use labkit_cluster::etcd::PutRequest;
use labkit_live::Snapshot;
use labkit_live::protocol::requests;
use serde_json::json;

use crate::student::{Student, play};

const LAB: &str = "\
cluster: {etcd: {members: 3}}
tasks:
  - id: first
    checks:
      - {id: a, title: A, points: 1, etcd: {keys: [{key: a, value: x}]}}
  - id: second
    hints: [Look]
    checks:
      - {id: b, title: B, points: 2, always: 30s, etcd: {keys: [{key: b, value: x}]}}
      - {id: version, title: Version, points: 4, answer: {id: version, equals: \"'1.20'\"}}
  - id: third
    checks:
      - {id: c, title: C, points: 8, etcd: {keys: [{key: c, value: x}]}}
      - {id: d, title: D, points: 16, etcd: {keys: [{prefix: d, count: 0}]}}
";

/// Writes keys, and waits until the task can end.
async fn put(student: &Student, keys: &[&str]) {
    let etcdctl = student.lab.session().cluster().etcd_client("etcdctl");
    for key in keys {
        tokio::time::sleep(Duration::from_secs(5)).await;
        etcdctl.put(PutRequest::new((*key).to_owned(), "x".to_owned())).await.unwrap();
    }
    tokio::time::sleep(Duration::from_secs(35)).await;
}

async fn live_and_graded_points(student: &Student) -> [u64; 2] {
    let live = student.send(requests::Check {}).await;
    let graded = student.send(requests::Submit {}).await;
    [live, graded].map(|reply| reply["points"].as_u64().unwrap())
}

/// Skips the first task, completes the others, and resets a task.
fn reset(task: Option<&str>) -> Snapshot {
    play(LAB, None, async |student| {
        student.send(requests::Next {}).await;
        student.send(requests::Hint {}).await;
        student.answer("version", "1.2").await.unwrap();
        student.answer("version", "1.20").await.unwrap();
        student.send(requests::Fault { fault: json!({"kill": "etcd/etcd3"}) }).await;
        student.send(requests::Heal { id: None }).await;
        put(student, &["b"]).await;
        put(student, &["c"]).await;
        assert_eq!(live_and_graded_points(student).await, [30, 30]);
        let stored = serde_json::to_vec(&student.lab.snapshot_before_task(task).unwrap()).unwrap();
        serde_json::from_slice(&stored).unwrap()
    })
}

#[test]
fn resetting_the_current_task_keeps_the_earlier_ones() {
    play(LAB, Some(&reset(None)), async |student| {
        assert_eq!(live_and_graded_points(student).await, [22, 22]);
        let fault = student.send(requests::Fault { fault: json!({"kill": "etcd/etcd3"}) }).await;
        assert_eq!(fault["id"], "fault-2");
        student.send(requests::Heal { id: None }).await;
        put(student, &["c"]).await;
        assert_eq!(live_and_graded_points(student).await, [30, 30]);
    });
}

#[test]
fn later_tasks_are_repeated_when_the_reset_task_ends() {
    play(LAB, Some(&reset(Some("1"))), async |student| {
        assert_eq!(live_and_graded_points(student).await, [0, 0]);
        put(student, &["a"]).await;
        assert_eq!(live_and_graded_points(student).await, [31, 31]);
        let played = json!(student.lab.session().export().await.played);
        assert_eq!(
            (&played["hints"]["second"], &played["tries"]["version"]["count"]),
            (&json!(1), &json!(2))
        );
    });
}

#[test]
fn a_later_task_that_earns_less_than_before_stays_open() {
    play(LAB, Some(&reset(Some("first"))), async |student| {
        put(student, &["d", "a"]).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        let warnings = student.lab.session().take_warnings();
        assert!(
            warnings[0].en.contains("task 3 was repeated, but now earns 8 points instead of 24"),
            "{warnings:?}"
        );
        assert_eq!(live_and_graded_points(student).await, [15, 15]);
    });
}

#[test]
fn only_a_task_that_has_begun_can_be_reset() {
    play(LAB, None, async |student| {
        let refusal = |task| student.lab.snapshot_before_task(Some(task)).unwrap_err();
        assert_eq!(refusal("second").message.en, "task 2 has not begun");
        for unknown in ["0", "4", "frist"] {
            assert_eq!(refusal(unknown).next.unwrap().en, "available: 1 (first), 2 (second), 3 (third)");
        }
    });
}
