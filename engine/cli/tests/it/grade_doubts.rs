//! Tests each doubt of `labkit grade`: the grade is pending, each reading gives its points, and certain work is left alone.

use serde_json::{Value, json};

use crate::home::{CommandOutput, Home};
use crate::recorded_work::{ON_TIME, Student};
use crate::submission_forms::zipped;

const KEYS: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: work
    title: Work
    checks:
      - {id: a, title: A, points: 9, etcd: {keys: [{key: a, value: '1'}]}}
      - {id: b, title: B, points: 1, etcd: {keys: [{key: b, value: '1'}]}}
";

/// A course of one lab, and a roster of two students.
fn course(lab: &str, body: &str) -> Home {
    let home = Home::new();
    home.write_lab(lab, body);
    let entry = json!({"lab": lab, "exam": lab == "quiz"});
    home.write(
        "labs/course.yaml",
        format!("apiVersion: labkit.dev/v1\nkind: Course\nid: c\ntitle: C\nsessions: [{{id: s, title: S, labs: [{entry}]}}]\n"),
    );
    std::fs::rename(home.path().join(lab), home.path().join("labs").join(lab)).unwrap();
    home.write("roster.csv", "id\n1001\n1002\n");
    set_rules(&home, "{}");
    home
}

fn set_rules(home: &Home, labs: &str) {
    let head = "apiVersion: labkit.dev/v1\nkind: GradingPolicy\ntimeZone: UTC\nlate: {percentPerDay: 10}";
    home.write("grading.yaml", format!("{head}\nlabs: {labs}\n"));
}

fn submission(lab: &str, rest: &str) -> String {
    format!("apiVersion: labkit.dev/v1\nkind: Submission\nlab: {lab}\n{rest}\n")
}

fn puts(keys: &[&str]) -> String {
    let steps = Value::from_iter(keys.iter().map(|key| json!({"etcdctl": format!("put {key} 1")})));
    submission("keys", &format!("steps: {steps}"))
}

/// Works in a running lab, and returns the submission.
fn work_live(home: &Home, start: &str, commands: &[&str]) -> String {
    run(home, &format!("start {start}")).exits_with(0);
    for command in commands {
        run(home, command);
    }
    run(home, "submit --out live").exits_with(0);
    run(home, "stop").exits_with(0);
    home.read("live/submission.yaml")
}

#[track_caller]
fn edited(text: &str, old: &str, new: &str) -> String {
    assert!(text.contains(old), "{old:?} is not in:\n{text}");
    text.replace(old, new)
}

fn run(home: &Home, line: &str) -> CommandOutput {
    home.run_with("COLUMNS", "200", &line.split_whitespace().collect::<Vec<_>>())
}

fn grade(home: &Home, flags: &str) -> CommandOutput {
    run(home, &format!("grade --all in --roster roster.csv --policy grading.yaml --out out --resume {flags}"))
}

/// Grades, and compares the score or else the status of each student.
#[track_caller]
fn check(home: &Home, flags: &str, expected: &str) -> CommandOutput {
    let output = grade(home, flags).exits_with(0);
    let gradebook: Value = serde_json::from_str(&home.read("out/gradebook.json")).unwrap();
    let cell = |row: &Value| match &row["grades"][0] {
        grade if grade["score"].is_null() => grade["status"].as_str().unwrap().to_owned(),
        grade => grade["score"].as_f64().unwrap().to_string(),
    };
    let cells = Vec::from_iter(gradebook["students"].as_array().unwrap().iter().map(cell));
    assert_eq!(cells.join(" "), expected, "{}{}", output.out, output.err);
    output
}

/// Checks that the output offers each reading, and that it gives these grades, also in the next run.
#[track_caller]
fn check_readings(home: &Home, about: &str, undecided: &str, readings: &[(&str, &str)]) {
    let offers = Vec::from_iter(readings.iter().map(|(reading, _)| format!("--decide {about}={reading}")));
    check(home, "", undecided).out_has(&Vec::from_iter(offers.iter().map(String::as_str)));
    for (offer, (_, grades)) in offers.iter().zip(readings) {
        check(home, offer, grades);
        let again = check(home, "", grades);
        assert!(!again.out.contains("--decide"), "{}", again.out);
    }
}

fn class_without_times() -> Home {
    let home = course("keys", KEYS);
    set_rules(&home, "{keys: {due: 2020-03-01}}");
    home.write("in/1001/submission.yaml", puts(&["a", "b"]));
    home.write("in/1002/submission.yaml", puts(&["a"]));
    home
}

#[test]
fn an_unknown_time_is_decided_for_all() {
    let readings = [("on-time", "10 9"), ("late", "9 8.1")];
    check_readings(&class_without_times(), "keys/unknown-time", "pending pending", &readings);
}

#[test]
fn a_decision_for_all_leaves_the_one_for_a_student() {
    let home = class_without_times();
    check(&home, "", "pending pending").out_has(&["1002: on-time → 9/10, late → 8.1/10"]);
    assert!(!home.path().join("out/keys/feedback/1002.html").exists(), "a pending grade has no feedback");
    check(&home, "--decide keys/unknown-time/1002=late", "pending 8.1");
    check(&home, "--decide keys/unknown-time=on-time", "10 8.1");
}

