//! Tests that the student opens each task, and what becomes of the work before that.

use labkit_live::protocol::requests;
use labkit_live::session::TaskPace;
use labkit_replay::{GradeOptions, grade};
use serde_json::{Value, json};

use crate::browser::Page;
use crate::laptop::{Laptop, run};
use crate::student::tiny_lab;

const LAB: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: first
    checks:
      - {id: a, title: A, points: 1, etcd: {keys: [{key: a, value: x}]}}
      - {id: color, title: Color, points: 2, answer: {id: color, oneOf: [red]}}
  - id: second
    checks:
      - {id: write, title: Write, points: 4, eventually: 5s, changed: {key: b}}
      - {id: moment, title: Moment, points: 8, sometime: task, etcd: {keys: [{key: b, value: x}]}}
      - {id: size, title: Size, points: 16, answer: {id: size, oneOf: [big]}}
  - id: third
    setup: [{etcdctl: put c broken}]
    checks:
      - {id: c, title: C, points: 32, changed: {key: c}}
      - {id: cause, title: Cause, points: 64, answer: {id: cause, oneOf: [c]}}
";

const FIRST: &str = "etcdctl put a x; labkit answer color red";
const DEEDS: &str = "sleep 1; etcdctl put b x; sleep 1; etcdctl del b; sleep 1";

fn laptop() -> Laptop {
    let mut laptop = Laptop::new(LAB);
    laptop.pace = TaskPace::Student;
    laptop
}

/// Checks the points of the resumed lab, and those of its submission.
#[track_caller]
fn check_points(laptop: &mut Laptop, expected: u32) {
    let (live, submission) =
        laptop.in_world(async |lab| (lab.session().check().await, lab.session().export().await));
    let graded = grade(&laptop.lab, &submission, &GradeOptions { seed: 1, ..GradeOptions::default() });
    assert_eq!((live.points, graded.points), (expected, expected), "{}", submission.to_yaml());
    assert!(graded.divergence.is_none());
}

#[test]
fn a_setup_waits_until_the_student_opens_its_task() {
    let mut laptop = laptop();
    laptop.check(FIRST, &["Task 1 of 3 is done"]);
    laptop.check("labkit hint; labkit next", &["This task is done", "Do second."]);
    laptop.check(&format!("{DEEDS}; labkit answer size big"), &["Task 2 of 3 is done"]);
    laptop.check("labkit clock +1m; echo c=$(etcdctl get c).; labkit answer cause c", &["c=.", "not opened"]);
    laptop.check("etcdctl put c early; labkit next; etcdctl get c", &["Do third.", "c broken"]);
    check_points(&mut laptop, 31);
    laptop.check("labkit undo", &["Undid: labkit next"]);
    laptop.check("etcdctl get c; labkit check", &["c early", "This task is done"]);
}

#[test]
fn the_results_say_which_tasks_are_done_or_skipped() {
    laptop().in_world(async |lab| {
        for (script, expected) in [
            ("true", ["open", "open", "open"]),
            (FIRST, ["done", "open", "open"]),
            ("labkit next; labkit next --skip", ["done", "skipped", "open"]),
        ] {
            run(lab, script, None).await;
            let results: Value = run(lab, "labkit check --json 2>/dev/null", None).await.parse().unwrap();
            let states = [0, 1, 2].map(|index| results["tasks"][index]["state"].as_str().unwrap());
            assert_eq!(states, expected, "{script}");
        }
    });
}

#[test]
fn work_between_two_tasks_counts_for_the_next_and_cannot_spoil_the_last() {
    let mut laptop = laptop();
    laptop.check(&format!("{FIRST}; etcdctl del a; labkit clock +10m; {DEEDS}"), &[]);
    check_points(&mut laptop, 3);
    laptop.check("labkit answer size big", &["Task 2 of 3 is done"]);
    check_points(&mut laptop, 31);
}

#[test]
fn a_step_in_the_same_moment_as_the_end_of_a_task_stays_after_it() {
    let mut laptop = laptop();
    laptop
        .check(&format!("labkit pause; {FIRST}; etcdctl del a; labkit next; labkit resume"), &["Do second."]);
    check_points(&mut laptop, 3);
}

#[test]
fn work_ahead_counts_once_only_questions_are_left() {
    for mut laptop in [laptop(), Laptop::new(LAB)] {
        laptop.check(&format!("etcdctl put a x; {DEEDS}"), &[]);
        laptop.check("labkit answer color red; labkit answer size big", &[]);
        check_points(&mut laptop, 31);
    }
}

#[test]
fn the_work_of_a_task_earns_nothing_in_the_next_one() {
    let mut laptop = laptop();
    laptop.check(&format!("etcdctl put b x; {FIRST}; labkit next; labkit check"), &["Write 0/4"]);
    check_points(&mut laptop, 11);
}

