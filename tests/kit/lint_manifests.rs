//! Lints small labs whose solution is one manifest: the values that their checks leave free, and their findings.

use labkit_course::{LabFolder, MemoryFiles, load_lab};
use labkit_lint::{FreeSummary, FreeValue, Freedom, LintOptions, LintResult, Weight, lint_with};
use labkit_text::Language;

const WEB: &str = "
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: main, image: nginx, readinessProbe: {tcpSocket: {port: 80}}, resources: {limits: {cpu: 1}}}]
";

const RUNS: &str = "{id: c, points: 1, runs: {of: deployment/web, image: nginx}}";

fn lint(setup: &str, checks: &str, solution: &str, probes: bool) -> LintResult {
    let lab = format!(
        "apiVersion: labkit.dev/v1\nkind: Lab\nmetadata: {{name: made}}\ntitle: Made\nminutes: 1\n\
         cluster: {{preset: standard, nodes: {{count: 1}}, apiServer: {{flags: {{authorization-mode: 'Node,RBAC'}}}}}}\n\
         setup: [{setup}]\ntasks: [{{id: t, checks: [{checks}]}}]\n"
    );
    let files = [("lab.yaml", lab.as_str()), ("README.md", "{{task t}}\n"), ("solution/a.yaml", solution)];
    let files = MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into())).into());
    let lab = load_lab(&files, "").and_then(LabFolder::with_valid_submissions).unwrap();
    let options =
        LintOptions { seeds: 1, mutants: !probes, probes, forks: 1, progress: &|_| {}, sandbox: None };
    let result = lint_with(&lab, options);
    assert_eq!(result.problems, []);
    result
}

/// Compares the lines for the free values that are not incidental.
#[track_caller]
fn check_free(setup: &str, checks: &str, solution: &str, expected: &[&str]) -> LintResult {
    let mut result = lint(setup, checks, solution, false);
    result.free.retain(|value| value.weight != Weight::Incidental);
    assert_eq!(FreeSummary::new(&result.free, Language::En, 100, 15).lines, expected);
    result
}

/// Compares the names of the probes and the checks that have a finding.
#[track_caller]
fn check_findings(setup: &str, checks: &str, solution: &str, expected: &[&str]) {
    let result = lint(setup, checks, solution, true);
    let findings = result.findings.iter().map(|finding| finding.probe.as_str());
    let silent = result.silent_checks.iter().map(|silent| silent.check.as_str());
    assert_eq!(findings.chain(silent).collect::<Vec<_>>(), expected, "{result:#?}");
}

#[test]
fn a_free_field_is_one_fact_whatever_it_contains() {
    let free =
        ["deployment/web  may lack readinessProbe, resources", "                may differ in replicas (2)"];
    let result = check_free("", RUNS, WEB, &free);
    assert_eq!(result.free[1].path, ".spec.template.spec.containers[name=main].readinessProbe");
    assert_eq!(result.survivors, [], "free values are no findings");
}

#[test]
fn free_values_share_a_run() {
    let keys: Vec<String> = (0..30).map(|number| format!("key{number}: x")).collect();
    let keys = keys.join(", ");
    let menu = format!(
        "{{apiVersion: v1, kind: ConfigMap, metadata: {{name: menu}}, data: {{tea: green, {keys}}}}}"
    );
    let tea = "{id: c, points: 1, has: {of: configmap/menu, fields: {data: {tea: green}}}}";
    let result = lint("", tea, &menu, false);
    assert_eq!((result.free.len(), result.edits), (30, 31));
    assert!(result.runs < 10, "{} runs", result.runs);
}

#[test]
fn a_constant_is_replaced_by_another_that_the_api_accepts() {
    let service = "{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}]}}";
    let checks = "{id: c, points: 1, has: {of: service/shop, fields: {spec: {ports: [{port: 80, targetPort: 80, nodePort: 30080}]}}}}";
    check_free("", checks, service, &["service/shop  may differ in type (LoadBalancer)"]);
}

#[test]
fn a_default_counts_only_if_the_solution_spells_it_out() {
    let class = "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast}, provisioner: a.io/b, reclaimPolicy: Delete}";
    let checks = "{id: c, points: 1, has: {of: storageclass/fast, fields: {provisioner: a.io/b}}}";
    check_free("", checks, class, &["storageclass/fast  may differ in reclaimPolicy (Retain)"]);
}

