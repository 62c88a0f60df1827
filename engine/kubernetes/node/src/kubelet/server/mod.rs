//! The kubelet's API on port 10250. Counterpart: `pkg/kubelet/server`.
//!
//! - `access`: authenticates and authorizes a request with the API server's help.
//! - `summary`: `/stats/summary`. `metrics`: the paths below `/metrics`.
//!
//! The logs and streams of containers are not served here: API servers get them from the machine.

mod access;
mod metrics;
mod summary;

use std::sync::Arc;

use http::Method;
use k8s_openapi::api::core::v1::Pod;
use labkit_api::duration::format_duration;
use labkit_client::{Body, Client, Encode, Request, Response};
use labkit_shell::response;
use percent_encoding::percent_decode_str;
use serde_json::{Value, json};

use super::node_status::{DISK_RESERVED_PERCENT, MEMORY_RESERVED};
use super::shutdown;
use crate::config::NodeConfig;
use crate::kubelet_call::KUBELET_PORT;
use crate::machine::Machine;

const TEXT: &str = "text/plain; charset=utf-8";
const JSON: &str = "application/json";
const METRICS: &str = "text/plain; version=0.0.4; charset=utf-8";

/// What the kubelet needs to answer a request.
pub(super) struct Server {
    pub client: Client,
    pub machine: Machine,
    /// The node's pods, as the kubelet last received them.
    pub pods: Vec<Arc<Pod>>,
}

impl Server {
    pub async fn respond(&self, request: Request, is_trusted: bool) -> Response {
        let path = percent_decode_str(request.uri().path()).decode_utf8_lossy().into_owned();
        let config = self.machine.config();
        if !is_trusted
            && let Err((code, message)) = access::check(&self.client, config, &request, &path).await
        {
            return response(code, TEXT, message).map(Body::Full);
        }
        let response = match self.page(&path) {
            None => response(404, TEXT, "404 page not found\n"),
            Some(_) if !matches!(*request.method(), Method::GET | Method::HEAD) => {
                response(405, TEXT, "405: Method Not Allowed")
            }
            Some((content_type, body)) => response(200, content_type, body),
        };
        response.map(Body::Full)
    }

    /// Returns the content type and the content of a path.
    fn page(&self, path: &str) -> Option<(&'static str, Vec<u8>)> {
        let machine = &self.machine;
        if let Some(file) = path.strip_prefix("/logs").filter(|file| file.is_empty() || file.starts_with('/'))
        {
            let page = machine.log_page(file)?;
            return Some((
                if page.starts_with(b"<!doctype") { "text/html; charset=utf-8" } else { TEXT },
                page,
            ));
        }
        let (content_type, text) = match path.trim_end_matches('/') {
            "/healthz" => (TEXT, "ok".to_owned()),
            "/pods" => {
                let items: Vec<Value> = self.pods.iter().map(|pod| Encode::to_value(&**pod)).collect();
                (
                    JSON,
                    json!({"kind": "PodList", "apiVersion": "v1", "metadata": {}, "items": items})
                        .to_string(),
                )
            }
            "/configz" => (JSON, configuration(machine.config()).to_string()),
            "/stats/summary" => (JSON, format!("{:#}", summary::summary(machine))),
            "/metrics" => (METRICS, metrics::of_kubelet(machine)),
            "/metrics/resource" => (METRICS, metrics::of_resources(machine)),
            "/metrics/cadvisor" => (METRICS, metrics::of_containers(machine)),
            _ => return None,
        };
        Some((content_type, text.into_bytes()))
    }
}

/// Returns the fields of `KubeletConfiguration` that have an effect here.
fn configuration(config: &NodeConfig) -> Value {
    json!({"kubeletconfig": {
        "staticPodPath": config.static_pod_path,
        "podLogsDir": "/var/log/pods",
        "port": KUBELET_PORT,
        "authentication": {"webhook": {"enabled": true}, "anonymous": {"enabled": config.allows_anonymous}},
        "authorization": {"mode": if config.always_allows { "AlwaysAllow" } else { "Webhook" }},
        "clusterDNS": config.cluster_dns,
        "nodeStatusUpdateFrequency": format_duration(config.node_status_update_frequency),
        "nodeStatusReportFrequency": format_duration(config.node_status_report_frequency),
        "nodeLeaseDurationSeconds": config.node_lease_duration.as_secs(),
        "maxPods": config.pods,
        "evictionHard": {
            "memory.available": format!("{}Mi", MEMORY_RESERVED >> 20),
            "nodefs.available": format!("{DISK_RESERVED_PERCENT}%"),
        },
        "shutdownGracePeriod": format_duration(shutdown::GRACE),
        "shutdownGracePeriodCriticalPods": format_duration(shutdown::GRACE_CRITICAL),
    }})
}
