//! Front proxies, and credentials that are wrong or forged.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use labkit_pki::{Authority, LeafSpec, Usage};

use super::external_access::{ISSUER, KEY};
use super::gates::{Credential, FRONT_PROXY, GateTest, certificate, run_gates, token};
use super::*;

const PUBLISHED: &str = "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication";

fn run<Fut: Future<Output = ()>>(more: &[(&str, &str)], body: impl FnOnce(GateTest) -> Fut) {
    run_gates(&[&FRONT_PROXY[..], &[("authorization-mode", "RBAC")], more].concat(), body);
}

impl GateTest {
    fn proxy(&self) -> Credential {
        certificate(&self.proxy_ca, "front-proxy-client", "x")
    }

    /// Returns the user that the audit log has for a request.
    async fn user(&self, who: &Credential) -> Value {
        assert_eq!(self.outcome(who, "GET", "/version", Value::Null).await, "200");
        self.last_event()["user"].take()
    }

    /// Checks that a request gets 401 as a Status, and an audit event. Returns the message.
    async fn rejects(&self, who: &Credential) -> String {
        let (code, status) = self.send(who, "GET", "/version", Value::Null).await;
        assert_eq!(
            (code, &status["kind"], &status["reason"]),
            (401, &json!("Status"), &json!("Unauthorized")),
            "{who:?}"
        );
        assert_eq!(self.last_event()["responseStatus"]["code"], 401);
        status["message"].as_str().unwrap().to_owned()
    }

    async fn service_account_token(&self) -> String {
        let accounts = "/api/v1/namespaces/default/serviceaccounts";
        self.cluster.post(accounts, json!({"metadata": {"name": "robot"}})).await;
        let issued = self.cluster.post(&format!("{accounts}/robot/token"), json!({"spec": {}})).await;
        issued["status"]["token"].as_str().unwrap().to_owned()
    }
}

#[test]
fn a_front_proxy_names_the_user() {
    run(&[], |test| async move {
        let pat = test.proxy().with("x-remote-user", "pat").with("x-remote-uid", "7");
        let pat = pat.with("x-remote-group", "ops").with("x-remote-group", "운영");
        let pat = pat
            .with("x-remote-extra-example.com%2fscope", "a")
            .with("x-remote-extra-example.com%2fscope", "b");
        let expected = json!({
            "username": "pat", "uid": "7", "groups": ["ops", "운영", "system:authenticated"],
            "extra": {"example.com/scope": ["a", "b"]},
        });
        assert_eq!(test.user(&pat).await, expected);
        assert_eq!(test.user(&pat.with("x-login", "first")).await["username"], "first");
        // The proxy's certificate is not that of a user, but a token may pass the proxy.
        test.rejects(&test.proxy()).await;
        assert_eq!(test.user(&test.proxy().with("authorization", "Bearer t-ana")).await["username"], "ana");
        test.rejects(&certificate(&test.proxy_ca, "other", "x").with("x-remote-user", "pat")).await;
        let data = &test.cluster.get(PUBLISHED).await["data"];
        assert_eq!(data["requestheader-client-ca-file"], test.proxy_ca.cert_pem());
        assert_eq!(data["requestheader-username-headers"], r#"["X-Login","X-Remote-User"]"#);
    });
}

#[test]
fn the_authority_of_users_signs_proxies_only_if_they_are_named() {
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let [users, proxies] = ["users", "proxies"].map(|name| labkit_pki::Authority::new(&world, name));
        let check = |signer: &labkit_pki::Authority, names: &str| {
            let flags =
                [("requestheader-client-ca-file", signer.cert_pem()), ("requestheader-allowed-names", names)];
            parse_flags(&flags).unwrap().access.check_client_authorities(users.cert_pem())
        };
        assert!(check(&users, "").unwrap_err().contains("overlapping certificates"));
        assert_eq!((check(&users, "proxy"), check(&proxies, "")), (Ok(()), Ok(())));
    });
}