#[test]
fn a_decision_about_work_that_has_changed_is_asked_again() {
    let home = class_without_times();
    check(&home, "", "pending pending");
    check(&home, "--decide keys/unknown-time=on-time", "10 9");
    home.write("in/1002/submission.yaml", puts(&["b", "a"]));
    check(&home, "", "10 pending");
}

#[test]
fn an_unknown_time_is_silent_before_the_deadline_and_without_points() {
    let home = class_without_times();
    home.write("in/1002/submission.yaml", puts(&["c"]));
    check(&home, "", "pending 0");
    set_rules(&home, "{keys: {due: 2999-03-01}}");
    check(&home, "", "10 0");
}

#[test]
fn a_mistake_in_a_decision_stores_none() {
    let home = class_without_times();
    check(&home, "", "pending pending");
    for (mistake, message) in [
        ("keys/unknown-time=soon", "choose one of on-time, late"),
        ("keys/unknown-time/1003=late", "has not asked about keys/unknown-time/1003"),
        ("keys/later-attempt=zero", "has not asked about"),
        ("keys/no-deadline/1001=zero", "for the whole lab"),
        ("keys=late", "LAB/DOUBT[/STUDENT]=READING"),
    ] {
        grade(&home, &format!("--decide keys/unknown-time/1001=late --decide {mistake}"))
            .exits_with(2)
            .err_has(&[message]);
    }
    check(&home, "", "pending pending");
}

#[test]
fn two_submissions_of_unknown_order_are_a_doubt_only_if_their_grades_differ() {
    let home = course("keys", KEYS);
    home.write("in/first/1001/submission.yaml", puts(&["a", "b"]));
    home.write("in/other/1001/submission.yaml", puts(&["b"]));
    home.write("in/first/1002/submission.yaml", puts(&["a", "c"]));
    home.write("in/other/1002/submission.yaml", puts(&["a"]));
    check_readings(&home, "keys/two-submissions", "pending 9", &[("1", "10 9"), ("2", "1 9")]);
}

#[test]
fn two_submissions_in_one_upload_are_a_doubt() {
    let home = course("keys", KEYS);
    home.write("in/keys/1001/final/submission.yaml", puts(&["a", "b"]));
    home.write("in/keys/1001/other/submission.yaml", puts(&["b"]));
    for (name, key) in [("a.zip", "b"), ("z.zip", "a")] {
        home.write(&format!("in/keys/1002/{name}"), zipped(&[("submission.yaml", puts(&[key]).as_bytes())]));
    }
    check_readings(&home, "keys/two-submissions", "pending pending", &[("1", "10 1"), ("2", "1 9")]);
    std::fs::remove_dir_all(home.path().join("in/keys")).unwrap();
    home.write("labs/keys/lab.yaml", home.read("labs/keys/lab.yaml").replace("points: 9", "points: 4"));
    check(&home, "", "1 4");
}

fn exam_export(exam: Value) -> String {
    let mut student = Student::new("quiz");
    student.snapshot["exam"] = exam;
    student.put("a", 0, ON_TIME).export()
}

#[test]
fn a_later_attempt_at_an_exam_counts_only_by_decision() {
    let home = course("quiz", KEYS);
    for (id, attempt) in [("1001", 2), ("1002", 1)] {
        let exam = json!({"attempt": attempt, "started": ON_TIME, "minutes": 120});
        home.write(&format!("in/{id}/quiz.labkit.json"), exam_export(exam));
    }
    check_readings(&home, "quiz/later-attempt", "pending 9", &[("count", "9 9"), ("zero", "0 9")]);
}

#[test]
fn work_outside_the_handout_of_an_exam_counts_only_by_decision() {
    let home = course("quiz", KEYS);
    home.write("in/1001/submission.yaml", submission("quiz", "steps: [{etcdctl: put a 1}]"));
    check_readings(
        &home,
        "quiz/outside-exam",
        "pending absent",
        &[("count", "9 absent"), ("zero", "0 absent")],
    );
}

#[test]
fn variants_without_an_id_are_a_doubt_once_two_students_have_them() {
    let lab = "cluster: {etcd: {members: 1}}\nvariants: {number: {integer: [1000, 999999]}}\ntasks:\n  - id: work\n    title: Work\n    \
               checks: [{id: a, title: A, points: 10, etcd: {keys: [{key: 'k${number}', value: '1'}]}}]\n";
    let home = course("dice", &edited(lab, "title: Work", "title: Store k${number}"));
    let started = run(&home, "start dice").exits_with(0).out;
    let key = regex::Regex::new(r"k\d{4,}").unwrap().find(&started).unwrap().as_str();
    run(&home, &format!("etcdctl put {key} 1")).exits_with(0);
    run(&home, "submit --out in/1001").exits_with(0);
    check(&home, "", "10 absent");
    home.write("in/1002/submission.yaml", home.read("in/1001/submission.yaml"));
    check_readings(&home, "dice/shared-variants", "pending pending", &[("used", "10 10"), ("own", "0 0")]);
}

