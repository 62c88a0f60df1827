//! The components of Kubernetes that run as containers. The crate `cluster` runs them; see
//! [`ClusterAccess`](crate::ClusterAccess).

use std::fmt;
use std::net::Ipv4Addr;
use std::sync::Arc;

use jiff::Timestamp;
pub use labkit_images::components::SystemProgram;
use labkit_sim::Disk;
use tokio::sync::mpsc;

use crate::system_files::SystemFiles;

/// The ports for health and metrics, on the loopback address.
pub const CONTROLLER_MANAGER_PORT: u16 = 10257;
pub const SCHEDULER_PORT: u16 = 10259;

/// Where a component of the simulation runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ComponentLocation {
    pub address: Ipv4Addr,
    /// The name of its program on a node. Empty if it is no component of Kubernetes.
    pub program: &'static str,
}

/// Receives the lines of a component's log.
pub type LogWriter = Arc<dyn Fn(Timestamp, String) + Send + Sync>;

/// A container whose process is a component of the cluster.
pub struct SystemProcess {
    pub node: String,
    pub program: SystemProgram,
    /// The command with its flags.
    pub command: Vec<String>,
    /// The files of the container.
    pub files: SystemFiles,
    pub log: LogWriter,
}

impl fmt::Debug for SystemProcess {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SystemProcess").field("node", &self.node).field("program", &self.program).finish()
    }
}

/// A call of `etcdctl` on a node.
#[derive(Debug)]
pub struct EtcdctlCall {
    pub node: String,
    /// The name of the client in the trace.
    pub client: String,
    pub arguments: Vec<String>,
    pub input: String,
    /// The files that the command reads and writes.
    pub files: Disk,
    /// Receives what `watch` prints while it runs.
    pub events: mpsc::Sender<String>,
}

/// What a command printed, and its exit code.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CommandOutput {
    pub stdout: String,
    pub stderr: String,
    pub code: i32,
}
