//! Endpoints of `default/kubernetes` in a cluster with several API servers. Each server holds a lease for its address
//! and writes the addresses of all servers with a lease to the endpoints.
//! Counterpart: `pkg/controlplane/reconcilers/lease.go`.
//!
//! The server renews an etcd lease; upstream writes the key again each time. A single API server needs no lease and
//! writes its address once at startup.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use labkit_api::{Object, Status};
use labkit_etcd::{PutRequest, RangeRequest};
use labkit_kinds::groups::core::endpoints;
use labkit_kinds::groups::discovery::endpoint_slices;
use labkit_kinds::kind::Kind;
use serde_json::{Value, json};

use super::bootstrap::{self, NAME, NAMESPACE};
use crate::registry::Registry;
use crate::registry::update::UpdateOptions;
use crate::storage::error;

/// Upstream's `DefaultEndpointReconcilerTTL` and `DefaultEndpointReconcilerInterval`.
const TTL: Duration = Duration::from_secs(15);
const INTERVAL: Duration = Duration::from_secs(10);

const PREFIX: &str = "/registry/masterleases/";

/// The lease of one API server.
#[derive(Debug)]
pub(crate) struct EndpointLease {
    registry: Arc<Registry>,
    address: IpAddr,
    port: u16,
    /// ID of the etcd lease; 0 before the first grant.
    lease: i64,
}

impl EndpointLease {
    pub fn new(registry: Arc<Registry>, (address, port): (IpAddr, u16)) -> EndpointLease {
        EndpointLease { registry, address, port, lease: 0 }
    }

    /// Renews the lease and updates the endpoints. Never returns. Errors are retried after the next interval.
    pub async fn run(mut self) {
        loop {
            tokio::time::sleep(INTERVAL).await;
            // The next round tries again.
            let _ = self.reconcile().await;
        }
    }

    pub async fn reconcile(&mut self) -> Result<(), Status> {
        self.renew().await?;
        let living = self.live_addresses().await?;
        for (kind, object) in endpoint_objects(&living, self.port) {
            write(&self.registry, kind, object).await?;
        }
        Ok(())
    }

    async fn renew(&mut self) -> Result<(), Status> {
        let etcd = self.registry.store.etcd();
        if self.lease != 0 && etcd.lease_keep_alive(self.lease).await.map_err(error::status)?.ttl > 0 {
            return Ok(());
        }
        let lease = etcd.lease_grant(TTL.as_secs().cast_signed()).await.map_err(error::status)?.id;
        let value = json!({
            "kind": "Endpoints", "apiVersion": "v1", "metadata": {},
            "subsets": [{"addresses": [{"ip": self.address}]}],
        });
        let key = format!("{PREFIX}{}", self.address);
        let put = PutRequest { lease, ..PutRequest::new(key, value.to_string()) };
        etcd.put(put).await.map_err(error::status)?;
        // Only now: a lease without the key must not be renewed.
        self.lease = lease;
        Ok(())
    }

    async fn live_addresses(&self) -> Result<BTreeSet<IpAddr>, Status> {
        let leases = self.registry.store.range(RangeRequest::prefix(PREFIX)).await.map_err(error::status)?;
        let address = |key: &[u8]| std::str::from_utf8(&key[PREFIX.len()..]).ok()?.parse().ok();
        Ok(leases.kvs.iter().filter_map(|kv| address(&kv.key)).collect())
    }
}

/// Returns the Endpoints and the EndpointSlice for the addresses.
pub(crate) fn endpoint_objects(addresses: &BTreeSet<IpAddr>, port: u16) -> [(&'static Kind, Value); 2] {
    let ips: Vec<Value> = addresses.iter().map(|address| json!({"ip": address})).collect();
    let ready = |address: &IpAddr| json!({"addresses": [address], "conditions": {"ready": true}});
    let family = if addresses.iter().all(IpAddr::is_ipv4) { "IPv4" } else { "IPv6" };
    let legacy = json!({
        "metadata": {
            "name": NAME, "namespace": NAMESPACE, "labels": {"endpointslice.kubernetes.io/skip-mirror": "true"},
        },
        "subsets": [{"addresses": ips, "ports": [{"name": "https", "protocol": "TCP", "port": port}]}],
    });
    let slice = json!({
        "metadata": {"name": NAME, "namespace": NAMESPACE, "labels": {"kubernetes.io/service-name": NAME}},
        "addressType": family,
        "endpoints": addresses.iter().map(ready).collect::<Vec<Value>>(),
        "ports": [{"name": "https", "protocol": "TCP", "port": port}],
    });
    [(&endpoints::KIND, legacy), (&endpoint_slices::KIND, slice)]
}

/// Creates or updates an object. An unchanged object is not written.
async fn write(registry: &Registry, kind: &'static Kind, wanted: Value) -> Result<(), Status> {
    let object = Object::from_value(wanted.clone()).expect("written just above");
    let options = UpdateOptions { subresource: None, dry_run: false };
    let change = |old: &Object| {
        let mut new = old.clone();
        new.rest.extend(object.rest.clone());
        Ok(new)
    };
    match registry.update(kind, NAMESPACE, NAME, options, change).await {
        Err(status) if status.is_not_found() => bootstrap::create_if_absent(registry, kind, wanted).await,
        written => written.map(drop),
    }
}
