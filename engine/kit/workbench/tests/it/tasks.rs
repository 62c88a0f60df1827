//! Tests checks, answers, hints, the journal and submissions.

use labkit_commands::{check, clock, hint, next, status, task, timeline};
use labkit_live::BestScore;
use labkit_live::protocol::{Reply, requests};
use labkit_screen::Exit::{Failed, Passed, Usage};
use serde_json::{Value, json};

use crate::student::play;

pub const LAB: &str = "\
cluster: {etcd: {members: 3}}
tasks:
  - id: count
    checks:
      - {id: members, title: {en: Members}, points: 1, answer: {id: members, equals: '3'}}
      - {id: quorum, title: {en: Quorum}, points: 1, answer: {id: quorum, equals: '2'}}
  - id: put
    hints:
      - {untilPassed: early, en: Wait}
      - {en: First}
      - {en: Second}
      - {afterFailed: there, en: For the failed check}
    checks:
      - {id: early, title: {en: There is a leader}, points: 1, etcd: {leader: true}}
      - {id: there, title: {en: There}, points: 2, etcd: {keys: [{key: a, value: b}]}}
  - id: name
    checks:
      - {id: first, title: {en: The first member}, points: 1, answer: {id: first, equals: \"'etcd1'\"}}
";

#[test]
fn a_lab_is_completed_submitted_and_continued_from_its_journal() {
    let journal = play(LAB, None, async |student| {
        let screen = &student.screen;
        let lab = &student.lab;
        student.check(check::run(screen, lab), Failed, &["0/6 points", "labkit answer quorum VALUE"]).await;
        student.check(student.answer("members", "5"), Passed, &["members is 5: not correct"]).await;
        student.check(student.answer("members", "3"), Passed, &["correct. The task is not done yet"]).await;
        student.check(student.answer("quorum", "2"), Passed, &["correct, and the task is done"]).await;
        // Repeating an answer is harmless, but it cannot be changed any more.
        student.check(student.answer("quorum", "2"), Passed, &["quorum is 2: correct."]).await;
        student.check(student.answer("quorum", "1"), Usage, &["labkit reset --task 1"]).await;
        student.check(check::run(screen, lab), Failed, &["Next: task 2 of 3", "Do put."]).await;

        student.put("a", b"b").await;
        student.check(clock::run(screen, lab, Some("+1m")), Passed, &["1m0"]).await;
        student
            .check(timeline::print_revision(screen, lab, 0, Some("key/a")), Passed, &["version 1 b"])
            .await;
        student.check(student.answer("first", "etcd1"), Passed, &["the task is done"]).await;
        student.check(status::run(screen, lab, |_| None), Passed, &["6 of 6 points", "leader"]).await;
        let submitted = student.send(requests::Submit {}).await;
        assert_eq!(
            (&submitted["points"], &submitted["lost"]),
            (&6.into(), &serde_json::json!([])),
            "{submitted}"
        );

        let memory = student.memory.lock();
        assert_eq!(memory.score, Some(BestScore::new(6, 6)));
        memory.snapshot()
    });
    play(LAB, journal.as_ref(), async |student| {
        student.check(check::run(&student.screen, &student.lab), Passed, &["6/6 points", "All done"]).await;
    });
}

#[test]
fn next_makes_the_points_of_a_task_final() {
    play(LAB, None, async |student| {
        let screen = &student.screen;
        let lab = &student.lab;
        student.check(student.answer("first", "etcd1"), Usage, &["labkit next"]).await;
        student.check(next::leave_task(screen, lab), Passed, &["Task 1 ended with 0 of 2 points"]).await;
        student.check(next::leave_task(screen, lab), Passed, &["Task 2 ended with 1 of 3 points"]).await;
        student.check(next::leave_task(screen, lab), Usage, &["last task"]).await;
        student.check(check::run(screen, lab), Failed, &["There 0/2 not done", "member 0/1 not yet"]).await;
        student.check(student.answer("first", "etcd1"), Passed, &[]).await;
        assert_eq!(student.send(requests::Submit {}).await["points"], 2);
    });
}

#[test]
fn the_text_of_a_task_can_be_read_again_without_using_a_hint() {
    play(LAB, None, async |student| {
        let screen = &student.screen;
        let lab = &student.lab;
        let task = |wanted: Option<&str>| task::print(screen, lab, wanted.map(str::to_owned), false);
        assert_eq!(student.check(task(None), Passed, &[]).await, "Welcome. Task 1 of 3: count Do count.");
        student.send(requests::Next {}).await;
        assert_eq!(student.check(task(None), Passed, &[]).await, "Task 2 of 3: put Do put.");
        student.check(task(Some("1")), Passed, &["Do count. You are working on task 2."]).await;
        student.check(task(Some("name")), Passed, &["Task 3 of 3"]).await;
        student.check(task(Some("4")), Usage, &["no task `4`", "1 (count), 2 (put), 3 (name)"]).await;
        student.check(hint::run(screen, lab), Passed, &["Hint 1, task 2 For the failed check"]).await;
    });
}

#[test]
fn hints_follow_the_checks_and_keep_their_numbers() {
    play(LAB, None, async |student| {
        student.send(requests::Next {}).await;
        for expected in
            ["Hint 1, task 2 For the failed check", "Hint 2, task 2 First", "Hint 3, task 2 Second"]
        {
            student.check(hint::run(&student.screen, &student.lab), Passed, &[expected]).await;
        }
    });
}

#[test]
fn a_hint_that_check_has_shown_is_not_repeated() {
    play(LAB, None, async |student| {
        let screen = &student.screen;
        let lab = &student.lab;
        student.send(requests::Next {}).await;
        let checked = student.send(requests::Check {}).await;
        assert_eq!(
            checked["tasks"][1]["checks"][1]["hint"],
            Value::Null,
            "no advice before the first attempt"
        );
        student.put("a", b"c").await;
        student.events(requests::Clock { forward_ms: 1500 }).await;
        student.check(check::run(screen, lab), Failed, &["hint For the failed check"]).await;
        student.check(hint::run(screen, lab), Passed, &["Hint 1, task 2 First", "1 more hint"]).await;
    });
}

#[test]
fn progress_and_a_failed_write_of_the_journal_are_events() {
    play(LAB, None, async |student| {
        student.memory.lock().is_full = true;
        let events = student.events(requests::Clock { forward_ms: 1500 }).await;
        let [Reply::Progress { done: 1000, total: 1500 }, Reply::Warning(warning)] = &events[..] else {
            panic!("{events:?}")
        };
        assert!(warning.contains("not being saved: storage is full"), "{warning}");
    });
}

#[test]
fn a_score_that_could_not_be_recorded_is_recorded_later() {
    play(LAB, None, async |student| {
        student.memory.lock().is_full = true;
        let events = student.events(requests::Check {}).await;
        assert_eq!(events[0], Reply::Warning("no space for the score".to_owned()));
        student.memory.lock().is_full = false;
        student.send(requests::Check {}).await;
        assert_eq!(student.memory.lock().score, Some(BestScore::new(0, 6)));
    });
}

#[test]
fn a_failed_check_names_its_question_and_hides_messages_that_may_answer_it() {
    let lab = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: all
    hints: [{afterFailed: hinted, en: Read}]
    checks:
      - {id: key, title: Same, points: 1, etcd: {keys: [{key: a, value: b}]}}
      - {id: code, title: Same, points: 1, cel: '1 == 2'}
      - {id: plain, title: Same, points: 1, trace: {order: [{kind: GET, text: /one}]}}
      - {id: hinted, title: Same, points: 1, trace: {order: [{kind: GET, text: /two}]}}
      - {id: asks, title: Same, points: 1, answer: {id: count, equals: '1'}}
";
    play(lab, None, async |student| {
        let checked = student.send(requests::Check {}).await;
        let checks = checked["tasks"][0]["checks"].as_array().unwrap();
        let questions: Value = checks.iter().map(|check| check["question"].clone()).collect();
        assert_eq!(questions, json!([null, null, null, null, "count"]));
        assert!(checks[2]["finding"].to_string().contains("/one"), "{checked}");
        assert_eq!(checks[3]["finding"], json!({}));
        let printed = student.check(check::run(&student.screen, &student.lab), Failed, &["/one"]).await;
        assert!(!printed.contains("/two") && !printed.contains("1 == 2"), "{printed}");
    });
}

#[test]
fn the_error_of_a_check_is_a_string() {
    let lab = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: all
    checks:
      - {id: code, title: Code, points: 1, cel: '[1, true][0]'}
";
    play(lab, None, async |student| {
        let checked = student.send(requests::Check {}).await;
        let check = &checked["tasks"][0]["checks"][0];
        assert_eq!(check["error"], "the expression evaluates to 1, not true or false", "{checked}");
        assert_eq!(check["localizedError"]["en"], check["error"]);
    });
}

#[test]
fn many_checks_that_wait_are_only_counted() {
    let check = |id: &str, after: &str| {
        format!(
            "      - {{id: {id}, title: Key {id}, points: 2, after: [{after}], etcd: {{keys: [{{key: {id}, value: x}}]}}}}\n"
        )
    };
    let checks =
        [check("a", ""), check("b", "a"), check("c", "b"), check("d", "b"), check("e", "b")].concat();
    let lab = format!("cluster: {{etcd: {{members: 1}}}}\ntasks:\n  - id: put\n    checks:\n{checks}");
    play(&lab, None, async |student| {
        let run = || check::run(&student.screen, &student.lab);
        let printed = student.check(run(), Failed, &["Key a", "4 more checks follow 0/8"]).await;
        assert!(!printed.contains("Key b"), "{printed}");
        student.put("a", b"x").await;
        student.check(run(), Failed, &["Key b", "Key e"]).await;
        student.check(task::runbook(&student.screen, &student.lab), Usage, &["has no runbook"]).await;
    });
}
