//! How the kubelet reacts to its node's plugins. Counterparts: `updateRuntimeUp`, `pkg/kubelet/cm/devicemanager`.

use std::time::Duration;

use k8s_openapi::api::core::v1::Container;
use labkit_api::Quantity;
use labkit_sim::{ComponentState, log_error, watch};
use tokio::time::Instant;

use super::failure::Failure;
use super::node_status::{NodeHealth, network_not_ready};
use super::plan::is_sidecar;
use super::pod_worker::PodWorker;
use crate::machine::{Machine, PodId};
use crate::plugin::{DEVICE_RESOURCE, DEVICES, Plugin};

/// Interval at which the kubelet looks at its plugins, and at which pods wait for them.
pub(super) const PERIOD: Duration = Duration::from_secs(5);
/// Time without an answer after which the runtime is down.
const RUNTIME_GRACE: Duration = Duration::from_secs(30);
/// Time for which the devices of a stopped plugin stay in the node's capacity.
const DEVICES_GRACE: Duration = Duration::from_secs(300);

/// Updates `health` now, and from then on in a task. Does nothing on a node without plugins.
pub(super) fn watch(machine: Machine, health: watch::Sender<NodeHealth>) {
    if machine.config().plugins.is_empty() {
        return;
    }
    let (mut runtime_seen, mut devices_seen) = (None, None);
    let mut update = move || {
        let is_recent = |seen: Option<Instant>, grace| seen.is_some_and(|seen| seen.elapsed() < grace);
        let mut own = health.borrow().plugins;
        match machine.runtime_error() {
            Some(why) => log_error(|| format!("\"Container runtime sanity check failed\" err={why:?}")),
            None => {
                runtime_seen = Some(Instant::now());
                own.is_network_down = machine.plugin_state(Plugin::Cni) == Some(ComponentState::Killed);
            }
        }
        own.is_runtime_down = !is_recent(runtime_seen, RUNTIME_GRACE);
        own.devices = machine.plugin_state(Plugin::Devices).map(|state| {
            if state == ComponentState::Killed {
                return [if is_recent(devices_seen, DEVICES_GRACE) { DEVICES } else { 0 }, 0];
            }
            if own.devices != Some([DEVICES; 2]) {
                machine.list_devices();
            }
            devices_seen = Some(Instant::now());
            [DEVICES; 2]
        });
        health.send_if_modified(|health| std::mem::replace(&mut health.plugins, own) != own);
    };
    update();
    labkit_sim::spawn(async move {
        loop {
            tokio::time::sleep(PERIOD).await;
            update();
        }
    });
}

/// Stops the sandbox of a pod, and gives its network and its devices back. Waits for as long as a plugin fails, and
/// passes each error to `report`.
pub(super) async fn stop_sandbox(machine: &Machine, pod: &PodId, mut report: impl FnMut(String)) {
    machine.stop_pod_sandbox(&pod.uid);
    machine.release_devices(&pod.uid);
    while let Err(why) = machine.delete_network(pod).await {
        report(why);
        tokio::time::sleep(PERIOD).await;
    }
}

/// Unmounts the CSI volumes of a pod. Waits for as long as the plugin fails.
pub(super) async fn unmount_volumes(machine: &Machine, pod: &PodId) {
    while let Err(error) = machine.unpublish_volumes(pod).await {
        let why = error.message("Unmounter.TearDownAt failed to get CSI client");
        log_error(|| format!("\"UnmountVolume.TearDown failed\" pod=\"{}\" err={why:?}", pod.key));
        tokio::time::sleep(PERIOD).await;
    }
}

impl PodWorker {
    /// Whether the node is in no state to start the pod or its containers.
    pub(super) fn waits_for_plugins(&mut self) -> bool {
        let health = self.kubelet.health.borrow().plugins;
        let lacks_network = health.is_network_down && !self.id.host_network;
        if lacks_network {
            self.warn_once("NetworkNotReady", format!("network is not ready: {}", network_not_ready()));
        }
        health.is_runtime_down || lacks_network
    }

    /// Waits until the runtime can stop the pod's containers.
    pub(super) async fn wait_for_runtime(&mut self) {
        while let Some(why) = self.kubelet.machine.runtime_error() {
            self.warn_of_failed_kill(&why);
            tokio::time::sleep(PERIOD).await;
        }
    }

    pub(super) async fn stop_sandbox(&mut self) {
        let (machine, pod) = (self.kubelet.machine.clone(), self.id.clone());
        stop_sandbox(&machine, &pod, |why| self.warn_of_failed_kill(&why)).await;
    }

    fn warn_of_failed_kill(&mut self, why: &str) {
        let failed =
            format!("failed to \"KillPodSandbox\" for {:?} with KillPodSandboxError: {why:?}", self.id.uid);
        self.warn_once("FailedKillPod", format!("error killing pod: {failed}"));
    }

    /// Allocates the devices of a new pod. Returns why the node rejects the pod.
    pub(super) async fn allocate_devices(&self) -> Option<Failure> {
        let machine = &self.kubelet.machine;
        let spec = self.pod.spec.as_ref().filter(|_| machine.has_plugin(Plugin::Devices))?;
        // An earlier kubelet may have begun.
        machine.release_devices(&self.id.uid);
        let init = || spec.init_containers.iter().flatten();
        let ended: Vec<&str> = init().filter(|own| !is_sidecar(own)).map(|own| own.name.as_str()).collect();
        for container in init().chain(&spec.containers) {
            let Some(count) = device_count(container) else { continue };
            if let Err(why) = machine.allocate_devices(&self.id, &container.name, count, &ended).await {
                machine.release_devices(&self.id.uid);
                return Some((
                    "UnexpectedAdmissionError",
                    format!("Allocate failed due to {why}, which is unexpected"),
                ));
            }
        }
        None
    }
}

fn device_count(container: &Container) -> Option<usize> {
    let limit = container.resources.as_ref()?.limits.as_ref()?.get(DEVICE_RESOURCE)?;
    usize::try_from(Quantity::parse(&limit.0).ok()?.value()).ok().filter(|count| *count > 0)
}
