//! The records of services and pods. Pure. Counterpart: CoreDNS' plugin `kubernetes`, and Kubernetes' specification
//! "DNS-Based Service Discovery".

use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::sync::Arc;

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::discovery::v1::{Endpoint, EndpointSlice};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use super::message::{Answer, Question, Record, RecordData, RecordType, ResponseCode};
use super::zones::relative;
use crate::kube_proxy::SERVICE_NAME;

/// Maximum length of a chain of CNAME records.
const ALIASES_MAX: usize = 8;

/// The API's objects that the zone is made of.
#[derive(Debug, Default)]
pub(super) struct Objects {
    pub services: Vec<Arc<Service>>,
    pub slices: Vec<Arc<EndpointSlice>>,
    pub namespaces: BTreeSet<String>,
}

/// The cluster's domain, such as `cluster.local`. Its answers leave the time to live to the caller.
pub(super) struct Domain<'a> {
    pub name: &'a str,
    /// Whether names such as `10-244-1-2.default.pod` exist.
    pub has_pods: bool,
    pub objects: &'a Objects,
}

/// What a name of the zone stands for.
enum Found {
    /// Ports at addresses, each with the name of its host.
    Ports(Vec<PortOfHost>),
    Alias(String),
    /// The name exists, but has no records of its own.
    Nothing,
}

struct PortOfHost {
    host: String,
    address: Ipv4Addr,
    port: u16,
}

/// A name such as `_http._tcp.web.default.svc.cluster.local`, split into its parts.
#[derive(Default)]
struct ServiceName<'a> {
    namespace: &'a str,
    service: &'a str,
    endpoint: Option<&'a str>,
    /// Name and protocol of a port, without the underscores.
    port: Option<(&'a str, &'a str)>,
}

