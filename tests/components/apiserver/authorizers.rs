//! `--authorization-config`, the repair of default bindings, and permissions on signers.

use super::gates::{kubeconfig, run_gates, token};
use super::*;

/// A webhook at a path, with further fields.
fn webhook(path: &str, more: Value) -> Value {
    let mut webhook = json!({
        "timeout": "3s", "subjectAccessReviewVersion": "v1", "matchConditionSubjectAccessReviewVersion": "v1",
        "failurePolicy": "NoOpinion", "connectionInfo": {"type": "KubeConfigFile", "kubeConfigFile": kubeconfig(path)},
    });
    webhook.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    json!({"type": "Webhook", "name": path, "webhook": webhook})
}

/// A configuration with these webhooks, and then RBAC.
fn configuration(mut authorizers: Vec<Value>) -> String {
    authorizers.push(json!({"type": "RBAC", "name": "rbac"}));
    json!({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthorizationConfiguration", "authorizers": authorizers})
        .to_string()
}

#[test]
fn conditions_select_the_webhook_for_a_request() {
    let conditions = [
        json!({"expression": "request.resourceAttributes.namespace == 'kube-system'"}),
        json!({"expression": "has(request.resourceAttributes) && 'dev' in request.groups"}),
    ];
    let guard = webhook("hang", json!({"failurePolicy": "Deny", "matchConditions": conditions}));
    let file = configuration(vec![guard, webhook("permissions", json!({}))]);
    run_gates(&[("authorization-config", &file)], |test| async move {
        let (ana, clock) = (token("t-ana"), test.cluster.world.clock());
        assert_eq!(test.outcome(&ana, "GET", PODS, Value::Null).await, "200");
        // The first condition fails for a path, but the second one is false.
        assert_eq!(test.outcome(&ana, "GET", "/version", Value::Null).await, "200");
        assert_eq!(test.programs.received("/hang"), []);
        let began = clock.elapsed();
        let refused = test.outcome(&ana, "GET", "/api/v1/namespaces/kube-system/pods", Value::Null).await;
        assert_eq!(
            refused,
            "500 Internal error occurred: Post \"https://10.96.0.50/hang\": context deadline exceeded"
        );
        assert_eq!((clock.elapsed() - began).as_secs(), 3);
        assert_eq!(
            test.last_event()["annotations"],
            json!({"authorization.k8s.io/reason": "internal error"})
        );
    });
}

#[test]
fn the_failure_policy_decides_whether_rbac_is_asked() {
    let broken = json!([{"expression": "request.extra['none'][0] == 'a'"}]);
    for (path, policy, conditions, version, why) in [
        ("down", "NoOpinion", json!([]), 200, "the server is currently unable to handle the request"),
        ("down", "Deny", json!([]), 500, "the server is currently unable to handle the request"),
        ("permissions", "NoOpinion", broken.clone(), 200, "cel evaluation error: expression 'request.extra"),
        ("permissions", "Deny", broken, 500, "cel evaluation error: expression 'request.extra"),
    ] {
        let file = configuration(vec![webhook(
            path,
            json!({"failurePolicy": policy, "matchConditions": conditions}),
        )]);
        run_gates(&[("authorization-config", &file)], |test| async move {
            assert_eq!(test.send(&token("t-ana"), "GET", "/version", Value::Null).await.0, version);
            let refused = test.outcome(&token("t-ana"), "GET", PODS, Value::Null).await;
            assert!(refused.starts_with(&format!("500 Internal error occurred: {why}")), "{refused}");
            let review =
                json!({"spec": {"user": "ana", "resourceAttributes": {"verb": "list", "resource": "pods"}}});
            let review =
                test.cluster.post("/apis/authorization.k8s.io/v1/subjectaccessreviews", review).await;
            assert!(review["status"]["evaluationError"].as_str().unwrap().starts_with(why), "{review}");
            assert_eq!(review["status"]["denied"] == true, policy == "Deny");
        });
    }
}

#[test]
fn decisions_are_cached_for_their_ttl() {
    let more = json!({"authorizedTTL": "10s", "cacheUnauthorizedRequests": false});
    let file = configuration(vec![webhook("permissions", more)]);
    run_gates(&[("authorization-config", &file)], |test| async move {
        for (seconds, path, calls) in
            [(0, PODS, 1), (9, PODS, 1), (1, PODS, 2), (0, CONFIG_MAPS, 3), (0, CONFIG_MAPS, 4)]
        {
            tokio::time::sleep(Duration::from_secs(seconds)).await;
            test.send(&token("t-ana"), "GET", path, Value::Null).await;
            assert_eq!(test.programs.received("/permissions").len(), calls);
        }
    });
    let file = configuration(Vec::new());
    let error =
        parse_flags(&[("authorization-config", file.as_str()), ("authorization-mode", "RBAC")]).unwrap_err();
    assert!(
        error.starts_with("--authorization-config can not be specified when --authorization-mode"),
        "{error}"
    );
}

#[test]
fn default_bindings_are_repaired_at_the_start() {
    run_gates(&[("authorization-mode", "RBAC")], |test| async move {
        const BINDINGS: &str = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings";
        let (cluster, path) = (&test.cluster, |name: &str| format!("{BINDINGS}/system:{name}"));
        let subjects = json!([{"kind": "User", "name": "ana"}]);
        cluster.patch(&path("discovery"), json!({"subjects": subjects})).await;
        let protected = json!({"annotations": {"rbac.authorization.kubernetes.io/autoupdate": "false"}});
        cluster.patch(&path("basic-user"), json!({"metadata": protected, "subjects": subjects})).await;
        cluster.json("DELETE", &path("monitoring"), Value::Null).await;
        let role = json!({"kind": "ClusterRole", "name": "cluster-admin"});
        cluster
            .post(
                BINDINGS,
                json!({"metadata": {"name": "system:monitoring"}, "roleRef": role, "subjects": subjects}),
            )
            .await;
        let intact = cluster.get(&path("kube-dns")).await;
        let access = parse_flags(&[("authorization-mode", "RBAC")]).unwrap().access;
        let config = ServerConfig { access, ..config(&cluster.etcd) };
        cluster.world.component("restarted").run(Server::start(&cluster.world, config)).await.unwrap();
        for (name, expected) in [
            ("discovery", &["ana", "system:authenticated"][..]),
            ("basic-user", &["ana"]),
            ("monitoring", &["system:monitoring"]),
        ] {
            let binding = cluster.get(&path(name)).await;
            assert_eq!(strings_at(&binding["subjects"], "/name"), expected);
            assert_eq!(binding["roleRef"]["name"], format!("system:{name}"));
        }
        assert_eq!(cluster.get(&path("kube-dns")).await, intact);
    });
}

#[test]
fn approving_and_signing_need_a_permission_on_the_signer() {
    run_gates(&[("authorization-mode", "RBAC")], |test| async move {
        let requests = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
        let spec =
            json!({"request": manifests::REQUEST, "usages": ["client auth"], "signerName": "example.com/a"});
        test.cluster.post(requests, json!({"metadata": {"name": "a"}, "spec": spec})).await;
        let rule = |resource: &str, verb: &str, name: &str| json!({"apiGroups": ["certificates.k8s.io"], "resources": [resource], "verbs": [verb], "resourceNames": [name]});
        test.grant("dev", rule("*", "patch", "a")).await;
        let set = async |subresource: &str, types: &[&str]| {
            let conditions: Vec<Value> =
                types.iter().map(|name| json!({"type": name, "status": "True"})).collect();
            let (path, patch) =
                (format!("{requests}/a/{subresource}"), json!({"status": {"conditions": conditions}}));
            test.outcome(&token("t-ana"), "PATCH", &path, patch).await
        };
        let refused = |verb: &str| {
            format!(
                "403 certificatesigningrequests.certificates.k8s.io \"a\" is forbidden: user not permitted to {verb} \
                 requests with signerName \"example.com/a\""
            )
        };
        test.grant("dev", rule("signers", "approve", "example.com/b")).await;
        assert_eq!(set("approval", &["Approved"]).await, refused("approve"));
        test.grant("dev", rule("signers", "approve", "example.com/a")).await;
        assert_eq!(set("approval", &["Approved"]).await, "200");
        let unchanged =
            test.outcome(&token("t-ana"), "PATCH", &format!("{requests}/a/status"), json!({})).await;
        assert_eq!(unchanged, "200");
        assert_eq!(set("status", &["Approved", "Failed"]).await, refused("sign"));
        test.grant("dev", rule("signers", "sign", "example.com/*")).await;
        assert_eq!(set("status", &["Approved", "Failed"]).await, "200");
    });
}
