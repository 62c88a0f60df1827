//! Tests `labkit pack`: students get the labs without the solutions.

use crate::home::Home;

#[test]
fn thorough_packed_labs_work_without_solutions() {
    let home = Home::new();
    home.run(&["pack"]).exits_with(2).err_has(&["--student"]);
    home.run(&["pack", "--student", "--out", "handout"]).exits_with(0).out_has(&["cd handout"]);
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
    home.run_in("handout", &["run", "kill-the-leader"]).exits_with(1).out_has(&["Kill the leader"]);
}

#[test]
fn a_handout_is_not_overwritten_and_has_no_solution_to_test() {
    let home = Home::new();
    course_with_exam(&home);
    home.run(&["pack", "no-such", "--student"]).exits_with(2).err_has(&["no-such"]);
    home.run(&["pack", "--student", "--out", "handout"]).exits_with(0);
    home.run(&["pack", "--student", "--out", "handout"]).exits_with(2).err_has(&["already exists"]);
    home.run_in("handout", &["run", "final", "--solution"]).exits_with(2).err_has(&["packed for students"]);
    home.run_in("handout", &["lint", "final", "--lang", "ko"]).exits_with(1).out_has(&["원래 실습을"]);
}

fn write_course(home: &Home, lab: &str) {
    let sessions = format!("sessions: [{{id: one, title: One, labs: [{lab}]}}]");
    home.write("course.yaml", format!("apiVersion: labkit.dev/v1\nkind: Course\ntitle: One\n{sessions}\n"));
}

/// A lab with constant answers.
const LAB: &str = "\
cluster: {etcd: {members: 1}}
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
    let head = "apiVersion: labkit.dev/v1\nkind: Submission\nlab: ports\n";
    home.write_lab("ports", LAB);
    write_course(&home, "ports");
    home.run(&["pack", "--student", "--out", "handout"]).exits_with(0);
    let lab = home.read("handout/labs/ports/lab.yaml");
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
    assert_eq!(home.json(&["run", "./ports", "--submission", "handed"])["points"], 1);
}

/// Writes a course with the lab `final`, whose second task depends on a variant and on a fault of the student.
fn course_with_exam(home: &Home) {
    home.write_lab(
        "final",
        "cluster: {etcd: {members: 3}}
variants: {code: {choice: [7]}}
setup: [{etcdctl: 'put code ${code}'}]
tasks:
  - id: read
    hints: [{en: A secret hint}]
    checks:
      - {id: code, title: {en: The code}, points: 1, answer: {id: code, equals: 'int(${code})'}}
  - id: elect
    checks:
      - {id: term, title: {en: A secret goal}, points: 2, eventually: 10s, etcd: {termGrew: true}}
",
    );
    let page = "# Final\n\n{{task read}}\n\nApply `web.yaml`. See [the plan](plan%201.svg) and [this](solution/submission.yaml).\n\n\
        {{hints read}}\n\n{{task elect}}\n\nReplace the leader.\n\n## What happened\n\nA secret explanation.\n";
    home.write("final/README.md", page);
    home.write("final/plan 1.svg", "<svg/>");
    write_course(home, "final");
}

#[test]
fn a_handout_has_only_the_files_that_its_lab_needs() {
    let home = Home::new();
    course_with_exam(&home);
    let (needed, others) = (
        ["web.yaml", "plan 1.svg", "start/notes.txt"],
        ["handed-in/kim/a.yaml", "lab.yaml~", "solution-old/submission.yaml", "start/notes.txt.bak"],
    );
    needed.iter().chain(&others).for_each(|file| drop(home.write(&format!("final/{file}"), "text")));
    let packed = home.json(&["pack", "--student", "--out", "handout"]);
    let left_out =
        ["final/handed-in/", "final/lab.yaml~", "final/solution-old/", "final/start/notes.txt.bak"];
    assert_eq!(packed["leftOut"], serde_json::json!(left_out));
    let is_packed = |file: &str| home.path().join("handout/labs/final").join(file).exists();
    assert!(needed.into_iter().all(is_packed) && !others.into_iter().chain(["solution"]).any(is_packed));
    // The link to the solution must not keep the lab from loading.
    home.run(&["--course", "handout"]).exits_with(0);
}

