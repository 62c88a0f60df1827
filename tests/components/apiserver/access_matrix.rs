//! Every kind of credential with every authorization mode, and random sets of RBAC objects.

use labkit_sim::Seed;
use rand::Rng;
use rand::seq::SliceRandom;

use super::external_access::{ISSUER, KEY};
use super::gates::{Credential, FRONT_PROXY, GateTest, certificate, kubeconfig, run_gates, token};
use super::*;

const MODES: [&str; 6] = ["AlwaysAllow", "AlwaysDeny", "Node", "RBAC", "ABAC", "Webhook"];

/// A row for each credential, a word for each of [`MODES`], and a letter for each of [`REQUESTS`]: `.` is allowed, `U` is
/// 401, and all others are 403 with one of [`REASONS`].
const MATRIX: &str = "
    system:node:worker1                 ...... EEEEEE -SWN.. .----- .PPPPP RRRRRR
    ana                                 ...... EEEEEE ------ ..---- ..PPPP R.RRFR
    system:serviceaccount:default:robot ...... EEEEEE ------ .-..-- .PPPPP RRRRRR
    system:bootstrap:abcdef             ...... EEEEEE ------ .----. .PPPPP RRRRRR
    corp:oli                            ...... EEEEEE ------ .---.- .....P RRRRRR
    eve                                 ...... EEEEEE ------ ..---- ..PPPP RRRRRR
    pat                                 ...... EEEEEE ------ ...... .PPPP. RRRRRR
    system:anonymous                    UUUUUU EEEEEE ------ .----- PPPPPP RRRRRR";

