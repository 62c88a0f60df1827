//! Checks the token of a request with a TokenReview, and its permission with SubjectAccessReviews, unless the
//! configuration allows more. Counterpart: `pkg/kubelet/server/auth.go`.

use http::Method;
use http::header::AUTHORIZATION;
use labkit_client::{Client, Request};
use serde_json::{Value, json};

use crate::config::NodeConfig;

/// Returns the status code and the text for a request that is refused.
pub(super) async fn check(
    client: &Client,
    config: &NodeConfig,
    request: &Request,
    path: &str,
) -> Result<(), (u16, String)> {
    let user = if config.allows_anonymous && !request.headers().contains_key(AUTHORIZATION) {
        json!({"username": "system:anonymous", "groups": ["system:unauthenticated"]})
    } else {
        authenticate(client, request).await.ok_or_else(|| (401, "Unauthorized".to_owned()))?
    };
    if config.always_allows {
        return Ok(());
    }
    let verb = match *request.method() {
        Method::GET => "get",
        Method::POST => "create",
        Method::PUT => "update",
        Method::PATCH => "patch",
        Method::DELETE => "delete",
        _ => "",
    };
    let about =
        format!("user={}, verb={verb}, resource=nodes", user["username"].as_str().unwrap_or_default());
    let subresources = subresources(path);
    for subresource in subresources {
        let spec = json!({
            "user": user["username"], "uid": user["uid"], "groups": user["groups"], "extra": user["extra"],
            "resourceAttributes": {
                "verb": verb, "version": "v1", "resource": "nodes", "subresource": subresource, "name": config.name,
            },
        });
        match review(client, "authorization.k8s.io/v1", "SubjectAccessReview", spec).await {
            None => return Err((500, format!("Authorization error ({about}, subresource={subresource})"))),
            Some(status) if status["allowed"] == true => return Ok(()),
            Some(_) => {}
        }
    }
    Err((403, format!("Forbidden ({about}, subresource(s)=[{}])\n", subresources.join(" "))))
}

/// Returns the user of the request's bearer token.
async fn authenticate(client: &Client, request: &Request) -> Option<Value> {
    let (scheme, token) = request.headers().get(AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
    if !scheme.eq_ignore_ascii_case("bearer") {
        return None;
    }
    let status =
        review(client, "authentication.k8s.io/v1", "TokenReview", json!({"token": token.trim()})).await?;
    (status["authenticated"] == true).then(|| status["user"].clone())
}

/// Creates a review and returns its status.
async fn review(client: &Client, version: &str, kind: &str, spec: Value) -> Option<Value> {
    let target = format!("/apis/{version}/{}s", kind.to_lowercase());
    let review = json!({"apiVersion": version, "kind": kind, "spec": spec});
    let (_, body) =
        client.raw(Method::POST, &target, Some(review)).await.ok().filter(|(code, _)| *code < 300)?;
    serde_json::from_slice::<Value>(&body).ok()?.get("status").cloned()
}

/// Returns the subresources of `nodes` that give access to a path. A permission for one of them is enough.
fn subresources(path: &str) -> &'static [&'static str] {
    match path.split('/').nth(1).unwrap_or_default() {
        "pods" => &["pods", "proxy"],
        "healthz" => &["healthz", "proxy"],
        "configz" => &["configz", "proxy"],
        "stats" => &["stats"],
        "metrics" => &["metrics"],
        "logs" => &["log"],
        _ => &["proxy"],
    }
}
