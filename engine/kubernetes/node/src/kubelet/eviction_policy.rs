//! Decides which pods to evict, and why. Pure. Counterpart: `pkg/kubelet/eviction/helpers.go`.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Container, Pod, Volume};
use labkit_api::Quantity;
use labkit_api::pod_resources::{ResourceList, of_pod};

use super::mirror_pods::is_mirror;
use super::plan::is_sidecar;
use crate::usage::PodDiskUsage;

pub(super) const MEMORY: &str = "memory";
pub(super) const STORAGE: &str = "ephemeral-storage";
/// Reasons of a pod that was evicted, and of one that was ended for a shutdown of its node.
pub(super) const EVICTED: &str = "Evicted";
pub(super) const TERMINATED: &str = "Terminated";
const NODE_IS_LOW: &str = "The node was low on resource";
/// Lowest priority of the classes `system-cluster-critical` and `system-node-critical`.
const CRITICAL_PRIORITY: i32 = 2_000_000_000;

/// An order to end a pod.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Eviction {
    pub reason: &'static str,
    pub message: String,
    /// Upper limit of the pod's grace period.
    pub grace_max: Duration,
}

impl Eviction {
    /// Evicts a pod with a grace period of one second. Counterpart: `immediateEvictionGracePeriodSeconds`.
    pub fn immediate(message: String) -> Eviction {
        Eviction { reason: EVICTED, message, grace_max: Duration::from_secs(1) }
    }
}

/// How much of one resource a pod uses, in bytes.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct PodUsage {
    pub containers: BTreeMap<String, i128>,
    pub volumes: i128,
}

impl PodUsage {
    pub fn of_disk(usage: &PodDiskUsage) -> PodUsage {
        let containers = usage.containers.iter().map(|(name, (files, logs))| (name.clone(), files + logs));
        PodUsage { containers: containers.collect(), volumes: usage.volumes.values().sum() }
    }
}

/// Whether a pod failed because of its node, and not because it exceeded a limit of its own.
pub(super) fn is_disruption(reason: &str, message: &str) -> bool {
    reason == TERMINATED || reason == EVICTED && message.starts_with(NODE_IS_LOW)
}

/// Whether a pod is never evicted.
pub(super) fn is_critical(pod: &Pod) -> bool {
    is_mirror(pod) || priority(pod) >= CRITICAL_PRIORITY
}

fn priority(pod: &Pod) -> i32 {
    pod.spec.as_ref().and_then(|spec| spec.priority).unwrap_or_default()
}

fn request(pod: &Pod, container: &str, resource: &str) -> i128 {
    let mut containers =
        pod.spec.iter().flat_map(|spec| spec.containers.iter().chain(spec.init_containers.iter().flatten()));
    let resources = containers.find(|own| own.name == container).and_then(|own| own.resources.as_ref());
    let amount = resources.and_then(|resources| resources.requests.as_ref()?.get(resource));
    amount.and_then(|amount| Quantity::parse(&amount.0).ok()).unwrap_or_default().value()
}

/// The pod with the lowest rank is evicted first. Pods are ranked by whether they exceed their request, then by
/// priority, then by how much they exceed their request.
pub(super) fn rank(pod: &Pod, resource: &str, usage: &PodUsage) -> (bool, i32, Reverse<i128>) {
    let of_containers = usage.containers.iter().map(|(name, used)| used - request(pod, name, resource));
    let excess = usage.volumes + of_containers.sum::<i128>();
    (excess <= 0, priority(pod), Reverse(excess))
}

/// Returns the message for a pod that is evicted because less than `threshold` of a resource is available.
pub(super) fn message(
    pod: &Pod,
    resource: &str,
    usage: &PodUsage,
    threshold: i128,
    available: i128,
) -> String {
    let format =
        |bytes: i128| Quantity::parse(&format!("{}Ki", bytes / 1024)).unwrap_or_default().to_string();
    let mut message = format!(
        "{NODE_IS_LOW}: {resource}. Threshold quantity: {}, available: {}. ",
        format(threshold),
        format(available)
    );
    for (container, used) in &usage.containers {
        let request = request(pod, container, resource);
        if *used > request {
            message.push_str(&format!(
                "Container {container} was using {}, request is {}, has larger consumption of {resource}. ",
                format(*used),
                format(request)
            ));
        }
    }
    message
}

/// Returns the `sizeLimit` of an `emptyDir`.
pub(super) fn size_limit(volume: &Volume) -> Option<Quantity> {
    let limit = Quantity::parse(&volume.empty_dir.as_ref()?.size_limit.as_ref()?.0).ok();
    limit.filter(|limit| limit.value() > 0)
}

fn storage_limit(container: &Container) -> Option<Quantity> {
    Quantity::parse(&container.resources.as_ref()?.limits.as_ref()?.get(STORAGE)?.0).ok()
}

/// Returns the message for a pod that exceeds a limit on its ephemeral storage: that of a volume, the sum of its
/// containers' limits, or that of one container.
pub(super) fn exceeded_limit(pod: &Pod, usage: &PodDiskUsage) -> Option<String> {
    let spec = pod.spec.as_ref()?;
    for volume in spec.volumes.iter().flatten() {
        let used = usage.volumes.get(&volume.name).copied().unwrap_or_default();
        if let Some(limit) = size_limit(volume).filter(|limit| used > limit.value()) {
            return Some(format!(
                "Usage of EmptyDir volume {:?} exceeds the limit \"{limit}\". ",
                volume.name
            ));
        }
    }
    let limits = |own: &Container| -> ResourceList {
        storage_limit(own).map(|limit| (STORAGE.to_owned(), limit)).into_iter().collect()
    };
    let init = spec.init_containers.iter().flatten().map(|own| (limits(own), is_sidecar(own)));
    let total = *of_pod(spec.containers.iter().map(limits), init).get(STORAGE)?;
    if usage.total() > total.value() {
        return Some(format!(
            "Pod ephemeral local storage usage exceeds the total limit of containers {total}. "
        ));
    }
    spec.containers.iter().find_map(|container| {
        let (name, limit) = (&container.name, storage_limit(container).filter(|limit| !limit.is_zero())?);
        let (files, logs) = usage.containers.get(name)?;
        (files + logs > limit.value())
            .then(|| format!("Container {name} exceeded its local ephemeral storage limit \"{limit}\". "))
    })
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
        let usage =
            |mebibytes: i128| PodUsage { containers: [("c".to_owned(), mebibytes << 20)].into(), volumes: 0 };
        let rank =
            |request: &str, priority: i32, used: i128| rank(&pod(request, priority), MEMORY, &usage(used));
        assert!(rank("10Mi", 9, 20) < rank("100Mi", 0, 90));
        assert!(rank("0", 0, 20) < rank("0", 1, 90));
        assert!(rank("0", 0, 90) < rank("50Mi", 0, 90));
        assert_eq!(
            message(&pod("50Mi", 0), MEMORY, &usage(90), 100 << 20, 52 << 20),
            "The node was low on resource: memory. Threshold quantity: 100Mi, available: 52Mi. Container c was using \
             90Mi, request is 50Mi, has larger consumption of memory. "
        );
    }
}