/// Method, path, the code if it is allowed, and the message if it is not.
const REQUESTS: [(&str, &str, u16, &str); 6] = [
    ("GET", "/version", 200, r#"forbidden: User "WHO" cannot get path "/version""#),
    (
        "GET",
        PODS,
        200,
        r#"pods is forbidden: User "WHO" cannot list resource "pods" in API group "" in the namespace "default""#,
    ),
    (
        "POST",
        CONFIG_MAPS,
        201,
        r#"configmaps is forbidden: User "WHO" cannot create resource "configmaps" in API group "" in the namespace "default""#,
    ),
    (
        "GET",
        "/api/v1/namespaces/default/secrets/s",
        200,
        r#"secrets "s" is forbidden: User "WHO" cannot get resource "secrets" in API group "" in the namespace "default""#,
    ),
    (
        "DELETE",
        "/api/v1/namespaces/default/pods/p?dryRun=All",
        200,
        r#"pods "p" is forbidden: User "WHO" cannot delete resource "pods" in API group "" in the namespace "default""#,
    ),
    (
        "GET",
        "/api/v1/nodes/worker1",
        200,
        r#"nodes "worker1" is forbidden: User "WHO" cannot get resource "nodes" in API group "" at the cluster scope"#,
    ),
];

const REASONS: [(char, &str); 8] = [
    ('-', ""),
    ('E', ": Everything is forbidden."),
    ('S', ": can only list/watch pods with spec.nodeName field selector"),
    ('W', ": can only read resources of this type"),
    ('N', ": no relationship found between node 'worker1' and this object"),
    ('P', ": No policy matched."),
    ('R', ": no rule"),
    ('F', ": not on Fridays"),
];

const ABAC_POLICIES: [&str; 4] = [
    r#""user": "*", "nonResourcePath": "/version", "readonly": true"#,
    r#""group": "dev", "namespace": "default", "resource": "pods", "readonly": true"#,
    r#""user": "corp:oli", "namespace": "default", "resource": "*""#,
    r#""group": "ops", "resource": "nodes""#,
];

/// Creates the objects and roles of the matrix. Returns the credentials of its rows: certificate, static token, token of
/// a service account, bootstrap token, OpenID Connect, token of a webhook, front proxy, and none.
async fn prepare(test: &GateTest) -> [Credential; 8] {
    let (cluster, core) = (&test.cluster, "/api/v1/namespaces");
    let named = |name: &str| json!({"metadata": {"name": name}});
    cluster.post(PODS, pod("p")).await;
    cluster.post("/api/v1/nodes", named("worker1")).await;
    cluster.post(&format!("{core}/default/secrets"), named("s")).await;
    cluster.post(&format!("{core}/default/serviceaccounts"), named("robot")).await;
    let issued =
        cluster.post(&format!("{core}/default/serviceaccounts/robot/token"), json!({"spec": {}})).await;
    let secret = json!({
        "metadata": {"name": "bootstrap-token-abcdef"}, "type": "bootstrap.kubernetes.io/token",
        "stringData": {"token-id": "abcdef", "token-secret": "0123456789abcdef", "usage-bootstrap-authentication": "true"},
    });
    cluster.post(&format!("{core}/kube-system/secrets"), secret).await;
    for (group, verb, resource) in [
        ("dev", "list", "pods"),
        ("system:serviceaccounts", "create", "configmaps"),
        ("system:serviceaccounts", "get", "secrets"),
        ("system:bootstrappers", "get", "nodes"),
        ("cleaners", "delete", "pods"),
        ("ops", "*", "*"),
    ] {
        test.grant(group, json!({"apiGroups": [""], "resources": [resource], "verbs": [verb]})).await;
    }
    let expires = cluster.world.clock().now().as_second() + 600;
    let claims =
        json!({"iss": ISSUER, "aud": "kubernetes", "exp": expires, "sub": "oli", "groups": ["cleaners"]});
    [
        certificate(&test.client_ca, "system:node:worker1", "system:nodes"),
        token("t-ana"),
        token(issued["status"]["token"].as_str().unwrap()),
        token("abcdef.0123456789abcdef"),
        token(&labkit_pki::token::sign(&KEY, &claims)),
        token("t-eve"),
        certificate(&test.proxy_ca, "front-proxy-client", "x")
            .with("x-remote-user", "pat")
            .with("x-remote-group", "ops"),
        Credential::default(),
    ]
}

#[test]
fn each_credential_in_each_mode_gets_upstreams_answer() {
    let policy = |spec| {
        format!(
            r#"{{"apiVersion": "abac.authorization.kubernetes.io/v1beta1", "kind": "Policy", "spec": {{{spec}}}}}"#
        )
    };
    let (policies, tokens, permissions) =
        (ABAC_POLICIES.map(policy).join("\n"), kubeconfig("tokens"), kubeconfig("permissions"));
    for (column, mode) in MODES.into_iter().enumerate() {
        let mut flags = vec![
            ("authorization-mode", mode),
            ("enable-bootstrap-token-auth", "true"),
            ("authentication-token-webhook-config-file", &tokens),
            ("oidc-issuer-url", ISSUER),
            ("oidc-client-id", "kubernetes"),
            ("oidc-ca-file", ""),
            ("oidc-username-prefix", "corp:"),
            ("oidc-groups-claim", "groups"),
            ("oidc-signing-algs", "ES256"),
        ];
        flags.extend(FRONT_PROXY);
        flags.extend((mode == "ABAC").then_some(("authorization-policy-file", policies.as_str())));
        flags.extend(
            (mode == "Webhook").then_some(("authorization-webhook-config-file", permissions.as_str())),
        );
        run_gates(&flags, |test| async move {
            let (credentials, mut cells) = (prepare(&test).await, 0);
            for (credential, row) in credentials.iter().zip(MATRIX.trim().lines()) {
                let words: Vec<&str> = row.split_whitespace().collect();
                for (letter, (method, path, code, message)) in words[column + 1].chars().zip(REQUESTS) {
                    let expected = match REASONS.iter().find(|(own, _)| *own == letter) {
                        Some((_, reason)) => format!("403 {}{reason}", message.replace("WHO", words[0])),
                        None if letter == 'U' => "401 Unauthorized".to_owned(),
                        None => code.to_string(),
                    };
                    let body = if method == "POST" {
                        json!({"metadata": {"generateName": "a"}})
                    } else {
                        Value::Null
                    };
                    let found = test.outcome(credential, method, path, body).await;
                    assert_eq!(found, expected, "{mode}: {} {method} {path}", words[0]);
                    cells += 1;
                }
            }
            assert_eq!(cells, 8 * 6);
        });
    }
}

/// A request, in the terms of RBAC. `resource` may have a subresource.
#[derive(Debug)]
struct Asked {
    user: &'static str,
    user_group: &'static str,
    verb: &'static str,
    group: &'static str,
    resource: &'static str,
    namespace: &'static str,
    name: &'static str,
}

/// RBAC as its documentation describes it. `objects` has roles and bindings of all four kinds.
fn naive_allows(objects: &[Value], asked: &Asked) -> bool {
    let items = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let has = |list: &Value, wanted: &str| items(list).iter().any(|item| item == wanted || item == "*");
    let is_subject = |subject: &Value| match subject["kind"].as_str().unwrap() {
        "User" => subject["name"] == asked.user,
        "Group" => subject["name"] == asked.user_group,
        _ => asked.user == format!("system:serviceaccount:{}:robot", subject["namespace"].as_str().unwrap()),
    };
    let allows = |rule: &Value| {
        let any_parent = asked.resource.split_once('/').map(|(_, subresource)| format!("*/{subresource}"));
        let names = items(&rule["resourceNames"]);
        has(&rule["verbs"], asked.verb)
            && has(&rule["apiGroups"], asked.group)
            && (has(&rule["resources"], asked.resource)
                || any_parent.is_some_and(|own| has(&rule["resources"], &own)))
            && (names.is_empty() || names.contains(&json!(asked.name)))
    };
    objects.iter().any(|binding| {
        let namespace = &binding["metadata"]["namespace"];
        let is_its_role = |role: &&Value| {
            role["kind"] == binding["roleRef"]["kind"]
                && role["metadata"]["name"] == binding["roleRef"]["name"]
                && (role["kind"] == "ClusterRole" || role["metadata"]["namespace"] == *namespace)
        };
        (namespace.is_null() || namespace == asked.namespace)
            && items(&binding["subjects"]).iter().any(is_subject)
            && objects.iter().filter(is_its_role).any(|role| items(&role["rules"]).iter().any(allows))
    })
}

const USERS: [&str; 3] = ["ana", "bo", "system:serviceaccount:default:robot"];
const GROUPS: [&str; 2] = ["dev", "ops"];
const NAMESPACES: [&str; 2] = ["default", "kube-public"];
const VERBS: [&str; 5] = ["get", "list", "create", "patch", "delete"];

fn pick(rng: &mut labkit_sim::Rng, choices: &[&'static str]) -> &'static str {
    choices.choose(rng).unwrap()
}

/// Returns two objects of each kind and namespace. The role `c`, which a binding may name, does not exist.
fn random_objects(rng: &mut labkit_sim::Rng) -> Vec<Value> {
    let rule = |rng: &mut labkit_sim::Rng| {
        let resources = ["configmaps", "secrets", "deployments", "deployments/scale", "*/scale", "*"];
        json!({
            "verbs": [pick(rng, &VERBS), pick(rng, &["create", "watch", "*"])],
            "apiGroups": [pick(rng, &["", "", "apps", "*"])],
            "resources": [pick(rng, &resources), pick(rng, &resources)],
            "resourceNames": if rng.gen_bool(0.3) { vec!["x"] } else { vec![] },
        })
    };
    let mut objects = Vec::new();
    for (namespace, name) in
        [None, Some(NAMESPACES[0]), Some(NAMESPACES[1])].into_iter().flat_map(|at| [(at, "a"), (at, "b")])
    {
        let metadata = json!({"name": name, "namespace": namespace});
        let kind = if namespace.is_some() { "Role" } else { "ClusterRole" };
        objects.push(json!({"kind": kind, "metadata": metadata, "rules": [rule(rng), rule(rng)]}));
        let subject = match rng.gen_range(0..3) {
            0 => json!({"kind": "User", "name": pick(rng, &["ana", "bo", "dev"])}),
            1 => json!({"kind": "Group", "name": pick(rng, &["dev", "ops", "ana"])}),
            _ => json!({"kind": "ServiceAccount", "name": "robot", "namespace": pick(rng, &NAMESPACES)}),
        };
        let role =
            json!({"kind": pick(rng, &[kind, "ClusterRole"]), "name": pick(rng, &["a", "a", "b", "b", "c"])});
        objects.push(json!({"kind": format!("{kind}Binding"), "metadata": metadata, "subjects": [subject], "roleRef": role}));
    }
    objects
}

fn random_request(rng: &mut labkit_sim::Rng) -> Asked {
    let resource = pick(rng, &["configmaps", "secrets", "deployments", "deployments/scale"]);
    let verb = if resource.contains('/') { pick(rng, &["get", "patch"]) } else { pick(rng, &VERBS) };
    Asked {
        user: pick(rng, &USERS),
        user_group: pick(rng, &GROUPS),
        verb,
        group: if resource.starts_with("deployments") { "apps" } else { "" },
        resource,
        namespace: if verb == "list" && rng.gen_bool(0.5) { "" } else { pick(rng, &NAMESPACES) },
        name: if matches!(verb, "list" | "create") { "" } else { pick(rng, &["x", "y"]) },
    }
}

fn path(prefix: &str, namespace: &str, rest: &[&str]) -> String {
    let scope = if namespace.is_empty() { String::new() } else { format!("namespaces/{namespace}") };
    let parts = [prefix, scope.as_str()].into_iter().chain(rest.iter().copied());
    parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join("/")
}

/// Sends the request as its user, and returns the code. An allowed write changes the store if its object exists.
async fn send(test: &GateTest, asked: &Asked, nonce: u32) -> u16 {
    let (resource, subresource) = asked.resource.split_once('/').unwrap_or((asked.resource, ""));
    let prefix = if asked.group.is_empty() { "/api/v1" } else { "/apis/apps/v1" };
    let name = ["x", "y"][nonce as usize % 2];
    let (method, body) = match asked.verb {
        "create" if resource == "deployments" => ("POST", deployment(name)),
        "create" => ("POST", json!({"metadata": {"name": name}})),
        "patch" => ("PATCH", json!({"metadata": {"labels": {"nonce": nonce.to_string()}}})),
        "delete" => ("DELETE", Value::Null),
        _ => ("GET", Value::Null),
    };
    let who =
        token("t-root").with("impersonate-user", asked.user).with("impersonate-group", asked.user_group);
    test.send(&who, method, &path(prefix, asked.namespace, &[resource, asked.name, subresource]), body)
        .await
        .0
}

#[test]
fn rbac_agrees_with_a_naive_evaluator_and_refused_requests_write_nothing() {
    run_gates(&[("authorization-mode", "RBAC")], |test| async move {
        let etcd = test.cluster.etcd.client("test");
        let revision =
            async || etcd.range(labkit_etcd::RangeRequest::prefix("/none")).await.unwrap().header.revision;
        let collection = |object: &Value| {
            let plural = format!("{}s", object["kind"].as_str().unwrap().to_lowercase());
            let namespace = object["metadata"]["namespace"].as_str().unwrap_or_default();
            path("/apis/rbac.authorization.k8s.io/v1", namespace, &[&plural])
        };
        let (mut refused, mut written) = (0, 0);
        for seed in 0..20 {
            let mut rng = Seed(seed).stream("rbac");
            let objects = random_objects(&mut rng);
            for object in &objects {
                test.cluster.post(&collection(object), object.clone()).await;
            }
            tokio::time::sleep(Duration::from_secs(1)).await;
            for _ in 0..50 {
                let (asked, before) = (random_request(&mut rng), revision().await);
                let code = send(&test, &asked, rng.gen_range(0..1000)).await;
                assert_eq!(
                    code != 403,
                    naive_allows(&objects, &asked),
                    "{code} for {asked:?} with {}",
                    json!(objects)
                );
                let has_written = revision().await != before;
                assert!(code < 400 || !has_written, "{code} for {asked:?}");
                refused += u32::from(code == 403);
                written += u32::from(has_written);
            }
            for object in &objects {
                let path = format!("{}/{}", collection(object), object["metadata"]["name"].as_str().unwrap());
                assert_eq!(test.cluster.json("DELETE", &path, Value::Null).await.0, 200);
            }
        }
        assert!(refused > 300 && written > 20, "both cases are covered: {refused}, {written}");
    });
}
