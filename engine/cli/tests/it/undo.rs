//! Tests `labkit undo`, `redo` and `history` in a terminal, and that practice costs no points.

use labkit_test_host::has;
use nix::sys::signal::Signal;

use crate::home::Home;
use crate::live::{built_in, client};
use crate::resume::end_process;
use crate::running_lab::tiny;

#[test]
fn commands_of_an_installed_kubectl_are_undone_and_redone_across_a_crash() {
    if !has("kubectl") {
        return;
    }
    let home = Home::new();
    let ready = home.json(&["start", "run-a-pod"]);
    let kubectl = |line: &str| client(&ready, "kubectl", line).unwrap();
    let secrets = || kubectl("get secrets -o jsonpath={.items[*].metadata.name}");
    kubectl("create secret generic one");
    kubectl("create secret generic two");
    kubectl("delete secrets one two");
    assert_eq!(secrets(), "");

    let label = "kubectl delete (secrets/one, secrets/two)";
    assert!(home.json(&["history"])["undo"].to_string().contains(label));
    home.run(&["undo"]).exits_with(0).out_has(&[label, "labkit redo"]);
    assert!(home.json(&["history"])["redo"].to_string().contains(label));
    assert_eq!(secrets(), "one two", "both requests belong to one command");
    home.run(&["undo"]).exits_with(0);
    end_process(&ready["pid"], Signal::SIGKILL);
    home.run(&["start", "run-a-pod"]).exits_with(0);
    assert_eq!(secrets(), "one");
    home.run(&["redo"]).exits_with(0).out_has(&["(secrets/two)"]);
    assert_eq!(secrets(), "one two");

    let history = home.json(&["history"]);
    let deletion = &history["attempts"][0]["entries"][3];
    assert_eq!(deletion["isUndone"], true, "{history:#}");
    home.run(&["history", deletion["id"].as_str().unwrap()]).exits_with(0);
    assert_eq!(secrets(), "");
}

#[test]
fn a_stopped_lab_shows_its_history_and_continues_after_its_undo() {
    let home = Home::new();
    tiny(&home);
    home.run(&["history"]).exits_with(2).err_has(&["no lab is running"]);
    let ready = home.json(&["start", "./tiny"]);
    built_in(&ready, "etcdctl put a b").unwrap();
    assert_eq!(home.json(&["check"])["points"], 2);
    home.run(&["undo"]).exits_with(0);
    home.run(&["stop"]).exits_with(0);

    home.run(&["history"]).exits_with(0).out_has(&["tiny was stopped", "2/3", "put", "undone"]);
    for command in ["undo", "redo"] {
        home.run(&[command]).exits_with(2).err_has(&["tiny is not running", "labkit shell"]);
    }
    home.run(&["shell", "./tiny", "-c", "labkit redo"]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 2);
}

#[test]
fn the_best_attempt_is_packed_after_more_practice() {
    let home = Home::with_samples("0.1.0-f5be279c/class");
    let ready = home.json(&["start", "note", "--student", "kim"]);
    built_in(&ready, "kubectl create configmap note --from-literal=owner=ada").unwrap();
    home.run(&["answer", "owner", "ada"]).exits_with(0);
    assert_eq!(home.json(&["check"])["points"], 6);
    for _ in 0..6 {
        home.run(&["reset"]).exits_with(0);
        built_in(&ready, "kubectl create configmap practice").unwrap();
    }
    home.run(&["submit", "--all", "--out", "in"]).exits_with(0).out_has(&["note: 6/10 points"]);
    assert_eq!(home.json(&["grade", "note", "in"])["submissions"][0]["points"], 6);
}

#[test]
fn submit_finds_earlier_work_that_a_corrected_lab_accepts() {
    let home = Home::with_samples("0.1.0-f5be279c/class");
    let file = "labs/note/lab.yaml";
    let right = home.read(file).replace("[create, wait]", "[create, delete]");
    home.write(file, right.replace(r#"price: "20""#, r#"price: "25""#));
    let ready = home.json(&["start", "note"]);
    built_in(&ready, "kubectl create configmap note --from-literal=price=20").unwrap();
    built_in(&ready, "kubectl delete configmap note").unwrap();
    assert_eq!(home.json(&["check"])["points"], 0);
    home.run(&["stop"]).exits_with(0);

    home.write(file, right);
    home.run(&["start", "note"]).exits_with(0);
    assert_eq!(home.json(&["submit"])["points"], 4);
}
