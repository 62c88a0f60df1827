//! Calls to the plugins of a machine. Counterparts: the CRI, the CNI, the node service of the CSI, and the device plugin
//! API.
//!
//! A killed plugin refuses a call, and a paused one lets it time out. On a machine without the plugin, nothing is called.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::time::Duration;

use labkit_sim::{ComponentState, Payload, RecordId, caused_by};
use serde_json::{Value, json};

use super::{Machine, PodId, digest};
use crate::plugin::{DEVICE_RESOURCE, DEVICES, Plugin};

/// Timeout of a call (`runtimeRequestTimeout`, and that of the CSI).
const TIMEOUT: Duration = Duration::from_secs(120);
const RUNTIME_REFUSED: &str = "rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while \
     dialing: dial unix /run/containerd/containerd.sock: connect: connection refused\"";
pub(crate) const NETWORK_MISSING: &str = "cni plugin not initialized";

/// What the plugins have given to pods. It survives the kubelet, as its checkpoint files do.
#[derive(Debug, Default)]
pub(super) struct Grants {
    /// Uids of the pods that the network plugin has added.
    networks: BTreeSet<String>,
    /// Numbers of the devices, by pod uid and container name.
    devices: BTreeMap<String, BTreeMap<String, Vec<usize>>>,
    /// The published CSI volumes, by pod uid and the name in the pod's spec.
    volumes: BTreeMap<(String, String), CsiVolume>,
}

/// A volume of the CSI plugin.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CsiVolume {
    pub handle: String,
    /// An inline volume is not staged, and its data ends with its pod.
    pub is_inline: bool,
}

