//! The HTTPS ports of the controller manager and the scheduler: their health and their metrics. Counterparts:
//! `k8s.io/controller-manager/app/serve.go`, delegated authentication and authorization.

use bytes::Bytes;
use http::{Method, Request, Response};
use labkit_api::Status;
use labkit_client::Client;
use labkit_network::{ConnectError, Message, Reply};
use serde_json::{Value, json};

/// The paths that need no permission: the default of `--authorization-always-allow-paths`.
const HEALTH_PATHS: [&str; 3] = ["/healthz", "/livez", "/readyz"];
const TEXT: &str = "text/plain; charset=utf-8";

/// Answers a message. `client` is that of the component, with its metrics.
pub(super) async fn answer(client: Client, message: Message) -> Result<Reply, ConnectError> {
    let request = match message {
        Message::Connect => return Ok(Reply::Connected),
        Message::Http { request, has_tls: true } => request,
        Message::Http { .. } => {
            return Ok(reply(400, TEXT, "Client sent an HTTP request to an HTTPS server.\n".to_owned()));
        }
        Message::Text(_) => return Err(ConnectError::Reset),
        _ => return Err(ConnectError::Refused),
    };
    let path = request.uri().path();
    if HEALTH_PATHS.contains(&path) {
        return Ok(reply(200, TEXT, "ok".to_owned()));
    }
    Ok(match authorize(&client, &request).await {
        Err(status) => reply(status.code, "application/json", format!("{:#}", json!(status))),
        Ok(()) if path == "/metrics" => {
            reply(200, "text/plain; version=0.0.4; charset=utf-8", client.metrics().text())
        }
        Ok(()) => reply(404, TEXT, "404 page not found\n".to_owned()),
    })
}

/// Asks the API server who sent a request, and whether this user may send it.
async fn authorize(client: &Client, request: &Request<Bytes>) -> Result<(), Status> {
    let header = request.headers().get(http::header::AUTHORIZATION).and_then(|value| value.to_str().ok());
    let user = match header.and_then(|value| value.strip_prefix("Bearer ")) {
        None => json!({"username": "system:anonymous", "groups": ["system:unauthenticated"]}),
        Some(token) => {
            let status =
                review(client, "authentication.k8s.io/v1", "TokenReview", json!({"token": token})).await;
            let status = status.ok().filter(|status| status["authenticated"] == true);
            status.ok_or_else(|| Status::failure(401, "Unauthorized", "Unauthorized"))?["user"].take()
        }
    };
    let (name, verb, path) =
        (&user["username"], request.method().as_str().to_lowercase(), request.uri().path());
    let spec = json!({"user": name, "groups": user["groups"], "nonResourceAttributes": {"path": path, "verb": verb}});
    match review(client, "authorization.k8s.io/v1", "SubjectAccessReview", spec).await {
        Ok(status) if status["allowed"] == true => Ok(()),
        Ok(_) => Err(Status::failure(
            403,
            "Forbidden",
            format!("forbidden: User {name} cannot {verb} path {path:?}"),
        )),
        Err(why) => Err(Status::failure(500, "InternalError", why)),
    }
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

fn reply(code: u16, content_type: &str, body: String) -> Reply {
    let response = Response::builder().status(code).header(http::header::CONTENT_TYPE, content_type);
    Reply::Http(response.body(body.into()).expect("the status and the header are valid"))
}
