//! Tests questions with a number of tries or a penalty. The submission always earns the points of the live lab.

use labkit_commands::{check, next, task};
use labkit_course::Submission;
use labkit_live::protocol::{Request, requests};
use labkit_live::{Snapshot, Termination};
use labkit_replay::{GradeOptions, grade};
use labkit_screen::Exit::{Failed, Passed, Usage};
use serde_json::json;

use crate::student::{Student, play, tiny_lab};

const LAB: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: guess
    checks:
      - {id: key, title: Key, points: 0, etcd: {keys: [{key: a, value: x}]}}
      - {id: color, title: Color, points: 8, after: [key], answer: {id: color, oneOf: [red], tries: 2}}
  - id: count
    checks:
      - {id: size, title: Size, points: 4, answer: {id: size, equals: '7', penalty: 2}}
";

pub async fn live_and_graded_points(student: &Student) -> [u64; 2] {
    let live = student.send(requests::Check {}).await;
    let graded = student.send(requests::Submit {}).await;
    [live, graded].map(|reply| reply["points"].as_u64().unwrap())
}

/// Returns the snapshot from which the lab would continue after a request.
pub async fn continued(student: &Student, request: Request) -> Snapshot {
    match student.lab.plan_termination(&request, &|_| Ok(Vec::new())).await.unwrap() {
        Some(Termination::Restart(restart)) => restart.snapshot.unwrap(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn only_a_new_answer_that_is_rejected_costs_a_try() {
    play(LAB, None, async |student| {
        let screen = &student.screen;
        let lab = &student.lab;
        student.check(check::run(screen, lab), Failed, &["You have 2 tries."]).await;
        for unchecked in ["green", "red", "blue"] {
            student.check(student.answer("color", unchecked), Passed, &["Recorded"]).await;
            assert!(!student.send(requests::Check {}).await.to_string().contains(r#""en":"red""#));
        }
        student.put("a", b"x").await;
        student.check(student.answer("color", "Blue"), Passed, &["not correct. You have 1 try left."]).await;
        student.check(student.answer("color", "red"), Passed, &["the task is done"]).await;
        for wrong in ["1", "2", "3"] {
            student.check(student.answer("size", wrong), Passed, &["2 points"]).await;
        }
        student.check(student.answer("size", "7"), Passed, &["the task is done"]).await;
        student.check(check::run(screen, lab), Failed, &["All done"]).await;
        assert_eq!(live_and_graded_points(student).await, [9, 9]);
    });
}

#[test]
fn going_back_returns_no_try() {
    let snapshots = [false, true].map(|imports| {
        play(LAB, None, async |student| {
            student.put("a", b"x").await;
            let work = student.send(requests::Snapshot { name: None }).await.to_string();
            // No check is requested: the task does not end, which is a verdict, too.
            for wrong in ["green", "blue"] {
                student.send(requests::Answer { id: "color".to_owned(), value: json!(wrong) }).await;
            }
            let request = if imports {
                requests::Import { work }.into()
            } else {
                requests::ResetTask { task: None }.into()
            };
            continued(student, request).await
        })
    });
    for snapshot in snapshots {
        play(LAB, Some(&snapshot), async |student| {
            student.put("a", b"x").await;
            student.check(student.answer("color", "red"), Usage, &["No tries are left", "labkit next"]).await;
            assert_eq!(live_and_graded_points(student).await, [0, 0]);
            let screen = &student.screen;
            let lab = &student.lab;
            student.check(task::print_current(screen, lab), Passed, &["`color`: No tries are left"]).await;
            student.check(check::run(screen, lab), Failed, &["0/8 failed", "Next: labkit next"]).await;
            assert!(
                !student
                    .check(next::leave_task(screen, lab), Passed, &["0 of 8 points."])
                    .await
                    .contains("retry")
            );
        });
    }
}

#[test]
fn answer_steps_count_as_tries() {
    let points = |colors: &[&str]| {
        let mut steps = vec![json!({"etcdctl": "put a x"})];
        steps.extend(colors.iter().map(|color| json!({"answer": {"id": "color", "value": color}})));
        let steps = serde_json::from_value(json!(steps)).unwrap();
        grade(&tiny_lab(LAB), &Submission { steps, ..Submission::new("tiny") }, &GradeOptions::default())
            .points
    };
    assert_eq!([points(&["blue", "blue", "red"]), points(&["blue", "green", "red"])], [8, 0]);
}
