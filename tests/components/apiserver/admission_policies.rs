//! Validating and mutating admission policies with their bindings.

use super::access_control::{AccessTest, run_access_test_with_flags};
use super::custom::{cron_tab, cron_tabs, defined};
use super::*;

const GROUP: &str = "/apis/admissionregistration.k8s.io/v1";

/// Creates a policy for deployments, and a binding with this action.
async fn bind(cluster: &TestCluster, mut policy: Value, action: &str) {
    let rule = json!({"operations": ["CREATE"], "apiGroups": ["apps"], "apiVersions": ["v1"], "resources": ["deployments"]});
    policy["matchConstraints"] = json!({"resourceRules": [rule]});
    let policy = json!({"metadata": {"name": "replicas"}, "spec": policy});
    cluster.post(&format!("{GROUP}/validatingadmissionpolicies"), policy).await;
    let param_ref = json!({"name": "limits", "parameterNotFoundAction": "Deny"});
    let spec = json!({"policyName": "replicas", "validationActions": [action], "paramRef": param_ref});
    let binding = json!({"metadata": {"name": "all"}, "spec": spec});
    cluster.post(&format!("{GROUP}/validatingadmissionpolicybindings"), binding).await;
    tokio::time::sleep(Duration::from_secs(1)).await;
}

const MESSAGE: &str = "ValidatingAdmissionPolicy 'replicas' with binding 'all'";

#[test]
fn a_bound_policy_refuses_objects() {
    run_test(|cluster| async move {
        bind(&cluster, json!({"validations": [{"expression": "object.spec.replicas > 1"}]}), "Deny").await;
        let why = format!(
            "deployments.apps \"a\" is forbidden: {MESSAGE} denied request: failed expression: object.spec.replicas > 1"
        );
        let status = cluster.refused("POST", DEPLOYMENTS, deployment("a"), 422, &why).await;
        assert_eq!(status["reason"], "Invalid");
        let mut replicated = deployment("b");
        replicated["spec"]["replicas"] = json!(2);
        cluster.post(DEPLOYMENTS, replicated).await;
        cluster.post(CONFIG_MAPS, config_map("a")).await;
    });
}

#[test]
fn an_invalid_stored_policy_or_binding_refuses_the_requests_of_the_policy() {
    let policy = ("validatingadmissionpolicies/replicas", "validations");
    for (key, field) in [policy, ("validatingadmissionpolicybindings/all", "validationActions")] {
        run_test(|cluster| async move {
            bind(&cluster, json!({"validations": [{"expression": "true"}]}), "Deny").await;
            cluster
                .change_stored(&format!("/registry/{key}"), |stored| stored["spec"][field] = json!(1))
                .await;
            assert_eq!(cluster.json("POST", DEPLOYMENTS, deployment("a")).await.0, 500);
            cluster.post(CONFIG_MAPS, config_map("a")).await;
        });
    }
}

#[test]
fn a_policy_reads_its_parameters() {
    run_test(|cluster| async move {
        let policy = json!({
            "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"},
            "validations": [{"expression": "object.metadata.name == params.data.key", "message": "wrong name"}],
        });
        bind(&cluster, policy, "Deny").await;
        let missing = "failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction";
        check_denied(&cluster, missing).await;
        cluster.post(CONFIG_MAPS, config_map("limits")).await;
        check_denied(&cluster, "wrong name").await;
        cluster.post(DEPLOYMENTS, deployment("value")).await;
    });
}

#[test]
fn a_binding_can_warn() {
    run_test(|cluster| async move {
        bind(&cluster, json!({"validations": [{"expression": "false", "message": "no"}]}), "Warn").await;
        let response = cluster.send("POST", DEPLOYMENTS, &[], deployment("a").to_string()).await;
        let expected =
            "299 - \"Validation failed for ValidatingAdmissionPolicy 'replicas' with binding 'all': no\"";
        assert_eq!(
            (response.status().as_u16(), response.headers()["warning"].to_str().unwrap()),
            (201, expected)
        );
    });
}

/// Checks that the deployment `a` is refused with this message.
async fn check_denied(cluster: &TestCluster, why: &str) {
    let message = format!("deployments.apps \"a\" is forbidden: {MESSAGE} denied request: {why}");
    cluster.refused("POST", DEPLOYMENTS, deployment("a"), 422, &message).await;
}

