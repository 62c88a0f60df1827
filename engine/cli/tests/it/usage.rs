//! Tests exit codes and error messages. An error must be reported once, with its position and the next step.

use crate::home::{CommandOutput, Home};
use crate::running_lab::{SUBMISSION, TINY, tiny};

#[track_caller]
fn refused(home: &Home, words: &[&str], says: &[&str]) {
    assert_eq!(home.run(words).exits_with(2).err_has(says).out, "");
}

#[test]
fn bad_usage_exits_with_2_and_prints_the_next_step() {
    let home = Home::new();
    refused(&home, &["frobnicate"], &["unrecognized subcommand", "--help"]);
    refused(&home, &["run"], &["<LAB>"]);
    refused(&home, &["run", "no-such-lab"], &["no lab no-such-lab", "next:", "list the labs"]);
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
    let session = home.run(&["shell", "0"]).exits_with(2).err_has(&["0.1", "run-a-pod"]);
    assert!(!session.err.contains("kill-the-leader"), "{session:?}");
}

#[test]
fn a_guessed_command_leads_to_the_real_one() {
    let home = Home::new();
    refused(&home, &["list"], &["`labkit --labs`"]);
    refused(&home, &["--lang", "ko", "playground"], &["labkit up"]);
    refused(&home, &["get", "pods"], &["kubectl get"]);
    refused(&home, &["0.1"], &["labkit shell 0.1"]);
    refused(&home, &["fault", "list"], &["Usage: labkit fault"]);
}

#[test]
fn examples_in_the_help_are_not_wrapped() {
    let home = Home::new();
    for language in ["en", "ko"] {
        let help = home.run_with("COLUMNS", "40", &["grade", "--help", "--lang", language]).exits_with(0).out;
        let example =
            "\n  labkit grade --all downloads/ --roster roster.csv --policy grading.yaml --out grades/\n";
        assert!(help.contains(example) && !help.contains('\u{a0}'), "{help}");
    }
}

#[test]
fn help_and_version_exit_with_0() {
    let home = Home::new();
    home.run(&["help"]).exits_with(0).out_has(&["Work through a lab:\n  shell ", "Instructors:", "kubectl"]);
    home.run(&["--help", "--lang", "ko"]).exits_with(0).out_has(&["실습 진행:"]);
    home.run(&["raft", "--help", "--lang", "ko"]).out_has(&["예:\n  labkit raft hold", "(다른 터미널에서)"]);
    home.run(&["start", "--help"]).exits_with(0).out_has(&["Examples:"]);
    home.run(&["--version"]).exits_with(0);
}

#[test]
fn every_problem_is_reported_with_its_position() {
    let home = Home::new();
    tiny(&home);
    home.write(
        "tiny/lab.yaml",
        TINY.replace("minutes: 1\n", "minuets: 1\n").replace("members: 1", "members: two"),
    );
    for command in [["run", "tiny"], ["start", "tiny"], ["lint", "tiny"]] {
        refused(&home, &command, &["tiny/lab.yaml:5:1", "minuets", "tiny/lab.yaml:6:", "2 problems found"]);
    }
    assert!(!home.state().join("tiny").exists());
}

#[test]
fn a_file_that_cannot_be_read_is_named() {
    let home = Home::new();
    tiny(&home);
    home.write("tiny/lab.yaml", vec![b'#'; 10 << 20]);
    refused(&home, &["run", "tiny"], &["tiny/lab.yaml", "larger than 8 MiB"]);
    tiny(&home);
    home.write("tiny/start/submission.yaml", vec![b'#'; 10 << 20]);
    refused(&home, &["run", "tiny"], &["tiny/start/submission.yaml"]);
}

#[test]
fn a_stale_solution_stops_only_the_commands_that_grade_it() {
    let home = Home::new();
    tiny(&home);
    std::fs::remove_dir_all(home.path().join("tiny/start")).unwrap();
    let empty = "apiVersion: labkit.dev/v1\nkind: Submission\nlab: tiny\n";
    home.write("work/submission.yaml", empty);
    home.write("tiny/solution/submission.yaml", format!("{empty}answers: {{renamed: 1}}\n"));
    home.run(&["run", "tiny"]).exits_with(1).out_has(&["0/3"]);
    home.run(&["run", "tiny", "--submission", "work"]).exits_with(1).out_has(&["0/3"]);
    for command in [&["lint", "tiny"][..], &["run", "tiny", "--solution"]] {
        home.run(command).exits_with(2).err_has(&["tiny/solution/submission.yaml:4:"]);
    }
}

