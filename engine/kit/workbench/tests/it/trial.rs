//! Tests `labkit trial`, and the run that it opens.

use labkit_commands::check;
use labkit_commands::trial::{self, TrialArguments};
use labkit_live::protocol::requests;
use labkit_reports::query::Query;
use labkit_screen::Exit::{Failed, Passed, Usage};
use labkit_screen::Outcome;
use serde_json::json;

use crate::student::{Student, play};

const LAB: &str = "\
cluster: {etcd: {members: 1}}
variants: {color: {choice: [crimson, magenta]}}
tasks:
  - id: keep
    checks:
      - {id: key, title: The key exists, points: 1, etcd: {keys: [{key: a, value: x}]}}
      - id: spare
        title: A spare key exists
        points: 1
        after: [key]
        trial:
          does: We deleted the key.
          steps: [{etcdctl: del a}, {etcdctl: 'put paint ${color}'}]
          checks: [{id: left, title: The spare key is left, etcd: {keys: [{key: b, value: x}]}}]
";

#[derive(clap::Parser)]
struct CommandLine {
    #[command(flatten)]
    arguments: TrialArguments,
}

async fn trial(student: &Student, line: &str) -> Outcome {
    let parsed = <CommandLine as clap::Parser>::parse_from(line.split(' '));
    trial::run(&student.screen, &student.lab, &parsed.arguments).await
}

#[test]
fn a_trial_opens_once_it_has_run() {
    play(LAB, None, async |student| {
        student.check(trial(student, "trial"), Passed, &["later labkit trial spare"]).await;
        student.check(trial(student, "trial spare"), Failed, &["has not run", "The key exists"]).await;
        student.check(trial(student, "trial key"), Usage, &["no trial `key`"]).await;
        student.check(trial(student, "trial spare --seed 2"), Usage, &["has no seeds"]).await;

        student.put("a", b"x").await;
        student.check(check::run(&student.screen, &student.lab), Failed, &["labkit trial spare"]).await;
        let texts =
            ["a copy of your cluster", "We deleted the key.", "✗ The spare key is left", "0:00.000 $"];
        student.check(trial(student, "trial"), Passed, &texts).await;
        student.check(trial(student, "trial --component nobody"), Passed, &["No messages"]).await;
        student.check(trial(student, "trial --limit 1"), Passed, &["earlier messages"]).await;

        student.put("b", b"x").await;
        student.check(trial(student, "trial spare"), Passed, &["✓ The spare key is left"]).await;
    });
}

#[test]
fn a_trial_opens_the_same_run_each_time_and_keeps_its_variants_out_of_the_steps() {
    play(LAB, None, async |student| {
        student.put("a", b"x").await;
        let request = requests::Trial {
            id: None,
            list: false,
            query: Some(Query::default()),
            picture: true,
            seed: None,
        };
        let opened = student.send(request.clone()).await["opened"].take();
        student.send(requests::Clock { forward_ms: 5_000 }).await;
        assert_eq!(student.send(request).await["opened"], opened);

        let command = opened["steps"][1]["command"].as_str().unwrap();
        assert!(command.contains("***"), "{command}");
        assert_eq!(opened["steps"][0]["atMs"], 0);
        assert!(opened["timeline"][0]["id"].as_u64() > opened["steps"][0]["after"].as_u64());
        assert_ne!(opened["picture"]["frames"], json!([]));
    });
}

#[test]
fn an_exam_and_a_lab_without_trials_refuse() {
    let head = "cluster: {etcd: {members: 1}}\n";
    let plain =
        "tasks:\n  - id: a\n    checks: [{id: a, title: A, points: 1, answer: {id: a, equals: '1'}}]\n";
    let exam = "exam: {labVersion: original, points: 5, questions: []}\ntasks:\n  - id: a\n";
    for (rest, refusal) in [(plain, "this lab has no trials"), (exam, "an exam shows no trials")] {
        play(&format!("{head}{rest}"), None, async |student| {
            student.check(trial(student, "trial"), Usage, &[refusal]).await;
        });
    }
}
