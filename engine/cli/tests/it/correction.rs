//! Tests how an instructor corrects a lab with the work of a class.

use serde_json::{Value, json};

use crate::home::Home;

pub fn write_lab(home: &Home, sizes: &str) {
    home.write("claim/README.md", "# Claim\n\n{{task claim}}\n\nClaim 1Gi with the label `use: data`.\n");
    let lab = format!(
        "apiVersion: labkit.dev/v1
kind: Lab
metadata: {{name: claim}}
title: Claim
minutes: 5
cluster: {{etcd: {{members: 1}}, apiServer: {{}}}}
tasks:
- id: claim
  checks:
  - id: size
    title: The claim has the right size
    points: 2
    has: {{of: pvc -l use=data, fields: {{spec: {{resources: {{requests: {{storage: {sizes}}}}}}}}}}}
"
    );
    home.write("claim/lab.yaml", lab);
}

pub fn claim(name: &str, size: &str, mode: &str) -> String {
    format!(
        "# Written by {name}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{name: {name}-data, labels: {{use: data, owner: {name}}}}}
spec: {{accessModes: [{mode}], resources: {{requests: {{storage: {size}}}}}}}
"
    )
}

fn graded_class() -> Home {
    let home = Home::new();
    write_lab(&home, "1Gi");
    home.write("claim/solution/claim.yaml", claim("model", "1Gi", "ReadWriteOnce"));
    for (student, size, mode) in [
        ("1001", "3Gi", "ReadWriteOnce"),
        ("1002", "2Gi", "ReadWriteOnce"),
        ("1003", "2Gi", "ReadWriteOnce"),
        ("1004", "1Gi", "ReadWriteMany"),
        ("1005", "1Gi", "ReadWriteMany"),
    ] {
        home.write(
            &format!("class/s{student}/.deploy/claim.yaml"),
            claim(&format!("s{student}"), size, mode),
        );
    }
    home.run(&["grade", "./claim", "class", "--out", "grades"]).exits_with(0).out_has(&[
        "2: persistentvolumeclaim/…: .spec.resources.requests.storage found \"2Gi\"",
        "2: PersistentVolumeClaim .spec.accessModes is [ReadWriteMany]",
    ]);
    home
}

#[test]
fn the_reports_group_the_class_and_list_what_an_edit_has_changed() {
    let home = graded_class();
    let summary: Value = serde_json::from_str(&home.read("grades/summary.json")).unwrap();
    let groups = &summary["findings"][0]["groups"];
    assert_eq!(
        [&groups[0]["students"], &groups[1]["students"]],
        [&json!(["s1002", "s1003"]), &json!(["s1001"])]
    );
    assert_eq!(summary["differences"].as_array().unwrap().len(), 1, "{}", summary["differences"]);
    let html = home.read("grades/report.html");
    assert!(html.contains("storage found &quot;3Gi&quot;") && html.contains("is [ReadWriteMany]"));

    write_lab(&home, "2Gi");
    home.run(&["grade", "./claim", "class", "--out", "grades", "--resume"])
        .err_has(&["claim  s1002  0 → 2\n    claim/size +2\n", "claim  s1004  2 → 0\n    claim/size -2\n"]);
    assert!(home.read("grades/report.html").contains("claim/size +2"));
}

#[test]
fn a_submission_is_kept_as_a_solution_without_its_author() {
    let home = graded_class();
    let keep = |arguments: &[&str]| home.run(&[&["keep", "./claim"], arguments].concat());
    keep(&["grades", "--student", "s1002", "--wrong", "too-large"]).exits_with(0);
    let kept = home.read("claim/wrong/too-large/manifests.yaml");
    assert!(kept.contains("2Gi") && kept.contains("student-data") && !kept.contains("s1002"), "{kept}");
    keep(&["class/s1004", "--right", "shared", "--with-name"]).exits_with(0);
    assert!(home.read("claim/right/shared/manifests.yaml").contains("s1004-data"));
    home.run(&["run", "./claim", "--submission", "claim/right/shared"]).exits_with(0);

    keep(&["class/s1005", "--right", "shared"]).exits_with(2).err_has(&["already exists"]);
    keep(&["class/s1001", "--right", "large"]).exits_with(1).err_has(&["fails claim/size"]);
    keep(&["class/s1005", "--wrong", "fine"]).exits_with(1).err_has(&["passes every check"]);
    keep(&["class/s1001", "--wrong", "../large"]).exits_with(2).err_has(&["not a valid name"]);
    keep(&["grades", "--student", "s9", "--wrong", "large"]).exits_with(2).err_has(&["no submission of s9"]);
}

#[test]
fn steps_are_kept_with_the_checks_that_they_fail() {
    let home = graded_class();
    home.write("s1006/claim.yaml", claim("s1006", "5Gi", "ReadWriteOnce"));
    let steps =
        "{apiVersion: labkit.dev/v1, kind: Submission, lab: claim, steps: [{apply: {file: claim.yaml}}]}";
    home.write("s1006/submission.yaml", steps);
    home.run(&["keep", "./claim", "s1006", "--wrong", "huge"]).exits_with(0);
    let kept = home.read("claim/wrong/huge/submission.yaml");
    assert!(kept.contains("5Gi") && kept.contains("claim/size") && !kept.contains("s1006"), "{kept}");
    home.run(&["run", "./claim", "--submission", "claim/wrong/huge"]).out_has(&["5Gi"]);
}
