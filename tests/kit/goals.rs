//! Tests the outcomes, `when`, `mayChange` and the defaults of labkit.dev/v1.

use labkit_course::{LabFolder, MemoryFiles, load_lab};
use labkit_notation::diagnostic::render_plain;
use labkit_reports::report::Report;
use labkit_sim::Pace;
use labkit_text::Language;

use crate::{graded, in_session, printed};

const WEB: &str = "create deployment web --image=nginx:1.27 --replicas=2";

const GOAL_FILE: &str = "{apiVersion: v1, kind: ConfigMap, metadata: {name: menu}, data: {tea: '4'}}";

/// `fields` are further lines of the lab, and `task` further fields of its task. Each check is worth a point.
pub(crate) fn load(
    fields: &str,
    task: &str,
    checks: &[&str],
    commands: &[&str],
) -> Result<LabFolder, String> {
    let checks: String = (0..)
        .zip(checks)
        .map(|(index, check)| format!("\n  {{id: c{index}, points: 1, {check}}},"))
        .collect();
    let lab = format!(
        "apiVersion: labkit.dev/v1\nkind: Lab\nmetadata: {{name: goals}}\ntitle: Goals\nminutes: 1\n{fields}\n\
         tasks: [{{id: one, {task} checks: [{checks}]}}]"
    );
    let steps = Vec::from_iter(commands.iter().map(|command| serde_json::json!({"kubectl": command})));
    let solution = serde_json::json!({"apiVersion": "labkit.dev/v1", "kind": "Submission", "lab": "goals", "steps": steps});
    let files = [
        ("lab.yaml", lab),
        ("README.md", "{{task one}}\n".to_owned()),
        ("goal.yaml", GOAL_FILE.to_owned()),
        ("solution/submission.yaml", solution.to_string()),
    ];
    let files = MemoryFiles(files.map(|(path, text)| (path.to_owned(), text.into_bytes())).into());
    load_lab(&files, "")
        .and_then(LabFolder::with_valid_submissions)
        .map_err(|problems| render_plain(&problems, Language::En))
}

pub(crate) fn report(fields: &str, task: &str, checks: &[&str], commands: &[&str]) -> Report {
    let lab = load(fields, task, checks, commands).unwrap_or_else(|problems| panic!("{problems}"));
    let report = graded(&lab, &lab.solution, 1);
    assert_eq!(report.bugs, [""; 0]);
    assert!(report.steps.iter().all(|step| step.error.is_none()), "{:?}", printed(&report));
    report
}

/// Each check comes with a part of its failure, which is empty if it has to pass.
#[track_caller]
pub(crate) fn check(fields: &str, commands: &[&str], cases: &[(&str, &str)]) {
    let checks = Vec::from_iter(cases.iter().map(|(check, _)| format!("title: T, {check}")));
    let report = report(fields, "", &Vec::from_iter(checks.iter().map(String::as_str)), commands);
    let wrong = cases.iter().zip(report.checks()).filter_map(|((check, failure), (_, found))| {
        let is_right = found.verdict.is_good() == failure.is_empty() && found.summary().en.contains(failure);
        (!is_right).then(|| format!("{check}: {:?}: {}", found.verdict, found.summary().en))
    });
    assert_eq!(Vec::from_iter(wrong), [""; 0]);
}

