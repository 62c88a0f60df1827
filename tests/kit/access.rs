//! Authorization and identities: `as`, `can`, `requests`, `wrote`, `delete`.

use labkit_reports::report::Report;

use crate::{grade_solution, printed};

const CLUSTER: &str = "{etcd: {members: 1}, apiServer: {flags: {authorization-mode: 'Node,RBAC'}}, \
    controllerManager: {replicas: 2}, scheduler: {replicas: 2}, nodes: {count: 1}}";

fn failed(report: &Report) -> Vec<&str> {
    report
        .checks()
        .filter(|(_, check)| check.points < check.points_max)
        .map(|(_, check)| &*check.id)
        .collect()
}

#[test]
fn steps_can_impersonate_users_and_checks_see_their_permissions_and_requests() {
    let role = "{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: reader}, \
        rules: [{apiGroups: [''], resources: [pods, configmaps], verbs: [get, list, create]}]}";
    let binding = |name: &str, subject: &str| {
        format!(
            "{{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {{name: {name}}}, \
             roleRef: {{apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}}, subjects: [{subject}]}}"
        )
    };
    let group = binding("devs", "{kind: Group, apiGroup: rbac.authorization.k8s.io, name: dev}");
    let robot = binding("robot", "{kind: ServiceAccount, name: robot, namespace: shop}");
    let map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}";
    let setup = format!("\n  - create: {{manifest: [{role}, {group}, {robot}]}}");
    let steps = format!(
        "
  - {{as: bob, create: {{manifest: {map}}}}}
  - {{as: {{user: bob, groups: [dev]}}, create: {{manifest: {map}}}}}
  - {{as: {{user: bob, groups: [dev]}}, delete: {{kind: ConfigMap, name: a}}}}"
    );
    let tasks = "
  - id: one
    checks:
      - {id: group, title: {en: G, ko: 그}, points: 1, can: {as: bob, groups: [dev], verb: list, resource: pods}}
      - {id: robot, title: {en: R, ko: 로}, points: 1, can: {as: 'system:serviceaccount:shop:robot', verb: get, resource: pods}}
      - {id: alone, title: {en: A, ko: 혼}, points: 1, can: {as: bob, verb: list, resource: pods, is: false}}
      - {id: elsewhere, title: {en: E, ko: 딴}, points: 1, can: {as: bob, groups: [dev], verb: get, resource: pods, namespace: shop, is: false}}
      - {id: log, title: {en: L, ko: 로}, points: 1, can: {as: bob, groups: [dev], verb: get, resource: pods, subresource: log, is: false}}
      - {id: path, title: {en: P, ko: 경}, points: 1, can: {as: bob, verb: get, resource: /healthz}}
      - {id: admin, title: {en: D, ko: 관}, points: 1, can: {as: root, groups: ['system:masters'], verb: '*', resource: '*'}}
      - {id: wrong, title: {en: W, ko: 틀}, points: 1, can: {as: bob, verb: delete, resource: deployments.apps}}
      - {id: none, title: {en: O, ko: 무}, points: 1, can: {as: bob, groups: [dev], verb: 'patch, delete', resource: pods, is: false}}
      - {id: some, title: {en: S, ko: 일}, points: 1, can: {as: bob, groups: [dev], verb: 'patch,list,delete', resource: pods, is: false}}
      - {id: refused, title: {en: F, ko: 거}, points: 1, requests: {by: bob, code: 403, is: 2}}
      - {id: created, title: {en: C, ko: 만}, points: 1, requests: {by: bob, verb: create, resource: configmaps, code: 201, is: 1}}
      - {id: deletes, title: {en: X, ko: 지}, points: 1, requests: {by: kubectl, verb: DELETE, resource: configmaps, namespace: default, name: a}}
      - {id: nobody, title: {en: N, ko: 없}, points: 1, requests: {by: eve, is: 0}}
      - {id: somebody, title: {en: Y, ko: 누}, points: 1, requests: {by: eve}}";
    let report = grade_solution(CLUSTER, &setup, tasks, &steps);
    let refusal = |verb: &str, of: &str| {
        format!(
            "configmaps {of}is forbidden: User \"bob\" cannot {verb} resource \"configmaps\" in API group \"\" in the \
             namespace \"default\""
        )
    };
    assert!(report.steps.last().unwrap().command.ends_with(" --as=bob --as-group=dev"));
    let printed = printed(&report);
    let expected = [&*refusal("create", ""), "configmap/a created", &*refusal("delete", "\"a\" ")];
    assert_eq!(printed[printed.len() - 3..], expected);
    assert_eq!(failed(&report), ["wrong", "some", "somebody"], "{:#?}", report.checks().collect::<Vec<_>>());
    assert_eq!(
        report.checks().find(|(_, check)| check.id == "some").unwrap().1.summary().en,
        "user bob: list pods: allowed (wanted forbidden), groups: dev"
    );
    let wrong = report.checks().find(|(_, check)| check.id == "wrong").unwrap().1;
    assert_eq!(wrong.summary().en, "user bob: delete deployments.apps: forbidden (wanted allowed)");
}