#[test]
fn parameters_may_be_custom_resources() {
    run_test(|cluster| async move {
        let policy = json!({
            "paramKind": {"apiVersion": "stable.example.com/v2", "kind": "CronTab"},
            "validations": [{
                "expression": "object.spec.replicas > params.spec.replicas",
                "messageExpression": "'%s of %s'.format([params.metadata.name, params.apiVersion])",
            }],
        });
        bind(&cluster, policy, "Deny").await;
        let why = "failed to find resource referenced by paramKind: 'stable.example.com/v2, Kind=CronTab'";
        check_denied(&cluster, &format!("failed to configure binding: {why}")).await;
        let mut definition = cron_tabs();
        let mut second = definition["spec"]["versions"][0].clone();
        (second["name"], second["storage"]) = (json!("v2"), json!(false));
        definition["spec"]["versions"].as_array_mut().unwrap().push(second);
        defined(&cluster, definition).await;
        cluster.post("/apis/stable.example.com/v1/namespaces/default/crontabs", cron_tab("limits")).await;
        check_denied(&cluster, "limits of stable.example.com/v2").await;
        let by_labels = json!({"spec": {"paramRef": {"name": null, "selector": {}}}});
        cluster.patch(&format!("{GROUP}/validatingadmissionpolicybindings/all"), by_labels).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        check_denied(&cluster, "limits of stable.example.com/v2").await;
        let mut replicated = deployment("b");
        replicated["spec"]["replicas"] = json!(2);
        cluster.post(DEPLOYMENTS, replicated).await;
    });
}

/// Lets `ana` create config maps, and delete the one named `own`. Service accounts may read secrets.
async fn grant(test: &AccessTest) {
    let roles = [
        ("create", "configmaps", json!([]), "User", "ana"),
        ("delete", "configmaps", json!(["own"]), "User", "ana"),
        ("get", "secrets", json!([]), "Group", "system:serviceaccounts:default"),
    ];
    for (verb, resource, names, kind, subject) in roles {
        let rule =
            json!({"apiGroups": [""], "resources": [resource], "resourceNames": names, "verbs": [verb]});
        test.bind("Role", verb, json!({"kind": kind, "name": subject}), json!([rule])).await;
    }
}

fn new_config_maps() -> Value {
    json!([{"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"]}])
}

#[test]
fn a_policy_asks_the_authorizer() {
    run_access_test_with_flags(&[("authorization-mode", "RBAC")], |test| async move {
        let secrets = "group('').resource('secrets').namespace('default').check('get')";
        let reason = r#"RBAC: allowed by RoleBinding "get/default" of Role "get" to Group "system:serviceaccounts:default""#;
        let spec = json!({
            "matchConstraints": {"resourceRules": new_config_maps()},
            "matchConditions": [{"name": "users", "expression": "!authorizer.path('/metrics').check('get').allowed()"}],
            "variables": [{"name": "deletion", "expression": "authorizer.requestResource.check('delete')"}],
            "validations": [
                {"expression": format!("authorizer.serviceAccount('default', 'web').{secrets}.reason() == '{reason}'")},
                {"expression": format!("!authorizer.{secrets}.allowed()")},
                {"expression": "variables.deletion.allowed() && !variables.deletion.errored()", "message": "not yours"},
            ],
        });
        let policy = json!({"metadata": {"name": "replicas"}, "spec": spec});
        test.send_as_admin("POST", &format!("{GROUP}/validatingadmissionpolicies"), policy).await;
        let binding = json!({"metadata": {"name": "all"}, "spec": {"policyName": "replicas", "validationActions": ["Deny"]}});
        test.send_as_admin("POST", &format!("{GROUP}/validatingadmissionpolicybindings"), binding).await;
        grant(&test).await;
        let (code, status) = test.send("t-ana", "POST", CONFIG_MAPS, config_map("other")).await;
        let why = format!("configmaps \"other\" is forbidden: {MESSAGE} denied request: not yours");
        assert_eq!((code, &status["message"]), (422, &json!(why)));
        assert_eq!(test.send("t-ana", "POST", CONFIG_MAPS, config_map("own")).await.0, 201);
        test.send_as_admin("POST", CONFIG_MAPS, config_map("other")).await;
    });
}

