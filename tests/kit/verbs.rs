//! Steps and checks on a small but complete cluster.

use crate::{grade_solution, printed, task};

const CLUSTER: &str =
    "{etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 2}}";

const DEPLOYMENT: &str = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, labels: {app: web, tier: front}}, \
    spec: {replicas: 1, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, \
    spec: {containers: [{name: web, image: nginx}]}}}}";

#[test]
fn steps_have_the_same_effect_and_output_as_kubectl() {
    let without_tier = DEPLOYMENT.replace(", tier: front", "");
    let steps = format!(
        "
  - apply: {{manifest: {DEPLOYMENT}}}
  - apply: {{manifest: {DEPLOYMENT}}}
  - scale: {{kind: Deployment, name: web, replicas: 3}}
  - apply: {{manifest: {without_tier}}}
  - create: {{manifest: \"apiVersion: v1\\nkind: ConfigMap\\nmetadata: {{name: a}}\\ndata: {{k: v}}\\n---\\napiVersion: v1\\nkind: Namespace\\nmetadata: {{name: shop}}\\n\"}}
  - create: {{manifest: {{apiVersion: v1, kind: Namespace, metadata: {{name: shop}}}}}}
  - replace: {{manifest: {{apiVersion: v1, kind: ConfigMap, metadata: {{name: a}}, data: {{k: w}}}}}}
  - patch: {{kind: ConfigMap, name: a, type: merge, patch: {{data: {{m: x}}}}}}
  - create: {{manifest: {{apiVersion: v1, kind: ConfigMap, metadata: {{name: gone}}}}, namespace: shop}}
  - delete: {{kind: ConfigMap, name: gone, namespace: shop}}
  - delete: {{kind: ConfigMap, name: gone, namespace: shop}}
  - stop: scheduler
  - start: scheduler
  - wait: {{until: {{cel: 'web.status.?readyReplicas.orValue(0) == 1', objects: {{web: {{kind: Deployment, name: web}}}}}}}}
  - fastForward: 1m"
    );
    let tasks = "
  - id: one
    checks:
      - id: ready
        title: {en: R, ko: 준}
        points: 1
        eventually: 60s
        has: {of: {kind: Deployment, name: web}, fields: {spec: {replicas: 1}, metadata: {labels: {app: web, tier: null}}, status: {conditions: [{type: Available, status: 'True'}]}}}
      - {id: map, title: {en: M, ko: 맵}, points: 1, has: {of: {kind: ConfigMap, name: a}, fields: {data: {k: w, m: x}}}}
      - {id: gone, title: {en: G, ko: 없}, points: 1, gone: {kind: ConfigMap, name: gone, namespace: shop}}
      - {id: pods, title: {en: P, ko: 파}, points: 1, has: {of: {kind: Pod, labelSelector: app=web}, count: 1}}
      - {id: nodes, title: {en: N, ko: 노}, points: 1, has: {of: {kind: Node}, count: {atLeast: 2, atMost: 2}}}
      - id: event
        title: {en: E, ko: 이}
        points: 1
        event: {reason: Scheduled, regarding: {kind: Pod}, messageContains: Successfully assigned}
      - id: order
        title: {en: O, ko: 순}
        points: 1
        trace:
          order:
            - {from: kubectl, kind: POST, text: /deployments}
            - {from: controllerManager/0, kind: POST, text: /replicasets}
            - {from: scheduler/0, kind: POST, text: /binding}
      - id: cel
        title: {en: C, ko: 셀}
        points: 1
        cel: {cel: 'pods.all(p, p.status.phase == \"Running\") && web.spec.replicas == 1', objects: {pods: {kind: Pod, labelSelector: app=web}, web: {kind: Deployment, name: web}}}";
    let report = grade_solution(CLUSTER, " []", tasks, &steps);
    let outputs = printed(&report);
    assert_eq!(
        outputs,
        [
            "deployment.apps/web created",
            "deployment.apps/web unchanged",
            "deployment.apps/web scaled",
            "deployment.apps/web configured",
            "configmap/a created\nnamespace/shop created",
            "namespaces \"shop\" already exists",
            "configmap/a replaced",
            "configmap/a patched",
            "configmap/gone created",
            "configmap \"gone\" deleted",
            "configmaps \"gone\" not found",
            "stopped scheduler/0",
            "started scheduler/0",
            "",
            "",
        ]
    );
    assert!(report.passed(), "{}", report.to_text(labkit_text::Language::En, 120));
}

#[test]
fn a_failed_check_reports_all_differences_and_the_last_error() {
    let tasks = "
  - id: one
    checks:
      - id: differs
        title: {en: D, ko: 다}
        points: 4
        has: {of: {kind: Node, name: worker1}, fields: {metadata: {name: worker1, labels: {a: b}}, spec: {unschedulable: true}}}
      - {id: missing, title: {en: M, ko: 없}, points: 1, has: {of: {kind: Pod, name: nobody}}}
  - id: two
    checks:
      - {id: down, title: {en: D, ko: 다}, points: 1, has: {of: {kind: Node}, count: 2}}";
    let report = grade_solution(CLUSTER, " []", tasks, "\n  - {task: two, stop: apiServer/0}");
    let checks: Vec<_> = report.checks().map(|(_, check)| check).collect();
    assert_eq!(
        checks[0].summary().en,
        r#"node/worker1: .metadata.labels.a: nothing (wanted "b"), .spec.unschedulable: nothing (wanted true)"#
    );
    assert_eq!(checks[1].summary().en, "pod/nobody: nothing (wanted this object)");
    assert!(checks[2].error.as_ref().unwrap().contains("is not running"), "{:?}", checks[2]);
}

#[test]
fn a_condition_from_before_the_last_change_does_not_count() {
    let tasks = "
  - id: one
    checks:
      - {id: pods, title: {en: P, ko: 파}, points: 1, condition: {of: {kind: Pod, labelSelector: app=web}, type: Ready}}
      - {id: node, title: {en: N, ko: 노}, points: 1, condition: {of: {kind: Node, name: worker1}, type: DiskPressure, status: 'False'}}
      - {id: outdated, title: {en: O, ko: 옛}, points: 1, condition: {of: {kind: Deployment, name: web}, type: Available}}
      - {id: reason, title: {en: R, ko: 이}, points: 1, condition: {of: {kind: Node, name: worker1}, type: Ready, reason: Other}}
      - {id: untyped, title: {en: U, ko: 없}, points: 1, condition: {of: {kind: Node, name: worker1}, type: Complete}}
      - {id: nobody, title: {en: B, ko: 빈}, points: 1, condition: {of: {kind: Pod, labelSelector: app=other}, type: Ready}}";
    let steps = format!(
        "
  - create: {{manifest: {DEPLOYMENT}}}
  - wait: {{until: {{cel: 'web.status.?readyReplicas.orValue(0) == 1', objects: {{web: {{kind: Deployment, name: web}}}}}}}}
  - wait: 1s
  - stop: controllerManager
  - scale: {{kind: Deployment, name: web, replicas: 3}}"
    );
    let report = grade_solution(CLUSTER, " []", tasks, &steps);
    assert_eq!(report.failed(), ["one/outdated", "one/reason", "one/untyped", "one/nobody"]);
    let expected = [
        "deployment/web: a change that its controller has not seen yet (wanted condition Available: True)",
        "node/worker1: condition Ready: True (wanted True), reason: KubeletReady (wanted Other)",
        "node/worker1: condition Complete: nothing (wanted True)",
        "pods -l app=other: nothing (wanted at least 1)",
    ];
    let found =
        report.tasks[0].checks[2..].iter().map(|check| check.summary().en.lines().next().unwrap().to_owned());
    assert_eq!(Vec::from_iter(found), expected);
}

#[test]
fn faults_are_injected_and_healed() {
    let tasks = "
  - id: one
    lasts: 10s
    faults:
      - {id: cut, at: 1s, for: 2s, partition: 'etcd1 | etcd2, etcd3'}
      - {id: slow, at: 1s, for: 2s, slowDisk: {target: etcd/etcd2, by: 5ms}}
      - {id: late, at: 1s, healAt: 4s, delay: {link: 'etcd1 | etcd2', by: 10ms}}
      - {id: lossy, at: 1s, healAt: 4s, drop: {link: 'etcd1 | etcd3', probability: 0.5}}
      - {id: held, at: 5s, for: 1s, pause: etcd/etcd3}
    checks: [{id: a, title: {en: A, ko: 가}, points: 1, etcd: {leader: true, members: 3}}]";
    let report = grade_solution("{etcd: {members: 3}}", " []", tasks, " []");
    let healed: Vec<(&str, Option<u64>)> =
        report.faults.iter().map(|fault| (fault.id.as_str(), fault.healed_ms)).collect();
    let expected = [
        ("cut", Some(3000)),
        ("late", Some(4000)),
        ("lossy", Some(4000)),
        ("slow", Some(3000)),
        ("held", Some(6000)),
    ];
    assert_eq!(healed, expected);
    assert!(report.passed(), "{}", report.to_text(labkit_text::Language::En, 120));
}

#[test]
fn a_member_with_a_corrupt_log_does_not_start() {
    let tasks = |healed: &str| {
        format!(
            "
  - id: one
    lasts: 10s
    faults:
      - {{id: rot, at: 1s, {healed}, corruptByte: etcd/etcd3}}
      - {{id: crash, at: 2s, for: 3s, kill: etcd/etcd3}}
    checks: [{{id: a, title: {{en: A, ko: 가}}, points: 1, etcd: {{leader: true, members: 3}}}}]"
        )
    };
    let grade = |healed| grade_solution("{etcd: {members: 3}}", " []", &tasks(healed), " []");
    assert!(!grade("for: 8s").passed(), "it was to start at 5s, and could not read its log");
    assert!(grade("for: 2s").passed(), "the byte was restored before the restart");
}

/// A custom resource with a scale subresource.
const DEFINITION: &str = "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: gadgets.example.com}, \
    spec: {group: example.com, scope: Namespaced, names: {plural: gadgets, singular: gadget, kind: Gadget, listKind: GadgetList}, \
    versions: [{name: v1, served: true, storage: true, subresources: {scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}}, \
    schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {size: {type: integer}, tags: {type: array, items: {type: string}}}}, status: {type: object, properties: {size: {type: integer}}}}}}}]}}";

#[test]
fn steps_and_checks_support_custom_resources() {
    let gadget = |size: u8, tags: &str| {
        format!(
            "{{apiVersion: example.com/v1, kind: Gadget, metadata: {{name: a}}, spec: {{size: {size}, tags: [{tags}]}}}}"
        )
    };
    let setup = format!("\n  - create: {{manifest: {DEFINITION}}}\n  - wait: 2s");
    let (first, second) = (gadget(1, "x, y"), gadget(1, "y"));
    let steps = format!(
        "
  - apply: {{manifest: {first}}}
  - apply: {{manifest: {second}}}
  - patch: {{kind: Gadget, name: a, patch: {{metadata: {{labels: {{l: m}}}}}}}}
  - scale: {{kind: Gadget, name: a, replicas: 3}}
  - create: {{manifest: {{apiVersion: example.com/v1, kind: Gadget, metadata: {{name: b}}}}}}
  - delete: {{kind: Gadget, apiVersion: example.com/v1, name: b}}
  - create: {{manifest: {{apiVersion: example.com/v1, kind: Widget, metadata: {{name: b}}}}}}"
    );
    let tasks = "
  - id: one
    checks:
      - {id: a, title: {en: A, ko: 에이}, points: 1, has: {of: {kind: Gadget, name: a}, fields: {spec: {size: 3, tags: [y]}, metadata: {labels: {l: m}}}}}
      - {id: b, title: {en: B, ko: 비}, points: 1, gone: {kind: Gadget, apiVersion: example.com/v1, name: b}}
      - {id: n, title: {en: N, ko: 수}, points: 1, has: {of: {kind: Gadget, labelSelector: l=m}, count: 1}}";
    let report = grade_solution("{etcd: {members: 1}, apiServer: {}}", &setup, tasks, &steps);
    let outputs = printed(&report);
    let expected = [
        "gadget.example.com/a created",
        "gadget.example.com/a configured",
        "gadget.example.com/a patched",
        "gadget.example.com/a scaled",
        "gadget.example.com/b created",
        "gadget.example.com \"b\" deleted",
        "no matches for kind \"Widget\" in version \"example.com/v1\"",
    ];
    assert_eq!(outputs[outputs.len() - expected.len()..], expected);
    assert!(report.passed(), "{}", report.to_text(labkit_text::Language::En, 120));
}

#[test]
fn a_skewed_clock_affects_timestamps_but_not_leases() {
    let tasks = "
  - id: one
    lasts: 40s
    faults:
      - {id: ahead, at: 1s, clockSkew: {target: etcd/leader, by: 10m}}
      - {id: late, at: 1s, clockSkew: {target: node/worker1, by: -10m}}
    checks:
      - {id: kept, title: {en: K, ko: 남}, points: 1, etcd: {keys: [{key: leased}], leaderChanged: false}}
      - id: warned
        title: {en: W, ko: 경}
        points: 1
        trace: {order: [{kind: ClockDrift, text: prober found high clock drift}]}
      - {id: ready, title: {en: R, ko: 준}, points: 1, atRest: false, has: {of: {kind: Node, name: worker1}, fields: {status: {conditions: [{type: Ready, status: 'True'}]}}}}
      - id: renewed
        title: {en: L, ko: 리}
        points: 1
        cel: {cel: 'lease.spec.renewTime.startsWith(\"2025-12-31T23:5\")', objects: {lease: {kind: Lease, name: worker1, namespace: kube-node-lease}}}";
    let steps = "
  - {id: lease, etcdctl: lease grant 45}
  - etcdctl: put leased 1";
    let cluster = "{etcd: {members: 3}, apiServer: {}, controllerManager: {}, nodes: {count: 1}}";
    let report = grade_solution(cluster, " []", tasks, steps);
    assert!(report.passed(), "{:#?}", report.checks().collect::<Vec<_>>());
    let drifts: Vec<&str> = report
        .timeline
        .iter()
        .filter(|entry| entry.kind == "ClockDrift")
        .map(|entry| entry.text.as_str())
        .collect();
    assert!(drifts.iter().any(|text| text.contains("driftMs=600000")), "{drifts:?}");
    assert!(drifts.iter().any(|text| text.contains("driftMs=-600000")), "{drifts:?}");
}

#[test]
fn an_added_member_starts_and_catches_up() {
    let tasks = "
  - id: one
    checks:
      - {id: four, title: {en: F, ko: 넷}, points: 1, eventually: 10s, etcd: {members: 4}}
      - {id: caught-up, title: {en: C, ko: 따}, points: 1, eventually: 10s, cel: 'etcd.members.exists(m, m.name == \"etcd4\" && m.appliedIndex > 2 && m.revision == etcd.revision)'}";
    let steps = "
  - etcdctl: put before 1
  - start: etcd/etcd4
  - wait: 6s
  - etcdctl: member add etcd4 --peer-urls=https://etcd4:2380
  - etcdctl: member list
  - start: etcd/etcd4
  - start: etcd/etcd4
  - wait: 1s
  - etcdctl: member list
  - fault: {id: crash, kill: etcd/etcd4}
  - etcdctl: put meanwhile 1
  - heal: crash";
    let report = grade_solution("{etcd: {members: 3}}", " []", tasks, steps);
    let steps = &report.steps;
    assert!(report.passed(), "{steps:#?} {:#?}", report.checks().collect::<Vec<_>>());
    let error = |index: usize| steps[index].error.clone().unwrap_or_default();
    assert!(error(1).contains("there is no etcd/etcd4 here"), "{}", error(1));
    assert!(steps[3].output.contains("ETCD_INITIAL_CLUSTER_STATE=\"existing\""), "{}", steps[3].output);
    assert!(steps[4].output.contains(", unstarted, , https://etcd4:2380, , false"), "{}", steps[4].output);
    assert_eq!(steps[5].output, "started etcd/etcd4");
    assert!(error(6).contains("is already running"), "{}", error(6));
    assert!(steps[8].output.contains(", started, etcd4, https://etcd4:2380, "), "{}", steps[8].output);
}

#[test]
fn a_removed_member_can_only_start_after_it_is_added_again() {
    let tasks = "
  - id: one
    checks:
      - {id: three, title: {en: T, ko: 셋}, points: 1, eventually: 10s, etcd: {members: 3, leader: true}}
      - {id: caught-up, title: {en: C, ko: 따}, points: 1, eventually: 10s, cel: 'etcd.members.all(m, m.revision == etcd.revision)'}";
    let steps = "
  - etcdctl: put before 1
  - {id: gone, fault: {id: crash, kill: etcd/etcd3}}
  - etcdctl: \"member remove ${etcd.members.filter(m, m.name == 'etcd3')[0].id}\"
  - start: etcd/etcd3
  - wait: 6s
  - etcdctl: member add etcd3 --peer-urls=https://etcd3:2380
  - start: etcd/etcd3";
    let report = grade_solution("{etcd: {members: 3}}", " []", tasks, steps);
    let steps = &report.steps;
    assert!(report.passed(), "{steps:#?} {:#?}", report.checks().collect::<Vec<_>>());
    assert!(steps[3].error.as_deref().unwrap().contains("there is no etcd/etcd3 here"), "{:?}", steps[3]);
    assert_eq!(steps[6].output, "started etcd/etcd3");
}

#[test]
fn commands_on_a_node_renew_expired_certificates() {
    let cluster =
        "{etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, controlPlane: {}}";
    let tasks = "
  - id: renew
    checks:
      - id: works
        title: {en: It works, ko: 동작한다}
        points: 1
        eventually: 60s
        cel: {cel: 'made != null', objects: {made: {kind: Namespace, name: made}}}";
    let steps = "
  - fastForward: 366d
  - create: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: made}}}
  - node: {name: master, command: [kubeadm certs renew all]}
  - node: {name: master, command: [crictl stop $(crictl ps -q)]}
  - fastForward: 1m
  - create: {manifest: {apiVersion: v1, kind: Namespace, metadata: {name: made}}}
  - fault: {id: wrong, wrongNames: apiserver}
  - heal: wrong
  - fault: {id: old, expireCertificate: scheduler.conf}
  - heal: old";
    let report = grade_solution(cluster, " []", tasks, steps);
    assert_eq!(report.points, 1, "{report:#?}");
    let error = |index: usize| report.steps[index].error.clone().unwrap_or_default();
    assert!(error(1).contains("x509: certificate has expired or is not yet valid"), "{}", error(1));
    assert!(report.steps[2].output.contains("certificate for serving the Kubernetes API renewed"));
    assert_eq!(report.steps[2].command, "labkit node master -- 'kubeadm certs renew all'");
    assert_eq!(report.steps[3].command, "labkit node master -- 'crictl stop $(crictl ps -q)'");
    assert_eq!([4, 5, 6, 7, 8, 9].map(error), [""; 6]);
}

