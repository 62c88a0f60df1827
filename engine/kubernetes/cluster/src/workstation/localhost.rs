//! In the preset `local`, the workstation reaches node ports and load balancers at localhost, as with Docker Desktop, or
//! with kind and its port mappings.

use std::net::Ipv4Addr;

use k8s_openapi::api::core::v1::Service;

use super::SERVICES;
use crate::cluster::Inner;
use crate::spec::Preset;

/// Returns the address of a node, and the node port to which a port of localhost leads.
pub(super) fn forwarded(inner: &Inner, port: u16) -> Option<(Ipv4Addr, u16)> {
    if inner.spec.preset != Some(Preset::Local) {
        return None;
    }
    let node_port = node_port_of_load_balancer(inner, port).unwrap_or(port);
    let node = inner.machines.values().rfind(|node| node.kernel().node_ports().contains_key(&node_port))?;
    Some((node.config().internal_ip, node_port))
}

/// If several load balancers have the port, the newest one gets it. The ingress controller's is the oldest.
fn node_port_of_load_balancer(inner: &Inner, port: u16) -> Option<u16> {
    let mut stored = inner.etcd.as_ref()?.peek(SERVICES)?;
    stored.sort_by_key(|service| service.create_revision);
    let specs =
        stored.iter().rev().filter_map(|stored| serde_json::from_slice::<Service>(&stored.value).ok()?.spec);
    let balanced = specs.filter(|spec| spec.type_.as_deref() == Some("LoadBalancer"));
    let found = balanced.flat_map(|spec| spec.ports).flatten().find(|own| own.port == i32::from(port))?;
    found.node_port?.try_into().ok()
}
