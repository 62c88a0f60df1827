//! Tests `labkit pack`: students get the labs without the solutions.

use crate::home::Home;

#[test]
fn packed_labs_work_without_solutions() {
    let home = Home::new();
    assert!(home.run(&["pack"]).exits_with(2).err.contains("--student"));
    let packed = home.run(&["pack", "--student", "--out", "handout"]).exits_with(0);
    assert!(packed.out.contains("cd handout"), "{}", packed.out);
    let lab = home.path().join("handout/labs/session-2/kill-the-leader");
    for there in ["lab.yaml", "README.md", "README.ko.md", "start/submission.yaml"] {
        assert!(lab.join(there).is_file(), "{there}");
    }
    for kept_back in ["solution", "wrong"] {
        assert!(!lab.join(kept_back).exists(), "{kept_back}");
    }
    let with_solution = home.path().join("handout/labs/session-6/black-box-outage/README.ko.md");
    let text = std::fs::read_to_string(with_solution).unwrap();
    assert!(text.contains("{{task repair}}") && !text.contains("kubectl scale deployment"), "{text}");
    assert!(home.path().join("handout/schemas/lab.schema.json").is_file());
    assert!(
        home.run(&["pack", "--student", "--out", "handout"]).exits_with(2).err.contains("already exists")
    );

    let within = |words: &[&str]| {
        let mut command = home.command(words);
        command.current_dir(home.path().join("handout"));
        crate::home::CommandOutput::of(command.output().unwrap())
    };
    assert!(within(&["run", "kill-the-leader"]).exits_with(1).out.contains("Kill the leader"));
    let none = within(&["run", "kill-the-leader", "--solution"]).exits_with(2);
    assert!(none.err.contains("packed for students"), "{}", none.err);
    let proven = within(&["lint", "labs/session-2/kill-the-leader", "--lang", "ko"]).exits_with(1);
    assert!(proven.out.contains("학생용 사본"), "{}", proven.out);
    within(&["start", "kill-the-leader"]).exits_with(0);
    within(&["stop"]).exits_with(0);

    home.run(&["pack", "2.4", "--student", "--out", "one"]).exits_with(0);
    let course = std::fs::read_to_string(home.path().join("one/labs/course.yaml")).unwrap();
    assert!(course.contains("kill-the-leader") && !course.contains("follow-one-pod"), "{course}");
    assert!(home.run(&["pack", "no-such", "--student", "--out", "x"]).exits_with(2).err.contains("no-such"));
}

/// A lab with constant answers.
const LAB: &str = "\
apiVersion: labkit.dev/v1alpha1
kind: Lab
metadata: {name: ports}
title: {en: Ports, ko: 포트}
minutes: 5
cluster: {etcd: {members: 1}}
submission: {allow: [wait]}
tasks:
  - id: ask
    checks:
      # The client port, of course.
      - {id: port, title: {en: The port, ko: 포트}, points: 1, answer: {id: port, equals: \"2379\", tolerance: 1}}
      - {id: order, title: {en: The order, ko: 순서}, points: 2, answer: {id: order, equals: \"['listen', 'serve']\"}}
      - {id: term, title: {en: The term, ko: TERM}, points: 4, answer: {id: term, equals: etcd.term}}
";

#[test]
fn a_packed_lab_checks_answers_without_revealing_them() {
    let home = Home::new();
    let head = "apiVersion: labkit.dev/v1alpha1\nkind: Submission\nlab: ports\n";
    home.write("labs/ports/lab.yaml", LAB);
    home.write("labs/ports/README.md", "# Ports\n\n{{task ask}}\n");
    home.write("labs/ports/README.ko.md", "# 포트\n\n{{task ask}}\n");
    home.write("labs/ports/start/submission.yaml", head);
    home.write(
        "labs/ports/solution/submission.yaml",
        format!("{head}answers: {{port: 2379, order: \"listen, serve\"}}\n"),
    );
    let course = "apiVersion: labkit.dev/v1alpha1\nkind: Course\ntitle: {en: One, ko: 하나}\n\
        sessions: [{id: one, title: {en: One, ko: 하나}, labs: [ports]}]\n";
    home.write("labs/course.yaml", course);
    home.run(&["pack", "--student", "--out", "handout"]).exits_with(0);
    let lab = std::fs::read_to_string(home.path().join("handout/labs/ports/lab.yaml")).unwrap();
    for answer in ["2379", "listen", "client port"] {
        assert!(!lab.contains(answer), "{answer} is in\n{lab}");
    }
    assert!(lab.contains("etcd.term"), "{lab}");

    let run = |answers: &str| {
        home.write("mine/submission.yaml", format!("{head}answers: {{{answers}}}\n"));
        home.json(&["run", "./handout/labs/ports", "--submission", "mine"])["points"].as_u64()
    };
    assert_eq!(
        run("port: 2380, order: \"Listen, serve\""),
        Some(3),
        "as the lab judges them, tolerance and all"
    );
    assert_eq!(run("port: 2381, order: \"serve, listen\""), Some(0));

    let words = |words: &[&str]| home.run(&[words, &["--course", "handout"]].concat());
    words(&["start", "ports"]).exits_with(0);
    words(&["answer", "port", "2379"]).exits_with(0);
    let checked = home.json(&["check"]);
    assert_eq!(checked["points"], 1, "{checked:#}");
    words(&["submit", "--out", "handed"]).exits_with(0);
    words(&["stop"]).exits_with(0);
    assert_eq!(home.json(&["run", "./labs/ports", "--submission", "handed"])["points"], 1);
}
