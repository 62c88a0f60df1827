//! Tests drills with a small catalogue of an instructor's own. `../course/drills.rs` tests the built-in one.

use serde_json::{Value, json};

use crate::home::Home;

const HEAD: &str = "apiVersion: labkit.dev/v1\n";
const LAB: &str = "cluster: {etcd: {members: 1}}
setup: [{etcdctl: put door open}, {etcdctl: put gate open}]
tasks:
  - id: repair
    checks: [{id: open, title: Open, points: 5, etcd: {keys: [{key: door, value: open}, {key: gate, value: open}]}}]
";
const REPAIR: &str = "labkit etcdctl put door open && labkit etcdctl put gate open";

fn write_cause(home: &Home, name: &str, key: &str, (broken, repaired): (&str, &str)) {
    let cause = format!(
        "{HEAD}kind: Cause\ntitle: {name}\ntopic: {key}\nlevel: 1\nuses: [{key}]\nexplanation: Nobody gets in.\n\
         find: [etcdctl get {key}]\nbreak: [{{etcdctl: put {key} {broken}}}]\nrepair: [{{etcdctl: put {key} {repaired}}}]\n"
    );
    home.write(&format!("drills/causes/{name}.yaml"), cause);
}

fn course() -> Home {
    let home = Home::new();
    home.write(
        "course.yaml",
        format!("{HEAD}kind: Course\ntitle: A\nsessions: [{{id: a, title: A, labs: [drill-1]}}]\n"),
    );
    home.write_lab("drills", LAB);
    for (name, key) in [("shut", "door"), ("jammed", "door"), ("locked", "gate")] {
        write_cause(&home, name, key, (name, "open"));
    }
    home
}

#[test]
fn a_drill_is_explained_after_its_repair_and_graded_by_its_number() {
    let home = course();
    home.run(&["drill", "42"]).exits_with(0);
    assert!(!home.run(&["check", "--json"]).exits_with(1).out.contains("Nobody gets in."));
    home.run(&["shell", "-c", REPAIR]).exits_with(0);
    home.run(&["check"]).exits_with(0).out_has(&["Nobody gets in."]);
    home.run(&["submit", "--out", "class/kim"]).exits_with(0);
    assert_eq!(home.json(&["grade", "drill-42", "class"])["submissions"][0]["points"], 5);
}

#[test]
fn a_built_in_drill_begins_on_one_screen_and_shows_its_runbook_on_request() {
    let home = Home::new();
    let first_screen = home.run(&["drill", "--application", "main"]).exits_with(0).out.clone();
    let (ticket, _) = first_screen.split_once("labkit task --runbook").unwrap();
    let rows: usize = ticket.lines().map(|line| line.len().div_ceil(80).max(1)).sum();
    // A shell adds eight rows, including its prompt.
    assert!(rows <= 16 && !first_screen.contains("BACKEND_URL"), "{first_screen}");
    let runbook = home.run(&["task", "--runbook"]).exits_with(0).out.clone();
    assert!(runbook.contains("BACKEND_URL") && !runbook.contains("${"), "{runbook}");
}

#[test]
fn a_drill_is_packed_as_an_exam() {
    let home = course();
    home.run(&["pack", "drill-42", "--exam", "--out", "exam"]).exits_with(0);
    let handout = home.read("exam/labs/drill-42/lab.yaml");
    assert!(!handout.contains("Nobody gets in.") && !handout.contains("checks"), "{handout}");
    home.run(&["shell", "drill-42", "--course", "exam", "-c", REPAIR]).exits_with(0);
    home.run(&["submit", "--out", "class/kim"]).exits_with(0);
    assert_eq!(home.json(&["grade", "drill-42", "class"])["submissions"][0]["points"], 5);
}

#[test]
fn a_course_without_drills_has_no_drill_to_pack() {
    let home = Home::new();
    home.write(
        "course.yaml",
        format!("{HEAD}kind: Course\ntitle: A\nsessions: [{{id: a, title: A, labs: [door]}}]\n"),
    );
    home.write_lab("door", LAB);
    home.run(&["pack", "drill-42", "--exam"])
        .exits_with(2)
        .err_has(&["there is no lab drill-42 in this course"]);
}

#[test]
fn a_drill_is_drawn_by_topic_and_level() {
    let home = course();
    assert_eq!(home.json(&["drill", "--topic", "Gate", "--explain"])["causes"], json!(["locked"]));
    let hard = home.json(&["drill", "--level", "3", "--explain"]);
    assert_eq!(
        hard["causes"].as_array().unwrap().len(),
        2,
        "the causes that use the door exclude each other"
    );
    assert_eq!(home.json(&["drill", hard["lab"].as_str().unwrap(), "--explain"]), hard);
    home.run(&["drill", "--topic", "roof"]).exits_with(2).err_has(&["door, gate"]);
}

