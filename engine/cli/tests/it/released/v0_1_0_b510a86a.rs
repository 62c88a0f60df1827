//! Opens files that release b510a86a wrote or accepted. They are in `samples/0.1.0-b510a86a` and must never be regenerated.
//!
//! The student kim worked through `two-replicas`, took the snapshot `deployed` before answering, and submitted. Then the
//! lab's process was killed. The timeline in kim's report and the pages of `the-first-pod` are shortened.

use std::process::Stdio;

use labkit_test_host::{has, isolated, reserve_port};
use serde_json::json;

use crate::home::{Home, wait_for};

#[test]
fn the_solutions_of_a_course_keep_their_points() {
    Home::with_samples("0.1.0-b510a86a")
        .run(&["run", "--solution", "two-replicas", "wrong-port", "db-settings"])
        .exits_with(0);
}

#[test]
fn played_submissions_keep_their_points() {
    let home = Home::with_samples("0.1.0-b510a86a");
    for (lab, folder, points) in
        [("two-replicas", "class/kim", 10), ("the-first-pod", "plays/the-first-pod", 15)]
    {
        let report = home.json(&["run", lab, "--submission", folder, "--student", "kim"]);
        assert_eq!((&report["points"], report.get("warnings")), (&json!(points), None), "{lab}");
    }
}

#[test]
fn recorded_points_are_shown() {
    assert_eq!(Home::with_samples("0.1.0-b510a86a").json(&[])["labs"][0]["points"], 10);
}

#[test]
fn a_journal_is_continued_and_a_snapshot_is_restored() {
    let home = Home::with_samples("0.1.0-b510a86a");
    assert_eq!(home.json(&["start", "two-replicas"])["resumed"]["answers"], 1);
    assert_eq!(home.json(&["check"])["points"], 10);
    home.run(&["restore", "deployed"]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 6);
}

#[test]
fn resumed_grading_replays_the_reports_of_a_class() {
    let home = Home::with_samples("0.1.0-b510a86a");
    let class = home.json(&["grade", "two-replicas", "class", "--out", "grades", "--resume"]);
    assert_eq!([&class["submissions"][0]["points"], &class["submissions"][1]["points"]], [10, 6]);
    assert!(home.read("grades/reports/kim.json").contains(labkit_stamp::BUILD));
}

/// The member had stored `k/1` to `k/8` and deleted `k/7` when it was killed.
#[test]
fn a_data_directory_of_etcd_is_served() {
    if !has("etcdctl") {
        return;
    }
    let home = Home::with_samples("0.1.0-b510a86a");
    let [client, peer] = [(); 2].map(|()| format!("http://127.0.0.1:{}", reserve_port()));
    let urls =
        ["--listen-client-urls", &client, "--advertise-client-urls", &client, "--listen-peer-urls", &peer];
    let mut member =
        home.command(&["etcd", "--data-dir", "etcd"]).args(urls).stderr(Stdio::null()).spawn().unwrap();
    let mut values = Vec::new();
    wait_for("the member answers", || {
        let get = ["--endpoints", &client, "get", "k/", "--prefix", "--print-value-only"];
        values = isolated("etcdctl").args(get).output().unwrap().stdout;
        !values.is_empty()
    });
    member.kill().unwrap();
    member.wait().unwrap();
    assert_eq!(values, b"v1\nv2\nv3\nv4\nv5\nv6\nv8\n");
}
