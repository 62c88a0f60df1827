//! Records of a machine in the trace: the kubelet's CRI requests, and exited containers.

use labkit_sim::Payload;
use serde_json::{Value, json};

/// A CRI request of the kubelet. Its kind is the name of the operation.
#[derive(Debug, Clone)]
pub(super) struct RuntimeRequest {
    /// `RunPodSandbox`, `PullImage`, `CreateContainer`, `StartContainer`, `StopContainer`,
    /// `RemovePodSandbox`, `Exec`, `Attach`, `PortForward`.
    pub verb: &'static str,
    /// `namespace/name`, or empty for images.
    pub pod: String,
    /// Empty if the request is about the whole pod.
    pub container: String,
    pub image: String,
}

/// A container's process ended.
#[derive(Debug, Clone)]
pub(super) struct ContainerDied {
    pub pod: String,
    pub container: String,
    pub exit_code: i32,
}

impl Payload for RuntimeRequest {
    fn kind(&self) -> &str {
        self.verb
    }

    fn fields(&self) -> Value {
        let mut fields = json!({});
        for (name, value) in [("pod", &self.pod), ("container", &self.container), ("image", &self.image)] {
            if !value.is_empty() {
                fields[name] = json!(value);
            }
        }
        fields
    }
}

impl Payload for ContainerDied {
    fn kind(&self) -> &str {
        "ContainerDied"
    }

    fn fields(&self) -> Value {
        json!({"pod": self.pod, "container": self.container, "exitCode": self.exit_code})
    }
}
