//! Tests that `labkit check` and `labkit hint` name a mistake that stands in the way of a task.

use crate::laptop::{Laptop, run};

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}}
setup:
  - kubectl: create configmap menu
  - kubectl: create configmap prices
  - kubectl: create configmap hours --from-literal=opens=9
tasks:
  - id: menu
    hints: [Look at the menu.]
    checks:
      - {id: rule, title: Keep the key, points: 0, changed: {key: kept, is: 0}}
      - {id: price, title: Price, points: 1, after: [rule], has: {of: {kind: ConfigMap, name: prices}, fields: {data: {tea: '2'}}}}
      - {id: opens, title: Opens, points: 1, answer: {equals: {cel: hours.data.opens, objects: {hours: configmap/hours}}}}
";

#[track_caller]
fn check(script: &str, expected: Option<&str>) {
    Laptop::new(LAB).in_world(async |lab| {
        run(lab, script, None).await;
        for command in ["labkit hint", "labkit check"] {
            let printed = run(lab, command, None).await;
            assert_eq!(printed.contains("If that was a mistake"), expected.is_some(), "{printed}");
            assert!(expected.is_none_or(|expected| printed.contains(expected)), "{printed}");
        }
    });
}

#[test]
fn an_object_that_a_check_names_is_missed() {
    check("kubectl delete configmap prices", Some("You have deleted the ConfigMap prices"));
}

#[test]
fn an_object_that_a_question_is_about_is_missed() {
    check("kubectl delete configmap hours", Some("You have deleted the ConfigMap hours"));
}

#[test]
fn an_object_that_is_unused_or_back_is_not_missed() {
    check("kubectl delete configmap menu prices; kubectl create configmap prices", None);
}

#[test]
fn an_object_with_the_same_name_in_another_namespace_is_not_missed() {
    check(
        "kubectl -n kube-public create configmap prices; kubectl -n kube-public delete configmap prices",
        None,
    );
}

#[test]
fn a_broken_rule_is_named() {
    check("etcdctl put kept x", Some("A rule of this task is broken: “Keep the key”."));
}

#[test]
fn the_advised_undo_reaches_back_to_the_write_that_broke_a_rule() {
    let script = "etcdctl put a 1; sleep 1; etcdctl put kept x; sleep 1; etcdctl put a 2; labkit check";
    Laptop::new(LAB).check(script, &["run labkit undo 2"]);
}

#[test]
fn the_advised_undo_reaches_back_to_the_deletion() {
    let mut laptop = Laptop::new(LAB);
    laptop.check(
        "etcdctl put a 1; sleep 1; kubectl delete configmap prices; sleep 1; etcdctl put a 2; etcdctl put a 3; labkit check; labkit undo 3",
        &["run labkit undo 3", "Undid: kubectl delete configmap prices, and 2 later commands"],
    );
    laptop
        .check("kubectl get configmap prices -o name; etcdctl get a; labkit redo", &["configmap/prices a 1"]);
    laptop.check("etcdctl get a", &["a 3"]);
}

#[test]
fn a_broken_rule_is_reported_while_it_waits_for_another_check() {
    let rule = "      - {id: stays, title: Stay, points: 1, after: [price], throughout: task, etcd: {keys: [{key: a, count: 0}]}}\n";
    Laptop::new(&format!("{LAB}{rule}")).in_world(async |lab| {
        let printed =
            run(lab, "etcdctl put a 1; sleep 1; etcdctl put b 1; sleep 1; labkit check", None).await;
        assert!(printed.contains("broken: “Stay”. If that was a mistake, run labkit undo 2"), "{printed}");
    });
}

#[test]
fn a_deletion_that_the_task_declares_is_no_mistake() {
    Laptop::new(&LAB.replace("    hints:", "    deletes: [configmap/prices]\n    hints:")).in_world(
        async |lab| {
            let printed = run(lab, "kubectl delete configmap prices; labkit check", None).await;
            assert!(!printed.contains("If that was a mistake"), "{printed}");
        },
    );
}
