//! Computes the resource requests of a pod. Counterpart: `k8s.io/component-helpers/resource` and the scheduler's
//! `Resource`.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{Container, Pod};
use k8s_openapi::apimachinery::pkg::api::resource;
use labkit_api::Quantity;
use labkit_api::pod_resources::{self, Amounts};

/// Requests assumed for a container without requests. They are used to score nodes, not to filter them, and distribute
/// such pods over the nodes.
const DEFAULT_MILLI_CPU: i64 = 100;
const DEFAULT_MEMORY: i64 = 200 * 1024 * 1024;

/// Amounts of resources: CPU in millicores, all others in their base unit.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Resources {
    pub milli_cpu: i64,
    pub memory: i64,
    pub ephemeral_storage: i64,
    /// Amounts of extended resources and huge pages.
    pub scalar: BTreeMap<String, i64>,
}

/// Amounts of CPU and memory, for scores.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct CpuMemory {
    pub milli_cpu: i64,
    pub memory: i64,
}

type ResourceList = BTreeMap<String, resource::Quantity>;

impl Resources {
    /// Parses a resource list. Invalid quantities count as 0. The API server rejects them, so they do not occur.
    pub fn of(list: &ResourceList) -> Resources {
        let mut resources = Resources::default();
        for (name, quantity) in list {
            let quantity = Quantity::parse(&quantity.0).unwrap_or_default();
            let value = saturated(quantity.value());
            match name.as_str() {
                "cpu" => resources.milli_cpu = saturated(quantity.milli()),
                "memory" => resources.memory = value,
                "ephemeral-storage" => resources.ephemeral_storage = value,
                "pods" => {}
                other => {
                    resources.scalar.insert(other.to_owned(), value);
                }
            }
        }
        resources
    }

    pub fn subtract(&mut self, other: &Resources) {
        self.combine(other, |a, b| a - b);
    }

    fn combine(&mut self, other: &Resources, operation: fn(i64, i64) -> i64) {
        self.milli_cpu = operation(self.milli_cpu, other.milli_cpu);
        self.memory = operation(self.memory, other.memory);
        self.ephemeral_storage = operation(self.ephemeral_storage, other.ephemeral_storage);
        for (name, amount) in &other.scalar {
            let own = self.scalar.entry(name.clone()).or_insert(0);
            *own = operation(*own, *amount);
        }
    }

    pub fn cpu_memory(&self) -> CpuMemory {
        CpuMemory { milli_cpu: self.milli_cpu, memory: self.memory }
    }
}

impl Amounts for Resources {
    fn add(&mut self, other: &Resources) {
        self.combine(other, |a, b| a.saturating_add(b));
    }

    fn raise_to(&mut self, other: &Resources) {
        self.combine(other, i64::max);
    }
}

fn saturated(amount: i128) -> i64 {
    i64::try_from(amount).unwrap_or(i64::MAX)
}

/// Returns what the node must have free for the pod: [`pod_resources::of_pod`], plus the pod's overhead.
pub(crate) fn pod_requests(pod: &Pod) -> Resources {
    aggregate(pod, &|container| Resources::of(&requests(container)))
}

/// Returns the requests for scores, with defaults for containers without requests.
pub(crate) fn pod_requests_for_scores(pod: &Pod) -> CpuMemory {
    let with_defaults = |container: &Container| {
        let requests = requests(container);
        let mut resources = Resources::of(&requests);
        if !requests.contains_key("cpu") {
            resources.milli_cpu = DEFAULT_MILLI_CPU;
        }
        if !requests.contains_key("memory") {
            resources.memory = DEFAULT_MEMORY;
        }
        resources
    };
    aggregate(pod, &with_defaults).cpu_memory()
}

fn aggregate(pod: &Pod, of_container: &dyn Fn(&Container) -> Resources) -> Resources {
    let Some(spec) = &pod.spec else { return Resources::default() };
    let is_sidecar = |container: &Container| container.restart_policy.as_deref() == Some("Always");
    let init_containers = spec.init_containers.iter().flatten();
    let mut total = pod_resources::of_pod(
        spec.containers.iter().map(of_container),
        init_containers.map(|container| (of_container(container), is_sidecar(container))),
    );
    if let Some(own) = spec.resources.as_ref().and_then(|resources| resources.requests.as_ref()) {
        let of_pod = Resources::of(own);
        total.milli_cpu = if own.contains_key("cpu") { of_pod.milli_cpu } else { total.milli_cpu };
        total.memory = if own.contains_key("memory") { of_pod.memory } else { total.memory };
    }
    total.add(&spec.overhead.as_ref().map(Resources::of).unwrap_or_default());
    total
}

fn requests(container: &Container) -> ResourceList {
    container.resources.as_ref().and_then(|resources| resources.requests.clone()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::pod;
    use serde_json::{Value, json};

    fn container(name: &str, cpu: &str) -> Value {
        json!({"name": name, "resources": {"requests": {"cpu": cpu}}})
    }

    #[track_caller]
    fn check(spec: Value, milli_cpu: i64) {
        assert_eq!(pod_requests(&pod("a", spec)).milli_cpu, milli_cpu);
    }

    #[test]
    fn a_pod_requests_the_larger_of_its_containers_and_an_init_container() {
        check(json!({"containers": [container("a", "1"), container("b", "500m")]}), 1500);
        check(json!({"containers": [container("a", "1")], "initContainers": [container("i", "2")]}), 2000);
        check(json!({"containers": [container("a", "1")], "overhead": {"cpu": "250m"}}), 1250);
    }

    #[test]
    fn a_sidecar_adds_to_the_containers_and_to_later_init_containers() {
        let sidecar =
            json!({"name": "s", "restartPolicy": "Always", "resources": {"requests": {"cpu": "300m"}}});
        check(
            json!({"containers": [container("a", "1")], "initContainers": [sidecar, container("i", "2")]}),
            2300,
        );
    }

    #[test]
    fn default_requests_apply_only_to_scores() {
        let bare = pod("a", json!({"containers": [{"name": "a"}, {"name": "b"}]}));
        assert_eq!(pod_requests(&bare), Resources::default());
        assert_eq!(pod_requests_for_scores(&bare), CpuMemory { milli_cpu: 200, memory: 2 * DEFAULT_MEMORY });
    }
}
