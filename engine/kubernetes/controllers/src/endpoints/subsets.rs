//! Computes the subsets of a service's Endpoints from its pods. Counterparts: `addEndpointSubset`, `truncateEndpoints`
//! and `endpoints.RepackSubsets`.

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::api::core::v1::{
    EndpointAddress, EndpointPort, EndpointSubset, ObjectReference, Pod, Service, ServicePort,
};
use labkit_client::pods::has_ended;

use crate::endpoint_slice::{protocol, target_port};
use crate::objects::{is_being_deleted, name, uid};
use crate::pods::{is_ready, node_name};

/// Maximum number of addresses in one object. Counterpart: `maxCapacity`.
const ADDRESSES_MAX: usize = 1_000;

/// A port in a form that has an order: name, port, protocol, application protocol.
type PortKey = (Option<String>, i32, String, Option<String>);

/// Addresses, ordered by IP and pod, and whether they are ready.
type Addresses = BTreeMap<(String, String), (EndpointAddress, bool)>;

/// Returns the subsets. Ports with the same addresses share a subset.
pub(super) fn of_service(service: &Service, pods: &[Arc<Pod>]) -> Vec<EndpointSubset> {
    let spec = service.spec.clone().unwrap_or_default();
    let publishes_all = spec.publish_not_ready_addresses.unwrap_or_default();
    let mut by_port: BTreeMap<Option<PortKey>, Addresses> = BTreeMap::new();
    for pod in pods {
        if has_ended(pod) || (is_being_deleted(&**pod) && !publishes_all) {
            continue;
        }
        let Some(ip) = ip(service, pod) else { continue };
        let entry = (address(service, pod, ip), publishes_all || is_ready(pod));
        let ports = spec.ports.as_deref().unwrap_or_default();
        let keys: Vec<Option<PortKey>> = if ports.is_empty() {
            // Only a headless service may have no ports.
            if spec.cluster_ip.as_deref() == Some("None") { vec![None] } else { Vec::new() }
        } else {
            ports.iter().filter_map(|port| port_key(port, pod)).map(Some).collect()
        };
        for port in keys {
            let key = (entry.0.ip.clone(), uid(&**pod).to_owned());
            by_port.entry(port).or_default().insert(key, entry.clone());
        }
    }
    let mut subsets: Vec<(Addresses, Vec<EndpointPort>)> = Vec::new();
    for (port, addresses) in by_port {
        let port = port.map(endpoint_port);
        match subsets.iter_mut().find(|(others, _)| *others == addresses) {
            Some((_, ports)) => ports.extend(port),
            None => subsets.push((addresses, port.into_iter().collect())),
        }
    }
    subsets.into_iter().map(|(addresses, ports)| subset(addresses, ports)).collect()
}

fn subset(addresses: Addresses, ports: Vec<EndpointPort>) -> EndpointSubset {
    let (ready, not_ready): (Vec<_>, Vec<_>) = addresses.into_values().partition(|(_, is_ready)| *is_ready);
    let list = |addresses: Vec<(EndpointAddress, bool)>| {
        let addresses: Vec<EndpointAddress> = addresses.into_iter().map(|(address, _)| address).collect();
        (!addresses.is_empty()).then_some(addresses)
    };
    EndpointSubset {
        addresses: list(ready),
        not_ready_addresses: list(not_ready),
        ports: (!ports.is_empty()).then_some(ports),
    }
}

/// Returns the pod's IP in the service's first address family.
fn ip(service: &Service, pod: &Pod) -> Option<String> {
    let status = pod.status.as_ref()?;
    let spec = service.spec.as_ref();
    let family = spec.and_then(|spec| spec.ip_families.as_ref()?.first());
    let cluster_ip = spec.and_then(|spec| spec.cluster_ip.as_deref()).unwrap_or_default();
    let wants_ipv6 = family.map_or(cluster_ip.contains(':'), |family| family == "IPv6");
    let ips = status.pod_ips.iter().flatten().map(|ip| &ip.ip);
    ips.chain(&status.pod_ip).find(|ip| !ip.is_empty() && ip.contains(':') == wants_ipv6).cloned()
}

fn address(service: &Service, pod: &Pod, ip: String) -> EndpointAddress {
    let spec = pod.spec.as_ref();
    let hostname = spec
        .and_then(|spec| spec.hostname.clone())
        .filter(|_| spec.and_then(|spec| spec.subdomain.as_deref()) == Some(name(service)));
    EndpointAddress {
        ip,
        hostname,
        node_name: Some(node_name(pod).to_owned()).filter(|node| !node.is_empty()),
        target_ref: Some(ObjectReference {
            kind: Some("Pod".to_owned()),
            namespace: pod.metadata.namespace.clone(),
            name: pod.metadata.name.clone(),
            uid: Some(uid(pod).to_owned()),
            ..Default::default()
        }),
    }
}

fn port_key(port: &ServicePort, pod: &Pod) -> Option<PortKey> {
    let name = port.name.clone().filter(|name| !name.is_empty());
    Some((name, target_port(port, pod)?, protocol(&port.protocol).to_owned(), port.app_protocol.clone()))
}