#[test]
fn lint_finds_causes_that_break_nothing_or_are_not_repaired() {
    let home = course();
    home.run(&["lint", "--quick"]).exits_with(0);
    write_cause(&home, "harmless", "door", ("open", "open"));
    write_cause(&home, "stuck", "door", ("stuck", "ajar"));
    home.run(&["lint", "drills"])
        .exits_with(1)
        .out_has(&["harmless: break: the first check passes", "stuck: repair: failed"]);
    home.run(&["lint", "drills/causes/shut.yaml"]).exits_with(0);
}

#[test]
fn lint_warns_of_a_repair_that_deletes_what_a_check_names() {
    let lab = "cluster: {etcd: {members: 1}, apiServer: {}}
setup: [{kubectl: create configmap door --from-literal state=open}]
tasks:
  - id: repair
    checks: [{id: open, title: Open, points: 5, has: {of: configmap/door, fields: {data: {state: open}}}}]
";
    let cause = "kind: Cause
title: Shut
topic: door
level: 1
explanation: Nobody gets in.
find: [kubectl get configmap door]
break: [{patch: {kind: ConfigMap, name: door, patch: {data: {state: shut}, immutable: true}}}]
repair: [{kubectl: delete configmap door}, {kubectl: create configmap door --from-literal state=open}]
";
    let home = course();
    home.write("drills/causes/shut.yaml", [HEAD, cause].concat());
    let warnings = |lab: &str| {
        home.write_lab("drills", lab);
        home.json(&["lint", "drills/causes/shut.yaml"]).to_string()
    };
    assert!(warnings(lab).contains("shut: the solution of the task repair deletes configmap/door"));
    assert!(!warnings(&format!("{lab}    deletes: [configmap/door]\n")).contains("deletes configmap/door"));
}

#[test]
fn a_further_application_has_its_own_drills() {
    let home = course();
    home.write("drills/applications/barn/lab.yaml", home.read("drills/lab.yaml"));
    home.write("drills/applications/barn/README.md", home.read("drills/README.md"));
    home.write(
        "drills/applications/barn/causes/rusty.yaml",
        home.read("drills/causes/shut.yaml").replace("topic: door", "topic: hinge"),
    );
    for choice in [["--application", "Barn"], ["--topic", "hinge"]] {
        let drawn = home.json(&["drill", "--explain", choice[0], choice[1]]);
        assert!(drawn["lab"].as_str().unwrap().starts_with("drill-barn-"), "{drawn}");
    }
    assert_eq!(home.json(&["drill", "barn-42", "--explain"])["causes"], json!(["rusty"]));
    assert_eq!(home.json(&["run", "drill-barn-42", "--solution"])["points"], 5);
    home.run(&["pack", "drill-barn-42", "--exam", "--out", "exam"]).exits_with(0);
    let linted = home.json(&["lint", "drills/applications/barn/causes/rusty.yaml"]);
    assert_eq!((&linted[0]["lab"], &linted[1]), (&json!("drills/applications/barn"), &Value::Null));
    home.run(&["drill", "shed-42"]).exits_with(2).err_has(&["no application shed", "barn"]);
    home.run(&["drill", "barn"]).exits_with(2).err_has(&["--application"]);
}

/// Returns the numbers of repaired, failed and unseen causes.
fn strength(home: &Home, topic: &str) -> Value {
    let history = home.json(&["drill", "--history"]);
    let own = history["topics"].as_array().unwrap().iter().find(|own| own["topic"] == topic).unwrap();
    json!([own["repaired"], own["failed"], own["unseen"]])
}