impl Domain<'_> {
    pub fn answer(&self, question: &Question) -> Answer {
        if let Some(reversed) = question.name.strip_suffix(".in-addr.arpa") {
            return self.name_of_address(question, reversed);
        }
        let mut records = Vec::new();
        let mut name = question.name.clone();
        while records.len() < ALIASES_MAX {
            let Some(relative) = relative(&name, self.name) else { break };
            match self.find(relative) {
                None => return Answer::error(ResponseCode::NxDomain),
                Some(Found::Nothing) => break,
                Some(Found::Alias(target)) => {
                    let data = RecordData::Cname(target.clone());
                    records.push(Record { name: std::mem::replace(&mut name, target), data });
                    if question.record_type == RecordType::Cname {
                        break;
                    }
                }
                Some(Found::Ports(ports)) => {
                    records.extend(port_records(&name, question.record_type, &ports));
                    break;
                }
            }
        }
        if records.is_empty() && relative(&name, self.name).is_none() {
            Answer::error(ResponseCode::NxDomain)
        } else {
            Answer { code: ResponseCode::NoError, records, ttl: 0 }
        }
    }

    /// Finds a name of the zone. Returns `None` if it does not exist.
    fn find(&self, relative: &str) -> Option<Found> {
        let labels: Vec<&str> = relative.split('.').rev().filter(|label| !label.is_empty()).collect();
        match labels.as_slice() {
            [] | ["svc" | "pod"] => Some(Found::Nothing),
            ["svc" | "pod", namespace] => {
                self.objects.namespaces.contains(*namespace).then_some(Found::Nothing)
            }
            ["svc", namespace, service] => {
                self.find_service(&ServiceName { namespace, service, ..ServiceName::default() })
            }
            ["svc", namespace, service, protocol, port] => {
                let port = Some((port.strip_prefix('_')?, protocol.strip_prefix('_')?));
                self.find_service(&ServiceName { namespace, service, port, endpoint: None })
            }
            ["svc", namespace, service, endpoint] => {
                let endpoint = Some(*endpoint);
                self.find_service(&ServiceName { namespace, service, endpoint, port: None })
            }
            ["pod", namespace, dashed] if self.has_pods && self.objects.namespaces.contains(*namespace) => {
                let address = dashed.replace('-', ".").parse().ok()?;
                let host = format!("{relative}.{}", self.name);
                Some(Found::Ports(vec![PortOfHost { host, address, port: 0 }]))
            }
            _ => None,
        }
    }

    fn find_service(&self, wanted: &ServiceName<'_>) -> Option<Found> {
        let service = self
            .objects
            .services
            .iter()
            .find(|one| is_named(&one.metadata, wanted.namespace, wanted.service))?;
        let spec = service.spec.as_ref()?;
        if spec.type_.as_deref() == Some("ExternalName") {
            let is_plain = wanted.endpoint.is_none() && wanted.port.is_none();
            return spec.external_name.clone().filter(|_| is_plain).map(Found::Alias);
        }
        let host = format!("{}.{}.svc.{}", wanted.service, wanted.namespace, self.name);
        let cluster_ip = spec.cluster_ip.as_deref().and_then(|ip| ip.parse::<Ipv4Addr>().ok());
        let ports: Vec<PortOfHost> = match cluster_ip.filter(|_| wanted.endpoint.is_none()) {
            Some(address) => {
                let ports = spec.ports.iter().flatten();
                let ports =
                    ports.filter(|port| wanted.has_port(port.name.as_deref(), port.protocol.as_deref()));
                ports
                    .map(|port| PortOfHost { host: host.clone(), address, port: number(Some(port.port)) })
                    .collect()
            }
            None => self.endpoint_ports(wanted, &host),
        };
        (!ports.is_empty()).then_some(Found::Ports(ports))
    }

    /// Returns the ports of a service's ready endpoints. Each endpoint has its own name.
    fn endpoint_ports(&self, wanted: &ServiceName<'_>, service_host: &str) -> Vec<PortOfHost> {
        let mut found = Vec::new();
        for slice in self.slices_of(wanted.namespace, wanted.service) {
            for endpoint in slice.endpoints.iter().flatten().filter(|endpoint| is_ready(endpoint)) {
                let Some(address) = address(endpoint) else { continue };
                let name = endpoint_name(endpoint, address);
                if wanted.endpoint.is_some_and(|wanted| wanted != name) {
                    continue;
                }
                let ports = slice.ports.iter().flatten();
                let ports =
                    ports.filter(|port| wanted.has_port(port.name.as_deref(), port.protocol.as_deref()));
                found.extend(ports.map(|port| PortOfHost {
                    host: format!("{name}.{service_host}"),
                    address,
                    port: number(port.port),
                }));
            }
        }
        found
    }

    fn slices_of<'a>(
        &'a self,
        namespace: &'a str,
        service: &'a str,
    ) -> impl Iterator<Item = &'a EndpointSlice> {
        let owner = |slice: &EndpointSlice| slice.metadata.labels.as_ref()?.get(SERVICE_NAME).cloned();
        let is_own = move |slice: &&EndpointSlice| {
            slice.metadata.namespace.as_deref() == Some(namespace) && owner(slice).as_deref() == Some(service)
        };
        self.objects.slices.iter().map(Arc::as_ref).filter(is_own)
    }

    fn name_of_address(&self, question: &Question, reversed: &str) -> Answer {
        let labels: Vec<&str> = reversed.split('.').rev().collect();
        let Ok(address) = labels.join(".").parse::<Ipv4Addr>() else {
            return Answer::error(ResponseCode::NxDomain);
        };
        let text = address.to_string();
        let is_it = |service: &&Arc<Service>| {
            service.spec.as_ref().is_some_and(|spec| spec.cluster_ip.as_deref() == Some(&text))
        };
        let of_service = self
            .objects
            .services
            .iter()
            .find(is_it)
            .map(|service| host_of(&service.metadata, None, self.name));
        let of_endpoint = || {
            self.objects.slices.iter().find_map(|slice| {
                let mut endpoints = slice.endpoints.iter().flatten();
                let endpoint = endpoints.find(|endpoint| endpoint.addresses.first() == Some(&text))?;
                let service = slice.metadata.labels.as_ref()?.get(SERVICE_NAME)?;
                Some(format!(
                    "{}.{}",
                    endpoint_name(endpoint, address),
                    host_of(&slice.metadata, Some(service), self.name)
                ))
            })
        };
        match of_service.or_else(of_endpoint) {
            None => Answer::error(ResponseCode::NxDomain),
            Some(name) => {
                let record = Record { name: question.name.clone(), data: RecordData::Ptr(name) };
                let is_wanted = question.record_type == RecordType::Ptr;
                Answer {
                    code: ResponseCode::NoError,
                    records: is_wanted.then_some(record).into_iter().collect(),
                    ttl: 0,
                }
            }
        }
    }
}