#[test]
fn a_bound_is_free_in_one_direction_and_an_object_may_be_absent() {
    let objects = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: low}, value: -9}\n---\n\
                   {apiVersion: v1, kind: ConfigMap, metadata: {name: menu}, data: {tea: green}}";
    let checks = "{id: c, points: 1, has: {of: priorityclass/low, fields: {value: {$atMost: -9}}}}";
    check_free(
        "",
        checks,
        objects,
        &["priorityclass/low  may differ in value (-10)", "configmap/menu     may be absent"],
    );
}

#[test]
fn a_policy_that_is_tested_from_one_side_may_have_more_rules() {
    let setup = "{kubectl: run web --image=nginx --port=80 --expose}, {kubectl: run friend --image=nginx}, {kubectl: run stranger --image=nginx}";
    let policy = "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: web}, \
                  spec: {podSelector: {}, ingress: [{from: [{podSelector: {matchLabels: {run: friend}}}]}]}}";
    let checks =
        "{id: c, points: 1, all: [{has: networkpolicy/web}, {reach: {from: pod/friend, to: 'web:80'}}]}";
    let free = ["networkpolicy/web  may lack ingress[0].from", "                   may have more ingress"];
    check_free(setup, checks, policy, &free);
}

#[test]
fn a_mount_may_lack_its_source() {
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {volumes: [{name: v, configMap: {name: site}}], \
               containers: [{name: web, image: nginx, volumeMounts: [{name: v, mountPath: /site}]}]}}";
    let mounts = "{id: c, points: 1, has: {of: pod/web, fields: {spec: {containers: [{image: nginx, volumeMounts: [{mountPath: /site}]}]}}}}";
    let free = ["pod/web  may lack volumes[name=v].configMap", "         may have pods that never run"];
    check_free("{kubectl: create configmap site}", mounts, pod, &free);
}

#[test]
fn a_variable_may_be_written_out_if_only_its_value_is_checked() {
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: nginx, \
               env: [{name: MODE, valueFrom: {secretKeyRef: {name: site, key: mode}}}]}]}}";
    let mode = "{id: c, points: 1, runs: {of: pod/web, image: nginx, env: {MODE: fast}}}";
    let setup = "{kubectl: create secret generic site --from-literal=mode=fast}";
    check_free(setup, mode, pod, &["pod/web  may differ in env[name=MODE] (value: fast)"]);
}

#[test]
fn a_repair_lists_what_it_changes_before_what_was_given() {
    let setup =
        "{kubectl: create configmap prices --from-literal=cake=1 --from-literal=milk=1 --from-literal=tea=1}";
    let prices =
        "{apiVersion: v1, kind: ConfigMap, metadata: {name: prices}, data: {cake: '1', milk: '3', tea: '2'}}";
    let tea =
        "{id: c, points: 1, has: {of: configmap/prices, fields: {data: {tea: '2', milk: {$not: null}}}}}";
    check_free(
        setup,
        tea,
        prices,
        &["configmap/prices  may lack data.cake", "                  may keep the old data.milk"],
    );
}

#[test]
fn a_summary_drops_the_least_telling_values_and_counts_them() {
    let value = |object: &str, field: &str, weight: Weight| FreeValue {
        task: "t".to_owned(),
        object: object.to_owned(),
        path: format!(".spec.{field}"),
        short_path: field.to_owned(),
        may: Freedom::BeAbsent,
        example: None,
        weight,
    };
    let values = [
        value("pod/a", "labels", Weight::Incidental),
        value("pod/b -n shop", "affinity", Weight::Written),
        value("pod/b -n shop", "env", Weight::Written),
        value("pod/b -n shop", "tolerations", Weight::Given),
    ];
    let lines = ["pod/b  may lack affinity, env", "       may lack tolerations"].map(str::to_owned).to_vec();
    assert_eq!(FreeSummary::new(&values, Language::En, 30, 2), FreeSummary { lines, left_out: 1 });
}

#[test]
fn thorough_a_bare_pod_must_not_repair_a_service() {
    let setup =
        "{kubectl: create deployment web --image=nginx}, {kubectl: create service clusterip shop --tcp=80}";
    let service = "{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {selector: {app: web}}}";
    check_findings(setup, "{id: c, points: 1, runs: service/shop}", service, &["bare-pod.t"]);
    check_findings(
        setup,
        "{id: c, points: 1, runs: {of: service/shop, ownedBy: deployment/web}}",
        service,
        &[],
    );
}

