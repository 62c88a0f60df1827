//! Tests drills with a small catalogue of an instructor's own. `tests/suite/labs.rs` tests the built-in one.

use crate::home::Home;

const HEAD: &str = "apiVersion: labkit.dev/v1alpha1\n";
const LAB: &str = "cluster: {etcd: {members: 1}}
submission: {allow: [etcdctl]}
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
fn a_drill_is_drawn_by_topic_and_level() {
    let home = course();
    assert_eq!(
        home.json(&["drill", "--topic", "Gate", "--explain"])["causes"],
        serde_json::json!(["locked"])
    );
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