#[test]
fn a_match_condition_of_a_webhook_asks_the_authorizer() {
    run_access_test_with_flags(&[("authorization-mode", "RBAC")], |test| async move {
        // The service does not exist, so a request fails if the webhook is called.
        let webhook = json!({
            "name": "hook.example.com", "clientConfig": {"service": {"namespace": "default", "name": "missing"}},
            "sideEffects": "None", "admissionReviewVersions": ["v1"], "rules": new_config_maps(),
            "matchConditions": [{"name": "a", "expression": "!authorizer.requestResource.check('delete').allowed()"}],
        });
        let configuration = json!({"metadata": {"name": "a"}, "webhooks": [webhook]});
        test.send_as_admin("POST", &format!("{GROUP}/validatingwebhookconfigurations"), configuration).await;
        grant(&test).await;
        assert_eq!(test.send("t-ana", "POST", CONFIG_MAPS, config_map("own")).await.0, 201);
        assert_eq!(test.send("t-ana", "POST", CONFIG_MAPS, config_map("other")).await.0, 500);
    });
}

#[test]
fn an_expression_that_costs_too_much_is_stopped() {
    run_test(|cluster| async move {
        let source = "[lists.range(object.spec.replicas * 2000)].all(list, sets.contains(list, list))";
        bind(&cluster, json!({"validations": [{"expression": source}]}), "Deny").await;
        let why = "operation cancelled: actual cost limit exceeded";
        check_denied(&cluster, &format!("expression '{source}' resulted in error: {why}")).await;
        let mut empty = deployment("b");
        empty["spec"]["replicas"] = json!(0);
        cluster.post(DEPLOYMENTS, empty).await;
    });
}

#[test]
fn huge_and_deeply_nested_rules_are_refused() {
    run_test(|cluster| async move {
        let nested = |open: &str, close: &str| format!("{}true{}", open.repeat(1000), close.repeat(1000));
        let huge = format!("{}true", "true && ".repeat(1 << 17));
        let sources = [
            huge,
            nested("(", ")"),
            nested("[", "][0]"),
            nested("true ? true : ", ""),
            nested("", ".a"),
            nested("!false == ", ""),
        ];
        for (index, source) in sources.iter().enumerate() {
            let mut definition = cron_tabs();
            definition["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["x-kubernetes-validations"] =
                json!([{"rule": source}]);
            let (code, status) = cluster.json("POST", DEFINITIONS, definition).await;
            assert_eq!((code, &status["reason"]), (422, &json!("Invalid")), "rule {index}");
        }
    });
}

#[test]
fn a_long_chain_of_variables_is_stopped() {
    run_test(|cluster| async move {
        let link = |index: usize| match index {
            0 => json!({"name": "v0", "expression": "true"}),
            _ => json!({"name": format!("v{index}"), "expression": format!("variables.v{}", index - 1)}),
        };
        let variables: Vec<Value> = (0..=500).map(link).collect();
        bind(
            &cluster,
            json!({"variables": variables, "validations": [{"expression": "variables.v500"}]}),
            "Deny",
        )
        .await;
        let why = "operation cancelled: max recursion depth exceeded";
        check_denied(&cluster, &format!("expression 'variables.v500' resulted in error: {why}")).await;
    });
}

/// Creates a mutating policy for new deployments, and a binding.
async fn bind_mutations(cluster: &TestCluster, name: &str, mutations: Value) {
    let rule = json!({"operations": ["CREATE"], "apiGroups": ["apps"], "apiVersions": ["v1"], "resources": ["deployments"]});
    let constraints = json!({"resourceRules": [rule]});
    let spec =
        json!({"matchConstraints": constraints, "mutations": mutations, "reinvocationPolicy": "IfNeeded"});
    let policy = json!({"metadata": {"name": name}, "spec": spec});
    cluster.post(&format!("{GROUP}/mutatingadmissionpolicies"), policy).await;
    let binding = json!({"metadata": {"name": name}, "spec": {"policyName": name}});
    cluster.post(&format!("{GROUP}/mutatingadmissionpolicybindings"), binding).await;
    tokio::time::sleep(Duration::from_secs(1)).await;
}

fn apply_configuration(expression: &str) -> Value {
    json!({"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": expression}})
}

