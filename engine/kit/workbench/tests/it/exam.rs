//! Tests the time limit of an exam, and the record of hints and tries.

use std::cell::Cell;

use jiff::Timestamp;
use labkit_commands::{check, clock, goto, hint, lesson, next, quiz};
use labkit_live::LiveOptions;
use labkit_live::protocol::{Reply, requests};
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_screen::Exit::{Failed, Passed, Usage};
use serde_json::{Value, json};

use crate::browser::Page;
use crate::student::{Student, play, tiny_lab};
use crate::tries::continued;

const HANDOUT: &str = "\
cluster: {etcd: {members: 1}}
exam: {labVersion: original, points: 5, questions: [{task: ask, id: members, title: {en: Members}}]}
tasks:
  - id: put
  - id: ask
";

thread_local! {
    static MINUTE: Cell<i64> = const { Cell::new(0) };
}

fn now() -> Timestamp {
    Timestamp::from_second(MINUTE.get() * 60).unwrap()
}

#[test]
fn an_exam_shows_no_verdicts_and_records_nothing_after_its_time() {
    play(HANDOUT, None, async |student| {
        let screen = &student.screen;
        let lab = &student.lab;
        let attempt = ExamAttempt::current(None, 30, now());
        lab.session().limit_time(attempt, now);
        student.put("early", b"v").await;
        student.check(clock::run(screen, lab, Some("+1m")), Passed, &[]).await;
        let page =
            student.check(check::run(screen, lab), Passed, &["30m00s left", "Do put.", "labkit next"]).await;
        assert!(!page.contains("points"), "{page}");
        student.check(hint::run(screen, lab), Usage, &["no hints"]).await;
        let why = requests::Why { object: "pod/web".to_owned(), namespace: None, history: false };
        assert!(format!("{:?}", lab.execute(why.into(), &|_| {}).await).contains("no hints"));
        student.check(quiz::run(screen, lab, &[]), Usage, &["no outcomes"]).await;
        student.check(lesson::run(screen, lab, true), Usage, &["no outcomes"]).await;
        student.check(student.answer("members", "1"), Usage, &["labkit next"]).await;
        let submitted = student.send(requests::Submit {}).await;
        assert_eq!((&submitted["tasksLeft"], &submitted["unanswered"]), (&json!(1), &json!(["members"])));

        MINUTE.set(29);
        student
            .check(
                next::leave_task(screen, lab),
                Passed,
                &["put (ended)", "1m00s left", "answer members VALUE"],
            )
            .await;
        assert_eq!(
            student.check(student.answer("members", "1"), Passed, &[]).await,
            "Recorded: members is 1."
        );

        MINUTE.set(30);
        student.put("late", b"v").await;
        student.check(student.answer("members", "2"), Failed, &["is up", "labkit submit"]).await;
        student.check(check::run(screen, lab), Passed, &["the time is up", "no longer recorded"]).await;
        let submission = lab.session().export().await;
        let steps = json!(submission.steps).to_string();
        assert!(steps.contains("early") && !steps.contains("late"), "{steps}");
        let played = submission.played.unwrap();
        assert_eq!((played.exam, played.lab_version.as_str()), (Some(attempt), "original"));
        let memory = student.memory.lock();
        assert_eq!((memory.score, memory.snapshot().unwrap().exam), (None, Some(attempt)));
    });
}

const ANY_ORDER: &str = "\
cluster: {etcd: {members: 1}}
anyOrder: true
exam: {labVersion: original, points: 5, questions: [{task: last, id: members, title: {en: Members}}]}
tasks:
  - id: first
  - id: second
    setup: [{etcdctl: put ready yes}]
  - id: last
";

/// Returns the task and the key of each write that counts, and the answers.
async fn counted(student: &Student) -> (Vec<String>, Value) {
    let submission = student.lab.session().export().await;
    let steps = submission.steps.iter().filter(|step| step.etcdctl.is_some()).map(|step| {
        format!("{} {}", step.task.as_deref().unwrap(), json!(step)["etcdctl"].as_str().unwrap())
    });
    (steps.collect(), json!(submission.answers))
}