impl ServiceName<'_> {
    fn has_port(&self, name: Option<&str>, protocol: Option<&str>) -> bool {
        self.port.is_none_or(|(wanted, of)| {
            name == Some(wanted) && protocol.unwrap_or("TCP").eq_ignore_ascii_case(of)
        })
    }
}

/// Returns the records of this type, in the order of the ports.
fn port_records(name: &str, record_type: RecordType, ports: &[PortOfHost]) -> Vec<Record> {
    let mut records: Vec<Record> = Vec::new();
    let weight = u16::try_from(100 / ports.len().max(1)).unwrap_or_default();
    for PortOfHost { host, address, port } in ports {
        let data = match record_type {
            RecordType::A => RecordData::A(*address),
            RecordType::Srv => RecordData::Srv { weight, port: *port, target: host.clone() },
            RecordType::Aaaa | RecordType::Cname | RecordType::Ptr => continue,
        };
        if !records.iter().any(|record| record.data == data) {
            records.push(Record { name: name.to_owned(), data });
        }
    }
    records
}

fn is_named(metadata: &ObjectMeta, namespace: &str, name: &str) -> bool {
    metadata.namespace.as_deref() == Some(namespace) && metadata.name.as_deref() == Some(name)
}

/// Returns the fully qualified name of a service. Without `service`, the name in `metadata` is used.
fn host_of(metadata: &ObjectMeta, service: Option<&str>, domain: &str) -> String {
    let service = service.or(metadata.name.as_deref()).unwrap_or_default();
    format!("{service}.{}.svc.{domain}", metadata.namespace.as_deref().unwrap_or_default())
}

fn is_ready(endpoint: &Endpoint) -> bool {
    endpoint.conditions.as_ref().and_then(|conditions| conditions.ready).unwrap_or(true)
}

fn address(endpoint: &Endpoint) -> Option<Ipv4Addr> {
    endpoint.addresses.first()?.parse().ok()
}

/// Returns the first label of an endpoint's name: the host name of its pod, or else its address with dashes.
fn endpoint_name(endpoint: &Endpoint, address: Ipv4Addr) -> String {
    let own = endpoint.hostname.clone().filter(|name| !name.is_empty());
    own.unwrap_or_else(|| address.to_string().replace('.', "-"))
}

fn number(port: Option<i32>) -> u16 {
    port.and_then(|port| u16::try_from(port).ok()).unwrap_or_default()
}

#[cfg(test)]
pub(super) mod tests {
    use labkit_client::Decode as _;
    use serde_json::{Value, json};

    use super::*;

    pub(in crate::dns) fn objects() -> Objects {
        let service = |name: &str, spec: Value| {
            let value = json!({"metadata": {"name": name, "namespace": "shop"}, "spec": spec});
            Arc::new(Service::from_value(&value).unwrap())
        };
        let http = json!([{"name": "http", "port": 80, "protocol": "TCP"}]);
        let slice = json!({
            "metadata": {"name": "db-1", "namespace": "shop", "labels": {SERVICE_NAME: "db"}},
            "addressType": "IPv4", "ports": [{"name": "sql", "port": 5432, "protocol": "TCP"}],
            "endpoints": [
                {"addresses": ["10.244.1.2"], "hostname": "db-0", "conditions": {"ready": true}},
                {"addresses": ["10.244.2.3"], "conditions": {"ready": true}},
                {"addresses": ["10.244.2.4"], "conditions": {"ready": false}},
            ],
        });
        Objects {
            services: vec![
                service("web", json!({"clusterIP": "10.96.7.7", "ports": http})),
                service("db", json!({"clusterIP": "None", "ports": [{"name": "sql", "port": 5432}]})),
                service("idle", json!({"clusterIP": "None", "ports": http})),
                service("mail", json!({"type": "ExternalName", "externalName": "mail.example.com"})),
                service(
                    "alias",
                    json!({"type": "ExternalName", "externalName": "web.shop.svc.cluster.local"}),
                ),
            ],
            slices: vec![Arc::new(EndpointSlice::from_value(&slice).unwrap())],
            namespaces: ["default", "shop"].map(str::to_owned).into(),
        }
    }

