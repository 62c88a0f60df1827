//! Tests the time limit of an exam, and the record of hints and tries.

use std::cell::Cell;

use jiff::Timestamp;
use labkit_lab::ExamAttempt;
use labkit_live::Exit::{Failed, Passed, Usage};
use labkit_live::LiveOptions;
use labkit_live::commands::{check, clock, hint, lesson, next, quiz};
use labkit_live::protocol::{Reply, requests};
use serde_json::json;

use crate::student::play;

const HANDOUT: &str = "\
cluster: {etcd: {members: 1}}
submission: {allow: [etcdctl]}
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
        let (screen, lab) = (&student.screen, &student.lab);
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
            .check(next::run(screen, lab), Passed, &["put (ended)", "1m00s left", "answer members VALUE"])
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
        let memory = student.memory.lock().unwrap();
        assert_eq!((memory.score, memory.journal.as_ref().unwrap().exam), (None, Some(attempt)));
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
fn an_exam_warns_once_about_a_verb_that_is_not_allowed() {
    play(&HANDOUT.replace("[etcdctl]", "[wait]"), None, async |student| {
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
        // The task has four hints.
        for _ in 0..6 {
            student.send(requests::Hint {}).await;
        }
        student.memory.lock().unwrap().journal.take()
    });
    let played = play(crate::tasks::LAB, journal.as_ref(), async |student| {
        student.lab.session().export().await.played
    });
    let played = json!(played);
    assert_eq!(
        played["tries"],
        json!({"members": {"count": 3, "wrong": ["5", "7"]}, "quorum": {"count": 1}})
    );
    assert_eq!(played["hints"], json!({"put": 4}));
}
