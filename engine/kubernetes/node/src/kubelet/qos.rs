//! Computes a pod's quality of service class from its requests and limits. Counterpart: `v1qos.ComputePodQOS`.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{Container, Pod, ResourceRequirements};
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;
use labkit_api::pod_resources::{self, Requirements};

/// Returns `Guaranteed`, `Burstable` or `BestEffort`.
pub(crate) fn qos_class(pod: &Pod) -> &'static str {
    let own = pod.spec.as_ref().and_then(|spec| spec.resources.as_ref());
    if own.is_some_and(|own| own.requests.is_some() || own.limits.is_some()) {
        return pod_resources::qos_class([of_resources(own)]);
    }
    let spec = pod.spec.iter();
    let containers = spec.flat_map(|spec| spec.init_containers.iter().flatten().chain(&spec.containers));
    pod_resources::qos_class(containers.map(requirements))
}

/// Returns how likely the kernel is to end the container when memory runs out, from -997 (last) to 1000 (first).
/// Counterpart: `GetContainerOOMScoreAdjust`.
pub(super) fn oom_score_adjustment(pod: &Pod, container: &Container, node_memory: &str) -> i64 {
    match qos_class(pod) {
        "Guaranteed" => -997,
        "BestEffort" => 1000,
        _ => {
            let [_, request] = requirements(container).requests;
            let request = request.map_or(0, |request| request.value());
            let node = labkit_api::Quantity::parse(node_memory).map_or(1, |memory| memory.value().max(1));
            i64::try_from(1000 - 1000 * request / node).unwrap_or(999).clamp(3, 999)
        }
    }
}

fn requirements(container: &Container) -> Requirements {
    of_resources(container.resources.as_ref())
}

fn of_resources(resources: Option<&ResourceRequirements>) -> Requirements {
    Requirements {
        requests: amounts(resources.and_then(|resources| resources.requests.as_ref())),
        limits: amounts(resources.and_then(|resources| resources.limits.as_ref())),
    }
}

fn amounts(list: Option<&BTreeMap<String, Quantity>>) -> [Option<labkit_api::Quantity>; 2] {
    ["cpu", "memory"].map(|name| labkit_api::Quantity::parse(&list?.get(name)?.0).ok())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    #[track_caller]
    fn check(resources: Value, expected: &str) {
        let pod = json!({"spec": {"containers": [{"name": "c", "resources": resources}]}});
        assert_eq!(qos_class(&serde_json::from_value(pod).unwrap()), expected);
    }

    #[test]
    fn requests_and_limits_determine_the_class() {
        check(json!({}), "BestEffort");
        check(json!({"requests": {"cpu": "1"}}), "Burstable");
        check(json!({"limits": {"cpu": "1", "memory": "1Gi"}}), "Guaranteed");
        check(json!({"limits": {"cpu": "1", "memory": "1Gi"}, "requests": {"cpu": "1000m"}}), "Guaranteed");
        check(json!({"limits": {"cpu": "1", "memory": "1Gi"}, "requests": {"cpu": "500m"}}), "Burstable");
        check(json!({"limits": {"cpu": "1"}}), "Burstable");
    }
}
