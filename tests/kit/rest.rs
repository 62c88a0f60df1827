//! A task is judged when its cluster has come to rest.

use std::time::Duration;

use http::Method;
use labkit_replay::{GradeOptions, grade};
use labkit_reports::report::{Report, Verdict};
use labkit_sim::Pace;
use serde_json::json;

use crate::replay::{grade_file, send, wait};
use crate::{grade_solution, in_session, lab_from_yaml, task};

const CLUSTER: &str =
    "{etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 1}}";
const PODS: &str = "/api/v1/namespaces/default/pods";
const CRASHES: &str = "sleep 10; exit 1";

fn with_pod(script: &str, checks: &[&str]) -> Report {
    let steps = json!([{"kubectl": format!("run web --image=busybox -- sh -c '{script}'")}]);
    grade_solution(CLUSTER, " []", &task(checks), &format!(" {steps}"))
}

fn points(report: &Report) -> Vec<u32> {
    report.checks().map(|(_, check)| check.points).collect()
}

#[test]
fn a_state_has_to_last_unless_the_check_says_otherwise() {
    let checks = [
        "runs: pod/web",
        "runs: pod/web, always: 30s",
        "runs: pod/web, eventually: 5m",
        "runs: pod/web, when: [{wait: 1s}]",
        "runs: pod/web, atRest: false",
        "runs: pod/web, sometime: task",
        "has: pod/web",
    ];
    assert_eq!(points(&with_pod("sleep 86400", &checks)), [1; 7]);
    assert_eq!(points(&with_pod(CRASHES, &checks)), [0, 0, 0, 0, 1, 1, 1]);
    assert_eq!(points(&with_pod("sleep 100", &checks)), [0, 0, 0, 0, 1, 1, 1]);
}

#[test]
fn held_raft_messages_do_not_make_a_state_last() {
    let tasks = task(&["runs: pod/web"]) + &task(&["up: etcd"]).replace("id: one", "id: two");
    for (script, expected) in [("sleep 86400", 1), (CRASHES, 0)] {
        let run = format!("run web --image=busybox -- sh -c '{script}'");
        let steps = json!([{"kubectl": run}, {"wait": "5s"}, {"raft": "hold"}]);
        let report =
            grade_solution(&CLUSTER.replace("members: 1", "members: 3"), " []", &tasks, &format!(" {steps}"));
        assert_eq!(points(&report), [expected, 1], "{script}");
    }
}

#[test]
fn a_key_with_a_lease_counts_unless_the_check_asks_for_rest() {
    let checks = ["etcd: {keys: [{key: a}]}", "etcd: {keys: [{key: a}]}, atRest: true"];
    let steps =
        " [{etcdRequest: {method: LeaseGrant, body: {id: 7, ttl: 30}}}, {etcdctl: put a 1 --lease=7}]";
    let report = grade_solution("{etcd: {members: 1}}", " []", &task(&checks), steps);
    assert_eq!(points(&report), [1, 0], "{:?}", report.steps);
}

#[test]
fn a_cluster_that_never_rests_gets_a_verdict_that_names_what_keeps_changing() {
    let report = with_pod("exit 1", &["pods: {of: pod/web, are: Succeeded}"]);
    let actual = &report.tasks[0].checks[0].summary().en;
    assert!(
        actual.contains("does not come to rest within 10 minutes, because pod/web keeps changing."),
        "{actual}"
    );
}

#[test]
fn a_live_lab_says_what_happens_next_and_its_cluster_stays_as_it_is() {
    let tasks = task(&["runs: pod/web"]) + &task(&["has: pod/other"]).replace("id: one", "id: two");
    let lab = lab_from_yaml(CLUSTER, " []", &tasks, " []");
    let submission = in_session(&lab, Pace::Virtual, 1, async |session| {
        session.follow_work();
        let container = json!({"name": "web", "image": "busybox", "command": ["sh", "-c", CRASHES]});
        send(
            session,
            Method::POST,
            PODS,
            json!({"metadata": {"name": "web"}, "spec": {"containers": [container]}}),
        )
        .await;
        let claimed = async {
            session.wait_for_points().await;
            session.wait_for_other_points(Some(0)).await;
        };
        assert!(tokio::time::timeout(Duration::from_secs(6), claimed).await.is_err());
        let state = || (session.cluster().fingerprint(), session.cluster().world().clock().now());
        let before = state();
        let report = session.check().await;
        let actual = &report.tasks[0].checks[0].summary().en;
        assert!(
            actual.starts_with("This holds for now, but not after 10s: pod/web: status: Error (wanted Ready), last exit code: 1"),
            "{actual}"
        );
        assert_eq!(session.next().await.unwrap().tasks[0].checks[0].verdict, Verdict::Failed);
        assert_eq!(state(), before);
        session.export().await
    });
    assert_eq!(grade_file(&lab, &submission, 1).points, 0);
}

#[test]
fn a_task_with_a_time_window_is_done_at_once_and_stays_done() {
    let lab = lab_from_yaml(CLUSTER, " []", &task(&["has: configmap/a, always: 5m"]), " []");
    let submission = in_session(&lab, Pace::Virtual, 1, async |session| {
        let path = "/api/v1/namespaces/default/configmaps";
        send(session, Method::POST, path, json!({"metadata": {"name": "a"}})).await;
        assert!(session.check().await.passed() && session.has_task_ended());
        send(session, Method::DELETE, &format!("{path}/a"), json!(null)).await;
        wait(1).await;
        session.export().await
    });
    assert_eq!(grade_file(&lab, &submission, 1).points, 1);
}

#[test]
fn the_failures_of_a_skipped_task_need_no_second_look_ahead() {
    let second_task = task(&["has: pod/other"]).replace("id: one", "id: two");
    let lab = lab_from_yaml(CLUSTER, " []", &(task(&["runs: pod/web"]) + &second_task), " []");
    let (submission, snapshot) = in_session(&lab, Pace::Virtual, 1, async |session| {
        let init = json!({"name": "init", "image": "busybox", "command": ["sleep", "30"]});
        let spec = json!({"initContainers": [init], "containers": [{"name": "web", "image": "nginx"}]});
        wait(5).await;
        send(session, Method::POST, PODS, json!({"metadata": {"name": "web"}, "spec": spec})).await;
        session.next().await.unwrap();
        (session.export().await, session.snapshot(1))
    });
    let points_with = |live_verdicts| {
        grade(&lab, &submission, &GradeOptions { seed: 1, live_verdicts, ..GradeOptions::default() }).points
    };
    assert_eq!(snapshot.final_verdicts(), [(0, vec![Verdict::Passed])].into());
    assert_eq!(points_with(snapshot.final_verdicts()), 1);
    // No live lab would give this verdict. It shows that the replay has not waited for the pod.
    assert_eq!(points_with([(0, vec![Verdict::Failed])].into()), 0);
}

#[test]
fn a_crash_loop_earns_nothing_live_while_another_check_is_open() {
    for (script, expected) in [("sleep 86400", 1), (CRASHES, 0)] {
        let setup = json!([{"kubectl": format!("run web --image=busybox -- sh -c '{script}'")}]);
        let lab =
            lab_from_yaml(CLUSTER, &format!(" {setup}"), &task(&["runs: pod/web", "has: pod/other"]), " []");
        in_session(&lab, Pace::Virtual, 1, async |session| {
            session.follow_work();
            wait(5).await;
            assert_eq!(
                (session.points(), session.check().await.points),
                (Some(expected), expected),
                "{script}"
            );
        });
    }
}
