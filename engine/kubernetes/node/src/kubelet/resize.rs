//! In-place resize: new requests and limits for the containers of a running pod. Counterparts: `pkg/kubelet/allocation`,
//! `computePodResizeAction`.
//!
//! [`PodWorkers`](super::pod_workers::PodWorkers) allocates resources to pods. A pod's worker gets the pod with its
//! allocated resources, and applies them to the containers.

use std::sync::Arc;

use k8s_openapi::api::core::v1::{Container, Pod, PodSpec, ResourceRequirements};
use labkit_client::EventType::{self, Normal, Warning};
use labkit_sim::LookupMap;
use serde_json::json;

use super::failure::Failure;
use super::plan::long_running;
use super::pod_worker::PodWorker;
use crate::machine::{ContainerState, ContainerView, PodView};

/// Requests and limits by the name of the container.
pub(super) type Allocation = LookupMap<String, ResourceRequirements>;

/// The state of a resize, for the pod's conditions.
#[derive(Debug, Default)]
pub(crate) struct Resize {
    /// Why the node has not allocated the resources that the pod asks for.
    pub pending: Option<Failure>,
    /// Why the allocated resources cannot be applied.
    pub error: Option<String>,
    /// Whether containers still had other resources at the start of the last sync.
    pub is_in_progress: bool,
}

/// Returns the resources that a new worker starts with: those that the containers already have, or those of the spec.
pub(super) fn initial(pod: &Pod) -> Allocation {
    let status = pod.status.as_ref();
    let statuses = status.iter().flat_map(|status| {
        status.init_container_statuses.iter().flatten().chain(status.container_statuses.iter().flatten())
    });
    let known: Allocation =
        statuses.filter_map(|status| Some((status.name.clone(), status.resources.clone()?))).collect();
    let mut allocation = requested(pod);
    for (name, resources) in &mut allocation {
        if let Some(known) = known.get(name) {
            resources.clone_from(known);
        }
    }
    allocation
}

/// Returns the resources that the pod asks for.
pub(super) fn requested(pod: &Pod) -> Allocation {
    let own =
        |container: &Container| (container.name.clone(), container.resources.clone().unwrap_or_default());
    pod.spec.iter().flat_map(long_running).map(own).collect()
}

/// Whether the pod asks for exactly these resources.
pub(super) fn is_allocated(pod: &Pod, allocation: &Allocation) -> bool {
    let none = ResourceRequirements::default();
    pod.spec.iter().flat_map(long_running).all(|container| {
        let wanted = container.resources.as_ref().unwrap_or(&none);
        allocation.get(&container.name).is_none_or(|allocated| allocated == wanted)
    })
}

/// Returns the pod with its allocated resources in place of those that it asks for.
pub(super) fn with_allocation(pod: &Arc<Pod>, allocation: &Allocation) -> Arc<Pod> {
    if is_allocated(pod, allocation) {
        return pod.clone();
    }
    let mut pod = Pod::clone(pod);
    if let Some(spec) = &mut pod.spec {
        for container in spec.init_containers.iter_mut().flatten().chain(&mut spec.containers) {
            if let Some(resources) = allocation.get(&container.name) {
                container.resources = Some(resources.clone());
            }
        }
    }
    Arc::new(pod)
}

/// Whether a container has to restart before it gets these resources.
fn requires_restart(container: &Container, old: &ResourceRequirements, new: &ResourceRequirements) -> bool {
    let changes = |resource: &str| {
        let amount = |resources: &ResourceRequirements, field: &str| {
            let list = if field == "requests" { &resources.requests } else { &resources.limits };
            list.as_ref().and_then(|list| list.get(resource).cloned())
        };
        // A request for memory has no effect on a running container.
        let fields: &[&str] = if resource == "memory" { &["limits"] } else { &["requests", "limits"] };
        fields.iter().any(|field| amount(old, field) != amount(new, field))
    };
    let mut policies = container.resize_policy.iter().flatten();
    policies.any(|policy| policy.restart_policy == "RestartContainer" && changes(&policy.resource_name))
}

/// A container without a limit of its own gets that of its pod.
pub(super) fn with_pod_limits(spec: Option<&PodSpec>, container: &Container) -> ResourceRequirements {
    let mut resources = container.resources.clone().unwrap_or_default();
    for (name, limit) in spec.and_then(|spec| spec.resources.as_ref()?.limits.clone()).unwrap_or_default() {
        resources.limits.get_or_insert_default().entry(name).or_insert(limit);
    }
    resources
}