#[test]
fn the_work_in_all_tasks_counts_in_whichever_task_the_exam_ends() {
    let begin =
        |student: &Student| student.lab.session().limit_time(ExamAttempt::current(None, 30, now()), now);
    let back_to = |task: &str| requests::ReturnToTask { task: task.to_owned() }.into();
    let mut snapshot = play(ANY_ORDER, None, async |student| {
        begin(student);
        student.put("a", b"v").await;
        student
            .check(goto::run(&student.screen, &student.lab, "3".to_owned()), Passed, &["labkit goto"])
            .await;
        student.put("c", b"v").await;
        student.answer("members", "1").await.unwrap();
        continued(student, back_to("first")).await
    });
    let steps =
        ["first put -- a v", "first put -- b v", "last put -- c v", "last put -- d v"].map(String::from);
    for round in 0..2 {
        snapshot = play(ANY_ORDER, Some(&snapshot), async |student| {
            begin(student);
            assert_eq!(student.lab.session().task().id, "first");
            if round == 0 {
                student.put("b", b"v").await;
            }
            assert_eq!(counted(student).await, (steps[..3 + round].to_vec(), json!({"members": 1})));
            assert_eq!(student.send(requests::Submit {}).await["unanswered"], json!([]));
            // In the second round, the time is up while the last task is opened.
            student.send(requests::Next {}).await;
            MINUTE.set(MINUTE.get() + 30 * round as i64);
            student.lab.session().next().await.unwrap();
            student.put("d", b"v").await;
            assert_eq!(counted(student).await, (steps.to_vec(), json!({"members": 1})));
            student.lab.session().snapshot_within_task(1, 0).unwrap()
        });
    }
    play(HANDOUT, None, async |student| {
        begin(student);
        student
            .check(goto::run(&student.screen, &student.lab, "2".to_owned()), Usage, &["fixed order"])
            .await;
    });
}

#[test]
fn restoring_an_earlier_attempt_gains_no_time() {
    play(HANDOUT, None, async |student| {
        let session = student.lab.session();
        let first = LiveOptions::limit_time(session, None, None, now);
        let snapshot = session.snapshot(1);
        MINUTE.set(5);
        let second = LiveOptions::limit_time(session, None, first, now);
        assert_eq!([first, second].map(|attempt| attempt.unwrap().attempt), [1, 2]);
        assert_eq!(LiveOptions::limit_time(session, Some(&snapshot), second, now), second);
        assert_eq!(session.exam(), Some((first.unwrap(), std::time::Duration::ZERO)));
        // Another computer learns of the attempt from the snapshot.
        assert_eq!(LiveOptions::limit_time(session, Some(&snapshot), None, now), first);
    });
}

#[test]
fn a_page_with_damaged_work_gets_no_new_attempt() {
    let mut first = Page::open(tiny_lab(HANDOUT), json!({}));
    first.in_world(async |page, _| page.wait().await);
    let work = first.work.unwrap();
    let damaged = work.replace("\"depth\":0", "\"depth\":7");
    for (start, has_time) in [
        (json!({"work": work, "startsOver": true}), true),
        (json!({"work": damaged}), false),
        (json!({"work": damaged, "startsOver": true}), false),
        (json!({"work": "{", "startsOver": true}), false),
        (json!({"startsOver": true}), false),
    ] {
        Page::open(tiny_lab(HANDOUT), start.clone()).in_world(async |page, started| {
            let exam = page.request(json!({"verb": "check"})).await["done"]["exam"].take();
            assert_eq!((&exam["attempt"], exam["secondsLeft"] != 0), (&json!(1), has_time), "{start}");
            assert_eq!(started["notes"].to_string().contains("tell your instructor"), !has_time, "{started}");
            assert!(page.request(json!({"verb": "submit"})).await.get("done").is_some());
        });
    }
}

#[test]
fn an_exam_warns_once_about_a_verb_that_is_not_allowed() {
    play(&format!("{HANDOUT}submission: {{allow: [wait]}}\n"), None, async |student| {
        student.lab.session().limit_time(ExamAttempt::current(None, 30, now()), now);
        student.put("a", b"v").await;
        let events =
            [student.events(requests::Check {}).await, student.events(requests::Next {}).await].concat();
        let [Reply::Warning(warning)] = &events[..] else { panic!("{events:?}") };
        assert!(warning.contains("these actions: etcdctl."), "{warning}");
    });
}

#[test]
fn hints_and_tries_are_recorded_and_survive_a_restart() {
    let journal = play(crate::tasks::LAB, None, async |student| {
        for (id, answer) in
            [("members", "5"), ("members", "5"), ("members", "7"), ("members", "3"), ("quorum", "2")]
        {
            student.check(student.answer(id, answer), Passed, &[]).await;
        }
        // The task has four hints, one of which is for a check that passes already.
        for _ in 0..6 {
            student.send(requests::Hint {}).await;
        }
        student.memory.lock().snapshot()
    });
    let played = play(crate::tasks::LAB, journal.as_ref(), async |student| {
        student.lab.session().export().await.played
    });
    let played = json!(played);
    assert_eq!(
        played["tries"],
        json!({"members": {"count": 3, "wrong": ["5", "7"]}, "quorum": {"count": 1}})
    );
    assert_eq!(played["hints"], json!({"put": 3}));
}
