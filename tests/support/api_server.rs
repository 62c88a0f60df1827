//! The settings of an API server that has no nodes.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::Status;
use labkit_apiserver::{
    AccessOptions, AuditConfig, Backends, EtcdClient, KubeletError, Kubelets, LogRequest, ServerConfig,
    SessionRequest,
};
use labkit_client::{Body, PortRequest, Request, Response, Session};
use tokio::sync::mpsc;

/// Returns kubeadm's settings for a single server without nodes.
pub fn config(etcd: impl EtcdClient + 'static) -> ServerConfig {
    ServerConfig {
        etcd: Arc::new(etcd),
        kubelets: Arc::new(NoNodes),
        backends: Arc::new(NoNodes),
        service_cluster_ip_range: "10.96.0.0/12".to_owned(),
        event_ttl: Duration::from_secs(3600),
        etcd_compaction_interval: Duration::from_secs(300),
        public_address: None,
        access: AccessOptions::default(),
        audit: AuditConfig::default(),
        refusals: Default::default(),
        encryption: None,
        version: labkit_api::KUBERNETES_VERSION.to_owned(),
    }
}

/// Stands in for kubelets and pods where a test needs none. Every request to them fails.
#[derive(Debug)]
struct NoNodes;

impl Kubelets for NoNodes {
    fn container_logs(&self, node: &str, _: LogRequest) -> BoxFuture<'static, Result<Body, Status>> {
        let error = Status::internal(format!("no kubelet on {node}"));
        Box::pin(async move { Err(error) })
    }

    fn open_session(
        &self,
        node: &str,
        _: SessionRequest,
    ) -> BoxFuture<'static, Result<Session, KubeletError>> {
        let error = no_kubelet(node);
        Box::pin(async move { Err(error) })
    }

    fn pod_ports(
        &self,
        node: &str,
        _: &str,
        _: &str,
    ) -> BoxFuture<'static, Result<mpsc::Sender<PortRequest>, KubeletError>> {
        let error = no_kubelet(node);
        Box::pin(async move { Err(error) })
    }

    fn request(&self, node: &str, _: Request) -> BoxFuture<'static, Result<Response, KubeletError>> {
        let error = no_kubelet(node);
        Box::pin(async move { Err(error) })
    }
}

impl Backends for NoNodes {
    fn request(
        &self,
        address: IpAddr,
        port: u16,
        _: Request,
    ) -> BoxFuture<'static, Result<Response, String>> {
        Box::pin(async move { Err(format!("dial tcp {address}:{port}: connect: no route to host")) })
    }

    fn certificates(&self, address: IpAddr, port: u16) -> BoxFuture<'static, Result<Vec<u8>, String>> {
        Box::pin(async move { Err(format!("dial tcp {address}:{port}: connect: no route to host")) })
    }

    fn healthz(&self, component: &str) -> BoxFuture<'static, Result<(), String>> {
        let error = format!("no {component}");
        Box::pin(async move { Err(error) })
    }
}

fn no_kubelet(node: &str) -> KubeletError {
    KubeletError::Dial { address: format!("{node}:10250"), why: "connect: connection refused" }
}
