//! Grading by example: `labkit grade --desk` in a terminal. `tests/browser/desk.test.js` has the page.

use std::io::Write;
use std::process::Stdio;

use crate::home::{CommandOutput, Home};

const MODEL: &str =
    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: menu}\ndata:\n  tea: '4'\n  cake: '6'\n";
const GRADE: [&str; 5] = ["grade", "./menu", "class", "--out", "out"];

/// The task leaves the name and the price of cake free.
fn class() -> Home {
    let home = Home::new();
    home.write("model.yaml", MODEL);
    let cluster = "{etcd: {members: 1}, apiServer: {}}";
    home.run(&["new", "lab", "menu", "--solution", "model.yaml", "--cluster", cluster]).exits_with(0);
    let own_name = MODEL.replace("menu", "list");
    for (student, work) in [
        ("same", MODEL.to_owned()),
        ("name", own_name.clone()),
        ("both", own_name.replace('6', "7")),
        ("dear", MODEL.replace('4', "9")),
        ("free", own_name.replace('4', "0")),
    ] {
        home.write(&format!("class/{student}/menu.yaml"), work);
    }
    home
}

#[track_caller]
fn at_desk(home: &Home, answers: &str) -> CommandOutput {
    let mut command = home.command(&[&GRADE[..], &["--resume", "--desk=terminal"]].concat());
    let mut desk =
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    desk.stdin.take().unwrap().write_all(answers.as_bytes()).unwrap();
    CommandOutput::of(desk.wait_with_output().unwrap()).exits_with(0)
}

/// Returns the points of each student, in the order of the alphabet. A pending grade has none.
fn points(home: &Home) -> Vec<String> {
    let summary: serde_json::Value = serde_json::from_str(&home.read("out/summary.json")).unwrap();
    let row = |graded: &serde_json::Value| {
        let points = if graded["isPending"] == true { "-".to_owned() } else { graded["points"].to_string() };
        format!("{} {points}", graded["student"].as_str().unwrap())
    };
    summary["submissions"].as_array().unwrap().iter().map(row).collect()
}

#[test]
fn two_decisions_grade_the_class_and_become_checks_and_examples() {
    let home = class();
    home.run(&GRADE).exits_with(0).out_has(&["--desk"]);
    assert_eq!(points(&home), ["both -", "dear -", "free -", "name -", "same 1"]);

    home.write("menu/lab.yaml", home.read("menu/lab.yaml") + "# Mine\n");
    at_desk(&home, "s both\nr\ns dear\nw 1\n").out_has(&[
        "tea: '9' (1)",
        "New check: ConfigMap has data.tea: 4",
        "5 of 5 grades are final",
    ]);
    assert_eq!(points(&home), ["both 2", "dear 1", "free 1", "name 2", "same 2"]);
    let lab = home.read("menu/lab.yaml");
    assert!(lab.ends_with("# Mine\n") && !lab.contains("cake"), "{lab}");
    assert!(home.read("menu/right/example-1/manifests.yaml").contains("list"));
    assert!(!home.read("menu/facts.yaml").contains("dear"));

    // The next term needs no decision.
    home.write("next/new/menu.yaml", MODEL.replace("menu", "card").replace('6', "1"));
    home.run(&["grade", "./menu", "next"]).exits_with(0).out_has(&["2/2"]);

    at_desk(&home, "u\n").out_has(&["No longer a check: ConfigMap has data.tea: 4"]);
    assert_eq!(points(&home), ["both 1", "dear -", "free -", "name 1", "same 1"]);
    assert!(!home.path().join("menu/wrong/example-1").exists());
}

#[test]
fn a_contradiction_shows_both_submissions_and_one_action_accepts_the_draft() {
    let home = class();
    let drafted = home.read("menu/lab.yaml");
    home.write("class/twin/menu.yaml", MODEL.replace('4', "9"));
    at_desk(&home, "s dear\nr\ns twin\nw 1\ns same\nw\nu\na\n").out_has(&[
        "dear\n  menu.yaml",
        "This contradicts your decision about dear",
        "labkit sees no difference between this submission and a right one",
    ]);
    assert_eq!(points(&home), ["both 1", "dear 1", "free 1", "name 1", "same 1", "twin 1"]);
    assert_eq!(home.read("menu/lab.yaml"), drafted);
}

