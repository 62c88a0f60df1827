//! The connections of a process in a container.

use std::net::Ipv4Addr;

use futures::future::BoxFuture;
use labkit_network::{ConnectError, Kernel, Message, Reply};

/// Opens connections from one container.
pub trait Sockets: Send + Sync {
    /// Sends a message to a port and returns the reply. A lost message has no reply: for UDP and ICMP, the future never
    /// ends.
    fn send(
        &self,
        address: Ipv4Addr,
        port: u16,
        message: Message,
    ) -> BoxFuture<'static, Result<Reply, ConnectError>>;

    /// Returns the node's rules, or `None` in the network namespace of a pod, which has no rules.
    fn kernel(&self) -> Option<Kernel>;
}
