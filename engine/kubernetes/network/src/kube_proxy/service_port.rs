//! The ports of services with their endpoints, from the objects of the API. Counterpart: `ServicePortMap`,
//! `EndpointsMap`.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{Ipv4Addr, SocketAddrV4};
use std::sync::Arc;

use ipnet::Ipv4Net;
use k8s_openapi::api::core::v1::{Service, ServicePort as PortSpec};
use k8s_openapi::api::discovery::v1::EndpointSlice;

use crate::health_check::HealthCheck;
use crate::packet::{Pattern, Protocol, parse_range};

/// The label that names an endpoint slice's service.
pub(crate) const SERVICE_NAME: &str = "kubernetes.io/service-name";
/// Services with this label are left to another proxy.
const PROXY_NAME_LABEL: &str = "service.kubernetes.io/service-proxy-name";
/// Addresses of all pods (`clusterCIDR`), as kubeadm configures them for Flannel.
const CLUSTER_CIDR: &str = "10.244.0.0/16";
/// How long a client keeps its endpoint by default: 3 hours.
const AFFINITY_SECONDS: i32 = 10_800;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ServicePort {
    /// `default/web`, or `default/web:http` if the port has a name.
    pub name: String,
    pub protocol: Protocol,
    pub cluster_ip: Ipv4Addr,
    pub port: u16,
    pub node_port: Option<u16>,
    pub external_ips: Vec<Ipv4Addr>,
    pub load_balancer_ips: Vec<Ipv4Addr>,
    /// The clients that may use the addresses of the load balancer. All may if there is no range.
    pub source_ranges: Vec<Ipv4Net>,
    pub health_check_node_port: Option<u16>,
    /// How long a client keeps its endpoint (`sessionAffinity: ClientIP`).
    pub affinity_seconds: Option<u32>,
    /// `internalTrafficPolicy: Local`.
    pub is_internal_local: bool,
    /// `externalTrafficPolicy: Local`.
    pub is_external_local: bool,
    /// All endpoints, sorted by their text.
    pub endpoints: Vec<Endpoint>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Endpoint {
    pub address: Ipv4Addr,
    pub port: u16,
    /// Whether the endpoint is on this node.
    pub is_local: bool,
    pub is_ready: bool,
    /// Whether the endpoint still answers although it is being deleted.
    pub is_serving_until_its_end: bool,
}

impl ServicePort {
    /// Whether the service has addresses for clients outside of the cluster.
    pub fn is_externally_accessible(&self) -> bool {
        self.node_port.is_some() || !self.external_ips.is_empty() || !self.load_balancer_ips.is_empty()
    }

    /// Whether source ranges restrict an address of the service.
    pub fn has_firewall(&self) -> bool {
        !self.load_balancer_ips.is_empty() && !self.source_ranges.is_empty()
    }

    /// Returns the sources that pass the firewall. A node may send from the load balancer's own address, so that one is
    /// allowed if the node is.
    pub fn allowed_sources(&self, node: Ipv4Addr) -> Vec<Ipv4Net> {
        let allows_node = self.source_ranges.iter().any(|range| range.contains(&node));
        let own =
            self.load_balancer_ips.iter().filter(|_| allows_node).map(|address| Ipv4Net::from(*address));
        self.source_ranges.iter().copied().chain(own).collect()
    }

    /// Matches packets to the service's port at this address.
    pub fn at(&self, address: Ipv4Addr) -> Pattern {
        Pattern { destination: Some(address), ..Pattern::port(self.protocol, self.port) }
    }
}

impl Endpoint {
    pub fn socket(&self) -> SocketAddrV4 {
        SocketAddrV4::new(self.address, self.port)
    }

    /// Matches packets from the endpoint to itself.
    pub fn hairpin(&self, protocol: Protocol) -> Pattern {
        let (source, destination) = (Some(Ipv4Net::from(self.address)), Some(self.address));
        Pattern { source, destination, port: Some((protocol, self.port)) }
    }
}

pub(super) fn cluster_cidr() -> Ipv4Net {
    parse_range(CLUSTER_CIDR).expect("the range is valid")
}

/// Returns the health checks by their node port. A pod counts once, however many ports it has.
pub(super) fn health_checks(ports: &[ServicePort]) -> BTreeMap<u16, HealthCheck> {
    let mut checks = BTreeMap::new();
    for port in ports {
        let Some(number) = port.health_check_node_port else { continue };
        let own = ports.iter().filter(|other| other.health_check_node_port == Some(number));
        let ready = own.flat_map(|port| &port.endpoints).filter(|one| one.is_local && one.is_ready);
        let local_endpoints = ready.map(|endpoint| endpoint.address).collect::<BTreeSet<_>>().len();
        let mut words = port.name.split(['/', ':']).map(str::to_owned);
        let (namespace, name) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
        checks.insert(number, HealthCheck { namespace, name, local_endpoints, own_pages: None });
    }
    checks
}

impl std::fmt::Display for Endpoint {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}", self.address, self.port)
    }
}

/// Returns the ports of all services that have a cluster IP, sorted by name.
pub(super) fn service_ports(
    services: &[Arc<Service>],
    slices: &[Arc<EndpointSlice>],
    node: &str,
) -> Vec<ServicePort> {
    let mut of_service: BTreeMap<(&str, &str), Vec<&EndpointSlice>> = BTreeMap::new();
    for slice in slices {
        let namespace = slice.metadata.namespace.as_deref().unwrap_or_default();
        let owner = slice.metadata.labels.as_ref().and_then(|labels| labels.get(SERVICE_NAME));
        if let Some(owner) = owner.filter(|_| slice.address_type == "IPv4") {
            of_service.entry((namespace, owner)).or_default().push(slice);
        }
    }
    let mut ports = Vec::new();
    for service in services {
        let metadata = &service.metadata;
        let key =
            (metadata.namespace.as_deref().unwrap_or_default(), metadata.name.as_deref().unwrap_or_default());
        let slices = of_service.get(&key).map_or(&[][..], Vec::as_slice);
        let specs = service.spec.iter().flat_map(|spec| spec.ports.iter().flatten());
        ports.extend(specs.filter_map(|port| service_port(service, key, port, slices, node)));
    }
    ports.sort_by(|one, other| one.name.cmp(&other.name));
    ports
}

