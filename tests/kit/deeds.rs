//! The checks for deeds and rules: `changed`, `unchanged`, `throughout`, `sometime` and `while`.

use crate::{grade_solution, task};

const STORE: &str = "{etcd: {members: 3}, apiServer: {}, scheduler: {}}";
const MAPS: &str = "
  - kubectl: create configmap prices --from-literal=coffee=1
  - kubectl: create configmap menu --from-literal=a=1";

const NODES: &str =
    "{etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 2}}";
const WEB: &str = "
  - kubectl: create deployment web --image=nginx --replicas=2
  - wait: 10s";

/// Grades the steps. Each check must pass, or else fail with this finding.
#[track_caller]
fn check(cluster: &str, setup: &str, steps: &[&str], checks: &[(&str, Option<&str>)]) {
    let steps: String = steps.iter().map(|step| format!("\n  - {step}")).collect();
    let report = grade_solution(
        cluster,
        setup,
        &task(&Vec::from_iter(checks.iter().map(|(check, _)| *check))),
        &steps,
    );
    assert!(report.steps.iter().all(|step| step.error.is_none()), "{:?}", report.steps);
    let found = report.checks().map(|(_, found)| (found.points == 0).then(|| found.summary().en));
    let wrong = checks.iter().zip(found).filter(|((_, expected), found)| found.as_deref() != *expected);
    assert_eq!(Vec::from_iter(wrong.map(|((check, _), found)| format!("{check}: {found:?}"))), [""; 0]);
}

#[test]
fn only_a_stored_write_is_a_change() {
    let steps = [
        "kubectl: get configmap prices",
        r#"kubectl: patch configmap prices --dry-run=server -p '{"data":{"coffee":"2"}}'"#,
        "kubectl: label configmap prices seen=yes",
        r#"kubectl: patch configmap menu -p '{"data":{"a":"2"}}'"#,
        "kubectl: delete configmap menu",
    ];
    let unchanged = "nearest write: configmap/prices was changed: changed fields: .metadata.labels.seen (wanted .data.coffee)";
    check(
        STORE,
        MAPS,
        &steps,
        &[
            ("changed: {of: {kind: ConfigMap, name: prices}, field: data.coffee}", Some(unchanged)),
            ("changed: {of: {kind: ConfigMap, name: prices}, through: api, is: 1}", None),
            ("changed: {of: {kind: ConfigMap}, from: {data: {a: '1'}}, to: {data: {a: '2'}}}", None),
            ("changed: {of: {kind: ConfigMap, name: menu}, how: deleted}", None),
            ("changed: {of: {kind: ConfigMap, name: menu}, how: created, is: 0}", None),
        ],
    );
}

#[test]
fn a_change_has_a_way_and_a_situation() {
    let steps = [
        "etcdctl: del /registry/configmaps/default/menu",
        "fault: {id: nap, pause: scheduler/0}",
        "etcdctl: put early 1",
        "kubectl: create configmap brief",
        "wait: 1s",
        "kubectl: delete configmap brief",
        "heal: nap",
        "etcdctl: put late 1",
        "kubectl: create configmap lasting",
    ];
    let late =
        "nearest write: key late was created: moment: at another time (wanted while scheduler was down)";
    let direct = "nearest write: configmap/menu was deleted: sent: by you, directly to etcd \
                  (wanted by you, through the API server)";
    check(
        STORE,
        MAPS,
        &steps,
        &[
            ("changed: {of: {kind: ConfigMap, name: menu}, through: etcd}", None),
            ("changed: {of: {kind: ConfigMap, name: menu}, through: api}", Some(direct)),
            ("changed: {key: early, to: {value: '1'}, while: {fault: pause, on: scheduler}}", None),
            ("changed: {key: late, while: {down: scheduler}}", Some(late)),
            ("requests: {verb: create, client: KUBECTL, while: {down: scheduler}, is: 1}", None),
            ("sometime: task, has: {of: {kind: ConfigMap, name: brief}}", None),
            (
                "sometime: task, while: {down: scheduler}, has: {of: {kind: ConfigMap, name: lasting}}",
                Some(
                    "The last result while scheduler was down: configmap/lasting: nothing (wanted this object)",
                ),
            ),
            (
                "sometime: task, while: {down: apiServer}, has: {of: {kind: ConfigMap, name: lasting}}",
                Some("apiServer has not been down in this task"),
            ),
            ("throughout: task, while: {down: scheduler}, gone: {kind: ConfigMap, name: lasting}", None),
        ],
    );
}

#[test]
fn unchanged_allows_exceptions_and_what_was_taken_back() {
    let steps = [
        "kubectl: label configmap prices oops=1",
        "kubectl: label configmap prices oops-",
        "kubectl: annotate configmap prices note=hello",
        "kubectl: delete configmap menu",
        "kubectl: create configmap menu --from-literal=a=1",
        "kubectl: create configmap notes",
    ];
    check(
        STORE,
        MAPS,
        &steps,
        &[
            ("unchanged: {}", Some("configmap/menu: deleted and created again (wanted as it was)")),
            ("unchanged: {except: [{kind: ConfigMap, name: menu, fields: [metadata.uid]}]}", None),
            ("unchanged: {of: [{kind: ConfigMap, fields: [data]}]}", None),
            (
                "unchanged: {except: [{kind: ConfigMap, name: menu}], nothingAdded: true}",
                Some("configmap/notes: a new object (wanted nothing)"),
            ),
        ],
    );
}

#[test]
fn a_restart_is_neither_a_change_nor_an_outage() {
    let checks = |rule, outage| {
        [
            ("unchanged: {}", rule),
            (
                "throughout: task, pods: {of: {kind: Deployment, name: web}, are: Ready, count: {atLeast: 1}}",
                outage,
            ),
        ]
    };
    check(NODES, WEB, &["kubectl: rollout restart deployment web", "wait: 30s"], &checks(None, None));
    let steps = [
        "wait: 5s",
        "kubectl: set image deployment/web nginx=httpd",
        "kubectl: delete pods --all --wait=false",
        "wait: 1s",
    ];
    let rule =
        r#"deployment/web: .spec.template.spec.containers[name=nginx].image: "httpd" (wanted "nginx")"#;
    let report = grade_solution(
        NODES,
        WEB,
        &task(&checks(None, None).map(|(check, _)| check)),
        &steps.map(|step| format!("\n  - {step}")).concat(),
    );
    let actual: Vec<String> = report.checks().map(|(_, check)| check.summary().en).collect();
    assert_eq!(actual[0], rule);
    assert!(
        actual[1].starts_with("This failed 5s into the task: deployment/web: matching pods: 0 pods"),
        "{actual:?}"
    );
}
