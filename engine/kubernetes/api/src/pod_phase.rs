//! The phase of a pod. Counterpart: `IsPodPhaseTerminal` in `k8s.io/kubernetes/pkg/api/v1/pod`.

use serde_json::Value;

use crate::Object;
use crate::json::{status_of, text};

/// Whether a pod in this phase will never run again.
pub fn is_terminal(phase: &str) -> bool {
    matches!(phase, "Succeeded" | "Failed")
}

/// Reads the phase of an untyped pod. For k8s-openapi's `Pod`, see `labkit_client::pods`.
pub trait PodPhase {
    /// Returns `status.phase`, or an empty string.
    fn phase(&self) -> &str;

    /// Whether the pod has succeeded or failed.
    fn has_ended(&self) -> bool {
        is_terminal(self.phase())
    }
}

impl PodPhase for Object {
    fn phase(&self) -> &str {
        text(status_of(self), "phase")
    }
}

impl PodPhase for Value {
    fn phase(&self) -> &str {
        text(&self["status"], "phase")
    }
}