#[test]
fn a_value_that_only_the_submission_reports_counts_only_by_decision() {
    let lab = "cluster: {etcd: {members: 1}}\ntasks:\n  - id: work\n    title: Work\n    \
               checks: [{id: size, title: Size, points: 10, live: true, answer: {form: {type: number}, equals: '5000'}}]\n";
    let home = course("measure", lab);
    home.write("in/1001/submission.yaml", submission("measure", "answers: {size: 7}\nobserved: {size: 7}"));
    home.write(
        "in/1002/submission.yaml",
        submission("measure", "answers: {size: 5000}\nobserved: {size: 5000}"),
    );
    check_readings(
        &home,
        "measure/reported-value",
        "pending 10",
        &[("reported", "10 10"), ("replay", "0 10")],
    );
}

#[test]
fn a_count_of_tries_is_compared_with_the_wrong_answers() {
    let lab = "cluster: {etcd: {members: 1}}\ntasks:\n  - id: work\n    title: Work\n    \
               checks: [{id: size, title: Size, points: 10, answer: {form: {type: number}, equals: '3', tries: 2}}]\n";
    let home = course("guess", lab);
    let honest = work_live(&home, "guess", &["answer size 1", "answer size 2"]);
    home.write("in/1001/submission.yaml", edited(&honest, "size: 2", "size: 3"));
    home.write("in/1002/submission.yaml", honest);
    check_readings(&home, "guess/uncounted-tries", "pending 0", &[("counted", "10 0"), ("listed", "0 0")]);
}

#[test]
fn points_that_only_an_earlier_edition_gives_count_only_by_decision() {
    let lab = "cluster: basic\ntasks:\n  - id: work\n    title: Work\n    checks: [{id: runs, title: Runs, points: 10, runs: pod/web}]\n";
    let home = course("page", lab);
    let mount =
        json!({"name": "page", "mountPath": "/usr/share/nginx/html/index.html", "subPath": "idnex.html"});
    let spec = json!({
        "containers": [{"name": "web", "image": "nginx", "volumeMounts": [mount]}],
        "volumes": [{"name": "page", "configMap": {"name": "page"}}],
    });
    home.write(
        "pod.json",
        json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "web"}, "spec": spec}).to_string(),
    );
    let commands =
        ["kubectl create configmap page --from-literal=index.html=hi", "kubectl apply -f pod.json"];
    let honest = work_live(&home, "page", &commands);
    let earlier = regex::Regex::new(r"edition: \d+").unwrap().replace(&honest, "edition: 3").into_owned();
    home.write("in/1002/submission.yaml", earlier.replace("idnex", "index"));
    home.write("in/1001/submission.yaml", earlier);
    check_readings(&home, "page/earlier-edition", "pending 10", &[("earlier", "10 10"), ("current", "0 10")]);
}

#[test]
fn a_finished_task_that_the_replay_does_not_confirm_is_a_doubt() {
    let home = course("keys", KEYS);
    let honest = work_live(&home, "keys", &["etcdctl put a 1", "etcdctl put b 1", "check"]);
    home.write("in/1001/submission.yaml", edited(&honest, "put -- a 1", "put -- c 1"));
    home.write("in/1002/submission.yaml", honest);
    check_readings(&home, "keys/unconfirmed-claim", "pending 10", &[("replay", "1 10"), ("claim", "10 10")]);
}

#[test]
fn the_points_of_a_stand_in_count_only_by_a_decision_for_the_whole_lab() {
    let lab = "cluster: basic\nrealCluster: {image: counter}\ntasks:\n  - id: work\n    title: Work\n    \
               checks: [{id: there, title: There, points: 10, has: {of: configmap/c}}]\n";
    let home = course("ship", lab);
    let manifest = "{apiVersion: v1, kind: ConfigMap, metadata: {name: c}}";
    home.write("in/ship/1001/c.yaml", manifest);
    check_readings(&home, "ship/program-not-run", "pending absent", &[("stand-in", "10 absent")]);
    home.write("in/ship/1002/c.yaml", manifest);
    check(&home, "", "10 10");
}

#[test]
fn a_tidy_class_of_200_has_nothing_to_review() {
    let home = course("keys", KEYS);
    set_rules(&home, "{keys: {due: 2020-03-01 23:59}}");
    let mut roster = String::from("id,name\n");
    let mut expected = Vec::new();
    for id in 1001..=1200 {
        roster += &format!("{id},Student {id}\n");
        let (keys, day, score): (&[&str], _, _) = match id % 10 {
            0 => (&[], 1, "absent"),
            1 => (&["a"], 1, "9"),
            2 => (&["a", "b"], 2, "9"),
            3 => (&["c"], 1, "0"),
            _ => (&["b", "a"], 1, "10"),
        };
        if !keys.is_empty() {
            home.write(
                &format!("in/{id}-9 - Student {id} - Mar {day}, 2020 903 AM/submission.yaml"),
                puts(keys),
            );
        }
        expected.push(score);
    }
    home.write("roster.csv", roster);
    let output = check(&home, "", &expected.join(" "));
    assert!(!output.out.contains("To review") && !output.out.contains("warning"), "{}", output.out);
}