#[test]
fn a_cause_is_drawn_again_until_it_is_repaired_without_giving_up() {
    let home = course();
    let draw = || home.json(&["drill", "--topic", "door", "--explain"]);
    let first = draw();
    assert_eq!(strength(&home, "door"), json!([0, 0, 2]), "reading an explanation is not an attempt");
    home.run(&["shell", first["lab"].as_str().unwrap(), "-c", "labkit check; labkit stop"]).exits_with(0);
    assert_eq!(strength(&home, "door"), json!([0, 0, 2]), "opening a drill is not an attempt");
    home.run(&[
        "shell",
        first["lab"].as_str().unwrap(),
        "-c",
        &format!("{REPAIR} && labkit give-up && labkit stop"),
    ])
    .exits_with(0);
    assert_eq!(strength(&home, "door"), json!([1, 0, 1]), "it was repaired before");

    let second = draw();
    assert_ne!(second["causes"], first["causes"]);
    let line = format!("labkit give-up && {REPAIR} && labkit check --json && labkit stop");
    home.run(&["shell", second["lab"].as_str().unwrap(), "-c", &line])
        .exits_with(0)
        .out_has(&["Cause: ", "gaveUp"]);
    assert_eq!(strength(&home, "door"), json!([1, 1, 0]));

    let third = draw();
    assert!(third["causes"] == second["causes"] && third["lab"] != second["lab"], "{third}");
    home.run(&["shell", third["lab"].as_str().unwrap(), "-c", &format!("{REPAIR} && labkit stop")])
        .exits_with(0);
    assert_eq!(strength(&home, "door"), json!([2, 0, 0]));
    assert_eq!(draw()["causes"], first["causes"], "the oldest repair comes first");
}

#[test]
fn students_on_one_account_have_their_own_practice_exams() {
    let home = course();
    let plan =
        "drills: 3\nminutes: 30\npassPercent: 66\ndomains: [{title: Doors, weight: 1, topics: [door, gate]}]";
    home.write("drills/exam.yaml", format!("{HEAD}kind: DrillExam\n{plan}\n"));
    let run = |student: &str, words: &[&str]| home.run_with("LABKIT_STUDENT", student, words).exits_with(0);
    run("1001", &["drill", "--exam"]);
    run("1001", &["next"]).out_has(&["question 2 of 3"]);
    run("1001", &["stop"]);
    run("1002", &["drill", "--exam", "--fresh"]).out_has(&["question 1 of 3"]);
    run("1002", &["stop"]);
    run("1001", &["drill", "--exam"]).out_has(&["question 2 of 3"]);
}

#[test]
fn a_practice_exam_survives_interruptions_and_ends_with_a_report() {
    let home = course();
    let plan = |topic: &str| {
        let domains = format!(
            "[{{title: Doors, weight: 2, topics: [door]}}, {{title: Gates, weight: 1, topics: [{topic}]}}]"
        );
        home.write(
            "drills/exam.yaml",
            format!("{HEAD}kind: DrillExam\ndrills: 3\nminutes: 30\npassPercent: 66\ndomains: {domains}\n"),
        );
    };
    plan("roof");
    home.run(&["drill", "--exam"]).exits_with(2).err_has(&["exam.yaml:6", "no drill has the topic roof"]);
    plan("gate");
    home.run(&["drill", "--exam"]).exits_with(0).out_has(&["question 1 of 3", "labkit next"]);
    let lab = home.json(&["status"])["lab"].as_str().unwrap().to_owned();
    for refused in
        [&["hint"][..], &["give-up"], &["drill", &lab, "--explain"], &["drill", "--exam", "--question", "1"]]
    {
        home.run(refused).exits_with(2).err_has(&["an exam"]);
    }
    home.run(&["check"]).out_has(&["An exam shows no checks before it ends."]);
    home.run(&["next"]).exits_with(0).out_has(&["question 2 of 3"]);
    home.run(&["goto", "4"]).exits_with(2).err_has(&["from 1 to 3"]);
    let first = home.run(&["goto", "back"]).exits_with(0).out_has(&["question 1 of 3"]);
    assert!(!first.out.contains("Task 1"), "{first:?}");
    home.run(&["shell", "-c", &format!("{REPAIR} && labkit stop")]).exits_with(0);
    home.run(&[]).out_has(&["practice exam is at question 1 of 3", "Next: labkit drill --exam"]);
    home.run(&["drill", "--exam"]).exits_with(0).out_has(&["question 1 of 3", "Resuming"]);
    home.run(&["goto", "2"]).exits_with(0).out_has(&["question 2 of 3"]);
    home.run(&["shell", "-c", &format!("{REPAIR} && labkit stop")]).exits_with(0);

    let file = ".local/share/labkit/drill-exam/exam.json";
    home.write(file, home.read(file).replace("\"minutes\":30", "\"minutes\":0"));
    home.run(&["drill", "--exam"]).exits_with(0).out_has(&[
        "The time is up.",
        "Doors: ",
        "Gates: ",
        "(not started)",
        "passed with 66%",
    ]);
    let report = home.run(&["drill", "--exam", "--list"]).out;
    assert!(!report.contains("How to solve it"), "the report has one line per question: {report}");
    home.run(&["drill", "--exam", "--question", "3"])
        .exits_with(0)
        .out_has(&["(not started)", "How to solve it"]);
    home.run(&["drill", "--exam", "--question", "4"]).exits_with(2).err_has(&["from 1 to 3"]);
    assert_eq!(home.json(&["drill", "--history"])["drills"].as_array().unwrap().len(), 2);
    home.run(&["drill", "--exam", "--finish"]).exits_with(2);

    // The course has so few drills that the next exam repeats them.
    let mut opened = vec![home.run(&["drill", "--exam"])];
    opened.extend(["2", "3"].map(|number| home.run(&["goto", number])));
    assert!(opened.iter().all(|output| !output.out.contains("Resuming")));
    home.run(&["drill", "--exam", "--finish"]);
}

