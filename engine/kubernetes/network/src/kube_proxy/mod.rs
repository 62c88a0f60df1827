//! kube-proxy: writes rules that forward the addresses of services to their endpoints.
//!
//! - `service_port`: what the rules need of a service and its endpoint slices. `endpoints`: selects the endpoints that
//!   traffic policies allow. All modes share both.
//! - `mode`: [`ProxyMode`]. `iptables`, `ipvs` and `nftables`: the rules of each mode, a pure function of the services.
//! - `chain_names`: names of chains.
//!
//! Not implemented: topology hints, other schedulers of IPVS than round robin, and IPv6.

mod chain_names;
mod endpoints;
mod iptables;
mod ipvs;
mod mode;
mod nftables;
mod service_port;
#[cfg(test)]
mod tests;

use std::net::Ipv4Addr;
use std::time::Duration;

use futures::future::BoxFuture;
use ipnet::Ipv4Net;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use k8s_openapi::api::networking::v1::ServiceCIDR;
use labkit_client::{Client, Informer, ListParams};
use tokio::time::Instant;

pub use self::mode::ProxyMode;
pub(crate) use self::service_port::SERVICE_NAME;
use self::service_port::{ServicePort, health_checks, service_ports};
use crate::health_check::HealthCheck;
use crate::kernel::{Kernel, ProxyRules};
use crate::packet::{Protocol, parse_range};

/// Minimum time between two writes of the rules (`minSyncPeriod`).
const SYNC_PERIOD_MIN: Duration = Duration::from_secs(1);

/// Runs the kube-proxy of a node. Never returns. The rules outlive it.
pub fn run_kube_proxy(
    client: Client,
    node: String,
    kernel: Kernel,
    mode: ProxyMode,
) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let name = format!("{mode:?}").to_lowercase();
        labkit_sim::log_info(0, || format!("\"Using {name} Proxier\""));
        let services = Informer::<Service>::start(&client, ListParams::default());
        let slices = Informer::<EndpointSlice>::start(&client, ListParams::default());
        let (mut service_changes, mut slice_changes) = (services.subscribe(), slices.subscribe());
        let ranges = (mode == ProxyMode::Nftables)
            .then(|| Informer::<ServiceCIDR>::start(&client, ListParams::default()));
        let mut range_changes = ranges.as_ref().map(Informer::subscribe);
        futures::join!(services.synced(), slices.synced());
        let _listeners = Listeners(&kernel);
        loop {
            while service_changes.try_recv().is_ok()
                || slice_changes.try_recv().is_ok()
                || range_changes.as_mut().is_some_and(|changes| changes.try_recv().is_ok())
            {}
            let ports = service_ports(&services.store().list(), &slices.store().list(), &node);
            let ranges = ranges.as_ref().map(service_ranges).unwrap_or_default();
            kernel.restore(rules(mode, &ports, kernel.address(), ranges));
            kernel.set_health_checks(
                health_checks(&ports).into_iter().chain(HealthCheck::of_kube_proxy(mode)).collect(),
            );
            labkit_sim::log_info(2, || format!("\"SyncProxyRules complete\" numServices={}", ports.len()));
            drop(ports);
            let next = Instant::now() + SYNC_PERIOD_MIN;
            tokio::select! {
                biased;
                _ = service_changes.recv() => {}
                _ = slice_changes.recv() => {}
                Some(_) = async { range_changes.as_mut()?.recv().await } => {}
            }
            tokio::time::sleep_until(next).await;
        }
    })
}

/// Whether this chain rejects packets to the ports that a service does not have.
pub fn rejects_other_ports(chain: &str) -> bool {
    [ipvs::FILTER, nftables::CLUSTER_IPS_CHECK].contains(&chain)
}

/// The ports of the health checks. Unlike the rules, they close when the process ends.
struct Listeners<'a>(&'a Kernel);

impl Drop for Listeners<'_> {
    fn drop(&mut self) {
        self.0.set_health_checks(Default::default());
    }
}

fn service_ranges(ranges: &Informer<ServiceCIDR>) -> Vec<Ipv4Net> {
    let ranges = ranges.store().list();
    let texts = ranges.iter().filter_map(|range| range.spec.as_ref()?.cidrs.as_ref()).flatten();
    texts.filter_map(|text| parse_range(text)).collect()
}

/// Returns the rules of a mode for the node with this address. `ranges` are those of cluster IPs.
fn rules(mode: ProxyMode, ports: &[ServicePort], node: Ipv4Addr, ranges: Vec<Ipv4Net>) -> ProxyRules {
    let mut rules = ProxyRules::default();
    match mode {
        ProxyMode::Iptables => rules.iptables = iptables::tables(ports, node),
        ProxyMode::Ipvs => rules = ipvs::rules(ports, node),
        ProxyMode::Nftables => rules.nftables = Some(nftables::table(ports, node, ranges)),
    }
    let over_tcp = ports.iter().filter(|port| port.protocol == Protocol::Tcp);
    rules.node_ports.extend(over_tcp.filter_map(|port| Some((port.node_port?, port.name.clone()))));
    rules
}