#[test]
fn a_lab_boots_from_a_kubeadm_file() {
    let cluster = "
  apiServer: {flags: {audit-log-maxage: '7'}}
  kubeadm: |
    apiVersion: kubeadm.k8s.io/v1beta3
    kind: ClusterConfiguration
    metadata: {name: shop}
    etcd: {external: {endpoints: ['https://a.example:2379', 'https://b.example:2379', 'https://c.example:2379']}}
    networking: {serviceSubnet: 10.7.0.0/24}
    apiServer: {certSANs: [api.example], extraArgs: {audit-log-maxage: '30', audit-log-maxsize: '5'}}
    scheduler: {extraArgs: {bind-address: 0.0.0.0}}";
    let tasks = "
  - id: boot
    checks:
      - id: range
        title: {en: It works, ko: 동작한다}
        points: 1
        has: {of: {kind: Service, name: kubernetes}, fields: {spec: {clusterIP: 10.7.0.1}}}";
    let steps = "
  - node: {name: master1, command: [grep audit /etc/kubernetes/manifests/kube-apiserver.yaml]}
  - node: {name: master3, command: ['curl -sSk https://10.0.0.1:10259/healthz']}";
    let report = grade_solution(cluster, " []", tasks, steps);
    assert_eq!(report.points, 1, "{report:#?}");
    let flags = &report.steps[0].output;
    assert!(flags.contains("--audit-log-maxage=7") && flags.contains("--audit-log-maxsize=5"), "{flags}");
    assert_eq!(report.steps[1].output.trim(), "ok");
    let lab = crate::lab_from_yaml(cluster, " []", tasks, steps);
    assert_eq!(lab.lab.cluster.api_server.as_ref().unwrap().certificate_names, ["api.example"]);
    let warnings = crate::lint_lab(&lab, 0).warnings;
    let warned = |text: &str| warnings.iter().any(|warning| warning.en.contains(text));
    assert!(
        warned("unknown field \"metadata\"") && warned("cannot reach other hosts, so labkit runs 3"),
        "{warnings:?}"
    );
}

