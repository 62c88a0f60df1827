//! Requests from the API server to other servers in the cluster: aggregated API servers, webhooks, the scheduler and the
//! controller manager. Counterpart: the proxy and service resolver of kube-aggregator.

use std::fmt::Debug;
use std::net::IpAddr;

use futures::future::BoxFuture;
use labkit_client::{Request, Response};

/// Connects to other servers in the cluster. The cluster crate implements it, so that this crate does not depend on the
/// node crate.
pub trait Backends: Send + Sync + Debug {
    /// Sends a request to a port of a pod. Errors have Go's text, such as `dial tcp 10.244.1.2:10250: connect:
    /// connection refused`.
    fn request(
        &self,
        address: IpAddr,
        port: u16,
        request: Request,
    ) -> BoxFuture<'static, Result<Response, String>>;

    /// Connects to a port of a pod with TLS. Returns the certificates that the server presents, as PEM.
    fn certificates(&self, address: IpAddr, port: u16) -> BoxFuture<'static, Result<Vec<u8>, String>>;

    /// Sends a request to the student's program that has this host name. Returns `None` for other hosts.
    fn request_to_program(
        &self,
        _host: &str,
        _request: &Request,
    ) -> Option<BoxFuture<'static, Result<Response, String>>> {
        None
    }

    /// Returns the health of `scheduler` or `controller-manager`. Errors have Go's text.
    fn healthz(&self, component: &str) -> BoxFuture<'static, Result<(), String>>;
}