impl CsiVolume {
    /// Returns the directory of the machine with the data.
    pub fn directory(&self) -> String {
        format!("/var/lib/csi-hostpath-data/{}", self.handle.replace(['/', '.'], "_"))
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CallError {
    Refused,
    TimedOut,
}

impl CallError {
    /// Returns the error for the user. `refused` is that of a plugin that does not run.
    pub fn message(self, refused: &str) -> String {
        match self {
            CallError::Refused => refused.to_owned(),
            CallError::TimedOut => {
                "rpc error: code = DeadlineExceeded desc = context deadline exceeded".to_owned()
            }
        }
    }
}

/// A message to or from a plugin, in the trace.
#[derive(Debug)]
struct Message {
    kind: String,
    fields: Value,
}

impl Payload for Message {
    fn kind(&self) -> &str {
        &self.kind
    }

    fn fields(&self) -> Value {
        self.fields.clone()
    }
}

impl Machine {
    pub(crate) fn has_plugin(&self, plugin: Plugin) -> bool {
        self.config().plugins.contains(&plugin)
    }

    /// Returns the state of a plugin's process, or `None` if the machine does not have the plugin.
    pub(crate) fn plugin_state(&self, plugin: Plugin) -> Option<ComponentState> {
        let find = || self.world().find(&plugin.component(&self.config().name));
        self.has_plugin(plugin).then(|| find().map_or(ComponentState::Killed, |found| found.state()))
    }

    /// Returns the error of all calls to the container runtime, if it does not answer.
    pub fn runtime_error(&self) -> Option<String> {
        let error = match self.plugin_state(Plugin::Cri)? {
            ComponentState::Running => return None,
            ComponentState::Paused => CallError::TimedOut,
            ComponentState::Killed => CallError::Refused,
        };
        Some(error.message(RUNTIME_REFUSED))
    }

    /// Returns the name of the plugin's caller in the trace.
    fn caller(&self, plugin: Plugin) -> String {
        if plugin == Plugin::Cni {
            self.config().runtime_component()
        } else {
            self.config().kubelet_component()
        }
    }

    fn record_call(&self, plugin: Plugin, verb: &str, fields: Value) -> RecordId {
        let message = Message { kind: verb.to_owned(), fields };
        self.world().trace().record(&self.caller(plugin), &plugin.component(&self.config().name), message)
    }

    fn record_from(&self, plugin: Plugin, kind: String, fields: Value) {
        let own = plugin.component(&self.config().name);
        self.world().trace().record(&own, &self.caller(plugin), Message { kind, fields });
    }

    /// Waits until the plugin has handled a call, and records a failure.
    async fn wait_for_answer(&self, plugin: Plugin, verb: &str, mut fields: Value) -> Result<(), CallError> {
        let handled = match self.world().find(&plugin.component(&self.config().name)) {
            Some(process) => {
                tokio::time::timeout(TIMEOUT, process.spawn(async {})).await.map(|task| task.is_ok())
            }
            None => Ok(false),
        };
        let error = match handled {
            Ok(true) => return Ok(()),
            Ok(false) => CallError::Refused,
            Err(_) => CallError::TimedOut,
        };
        fields["error"] = json!(if error == CallError::Refused { "Unavailable" } else { "DeadlineExceeded" });
        self.record_from(plugin, format!("{verb}Response"), fields);
        Err(error)
    }

    async fn call(&self, plugin: Plugin, verb: &str, fields: Value) -> Result<(), CallError> {
        let record = self.record_call(plugin, verb, fields.clone());
        caused_by(Some(record), self.wait_for_answer(plugin, verb, fields)).await
    }

    /// Handles `RunPodSandbox` up to the network plugin's `ADD`. The error is containerd's.
    pub(super) async fn add_network(&self, pod: &PodId) -> Result<(), String> {
        let fields = || json!({"pod": pod.key.to_string()});
        if self.has_plugin(Plugin::Cri) {
            let answer = self.wait_for_answer(Plugin::Cri, "RunPodSandbox", fields()).await;
            answer.map_err(|error| error.message(RUNTIME_REFUSED))?;
        }
        if self.has_plugin(Plugin::Cni) && !pod.host_network {
            let added = self.call(Plugin::Cni, "ADD", fields()).await;
            added.map_err(|error| network_error("setup", pod, error))?;
            self.inner.state.lock().grants.networks.insert(pod.uid.clone());
        }
        Ok(())
    }

    /// Records the result of `ADD`.
    pub(super) fn record_address(&self, pod: &PodId, address: Ipv4Addr) {
        if self.has_plugin(Plugin::Cni) {
            let fields = json!({"pod": pod.key.to_string(), "ip": address.to_string()});
            self.record_from(Plugin::Cni, "ADDResponse".to_owned(), fields);
        }
    }

    /// Calls `DEL` for a stopped sandbox. The error is containerd's.
    pub(crate) async fn delete_network(&self, pod: &PodId) -> Result<(), String> {
        if self.inner.state.lock().grants.networks.contains(&pod.uid) {
            let deleted = self.call(Plugin::Cni, "DEL", json!({"pod": pod.key.to_string()})).await;
            deleted.map_err(|error| network_error("destroy", pod, error))?;
            self.inner.state.lock().grants.networks.remove(&pod.uid);
        }
        Ok(())
    }

    /// Mounts a volume for a pod. The first pod of the machine also stages it.
    pub(crate) async fn publish_volume(
        &self,
        pod: &PodId,
        name: &str,
        volume: &CsiVolume,
    ) -> Result<(), CallError> {
        let fields = json!({"pod": pod.key.to_string(), "volume": volume.handle});
        if !volume.is_inline && !self.inner.state.lock().grants.volumes.values().any(|other| other == volume)
        {
            self.call(Plugin::Csi, "NodeStageVolume", fields.clone()).await?;
        }
        self.call(Plugin::Csi, "NodePublishVolume", fields).await?;
        self.inner.state.lock().grants.volumes.insert((pod.uid.clone(), name.to_owned()), volume.clone());
        Ok(())
    }

    /// Unmounts the volumes of a pod. The last pod of the machine also unstages them.
    pub(crate) async fn unpublish_volumes(&self, pod: &PodId) -> Result<(), CallError> {
        let all = self.inner.state.lock().grants.volumes.clone();
        for (key, volume) in all.into_iter().filter(|((uid, _), _)| *uid == pod.uid) {
            let fields = json!({"pod": pod.key.to_string(), "volume": volume.handle});
            self.call(Plugin::Csi, "NodeUnpublishVolume", fields.clone()).await?;
            self.inner.state.lock().grants.volumes.remove(&key);
            if !volume.is_inline
                && !self.inner.state.lock().grants.volumes.values().any(|other| *other == volume)
            {
                self.call(Plugin::Csi, "NodeUnstageVolume", fields).await?;
            }
        }
        Ok(())
    }

    /// Records that the device plugin has registered and listed its devices.
    pub(crate) fn list_devices(&self) {
        let fields = json!({"resource": DEVICE_RESOURCE});
        self.record_from(Plugin::Devices, "Register".to_owned(), fields.clone());
        self.record_call(Plugin::Devices, "ListAndWatch", fields);
        self.record_from(Plugin::Devices, "ListAndWatchResponse".to_owned(), json!({"healthy": DEVICES}));
    }

    /// Chooses devices for a container, and calls `Allocate`. It may take those of the containers in `ended`.
    pub(crate) async fn allocate_devices(
        &self,
        pod: &PodId,
        container: &str,
        count: usize,
        ended: &[&str],
    ) -> Result<(), String> {
        {
            let devices = &mut self.inner.state.lock().grants.devices;
            let is_taken = |number: &usize| {
                let mut all = devices.iter().flat_map(|(uid, own)| own.iter().map(move |entry| (uid, entry)));
                all.any(|(uid, (name, taken))| {
                    taken.contains(number) && !(*uid == pod.uid && ended.contains(&name.as_str()))
                })
            };
            let free: Vec<usize> = (0..DEVICES).filter(|number| !is_taken(number)).take(count).collect();
            if free.len() < count {
                let amounts = format!("Requested: {count}, Available: {}", free.len());
                return Err(format!(
                    "requested number of devices unavailable for {DEVICE_RESOURCE}. {amounts}"
                ));
            }
            devices.entry(pod.uid.clone()).or_default().insert(container.to_owned(), free);
        }
        let devices = self.devices_of(&pod.uid, container);
        let fields = json!({"pod": pod.key.to_string(), "container": container, "devices": devices});
        let refused =
            format!("no healthy devices present; cannot allocate unhealthy devices {DEVICE_RESOURCE}");
        self.call(Plugin::Devices, "Allocate", fields).await.map_err(|error| error.message(&refused))
    }

    /// Returns the ids of a container's devices: `gpu-0,gpu-1`.
    pub(crate) fn devices_of(&self, uid: &str, container: &str) -> Option<String> {
        let state = self.inner.state.lock();
        let numbers = state.grants.devices.get(uid)?.get(container)?;
        Some(numbers.iter().map(|number| format!("gpu-{number}")).collect::<Vec<_>>().join(","))
    }

    pub(crate) fn release_devices(&self, uid: &str) {
        self.inner.state.lock().grants.devices.remove(uid);
    }
}

impl super::State {
    /// Forgets the mounts and networks, which do not survive a loss of power.
    pub(super) fn lose_plugin_mounts(&mut self) {
        self.grants.networks.clear();
        for (uid, name) in std::mem::take(&mut self.grants.volumes).into_keys() {
            if let Some(pod) = self.pods.get_mut(&uid) {
                pod.volumes.remove(&name);
            }
        }
    }
}

fn network_error(verb: &str, pod: &PodId, error: CallError) -> String {
    let failed = format!("failed to {verb} network for sandbox {:?}", digest(&pod.uid));
    error.message(&format!("rpc error: code = Unknown desc = {failed}: {NETWORK_MISSING}"))
}