#[test]
fn an_answer_that_equals_a_text_does_not_differ_from_it() {
    let tasks = r#"
  - id: one
    checks:
      - {id: asked, title: A, points: 1, answer: {id: version, equals: "'1.20'"}}
      - {id: text, title: T, points: 1, cel: "answers.version == '1.20'"}
      - {id: number, title: N, points: 1, cel: "answers.version == 1.2"}
      - {id: other, title: O, points: 1, cel: "answers.version != '1.20'"}"#;
    let report = grade_solution("{etcd: {members: 1}}", " []", tasks, " []\nanswers: {version: 1.20}");
    assert_eq!(report.failed(), ["one/other"]);
}

#[test]
fn the_expression_of_a_failed_check_is_in_no_report() {
    use labkit_replay::{GradeOptions, grade};
    use labkit_text::Language;
    let tasks =
        "\n  - id: one\n    checks: [{id: late, title: A late term, points: 1, cel: 'etcd.term == 77'}]";
    let lab = crate::lab_from_yaml("{etcd: {members: 1}}", " []", tasks, " []");
    for reveal_answers in [false, true] {
        let report = grade(&lab, &lab.start, &GradeOptions { reveal_answers, ..GradeOptions::default() });
        for shown in [report.to_text(Language::En, 80), report.to_markdown(Language::Ko)] {
            assert!(["A late term", "etcd", ".term"].iter().all(|part| shown.contains(part)), "{shown}");
            assert!(!shown.contains("77"), "{shown}");
        }
        let check = &report.tasks[0].checks[0];
        assert_eq!(check.summary().en, "etcd: .term: 2");
        assert!(!report.to_json().contains("== 77"));
    }
}

