//! Tests that labkit removes all that a run has created on a real cluster, and nothing else.

use std::process::{Child, Stdio};

use serde_json::{Value, json};

use crate::home::{CommandOutput, Home, wait_for};
use crate::real_cluster::{Outside, SETTINGS, errors_of_steps};

/// Creates objects in each way that a submission can. The last step shows that they all exist.
const STEPS: &str = "
  - kubectl: create configmap settings
  - kubectl: create deployment orphans --image=nginx:1.27
  - kubectl: expose deployment orphans --port=80
  - kubectl: create role writer --verb=create --resource=secrets
  - kubectl: create rolebinding writer --role=writer --serviceaccount=default:default
  - kubectl: create clusterrole writer --verb=create --resource=priorityclasses
  - kubectl: create clusterrolebinding writer --clusterrole=writer --serviceaccount=default:default
  - kubectl: run secret --image=bitnami/kubectl --restart=Never -- create secret generic of-pod
  - kubectl: run class --image=bitnami/kubectl --restart=Never -- create priorityclass of-pod --value=1
  - kubectl: |
      create -f -
      {apiVersion: v1, kind: ConfigMap, metadata: {generateName: generated-}}
  - kubectl: |
      apply --server-side -f -
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: database}
      spec:
        selector: {matchLabels: {app: database}}
        template:
          metadata: {labels: {app: database}}
          spec: {containers: [{name: nginx, image: 'nginx:1.27', volumeMounts: [{name: data, mountPath: /data}]}]}
        volumeClaimTemplates:
          - metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
  - kubectl: rollout status deployment/orphans
  - kubectl: rollout status statefulset/database
  - kubectl: delete deployment orphans --cascade=orphan
  - kubectl: delete statefulset database
  - kubectl: wait --for=create secret/of-pod priorityclass/of-pod
  - kubectl: create configmap finished";

/// What somebody else does during a run. It replaces an object of the lab, too.
const OTHERS_COMMANDS: [&str; 7] = [
    "create clusterrole add-on --verb=get --resource=pods",
    "create namespace add-on",
    "create configmap add-on -n add-on",
    "create deployment add-on --image=nginx:1.27 --replicas=0",
    "delete configmap given",
    "create configmap given",
    "create configmap last",
];

const OTHERS_OBJECTS: [&str; 5] = [
    "clusterrole.rbac.authorization.k8s.io/add-on",
    "namespace/add-on",
    "deployment.apps/add-on",
    "configmap/given",
    "configmap/last",
];

/// A claimed cluster, and the names of its objects before the first run.
struct Cluster<'a> {
    outside: Outside<'a>,
    before: Vec<String>,
}

impl<'a> Cluster<'a> {
    fn start(home: &'a Home, flags: &[&str]) -> Cluster<'a> {
        home.write_lab("settings", SETTINGS);
        let outside = Outside::start_with(home, &[&["--storage"], flags].concat()).claimed();
        let mut cluster = Cluster { outside, before: Vec::new() };
        cluster.before = cluster.new_objects();
        cluster
    }

    fn new_objects(&self) -> Vec<String> {
        let kinds = "namespaces,configmaps,secrets,pods,deployments,services,endpoints,persistentvolumeclaims,\
            persistentvolumes,roles,rolebindings,clusterroles,clusterrolebindings,priorityclasses,\
            mutatingadmissionpolicies,mutatingadmissionpolicybindings";
        let listed = self.outside.kubectl(&format!("get {kinds} -o name"));
        let mut names: Vec<String> = listed.lines().map(str::to_owned).collect();
        names.retain(|name| !self.before.contains(name));
        names.sort();
        names
    }

    /// Starts a run with [`STEPS`] and then `last_steps`. Returns when it has created its objects.
    fn start_run(&self, last_steps: &str) -> Child {
        let mut command = self.outside.grading("settings", &format!("{STEPS}{last_steps}"));
        let run = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        wait_for("the steps", || self.outside.kubectl("get configmaps -o name").contains("finished"));
        assert!(self.new_objects().iter().any(|name| name.starts_with("persistentvolume/")));
        run
    }

    fn run_all(&self, commands: &[&str]) {
        for command in commands {
            self.outside.kubectl(command);
        }
    }

    #[track_caller]
    fn has_only_objects_of_others(&self, more: &[&str]) {
        let mut expected = [&OTHERS_OBJECTS, more].concat();
        expected.sort_unstable();
        assert_eq!(self.new_objects(), expected);
        self.outside.kubectl("get configmap add-on -n add-on");
    }
}

/// Lets somebody else work during a run, with `more_commands` that create `more_objects`.
#[track_caller]
fn check(flags: &[&str], more_commands: &[&str], more_objects: &[&str]) {
    let home = Home::new();
    let cluster = Cluster::start(&home, flags);
    let run = cluster.start_run(
        "\n  - kubectl: wait --for=create configmap/last --timeout=2m\n  - kubectl: delete deployment add-on",
    );
    cluster.run_all(more_commands);
    cluster.run_all(&OTHERS_COMMANDS);
    let ended = CommandOutput::of(run.wait_with_output().unwrap()).err_has(&["configmap/last -n default"]);
    let report: Value = serde_json::from_str(&ended.out).unwrap();
    let errors = errors_of_steps(&report);
    assert!(errors.len() == 1 && errors[0].contains("somebody else has created"), "{errors:#?}");
    cluster.has_only_objects_of_others(more_objects);
}

#[test]
fn cleanup_removes_what_the_run_has_created_and_nothing_else() {
    // The run's pods have the permission to create these, too.
    let commands = ["create secret generic add-on", "create priorityclass add-on --value=1"];
    check(&[], &commands, &["secret/add-on", "priorityclass.scheduling.k8s.io/add-on"]);
}

#[test]
fn thorough_without_admission_policies_cleanup_keeps_what_no_pod_of_the_run_could_create() {
    check(&["--disable-admission-plugins", "MutatingAdmissionPolicy"], &[], &[]);
}

#[test]
fn thorough_cleanup_after_a_kill_removes_what_the_run_has_created_and_nothing_else() {
    let home = Home::new();
    let cluster = Cluster::start(&home, &[]);
    let mut run = cluster.start_run("\n  - wait: 2m");
    run.kill().unwrap();
    run.wait().unwrap();
    cluster.run_all(&OTHERS_COMMANDS);
    let next = cluster.outside.grading("settings", " []").output().unwrap();
    CommandOutput::of(next).err_has(&["an interrupted run"]);
    cluster.has_only_objects_of_others(&[]);
}

#[test]
fn thorough_cleanup_reads_the_record_of_release_0_3_0() {
    let home = Home::new();
    let cluster = Cluster::start(&home, &[]);
    cluster.run_all(&[
        "create namespace shop",
        "create deployment web --image=nginx:1.27",
        "create rolebinding labkit:student --clusterrole=view --user=labkit:student",
    ]);
    cluster.run_all(&OTHERS_COMMANDS[..4]);
    cluster.run_all(&OTHERS_COMMANDS[5..]);
    let record = json!({
        "before": ["/registry/namespaces/default"],
        "created": ["/registry/namespaces/shop", "/registry/deployments/default/web"],
        "ownsDefault": true,
        "labelsOfDefault": {"pod-security.kubernetes.io/enforce": null},
    });
    cluster.outside.kubectl(&format!("create configmap run -n labkit-system --from-literal=record={record}"));
    let next = cluster.outside.grading("settings", " []").output().unwrap();
    CommandOutput::of(next).err_has(&["an interrupted run"]);
    cluster.has_only_objects_of_others(&[]);
}
