//! Tests quizzes, the closing section, and the order in which a new task and its checks appear.

use labkit_commands::{check, lesson, quiz, task};
use labkit_live::protocol::requests;
use labkit_screen::Exit::{Failed, Passed, Usage};

use crate::student::play;

const LAB: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: count
    checks:
      - {id: members, title: Members, points: 1, answer: {id: members, equals: '1'}}
  - id: predict
    checks:
      - {id: color, title: Spoiler, points: 1, answer: {id: color, oneOf: [blue]}}
";

#[test]
fn a_quiz_shows_its_outcome_after_a_prediction() {
    play(LAB, None, async |student| {
        let quiz = async |line: &str| {
            let words: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
            quiz::run(&student.screen, &student.lab, &words).await
        };
        student.check(quiz("a"), Usage, &["current task has no quiz", "labkit quiz 1, labkit quiz 2"]).await;
        student.send(requests::Next {}).await;
        let asked = student.check(quiz(""), Passed, &["a) red b) blue", "Why?"]).await;
        assert!(!asked.contains("sky") && !asked.contains("Scattering"), "{asked}");
        student.check(quiz("a"), Usage, &["labkit quiz 1 a"]).await;
        student.check(quiz("3 a"), Usage, &["no quiz 3"]).await;
        student.check(quiz("1 c"), Usage, &["no option `c`", "a, b"]).await;
        let wrong = student.check(quiz("1 a"), Passed, &[]).await;
        assert_eq!(wrong, "✗ Your prediction: a) red ✓ Correct: b) blue The sky.");
        for right in ["1 B", "1 2"] {
            assert_eq!(student.check(quiz(right), Passed, &[]).await, "✓ Correct: b) blue The sky.");
        }
        assert_eq!(student.check(quiz("2 no idea"), Passed, &[]).await, "Scattering.");
        assert_eq!(student.send(requests::Check {}).await["points"], 0);
    });
}

#[test]
fn the_checks_of_a_task_never_precede_its_text() {
    for before in ["nothing", "title", "text", "attempt"] {
        play(LAB, None, async |student| {
            let screen = &student.screen;
            let lab = &student.lab;
            student.check(student.answer("members", "1"), Passed, &[]).await;
            match before {
                "title" => {
                    drop(student.send(requests::Task { task: None, commands: false, title_only: true }).await)
                }
                "text" => drop(student.check(task::print_current(screen, lab), Passed, &[]).await),
                "attempt" => drop(student.check(student.answer("color", "red"), Passed, &[]).await),
                _ => {}
            }
            let page = student.check(check::run(screen, lab), Failed, &[]).await;
            match (before, page.find("Do predict."), page.find("Spoiler")) {
                ("nothing" | "title", Some(_), None) | ("text", None, Some(_)) => {}
                ("attempt", Some(text), Some(checks)) if text < checks => {}
                _ => panic!("{before}: {page}"),
            }
            student.check(check::run(screen, lab), Failed, &["Spoiler"]).await;
        });
    }
}

#[test]
fn the_closing_section_appears_once_when_the_last_task_is_solved() {
    play(LAB, None, async |student| {
        let screen = &student.screen;
        let lab = &student.lab;
        student.send(requests::Next {}).await;
        student.check(lesson::run(screen, lab, false), Failed, &["labkit lesson --now"]).await;
        student.check(lesson::run(screen, lab, true), Passed, &["Light."]).await;
        student.check(student.answer("color", "blue"), Passed, &[]).await;
        student
            .check(
                check::run(screen, lab),
                Failed,
                &["What happened", "Light.", "Otherwise, run labkit submit"],
            )
            .await;
        assert!(!student.check(check::run(screen, lab), Failed, &["labkit lesson"]).await.contains("Light."));
        student.check(lesson::run(screen, lab, false), Passed, &["Light."]).await;
    });
}

#[test]
fn a_terminal_shows_the_text_below_a_quiz_after_the_prediction() {
    play(LAB, None, async |student| {
        let screen = &labkit_screen::Screen { is_terminal: true, ..student.screen.clone() };
        let lab = &student.lab;
        student.send(requests::Next {}).await;
        let before = student.check(task::print_current(screen, lab), Passed, &["continues after"]).await;
        assert!(!before.contains("Why?"), "{before}");
        student.check(quiz::run(screen, lab, &["1".into(), "b".into()]), Passed, &["The sky.", "Why?"]).await;
        student.check(task::print_current(screen, lab), Passed, &["a) red", "Why?"]).await;
    });
}
