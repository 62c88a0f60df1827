//! Tests that work keeps its points if the student's ID was missing, mistyped or entered later, and that copies show.

use labkit_course::variants::starting_seed;
use labkit_course::{MemoryFiles, load_lab};
use labkit_sim::Seed;
use serde_json::Value;

use crate::class::row;
use crate::home::Home;

const LAB: &str = "\
cluster: {etcd: {members: 1}}
variants: {number: {integer: [1000, 999999999]}}
tasks:
  - id: find
    checks: [{id: number, title: Number, points: 10, answer: {id: number, equals: 'int(${number})'}}]
";

fn home() -> Home {
    let home = Home::new();
    home.write_lab("secret", LAB);
    home
}

/// Returns the right answer in a lab that was started with this ID.
fn number(home: &Home, student: Option<&str>) -> String {
    let files = ["lab.yaml", "README.md", "start/submission.yaml"]
        .map(|name| (name.to_owned(), home.read(&format!("secret/{name}")).into_bytes()));
    let lab = load_lab(&MemoryFiles(files.into()), "").unwrap();
    lab.draw_variants(Seed(starting_seed("secret", student))).1["number"].to_string()
}

/// Writes a submission with the right answer for a lab that was started with this ID.
fn submit(home: &Home, file: &str, student: Option<&str>) {
    let (number, id) =
        (number(home, student), student.map(|id| format!("student: '{id}', ")).unwrap_or_default());
    let text = format!(
        "apiVersion: labkit.dev/v1\nkind: Submission\nlab: secret\nanswers: {{number: {number}}}\n\
         played: {{{id}chance: 1, tasks: [{{id: find, lasted: 1ms}}]}}\n"
    );
    home.write(file, text);
}

#[track_caller]
fn check(class: &Value, student: &str, points: u32, warning: &str) {
    let row = row(class, student);
    assert!(row["points"] == points && row["warnings"].to_string().contains(warning), "{row:#}");
}

#[test]
fn work_is_graded_as_it_was_done_unless_it_is_a_classmates_or_the_policy_forbids_it() {
    let home = home();
    for (student, id) in [("1", None), ("2", Some("typo")), ("3", Some("0003")), ("4", Some("3"))] {
        submit(&home, &format!("class/{student}.yaml"), id);
    }
    let without_played = home.read("class/1.yaml").split_once("played:").unwrap().0.to_owned();
    home.write("class/5.yaml", without_played);
    let words = ["grade", "./secret", "class", "--out", "grades", "--resume"];
    let class = home.json(&words);
    for student in ["1", "2", "5"] {
        check(&class, student, 10, "which are not those of");
    }
    check(&class, "3", 10, "`0003`, which is another spelling");
    check(&class, "4", 0, "as `3`, who is another student");

    submit(&home, "late/6.yaml", Some("2"));
    check(&home.json(&["grade", "./secret", "late", "--out", "grades"]), "6", 0, "as `2`");

    home.write("policy.yaml", "apiVersion: labkit.dev/v1\nkind: GradingPolicy\nassignedVariants: true\n");
    let class = home.json(&[&words[..], &["--policy", "policy.yaml"]].concat());
    check(&class, "1", 0, "earns 10/10");
    check(&class, "2", 0, "the policy requires");
    check(&class, "3", 10, "another spelling");
    assert_eq!(row(&class, "5")["points"], 0);
}

#[test]
fn an_id_is_entered_and_corrected_without_losing_work() {
    let home = home();
    home.run(&["start", "./secret"]).exits_with(0).out_has(&["labkit student ID"]);
    home.run(&["answer", "number", &number(&home, None)]).exits_with(0);
    home.run(&["shell", "secret", "--student", "kin", "--", "true"]).exits_with(0);
    assert_eq!(home.json(&["student"])["id"], "kin");
    home.run(&["student", " "]).exits_with(2);
    home.run(&["student", "kim"]).exits_with(0).out_has(&["another version of the lab"]);
    home.run(&["stop"]).exits_with(0);

    home.run(&["shell", "./secret", "--student", "kim", "--", "true"]).exits_with(0);
    assert_eq!(home.json(&["submit", "--out", "mine"])["points"], 10);
    assert_eq!(home.json(&["run", "./secret", "--submission", "mine", "--student", "kim"])["points"], 10);

    // A reset draws the variants of the corrected ID.
    home.run(&["student", "lee"]).exits_with(0);
    assert_eq!(home.json(&["reset"])["seedText"], starting_seed("secret", Some("lee")).to_string());
    home.run(&["stop"]).exits_with(0);
    assert_eq!(home.json(&["start", "./secret", "--fresh"])["student"], "lee");

    // A lab outside any course is a course of its own.
    home.write_lab("other", LAB);
    assert_eq!(home.json(&["start", "./other"]).get("student"), None);
}