fn endpoint_port((name, port, protocol, app_protocol): PortKey) -> EndpointPort {
    EndpointPort { name, port, protocol: Some(protocol), app_protocol }
}

/// Limits the number of addresses and returns whether it was exceeded. Ready addresses take precedence, and each subset
/// keeps its share.
pub(super) fn truncated(mut subsets: Vec<EndpointSubset>) -> (Vec<EndpointSubset>, bool) {
    let count = |addresses: &Option<Vec<EndpointAddress>>| addresses.as_ref().map_or(0, Vec::len);
    let ready: usize = subsets.iter().map(|subset| count(&subset.addresses)).sum();
    let not_ready: usize = subsets.iter().map(|subset| count(&subset.not_ready_addresses)).sum();
    if ready + not_ready <= ADDRESSES_MAX {
        return (subsets, false);
    }
    let too_many_ready = ready > ADDRESSES_MAX;
    let (total, room) =
        if too_many_ready { (ready, ADDRESSES_MAX) } else { (not_ready, ADDRESSES_MAX - ready) };
    let mut left = room;
    for subset in &mut subsets {
        if too_many_ready {
            subset.not_ready_addresses = None;
        }
        let list = if too_many_ready { &mut subset.addresses } else { &mut subset.not_ready_addresses };
        let share = (count(list) * room).div_ceil(total).min(left);
        if let Some(addresses) = list {
            addresses.truncate(share);
            left -= addresses.len();
        }
        *list = list.take().filter(|addresses| !addresses.is_empty());
    }
    subsets.retain(|subset| subset.addresses.is_some() || subset.not_ready_addresses.is_some());
    (subsets, true)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn service(ports: Value) -> Service {
        let spec = json!({"clusterIP": "10.96.0.7", "ipFamilies": ["IPv4"], "ports": ports});
        serde_json::from_value(json!({"metadata": {"name": "web"}, "spec": spec})).unwrap()
    }

    fn pod(name: &str, ip: &str, ready: bool, port: i32) -> Arc<Pod> {
        let status = if ready { "True" } else { "False" };
        let pod = json!({
            "metadata": {"name": name, "uid": name},
            "spec": {"nodeName": "n1", "containers": [{"name": "c", "ports": [{"name": "web", "containerPort": port}]}]},
            "status": {"phase": "Running", "podIPs": [{"ip": "fd00::1"}, {"ip": ip}],
                "conditions": [{"type": "Ready", "status": status}]},
        });
        Arc::new(serde_json::from_value(pod).unwrap())
    }

    /// Formats subsets as `ready addresses|other addresses:ports`.
    fn format(subsets: &[EndpointSubset]) -> Vec<String> {
        let addresses = |list: &Option<Vec<EndpointAddress>>| {
            list.iter().flatten().map(|address| address.ip.clone()).collect::<Vec<_>>().join(",")
        };
        let ports = |subset: &EndpointSubset| {
            subset.ports.iter().flatten().map(|port| port.port.to_string()).collect::<Vec<_>>().join(",")
        };
        let one = |subset: &EndpointSubset| {
            format!(
                "{}|{}:{}",
                addresses(&subset.addresses),
                addresses(&subset.not_ready_addresses),
                ports(subset)
            )
        };
        subsets.iter().map(one).collect()
    }

    #[test]
    fn ports_with_the_same_addresses_share_a_subset() {
        let pods = [pod("b", "10.0.0.2", true, 80), pod("a", "10.0.0.1", false, 80)];
        let fixed = json!([{"name": "a", "port": 80}, {"name": "b", "port": 81}]);
        assert_eq!(format(&of_service(&service(fixed), &pods)), ["10.0.0.2|10.0.0.1:80,81"]);
        let named = service(json!([{"port": 80, "targetPort": "web"}]));
        let pods = [pod("b", "10.0.0.2", true, 8080), pod("a", "10.0.0.1", true, 80)];
        assert_eq!(format(&of_service(&named, &pods)), ["10.0.0.1|:80", "10.0.0.2|:8080"]);
    }

    #[test]
    fn a_headless_service_needs_no_ports() {
        let mut headless = service(json!([]));
        let pods = [pod("a", "10.0.0.1", true, 80)];
        assert!(of_service(&headless, &pods).is_empty());
        headless.spec.as_mut().unwrap().cluster_ip = Some("None".to_owned());
        assert_eq!(format(&of_service(&headless, &pods)), ["10.0.0.1|:"]);
    }

    #[test]
    fn ready_addresses_take_precedence_in_a_full_object() {
        let pods: Vec<_> = (0..1_100)
            .map(|index| pod(&format!("{index:04}"), &format!("10.0.1.{index}"), index < 900, 80))
            .collect();
        let (subsets, is_truncated) = truncated(of_service(&service(json!([{"port": 80}])), &pods));
        let counts = |subset: &EndpointSubset| {
            [&subset.addresses, &subset.not_ready_addresses].map(|list| list.as_ref().map_or(0, Vec::len))
        };
        assert!(is_truncated);
        assert_eq!(subsets.iter().map(counts).collect::<Vec<_>>(), [[900, 100]]);
        let (_, is_truncated) = truncated(of_service(&service(json!([{"port": 80}])), &pods[..1_000]));
        assert!(!is_truncated);
    }
}
