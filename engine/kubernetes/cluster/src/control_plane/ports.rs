//! The HTTPS ports of the controller manager and the scheduler: their health and their metrics. Counterparts:
//! `k8s.io/controller-manager/app/serve.go`, delegated authentication and authorization.

use labkit_apiserver::authorize_by_reviews;
use labkit_client::Client;
use labkit_network::{ConnectError, Message, Reply};
use serde_json::json;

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
    Ok(match authorize_by_reviews(&client, &request).await {
        Err(status) => reply(status.code, "application/json", format!("{:#}", json!(status))),
        Ok(_) if path == "/metrics" => {
            reply(200, "text/plain; version=0.0.4; charset=utf-8", client.metrics().text())
        }
        Ok(_) => reply(404, TEXT, "404 page not found\n".to_owned()),
    })
}

fn reply(code: u16, content_type: &'static str, body: String) -> Reply {
    Reply::Http(labkit_shell::response(code, content_type, body))
}
