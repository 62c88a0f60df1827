//! Pod addresses and the services that listen on them. Counterpart: the CNI's host-local plugin, and the pod network.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::Arc;

use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_client::{Request, Response};

use super::Machine;
use super::own_server::OwnServer;
use crate::metrics_server::{self, MetricsServer};
use crate::usage::{ContainerUsage, Usage};
use labkit_images::catalogue::HttpService;

/// Addresses of one range. Like host-local, the pool reuses an address only after it has allocated all others.
#[derive(Debug, Clone)]
pub(super) struct AddressPool {
    network: u32,
    size: u32,
    last: u32,
    allocated: BTreeSet<u32>,
}

/// Result of a TCP connection to a pod's port.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Connection {
    Open,
    Refused,
}

impl AddressPool {
    /// Creates a pool for a range such as `10.244.1.0/24`, which is also the default for an invalid range.
    pub fn new(cidr: &str) -> AddressPool {
        let parsed = cidr.split_once('/').and_then(|(address, bits)| {
            let bits: u32 = bits.parse().ok().filter(|bits| (8..=30).contains(bits))?;
            Some((u32::from(address.parse::<Ipv4Addr>().ok()?), 1 << (32 - bits)))
        });
        let (network, size) = parsed.unwrap_or((u32::from(Ipv4Addr::new(10, 244, 1, 0)), 256));
        AddressPool { network, size, last: 1, allocated: BTreeSet::new() }
    }

    /// Allocates the next free address. The network's, the gateway's and the broadcast address are reserved.
    pub fn allocate(&mut self) -> Option<Ipv4Addr> {
        let usable = self.size - 3;
        let next = (0..usable).map(|step| 2 + (self.last - 1 + step) % usable);
        let free = next.into_iter().find(|offset| !self.allocated.contains(offset))?;
        self.last = free;
        self.allocated.insert(free);
        Some(Ipv4Addr::from(self.network + free))
    }

    pub fn release(&mut self, address: Ipv4Addr) {
        self.allocated.remove(&u32::from(address).wrapping_sub(self.network));
    }
}

impl Machine {
    /// Connects to a TCP port of a pod on this machine.
    pub(crate) fn dial(&self, address: Ipv4Addr, port: u16) -> Connection {
        if self.own_server_at(address, port).is_some()
            || self.find_service(address, port, |_, _| ()).is_some()
        {
            Connection::Open
        } else {
            Connection::Refused
        }
    }

    /// Returns the code and body of a pod's response to a GET request, or `None` if no service listens there. `target` is
    /// the path with the query.
    pub fn http_get(&self, address: Ipv4Addr, port: u16, target: &str) -> Option<(u16, String)> {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        if let Some(metrics_server) = self.metrics_server_at(address, port) {
            let (code, body) =
                metrics_server.health(path.trim_start_matches('/')).unwrap_or((403, "Forbidden\n"));
            return Some((code, body.to_owned()));
        }
        if let Some(OwnServer::InPod(_)) = self.own_server_at(address, port) {
            // The port is open only while the server has its store.
            let is_health = matches!(path, "/healthz" | "/livez" | "/readyz");
            return Some(if is_health { (200, "ok".to_owned()) } else { (403, "Forbidden\n".to_owned()) });
        }
        if let Some(page) = self.page(address, port, path) {
            return Some(page);
        }
        let declared = self.find_service(address, port, |service, since| {
            let Some(answer) = service.paths.get(path) else { return Err(service.other_paths) };
            let later = answer.then.as_ref().filter(|then| since >= then.after.0);
            Ok((later.map_or(answer.code, |then| then.code), answer.body.clone()))
        })?;
        declared.map_or_else(|other| self.other_path(address, port, other, (path, query)), Some)
    }

    /// Whether a pod on this machine has this address.
    pub fn has_pod_at(&self, address: Ipv4Addr) -> bool {
        self.locked().pods.values().any(|pod| pod.address() == Some(address))
    }

