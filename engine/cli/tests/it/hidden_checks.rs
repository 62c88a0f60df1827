//! Tests homework with hidden checks, from the handout to the grade. `exits` looks for leaks.

use serde_json::Value;

use crate::class::row;
use crate::home::Home;

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}}
setup: [apply: {file: given.yaml}]
tasks:
  - id: work
    checks:
      - {id: menu, points: 3, has: configmap/menu}
      - {id: prices, points: 2, withheld: true, has: configmap/prices}
";

fn config_map(name: &str) -> String {
    format!("apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {name}}}\n")
}

/// The course is in `labs/`, and its handout in `repository/handout/`.
fn home_with_handout() -> Home {
    let home = Home::new();
    home.write_lab("cafe", LAB);
    home.write("cafe/given.yaml", config_map("given"));
    home.write(
        "labs/course.yaml",
        "{apiVersion: labkit.dev/v1, kind: Course, title: T, sessions: [{id: a, title: A, labs: [cafe]}]}",
    );
    std::fs::rename(home.path().join("cafe"), home.path().join("labs/cafe")).unwrap();
    home.write("repository/menu.yaml", config_map("menu"));
    home.run(&["pack", "cafe", "--student", "--out", "repository/handout"]).exits_with(0);
    home
}

#[track_caller]
fn assert_is_final(graded: &Value, points: u32) {
    assert_eq!(graded["points"], points, "{graded:#}");
    assert!(
        ["questions", "warnings", "divergence"].iter().all(|field| graded[field].is_null()),
        "{graded:#}"
    );
}

#[test]
fn a_repository_tests_itself_with_the_handout_and_is_graded_with_all_checks() {
    let home = home_with_handout();
    let words = ["run", "cafe", "--course", "handout", "--submission", ".", "--format", "markdown"];
    let tested = home.run_in("repository", &words).exits_with(0);
    let tested = tested.out_has(&["3/3 points", "Grading adds 1 hidden check, worth 2 points."]);
    assert_eq!(tested.err, "");
    assert!(!tested.out.contains("warning"), "{tested:?}");

    let graded = home.json(&["run", "cafe", "--submission", "repository"]);
    assert_eq!([&graded["points"], &graded["pointsMax"]], [3, 5]);
    home.run(&["grade", "cafe", "repository", "--course", "repository/handout"])
        .exits_with(2)
        .err_has(&["lacks the hidden checks"]);
}

#[test]
fn work_in_the_handout_gets_a_final_grade_even_after_a_hidden_check_has_changed() {
    let home = home_with_handout();
    let line = "kubectl create configmap menu; labkit check; labkit submit --out class/early; \
                kubectl create configmap drinks; labkit submit --out class/whole; labkit stop";
    home.run(&["shell", "cafe", "--course", "repository/handout", "-c", line])
        .exits_with(0)
        .out_has(&["Grading adds 1 hidden check", "The visible checks pass."]);
    home.write("labs/cafe/lab.yaml", home.read("labs/cafe/lab.yaml").replace("prices", "drinks"));
    let class = home.json(&["grade", "cafe", "class"]);
    for (student, points) in [("early", 3), ("whole", 5)] {
        assert_is_final(row(&class, student), points);
    }
}

#[test]
#[cfg(feature = "book")]
fn a_class_grades_the_last_of_the_versions_with_the_same_visible_points() {
    use crate::join::{Server, join};

    let home = home_with_handout();
    let server = Server::start(&home, "127.0.0.1:0");
    let guesses = "kubectl create configmap prices; kubectl delete configmap prices";
    for (student, later) in [("kim", "kubectl create configmap prices"), ("lee", guesses)] {
        let laptop = Home::new();
        join(&laptop, &server, student);
        for line in ["kubectl create configmap menu", later] {
            laptop.run_in("t", &["shell", "cafe", "-c", &format!("{line}; labkit stop")]).exits_with(0);
        }
    }
    drop(server);
    home.run(&["grade", "--all", "class", "--out", "grades"]).exits_with(0);
    let class = serde_json::from_str(&home.read("grades/cafe/summary.json")).unwrap();
    for (student, points) in [("kim", 5), ("lee", 3)] {
        assert_is_final(row(&class, student), points);
    }
}