#[test]
fn runs_and_pods_follow_owners_and_state_what_they_find() {
    check(
        "cluster: basic",
        &[
            WEB,
            "rollout status deployment/web",
            "run stray --image=nginx -l app=web",
            "create deployment typo --image=caffe/menu",
        ],
        &[
            ("runs: {of: deploy/web, image: nginx, pods: 2}", ""),
            ("runs: {of: pods -l app=web, pods: {atLeast: 3}}", ""),
            ("runs: {of: deployment/web, pods: 3}", "deployment/web: .spec.replicas: 2 (wanted 3)"),
            (
                "runs: {of: deployment/web, image: 'nginx:1.28'}",
                r#"deployment/web: image: "nginx:1.27" (wanted "nginx:1.28")"#,
            ),
            ("runs: {of: deployment/web, on: worker1}", ".spec.nodeName: worker2 (wanted worker1)"),
            ("runs: {of: deployment/web, on: worker2}", ".spec.nodeName: worker1 (wanted worker2)"),
            ("runs: {of: deployment/web, uses: secret/key}", "uses: nothing (wanted secret/key)"),
            ("runs: deployment/db", "deployment/db: nothing (wanted this object)"),
            ("runs: deployment/typo", "Pull"),
            ("pods: {of: deployment/web, on: worker1, are: Ready, count: 1}", ""),
            (
                "pods: {of: deployment/web, are: Running, count: 1}",
                "matching pods: 2 pods (wanted 1 like {are: Running})",
            ),
            ("pods: {of: deployment/web, count: {atLeast: 3}}", "matching pods: 2 pods (wanted at least 3)"),
            (
                "pods: {of: deployment/web, on: worker1, count: 2}",
                "matching pods: 1 pod (wanted 2 like {\"on\": worker1})",
            ),
            (
                "pods: {of: deployment/web, on: worker1, count: 0}",
                "matching pods: 1 pod (wanted none like {\"on\": worker1}), names: web-",
            ),
            ("exec: {in: deployment/web, command: hostname, output: {contains: web-}}", ""),
        ],
    );
}

#[test]
fn an_object_that_waits_for_its_finalizer_is_not_gone() {
    let held =
        "apply -f -\n{apiVersion: v1, kind: ConfigMap, metadata: {name: held, finalizers: [a.example/b]}}";
    check(
        "cluster: {etcd: {}, apiServer: {}}",
        &[held, "delete configmap held --wait=false"],
        &[("gone: cm/held", "being deleted")],
    );
}

#[test]
fn an_old_version_that_still_serves_is_not_enough() {
    let commands =
        [WEB, "rollout status deployment/web", "rollout pause deployment/web", "set env deployment/web A=b"];
    check(
        "cluster: basic",
        &commands,
        &[("runs: deployment/web", "up-to-date pods: 0 (wanted 2), .spec.paused: true")],
    );
}

#[test]
fn env_reads_the_running_container() {
    check(
        "cluster: basic",
        &[
            "create configmap menu --from-literal TEA=4",
            WEB,
            "set env deployment/web --from=configmap/menu",
            "rollout status deployment/web",
            r#"patch configmap menu -p '{"data":{"TEA":"5"}}'"#,
        ],
        &[
            ("runs: {of: deployment/web, env: {TEA: 4}}", ""),
            ("runs: {of: deployment/web, env: {TEA: 5}}", r#"$TEA in the container: "4" (wanted "5")"#),
            (
                "pods: {of: deployment/web, env: {MILK: oat}}",
                r#"$MILK in the container: nothing (wanted "oat")"#,
            ),
            (
                "pods: {of: deployment/web, fields: {spec: {volumes: [{csi: {}}]}}}",
                "(wanted an item {csi: {}})",
            ),
        ],
    );
}

#[test]
fn a_container_matches_by_what_it_means() {
    let pod = serde_json::json!({"spec": {
        "securityContext": {"runAsUser": 1000},
        "volumes": [{"name": "logs", "emptyDir": {}}, {"name": "own", "emptyDir": {}}],
        "containers": [{
            "name": "app", "image": "busybox", "args": ["sleep", "3600"], "envFrom": [{"secretRef": {"name": "db"}}],
            "env": [{"name": "USER", "value": "root"}],
            "volumeMounts": [{"name": "logs", "mountPath": "/logs/"}, {"name": "own", "mountPath": "/own"}],
        }, {
            "name": "web", "image": "nginx", "securityContext": {"runAsUser": 0},
            "ports": [{"name": "http", "containerPort": 80}], "readinessProbe": {"tcpSocket": {"port": "http"}},
            "volumeMounts": [{"name": "logs", "mountPath": "/in"}],
        }],
    }});
    let secret = "create secret generic db --from-literal=PASSWORD=a --from-literal=USER=b";
    check(
        "cluster: basic",
        &[secret, &format!("run app --image=busybox --overrides='{pod}'")],
        &[
            ("runs: {of: pod/app, container: {name: app, securityContext: {runAsUser: 1000}}}", ""),
            ("runs: {of: pod/app, container: {name: web, securityContext: {runAsUser: 1000}}}", "runAsUser"),
            ("runs: {of: pod/app, container: {readinessProbe: {tcpSocket: {port: 80}}}}", ""),
            ("runs: {of: pod/app, container: {readinessProbe: {tcpSocket: {port: http}}}}", ""),
            (
                "runs: {of: pod/app, envFrom: {HOSTNAME: secret/db}}",
                "$HOSTNAME comes from: nothing (wanted secret/db)",
            ),
            ("runs: {of: pod/app, container: {name: other}}", "[{name: app}, {name: web}] (wanted an item"),
            ("runs: {of: pod/app, shares: /logs}", ""),
            ("runs: {of: pod/app, shares: /own}", "volume shared at: /logs, /in (wanted /own)"),
            ("runs: {of: pod/app, envFrom: {PASSWORD: secret/db}}", ""),
            (
                "runs: {of: pod/app, envFrom: {USER: secret/db}}",
                "$USER comes from: the pod's own spec (wanted secret/db)",
            ),
        ],
    );
}

#[test]
fn a_claim_is_read_only_if_the_pod_says_so() {
    let pod = serde_json::json!({"spec": {
        "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data", "readOnly": true}}],
        "containers": [{"name": "web", "image": "nginx", "volumeMounts": [{"name": "data", "mountPath": "/data"}]}],
    }});
    let spec = "accessModes: [ReadWriteOnce]";
    check(
        &format!(
            "cluster: basic\nsetup:\n\
             - apply: {{manifest: {{apiVersion: v1, kind: PersistentVolume, metadata: {{name: data}}, \
               spec: {{{spec}, capacity: {{storage: 1Gi}}, hostPath: {{path: /srv}}}}}}}}\n\
             - apply: {{manifest: {{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {{name: data}}, \
               spec: {{{spec}, resources: {{requests: {{storage: 1Gi}}}}}}}}}}"
        ),
        &[&format!("run web --image=nginx --overrides='{pod}'")],
        &[("exec: {in: pod/web, command: 'touch /data/a 2>&1; true', output: {contains: Read-only}}", "")],
    );
}

