//! Tests that no view of a lab shows the setup of an open task.

use labkit_course::Submission;
use labkit_live::protocol::requests;
use labkit_replay::{GradeOptions, Grading, Keep};
use labkit_reports::query::{ObjectOrKey, Query};
use serde_json::json;

use crate::student::{Student, play, tiny_lab};

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}, controllerManager: {}}
setup:
  - kubectl: create configmap first-puzzle
tasks:
  - id: first
    checks: [{id: a, title: A, points: 1, answer: {id: a, equals: '1'}}]
  - id: second
    setup:
      - wait: 1s
      - kubectl: create deployment second-puzzle --image=nginx
    checks: [{id: b, title: B, points: 1, answer: {id: b, equals: '2'}}]
";

/// Returns whether any view shows each of the two puzzles, and whether the timeline says that it hides something.
async fn shown(student: &Student) -> [bool; 3] {
    student.send(requests::Clock { forward_ms: 1_000 }).await;
    let object = Some(ObjectOrKey::parse("deployment/second-puzzle", &[]).unwrap());
    let frames = student.send(requests::Frames { since: None }).await;
    let frames = frames["frames"].as_array().unwrap();
    let labels: Vec<_> = frames.iter().map(|frame| frame["text"].clone()).collect();
    let views = [
        student.send(requests::Timeline { query: Query::default() }).await,
        student.send(requests::Timeline { query: Query { object, component: None } }).await,
        student.send(requests::RecordedRequests {}).await,
        json!(labels),
    ];
    let views = json!(views).to_string();
    ["first-puzzle", "second-puzzle", "is hidden"].map(|text| views.contains(text))
}

#[test]
fn a_setup_is_shown_once_its_task_has_ended() {
    play(LAB, None, async |student| {
        assert_eq!(shown(student).await, [false, false, true]);
        student.answer("a", "1").await.unwrap();
        assert_eq!(shown(student).await, [true, false, true]);
        student.answer("b", "2").await.unwrap();
        assert_eq!(shown(student).await, [true, true, false]);
    });
}

#[test]
fn a_lab_that_hides_its_faults_hides_its_own_setup_to_the_end() {
    play(&format!("hidesFaults: true\n{LAB}"), None, async |student| {
        student.answer("a", "1").await.unwrap();
        assert_eq!(shown(student).await, [false, false, true]);
    });
}

#[test]
fn a_task_can_show_its_setup() {
    let lab = LAB.replace("  - id: first\n", "  - id: first\n    showsSetup: true\n");
    play(&lab, None, async |student| assert_eq!(shown(student).await, [true, false, false]));
}

#[test]
fn the_timeline_of_a_graded_run_hides_the_setups_of_failed_tasks() {
    let submission = Submission { answers: [("a".to_owned(), json!(1))].into(), ..Submission::new("tiny") };
    let (_, history) = Grading::of(&tiny_lab(LAB), &submission, &GradeOptions::default())
        .run(Keep::History)
        .into_history(&tiny_lab(LAB), &GradeOptions::default());
    let shown = history.report.to_json();
    assert!(shown.contains("first-puzzle") && !shown.contains("second-puzzle"));
}
