//! Tests exit codes and error messages. An error must be reported once, with its position and the next step.

use crate::home::{CommandOutput, Home};

/// A lab with a single etcd member.
const LAB: &str = "\
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: tiny}
title: {en: Tiny, ko: 작은 실습}
minutes: 1
cluster: {etcd: {members: 1}}
submission: {allow: [etcdctl]}
tasks:
  - id: put
    checks:
      - id: there
        title: {en: The key is there, ko: 키가 있다}
        points: 2
        etcd: {keys: [{key: a, value: b}]}
      - id: leader
        title: {en: The leader is named, ko: 리더의 이름}
        points: 1
        answer: {id: leader, equals: etcd.leader.name}
";

const SUBMISSION: &str = "\
apiVersion: labkit.dev/v1alpha1
kind: Submission
lab: tiny
";

fn tiny(home: &Home, lab: &str) {
    home.write("tiny/lab.yaml", lab);
    home.write("tiny/README.md", "# Tiny\n\n{{task put}}\n\nPut it.\n");
    home.write("tiny/README.ko.md", "# 작은 실습\n\n{{task put}}\n\n넣으세요.\n");
    home.write("tiny/start/submission.yaml", SUBMISSION);
    home.write(
        "tiny/solution/submission.yaml",
        format!("{SUBMISSION}steps: [{{etcdctl: put a b}}]\nanswers: {{leader: etcd1}}\n"),
    );
}

#[track_caller]
fn refused(home: &Home, words: &[&str], says: &[&str]) {
    let ran = home.run(words).exits_with(2);
    for text in says {
        assert!(ran.err.contains(text), "{text:?} is not in:\n{}", ran.err);
    }
    assert_eq!(ran.out, "");
}

#[test]
fn bad_usage_exits_with_2_and_prints_the_next_step() {
    let home = Home::new();
    refused(&home, &["frobnicate"], &["unrecognized subcommand", "--help"]);
    refused(&home, &["run"], &["<LAB>"]);
    refused(&home, &["run", "no-such-lab"], &["no lab no-such-lab", "next:", "kill-the-leader"]);
    refused(&home, &["run", "./nowhere"], &["nowhere", "next:"]);
    refused(&home, &["run", "a", "--solution", "--submission", "b"], &["cannot be used with"]);
    refused(&home, &["check"], &["no lab is running", "labkit shell"]);
    refused(&home, &["check", "--lab", "x"], &["x is not running"]);
    refused(&home, &["clock", "soon"], &["`soon` is not a duration"]);
    refused(&home, &["--course", "nowhere"], &["no course.yaml", "next:"]);
    refused(&home, &["fault", "drop", "a | b", "often"], &["often"]);
    refused(&home, &["check", "--lang", "ko"], &["실행 중인 실습이 없습니다", "다음:"]);
}

#[test]
fn a_mistyped_lab_gets_a_suggestion() {
    let home = Home::new();
    refused(&home, &["shell", "Kill_the_laeder"], &["did you mean kill-the-leader (2."]);
    refused(&home, &["start", "leader"], &["did you mean kill-the-leader (2.", " or leader-election (6."]);
}

#[test]
fn examples_in_the_help_are_not_wrapped() {
    let home = Home::new();
    for language in ["en", "ko"] {
        let mut help = home.command(&["grade", "--help", "--lang", language]);
        let help = CommandOutput::of(help.env("COLUMNS", "40").output().unwrap()).exits_with(0).out;
        let example =
            "\n  labkit grade --all downloads/ --roster roster.csv --policy grading.yaml --out grades/\n";
        assert!(help.contains(example) && !help.contains('\u{a0}'), "{help}");
    }
}

#[test]
fn help_and_version_exit_with_0() {
    let home = Home::new();
    let help = home.run(&["help"]).exits_with(0).out;
    assert!(
        help.contains("Students:") && help.contains("Instructors:") && help.contains("kubectl"),
        "{help}"
    );
    assert!(home.run(&["--help", "--lang", "ko"]).exits_with(0).out.contains("학생:"));
    assert!(home.run(&["start", "--help"]).exits_with(0).out.contains("Examples:"));
    home.run(&["--version"]).exits_with(0);
}

#[test]
fn every_problem_is_reported_with_its_position() {
    let home = Home::new();
    tiny(&home, &LAB.replace("minutes: 1\n", "minuets: 1\n").replace("members: 1", "members: two"));
    for command in [["run", "tiny"], ["start", "tiny"], ["lint", "tiny"]] {
        refused(&home, &command, &["tiny/lab.yaml:5:1", "minuets", "tiny/lab.yaml:6:", "2 problems found"]);
    }
    assert!(!home.state().join("tiny").exists());
}

