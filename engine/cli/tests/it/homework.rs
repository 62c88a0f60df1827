//! Tests homework that consists of plain manifests, in a lab that was drafted from a model solution.

use std::collections::BTreeMap;

use crate::home::Home;
use crate::submission_forms::{utf16, zipped};

const ASSIGNMENT: &str =
    "# Menu\n\nIn the namespace `cafe`, run the Deployment `menu` with two replicas of nginx.\n";

const NAMESPACE: &str = "apiVersion: v1\nkind: Namespace\nmetadata: {name: cafe}\n";

const DEPLOYMENT: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: menu, namespace: cafe}
spec:
  replicas: 2
  selector: {matchLabels: {app: menu}}
  template:
    metadata: {labels: {app: menu}}
    spec:
      containers: [{name: main, image: nginx}]
";

fn home_with_lab() -> Home {
    let home = Home::new();
    home.write("model/app.yaml", DEPLOYMENT);
    home.write("model/namespace.yaml", NAMESPACE);
    home.write("assignment.md", ASSIGNMENT);
    let drafted = home.run(&[
        "new",
        "lab",
        "menu",
        "--solution",
        "model",
        "--instructions",
        "assignment.md",
        "--strict",
    ]);
    drafted.exits_with(0).out_has(&["Deployment menu runs"]);
    // Without its facts, a draft asks nothing, like one of release 0.3.0.
    std::fs::remove_file(home.path().join("menu/facts.yaml")).unwrap();
    home
}

#[test]
fn a_class_gets_the_same_grade_in_every_form() {
    let home = home_with_lab();
    let both = format!("{DEPLOYMENT}---\n{NAMESPACE}");
    home.write("class/one-file/lab.yaml", &both);
    home.write("class/windows/과제.yml.txt", utf16(&both.replace('\n', "\r\n")));
    home.write(
        "class/archive.zip",
        zipped(&[("k8s/a.yaml", DEPLOYMENT.as_bytes()), ("k8s/b.yaml", NAMESPACE.as_bytes())]),
    );
    for (file, content) in [
        ("deploy/app.yaml", both.as_str()),
        ("deploy/app.yaml~", "kind: ["),
        (".git/config.yaml", "kind: ["),
        ("README.md", "# My homework"),
        ("screenshot.png", "\u{89}PNG"),
    ] {
        home.write(&format!("class/repository/{file}"), content);
    }
    home.write("class/broken/all.yaml", &both);
    home.write("class/broken/notes.yaml", "apiVersion: v1\nkind: [\n");
    home.write("class/too-few/app.yaml", both.replace("replicas: 2", "replicas: 1"));
    home.write("class/link/namespace.yaml", NAMESPACE);
    std::os::unix::fs::symlink(home.path().join("model/app.yaml"), home.path().join("class/link/app.yaml"))
        .unwrap();

    let graded = home.run(&["grade", "./menu", "class", "--format", "json"]).out;
    let class: serde_json::Value = serde_json::from_str(&graded).unwrap();
    let students = class["submissions"].as_array().unwrap().iter();
    let points = BTreeMap::from_iter(
        students.map(|one| (one["student"].as_str().unwrap(), one["points"].as_u64().unwrap())),
    );
    let expected = [
        ("archive", 3),
        ("broken", 3),
        ("link", 0),
        ("one-file", 3),
        ("repository", 3),
        ("too-few", 2),
        ("windows", 3),
    ];
    assert_eq!(points, expected.into(), "{graded}");
    assert!(graded.contains("notes.yaml:") && graded.contains("a link"), "{graded}");
}

/// A repository whose script creates the namespace.
fn write_repository(home: &Home, folder: &str) {
    for (file, content) in [
        (".deploy/app.yml", DEPLOYMENT),
        (".deploy/app.yml.bak", DEPLOYMENT),
        ("old/app.yml", &DEPLOYMENT.replace("replicas: 2", "replicas: 1")),
        (".github/workflows/test.yml", "jobs: {kind: {runs-on: ubuntu-latest}}"),
        ("docker-compose.yml", "services: {menu: {image: nginx}}"),
        ("cluster.yml", "apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\n"),
        ("bootstrap.sh", "kubectl create namespace cafe"),
        (".git/config.yaml", "kind: ["),
    ] {
        home.write(&format!("{folder}/{file}"), content);
    }
}

#[test]
fn a_repository_is_graded_by_its_manifests_and_the_report_names_the_others() {
    let home = home_with_lab();
    write_repository(&home, "class/kim");
    home.write(
        "class/kim/.deploy/port.yml",
        "{apiVersion: v1, kind: Service, metadata: {name: a}, spec: {port: 80}}",
    );
    // More files than the search for a submission.yaml lists.
    for number in 0..2100 {
        home.write(&format!("class/kim/.a-venv/{number}.py"), "");
    }
    home.write("class/lee/app.yml.j2", DEPLOYMENT);
    home.run(&["run", "./menu", "--submission", "class/kim"]).exits_with(0);
    home.run(&["grade", "./menu", "class", "--out", "out"]).exits_with(0);
    let report = |student: &str| home.read(&format!("out/reports/{student}.md")).replace('\\', "");
    let of_kim = report("kim");
    for part in [
        "All checks passed",
        ".deploy/app.yml:1 is applied, and old/app.yml:1 is not",
        ".deploy/app.yml.bak is not applied",
        "not applied: docker-compose.yml, cluster.yml, .github/workflows/test.yml",
        "refused .deploy/port.yml:1",
        "no manifest defines the namespace cafe",
    ] {
        assert!(of_kim.contains(part), "{part}: {of_kim}");
    }
    assert!(!of_kim.contains(".git/"), "{of_kim}");
    assert!(report("lee").contains("app.yml.j2 is not applied, because its name"));
}

