//! Turns the renewals that a sleeping cluster has skipped into writes to etcd, and wakes the cluster for the requests and
//! writes that concern them.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{MicroTime, Time};
use labkit_etcd::{DeferredPut, Etcd, KeyWrite, PutRequest, Request, SleepPolicy, WatchRequest};
use labkit_sim::sleep::renewals::Renewal;
use labkit_sim::{KeepAwake, Payload, RecordId, World};
use parking_lot::Mutex;
use serde_json::{Value, json};

use crate::cluster::{Cluster, Inner};

const LEASES: &str = "/registry/leases/";
/// The first key after all Leases.
const LEASES_END: &str = "/registry/leases0";

/// Objects whose keys begin with these can make an API server reject a renewal.
const ACCESS_PREFIXES: [&str; 8] = [
    "/registry/apiregistration",
    "/registry/clusterrole",
    "/registry/flowschemas/",
    "/registry/mutating",
    "/registry/namespaces/",
    "/registry/prioritylevelconfigurations/",
    "/registry/role",
    "/registry/validating",
];

#[derive(Debug)]
struct Leases {
    world: World,
    cluster: Weak<Inner>,
    /// The cause of each deferred write that etcd has not applied yet, by Lease.
    in_flight: Mutex<BTreeMap<String, RecordId>>,
}

/// The trace record that causes deferred writes. It is routine, like the requests that it replaces.
#[derive(Debug)]
struct SkippedRenewals {
    count: u64,
}

/// Connects the skipped renewals of a cluster's world to its etcd.
pub(super) fn connect(cluster: &Cluster) {
    let leases = Arc::new(Leases {
        world: cluster.world().clone(),
        cluster: Arc::downgrade(&cluster.inner),
        in_flight: Mutex::default(),
    });
    cluster.etcd().set_sleep_policy(leases.clone());
    cluster.etcd().observe_writes("sleep", move |write| leases.observe(&write));
    let inner = Arc::downgrade(&cluster.inner);
    cluster.world().sleep().set_catch_up(Box::new(move || {
        let etcd = etcd_of(&inner);
        Box::pin(async move {
            if let Some(etcd) = etcd {
                etcd.commit_deferred().await;
            }
        })
    }));
}

impl Leases {
    fn observe(&self, write: &KeyWrite) {
        let Some(kv) = write.after.as_ref().or(write.before.as_ref()) else { return };
        let key = String::from_utf8_lossy(&kv.key);
        let sleep = self.world.sleep();
        if ACCESS_PREFIXES.iter().any(|prefix| key.starts_with(prefix)) {
            sleep.wake();
        }
        let Some(lease) = key.strip_prefix(LEASES) else { return };
        let is_deferred = self.in_flight.lock().remove(lease).is_some_and(|cause| write.cause == Some(cause));
        let is_encrypted = !kv.value.starts_with(b"{");
        if is_deferred {
            sleep.renewals().record_stored(lease, kv.mod_revision);
        } else if write.after.is_none() || is_encrypted {
            sleep.renewals().forget(lease);
        } else {
            sleep.renewals().record_write(lease, kv.mod_revision);
        }
    }

    /// Returns `None` if the Lease is gone, as after a restore of etcd.
    fn deferred_put(&self, renewal: Renewal, cause: RecordId) -> Option<DeferredPut> {
        let key = format!("{LEASES}{}", renewal.lease);
        let stored = etcd_of(&self.cluster)?.peek(&key)?.into_iter().find(|kv| kv.key == key)?;
        let put = PutRequest::new(key, renewed(&stored.value, renewal.date)?);
        self.in_flight.lock().insert(renewal.lease, cause);
        let gap = renewal.superseded.cast_signed();
        Some(DeferredPut { gap, mod_revision: stored.mod_revision, put, cause })
    }
}

impl SleepPolicy for Leases {
    fn take_deferred(&self) -> Vec<DeferredPut> {
        let renewals = self.world.sleep().renewals().take();
        if renewals.is_empty() {
            return Vec::new();
        }
        let count = renewals.iter().map(|renewal| renewal.superseded + 1).sum();
        let cause = self.world.trace().record_caused("sleep", "sleep", None, SkippedRenewals { count });
        renewals.into_iter().filter_map(|renewal| self.deferred_put(renewal, cause)).collect()
    }

    fn before_request(&self, client: &str, request: &Request) -> bool {
        if is_api_server(client) {
            return false;
        }
        if !matches!(request, Request::Range(_) | Request::LeaseKeepAlive { .. }) {
            self.world.sleep().wake();
        }
        true
    }

    fn before_watch(&self, client: &str, request: &WatchRequest) -> Option<KeepAwake> {
        let sees_renewals = !is_api_server(client) && includes_leases(&request.key, &request.range_end);
        sees_renewals.then(|| self.world.sleep().keep_awake())
    }
}

impl Payload for SkippedRenewals {
    fn kind(&self) -> &str {
        "SkippedRenewals"
    }

    fn fields(&self) -> Value {
        json!({"count": self.count})
    }

    fn is_routine(&self) -> bool {
        true
    }
}

fn etcd_of(cluster: &Weak<Inner>) -> Option<Etcd> {
    cluster.upgrade()?.etcd.clone()
}

/// An API server knows which of its own clients need the renewals.
fn is_api_server(client: &str) -> bool {
    client.starts_with("apiServer/")
}

fn includes_leases(key: &[u8], range_end: &[u8]) -> bool {
    match range_end {
        [] => key.starts_with(LEASES.as_bytes()),
        [0] => key < LEASES_END.as_bytes(),
        _ => key < LEASES_END.as_bytes() && range_end > LEASES.as_bytes(),
    }
}

/// Returns a stored Lease as an API server would store it after a renewal.
fn renewed(stored: &[u8], date: Timestamp) -> Option<String> {
    let mut lease: Value = serde_json::from_slice(stored).ok()?;
    *lease.pointer_mut("/spec/renewTime")? = json!(MicroTime(date));
    let managers = lease.pointer_mut("/metadata/managedFields").and_then(Value::as_array_mut);
    for manager in managers.into_iter().flatten() {
        if manager["fieldsV1"]["f:spec"].get("f:renewTime").is_some() {
            manager["time"] = json!(Time(date));
        }
    }
    serde_json::to_string(&lease).ok()
}