#[test]
fn a_component_that_does_not_exist_is_neither_up_nor_down() {
    check(
        "cluster: {etcd: {members: 3}, apiServer: {}}",
        &["get namespaces"],
        &[
            ("up: etcd/etcd3", ""),
            ("up: etcd/etcd4", "etcd/etcd4: nothing (wanted running)"),
            ("down: etcd/etcd4", "etcd/etcd4: nothing (wanted not running)"),
        ],
    );
}

#[test]
fn a_strangers_lease_also_blocks_the_copy() {
    let take = r#"patch lease kube-scheduler -n kube-system -p '{"spec":{"holderIdentity":"old","leaseDurationSeconds":99999}}'"#;
    let trial = "when: [{kubectl: run web --image=nginx}], runs: pod/web";
    check("cluster: basic", &["get leases -n kube-system"], &[(trial, "")]);
    check(
        "cluster: basic",
        &[take],
        &[(trial, "pod/web: status: Pending (wanted Ready)\nThe Pod web is Pending, because no scheduler")],
    );
}

#[test]
fn a_forged_status_runs_nothing() {
    let forge = r#"patch pod web --subresource=status -p '{"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}'"#;
    let create = r#"run web --image=nginx --overrides '{"spec":{"schedulerName":"none"}}'"#;
    check("cluster: basic", &[create, forge], &[("runs: pod/web", "no node runs it")]);
}

#[test]
fn a_pod_counts_although_a_field_in_etcd_has_the_wrong_type() {
    let put = |name: &str, spec: serde_json::Value| {
        let metadata = serde_json::json!({"name": name, "namespace": "default"});
        let pod = serde_json::json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec});
        serde_json::json!({"etcdctl": format!("put /registry/pods/default/{name} '{pod}'")})
    };
    let web = serde_json::json!({"name": "web", "image": "nginx"});
    let odd = put("odd", serde_json::json!({"priority": "high", "containers": [web]}));
    let empty = put("empty", serde_json::json!({"containers": "none"}));
    check(
        &format!("cluster: {{etcd: {{}}, apiServer: {{}}}}\nsetup: [{odd}, {empty}]"),
        &[],
        &[
            ("pods: {of: pods, count: 2}", ""),
            ("pods: {of: pods, image: nginx, count: 0}", "matching pods: 1 pod"),
            ("pods: {of: pods, container: {name: web}, count: 1}", ""),
        ],
    );
}

