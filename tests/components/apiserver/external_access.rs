//! Authentication and authorization by webhooks, issuers of JSON Web Tokens, bootstrap tokens and ABAC.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use base64::Engine;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use labkit_apiserver::{Flags, StaticTokens};
use labkit_pki::{Key, token};
use labkit_sim::Seed;

use super::access_control::AccessTest;
use super::webhook_server::{CLUSTER_IP, run_with_webhooks_and_access};
use super::*;

pub(super) const ISSUER: &str = "https://10.96.0.50/issuer";
const WHO_AM_I: &str = "/apis/authentication.k8s.io/v1/selfsubjectreviews";

/// The issuer's key.
pub(super) static KEY: LazyLock<Key> = LazyLock::new(|| Key::generate(&mut Seed(1).stream("issuer")));

/// Answers reviews and serves the documents of an issuer.
pub(super) fn answer(path: &str, spec: &Value) -> Value {
    match path {
        "/tokens" => match spec["token"].as_str().unwrap() {
            "t-eve" => json!({"authenticated": true, "user": {"username": "eve", "groups": ["dev"]}}),
            "t-late" => json!({"authenticated": false, "error": "this token is no longer valid"}),
            _ => json!({"authenticated": false}),
        },
        "/permissions" => {
            let resource = &spec["resourceAttributes"];
            match (spec["user"].as_str().unwrap(), resource["verb"].as_str().unwrap_or_default()) {
                ("ana", "list") if resource["resource"] == "pods" => json!({"allowed": true}),
                ("ana", "delete") => json!({"allowed": false, "denied": true, "reason": "not on Fridays"}),
                _ => json!({"allowed": false, "reason": "no rule"}),
            }
        }
        "/issuer/.well-known/openid-configuration" => {
            json!({"issuer": ISSUER, "jwks_uri": format!("{ISSUER}/keys")})
        }
        "/issuer/keys" => {
            let point = &KEY.public()[1..];
            let [x, y] = [&point[..32], &point[32..]].map(|number| BASE64_URL_SAFE_NO_PAD.encode(number));
            json!({"keys": [{"kty": "EC", "crv": "P-256", "kid": token::key_id(&KEY), "x": x, "y": y}]})
        }
        // The API server asks each aggregated server for its document.
        openapi if openapi.starts_with("/openapi/") => json!({}),
        other => panic!("{other} is not served"),
    }
}

/// A kubeconfig for the webhook at a path.
pub(super) fn webhook(ca_bundle: &str, path: &str) -> String {
    let cluster =
        json!({"server": format!("https://{CLUSTER_IP}/{path}"), "certificate-authority-data": ca_bundle});
    json!({
        "clusters": [{"name": "hook", "cluster": cluster}], "users": [{"name": "server", "user": {}}],
        "contexts": [{"name": "c", "context": {"cluster": "hook", "user": "server"}}], "current-context": "c",
    })
    .to_string()
}

