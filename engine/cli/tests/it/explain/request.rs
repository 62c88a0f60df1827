//! Tests `labkit explain request`, and the audit log on the node `master`, with the real kubectl.

use labkit_test_host::has;

use crate::home::{Home, wait_for};
use crate::live::{client, start};
use crate::playground::Playground;

const LAB: &str = "\
cluster:
  etcd: {members: 1}
  apiServer:
    flags:
      audit-log-path: /var/log/kubernetes/audit.log
      audit-policy-file: |
        apiVersion: audit.k8s.io/v1
        kind: Policy
        rules:
          - {level: Metadata, verbs: [create], resources: [{resources: [configmaps]}]}
  controlPlane: {}
tasks:
  - id: look
    checks:
      - {id: map, title: {en: It exists}, points: 1, has: {of: {kind: ConfigMap, name: a}}}
";

#[test]
fn a_request_is_in_the_audit_log_and_is_explained() {
    if !has("kubectl") {
        return;
    }
    let home = Home::new();
    home.write_lab("audited", LAB);
    let (ready, _) = start(&home, "./audited");
    let kubectl =
        |line: &str| client(&ready, "kubectl", line).unwrap_or_else(|error| panic!("{line}: {error}"));
    kubectl("create configmap a");
    let revision = kubectl("get configmap a -o jsonpath={.metadata.resourceVersion}");

    let log = home.run(&["node", "master", "--", "tail", "-n", "1", "/var/log/kubernetes/audit.log"]);
    let event: serde_json::Value = serde_json::from_str(&log.exits_with(0).out).unwrap();
    assert_eq!(event["stage"], "ResponseComplete", "{event}");
    let id = event["auditID"].as_str().unwrap();
    let report = home.json(&["explain", "request", id]);
    assert_eq!(report["writes"][0]["key"], "/registry/configmaps/default/a", "{report}");
    assert_eq!(report["writes"][0]["revision"].to_string(), revision);
    for (language, expected) in [("en", "storage"), ("ko", "변경 어드미션")] {
        let shown = home.run(&["explain", "request", id, "--lang", language]).exits_with(0).out;
        assert!(shown.contains(expected) && shown.contains(&revision), "{shown}");
    }
    let listed = home.run(&["explain", "request", "--lang", "en"]).exits_with(0).out;
    assert!(
        listed.contains(id) && listed.contains("get /api/v1/namespaces/default/configmaps/a"),
        "{listed}"
    );
    home.run(&["explain", "request", "nothing"])
        .exits_with(2)
        .err_has(&["no request with the audit ID nothing"]);
}

#[test]
fn up_explains_requests_and_decisions_of_the_scheduler() {
    if !has("kubectl") {
        return;
    }
    let home = Home::new();
    home.write(
        "policy.yaml",
        "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, namespaces: [default]}]}",
    );
    let cluster = Playground::start(
        &home,
        &["--control-plane", "--audit-policy-file", "policy.yaml", "--audit-log-path", "-"],
    );
    cluster.check("kubectl run web --image=nginx", &[]);
    let explain = |words: &str| cluster.line(&format!("labkit explain {words}")).0;
    wait_for("the request has a report", || {
        explain("request --json").contains("/api/v1/namespaces/default/pods?")
    });
    wait_for("the pod is scheduled", || explain("schedule web -o json").contains(r#""chosen": "worker1""#));
}
