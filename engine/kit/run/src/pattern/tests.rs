//! Tests the meaning of patterns.

use super::*;
use serde_json::json;

#[track_caller]
fn check(expected: Value, actual: Value, differences: &[&str]) {
    let found = compare(&expected, &actual).differences;
    let found: Vec<String> = found
        .iter()
        .map(|d| {
            format!(
                "{}: {} != {}",
                d.path,
                d.expected,
                d.actual.as_ref().map_or_else(|| "absent".to_owned(), ToString::to_string)
            )
        })
        .collect();
    assert_eq!(found, differences);
}

#[test]
fn only_expected_fields_are_compared() {
    check(json!({"spec": {"replicas": 3}}), json!({"spec": {"replicas": 3, "paused": true}}), &[]);
    check(json!({"spec": {"replicas": 3}}), json!({"spec": {"replicas": 2}}), &["spec.replicas: 3 != 2"]);
    check(json!({"spec": {"nodeName": null}}), json!({"spec": {}}), &[]);
    check(json!({"a": 1, "b": 2}), json!({}), &["a: 1 != absent", "b: 2 != absent"]);
    check(json!({"weight": 1}), json!({"weight": 1.0}), &[]);
}

#[test]
fn quantities_are_compared_by_their_amount() {
    let hard = |cpu: Value, memory: &str| json!({"spec": {"hard": {"requests.cpu": cpu, "memory": memory}}});
    check(hard(json!("0.5"), "1024Mi"), hard(json!("500m"), "1Gi"), &[]);
    check(hard(json!(2), "1e3"), hard(json!("2"), "1k"), &[]);
    check(hard(json!(0.5), "1G"), hard(json!("500m"), "1Gi"), &[r#"spec.hard.memory: "1G" != "1Gi""#]);
    check(json!({"emptyDir": {"sizeLimit": "0.5Gi"}}), json!({"emptyDir": {"sizeLimit": "512Mi"}}), &[]);
    let text = |version: &str| json!({"data": {"max": version}, "value": version});
    check(text("1.20"), text("1.2"), &[r#"data.max: "1.20" != "1.2""#, r#"value: "1.20" != "1.2""#]);
}

#[test]
fn keyed_lists_are_compared_by_key() {
    let actual =
        json!({"containers": [{"name": "log", "image": "busybox"}, {"name": "web", "image": "nginx"}]});
    check(json!({"containers": [{"name": "web", "image": "nginx"}]}), actual.clone(), &[]);
    let expected = json!({"containers": [{"name": "web", "image": "httpd"}, {"name": "db"}]});
    let differences = [
        r#"containers[name=web].image: "httpd" != "nginx""#,
        r#"containers[name=db]: {"name":"db"} != [{"name":"log","image":"busybox"},{"name":"web","image":"nginx"}]"#,
    ];
    check(expected, actual, &differences);
    let conditions = json!({"conditions": [{"type": "Ready", "status": "True"}, {"type": "Initialized", "status": "True"}]});
    check(json!({"conditions": [{"type": "Ready", "status": "True"}]}), conditions, &[]);
}

#[test]
fn managed_fields_are_compared_by_their_owner() {
    let entry = |manager: &str, owned: &str| json!({"manager": manager, "operation": "Update", "fieldsV1": {owned: {}}});
    let object = |entries: &[Value]| json!({"metadata": {"managedFields": entries}});
    let actual = object(&[entry("kubectl", "f:data"), entry("kubelet", "f:status")]);
    let same = json!({"metadata": {"managedFields": [{"manager": "kubelet", "operation": "Update"}]}});
    check(same, actual.clone(), &[]);
    assert!(!matches_at("", &object(&[json!({"manager": "eve"})]), Some(&actual)));
}

#[test]
fn selectors_and_tolerations_are_compared_by_their_meaning() {
    let labels = |app: &str| json!({"labelSelector": {"matchLabels": {"app": app}}});
    let expression = |apps: &[&str]| json!({"labelSelector": {"matchExpressions": [{"key": "app", "operator": "In", "values": apps}]}});
    check(labels("web"), expression(&["web"]), &[]);
    check(expression(&["web"]), labels("web"), &[]);
    assert!(!matches_at("", &labels("web"), Some(&expression(&["web", "db"]))));
    assert!(!matches_at("", &expression(&["web"]), Some(&labels("db"))));
    check(
        json!({"tolerations": [{"key": "a", "operator": "Equal"}]}),
        json!({"tolerations": [{"key": "a"}]}),
        &[],
    );
}

#[test]
fn lists_are_sets() {
    check(json!(["b"]), json!(["a", "b"]), &[]);
    check(json!(["c"]), json!(["a"]), &[r#"[0]: "c" != ["a"]"#]);
    check(json!([]), json!(["a"]), &[r#": [] != ["a"]"#]);
    check(json!([{"x": 1}, {"x": 2}]), json!([{"x": 2}, {"x": 1}]), &[]);
}

/// All values are in YAML.
#[track_caller]
fn check_verdicts(pattern: &str, right: &[&str], wrong: &[&str]) {
    let parse = |text: &str| labkit_notation::document::Document::parse("", text).unwrap().value();
    for actual in right.iter().chain(wrong) {
        assert_eq!(matches_at("", &parse(pattern), Some(&parse(actual))), right.contains(actual), "{actual}");
    }
}

#[test]
fn order_counts_where_kubernetes_gives_it_a_meaning() {
    check_verdicts("command: [cp, /a, /b]", &["command: [cp, -r, /a, /b]"], &["command: [cp, /b, /a]"]);
    check_verdicts("args: [--a, --b]", &["args: [--b, --a]"], &["args: [--a]"]);
    check_verdicts(
        "initContainers: [{name: a}, {name: b}]",
        &[],
        &["initContainers: [{name: b}, {name: a}]"],
    );
    check_verdicts(
        "containers: [{image: nginx}]",
        &["containers: [{image: x}, {image: 'nginx:latest'}]"],
        &[],
    );
}

#[test]
fn each_item_needs_one_of_its_own() {
    check_verdicts("[{a: 1}, {a: 1, b: 2}]", &["[{a: 1, b: 2}, {a: 1}]"], &["[{a: 1, b: 2}]"]);
    check_verdicts(
        "[{port: 53, protocol: TCP}]",
        &["[{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]"],
        &[],
    );
}

#[test]
fn empty_equals_absent_unless_it_means_something_else() {
    check_verdicts("ingress: []", &["{}", "ingress: []"], &["ingress: [{}]"]);
    check_verdicts("ingress: null", &["{}", "ingress: []"], &["ingress: [{}]"]);
    check_verdicts("status: {readyReplicas: 0}", &["{}", "status: {}"], &["status: {readyReplicas: 1}"]);
    check_verdicts("spec: {unschedulable: false}", &["spec: {}"], &["spec: {unschedulable: true}"]);
    for pattern in ["runAsUser: 0", "allowPrivilegeEscalation: false", "storageClassName: ''", "emptyDir: {}"]
    {
        check_verdicts(pattern, &[pattern], &["{}"]);
    }
}

#[test]
fn an_empty_selector_must_select_everything() {
    check_verdicts(
        "podSelector: {}",
        &["podSelector: {matchLabels: {}}"],
        &["podSelector: {matchLabels: {a: b}}"],
    );
    check_verdicts(
        "spec: {ingress: [{}]}",
        &["spec: {ingress: [{}]}"],
        &["spec: {ingress: [{ports: [{port: 80}]}]}"],
    );
}

#[test]
fn operators_state_other_conditions() {
    check_verdicts("$exactly: [get, list]", &["[list, get]"], &["[get]", "[get, list, delete]"]);
    check_verdicts("data: {$exactly: {a: x}}", &["data: {a: x}"], &["{}", "data: {a: x, b: y}"]);
    check_verdicts(
        "cpu: {$atLeast: 500m, $atMost: 1}",
        &["cpu: '0.5'", "cpu: 1"],
        &["{}", "cpu: 100m", "cpu: 2"],
    );
    check_verdicts("a: {$not: null}", &["a: 1"], &["{}", "a: []"]);
    check_verdicts("a: {$oneOf: [x, null]}", &["a: x", "{}"], &["a: y"]);
    check_verdicts("a: {$contains: bc}", &["a: abcd", "a: [x, abc]"], &["a: b", "{}"]);
    check_verdicts("$each: {name: jane}", &["[{name: jane}]"], &["[{name: jane}, {name: eve}]"]);
}

#[test]
fn a_text_is_searched_in_the_whole_command_line() {
    let right = ["{command: [tail], args: [-F, /a]}", "args: [sh, -c, \"tail  -F '/a'\"]"];
    check_verdicts("command: {$contains: tail -F /a}", &right, &["command: [tail, /a]", "{}"]);
    let right = ["{image: a, command: [sh, -c, ls /a]}", "command: [ls /a]"];
    check_verdicts("command: {$contains: [ls, /a]}", &right, &["{image: a, command: [ls /a]}"]);
    check_verdicts("exec: {command: {$contains: ls /a}}", &[], &["exec: {command: [ls /a]}"]);
    check_verdicts("command: {$contains: [curl, /b]}", &["command: [curl, -s, a/b]"], &["command: [curl]"]);
    check_verdicts(
        "command: {$oneOf: [{$contains: sleep 60}]}",
        &["args: [sleep, '60']"],
        &["args: [sleep, '600']"],
    );
    check_verdicts("command: {$not: {$contains: sleep}}", &["{}"], &["args: [sleep, '9']"]);
}

#[test]
fn schedules_match_by_their_times() {
    let spec = |schedule: &str| format!("spec: {{schedule: '{schedule}'}}");
    check_verdicts(
        &spec("0 * * * *"),
        &[&spec("@hourly"), &spec("0 0-23 * * *")],
        &[&spec("0 * * * 1"), &spec("hourly")],
    );
}

#[test]
fn a_mapping_that_has_a_meaning_must_exist() {
    let holds = |pattern| super::compare(&pattern, &json!({"name": "data"})).differences.is_empty();
    assert!(!holds(json!({"emptyDir": {"medium": ""}})));
    assert!(holds(json!({"resources": {"limits": null}})));
    assert!(!holds(json!({"name": {"$each": "data"}})));
}