#[test]
fn no_page_of_a_handout_keeps_a_solution() {
    let home = Home::new();
    course_with_exam(&home);
    let solution = "## Way\n\n{{solution}}\n\n~~~\n# a comment\nsecret\n~~~\n";
    let tasks = "## Tasks\n\n{{task read}}\n\n[More](more.md)\n\n{{picture}}\n\n{{task elect}}\n";
    home.write("final/README.md", format!("{solution}{tasks}"));
    home.write("final/more.md", format!("# More\n\n{solution}"));
    for (flag, expected) in [("--student", tasks.to_owned()), ("--exam", tasks.replace("{{picture}}\n", ""))]
    {
        home.run(&["pack", flag, "--out", &flag[2..]]).exits_with(0);
        let folder = home.path().join(&flag[2..]).join("labs/final");
        let read = |file| std::fs::read_to_string(folder.join(file)).unwrap();
        assert_eq!([read("README.md"), read("more.md")], [&expected, "# More\n\n"]);
    }
}

#[test]
fn a_handout_that_would_not_load_is_not_written() {
    let home = Home::new();
    course_with_exam(&home);
    home.write_lab(
        "final",
        "cluster: {etcd: {members: 1}, apiServer: {}}
setup: [{apply: {file: solution/base.yaml}}]
tasks:
  - id: read
    checks:
      - {id: code, title: The code, points: 1, answer: {id: code, equals: '7'}}
",
    );
    home.write("final/solution/base.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: base}\n");
    home.run(&["pack", "--exam", "--out", "exam"]).exits_with(2).err_has(&["a handout omits"]);
    assert!(!home.path().join("exam").exists());
}

#[test]
fn an_exam_is_taken_without_checks_and_graded_by_the_replay() {
    let home = Home::new();
    course_with_exam(&home);
    let packed = home.run(&["pack", "--exam", "--minutes", "45", "--out", "exam"]).exits_with(0);
    assert_eq!(packed.err, "");
    for (path, bytes) in crate::class::folder_contents(&home.path().join("exam/labs")) {
        let text = String::from_utf8(bytes).unwrap();
        assert!(
            !["secret", "termGrew", "equals", "hints"].iter().any(|word| text.contains(word)),
            "{path}:\n{text}"
        );
    }
    let in_exam = |words: &[&str]| home.run_in("exam", words);
    in_exam(&["run", "final"]).exits_with(2).err_has(&["exam handout"]);
    in_exam(&["start", "final"]).exits_with(2).err_has(&["--student"]);

    // The original lab has checks and hints, so it must not pass for the exam.
    home.run(&["start", "final", "--student", "lee"]).exits_with(0);
    in_exam(&["shell", "final", "-c", "true"]).exits_with(1).err_has(&["as a practice lab"]);
    home.run(&["answer", "code", "7"]);
    home.run(&["submit", "--force", "--out", "class/lee"]).exits_with(0);
    home.run(&["stop"]).exits_with(0);

    in_exam(&["start", "final", "--student", "kim"]).exits_with(0).out_has(&["Exam: 4"]);
    home.run(&["answer", "code", "7"]).exits_with(0);
    home.run(&["stop"]).exits_with(0);
    in_exam(&["start", "final", "--student", "kim"]).exits_with(0).out_has(&["Resuming"]);
    home.run(&["next"]).exits_with(0);
    home.run(&["next"]).exits_with(2).err_has(&["labkit submit"]);
    home.run(&["fault", "kill", "etcd/leader"]).exits_with(0);
    let submitted = home.json(&["submit", "--out", "class/kim"]);
    assert_eq!((submitted.get("points"), &submitted["exam"]["minutes"]), (None, &45.into()));

    // A reset continues the attempt.
    home.run(&["reset"]).exits_with(2).err_has(&["will no longer count", "--yes"]);
    home.run(&["reset", "--yes"]).exits_with(0).out_has(&["Exam: 4"]);
    home.run(&["submit", "--out", "again"]).exits_with(0);
    let attempt = |folder: &str| {
        let text = std::fs::read_to_string(home.path().join(folder).join("submission.yaml")).unwrap();
        text.split_once("  exam:").unwrap().1.to_owned()
    };
    assert_eq!(attempt("again"), attempt("class/kim"));

    let graded = home.json(&["grade", "final", "class"]);
    let kim = crate::class::row(&graded, "kim");
    assert_eq!((&kim["points"], kim.get("warnings")), (&3.into(), None), "{kim:#}");
    let lee = crate::class::row(&graded, "lee");
    assert_eq!((&lee["isPending"], &lee["questions"][0]["doubt"]), (&true.into(), &"outside-exam".into()));
}

