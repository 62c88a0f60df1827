//! ServiceCIDRs, the ranges that ClusterIPs are allocated from, and IPAddresses, which record each allocated address.
//! Counterparts: `pkg/registry/core/service/ipallocator/{cidrallocator,controller/repairip}.go`,
//! `pkg/controlplane/controller/defaultservicecidr`.
//!
//! An IPAddress is created and deleted in the transaction of its Service, because a failure between two writes could
//! leak the address. [`repair`] repairs only what other clients change.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use labkit_api::json::{list, spec_of};
use labkit_api::{Object, Status, Time};
use labkit_kinds::conditions::{self, Condition};
use labkit_kinds::groups::core::{events, services};
use labkit_kinds::groups::networking::{ip_addresses, service_cidrs};
use serde_json::{Value, json};

use super::bootstrap;
use crate::endpoints::query::DeleteOptions;
use crate::registry::address_range::AddressRange;
use crate::registry::write::NoValidation;
use crate::registry::{Registry, random_uid, status};
use crate::storage::{encode, prefix};

/// The ServiceCIDR with the range of `--service-cluster-ip-range`.
const DEFAULT: &str = "kubernetes";
const MANAGED_BY: &str = "ipaddress.kubernetes.io/managed-by";
const FAMILY: &str = "ipaddress.kubernetes.io/ip-family";
const ALLOCATOR: &str = "ipallocator.k8s.io";
/// How long an IPAddress may exist without its Service.
const ORPHAN_GRACE_PERIOD: Duration = Duration::from_secs(60);
/// Changes within this time are handled in one pass.
const BATCH_DELAY: Duration = Duration::from_millis(100);

/// Returns the etcd key of an IPAddress.
pub(crate) fn key(ip: Ipv4Addr) -> Bytes {
    format!("{}{ip}", prefix(&ip_addresses::KIND)).into()
}

/// Returns the ClusterIPs of a Service.
pub(crate) fn ips_of_service(service: &Object) -> Vec<Ipv4Addr> {
    let ip = service.str_at(&["spec", "clusterIP"]).and_then(|ip| ip.parse::<Ipv4Addr>().ok());
    ip.into_iter().collect()
}

/// Returns key and value of the IPAddress for a Service.
pub(crate) fn ip_address_entry(registry: &Registry, ip: Ipv4Addr, service: &Object) -> (Bytes, Bytes) {
    let (kind, now) = (&ip_addresses::KIND, Time::new(registry.world.clock().now()));
    let meta = &service.metadata;
    let uid = random_uid(&mut registry.world.draw(&format!("uid/{}{ip}", prefix(kind))).rng);
    let mut record = Object::from_value(json!({
        "apiVersion": kind.api_version(),
        "kind": kind.kind,
        "metadata": {
            "name": ip.to_string(), "uid": uid, "creationTimestamp": now,
            "labels": {FAMILY: "IPv4", MANAGED_BY: ALLOCATOR},
        },
        "spec": {"parentRef": {"resource": "services", "namespace": meta.namespace, "name": meta.name}},
    }))
    .expect("written just above");
    record.metadata.managed_fields =
        crate::endpoints::verbs::field_manager::server_managed_fields(kind, &record, now);
    (key(ip), encode(&record))
}

/// Returns the ranges of all ready ServiceCIDRs, the default one first. Until the default ServiceCIDR exists, returns
/// its range.
pub(crate) fn ranges(registry: &Registry, default: &AddressRange) -> Vec<AddressRange> {
    let all = registry.cache(&service_cidrs::KIND).snapshot("").0;
    let mut all: Vec<_> = all.iter().map(|entry| entry.object()).collect();
    if !all.iter().any(|range| range.metadata.name == DEFAULT) {
        return vec![default.clone()];
    }
    all.sort_by_key(|range| range.metadata.name != DEFAULT);
    let usable =
        all.iter().filter(|range| !range.metadata.is_being_deleted() && conditions::is_true(range, "Ready"));
    usable
        .flat_map(|range| {
            let cidrs = list(spec_of(range), "cidrs").iter();
            cidrs.filter_map(|cidr| AddressRange::parse(cidr.as_str()?)).collect::<Vec<_>>()
        })
        .collect()
}