#[test]
fn invalid_lab_files_are_refused() {
    let home = Home::new();
    let cases: [(&str, Vec<u8>, &str); 5] = [
        ("not UTF-8", vec![0x6b, 0xff, 0xfe], "UTF-8"),
        ("10 MB", vec![b'#'; 10 << 20], "larger than 8 MiB"),
        ("an alias bomb", bomb().into_bytes(), "tiny/lab.yaml"),
        ("an unclosed list", b"a: [1, 2".to_vec(), "tiny/lab.yaml:1:"),
        ("nothing", Vec::new(), "tiny/lab.yaml"),
    ];
    for (what, bytes, says) in cases {
        tiny(&home, LAB);
        home.write("tiny/lab.yaml", bytes);
        let ran = home.run(&["run", "tiny"]).exits_with(2);
        assert!(ran.err.contains(says), "{what}: {}", ran.err);
    }
    tiny(&home, LAB);
    std::fs::remove_file(home.path().join("tiny/start/submission.yaml")).unwrap();
    refused(&home, &["run", "tiny"], &["tiny/start/submission.yaml"]);
}

fn bomb() -> String {
    let mut text = "a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n".to_owned();
    for level in 1..10 {
        let alias = format!("*a{}", level - 1);
        let aliases = vec![alias; 10].join(", ");
        text.push_str(&format!("a{level}: &a{level} [{aliases}]\n"));
    }
    text
}

#[test]
fn a_lab_by_path_is_graded() {
    let home = Home::new();
    tiny(&home, LAB);
    let start = home.run(&["run", "tiny"]).exits_with(1);
    assert!(start.out.contains("0/3"), "{}", start.out);
    home.run(&["run", "tiny/lab.yaml", "--solution"]).exits_with(0);
    home.write("mine/submission.yaml", format!("{SUBMISSION}steps: [{{etcdctl: put a b}}]\n"));
    let mine = home.run(&["run", "./tiny", "--submission", "mine", "--report", "report.json"]).exits_with(1);
    assert!(mine.out.contains("2/3"), "{}", mine.out);
    let report = std::fs::read_to_string(home.path().join("report.json")).unwrap();
    assert_eq!(serde_json::from_str::<serde_json::Value>(&report).unwrap()["points"], 2);
    refused(&home, &["run", "tiny", "--submission", "nowhere"], &["nowhere", "submission.yaml"]);
}

#[test]
fn the_same_seed_gives_the_same_bytes_in_two_processes() {
    let home = Home::new();
    let run = || {
        home.run(&["run", "kill-the-leader", "--solution", "--seed", "7", "--format", "json"])
            .exits_with(0)
            .out
    };
    assert_eq!(run(), run());
}

#[test]
fn a_report_can_be_printed_in_every_format() {
    let home = Home::new();
    tiny(&home, LAB);
    for (form, says) in
        [("text", "0/3"), ("json", "\"points\": 0"), ("junit", "<testsuite "), ("markdown", "|")]
    {
        let ran = home.run(&["run", "tiny", "--format", form]).exits_with(1);
        assert!(ran.out.contains(says), "{form}: {}", ran.out);
    }
}

#[test]
fn a_closed_pipe_is_no_error() {
    let home = Home::new();
    let mut child = home.command(&["--help"]).stdout(std::process::Stdio::piped()).spawn().unwrap();
    drop(child.stdout.take());
    assert_ne!(child.wait().unwrap().code(), Some(3));
}

#[test]
fn without_a_home_the_temporary_folder_is_used() {
    let home = Home::new();
    let mut command = home.command(&["status"]);
    command.env_remove("HOME").env("TMPDIR", home.path());
    let ran = CommandOutput::of(command.output().unwrap()).exits_with(2);
    assert!(ran.err.contains("no lab is running"), "{}", ran.err);
    let mut command = home.command(&["status"]);
    command.env("XDG_STATE_HOME", "/proc/nowhere");
    let ran = CommandOutput::of(command.output().unwrap()).exits_with(2);
    assert!(ran.err.contains("XDG_STATE_HOME"), "{}", ran.err);
}

#[test]
fn the_course_and_the_next_command_are_shown() {
    let home = Home::new();
    let shown = home.run(&[]).exits_with(0).out;
    assert!(shown.contains("labkit shell ") && shown.contains("kill-the-leader"), "{shown}");
    let course = home.json(&[]);
    assert_eq!(course["labs"][0]["points"], serde_json::Value::Null);
    assert_eq!(course["next"], format!("labkit start {}", course["labs"][0]["name"].as_str().unwrap()));
}

#[test]
fn the_tour_runs_without_other_programs() {
    let home = Home::new();
    let first = format!("labkit shell {}", home.json(&[])["labs"][0]["name"].as_str().unwrap());
    for language in ["en", "ko"] {
        let tour = home.run(&["tour", "--lang", language]).exits_with(0).out;
        assert!(tour.contains("etcd/etcd") && tour.contains("✗") && tour.contains(&first), "{tour}");
    }
}