fn service_port(
    service: &Service,
    (namespace, name): (&str, &str),
    port: &PortSpec,
    slices: &[&EndpointSlice],
    node: &str,
) -> Option<ServicePort> {
    let spec = service.spec.as_ref()?;
    let is_for_other_proxy =
        service.metadata.labels.as_ref().is_some_and(|labels| labels.contains_key(PROXY_NAME_LABEL));
    if is_for_other_proxy || spec.type_.as_deref() == Some("ExternalName") {
        return None;
    }
    let port_name = port.name.as_deref().unwrap_or_default();
    let separator = if port_name.is_empty() { "" } else { ":" };
    let addresses = |texts: &[String]| texts.iter().filter_map(|text| text.parse().ok()).collect();
    let ingress = service.status.as_ref().and_then(|status| status.load_balancer.as_ref()?.ingress.clone());
    // In the mode `Proxy`, all packets must pass the load balancer, so nodes get no rule for its address.
    let ingress = ingress.into_iter().flatten().filter(|ingress| ingress.ip_mode.as_deref() != Some("Proxy"));
    let ingress: Vec<String> = ingress.filter_map(|ingress| ingress.ip).collect();
    let ranges = spec.load_balancer_source_ranges.iter().flatten();
    let number = |port: Option<i32>| port.and_then(|port| u16::try_from(port).ok()).filter(|port| *port != 0);
    let has_affinity = spec.session_affinity.as_deref() == Some("ClientIP");
    let timeout = spec.session_affinity_config.as_ref().and_then(|config| config.client_ip.as_ref());
    let timeout = timeout.and_then(|client_ip| client_ip.timeout_seconds).unwrap_or(AFFINITY_SECONDS);
    let is_local = |policy: &Option<String>| policy.as_deref() == Some("Local");
    let mut endpoints: Vec<Endpoint> =
        slices.iter().flat_map(|slice| endpoints(slice, port_name, node)).collect();
    endpoints.sort_by_key(Endpoint::to_string);
    endpoints.dedup_by_key(|endpoint| endpoint.to_string());
    Some(ServicePort {
        name: format!("{namespace}/{name}{separator}{port_name}"),
        protocol: Protocol::of_port(port.protocol.as_deref())?,
        cluster_ip: spec.cluster_ip.as_deref()?.parse().ok()?,
        port: u16::try_from(port.port).ok()?,
        node_port: number(port.node_port),
        external_ips: addresses(spec.external_ips.as_deref().unwrap_or_default()),
        load_balancer_ips: addresses(&ingress),
        source_ranges: ranges.filter_map(|range| parse_range(range.trim())).collect(),
        health_check_node_port: number(spec.health_check_node_port),
        affinity_seconds: has_affinity.then(|| u32::try_from(timeout).unwrap_or_default()),
        is_internal_local: is_local(&spec.internal_traffic_policy),
        is_external_local: is_local(&spec.external_traffic_policy),
        endpoints,
    })
}

/// Returns the endpoints of a slice that have the port of this name.
fn endpoints(slice: &EndpointSlice, port_name: &str, node: &str) -> Vec<Endpoint> {
    let mut ports = slice.ports.iter().flatten();
    let port = ports.find(|port| port.name.as_deref().unwrap_or_default() == port_name);
    let Some(port) = port.and_then(|port| u16::try_from(port.port?).ok()) else { return Vec::new() };
    let endpoint = |endpoint: &k8s_openapi::api::discovery::v1::Endpoint| {
        let conditions = endpoint.conditions.clone().unwrap_or_default();
        let is_ready = conditions.ready.unwrap_or(true);
        let is_terminating = conditions.terminating == Some(true);
        Some(Endpoint {
            address: endpoint.addresses.first()?.parse().ok()?,
            port,
            is_local: endpoint.node_name.as_deref() == Some(node),
            is_ready,
            is_serving_until_its_end: is_terminating && conditions.serving.unwrap_or(is_ready),
        })
    };
    slice.endpoints.iter().flatten().filter_map(endpoint).collect()
}

#[cfg(test)]
pub(super) mod examples {
    use super::*;

    pub const NODE: Ipv4Addr = Ipv4Addr::new(10, 0, 0, 11);

    pub(in crate::kube_proxy) fn endpoint(last: u8, is_local: bool) -> Endpoint {
        Endpoint {
            address: Ipv4Addr::new(10, 180, 0, last),
            port: 80,
            is_local,
            is_ready: true,
            is_serving_until_its_end: false,
        }
    }

    /// The port `p80` of the service `ns<number>/svc<number>`.
    pub(in crate::kube_proxy) fn port(number: u8, endpoints: Vec<Endpoint>) -> ServicePort {
        ServicePort {
            name: format!("ns{number}/svc{number}:p80"),
            protocol: Protocol::Tcp,
            cluster_ip: Ipv4Addr::new(172, 30, 0, 40 + number),
            port: 80,
            node_port: None,
            external_ips: Vec::new(),
            load_balancer_ips: Vec::new(),
            source_ranges: Vec::new(),
            health_check_node_port: None,
            affinity_seconds: None,
            is_internal_local: false,
            is_external_local: false,
            endpoints,
        }
    }
}
