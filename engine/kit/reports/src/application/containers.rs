//! The inside of a workload's pod: its containers in the order of their start, and the volumes that they mount.

use schemars::JsonSchema;
use serde::Serialize;

use super::object::Object;
use crate::pod::{Container, ContainerStatus, Pod, Volume};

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

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum ContainerRole {
    Init,
    Sidecar,
    Main,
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
    let urgency = |pod: &&Pod| (pod.is_active(), !pod.is_ready(), pod.metadata.creation_timestamp);
    let chosen = pods.iter().copied().max_by_key(urgency);
    let pod = chosen.or(workload.template())?;
    if pod.spec.containers.is_empty() {
        return None;
    }
    let containers = in_start_order(pod).map(|(container, role)| describe_container(pod, container, role));
    let volumes = pod.spec.volumes.iter().filter(|volume| !volume.name.starts_with(TOKEN_VOLUME_PREFIX));
    Some(PodContents {
        pod: chosen.map(|pod| pod.metadata.name.clone()),
        containers: containers.take(LISTED_MAX).collect(),
        volumes: volumes.take(LISTED_MAX).map(|volume| describe_volume(pod, volume)).collect(),
    })
}

fn in_start_order(pod: &Pod) -> impl Iterator<Item = (&Container, ContainerRole)> {
    let init = pod.spec.init_containers.iter().map(|container| {
        let role = if container.is_sidecar() { ContainerRole::Sidecar } else { ContainerRole::Init };
        (container, role)
    });
    let main = pod.spec.containers.iter().map(|container| (container, ContainerRole::Main));
    init.chain(main)
}

fn describe_container(pod: &Pod, container: &Container, role: ContainerRole) -> CardContainer {
    let status = pod.status_of(container);
    CardContainer {
        name: container.name.clone(),
        role,
        status: status.map_or("", |status| status_word(status, role)).to_owned(),
        restarts: status.map_or(0, |status| status.restart_count),
    }
}

fn describe_volume(pod: &Pod, volume: &Volume) -> CardVolume {
    let mut mounts = Vec::new();
    for (container, _) in in_start_order(pod) {
        for mount in container.volume_mounts.iter().filter(|mount| mount.name == volume.name) {
            mounts.push(CardMount { container: container.name.clone(), path: mount.mount_path.clone() });
        }
    }
    mounts.truncate(LISTED_MAX);
    CardVolume { name: volume.name.clone(), source: volume.type_name().to_owned(), mounts }
}

fn status_word(status: &ContainerStatus, role: ContainerRole) -> &str {
    if status.is_running() {
        // An init container becomes ready only when it has ended.
        return if status.ready || role == ContainerRole::Init { "Running" } else { "NotReady" };
    }
    match status.reason() {
        // This reason is about the pod: the container waits for those before it.
        Some("PodInitializing") => "Waiting",
        Some(reason) => reason,
        None => "",
    }
}