fn json_patch(expression: &str) -> Value {
    json!({"patchType": "JSONPatch", "jsonPatch": {"expression": expression}})
}

#[test]
fn a_mutating_policy_changes_objects() {
    run_test(|cluster| async move {
        let source = "Object{
            metadata: Object.metadata{annotations: {'mutated-by': 'admission-policy'}},
            spec: Object.spec{replicas: object.spec.replicas + 2},
        }";
        let sidecar = "[JSONPatch{op: 'add', path: '/spec/template/spec/containers/-', value: \
             Object.spec.template.spec.containers{name: 'proxy', image: 'nginx:1.27'}}]";
        let guarded = "[JSONPatch{op: 'test', path: '/spec/replicas', value: 3}, \
             JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b'), value: 'c'}]";
        bind_mutations(&cluster, "a", json!([apply_configuration(source)])).await;
        bind_mutations(&cluster, "b", json!([json_patch(guarded)])).await;
        let has_proxy = "object.spec.template.spec.containers.exists(c, c.name == 'proxy')";
        let sidecar = format!("{has_proxy} ? [] : {sidecar}");
        bind_mutations(&cluster, "c", json!([json_patch(&sidecar)])).await;
        let made = cluster.post(DEPLOYMENTS, deployment("web")).await;
        assert_eq!(made["metadata"]["annotations"]["mutated-by"], "admission-policy");
        // The policies run a second time, because the first run changed the object.
        assert_eq!(made["spec"]["replicas"], 5);
        assert_eq!(made["metadata"]["labels"], json!({"app": "web", "a/b": "c"}));
        let containers = made["spec"]["template"]["spec"]["containers"].as_array().unwrap();
        assert_eq!(containers.iter().map(|container| &container["name"]).collect::<Vec<_>>(), ["c", "proxy"]);
        assert_eq!(containers[1]["imagePullPolicy"], "IfNotPresent");
    });
}

#[test]
fn a_mutation_that_fails_refuses_the_object() {
    run_test(|cluster| async move {
        let source = "Object{spec: Object.spec{selector: Object.spec.selector{}}}";
        bind_mutations(&cluster, "a", json!([apply_configuration(source)])).await;
        let why = "policy 'a' with binding 'a' denied request: error applying patch: invalid ApplyConfiguration: may not \
             mutate atomic arrays, maps or structs: .spec.selector";
        let status = cluster.refused("POST", DEPLOYMENTS, deployment("web"), 403, why).await;
        assert_eq!(
            (&status["reason"], &status["details"]["causes"][0]["message"]),
            (&json!("Invalid"), &json!(why))
        );
        let ignore = json!({"spec": {"failurePolicy": "Ignore"}});
        cluster.patch(&format!("{GROUP}/mutatingadmissionpolicies/a"), ignore).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        cluster.post(DEPLOYMENTS, deployment("web")).await;
    });
}

#[test]
fn a_mutating_policy_says_how_it_mutates() {
    run_test(|cluster| async move {
        let policies = "/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies";
        let rule = json!({
            "apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE", "DELETE"], "resources": ["deployments"],
        });
        let mutations = json!([{"patchType": "JSONPatch", "applyConfiguration": {"expression": "Object{}"}}]);
        let spec = json!({"matchConstraints": {"resourceRules": [rule]}, "mutations": mutations});
        let message = "MutatingAdmissionPolicy.admissionregistration.k8s.io \"p\" is invalid: [\
            spec.matchConstraints.resourceRules.operations: Unsupported value: \"DELETE\": supported values: \"*\", \
            \"CONNECT\", \"CREATE\", \"UPDATE\", spec.mutations[0].jsonPatch: Required value: must be specified when \
            patchType is JSONPatch, spec.mutations[0].applyConfiguration: Invalid value: \"{applyConfiguration}\": must \
            not be specified when patchType is JSONPatch, spec.reinvocationPolicy: Required value]";
        cluster
            .refused("POST", policies, json!({"metadata": {"name": "p"}, "spec": spec}), 422, message)
            .await;
    });
}
