//! The ports of a node that pods open with `hostPort`. Counterpart: `HostPortInfo` of the scheduler's framework.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::Pod;

/// The address that stands for all addresses of the node.
const ANY_ADDRESS: &str = "0.0.0.0";

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct HostPort {
    /// The node's address, or `0.0.0.0` for all of them.
    pub ip: String,
    /// `TCP`, `UDP` or `SCTP`.
    pub protocol: String,
    pub port: i32,
    pub container_port: i32,
}

impl HostPort {
    /// Returns the host ports of a pod's containers.
    pub fn of_pod(pod: &Pod) -> BTreeSet<HostPort> {
        let containers = pod.spec.iter().flat_map(|spec| &spec.containers);
        let ports = containers.flat_map(|container| container.ports.iter().flatten());
        let or = |text: &Option<String>, default: &str| {
            text.clone().filter(|text| !text.is_empty()).unwrap_or_else(|| default.to_owned())
        };
        let opened = ports.filter_map(|port| {
            Some(HostPort {
                ip: or(&port.host_ip, ANY_ADDRESS),
                protocol: or(&port.protocol, "TCP"),
                port: port.host_port.filter(|number| *number > 0)?,
                container_port: port.container_port,
            })
        });
        opened.collect()
    }

    /// Whether two pods with these ports cannot run on the same node.
    pub fn conflicts_with(&self, other: &HostPort) -> bool {
        let same_ip = self.ip == other.ip || self.has_any_address() || other.has_any_address();
        same_ip && self.protocol == other.protocol && self.port == other.port
    }

    pub fn has_any_address(&self) -> bool {
        self.ip == ANY_ADDRESS
    }
}
