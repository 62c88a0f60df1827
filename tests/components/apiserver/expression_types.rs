//! Expressions are checked when they are stored, and validating policies get warnings about types.

use super::*;

const POLICIES: &str = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies";
const WEBHOOKS: &str = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";

fn policy(group: &str, resources: &[&str], mut spec: Value) -> Value {
    let rule = json!({"operations": ["CREATE"], "apiGroups": [group], "apiVersions": ["v1"], "resources": resources});
    spec["matchConstraints"] = json!({"resourceRules": [rule]});
    json!({"metadata": {"name": "p"}, "spec": spec})
}

fn trips(rule: &str) -> Value {
    let spec = json!({
        "type": "object", "properties": {"days": {"type": "integer"}}, "x-kubernetes-validations": [{"rule": rule}],
    });
    let schema = json!({"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}});
    json!({"metadata": {"name": "trips.example.com"}, "spec": {
        "group": "example.com", "scope": "Cluster", "names": {"plural": "trips", "kind": "Trip"},
        "versions": [{"name": "v1", "served": true, "storage": true, "schema": schema}],
    }})
}

/// Expects a refusal with one cause, at a field that ends with `field`.
async fn is_refused(cluster: &TestCluster, target: &str, object: Value, field: &str, detail: &str) {
    let (code, status) = cluster.json("POST", target, object).await;
    assert_eq!(code, 422, "{status}");
    let [cause] = status["details"]["causes"].as_array().unwrap().as_slice() else { panic!("{status}") };
    assert!(cause["field"].as_str().unwrap().ends_with(field), "{cause}");
    assert!(cause["message"].as_str().unwrap().contains(detail), "{cause}");
}

async fn status(cluster: &TestCluster) -> Value {
    tokio::time::sleep(Duration::from_secs(1)).await;
    cluster.get(&format!("{POLICIES}/p")).await["status"].take()
}

#[test]
fn a_policy_with_a_wrong_expression_is_refused() {
    run_test(|cluster| async move {
        let valid = json!([{"expression": "true"}]);
        let variables =
            json!([{"name": "a", "expression": "1"}, {"name": "b", "expression": "[variables.a]"}]);
        for (spec, field, detail) in [
            (
                json!({"validations": [{"expression": "object.spec.paused"}]}),
                "spec.validations[0].expression",
                "must evaluate to bool but got dyn",
            ),
            (
                json!({"validations": [{"expression": "params.a == 1"}]}),
                "spec.validations[0].expression",
                "compilation failed: ERROR: <input>:1:1: undeclared reference to 'params'",
            ),
            (
                json!({"variables": variables, "validations": [{"expression": "variables.b"}]}),
                "spec.validations[0].expression",
                "must evaluate to bool but got list(int)",
            ),
            (
                json!({"variables": [{"name": "a", "expression": "variables.a"}], "validations": valid}),
                "spec.variables[0].expression",
                "undefined field 'a'",
            ),
            (
                json!({"validations": [{"expression": "true", "messageExpression": "authorizer.path('/')"}]}),
                "spec.validations[0].messageExpression",
                "undeclared reference to 'authorizer'",
            ),
            (
                json!({"auditAnnotations": [{"key": "k", "valueExpression": "request.dryRun"}]}),
                "spec.auditAnnotations[0].valueExpression",
                "must evaluate to one of [string null_type] but got bool",
            ),
            (
                json!({"matchConditions": [{"name": "c", "expression": "request.user == ''"}], "validations": valid}),
                "spec.matchConditions[0].expression",
                "undefined field 'user'",
            ),
        ] {
            is_refused(&cluster, POLICIES, policy("apps", &["deployments"], spec), field, detail).await;
        }
    });
}

#[test]
fn the_condition_of_a_webhook_is_a_boolean() {
    run_test(|cluster| async move {
        let webhook = |expression: &str| {
            json!({"metadata": {"name": "w"}, "webhooks": [{
                "name": "w.example.com", "admissionReviewVersions": ["v1"], "sideEffects": "None",
                "clientConfig": {"service": {"namespace": "default", "name": "w"}},
                "matchConditions": [{"name": "c", "expression": expression}],
            }]})
        };
        let (field, detail) = ("matchConditions[0].expression", "must evaluate to bool but got string");
        is_refused(&cluster, WEBHOOKS, webhook("request.namespace"), field, detail).await;
        cluster.post(WEBHOOKS, webhook("!authorizer.requestResource.check('skip').allowed()")).await;
    });
}

#[test]
fn each_generation_of_a_policy_is_checked_against_its_kinds() {
    run_test(|cluster| async move {
        let validation =
            json!({"expression": "variables.count > 1", "messageExpression": "'a' + params.data"});
        let spec = json!({
            "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"},
            "variables": [{"name": "count", "expression": "object.spec.replicas"}],
            "validations": [{"expression": "object.spec.replicas > 1"}, validation],
        });
        let spec = policy("apps", &["deployments", "daemonsets", "deployments/scale"], spec);
        cluster.post(POLICIES, spec).await;
        let found = status(&cluster).await;
        let warnings = &found["typeChecking"]["expressionWarnings"];
        let warning = "apps/v1, Kind=DaemonSet: ERROR: <input>:1:12: undefined field 'replicas'\n \
                       | object.spec.replicas > 1\n | ...........^\n";
        assert_eq!(warnings[0], json!({"fieldRef": "spec.validations[0].expression", "warning": warning}));
        assert_eq!(warnings[1]["fieldRef"], "spec.validations[1].messageExpression");
        let warning = warnings[1]["warning"].as_str().unwrap();
        assert_eq!(
            warning.matches("'_+_' applied to '(string, map(string, string))'").count(),
            2,
            "{warning}"
        );
        assert_eq!((&warnings[2], &found["observedGeneration"]), (&Value::Null, &json!(1)));

        let expression = "object.metadata.creationTimestamp.getHours() > 8 && object.spec.template.spec.containers\
             .all(c, c.resources.limits.cpu != '' && c.livenessProbe.httpGet.port == 80)";
        let fixed = json!({"spec": {"validations": [{"expression": expression}]}});
        cluster.patch(&format!("{POLICIES}/p"), fixed).await;
        assert_eq!(status(&cluster).await, json!({"observedGeneration": 2, "typeChecking": {}}));
    });
}

#[test]
fn a_policy_is_checked_against_the_schema_of_a_definition() {
    run_test(|cluster| async move {
        cluster.post(DEFINITIONS, trips("true")).await;
        let spec =
            json!({"validations": [{"expression": "object.spec.days > '1' || has(object.metadata.labels)"}]});
        cluster.post(POLICIES, policy("example.com", &["trips"], spec)).await;
        let found = status(&cluster).await;
        let warning = found["typeChecking"]["expressionWarnings"][0]["warning"].as_str().unwrap();
        let expected = "example.com/v1, Kind=Trip: ERROR: <input>:1:18: found no matching overload for '_>_' applied \
                        to '(int, string)'";
        assert_eq!(warning.lines().filter(|line| line.contains("ERROR")).collect::<Vec<_>>(), [expected]);
    });
}

#[test]
fn a_rule_may_be_long_but_not_huge_or_deep() {
    run_test(|cluster| async move {
        let huge = "expression code point size exceeds limit: size: 1000000, limit 100000";
        is_refused(&cluster, DEFINITIONS, trips(&"1+".repeat(500_000)), ".rule", huge).await;
        is_refused(
            &cluster,
            DEFINITIONS,
            trips(&"1+".repeat(40_000)),
            ".rule",
            "max recursion depth exceeded",
        )
        .await;
        let days: Vec<String> = (0..300).map(|days| format!("self.days == {days}")).collect();
        cluster.post(DEFINITIONS, trips(&days.join(" || "))).await;
        let trip = |days: i64| json!({"apiVersion": "example.com/v1", "kind": "Trip", "metadata": {"name": "a"}, "spec": {"days": days}});
        is_refused(&cluster, "/apis/example.com/v1/trips", trip(300), "spec", "failed rule").await;
        cluster.post("/apis/example.com/v1/trips", trip(299)).await;
    });
}