#[test]
fn work_between_two_tasks_is_repeated_after_a_change_of_the_lab() {
    let mut laptop = laptop();
    laptop.check(&format!("{FIRST}; {DEEDS}; labkit answer size big"), &["Task 2 of 3 is done"]);
    laptop.lab = tiny_lab(&LAB.replace("points: 1,", "points: 101,"));
    laptop.check("labkit check", &["All of it is kept", "This task is done"]);
    check_points(&mut laptop, 131);
}

#[test]
fn the_reset_of_a_task_takes_back_the_work_that_was_done_ahead_for_it() {
    let mut laptop = laptop();
    laptop.check(&format!("{FIRST}; etcdctl put b x; labkit next; labkit reset --task"), &[]);
    laptop.check("echo b=$(etcdctl get b).; labkit task", &["b=.", "Do second."]);
    check_points(&mut laptop, 3);
}

#[test]
fn the_reset_of_a_task_keeps_the_recovery_from_the_task_before() {
    let lab = LAB.replace("{members: 1}", "{members: 3}");
    let mut laptop = Laptop::new(&lab);
    laptop.pace = TaskPace::Student;
    laptop.check("labkit fault stop etcd3; labkit clock +10s", &[]);
    laptop.check(&format!("{FIRST}; labkit fault start etcd3; labkit clock +10s; etcdctl put b x"), &[]);
    laptop.check("labkit next; labkit reset --task", &[]);
    laptop.check("echo b=$(etcdctl get b).; echo down=$(labkit status | grep -c down).", &["b=.", "down=0."]);
    check_points(&mut laptop, 3);
}

#[test]
fn work_ahead_survives_the_reset_of_the_task_before() {
    let mut laptop = laptop();
    laptop.check(&format!("{FIRST}; {DEEDS}; labkit answer size big; labkit reset --task 1"), &[]);
    laptop.check(FIRST, &["Task 2 of 3 is done"]);
    check_points(&mut laptop, 31);
}

#[test]
fn next_opens_a_task_whose_work_was_repeated_after_a_reset() {
    let mut laptop = laptop();
    laptop.check(&format!("{FIRST}; labkit next; etcdctl put b x; labkit reset --task 1"), &[]);
    laptop.in_world(async |lab| {
        let printed = run(lab, &format!("{FIRST}; labkit next --skip"), None).await;
        assert!(printed.contains("Do second.") && lab.task_number() == 2, "{printed}");
        run(lab, "labkit next --skip", None).await;
        assert_eq!(lab.task_number(), 3);
    });
}

#[test]
fn stopping_right_after_a_command_saves_the_points_that_grading_gives() {
    let checks =
        "[{id: runs, points: 5, runs: {of: pod/web}}, {id: other, points: 5, has: {of: configmap/other}}]";
    let mut laptop =
        Laptop::new(&format!("cluster: {{preset: basic}}\ntasks:\n  - id: run\n    checks: {checks}\n"));
    laptop.in_world(async |lab| {
        run(lab, "kubectl run web --image=nginx", None).await;
        assert_eq!(lab.session().points(), Some(0));
        lab.plan_termination(&requests::Stop {}.into(), &|_| unreachable!()).await.unwrap();
    });
    assert_eq!(laptop.work().best().unwrap().claimed, 5);
    assert_eq!(laptop.host.0.lock().score.unwrap().points, 5);
}

#[test]
fn a_script_advances_by_itself_and_says_so() {
    let mut laptop = Laptop::new(LAB);
    laptop.check(&format!("{FIRST}; labkit next"), &["Task 2 of 3 has begun", "Task 2 ended with 0 of 28"]);
}

#[test]
fn a_person_never_gives_up_an_unread_task() {
    Laptop::new(LAB).in_world(async |lab| {
        run(lab, FIRST, None).await;
        assert!(run(lab, "labkit next", Some("")).await.contains("Do second."));
        assert_eq!(lab.task_number(), 2);
    });
}

#[test]
fn the_shell_announces_a_task_and_next_asks_before_giving_up_points() {
    Page::open(tiny_lab(LAB), json!({})).in_world(async |page, _| {
        page.open_terminal(1).await;
        assert_eq!(page.request(json!({"verb": "openNext"})).await["done"]["currentTask"], 0);
        page.check("labkit answer color red; etcdctl put a x", "Task 1 of 3 is done").await;
        assert_eq!(page.request(json!({"verb": "announce"})).await, json!({"done": null}));
        page.check("etcdctl put z x; sleep 1", "Task 1 of 3 is done").await;
        page.check("labkit next", "Do second.").await;
        for (key, expected) in [("\r", "You are working on task 2"), ("y\r", "Task 2 ended with 0 of 28")] {
            page.press("labkit next\r");
            page.read_until("[y/N]").await;
            page.press(key);
            page.expect(expected).await;
        }
    });
}
