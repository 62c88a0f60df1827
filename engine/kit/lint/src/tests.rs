//! One small lab for each kind of hole that mutants of results and silent checks find.

use labkit_course::{LabFolder, MemoryFiles, load_lab};

use crate::executor::in_order;
use crate::{LintOptions, lint_with};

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

/// Lints a lab whose solution is one manifest, and compares the names of all findings.
#[track_caller]
fn check(setup: &str, text: &str, checks: &str, solution: &str, expected: &[&str]) -> Vec<String> {
    let lab = format!(
        "apiVersion: labkit.dev/v1\nkind: Lab\nmetadata: {{name: made}}\ntitle: Made\nminutes: 1\ncluster: {{preset: standard, apiServer: {{flags: {{authorization-mode: 'Node,RBAC'}}}}}}\n\
         setup: [{setup}]\ntasks: [{{id: t, checks: [{checks}]}}]\n"
    );
    let files = [
        ("lab.yaml", lab),
        ("README.md", format!("{{{{task t}}}}\n\n{text}\n")),
        ("solution/a.yaml", solution.to_owned()),
    ];
    let files = MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into_bytes())).into());
    let lab = load_lab(&files, "").and_then(LabFolder::with_valid_submissions).unwrap();
    let options =
        LintOptions { seeds: 1, mutants: true, probes: true, executor: &in_order, progress: &|_| {} };
    let result = lint_with(&lab, options);
    assert_eq!(result.problems, []);
    let survivors = result.survivors.iter().map(|survivor| survivor.mutant.as_str());
    let findings = result.findings.iter().map(|finding| finding.probe.as_str());
    let silent = result.silent_checks.iter().map(|silent| silent.check.as_str());
    assert_eq!(Vec::from_iter(survivors.chain(findings).chain(silent)), expected, "{result:#?}");
    result.not_tried.into_iter().map(|reason| reason.en).collect()
}

#[test]
fn a_field_needs_a_check_only_if_the_text_asks_for_it() {
    let runs = "{id: c, points: 1, runs: {of: deployment/web, image: nginx}}";
    let not_tried =
        check("", "Run `web` with a readiness probe.", runs, WEB, &["deployment/web.readinessProbe"]);
    assert!(not_tried[0].ends_with("deployment/web.image, deployment/web.limits.cpu"), "{not_tried:?}");
}

#[test]
fn a_bare_pod_must_not_repair_a_service() {
    let setup =
        "{kubectl: create deployment web --image=nginx}, {kubectl: create service clusterip shop --tcp=80}";
    let service = "{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {selector: {app: web}}}";
    check(setup, "Repair it.", "{id: c, points: 1, runs: service/shop}", service, &["bare-pod.t"]);
    check(
        setup,
        "Repair it.",
        "{id: c, points: 1, runs: {of: service/shop, ownedBy: deployment/web}}",
        service,
        &[],
    );
}

#[test]
fn the_type_of_a_service_needs_a_check() {
    let service = "{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}]}}";
    let port = "{id: c, title: C, points: 1, has: {of: service/shop, fields: {spec: {ports: [{port: 80}]}}}}";
    check("", "Create `shop` as a NodePort Service.", port, service, &["service/shop.type"]);
}

#[test]
fn a_policy_must_be_checked_from_both_sides() {
    let setup = "{kubectl: run web --image=nginx --port=80 --expose}, {kubectl: run friend --image=nginx}, {kubectl: run stranger --image=nginx}";
    let policy = "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: web}, \
                  spec: {podSelector: {}, ingress: [{from: [{podSelector: {matchLabels: {run: friend}}}]}]}}";
    let blocked = "{id: c, points: 1, reach: {from: pod/stranger, to: 'web:80', blocked: true}}";
    check(setup, "Admit only the friend.", blocked, policy, &["networkpolicy/web.ingress"]);
}

#[test]
fn rules_that_cannot_fail_are_named() {
    let checks = "{id: typo, title: Kept, points: 0, unchanged: {of: [configmap/prise]}}, \
                  {id: kept, title: Kept, points: 0, unchanged: {of: [configmap/prices]}}, \
                  {id: few, title: Few, points: 0, count: {of: secrets -n defualt, atMost: 1}}, \
                  {id: true-anyway, title: Up, points: 0, up: etcd}, \
                  {id: idle, title: Idle, points: 0, unchanged: {of: [configmap/prices]}}, \
                  {id: twice, title: Twice, points: 1, all: [{has: configmap/menu}, {has: configmap/menu}]}, \
                  {id: c, points: 1, after: [typo, kept, few, true-anyway], has: configmap/menu}, \
                  {id: copy, points: 1, after: [typo, kept, few, true-anyway], has: configmap/menu}";
    let menu = "{apiVersion: v1, kind: ConfigMap, metadata: {name: menu}}";
    check(
        "{kubectl: create configmap prices}",
        "Create `menu`.",
        checks,
        menu,
        &["t/typo", "t/few", "t/true-anyway", "t/idle", "t/twice", "t/copy"],
    );
}

