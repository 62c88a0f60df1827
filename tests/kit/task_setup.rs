//! The setup of a task, and steps that run only for some variants.

use labkit_cluster::etcd::PutRequest;
use labkit_course::LabFolder;
use labkit_live::Snapshot;
use labkit_live::session::Session;
use labkit_notation::duration::LabDuration;
use labkit_replay::{GradeOptions, grade};
use labkit_sim::Pace;

const FIRST: &str = "
  - id: first
    checks: [{id: begun, title: a, points: 1, etcd: {keys: [{key: begun, value: x}]}}]";

const SECOND: &str = "
  - id: second
    setup:
      - {only: {door: front}, etcdctl: put front shut}
      - {only: {door: [back]}, etcdctl: put back shut}
      - wait: 40s
    checks: [{id: open, title: a, points: 1, etcd: {keys: [{key: front, value: open}, {key: back, value: open}]}}]
variants: {door: {choice: [front, back]}}";

fn lab(tasks: &[&str], steps: &str) -> LabFolder {
    let setup = " [{etcdctl: put front open}, {etcdctl: put back open}]";
    crate::lab_from_yaml("{etcd: {members: 3}}", setup, &tasks.concat(), steps)
}

fn play<T>(lab: &LabFolder, snapshot: Option<&Snapshot>, work: impl AsyncFnOnce(&Session) -> T) -> T {
    crate::in_session(lab, Pace::Wall, 1, async |session| {
        if let Some(snapshot) = snapshot {
            assert_eq!(session.restore(snapshot).await, [""; 0]);
        }
        work(session).await
    })
}

/// Writes keys as the student, and returns the current task and the points.
async fn put<'a>(session: &'a Session, keys: &[&'static str], value: &'static str) -> (&'a str, u32) {
    for key in keys {
        session.cluster().etcd_client("etcdctl").put(PutRequest::new(*key, value)).await.unwrap();
    }
    let points = session.check().await.points;
    assert_eq!(session.take_warnings(), []);
    (&session.task().id, points)
}

#[test]
fn the_setup_of_a_task_is_repeated_but_not_recorded() {
    let lab = lab(&[FIRST, SECOND], " []");
    let snapshot = play(&lab, None, async |session| {
        assert_eq!(put(session, &["begun"], "x").await, ("second", 1));
        session.snapshot(lab.digest())
    });
    assert_eq!(snapshot.steps().len(), 1);
    let submission = play(&lab, Some(&snapshot), async |session| {
        assert_eq!(put(session, &[], "").await, ("second", 1));
        assert_eq!(put(session, &["front", "back"], "open").await, ("second", 2));
        session.export().await
    });
    let report = grade(&lab, &submission, &GradeOptions { seed: 1, ..GradeOptions::default() });
    assert!(
        report.passed() && report.steps.iter().all(|step| !step.command.contains("shut")),
        "{:?}",
        report.steps
    );
}

#[test]
fn stopped_components_are_started_before_the_setup_of_a_task() {
    play(&lab(&[FIRST, SECOND], " []"), None, async |session| {
        session.stop("etcd/etcd1").await.unwrap();
        session.stop("etcd/etcd2").await.unwrap();
        assert_eq!(session.next().await.unwrap().points, 0);
        assert_eq!(put(session, &["front", "back"], "open").await, ("second", 1));
    });
}

#[test]
fn finished_work_continues_with_an_appended_task() {
    let snapshot = play(&lab(&[FIRST], " []"), None, async |session| {
        assert_eq!(put(session, &["begun"], "x").await, ("first", 1));
        session.snapshot(0)
    });
    play(&lab(&[FIRST, SECOND], " []"), Some(&snapshot), async |session| {
        assert_eq!(put(session, &[], "").await, ("second", 1));
    });
}

#[test]
fn lint_grades_the_solution_in_every_case() {
    for (front, back, failures) in [("open", "open", 0), ("ajar", "open", 1), ("open", "ajar", 1)] {
        let steps = format!(
            "\n- etcdctl: put begun x\n- {{task: second, only: {{door: front}}, etcdctl: put front {front}}}\
             \n- {{only: {{door: back}}, etcdctl: put back {back}}}"
        );
        let problems = crate::lint_without_mutants(&lab(&[FIRST, SECOND], &steps), 1).problems;
        assert_eq!(
            problems.iter().filter(|problem| problem.en.starts_with("solution")).count(),
            failures,
            "{problems:?}"
        );
    }
}

#[test]
fn a_replay_includes_the_rest_of_the_fast_forward_that_ended_a_task() {
    let lab = lab(&[&format!("{FIRST}\n    lasts: 60s"), SECOND], " []");
    let submission = play(&lab, None, async |session| {
        put(session, &["begun"], "x").await;
        session.fast_forward(LabDuration::seconds(300)).await.unwrap();
        assert_eq!(put(session, &[], "").await, ("second", 1));
        session.export().await
    });
    assert!(grade(&lab, &submission, &GradeOptions::default()).virtual_ms > 340_000);
}
