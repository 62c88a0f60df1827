//! kube-proxy in iptables mode: writes rules that forward the addresses of services to their endpoints.
//!
//! - `service_port`: [`ServicePort`], what the rules need of a service and its endpoint slices.
//! - `endpoints`: selects the endpoints that traffic policies allow.
//! - `chain_names`: names of chains. `rules`: the rules, a pure function of the services.
//!
//! Not implemented: the modes `ipvs` and `nftables`, source ranges of load balancers, topology hints, health checks of
//! node ports, and IPv6.

mod chain_names;
mod endpoints;
mod rules;
mod service_port;

use std::time::Duration;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use labkit_client::{Client, Informer, ListParams};
use tokio::time::Instant;

pub(crate) use self::service_port::SERVICE_NAME;
use self::service_port::service_ports;
use crate::kernel::Kernel;

/// Minimum time between two writes of the rules (`iptables.minSyncPeriod`).
const SYNC_PERIOD_MIN: Duration = Duration::from_secs(1);

/// Runs the kube-proxy of a node. Never returns. The rules outlive it.
pub fn run_kube_proxy(client: Client, node: String, kernel: Kernel) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let services = Informer::<Service>::start(&client, ListParams::default());
        let slices = Informer::<EndpointSlice>::start(&client, ListParams::default());
        let (mut service_changes, mut slice_changes) = (services.subscribe(), slices.subscribe());
        futures::join!(services.synced(), slices.synced());
        loop {
            while service_changes.try_recv().is_ok() || slice_changes.try_recv().is_ok() {}
            let ports = service_ports(&services.store().list(), &slices.store().list(), &node);
            kernel.restore(rules::tables(&ports));
            let next = Instant::now() + SYNC_PERIOD_MIN;
            tokio::select! {
                biased;
                _ = service_changes.recv() => {}
                _ = slice_changes.recv() => {}
            }
            tokio::time::sleep_until(next).await;
        }
    })
}