#[test]
fn objects_are_compared_with_patterns_and_files() {
    check(
        "cluster: {etcd: {}, apiServer: {}}",
        &["create configmap menu --from-literal tea=5", "create secret generic key --from-literal a=b"],
        &[
            (
                "matches: {manifest: {apiVersion: v1, kind: Secret, metadata: {name: key}, stringData: {a: b}}}",
                "",
            ),
            ("has: {of: cm/menu, fields: {data: {tea: {$atLeast: 5}}}}", ""),
            ("matches: {file: goal.yaml}", r#"configmap/menu: .data.tea: "5" (wanted "4")"#),
            ("changed: {of: cm/menu, exceptClient: curl}", ""),
            ("changed: {of: cm/menu, exceptClient: kubectl}", "was created: client: kubectl"),
            ("all: [{any: [{cel: menu != null, objects: {menu: cm/menu}}]}]", ""),
            ("gone: cm/menu", "configmap/menu: this object (wanted nothing)"),
            ("any: [{gone: cm/menu}, {up: etcd}]", ""),
            ("all: [{has: cm/menu}, {down: apiServer}]", "apiServer: running (wanted not running)"),
        ],
    );
}

#[test]
fn can_only_finds_a_permission_beyond_the_list() {
    check(
        "cluster: {etcd: {}, apiServer: {flags: {authorization-mode: RBAC}}}",
        &[
            "create role r --verb=get,delete --resource=pods",
            "create rolebinding r --role=r --group=dev",
            "create role d --verb=get --resource=deployments",
            "create rolebinding d --role=d --user=joe",
        ],
        &[
            ("canOnly: {as: jane}", ""),
            ("canOnly: {as: joe, rules: [{resource: deployments.apps}]}", ""),
            (
                "canOnly: {as: joe, rules: [{resource: deployments.example.com}]}",
                "user joe: granted by: rolebinding/d → role/d, get deployments -n default: allowed (wanted forbidden)",
            ),
            ("canOnly: {as: jane, groups: [dev], rules: [{resource: pods, namespace: default}]}", ""),
            (
                "canOnly: {as: jane, groups: [dev], rules: [{verb: 'get,list'}]}",
                "delete pods -n default: allowed (wanted forbidden)",
            ),
            (
                "canOnly: {as: jane, groups: [dev], rules: [{name: web}]}",
                "get pods -n default: allowed (wanted forbidden)",
            ),
        ],
    );
}

#[test]
fn can_only_finds_an_account_in_the_namespace_of_its_binding() {
    let binding = "apply -f -\n{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: r}, \
                   roleRef: {kind: Role, name: r}, subjects: [{kind: ServiceAccount, name: robot}]}";
    check(
        "cluster: {etcd: {}, apiServer: {flags: {authorization-mode: RBAC}}}",
        &["create role r --verb=get --resource=pods", binding],
        &[
            ("canOnly: {as: 'system:serviceaccount:default:robot'}", "granted by: rolebinding/r"),
            ("canOnly: {as: 'system:serviceaccount:kube-public:robot'}", ""),
        ],
    );
}

#[test]
fn when_tries_a_probe_a_limit_and_a_template() {
    let guard = r#"patch deployment web -p '{"spec":{"template":{"spec":{"resources":{"limits":{"memory":"256Mi"}},"containers":[{"name":"nginx","livenessProbe":{"httpGet":{"port":80},"periodSeconds":2}}]}}}}'"#;
    check(
        "cluster: basic",
        &[WEB, guard, "run bare --image=nginx"],
        &[
            ("of: deployment/web, all: [{runs: {}}, {when: [hang], pods: {are: Restarted}}]", ""),
            ("when: [leak], pods: {of: deployment/web, are: Restarted}", ""),
            ("when: [replacePods], runs: deployment/web", ""),
            (
                "when: [hang], pods: {of: pod/bare, are: Restarted}",
                "pod/bare: new restarts: 0 (wanted at least 1)",
            ),
            (
                "when: [replacePods], runs: pod/bare",
                "We deleted pod/bare. pod/bare: nothing (wanted this object)",
            ),
            ("when: [loseNode], runs: pod/bare", "We powered off a node with pod/bare."),
        ],
    );
}

#[test]
fn may_change_judges_the_final_state_of_the_labs_objects() {
    let fields =
        "cluster: {etcd: {}, apiServer: {}}\nsetup: [{kubectl: create cm free}, {kubectl: create cm kept}]";
    let points = |commands: &[&str]| {
        report(fields, "mayChange: [cm/free .metadata.labels],", &["up: etcd"], commands).points
    };
    assert_eq!(points(&["label cm free a=b", "create cm own", "label cm kept a=b", "label cm kept a-"]), 1);
    assert_eq!(points(&["label cm kept a=b"]), 0);
    assert_eq!(points(&["delete cm free"]), 0);
}

#[test]
fn generated_titles_keep_variants_secret_in_both_languages() {
    let fields = "cluster: basic\nvariants: {app: {choice: [kiosk]}}";
    let checks = ["runs: {of: deployment/web, image: 'nginx:1.27', pods: 3}", "gone: 'deployment/${app}'"];
    let lab = load(fields, "mayChange: ['deployment/${app}'],", &checks, &[]).unwrap().lab;
    let titles = |language| Vec::from_iter(lab.checks().map(|check| check.title.for_language(language)));
    let runs = r#"`runs: {of: deployment/web, image: "nginx:1.27", pods: 3}`"#;
    let rule = "Of the lab's objects, change only `deployment/***` (its name is for you to find)";
    assert_eq!(titles(Language::En), [rule, runs, "`gone: deployment/***`"]);
    let korean = titles(Language::Ko);
    assert!(korean[0] != rule && korean[0].contains("`deployment/***`"), "{korean:?}");
    assert_eq!(korean[1..], titles(Language::En)[1..]);
}

#[test]
fn a_forbidden_command_is_refused_at_once() {
    let lab = load("cluster: {etcd: {}}\nsubmission: {forbid: [stop]}", "", &["down: etcd"], &[]).unwrap();
    in_session(&lab, Pace::Virtual, 1, async |session| {
        assert!(session.stop("etcd/etcd1").await.unwrap_err().en.contains("does not allow"));
        assert_eq!(session.check().await.points, 0);
    });
}

#[test]
fn a_mistake_gets_its_line_and_a_suggestion() {
    for (check, expected) in [
        ("runs: deploymnet/web", "did you mean `Deployment`?"),
        ("runs: shop/deployment/web", "did you mean `deployment/web -n shop`?"),
        ("runs: {of: pod/web, imgae: nginx}", "did you mean `image`?"),
        ("runs: {image: nginx}", "add `of`"),
        ("runs: pod/web, when: [replacePod]", "did you mean `replacePods`?"),
        ("pods: {of: pod/web, are: ready}", "did you mean `Ready`?"),
        ("has: {of: cm/a, fields: {data: {$exact: {}}}}", "`$exactly`"),
        ("has: {of: deploy/web, fields: {spec: {$not: {replica: 1}}}}", "did you mean `replicas`?"),
        ("title: T, runs: {of: pod/web, container: {env: [{vaule: a}]}}", "did you mean `value`?"),
        ("title: T, all: [{changed: {of: pod/web}}]", "needs a check of its own"),
    ] {
        let problems = load("cluster: basic", "", &[check], &[]).unwrap_err();
        assert!(problems.contains("lab.yaml:8:") && problems.contains(expected), "{check}: {problems}");
    }
}

#[test]
fn a_handout_keeps_the_questions_of_a_task_with_may_change() {
    let checks = ["has: cm/menu", "title: The price, answer: {equals: '4'}"];
    let lab = load("cluster: basic", "mayChange: [cm/menu],", &checks, &["get pods"]).unwrap();
    let handout: serde_json::Value = serde_json::from_str(&lab.exam_handout(10)).unwrap();
    let question = &handout["exam"]["questions"][0];
    assert_eq!(question["id"], "c1");
    assert!(question["title"].to_string().contains("The price"), "{question}");
}

#[test]
fn an_outcome_waits_until_the_cluster_has_reacted_to_the_last_step() {
    check(
        "cluster: basic",
        &[WEB, "rollout status deployment/web", "scale deployment web --replicas=0"],
        &[(
            "pods: {of: deployment/web, are: Ready, count: {atLeast: 1}}",
            "matching pods: 0 pods (wanted at least 1",
        )],
    );
}

#[test]
fn a_restart_before_the_trial_proves_no_probe() {
    check(
        "cluster: basic\nsetup: [{kubectl: run web --image=nginx}, {wait: 5s}, {kubectl: set image pod/web web=nginx:1.28}, {wait: 40s}]",
        &["get pods"],
        &[
            ("pods: {of: pod/web, fields: {status: {containerStatuses: [{restartCount: 1}]}}}", ""),
            (
                "when: [hang], pods: {of: pod/web, are: Restarted}",
                "pod/web: new restarts: 0 (wanted at least 1)",
            ),
        ],
    );
}

#[test]
fn reach_names_the_target_port_only_of_the_students_own_service() {
    let fields = format!(
        "cluster: standard\nsetup: [{{kubectl: {WEB}}}, {{kubectl: expose deploy/web --name=given --port=80 --target-port=81}}]"
    );
    let checks =
        ["reach: {from: deploy/web, to: 'http://own'}", "reach: {from: deploy/web, to: 'http://given'}"];
    let report = report(
        &fields,
        "puzzle: true,",
        &checks,
        &["expose deploy/web --name=own --port=80 --target-port=81"],
    );
    let found = Vec::from_iter(report.checks().map(|(_, check)| check.summary().en));
    assert!(found[0].contains("leads to: port 81 of a pod") && !found[1].contains("port 81"), "{found:?}");
}

#[test]
fn a_request_to_a_port_that_the_students_service_lacks_names_that_port() {
    let fields = format!("cluster: standard\nsetup: [{{kubectl: {WEB}}}]");
    let check = "reach: {from: deploy/web, to: 'http://own'}";
    let report =
        report(&fields, "", &[check], &["expose deploy/web --name=own --port=8080 --target-port=80"]);
    let (_, check) = report.checks().next().unwrap();
    assert!(check.summary().en.contains(".spec.ports[*].port: 8080"), "{}", check.summary().en);
}

#[test]
fn a_stopped_kubelet_can_be_started_in_a_trial() {
    let restart = "{node: {name: worker1, command: [systemctl restart kubelet]}}";
    check(
        "cluster: basic\nsetup: [{stop: kubelet/worker1}]",
        &["get pods"],
        &[(&format!("when: [{restart}], up: kubelet/worker1"), "")],
    );
}

#[test]
fn a_generated_title_states_the_deed_the_situation_and_the_trial() {
    for (check, expected) in [
        (
            "changed: {of: deploy/web, field: spec, while: {down: scheduler}}",
            "`changed: {of: deploy/web, field: spec, while: {down: scheduler}}`",
        ),
        (
            "when: [hang, {wait: 5s}], pods: {of: deploy/web, are: Restarted}",
            "`when: [hang, {wait: 5s}], pods: {of: deploy/web, are: Restarted}`",
        ),
        ("runs: {of: deploy/web, pods: '${wanted}'}", r#"`runs: {of: deploy/web, pods: "***"}`"#),
    ] {
        let lab =
            load("cluster: basic\nvariants: {wanted: {integer: [3, 7]}}", "", &[check], &[]).unwrap().lab;
        let title = &lab.tasks[0].checks[0].title;
        assert_eq!([title.en.as_str(), title.for_language(Language::Ko)], [expected; 2]);
    }
}

#[test]
fn a_mistyped_field_in_may_change_gets_a_suggestion() {
    let problems =
        load("cluster: basic", "mayChange: [deploy/web .spec.replica],", &["up: etcd"], &[]).unwrap_err();
    assert!(problems.contains("did you mean `replicas`?"), "{problems}");
}

#[test]
fn an_outcome_does_not_pass_before_the_checks_that_it_follows() {
    let slow = r#"patch deployment web -p '{"spec":{"minReadySeconds":10}}'"#;
    check(
        "cluster: basic",
        &[WEB, slow, "rollout status deployment/web", "set image deployment/web nginx=nginx:1.28"],
        &[
            ("runs: deployment/web", ""),
            (
                "after: [c0], pods: {of: deployment/web, image: 'nginx:1.27', count: {atLeast: 1}}",
                "nginx:1.28",
            ),
        ],
    );
}