#[test]
fn a_repair_must_keep_the_safeguards_that_the_text_names() {
    let setup =
        format!("{{apply: {{manifest: {}}}}}", serde_json::json!(WEB.replace("port: 80", "port: 81")));
    let runs = "{id: c, points: 1, runs: {of: deployment/web, image: nginx}}";
    check(&setup, "Repair `web`.", runs, WEB, &[]);
    check(&setup, "Repair `web`, and keep its CPU limit.", runs, WEB, &["deployment/web.limits.cpu"]);
}

#[test]
fn each_item_of_a_list_needs_a_check() {
    let range = "{apiVersion: v1, kind: LimitRange, metadata: {name: sizes}, spec: {limits: \
                 [{type: Pod, max: {memory: 800Mi}}, {type: PersistentVolumeClaim, max: {storage: 2Gi}}]}}";
    let first = "{id: c, title: C, points: 1, has: {of: limitrange/sizes, fields: {spec: {limits: [{type: Pod, max: {memory: 800Mi}}]}}}}";
    check("", "Create `sizes`, which allows 800Mi and 2Gi.", first, range, &["limitrange/sizes.limits"]);
}

#[test]
fn objects_that_a_repair_leaves_as_they_are_make_no_mutants() {
    let menu = |tea: &str| {
        format!("{{apiVersion: v1, kind: ConfigMap, metadata: {{name: menu}}, data: {{tea: '{tea}'}}}}")
    };
    let hours = "{apiVersion: v1, kind: ConfigMap, metadata: {name: hours}, data: {open: '9'}}";
    let setup = format!("{{apply: {{manifest: {}}}}}, {{apply: {{manifest: {hours}}}}}", menu("4"));
    let has = "{id: c, points: 1, has: {of: configmap/menu, fields: {data: {tea: '5'}}}}";
    check(&setup, "Set `tea` to 5.", has, &format!("{hours}\n---\n{}", menu("5")), &[]);
}

#[test]
fn a_misspelled_user_is_named() {
    let account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}}";
    let checks = |user: &str| {
        format!(
            "{{id: only, points: 0, canOnly: {{as: 'system:serviceaccount:default:{user}'}}}}, {{id: c, points: 1, after: [only], has: sa/robot}}"
        )
    };
    check("", "Create `robot`.", &checks("robot"), account, &[]);
    check("", "Create `robot`.", &checks("robott"), account, &["t/only"]);
    check(
        "",
        "Create `robot`.",
        &checks("robot").replace(":default:", ":kube-system:"),
        account,
        &["t/only"],
    );
}

#[test]
fn a_decoy_may_earn_only_partial_credit() {
    let exists = "{id: exists, points: 1, has: deployment/web}";
    let runs = "{id: runs, points: 1, runs: {of: deployment/web, image: nginx}}";
    check("", "Run `web`.", exists, WEB, &["deployment/web.pending", "decoy.t"]);
    check("", "Run `web`.", &format!("{exists}, {runs}"), WEB, &[]);
}

#[test]
fn a_changed_key_must_not_cost_the_others() {
    let setup = "{kubectl: create configmap prices --from-literal=milk=1 --from-literal=tea=1}";
    let prices = "{apiVersion: v1, kind: ConfigMap, metadata: {name: prices}, data: {milk: '1', tea: '2'}}";
    let tea = "{id: c, title: Tea, points: 1, has: {of: configmap/prices, fields: {data: {tea: '2'}}}}";
    check(setup, "Set `tea` to 2.", tea, prices, &[]);
    check(setup, "Set `tea` to 2, and keep the rest.", tea, prices, &["configmap/prices.data.milk"]);
}

#[test]
fn one_forbidden_request_does_not_show_least_privilege() {
    let setup = "{kubectl: create rolebinding bob --role=reader --user=bob}";
    let role = "{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: reader}, \
                rules: [{apiGroups: [''], resources: [pods], verbs: [get]}]}";
    let checks = "{id: c, points: 1, can: {as: bob, verb: get, resource: pods}}, \
                  {id: verb, points: 1, after: [c], can: {as: bob, verb: create, resource: pods, is: false}}, \
                  {id: kind, points: 1, after: [c], can: {as: bob, verb: get, resource: secrets, is: false}}";
    check(setup, "Let bob only get pods.", checks, role, &["role/reader.rules.verbs"]);
}

