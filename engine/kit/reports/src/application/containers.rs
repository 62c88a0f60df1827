//! The inside of a workload's pod: its containers in the order of their start, and the volumes that they mount.

use k8s_openapi::api::core::v1::{Container, ContainerStatus, PodSpec, Volume};
use labkit_objects::kinds::Pod;
use labkit_objects::{ContainerRole, Object, OrEmpty, containers_in, volume_type};
use schemars::JsonSchema;
use serde::Serialize;

/// Further containers, volumes, and mounts of one volume are left out.
const LISTED_MAX: usize = 10;

/// Admission adds the volume with the service account's token to every pod.
const TOKEN_VOLUME_PREFIX: &str = "kube-api-access-";

#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
pub struct PodContents {
    /// The pod that is described. For a workload without pods, the template is.
    pub pod: Option<String>,
    pub containers: Vec<CardContainer>,
    pub volumes: Vec<CardVolume>,
}

#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
pub struct CardContainer {
    pub name: String,
    pub role: ContainerRole,
    /// `Running`, `NotReady`, or the reason why it does not run. It is empty until a kubelet reports one.
    pub status: String,
    pub restarts: u32,
}

#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
pub struct CardVolume {
    pub name: String,
    /// The field that names its type, such as `emptyDir`.
    pub source: String,
    pub mounts: Vec<CardMount>,
}

#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
pub struct CardMount {
    pub container: String,
    pub path: String,
}

/// Describes the pod that needs attention most: the newest that is not ready, or else the newest. Returns `None` for an
/// object without containers.
pub(super) fn describe(workload: &Object, pods: &[&Pod]) -> Option<PodContents> {
    let urgency = |pod: &&Pod| (pod.is_active(), !pod.is_ready(), pod.creation_date());
    let chosen = pods.iter().copied().max_by_key(urgency);
    let spec = chosen.map(Pod::spec).or(workload.pod_spec()).filter(|spec| !spec.containers.is_empty())?;
    let containers = containers_in(spec).map(|(container, role)| describe_container(chosen, container, role));
    let volumes =
        spec.volumes.or_empty().iter().filter(|volume| !volume.name.starts_with(TOKEN_VOLUME_PREFIX));
    Some(PodContents {
        pod: chosen.map(|pod| pod.id.name.clone()),
        containers: containers.take(LISTED_MAX).collect(),
        volumes: volumes.take(LISTED_MAX).map(|volume| describe_volume(spec, volume)).collect(),
    })
}

fn describe_container(pod: Option<&Pod>, container: &Container, role: ContainerRole) -> CardContainer {
    let status = pod.and_then(|pod| pod.status_of(container));
    CardContainer {
        name: container.name.clone(),
        role,
        status: status.and_then(|status| status_word(status, role)).unwrap_or_default().to_owned(),
        restarts: status.map_or(0, |status| status.restart_count.unsigned_abs()),
    }
}

fn describe_volume(spec: &PodSpec, volume: &Volume) -> CardVolume {
    let mut mounts = Vec::new();
    for (container, _) in containers_in(spec) {
        for mount in container.volume_mounts.or_empty().iter().filter(|mount| mount.name == volume.name) {
            mounts.push(CardMount { container: container.name.clone(), path: mount.mount_path.clone() });
        }
    }
    mounts.truncate(LISTED_MAX);
    CardVolume { name: volume.name.clone(), source: volume_type(volume), mounts }
}

fn status_word(status: &ContainerStatus, role: ContainerRole) -> Option<&str> {
    let state = status.state.as_ref()?;
    if state.running.is_some() {
        // An init container becomes ready only when it has ended.
        return Some(if status.ready || role == ContainerRole::Init { "Running" } else { "NotReady" });
    }
    let Some(waiting) = &state.waiting else { return state.terminated.as_ref()?.reason.as_deref() };
    // This reason is about the pod: the container waits for those before it.
    waiting.reason.as_deref().map(|reason| if reason == "PodInitializing" { "Waiting" } else { reason })
}
