//! Tests `labkit trial -- COMMAND`, the grading of such commands, and the faults of clients outside the cluster.

use std::process::Stdio;

use labkit_reports::finding::Finding;
use labkit_test_host::{has, installed_client, isolated};
use serde_json::Value;

use crate::class::row;
use crate::home::{CommandOutput, Home, is_alive, wait_for};
use crate::playground::Playground;
use crate::scripts::has_bubblewrap;

const APP: &str = "{apiVersion: v1, kind: ConfigMap, metadata: {name: blog}, data: {password: required}}";

/// Returns a home with the lab `keys`, and a controller for it in `passwords.py`.
fn with_lab() -> Home {
    let home = Home::with_samples("operators");
    home.run(&["new", "lab", "keys", "--program"]).exits_with(0);
    home
}

fn trial(home: &Home, command: &[&str]) -> CommandOutput {
    home.run(
        &[&["trial", "--lab", "./keys", "--patience", "3", "--junit", "trial.xml", "--"], command].concat(),
    )
}

#[test]
fn thorough_a_controller_on_kopf_passes_a_trial_of_the_course() {
    let Some(kopf) = installed_client("LABKIT_KOPF") else { return };
    let solution =
        concat!(env!("CARGO_MANIFEST_DIR"), "/../../labs/session-8/write-a-controller/solution/websites.py");
    let words = [
        "trial",
        "reports",
        "--lab",
        "8.1",
        "--seed",
        "1",
        "--",
        &kopf,
        "run",
        "--standalone",
        "-A",
        solution,
    ];
    Home::new().run(&words).exits_with(0).out_has(&["✓ The status follows the Deployment", "real time"]);
}

#[test]
fn a_command_is_crashed_after_its_write_and_the_run_can_be_opened() {
    if !has("python3") {
        return;
    }
    let home = with_lab();
    home.write(".kube/config", "the user's own");
    trial(&home, &["python3", "passwords.py", "ignores-kubeconfig"]).exits_with(0);
    let moment = "passwords crashed after write 1 (create Secret)";
    trial(&home, &["python3", "passwords.py", "remembers"])
        .exits_with(1)
        .out_has(&["labkit trial --last survives"]);
    let junit = home.read("trial.xml");
    assert!(junit.contains(moment) && junit.contains("matching objects: 2 (wanted 1)"), "{junit}");
    home.run(&["trial", "--last"]).exits_with(0).out_has(&["program/passwords", "POST", "crashed"]);
    assert_eq!(home.read(".kube/config"), "the user's own");
}

#[test]
fn thorough_without_a_lab_the_runs_are_compared() {
    if !has("python3") {
        return;
    }
    let home = Home::with_samples("operators");
    home.write("app.yaml", APP);
    let compare = |bug| {
        let options = ["trial", "--samples", "app.yaml", "--settle", "2", "--patience", "3", "--json"];
        let ran = home.run(&[&options[..], &["--", "python3", "passwords.py", bug]].concat());
        let report: Value = serde_json::from_str(&ran.out).unwrap_or_else(|_| panic!("{ran:?}"));
        let checks = report["tasks"][0]["checks"].as_array().unwrap().iter();
        let skipped = checks.clone().filter(|check| check["verdict"] == "skipped");
        assert_eq!(
            Vec::from_iter(skipped.map(|check| &check["id"])),
            ["conflict", "stale-cache"],
            "it neither updates nor watches"
        );
        assert_eq!(report["points"] == report["pointsMax"], bug.is_empty());
        ran.exits_with(if bug.is_empty() { 0 } else { 1 });
        let summary =
            |finding: &Value| serde_json::from_value::<Finding>(finding.clone()).unwrap().summary().en;
        Vec::from_iter(
            checks.filter(|check| check["verdict"] == "failed").map(|check| summary(&check["finding"])),
        )
    };
    assert_eq!(compare(""), [""; 0]);
    let failures = compare("remembers");
    assert!(
        failures.len() == 2 && failures.iter().all(|said| said.contains("Doubled: Secret blog-")),
        "{failures:?}"
    );
    assert!(failures[1].contains("its response was lost"), "{failures:?}");
}

#[test]
fn a_command_that_does_not_work_ends_with_a_message_and_leaves_no_process() {
    let home = with_lab();
    trial(&home, &["no-such-operator"]).exits_with(2).err_has(&["there is no command no-such-operator"]);
    let has_failed_with = |command: &[&str], message: &str| {
        trial(&home, command).exits_with(1);
        assert!(home.read("trial.xml").contains(message), "{}", home.read("trial.xml"));
    };
    has_failed_with(&["yes"], "printed more than 16 MiB");
    let leaves_children =
        "sleep 600 & echo $! >children; setsid sleep 600 & echo $! >>children; echo oops; exit 3";
    has_failed_with(&["sh", "-c", leaves_children], "exited with code 3 before it sent a request");
    assert!(home.read("trial.xml").contains("oops"));
    for child in home.read("children").lines() {
        wait_for("the children have ended", || !is_alive(child.parse().unwrap()));
    }
}