#[test]
fn rules_that_cannot_fail_are_named() {
    let checks = "{id: typo, title: Kept, points: 0, unchanged: {of: [configmap/prise]}}, \
                  {id: kept, title: Kept, points: 0, unchanged: {of: [configmap/prices]}}, \
                  {id: few, title: Few, points: 0, has: {of: secrets -n defualt, count: {atMost: 1}}}, \
                  {id: true-anyway, title: Up, points: 0, up: etcd}, \
                  {id: idle, title: Idle, points: 0, unchanged: {of: [configmap/prices]}}, \
                  {id: twice, title: Twice, points: 1, all: [{has: configmap/menu}, {has: configmap/menu}]}, \
                  {id: c, points: 1, after: [typo, kept, few, true-anyway], has: configmap/menu}, \
                  {id: copy, points: 1, after: [typo, kept, few, true-anyway], has: configmap/menu}";
    let menu = "{apiVersion: v1, kind: ConfigMap, metadata: {name: menu}}";
    check_findings(
        "{kubectl: create configmap prices}",
        checks,
        menu,
        &["t/typo", "t/few", "t/true-anyway", "t/idle", "t/twice", "t/copy"],
    );
}

#[test]
fn thorough_a_misspelled_user_is_named() {
    let account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}}";
    let checks = |user: &str| {
        format!(
            "{{id: only, points: 0, canOnly: {{as: 'system:serviceaccount:default:{user}'}}}}, {{id: c, points: 1, after: [only], has: sa/robot}}"
        )
    };
    check_findings("", &checks("robot"), account, &[]);
    check_findings("", &checks("robott"), account, &["t/only"]);
    check_findings("", &checks("robot").replace(":default:", ":kube-system:"), account, &["t/only"]);
}

#[test]
fn a_decoy_may_earn_only_partial_credit() {
    let exists = "{id: exists, points: 1, has: deployment/web}";
    let runs = "{id: runs, points: 1, runs: {of: deployment/web, image: nginx}}";
    check_findings("", exists, WEB, &["decoy.t"]);
    check_findings("", &format!("{exists}, {runs}"), WEB, &[]);
}

#[test]
fn thorough_a_crash_must_not_be_repaired_by_sleeping() {
    let crashing =
        WEB.replace("image: nginx, readinessProbe: {tcpSocket: {port: 80}}", "image: nginx, args: ['false']");
    let setup = format!("{{apply: {{manifest: {}}}}}, {{wait: 30s}}", serde_json::json!(crashing));
    check_findings(&setup, RUNS, &crashing.replace("'false'", "nginx, -g, 'daemon off;'"), &["sleep.t"]);
}

#[test]
fn a_misspelled_address_is_named() {
    let account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot, annotations: {owner: bob@example.com}}}";
    let checks = "{id: only, points: 0, canOnly: {as: bob@exmaple.com}}, {id: c, points: 1, after: [only], has: sa/robot}";
    check_findings("", checks, account, &["t/only"]);
}

#[test]
fn a_step_that_changes_nothing_has_no_mutants() {
    let lab = "
apiVersion: labkit.dev/v1
kind: Lab
metadata: {name: made}
title: Made
minutes: 1
cluster: {etcd: {members: 1}}
variants: {key: {choice: [b, c]}}
tasks: [{id: t, checks: [{id: c, title: C, points: 1, etcd: {keys: [{key: a, value: x}]}}]}]
";
    let solution = "
apiVersion: labkit.dev/v1
kind: Submission
lab: made
steps:
  - etcdctl: put a x
  - etcdctl: lease grant 600
  - etcdctl: del ${key}
  - {etcdctl: -w json member list, only: {key: b}}
  - {etcdctl: user list, only: {key: c}}
";
    let files = [("lab.yaml", lab), ("README.md", "{{task t}}\n"), ("solution/submission.yaml", solution)];
    let files = MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into())).into());
    let lab = load_lab(&files, "").and_then(LabFolder::with_valid_submissions).unwrap();
    let options =
        LintOptions { seeds: 1, mutants: true, probes: false, forks: 1, progress: &|_| {}, sandbox: None };
    let result = lint_with(&lab, options);
    let survivors: Vec<&str> = result.survivors.iter().map(|survivor| survivor.mutant.as_str()).collect();
    assert_eq!(survivors, ["without-step-2"], "{result:#?}");
}