#[test]
fn without_the_flags_no_proxy_is_trusted_and_nothing_is_published() {
    run_gates(&[], |test| async move {
        test.rejects(&test.proxy().with("x-remote-user", "pat")).await;
        assert_eq!(test.cluster.json("GET", PUBLISHED, Value::Null).await.0, 404);
    });
}

#[test]
fn headers_of_a_stranger_are_ignored_and_not_passed_on() {
    run(&[], |test| async move {
        let smuggle = |who: Credential| {
            let headers = ["x-login", "x-remote-user", "x-remote-uid", "x-remote-group", "x-remote-extra-a"];
            headers.into_iter().fold(who, |who, header| who.with(header, "mallory"))
        };
        for (who, name) in [
            (Credential::default(), "system:anonymous"),
            (token("t-ana"), "ana"),
            (certificate(&test.client_ca, "front-proxy-client", "x"), "front-proxy-client"),
        ] {
            let user = test.user(&smuggle(who)).await;
            assert!(user["username"] == name && !user.to_string().contains("mallory"), "{user}");
        }
        let spec = json!({
            "group": "a.example.com", "version": "v1", "groupPriorityMinimum": 1, "versionPriority": 1,
            "insecureSkipTLSVerify": true, "service": {"namespace": "default", "name": "hook"},
        });
        let api = json!({"metadata": {"name": "v1.a.example.com"}, "spec": spec});
        test.cluster.post("/apis/apiregistration.k8s.io/v1/apiservices", api).await;
        tokio::time::sleep(Duration::from_secs(5)).await;
        let who = smuggle(token("t-root")).with("impersonate-user", "ana").with("x-own", "1");
        let (_, echo) = test.send(&who, "GET", "/apis/a.example.com/v1", Value::Null).await;
        let headers = echo["headers"].as_str().unwrap();
        let has = |part: &str| headers.contains(part);
        assert!(has("x-own") && !has("mallory") && !has("t-root") && !has("impersonate"), "{headers}");
    });
}

#[test]
fn impersonation_headers_are_never_ignored() {
    run(&[], |test| async move {
        let refused =
            test.outcome(&token("t-ana").with("impersonate-user", "root"), "GET", PODS, Value::Null).await;
        assert!(
            refused.starts_with("403 users \"root\" is forbidden: User \"ana\" cannot impersonate"),
            "{refused}"
        );
        assert_eq!(test.last_event()["responseStatus"]["code"], 403);
        let refused =
            test.outcome(&token("t-root").with("impersonate-user", "민수"), "GET", PODS, Value::Null).await;
        assert!(refused.starts_with("403 pods is forbidden: User \"민수\" cannot list"), "{refused}");
    });
}

#[test]
fn wrong_certificates_get_a_status_and_an_audit_event() {
    run(&[], |test| async move {
        let (world, own) = (&test.cluster.world, &test.client_ca);
        let issue = |spec: LeafSpec| own.issue(&LeafSpec { common_name: "ana".to_owned(), ..spec }).cert_pem;
        let day = |days: i64| world.clock().now() + labkit_sim::SignedDuration::from_hours(24 * days);
        let valid = issue(LeafSpec::default());
        let lines: Vec<&str> = valid.lines().collect();
        for pem in [
            issue(LeafSpec { validity: Some((day(-2), day(-1))), ..LeafSpec::default() }),
            issue(LeafSpec { validity: Some((day(1), day(2))), ..LeafSpec::default() }),
            issue(LeafSpec { usage: Usage::Server, ..LeafSpec::default() }),
            // This authority has the name of the cluster's, but another key.
            Authority::replacement(world, "kubernetes").issue(&LeafSpec::new("ana")).cert_pem,
            [&lines[..3], &lines[lines.len() - 1..]].concat().join("\n"),
            "-----BEGIN CERTIFICATE-----\nbm90aGluZw==\n-----END CERTIFICATE-----".to_owned(),
        ] {
            let who = Credential { certificate: Some(pem), headers: Vec::new() };
            assert_eq!(test.rejects(&who).await, "Unauthorized");
            test.rejects(&who.with("x-remote-user", "pat")).await;
        }
        let who = Credential { certificate: Some(valid), headers: Vec::new() };
        assert_eq!(test.user(&who).await["username"], "ana");
    });
}

