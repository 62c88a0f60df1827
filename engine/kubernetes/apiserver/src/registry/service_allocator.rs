//! Allocation of ClusterIPs and node ports. The allocated values are read from the Services themselves, so that none
//! can leak and a deletion frees them at once. Counterpart: `pkg/registry/core/service/{ipallocator,portallocator}`.
//!
//! Each server allocates for one Service at a time. Servers that share an etcd cluster detect conflicts with a common
//! key: a transaction that allocates something also writes this key, and fails if another server has written it since.
//! The server then waits until its cache has the other server's Service, and allocates again. Upstream's key of the
//! same name stores a bitmap, which can become inconsistent with the Services and needs a repair loop.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use bytes::Bytes;
use labkit_api::json::{list, spec_of};
use labkit_api::{Object, Status, StatusCause};
use labkit_kinds::groups::core::services;
use labkit_kinds::groups::networking::ip_addresses;
use labkit_kinds::kind::Kind;
use labkit_kinds::validation::field;
use labkit_kinds::validation::service_type;
use labkit_sim::Rng;
use rand::RngCore;
use serde_json::{Value, json};
use tokio::sync::{Mutex, MutexGuard};

use super::Registry;
use super::address_range::AddressRange;
use super::create::invalid_if_any;
use super::write::{Allocation, Allocator};
use crate::controllers::cluster_ips;
use crate::storage::{CompareAndPut, Conflict, RelatedKeys};

/// `--service-node-port-range`.
const NODE_PORTS: std::ops::RangeInclusive<i64> = 30000..=32767;

/// Random node ports avoid the first ports of the range, which are left for Services that request a certain port.
const NODE_PORTS_RESERVED: i64 = 86;

/// The key that every allocation writes.
const ALLOCATION_KEY: &str = "/registry/ranges/servicenodeports";

/// Allocates addresses and ports while Services are written.
#[derive(Debug)]
pub(crate) struct ServiceAllocator {
    /// `--service-cluster-ip-range`.
    default_range: AddressRange,
    /// Held during an allocation. The value is the revision of the last allocation that this server knows.
    last_revision: Mutex<i64>,
}

impl ServiceAllocator {
    pub fn new(default_range: AddressRange) -> ServiceAllocator {
        ServiceAllocator { default_range, last_revision: Mutex::new(0) }
    }
}

#[async_trait::async_trait]
impl Allocator for ServiceAllocator {
    fn handles(&self, kind: &Kind) -> bool {
        std::ptr::eq(kind, &services::KIND)
    }

    async fn begin<'a>(&'a self, registry: &'a Registry) -> Result<Box<dyn Allocation + 'a>, Status> {
        let last_revision = self.last_revision.lock().await;
        registry.cache(&services::KIND).wait_for_revision(*last_revision).await?;
        let default_range = &self.default_range;
        Ok(Box::new(ServiceAllocation { registry, default_range, last_revision, writes_key: false }))
    }

    fn keys_to_delete(&self, object: &Object) -> Vec<Bytes> {
        cluster_ips::ips_of_service(object).into_iter().map(cluster_ips::key).collect()
    }
}

/// Allocation for one Service. Other Services wait until it is dropped.
struct ServiceAllocation<'a> {
    registry: &'a Registry,
    default_range: &'a AddressRange,
    last_revision: MutexGuard<'a, i64>,
    /// Whether the present attempt writes the allocation key.
    writes_key: bool,
}