    #[track_caller]
    fn check(name: &str, record_type: &str, expected: &[&str]) {
        let question = Question::new(name, RecordType::parse(record_type).unwrap());
        let answer = Domain { name: "cluster.local", has_pods: true, objects: &objects() }.answer(&question);
        let text = |record: &Record| match &record.data {
            RecordData::A(address) => address.to_string(),
            RecordData::Cname(name) | RecordData::Ptr(name) => name.clone(),
            RecordData::Srv { weight, port, target } => format!("0 {weight} {port} {target}"),
        };
        let mut found: Vec<String> = answer.records.iter().map(text).collect();
        if answer.code != ResponseCode::NoError {
            found.push(answer.code.to_string());
        }
        assert_eq!(found, expected, "{name}");
    }

    #[test]
    fn a_service_has_its_cluster_ip_or_the_addresses_of_its_endpoints() {
        check("web.shop.svc.cluster.local", "A", &["10.96.7.7"]);
        check("WEB.shop.svc.cluster.local.", "A", &["10.96.7.7"]);
        check("web.shop.svc.cluster.local", "AAAA", &[]);
        check("db.shop.svc.cluster.local", "A", &["10.244.1.2", "10.244.2.3"]);
        check("idle.shop.svc.cluster.local", "A", &["NXDOMAIN"]);
        check("web.default.svc.cluster.local", "A", &["NXDOMAIN"]);
    }

    #[test]
    fn pods_have_names() {
        check("db-0.db.shop.svc.cluster.local", "A", &["10.244.1.2"]);
        check("10-244-2-3.db.shop.svc.cluster.local", "A", &["10.244.2.3"]);
        check("db-1.db.shop.svc.cluster.local", "A", &["NXDOMAIN"]);
        check("10-244-9-9.shop.pod.cluster.local", "A", &["10.244.9.9"]);
    }

    #[test]
    fn srv_records_name_ports() {
        check("_http._tcp.web.shop.svc.cluster.local", "SRV", &["0 100 80 web.shop.svc.cluster.local"]);
        check("_http._udp.web.shop.svc.cluster.local", "SRV", &["NXDOMAIN"]);
        check(
            "_sql._tcp.db.shop.svc.cluster.local",
            "SRV",
            &["0 50 5432 db-0.db.shop.svc.cluster.local", "0 50 5432 10-244-2-3.db.shop.svc.cluster.local"],
        );
    }

    #[test]
    fn an_external_name_is_an_alias() {
        check("mail.shop.svc.cluster.local", "A", &["mail.example.com"]);
        check("alias.shop.svc.cluster.local", "A", &["web.shop.svc.cluster.local", "10.96.7.7"]);
    }

    #[test]
    fn addresses_have_names_and_other_domains_do_not_exist() {
        check("7.7.96.10.in-addr.arpa", "PTR", &["web.shop.svc.cluster.local"]);
        check("2.1.244.10.in-addr.arpa", "PTR", &["db-0.db.shop.svc.cluster.local"]);
        check("1.1.1.1.in-addr.arpa", "PTR", &["NXDOMAIN"]);
        check("shop.svc.cluster.local", "A", &[]);
        check("nope.svc.cluster.local", "A", &["NXDOMAIN"]);
        check("example.com", "A", &["NXDOMAIN"]);
    }
}
