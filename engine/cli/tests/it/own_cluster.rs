//! Tests `labkit start --cluster`. A cluster of `labkit up`, with a home folder of its own, stands in for the student's.

use nix::sys::signal::Signal;
use serde_json::{Value, json};

use crate::home::{CommandOutput, Home, is_alive, send_signal, wait_for};
use crate::playground::Playground;

const FLAGS: [&str; 5] = ["--nodes", "1", "--network", "--authorization-mode", "Node,RBAC"];

const LAB: &str = "\
cluster: {preset: basic}
setup:
  - kubectl: create configmap given
tasks:
  - id: settings
    hints: [Use kubectl create configmap.]
    checks:
      - {id: settings, points: 1, has: {of: configmap/settings, fields: {data: {color: blue}}}}
  - id: lasting
    setup:
      - kubectl: create configmap victim
    checks:
      - id: survives
        points: 2
        when: [{kubectl: delete configmap victim}]
        has: {of: configmap/settings, fields: {data: {color: blue}}}
";

const CREATE: &str = "create configmap settings --from-literal=color=blue";

/// A student whose kubeconfig has a claimed cluster, but no current context.
struct Student {
    home: Home,
    context: String,
}

impl Student {
    fn of(cluster: &Playground<'_>) -> Student {
        let home = Home::new();
        let kubeconfig = std::fs::read_to_string(cluster.ready["kubeconfig"].as_str().unwrap()).unwrap();
        let context = cluster.line("labkit kubectl config current-context").0.trim().to_owned();
        let lines = kubeconfig.lines().filter(|line| !line.starts_with("current-context"));
        home.write(".kube/config", lines.collect::<Vec<_>>().join("\n"));
        home.write_lab("colors", LAB);
        home.run(&["claim", &context]).exits_with(0);
        Student { home, context }
    }

    fn start(&self) -> Value {
        self.home.json(&["start", "./colors", "--cluster", &self.context])
    }

    fn kubectl(&self, line: &str) -> CommandOutput {
        self.home.run(&["shell", "-c", &format!("labkit kubectl {line}")]).exits_with(0)
    }
}

fn config_maps(cluster: &Playground<'_>) -> Vec<String> {
    let listed = cluster.line("labkit kubectl get configmaps -o name").0;
    listed.lines().filter(|name| !name.ends_with(".crt")).map(str::to_owned).collect()
}

#[test]
fn a_lab_runs_on_an_own_cluster_and_stop_removes_only_its_objects() {
    let host = Home::new();
    let cluster = Playground::start(&host, &FLAGS);
    let student = Student::of(&cluster);
    let home = &student.home;
    let kubeconfig = home.read(".kube/config");
    home.run(&["start", "./colors", "--cluster", "other"]).exits_with(2).err_has(&["no context other"]);
    home.run(&["start", "kill-the-leader", "--cluster", &student.context]).exits_with(2);

    assert_eq!(student.start()["cluster"]["context"], student.context);
    home.run(&["check"]).exits_with(1).out_has(&["0/3", "practice"]);
    home.run(&["hint"]).exits_with(0).out_has(&["Use kubectl create configmap."]);
    home.run(&["undo"]).exits_with(2).err_has(&["only the simulation"]);
    home.run(&["clock", "+1m"]).exits_with(2).err_has(&["needs the simulation"]);
    home.run(&["submit"]).exits_with(2).err_has(&["submit your manifests"]);

    student.kubectl(CREATE);
    wait_for("the check passes", || home.json(&["status"])["points"] == 1);
    assert_eq!(home.json(&["task"])["current"], 1, "the state has yet to last");

    home.run(&["stop"]).exits_with(0).out_has(&["configmap/settings -n default"]);
    assert_eq!(config_maps(&cluster), ["configmap/settings"]);
    assert_eq!(home.read(".kube/config"), kubeconfig);
    assert!(!home.state().join("colors").exists());
    for saved in ["journals", "points.json"] {
        assert!(!home.path().join(".local/share/labkit").join(saved).exists(), "{saved}");
    }
}

#[test]
fn stop_keeps_an_object_that_the_student_has_created_under_a_name_of_the_lab() {
    let host = Home::new();
    let cluster = Playground::start(&host, &FLAGS);
    let student = Student::of(&cluster);
    student.start();
    student.kubectl("delete configmap given");
    student.kubectl("create configmap given");
    student.home.run(&["stop"]).exits_with(0).out_has(&["configmap/given -n default"]);
    assert_eq!(config_maps(&cluster), ["configmap/given"]);
}

#[test]
fn stop_keeps_a_namespace_of_the_lab_that_has_objects_of_the_student() {
    let host = Home::new();
    let cluster = Playground::start(&host, &FLAGS);
    let student = Student::of(&cluster);
    let setup = "setup:\n  - kubectl: create namespace used\n  - kubectl: create namespace unused\n  - kubectl: create configmap given -n used\n";
    student.home.write_lab("colors", &LAB.replacen("setup:\n", setup, 1));
    student.start();
    student.kubectl("create configmap mine -n used --from-literal=a=b");
    student.home.run(&["stop"]).exits_with(0).out_has(&["namespace/used"]);
    let listed = cluster.line("labkit kubectl get namespaces,configmaps -n used -o name").0;
    assert!(
        listed.contains("configmap/mine") && !listed.contains("given") && !listed.contains("unused"),
        "{listed}"
    );
}

#[test]
fn thorough_on_an_own_cluster_an_outage_gives_no_verdict_and_only_check_runs_a_trial() {
    let host = Home::new();
    let cluster = Playground::start(&host, &FLAGS);
    let student = Student::of(&cluster);
    let home = &student.home;
    student.start();

    host.run(&["fault", "stop", "apiServer"]).exits_with(0);
    let refused = home.run(&["check"]).exits_with(1).err_has(&[&student.context]);
    assert_eq!(refused.out, "");
    host.run(&["fault", "start", "apiServer"]).exits_with(0);
    wait_for("the cluster is back", || home.run(&["check"]).out.contains("0/3"));

    student.kubectl(CREATE);
    wait_for("the first task ends by itself", || home.json(&["task"])["current"] == 2);
    assert_eq!(home.json(&["status"])["points"], 1);
    assert!(config_maps(&cluster).contains(&"configmap/victim".to_owned()));

    let checked = home.run(&["check"]).exits_with(0).out_has(&["3/3", "submit your manifests"]);
    checked.err_has(&["kubectl delete configmap victim"]);
    assert!(!config_maps(&cluster).contains(&"configmap/victim".to_owned()));
    assert_eq!(home.json(&["stop"])["clusters"][0]["kept"], json!(["configmap/settings -n default"]));
}

#[test]
fn thorough_stop_cleans_an_own_cluster_after_a_killed_lab_and_the_simulation_does_not() {
    let host = Home::new();
    let cluster = Playground::start(&host, &FLAGS);
    let student = Student::of(&cluster);
    let home = &student.home;
    let pid = student.start()["pid"].as_u64().unwrap();
    send_signal(pid, Signal::SIGKILL);
    wait_for("the process ends", || !is_alive(pid));
    home.run(&["check"]).exits_with(2).err_has(&["labkit stop"]);

    assert!(home.json(&["start", "./colors"])["cluster"].is_null());
    home.run(&["stop"]).exits_with(0);
    assert_eq!(config_maps(&cluster), ["configmap/given"]);

    home.run(&["stop"]).exits_with(0).out_has(&["objects are removed"]);
    assert_eq!(config_maps(&cluster), [""; 0]);
}