/// Runs a test with these flags and three static tokens: `t-ana`, `t-root` and `t-bob`.
fn run_with_flags<Fut: Future<Output = ()>>(
    flags: fn(&str) -> Vec<(&'static str, String)>,
    body: impl FnOnce(AccessTest) -> Fut,
) {
    let access = |ca_bundle: &str| {
        let flags: BTreeMap<String, String> =
            flags(ca_bundle).into_iter().map(|(name, value)| (name.to_owned(), value)).collect();
        let mut access = Flags::parse(&flags).unwrap().access;
        let tokens = "t-ana,ana,1,dev\nt-root,root,2,system:masters\nt-bob,bob,3\n";
        access.static_tokens = StaticTokens::parse(tokens).unwrap();
        access
    };
    run_with_webhooks_and_access(answer, access, |cluster, _| body(AccessTest { cluster }));
}

impl AccessTest {
    /// Returns the user of a token as `NAME GROUPS`, or the code of the error.
    async fn user_of(&self, token: &str) -> String {
        let (code, review) = self.send(token, "POST", WHO_AM_I, json!({})).await;
        let user = &review["status"]["userInfo"];
        match code {
            201 => {
                let groups = user["groups"].as_array().unwrap().iter().filter_map(Value::as_str);
                format!("{} {}", user["username"].as_str().unwrap(), groups.collect::<Vec<_>>().join(","))
            }
            code => code.to_string(),
        }
    }

    /// Returns why a token is rejected.
    async fn error_of(&self, token: &str) -> String {
        let review = json!({"spec": {"token": token}});
        let reviews = "/apis/authentication.k8s.io/v1/tokenreviews";
        let review = self.send_as_admin("POST", reviews, review).await;
        review["status"]["error"].as_str().unwrap_or_default().to_owned()
    }
}

#[test]
fn a_webhook_recognizes_tokens() {
    let flags = |ca: &str| vec![("authentication-token-webhook-config-file", webhook(ca, "tokens"))];
    run_with_flags(flags, |test| async move {
        assert_eq!(test.user_of("t-eve").await, "eve dev,system:authenticated");
        assert_eq!(test.user_of("t-ana").await, "ana dev,system:authenticated");
        assert_eq!(test.user_of("t-nobody").await, "401");
        assert_eq!(test.error_of("t-nobody").await, "invalid bearer token");
        assert_eq!(test.error_of("t-late").await, "this token is no longer valid");
    });
}

#[test]
fn a_webhook_judges_permissions() {
    let flags = |ca: &str| {
        vec![
            ("authorization-mode", "Webhook,RBAC".to_owned()),
            ("authorization-webhook-config-file", webhook(ca, "permissions")),
        ]
    };
    run_with_flags(flags, |test| async move {
        assert_eq!(test.send("t-ana", "GET", PODS, Value::Null).await.0, 200);
        let why =
            "User \"ana\" cannot delete resource \"pods\" in API group \"\" in the namespace \"default\"";
        let denied = format!("pods \"a\" is forbidden: {why}: not on Fridays");
        test.refuses("t-ana", "DELETE", &format!("{PODS}/a"), &denied).await;
        let why = "User \"bob\" cannot list resource \"pods\" in API group \"\" in the namespace \"default\"";
        test.refuses("t-bob", "GET", PODS, &format!("pods is forbidden: {why}: no rule")).await;
        // RBAC is asked next, and members of system:masters may do everything.
        assert_eq!(test.send("t-bob", "GET", "/version", Value::Null).await.0, 200);
        assert_eq!(test.send("t-root", "DELETE", &format!("{PODS}/a"), Value::Null).await.0, 404);
    });
}

#[test]
fn tokens_of_an_issuer_describe_their_user() {
    let flags = |ca: &str| {
        vec![
            ("oidc-issuer-url", ISSUER.to_owned()),
            ("oidc-client-id", "kubernetes".to_owned()),
            ("oidc-ca-file", String::from_utf8(BASE64_STANDARD.decode(ca).unwrap()).unwrap()),
            ("oidc-username-claim", "name".to_owned()),
            ("oidc-username-prefix", "corp:".to_owned()),
            ("oidc-groups-claim", "groups".to_owned()),
            ("oidc-signing-algs", "ES256".to_owned()),
        ]
    };
    run_with_flags(flags, |test| async move {
        let now = test.cluster.world.clock().now().as_second();
        let signed = |changes: Value| {
            let mut claims = json!({"iss": ISSUER, "aud": "kubernetes", "exp": now + 600, "name": "ana", "groups": ["dev"]});
            claims.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
            token::sign(&KEY, &claims)
        };
        let token = signed(json!({}));
        assert_eq!(test.user_of(&token).await, "corp:ana dev,system:authenticated");
        let other_claims = signed(json!({"name": "root"}));
        let forged = [token.split('.').next(), other_claims.split('.').nth(1), token.split('.').nth(2)];
        let forged = forged.map(Option::unwrap).join(".");
        let unsigned = format!(
            "{}.{}.",
            BASE64_URL_SAFE_NO_PAD.encode(r#"{"alg":"none"}"#),
            token.split('.').nth(1).unwrap()
        );
        for (token, error) in [
            (signed(json!({"aud": "shop"})), "oidc: expected audience \"kubernetes\" got [\"shop\"]"),
            (
                signed(json!({"exp": 0})),
                "oidc: token is expired (Token Expiry: 1970-01-01 00:00:00 +0000 UTC)",
            ),
            (forged, "failed to verify signature: failed to verify id token signature"),
            (unsigned, "oidc: id token signed with unsupported algorithm, expected [\"ES256\"] got \"none\""),
        ] {
            assert_eq!(test.user_of(&token).await, "401");
            assert_eq!(test.error_of(&token).await, format!("oidc: verify token: {error}"));
        }
        assert_eq!(test.error_of(&signed(json!({"iss": "https://other"}))).await, "invalid bearer token");
    });
}

#[test]
fn a_bootstrap_token_works_until_it_expires() {
    let flags = |_: &str| vec![("enable-bootstrap-token-auth", "true".to_owned())];
    run_with_flags(flags, |test| async move {
        let data = json!({
            "token-id": "abcdef", "token-secret": "0123456789abcdef", "usage-bootstrap-authentication": "true",
            "expiration": "2026-01-01T01:00:00Z",
        });
        let secret = json!({
            "metadata": {"name": "bootstrap-token-abcdef"}, "type": "bootstrap.kubernetes.io/token", "stringData": data,
        });
        test.send_as_admin("POST", "/api/v1/namespaces/kube-system/secrets", secret).await;
        let token = "abcdef.0123456789abcdef";
        let user = "system:bootstrap:abcdef system:bootstrappers,system:authenticated";
        assert_eq!(test.user_of(token).await, user);
        assert_eq!(test.user_of("abcdef.0000000000000000").await, "401");
        tokio::time::sleep(Duration::from_secs(3600)).await;
        assert_eq!(test.user_of(token).await, "401");
    });
}
