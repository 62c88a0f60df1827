//! `kubectl cluster-info`. Counterpart: `pkg/cmd/clusterinfo`.

use labkit_api::json::Json;
use serde_json::Value;

use crate::command::{Command, run};
use crate::context::Kubectl;
use crate::error::Result;

pub(super) static COMMAND: Command = Command {
    name: "cluster-info",
    summary: "Show the addresses of the control plane and of the cluster's services",
    refused_subcommands: &["dump"],
    run: run!(cluster_info),
    ..Command::DEFAULT
};

async fn cluster_info(kubectl: &Kubectl) -> Result {
    let server = &kubectl.settings()?.server;
    let namespace = if kubectl.has_explicit_namespace() { kubectl.namespace()? } else { "kube-system" };
    let path = format!("/api/v1/namespaces/{namespace}/services");
    let services =
        kubectl.get(&path).param("labelSelector", "kubernetes.io/cluster-service=true").list(0).await;
    if let Ok(services) = &services {
        kubectl.println(format!("Kubernetes control plane is running at {server}")).await;
        for service in services {
            let label = service["metadata"]["labels"]["kubernetes.io/name"].as_str();
            let name = label.filter(|name| !name.is_empty()).unwrap_or(service.name());
            kubectl
                .println(format!("{name} is running at {}", address(service, &format!("{server}{path}"))))
                .await;
        }
    }
    kubectl
        .println("\nTo further debug and diagnose cluster problems, use 'kubectl cluster-info dump'.")
        .await;
    services.map(drop)
}

/// Returns the addresses of the load balancer, or else the URL of the API server's proxy.
fn address(service: &Value, services_url: &str) -> String {
    let ports = service["spec"]["ports"].items();
    if let Some(ingress) = service["status"]["loadBalancer"]["ingress"].get(0) {
        let host = ingress["ip"].as_str().unwrap_or(ingress["hostname"].text());
        return ports.iter().map(|port| format!("http://{host}:{} ", port["port"])).collect();
    }
    let (name, port) = (service.name(), &service["spec"]["ports"][0]);
    let target = match port["name"].text() {
        port_name if port_name == "https" || port["port"] == 443 => format!("https:{name}:{port_name}"),
        "" => name.to_owned(),
        port_name => format!("{name}:{port_name}"),
    };
    format!("{services_url}/{target}/proxy")
}
