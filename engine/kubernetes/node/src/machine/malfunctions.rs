//! Makes the programs of a pod go wrong, so that a lab can try its probes and its limits.

use labkit_api::ObjectKey;

use super::Machine;
use super::runtime::{Container, ContainerState};

impl Machine {
    /// Whether a container of this pod is running, whatever the pod's status says.
    pub fn runs_pod(&self, key: &ObjectKey) -> bool {
        self.inner.state.lock().pods.values().any(|pod| pod.id.key == *key && pod.running().next().is_some())
    }

    /// Until a container restarts, its ports accept connections, but it answers no request.
    pub fn hang_pod(&self, key: &ObjectKey) {
        self.change_running(key, |container| container.is_hung = true);
    }

    /// A container with a limit that it can reach is killed. Any other one fills the machine's memory.
    pub fn leak_memory(&self, key: &ObjectKey) {
        let available = self.available_memory(&self.resource_metrics());
        let mut is_unlimited = false;
        self.change_running(key, |container| {
            if container.memory_limit().is_some_and(|limit| limit < available) {
                container.is_out_of_memory = true;
                container.killed.send_replace(true);
            } else {
                is_unlimited = true;
            }
        });
        if is_unlimited {
            self.set_memory_full(true);
        }
    }

    fn change_running(&self, key: &ObjectKey, change: impl FnMut(&mut Container)) {
        let mut state = self.inner.state.lock();
        let pods = state.pods.values_mut().filter(|pod| pod.id.key == *key);
        let containers = pods.flat_map(|pod| &mut pod.containers);
        containers
            .filter(|container| matches!(container.state, ContainerState::Running { .. }))
            .for_each(change);
    }
}