#[test]
fn delete_supports_selectors_and_propagation_policies() {
    let deployment = |name: &str| {
        format!(
            "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}, labels: {{app: {name}}}}}, \
             spec: {{replicas: 1, selector: {{matchLabels: {{app: {name}}}}}, template: {{metadata: {{labels: {{app: {name}}}}}, \
             spec: {{containers: [{{name: web, image: nginx}}]}}}}}}}}"
        )
    };
    let maps: Vec<String> = [("a", "x"), ("b", "x"), ("c", "y")]
        .map(|(name, tier)| {
            format!(
                "{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}, labels: {{tier: {tier}}}}}}}"
            )
        })
        .into();
    let setup = format!(
        "\n  - create: {{manifest: [{}, {}, {}]}}\n  - wait: 10s",
        deployment("kept"),
        deployment("gone"),
        maps.join(", ")
    );
    let steps = "
  - delete: {kind: ConfigMap, labelSelector: tier=x}
  - delete: {kind: ConfigMap, labelSelector: tier=x}
  - delete: {kind: Deployment, name: kept, propagation: Orphan}
  - delete: {kind: Deployment, name: gone, propagation: Foreground}
  - wait: 40s";
    let tasks = "
  - id: one
    checks:
      - {id: maps, title: {en: M, ko: 맵}, points: 1, has: {of: {kind: ConfigMap, labelSelector: 'tier in (x, y)'}, count: 1}}
      - {id: kept, title: {en: K, ko: 남}, points: 1, has: {of: {kind: ReplicaSet, labelSelector: app=kept}, count: 1}}
      - {id: gone, title: {en: G, ko: 없}, points: 1, has: {of: {kind: ReplicaSet, labelSelector: app=gone}, count: 0}}";
    let report = grade_solution(CLUSTER, &setup, tasks, steps);
    let printed = printed(&report);
    let expected = [
        "configmap \"a\" deleted\nconfigmap \"b\" deleted",
        "No resources found",
        "deployment.apps \"kept\" deleted",
        "deployment.apps \"gone\" deleted",
        "",
    ];
    assert_eq!(printed[printed.len() - expected.len()..], expected);
    assert_eq!(failed(&report), [""; 0], "{:#?}", report.checks().collect::<Vec<_>>());
}

