//! Going back to an earlier task of an exam repeats the later ones at other times. Their work keeps its points.

use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use labkit_cluster::node::SessionOptions;
use labkit_course::{LabFolder, MemoryFiles, Submission, load_lab};
use labkit_live::Snapshot;
use labkit_live::session::Session;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_reports::report::Report;
use serde_json::json;

use crate::one_judge::{output_of, sit_down};
use crate::replay::grade_file;

const HEAD: &str = "\
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: exam}
title: Exam
minutes: 30
anyOrder: true
cluster: {etcd: {members: 1}, apiServer: {}}
";

const WITH_CHECKS: &str = "\
tasks:
  - id: first
    checks: [{id: made, points: 1, has: configmap/first}]
  - id: second
    setup: [kubectl: create configmap given]
    checks:
      - id: copied
        title: Copied
        points: 2
        cel:
          cel: copy.data.at == string(given.metadata.creationTimestamp)
          objects: {copy: configmap/copy, given: configmap/given}
      - id: when
        title: When
        points: 4
        answer: {equals: {cel: string(given.metadata.creationTimestamp), objects: {given: configmap/given}}}
";

const HANDOUT: &str = "\
exam: {labVersion: original, points: 7, questions: [{task: second, id: when, title: When}]}
tasks:
  - id: first
  - id: second
    setup: [kubectl: create configmap given]
";

fn lab(tasks: &str) -> LabFolder {
    let files =
        [("lab.yaml", format!("{HEAD}{tasks}")), ("README.md", "{{task first}}\n{{task second}}\n".into())];
    load_lab(&MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into_bytes())).into()), "").unwrap()
}

fn sit_exam<T>(saved: Option<&Snapshot>, work: impl AsyncFnOnce(&Session) -> T) -> T {
    sit_down(&lab(HANDOUT), 1, saved, async |session| {
        session.limit_time(ExamAttempt::current(None, 30, Timestamp::UNIX_EPOCH), || Timestamp::UNIX_EPOCH);
        tokio::time::sleep(Duration::from_secs(30)).await;
        work(session).await
    })
}

async fn run(session: &Session, command: &str) -> String {
    let workstation =
        session.cluster().workstation(Default::default(), Arc::new(|_| Box::pin(std::future::pending())));
    let printed =
        output_of(workstation.open_session(SessionOptions::on_machine(vec![command.to_owned()], false)))
            .await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    printed
}

/// Does the second task, goes back to do the first one, and then goes on with `rest`.
fn after_going_back(rest: impl AsyncFnOnce(&Session)) -> Submission {
    let back = sit_exam(None, async |session| {
        session.next().await.unwrap();
        let date =
            run(session, "kubectl get configmap given -o jsonpath='{.metadata.creationTimestamp}'").await;
        run(session, &format!("kubectl create configmap copy --from-literal=at={date}")).await;
        session.answer("when", json!(date)).await.unwrap();
        session.snapshot_within_task(0, 0).unwrap()
    });
    let back = serde_json::from_value(json!(back)).unwrap();
    sit_exam(Some(&back), async |session| {
        run(session, "kubectl create configmap first").await;
        rest(session).await;
        session.export().await
    })
}

fn graded(submission: &Submission) -> Report {
    let report = grade_file(&lab(WITH_CHECKS), submission, 1);
    assert_eq!(report.bugs, [""; 0]);
    report
}

#[test]
fn a_timestamp_in_a_later_task_keeps_its_points() {
    let ends_in_first_task = after_going_back(async |_| {});
    let ends_in_second_task = after_going_back(async |session| drop(session.next().await.unwrap()));
    for mut submission in [ends_in_first_task, ends_in_second_task] {
        let report = graded(&submission);
        assert_eq!(report.points, 7);
        assert!(report.warnings.iter().any(|warning| warning.en.starts_with("second/copied, second/when: ")));
        submission.played.as_mut().unwrap().earlier_runs.clear();
        assert_eq!(graded(&submission).points, 1);
    }
}

#[test]
fn a_changed_answer_or_a_further_step_replaces_the_earlier_work() {
    let answered_again = after_going_back(async |session| {
        session.next().await.unwrap();
        session.answer("when", json!("2020-01-01T00:00:00Z")).await.unwrap();
    });
    assert_eq!(graded(&answered_again).points, 3);
    let deleted = after_going_back(async |session| {
        session.next().await.unwrap();
        run(session, "kubectl delete configmap copy").await;
    });
    assert_eq!(graded(&deleted).points, 5);
}
