//! A request is repeated as the user that the API server saw, however the client authenticated.

use http::Method;
use labkit_api::UserInfo;
use labkit_cluster::client::{Body, Response};
use labkit_course::LabFolder;
use labkit_live::session::Session;
use serde_json::{Value, json};

use crate::replay::{self, check, kubectl, wait};

const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";
const BOOTSTRAP_TOKEN: (&str, &str) = ("authorization", "Bearer abcdef.0123456789abcdef");

/// A lab with the pod `web`, in which only groups have permissions.
fn lab(checks: &[&str]) -> LabFolder {
    let setup = json!([
        {"kubectl": "create secret generic bootstrap-token-abcdef -n kube-system --type=bootstrap.kubernetes.io/token \
            --from-literal=token-id=abcdef --from-literal=token-secret=0123456789abcdef \
            --from-literal=usage-bootstrap-authentication=true"},
        {"kubectl": "create clusterrolebinding groups --clusterrole=cluster-admin --group=dev \
            --group=system:bootstrappers --group=system:serviceaccounts"},
        {"kubectl": "create serviceaccount robot"},
        {"create": {"manifest": {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "web"}, "spec": {
            "nodeName": "worker1",
            "containers": [{"name": "c", "image": "nginx", "readinessProbe": {
                "exec": {"command": ["test", "-e", "/tmp/done"]}, "periodSeconds": 1,
            }}],
        }}}},
        {"wait": "10s"},
    ]);
    let cluster = "{etcd: {members: 1}, apiServer: {flags: {authorization-mode: 'Node,RBAC', enable-bootstrap-token-auth: 'true'}}, nodes: {count: 1}}";
    replay::lab(cluster, &setup.to_string(), checks)
}

/// Sends a request like an external client. `certificate` is the user of its client certificate.
async fn send(
    session: &Session,
    (method, path, body): (Method, &str, Value),
    certificate: Option<UserInfo>,
    headers: &[(&str, &str)],
) -> Response {
    let mut request =
        http::Request::builder().method(method).uri(path).header("content-type", "application/json");
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    if let Some(user) = certificate {
        request = request.extension(user);
    }
    let body = if body.is_null() { String::new() } else { body.to_string() };
    kubectl(session).forward(request.body(body.into()).unwrap()).await.unwrap()
}

/// Creates a ConfigMap, and returns the status code.
async fn create(
    session: &Session,
    name: &str,
    certificate: Option<UserInfo>,
    headers: &[(&str, &str)],
) -> u16 {
    let body = json!({"metadata": {"name": name, "labels": {"made": ""}}});
    send(session, (Method::POST, CONFIG_MAPS, body), certificate, headers).await.status().as_u16()
}

#[test]
fn a_write_is_repeated_with_the_whole_identity() {
    let lab = lab(&["has: {of: {kind: ConfigMap, labelSelector: made}, count: 5}"]);
    let submission = check(&lab, async |session| {
        let tokens = "/api/v1/namespaces/default/serviceaccounts/robot/token";
        let (_, issued) =
            kubectl(session).raw(Method::POST, tokens, Some(json!({"spec": {}}))).await.unwrap();
        let issued: Value = serde_json::from_slice(&issued).unwrap();
        let token = format!("Bearer {}", issued["status"]["token"].as_str().unwrap());
        let impersonation = [
            BOOTSTRAP_TOKEN,
            ("impersonate-user", "bob"),
            ("impersonate-group", "dev"),
            ("impersonate-uid", "7"),
            ("impersonate-extra-scopes", "view"),
        ];
        let admin = |group| Some(UserInfo::new("kubernetes-admin", &[group]));
        assert_eq!(create(session, "a", None, &[BOOTSTRAP_TOKEN]).await, 201);
        assert_eq!(create(session, "b", None, &impersonation).await, 201);
        assert_eq!(create(session, "c", admin("dev"), &[]).await, 201);
        assert_eq!(create(session, "d", admin("system:masters"), &[]).await, 201);
        assert_eq!(create(session, "e", None, &[("authorization", &token)]).await, 201);
    });
    let recorded: Vec<Value> = submission.steps.iter().map(|step| json!(step.identity)).collect();
    let expected = [
        json!({"user": "system:bootstrap:abcdef", "groups": ["system:bootstrappers"]}),
        json!({"user": "bob", "groups": ["dev"], "uid": "7", "extra": {"scopes": ["view"]}, "impersonatedBy": "system:bootstrap:abcdef"}),
        json!({"user": "kubernetes-admin", "groups": ["dev"]}),
        Value::Null,
    ];
    assert_eq!(recorded[..4], expected);
    assert!(recorded[4]["user"] == "system:serviceaccount:default:robot" && recorded[4]["uid"].is_string());
}

#[test]
fn reads_and_streams_are_repeated_as_the_user_of_their_token() {
    let checks = [
        "condition: {of: {kind: Pod, name: web}, type: Ready}",
        "requests: {by: 'system:bootstrap:abcdef', verb: list, resource: configmaps, code: 200}",
        "requests: {verb: list, resource: secrets, code: 200}",
    ];
    check(&lab(&checks), async |session| {
        for path in [CONFIG_MAPS, "/api/v1/secrets"] {
            let response = send(session, (Method::GET, path, Value::Null), None, &[BOOTSTRAP_TOKEN]).await;
            assert_eq!(response.status(), 200);
        }
        let exec = "/api/v1/namespaces/default/pods/web/exec?command=touch&command=/tmp/done&stdout=true";
        let headers = [
            BOOTSTRAP_TOKEN,
            ("connection", "Upgrade"),
            ("upgrade", "websocket"),
            ("sec-websocket-protocol", "v5.channel.k8s.io"),
        ];
        let stream = send(session, (Method::GET, exec, Value::Null), None, &headers).await;
        assert!(matches!(stream.body(), Body::Upgraded(_)));
        wait(5).await;
    });
}

#[test]
fn a_refused_impersonation_is_refused_again() {
    let checks = [
        "requests: {verb: create, code: 403}",
        "has: {of: {kind: ConfigMap, labelSelector: made}, count: 0}",
    ];
    check(&lab(&checks), async |session| {
        let headers = [("impersonate-user", "bob"), ("impersonate-group", "dev")];
        assert_eq!(create(session, "a", Some(UserInfo::new("eve", &[])), &headers).await, 403);
    });
}

#[test]
fn an_impersonated_request_counts_for_the_user_who_signed_in() {
    let lab = lab(&[
        "requests: {by: jane, is: 0}",
        "requests: {by: 'system:bootstrap:abcdef', verb: create, code: 201}",
    ]);
    check(&lab, async |session| {
        let jane = [BOOTSTRAP_TOKEN, ("impersonate-user", "jane"), ("impersonate-group", "dev")];
        assert_eq!(create(session, "a", None, &jane).await, 201);
    });
}