#[test]
fn thorough_a_repository_serves_as_the_model_solution() {
    let home = Home::new();
    write_repository(&home, "model");
    home.run(&["new", "lab", "menu", "--solution", "model"]).exits_with(0);
    assert!(!home.path().join("menu/solution/cluster.yml").exists());
    home.run(&["run", "./menu", "--solution"]).exits_with(0);
    home.run(&["run", "./menu", "--submission", "model"]).exits_with(0);
}

#[test]
fn a_class_varies_the_values_and_its_summary_names_refusals_and_stand_ins_once() {
    let home = Home::new();
    home.write("model/app.yaml", DEPLOYMENT);
    home.run(&["new", "lab", "menu", "--solution", "model"]).exits_with(0);
    std::fs::remove_file(home.path().join("menu/facts.yaml")).unwrap();
    for student in ["kim", "lee", "park", "choi", "han"] {
        let own = DEPLOYMENT.replace("cafe", student).replace("replicas: 2", "replicas: 1");
        home.write(&format!("class/{student}/app.yaml"), own.replace("nginx", &format!("{student}/menu")));
    }
    home.write("class/refused/app.yaml", DEPLOYMENT.replace("replicas:", "replica:"));
    home.write("class/unrelated/app.yaml", NAMESPACE);
    let graded = home
        .run(&["grade", "./menu", "class", "--out", "out"])
        .exits_with(0)
        .out_has(&["warning for 5 submissions: some images"]);
    assert!(!graded.out.contains("most frequent"), "a refused file is not missing work: {}", graded.out);
    assert!(!graded.out.contains("stand-in"), "{}", graded.out);
    let of_kim = home.read("out/reports/kim.md");
    assert!(of_kim.contains("All checks passed") && of_kim.contains("kim/menu is not simulated"), "{of_kim}");
    let refused = home.read("out/reports/refused.md");
    assert!(refused.contains("cause: the cluster has refused app.yaml:5"), "{refused}");
}

#[test]
fn a_student_sees_the_file_and_the_line() {
    let home = home_with_lab();
    home.write("mine/namespace.yaml", NAMESPACE);
    home.write("mine/app.yaml", DEPLOYMENT.replace("replicas: 2", "replicas: 1"));
    home.run(&["run", "./menu", "--submission", "mine"]).exits_with(1).out_has(&["app.yaml:5"]);
    home.write("mine/app.yaml", DEPLOYMENT.replace("replicas:", "replica:"));
    home.run(&["run", "./menu", "--submission", "mine"])
        .exits_with(1)
        .out_has(&["app.yaml:5", "unknown field"]);
}

#[test]
fn thorough_manifests_serve_as_right_and_wrong_solutions() {
    let home = home_with_lab();
    let both = format!("{NAMESPACE}---\n{DEPLOYMENT}");
    home.write("menu/right/other-label.yaml", both.replace("app: menu", "tier: front"));
    home.write("menu/wrong/too-few/all.yaml", both.replace("replicas: 2", "replicas: 1"));
    home.run(&["lint", "menu", "--quick"]).exits_with(0);
    home.write("menu/wrong/same.zip", zipped(&[("all.yaml", both.as_bytes())]));
    home.run(&["lint", "menu", "--quick"]).exits_with(1).out_has(&["wrong/same", "full marks"]);
}

#[test]
fn the_names_of_files_do_not_cost_points() {
    let home = home_with_lab();
    home.write("mine/submission.yaml", format!("{NAMESPACE}---\n{DEPLOYMENT}"));
    home.write("mine/submission_old.yaml", DEPLOYMENT.replace("replicas: 2", "replicas: 1"));
    home.run(&["run", "./menu", "--submission", "mine"]).exits_with(0);
}

#[test]
fn thorough_a_solution_of_manifests_can_declare_what_is_equivalent() {
    let home = home_with_lab();
    home.write(
        "menu/solution/submission.yaml",
        "{apiVersion: labkit.dev/v1, kind: Submission, lab: menu, equivalent: [{mutants: [without-step-1], because: A}]}",
    );
    home.run(&["run", "./menu", "--solution"]).exits_with(0);
}

#[test]
fn run_counts_manifests_that_earn_more_than_the_submission_beside_them() {
    let home = home_with_lab();
    home.write("kim/app.yaml", format!("{DEPLOYMENT}---\n{NAMESPACE}"));
    home.write("kim/submission.yaml", "apiVersion: labkit.dev/v1\nkind: Submission\nlab: menu\n");
    let ran = home.run(&["run", "./menu", "--submission", "kim"]).exits_with(0);
    ran.out_has(&["3/3", "the manifests count"]);
}

#[test]
fn run_gives_no_points_where_grade_would_stay_pending() {
    let home = home_with_lab();
    let submission = "apiVersion: labkit.dev/v1\nkind: Submission\nlab: menu\n";
    for student in ["newer", "twice"] {
        home.write(&format!("{student}/app.yaml"), format!("{DEPLOYMENT}---\n{NAMESPACE}"));
    }
    home.write("newer/submission.yaml", format!("# madeWith: {{\"labkit\":\"99.0.0\"}}\n{submission}"));
    home.write("twice/one/submission.yaml", submission);
    home.write("twice/two/submission.yaml", format!("{submission}steps: []\n"));
    home.run(&["run", "./menu", "--submission", "newer"]).exits_with(2).err_has(&["99.0.0"]);
    home.run(&["run", "./menu", "--submission", "twice"]).exits_with(2).err_has(&["two/submission.yaml"]);
}