/// Repairs ServiceCIDRs and IPAddresses after their changes. Never returns.
pub(crate) async fn run_repairs(registry: Arc<Registry>, range: AddressRange) {
    let repaired = [&ip_addresses::KIND, &service_cidrs::KIND].map(|kind| registry.cache(kind));
    loop {
        let changed: Vec<_> = repaired.iter().map(|cache| Box::pin(cache.changed())).collect();
        let any = futures::future::select_all(changed);
        // Another server may have created it.
        let _ = ensure_default_service_cidr(&registry, &range).await;
        match repair(&registry).await {
            Some(wait) => drop(tokio::time::timeout(wait, any).await),
            None => drop(any.await),
        }
        tokio::time::sleep(BATCH_DELAY).await;
    }
}

/// Creates the default ServiceCIDR if it is missing, and sets its condition `Ready` if it has none.
pub(crate) async fn ensure_default_service_cidr(
    registry: &Registry,
    default: &AddressRange,
) -> Result<(), Status> {
    let (kind, own) = (&service_cidrs::KIND, default.text());
    let known = registry.cache(kind).get(DEFAULT);
    if known.is_none() {
        let value = json!({"metadata": {"name": DEFAULT}, "spec": {"cidrs": [own]}});
        bootstrap::create_if_absent(registry, kind, value).await?;
    } else if known.is_some_and(|range| !needs_condition(&range.object(), own)) {
        return Ok(());
    }
    let now = Time(registry.world.clock().now());
    let ready = |live: &Object| {
        let mut live = live.clone();
        if needs_condition(&live, own) {
            let message = "Kubernetes default Service CIDR is ready";
            conditions::set(&mut live, Condition { name: "Ready", is_true: true, reason: "", message }, now);
        }
        live
    };
    status::write_in(registry, kind, "", DEFAULT, ready).await?;
    // Wait for the cache: allocations read the ServiceCIDR from there.
    match registry.get_latest(kind, DEFAULT).await? {
        Some(written) => registry.cache(kind).wait_for_revision(written.revision).await,
        None => Ok(()),
    }
}

fn needs_condition(range: &Object, own: &str) -> bool {
    !range.metadata.is_being_deleted()
        && conditions::find(range, "Ready").is_none()
        && range.at(&["spec", "cidrs"]) == Some(&json!([own]))
}

/// Creates missing IPAddresses and deletes those whose Service does not use the address. Returns when to check again
/// for an IPAddress that still waits for its Service.
pub(crate) async fn repair(registry: &Registry) -> Option<Duration> {
    let (records, services) = (registry.cache(&ip_addresses::KIND), registry.cache(&services::KIND));
    for entry in services.snapshot("").0 {
        let service = entry.object();
        for ip in ips_of_service(&service) {
            if records.get(&ip.to_string()).is_none() {
                // The next pass tries again.
                let _ = create_missing_ip_address(registry, ip, &service).await;
            }
        }
    }
    let mut waits = None;
    for entry in records.snapshot("").0 {
        let record = entry.object();
        if record.metadata.labels.get(MANAGED_BY).is_none_or(|by| by != ALLOCATOR) {
            continue;
        }
        let Some(why) = repair_event(registry, &record) else { continue };
        let made = record.metadata.creation_timestamp.map(|Time(made)| made).unwrap_or_default();
        let age = Duration::try_from(registry.world.clock().now().duration_since(made)).unwrap_or_default();
        match ORPHAN_GRACE_PERIOD.checked_sub(age).filter(|left| !left.is_zero()) {
            Some(left) => waits = Some(waits.map_or(left, |least: Duration| least.min(left))),
            None => remove(registry, &record, &why).await,
        }
    }
    waits
}

