//! Access control of other servers in the cluster, which ask the API server who sent a request and whether that user may
//! send it. Counterparts: `DelegatingAuthenticationOptions`, `DelegatingAuthorizationOptions`.
//!
//! Not implemented: caches for the answers, and client certificates.

use futures::future::BoxFuture;
use http::Method;
use http::header::AUTHORIZATION;
use labkit_api::{Status, UserInfo};
use labkit_client::{Client, Request};
use serde_json::{Value, json};

use crate::endpoints::query::Query;
use crate::extensions::aggregation::{connection, proxy};

/// Returns the user of a request, if that user may send it. `client` has the server's own identity, which needs the role
/// `system:auth-delegator`.
pub fn authorize_by_reviews<'a>(
    client: &'a Client,
    request: &'a Request,
) -> BoxFuture<'a, Result<UserInfo, Status>> {
    Box::pin(async move {
        let user = authenticate(client, request).await?;
        if user.groups.iter().any(|group| group == "system:masters") {
            return Ok(user);
        }
        let asked = proxy::attributes(&user, request, &Query::parse(request.uri().query()));
        let mut spec =
            json!({"user": user.name, "uid": user.uid, "groups": user.groups, "extra": user.extra});
        match &asked.path {
            Some(path) => spec["nonResourceAttributes"] = json!({"path": path, "verb": asked.verb}),
            None => {
                spec["resourceAttributes"] = json!({
                    "verb": asked.verb, "group": asked.group, "version": asked.version, "resource": asked.resource,
                    "subresource": asked.subresource, "namespace": asked.namespace, "name": asked.name,
                });
            }
        }
        match review(client, "authorization.k8s.io/v1", "SubjectAccessReview", spec).await {
            Ok(status) if status["allowed"] == true => Ok(user),
            Ok(status) => Err(asked.forbidden(status["reason"].as_str().unwrap_or_default())),
            Err(why) => Err(Status::failure(500, "InternalError", why)),
        }
    })
}

async fn authenticate(client: &Client, request: &Request) -> Result<UserInfo, Status> {
    if let Some(user) = connection::forwarded_user(request) {
        return Ok(user);
    }
    let header = request.headers().get(AUTHORIZATION).and_then(|value| value.to_str().ok());
    let Some(token) = header.and_then(|value| value.strip_prefix("Bearer ")) else {
        return Ok(UserInfo::new("system:anonymous", &["system:unauthenticated"]));
    };
    let status = review(client, "authentication.k8s.io/v1", "TokenReview", json!({"token": token})).await;
    let status = status.ok().filter(|status| status["authenticated"] == true);
    let user = status.ok_or_else(|| Status::failure(401, "Unauthorized", "Unauthorized"))?["user"].take();
    let text = |name: &str| user[name].as_str().unwrap_or_default().to_owned();
    Ok(UserInfo {
        name: text("username"),
        uid: text("uid"),
        groups: serde_json::from_value(user["groups"].clone()).unwrap_or_default(),
        extra: serde_json::from_value(user["extra"].clone()).unwrap_or_default(),
    })
}

/// Creates a review and returns its status.
async fn review(client: &Client, version: &str, kind: &str, spec: Value) -> Result<Value, String> {
    let path = format!("/apis/{version}/{}s", kind.to_lowercase());
    let body = json!({"apiVersion": version, "kind": kind, "spec": spec});
    let (code, body) =
        client.raw(Method::POST, &path, Some(body)).await.map_err(|error| error.to_string())?;
    let body: Value = serde_json::from_slice(&body).map_err(|error| error.to_string())?;
    match code {
        201 => Ok(body["status"].clone()),
        _ => Err(body["message"].as_str().unwrap_or_default().to_owned()),
    }
}
