//! A pod, its status and its containers.

use k8s_openapi::api::core::v1 as core;
use labkit_cluster::client::{Encode, pods};
use schemars::JsonSchema;
use serde::Serialize;

use crate::kinds::Pod;
use crate::optional::OrEmpty;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum ContainerRole {
    Init,
    Sidecar,
    Main,
}

impl Pod {
    /// Empty until the pod has a node.
    pub fn node(&self) -> &str {
        self.spec().node_name.or_empty()
    }

    pub fn phase(&self) -> &str {
        pods::phase(&self.resource)
    }

    pub fn has_ended(&self) -> bool {
        pods::has_ended(&self.resource)
    }

    /// Whether the pod has neither ended nor begun to be deleted.
    pub fn is_active(&self) -> bool {
        !self.has_ended() && !self.is_terminating()
    }

    /// Whether its status says so. That is out of date while its kubelet is silent.
    pub fn is_ready(&self) -> bool {
        self.is("Ready")
    }

    /// Returns the status of `kubectl get pods`, or `NotReady` for a running pod that is not ready.
    pub fn printed_status(&self) -> String {
        match self.status_cell().as_str() {
            "" => "Pending".to_owned(),
            "Running" if !self.is_ready() => "NotReady".to_owned(),
            status => status.to_owned(),
        }
    }

    pub fn uses_host_network(&self) -> bool {
        self.spec().host_network == Some(true)
    }

    pub fn volume(&self, name: &str) -> Option<&core::Volume> {
        self.spec().volumes.or_empty().iter().find(|volume| volume.name == name)
    }

    /// Those of the main containers come first.
    pub fn container_statuses(&self) -> impl Iterator<Item = &core::ContainerStatus> {
        let status = self.status();
        status.container_statuses.or_empty().iter().chain(status.init_container_statuses.or_empty())
    }

    pub fn status_of(&self, container: &core::Container) -> Option<&core::ContainerStatus> {
        self.container_statuses().find(|status| status.name == container.name)
    }

    /// Returns the name and the end of the first container that has failed.
    pub fn failed_container(&self) -> Option<(&str, &core::ContainerStateTerminated)> {
        self.container_statuses().find_map(|status| {
            let end = status.state.as_ref()?.terminated.as_ref()?;
            (end.exit_code != 0).then_some((status.name.as_str(), end))
        })
    }
}

/// Returns the terms of which a node must match one.
pub fn node_affinity(spec: &core::PodSpec) -> &[core::NodeSelectorTerm] {
    let affinity = spec.affinity.as_ref().and_then(|affinity| affinity.node_affinity.as_ref());
    let required =
        affinity.and_then(|affinity| affinity.required_during_scheduling_ignored_during_execution.as_ref());
    required.map_or(&[], |required| &required.node_selector_terms)
}

/// Returns the containers of a pod or a template in the order of their start.
pub fn containers_in(spec: &core::PodSpec) -> impl Iterator<Item = (&core::Container, ContainerRole)> {
    let init = spec.init_containers.or_empty().iter().map(|container| {
        let role = if container.restart_policy.or_empty() == "Always" {
            ContainerRole::Sidecar
        } else {
            ContainerRole::Init
        };
        (container, role)
    });
    init.chain(spec.containers.iter().map(|container| (container, ContainerRole::Main)))
}

/// Returns the code with which a container has ended, now or in its previous run.
pub fn last_exit_code(status: &core::ContainerStatus) -> Option<i32> {
    let mut states = status.state.iter().chain(&status.last_state);
    Some(states.find_map(|state| state.terminated.as_ref())?.exit_code)
}

/// Returns the name of the field that gives a volume its type, such as `emptyDir`.
pub fn volume_type(volume: &core::Volume) -> String {
    // Wrap it in a template, because the client has compiled the encoder of that already.
    let spec = core::PodSpec { volumes: Some(vec![volume.clone()]), ..core::PodSpec::default() };
    let template = core::PodTemplateSpec { metadata: None, spec: Some(spec) }.to_value();
    let mut fields = template["spec"]["volumes"][0].as_object().into_iter().flatten();
    fields.find(|(field, _)| *field != "name").map_or_else(String::new, |(field, _)| field.clone())
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::object::Object;

    #[track_caller]
    fn check(status: Value, expected: &str) {
        let pod = Object::of_json(json!({"apiVersion": "v1", "kind": "Pod", "status": status}));
        assert_eq!(pod.to_pod().printed_status(), expected);
    }

    #[test]
    fn a_pod_has_the_status_that_kubectl_prints() {
        let gated = json!({"type": "PodScheduled", "status": "False", "reason": "SchedulingGated"});
        check(json!({"phase": "Pending", "conditions": [gated]}), "SchedulingGated");
        check(json!({"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}), "Running");
    }

    #[test]
    fn a_running_pod_that_is_not_ready_says_so() {
        check(json!({"phase": "Running"}), "NotReady");
    }

    #[test]
    fn a_phase_that_is_not_a_text_counts_as_missing() {
        check(json!({"phase": 7}), "Pending");
    }
}