#[async_trait::async_trait]
impl Allocation for ServiceAllocation<'_> {
    fn allocate(&mut self, object: &mut Object, old: Option<&Object>, dry_run: bool) -> Result<(), Status> {
        let kind = &services::KIND;
        let errors = service_type::init_ip_families(object, old);
        invalid_if_any(kind, &object.metadata.name, errors)?;
        let mut allocated = self.allocated(object);
        let mut errors = Vec::new();
        let service_type = object.str_at(&["spec", "type"]).unwrap_or_default().to_owned();
        if matches!(service_type.as_str(), "ClusterIP" | "NodePort" | "LoadBalancer") {
            errors.extend(self.allocate_ip(object, old, &allocated)?);
        } else {
            object.remove_at(&["spec", "clusterIP"]);
            object.remove_at(&["spec", "clusterIPs"]);
        }
        if service_type::has_node_ports(spec_of(object)) {
            errors.extend(self.allocate_ports(object, old, &mut allocated, dry_run));
        }
        invalid_if_any(kind, &object.metadata.name, errors)?;
        self.allocate_health_check_node_port(object, old, &allocated)
    }

    /// Returns the IPAddress keys of the Service. Adds the allocation key if the Service gets an address or a port that
    /// `old` did not have.
    fn related_keys(&mut self, object: &Object, old: Option<&Object>) -> RelatedKeys {
        let (ips, ports) = ips_and_ports(object);
        let (old_ips, old_ports) = old.map(ips_and_ports).unwrap_or_default();
        let created = ips
            .difference(&old_ips)
            .map(|ip| cluster_ips::ip_address_entry(self.registry, *ip, object))
            .collect();
        let deleted = old_ips.difference(&ips).map(|ip| cluster_ips::key(*ip)).collect();
        self.writes_key = !ips.is_subset(&old_ips) || !ports.is_subset(&old_ports);
        let guard = self.writes_key.then(|| {
            let range = format!("{}-{}", NODE_PORTS.start(), NODE_PORTS.end());
            let value = json!({
                "kind": "RangeAllocation", "apiVersion": "v1", "metadata": {}, "range": range, "data": "",
            });
            CompareAndPut {
                key: ALLOCATION_KEY.into(),
                revision: *self.last_revision,
                value: value.to_string().into(),
            }
        });
        RelatedKeys { guard, created, deleted }
    }

    fn record_success(&mut self, revision: i64) {
        if self.writes_key {
            *self.last_revision = revision;
        }
    }

    async fn resolve_conflict(&mut self, conflict: Conflict) -> Result<(), Status> {
        match conflict {
            Conflict::GuardChanged(revision) => {
                *self.last_revision = revision;
                self.registry.cache(&services::KIND).wait_for_revision(revision).await
            }
            Conflict::KeyExists(revision) => {
                self.registry.cache(&ip_addresses::KIND).wait_for_revision(revision).await
            }
        }
    }
}

/// Addresses and ports of other Services.
#[derive(Debug, Default)]
struct Allocated {
    ips: BTreeSet<Ipv4Addr>,
    /// Port and protocol: TCP and UDP can use the same port number.
    ports: BTreeSet<(i64, String)>,
}