#[test]
fn forged_tokens_get_a_status_and_an_audit_event() {
    let oidc = [
        ("oidc-issuer-url", ISSUER),
        ("oidc-client-id", "kubernetes"),
        ("oidc-ca-file", ""),
        ("oidc-signing-algs", "ES256"),
    ];
    run(&oidc, |test| async move {
        let expires = test.cluster.world.clock().now().as_second() + 600;
        let claims = json!({"iss": ISSUER, "aud": "kubernetes", "exp": expires, "sub": "oli"});
        let foreign_key = labkit_pki::Key::generate(&mut labkit_sim::Seed(1).stream("foreign"));
        for valid in [test.service_account_token().await, labkit_pki::token::sign(&KEY, &claims)] {
            test.user(&token(&valid)).await;
            let [_, claims, signature] = valid.split('.').collect::<Vec<_>>()[..] else { panic!("{valid}") };
            let header = |text: &str| BASE64_URL_SAFE_NO_PAD.encode(text);
            let decoded = serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(claims).unwrap()).unwrap();
            for forged in [
                format!("{}.{claims}.", header(r#"{"alg":"none"}"#)),
                format!("{}.{claims}.{signature}", header(r#"{"alg":"ES256","kid":"foreign"}"#)),
                format!("{}.{claims}.{signature}", header("[]")),
                labkit_pki::token::sign(&foreign_key, &decoded),
                format!("{valid}é"),
            ] {
                assert_eq!(test.rejects(&token(&forged)).await, "Unauthorized");
            }
        }
    });
}

#[test]
fn a_token_expires_by_fast_forward() {
    run(&[], |test| async move {
        let (who, clock) = (token(&test.service_account_token().await), test.cluster.world.clock());
        clock.fast_forward(Duration::from_secs(3590)).await;
        assert_eq!(test.user(&who).await["username"], "system:serviceaccount:default:robot");
        clock.fast_forward(Duration::from_secs(10)).await;
        test.rejects(&who).await;
    });
}

#[test]
fn basic_authentication_is_refused_with_the_reason() {
    const WHY: &str = "Kubernetes 1.19 removed basic authentication; use a client certificate or a token";
    run(&[], |test| async move {
        let who = Credential::default().with("authorization", "Basic YW5hOnNlY3JldA==");
        assert_eq!(test.rejects(&who).await, format!("Unauthorized: {WHY}"));
    });
    let error = parse_flags(&[("basic-auth-file", "users.csv")]).unwrap_err();
    assert_eq!(error, format!("unknown flag: --basic-auth-file: {WHY}"));
}

#[test]
fn errors_about_a_kubeconfig_do_not_show_its_token() {
    let kubeconfig = "{current-context: c, contexts: [{name: c, context: {cluster: c, user: u}}], \
        clusters: [{name: c, cluster: {server: 'http://a'}}], users: [{name: u, user: {token: hunter2}}]}";
    let webhook = json!({"connectionInfo": {"type": "KubeConfigFile", "kubeConfigFile": kubeconfig}});
    let file = json!({
        "apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthorizationConfiguration",
        "authorizers": [{"type": "Webhook", "name": "a", "webhook": webhook}],
    });
    for (flag, text) in [
        ("authentication-token-webhook-config-file", kubeconfig),
        ("authorization-webhook-config-file", kubeconfig),
        ("audit-webhook-config-file", kubeconfig),
        ("authorization-config", &file.to_string()),
    ] {
        let error = parse_flags(&[(flag, text)]).unwrap_err();
        assert!(error.contains("is not an https:// URL") && !error.contains("hunter2"), "{error}");
    }
}
