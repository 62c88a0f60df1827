//! The requests of kubeadm, and of a kubelet that has only a bootstrap token.

use std::sync::Arc;

use http::Method;
use http::header::{AUTHORIZATION, CONTENT_TYPE, USER_AGENT};
use k8s_openapi::ByteString;
use labkit_client::{Body, Client};
use labkit_kubectl::Endpoint;
use labkit_pki::Kubeconfig;
use serde_json::{Value, json};

use super::command::Kubeadm;
use crate::api_connection::{ApiConnection, Origin};
use crate::layout::API_SERVER_PORT;

/// What a client shows to the server.
pub(super) enum Identity<'a> {
    Anonymous,
    Token(String),
    Certificate(&'a Kubeconfig),
}

pub(super) struct Api {
    route: Route,
    /// `HOST:PORT`
    pub server: String,
    token: Option<String>,
    user_agent: String,
}

enum Route {
    Program(Box<ApiConnection>),
    Component(Client),
}

#[derive(Debug, thiserror::Error)]
pub(super) enum ApiError {
    #[error("{0}")]
    NotFound(String),
    #[error("{0}")]
    Other(String),
}

impl From<ApiError> for String {
    fn from(error: ApiError) -> String {
        error.to_string()
    }
}

impl Kubeadm<'_> {
    /// Prepares a connection from this machine. Without a CA, the server's certificate is not verified.
    pub fn connect(
        &self,
        server: &str,
        authority_pem: Option<&str>,
        identity: Identity<'_>,
    ) -> Result<Api, String> {
        let server = server.trim_start_matches("https://").trim_end_matches('/');
        let (host, port) = match server.rsplit_once(':') {
            Some((host, port)) => {
                (host, port.parse().map_err(|_| format!("address {server}: invalid port"))?)
            }
            None => (server, API_SERVER_PORT),
        };
        let (certificate, key, token) = match identity {
            Identity::Anonymous => ("", "", None),
            Identity::Token(token) => ("", "", Some(token)),
            Identity::Certificate(config) => (config.cert_pem.as_str(), config.key_pem.as_str(), None),
        };
        // As for `ssh`, the name of every machine is known.
        let named = self.cluster.machine(host).map(|machine| machine.config().internal_ip.to_string());
        let endpoint = Endpoint {
            is_tls: true,
            host: named.unwrap_or_else(|| host.to_owned()),
            port,
            server_name: Some(host.to_owned()),
            skips_verification: authority_pem.is_none(),
            authority_pem: authority_pem.unwrap_or_default().into(),
            certificate_pem: certificate.into(),
            key_pem: key.into(),
        };
        let origin = Origin::Node { name: self.node.to_owned(), pod: None };
        let cluster = Arc::downgrade(&self.cluster.inner);
        let connection = ApiConnection::new(cluster, origin, self.call.context.clone(), endpoint)?;
        Ok(Api {
            route: Route::Program(Box::new(connection)),
            server: format!("{host}:{port}"),
            token,
            user_agent: format!("kubeadm/{}", self.version()),
        })
    }

    /// Reads a kubeconfig of this machine.
    pub fn kubeconfig(&self, path: &str) -> Result<Kubeconfig, String> {
        let text = self.machine.read_file(&self.call.path(path));
        let config = text.and_then(|text| Kubeconfig::load(&text, &|other| self.machine.read_file(other)));
        config.map_err(|why| format!("failed to load kubeconfig: {why}"))
    }

    /// Prepares a connection with a kubeconfig of this machine.
    pub fn connect_with(&self, path: &str) -> Result<Api, String> {
        let config = self.kubeconfig(path)?;
        self.connect(&config.server, Some(&config.authority_pem), Identity::Certificate(&config))
    }
}

impl Api {
    /// Returns the connection of a kubelet with a bootstrap token.
    pub fn of_kubelet(client: Client, server: String, token: String) -> Api {
        Api { route: Route::Component(client), server, token: Some(token), user_agent: "kubelet".to_owned() }
    }

    pub async fn get(&self, path: &str) -> Result<Value, ApiError> {
        self.send(Method::GET, path, None).await
    }

    /// Returns the items of a list.
    pub async fn list(&self, path: &str) -> Result<Vec<Value>, ApiError> {
        Ok(self.get(path).await?["items"].as_array().cloned().unwrap_or_default())
    }

    /// Sends a request. The body of a `PATCH` is a strategic merge patch.
    pub async fn send(&self, method: Method, path: &str, body: Option<Value>) -> Result<Value, ApiError> {
        let failed =
            |why: String| ApiError::Other(format!("{method} \"https://{}{path}\": {why}", self.server));
        let content_type = if method == Method::PATCH {
            "application/strategic-merge-patch+json"
        } else {
            "application/json"
        };
        let mut request = http::Request::builder()
            .method(method.clone())
            .uri(path)
            .header(CONTENT_TYPE, content_type)
            .header(USER_AGENT, &self.user_agent);
        if let Some(token) = &self.token {
            request = request.header(AUTHORIZATION, format!("Bearer {token}"));
        }
        let body = bytes::Bytes::from(body.map(|body| body.to_string()).unwrap_or_default());
        let request = request.body(body).map_err(|error| failed(error.to_string()))?;
        let response = match &self.route {
            Route::Program(connection) => {
                connection.request(request).await.map_err(|error| error.to_string())
            }
            Route::Component(client) => client.forward(request).await.map_err(|error| error.to_string()),
        };
        let response = response.map_err(&failed)?;
        let status = response.status();
        let Body::Full(bytes) = response.into_body().into_full() else {
            return Err(failed("unexpected stream".to_owned()));
        };
        let value: Value = serde_json::from_slice(&bytes).map_err(|error| failed(error.to_string()))?;
        match status {
            _ if status.is_success() => Ok(value),
            http::StatusCode::NOT_FOUND => Err(ApiError::NotFound(text(&value["message"]).to_owned())),
            _ => Err(ApiError::Other(text(&value["message"]).to_owned())),
        }
    }
}

/// Returns a string, or an empty one for any other value.
pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub(super) fn to_base64(text: &str) -> Value {
    json!(ByteString(text.into()))
}

/// Returns the text that a value encodes, or an empty one.
pub(super) fn from_base64(value: &Value) -> String {
    let bytes: ByteString = serde_json::from_value(value.clone()).unwrap_or_default();
    String::from_utf8_lossy(&bytes.0).into_owned()
}