#[test]
fn a_student_who_starts_after_another_one_has_a_history_of_their_own() {
    let home = home();
    home.run(&["start", "./secret", "--student", "kim"]).exits_with(0);
    home.run(&["answer", "number", &number(&home, Some("kim"))]).exits_with(0);
    home.run(&["stop"]).exits_with(0);
    home.run(&["start", "./secret", "--student", "lee"]).exits_with(0).err_has(&["work of kim"]);
    home.run(&["undo"]).exits_with(1);
    assert_eq!(home.json(&["submit", "--out", "lee"])["points"], 0);
    home.run(&["stop"]).exits_with(0);
    home.run(&["start", "./secret", "--student", "kim", "--continue"]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 10);
}

#[test]
fn exported_work_keeps_its_id_on_another_computer() {
    let home = Home::with_samples("0.1.0-2718534");
    let started = home.run(&["start", "secret", "--snapshot", "./browser/secret.labkit.json"]).exits_with(0);
    assert!(
        started.out.contains("Student ID: 1001") && !started.out.contains("labkit student"),
        "{started:?}"
    );
}

#[test]
fn restoring_the_work_of_another_student_needs_a_confirmation() {
    let classmate = home();
    classmate.run(&["start", "./secret", "--student", "kim"]).exits_with(0);
    classmate.run(&["answer", "number", &number(&classmate, Some("kim"))]).exits_with(0);
    let home = home();
    home.write("export", classmate.read(".local/share/labkit/journals/secret/work.jsonl"));
    let warning = "export is the work of kim, but your student ID is lee";
    let start = ["start", "./secret", "--student", "lee", "--snapshot", "export"];
    home.run(&start).exits_with(2).err_has(&[warning, "--yes"]);
    home.run(&[&start[..], &["--yes"]].concat()).exits_with(0);
    home.run(&["restore", "export"]).exits_with(2).err_has(&[warning, "--yes"]);
    home.run(&["restore", "export", "--yes"]).exits_with(0);
    home.run(&["student", "KIM"]).exits_with(0);
    assert_eq!(home.run(&["restore", "export"]).exits_with(0).err, "");
}

#[test]
fn a_live_cluster_has_the_students_variants() {
    let home = Home::new();
    let cluster = "cluster: {etcd: {members: '${members}'}}\nvariants: {members: {choice: [1, 3]}}\n";
    let task = "tasks:\n  - id: count\n    checks: [{id: members, title: Members, points: 1, answer: {id: members, equals: 'int(${members})'}}]\n";
    home.write_lab("secret", &[cluster, task].concat());
    let files = ["lab.yaml", "README.md", "start/submission.yaml"]
        .map(|name| (name.to_owned(), home.read(&format!("secret/{name}")).into_bytes()));
    let lab = load_lab(&MemoryFiles(files.into()), "").unwrap();
    let has_three =
        |id: &String| lab.draw_variants(Seed(starting_seed("secret", Some(id)))).1["members"] == 3;
    let student = (0..).map(|number| format!("s{number}")).find(has_three).unwrap();
    home.run(&["start", "./secret", "--student", &student]).exits_with(0);
    home.run(&["status"]).exits_with(0).out_has(&["etcd3"]);
}

#[test]
fn a_late_id_is_explained_once_and_a_stopped_lab_can_be_submitted() {
    let home = home();
    home.run(&["start", "./secret"]).exits_with(0);
    home.run(&["answer", "number", &number(&home, None)]).exits_with(0);
    home.run(&["reset", "1"]).exits_with(2).err_has(&["not a number", "labkit reset --task 1"]);
    home.run(&["student", "kim"]).exits_with(0).out_has(&["You began before you entered kim"]);
    home.run(&["stop"]).exits_with(0);

    let submitted = home.run(&["submit", "secret", "--out", "mine"]).exits_with(0);
    assert!(
        submitted.out.contains("10 of 10 points") && !submitted.out.contains("You began"),
        "{submitted:?}"
    );
    home.run(&["status"]).err_has(&["no lab is running"]);
    let resumed = home.run(&["start", "./secret", "--continue"]).exits_with(0);
    assert!(!resumed.out.contains("You began"), "{resumed:?}");
}
