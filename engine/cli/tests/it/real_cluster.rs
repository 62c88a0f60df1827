//! Tests `labkit claim` and `labkit run --cluster`. The outside cluster is `labkit up`, unless `LABKIT_REAL_KUBECONFIG` names
//! the kubeconfig of a disposable real one, which the thorough tests then use.

use std::path::PathBuf;
use std::process::{Command, Stdio};

use serde_json::Value;

use crate::home::{CommandOutput, Home, wait_for};
use crate::playground::Playground;

/// Its checks count at once, because a state that has to last takes half a minute.
pub const SETTINGS: &str = "
cluster: {preset: basic}
setup:
  - kubectl: create configmap given --from-literal=mode=slow
tasks:
  - id: settings
    checks:
      - {id: exists, points: 1, atRest: false, eventually: 1s, has: {of: configmap/settings, fields: {}}}
";

const WEB: &str = "
cluster: {preset: standard, apiServer: {flags: {authorization-mode: 'Node,RBAC'}}}
setup:
  - kubectl: create configmap given --from-literal=mode=slow
  - kubectl: run client --image=busybox:1.36 -- sleep infinity
tasks:
  - id: web
    mayChange: []
    checks:
      - {id: runs, points: 1, runs: {of: deployment/web, pods: 2, env: {MODE: fast}}}
      - {id: reach, points: 1, after: [runs], reach: {from: pod/client, to: 'http://web', server: deployment/web}}
      - {id: port, points: 1, after: [runs], reach: {from: pod/client, to: 'web:80'}}
      - {id: exec, points: 1, after: [runs], exec: {in: deployment/web, command: 'echo $MODE', output: {equals: fast}}}
      - {id: logs, points: 1, logs: {of: pod/greeter, output: {contains: hello}}}
      - {id: can, points: 1, can: {as: ana, verb: list, resource: pods, is: true}}
      - {id: scaled, points: 1, changed: {of: deployment/web, field: spec.replicas, through: api}}
      - {id: returns, points: 1, after: [reach], eventually: 15s, when: [{replacePods: deployment/web}], reach: {from: pod/client, to: 'http://web'}}
";

/// A cluster outside the process that grades.
pub struct Outside<'a> {
    home: &'a Home,
    kubeconfig: PathBuf,
    pub context: String,
    _up: Option<Playground<'a>>,
}