#[test]
fn a_missed_question_is_explained_and_can_be_reopened() {
    let home = course();
    let question = "cluster: {etcd: {members: 1}}
variants: {code: {integer: [1000, 999999999]}, spare: {choice: [attic]}}
tasks:
  - id: question
    explanation: The code was ${code}.
    checks:
      - {id: code, title: The code is stored, points: 5, etcd: {keys: [{key: code, value: 'x${code}'}]}}
      - {id: spare, points: 1, etcd: {keys: [{key: 'key-${spare}', value: here}]}}
      - {id: room, title: The room, points: 1, answer: {equals: '''the-${spare}'''}}
";
    home.write_lab("safe", question);
    home.write("safe/README.md", "# Safe\n\n{{task question}}\n\nStore x${code} as code.\n");
    let plan = "drills: 1\nminutes: 30\npassPercent: 66\ntaughtIn: {safe: drill-1}\n\
                domains: [{title: Locks, weight: 1, questions: [safe]}]\n";
    home.write("drills/exam.yaml", format!("{HEAD}kind: DrillExam\n{plan}"));
    home.run(&["drill", "--exam"]).exits_with(2).err_has(&["there is no lab in drills/questions/safe"]);
    for file in ["lab.yaml", "README.md", "start/submission.yaml", "solution/submission.yaml"] {
        home.write(&format!("drills/questions/safe/{file}"), home.read(&format!("safe/{file}")));
    }
    std::fs::remove_dir_all(home.path().join("safe")).unwrap();

    home.run(&["shell", "safe", "-c", "labkit etcdctl put place practice && labkit stop"]).exits_with(0);
    home.run(&["drill", "--exam"]).exits_with(0).out_has(&["question 1 of 1"]);
    assert_eq!(home.run(&["etcdctl", "get", "place"]).exits_with(0).out, "");
    let task = home.run(&["task"]).out;
    let code = task.split("Store x").nth(1).unwrap().split(' ').next().unwrap().to_owned();
    home.run(&["etcdctl", "put", "code", "mine"]).exits_with(0);
    home.run(&["answer", "room", "cellar"]).exits_with(0);
    home.run(&["drill", "--exam", "--flag"]).exits_with(0).out_has(&["Flagged: 1"]);
    let report = ["Locks: 0%", "(safe): 0/7", "--question"];
    home.run(&["drill", "--exam", "--finish"]).exits_with(1).out_has(&report);
    home.run(&["drill", "--exam", "--list"]).exits_with(1).out_has(&report);
    let explanation = ["The code is stored", &format!("The code was {code}."), "labkit shell drill-1"];
    let again = home.run(&["drill", "--exam", "--question", "1"]).exits_with(0).out_has(&explanation);
    let again = again.out_has(&[&format!("Store x{code} as code."), "key-attic", "the-attic"]);
    assert!(!again.out.contains("***"), "{again:?}");

    home.run(&["drill", "--exam", "--review", "1"]).exits_with(0);
    home.run(&["etcdctl", "get", "code"]).out_has(&["mine"]);
    home.run(&["etcdctl", "put", "code", &format!("x{code}")]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 5);

    // Neither the exam nor its review has replaced the practice.
    home.run(&["restore", "previous"]).exits_with(0);
    home.run(&["etcdctl", "get", "place"]).out_has(&["practice"]);

    home.run(&["stop"]).exits_with(0);
    home.run(&["drill", "--exam"]).exits_with(0);
    home.run(&["drill", "--exam", "--finish"]).exits_with(1);
    let untouched = home.run(&["drill", "--exam", "--question", "1"]).out_has(&["no answer", "the-attic"]);
    assert!(!untouched.out.contains("cellar"), "the work of the last exam must not count: {untouched:?}");
}