#[test]
fn thorough_one_value_can_be_an_exception_to_an_earlier_decision() {
    let home = class();
    home.write("class/low/menu.yaml", MODEL.replace('4', "3"));
    let drafted = home.read("menu/lab.yaml");
    at_desk(&home, "s dear\nr\ns free\nw 2\ns both\nr\n").out_has(&[
        "Others have \"0\" (free), \"3\" (low)",
        "New check: ConfigMap has data.tea: 4, or anything else but 0",
    ]);
    assert_eq!(points(&home), ["both 2", "dear 2", "free 1", "low 2", "name 2", "same 2"]);
    at_desk(&home, "u\nu\nu\n");
    assert_eq!(home.read("menu/lab.yaml"), drafted);

    at_desk(&home, "s dear\nw 1\ns low\nr\ns both\nr\n")
        .out_has(&["Changed check: ConfigMap has data.tea: 4, or 3"]);
    assert_eq!(points(&home), ["both 2", "dear 1", "free 1", "low 2", "name 2", "same 2"]);
    home.run(&["lint", "menu"]).exits_with(0);
    at_desk(&home, "u\nu\n");
    assert_eq!(points(&home)[3], "low 1");
}

#[test]
fn a_namespace_that_no_manifest_defines_can_be_a_mistake() {
    let home = class();
    let in_shop = MODEL.replace("name: menu", "name: menu, namespace: shop");
    home.write("class/lost/menu.yaml", &in_shop);
    home.write(
        "class/own/menu.yaml",
        format!("{{apiVersion: v1, kind: Namespace, metadata: {{name: shop}}}}\n---\n{in_shop}"),
    );
    at_desk(&home, "s lost\nw 1\n")
        .out_has(&["New check: The manifests define the namespaces that they use"]);
    assert_eq!(points(&home)[3..6], ["lost 1", "name -", "own 2"]);
}

#[test]
fn thorough_a_document_that_cannot_be_applied_is_a_difference() {
    let home = class();
    home.write(
        "class/old/menu.yaml",
        format!(
            "{MODEL}---\napiVersion: rbac.authorization.k8s.io/v1beta1\nkind: Role\nmetadata: {{name: a}}\n"
        ),
    );
    home.write("class/torn/menu.yaml", format!("{MODEL}---\napiVersion: v1\nkind: [Pod\n"));
    at_desk(&home, "s old\nw 1\n")
        .out_has(&["menu.yaml:8 is not applied", "New check: The cluster accepts all manifests"]);
    assert_eq!(points(&home)[4..], ["old 1", "same 2", "torn 1"]);
    home.run(&["lint", "menu"]).exits_with(0);
}

#[test]
fn thorough_a_decision_does_not_cover_the_same_objects_with_an_invalid_document() {
    let home = class();
    home.write(
        "class/torn/menu.yaml",
        home.read("class/name/menu.yaml") + "---\napiVersion: v1\nkind: [Pod\n",
    );
    at_desk(&home, "s name\nr\n");
    assert_eq!(points(&home)[3..], ["name 1", "same 1", "torn -"]);
}

#[test]
fn thorough_accepting_another_kind_of_workload_does_not_accept_one_that_crashes() {
    let spec = |image: &str| format!("spec: {{containers: [{{name: web, image: {image}}}]}}");
    let deployment = |image: &str| {
        let template = format!("{{metadata: {{labels: {{a: b}}}}, {}}}", spec(image));
        format!(
            "{MODEL}---\n{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: web}}, spec: {{selector: {{matchLabels: {{a: b}}}}, template: {template}}}}}"
        )
    };
    let home = Home::new();
    home.write(
        "model.yaml",
        format!("{MODEL}---\n{{apiVersion: v1, kind: Pod, metadata: {{name: web}}, {}}}", spec("nginx")),
    );
    home.run(&["new", "lab", "menu", "--solution", "model.yaml"]).exits_with(0);
    home.write("class/fine/web.yaml", deployment("nginx"));
    home.write("class/crash/web.yaml", deployment("busybox"));
    at_desk(&home, "s fine\nr\nw 1\n").out_has(&["New check: All pods run or complete"]);
    assert_eq!(points(&home), ["crash 1", "fine 2"]);
    assert!(home.read("out/summary.json").contains("\"pointsMax\": 2"));
}

#[test]
fn thorough_an_added_field_and_a_missing_object_can_be_mistakes() {
    let pod = |more: &str| {
        format!(
            "{{apiVersion: v1, kind: Pod, metadata: {{name: web}}, spec: {{containers: [{{name: web, image: nginx{more}}}]}}}}"
        )
    };
    let home = Home::new();
    home.write("model/.deploy/pod.yaml", pod(""));
    home.write("starter/.deploy/menu.yaml", MODEL);
    home.run(&["new", "lab", "menu", "--solution", "model", "--setup", "starter"]).exits_with(0);
    home.write("class/root/pod.yaml", pod(", securityContext: {privileged: true}"));
    home.write("class/small/pod.yaml", pod(", resources: {limits: {memory: 64Mi}}"));
    home.write("class/idle/menu.yaml", MODEL);
    at_desk(&home, "s root\nw 1\ns small\nr\ns idle\nw\n")
        .out_has(&["New check: Pod does not set privileged", "[x] Pod web exists"]);
    assert_eq!(points(&home), ["idle 0", "root 2", "small 3"]);
    home.run(&["lint", "menu"]).exits_with(0);
}