/// Returns a home folder in which kim has begun an exam and stopped it, and the files of that work.
fn begun_exam() -> (Home, Vec<String>) {
    let home = Home::new();
    course_with_exam(&home);
    home.run(&["pack", "--exam", "--minutes", "45", "--out", "exam"]).exits_with(0);
    home.run_in("exam", &["start", "final", "--student", "kim"]).exits_with(0);
    home.run(&["answer", "code", "7"]).exits_with(0);
    home.run(&["stop"]).exits_with(0);
    let stored = crate::class::folder_contents(&home.path().join(".local/share/labkit/journals"));
    (home, stored.into_keys().collect())
}

fn damage(files: &[String], name: &str) {
    let damaged = Vec::from_iter(files.iter().filter(|path| path.contains(name)));
    assert!(!damaged.is_empty(), "{name} is not in {files:?}");
    for path in damaged {
        std::fs::write(path, "{").unwrap();
    }
}

/// Starts the exam from the beginning, and returns the attempt in its submission.
fn attempt_after_starting_over(home: &Home) -> serde_json::Value {
    home.run_in("exam", &["start", "final", "--student", "kim", "--fresh"]).exits_with(0);
    home.run(&["submit", "--out", "mine", "--force"]).exits_with(0);
    home.run(&["stop"]).exits_with(0);
    let mut submission: serde_json::Value = serde_yaml::from_str(&home.read("mine/submission.yaml")).unwrap();
    submission["played"]["exam"].take()
}

#[test]
fn an_exam_keeps_its_start_if_its_attempt_or_its_work_is_damaged() {
    let (home, files) = begun_exam();
    let file = files.iter().find(|path| path.contains("/exam-")).unwrap();
    let first: serde_json::Value = serde_json::from_str(&home.read(file)).unwrap();
    crate::home::wait_for("another second begins", || {
        labkit_local::storage::real_time::date().strftime("%FT%TZ").to_string() != first["started"]
    });
    damage(&files, "/exam-");
    assert_eq!(attempt_after_starting_over(&home), first);
    std::fs::remove_file(file).unwrap();
    assert_eq!(attempt_after_starting_over(&home), first);
    damage(&files, ".jsonl");
    assert_eq!(attempt_after_starting_over(&home), first);
}

#[test]
fn an_exam_whose_start_is_lost_has_no_time_left() {
    let (home, files) = begun_exam();
    damage(&files, "/exam-");
    damage(&files, ".jsonl");
    let started = home.run_in("exam", &["start", "final", "--student", "kim"]).exits_with(0);
    let refused = home.run(&["answer", "code", "7"]).exits_with(1).err_has(&["the time for this exam is up"]);
    let submitted = home.run(&["submit", "--out", "mine"]).exits_with(0);
    let messages = [started.err, refused.err, submitted.err].concat();
    assert!(messages.contains("tell your instructor"), "{messages}");
    assert_eq!(home.json(&["reset", "--yes"])["exam"]["attempt"], 2, "grading reports a second attempt");
}

#[test]
fn thorough_built_in_labs_are_packed_as_exams_with_a_warning() {
    let home = Home::new();
    home.run(&["pack", "2.4", "black-friday", "--exam", "--out", "exam"])
        .exits_with(0)
        .err_has(&["is a built-in lab"]);
    let listed = home.run(&["--course", "exam"]).exits_with(0).out;
    assert!(listed.contains(" ?/") && !listed.contains("points"), "an exam has no score yet: {listed}");
    assert!(listed.contains("kill-the-leader") && !listed.contains("follow-one-pod"), "{listed}");
}