    /// Returns a pod's response to a request, or `None` if no service listens there.
    pub fn http(&self, address: Ipv4Addr, port: u16, request: Request) -> BoxFuture<'_, Option<Response>> {
        Box::pin(async move {
            match self.own_server_at(address, port) {
                Some(OwnServer::Metrics(server)) => return Some(server.respond(request).await),
                Some(OwnServer::InPod(server)) => return Some(server.respond(request).await),
                _ => {}
            }
            if let Some(response) = self.answer_review(address, port, &request).await {
                return Some(response);
            }
            let answered = self.answer_client(address, port, &request).await;
            let (code, body) = answered.or_else(|| self.http_get(address, port, target(&request)))?;
            let content_type = match body.trim_start().chars().next() {
                Some('{' | '[') => "application/json",
                Some('<') => "text/html; charset=utf-8",
                _ => "text/plain; charset=utf-8",
            };
            Some(metrics_server::response(code, content_type, body.into()))
        })
    }

    fn metrics_server_at(&self, address: Ipv4Addr, port: u16) -> Option<Arc<MetricsServer>> {
        match self.own_server_at(address, port)? {
            OwnServer::Metrics(server) => Some(server),
            _ => None,
        }
    }

    /// Whether the server on this port expects TLS.
    pub(super) fn has_tls_at(&self, address: Ipv4Addr, port: u16) -> bool {
        let has_certificate = |service: &HttpService, _| service.certificate_file.is_some();
        self.own_server_at(address, port).is_some_and(|server| server.has_tls())
            || self.find_service(address, port, has_certificate).unwrap_or_default()
    }

    /// Returns the boot time, the CPU time in nanoseconds of the containers that ended since, and the usage of the
    /// running ones.
    pub(crate) fn running_usage(&self, now: Timestamp) -> (Timestamp, i128, Vec<ContainerUsage>) {
        let state = self.locked();
        let mut running = Vec::new();
        for pod in state.pods.values() {
            running.extend(pod.running().map(|(container, started)| ContainerUsage {
                namespace: pod.id.key.namespace.clone(),
                pod: pod.id.key.name.clone(),
                container: container.name.clone(),
                usage: Usage::of(&container.program.uses, started, now),
            }));
        }
        (state.booted, state.ended_cpu_nanoseconds, running)
    }

    /// Returns the open ports by pod address.
    pub fn open_ports(&self) -> BTreeMap<Ipv4Addr, BTreeSet<u16>> {
        let now = self.world().clock().now();
        let mut open: BTreeMap<Ipv4Addr, BTreeSet<u16>> = BTreeMap::new();
        for pod in self.locked().pods.values() {
            let Some(address) = pod.address() else { continue };
            let services = pod.running().flat_map(|(container, _)| container.open_services(now));
            open.entry(address).or_default().extend(services.map(|(service, _)| service.port));
        }
        open
    }

    pub(super) fn find_service<T>(
        &self,
        address: Ipv4Addr,
        port: u16,
        read: impl FnOnce(&HttpService, std::time::Duration) -> T,
    ) -> Option<T> {
        let now = self.world().clock().now();
        let state = self.locked();
        let pods = state.pods.values().filter(|pod| pod.address() == Some(address));
        let mut services =
            pods.flat_map(|pod| pod.running()).flat_map(|(container, _)| container.open_services(now));
        let (service, age) = services.find(|(service, _)| service.port == port)?;
        Some(read(service, age))
    }
}

/// Returns path and query of a request.
pub(super) fn target<T>(request: &http::Request<T>) -> &str {
    request.uri().path_and_query().map_or("/", |target| target.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_reused_only_after_all_others() {
        let mut pool = AddressPool::new("10.244.3.0/29");
        let allocate = |pool: &mut AddressPool| pool.allocate().map(|address| address.octets()[3]);
        assert_eq!([allocate(&mut pool), allocate(&mut pool)], [Some(2), Some(3)]);
        pool.release(Ipv4Addr::new(10, 244, 3, 2));
        assert_eq!(
            [allocate(&mut pool), allocate(&mut pool), allocate(&mut pool)],
            [Some(4), Some(5), Some(6)]
        );
        assert_eq!([allocate(&mut pool), allocate(&mut pool)], [Some(2), None]);
    }
}