#[test]
fn a_command_ends_when_labkit_is_killed() {
    let home = with_lab();
    let words =
        ["trial", "--lab", "./keys", "--", "sh", "-c", "echo $$ >pid.new; mv pid.new pid; exec sleep 600"];
    let mut labkit = home.command(&words).env("TMPDIR", home.path()).stderr(Stdio::null()).spawn().unwrap();
    wait_for("the command has started", || home.path().join("pid").exists());
    labkit.kill().and_then(|()| labkit.wait()).unwrap();
    wait_for("the command has ended", || !is_alive(home.read("pid").trim().parse().unwrap()));
}

#[test]
fn a_submitted_command_is_graded_in_a_sandbox() {
    if !has_bubblewrap() || !has("/usr/bin/python3") {
        return;
    }
    let home = with_lab();
    let declare = |program: &str| {
        let lab = home.read("keys/lab.yaml").replace("        after: [one-secret]", "        #");
        let command =
            format!("      command: {{file: passwords.py, run: [{program}, passwords.py]}}\n      role:");
        home.write(&format!("{program}/keys/lab.yaml"), lab.replace("      role:", &command));
        for file in ["README.md", "README.ko.md", "passwords.js"] {
            home.write(&format!("{program}/keys/{file}"), home.read(&format!("keys/{file}")));
        }
        home.write(&format!("{program}/keys/passwords.py"), "# The skeleton");
        format!("./{program}/keys")
    };
    let private = home.write("private.txt", "");
    let looks_around = format!("import os\nassert not os.path.exists({private:?})\nimport helper\n");
    home.write("class/kim/passwords.py", looks_around);
    home.write("class/kim/helper.py", home.read("passwords.py"));
    home.write("class/lee.py", "raise SystemExit('not yet')");
    let grade = |lab: &str| {
        serde_json::from_str::<Value>(&home.run(&["grade", lab, "class", "--format", "json"]).out).unwrap()
    };
    let class = grade(&declare("python3"));
    assert_eq!([&row(&class, "kim")["points"], &row(&class, "lee")["points"]], [6, 0], "{class}");
    assert!(row(&class, "lee").to_string().contains("not yet"), "{class}");
    assert_eq!(row(&grade(&declare("missing")), "kim")["outcome"], "noSandbox");
}

#[test]
fn a_client_outside_the_cluster_has_faults_of_its_own() {
    if !has("python3") {
        return;
    }
    let home = Home::with_samples("operators");
    let cluster = Playground::start(&home, &["--nodes", "0"]);
    let mut python = isolated("python3");
    python
        .arg("passwords.py")
        .current_dir(home.path())
        .env("KUBECONFIG", cluster.ready["kubeconfig"].as_str().unwrap());
    let mut client = python.stdout(std::fs::File::create(home.path().join("said")).unwrap()).spawn().unwrap();
    let fault = |words: &[&str]| home.run(&[&["fault"], words].concat());
    let kubectl = |words: &str| {
        home.run(&Vec::from_iter(["kubectl"].into_iter().chain(words.split(' ')))).exits_with(0).out
    };
    wait_for("the client is known", || {
        fault(&["kill", "passwords"]).err.contains("runs outside the cluster")
    });

    fault(&["api", "server-error", "passwords", "--write", "1"]).exits_with(0);
    fault(&["api", "lost-reply", "client/passwords", "--write", "2"]).exits_with(0);
    kubectl("create configmap blog --from-literal=password=required");
    wait_for("both faults have struck", || home.read("said").lines().count() == 2);
    assert!(home.read("said").contains("leader changed"), "{}", home.read("said"));
    assert_eq!(kubectl("get secrets -l app=blog -o name").lines().count(), 1);
    home.run(&["timeline", "--component", "passwords"]).exits_with(0).out_has(&["its response was lost"]);

    fault(&["partition", "passwords | apiServer"]).exits_with(0);
    kubectl("create configmap wiki --from-literal=password=required");
    assert_eq!(kubectl("get secrets -l app=wiki -o name"), "");
    fault(&["heal"]).exits_with(0);
    wait_for("the client goes on", || !kubectl("get secrets -l app=wiki -o name").is_empty());
    client.kill().and_then(|()| client.wait()).unwrap();
}