impl ServiceAllocation<'_> {
    /// Allocates the `healthCheckNodePort` of a Service.
    fn allocate_health_check_node_port(
        &self,
        object: &mut Object,
        old: Option<&Object>,
        allocated: &Allocated,
    ) -> Result<(), Status> {
        let port = |object: &Object| object.i64_at(&["spec", "healthCheckNodePort"]);
        if !object.rest.get("spec").is_some_and(service_type::has_health_checks) {
            return Ok(());
        }
        match port(object) {
            None => {
                let port =
                    random_free_port(allocated, &BTreeSet::new(), &mut self.rng_for("health-check", object));
                object.set_at(&["spec", "healthCheckNodePort"], json!(port));
            }
            asked if asked == old.and_then(port) => {}
            Some(asked) => {
                let why = if allocated.ports.iter().any(|(port, _)| *port == asked) {
                    "provided port is already allocated".to_owned()
                } else if NODE_PORTS.contains(&asked) {
                    return Ok(());
                } else {
                    out_of_range()
                };
                let message = format!("failed to allocate requested HealthCheck NodePort {asked}: {why}");
                return Err(Status::internal(message));
            }
        }
        Ok(())
    }

    fn allocated(&self, but: &Object) -> Allocated {
        let mut allocated = Allocated::default();
        for record in self.registry.cache(&ip_addresses::KIND).snapshot("").0 {
            allocated.ips.extend(record.object().metadata.name.parse::<Ipv4Addr>());
        }
        for entry in self.registry.cache(&services::KIND).snapshot("").0 {
            let other = entry.object();
            if other.key() != but.key() {
                let (ips, ports) = ips_and_ports(&other);
                allocated.ips.extend(ips);
                allocated.ports.extend(ports);
            }
        }
        allocated
    }

    fn allocate_ip(
        &self,
        object: &mut Object,
        old: Option<&Object>,
        allocated: &Allocated,
    ) -> Result<Option<StatusCause>, Status> {
        let asked = object.str_at(&["spec", "clusterIP"]).unwrap_or_default().to_owned();
        let has = old.and_then(|old| old.str_at(&["spec", "clusterIP"])).unwrap_or_default();
        if asked == "None" || !asked.is_empty() && asked == has {
            return Ok(None);
        }
        let refusal = |why: &str| {
            let shown = &json!([asked]);
            let detail = format!("failed to allocate IP {asked}: {why}");
            Ok(Some(field::invalid("spec.clusterIPs", shown, &detail)))
        };
        let ranges = cluster_ips::ranges(self.registry, self.default_range);
        let ip = if asked.is_empty() {
            let mut rng = self.rng_for("ip", object);
            let drawn =
                ranges.iter().find_map(|range| range.random_free_address(&allocated.ips, || rng.next_u32()));
            drawn.ok_or_else(|| {
                let name = &object.metadata.name;
                let why = "range is full";
                Status::internal(format!("failed to allocate a serviceIP for Service {name:?}: {why}"))
            })?
        } else {
            // Validation reports invalid addresses.
            let Ok(ip) = asked.parse::<Ipv4Addr>() else { return Ok(None) };
            if !ranges.iter().any(|range| range.contains(ip)) {
                return refusal("the provided network does not match the current range");
            }
            if allocated.ips.contains(&ip) {
                return refusal("provided IP is already allocated");
            }
            ip
        };
        object.set_at(&["spec", "clusterIP"], json!(ip.to_string()));
        object.set_at(&["spec", "clusterIPs"], json!([ip.to_string()]));
        Ok(None)
    }

    fn allocate_ports(
        &self,
        object: &mut Object,
        old: Option<&Object>,
        allocated: &mut Allocated,
        dry_run: bool,
    ) -> Vec<StatusCause> {
        let own = old
            .and_then(|old| old.rest.get("spec"))
            .map(|spec| list(spec, "ports").to_vec())
            .unwrap_or_default();
        let own: BTreeSet<i64> = own.iter().filter_map(node_port).collect();
        // The first draw is the same in each update, and a later port of the list may have it already.
        let listed: BTreeSet<i64> = list(spec_of(object), "ports").iter().filter_map(node_port).collect();
        let mut errors = Vec::new();
        let mut rng = self.rng_for("port", object);
        let allocates = object.at(&["spec", "allocateLoadBalancerNodePorts"]) != Some(&json!(false));
        let ports =
            object.rest.get_mut("spec").and_then(|spec| spec.get_mut("ports")).and_then(Value::as_array_mut);
        for (index, port) in ports.into_iter().flatten().enumerate() {
            let path = format!("spec.ports[{index}].nodePort");
            let chosen = node_port(port);
            let number = match chosen {
                // As upstream, a dry run does not check the range.
                Some(number) if !NODE_PORTS.contains(&number) && !dry_run => {
                    errors.push(field::invalid(path, number, &out_of_range()));
                    continue;
                }
                Some(number)
                    if allocated.ports.contains(&(number, protocol(port))) && !own.contains(&number) =>
                {
                    errors.push(field::invalid(path, number, "provided port is already allocated"));
                    continue;
                }
                Some(number) => number,
                None if !allocates => continue,
                None => random_free_port(allocated, &listed, &mut rng),
            };
            port["nodePort"] = json!(number);
            allocated.ports.insert((number, protocol(port)));
        }
        errors
    }

    /// Random numbers that depend only on the seed and the Service's name, so that it gets the same address in every
    /// run.
    fn rng_for(&self, what: &str, service: &Object) -> Rng {
        let meta = &service.metadata;
        self.registry.world.seed().stream(&format!("{what}/{}/{}", meta.namespace, meta.name))
    }
}

fn out_of_range() -> String {
    let (first, last) = (NODE_PORTS.start(), NODE_PORTS.end());
    format!("provided port is not in the valid range. The range of valid ports is {first}-{last}")
}

fn random_free_port(allocated: &Allocated, listed: &BTreeSet<i64>, rng: &mut Rng) -> i64 {
    let size = NODE_PORTS.end() - NODE_PORTS.start() + 1;
    let upper = size - NODE_PORTS_RESERVED;
    let start = i64::from(rng.next_u32()) % upper;
    let above = (0..upper).map(|step| NODE_PORTS_RESERVED + (start + step) % upper);
    let numbers = above.chain(0..NODE_PORTS_RESERVED).map(|offset| NODE_PORTS.start() + offset);
    let is_free = |number: &i64| {
        !listed.contains(number) && !allocated.ports.iter().any(|(allocated, _)| allocated == number)
    };
    numbers.into_iter().find(is_free).unwrap_or(*NODE_PORTS.start())
}

/// Returns the ClusterIPs and node ports of a Service.
fn ips_and_ports(service: &Object) -> (BTreeSet<Ipv4Addr>, BTreeSet<(i64, String)>) {
    let ips = cluster_ips::ips_of_service(service);
    let ports = list(spec_of(service), "ports").iter();
    let ports = ports.filter_map(|port| Some((node_port(port)?, protocol(port))));
    let health_check = service.i64_at(&["spec", "healthCheckNodePort"]).map(|port| (port, "TCP".to_owned()));
    (ips.into_iter().collect(), ports.chain(health_check).collect())
}

fn node_port(port: &Value) -> Option<i64> {
    port.get("nodePort").and_then(Value::as_i64).filter(|number| *number != 0)
}

fn protocol(port: &Value) -> String {
    port.get("protocol").and_then(Value::as_str).unwrap_or("TCP").to_owned()
}