#[test]
fn a_killed_leader_writes_nothing() {
    let pod =
        "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: nginx}]}}";
    let steps = format!("\n  - wait: 30s\n  - create: {{manifest: {pod}}}\n  - wait: 10s");
    let tasks = "
  - id: one
    faults:
      - {id: scheduler, at: 1s, kill: scheduler/leader}
      - {id: manager, at: 1s, kill: controllerManager/leader}
    checks:
      - {id: silent, title: {en: S, ko: 침}, points: 1, wrote: {by: faults.scheduler, since: faults.scheduler, is: 0}}
      - {id: too, title: {en: T, ko: 도}, points: 1, wrote: {by: faults.manager, since: faults.manager, is: 0}}
      - {id: kubelet, title: {en: K, ko: 큐}, points: 1, wrote: {by: kubelet/worker1, atLeast: 1}}
      - {id: bound, title: {en: B, ko: 묶}, points: 1, requests: {by: 'system:kube-scheduler', verb: create, resource: pods/binding, name: web, code: 201, is: 1}}
      - {id: healed, title: {en: H, ko: 복}, points: 1, wrote: {by: faults.scheduler, since: faults.scheduler.healedAt, is: 0}}
      - id: owner
        title: {en: O, ko: 주}
        points: 1
        has: {of: {kind: Pod, name: web, managedFields: true}, fields: {metadata: {managedFields: [{manager: kubelet, operation: Update, subresource: status}]}}}";
    let report = grade_solution(CLUSTER, " []", tasks, &steps);
    let met: Vec<&str> = report.faults.iter().map(|fault| fault.target.split('/').next().unwrap()).collect();
    assert_eq!(met, ["controllerManager", "scheduler"], "{:?}", report.faults);
    assert_eq!(failed(&report), ["healed"], "{:#?}", report.checks().collect::<Vec<_>>());
    let healed = report.checks().find(|(_, check)| check.id == "healed").unwrap().1;
    assert_eq!(healed.error.as_deref(), Some("the fault scheduler has not been healed"));
    assert_eq!(
        healed.error_text().unwrap().for_language(labkit_text::Language::Ko),
        "scheduler 장애가 복구되지 않았습니다"
    );
}

#[test]
fn the_leader_is_the_current_holder_of_the_lease() {
    let steps = "
  - stop: scheduler/leader
  - wait: 30s
  - start: scheduler/0
  - wait: 30s
  - stop: scheduler/leader
  - stop: apiServer/leader";
    let tasks = "
  - id: one
    checks: [{id: one, title: {en: O, ko: 하}, points: 1, has: {of: {kind: Node}, count: 1}}]";
    let report = grade_solution(CLUSTER, " []", tasks, steps);
    let printed = printed(&report);
    assert_eq!((printed[0], printed[4]), ("stopped scheduler/0", "stopped scheduler/1"));
    let known = "there is no apiServer/leader here; there are etcd/leader, controllerManager/leader, scheduler/leader, ";
    assert!(printed[5].starts_with(known), "{}", printed[5]);
}

#[test]
fn a_wildcard_with_a_group_asks_about_that_group_only() {
    let setup = "
  - create:
      manifest:
        - apiVersion: rbac.authorization.k8s.io/v1
          kind: ClusterRole
          metadata: {name: reader}
          rules: [{apiGroups: [example.com], resources: ['*'], verbs: [get]}]
  - kubectl: create clusterrolebinding reader --clusterrole=reader --user=bob";
    let tasks = "
  - id: one
    checks:
      - {id: granted, title: {en: G, ko: 허}, points: 1, can: {as: bob, verb: get, resource: '*.example.com'}}
      - {id: other, title: {en: O, ko: 딴}, points: 1, can: {as: bob, verb: get, resource: '*.example.org'}}
      - {id: all, title: {en: A, ko: 다}, points: 1, can: {as: bob, verb: get, resource: '*'}}";
    let report = grade_solution(CLUSTER, setup, tasks, "\n  - wait: 1s");
    assert_eq!(failed(&report), ["other", "all"]);
}

#[test]
fn except_finds_every_other_name_that_a_role_allows() {
    let setup = "
  - kubectl: create role one --verb=get --resource=configmaps --resource-name=a
  - kubectl: create clusterrole two --verb=get --resource=configmaps --resource-name=b
  - kubectl: create rolebinding one --role=one --user=bob
  - kubectl: create rolebinding two --clusterrole=two --user=bob";
    let tasks = "
  - id: one
    checks:
      - {id: both, title: {en: B, ko: 둘}, points: 1, can: {as: bob, verb: get, resource: configmaps, except: [a, b], is: false}}
      - {id: role, title: {en: R, ko: 롤}, points: 1, can: {as: bob, verb: get, resource: configmaps, except: [b], is: false}}
      - {id: cluster, title: {en: C, ko: 클}, points: 1, can: {as: bob, verb: get, resource: configmaps, except: [a], is: false}}";
    let report = grade_solution(CLUSTER, setup, tasks, "\n  - wait: 1s");
    assert_eq!(failed(&report), ["role", "cluster"]);
    let markdown = report.to_markdown(labkit_text::Language::En);
    assert!(markdown.contains("| user bob | get configmaps b | allowed | forbidden |"), "{markdown}");
}