#[test]
fn a_crash_must_not_be_repaired_by_sleeping() {
    let crashing =
        WEB.replace("image: nginx, readinessProbe: {tcpSocket: {port: 80}}", "image: nginx, args: ['false']");
    let setup = format!("{{apply: {{manifest: {}}}}}, {{wait: 30s}}", serde_json::json!(crashing));
    let runs = "{id: c, points: 1, runs: {of: deployment/web, image: nginx}}";
    check(
        &setup,
        "Repair `web`.",
        runs,
        &crashing.replace("'false'", "nginx, -g, 'daemon off;'"),
        &["sleep.t"],
    );
}

#[test]
fn a_mount_must_have_its_source() {
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {volumes: [{name: v, configMap: {name: site}}], \
               containers: [{name: web, image: nginx, volumeMounts: [{name: v, mountPath: /site}]}]}}";
    let mounts = "{id: c, title: Mounts, points: 1, runs: {of: pod/web, container: {volumeMounts: [{mountPath: /site}]}}}";
    check(
        "{kubectl: create configmap site}",
        "Mount `site` in `web`.",
        mounts,
        pod,
        &["pod/web.volumeMounts.v"],
    );
}

#[test]
fn a_bound_must_face_the_way_that_the_text_says() {
    let web = WEB.replace("spec:\n  selector", "spec:\n  replicas: 3\n  selector");
    let runs = |pods: &str| {
        format!("{{id: c, points: 1, runs: {{of: deployment/web, image: nginx, pods: {pods}}}}}")
    };
    check("", "Run at least 3 replicas of `web`.", &runs("{atLeast: 3}"), &web, &[]);
    check("", "Run 3 replicas of `web`.", &runs("{atLeast: 3}"), &web, &["deployment/web.replicas"]);
}

#[test]
fn a_value_of_the_text_needs_a_check_wherever_the_solution_has_it() {
    let file = "{apiVersion: v1, kind: ConfigMap, metadata: {name: site}, data: {conf: \"listen 80\\nroot /srv/www\\n\"}}";
    let text = "Create `site`, which serves `/srv/www`.";
    check("", text, "{id: c, points: 1, has: configmap/site}", file, &["value./srv/www"]);
    let any = "{id: c, title: C, points: 1, has: {of: configmaps, count: 1, fields: {data: {conf: {$contains: /srv/www}}}}}";
    check("", text, any, file, &["value.site"]);
}

#[test]
fn what_the_text_rules_out_must_cost_points() {
    let setup = "{kubectl: create priorityclass low --value=1}";
    let class = "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 9}";
    let text = "Create `high`. It must not be the default. Do not remove the other classes.";
    let has = "{id: c, points: 1, has: priorityclass/high}";
    check(setup, text, has, class, &["priorityclass/high.globalDefault", "priorityclass/low"]);
}

#[test]
fn a_reference_must_lead_to_the_object_that_the_text_names() {
    let setup = "{kubectl: create serviceaccount robot}, {kubectl: create serviceaccount intern}";
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {serviceAccountName: robot, containers: [{name: web, image: nginx}]}}";
    let any = "{id: c, title: C, points: 1, runs: {of: pod/web, fields: {spec: {serviceAccountName: {$not: default}}}}}";
    check(setup, "Run `web` as `robot`.", any, pod, &["pod/web.serviceAccountName"]);
}

#[test]
fn what_the_text_protects_must_not_change_unnoticed() {
    let setup = "{kubectl: create deployment web --image=nginx}, {kubectl: create configmap a}, {kubectl: create configmap b}";
    let changed = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {mode: fast}}";
    let text = "Set the mode of one ConfigMap, and leave the others. Do not change `web`.";
    let goal = "{id: c, title: C, points: 1, all: [{runs: deployment/web}, {has: {of: configmap/a, fields: {data: {mode: fast}}}}]}";
    check(setup, text, goal, changed, &["deployment/web", "configmap/b"]);
}

#[test]
fn a_misspelled_address_is_named() {
    let account = "{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}}";
    let checks = "{id: only, points: 0, canOnly: {as: bob@exmaple.com}}, {id: c, points: 1, after: [only], has: sa/robot}";
    check("", "Create `robot` for `bob@example.com`.", checks, account, &["t/only"]);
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
        LintOptions { seeds: 1, mutants: true, probes: false, executor: &in_order, progress: &|_| {} };
    let result = lint_with(&lab, options);
    let survivors: Vec<&str> = result.survivors.iter().map(|survivor| survivor.mutant.as_str()).collect();
    assert_eq!(survivors, ["without-step-2"], "{result:#?}");
}