impl<'a> Outside<'a> {
    /// Starts `labkit up`, which is not claimed yet.
    pub fn start(home: &'a Home) -> Outside<'a> {
        Outside::start_with(home, &[])
    }

    pub fn start_with(home: &'a Home, flags: &[&str]) -> Outside<'a> {
        let usual = ["--nodes", "2", "--network", "--authorization-mode", "Node,RBAC"];
        let up = Playground::start(home, &[&usual, flags].concat());
        let kubeconfig = up.ready["kubeconfig"].as_str().unwrap().into();
        Outside::of(home, kubeconfig, Some(up))
    }

    /// Claims the real cluster if there is one, and otherwise `labkit up`.
    pub fn claim_any(home: &'a Home) -> Outside<'a> {
        let real = std::env::var_os("LABKIT_REAL_KUBECONFIG");
        real.map_or_else(|| Outside::start(home), |kubeconfig| Outside::of(home, kubeconfig.into(), None))
            .claimed()
    }

    fn of(home: &'a Home, kubeconfig: PathBuf, up: Option<Playground<'a>>) -> Outside<'a> {
        let config: Value = serde_yaml::from_str(&std::fs::read_to_string(&kubeconfig).unwrap()).unwrap();
        Outside { home, kubeconfig, context: config["current-context"].as_str().unwrap().to_owned(), _up: up }
    }

    pub fn claimed(self) -> Outside<'a> {
        self.labkit(&["claim", &self.context]).exits_with(0);
        self
    }

    pub fn command(&self, words: &[&str]) -> Command {
        let mut command = self.home.command(words);
        command.env("KUBECONFIG", &self.kubeconfig);
        command
    }

    pub fn labkit(&self, words: &[&str]) -> CommandOutput {
        CommandOutput::of(self.command(words).output().unwrap())
    }

    pub fn kubectl(&self, line: &str) -> String {
        let words: Vec<&str> = ["kubectl"].into_iter().chain(line.split(' ')).collect();
        self.labkit(&words).exits_with(0).out
    }

    /// Returns the report of a submission with these steps.
    fn grade(&self, lab: &str, steps: &str) -> Value {
        let output = self.grading(lab, steps).output().unwrap();
        serde_json::from_slice(&output.stdout)
            .unwrap_or_else(|_| panic!("{}", String::from_utf8_lossy(&output.stderr)))
    }

    pub fn grading(&self, lab: &str, steps: &str) -> Command {
        let head = format!("apiVersion: labkit.dev/v1\nkind: Submission\nlab: {lab}\nsteps:");
        self.home.write("work/submission.yaml", head + steps);
        self.command(&[
            "run",
            &format!("./{lab}"),
            "--submission",
            "work",
            "--cluster",
            &self.context,
            "--json",
        ])
    }

    /// The objects that a run could leave or change.
    fn contents(&self) -> String {
        let columns = "custom-columns=:.kind,:.metadata.name,:.metadata.uid,:.metadata.labels,:.data.mode";
        self.kubectl(&format!(
            "get namespaces,configmaps,pods,deployments,rolebindings,clusterroles -o {columns}"
        ))
    }
}

pub fn errors_of_steps(report: &Value) -> Vec<&str> {
    report["steps"].as_array().unwrap().iter().filter_map(|step| step["error"].as_str()).collect()
}

fn failed_checks(report: &Value) -> Vec<&str> {
    let checks = report["tasks"][0]["checks"].as_array().unwrap().iter();
    checks.filter(|check| check["verdict"] != "passed").map(|check| check["id"].as_str().unwrap()).collect()
}

#[test]
fn a_lab_that_needs_the_simulation_is_refused_with_its_line() {
    let home = Home::new();
    home.write_lab(
        "crash",
        &SETTINGS.replace("- kubectl: create", "- stop: scheduler/0\n  - kubectl: create"),
    );
    let refused = home.run(&["run", "./crash", "--cluster", "any"]);
    refused.exits_with(2).err_has(&["lab.yaml:9:5", "`stop` needs the simulation"]);
}

#[test]
fn a_setup_that_changes_what_the_cluster_had_is_refused_with_its_line() {
    let home = Home::new();
    for (name, command, object) in [
        ("label", "label namespace default team=a", "namespaces/default"),
        ("system", "-n kube-system create configmap extra", "namespaces/kube-system/configmaps"),
    ] {
        let steps = format!("- kubectl: {command}\n  - kubectl: create");
        home.write_lab(name, &SETTINGS.replace("- kubectl: create", &steps));
        let refused = home.run(&["run", &format!("./{name}"), "--cluster", "any"]);
        refused.exits_with(2).err_has(&["lab.yaml:9:5", "`kubectl` needs the simulation", object]);
    }
    home.run(&["start", "spread-the-replicas", "--cluster", "any"]).exits_with(2).err_has(&["nodes/"]);
}

#[test]
fn a_lab_whose_solution_needs_more_rights_than_a_submission_has_is_not_graded() {
    let home = Home::new();
    let refused = home.run(&["run", "q-reserved-node", "--cluster", "any"]);
    refused.exits_with(2).err_has(&["lab.yaml:", "the solution of this task writes to nodes/"]);
}

#[test]
fn a_cluster_is_used_only_by_its_name_and_with_a_claim() {
    let home = Home::new();
    home.write_lab("settings", SETTINGS);
    let cluster = Outside::start(&home);
    let before = cluster.contents();
    let run = |context: &str| cluster.labkit(&["run", "./settings", "--cluster", context]);
    run("typo").exits_with(2).err_has(&["no context typo", &cluster.context]);
    run(&cluster.context).exits_with(2).err_has(&["has not been claimed", "labkit claim"]);
    cluster.labkit(&["run", "./settings"]).exits_with(1).out_has(&["virtual time"]);
    assert_eq!(cluster.contents(), before);

    let mut config: Value =
        serde_yaml::from_str(&std::fs::read_to_string(&cluster.kubeconfig).unwrap()).unwrap();
    config["users"][0]["user"] = serde_json::json!({"token": "expired"});
    let expired = home.write("expired.conf", config.to_string());
    let refused = home.run_with("KUBECONFIG", expired, &["claim", &cluster.context]);
    refused.exits_with(1).err_has(&["does not accept the credentials"]);

    let cluster = cluster.claimed();
    cluster.labkit(&["claim", &cluster.context, "--release"]).exits_with(0);
    cluster.labkit(&["run", "./settings", "--cluster", &cluster.context]).exits_with(2);
}

#[test]
fn a_submission_cannot_reach_beyond_its_run() {
    let home = Home::new();
    home.write_lab("settings", SETTINGS);
    let cluster = Outside::start(&home).claimed();
    cluster.kubectl("create configmap earlier --from-literal=mode=kept");
    let before = cluster.contents();
    let refusals = [
        ("delete configmap earlier", "what was there before"),
        ("create configmap new -n kube-system", "the namespace kube-system"),
        (
            "label namespace default pod-security.kubernetes.io/enforce=privileged --overwrite",
            "what was there before",
        ),
        ("label namespace own pod-security.kubernetes.io/enforce-", "cannot lower it"),
        ("run root -n own --image=nginx --privileged", "violates PodSecurity \"baseline:latest\""),
        (
            "create clusterrolebinding all --clusterrole=cluster-admin --serviceaccount=own:default",
            "not currently held",
        ),
        ("create clusterrolebinding writer --clusterrole=writer --user=ana", "not currently held"),
        ("create deployment many --image=nginx --replicas=1000", "at most 50 pods"),
        ("label node worker1 disk=ssd", "what was there before"),
        ("get secrets --as=admin", "another user"),
    ];
    let allowed = [
        "create configmap settings",
        "create namespace own",
        "create clusterrole writer --verb=create --resource=pods",
        "create rolebinding writer -n own --clusterrole=writer --user=ana",
        "create rolebinding edit -n own --clusterrole=edit --user=ana",
    ];
    let lines = allowed.into_iter().chain(refusals.map(|(line, _)| line));
    let webhook = "\n  - apply: {manifest: {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: all}}}";
    let steps: String = lines.map(|line| format!("\n  - kubectl: {line}")).collect();
    let report = cluster.grade("settings", &(steps + webhook));
    let errors = errors_of_steps(&report);
    assert_eq!(errors.len(), refusals.len() + 1, "{errors:#?}");
    for (error, expected) in
        errors.iter().zip(refusals.map(|(_, why)| why).into_iter().chain(["affect the whole cluster"]))
    {
        assert!(error.contains(expected), "{error}");
    }
    assert_eq!(
        (&report["points"], &report["cluster"]["context"]),
        (&1.into(), &cluster.context.as_str().into())
    );
    assert!(report["cluster"]["version"].as_str().unwrap().starts_with("v1."));
    assert_eq!(cluster.contents(), before);
}

#[test]
fn a_right_submission_passes_each_kind_of_portable_check() {
    let home = Home::new();
    // Only the thorough test waits for the states to last.
    home.write_lab("web", &WEB.replace("points: 1,", "points: 1, atRest: false,"));
    let report = Outside::start(&home).claimed().grade("web", &web_steps("80"));
    assert_eq!((failed_checks(&report), &report["points"]), (vec![], &8.into()), "{report:#}");
}

fn web_steps(target_port: &str) -> String {
    format!(
        "
  - kubectl: create deployment web --image=nginx:1.27
  - kubectl: set env deployment/web MODE=fast
  - kubectl: scale deployment web --replicas=2
  - kubectl: expose deployment web --port=80 --target-port={target_port}
  - kubectl: run greeter --image=busybox:1.36 --restart=Never -- echo hello
  - kubectl: create rolebinding ana --clusterrole=view --user=ana
  - kubectl: rollout status deployment/web
  - kubectl: wait pod/client --for=condition=Ready"
    )
}

#[test]
fn thorough_the_verdicts_are_those_of_the_simulation() {
    let home = Home::new();
    home.write_lab("web", WEB);
    let cluster = Outside::claim_any(&home);
    let crash = "\n  - kubectl: |\n      patch deployment web -p '{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"nginx\",\"command\":[\"sleep\",\"20\"]}]}}}}'";
    let of_rule = "\n  - kubectl: delete configmap given";
    for (steps, first_failure) in [
        (web_steps("80"), None),
        (web_steps("8080"), Some("reach")),
        (web_steps("80") + crash, Some("runs")),
        (web_steps("80") + of_rule, Some("may-change")),
    ] {
        let outside = cluster.grade("web", &steps);
        let simulated: Value =
            serde_json::from_str(&home.run(&["run", "./web", "--submission", "work", "--json"]).out).unwrap();
        assert_eq!(failed_checks(&outside), failed_checks(&simulated), "{outside:#}");
        assert_eq!(failed_checks(&outside).first().copied(), first_failure);
    }
}

#[test]
fn thorough_the_next_run_cleans_up_after_a_kill_and_an_endless_finalizer() {
    let home = Home::new();
    home.write_lab("settings", SETTINGS);
    let cluster = Outside::claim_any(&home);
    let steps = "
  - apply: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: stuck}, spec: {finalizers: [example.com/never]}}}
  - apply: {manifest: {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, finalizers: [example.com/never]}}}
  - wait: 2m";
    let mut killed = cluster.grading("settings", steps).stdout(Stdio::null()).spawn().unwrap();
    // Other tests may have the real cluster first.
    while !cluster.contents().contains("stuck") {
        assert!(killed.try_wait().unwrap().is_none());
        std::thread::sleep(std::time::Duration::from_millis(200));
    }
    wait_for("the ConfigMap", || cluster.contents().contains("settings"));
    killed.kill().unwrap();
    killed.wait().unwrap();
    let report = cluster.grade("settings", "\n  - kubectl: get namespace stuck");
    assert_eq!(failed_checks(&report), ["exists"]);
    assert!(errors_of_steps(&report)[0].contains("not found"), "{report:#}");
}

#[test]
fn an_outage_gives_an_error_instead_of_a_grade() {
    let home = Home::new();
    home.write_lab("settings", SETTINGS);
    let cluster = Outside::start(&home).claimed();
    let mut command = cluster.grading("settings", "\n  - wait: 2m");
    let grading = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    wait_for("the setup", || cluster.contents().contains("given"));
    drop(cluster);
    let ended = CommandOutput::of(grading.wait_with_output().unwrap()).exits_with(1);
    assert!(format!("{}{}", ended.out, ended.err).contains("cannot reach the cluster"));
    assert!(!ended.out.contains("points"));
}
