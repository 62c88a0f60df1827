//! The answer on a service's `healthCheckNodePort`, which reports to a load balancer whether the node has endpoints.
//! Counterpart: `pkg/proxy/healthcheck`.

use bytes::Bytes;

use crate::kube_proxy::ProxyMode;
use crate::message::{ConnectError, Message, Reply};

/// What kube-proxy reports about one service.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct HealthCheck {
    pub(crate) namespace: String,
    pub(crate) name: String,
    /// Number of ready endpoints on the node.
    pub(crate) local_endpoints: usize,
    /// Set for kube-proxy's own ports, which report its mode and its health.
    pub(crate) own_pages: Option<ProxyMode>,
}

impl HealthCheck {
    /// Returns kube-proxy's ports for metrics and for health checks.
    pub(crate) fn of_kube_proxy(mode: ProxyMode) -> [(u16, HealthCheck); 2] {
        [10249, 10256].map(|port| (port, HealthCheck { own_pages: Some(mode), ..HealthCheck::default() }))
    }

    pub fn answer(&self, message: &Message) -> Result<Reply, ConnectError> {
        match message {
            Message::Connect => Ok(Reply::Connected),
            Message::Http { has_tls: false, request } => Ok(Reply::Http(match self.own_pages {
                Some(mode) => own_page(mode, request.uri().path()),
                None => self.response(),
            })),
            Message::Http { .. } | Message::Text(_) => Err(ConnectError::Reset),
            Message::Datagram(_) | Message::Dns(_) | Message::Ping => Err(ConnectError::Refused),
        }
    }

    fn response(&self) -> http::Response<Bytes> {
        let HealthCheck { namespace, name, local_endpoints, .. } = self;
        let body = format!(
            "{{\n\t\"service\": {{\n\t\t\"namespace\": {namespace:?},\n\t\t\"name\": {name:?}\n\t}},\n\t\
             \"localEndpoints\": {local_endpoints},\n\t\"serviceProxyHealthy\": true\n}}"
        );
        let response = http::Response::builder()
            .status(if *local_endpoints == 0 { 503 } else { 200 })
            .header("content-type", "application/json")
            .header("x-content-type-options", "nosniff")
            .header("x-load-balancing-endpoint-weight", *local_endpoints);
        response.body(body.into()).expect("the status and the headers are valid")
    }
}

fn own_page(mode: ProxyMode, path: &str) -> http::Response<Bytes> {
    let (code, body) = match path {
        "/proxyMode" => (200, format!("{mode:?}").to_lowercase()),
        "/healthz" | "/livez" => (200, r#"{"healthy":true}"#.to_owned()),
        "/metrics" => (200, "# labkit: kube-proxy has no metrics\n".to_owned()),
        _ => (404, "404 page not found\n".to_owned()),
    };
    http::Response::builder().status(code).body(body.into()).expect("the status is valid")
}
