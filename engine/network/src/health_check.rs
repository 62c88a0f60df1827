//! The answer on a service's `healthCheckNodePort`, which reports to a load balancer whether the node has endpoints.
//! Counterpart: `pkg/proxy/healthcheck`.

use bytes::Bytes;

use crate::message::{ConnectError, Message, Reply};

/// What kube-proxy reports about one service.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HealthCheck {
    pub(crate) namespace: String,
    pub(crate) name: String,
    /// Number of ready endpoints on the node.
    pub(crate) local_endpoints: usize,
}

impl HealthCheck {
    pub fn answer(&self, message: &Message) -> Result<Reply, ConnectError> {
        match message {
            Message::Connect => Ok(Reply::Connected),
            Message::Http { has_tls: false, .. } => Ok(Reply::Http(self.response())),
            Message::Http { .. } | Message::Text(_) => Err(ConnectError::Reset),
            Message::Datagram(_) | Message::Dns(_) | Message::Ping => Err(ConnectError::Refused),
        }
    }

    fn response(&self) -> http::Response<Bytes> {
        let HealthCheck { namespace, name, local_endpoints } = self;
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