impl PodWorker {
    /// Applies the allocated resources to the running containers.
    pub(super) fn resize_containers(&mut self, view: &PodView) {
        let change = |run: &ContainerView| {
            let container = long_running(self.pod.spec.as_ref()?).find(|own| own.name == run.name)?;
            let resources = &with_pod_limits(self.pod.spec.as_ref(), container);
            let change = || {
                (run.id.clone(), resources.clone(), requires_restart(container, &run.resources, resources))
            };
            (*resources != run.resources).then(change)
        };
        let running =
            view.containers.iter().filter(|run| matches!(run.state, ContainerState::Running { .. }));
        let changes: Vec<_> = running.filter_map(change).collect();
        if changes.is_empty() {
            self.resize.error = None;
            if std::mem::take(&mut self.resize.is_in_progress) {
                self.record_resize(Normal, "ResizeCompleted", "completed", None);
            }
            return;
        }
        if !std::mem::replace(&mut self.resize.is_in_progress, true) {
            self.record_resize(Normal, "ResizeStarted", "started", None);
        }
        let (machine, mut error) = (self.kubelet.machine.clone(), None);
        for (id, resources, restarts) in changes {
            if restarts {
                machine.mark_outdated(&self.id.uid, &id)
            } else {
                error = machine.update_resources(&self.id.uid, &id, resources).err().or(error)
            }
        }
        if error.is_some() && error != self.resize.error {
            self.record_resize(Warning, "ResizeError", "error", error.as_deref());
        }
        self.resize.error = error;
    }

    /// Records why a resize is pending, and emits an event if the reason is new. `None` clears it.
    pub(super) fn set_pending_resize(&mut self, pending: Option<Failure>) {
        if let Some((reason, message)) = pending.as_ref().filter(|_| pending != self.resize.pending) {
            let event = if *reason == "Infeasible" { "ResizeInfeasible" } else { "ResizeDeferred" };
            self.record_resize(Warning, event, reason, Some(message));
        }
        self.resize.pending = pending;
    }

    /// Records an event with the resources of all containers.
    fn record_resize(&self, event_type: EventType, reason: &'static str, what: &str, error: Option<&str>) {
        let shown = |container: &Container| {
            let resources = container.resources.clone().unwrap_or_default();
            json!({"name": container.name, "resources": resources})
        };
        let containers: Vec<_> = self.pod.spec.iter().flat_map(long_running).map(shown).collect();
        let mut summary = json!({"containers": containers, "generation": self.pod.metadata.generation});
        if let Some(error) = error {
            summary["error"] = json!(error);
        }
        self.kubelet.events.pod(&self.pod, event_type, reason, format!("Pod resize {what}: {summary}"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::Value;

    fn pod(cpu: &str, status: Value) -> Arc<Pod> {
        let container = json!({"name": "c", "resources": {"requests": {"cpu": cpu}}});
        Arc::new(
            serde_json::from_value(json!({"spec": {"containers": [container]}, "status": status})).unwrap(),
        )
    }

    #[test]
    fn containers_keep_their_resources_until_the_node_allocates_others() {
        let allocation = initial(&pod("1", json!({})));
        assert!(
            is_allocated(&pod("1", json!({})), &allocation)
                && !is_allocated(&pod("2", json!({})), &allocation)
        );
        assert_eq!(with_allocation(&pod("2", json!({})), &allocation), pod("1", json!({})));
        // A new kubelet reads the allocation from the pod's status.
        let status = json!({"containerStatuses": [{
            "name": "c", "image": "", "imageID": "", "ready": true, "restartCount": 0, "resources": {"requests": {"cpu": "1"}},
        }]});
        assert!(is_allocated(&pod("1", json!({})), &initial(&pod("2", status))));
    }

    #[test]
    fn the_policy_decides_which_changes_restart_a_container() {
        let policy = json!([{"resourceName": "cpu", "restartPolicy": "NotRequired"},
            {"resourceName": "memory", "restartPolicy": "RestartContainer"}]);
        let container: Container =
            serde_json::from_value(json!({"name": "c", "resizePolicy": policy})).unwrap();
        let resources = |cpu: &str, memory: &str| -> ResourceRequirements {
            serde_json::from_value(json!({"limits": {"cpu": cpu, "memory": memory}})).unwrap()
        };
        let old = resources("1", "1Gi");
        assert!(!requires_restart(&container, &old, &resources("2", "1Gi")));
        assert!(requires_restart(&container, &old, &resources("1", "2Gi")));
    }
}
