//! The fields of a pod that the pictures show, and its status in the words of `kubectl get pods`.
//! Counterpart: `printPod` in `pkg/printers/internalversion`.

use std::collections::BTreeMap;

use labkit_api::pod_phase::is_terminal;
use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::metadata::Metadata;

/// A pod, or the template of one.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Pod {
    pub metadata: Metadata,
    pub spec: PodSpec,
    pub status: PodStatus,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct PodSpec {
    pub node_name: String,
    pub host_network: bool,
    pub init_containers: Vec<Container>,
    pub containers: Vec<Container>,
    pub volumes: Vec<Volume>,
    pub image_pull_secrets: Vec<Source>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Container {
    pub name: String,
    pub image: String,
    pub ports: Vec<ContainerPort>,
    pub env: Vec<EnvVar>,
    pub env_from: Vec<Sources>,
    pub volume_mounts: Vec<VolumeMount>,
    restart_policy: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct ContainerPort {
    pub name: String,
    pub container_port: i64,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct EnvVar {
    pub value_from: Sources,
}

/// The value of a variable, an item of `envFrom`, or a part of a projected volume. They differ only in the names of
/// their fields.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Sources {
    #[serde(alias = "configMapKeyRef", alias = "configMapRef")]
    pub config_map: Option<Source>,
    #[serde(alias = "secretKeyRef", alias = "secretRef")]
    pub secret: Option<Source>,
}

/// A reference to a ConfigMap, a Secret or a claim.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Source {
    #[serde(alias = "secretName", alias = "claimName")]
    pub name: String,
    pub optional: bool,
    key: Option<String>,
    items: Vec<KeyToPath>,
}

#[derive(Deserialize)]
struct KeyToPath {
    key: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct VolumeMount {
    pub name: String,
    pub mount_path: String,
}

/// A valid volume has one field besides its name.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Volume {
    pub name: String,
    pub config_map: Option<Source>,
    pub secret: Option<Source>,
    pub persistent_volume_claim: Option<Source>,
    pub projected: Option<Projection>,
    #[serde(flatten)]
    other_types: BTreeMap<String, IgnoredAny>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Projection {
    pub sources: Vec<Sources>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct PodStatus {
    #[serde(rename = "podIP")]
    pub pod_ip: String,
    phase: Option<String>,
    reason: Option<String>,
    conditions: Vec<Condition>,
    init_container_statuses: Vec<ContainerStatus>,
    container_statuses: Vec<ContainerStatus>,
}

/// A condition of a pod or a node.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Condition {
    #[serde(rename = "type")]
    name: String,
    status: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct ContainerStatus {
    pub ready: bool,
    pub restart_count: u32,
    name: String,
    started: bool,
    state: ContainerState,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ContainerState {
    running: Option<IgnoredAny>,
    waiting: Stopped,
    terminated: Stopped,
}

#[derive(Default, Deserialize)]
struct Stopped {
    reason: Option<String>,
}

impl Pod {
    /// Returns the containers, followed by the init containers.
    pub fn all_containers(&self) -> impl Iterator<Item = &Container> {
        self.spec.containers.iter().chain(&self.spec.init_containers)
    }

    pub fn ports(&self) -> impl Iterator<Item = &ContainerPort> {
        self.all_containers().flat_map(|container| &container.ports)
    }

    pub fn status_of(&self, container: &Container) -> Option<&ContainerStatus> {
        let mut statuses = self.status.init_container_statuses.iter().chain(&self.status.container_statuses);
        statuses.find(|status| status.name == container.name)
    }

    pub fn has_ended(&self) -> bool {
        self.status.phase.as_deref().is_some_and(is_terminal)
    }

    /// Whether the pod has neither ended nor begun to terminate.
    pub fn is_active(&self) -> bool {
        !self.has_ended() && !self.metadata.is_terminating()
    }

    pub fn is_ready(&self) -> bool {
        self.status.conditions.iter().any(Condition::is_ready)
    }

    /// Returns the status of `kubectl get pods`, or `NotReady` for a running pod that is not ready.
    pub fn printed_status(&self) -> String {
        if self.metadata.is_terminating() {
            return "Terminating".to_owned();
        }
        let container_reason = self.status.container_statuses.iter().find_map(ContainerStatus::reason);
        let reason = self.status.reason.as_deref().or(container_reason);
        match reason.or(self.status.phase.as_deref()).unwrap_or("Pending") {
            "Running" if !self.is_ready() => "NotReady".to_owned(),
            "PodInitializing" => self.init_status().unwrap_or_else(|| "PodInitializing".to_owned()),
            status => status.to_owned(),
        }
    }

    /// Returns a status such as `Init:Error` or `Init:0/1` while an init container has not finished, or a sidecar has
    /// not started.
    fn init_status(&self) -> Option<String> {
        let statuses = &self.status.init_container_statuses;
        let mut reasons = statuses.iter().filter_map(ContainerStatus::reason);
        if let Some(reason) = reasons.find(|reason| !matches!(*reason, "Completed" | "PodInitializing")) {
            return Some(format!("Init:{reason}"));
        }
        let containers = &self.spec.init_containers;
        let finished = containers.iter().zip(statuses).position(|(container, status)| {
            if container.is_sidecar() { !status.started } else { status.reason() != Some("Completed") }
        })?;
        Some(format!("Init:{finished}/{}", containers.len()))
    }
}

impl Container {
    /// Applies only to init containers.
    pub fn is_sidecar(&self) -> bool {
        self.restart_policy == "Always"
    }
}

impl Source {
    /// Returns the keys that the object must have.
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        let mounted = self.items.iter().filter_map(|item| item.key.as_deref());
        mounted.chain(self.key.as_deref())
    }
}

impl Volume {
    /// Returns the name of the field that gives the volume its type, such as `emptyDir`.
    pub fn type_name(&self) -> &str {
        if self.config_map.is_some() {
            "configMap"
        } else if self.secret.is_some() {
            "secret"
        } else if self.persistent_volume_claim.is_some() {
            "persistentVolumeClaim"
        } else if self.projected.is_some() {
            "projected"
        } else {
            self.other_types.keys().next().map_or("", String::as_str)
        }
    }
}

impl Condition {
    pub fn is_ready(&self) -> bool {
        self.name == "Ready" && self.status == "True"
    }
}

impl ContainerStatus {
    pub fn is_running(&self) -> bool {
        self.state.running.is_some()
    }

    /// Returns why the container does not run.
    pub fn reason(&self) -> Option<&str> {
        self.state.waiting.reason.as_deref().or(self.state.terminated.reason.as_deref())
    }
}
