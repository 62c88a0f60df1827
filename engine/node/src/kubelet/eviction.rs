//! Evicts pods from a node that runs out of memory. Counterpart: `pkg/kubelet/eviction`.
//!
//! Upstream measures the memory every 10 s. Here the usage changes only when a container starts or ends. The check then
//! runs at the next of upstream's 10-second ticks.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use k8s_openapi::api::core::v1::Pod;
use labkit_api::{ObjectKey, Quantity};
use labkit_client::Store;
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::Kubelet;
use super::mirror_pods::is_mirror;
use super::node::next_tick;
use crate::machine::RuntimeEvent;

/// Minimum available memory: the hard threshold `memory.available<100Mi`.
const THRESHOLD: i128 = 100 << 20;
const MONITORING_INTERVAL: Duration = Duration::from_secs(10);
/// How long the node keeps reporting memory pressure after the pressure has ended. Counterpart:
/// `evictionPressureTransitionPeriod`.
const TRANSITION_PERIOD: Duration = Duration::from_secs(300);

/// The uid of a pod to evict, and the message for its status.
pub(super) type Eviction = (String, String);

/// Bytes of memory that each container of a pod uses, by its name.
type PodUsage = BTreeMap<String, i128>;

/// Watches the node's memory. Never returns.
pub(super) async fn run(
    kubelet: Kubelet,
    pods: Store<Pod>,
    mut runtime: mpsc::UnboundedReceiver<RuntimeEvent>,
    evictions: mpsc::UnboundedSender<Eviction>,
) {
    let began = Instant::now();
    let mut pressure_end = None;
    loop {
        let (available, usage) = kubelet.memory();
        if available < THRESHOLD {
            tokio::time::sleep_until(next_tick(began, MONITORING_INTERVAL)).await;
            pressure_end = Some(Instant::now() + TRANSITION_PERIOD);
            kubelet.memory_pressure.send_if_modified(|has_pressure| !std::mem::replace(has_pressure, true));
            kubelet.warn("EvictionThresholdMet", "Attempting to reclaim memory".to_owned());
            let by_key = kubelet.machine.pods().into_iter().map(|(uid, pod)| (pod.key, uid));
            let uids: BTreeMap<ObjectKey, String> = by_key.collect();
            let candidates = usage.iter().filter_map(|(key, usage)| {
                let pod = pods.get(key).filter(|pod| !is_mirror(pod))?;
                Some((pod, usage, uids.get(key)?))
            });
            if let Some((pod, usage, uid)) = candidates.min_by_key(|(pod, usage, _)| rank(pod, usage)) {
                let _the_kubelet_is_ending = evictions.send((uid.clone(), message(&pod, usage, available)));
            }
        }
        while runtime.try_recv().is_ok() {}
        tokio::select! {
            biased;
            Some(_) = runtime.recv() => {}
            () = tokio::time::sleep_until(pressure_end.unwrap_or(began)), if pressure_end.is_some() => {
                pressure_end = None;
                kubelet.memory_pressure.send_replace(false);
            }
        }
    }
}

impl Kubelet {
    /// Returns the available memory, and the usage of each pod.
    fn memory(&self) -> (i128, BTreeMap<ObjectKey, PodUsage>) {
        let metrics = self.machine.resource_metrics();
        let capacity = Quantity::parse(&self.machine.config().memory).unwrap_or_default().value();
        let mut pods: BTreeMap<ObjectKey, PodUsage> = BTreeMap::new();
        for own in metrics.containers {
            let key = ObjectKey::new(&own.namespace, &own.pod);
            pods.entry(key).or_default().insert(own.container, own.usage.memory_bytes);
        }
        (capacity - metrics.node.memory_bytes, pods)
    }
}

fn request(pod: &Pod, container: &str) -> i128 {
    let mut containers = pod.spec.iter().flat_map(|spec| &spec.containers);
    let resources = containers.find(|own| own.name == container).and_then(|own| own.resources.as_ref());
    let amount = resources.and_then(|resources| resources.requests.as_ref()?.get("memory"));
    amount.and_then(|amount| Quantity::parse(&amount.0).ok()).unwrap_or_default().value()
}

/// The pod with the lowest rank is evicted first. Pods are ranked by whether they exceed their request, then by
/// priority, then by how much they exceed their request.
fn rank(pod: &Pod, usage: &PodUsage) -> (bool, i32, Reverse<i128>) {
    let excess: i128 = usage.iter().map(|(container, used)| used - request(pod, container)).sum();
    let priority = pod.spec.as_ref().and_then(|spec| spec.priority).unwrap_or_default();
    (excess <= 0, priority, Reverse(excess))
}

fn message(pod: &Pod, usage: &PodUsage, available: i128) -> String {
    let format =
        |bytes: i128| Quantity::parse(&format!("{}Ki", bytes / 1024)).unwrap_or_default().to_string();
    let mut message = format!(
        "The node was low on resource: memory. Threshold quantity: {}, available: {}. ",
        format(THRESHOLD),
        format(available.max(0))
    );
    for (container, used) in usage {
        let request = request(pod, container);
        if *used > request {
            message.push_str(&format!(
                "Container {container} was using {}, request is {}, has larger consumption of memory. ",
                format(*used),
                format(request)
            ));
        }
    }
    message
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_pod_that_exceeds_its_request_is_evicted_first() {
        let pod = |request: &str, priority: i32| -> Pod {
            let container = json!({"name": "c", "resources": {"requests": {"memory": request}}});
            serde_json::from_value(json!({"spec": {"priority": priority, "containers": [container]}}))
                .unwrap()
        };
        let usage = |mebibytes: i128| PodUsage::from([("c".to_owned(), mebibytes << 20)]);
        let rank = |request: &str, priority: i32, used: i128| rank(&pod(request, priority), &usage(used));
        assert!(rank("10Mi", 9, 20) < rank("100Mi", 0, 90));
        assert!(rank("0", 0, 20) < rank("0", 1, 90));
        assert!(rank("0", 0, 90) < rank("50Mi", 0, 90));
        assert_eq!(
            message(&pod("50Mi", 0), &usage(90), 52 << 20),
            "The node was low on resource: memory. Threshold quantity: 100Mi, available: 52Mi. Container c was using \
             90Mi, request is 50Mi, has larger consumption of memory. "
        );
    }
}