async fn create_missing_ip_address(
    registry: &Registry,
    ip: Ipv4Addr,
    service: &Object,
) -> Result<(), Status> {
    // Read both objects from etcd, because one cache may be ahead of the other.
    let meta = &service.metadata;
    let live = registry.get(&services::KIND, &meta.namespace, &meta.name, -1).await?.object();
    let is_recorded = registry.get_latest(&ip_addresses::KIND, &ip.to_string()).await?.is_some();
    if is_recorded || live.metadata.uid != meta.uid || !ips_of_service(&live).contains(&ip) {
        return Ok(());
    }
    let note = format!("Cluster IP [IPv4]: {ip} is not allocated; repairing");
    let about = json!({"kind": "Service", "apiVersion": "v1", "namespace": meta.namespace, "name": meta.name, "uid": meta.uid});
    event(registry, about, ["ClusterIPNotAllocated", "ClusterIPAllocation", &note]).await;
    let (key, value) = ip_address_entry(registry, ip, service);
    registry.store.put_new(key, value).await
}

/// Returns reason and message of the event for an IPAddress that no Service uses; `None` if it is correct.
fn repair_event(registry: &Registry, record: &Object) -> Option<[String; 2]> {
    let name = &record.metadata.name;
    let parent = record.at(&["spec", "parentRef"]).unwrap_or(&Value::Null);
    let text = |field: &str| parent.get(field).and_then(Value::as_str).unwrap_or_default();
    let (namespace, service) = (text("namespace"), text("name"));
    let found = registry.cache(&services::KIND).get(&format!("{namespace}/{service}"));
    let what = format!("IPAddress: {name} for Service {namespace}/{service}");
    match found {
        _ if text("resource") != "services" || !text("group").is_empty() => {
            let message =
                format!("IPAddress {name} appears to have been modified, not referencing a Service");
            Some(["IPAddressNotAllocated".to_owned(), format!("{message}: cleaning up")])
        }
        None => {
            Some(["IPAddressNotAllocated".to_owned(), format!("{what} appears to have leaked: cleaning up")])
        }
        Some(service) if !ips_of_service(&service.object()).iter().any(|ip| ip.to_string() == *name) => {
            Some(["IPAddressWrongReference".to_owned(), format!("{what} has a wrong reference; cleaning up")])
        }
        Some(_) => None,
    }
}

async fn remove(registry: &Registry, record: &Object, [reason, note]: &[String; 2]) {
    let (kind, meta) = (&ip_addresses::KIND, &record.metadata);
    let about =
        json!({"kind": kind.kind, "apiVersion": kind.api_version(), "name": meta.name, "uid": meta.uid});
    event(registry, about, [reason, "IPAddressAllocation", note]).await;
    let options = DeleteOptions { uid: Some(meta.uid.clone()), ..DeleteOptions::default() };
    // Another server may have deleted it.
    let _ = registry.delete(kind, "", &meta.name, &options, &mut NoValidation).await;
}

/// Creates a warning event, as kube-apiserver's repair controller does.
async fn event(registry: &Registry, about: Value, [reason, action, message]: [&str; 3]) {
    const CONTROLLER: &str = "ipallocator-repair-controller";
    let now = registry.world.clock().now();
    let namespace = about.get("namespace").and_then(Value::as_str).unwrap_or("default");
    let name = format!("{}.{:x}", about["name"].as_str().unwrap_or_default(), now.as_nanosecond());
    let event = json!({
        "metadata": {"name": name, "namespace": namespace},
        "involvedObject": about, "reason": reason, "action": action, "message": message, "type": "Warning",
        "eventTime": now.to_string(), "reportingComponent": CONTROLLER, "reportingInstance": CONTROLLER,
    });
    let _ = bootstrap::create_if_absent(registry, &events::KIND, event).await;
}
