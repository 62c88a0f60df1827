//! Servers in ordinary pods that the crate `cluster` runs, because they consist of its components: an etcd, and the
//! sample API server. See [`ClusterAccess`](crate::ClusterAccess).

use std::fmt::Debug;

use futures::future::BoxFuture;
use labkit_client::{Client, Request, Response};
pub use labkit_images::components::PodProgram;

/// A container whose process is a [`PodServer`].
#[derive(Debug)]
pub struct PodProcess {
    pub program: PodProgram,
    /// Uid of the pod. Its containers share the loopback address.
    pub pod: String,
    /// A name for the process in the trace.
    pub name: String,
    /// The command with its flags.
    pub command: Vec<String>,
    /// The client of the pod's service account.
    pub client: Client,
}

/// The server of a container.
pub trait PodServer: Send + Sync + Debug {
    /// Runs the server until it fails, and returns the reason. Dropping the future ends the server.
    fn run(&self) -> BoxFuture<'_, String>;

    /// The HTTPS port on the pod's address, once it is open.
    fn port(&self) -> Option<u16>;

    fn respond(&self, request: Request) -> BoxFuture<'_, Response>;
}