#[test]
fn a_lab_by_path_is_graded() {
    let home = Home::new();
    tiny(&home);
    home.run(&["run", "tiny"]).exits_with(1).out_has(&["0/3"]);
    home.run_in("tiny", &["run", "lab.yaml", "--solution"]).exits_with(0);
    home.write("mine/submission.yaml", format!("{SUBMISSION}steps: [{{etcdctl: put a b}}]\n"));
    home.run(&["run", "./tiny", "--submission", "mine", "--report", "report.json"])
        .exits_with(1)
        .out_has(&["2/3"]);
    let report = home.read("report.json");
    assert_eq!(serde_json::from_str::<serde_json::Value>(&report).unwrap()["points"], 2);
    refused(&home, &["run", "tiny", "--submission", "nowhere"], &["nowhere", "submission.yaml"]);
}

#[test]
fn a_report_can_be_printed_in_every_format() {
    let home = Home::new();
    tiny(&home);
    for (form, says) in
        [("text", "0/3"), ("json", "\"points\": 0"), ("junit", "<testsuite "), ("markdown", "|")]
    {
        home.run(&["run", "tiny", "--format", form]).exits_with(1).out_has(&[says]);
    }
}

#[test]
fn a_closed_pipe_is_no_error() {
    let home = Home::new();
    let (_, closed) = std::io::pipe().unwrap();
    let output = home.command(&["--help"]).stdout(closed).output().unwrap();
    assert_eq!(CommandOutput::of(output).exits_with(141).err, "");
}

#[test]
fn the_course_and_the_next_command_are_shown() {
    let home = Home::new();
    home.run(&[]).exits_with(0).out_has(&["labkit shell ", "kill-the-leader"]);
    let course = home.json(&[]);
    assert_eq!(course["labs"][0]["points"], serde_json::Value::Null);
    assert_eq!(course["next"], format!("labkit start {}", course["labs"][0]["name"].as_str().unwrap()));
}

#[test]
fn the_course_advises_the_next_lab_only_while_the_running_one_has_full_marks() {
    let home = Home::new();
    tiny(&home);
    home.run(&["shell", "./tiny", "-c", "labkit etcdctl put a b; labkit check; labkit answer leader etcd1"])
        .exits_with(0);
    home.run(&["check"]).exits_with(0);
    home.run(&[]).out_has(&["Next: labkit next"]);
    home.run(&["reset"]).exits_with(0);
    home.run(&[]).out_has(&["Next: labkit check"]);
}

#[test]
fn the_tour_runs_without_other_programs() {
    let home = Home::new();
    let first = format!("labkit shell {}", home.json(&[])["labs"][0]["name"].as_str().unwrap());
    for language in ["en", "ko"] {
        let tour = home.run(&["tour", "--lang", language]).exits_with(0).out;
        assert!(tour.contains("$ kubectl run web --image=nginx\n  pod/web created"), "{tour}");
        assert_eq!(tour.matches("$ kubectl get pods\n  NAME ").count(), 2, "{tour}");
        assert!(
            tour.contains("Scheduled") && tour.contains("✓") && tour.contains("✗") && tour.contains(&first),
            "{tour}"
        );
    }
}

#[test]
fn a_wrong_command_line_shows_the_right_one() {
    let home = Home::new();
    refused(&home, &["kill", "etcd1"], &["did you mean `labkit fault kill`?"]);
    refused(
        &home,
        &["fault", "partition", "etcd1", "etcd2"],
        &["Examples:", "labkit fault partition \"etcd1 |"],
    );
}

#[test]
fn the_help_of_quiz_says_that_the_review_records_predictions() {
    let help = Home::new().run(&["help", "quiz"]).exits_with(0).out_has(&["recorded", "review"]);
    assert!(!help.out.contains("not recorded"), "{}", help.out);
}
