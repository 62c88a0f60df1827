//! Where the components run, by their names in the trace.

use std::net::Ipv4Addr;

use labkit_node::ComponentLocation;

use crate::layout::{OUTSIDE_ADDRESS, SystemComponent, address};

/// The location of all clients outside of the cluster, such as `kubectl`.
const OUTSIDE: ComponentLocation = ComponentLocation { address: OUTSIDE_ADDRESS, program: "" };

/// Returns where a component runs. `address_of` returns the address of a node.
pub(crate) fn locate(component: &str, address_of: &dyn Fn(&str) -> Option<Ipv4Addr>) -> ComponentLocation {
    // External clients choose their names, so a number can be out of range.
    let replica = |number: &str, first: u8| {
        let index = number.parse::<u8>().ok()?.checked_sub(first)?;
        (index < u8::MAX).then(|| address(index))
    };
    let (program, found) = match component.split_once('/') {
        Some(("apiServer", index)) => (SystemComponent::ApiServer.name(), replica(index, 0)),
        Some(("controllerManager", index)) => (SystemComponent::ControllerManager.name(), replica(index, 0)),
        Some(("scheduler", index)) => (SystemComponent::Scheduler.name(), replica(index, 0)),
        Some(("kubeProxy", node)) => (SystemComponent::KubeProxy.name(), address_of(node)),
        Some(("kubelet", node)) => ("kubelet", address_of(node)),
        // Containers, and commands such as `etcdctl`.
        Some((_, node)) => ("", address_of(node)),
        None => (
            SystemComponent::Etcd.name(),
            component.strip_prefix("etcd").and_then(|number| replica(number, 1)),
        ),
    };
    found.map_or(OUTSIDE, |address| ComponentLocation { address, program })
}
