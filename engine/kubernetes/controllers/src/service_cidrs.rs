//! service-cidr-controller: protects each ServiceCIDR with a finalizer and marks it as ready. Removes the finalizer of
//! a deleted one when no service depends on it. Counterpart: `pkg/controller/servicecidrs`.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use ipnet::IpNet;
use k8s_openapi::api::networking::v1::{IPAddress, ServiceCIDR};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use labkit_api::{ObjectKey, cidr};
use labkit_client::{Store, WorkQueue};

use crate::context::Context;
use crate::objects::{is_being_deleted, name};
use crate::worker::{ReconcileError, for_each_change, ignore_not_found, run_workers};

const FINALIZER: &str = "networking.k8s.io/service-cidr-finalizer";
/// Delay between the deletion of a ServiceCIDR and the removal of its finalizer, so that every API server has observed
/// the deletion.
const GRACE: Duration = Duration::from_secs(10);
const MANAGED_BY: (&str, &str) = ("ipaddress.kubernetes.io/managed-by", "ipallocator.k8s.io");

pub(crate) async fn run(context: Context) {
    let ranges = context.informers.service_cidrs().clone();
    let addresses = context.informers.ip_addresses().clone();
    let (queue, stores) = (context.queue("ipaddresses"), (ranges.store(), addresses.store()));
    // Queue all ranges, because a change of one may allow the deletion of another.
    let range_changes = for_each_change(ranges.subscribe(), |change| {
        stores.0.list().iter().for_each(|range| queue.add(name(&**range).to_owned(), change.cause));
    });
    let address_changes = for_each_change(addresses.subscribe(), |change| {
        for range in stores.0.list().iter().filter(|range| is_being_deleted(&***range)) {
            queue.add(name(&**range).to_owned(), change.cause);
        }
    });
    let reconciles = async {
        ranges.synced().await;
        addresses.synced().await;
        run_workers(&queue, 5, |name| reconcile(&context, &queue, &stores, name)).await
    };
    futures::join!(range_changes, address_changes, reconciles);
}

type Stores = (Store<ServiceCIDR>, Store<IPAddress>);

async fn reconcile(
    context: &Context,
    queue: &WorkQueue<String>,
    (ranges, addresses): &Stores,
    name: String,
) -> Result<(), ReconcileError> {
    let Some(range) = ranges.get(&ObjectKey::new("", &name)) else { return Ok(()) };
    if !is_being_deleted(&*range) {
        let held = add_finalizer(context, &range).await?;
        return set_ready(context, &held, true, "", "Kubernetes Service CIDR is ready").await;
    }
    if !can_be_deleted(&range, &ranges.list(), &addresses.list()) {
        let message = "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR";
        return set_ready(context, &range, false, "Terminating", message).await;
    }
    let since = range.metadata.deletion_timestamp.as_ref().map(|Time(since)| *since).unwrap_or_default();
    let age = Duration::try_from(context.now().duration_since(since)).unwrap_or_default();
    match GRACE.checked_sub(age).filter(|left| !left.is_zero()) {
        Some(left) => queue.add_after(name, left),
        None => remove_finalizer(context, &range).await?,
    }
    Ok(())
}

/// Adds the finalizer. Returns the updated object.
async fn add_finalizer(context: &Context, range: &ServiceCIDR) -> Result<ServiceCIDR, ReconcileError> {
    let mut held = range.clone();
    let finalizers = held.metadata.finalizers.get_or_insert_default();
    if finalizers.iter().any(|finalizer| finalizer == FINALIZER) {
        return Ok(held);
    }
    finalizers.push(FINALIZER.to_owned());
    Ok(context.client.api().replace(&held).await?)
}

async fn remove_finalizer(context: &Context, range: &ServiceCIDR) -> Result<(), ReconcileError> {
    let mut free = range.clone();
    let finalizers = free.metadata.finalizers.get_or_insert_default();
    let before = finalizers.len();
    finalizers.retain(|finalizer| finalizer != FINALIZER);
    if finalizers.len() == before {
        return Ok(());
    }
    ignore_not_found(context.client.api().replace(&free).await)
}