#[test]
fn the_first_sentence_of_the_author_that_applies_is_shown() {
    let tasks = r#"
  - id: one
    checks:
      - id: first
        title: F
        points: 1
        cel: {cel: "web != null", objects: {web: {kind: Pod, name: web}}}
        says:
          - {when: "web != null", en: It exists.}
          - "It is on ${web.spec.nodeName}."
          - objects: {nodes: {kind: Node}}
            en: "It is on none of ${nodes.map(node, node.metadata.name)}; see $${HOME}."
            ko: "노드 ${size(nodes)}이(가) 비어 있습니다."
      - {id: output, title: O, points: 1, exec: {in: {node: worker1}, command: echo 3, exitCode: 1}, says: ["${output} run."]}
      - {id: none, title: N, points: 1, cel: {cel: "node.spec.foo == 1", objects: {node: {kind: Node, name: worker1}}}, says: [{when: "false", en: Never.}]}"#;
    let checks = grade_solution(CLUSTER, " []", tasks, " []").tasks.remove(0).checks;
    assert_eq!(checks[0].summary().en, "It is on none of worker1, worker2; see ${HOME}. pod/web: nothing");
    assert_eq!(
        checks[0].summary().for_language(labkit_text::Language::Ko),
        "노드 2가 비어 있습니다. pod/web: 없음"
    );
    assert_eq!(
        checks[1].summary().en,
        r#"3 run. node/worker1: exit code of labkit's test: 0 (wanted 1), output of labkit's test: "3""#
    );
    assert_eq!(checks[2].summary().en, "node/worker1: .spec.foo: nothing");
    assert_eq!(checks[2].error, None, "a student reads no error of CEL");
}

#[test]
fn a_compaction_loses_no_acknowledged_write() {
    let points = |key: &str, damage: &str| {
        let setup = format!("\n  - {{id: writer, load: {{rate: 10/s, etcdctl: 'put {key} ${{n}}'}}}}");
        let steps = format!(" [{{wait: 3s}}, {{etcdctl: compaction 20}}, {damage}]");
        let task = task(&["load: {id: writer, acknowledgedLost: 0}"]);
        grade_solution("{etcd: {members: 1}}", &setup, &task, &steps).points
    };
    assert_eq!(points("counter", ""), 1);
    assert_eq!(points("key${n}", ""), 1);
    assert_eq!(points("key${n}", "{etcdctl: del key5}"), 0);
}
