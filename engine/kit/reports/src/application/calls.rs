//! Links workloads to the Services and pods that they have called. A call has only the result that its pod has seen, and
//! not the route of its packet, which would show the cause of a failure.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::time::Duration;

use jiff::Timestamp;
use labkit_api::ObjectKey;
use labkit_cluster::network::ConnectError;
use labkit_cluster::network::dns::ResponseCode;
use labkit_cluster::network::route::End;
use labkit_cluster::{Call, CallEnd};
use labkit_objects::kinds::{Pod, Service};
use labkit_objects::{Object, OrEmpty};

use super::inventory::{Inventory, card_id};
use super::{Breakage, Draft, RelationKind};

/// After this time, a call that is still open counts as unanswered.
const ANSWER_TIME: Duration = Duration::from_secs(5);

/// The latest call of a pod to one destination.
#[derive(Debug, Clone, PartialEq)]
pub struct PodCall {
    pub pod: ObjectKey,
    pub date: Timestamp,
    pub callee: Callee,
    pub problem: Option<Breakage>,
}

#[derive(Debug, Clone, PartialEq)]
pub enum Callee {
    Address(Ipv4Addr),
    /// The name in a DNS query, with the search domain that the resolver has appended.
    Name(String),
}

impl PodCall {
    /// Describes a call by the result that its pod has seen. `now` is the time since the start of the simulation.
    pub fn new(pod: &Object, call: &Call, date: Timestamp, now: Duration) -> PodCall {
        let port = call.sent.port;
        let may_succeed = matches!(call.route.end, End::Arrived(_)) && now < call.at + ANSWER_TIME;
        let problem = match call.end {
            CallEnd::Http(status @ 400..) => Some(Breakage::Http { status }),
            CallEnd::Answered | CallEnd::Http(_) | CallEnd::Dns(ResponseCode::NoError) => None,
            CallEnd::Dns(_) => Some(Breakage::Unresolved),
            CallEnd::Failed(ConnectError::Refused) => Some(Breakage::Refused { port }),
            CallEnd::Failed(ConnectError::Reset) => Some(Breakage::Reset { port }),
            CallEnd::Open if may_succeed => None,
            CallEnd::Open | CallEnd::Failed(_) => Some(Breakage::NoAnswer { port }),
        };
        let callee = match call.question() {
            Some(name) => Callee::Name(name.trim_end_matches('.').to_owned()),
            None => Callee::Address(call.sent.destination),
        };
        PodCall { pod: pod.id.object_key(), date, callee, problem }
    }

    /// Whether the call was made before an object was created. Addresses and names are reused, so a call says nothing
    /// about an object that was created later.
    fn precedes(&self, object: &Object) -> bool {
        object.creation_date().is_some_and(|created| self.date < created)
    }
}

/// Adds a relation from each workload to each destination that its pods have called, with the latest result.
pub(super) fn link(calls: &[PodCall], inventory: &Inventory<'_>, draft: &mut Draft) {
    let addresses = addresses(inventory);
    for calls in calls.chunk_by(|one, next| one.pod == next.pod) {
        let key = &calls[0].pod;
        let Some(pod) = inventory.objects.find::<Pod>(&key.namespace, &key.name) else { continue };
        // A later call to the same card replaces an earlier one, even if it uses another port.
        let mut results = BTreeMap::new();
        for call in calls.iter().filter(|call| !call.precedes(pod)) {
            if let Callee::Address(address) = &call.callee
                && let Some(callee) = addresses.get(address).copied()
                && !call.precedes(callee)
            {
                results.insert(inventory.card_of(callee), call.problem.clone());
            } else if let Some(host) = unresolved_host(call, calls) {
                let card = match service_named(host, &key.namespace, inventory) {
                    Some(service) if call.precedes(service) => continue,
                    Some(service) => card_id(service),
                    None => draft.require(&key.namespace, "DNS", host),
                };
                results.insert(card, Some(Breakage::Unresolved));
            }
        }
        let caller = inventory.card_of(pod);
        results.remove(&caller);
        for (callee, problem) in results {
            draft.relate(caller.clone(), RelationKind::Calls, callee, problem).insert(key.name.clone());
        }
    }
}

/// Returns the address of a pod, unless it has released it or shares it with its node.
fn pod_address(pod: &Pod) -> Option<Ipv4Addr> {
    if pod.has_ended() || pod.uses_host_network() {
        return None;
    }
    pod.status().pod_ip.or_empty().parse().ok()
}

/// Returns the pod or the Service that has each address.
fn addresses<'a>(inventory: &Inventory<'a>) -> BTreeMap<Ipv4Addr, &'a Object> {
    let mut addresses: BTreeMap<_, &Object> = BTreeMap::new();
    for pod in inventory.objects.list::<Pod>("") {
        if let Some(address) = pod_address(pod) {
            addresses.insert(address, pod);
        }
    }
    for service in inventory.objects.list::<Service>("") {
        if let Ok(address) = service.cluster_ip().parse() {
            addresses.insert(address, service);
        }
    }
    addresses
}

/// If a call is the first query of a lookup that has failed in every search domain, returns the name that was looked up.
fn unresolved_host<'a>(call: &'a PodCall, calls: &[PodCall]) -> Option<&'a str> {
    let Callee::Name(name) = &call.callee else { return None };
    let host = name.strip_suffix(&format!(".{}.svc.cluster.local", call.pod.namespace))?;
    let full_names =
        [name.clone(), format!("{host}.svc.cluster.local"), format!("{host}.cluster.local"), host.to_owned()]
            .map(Callee::Name);
    let mut answers = calls.iter().filter(|query| query.date >= call.date && query.problem.is_none());
    let is_resolved = answers.any(|query| full_names.contains(&query.callee));
    (!is_resolved).then_some(host)
}

/// Returns the Service that a name such as `web` or `web.shop.svc` stands for in a namespace.
fn service_named<'a>(host: &str, namespace: &str, inventory: &Inventory<'a>) -> Option<&'a Object> {
    let short = host.strip_suffix(".svc.cluster.local").or(host.strip_suffix(".svc")).unwrap_or(host);
    let (name, namespace) = short.split_once('.').unwrap_or((short, namespace));
    inventory.objects.find_of_kind("Service", namespace, name)
}