/// Sets the Ready condition, unless it already has these values.
async fn set_ready(
    context: &Context,
    range: &ServiceCIDR,
    is_ready: bool,
    reason: &str,
    message: &str,
) -> Result<(), ReconcileError> {
    let mut next = Condition {
        type_: "Ready".to_owned(),
        status: if is_ready { "True" } else { "False" }.to_owned(),
        reason: reason.to_owned(),
        message: message.to_owned(),
        last_transition_time: Time(context.now()),
        observed_generation: None,
    };
    let mut updated = range.clone();
    let conditions = updated.status.get_or_insert_default().conditions.get_or_insert_default();
    match conditions.iter_mut().find(|condition| condition.type_ == next.type_) {
        Some(now)
            if (&now.status, &now.reason, &now.message) == (&next.status, &next.reason, &next.message) =>
        {
            return Ok(());
        }
        Some(now) => {
            if now.status == next.status {
                next.last_transition_time = now.last_transition_time.clone();
            }
            *now = next;
        }
        None => conditions.push(next),
    }
    context.client.api().replace_status(&updated).await?;
    Ok(())
}

/// Whether the range can be deleted: another range contains it, or every used address in it is also in another range.
fn can_be_deleted(range: &ServiceCIDR, ranges: &[Arc<ServiceCIDR>], addresses: &[Arc<IPAddress>]) -> bool {
    let others: Vec<IpNet> =
        ranges.iter().filter(|other| name(&***other) != name(range)).flat_map(|other| cidrs(other)).collect();
    let own = cidrs(range);
    if own.iter().all(|own| others.iter().any(|other| other.contains(own))) {
        return true;
    }
    let of_services = addresses.iter().filter(|address| {
        let labels = address.metadata.labels.as_ref();
        labels.and_then(|labels| labels.get(MANAGED_BY.0)).is_some_and(|by| by == MANAGED_BY.1)
    });
    let mut used = of_services.filter_map(|address| name(&**address).parse::<IpAddr>().ok());
    let is_in = |cidrs: &[IpNet], ip: IpAddr| cidrs.iter().any(|cidr| cidr.contains(&ip));
    !used.any(|ip| is_in(&own, ip) && !is_in(&others, ip))
}

fn cidrs(range: &ServiceCIDR) -> Vec<IpNet> {
    range
        .spec
        .iter()
        .flat_map(|spec| spec.cidrs.iter().flatten())
        .filter_map(|text| cidr::parse(text))
        .collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn range(name: &str, cidr: &str) -> Arc<ServiceCIDR> {
        let range = json!({"metadata": {"name": name}, "spec": {"cidrs": [cidr]}});
        Arc::new(serde_json::from_value(range).unwrap())
    }

    #[track_caller]
    fn check(others: &[(&str, &str)], used: &[&str], expected: bool) {
        let own = range("own", "10.0.0.0/24");
        let mut ranges = vec![own.clone()];
        ranges.extend(others.iter().map(|(name, cidr)| range(name, cidr)));
        let labels = json!({MANAGED_BY.0: MANAGED_BY.1});
        let address = |ip: &&str| json!({"metadata": {"name": ip, "labels": labels}, "spec": {}});
        let addresses: Vec<Arc<IPAddress>> =
            used.iter().map(|ip| Arc::new(serde_json::from_value(address(ip)).unwrap())).collect();
        assert_eq!(can_be_deleted(&own, &ranges, &addresses), expected);
    }

    #[test]
    fn a_range_can_be_deleted_when_no_address_needs_it() {
        check(&[], &[], true);
        check(&[], &["10.1.0.1"], true);
        check(&[], &["10.0.0.7"], false);
        check(&[("larger", "10.0.0.0/16")], &["10.0.0.7"], true);
        check(&[("same", "10.0.0.0/24")], &["10.0.0.7"], true);
        check(&[("half", "10.0.0.0/25")], &["10.0.0.7"], true);
        check(&[("half", "10.0.0.0/25")], &["10.0.0.7", "10.0.0.200"], false);
    }
}
