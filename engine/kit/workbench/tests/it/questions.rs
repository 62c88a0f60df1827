//! Tests typed questions: a slip costs nothing, and an answer that was correct stays correct.

use std::time::Duration;

use labkit_commands::answer::{self, AnswerArguments};
use labkit_commands::arguments::LabSelector;
use labkit_live::protocol::requests;
use labkit_screen::Exit::{Passed, Usage};
use serde_json::{Value, json};

use crate::student::{Student, play, tiny_lab};
use crate::tries::live_and_graded_points;

const LAB: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: look
    checks:
      - id: color
        title: Color
        points: 8
        answer:
          id: color
          form: {type: choice, options: [blue, green, red], aliases: {red: [crimson]}}
          oneOf: [red]
          penalty: 2
          freeTries: 1
      - id: writes
        title: Writes
        points: 1
        answer:
          id: writes
          form: {type: number}
          equals: {cel: a.size(), history: {a: a}}
          measuredWhen: value > 1
";

async fn answer_without_id(student: &Student, word: &str) -> labkit_screen::Outcome {
    answer::record_answer(&student.screen, &student.lab, word, &[]).await
}

#[test]
fn only_a_new_wrong_candidate_lowers_the_points() {
    play(LAB, None, async |student| {
        student
            .check(student.answer("color", "VALUE"), Usage, &["replace `VALUE`", "blue, green, red"])
            .await;
        student.check(student.answer("color", "gren"), Usage, &["Did you mean `green`?"]).await;
        student.check(answer_without_id(student, "red"), Usage, &["color, writes"]).await;
        for blue in ["BLUE", "ㅠㅣㅕㄷ"] {
            student.check(student.answer("color", blue), Passed, &["color is blue: not correct"]).await;
        }
        student.check(student.answer("color", "green"), Passed, &["last wrong answer cost 2 points"]).await;
        student.check(student.answer("1", "c"), Usage, &["labkit quiz 1 c"]).await;
        student.check(student.answer("color", "crimson"), Passed, &["color is red: correct"]).await;
        student.check(student.answer("color", "blue"), Usage, &["`red` already passes"]).await;
        student.check(answer_without_id(student, "writs"), Usage, &["name the question"]).await;
        student.check(answer_without_id(student, "five"), Passed, &["writes is 5: not correct"]).await;
        assert_eq!(live_and_graded_points(student).await, [6, 6]);
    });
}

#[test]
fn a_measured_value_stays_correct_when_the_lab_is_resumed_and_graded() {
    let snapshot = play(LAB, None, async |student| {
        for value in [b"1", b"2", b"3"] {
            student.put("a", value).await;
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        student.check(student.answer("writes", "1"), Passed, &["not correct"]).await;
        student.check(student.answer("writes", "2"), Passed, &["2: correct"]).await;
        student.memory.lock().snapshot().unwrap()
    });
    play(LAB, Some(&snapshot), async |student| assert_eq!(live_and_graded_points(student).await, [1, 1]));
}

#[test]
fn ids_and_candidates_are_completed() {
    play(LAB, None, async |student| {
        for (id, value, expected) in [("", None, "color writes"), ("color", Some("g"), "green")] {
            let arguments = AnswerArguments {
                id: Some(id.to_owned()),
                value: value.map(str::to_owned),
                more: Vec::new(),
                complete: true,
                selector: LabSelector { name: None },
            };
            let command = answer::run(&student.screen, &student.lab, &arguments);
            assert_eq!(student.check(command, Passed, &[]).await, expected);
        }
    });
}

#[test]
fn a_handout_refuses_slips_without_knowing_the_answer() {
    let handout = tiny_lab(LAB).exam_handout(30);
    assert!(["crimson", "oneOf", "value > 1"].iter().all(|secret| !handout.contains(secret)), "{handout}");
    let exam = serde_json::from_str::<Value>(&handout).unwrap()["exam"].take();
    let head = LAB.split_once("    checks:").unwrap().0;
    play(&format!("exam: {exam}\n{head}"), None, async |student| {
        student.check(student.answer("color", "rde"), Usage, &["blue, green, red"]).await;
        student.check(student.answer("color", "RED"), Passed, &["Recorded: color is red."]).await;
        student.check(student.answer("color", "blue"), Passed, &["Recorded: color is blue."]).await;
        let checked = student.send(requests::Check {}).await;
        assert_eq!(checked["questions"][0]["form"]["options"], json!(["blue", "green", "red"]));
    });
}
