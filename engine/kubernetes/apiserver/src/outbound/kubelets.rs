//! Requests from the API server to kubelets. Counterpart: `pkg/kubelet/client`, `ContainerLogOptions`.

use std::fmt::Debug;

use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_api::Status;
use labkit_client::{Body, PortRequest, Request, Response, Session};
use tokio::sync::mpsc;

/// Connects to kubelets by node name. The cluster crate implements it, so that this crate does not depend on the node
/// crate.
pub trait Kubelets: Send + Sync + Debug {
    /// Returns a container's log; a stream if the request follows it.
    fn container_logs(&self, node: &str, request: LogRequest) -> BoxFuture<'static, Result<Body, Status>>;

    /// Returns the warnings that go with a log: where the container has met the limits of the simulation.
    fn log_warnings(&self, _node: &str, _request: &LogRequest) -> Vec<String> {
        Vec::new()
    }

    /// Starts a command in a container (exec), or connects to the container's main process (attach).
    fn open_session(
        &self,
        node: &str,
        request: SessionRequest,
    ) -> BoxFuture<'static, Result<Session, KubeletError>>;

    /// Returns a channel for requests to connect to ports of a pod.
    fn pod_ports(
        &self,
        node: &str,
        namespace: &str,
        pod: &str,
    ) -> BoxFuture<'static, Result<mpsc::Sender<PortRequest>, KubeletError>>;

    /// Sends a request to the kubelet's API, with the API server's credentials.
    fn request(&self, node: &str, request: Request) -> BoxFuture<'static, Result<Response, KubeletError>>;
}

/// Options of `GET .../pods/NAME/log`. The container is always set.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LogRequest {
    pub namespace: String,
    pub pod: String,
    pub container: String,
    pub follow: bool,
    pub previous: bool,
    pub tail_lines: Option<i64>,
    pub since_seconds: Option<i64>,
    pub since_time: Option<Timestamp>,
    pub limit_bytes: Option<i64>,
    pub timestamps: bool,
}

/// Options of `.../pods/NAME/exec` and `.../attach`. The container is always set.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SessionRequest {
    pub namespace: String,
    pub pod: String,
    pub container: String,
    /// `None` attaches to the container's main process.
    pub command: Option<Vec<String>>,
    pub stdin: bool,
    pub stdout: bool,
    pub stderr: bool,
    pub tty: bool,
}

/// Why a session could not be opened.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KubeletError {
    #[error("dial tcp {address}: {why}")]
    Dial { address: String, why: &'static str },
    /// The kubelet's response.
    #[error("{message}")]
    Refused { code: u16, message: String },
}
